//! The questions for `why-not` in Raft: a vote, accepted entries, a committed entry, a leader, a log that can win.
//!
//! Nothing here decides how a node would vote. That comes from a trial election.

use super::fields::{COMMIT, LEADER, LOG, ROLE, TERM, VOTE};
use super::grants::{APPENDS, VOTES, WOULD_VOTE, covers, includes, reaches, without};
use super::rules;
use super::safety_history::terms;
use crate::model::why_not::{ElectionResult, MessageTest, TrialElection, TrialStart, refused, route};
use crate::model::{
    Activity, AnyEnvelope, AnyInFlight, Datum, Earlier, Facts, Field, InjectedBug, NodeFacts, NodeId,
    NodeSet, Obstacle, PollAnswer, QuestionArgument, Rule, SafetyHistory, UiText, WhyNot,
};
use crate::protocol::raft::{Raft, Role, message};
use std::iter::once;

/// The questions that `why-not` can answer about Raft.
pub static ALL: &[&WhyNot] = &[
    &WhyNot::new("lead", &[QuestionArgument::Node], leaderless, leads),
    &WhyNot::new("win", &[QuestionArgument::Node], |_| Vec::new(), wins),
    &COMMITTED,
    &WhyNot::new("apply", &[QuestionArgument::Node, QuestionArgument::Index], |_| Vec::new(), applied),
    &WhyNot::new(
        "vote",
        QuestionArgument::GRANT,
        |facts| [VOTES.open(facts), nonvoters_of_leaders(facts)].concat(),
        voted,
    ),
    &WhyNot::new("append", QuestionArgument::GRANT, |facts| APPENDS.open(facts), took),
    &WhyNot::new(
        "prevote",
        QuestionArgument::GRANT,
        |it| WOULD_VOTE.open(it),
        |_, it| refused(&WOULD_VOTE.grant, it),
    ),
];

static COMMITTED: WhyNot =
    WhyNot::new("commit", &[QuestionArgument::Node, QuestionArgument::Index], uncommitted, committed);

/// Rules that say what a leader commits, or why it does not.
static COUNTS: [&Rule; 3] = [&rules::COMMIT_OWN_TERM, &rules::COMMIT_BY_MAJORITY, &rules::NO_NEW_MAJORITY];

/// Injected bugs with which a leader does not count the servers that have an entry.
static COUNTED: &[&InjectedBug] =
    &[&rules::LENGTH_CONFIRM_1, &rules::LENGTH_CONFIRM_3, &rules::COMMIT_OWN_LENGTH];

/// The sentences with a count, as they read in a joint configuration.
const JOINT_TEXTS: [&str; 5] = [
    "why-not.votes-missing-joint",
    "why-not.prevotes-missing-joint",
    "why-not.can-win-joint",
    "why-not.cannot-win-joint",
    "why-not.no-majority-joint",
];

const ENTRIES: u64 = 3;

fn up(facts: &Facts) -> impl Iterator<Item = &Raft> {
    facts.nodes.iter().filter(|node| node.up).map(|node| node.of())
}

fn raft(facts: &Facts, node: NodeId) -> Option<&Raft> {
    facts.node(node).map(|node| node.of())
}

/// A sentence about an entry of a server.
fn entry(key: &'static str, node: NodeId, index: u64) -> UiText {
    UiText::plain(key).with("node", node).with("index", index)
}

/// A sentence about a server in its term.
fn term(key: &'static str, own: &Raft) -> UiText {
    UiText::plain(key).with("node", own.id).with("term", own.term())
}

/// Pairs of a server that has not voted for the leader, and the leader.
fn nonvoters_of_leaders(facts: &Facts) -> Vec<Vec<Datum>> {
    let leaders = up(facts).filter(|raft| raft.role == Role::Leader);
    let voted = |other, id| raft(facts, other).is_some_and(|raft| raft.disk.voted_for == Some(id));
    leaders.flat_map(|leader| without(leader, |other| voted(other, leader.id))).collect()
}

fn voted(facts: &Facts, asked: &[Datum]) -> Vec<Obstacle> {
    let [Datum::Node(voter), Datum::Node(candidate)] = *asked else { return Vec::new() };
    if voter != candidate {
        return vec![Obstacle::Refused(&VOTES.grant, voter, candidate)];
    }
    let own = raft(facts, voter).is_some_and(|raft| raft.disk.voted_for == Some(voter));
    let sentence = UiText::plain(if own { "why-not.voted-itself" } else { "why-not.itself-vote" });
    vec![Obstacle::At(sentence.with("node", voter), Earlier::Wrote(voter, VOTE.whole()))]
}

fn took(facts: &Facts, asked: &[Datum]) -> Vec<Obstacle> {
    let [Datum::Node(node), Datum::Node(from)] = *asked else { return Vec::new() };
    let Some((own, sender)) = raft(facts, node).zip(raft(facts, from)).filter(|_| node != from) else {
        return vec![Obstacle::Says(UiText::plain("why-not.itself-append").with("node", node))];
    };
    if own.disk.log.common(&sender.disk.log) >= sender.last_index() {
        // A message that has not arrived keeps nothing from this node.
        let is_request = move |it: &dyn AnyEnvelope| {
            (it.from(), it.to()) == (from, node) && ["append", "snapshot"].contains(&it.kind().line)
        };
        let test = if sender.role == Role::Leader {
            covers(sender, node, sender.last_index())
        } else {
            Box::new(is_request)
        };
        let sentence = UiText::plain("why-not.has-log").with("node", node).with("from", from);
        return vec![Obstacle::Says(sentence), Obstacle::Answered(&APPENDS.grant, test)];
    }
    let requests = match sender.role {
        Role::Leader => replication(sender, node, sender.last_index()),
        _ => refused(&APPENDS.grant, asked),
    };
    once(Obstacle::LostDisk(node)).chain(requests).collect()
}

/// What became of the messages that would bring a follower's log up to an index.
fn replication(leader: &Raft, follower: NodeId, index: u64) -> Vec<Obstacle> {
    let from = leader.id;
    let is_compacted = index > 0 && leader.disk.snapshot_index() >= index;
    let compacted =
        is_compacted.then(|| entry("why-not.needs-snapshot", follower, index).with("leader", from));
    let requests = Obstacle::Requests(&APPENDS.grant, follower, from, covers(leader, follower, index));
    compacted.map(Obstacle::Says).into_iter().chain([requests]).collect()
}

/// The next entries of a leader, and the committed ones that a follower does not know to be.
fn uncommitted(facts: &Facts) -> Vec<Vec<Datum>> {
    let known = facts.leaders().map(|leader| leader.of::<Raft>().commit_index).max().unwrap_or(0);
    let open = |raft: &Raft| {
        let (node, commit) = (raft.id, raft.commit_index);
        let indexes = match raft.role {
            Role::Leader => commit + 1..=raft.last_index().min(commit + ENTRIES),
            Role::Follower if known > commit => known..=known,
            Role::Follower | Role::Candidate => commit + 1..=commit,
        };
        indexes.map(move |index| vec![node.into(), index.into()])
    };
    up(facts).flat_map(open).collect()
}

fn applied(facts: &Facts, asked: &[Datum]) -> Vec<Obstacle> {
    once(Obstacle::Says(UiText::plain("why-not.applies-committed"))).chain(committed(facts, asked)).collect()
}

fn committed(facts: &Facts, asked: &[Datum]) -> Vec<Obstacle> {
    let [Datum::Node(node), Datum::Number(index)] = *asked else { return Vec::new() };
    let Some(own) = raft(facts, node) else { return Vec::new() };
    if own.commit_index >= index {
        let reached = Earlier::Reached(node, COMMIT.whole(), index);
        // It may have replaced the entry that the user has in mind.
        let held = own.disk.log.entry(index).map(ToString::to_string);
        let held = held.map(|held| Obstacle::Says(entry("why.entry-held", node, index).with("value", held)));
        return once(Obstacle::At(entry("why.commit-reached", node, index), reached)).chain(held).collect();
    }
    // What the node or its leader knows may be less than what has happened.
    let is_committed = terms(&facts.ledger).committed.common(&own.disk.log) >= index;
    let committed = Earlier::since(move |history| terms(history).committed.last_index() >= index);
    let known = is_committed.then(|| Obstacle::Names(entry("why-not.commit-known", node, index), committed));
    let since = |key, field: &'static Field| {
        vec![Obstacle::At(entry(key, node, index), Earlier::Wrote(node, field.whole()))]
    };
    let obstacles = match (own.role, own.leader) {
        _ if facts.down().contains(node) => vec![Obstacle::Says(entry("why-not.commit-down", node, index))],
        _ if own.last_index() < index => lacks(own, index, facts),
        (Role::Leader, _) => counts(own, index, facts),
        (Role::Candidate, _) => since("why-not.commit-candidate", &ROLE),
        (Role::Follower, Some(leader)) => follows(own, index, leader, facts),
        (Role::Follower, None) => since("why-not.commit-alone", &LEADER),
    };
    let exists = facts.nodes.iter().any(|other| other.of::<Raft>().last_index() >= index);
    let trial = exists.then(|| commit_trial(own, index));
    known.into_iter().chain(obstacles).chain([Obstacle::Stopped(node)]).chain(trial).collect()
}

/// Tries whether a server commits an index, or deletes the entry that it has there.
fn commit_trial(own: &Raft, index: u64) -> Obstacle {
    let (node, held) = (own.id, own.disk.log.digest_at(index));
    let goal = move |after: &NodeFacts, _: &SafetyHistory| {
        let raft = Some(after.of::<Raft>()).filter(|raft| raft.id == node)?;
        if held.is_some() && raft.disk.log.digest_at(index) != held {
            return Some(entry("why-not.then-deletes", node, index));
        }
        (raft.commit_index >= index).then(|| entry("why-not.then-commits", node, index))
    };
    Obstacle::Trial(node, Box::new(goal))
}

fn lacks(own: &Raft, index: u64, facts: &Facts) -> Vec<Obstacle> {
    let can_send = |leader: &&Raft| leader.role == Role::Leader && leader.last_index() >= index;
    let leader = up(facts).filter(can_send).max_by_key(|leader| leader.term());
    let lacks = [
        Obstacle::Says(entry("why-not.no-entry", own.id, index).with("last", own.last_index())),
        Obstacle::If(entry("why-not.entry-gone", own.id, index), Earlier::Wrote(own.id, LOG.index(index))),
    ];
    lacks
        .into_iter()
        .chain(leader.into_iter().flat_map(|leader| replication(leader, own.id, index)))
        .collect()
}

/// A leader counts the servers that have the entry, and checks its term. With an injected bug that counts otherwise,
/// nothing more is certain.
fn counts(own: &Raft, index: u64, facts: &Facts) -> Vec<Obstacle> {
    let counted = Earlier::Followed(own.id, &COUNTS, ROLE.whole());
    if COUNTED.iter().any(|bug| facts.broken.contains(bug)) {
        return vec![Obstacle::At(entry("why-not.commit-counted", own.id, index), counted)];
    }
    let members = own.extensions.members.voters;
    let is_quorum = |nodes| own.extensions.members.is_quorum(nodes);
    let (log, term) = (&own.disk.log, own.term());
    let knows = |other: &NodeId| *other == own.id || own.match_index.get(*other) >= index;
    let holds = |raft: &Raft| raft.disk.log.digest_at(index) == log.digest_at(index);
    let known: NodeSet = members.iter().filter(knows).collect();
    let really: NodeSet = members.iter().filter(|other| raft(facts, *other).is_some_and(holds)).collect();
    // The node's own rule says whether a majority is enough, unless a bug has replaced that rule.
    let is_intact = !COUNTS.iter().flat_map(|rule| rule.breakages).any(|bug| facts.broken.contains(bug));
    let waits_for_term = is_intact && !own.may_commit(index).0;
    if waits_for_term && is_quorum(really) {
        let older = entry("rule.raft.commit-own-term", own.id, index);
        let older = older.with("holders", if is_quorum(known) { known } else { really });
        return vec![
            Obstacle::Says(older.with("entry_term", log.term_at(index)).with("term", term)),
            Obstacle::Says(entry("why-not.older-term", own.id, index).with("term", term)),
            Obstacle::Shows(counted),
            Obstacle::Shows(Earlier::Wrote(own.id, ROLE.whole())),
        ];
    }
    if is_quorum(known) {
        let sentence = entry("why-not.commit-pending", own.id, index).with("holders", known);
        return vec![Obstacle::Says(sentence), Obstacle::Shows(counted)];
    }
    let sentence = entry("why-not.no-majority", own.id, index).with("holders", known);
    let missing = members.iter().filter(|other| !known.contains(*other));
    let missing = missing.flat_map(|other| unacknowledged(own, other, index, really.contains(other)));
    let sentence = once(with_count(sentence, own, known)).chain(facts.lost_majority());
    sentence.map(Obstacle::Says).chain(missing).collect()
}

/// Why a leader has no acknowledgment of an entry from a follower, which may have the entry all the same.
fn unacknowledged(leader: &Raft, follower: NodeId, index: u64, has_entry: bool) -> Vec<Obstacle> {
    let requests = replication(leader, follower, index);
    if !has_entry {
        return requests;
    }
    let (is_reply, term) = (route(&message::APPEND_REPLY, follower, leader.id), leader.term());
    let acknowledges = move |reply: &dyn AnyEnvelope| {
        is_reply(reply) && reply.epoch() == term && reaches(reply.field("match_index"), index)
    };
    let reply = vec![Obstacle::Missing(Box::new(acknowledges))];
    let sentence = entry("why-not.unheard", leader.id, index).with("other", follower);
    vec![Obstacle::Says(sentence), Obstacle::First(vec![reply, requests])]
}

/// A follower commits what its leader has committed, as far as it has been told.
fn follows(own: &Raft, index: u64, leader: NodeId, facts: &Facts) -> Vec<Obstacle> {
    let node = own.id;
    let leads = |raft: &&Raft| raft.role == Role::Leader && raft.term() == own.term();
    let Some(known) = raft(facts, leader).filter(leads).map(|raft| raft.commit_index) else {
        let sentence = term("why-not.commit-no-leader", own).with("leader", leader);
        return vec![Obstacle::Says(sentence), Obstacle::Stopped(leader)];
    };
    let sentence = |key| Obstacle::Says(entry(key, node, index).with("leader", leader).with("commit", known));
    if known < index {
        return vec![
            sentence("why-not.commit-leader"),
            Obstacle::Because(&COMMITTED, vec![leader.into(), index.into()]),
        ];
    }
    let tells = move |message: &dyn AnyEnvelope| {
        (message.from(), message.to()) == (leader, node)
            && (reaches(message.field("leader_commit"), index) || includes(message, index))
    };
    let asked = Obstacle::Asked(&APPENDS.grant, Box::new(tells));
    let untold = Obstacle::First(vec![vec![asked], vec![sentence("why-not.commit-not-sent")]]);
    let behind = entry("why-not.commit-untold", node, index).with("leader", leader).with("commit", known);
    vec![Obstacle::Says(behind.with("own", own.commit_index)), untold]
}

/// Candidates, and all followers if there is no leader and no candidate.
fn leaderless(facts: &Facts) -> Vec<Vec<Datum>> {
    let nobody = facts.nodes.iter().all(|node| matches!(node.status.doing, Activity::Rests | Activity::Down));
    let open = up(facts).filter(|raft| nobody || raft.role == Role::Candidate);
    open.map(|raft| vec![raft.id.into()]).collect()
}

fn leads(facts: &Facts, asked: &[Datum]) -> Vec<Obstacle> {
    let [Datum::Node(node)] = *asked else { return Vec::new() };
    let Some(own) = raft(facts, node) else { return Vec::new() };
    let since = || Earlier::Wrote(node, ROLE.whole());
    if !facts.arrives(node, node) {
        return vec![Obstacle::Stopped(node)];
    }
    if let Some(sentence) = cannot_campaign(own).filter(|_| own.role != Role::Leader) {
        return vec![Obstacle::Says(sentence)];
    }
    let is_demoted = own.role != Role::Leader && own.extensions.members.learners.contains(node);
    let demoted =
        is_demoted.then(|| Obstacle::Says(UiText::plain("why-not.learner-pending").with("node", node)));
    let lasting = || Obstacle::Election(node, TrialStart::Recovered, lasting_refusals);
    let obstacles = match own.role {
        Role::Leader => vec![Obstacle::At(term("why-not.did-lead", own), since())],
        _ if own.is_prevoting() => {
            let sentence = Obstacle::Says(few("why-not.prevotes-missing", own, own.extensions.prevotes));
            [sentence, lasting()].into_iter().chain(without_vote(own)).collect()
        }
        Role::Follower => waits(own, facts),
        Role::Candidate => {
            let sentence = Obstacle::Names(few("why-not.votes-missing", own, own.votes_granted), since());
            let missing = without_vote(own);
            let missing = facts.lost_majority().map(Obstacle::Says).into_iter().chain(missing);
            [sentence, lasting()].into_iter().chain(missing).chain([Obstacle::Shows(since())]).collect()
        }
    };
    demoted.into_iter().chain(obstacles).collect()
}

/// Whether a server would win with its log, if all were up and it timed out first (§5.4.1).
fn wins(facts: &Facts, asked: &[Datum]) -> Vec<Obstacle> {
    let [Datum::Node(node)] = *asked else { return Vec::new() };
    let verdict = |facts: &Facts, trial: &TrialElection| {
        let key = if trial.last.won.is_some() { "why-not.can-win" } else { "why-not.cannot-win" };
        let sentence = raft(facts, trial.node).map(|own| few(key, own, trial.last.votes));
        sentence.map(Obstacle::Says).into_iter().collect()
    };
    let cannot = raft(facts, node).and_then(cannot_campaign).map(Obstacle::Says);
    vec![cannot.unwrap_or(Obstacle::Election(node, TrialStart::Recovered, verdict))]
}

fn cannot_campaign(own: &Raft) -> Option<UiText> {
    let members = &own.extensions.members;
    let key = match () {
        () if own.can_campaign() => return None,
        () if own.extensions.witness => "why-not.witness",
        () if members.learners.contains(own.id) => "why-not.learner",
        () => "why-not.no-member",
    };
    Some(UiText::plain(key).with("node", own.id).with("members", members.voters))
}

/// A sentence about the votes that count for a candidate.
fn few(key: &'static str, own: &Raft, votes: NodeSet) -> UiText {
    let votes = votes.among(own.extensions.members.voters);
    with_count(term(key, own).with("votes", votes), own, votes)
}

/// Adds to a sentence how many voters have agreed and how many must, for each part of a joint configuration.
fn with_count(sentence: UiText, own: &Raft, agreed: NodeSet) -> UiText {
    let members = &own.extensions.members;
    let Some(joint) = members.joint else {
        return sentence.with("count", agreed.len()).with("quorum", members.quorum());
    };
    let key = JOINT_TEXTS.into_iter().find(|key| key.strip_suffix("-joint") == Some(&sentence.key));
    let values = sentence.values.into_iter().chain(joint.names()).chain(joint.counts(agreed)).collect();
    UiText { key: key.map_or(sentence.key, Into::into), values }
}

/// What delays the next election: a leader, too few votes, or only a timer.
fn waits(own: &Raft, facts: &Facts) -> Vec<Obstacle> {
    let node = own.id;
    let lasting = Obstacle::Election(node, TrialStart::Recovered, lasting_refusals);
    let leads = |leader: &NodeId| {
        let leads = |raft: &Raft| raft.role == Role::Leader && raft.term() == own.term();
        facts.arrives(*leader, node) && raft(facts, *leader).is_some_and(leads)
    };
    let Some(leader) = own.leader.filter(leads) else {
        let next = vec![Obstacle::Election(node, TrialStart::Now, next_election)];
        // An outage hides the voters that would refuse anyway.
        let is_connected = own.voters().all(|voter| facts.connected_to(node).contains(voter));
        return if is_connected { next } else { vec![Obstacle::First(vec![vec![lasting], next])] };
    };
    let sentence = term("why-not.follows", own).with("leader", leader);
    vec![Obstacle::At(sentence, Earlier::Wrote(node, LEADER.whole())), lasting]
}

/// The voters that refuse a node even without an outage, a lease or a rival, if it loses because of them.
fn lasting_refusals(facts: &Facts, trial: &TrialElection) -> Vec<Obstacle> {
    let voters: NodeSet = raft(facts, trial.node).into_iter().flat_map(Raft::voters).collect();
    let mut denials: Vec<_> =
        trial.last.denials.iter().filter(|(voter, _)| voters.contains(*voter)).collect();
    if trial.last.won.is_some() || denials.is_empty() {
        return Vec::new();
    }
    denials.sort_by_key(|(voter, _)| *voter);
    let names: NodeSet = denials.iter().map(|(voter, _)| *voter).collect();
    let sentence = UiText::plain("why-not.would-refuse").with("node", trial.node).with("names", names);
    once(sentence)
        .chain(denials.into_iter().filter_map(|(_, reason)| reason.clone()))
        .map(Obstacle::Says)
        .collect()
}

/// Whether a follower would win its next election and, if not, what each voter would do.
fn next_election(facts: &Facts, trial: &TrialElection) -> Vec<Obstacle> {
    let (node, result) = (trial.node, &trial.first);
    let Some(own) = raft(facts, node) else { return Vec::new() };
    let sentence = |key: &'static str| UiText::plain(key).with("node", node);
    if let Some(won) = result.won {
        let since = [("why-not.follower-since", &ROLE), ("why-not.term-since", &TERM)]
            .map(|(key, field)| vec![Obstacle::If(term(key, own), Earlier::Wrote(node, field.whole()))]);
        return vec![
            Obstacle::Says(sentence("why-not.waits").with("term", won)),
            Obstacle::First(since.into()),
        ];
    }
    let mut obstacles = vec![Obstacle::Says(sentence("why-not.votes-short"))];
    let denial =
        |election: &ElectionResult, voter| election.denials.iter().find(|(it, _)| *it == voter).cloned();
    for other in own.voters().filter_map(|voter| raft(facts, voter)) {
        obstacles.push(Obstacle::Apart(node, other.id));
        // A reason that outlasts a higher term and the voter's own timeout is the deciding one.
        let remains = trial.later.as_ref().is_some_and(|later| denial(later, other.id).is_some());
        let lasting = denial(&trial.last, other.id).filter(|_| remains);
        let key = if lasting.is_some() { "why-not.would-deny-again" } else { "why-not.would-deny" };
        if let Some((_, reason)) = lasting.or_else(|| denial(result, other.id)) {
            obstacles.extend(once(sentence(key).with("other", other.id)).chain(reason).map(Obstacle::Says));
        } else if other.term() > own.term() && result.votes.contains(other.id) {
            let later = sentence("why-not.higher-term").with("other", other.id).with("term", other.term());
            obstacles.push(Obstacle::Says(later));
        }
    }
    obstacles
        .extend(trial.last.won.map(|won| Obstacle::Says(sentence("why-not.wins-later").with("term", won))));
    let wins_later = trial.later.as_ref().is_some_and(|later| later.won.is_some());
    obstacles.extend(wins_later.then(|| Obstacle::Says(sentence("why-not.wins-after-timeouts"))));
    obstacles
}

/// For each voter that has not agreed: what became of the current request for a vote or pre-vote, and of its grant.
fn without_vote(own: &Raft) -> Vec<Obstacle> {
    let (grant, votes, name, current) = if own.is_prevoting() {
        (&WOULD_VOTE.grant, own.extensions.prevotes, "question", own.disk.prevote_seq)
    } else {
        (&VOTES.grant, own.votes_granted, "term", own.term())
    };
    let about = |kind, from, to| -> MessageTest {
        let is_route = route(kind, from, to);
        Box::new(move |it| {
            is_route(it)
                && it.field(name) == Some(current.into())
                && it.field(grant.flag) != Some(false.into())
        })
    };
    let obstacles = |voter| {
        let requests = Obstacle::Requests(grant, voter, own.id, about(grant.asks, own.id, voter));
        [requests, Obstacle::Missing(about(grant.grants, voter, own.id))]
    };
    own.voters().filter(|voter| !votes.contains(*voter)).flat_map(obstacles).collect()
}

/// The servers that can still accept a leader's next entry, or follow a new leader, with each list of members in use.
/// Empty if an injected bug counts otherwise, or broken rules are secret.
pub(crate) fn parties(facts: &Facts) -> Vec<(NodeSet, NodeSet)> {
    let otherwise = [&rules::MAJORITY_OF_LIVE, &rules::FOLLOWER_COMMIT_UNBOUNDED];
    if facts.config.secret || otherwise.iter().chain(COUNTED).any(|bug| facts.broken.contains(bug)) {
        return Vec::new();
    }
    let rafts = || facts.nodes.iter().map(|node| node.of::<Raft>());
    let yes = rafts().map(|own| {
        let (node, next) = (own.id, own.commit_index + 1);
        let leads = own.role == Role::Leader && facts.arrives(node, node);
        let holds = |flight: &AnyInFlight| reaches(flight.field("match_index"), next);
        let comes = |other| {
            let coming =
                facts.in_flight_status(&message::APPEND_REPLY, (other, node), holds, PollAnswer::Coming);
            coming == Some(PollAnswer::Coming)
        };
        let heard = facts.connected_to(node);
        let may = |other: &NodeId| {
            heard.contains(*other) || leads && (own.match_index.get(*other) >= next || comes(*other))
        };
        facts.config.all().filter(may).collect::<NodeSet>()
    });
    // The configuration of a server that is down matters only if a message can still pass it on.
    let is_all_down = facts.nodes.iter().all(|node| !node.up);
    let matters = |raft: &&Raft| {
        let is_sending = facts.messages.iter().any(|flight| flight.letter.from() == raft.id);
        is_all_down || is_sending || facts.nodes[raft.id.index()].up
    };
    yes.flat_map(|yes| rafts().filter(matters).map(move |raft| (deciding_voters(raft, yes), yes))).collect()
}

/// The voters whose majority decides whether these servers are enough for a server. In a joint configuration, that is
/// the part that they do not satisfy. A leader that has committed it will move on to the new voters alone.
fn deciding_voters(raft: &Raft, agreed: NodeSet) -> NodeSet {
    let members = &raft.extensions.members;
    let Some(joint) = members.joint else { return members.voters };
    let is_leaving = raft.role == Role::Leader && raft.commit_index >= members.index;
    if is_leaving || !agreed.is_majority_of(joint.new) { joint.new } else { joint.old }
}
