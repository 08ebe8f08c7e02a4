//! What a search has computed already, so that it need not run a node twice.
//!
//! Each distinct *host* (a node's state with its disk and timers), message and safety history is *interned*: it gets
//! a [number](super::numbers), and the search keeps the few details about it that it needs. One of these is its
//! *digest*, a 128-bit hash of its contents. A move at a node is then two lookups:
//!
//! 1. The node's host and its input give the [`NodeOutcome`]: its new host and the messages that it sends.
//! 2. The safety history and that outcome give the new safety history. If a guarantee has read the other nodes, their
//!    hosts are part of this key too.
//!
//! The shared [`Tables`](super::tables::Tables) hold all results, and each thread copies those that it needs.
//!
//! Some details serve only [server symmetry](super::server_symmetry), which treats the acceptors of Paxos (the
//! *servers*) as interchangeable, but not its proposers (the *clients*).

use super::hash_tables::Memo;
use super::numbers::{EventNumber, HistoryNumber, HostNumber, MessageNumber, OutcomeNumber};
use super::state::{self, BoundUsage};
use crate::model::{NodeId, NodeSet, Rule};
use std::sync::Arc;

/// A move, with its message or event as an interned number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Transition {
    Deliver(MessageNumber),
    /// A timeout, request, read, crash or restart happens.
    Event(EventNumber),
    Duplicate(MessageNumber),
    Drop(MessageNumber),
}

/// What the search needs to know about an interned node state.
#[derive(Clone, Copy, Debug)]
pub struct HostInfo {
    pub digest: u128,
    pub up: bool,
    /// Whether it is up and not paused.
    pub is_running: bool,
    /// Its term, or the highest round that it has used.
    pub epoch: u64,
    /// Whether it sends requests: it is a candidate, a leader or an active proposer.
    pub sends_requests: bool,
    /// A digest of its state that does not depend on the other nodes' names.
    pub nameless_digest: u128,
    /// For server symmetry: the epoch of its next request.
    pub next_epoch: Option<u64>,
    /// For server symmetry: whether a reply could still affect it.
    pub handles_replies: bool,
}

/// What the search needs to know about an interned message.
#[derive(Clone, Copy, Debug)]
pub struct MessageInfo {
    pub digest: u128,
    pub from: NodeId,
    pub to: NodeId,
    /// The length of the causal chain that ends with it, if the goal reads that.
    pub causal_depth: u64,
    /// A digest of its content that does not depend on node names.
    pub nameless_digest: u128,
    /// For server symmetry: which endpoint is the server.
    pub server_endpoint: Option<NodeId>,
}

/// An interned part of a state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum StatePart {
    Host(HostNumber),
    Message(MessageNumber),
    History(HistoryNumber),
}

/// The effect of a move on one node.
#[derive(Clone, Debug)]
pub struct NodeOutcome {
    /// The node's new state.
    pub host: HostNumber,
    /// The messages that it sent.
    pub sent: Arc<[MessageNumber]>,
    /// The rules that it applied.
    pub rules: Arc<[&'static Rule]>,
}

/// The state whose successors are being generated.
#[derive(Clone, Copy, Debug)]
pub struct ExpandedState<'a> {
    /// Its encoding.
    pub encoded: &'a [u32],
    /// The part of [`Self::encoded`] that holds the nodes.
    pub hosts: &'a [HostNumber],
    /// The nodes that are up and not paused.
    pub live: NodeSet,
}

impl ExpandedState<'_> {
    /// How much of each bound the run has used so far.
    #[inline]
    pub fn bound_usage(&self) -> BoundUsage {
        BoundUsage::of(self.encoded)
    }

    /// The key for the steps of the node with this index.
    #[inline]
    pub fn node_key(&self, node_index: usize) -> NodeStepKey {
        NodeStepKey((u64::from(self.hosts[node_index]) << u32::BITS) | u64::from(self.live.bits()))
    }
}

/// What a node's step depends on besides its input: its host, and which nodes are running. They are packed into one
/// number, so that they are hashed in one step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct NodeStepKey(u64);

/// A move at a node that is about to be made.
#[derive(Clone, Copy, Debug)]
pub struct PendingTransition<'a> {
    /// The state before the move.
    pub from: ExpandedState<'a>,
    /// The index of the node that acts.
    pub node_index: usize,
    pub action: Transition,
    /// The usage of the bounds, including this move.
    pub bound_usage: BoundUsage,
}

impl PendingTransition<'_> {
    /// The state of the acting node before the move.
    #[inline]
    pub fn host_before(&self) -> HostNumber {
        self.from.hosts[self.node_index]
    }

    /// Only deliveries and events have an outcome, so a move with a message counts as its delivery.
    #[inline]
    fn outcome_key(&self) -> OutcomeKey {
        let input = match self.action {
            Transition::Event(event) => InputKey::of_event(event),
            Transition::Deliver(message) | Transition::Duplicate(message) | Transition::Drop(message) => {
                InputKey::of_message(message)
            }
        };
        OutcomeKey { node: self.from.node_key(self.node_index), input }
    }

    #[inline]
    fn history_key(&self, outcome: OutcomeNumber) -> HistoryKey {
        HistoryKey { history: state::history(self.from.encoded), outcome }
    }
}

/// The number of an event or a message in one word. They are numbered separately, so an extra lowest bit tells them
/// apart.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct InputKey(u32);

impl InputKey {
    #[inline]
    fn of_event(event: EventNumber) -> InputKey {
        InputKey(event.word << 1)
    }

    #[inline]
    fn of_message(message: MessageNumber) -> InputKey {
        InputKey((message.word << 1) | 1)
    }
}

/// Everything that the outcome of a move depends on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct OutcomeKey {
    node: NodeStepKey,
    input: InputKey,
}

/// The safety history before a move, and the outcome of that move.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct HistoryKey {
    history: HistoryNumber,
    outcome: OutcomeNumber,
}

/// The safety history that follows a [`HistoryKey`].
#[derive(Clone, Copy, Debug)]
enum NextHistory {
    /// This one, whatever the states of the other nodes.
    Always(HistoryNumber),
    /// It has to be looked up together with the states of all nodes.
    DependsOnNodes,
}

/// Everything that a move at a node leads to.
#[derive(Clone, Copy, Debug)]
pub struct TransitionResult {
    pub outcome: OutcomeNumber,
    /// The new safety history.
    pub history: HistoryNumber,
    /// Whether that history depends on the other nodes.
    pub depends_on_other_nodes: bool,
}

/// The digests of a node state that server symmetry needs. A *mark* is a digest in which one node is singled out and
/// all others are anonymous, so it captures what the state says about that node.
pub struct HostDigests<'a> {
    /// The marks of the whole state, one for each node.
    pub whole_by_node: &'a [u128],
    /// The marks of the client half, one for each node.
    pub client_role_by_node: &'a [u128],
    /// The digest of the server half.
    pub server_role: u128,
}

/// The interned parts, indexed by their numbers, and the memoized transitions.
#[derive(Clone, Debug, Default)]
pub struct InternedParts {
    pub hosts: Vec<HostInfo>,
    pub messages: Vec<MessageInfo>,
    /// The digest of each safety history.
    pub histories: Vec<u128>,
    /// For server symmetry: the [`HostDigests`] of all node states, back to back.
    pub host_digests: Vec<u128>,
    /// For server symmetry: one mark per node for each safety history, back to back.
    pub history_digests: Vec<u128>,
    pub outcomes: Vec<NodeOutcome>,
    /// The outcome of each move that has been made.
    outcome_numbers: Memo<OutcomeKey, OutcomeNumber>,
    next_history: Memo<HistoryKey, NextHistory>,
    /// The safety histories that depend on the nodes, by key and [digest of all nodes](InternedParts::nodes_digest).
    next_history_by_nodes: Memo<(HistoryKey, u128), HistoryNumber>,
}

impl InternedParts {
    #[inline]
    pub fn host(&self, host: HostNumber) -> &HostInfo {
        &self.hosts[host as usize]
    }

    #[inline]
    pub fn message(&self, message: MessageNumber) -> &MessageInfo {
        &self.messages[message.index()]
    }

    #[inline]
    pub fn outcome(&self, outcome: OutcomeNumber) -> &NodeOutcome {
        &self.outcomes[outcome.index()]
    }

    /// Returns the digest of a part, with the nodes under their own names.
    #[inline]
    pub fn digest(&self, part: StatePart) -> u128 {
        match part {
            StatePart::Host(host) => self.host(host).digest,
            StatePart::Message(message) => self.message(message).digest,
            StatePart::History(history) => self.histories[history.index()],
        }
    }

    /// Returns the marks of a node state in a cluster of this size.
    #[inline]
    pub fn host_digests(&self, host: HostNumber, nodes: usize) -> HostDigests<'_> {
        // Each state has two marks for each node, followed by one digest.
        let stride = 2 * nodes + 1;
        let marks = &self.host_digests[host as usize * stride..][..stride];

        let (whole_by_node, rest) = marks.split_at(nodes);
        let (client_role_by_node, server) = rest.split_at(nodes);
        HostDigests { whole_by_node, client_role_by_node, server_role: server[0] }
    }

    /// Returns the marks of a safety history, one for each node.
    pub fn history_digests(&self, history: HistoryNumber, nodes: usize) -> &[u128] {
        let start = history.index() * nodes;
        &self.history_digests[start..][..nodes]
    }

    /// Returns one digest of all these node states.
    #[inline]
    pub fn nodes_digest(&self, hosts: &[HostNumber]) -> u128 {
        hosts.iter().map(|host| self.host(*host).digest).fold(0, u128::wrapping_add)
    }

    /// The outcome of a move, if it is known.
    #[inline]
    pub fn outcome_of(&self, transition: &PendingTransition<'_>) -> Option<OutcomeNumber> {
        self.outcome_numbers.get(&transition.outcome_key())
    }

    /// The result of a move with this outcome, if it is known.
    #[inline]
    pub fn result(
        &self,
        transition: &PendingTransition<'_>,
        outcome: OutcomeNumber,
    ) -> Option<TransitionResult> {
        let key = transition.history_key(outcome);
        match self.next_history.get(&key)? {
            NextHistory::Always(history) => {
                Some(TransitionResult { outcome, history, depends_on_other_nodes: false })
            }
            NextHistory::DependsOnNodes => {
                let nodes_digest = self.nodes_digest(transition.from.hosts);
                let history = self.next_history_by_nodes.get(&(key, nodes_digest))?;
                Some(TransitionResult { outcome, history, depends_on_other_nodes: true })
            }
        }
    }

    /// Memoizes the result of a move.
    pub fn insert_result(&mut self, transition: &PendingTransition<'_>, result: TransitionResult) {
        let TransitionResult { outcome, history, depends_on_other_nodes } = result;
        self.outcome_numbers.insert(transition.outcome_key(), outcome);

        let key = transition.history_key(outcome);
        if depends_on_other_nodes {
            let nodes_digest = self.nodes_digest(transition.from.hosts);
            self.next_history.insert(key, NextHistory::DependsOnNodes);
            self.next_history_by_nodes.insert((key, nodes_digest), history);
        } else {
            self.next_history.insert(key, NextHistory::Always(history));
        }
    }

    /// Copies the parts that have been interned in `shared` since the last call. Memoized transitions are not copied.
    pub fn sync(&mut self, shared: &InternedParts) {
        copy_new_items(&mut self.hosts, &shared.hosts);
        copy_new_items(&mut self.messages, &shared.messages);
        copy_new_items(&mut self.histories, &shared.histories);
        copy_new_items(&mut self.outcomes, &shared.outcomes);
        copy_new_items(&mut self.host_digests, &shared.host_digests);
        copy_new_items(&mut self.history_digests, &shared.history_digests);
    }

    /// Estimates the memory in use.
    pub fn bytes(&self) -> usize {
        self.hosts.capacity() * size_of::<HostInfo>()
            + self.messages.capacity() * size_of::<MessageInfo>()
            + self.histories.capacity() * size_of::<u128>()
            + self.outcomes.capacity() * size_of::<NodeOutcome>()
            + (self.host_digests.len() + self.history_digests.len()) * size_of::<u128>()
            + self.outcome_numbers.bytes()
            + self.next_history.bytes()
            + self.next_history_by_nodes.bytes()
    }
}

/// Extends `local`, which is a prefix of `shared`, to all of it.
fn copy_new_items<T: Clone>(local: &mut Vec<T>, shared: &[T]) {
    local.extend_from_slice(&shared[local.len()..]);
}
