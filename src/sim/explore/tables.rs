//! The tables that all threads of a search share, and the only place where a search runs real nodes.
//!
//! Millions of cluster states contain only a few distinct *slots* (a node's state with its disk and timers), messages
//! and safety histories. The tables *intern* these parts: they store each once, recognize it by its *digest*, a
//! 128-bit hash, and give it a number. A state is then a row of such numbers.
//!
//! A node's step is a pure function of its state, its input and the [`World`](crate::protocol::World), so each step
//! is computed once and then remembered in the [`KnownStates`]. That takes three calls:
//!
//! 1. [`Tables::prepare`] decodes the state into a real cluster, and the move into a real event.
//! 2. [`PreparedMove::apply`] applies the event. It needs no lock on the tables.
//! 3. [`Tables::insert_result`] interns the new slot, the sent messages and the new safety history.
//!
//! Interned numbers depend on thread timing, so they may only be compared for equality. Fingerprints are computed
//! from the contents.

use super::cache::{
    KnownStates, MessageInfo, NodeOutcome, PendingTransition, SlotInfo, StatePart, Transition,
    TransitionResult,
};
use super::digest::{StrippedSlot, digest_of, envelope_digest, slot_digest, slot_marks};
use super::event_table::{EventLayout, initial_events};
use super::hash_tables::Memo;
use super::numbers::{EventNumber, HistoryNumber, MessageNumber, OutcomeNumber, SlotNumber};
use super::state::{self, Delivery, Flight, flights};
use super::{Reads, SearchGoal};
use crate::model::{Activity, Command, Event, Facts, MessageId, NodeRenaming, SafetyHistory};
use crate::protocol::{Message, Protocol, Symmetry};
use crate::sim::Simulation;
use crate::sim::cluster::{Cluster, Slot};
use crate::sim::network::{Envelope, InFlight, Network};
use std::sync::Arc;

// Rough estimates of the heap memory that one interned part owns.
const SLOT_HEAP_BYTES: usize = 64;
const MESSAGE_HEAP_BYTES: usize = 32;
const HISTORY_HEAP_BYTES: usize = 1024;

/// A timeout that is possible at a node. A timer that offers a choice has one for each choice.
#[derive(Clone, Copy, Debug)]
pub struct TimeoutMove {
    pub event: EventNumber,
    pub is_heartbeat: bool,
}

/// A move as a real event on a real cluster. It can be applied without the tables.
pub struct PreparedMove<P: Protocol> {
    cluster: Cluster<P>,
    event: Event,
    node_index: usize,
    reads: Reads,
}

/// The result of a [`PreparedMove`], ready to be interned.
pub struct AppliedMove<P: Protocol> {
    /// The cluster after the move. Only the messages that the move sent are in flight.
    cluster: Cluster<P>,
    /// The new state of the node that acted.
    slot: StrippedSlot<P>,
    history_digest: u128,
}

impl<P: Protocol> PreparedMove<P> {
    /// Applies the event, and strips the result of what does not affect the identity of a state.
    pub fn apply(self) -> AppliedMove<P> {
        let PreparedMove { mut cluster, event, node_index, reads } = self;
        let old_availability = cluster.clients.service.clone();
        let old_epoch = cluster.nodes[node_index].node.epoch();

        cluster.read_other_nodes = false;
        let applied = cluster.apply(&event, cluster.time);
        assert!(applied.is_ok(), "a search makes only moves that are possible: {applied:?}");

        // What the node did in an earlier epoch no longer matters, unless it can return to that epoch.
        let slot = &cluster.nodes[node_index];
        if cluster.checks_guarantees && slot.node.epoch() > old_epoch {
            P::leave(&mut cluster.safety, cluster.bugs, slot.id, old_epoch);
        }
        let slot = StrippedSlot::new(slot, reads);

        let tracks_clients = cluster.safety.clients.is_some();
        if tracks_clients {
            // Availability depends on all nodes, so it must not become part of a memoized result.
            Arc::make_mut(&mut cluster.clients).service = old_availability;
            cluster.safety.clients = Some(cluster.clients.clone());
        }

        let history_digest = cluster.safety.digest(reads.rules, NodeRenaming::OWN);
        AppliedMove { cluster, slot, history_digest }
    }
}

/// The tables that all threads share. The number of an interned part is its index in the list of its kind.
#[derive(Debug)]
pub struct Tables<P: Protocol> {
    /// The cluster at the start, with nothing in flight.
    base: Cluster<P>,
    /// The facts that the goal reads. Parts that differ only in other facts are equal.
    reads: Reads,
    symmetry: Symmetry,
    pub known: KnownStates,

    slots: Vec<Arc<Slot<P>>>,
    messages: Vec<Arc<Envelope<P::Message>>>,
    /// For each message, the fields that an external program added to it.
    extra_fields: Vec<Option<Arc<str>>>,
    histories: Vec<SafetyHistory>,
    events: Vec<Event>,
    pub event_layout: EventLayout,

    // The numbers of the interned parts, by digest.
    slot_numbers: Memo<u128, SlotNumber>,
    message_numbers: Memo<u128, MessageNumber>,
    history_numbers: Memo<u128, HistoryNumber>,
}

impl<P: Protocol> Tables<P> {
    /// Creates the tables for a search in which clients request these commands, in order.
    pub fn new(
        start: &Cluster<P>,
        goal: &dyn SearchGoal,
        symmetry: Symmetry,
        commands: &[Command],
    ) -> Tables<P> {
        let mut base = start.clone();
        base.network.in_flight.clear();

        Tables {
            base,
            reads: goal.reads(),
            symmetry,
            known: KnownStates::default(),
            slots: Vec::new(),
            messages: Vec::new(),
            extra_fields: Vec::new(),
            histories: Vec::new(),
            events: initial_events(start.config(), commands, start.safety.read.as_ref(), goal),
            event_layout: EventLayout { nodes: start.nodes.len(), requests: commands.len() },
            slot_numbers: Memo::default(),
            message_numbers: Memo::default(),
            history_numbers: Memo::default(),
        }
    }

    /// Returns the number of a node state, after adding it if it is new.
    pub fn intern_slot(&mut self, StrippedSlot { slot, digest }: StrippedSlot<P>) -> SlotNumber {
        if let Some(number) = self.slot_numbers.get(&digest) {
            return number;
        }

        let activity = slot.node.status().doing;
        let epoch = slot.node.epoch();
        self.known.slots.push(SlotInfo {
            digest,
            up: slot.up,
            is_running: slot.is_running(),
            epoch,
            is_active: matches!(activity, Activity::Asks | Activity::Leads),
            signature: slot_digest(&slot, NodeRenaming::only(slot.id)),
            next_epoch: slot.node.next_epoch(),
            handles_replies: activity != Activity::Knows && epoch > 0,
        });
        if self.symmetry == Symmetry::Servers {
            self.known.slot_marks.extend(slot_marks(&slot, self.base.config().all()));
        }

        let number = self.slots.len() as SlotNumber;
        self.slots.push(Arc::new(slot));
        self.slot_numbers.insert(digest, number)
    }

    /// Returns the number of a message that is in flight in `network`, after adding it if it is new.
    pub fn intern_message(
        &mut self,
        envelope: &Envelope<P::Message>,
        network: &Network<P::Message>,
    ) -> MessageNumber {
        let extra_fields = network.extra_fields.get(&envelope.id);
        let envelope = self.strip_message(envelope);
        let digest = envelope_digest(&envelope, extra_fields, NodeRenaming::OWN);
        if let Some(number) = self.message_numbers.get(&digest) {
            return number;
        }

        let Envelope { from, to, depth, .. } = envelope;
        // Under server symmetry, a request goes to its server, and a reply comes from it.
        let server = envelope.body.asks_server().map(|is_request| if is_request { to } else { from });
        let signature = match server {
            // The signature of a server's message leaves out the route. The server must stay anonymous, and the ballot
            // in the message names the client, which may be the same node.
            Some(_) => digest_of((&envelope.body, depth), NodeRenaming::OWN),
            None => envelope_digest(&envelope, extra_fields, NodeRenaming::pair(from, to)),
        };
        self.known.messages.push(MessageInfo { digest, from, to, depth, signature, server });

        let number = MessageNumber::at(self.messages.len());
        self.messages.push(Arc::new(envelope));
        self.extra_fields.push(extra_fields.cloned());
        self.message_numbers.insert(digest, number)
    }

    /// Returns the number of a safety history, after adding it if it is new.
    pub fn intern_history(&mut self, history: SafetyHistory, digest: u128) -> HistoryNumber {
        if let Some(number) = self.history_numbers.get(&digest) {
            return number;
        }

        self.known.histories.push(digest);
        if self.symmetry == Symmetry::Servers {
            for node in self.base.config().all() {
                self.known.history_marks.push(history.digest(self.reads.rules, NodeRenaming::only(node)));
            }
        }

        let number = HistoryNumber::at(self.histories.len());
        self.histories.push(history);
        self.history_numbers.insert(digest, number)
    }

    /// Returns the number of an event, after adding it if it is new.
    fn intern_event(&mut self, event: &Event) -> EventNumber {
        if let Some(index) = self.events.iter().position(|known| known == event) {
            return EventNumber::at(index);
        }

        let number = EventNumber::at(self.events.len());
        self.events.push(event.clone());
        number
    }

    pub fn event(&self, number: EventNumber) -> &Event {
        &self.events[number.index()]
    }

    /// Returns a message without the fields that do not affect its identity in a search.
    fn strip_message(&self, envelope: &Envelope<P::Message>) -> Envelope<P::Message> {
        let depth = if self.reads.counts { envelope.depth } else { 0 };
        Envelope { id: MessageId(0), reply_to: None, depth, ..envelope.clone() }
    }

    /// Returns the digest under which a message that is in flight in `network` would be interned.
    pub fn message_digest(&self, envelope: &Envelope<P::Message>, network: &Network<P::Message>) -> u128 {
        let extra_fields = network.extra_fields.get(&envelope.id);
        envelope_digest(&self.strip_message(envelope), extra_fields, NodeRenaming::OWN)
    }

    /// Computes the digest of an interned part under a renaming of the nodes.
    pub fn renamed_digest(&self, part: StatePart, renaming: NodeRenaming) -> u128 {
        match part {
            StatePart::Slot(slot) => slot_digest(&self.slots[slot as usize], renaming),
            StatePart::Message(message) => {
                let index = message.index();
                envelope_digest(&self.messages[index], self.extra_fields[index].as_ref(), renaming)
            }
            StatePart::History(history) => self.histories[history.index()].digest(self.reads.rules, renaming),
        }
    }

    /// Decodes the nodes and the safety history of a state into a cluster with nothing in flight.
    fn decode(&self, state: &[u32]) -> Cluster<P> {
        let mut cluster = self.base.clone();
        let slots = state::slots(state, cluster.nodes.len());
        cluster.nodes = slots.iter().map(|&slot| self.slots[slot as usize].clone()).collect();

        cluster.safety = self.histories[state::history(state).index()].clone();
        if let Some(clients) = &cluster.safety.clients {
            cluster.clients = clients.clone();
        }
        cluster
    }

    /// Puts an interned message in flight in a decoded cluster, with this id.
    fn put_in_flight(&self, cluster: &mut Cluster<P>, id: MessageId, flight: Flight) {
        let interned: &Envelope<P::Message> = &self.messages[flight.message.index()];
        cluster.network.in_flight.push(InFlight {
            envelope: Arc::new(Envelope { id, ..interned.clone() }),
            held: flight.delivery == Delivery::Held,
            sent: cluster.time,
            due: cluster.time,
        });
    }

    /// Returns the facts of a state, for the goal to read.
    pub fn facts(&self, state: &[u32]) -> Facts {
        let mut cluster = self.decode(state);
        for (id, flight) in (0..).zip(flights(state, self.base.nodes.len())) {
            self.put_in_flight(&mut cluster, MessageId(id), flight);
        }

        // The goal expects the requests to be numbered as in a run.
        let mut facts = cluster.facts();
        if let Some(clients) = &facts.safety().clients {
            facts.clients = Arc::new(clients.in_order());
        }
        facts
    }

    /// Finds the timeouts that are possible at the node with this index.
    pub fn timeouts(&mut self, state: &[u32], node_index: usize) -> Arc<[TimeoutMove]> {
        let mut timeouts = Vec::new();
        for event in self.decode(state).enabled() {
            if let Event::Fire(node, timer, _) = event
                && node.index() == node_index
            {
                timeouts.push(TimeoutMove {
                    event: self.intern_event(&event),
                    is_heartbeat: timer.is_heartbeat(),
                });
            }
        }
        timeouts.into()
    }

    /// Builds the cluster and the event for a move. Only the message that the move delivers is put in flight.
    pub fn prepare(&self, transition: &PendingTransition<'_>) -> PreparedMove<P> {
        let mut cluster = self.decode(transition.from.row);
        let mut request_number = self.base.clients().len();

        let event = match transition.action {
            Transition::Event(event) => {
                // The number of a request must not depend on the run, because the outcome is reused in other runs.
                request_number += self.event_layout.requests_before(event) as u64;
                self.event(event).clone()
            }
            Transition::Deliver(message) | Transition::Duplicate(message) | Transition::Drop(message) => {
                let id = MessageId(0);
                self.put_in_flight(&mut cluster, id, Flight::any_time(message));
                if let Some(fields) = &self.extra_fields[message.index()] {
                    cluster.network.extra_fields.insert(id, fields.clone());
                }
                Event::Deliver(id)
            }
        };

        cluster.set_next_request_number(request_number);
        PreparedMove { cluster, event, node_index: transition.node_index, reads: self.reads }
    }

    /// Interns what a move has led to, and memoizes that result.
    pub fn insert_result(
        &mut self,
        transition: &PendingTransition<'_>,
        applied: AppliedMove<P>,
    ) -> TransitionResult {
        let AppliedMove { cluster, slot, history_digest } = applied;

        // The outcome may be known already, from another safety history or another thread.
        let outcome = match self.known.outcome_of(transition) {
            Some(outcome) => outcome,
            None => self.add_outcome(slot, &cluster),
        };
        let history = self.intern_history(cluster.safety, history_digest);

        let result = TransitionResult { outcome, history, read_other_nodes: cluster.read_other_nodes };
        self.known.insert_result(transition, result);
        result
    }

    /// Adds the outcome of the last step of a cluster, and returns its number.
    fn add_outcome(&mut self, slot: StrippedSlot<P>, cluster: &Cluster<P>) -> OutcomeNumber {
        let slot = self.intern_slot(slot);
        let network = &cluster.network;
        let sends =
            network.in_flight.iter().map(|flight| self.intern_message(&flight.envelope, network)).collect();

        let number = OutcomeNumber::at(self.known.outcomes.len());
        self.known.outcomes.push(NodeOutcome { slot, sends, rules: cluster.last_rules.as_slice().into() });
        number
    }

    /// Estimates the memory in use.
    pub fn bytes(&self) -> usize {
        self.known.bytes()
            + self.slots.len() * (size_of::<Slot<P>>() + SLOT_HEAP_BYTES)
            + self.messages.len() * (size_of::<Envelope<P::Message>>() + MESSAGE_HEAP_BYTES)
            + self.histories.len() * (size_of::<SafetyHistory>() + HISTORY_HEAP_BYTES)
            + self.slot_numbers.bytes()
            + self.message_numbers.bytes()
            + self.history_numbers.bytes()
    }
}
