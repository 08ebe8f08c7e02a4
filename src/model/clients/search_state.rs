//! The client history as part of a search state.
//!
//! The search assigns the request numbers, so they may have gaps. Only steps with a request or a reply
//! advance the step number.

use super::{Clients, Request, StoreValue};
use crate::model::Digest;
use std::hash::Hash;
use std::sync::Arc;

impl Clients {
    pub(crate) fn set_next_request_number(&mut self, number: u64) {
        (self.count, self.in_search) = (number, true);
    }

    /// Returns the last step with a request or a reply.
    pub(crate) fn last_step(&self) -> u64 {
        let events =
            |request: &Request| request.asked.step.max(request.reply().map_or(0, |reply| reply.when.step));
        self.all().map(|(_, request)| events(request)).max().unwrap_or(0)
    }

    fn all(&self) -> impl Iterator<Item = (u64, &Arc<Request>)> {
        let mut all = Vec::new();
        self.requests.find(|number, _| -> Option<()> {
            all.push(number);
            None
        });
        all.into_iter().filter_map(|number| Some((number, self.requests.get(number)?.as_ref()?)))
    }

    pub(crate) fn hash_into(&self, hasher: &mut Digest) {
        for (number, request) in self.all() {
            (number, request.node, &request.command, request.asked.step, request.mode).hash(hasher);
            let earlier: Vec<_> = request.earlier_tickets().collect();
            (request.state(), request.ticket, earlier, request.stale, request.fits).hash(hasher);
            let reply = request.reply();
            reply
                .map(|reply| (reply.when.step, StoreValue::of(&reply.done.held), &reply.done.command))
                .hash(hasher);
        }
        (self.contradiction.is_some(), self.is_inconclusive).hash(hasher);
    }

    /// Returns a copy whose requests are numbered in the order in which they were made, as in a run.
    pub(crate) fn in_order(&self) -> Clients {
        let mut all: Vec<&Arc<Request>> = self.all().map(|(_, request)| request).collect();
        all.sort_by_key(|request| request.asked.step);
        let mut clients = Clients { requests: Default::default(), count: all.len() as u64, ..self.clone() };
        for (number, request) in (0..).zip(all) {
            *clients.requests.entry(number) = Some(request.clone());
        }
        clients
    }
}
