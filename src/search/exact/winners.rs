//! The results of the [search over logs](super::log_search): nodes that can win an election, and how they get there.
//!
//! A verdict only asks whether some winner has an entry, and whether some winner lacks it. So [`PossibleWinners`] keeps
//! a winner only if it is the first to have some entry, or the first to lack one. Such a winner is *informative*.

use super::log_tree::{EMPTY, LogTree, Position};
use crate::model::{MessageId, NodeId, NodeSet};

/// One change to a log. [`LogChange::kind`] says how it is made.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct LogChange {
    /// The leader, or former leader, that makes the change.
    pub leader: NodeId,
    /// The term in which it does so, or `None` if it wins a new election first.
    pub term: Option<u64>,
    /// The node whose log changes.
    pub changed_node: NodeId,
    /// The last index of that log afterward.
    pub new_last_index: u64,
    /// The message that makes the change, if its sender is no longer leader.
    pub message: Option<MessageId>,
}

/// How a [`LogChange`] changes a log.
pub(super) enum MoveKind {
    /// A message of a former leader arrives.
    Deliver(MessageId),
    /// The leader of a term that has already begun appends an entry to its own log.
    Append { term: u64 },
    /// The leader of a term that has already begun copies a prefix of its log.
    Replicate { term: u64 },
    /// A node wins a new election, and then copies a prefix of its log.
    ReplicateInNewTerm,
}

impl LogChange {
    pub(super) fn kind(&self) -> MoveKind {
        if let Some(message) = self.message {
            return MoveKind::Deliver(message);
        }
        match self.term {
            Some(term) if self.leader == self.changed_node => MoveKind::Append { term },
            Some(term) => MoveKind::Replicate { term },
            None => MoveKind::ReplicateInNewTerm,
        }
    }
}

/// A node that can win a new election after some moves.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct PossibleWinner {
    pub log_changes: Vec<LogChange>,
    pub node: NodeId,
    /// The other nodes that would vote for it.
    pub voters: NodeSet,
    /// Whether it is the current leader, and so needs no election.
    pub is_current_leader: bool,
}

/// A winner, and the log with which it wins.
#[derive(Debug)]
struct WinnerWithLog {
    winner: PossibleWinner,
    log: Position,
}

/// The informative winners so far. All methods must be given the tree that this was created with.
#[derive(Debug)]
pub(super) struct PossibleWinners {
    /// In the order of their discovery, so those with fewer moves come first.
    found: Vec<WinnerWithLog>,
    /// For each position in the tree, whether it is a prefix of some winner's log.
    is_winning_prefix: Vec<bool>,
    /// The longest prefix that all winners share. It is `None` until there is a winner.
    shared_prefix: Option<Position>,
}

impl PossibleWinners {
    pub fn new(tree: &LogTree) -> PossibleWinners {
        PossibleWinners {
            found: Vec::new(),
            is_winning_prefix: vec![false; tree.size()],
            shared_prefix: None,
        }
    }

    /// Whether a winner with this log would be the first to have some entry, or the first to lack one.
    pub fn would_change_verdicts(&self, log: Position, tree: &LogTree) -> bool {
        let has_new_entry = !self.is_winning_prefix[log];
        has_new_entry || self.shared_prefix.is_none_or(|shared| !tree.starts_with(log, shared))
    }

    pub fn add(&mut self, winner: PossibleWinner, log: Position, tree: &LogTree) {
        for prefix in tree.prefixes(log).chain([EMPTY]) {
            self.is_winning_prefix[prefix] = true;
        }

        let shared_before = self.shared_prefix.unwrap_or(log);
        self.shared_prefix = Some(tree.common_prefix(shared_before, log));
        self.found.push(WinnerWithLog { winner, log });
    }

    /// Whether some winner has the entry at this position.
    pub fn any_has_entry(&self, entry: Position, tree: &LogTree) -> bool {
        self.found.iter().any(|found| tree.starts_with(found.log, entry))
    }

    /// The first winner that lacks the entry at this position.
    pub fn first_without_entry(&self, entry: Position, tree: &LogTree) -> Option<&PossibleWinner> {
        let found = self.found.iter().find(|found| !tree.starts_with(found.log, entry))?;
        Some(&found.winner)
    }

    /// The winners' logs and all their prefixes, in ascending order.
    pub fn log_prefixes(&self) -> impl Iterator<Item = Position> {
        (0..self.is_winning_prefix.len()).filter(|position| self.is_winning_prefix[*position])
    }
}
