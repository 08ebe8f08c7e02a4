//! The client history as part of a search state.
//!
//! If the goal of a search reads the client history, the history becomes part of each state. Two paths to the same
//! state must then have equal histories, so such a history differs from that of a run in two ways. The search chooses
//! the request numbers, which may therefore have gaps and be out of order. And only steps with a request or a reply
//! advance the step number.

use super::{Clients, Request, StoreValue};
use crate::model::RenamingHasher;
use std::hash::Hash;
use std::sync::Arc;

impl Clients {
    /// Sets the number of the next request, and marks the history as part of a search.
    pub(crate) fn set_next_request_number(&mut self, number: u64) {
        self.next_number = number;
        self.in_search = true;
    }

    /// Returns the last step with a request or a reply, or 0 if there is none.
    pub(crate) fn last_step(&self) -> u64 {
        let mut last_step = 0;
        self.requests.for_each(|_, request| {
            last_step = last_step.max(request.made_at.step);
            if let Some(reply) = request.reply() {
                last_step = last_step.max(reply.received_at.step);
            }
        });
        last_step
    }

    /// Hashes everything that distinguishes two search states. Virtual times are left out.
    pub(crate) fn hash_into(&self, hasher: &mut RenamingHasher) {
        self.requests.for_each(|number, request| {
            number.hash(hasher);
            hash_request(request, hasher);
        });
        self.violation.is_some().hash(hasher);
        self.is_inconclusive.hash(hasher);
    }

    /// Returns a copy whose requests are numbered in the order in which they were made, as in a run.
    pub(crate) fn renumbered_in_order(&self) -> Clients {
        let mut sorted = Vec::new();
        self.requests.for_each(|_, request| sorted.push(Arc::clone(request)));
        sorted.sort_by_key(|request| request.made_at.step);

        let mut clients =
            Clients { requests: Default::default(), next_number: sorted.len() as u64, ..self.clone() };
        for (number, request) in (0..).zip(sorted) {
            clients.requests.insert(number, request);
        }
        clients
    }
}

/// Hashes a request and its status, without the virtual times.
fn hash_request(request: &Request, hasher: &mut RenamingHasher) {
    // What the client asked for.
    (request.node, &request.command, request.made_at.step, request.read_mode).hash(hasher);

    // What has become of the request.
    let earlier_tickets: Vec<_> = request.earlier_tickets().collect();
    (request.state(), request.ticket, earlier_tickets, request.is_stale_read, request.passed_check)
        .hash(hasher);

    let reply =
        request.reply().map(|reply| (reply.received_at.step, StoreValue::of(reply.value()), reply.command()));
    reply.hash(hasher);
}
