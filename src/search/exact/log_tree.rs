//! Raft logs as paths in one tree, reduced to the positions that an election can tell apart.
//!
//! By the Log Matching Property, the term and index of its last entry identify a log. Between two positions where a log
//! ends or a term begins, only the first and the last entry matter, so the size of the tree does not depend on the
//! length of the logs.

use std::collections::{BTreeMap, BTreeSet};

/// A log in a [`LogTree`]. A greater one is more up-to-date (§5.4.1), and 0 is the empty log.
pub(super) type Position = usize;

/// The term and index of the last entry of a log, ordered as in §5.4.1.
pub(super) fn end(log: &[u64]) -> (u64, usize) {
    (log.last().copied().unwrap_or(0), log.len())
}

#[derive(Debug)]
pub(super) struct LogTree {
    ends: Vec<(u64, usize)>,
    parents: Vec<Position>,
}

impl LogTree {
    /// Builds the tree of logs that satisfy Log Matching.
    pub fn new(logs: &[&[u64]]) -> LogTree {
        let mut marks = BTreeSet::from([end(&[])]);
        for log in logs {
            let before_new_term = (1..log.len()).filter(|length| log[length - 1] != log[*length]);
            marks.extend(before_new_term.chain([log.len()]).map(|length| end(&log[..length])));
        }
        let mut parent_of = BTreeMap::from([(end(&[]), end(&[]))]);
        for log in logs {
            let mut parent = end(&[]);
            for length in 1..=log.len() {
                let here = end(&log[..length]);
                if marks.contains(&here) || marks.contains(&end(&log[..length - 1])) {
                    parent_of.insert(here, std::mem::replace(&mut parent, here));
                }
            }
        }
        let ends: Vec<_> = parent_of.keys().copied().collect();
        let parents = parent_of.values().map(|parent| ends.partition_point(|end| end < parent)).collect();
        LogTree { ends, parents }
    }

    pub fn size(&self) -> usize {
        self.ends.len()
    }

    /// The position of a log, or the first one after it if the tree leaves it out.
    pub fn find(&self, end: (u64, usize)) -> Position {
        self.ends.partition_point(|known| *known < end)
    }

    /// The term and index of the last entry.
    pub fn end_of(&self, log: Position) -> (u64, usize) {
        self.ends[log]
    }

    pub fn last_index(&self, log: Position) -> u64 {
        self.ends[log].1 as u64
    }

    /// The nonempty prefixes of a log, longest first.
    pub fn prefixes(&self, log: Position) -> impl Iterator<Item = Position> {
        std::iter::successors(Some(log), |log| Some(self.parents[*log])).take_while(|log| *log > 0)
    }

    pub fn contains(&self, log: Position, prefix: Position) -> bool {
        self.common(log, prefix) == prefix
    }

    /// The longest common prefix.
    pub fn common(&self, mut one: Position, mut other: Position) -> Position {
        while one != other {
            (one, other) = (one.min(other), self.parents[one.max(other)]);
        }
        one
    }

    /// The prefixes of a leader's log that a follower lacks. Receiving one makes it the follower's whole log.
    pub fn missing(&self, leader: Position, follower: Position) -> impl Iterator<Item = Position> {
        let common = self.common(leader, follower);
        self.prefixes(leader).take_while(move |prefix| *prefix > common)
    }
}
