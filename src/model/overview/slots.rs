//! The *slots* of a round: one for each reply that its owner needs, filled with the voter once the reply has arrived.

use super::{Tally, Wanted};
use crate::model::{NodeId, NodeSet};

/// The replies that end one phase of a round.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Slots {
    /// The index of that phase.
    pub phase: usize,
    /// One group, or those of the old and the new configuration during joint consensus.
    pub groups: Vec<SlotGroup>,
    /// Whether the owner is still waiting.
    pub state: SlotsState,
    pub(crate) wanted: Wanted,
}

/// The slots of one quorum.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct SlotGroup {
    /// The voters in the order of their replies, at most one for each slot.
    pub filled: Vec<NodeId>,
    /// The number of slots.
    pub needed: usize,
}

/// What the empty slots mean.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum SlotsState {
    /// The owner waits until they are filled.
    Waiting,
    /// A correct node would wait, but an injected bug changes that rule.
    RuleChanged,
    /// Too few voters are left to fill them.
    Beaten,
    /// The latest replies have ended the phase.
    Passed,
}

impl SlotGroup {
    /// The number of empty slots.
    pub fn missing(&self) -> usize {
        self.needed - self.filled.len()
    }
}

impl Tally {
    /// The slots of a running phase. `arrivals` are the senders of recent replies, from the oldest, and only give
    /// the order.
    pub fn slots(&self, phase: usize, arrivals: &[NodeId]) -> Slots {
        let recent: NodeSet = arrivals.iter().copied().collect();
        let earlier = self.counted.without(recent);
        let voters = self.own_vote().into_iter().chain(earlier.iter()).chain(arrivals.iter().copied());

        let state = if self.is_rule_changed {
            SlotsState::RuleChanged
        } else if self.is_beaten {
            SlotsState::Beaten
        } else {
            SlotsState::Waiting
        };
        let groups = self.groups(voters.filter(|voter| self.counted.contains(*voter)));
        Slots { phase, groups, state, wanted: self.wanted }
    }

    /// The slots of a phase that these replies have ended; `None` if some of the replies are no longer known. The
    /// owner's own count is of no use here, because it discards that or goes on counting.
    pub fn passed_slots(&self, phase: usize, arrivals: &[NodeId]) -> Option<Slots> {
        let groups = self.groups(self.own_vote().into_iter().chain(arrivals.iter().copied()));
        let is_full = groups.iter().all(|group| group.missing() == 0);
        let slots = Slots { phase, groups, state: SlotsState::Passed, wanted: self.wanted };
        (is_full || self.is_rule_changed).then_some(slots)
    }

    /// The owner, if it counts itself without sending itself a message.
    pub fn own_vote(&self) -> Option<NodeId> {
        match self.wanted {
            Wanted::PreVotes | Wanted::Votes | Wanted::Copies | Wanted::Confirmations => {
                Some(self.exchange.owner)
            }
            Wanted::Promises | Wanted::Acceptances | Wanted::Acks | Wanted::YesVotes => None,
        }
    }

    fn groups(&self, voters: impl Iterator<Item = NodeId>) -> Vec<SlotGroup> {
        let mut seen = NodeSet::default();
        let voters: Vec<NodeId> = voters.filter(|voter| seen.insert(*voter)).collect();

        let groups = self.voters.sets.iter().map(|set| {
            let members = voters.iter().copied().filter(|voter| set.nodes.contains(*voter));
            SlotGroup { filled: members.take(set.needed).collect(), needed: set.needed }
        });
        groups.collect()
    }
}
