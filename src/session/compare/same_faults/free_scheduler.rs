//! Runs the twin on its own schedule, whatever is in flight in the main run.

use super::clock::Clock;
use super::ties::{apply_where, is_own};
use super::{Origin, apply};
use crate::history::History;
use crate::model::{Activity, AnyInFlight, Event, NodeId, Verb};
use crate::sim::{Refusal, Simulation};

/// Chooses the twin's events by looking only at the twin.
#[derive(Clone, Copy)]
pub(super) struct FreeScheduler {
    pub has_slow_links: bool,
}

impl FreeScheduler {
    /// The next event of the schedule. As in the lab's phases, messages arrive in the order in which they were sent, unless
    /// a link is slow. Otherwise the twin's trail would look more tangled than the main run's, whatever its protocol.
    /// They also go before a timer that is [overdue](is_overdue).
    pub fn next_event(self, twin: &dyn Simulation) -> Option<(Event, u64)> {
        let (scheduled, time) = twin.next()?;
        let keeps_order =
            !self.has_slow_links && (scheduled.message().is_some() || is_overdue(&scheduled, twin));
        Some((keeps_order.then(|| twin.oldest()).flatten().unwrap_or(scheduled), time))
    }

    /// Runs the twin ahead until a condition holds, or the clock's allowance is used up.
    pub fn run_ahead(
        self,
        twin: &mut History,
        clock: &mut Clock,
        is_done: impl Fn(&dyn Simulation) -> bool,
    ) -> Result<(), Refusal> {
        while !is_done(twin.present())
            && let Some((event, time)) = self.next_event(twin.present())
            && clock.run_ahead_to(time)
        {
            apply(twin, &event, time, Origin::Schedule)?;
        }
        Ok(())
    }

    /// Runs the twin's phase 1. It stands for an election that the main run has already won, so chance loses none of its
    /// messages.
    pub fn collect_promises(
        self,
        twin: &mut History,
        clock: &mut Clock,
        node: NodeId,
    ) -> Result<(), Refusal> {
        // Its own Prepare arrives at once, and then its own promise, which counts first like a candidate's own vote.
        for _ in 0..2 {
            apply_where(Verb::Deliver, is_own, twin, clock.now())?;
        }

        while !has_finished_asking(twin.present(), node)
            && let Some((event, time)) = self.next_event(twin.present())
            && clock.run_ahead_to(time)
        {
            let arrival = event.message().map(Event::Deliver);
            let possible = arrival.filter(|arrival| twin.present().check(arrival).is_ok());
            apply(twin, &possible.unwrap_or(event), time, Origin::Schedule)?;
        }
        Ok(())
    }
}

/// Whether an event is a timeout that has been held back. Such timers expire together, so followers would campaign before
/// the next heartbeat could reach them.
pub(super) fn is_overdue(event: &Event, cluster: &dyn Simulation) -> bool {
    let Event::Fire(node, timer, _) = event else { return false };
    cluster.node(*node).timers.iter().any(|(other, due)| other == timer && *due < cluster.time())
}

/// Whether a node leads and has received its late replies too, or else no message is in transit.
fn has_finished_asking(cluster: &dyn Simulation, node: NodeId) -> bool {
    let Some(oldest) = cluster.oldest().and_then(|arrival| arrival.message()) else { return true };
    let is_its_own = |flight: &AnyInFlight| flight.message().from() == node;
    cluster.node(node).activity() == Activity::Leads
        && cluster.flights_up_to(oldest).last().is_some_and(is_its_own)
}
