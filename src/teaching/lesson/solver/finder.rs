//! Looks for a *way* from one state of an exercise: a list of events after which all its conditions hold.
//!
//! Most detours are harmless, so the rest of a known solution is tried first. It is played leniently: a command that is
//! impossible now is skipped. If that fails, the model checker searches within bounds. It finds only short ways, so
//! [`second_attempts`] and [`random_runs`] look for long ones. The limits count events and states, not time, so the result
//! is the same on every machine.

use super::Exercise;
use super::goal::SOLVED;
use super::moves::{MoveKinds, heals_nothing, is_searched, request_value, verb_of_event};
use crate::model::Event;
use crate::search::{Bounds, SearchEnd, SearchGoal};
use crate::sim::Simulation;
use crate::sim::history::Moment;
use crate::sim::script::resolve::{command_of, event_of};
use crate::sim::script::{MessageAction, ScriptCommand};
use crate::util::tasks::yield_now;
use std::sync::Arc;

mod random_runs;
mod recovery;
mod second_attempts;

/// The number of commands that trying the known solutions may take, and that shortening a way may take.
const MAX_COMMANDS: usize = 4_000;
/// The number of deliveries after which a cluster is assumed never to settle.
const MAX_DELIVERIES: usize = 200;
/// The searches for a way, in the order in which they are tried.
const STAGES: [Stage; 2] = [Stage { timeouts: 1, states: 20_000 }, Stage { timeouts: 3, states: 20_000 }];
/// The maximum number of states in a search for a proof that there is no way.
const MAX_PROOF_STATES: u64 = 60_000;
/// The states to expand between two pauses.
const STATES_PER_SLICE: u64 = 50;
const THREADS: usize = 1;

/// The limits of one search: how often each node may time out, and how many states are explored.
struct Stage {
    timeouts: u64,
    states: u64,
}

#[derive(Debug, PartialEq)]
pub(super) enum Finding {
    /// The events that lead from the state to the goal.
    Way(Vec<Event>),
    /// No run of the task's moves reaches the goal.
    Impossible,
    /// The search found no way, but did not cover every run.
    Inconclusive,
}

/// Looks for ways in one exercise.
pub(super) struct SolutionFinder<'a> {
    exercise: &'a Arc<Exercise>,
    moves: MoveKinds,
    /// A run that solves the exercise.
    known_solution: &'a [Event],
}

/// A run that is being tried.
struct Trial<'a> {
    exercise: &'a Exercise,
    sim: Box<dyn Simulation>,
    events: Vec<Event>,
    outcome: Outcome,
}

#[derive(Clone, Copy, PartialEq)]
enum Outcome {
    Open,
    Solved,
    /// The `avoid` condition has held.
    Spoiled,
}

impl<'a> Trial<'a> {
    fn new(exercise: &'a Exercise, from: &dyn Simulation) -> Trial<'a> {
        Trial { exercise, sim: from.fork(), events: Vec::new(), outcome: Outcome::Open }
    }

    /// Applies an event if it is possible and the outcome is still open.
    fn apply(&mut self, event: Event, time: u64) {
        if self.outcome != Outcome::Open || self.sim.apply(&event, time).is_err() {
            return;
        }
        self.events.push(event);

        let facts = self.sim.facts();
        if self.exercise.task().is_spoiled_in(&facts) {
            self.outcome = Outcome::Spoiled;
        } else if self.exercise.task().is_solved_in(&facts) {
            self.outcome = Outcome::Solved;
        }
    }

    /// Plays a script until the outcome is decided, and skips the commands that are impossible or heal nothing.
    async fn play(mut self, script: &[ScriptCommand]) -> Trial<'a> {
        for command in script {
            if self.outcome != Outcome::Open {
                break;
            }
            if matches!(command, ScriptCommand::Settle) {
                self.deliver_all();
            } else if let Some(Ok(event)) = event_of(command, &*self.sim)
                && !heals_nothing(&event, &*self.sim)
            {
                self.apply(event, self.sim.time());
            }
            yield_now().await;
        }
        self
    }

    /// Unlike `settle`, this leaves a message in flight if it cannot arrive.
    fn deliver_all(&mut self) {
        for _ in 0..MAX_DELIVERIES {
            let oldest = deliveries(&*self.sim).next();
            match oldest {
                Some(event) if self.outcome == Outcome::Open => self.apply(event, self.sim.time()),
                _ => return,
            }
        }
    }

    /// The events of the run, if it has solved the exercise.
    fn way(self) -> Option<Vec<Event>> {
        if self.outcome == Outcome::Solved { Some(self.events) } else { None }
    }
}

impl<'a> SolutionFinder<'a> {
    pub fn new(exercise: &'a Arc<Exercise>, known_solution: &'a [Event]) -> SolutionFinder<'a> {
        SolutionFinder { exercise, moves: MoveKinds::of(exercise), known_solution }
    }

    /// Looks for a way from the state after the learner's moves.
    pub async fn find(&self, path: &[Moment]) -> Finding {
        let attempt = self.replay(path);
        if attempt.outcome == Outcome::Spoiled {
            return Finding::Impossible;
        }

        let from = &*attempt.sim;
        if let Some(event) = self.winning_move(from) {
            return Finding::Way(vec![event]);
        }

        let finding = match self.continue_solution(from, &attempt.events).await {
            Some(way) => Finding::Way(way),
            None => self.rejoin_or_search(from).await,
        };
        let way = match finding {
            Finding::Way(way) => self.without_outdated(from, self.shortened(from, way).await).await,
            no_way => match self.recover(from).await {
                Some(way) => way,
                None => return no_way,
            },
        };
        Finding::Way(self.after_healing(from, &way).await.unwrap_or(way))
    }

    /// One of the task's moves that wins at once. A known solution may take a detour.
    fn winning_move(&self, from: &dyn Simulation) -> Option<Event> {
        let moves = self.offered_actions(from).into_iter().chain(deliveries(from));
        let mut available = moves.filter(|event| self.is_available(event));
        available.find(|event| self.outcome_after(event, from) == Outcome::Solved)
    }

    /// Where the exercise stands after one event.
    fn outcome_after(&self, event: &Event, from: &dyn Simulation) -> Outcome {
        let mut trial = Trial::new(self.exercise, from);
        trial.apply(event.clone(), from.time());
        trial.outcome
    }

    /// The key that partitions the network heals it while a link is cut. So a way that begins with another partition
    /// heals first, if it still wins then.
    async fn after_healing(&self, from: &dyn Simulation, way: &[Event]) -> Option<Vec<Event>> {
        let heal = Event::Heal(None);
        let is_cut = from.facts().has_cuts();
        if !is_cut || !matches!(way.first(), Some(Event::Partition(_))) || !self.is_available(&heal) {
            return None;
        }
        self.try_script(from, &self.to_script(from, &[&[heal], way].concat())).await
    }

    /// Like [`SolutionFinder::find`], but a way with other moves does not count.
    pub async fn find_with_offered_moves(&self, path: &[Moment]) -> Finding {
        let attempt = self.replay(path);
        if attempt.outcome == Outcome::Spoiled {
            return Finding::Impossible;
        }

        let from = &*attempt.sim;
        if let Some(way) = self.try_suffixes(from).await.filter(|way| self.uses_only_offered_moves(way)) {
            return Finding::Way(way);
        }
        match self.search(from).await {
            Finding::Way(way) => Finding::Way(way),
            no_way => self.repair(from).await.map_or(no_way, Finding::Way),
        }
    }

    /// Whether a way has only the task's moves, and those that repair a crash or a cut.
    pub fn uses_only_offered_moves(&self, way: &[Event]) -> bool {
        way.iter().all(|event| match event {
            Event::Restart(_) | Event::Heal(_) | Event::Drop(_) => true,
            _ => verb_of_event(event).is_none_or(|verb| self.moves.has_verb(verb)),
        })
    }

    /// The task's moves in a state, other than deliveries and requests that would be rejected.
    fn offered_actions(&self, sim: &dyn Simulation) -> Vec<Event> {
        let mut events = sim.enabled_events();
        if self.needs_drops() {
            events.retain(|event| !matches!(event, Event::Drop(_)));
            events.extend(sim.messages_in_flight().iter().map(|flight| Event::Drop(flight.message.id())));
        }
        for node in sim.config().node_ids().filter(|node| !(sim.profile().refuses_requests)(&sim.node(*node)))
        {
            events
                .push(Event::Request(node, request_value(&self.exercise.lesson, self.exercise.task(), node)));
        }
        events.retain(|event| verb_of_event(event).is_some_and(|verb| self.moves.has_verb(verb)));

        // The author's bug may no longer work where another one does.
        if self.moves.has_verb("break") && sim.facts().injected_bugs.is_empty() {
            events.extend(sim.profile().bugs().map(Event::InjectBug));
        }
        events
    }

    /// Whether the author's solution, or its end, still wins after the learner's moves.
    pub async fn author_solution_still_wins(&self, path: &[Moment]) -> bool {
        let solution = self.to_script(&*self.exercise.start, &self.exercise.solution);
        let scripts = vec![with_settling(&solution), solution];
        self.try_suffixes_of(scripts, &*self.replay(path).sim).await.is_some()
    }

    fn replay(&self, path: &[Moment]) -> Trial<'a> {
        let mut attempt = Trial::new(self.exercise, &*self.exercise.start);
        for moment in path {
            attempt.apply(moment.event.clone(), moment.time);
        }
        attempt
    }

    /// If the learner has followed the known solution so far, tries the rest of it.
    async fn continue_solution(&self, from: &dyn Simulation, moves: &[Event]) -> Option<Vec<Event>> {
        let rest = self.known_solution.strip_prefix(moves)?;
        self.try_script(from, &self.to_script(from, rest)).await
    }

    /// The learner may have taken a detour that rejoins a solution somewhere. If that needs a move which the task does
    /// not offer, a way that the search finds is preferred.
    async fn rejoin_or_search(&self, from: &dyn Simulation) -> Finding {
        match self.try_suffixes(from).await {
            Some(way) if self.uses_only_offered_moves(&way) => Finding::Way(way),
            with_other_moves => match self.search(from).await {
                Finding::Way(way) => Finding::Way(way),
                no_way => with_other_moves.map_or(no_way, Finding::Way),
            },
        }
    }

    /// Tries every suffix of each known solution, from the shortest, and delivers all messages after it. A known solution
    /// includes the learner's own moves, so one that the task does not offer wins only if nothing else does.
    async fn try_suffixes(&self, from: &dyn Simulation) -> Option<Vec<Event>> {
        let start = &*self.exercise.start;
        let solution = self.to_script(start, &self.exercise.solution);
        // The first attempt at an election may only catch up with the term.
        let twice = [with_settling(&solution), with_settling(&solution)].concat();

        let known = self.to_script(start, self.known_solution);
        let scripts = if known == solution { vec![known, twice] } else { vec![known, twice, solution] };
        self.try_suffixes_of(scripts, from).await
    }

    async fn try_suffixes_of(
        &self,
        mut scripts: Vec<Vec<ScriptCommand>>,
        from: &dyn Simulation,
    ) -> Option<Vec<Event>> {
        let mut commands_played = 0;
        let mut with_other_moves = None;
        for script in &mut scripts {
            script.push(ScriptCommand::Settle);
            for first in (0..script.len()).rev() {
                commands_played += script.len() - first;
                if commands_played > MAX_COMMANDS {
                    return with_other_moves;
                }

                let Some(way) = self.try_script(from, &script[first..]).await else { continue };
                if self.uses_only_offered_moves(&way) {
                    return Some(way);
                }
                // The longer suffixes have that move too.
                with_other_moves.get_or_insert(way);
                break;
            }
        }
        with_other_moves
    }

    /// Searches all runs if they are finitely many, and otherwise a part of them.
    async fn search(&self, from: &dyn Simulation) -> Finding {
        let finding = self.search_all_runs(from).await;
        if finding != Finding::Inconclusive {
            return finding;
        }
        if let Some(way) = self.try_second_attempts(from).await {
            return Finding::Way(way);
        }
        if let Some(way) = self.try_random_runs(from).await {
            return Finding::Way(way);
        }
        if let Some(way) = self.search_in_stages(from).await {
            return Finding::Way(way);
        }
        self.search_after_opening(from).await.map_or(Finding::Inconclusive, Finding::Way)
    }

    /// The only search that can prove that the task's moves have no way.
    async fn search_all_runs(&self, from: &dyn Simulation) -> Finding {
        let nodes_stay_down = self.moves.are_all_known_to_checker() && !self.moves.has_verb("restart");
        if nodes_stay_down && self.exercise.needs_restart(&from.facts()) {
            return Finding::Impossible;
        }

        match self.proof_bounds() {
            Some(bounds) => self.explore(from, bounds, MAX_PROOF_STATES).await,
            None => Finding::Inconclusive,
        }
    }

    /// The model checker cannot make moves such as a partition. So this plays the author's solution up to the last such
    /// move, and searches from there.
    async fn search_after_opening(&self, from: &dyn Simulation) -> Option<Vec<Event>> {
        let solution = &self.exercise.solution;
        let last_unsearched = solution.iter().rposition(|event| !is_searched(event))?;
        let opening = self.to_script(&*self.exercise.start, &solution[..=last_unsearched]);

        let trial = Trial::new(self.exercise, from).play(&opening).await;
        if trial.outcome != Outcome::Open || trial.events.is_empty() {
            return trial.way();
        }
        let rest = self.search_in_stages(&*trial.sim).await?;
        Some([trial.events, rest].concat())
    }

    /// The bounds within which finding nothing proves that there is no way.
    fn proof_bounds(&self) -> Option<Bounds> {
        // These bounds have no drops.
        if self.needs_drops() { None } else { self.moves.exhaustive_bounds() }
    }

    /// Whether the task offers drops, and its conditions can tell a dropped message from one that is never delivered.
    fn needs_drops(&self) -> bool {
        let reads = self.exercise.dependencies();
        let sees_drops = reads.messages
            || reads.step_and_message_counts
            || reads.last_rules
            || self.exercise.reads_clients();
        self.moves.has_verb("drop") && sees_drops
    }

    async fn search_in_stages(&self, from: &dyn Simulation) -> Option<Vec<Event>> {
        for stage in STAGES {
            let bounds = self.moves.bounds(stage.timeouts);
            if let Finding::Way(way) = self.explore(from, bounds, stage.states).await {
                return Some(way);
            }
            // The stages differ only in their timeouts.
            if !self.moves.has_verb("fire") {
                break;
            }
        }
        None
    }

    /// One search. Its `Impossible` holds only within the bounds.
    async fn explore(&self, from: &dyn Simulation, bounds: Bounds, states: u64) -> Finding {
        let mut search =
            from.explore(&Bounds { states: Some(states), ..bounds }, self.exercise.clone(), THREADS);
        let end = loop {
            match search.advance(STATES_PER_SLICE).map(|progress| progress.end) {
                Ok(Some(end)) => break end,
                Ok(None) => yield_now().await,
                Err(_) => return Finding::Inconclusive,
            }
        };
        if end == SearchEnd::Exhausted {
            return Finding::Impossible;
        }

        let events = search.run_to_condition(SOLVED).unwrap_or_default();
        self.try_script(from, &self.to_script(from, &events))
            .await
            .map_or(Finding::Inconclusive, Finding::Way)
    }

    /// Leaves out the events that a way does not need, so that a hint never names one.
    async fn shortened(&self, from: &dyn Simulation, mut way: Vec<Event>) -> Vec<Event> {
        let mut commands_played = 0;

        // Try the way without each of its events in turn, from the last.
        let mut index = way.len();
        while index > 0 && commands_played < MAX_COMMANDS {
            index -= 1;
            let mut script = self.to_script(from, &way);
            // The way may have become shorter by several events at once.
            if index >= script.len() {
                continue;
            }

            script.remove(index);
            commands_played += script.len();
            if let Some(shorter) = self.try_script(from, &script).await {
                way = shorter;
            }
        }
        way
    }

    /// Leaves each [outdated](first_outdated) message in flight, if the way still wins then.
    async fn without_outdated(&self, from: &dyn Simulation, mut way: Vec<Event>) -> Vec<Event> {
        let mut commands_played = 0;
        let mut first = 0;
        while commands_played < MAX_COMMANDS
            && let Some(index) = first_outdated(from, &way, first)
        {
            commands_played += 2 * way.len();
            first = index;
            match self.try_leaving_in_flight(from, &way, index).await {
                Some(shorter) => way = shorter,
                None => first += 1,
            }
        }
        way
    }

    /// Tries a way without one delivery. A later command for that route would deliver the message after all, so a first
    /// trial drops it.
    async fn try_leaving_in_flight(
        &self,
        from: &dyn Simulation,
        way: &[Event],
        index: usize,
    ) -> Option<Vec<Event>> {
        let mut script = self.to_script(from, way);
        let ScriptCommand::Message(verb @ MessageAction::Deliver, _) = script.get_mut(index)? else {
            return None;
        };
        *verb = MessageAction::Drop;

        let mut events = self.try_script(from, &script).await?;
        if !matches!(events.get(index), Some(Event::Drop(_))) {
            return None;
        }
        events.remove(index);
        self.try_script(from, &self.to_script(from, &events)).await
    }

    /// The events of a script up to the goal, or `None` if it does not reach the goal.
    async fn try_script(&self, from: &dyn Simulation, script: &[ScriptCommand]) -> Option<Vec<Event>> {
        Trial::new(self.exercise, from).play(script).await.way()
    }

    /// Events as commands without message numbers, which also apply to other runs. Drops are left out unless they are
    /// among the task's moves.
    fn to_script(&self, from: &dyn Simulation, events: &[Event]) -> Vec<ScriptCommand> {
        let mut sim = from.fork();
        let mut script = Vec::new();
        for event in events {
            if matches!(event, Event::Drop(_)) && !self.moves.has_verb("drop") {
                continue;
            }
            script.push(match event.message_action() {
                Some(_) => command_of(event, &*sim),
                None => ScriptCommand::Event(event.clone()),
            });
            if sim.apply(event, sim.time()).is_err() {
                break;
            }
        }
        script
    }
}

/// The deliveries that are possible, the oldest first.
fn deliveries(sim: &dyn Simulation) -> impl Iterator<Item = Event> + use<> {
    sim.enabled_events().into_iter().filter(|event| matches!(event, Event::Deliver(_)))
}

/// The first delivery from this index on that is followed by one of a higher term or ballot, of the same type and route.
fn first_outdated(from: &dyn Simulation, way: &[Event], first: usize) -> Option<usize> {
    let mut sim = from.fork();
    let mut deliveries = Vec::new();
    for (index, event) in way.iter().enumerate() {
        let step = sim.apply(event, sim.time()).ok()?;
        if let Some(message) =
            step.message.as_deref().filter(|_| index >= first && matches!(event, Event::Deliver(_)))
        {
            deliveries.push((index, (message.from(), message.to(), message.kind()), message.epoch()));
        }
    }

    let outdated = deliveries.iter().find(|(index, route, epoch)| {
        let mut later = deliveries.iter().filter(|(later_index, ..)| later_index > index);
        later.any(|(_, later_route, later_epoch)| later_route == route && later_epoch > epoch)
    });
    outdated.map(|(index, ..)| *index)
}

/// A script without its deliveries: all messages arrive between its other commands.
fn with_settling(script: &[ScriptCommand]) -> Vec<ScriptCommand> {
    let actions = script.iter().filter(|command| !matches!(command, ScriptCommand::Message(..)));
    actions.flat_map(|action| [ScriptCommand::Settle, action.clone()]).collect()
}
