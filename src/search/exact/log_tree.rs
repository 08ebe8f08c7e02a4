//! Raft logs as paths in one tree, so that a log is a single number in the [search over logs](super::log_search).
//!
//! By the Log Matching Property, the term and index of its last entry identify a log. The parent of a log is a prefix of
//! it. The logs are numbered by term and then by index, so comparing two [`Position`]s is the comparison of an election.
//!
//! Most prefixes are left out. A *boundary* is the last entry of a term in some log. All entries after one boundary, up
//! to the next, are in the same logs, so the tree keeps only the first and the last of them. For the logs `1 1 1 1` and
//! `1 1 1 1 2 2 2`, it keeps the indexes 1, 4, 5 and 7. So its size does not depend on the length of the logs.

use std::collections::{BTreeMap, BTreeSet};

/// A log in a [`LogTree`]. A greater one is more up-to-date (§5.4.1).
pub(super) type Position = usize;

/// The position of the empty log, which is the root of the tree.
pub(super) const EMPTY: Position = 0;

/// The last entry of a log. A greater one means that the log is more up-to-date (§5.4.1), and by Log Matching,
/// two logs with the same end are equal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct LogEnd {
    pub term: u64,
    pub index: usize,
}

impl LogEnd {
    /// The end of the empty log.
    const EMPTY: LogEnd = LogEnd { term: 0, index: 0 };

    /// The end of a log that is given by the terms of its entries.
    pub fn of(log: &[u64]) -> LogEnd {
        LogEnd { term: log.last().copied().unwrap_or(0), index: log.len() }
    }
}

/// A tree in which the parent of each log is a prefix of it.
#[derive(Debug)]
pub(super) struct LogTree {
    /// The end of the log at each position, in ascending order.
    ends: Vec<LogEnd>,
    /// The parent of each position. The root is its own parent.
    parents: Vec<Position>,
}

impl LogTree {
    /// Builds the tree of logs that satisfy Log Matching.
    pub fn new(logs: &[&[u64]]) -> LogTree {
        let boundaries = boundaries(logs);

        // Keep the entries at a boundary or just after one, and link each to the previous one that is kept.
        let mut parent_of = BTreeMap::from([(LogEnd::EMPTY, LogEnd::EMPTY)]);
        for log in logs {
            let mut parent = LogEnd::EMPTY;
            for length in 1..=log.len() {
                let entry = LogEnd::of(&log[..length]);
                let previous = LogEnd::of(&log[..length - 1]);
                if boundaries.contains(&entry) || boundaries.contains(&previous) {
                    parent_of.insert(entry, parent);
                    parent = entry;
                }
            }
        }

        // The map is sorted, so the rank of an entry in it is its position.
        let ends: Vec<LogEnd> = parent_of.keys().copied().collect();
        let parents = parent_of.values().map(|parent| rank(&ends, *parent)).collect();
        LogTree { ends, parents }
    }

    pub fn size(&self) -> usize {
        self.ends.len()
    }

    /// The position of the log with this end. If the tree leaves it out, the next position stands for it.
    pub fn find(&self, end: LogEnd) -> Position {
        rank(&self.ends, end)
    }

    /// Like [`LogTree::find`], for a log that is given by the terms of its entries.
    pub fn position_of(&self, log: &[u64]) -> Position {
        self.find(LogEnd::of(log))
    }

    pub fn end_of(&self, log: Position) -> LogEnd {
        self.ends[log]
    }

    /// The nonempty prefixes of a log, longest first. They include the log itself.
    pub fn prefixes(&self, log: Position) -> impl Iterator<Item = Position> {
        let ancestors = std::iter::successors(Some(log), |child| Some(self.parents[*child]));
        ancestors.take_while(|prefix| *prefix != EMPTY)
    }

    /// Whether a log begins with this prefix.
    pub fn starts_with(&self, log: Position, prefix: Position) -> bool {
        self.common_prefix(log, prefix) == prefix
    }

    /// The longest prefix of both logs.
    pub fn common_prefix(&self, mut left: Position, mut right: Position) -> Position {
        // A prefix has a lower position than its log, so the greater of the two cannot be the answer.
        while left != right {
            if left > right {
                left = self.parents[left];
            } else {
                right = self.parents[right];
            }
        }
        left
    }

    /// The prefixes of a leader's log that a follower lacks, longest first. Receiving one makes it the follower's whole
    /// log.
    pub fn missing_prefixes(&self, leader: Position, follower: Position) -> impl Iterator<Item = Position> {
        let common = self.common_prefix(leader, follower);
        self.prefixes(leader).take_while(move |prefix| *prefix > common)
    }
}

/// The last entry of each term in each log, and the end of the empty log.
fn boundaries(logs: &[&[u64]]) -> BTreeSet<LogEnd> {
    let mut boundaries = BTreeSet::from([LogEnd::EMPTY]);
    for log in logs {
        for length in 1..=log.len() {
            let entry = LogEnd::of(&log[..length]);
            let next_term = log.get(length);
            if next_term != Some(&entry.term) {
                boundaries.insert(entry);
            }
        }
    }
    boundaries
}

/// How many of the sorted ends are lower than this one.
fn rank(sorted: &[LogEnd], end: LogEnd) -> usize {
    sorted.partition_point(|other| *other < end)
}
