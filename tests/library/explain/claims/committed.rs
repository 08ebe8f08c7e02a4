//! The paper's definition of "committed", applied to every state that the nodes of a run have been in.

use super::screen::raw::{last_index, voter_sets};
use synod::model::{Facts, Log, NodeFacts, NodeSet};
use synod::protocol::raft::raft_record;

/// Whether a log's entry has been applied, or it or a later entry has reached a majority within its own term.
pub fn is_committed<'a>(
    log: &Log,
    index: u64,
    states: impl Iterator<Item = &'a NodeFacts>,
    now: &Facts,
) -> bool {
    let is_applied = raft_record(&now.safety).longest_applied.common_prefix_len(log) >= index;
    is_applied || has_reached_majority(log, index, states, now)
}

/// Whether a log's entry, or a later one, has reached a majority within its own term. With a bug, a node may apply an
/// entry that has not.
pub fn has_reached_majority<'a>(
    log: &Log,
    index: u64,
    states: impl Iterator<Item = &'a NodeFacts>,
    now: &Facts,
) -> bool {
    let mut copies: Vec<&NodeFacts> = Vec::new();
    for node in states {
        let own = node.log().unwrap();
        if own.last_term() != node.epoch || own.common_prefix_len(log) < index {
            continue;
        }
        if copies.iter().any(|copy| copy.id == node.id && copy.log().as_ref() == Some(&own)) {
            continue;
        }
        copies.push(node);

        // They all have the entry, and the first entry of this term. The longest log is the leader's.
        let in_term = || copies.iter().filter(|copy| copy.epoch == node.epoch);
        let holders: NodeSet = in_term().map(|copy| copy.id).collect();
        let leader = in_term().rev().max_by_key(|copy| last_index(copy)).unwrap();
        if voter_sets(leader, now).iter().all(|voters| 2 * holders.intersection(*voters).len() > voters.len())
        {
            return true;
        }
    }
    false
}

/// Like [`is_committed`], after the last of these states of a cluster.
pub fn is_committed_after(log: &Log, index: u64, states: &[Facts]) -> bool {
    is_committed(log, index, states.iter().flat_map(|facts| &facts.nodes), states.last().unwrap())
}

/// The applied entries, and those after them that are committed too.
pub fn committed_log(states: &[Facts]) -> Log {
    let mut committed = raft_record(&states.last().unwrap().safety).longest_applied.clone();
    let mut seen: Vec<Log> = Vec::new();
    for log in states.iter().flat_map(|facts| &facts.nodes).filter_map(NodeFacts::log) {
        if seen.contains(&log) || log.common_prefix_len(&committed) < committed.last_index() {
            continue;
        }
        while is_committed_after(&log, committed.last_index() + 1, states) {
            committed = log.up_to(committed.last_index() + 1);
        }
        seen.push(log);
    }
    committed
}
