//! Builds the states that one move of a search leads to.
//!
//! Each successor is put together in a [`StateBuilder`](super::state_builder::StateBuilder), and then *emitted*:
//! appended to the generator's list. What a node does in a move, its *outcome*, is looked up in the tables.
//!
//! If every message is a move of its own ([`Granularity::Message`]), a move has one successor. In the coarser
//! [`Granularity::RequestAndReply`], it can have several, because it also settles the fate of two kinds of messages:
//!
//! - A *reply* is what a node sends back while it handles a request. Suppose that an acceptor gets a Prepare and
//!   sends a Promise. That Promise is delivered by the next move, or dropped, or delayed, which makes three
//!   successors.
//! - Any other message is a *request*. It is *superseded* when its sender sends a newer one to the same receiver, or
//!   moves on, as to a higher term. Each superseded request is either dropped or delayed.
//!
//! A delayed, or *late*, message can arrive at any time. The bounds limit the numbers of dropped replies and of late
//! messages, and [`BoundUsage`] counts them.

use super::Granularity;
use super::cache::{HostInfo, NodeOutcome, PendingTransition, Transition};
use super::moves::{MoveGenerator, NextState, Trigger};
use super::numbers::{HistoryNumber, MessageNumber, OutcomeNumber};
use super::state::{BoundUsage, Counter, DeliveryWindow, Flight, packed_flights};
use crate::model::NodeSet;
use crate::protocol::Protocol;

/// Of the requests that one move supersedes, only this many may arrive late.
const MAX_DELAYABLE: usize = 16;

/// A move in which a node acts, and what it does.
#[derive(Clone, Copy)]
struct NodeStep<'a> {
    transition: &'a PendingTransition<'a>,
    trigger: Trigger,
    outcome: OutcomeNumber,
    /// Whether the node gives up all of its earlier requests.
    has_moved_on: bool,
}

impl<P: Protocol> MoveGenerator<P> {
    /// Emits the successor in which a message is in flight twice.
    pub fn emit_duplicate(&mut self, state: &[u32], flight: Flight, used: BoundUsage) {
        self.draft_network_step(state);
        self.builder.add_flight(flight);
        self.emit(Transition::Duplicate(flight.message), None, used);
    }

    /// Emits the successor in which the message with this index is gone.
    pub fn emit_drop(&mut self, state: &[u32], flight_index: usize, used: BoundUsage) {
        self.draft_network_step(state);
        let dropped = self.builder.remove_flight(flight_index);
        self.emit(Transition::Drop(dropped.message), None, used);
    }

    /// Starts the draft for a step in which no node acts.
    fn draft_network_step(&mut self, state: &[u32]) {
        self.builder.copy_from(state);
        if self.tracks_counts {
            self.builder.count_step();
        }
    }

    /// Emits the successors of a move in which a node acts.
    pub fn emit_node_step(&mut self, transition: PendingTransition<'_>, trigger: Trigger) {
        // 1. Look up what the node does. Skip the move if it exceeds the bounds or is pointless.
        let outcome = self.tables.outcome_of(&transition);
        let known = &self.tables.interned;
        let before = known.host(transition.host_before());
        let after = known.host(known.outcome(outcome).host);
        if self.exceeds_max_epoch(before, after) {
            return;
        }

        let has_moved_on = has_moved_on(before, after);
        let step = NodeStep { transition: &transition, trigger, outcome, has_moved_on };
        let history = self.tables.history_after(&transition, outcome);
        if self.is_pointless_request(step) {
            return;
        }

        // 2. Draft what all successors have in common.
        self.draft_nodes(step, history);

        // 3. Add the messages. In an exchange, the superseded requests and the reply can each have several fates.
        match self.bounds.granularity {
            Granularity::Message => {
                self.draft_all_messages(step);
                self.emit_step(step, transition.bound_usage);
            }
            Granularity::RequestAndReply => {
                let reply = self.draft_certain_messages(step);
                self.emit_each_fate(step, reply);
            }
        }
    }

    /// Whether a node has advanced to a term or round beyond the bound.
    #[inline]
    fn exceeds_max_epoch(&self, before: &HostInfo, after: &HostInfo) -> bool {
        after.epoch > before.epoch && self.bounds.max_epoch.is_some_and(|max| after.epoch > max)
    }

    /// Whether a move is a client request that changes nothing. If the client history is part of the state, every
    /// request changes that.
    #[inline]
    fn is_pointless_request(&self, step: NodeStep<'_>) -> bool {
        let Transition::Event(event) = step.transition.action else { return false };

        let NodeOutcome { host, sent, .. } = self.tables.interned.outcome(step.outcome);
        let changes_nothing = *host == step.transition.host_before() && sent.is_empty();
        changes_nothing && !self.tracks_clients && self.event_layout.is_request(event)
    }

    /// Starts the draft with everything but the messages: the nodes, the safety history and the counts.
    #[inline]
    fn draft_nodes(&mut self, step: NodeStep<'_>, history: HistoryNumber) {
        let new_host = self.tables.interned.outcome(step.outcome).host;

        self.builder.copy_without_messages(step.transition.from.encoded);
        self.builder.set_history(history);
        self.builder.set_node(step.transition.node_index, new_host);
        if self.tracks_counts {
            self.draft_counts(step);
        }
    }

    /// Updates the draft's numbers of steps, messages and message delays.
    fn draft_counts(&mut self, step: NodeStep<'_>) {
        let known = &self.tables.interned;
        for &sent in known.outcome(step.outcome).sent.iter() {
            let message = known.message(sent);
            if message.from != message.to {
                self.builder.count_sent_message();
            }
        }

        self.builder.count_step();
        if let Transition::Deliver(message) = step.transition.action {
            self.builder.count_delivery(known.message(message).causal_depth as u32);
        }
    }

    /// Adds the older messages except the delivered one to the draft, and then those that the node sends.
    #[inline]
    fn draft_all_messages(&mut self, step: NodeStep<'_>) {
        let older_messages = packed_flights(step.transition.from.encoded, self.nodes);
        let (before, after) = split_around(older_messages, step.trigger.flight_index());
        self.builder.add_packed_flights(before);
        self.builder.add_packed_flights(after);

        for &message in self.tables.interned.outcome(step.outcome).sent.iter() {
            self.builder.add_flight(Flight::any_time(message));
        }
    }

    /// Adds the messages that are certainly in flight after a move to the draft. The others are left out: the requests
    /// that the move supersedes are collected in [`MoveGenerator::superseded_requests`], and its reply is returned.
    #[inline]
    fn draft_certain_messages(&mut self, step: NodeStep<'_>) -> Option<MessageNumber> {
        let known = &self.tables.interned;
        let sent = &known.outcome(step.outcome).sent;

        // 1. Divide what the node sends into its reply and its new requests.
        let reply_index = self.reply_index(step, sent);
        let new_requests = all_except(sent, reply_index);
        let receivers: NodeSet = new_requests.clone().map(|request| known.message(request).to).collect();

        // 2. Keep the older messages, except the delivered one and those that are superseded.
        let older_messages = packed_flights(step.transition.from.encoded, self.nodes);
        self.superseded_requests.clear();
        for flight in all_except(older_messages, step.trigger.flight_index()).map(Flight::unpack) {
            if self.is_superseded(flight, step, receivers) {
                self.superseded_requests.push(flight.message);
            } else {
                self.builder.add_flight(flight);
            }
        }

        // 3. Add the new requests.
        for message in new_requests {
            self.builder.add_flight(Flight { message, delivery: DeliveryWindow::UntilSuperseded });
        }

        reply_index.map(|index| sent[index])
    }

    /// Whether a message is an earlier request of the acting node that this step supersedes. `receivers` are the nodes
    /// to which the step sends new requests.
    #[inline]
    fn is_superseded(&self, flight: Flight, step: NodeStep<'_>, receivers: NodeSet) -> bool {
        if flight.delivery != DeliveryWindow::UntilSuperseded {
            return false;
        }

        let request = self.tables.interned.message(flight.message);
        let is_from_acting_node = request.from.index() == step.transition.node_index;
        is_from_acting_node && (step.has_moved_on || receivers.contains(request.to))
    }

    /// Returns the index of the reply among the messages that a step sends. When a request is delivered, the reply is
    /// the first message back to its sender.
    #[inline]
    fn reply_index(&self, step: NodeStep<'_>, sends: &[MessageNumber]) -> Option<usize> {
        let Transition::Deliver(request) = step.transition.action else { return None };
        if step.trigger == Trigger::PendingReply {
            return None;
        }

        let known = &self.tables.interned;
        let requester = known.message(request).from;
        sends.iter().position(|&sent| known.message(sent).to == requester)
    }

    /// Emits successors for each subset of the superseded requests that may arrive late instead of being dropped.
    #[inline]
    fn emit_each_fate(&mut self, step: NodeStep<'_>, reply: Option<MessageNumber>) {
        let without_late_messages = self.builder.rollback_point();
        let max_late = self.bounds.late_messages;
        let delayable =
            if max_late == Some(0) { 0 } else { self.superseded_requests.len().min(MAX_DELAYABLE) };

        // Each bit of `subset` stands for one request.
        for subset in 0..(1_u32 << delayable) {
            let late_count = u64::from(subset.count_ones());
            let Some(used) =
                step.transition.bound_usage.spend_many(Counter::LateMessages, late_count, max_late)
            else {
                continue;
            };

            for (bit, &request) in self.superseded_requests[..delayable].iter().enumerate() {
                let is_late = subset & (1 << bit) != 0;
                if is_late {
                    self.builder.add_flight(Flight::any_time(request));
                }
            }

            match reply {
                Some(reply) => self.emit_each_fate_of_reply(step, reply, used),
                None => self.emit_step(step, used),
            }
            self.builder.roll_back(without_late_messages);
        }
    }

    /// Emits a successor for each fate of a reply that the bounds allow.
    #[inline]
    fn emit_each_fate_of_reply(&mut self, step: NodeStep<'_>, reply: MessageNumber, used: BoundUsage) {
        let can_arrive = self.can_arrive(reply, step.transition.from.live);

        // 1. It is delivered by the next move.
        if can_arrive {
            self.builder.set_pending_reply(Some(reply));
            self.emit_step(step, used);
            self.builder.set_pending_reply(None);
        }

        // 2. It is dropped. That counts against the bound only if it could have arrived.
        let after_drop = if can_arrive { used.spend(Counter::Drops, self.bounds.drops) } else { Some(used) };
        if let Some(after_drop) = after_drop {
            self.emit_step(step, after_drop);
        }

        // 3. It is delayed, and can then arrive at any time.
        if let Some(after_delay) = used.spend(Counter::LateMessages, self.bounds.late_messages) {
            self.builder.add_flight(Flight::any_time(reply));
            self.emit_step(step, after_delay);
        }
    }

    /// Adds the draft as a successor of a node's step.
    #[inline]
    fn emit_step(&mut self, step: NodeStep<'_>, used: BoundUsage) {
        self.emit(step.transition.action, Some(step.outcome), used);
    }

    /// Adds the draft as a successor. `outcome` is `None` if no node has acted.
    fn emit(&mut self, action: Transition, outcome: Option<OutcomeNumber>, used: BoundUsage) {
        self.builder.set_bound_usage(used);
        let fingerprint = self.successor_fingerprint();

        self.successor_states.push(self.builder.encoded());
        self.successors.push(NextState { action, outcome, fingerprint });
    }
}

/// Whether a node has reached a higher term or round, has crashed or restarted, or has stopped sending requests.
#[inline]
fn has_moved_on(before: &HostInfo, after: &HostInfo) -> bool {
    after.epoch > before.epoch || before.up != after.up || (before.sends_requests && !after.sends_requests)
}

/// Iterates over all items except the one at the `skipped` index, if there is one.
#[inline]
fn all_except<T: Copy>(items: &[T], skipped: Option<usize>) -> impl Iterator<Item = T> + Clone {
    let (before, after) = split_around(items, skipped);
    before.iter().chain(after).copied()
}

/// Returns the items before and after the `skipped` index. Without one, all of them come before.
#[inline]
fn split_around<T>(items: &[T], skipped: Option<usize>) -> (&[T], &[T]) {
    let (before, rest) = items.split_at(skipped.unwrap_or(items.len()));
    (before, rest.get(1..).unwrap_or_default())
}
