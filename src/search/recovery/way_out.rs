//! Looks for a run that makes progress from the present state, with the nodes and links as they are.
//!
//! The check for a dead end tries this before it searches, because a single orderly run is usually enough.

use super::run::Run;
use crate::model::{Event, Facts, NodeSet};
use crate::search::recovery;
use crate::sim::Simulation;
use crate::util::tasks;
use crate::util::text::distinct;
use std::cmp::Reverse;
use std::sync::Arc;

/// Tries a [`recovery`] in each group of connected nodes, the largest first. Returns its events up to the first state
/// that meets the goal.
pub(crate) fn recovery_to_goal(from: &dyn Simulation, goal: impl Fn(&Facts) -> bool) -> Option<Vec<Event>> {
    let facts = from.facts();
    let mut groups: Vec<NodeSet> = distinct(facts.config.node_ids().map(|node| facts.connected_to(node)));
    groups.sort_by_key(|group| Reverse(group.len()));

    for group in groups {
        let mut events = recovery_events(from, group);
        if let Some(count) = events_until_goal(from, &events, &goal) {
            events.truncate(count);
            return Some(events);
        }
    }
    None
}

/// Plays a recovery in a sandbox, and returns its events.
fn recovery_events(from: &dyn Simulation, group: NodeSet) -> Vec<Event> {
    let mut run = Run::new(from, &Arc::default());
    tasks::block_on(recovery::recover(&mut run, group));
    run.events
}

/// Replays events on an ordinary cluster, and counts how many it takes to meet the goal.
fn events_until_goal(
    from: &dyn Simulation,
    events: &[Event],
    goal: impl Fn(&Facts) -> bool,
) -> Option<usize> {
    let mut sim = from.fork();
    for (index, event) in events.iter().enumerate() {
        sim.apply(event, from.time()).ok()?;
        if goal(&sim.facts()) {
            return Some(index + 1);
        }
    }
    None
}
