//! The clients of a cluster: passing their requests to nodes, abandoning those that will get no reply, and tracking
//! whether any leader can serve them.
//!
//! A node accepts a request by issuing a [`Ticket`], such as the term and index of its log entry, or else refuses it
//! with a [`Reason`]. Either way the request goes into the *client history*, which is checked for linearizability.
//! Nodes and users number requests from 1, and that history from 0.

use super::{Cluster, Host};
use crate::model::{
    Activity, AvailabilityState, Command, Event, EventTime, NodeId, NodeSet, ReadMode, Reason, Ticket,
};
use crate::protocol::{Effect, Effects, Input, Protocol};
use crate::sim::Step;
use std::sync::Arc;

/// A request that a client sends to a node in this step.
struct IncomingRequest {
    /// The command to execute, or the key to read.
    command: Command,
    /// The read mode, or `None` for a write.
    read_mode: Option<ReadMode>,
    /// The number of the request that this one retries, from 0.
    retry_of: Option<u64>,
}

impl<P: Protocol> Cluster<P> {
    /// Returns the current step and virtual time.
    pub(super) fn now(&self) -> EventTime {
        EventTime { step: self.step, time: self.time }
    }

    /// Sets the number of the next request, from 0. A search chooses it so that it does not depend on earlier requests.
    pub(in crate::sim) fn set_next_request_number(&mut self, number: u64) {
        if self.clients.len() != number {
            Arc::make_mut(&mut self.clients).set_next_request_number(number);
        }

        // Step numbers continue after those in the client history.
        if let Some(clients) = &self.safety.clients {
            self.step = self.step.max(clients.last_step());
        }
    }

    /// Passes a write, a read or a retry to a node, and records it in the client history.
    pub(super) fn handle_client_event(&mut self, id: NodeId, event: &Event, step: &mut Step) {
        let Some(request) = self.incoming_request(event) else { return };

        let out = self.pass_to_node(id, &request);

        if let Some(ticket) = issued_ticket(&out) {
            // An accepted request is recorded first, because it may be answered in this step.
            self.record_request(id, &request, Ok(ticket));
            self.apply_effects(None, out, step);
        } else {
            // A refusal is recorded afterward, when its reason is known. A recorded node gives none.
            self.apply_effects(None, out, step);
            let reason = if self.recording.is_some() { None } else { step.reasons.first().cloned() };
            self.record_request(id, &request, Err(reason));
        }
    }

    /// Lets a node handle a request, and returns its effects.
    fn pass_to_node(&mut self, id: NodeId, request: &IncomingRequest) -> Effects<P> {
        // Nodes number the requests from 1.
        let number = request.retry_of.unwrap_or(self.clients.len()) + 1;
        let command = request.command.clone();
        if let Some(mode) = request.read_mode {
            return self
                .run_node(id, None, |node, out| node.handle_read(command.text().clone(), mode, number, out));
        }

        let out = self.handle_input(id, None, Input::Request(command, number));
        self.safety.record_request(&request.command);
        out
    }

    /// Returns the request that an event makes, if any.
    fn incoming_request(&self, event: &Event) -> Option<IncomingRequest> {
        match event {
            Event::Request(_, command) => {
                Some(IncomingRequest { command: command.clone(), read_mode: None, retry_of: None })
            }
            Event::Read(_, key, mode) => {
                Some(IncomingRequest { command: key.clone().into(), read_mode: Some(*mode), retry_of: None })
            }
            Event::Retry(number, _) => {
                let history_number = number - 1;
                let original = self.clients.get(history_number)?;
                Some(IncomingRequest {
                    command: original.command.clone(),
                    read_mode: original.read_mode,
                    retry_of: Some(history_number),
                })
            }
            _ => None,
        }
    }

    /// Adds a request to the client history, with the ticket that the node issued or its reason for refusing.
    fn record_request(
        &mut self,
        id: NodeId,
        request: &IncomingRequest,
        admission: Result<Ticket, Option<Reason>>,
    ) {
        let now = self.now();
        let clients = Arc::make_mut(&mut self.clients);

        if let Some(number) = request.retry_of {
            let was_executed = |request: &_| P::PROFILE.was_executed(request, &self.safety);
            clients.record_retry(number, id, now, admission, was_executed);
            return;
        }

        clients.record_request((id, &request.command, now), admission);
        if let Some(mode) = request.read_mode {
            clients.mark_as_read(mode);
        }
    }

    /// Records the current leaders and whether any of them can reach a majority.
    pub(super) fn record_availability(&mut self) {
        let mut state = AvailabilityState::default();
        for host in self.nodes.iter().filter(|host| host.up) {
            let status = host.node.status();
            if status.activity == Activity::Leading {
                let followers = self.possible_followers(host);
                state.leaders.set(host.id, status.epoch);
                let can_commit = host.node.is_quorum(followers, &self.config);
                state.can_commit |= can_commit;
            }
        }

        // Writing copies a shared client history, so do it only for a change.
        if self.clients.availability.state != state {
            Arc::make_mut(&mut self.clients).availability.record(state, self.time);
        }
    }

    /// Returns the nodes that can exchange messages with a leader, and know of no later one.
    fn possible_followers(&self, leader: &Host<P>) -> NodeSet {
        let mut followers = NodeSet::default();
        for host in &self.nodes {
            if host.node.may_follow(&leader.node)
                && self.delivery_blocker(leader.id, host.id).is_none()
                && self.delivery_blocker(host.id, leader.id).is_none()
            {
                followers.insert(host.id);
            }
        }
        followers
    }

    /// Abandons the requests at nodes that will never act again on their own.
    ///
    /// In a protocol without timers, nodes only react to messages, so these are the nodes to which no message is in
    /// flight.
    pub(super) fn abandon_unanswerable_requests(&mut self) {
        // A search does not pass in the messages in flight, so every node would seem idle.
        let is_search = self.safety.clients.is_some();
        if !P::PROFILE.timers.is_empty() || is_search {
            return;
        }

        for id in self.config.node_ids() {
            let expects_message = self.network.in_flight.iter().any(|flight| flight.envelope.to == id);
            if !expects_message {
                self.abandon_requests(id);
            }
        }
    }

    /// Abandons the pending requests at this node.
    pub(super) fn abandon_requests(&mut self, node: NodeId) {
        if self.clients.has_pending(node) {
            Arc::make_mut(&mut self.clients).abandon_pending(node);
        }
    }
}

/// Returns the ticket with which a node has accepted a request, or `None` if it has refused it.
fn issued_ticket<P: Protocol>(out: &Effects<P>) -> Option<Ticket> {
    out.list.iter().find_map(|effect| match effect {
        Effect::AcceptRequest(ticket) => Some(*ticket),
        _ => None,
    })
}
