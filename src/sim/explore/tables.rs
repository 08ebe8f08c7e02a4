//! The tables that all threads of a search share, and the only place where a search runs real nodes.
//!
//! Millions of cluster states contain only a few distinct *hosts* (a node's state with its disk and timers), messages
//! and safety histories. The tables *intern* these parts: they store each once, recognize it by its *digest*, a
//! 128-bit hash, and give it a number. A state is then a row of such numbers.
//!
//! A node's step is a pure function of its state, its input and the [`World`](crate::protocol::World), so each step
//! is computed once and then remembered in the [`InternedParts`]. That takes three calls:
//!
//! 1. [`Tables::prepare`] decodes the state into a real cluster, and the move into a real event.
//! 2. [`PreparedMove::apply`] applies the event. It needs no lock on the tables.
//! 3. [`Tables::insert_result`] interns the new host, the sent messages and the new safety history.
//!
//! Interned numbers depend on thread timing, so they may only be compared for equality. Fingerprints are computed
//! from the contents.

use super::cache::{
    HostInfo, InternedParts, MessageInfo, NodeOutcome, PendingTransition, StatePart, Transition,
    TransitionResult,
};
use super::digest::{StrippedHost, digest_of, envelope_digest, host_digest, host_digests};
use super::event_table::{EventLayout, all_events};
use super::hash_tables::Memo;
use super::numbers::{EventNumber, HistoryNumber, HostNumber, MessageNumber, OutcomeNumber};
use super::state::{self, DeliveryWindow, Flight, flights};
use super::{GoalDependencies, SearchGoal};
use crate::model::{Activity, Command, Event, Facts, MessageId, NodeRenaming, SafetyHistory};
use crate::protocol::{Message, Protocol, Symmetry};
use crate::sim::Simulation;
use crate::sim::cluster::{Cluster, Host};
use crate::sim::network::{Envelope, InFlight, Network};
use std::sync::Arc;

// Rough estimates of the heap memory that one interned part owns.
const HOST_HEAP_BYTES: usize = 64;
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
    reads: GoalDependencies,
}

/// The result of a [`PreparedMove`], ready to be interned.
pub struct AppliedMove<P: Protocol> {
    /// The cluster after the move. Only the messages that the move sent are in flight.
    cluster: Cluster<P>,
    /// The new state of the node that acted.
    host: StrippedHost<P>,
    history_digest: u128,
}

impl<P: Protocol> PreparedMove<P> {
    /// Applies the event, and strips the result of what does not affect the identity of a state.
    pub fn apply(self) -> AppliedMove<P> {
        let PreparedMove { mut cluster, event, node_index, reads: dependencies } = self;
        let old_availability = cluster.clients.availability.clone();
        let old_epoch = cluster.nodes[node_index].node.epoch();

        cluster.read_other_nodes = false;
        let applied = cluster.apply(&event, cluster.time);
        assert!(applied.is_ok(), "a search makes only moves that are possible: {applied:?}");

        // What the node did in an earlier epoch no longer matters, unless it can return to that epoch.
        let host = &cluster.nodes[node_index];
        if cluster.checks_guarantees && host.node.epoch() > old_epoch {
            P::forget_epoch(&mut cluster.safety, cluster.bugs, host.id, old_epoch);
        }
        let host = StrippedHost::new(host, dependencies);

        let tracks_clients = cluster.safety.clients.is_some();
        if tracks_clients {
            // Availability depends on all nodes, so it must not become part of a memoized result.
            Arc::make_mut(&mut cluster.clients).availability = old_availability;
            cluster.safety.clients = Some(cluster.clients.clone());
        }

        let history_digest = cluster.safety.digest(dependencies.applied_rules, NodeRenaming::IDENTITY);
        AppliedMove { cluster, host, history_digest }
    }
}

/// The tables that all threads share. The number of an interned part is its index in the list of its kind.
#[derive(Debug)]
pub struct Tables<P: Protocol> {
    /// The cluster at the start, with nothing in flight.
    base: Cluster<P>,
    /// The facts that the goal reads. Parts that differ only in other facts are equal.
    reads: GoalDependencies,
    symmetry: Symmetry,
    pub interned: InternedParts,

    hosts: Vec<Arc<Host<P>>>,
    messages: Vec<Arc<Envelope<P::Message>>>,
    /// For each message, the fields that an external program added to it.
    extra_fields: Vec<Option<Arc<str>>>,
    histories: Vec<SafetyHistory>,
    events: Vec<Event>,
    pub event_layout: EventLayout,

    // The numbers of the interned parts, by digest.
    host_numbers: Memo<u128, HostNumber>,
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
            reads: goal.dependencies(),
            symmetry,
            interned: InternedParts::default(),
            hosts: Vec::new(),
            messages: Vec::new(),
            extra_fields: Vec::new(),
            histories: Vec::new(),
            events: all_events(start.config(), commands, start.safety.search_read.as_ref(), goal),
            event_layout: EventLayout { nodes: start.nodes.len(), requests: commands.len() },
            host_numbers: Memo::default(),
            message_numbers: Memo::default(),
            history_numbers: Memo::default(),
        }
    }

    /// Returns the number of a node state, after adding it if it is new.
    pub fn intern_host(&mut self, StrippedHost { host, digest }: StrippedHost<P>) -> HostNumber {
        if let Some(number) = self.host_numbers.get(&digest) {
            return number;
        }

        let activity = host.node.status().activity;
        let epoch = host.node.epoch();
        self.interned.hosts.push(HostInfo {
            digest,
            up: host.up,
            is_running: host.is_running(),
            epoch,
            sends_requests: matches!(activity, Activity::Campaigning | Activity::Leading),
            nameless_digest: host_digest(&host, NodeRenaming::distinguishing(host.id)),
            next_epoch: host.node.next_epoch(),
            handles_replies: activity != Activity::Decided && epoch > 0,
        });
        if self.symmetry == Symmetry::ServerRoles {
            self.interned.host_digests.extend(host_digests(&host, self.base.config().node_ids()));
        }

        let number = self.hosts.len() as HostNumber;
        self.hosts.push(Arc::new(host));
        self.host_numbers.insert(digest, number)
    }

    /// Returns the number of a message that is in flight in `network`, after adding it if it is new.
    pub fn intern_message(
        &mut self,
        envelope: &Envelope<P::Message>,
        network: &Network<P::Message>,
    ) -> MessageNumber {
        let extra_fields = network.extra_fields.get(&envelope.id);
        let envelope = self.strip_message(envelope);
        let digest = envelope_digest(&envelope, extra_fields, NodeRenaming::IDENTITY);
        if let Some(number) = self.message_numbers.get(&digest) {
            return number;
        }

        let Envelope { from, to, causal_depth: depth, .. } = envelope;
        // Under server symmetry, a request goes to its server, and a reply comes from it.
        let server =
            envelope.body.is_request_to_server().map(|is_request| if is_request { to } else { from });
        let signature = match server {
            // The signature of a server's message leaves out the route. The server must stay anonymous, and the ballot
            // in the message names the client, which may be the same node.
            Some(_) => digest_of((&envelope.body, depth), NodeRenaming::IDENTITY),
            None => envelope_digest(&envelope, extra_fields, NodeRenaming::distinguishing_pair(from, to)),
        };
        self.interned.messages.push(MessageInfo {
            digest,
            from,
            to,
            causal_depth: depth,
            nameless_digest: signature,
            server_endpoint: server,
        });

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

        self.interned.histories.push(digest);
        if self.symmetry == Symmetry::ServerRoles {
            for node in self.base.config().node_ids() {
                self.interned
                    .history_digests
                    .push(history.digest(self.reads.applied_rules, NodeRenaming::distinguishing(node)));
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
        let depth = if self.reads.step_and_message_counts { envelope.causal_depth } else { 0 };
        Envelope { id: MessageId(0), reply_to: None, causal_depth: depth, ..envelope.clone() }
    }

    /// Returns the digest under which a message that is in flight in `network` would be interned.
    pub fn message_digest(&self, envelope: &Envelope<P::Message>, network: &Network<P::Message>) -> u128 {
        let extra_fields = network.extra_fields.get(&envelope.id);
        envelope_digest(&self.strip_message(envelope), extra_fields, NodeRenaming::IDENTITY)
    }

    /// Computes the digest of an interned part under a renaming of the nodes.
    pub fn renamed_digest(&self, part: StatePart, renaming: NodeRenaming) -> u128 {
        match part {
            StatePart::Host(host) => host_digest(&self.hosts[host as usize], renaming),
            StatePart::Message(message) => {
                let index = message.index();
                envelope_digest(&self.messages[index], self.extra_fields[index].as_ref(), renaming)
            }
            StatePart::History(history) => {
                self.histories[history.index()].digest(self.reads.applied_rules, renaming)
            }
        }
    }

    /// Decodes the nodes and the safety history of a state into a cluster with nothing in flight.
    fn decode(&self, state: &[u32]) -> Cluster<P> {
        let mut cluster = self.base.clone();
        let hosts = state::hosts(state, cluster.nodes.len());
        cluster.nodes = hosts.iter().map(|&host| self.hosts[host as usize].clone()).collect();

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
            held: flight.delivery == DeliveryWindow::Held,
            sent_at: cluster.time,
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
        if let Some(clients) = &facts.safety.clients {
            facts.clients = Arc::new(clients.renumbered_in_order());
        }
        facts
    }

    /// Finds the timeouts that are possible at the node with this index.
    pub fn timeouts(&mut self, state: &[u32], node_index: usize) -> Arc<[TimeoutMove]> {
        let mut timeouts = Vec::new();
        for event in self.decode(state).enabled_events() {
            if let Event::Timeout(node, timer, _) = event
                && node.index() == node_index
            {
                timeouts
                    .push(TimeoutMove { event: self.intern_event(&event), is_heartbeat: timer.is_heartbeat });
            }
        }
        timeouts.into()
    }

    /// Builds the cluster and the event for a move. Only the message that the move delivers is put in flight.
    pub fn prepare(&self, transition: &PendingTransition<'_>) -> PreparedMove<P> {
        let mut cluster = self.decode(transition.from.encoded);
        let mut request_number = self.base.clients().len();

        let event = match transition.action {
            Transition::Event(event) => {
                // The number of a request must not depend on the run, because the outcome is reused in other runs.
                request_number += self.event_layout.request_rows_before(event) as u64;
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
        let AppliedMove { cluster, host, history_digest } = applied;

        // The outcome may be known already, from another safety history or another thread.
        let outcome = match self.interned.outcome_of(transition) {
            Some(outcome) => outcome,
            None => self.add_outcome(host, &cluster),
        };
        let history = self.intern_history(cluster.safety, history_digest);

        let result = TransitionResult { outcome, history, depends_on_other_nodes: cluster.read_other_nodes };
        self.interned.insert_result(transition, result);
        result
    }

    /// Adds the outcome of the last step of a cluster, and returns its number.
    fn add_outcome(&mut self, host: StrippedHost<P>, cluster: &Cluster<P>) -> OutcomeNumber {
        let host = self.intern_host(host);
        let network = &cluster.network;
        let sent =
            network.in_flight.iter().map(|flight| self.intern_message(&flight.envelope, network)).collect();

        let number = OutcomeNumber::at(self.interned.outcomes.len());
        self.interned.outcomes.push(NodeOutcome { host, sent, rules: cluster.last_rules.as_slice().into() });
        number
    }

    /// Estimates the memory in use.
    pub fn bytes(&self) -> usize {
        self.interned.bytes()
            + self.hosts.len() * (size_of::<Host<P>>() + HOST_HEAP_BYTES)
            + self.messages.len() * (size_of::<Envelope<P::Message>>() + MESSAGE_HEAP_BYTES)
            + self.histories.len() * (size_of::<SafetyHistory>() + HISTORY_HEAP_BYTES)
            + self.host_numbers.bytes()
            + self.message_numbers.bytes()
            + self.history_numbers.bytes()
    }
}
