//! Turns a failing run of a sandbox into one that an ordinary cluster can replay, and checks that it does.
//!
//! In a sandbox, any message that was ever sent can arrive any number of times, and a lost message simply never arrives.
//! An ordinary cluster needs an event for each duplicate and each loss.
//!
//! A *variant* is the cluster in which the run was generated. A stuck run ends with an *outage*, which loses all
//! messages in flight, and a failed [`recovery`], in which the cluster gets every chance to complete a request.

use super::Shared;
use super::plan::Variant;
use crate::catalog::Setup;
use crate::model::{Event, NodeSet, UiText};
use crate::search::recovery::failure::Failure;
use crate::search::recovery::run::Run;
use crate::search::recovery::{self, Outcome};
use crate::sim::Simulation;

/// A run that shows a failure.
#[derive(Clone, Debug)]
pub(crate) struct FailingRun {
    /// The cluster of the run. It may have another size than the one that was asked about, and an option without which
    /// an injected bug has no effect.
    pub setup: Setup,
    /// The events, which all happen at time 0.
    pub events: Vec<Event>,
    pub failure: Failure,
    /// Whether the protocol fails in this way without the injected bugs and the external server.
    pub fails_without_change: bool,
}

/// The finding for a run whose last event violates a guarantee.
pub fn of_violation(shared: &Shared, variant: &Variant, run: &Run) -> Option<FailingRun> {
    let failure = run.violation.clone()?;
    confirm(shared, variant, run, with_duplicates(&run.events), failure)
}

/// The finding for a run after which a recovery is stuck. Its events include those of the recovery.
pub async fn of_stuck_run(shared: &Shared, variant: &Variant, mut run: Run) -> Option<FailingRun> {
    let up = run.up_nodes();
    let down = run.node_ids().iter().filter(|node| !up.contains(*node)).collect();

    // The outage loses all messages in flight.
    let mut events = with_duplicates(&run.events);
    events.extend(drops_of_undelivered(&run, up));
    let events_before_recovery = events.len();

    let recovery_start = run.events.len();
    let outcome = recovery::recover_after_outage(&mut run).await;
    let Outcome::Stuck(reason) = outcome else { return None };
    events.extend_from_slice(&run.events[recovery_start..]);

    confirm(shared, variant, &run, events, Failure::Stuck { reason, down, events_before_recovery })
}

/// The events that drop all messages which have not arrived. Those to a node that is not `up` are lost anyway.
fn drops_of_undelivered(run: &Run, up: NodeSet) -> Vec<Event> {
    let mut drops = Vec::new();
    for message in &run.messages {
        if up.contains(message.to) && !run.events.contains(&Event::Deliver(message.id)) {
            drops.push(Event::Drop(message.id));
        }
    }
    drops
}

/// Duplicates a message before each of its deliveries except the last.
fn with_duplicates(events: &[Event]) -> Vec<Event> {
    let mut extended = Vec::new();
    for (index, event) in events.iter().enumerate() {
        let later_events = &events[index + 1..];
        if let Event::Deliver(id) = event
            && later_events.contains(event)
        {
            extended.push(Event::Duplicate(*id));
        }
        extended.push(event.clone());
    }
    extended
}

/// Makes a finding of these events, if they lead an ordinary cluster to the same state as the `run`.
///
/// The replay asks an external server again. If the result differs, the server's responses do not depend on its input
/// alone, and the search ends with an error.
fn confirm(
    shared: &Shared,
    variant: &Variant,
    run: &Run,
    events: Vec<Event>,
    failure: Failure,
) -> Option<FailingRun> {
    let setup = &variant.setup;
    let mut sim = setup.start().ok()?;
    let replayed = replay(&mut *sim, &events);

    if replayed.is_err() || !has_same_result(&*sim, run) {
        let server_error = setup.program.as_ref().and_then(|program| program.first_error());
        let error = server_error.unwrap_or_else(|| "what-if.not-repeatable".into());
        shared.context.server_error.get_or_init(|| error);
        return None;
    }
    Some(FailingRun { setup: setup.clone(), events, failure, fails_without_change: false })
}

/// Applies events at time 0. Fails at the first one that is impossible.
fn replay(sim: &mut dyn Simulation, events: &[Event]) -> Result<(), UiText> {
    for event in events {
        sim.apply(event, 0)?;
    }
    Ok(())
}

/// Whether a cluster has the same nodes as the end of a run, and as many violations.
fn has_same_result(sim: &dyn Simulation, run: &Run) -> bool {
    let has_same_nodes = run.nodes.iter().all(|node| node.has_same_state(&sim.node(node.id)));
    has_same_nodes && sim.safety().violations.len() == run.sim.safety().violations.len()
}
