//! Which log entries are committed, whether or not any node knows it.
//!
//! An entry is committed as soon as a majority stores it within its own term (Raft, §5.3). The logs alone
//! do not tell: copies that a later leader has made look the same, and do not count (Figure 8). So each copy is noted
//! when it is made.

use super::{Log, NodeId, NodeSet, PerNode};
use std::sync::Arc;

/// How far each leader has replicated the entries of its own term.
#[derive(Clone, Debug, Default)]
pub(crate) struct Replication {
    /// The logs that may still add to the committed one.
    open: Vec<LeaderLog>,
    pub committed: Log,
    /// Whether the run began with entries, which may have been committed before it.
    pub has_unknown_past: bool,
    /// In that case, the logs that may have been committed by then.
    pub possibly_committed: Arc<Vec<Log>>,
}

#[derive(Clone, Debug, Default)]
struct LeaderLog {
    log: Log,
    /// The sets of voters of which the leader needs a majority each.
    voter_sets: Vec<NodeSet>,
    /// The last index that each node has stored while it was in the leader's term.
    stored: PerNode,
}

impl Replication {
    /// Notes that a node stores a log whose last entry is from the node's current term. `voter_sets` are those of the
    /// newest configuration in that log.
    pub fn record_copy(&mut self, node: NodeId, log: &Log, voter_sets: impl Iterator<Item = NodeSet>) {
        let position = self.open.iter().position(|open| open.agrees_with(log)).unwrap_or_else(|| {
            self.open.push(LeaderLog::default());
            self.open.len() - 1
        });

        let leader = &mut self.open[position];
        if log.last_index() > leader.log.last_index() {
            leader.log = log.clone();
            leader.voter_sets.clear();
            leader.voter_sets.extend(voter_sets);
        }
        leader.stored.set(node, log.last_index());

        let index = leader.last_on_majority();
        if index > self.committed.last_index() {
            self.committed = leader.log.up_to(index);
            self.open.retain(|open| open.log.last_term() >= log.last_term());
        }
    }
}

impl LeaderLog {
    /// Whether a log is an earlier or later state of this one. With a bug, a term may have two leaders.
    fn agrees_with(&self, log: &Log) -> bool {
        let shorter = self.log.last_index().min(log.last_index());
        self.log.last_term() == log.last_term() && self.log.digest_at(shorter) == log.digest_at(shorter)
    }

    fn last_on_majority(&self) -> u64 {
        let indexes = self.stored.iter().map(|(_, index)| index);
        indexes.filter(|index| self.is_on_majority(*index)).max().unwrap_or(0)
    }

    fn is_on_majority(&self, index: u64) -> bool {
        let holders = self.stored.iter().filter(|(_, stored)| *stored >= index);
        let holders: NodeSet = holders.map(|(node, _)| node).collect();
        self.voter_sets.iter().all(|voters| holders.is_majority_of(*voters))
    }
}
