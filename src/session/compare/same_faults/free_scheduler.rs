//! Runs the twin on its own schedule, whatever is in flight in the main run.

use super::apply;
use super::clock::TwinClock;
use crate::model::{AnyInFlight, Event};
use crate::session::ChosenBy;
use crate::session::phase::{arrival_of, in_transit, is_slowed};
use crate::sim::history::History;
use crate::sim::{Refusal, Simulation};

/// Chooses the twin's events by looking only at the twin.
#[derive(Clone, Copy)]
pub(super) struct FreeScheduler {
    pub has_slow_links: bool,
}

impl FreeScheduler {
    /// The next event of the schedule. As in the lab's phases, messages arrive in the order in which they were sent,
    /// unless a link is slow. Otherwise the twin's trail would look more tangled than the main run's, whatever its
    /// protocol. They also go before a timer that is [overdue](is_overdue).
    pub fn next_event(self, twin: &dyn Simulation) -> Option<(Event, u64)> {
        let (scheduled, time) = twin.next_event()?;
        let keeps_order =
            !self.has_slow_links && (scheduled.message().is_some() || is_overdue(&scheduled, twin));
        Some((keeps_order.then(|| twin.oldest_message_event()).flatten().unwrap_or(scheduled), time))
    }

    /// Lets all messages arrive without any time passing, except those on slow links.
    pub fn deliver_all(self, twin: &mut History, time: u64) -> Result<(), Refusal> {
        while let Some(arrival) = self.oldest_fast_arrival(twin.cluster()) {
            apply(twin, &arrival, time, ChosenBy::Scheduler)?;
        }
        Ok(())
    }

    fn oldest_fast_arrival(self, twin: &dyn Simulation) -> Option<Event> {
        if !self.has_slow_links {
            return twin.oldest_message_event();
        }
        let facts = twin.facts();
        let is_fast = |flight: &&AnyInFlight| !is_slowed(flight, &facts);
        in_transit(&facts).find(is_fast).map(|flight| arrival_of(&*flight.message, twin, &facts))
    }

    /// Runs the twin ahead until a condition holds, or the clock's allowance is used up.
    pub fn run_ahead(
        self,
        twin: &mut History,
        clock: &mut TwinClock,
        is_done: impl Fn(&dyn Simulation) -> bool,
    ) -> Result<(), Refusal> {
        while !is_done(twin.cluster())
            && let Some((event, time)) = self.next_event(twin.cluster())
            && clock.run_ahead_to(time)
        {
            apply(twin, &event, time, ChosenBy::Scheduler)?;
        }
        Ok(())
    }
}

/// Whether an event is a timeout that has been held back. Such timers expire together, so followers would campaign before
/// the next heartbeat could reach them.
pub(super) fn is_overdue(event: &Event, cluster: &dyn Simulation) -> bool {
    let Event::Timeout(node, timer, _) = event else { return false };
    cluster.node(*node).timers.iter().any(|(other, due)| other == timer && *due < cluster.time())
}
