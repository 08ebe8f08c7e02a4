//! Memoized results of a search. Each distinct node state, message and safety history is interned as a
//! number, and the effect of a move on each is computed once. The shared [`Tables`](super::tables::Tables)
//! hold all results, and each thread copies those that it needs.

use super::hash_tables::Memo;
use super::state::{HISTORY, Used};
use crate::model::{NodeId, NodeSet, Rule};
use std::sync::Arc;

// The event table begins with one event per node for each of these kinds. The remaining requests follow the
// first, and then the read, if there is one.
pub const CRASH: usize = 0;
pub const RESTART: usize = 1;
pub const FIRST_REQUEST: usize = 2;

/// A move, with its message or event as an interned number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Transition {
    Deliver(u32),
    /// An event of a node, by its number in the table.
    Event(u32),
    Duplicate(u32),
    Drop(u32),
}

/// What the search needs to know about an interned node state.
#[derive(Clone, Copy, Debug)]
pub struct SlotInfo {
    pub digest: u128,
    pub up: bool,
    pub is_running: bool,
    /// Its term, or the highest round that it has used.
    pub height: u64,
    /// Whether it sends requests: it is a candidate, a leader or an active proposer.
    pub is_active: bool,
    /// A digest of its state that does not depend on the other nodes' names.
    pub signature: u128,
    /// For server symmetry: the epoch of its next request, and whether it handles replies.
    pub next: Option<u64>,
    pub handles_replies: bool,
}

/// What the search needs to know about an interned message.
#[derive(Clone, Copy, Debug)]
pub struct MessageInfo {
    pub digest: u128,
    pub from: NodeId,
    pub to: NodeId,
    /// The length of the causal chain that ends with it, if the goal reads that.
    pub depth: u64,
    /// A digest of its content that does not depend on node names.
    pub signature: u128,
    /// For server symmetry: which endpoint is the server.
    pub server: Option<NodeId>,
}

/// An interned part of a state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum StatePart {
    Slot(u32),
    Message(u32),
    Ledger(u32),
}

/// The effect of a move on one node: its new state, the messages sent and the rules applied.
#[derive(Clone, Debug)]
pub struct NodeOutcome {
    pub slot: u32,
    pub sends: Arc<[u32]>,
    pub rules: Arc<[&'static Rule]>,
}

/// A move that is about to be made, with the index of its node.
#[derive(Clone, Copy, Debug)]
pub struct PendingTransition<'a> {
    pub state: &'a [u32],
    pub slots: &'a [u32],
    /// The nodes that are up and not paused.
    pub live: NodeSet,
    pub index: usize,
    pub action: Transition,
    pub used: Used,
}

impl PendingTransition<'_> {
    /// The node's state and the running nodes, packed so that they are hashed in one step.
    pub fn node_key(&self) -> u64 {
        u64::from(self.slots[self.index]) << 32 | u64::from(self.live.bits())
    }

    /// Everything that the outcome depends on. Only deliveries and events have one.
    fn key(&self) -> (u64, u32) {
        let action = match self.action {
            Transition::Event(event) => event << 1,
            Transition::Deliver(message) | Transition::Duplicate(message) | Transition::Drop(message) => {
                message << 1 | 1
            }
        };
        (self.node_key(), action)
    }
}

/// The numbers of a move's outcome and of the resulting safety history, and whether that history depends on
/// other nodes.
#[derive(Clone, Copy, Debug)]
pub struct TransitionResult {
    pub outcome: u32,
    pub history: u32,
    pub read_other_nodes: bool,
}

/// The interned parts and memoized transitions.
#[derive(Clone, Debug, Default)]
pub struct KnownStates {
    pub slots: Vec<SlotInfo>,
    pub messages: Vec<MessageInfo>,
    /// The digest of each safety history.
    pub histories: Vec<u128>,
    /// Digests for server symmetry. The first list has the [`slot_marks`](KnownStates::slot_marks) of each
    /// slot, and the second has one digest per node for each safety history.
    pub marks: [Vec<u128>; 2],
    pub outcomes: Vec<NodeOutcome>,
    outcome_numbers: Memo<(u64, u32), u32>,
    /// The safety history after an outcome; `None` if it depends on the nodes.
    after: Memo<(u32, u32), Option<u32>>,
    after_by_nodes: Memo<(u32, u32, u128), u32>,
}

impl KnownStates {
    pub fn slot(&self, slot: u32) -> &SlotInfo {
        &self.slots[slot as usize]
    }

    pub fn message(&self, message: u32) -> &MessageInfo {
        &self.messages[message as usize]
    }

    pub fn outcome(&self, outcome: u32) -> &NodeOutcome {
        &self.outcomes[outcome as usize]
    }

    /// Returns each node's contribution to the whole slot, each node's contribution to the slot's client
    /// half, and the digest of the slot's server half.
    pub fn slot_marks(&self, slot: u32, nodes: usize) -> (&[u128], &[u128], u128) {
        let marks = &self.marks[0][slot as usize * (2 * nodes + 1)..][..=2 * nodes];
        (&marks[..nodes], &marks[nodes..2 * nodes], marks[2 * nodes])
    }

    pub fn history_marks(&self, history: u32, nodes: usize) -> &[u128] {
        &self.marks[1][history as usize * nodes..][..nodes]
    }

    pub fn nodes_digest(&self, slots: &[u32]) -> u128 {
        slots.iter().map(|slot| self.slot(*slot).digest).fold(0, u128::wrapping_add)
    }

    /// The outcome of a move, if it is known.
    #[inline]
    pub fn outcome_of(&self, transition: &PendingTransition<'_>) -> Option<u32> {
        self.outcome_numbers.get(&transition.key())
    }

    /// The result of a move with this outcome, if it is known.
    #[inline]
    pub fn result(&self, transition: &PendingTransition<'_>, outcome: u32) -> Option<TransitionResult> {
        let before = transition.state[HISTORY];
        let plain = self.after.get(&(before, outcome))?;
        let nodes_digest =
            || self.after_by_nodes.get(&(before, outcome, self.nodes_digest(transition.slots)));
        Some(TransitionResult {
            outcome,
            history: plain.or_else(nodes_digest)?,
            read_other_nodes: plain.is_none(),
        })
    }

    pub fn insert_result(&mut self, transition: &PendingTransition<'_>, result: TransitionResult) {
        let TransitionResult { outcome, history, read_other_nodes } = result;
        let before = transition.state[HISTORY];
        self.outcome_numbers.insert(transition.key(), outcome);
        self.after.insert((before, outcome), (!read_other_nodes).then_some(history));
        if read_other_nodes {
            self.after_by_nodes.insert((before, outcome, self.nodes_digest(transition.slots)), history);
        }
    }

    pub fn sync(&mut self, all: &KnownStates) {
        fn copy<T: Clone>(own: &mut Vec<T>, all: &[T]) {
            own.extend_from_slice(&all[own.len()..]);
        }
        copy(&mut self.slots, &all.slots);
        copy(&mut self.messages, &all.messages);
        copy(&mut self.histories, &all.histories);
        copy(&mut self.outcomes, &all.outcomes);
        self.marks.iter_mut().zip(&all.marks).for_each(|(own, all)| copy(own, all));
    }

    pub fn bytes(&self) -> usize {
        self.slots.capacity() * size_of::<SlotInfo>()
            + self.messages.capacity() * size_of::<MessageInfo>()
            + self.histories.capacity() * size_of::<u128>()
            + self.outcomes.capacity() * size_of::<NodeOutcome>()
            + self.marks.iter().map(|marks| size_of_val(&marks[..])).sum::<usize>()
            + self.outcome_numbers.bytes()
            + self.after.bytes()
            + self.after_by_nodes.bytes()
    }
}
