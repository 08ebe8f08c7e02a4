//! Looks for a way by playing the task's moves at random.
//!
//! A breadth-first search ends after about ten events, but a way may need two whole elections. These runs get that far,
//! because they often deliver all messages at once. The seed is fixed, so the result is always the same.

use super::{Finder, Outcome, Trial};
use crate::model::Event;
use crate::sim::Simulation;
use crate::sim::rng::Rng;
use crate::sim::tasks::pause;

/// The events of all runs together.
const MAX_EVENTS: usize = 2_500;
/// The moves of one run, without the deliveries that empty the network.
const MOVES_PER_RUN: usize = 10;
const SINGLE_DELIVERY_PERCENT: usize = 30;
const SETTLING_PERCENT: usize = 70;

impl Finder<'_> {
    pub(super) async fn try_random_runs(&self, from: &dyn Simulation) -> Option<Vec<Event>> {
        let mut rng = Rng::new(0);
        let mut events_played = 0;

        while events_played < MAX_EVENTS {
            let mut trial = Trial::new(self.exercise, from);
            for _ in 0..MOVES_PER_RUN {
                self.make_random_move(&mut trial, &mut rng);
                pause().await;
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
            trial.sim.enabled().into_iter().filter(|event| matches!(event, Event::Deliver(_))).collect()
        } else {
            self.offered_actions(&*trial.sim)
        };

        if let Some(event) = rng.pick(&events) {
            trial.apply(event.clone(), trial.sim.time());
        }
        if rng.chance(SETTLING_PERCENT) {
            trial.deliver_all();
        }
    }
}
