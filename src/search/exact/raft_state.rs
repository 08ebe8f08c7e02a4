//! Reads the nodes and logs of a Raft cluster, and checks the conditions under which exact verdicts apply to it.

use crate::model::{Facts, Log};
use crate::protocol::raft::{INITIAL_MEMBERS, Raft, Role, WITNESSES};

/// The state of each node. The protocol must be Raft.
pub(super) fn rafts(facts: &Facts) -> impl Iterator<Item = &Raft> + Clone {
    facts.nodes.iter().map(|node| node.state_as())
}

/// The term of each entry of a log.
pub(super) fn terms_in(log: &Log) -> Vec<u64> {
    log.entries().into_iter().map(|(_, entry)| entry.term).collect()
}

/// The log of each node, as the terms of its entries.
pub(super) fn logs_of(facts: &Facts) -> Vec<Vec<u64>> {
    rafts(facts).map(|raft| terms_in(&raft.disk.log)).collect()
}

/// Whether all nodes are ordinary members, and stay so.
pub(super) fn has_fixed_members(facts: &Facts) -> bool {
    facts.config.option_number(&INITIAL_MEMBERS).is_none() && facts.config.option_number(&WITNESSES).is_none()
}

/// Whether the newest term that had a leader cannot get a second one: a majority has voted in it, or has left it.
///
/// That is always so after a real election, but not in every state that `plant` can set up.
pub(super) fn is_newest_term_taken(facts: &Facts) -> bool {
    let newest_term = rafts(facts).map(newest_term_with_leader).max().unwrap_or(0);
    let nodes_without_vote = rafts(facts).filter(|raft| has_no_vote_left(raft, newest_term));
    newest_term == 0 || nodes_without_vote.count() >= facts.config.quorum()
}

/// The newest term that had a leader, as far as this node's state shows.
fn newest_term_with_leader(raft: &Raft) -> u64 {
    if raft.role == Role::Leader { raft.term() } else { raft.disk.log.last_term() }
}

/// Whether a node has voted in a term, or has moved on to a later one.
fn has_no_vote_left(raft: &Raft, term: u64) -> bool {
    raft.term() > term || (raft.term() == term && raft.disk.voted_for.is_some())
}
