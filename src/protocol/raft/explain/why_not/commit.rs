//! Why a server does not have an entry, or has not committed it.
//!
//! The functions named `why_not_*` answer the questions. The answer about a commit depends on the role: a leader needs
//! acknowledgments from a majority, and a follower needs the leader's commit index.
//!
//! An answer lists each [`Obstacle`] that may hold up the entry.

use super::{COMMITTED, LENGTH_BUGS, in_term, leader_in_term, running, server, servers, with_count};
use crate::model::why_not::why_not_granted;
use crate::model::{
    AnyEnvelope, Datum, EarlierEvent, Facts, NodeFacts, NodeId, NodeSet, Obstacle, Rule, SafetyHistory,
    UiText,
};
use crate::protocol::raft::explain::fields::{COMMIT, LEADER, LOG, ROLE};
use crate::protocol::raft::explain::grants::{
    APPENDS, is_at_least, is_snapshot_with, messages_with_entry, ungranted_pairs,
};
use crate::protocol::raft::explain::safety_history::committed_log;
use crate::protocol::raft::explain::{rules, status};
use crate::protocol::raft::{Raft, Role};

/// Rules that say what a leader commits, or why it does not.
static COMMIT_RULES: [&Rule; 3] =
    [&rules::COMMIT_OWN_TERM, &rules::COMMIT_BY_MAJORITY, &rules::NO_NEW_MAJORITY];

/// How many of a leader's uncommitted entries are asked about.
const MAX_ENTRIES: u64 = 3;

/// A sentence about an entry of a server.
fn about_entry(key: &'static str, node: NodeId, index: u64) -> UiText {
    UiText::plain(key).with("node", node).with("index", index)
}

/// An obstacle that names a follower's entry and its leader.
fn follower_obstacle(key: &'static str, follower: NodeId, index: u64, leader: NodeId) -> Obstacle {
    Obstacle::Text(about_entry(key, follower, index).with("leader", leader))
}

/// Whether a server has every entry of another.
fn has_log_of(raft: &Raft, other: &Raft) -> bool {
    raft.disk.log.common_prefix_len(&other.disk.log) >= other.last_index()
}

/// Each pair of a voter that lacks some of a leader's log, and that leader.
pub(super) fn lagging_followers(facts: &Facts) -> Vec<Vec<Datum>> {
    let mut pairs = Vec::new();
    for leader in running(facts).filter(|raft| raft.role == Role::Leader) {
        pairs.extend(ungranted_pairs(leader, |voter| {
            server(facts, voter).is_some_and(|voter| has_log_of(voter, leader))
        }));
    }
    pairs
}

/// Why the first server lacks entries of the second.
pub(super) fn why_not_append(facts: &Facts, arguments: &[Datum]) -> Vec<Obstacle> {
    let [Datum::Node(node), Datum::Node(from)] = *arguments else { return Vec::new() };
    let (Some(raft), Some(sender)) = (server(facts, node), server(facts, from)) else { return Vec::new() };
    if node == from {
        return vec![Obstacle::Text(UiText::plain("why-not.itself-append").with("node", node))];
    }
    if has_log_of(raft, sender) {
        return vec![Obstacle::Text(UiText::plain("why-not.has-log").with("node", node).with("from", from))];
    }

    let mut obstacles = vec![Obstacle::LostDisk(node)];
    if sender.role == Role::Leader {
        obstacles.extend(replication_obstacles(sender, node, sender.last_index()));
    } else {
        obstacles.extend(why_not_granted(&APPENDS.grant, arguments));
    }
    obstacles
}

/// Says that a leader does not replicate to a server, if that is so.
fn outside_configuration(node: NodeId, leader: &Raft) -> Option<Obstacle> {
    if leader.peers().any(|peer| peer == node) {
        return None;
    }
    Some(Obstacle::Text(UiText::plain("why-not.outside").with("node", node).with("leader", leader.id)))
}

/// What became of the messages that would bring a follower's log up to an index.
fn replication_obstacles(leader: &Raft, follower: NodeId, index: u64) -> Vec<Obstacle> {
    if let Some(obstacle) = outside_configuration(follower, leader) {
        return vec![obstacle];
    }

    let requests = Obstacle::MatchingRequestsFate(
        &APPENDS.grant,
        follower,
        leader.id,
        messages_with_entry(leader, follower, index),
    );
    let mut obstacles = vec![Obstacle::FirstOf(vec![
        vec![requests],
        vec![Obstacle::Disconnected(leader.id, follower)],
        vec![follower_obstacle("why-not.entry-unsent", follower, index, leader.id)],
    ])];

    if index > 0 && leader.disk.snapshot_index() >= index {
        obstacles.push(follower_obstacle("why-not.needs-snapshot", follower, index, leader.id));
    }
    obstacles
}

/// The servers and indexes to ask about: a leader's next uncommitted entries, and the leaders' highest commit index for
/// each follower that has a lower one.
pub(super) fn uncommitted_entries(facts: &Facts) -> Vec<Vec<Datum>> {
    let leaders_commit =
        facts.leaders().map(|leader| leader.state_as::<Raft>().commit_index).max().unwrap_or(0);

    let mut open = Vec::new();
    for raft in running(facts) {
        let indexes = match raft.role {
            Role::Leader => raft.commit_index + 1..=raft.last_index().min(raft.commit_index + MAX_ENTRIES),
            Role::Follower if leaders_commit > raft.commit_index => leaders_commit..=leaders_commit,
            Role::Follower | Role::Candidate => continue,
        };
        open.extend(indexes.map(|index| vec![raft.id.into(), index.into()]));
    }
    open
}

/// A server applies an entry as soon as it commits it, so the answer is the same.
pub(super) fn why_not_apply(facts: &Facts, arguments: &[Datum]) -> Vec<Obstacle> {
    let mut obstacles = why_not_commit(facts, arguments);
    obstacles.push(Obstacle::Text(UiText::plain("why-not.applies-committed")));
    obstacles
}

/// Why a server has not committed an index: first what is known about the entry, then what the server is waiting for.
pub(super) fn why_not_commit(facts: &Facts, arguments: &[Datum]) -> Vec<Obstacle> {
    let [Datum::Node(node), Datum::Number(index)] = *arguments else { return Vec::new() };
    let Some(raft) = server(facts, node) else { return Vec::new() };
    if raft.commit_index >= index {
        return already_committed(raft, index);
    }

    // 1. What the server itself may not know: a rival or the entry is committed, or the server is a stale leader.
    let rival = committed_rival(raft, index, facts);
    let staleness = stale_leadership(raft, facts);
    let is_doomed = rival.is_some();
    let leads_in_vain = raft.role == Role::Leader && (is_doomed || staleness.is_some());

    let mut obstacles = Vec::from_iter(rival);
    obstacles.extend(committed_elsewhere(raft, index, facts));
    obstacles.extend(staleness);

    // 2. What the server is waiting for.
    let mut waiting_for = if facts.down().contains(node) {
        vec![Obstacle::Text(about_entry("why-not.commit-down", node, index))]
    } else if raft.last_index() < index {
        why_entry_is_missing(raft, index, facts)
    } else if leads_in_vain {
        Vec::new()
    } else {
        obstacles_of_role(raft, index, facts)
    };
    waiting_for.push(Obstacle::DownOrPaused(node));

    // 3. What happens if the cluster runs on.
    let is_in_any_log = servers(facts).any(|other| other.last_index() >= index);
    let trial_run = if is_in_any_log { Some(trial(raft, index, facts)) } else { None };

    // A trial reports the deletion of the entry at its own position. That goes first, unless step 1 has predicted it.
    if is_doomed {
        obstacles.extend(waiting_for);
        obstacles.extend(trial_run);
    } else {
        obstacles.extend(trial_run);
        obstacles.extend(waiting_for);
    }
    obstacles
}

/// Says when a server's entry was committed, if it was although the server does not know it.
fn committed_elsewhere(raft: &Raft, index: u64, facts: &Facts) -> Option<Obstacle> {
    if committed_log(&facts.safety).common_prefix_len(&raft.disk.log) < index {
        return None;
    }
    let commit = EarlierEvent::first_satisfying(move |history| committed_log(history).last_index() >= index);
    Some(Obstacle::TextNamingStep(about_entry("why-not.commit-known", raft.id, index), commit))
}

/// Why a running server that has an entry has not committed it.
fn obstacles_of_role(raft: &Raft, index: u64, facts: &Facts) -> Vec<Obstacle> {
    let node = raft.id;
    match (raft.role, raft.leader) {
        (Role::Leader, _) => why_leader_waits(raft, index, facts),
        (Role::Follower, Some(leader)) => why_follower_waits(raft, index, leader, facts),
        (Role::Follower, None) => {
            let sentence = about_entry("why-not.commit-alone", node, index);
            vec![Obstacle::TextAtEvent(sentence, EarlierEvent::LastWrite(node, LEADER.whole()))]
        }
        (Role::Candidate, _) => {
            let sentence = about_entry("why-not.commit-candidate", node, index);
            vec![Obstacle::TextAtEvent(sentence, EarlierEvent::LastWrite(node, ROLE.whole()))]
        }
    }
}

/// Says when a server committed an index, and which entry it has there.
fn already_committed(raft: &Raft, index: u64) -> Vec<Obstacle> {
    let reached = EarlierEvent::RaisedTo(raft.id, COMMIT.whole(), index);
    let mut obstacles =
        vec![Obstacle::TextAtEvent(about_entry("why.commit-reached", raft.id, index), reached)];

    // The committed entry may have replaced the one that the user has in mind.
    if let Some(entry) = raft.disk.log.entry(index) {
        let sentence = about_entry("why.entry-held", raft.id, index).with("value", entry);
        obstacles.push(Obstacle::Text(sentence));
    }
    obstacles
}

/// The committed entry that conflicts with a server's log at or before an index, if the server has that index.
fn committed_rival(raft: &Raft, index: u64, facts: &Facts) -> Option<Obstacle> {
    let committed = committed_log(&facts.safety);
    let conflict = committed.common_prefix_len(&raft.disk.log) + 1;
    if conflict > index || raft.last_index() < index {
        return None;
    }

    // The server's entry is certain to be deleted only if all servers have followed the protocol.
    let rival = committed.entry(conflict)?;
    let sentence = |key| about_entry(key, raft.id, index).with("conflict", conflict).with("entry", rival);
    Some(Obstacle::FirstOf(vec![
        vec![Obstacle::TextIfAssumptionsHold(sentence("why-not.doomed"))],
        vec![Obstacle::Text(sentence("why-not.rival-committed"))],
    ]))
}

/// Says that a leader has been left behind, if the voters that have not reached a higher term are no majority.
fn stale_leadership(raft: &Raft, facts: &Facts) -> Option<Obstacle> {
    if raft.role != Role::Leader {
        return None;
    }

    let ahead = facts.superseded_by(facts.node(raft.id)?)?;
    let is_cut_off = ahead.iter().all(|other| facts.is_cut(other, raft.id));
    let key = if is_cut_off { "why-not.stale-leader-cut" } else { "why-not.stale-leader" };
    Some(Obstacle::Text(in_term(key, raft).with("names", ahead)))
}

/// Runs a copy of the cluster to see whether a server commits an index, or deletes the entry that it has there.
fn trial(raft: &Raft, index: u64, facts: &Facts) -> Obstacle {
    let node = raft.id;
    let old_term = raft.term();
    let has_client = facts.clients.has_pending(node);
    let old_digest = raft.disk.log.digest_at(index);

    let goal = move |after: &NodeFacts, _: &SafetyHistory| {
        let has_committed = after.id == node && after.state_as::<Raft>().commit_index >= index;
        // A leader that moves on to a later term abandons its clients.
        let has_left_client = has_client && after.epoch > old_term;
        let key = if has_left_client { "why-not.then-commits-deposed" } else { "why-not.then-commits" };
        if has_committed { Some(about_entry(key, node, index)) } else { None }
    };
    let loss = move |after: &NodeFacts, _: &SafetyHistory| {
        let has_deleted = after.id == node
            && old_digest.is_some()
            && after.state_as::<Raft>().disk.log.digest_at(index) != old_digest;
        if has_deleted { Some(about_entry("why-not.then-deletes", node, index)) } else { None }
    };
    Obstacle::LosableTrialRun { contact: node, goal: Box::new(goal), loss: Box::new(loss) }
}

/// Says when the entry was deleted, if it was, and why the newest leader that has it has not sent it.
fn why_entry_is_missing(raft: &Raft, index: u64, facts: &Facts) -> Vec<Obstacle> {
    let mut obstacles = vec![
        Obstacle::Text(about_entry("why-not.no-entry", raft.id, index).with("last", raft.last_index())),
        Obstacle::TextIfEvent(
            about_entry("why-not.entry-gone", raft.id, index),
            EarlierEvent::LastWrite(raft.id, LOG.index(index)),
        ),
    ];

    let senders = running(facts).filter(|sender| sender.role == Role::Leader && sender.last_index() >= index);
    if let Some(leader) = senders.max_by_key(|leader| leader.term()) {
        obstacles.extend(replication_obstacles(leader, raft.id, index));
    }
    obstacles
}

/// Why a leader has not committed an entry that it has: the entry is from an earlier term, or acknowledgments are
/// missing.
fn why_leader_waits(leader: &Raft, index: u64, facts: &Facts) -> Vec<Obstacle> {
    // If a bug commits by log lengths, the answer can only point to the leader's last decision.
    let last_decision = EarlierEvent::FollowedRule(leader.id, &COMMIT_RULES, ROLE.whole());
    if LENGTH_BUGS.iter().any(|bug| facts.injected_bugs.contains(bug)) {
        return vec![Obstacle::TextAtEvent(
            about_entry("why-not.commit-counted", leader.id, index),
            last_decision,
        )];
    }

    // A majority does not commit an entry of an earlier term (§5.4.2).
    let members = &leader.extensions.members;
    let holders = actual_holders(leader, index, facts);
    let entry_term = leader.disk.log.term_at(index);
    if entry_term != Some(leader.term()) && members.is_quorum(holders) && are_commit_rules_intact(facts) {
        let sentence =
            in_term("why-not.older-term", leader).with("index", index).with("entry_term", entry_term);
        let election = EarlierEvent::LastWrite(leader.id, ROLE.whole());
        return vec![
            Obstacle::Text(sentence),
            Obstacle::EventOnly(last_decision),
            Obstacle::EventOnly(election),
        ];
    }

    let tally = status::copies(leader, index, facts);
    let confirmed = tally.counted;
    if members.is_quorum(confirmed) {
        let sentence = about_entry("why-not.commit-pending", leader.id, index).with("holders", confirmed);
        return vec![Obstacle::Text(sentence), Obstacle::EventOnly(last_decision)];
    }

    let shortfall = about_entry("why-not.no-majority", leader.id, index).with("holders", confirmed);
    let mut sentences = vec![with_count(shortfall, "why-not.no-majority-joint", leader, confirmed)];
    sentences.extend(rules::COMMIT_BY_MAJORITY.bug_caveat(facts));
    for holder in holders.without(confirmed).iter() {
        sentences.push(about_entry("why-not.unheard", leader.id, index).with("other", holder));
    }
    sentences
        .into_iter()
        .map(Obstacle::Text)
        .chain([Obstacle::AwaitedVoters(tally.uncounted_voters())])
        .collect()
}

/// Whether no injected bug changes what a leader commits.
fn are_commit_rules_intact(facts: &Facts) -> bool {
    COMMIT_RULES.iter().all(|rule| rule.injected_bug(facts).is_none())
}

/// The voters that really have a leader's log up to an index.
fn actual_holders(leader: &Raft, index: u64, facts: &Facts) -> NodeSet {
    let digest = leader.disk.log.digest_at(index);
    let voters = leader.extensions.members.voters.iter().filter_map(|voter| server(facts, voter));
    voters.filter(|voter| voter.disk.log.digest_at(index) == digest).map(|voter| voter.id).collect()
}

/// Why a follower has not committed an entry that it has: its leader is gone, has not committed it either, or has not
/// told the follower.
fn why_follower_waits(raft: &Raft, index: u64, leader: NodeId, facts: &Facts) -> Vec<Obstacle> {
    let node = raft.id;
    let Some(leader_state) = leader_in_term(facts, leader, raft.term()) else {
        let sentence = in_term("why-not.commit-no-leader", raft).with("leader", leader);
        return vec![Obstacle::Text(sentence), Obstacle::DownOrPaused(leader)];
    };
    if let Some(obstacle) = outside_configuration(node, leader_state) {
        return vec![obstacle];
    }
    if leader_state.commit_index < index {
        let leaders_reasons = Obstacle::OtherQuestion(&COMMITTED, vec![leader.into(), index.into()]);
        return vec![follower_obstacle("why-not.commit-leader", node, index, leader), leaders_reasons];
    }

    // A message must carry a commit index that is high enough, and also prove that the logs match that far.
    let announces_commit = move |message: &dyn AnyEnvelope| {
        let is_from_leader = message.from() == leader && message.to() == node;
        is_from_leader
            && (is_at_least(message.field("leader_commit"), index) || is_snapshot_with(message, index))
    };
    let allows_commit =
        move |message: &dyn AnyEnvelope| announces_commit(message) && verified_index(message) >= index;
    vec![Obstacle::FirstOf(vec![
        vec![Obstacle::MessageFateAndResponse(&APPENDS.grant, Box::new(allows_commit))],
        vec![Obstacle::FromSentMessage(Box::new(announces_commit), why_commit_is_capped)],
        vec![
            follower_obstacle("why-not.commit-not-sent", node, index, leader),
            Obstacle::Disconnected(leader, node),
        ],
    ])]
}

/// The index up to which a leader's message shows that the receiver's log matches.
fn verified_index(message: &dyn AnyEnvelope) -> u64 {
    match message.field("last_included_index") {
        Some(Datum::Number(index)) => index,
        _ => message.field("entries").map_or(0, |entries| entries.last_index()),
    }
}

/// Says that a message announced a commit index beyond its own last entry, where the follower had to stop.
fn why_commit_is_capped(_: &Facts, message: &dyn AnyEnvelope) -> Vec<Obstacle> {
    let sentence = about_entry("why-not.commit-capped", message.to(), verified_index(message))
        .with("leader", message.from())
        .with("commit", message.field("leader_commit"));
    vec![Obstacle::Text(sentence)]
}
