//! The events that can happen next, and the one that the schedule picks.
//!
//! Every message in flight and every armed timer has a time at which it is due, and the schedule picks the earliest. A
//! user or a search may pick any other possible event instead.

use super::Cluster;
use crate::model::{Event, NodeId, Timer};
use crate::protocol::Protocol;
use crate::sim::network::{Envelope, InFlight};
use crate::sim::{Simulation, schedule};

/// An armed timer of a node, and when it expires.
#[derive(Clone, Copy)]
struct Timeout {
    due: u64,
    node: NodeId,
    timer: &'static Timer,
}

impl<P: Protocol> Cluster<P> {
    /// Returns the deliveries, timeouts, crashes and restarts that can happen now, in a fixed order.
    pub(super) fn possible_events(&self) -> Vec<Event> {
        let world = self.world();
        let mut events: Vec<Event> =
            self.arriving_messages().map(|flight| self.arrival_event(flight)).collect();

        for host in self.nodes.iter().filter(|host| host.is_running()) {
            for (timer, _) in host.armed_timers() {
                // An injected bug may let a timeout choose a node. Then each choice is an event of its own.
                let choices = P::timeout_choices(timer, &world);
                if choices.is_empty() {
                    events.push(Event::Timeout(host.id, timer, None));
                }
                for choice in choices.iter() {
                    events.push(Event::Timeout(host.id, timer, Some(choice)));
                }
            }
            events.push(Event::Crash(host.id));
        }

        for host in self.nodes.iter().filter(|host| !host.up) {
            events.push(Event::Restart(host.id));
        }
        events
    }

    /// Returns the delivery or the timeout that is due first, and its time. An overdue event happens now.
    pub(super) fn next_scheduled(&self) -> Option<(Event, u64)> {
        // If a timer and a message are due at the same time, the message comes first.
        let next_message = self.next_message();
        if let Some(timeout) = self.next_timeout()
            && next_message.is_none_or(|flight| timeout.due < flight.due)
        {
            return Some((self.timeout_event(timeout), timeout.due.max(self.time)));
        }

        let flight = next_message?;
        Some((self.scheduled_arrival(flight), flight.due.max(self.time)))
    }

    /// Returns the oldest of the arriving messages that are due first.
    fn next_message(&self) -> Option<&InFlight<P::Message>> {
        let mut first: Option<&InFlight<P::Message>> = None;
        for flight in &self.network.in_flight {
            // Thousands may be in flight, and comparing their times is much cheaper than looking up their receivers.
            if first.is_none_or(|first| flight.due < first.due) && !self.is_delayed(flight) {
                first = Some(flight);
            }
        }
        first
    }

    /// Returns the delivery or the drop of the oldest message that is not waiting.
    pub(super) fn oldest_arrival(&self) -> Option<Event> {
        self.arriving_messages().next().map(|flight| self.scheduled_arrival(flight))
    }

    /// Iterates over the messages that are neither held nor waiting for a paused node, oldest first.
    fn arriving_messages(&self) -> impl Iterator<Item = &InFlight<P::Message>> {
        self.network.in_flight.iter().filter(|flight| !self.is_delayed(flight))
    }

    /// Returns the delivery of a message, or its drop if it cannot be delivered.
    fn arrival_event(&self, flight: &InFlight<P::Message>) -> Event {
        let Envelope { id, from, to, .. } = *flight.envelope;
        if self.delivery_blocker(from, to).is_some() { Event::Drop(id) } else { Event::Deliver(id) }
    }

    /// Like [`Cluster::arrival_event`], but also drops a message that a lossy network loses.
    fn scheduled_arrival(&self, flight: &InFlight<P::Message>) -> Event {
        let id = flight.envelope.id;
        if self.network.will_lose(id) { Event::Drop(id) } else { self.arrival_event(flight) }
    }

    /// Returns the timer that expires first. Ties go to the lower node, and then to the timer that is listed first.
    fn next_timeout(&self) -> Option<Timeout> {
        let unpaused = self.nodes.iter().filter(|host| host.paused_at.is_none());
        unpaused
            .flat_map(|host| host.armed_timers().map(|(timer, due)| Timeout { due, node: host.id, timer }))
            .min_by_key(|timeout| (timeout.due, timeout.node, timeout.timer.index))
    }

    /// Returns the event in which a timer fires. If it must name another node, one is drawn at random.
    fn timeout_event(&self, Timeout { node, timer, .. }: Timeout) -> Event {
        let choices: Vec<NodeId> = self.timeout_choices(timer).iter().collect();
        let times_armed = self.host(node).timers[timer.index].times_armed;
        let drawn = schedule::draw_choice(self.config.seed, node, times_armed, choices.len());
        Event::Timeout(node, timer, drawn.and_then(|index| choices.get(index).copied()))
    }
}
