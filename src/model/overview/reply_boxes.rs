//! The *reply boxes* of a round: one for each reply that its owner needs, filled with the voter once the reply has
//! arrived.

use super::{AwaitedReply, Tally};
use crate::model::{NodeId, NodeSet};

/// The replies that end one phase of a round.
#[derive(Clone, Debug, PartialEq)]
pub struct ReplyBoxes {
    /// The index of that phase.
    pub phase: usize,
    /// One group, or those of the old and the new configuration during joint consensus.
    pub groups: Vec<ReplyBoxGroup>,
    /// Whether the owner is still waiting.
    pub state: ReplyBoxesState,
    pub(crate) awaited: AwaitedReply,
}

/// The boxes of one quorum.
#[derive(Clone, Debug, PartialEq)]
pub struct ReplyBoxGroup {
    /// The voters in the order of their replies, at most one for each box.
    pub voters_in_reply_order: Vec<NodeId>,
    /// The number of boxes.
    pub needed: usize,
}

/// What the empty boxes mean.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReplyBoxesState {
    /// The owner waits until they are filled.
    Waiting,
    /// A correct node would wait, but an injected bug changes that rule.
    RuleChangedByBug,
    /// Too few voters are left to fill them.
    Unfillable,
    /// The latest replies have ended the phase.
    PhaseEnded,
}

impl ReplyBoxGroup {
    /// The number of empty boxes.
    pub fn empty_count(&self) -> usize {
        self.needed - self.voters_in_reply_order.len()
    }
}

impl Tally {
    /// The boxes of a running phase. `arrivals` are the senders of recent replies, from the oldest, and only give
    /// the order.
    pub fn reply_boxes(&self, phase: usize, arrivals: &[NodeId]) -> ReplyBoxes {
        let recent: NodeSet = arrivals.iter().copied().collect();
        let earlier = self.counted.without(recent);
        let voters =
            self.self_counted_owner().into_iter().chain(earlier.iter()).chain(arrivals.iter().copied());

        let state = if self.is_rule_changed {
            ReplyBoxesState::RuleChangedByBug
        } else if self.cannot_succeed {
            ReplyBoxesState::Unfillable
        } else {
            ReplyBoxesState::Waiting
        };
        let groups = self.groups(voters.filter(|voter| self.counted.contains(*voter)));
        ReplyBoxes { phase, groups, state, awaited: self.awaited }
    }

    /// The boxes of a phase that these replies have ended; `None` if some of the replies are no longer known. The
    /// owner's own count is of no use here, because it discards that or goes on counting.
    pub fn passed_reply_boxes(&self, phase: usize, arrivals: &[NodeId]) -> Option<ReplyBoxes> {
        let groups = self.groups(self.self_counted_owner().into_iter().chain(arrivals.iter().copied()));
        let is_full = groups.iter().all(|group| group.empty_count() == 0);
        let boxes = ReplyBoxes { phase, groups, state: ReplyBoxesState::PhaseEnded, awaited: self.awaited };
        (is_full || self.is_rule_changed).then_some(boxes)
    }

    /// The owner, if it counts itself without sending itself a message.
    pub fn self_counted_owner(&self) -> Option<NodeId> {
        match self.awaited {
            AwaitedReply::PreVotes
            | AwaitedReply::Votes
            | AwaitedReply::Copies
            | AwaitedReply::ReadConfirmations => Some(self.messages.owner),
            AwaitedReply::Promises
            | AwaitedReply::Acceptances
            | AwaitedReply::Acks
            | AwaitedReply::YesVotes => None,
        }
    }

    fn groups(&self, voters: impl Iterator<Item = NodeId>) -> Vec<ReplyBoxGroup> {
        let mut seen = NodeSet::default();
        let voters: Vec<NodeId> = voters.filter(|voter| seen.insert(*voter)).collect();

        let groups = self.voters.sets.iter().map(|set| {
            let members = voters.iter().copied().filter(|voter| set.nodes.contains(*voter));
            ReplyBoxGroup { voters_in_reply_order: members.take(set.needed).collect(), needed: set.needed }
        });
        groups.collect()
    }
}
