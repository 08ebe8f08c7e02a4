//! Builds a run by applying events to a copy of a cluster, so that every step is one that the real nodes take.
//!
//! A method returns `None` if the cluster cannot do what it asks, so that the caller can give up with `?`. The methods
//! for each protocol are in `raft_run`, `paxos_run` and `reachability`.

use crate::model::{AnyEnvelope, Event, MessageKind, NodeId};
use crate::search::outage;
use crate::sim::Simulation;
use std::sync::Arc;

/// A cluster, and the events that have been applied to it.
#[derive(Clone, Debug)]
pub(super) struct RunBuilder {
    pub sim: Box<dyn Simulation>,
    pub events: Vec<Event>,
}

impl RunBuilder {
    /// Begins a run that first ends any outage.
    pub fn new(from: &dyn Simulation) -> Option<RunBuilder> {
        let mut driver = RunBuilder { sim: from.fork(), events: Vec::new() };
        for event in outage::repair_events(&from.facts()) {
            driver.apply(event)?;
        }
        Some(driver)
    }

    /// Applies an event. Returns `None` if it is impossible.
    pub fn apply(&mut self, event: Event) -> Option<()> {
        let time = self.sim.time();
        self.sim.apply(&event, time).ok()?;
        self.events.push(event);
        Some(())
    }

    /// Crashes and restarts a node, so that it forgets its role.
    pub fn reboot(&mut self, node: NodeId) -> Option<()> {
        self.apply(Event::Crash(node))?;
        self.apply(Event::Restart(node))
    }

    /// The newest matching message in flight on a link that is of one of these kinds.
    pub fn find_message(
        &self,
        from: NodeId,
        to: NodeId,
        kinds: &[&MessageKind],
        matches: impl Fn(&dyn AnyEnvelope) -> bool,
    ) -> Option<Arc<dyn AnyEnvelope>> {
        for flight in self.sim.messages_in_flight().iter().rev() {
            let message = &*flight.message;
            let is_on_link = message.from() == from && message.to() == to;
            if is_on_link && kinds.contains(&message.kind()) && matches(message) {
                return Some(flight.message.clone());
            }
        }
        None
    }

    /// Delivers a request. Returns the event that would deliver its reply, if there is one.
    pub fn deliver(&mut self, request: &dyn AnyEnvelope) -> Option<Event> {
        self.apply(Event::Deliver(request.id()))?;

        // A reply would be the newest message, and would have been sent in this step.
        let newest = self.sim.messages_in_flight().pop()?;
        let is_reply = newest.message.sent_in_step() == self.sim.step_count();
        if is_reply { Some(Event::Deliver(newest.message.id())) } else { None }
    }

    /// Delivers a request and its reply.
    pub fn round_trip(&mut self, request: &dyn AnyEnvelope) -> Option<()> {
        let reply = self.deliver(request)?;
        self.apply(reply)
    }
}
