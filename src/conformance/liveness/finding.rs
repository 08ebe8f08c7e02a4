//! The problems that no single step shows: stuck nodes, stale reads and election timers that fire too early.

use crate::model::{Datum, NodeId, Rule};
use crate::protocol::raft::{Raft, Role, rules};

/// A stuck node, a stale read, or an election timer that fired too early.
#[derive(Clone, Debug)]
pub(crate) struct Finding {
    pub rule: &'static Rule,
    /// The catalog key of the message.
    pub key: &'static str,
    pub node: NodeId,
    /// The values for the message.
    pub message_values: Vec<(&'static str, Datum)>,
    /// The number of the step since which the node has been stuck. For other findings, this is `step`.
    pub stuck_since_step: u64,
    /// The number of the step at which the finding is certain.
    pub step: u64,
    /// What a stuck node has failed to do.
    pub(super) stall: Option<Stall>,
}

impl Finding {
    /// Whether the finding is a stuck node.
    pub fn is_stuck(&self) -> bool {
        self.stall.is_some()
    }

    pub fn is_stale_read(&self) -> bool {
        self.rule.name == rules::READ_AFTER_ROUND.name
    }

    /// Whether the finding says that this node is stuck, and the node has now made progress after all.
    pub(super) fn is_refuted_by(&self, node: &Raft) -> bool {
        let Some(Stall { duty, term, stuck_index }) = self.stall else { return false };
        if self.node != node.id {
            return false;
        }

        match duty {
            Duty::BackUp(follower) => {
                node.term() == term
                    && node.role == Role::Leader
                    && node.next_index.get(follower) != stuck_index
            }
            Duty::Commit => node.commit_index >= stuck_index,
            Duty::FollowCommit => node.commit_index > stuck_index,
            Duty::BecomeLeader => node.role == Role::Leader,
        }
    }
}

/// Something that a node must do sooner or later.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Duty {
    /// A leader lowers `next_index` for this follower, which rejects its entries.
    BackUp(NodeId),
    /// A leader commits an entry of its term that a majority has.
    Commit,
    /// A follower adopts the leader's commit index.
    FollowCommit,
    /// A candidate with the votes of a majority becomes leader.
    BecomeLeader,
}

impl Duty {
    /// The rule by which synod's own Raft does it.
    pub fn rule(self) -> &'static Rule {
        match self {
            Duty::BackUp(_) => &rules::BACK_UP,
            Duty::Commit => &rules::COMMIT_BY_MAJORITY,
            Duty::FollowCommit => &rules::FOLLOW_COMMIT,
            Duty::BecomeLeader => &rules::MAJORITY_OF_VOTES,
        }
    }

    /// The catalog key of the message about a node that does not do it.
    pub fn message_key(self) -> &'static str {
        match self {
            Duty::BackUp(_) => "judge.stuck-next",
            Duty::Commit => "judge.stuck-commit",
            Duty::FollowCommit => "judge.stuck-follow",
            Duty::BecomeLeader => "judge.stuck-lead",
        }
    }
}

/// A duty that a node has left undone in one term.
#[derive(Clone, Copy, Debug)]
pub(super) struct Stall {
    pub duty: Duty,
    pub term: u64,
    /// The `next_index` or commit index that does not move, or the entry that a leader does not commit.
    pub stuck_index: u64,
}
