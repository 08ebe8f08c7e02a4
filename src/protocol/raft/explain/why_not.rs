//! The questions for `why-not` in Raft, such as `why-not commit n1 3`.
//!
//! This file lists the questions, and has what the answers in [`election`] and [`commit`] share. A question is
//! declared with its name, its parameters and two functions. The first lists the arguments for which the question is
//! *open*, which means that a node is waiting for it now. The second returns the obstacles for given arguments. `win`
//! and `apply` are never listed as open, so they are answered only when asked.
//!
//! [`reachable_voters`] and the functions after it answer a related question: whether an outage has left any majority that
//! could still commit an entry.

use super::grants::{PREVOTES, is_at_least};
use super::rules;
use crate::model::QuestionArgument::{Index, Node};
use crate::model::why_not::why_not_granted;
use crate::model::{
    AnyInFlight, Facts, InjectedBug, NodeId, NodeSet, QuestionArgument, UiText, VoteStatus, WhyNot,
};
use crate::protocol::raft::{Raft, Role, message};

mod commit;
mod election;

/// The questions that `why-not` can answer about Raft.
pub static ALL: &[&WhyNot] = &[
    // Why is a node not the leader, and could it win an election with its log?
    &WhyNot::new("lead", &[Node], election::aspiring_leaders, election::why_not_lead),
    &WhyNot::new("win", &[Node], |_| Vec::new(), election::why_not_win),
    // Why has a node not committed or applied an index?
    &COMMITTED,
    &WhyNot::new("apply", &[Node, Index], |_| Vec::new(), commit::why_not_apply),
    // Why has the first node not granted the second one's request for a vote, for an append, or for a pre-vote?
    &WhyNot::new("vote", QuestionArgument::OF_GRANT, election::missing_votes, election::why_not_vote),
    &WhyNot::new("append", QuestionArgument::OF_GRANT, commit::lagging_followers, commit::why_not_append),
    &WhyNot::new(
        "prevote",
        QuestionArgument::OF_GRANT,
        |facts| PREVOTES.ungranted_pairs(facts),
        |_, arguments| why_not_granted(&PREVOTES.grant, arguments),
    ),
];

/// The answer for a follower refers to this question about its leader, so it needs a name.
static COMMITTED: WhyNot =
    WhyNot::new("commit", &[Node, Index], commit::uncommitted_entries, commit::why_not_commit);

/// The injected bugs with which a leader commits by log lengths, and does not count the servers that have an entry.
static LENGTH_BUGS: &[&InjectedBug] =
    &[&rules::LENGTH_CONFIRM_1, &rules::LENGTH_CONFIRM_3, &rules::COMMIT_OWN_LENGTH];

/// The other injected bugs with which a node can commit an entry that no majority of the voters has.
static MINORITY_COMMIT_BUGS: &[&InjectedBug] = &[
    &rules::MAJORITY_OF_LIVE,
    &rules::FOLLOWER_COMMIT_UNBOUNDED,
    &rules::COMMIT_ALL_SENT,
    &rules::COMMIT_AT_ONCE,
    &rules::COUNT_LEARNERS,
];

fn servers(facts: &Facts) -> impl Iterator<Item = &Raft> {
    facts.nodes.iter().map(|node| node.state_as())
}

/// The servers that are up.
fn running(facts: &Facts) -> impl Iterator<Item = &Raft> {
    facts.nodes.iter().filter(|node| node.up).map(|node| node.state_as())
}

fn server(facts: &Facts, node: NodeId) -> Option<&Raft> {
    facts.node(node).map(|node| node.state_as())
}

/// A server's state, if it is the leader of this term.
fn leader_in_term(facts: &Facts, node: NodeId, term: u64) -> Option<&Raft> {
    server(facts, node).filter(|raft| raft.role == Role::Leader && raft.term() == term)
}

/// A sentence about a server in its term.
fn in_term(key: &'static str, raft: &Raft) -> UiText {
    UiText::plain(key).with("node", raft.id).with("term", raft.term())
}

/// Adds to a sentence how many voters have agreed and how many must. In a joint configuration, the count has two parts,
/// and the sentence is replaced by `joint_key`.
fn with_count(mut sentence: UiText, joint_key: &'static str, raft: &Raft, agreed: NodeSet) -> UiText {
    let members = &raft.extensions.members;
    let Some(joint) = members.joint else {
        return sentence.with("count", agreed.len()).with("quorum", members.quorum());
    };

    sentence.key = joint_key.into();
    sentence.arguments.extend(joint.name_arguments());
    sentence.arguments.extend(joint.count_arguments(agreed));
    sentence
}

/// Pairs of a set of voters and the servers that a possible leader can count on. If these are no majority of the voters
/// in any pair, nothing can be committed. The list is empty if that does not follow, because an injected bug commits
/// without a majority or the injected bugs are secret.
pub(crate) fn reachable_voters(facts: &Facts) -> Vec<(NodeSet, NodeSet)> {
    let needs_no_majority =
        MINORITY_COMMIT_BUGS.iter().chain(LENGTH_BUGS).any(|bug| facts.injected_bugs.contains(bug));
    if facts.config.hides_bugs || needs_no_majority {
        return Vec::new();
    }

    // Any server may become leader, and may then use the configuration of any other.
    let mut parties = Vec::new();
    for leader in servers(facts) {
        let supporters = possible_supporters(leader, facts);
        for raft in servers(facts).filter(|raft| configuration_matters(raft, facts)) {
            parties.push((deciding_voters(raft, supporters), supporters));
        }
    }
    parties
}

/// Whether a server's configuration must be considered. That of a server that is down matters only if a message can still
/// pass it on, or if no server is up.
fn configuration_matters(raft: &Raft, facts: &Facts) -> bool {
    let is_up = facts.nodes[raft.id.index()].up;
    let is_sending = facts.messages.iter().any(|flight| flight.message.from() == raft.id);
    is_up || is_sending || running(facts).next().is_none()
}

/// Whether a server is up and not paused, so that it can handle messages.
fn is_responsive(node: NodeId, facts: &Facts) -> bool {
    facts.can_deliver(node, node)
}

/// The servers that a server can reach and, if it leads, those that have acknowledged its next entry to commit.
fn possible_supporters(raft: &Raft, facts: &Facts) -> NodeSet {
    let mut supporters = facts.connected_to(raft.id);
    if raft.role != Role::Leader || !is_responsive(raft.id, facts) {
        return supporters;
    }

    for follower in facts.config.node_ids() {
        if has_acknowledged(follower, raft, raft.commit_index + 1, facts) {
            supporters.insert(follower);
        }
    }
    supporters
}

/// Whether a follower's acknowledgment of an index has reached the leader, or is in flight and can still reach it.
fn has_acknowledged(follower: NodeId, leader: &Raft, index: u64, facts: &Facts) -> bool {
    let acknowledges = |flight: &AnyInFlight| is_at_least(flight.field("match_index"), index);
    let link = (follower, leader.id);
    let in_flight =
        facts.in_flight_status(&message::APPEND_REPLY, link, acknowledges, VoteStatus::YesInFlight);
    leader.match_index.get(follower) >= index || in_flight == Some(VoteStatus::YesInFlight)
}

/// The voters of which `supporters` must be a majority under a server's configuration. A joint configuration has two
/// sets, so the new one is returned if the supporters fail there, and otherwise the old one.
fn deciding_voters(raft: &Raft, supporters: NodeSet) -> NodeSet {
    let members = &raft.extensions.members;
    let Some(joint) = members.joint else { return members.voters };

    // A leader that has committed the joint configuration moves on to the new voters alone.
    let is_leaving_joint = raft.role == Role::Leader && raft.commit_index >= members.entry_index;
    if is_leaving_joint || !supporters.is_majority_of(joint.new) { joint.new } else { joint.old }
}
