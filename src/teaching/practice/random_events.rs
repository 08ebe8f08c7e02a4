//! The random choices in a run: its cluster, and each next event. Nodes crash, and messages are late, duplicated or
//! lost.

use super::questions::{ClusterKind, NO_OPTION, RUN_FORMAT};
use super::rng::{Rng, pick_weighted, random_expendable_node};
use crate::catalog::{Setup, protocol};
use crate::model::{AnyInFlight, Diagnostic, Event, MessageId, NodeId};
use crate::sim::Simulation;

/// The number of events in a run. In longer ones, terms and logs would be hard to read.
pub(super) const EVENTS_PER_RUN: usize = 60;

#[derive(Clone, Copy)]
enum EventKind {
    Request,
    Timeout,
    Drop,
    Duplicate,
    Crash,
    Restart,
    Deliver,
}

/// How many of 40 events are of each kind, on average.
const EVENT_WEIGHTS: [(EventKind, usize); 7] = [
    (EventKind::Request, 5),
    (EventKind::Timeout, 2),
    (EventKind::Drop, 3),
    (EventKind::Duplicate, 1),
    (EventKind::Crash, 1),
    (EventKind::Restart, 2),
    (EventKind::Deliver, 26),
];

/// A cluster with a random size, option and initial disks.
pub(super) fn random_setup(kind: &ClusterKind, rng: &mut Rng, seed: u64) -> Result<Setup, Diagnostic> {
    let mut setup = Setup::new(protocol(kind.protocol)?);
    setup.config.nodes = rng.pick(kind.cluster_sizes).copied().unwrap_or(3);
    setup.config.seed = seed;
    setup.config.format = RUN_FORMAT;
    if let Some(option) = rng.pick(kind.options)
        && *option != NO_OPTION
    {
        setup.set("option", option)?;
    }
    setup.given_state = (kind.initial_disks)(rng, setup.config.nodes);
    Ok(setup)
}

/// A random next event, which is usually a delivery.
pub(super) fn random_event(
    rng: &mut Rng,
    kind: &ClusterKind,
    sim: &dyn Simulation,
    flights: &[AnyInFlight],
) -> Option<Event> {
    let event = match pick_weighted(rng, &EVENT_WEIGHTS) {
        EventKind::Request => (kind.random_request)(rng, sim),
        EventKind::Timeout => random_timeout(rng, sim),
        EventKind::Drop => random_message(rng, flights).map(Event::Drop),
        EventKind::Duplicate => random_message(rng, flights).map(Event::Duplicate),
        EventKind::Crash => random_expendable_node(rng, sim).map(Event::Crash),
        EventKind::Restart => first_node_down(sim).map(Event::Restart),
        EventKind::Deliver => random_message(rng, flights).map(Event::Deliver),
    };
    event.or_else(|| request_or_timeout(rng, kind, sim))
}

/// Keeps a run going when the chosen kind of event is impossible. If both a request and a timeout are possible, they
/// are equally likely.
fn request_or_timeout(rng: &mut Rng, kind: &ClusterKind, sim: &dyn Simulation) -> Option<Event> {
    if let Some(request) = (kind.random_request)(rng, sim)
        && rng.below(2) == 0
    {
        return Some(request);
    }
    random_timeout(rng, sim).or_else(|| (kind.random_request)(rng, sim))
}

/// The oldest message in flight, or one time in three any of them.
fn random_message(rng: &mut Rng, flights: &[AnyInFlight]) -> Option<MessageId> {
    let index = if rng.below(3) == 0 { rng.below(flights.len().max(1)) } else { 0 };
    flights.get(index).map(|flight| flight.message.id())
}

/// Fires any armed timer of a running node.
fn random_timeout(rng: &mut Rng, sim: &dyn Simulation) -> Option<Event> {
    let mut timeouts = Vec::new();
    for node in sim.config().node_ids().map(|node| sim.node(node)).filter(|node| node.up) {
        timeouts.extend(node.timers.iter().map(|(timer, _)| Event::Timeout(node.id, timer, None)));
    }
    rng.pick(&timeouts).cloned()
}

pub(super) fn first_node_down(sim: &dyn Simulation) -> Option<NodeId> {
    sim.config().node_ids().find(|node| !sim.node(*node).up)
}
