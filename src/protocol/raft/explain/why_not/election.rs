//! Why a server has not voted, is not the leader, or cannot win an election.

use super::{in_term, running, server, with_count};
use crate::model::why_not::{ElectionResult, MessageTest, TrialElection, TrialStart, route};
use crate::model::{Activity, Datum, Earlier, Facts, NodeId, NodeSet, Obstacle, UiText};
use crate::protocol::raft::explain::fields::{LEADER, ROLE, VOTE};
use crate::protocol::raft::explain::grants::{VOTES, WOULD_VOTE, without};
use crate::protocol::raft::explain::rules;
use crate::protocol::raft::{Raft, Role};

/// Pairs of a voter and a candidate or leader that does not have its vote.
pub(super) fn missing_votes(facts: &Facts) -> Vec<Vec<Datum>> {
    let has_voted =
        |voter, leader| server(facts, voter).is_some_and(|raft| raft.disk.voted_for == Some(leader));

    let mut open = VOTES.open(facts);
    for leader in running(facts).filter(|raft| raft.role == Role::Leader) {
        open.extend(without(leader, |voter| has_voted(voter, leader.id)));
    }
    open
}

pub(super) fn voted(facts: &Facts, asked: &[Datum]) -> Vec<Obstacle> {
    let [Datum::Node(voter), Datum::Node(candidate)] = *asked else { return Vec::new() };
    if voter != candidate {
        return vec![Obstacle::Refused(&VOTES.grant, voter, candidate)];
    }

    let has_own_vote = server(facts, voter).is_some_and(|raft| raft.disk.voted_for == Some(voter));
    let key = if has_own_vote { "why-not.voted-itself" } else { "why-not.itself-vote" };
    vec![Obstacle::At(UiText::plain(key).with("node", voter), Earlier::Wrote(voter, VOTE.whole()))]
}

/// Candidates, and all followers if there is no leader and no candidate.
pub(super) fn leaderless(facts: &Facts) -> Vec<Vec<Datum>> {
    let is_quiet =
        facts.nodes.iter().all(|node| matches!(node.status.doing, Activity::Rests | Activity::Down));
    let open = running(facts).filter(|raft| is_quiet || raft.role == Role::Candidate);
    open.map(|raft| vec![raft.id.into()]).collect()
}

pub(super) fn leads(facts: &Facts, asked: &[Datum]) -> Vec<Obstacle> {
    let [Datum::Node(node)] = *asked else { return Vec::new() };
    let Some(own) = server(facts, node) else { return Vec::new() };
    let role_since = || Earlier::Wrote(node, ROLE.whole());
    if !facts.arrives(node, node) {
        return vec![Obstacle::Stopped(node)];
    }
    if own.role == Role::Leader {
        return vec![Obstacle::At(in_term("why-not.did-lead", own), role_since())];
    }
    if let Some(sentence) = cannot_campaign(own, facts) {
        return vec![Obstacle::Says(sentence)];
    }

    let mut obstacles = Vec::new();
    if own.extensions.members.learners.contains(node) && own.can_campaign() {
        obstacles.push(Obstacle::Says(UiText::plain("why-not.learner-pending").with("node", node)));
    }
    // The fate of single requests does not matter to a node that would lose anyway.
    let refusals = || Obstacle::First(vec![vec![lasting_refusals(node)], without_vote(own)]);
    if own.is_prevoting() {
        let count = vote_count("why-not.prevotes-missing", own, own.extensions.prevotes);
        obstacles.extend([Obstacle::Says(count), refusals()]);
    } else if own.role == Role::Candidate {
        let count = vote_count("why-not.votes-missing", own, own.votes_granted);
        obstacles.extend([Obstacle::Names(count, role_since()), refusals(), Obstacle::Shows(role_since())]);
    } else {
        obstacles.extend(waits(own, facts));
    }
    obstacles
}

/// Whether a server would win with its log, if all were up and it timed out first (§5.4.1).
pub(super) fn wins(facts: &Facts, asked: &[Datum]) -> Vec<Obstacle> {
    let [Datum::Node(node)] = *asked else { return Vec::new() };
    match server(facts, node).and_then(|own| cannot_campaign(own, facts)) {
        Some(sentence) => vec![Obstacle::Says(sentence)],
        None => vec![Obstacle::Election(node, TrialStart::Recovered, verdict)],
    }
}

/// Who refuses a node, if it loses, and then its votes.
fn verdict(facts: &Facts, trial: &TrialElection) -> Vec<Obstacle> {
    let Some(own) = server(facts, trial.node) else { return Vec::new() };
    let key = if trial.last.won.is_some() { "why-not.can-win" } else { "why-not.cannot-win" };

    let mut obstacles = refusers(facts, trial);
    obstacles.push(Obstacle::Says(vote_count(key, own, trial.last.votes)));
    obstacles
}

fn cannot_campaign(own: &Raft, facts: &Facts) -> Option<UiText> {
    // With this bug, any node names a leader when its timer fires.
    if own.can_campaign() || facts.broken.contains(&&rules::RANDOM_LEADER) {
        return None;
    }
    let members = &own.extensions.members;
    let key = if own.extensions.witness {
        "why-not.witness"
    } else if members.learners.contains(own.id) {
        "why-not.learner"
    } else {
        "why-not.no-member"
    };
    Some(UiText::plain(key).with("node", own.id).with("members", members.voters))
}

/// A sentence about the votes that count for a candidate.
fn vote_count(key: &'static str, own: &Raft, votes: NodeSet) -> UiText {
    let votes = votes.among(own.extensions.members.voters);
    with_count(in_term(key, own).with("votes", votes), own, votes)
}

/// What delays a follower's next election: a leader, too few votes, or only a timer.
fn waits(own: &Raft, facts: &Facts) -> Vec<Obstacle> {
    let node = own.id;
    let is_in_office = |leader: &NodeId| {
        let leads = |raft: &Raft| raft.role == Role::Leader && raft.term() == own.term();
        facts.arrives(*leader, node) && server(facts, *leader).is_some_and(leads)
    };
    if let Some(leader) = own.leader.filter(is_in_office) {
        let sentence = in_term("why-not.follows", own).with("leader", leader);
        return vec![Obstacle::At(sentence, Earlier::Wrote(node, LEADER.whole())), lasting_refusals(node)];
    }

    // An outage or a vote in this term would hide the voters that refuse in any case.
    let next = Obstacle::Election(node, TrialStart::Now, next_election);
    vec![Obstacle::First(vec![vec![lasting_refusals(node)], vec![next]])]
}

/// The voters that refuse a node even without an outage, a lease or a rival, if it loses because of them.
fn lasting_refusals(node: NodeId) -> Obstacle {
    Obstacle::Election(node, TrialStart::Recovered, refusers)
}

fn refusers(facts: &Facts, trial: &TrialElection) -> Vec<Obstacle> {
    let Some(own) = server(facts, trial.node) else { return Vec::new() };
    let names: NodeSet = own.voters().filter(|voter| denial(&trial.last, *voter).is_some()).collect();
    if trial.last.won.is_some() || names.is_empty() {
        return Vec::new();
    }

    let summary = |key: &'static str| UiText::plain(key).with("node", own.id).with("names", names);
    let refusers = || names.iter().filter_map(|voter| server(facts, voter));
    let log_end = |raft: &Raft| (raft.disk.log.last_term(), raft.last_index());
    let mut sentences = Vec::new();
    if refusers().all(|refuser| log_end(refuser) > log_end(own)) {
        sentences.push(summary("why-not.log-behind"));
        sentences.extend([own].into_iter().chain(refusers()).map(describe_log_end));
    } else {
        sentences.push(summary("why-not.would-refuse"));
        sentences.extend(names.iter().filter_map(|voter| denial(&trial.last, voter)?.reason));
    }
    sentences.into_iter().map(Obstacle::Says).collect()
}

fn describe_log_end(raft: &Raft) -> UiText {
    let key = if raft.last_index() == 0 { "why-not.log-empty" } else { "why-not.log-end" };
    let sentence = UiText::plain(key).with("node", raft.id);
    sentence.with("index", raft.last_index()).with("term", raft.disk.log.last_term())
}

/// A voter's refusal in a trial election.
struct Denial {
    reason: Option<UiText>,
}

fn denial(election: &ElectionResult, voter: NodeId) -> Option<Denial> {
    let (_, reason) = election.denials.iter().find(|(refuser, _)| *refuser == voter)?;
    Some(Denial { reason: reason.clone() })
}

/// Whether a follower would win its next election and, if not, what each voter would do.
fn next_election(facts: &Facts, trial: &TrialElection) -> Vec<Obstacle> {
    let node = trial.node;
    let Some(own) = server(facts, node) else { return Vec::new() };
    let sentence = |key: &'static str| UiText::plain(key).with("node", node);
    if let Some(term) = trial.first.won {
        return vec![Obstacle::Says(sentence("why-not.waits").with("term", term))];
    }

    let mut obstacles = vec![Obstacle::Says(sentence("why-not.votes-short"))];
    for voter in own.voters().filter_map(|voter| server(facts, voter)) {
        obstacles.push(Obstacle::Apart(node, voter.id));
        obstacles.extend(expected_reply(own, voter, trial).into_iter().map(Obstacle::Says));
    }
    if let Some(term) = trial.last.won {
        obstacles.push(Obstacle::Says(sentence("why-not.wins-later").with("term", term)));
    }
    if trial.later.as_ref().is_some_and(|later| later.won.is_some()) {
        obstacles.push(Obstacle::Says(sentence("why-not.wins-after-timeouts")));
    }
    obstacles
}

/// Why a voter's reply would not help in a node's next election.
fn expected_reply(own: &Raft, voter: &Raft, trial: &TrialElection) -> Vec<UiText> {
    let sentence = |key: &'static str| UiText::plain(key).with("node", own.id).with("other", voter.id);
    let refusal = |key, denial: Denial| [sentence(key)].into_iter().chain(denial.reason).collect();

    // A reason that outlasts a higher term and the voter's own timeout is the deciding one.
    let outlasts_timeout = trial.later.as_ref().is_some_and(|later| denial(later, voter.id).is_some());
    if outlasts_timeout && let Some(denial) = denial(&trial.last, voter.id) {
        return refusal("why-not.would-deny-again", denial);
    }
    if let Some(denial) = denial(&trial.first, voter.id) {
        return refusal("why-not.would-deny", denial);
    }
    if voter.term() > own.term() && trial.first.votes.contains(voter.id) {
        return vec![sentence("why-not.higher-term").with("term", voter.term())];
    }
    Vec::new()
}

/// For each voter that has not agreed: what became of its grant or, without one, of the current request.
fn without_vote(own: &Raft) -> Vec<Obstacle> {
    let is_prevoting = own.is_prevoting();
    let grant = if is_prevoting { &WOULD_VOTE.grant } else { &VOTES.grant };
    let votes = if is_prevoting { own.extensions.prevotes } else { own.votes_granted };
    let (round_field, round) =
        if is_prevoting { ("question", own.disk.prevote_seq) } else { ("term", own.term()) };

    let of_this_round = |kind, from, to| -> MessageTest {
        let is_on_route = route(kind, from, to);
        Box::new(move |message| {
            let is_denial = message.field(grant.flag) == Some(false.into());
            is_on_route(message) && message.field(round_field) == Some(round.into()) && !is_denial
        })
    };
    let obstacle = |voter| {
        Obstacle::First(vec![
            vec![Obstacle::Missing(of_this_round(grant.grants, voter, own.id))],
            vec![Obstacle::Requests(grant, voter, own.id, of_this_round(grant.asks, own.id, voter))],
            vec![Obstacle::Apart(own.id, voter)],
        ])
    };
    own.voters().filter(|voter| !votes.contains(*voter)).map(obstacle).collect()
}
