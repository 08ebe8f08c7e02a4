//! Looks for a way by applying the author's idea again, after its first chance has passed.
//!
//! A second attempt may need a *prelude*, such as a new heartbeat or election, and other nodes may have to play the
//! parts. It ignores the messages that the first attempt has left in flight. Such a way is usually too long for a
//! search.

use super::{Outcome, SolutionFinder, Trial};
use crate::model::{AnyInFlight, Event, MessageId, NodeId};
use crate::sim::Simulation;
use crate::sim::network::Route;
use crate::sim::script::ScriptCommand;
use crate::teaching::lesson::solver::moves::request_value;
use crate::util::tasks::yield_now;

/// The events of all attempts together.
const MAX_EVENTS: usize = 2_500;
/// Two exchanges of a request and a reply.
const MAX_PRELUDE_PHASES: usize = 4;

/// An event of the author's solution, in a form that fits other runs.
enum PlannedMove {
    /// Delivers the message on this route that has `newer` others behind it.
    Deliver {
        route: Route,
        newer: usize,
    },
    Act(Event),
}

impl SolutionFinder<'_> {
    pub(super) async fn try_second_attempts(&self, from: &dyn Simulation) -> Option<Vec<Event>> {
        let plan = self.plan();
        let casts = casts(&Vec::from_iter(from.config().node_ids()));
        let mut events_played = 0;

        // The learner may have played the beginning of the plan with other nodes.
        let continuations = entry_points(&plan).map(|first| (Vec::new(), &plan[first..]));
        let preludes = [self.preludes(from), self.preludes_without_one_node(from)].concat();
        let repetitions = preludes.into_iter().map(|prelude| (prelude, &plan[..]));
        let attempts: Vec<_> = continuations.chain(repetitions).collect();

        for (prelude, moves) in attempts {
            let prepared = Trial::new(self.exercise, from).play(&prelude).await;
            match prepared.outcome {
                Outcome::Solved => return prepared.way(),
                Outcome::Spoiled => continue,
                Outcome::Open => {}
            }

            for cast in &casts {
                let attempt = self.attempt(moves, cast, &*prepared.sim).await;
                if attempt.outcome == Outcome::Solved {
                    return Some([prepared.events.clone(), attempt.events].concat());
                }

                events_played += attempt.events.len();
                if events_played > MAX_EVENTS {
                    return None;
                }
            }
        }
        None
    }

    /// The author's solution, without its drops.
    fn plan(&self) -> Vec<PlannedMove> {
        let mut sim = self.exercise.start.fork();
        let mut plan = Vec::new();
        for event in &self.exercise.solution {
            match event {
                Event::Deliver(id) => plan.extend(planned_delivery(*id, &sim.messages_in_flight())),
                _ if event.message().is_some() => {}
                _ => plan.push(PlannedMove::Act(event.clone())),
            }
            if sim.apply(event, sim.time()).is_err() {
                break;
            }
        }
        plan
    }

    /// Nothing, or one action. All messages may arrive before it, and after it.
    fn preludes(&self, from: &dyn Simulation) -> Vec<Vec<ScriptCommand>> {
        let settle = [ScriptCommand::Settle];
        let mut settled = Trial::new(self.exercise, from);
        settled.deliver_all();

        let mut starts = vec![(&[][..], from)];
        if !settled.events.is_empty() {
            starts.push((&settle, &*settled.sim));
        }

        let mut preludes: Vec<_> = starts.iter().map(|(before, _)| before.to_vec()).collect();
        for (before, sim) in starts {
            for action in self.offered_actions(sim).into_iter().filter(|action| action.message().is_none()) {
                let action = [ScriptCommand::Event(action)];
                preludes.push([before, &action].concat());
                preludes.push([before, &action, &settle].concat());
            }
        }
        preludes
    }

    /// The round that is under way continues without one node, and stops after any of its phases.
    fn preludes_without_one_node(&self, from: &dyn Simulation) -> Vec<Vec<ScriptCommand>> {
        let mut preludes = Vec::new();
        for left_out in from.config().node_ids() {
            let mut trial = Trial::new(self.exercise, from);
            for _ in 0..MAX_PRELUDE_PHASES {
                let events_before = trial.events.len();
                deliver_phase_without(left_out, &mut trial);
                if trial.events.len() == events_before {
                    break;
                }
                preludes.push(self.to_script(from, &trial.events));
            }
        }
        preludes
    }

    /// Plays the plan with `cast[i]` in place of the node with the index `i`, and skips the moves that are impossible.
    async fn attempt(&self, plan: &[PlannedMove], cast: &[NodeId], from: &dyn Simulation) -> Trial<'_> {
        let mut trial = Trial::new(self.exercise, from);
        for planned in plan {
            if let Some(event) = self.event_for(planned, cast, &*trial.sim) {
                trial.apply(event, trial.sim.time());
            }
            yield_now().await;
        }
        trial
    }

    fn event_for(&self, planned: &PlannedMove, cast: &[NodeId], sim: &dyn Simulation) -> Option<Event> {
        let actor = |node: &NodeId| cast[node.index()];
        Some(match planned {
            PlannedMove::Deliver { route, newer } => {
                let route = Route { from: actor(&route.from), to: actor(&route.to), ..*route };
                let messages = route.messages(&sim.messages_in_flight());
                Event::Deliver(*messages.get(*newer).or(messages.last())?)
            }
            PlannedMove::Act(Event::Crash(node)) => Event::Crash(actor(node)),
            PlannedMove::Act(Event::Restart(node)) => Event::Restart(actor(node)),
            PlannedMove::Act(Event::Timeout(node, timer, choice)) => {
                Event::Timeout(actor(node), timer, *choice)
            }
            PlannedMove::Act(Event::Request(node, _)) => Event::Request(
                actor(node),
                request_value(&self.exercise.lesson, self.exercise.task(), actor(node)),
            ),
            PlannedMove::Act(other) => other.clone(),
        })
    }
}

/// Delivers the messages that are in flight now, except those to one node.
fn deliver_phase_without(left_out: NodeId, trial: &mut Trial<'_>) {
    for flight in trial.sim.messages_in_flight() {
        if flight.message.to() != left_out {
            trial.apply(Event::Deliver(flight.message.id()), trial.sim.time());
        }
    }
}

/// The indexes at which the rest of a plan may begin: at each action after the first move, and after each action.
fn entry_points(plan: &[PlannedMove]) -> impl Iterator<Item = usize> {
    let is_action = |index: usize| matches!(plan[index], PlannedMove::Act(_));
    (1..plan.len()).filter(move |index| is_action(*index) || is_action(index - 1))
}

fn planned_delivery(id: MessageId, flights: &[AnyInFlight]) -> Option<PlannedMove> {
    let flight = flights.iter().find(|flight| flight.message.id() == id)?;
    let route = Route::of(&*flight.message);
    let newer = route.messages(flights).iter().position(|other| *other == id)?;
    Some(PlannedMove::Deliver { route, newer })
}

/// The nodes in each rotation, and with each pair swapped. For three nodes, that is every order.
fn casts(nodes: &[NodeId]) -> Vec<Vec<NodeId>> {
    let mut casts = Vec::new();
    for first in 0..nodes.len() {
        casts.push([&nodes[first..], &nodes[..first]].concat());
        for second in 0..first {
            let mut swapped = nodes.to_vec();
            swapped.swap(first, second);
            casts.push(swapped);
        }
    }
    casts
}
