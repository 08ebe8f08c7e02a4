//! Looks for a way by playing the task's moves at random.
//!
//! A breadth-first search ends after about ten events, but a way may need two whole elections. These runs get that far,
//! because a move is often followed by all messages, or by those that it causes within one majority. The seed is fixed,
//! so the result is always the same.

use super::{MAX_DELIVERIES, Outcome, SolutionFinder, Trial, deliveries};
use crate::model::{Event, NodeId, NodeSet};
use crate::sim::Simulation;
use crate::util::rng::Rng;
use crate::util::tasks::yield_now;

/// The events of all runs together.
const MAX_EVENTS: usize = 8_000;
/// The moves of one run, without the deliveries that follow them.
const MOVES_PER_RUN: usize = 30;
const SINGLE_DELIVERY_PERCENT: usize = 5;
const SETTLING_PERCENT: usize = 10;
/// Of the other moves, those that reach a majority.
const EXCHANGE_PERCENT: usize = 65;

impl SolutionFinder<'_> {
    pub(super) async fn try_random_runs(&self, from: &dyn Simulation) -> Option<Vec<Event>> {
        let mut rng = Rng::new(0);
        let mut events_played = 0;

        while events_played < MAX_EVENTS {
            let mut trial = Trial::new(self.exercise, from);
            for _ in 0..MOVES_PER_RUN {
                self.make_random_move(&mut trial, &mut rng);
                yield_now().await;
            }

            if trial.outcome == Outcome::Solved {
                return trial.way();
            }
            events_played += trial.events.len().max(MOVES_PER_RUN);
        }
        None
    }

    fn make_random_move(&self, trial: &mut Trial<'_>, rng: &mut Rng) {
        let events = if rng.chance(SINGLE_DELIVERY_PERCENT) {
            deliveries(&*trial.sim).collect()
        } else {
            self.offered_actions(&*trial.sim)
        };

        let Some(event) = rng.pick(&events) else { return };
        let earlier = trial.sim.enabled_events();
        trial.apply(event.clone(), trial.sim.time());

        if rng.chance(SETTLING_PERCENT) {
            trial.deliver_all();
        } else if let Some(node) = event.node().filter(|_| rng.chance(EXCHANGE_PERCENT)) {
            let majority = random_majority(node, &*trial.sim, rng);
            deliver_within(majority, &earlier, trial);
        }
    }
}

fn random_majority(member: NodeId, sim: &dyn Simulation, rng: &mut Rng) -> NodeSet {
    let acceptors = sim.config().acceptors();
    let candidates = Vec::from_iter(acceptors.iter());
    let mut nodes = NodeSet::from_iter([member]);
    while !nodes.is_majority_of(acceptors)
        && let Some(node) = rng.pick(&candidates)
    {
        nodes.insert(*node);
    }
    nodes
}

/// Delivers the messages to these nodes, except those whose delivery is among the `earlier` events.
fn deliver_within(nodes: NodeSet, earlier: &[Event], trial: &mut Trial<'_>) {
    for _ in 0..MAX_DELIVERIES {
        let flights = trial.sim.messages_in_flight();
        let within = flights.iter().filter(|flight| nodes.contains(flight.message.to()));
        let mut deliveries = within.map(|flight| Event::Deliver(flight.message.id()));
        match deliveries.find(|event| !earlier.contains(event) && trial.sim.check(event).is_ok()) {
            Some(event) if trial.outcome == Outcome::Open => trial.apply(event, trial.sim.time()),
            _ => return,
        }
    }
}
