//! Looks for a way with the keys that an exercise allows but does not need, so that a mistake which the learner can
//! make up for is not reported as a loss.
//!
//! A search with all keys at once does not get far. So each *remedy*, which is one use of such a key, is first followed
//! by the task's own moves.

use super::{Finding, Outcome, SolutionFinder, Trial};
use crate::model::{Event, Facts, NodeId};
use crate::sim::Simulation;
use crate::sim::script::ScriptCommand;
use crate::teaching::lesson::solver::moves::{MoveKinds, request_value, verb_of_event};

/// The maximum number of states in the search after each remedy.
const STATES_PER_REMEDY: u64 = 1_500;
/// The maximum number of states in the search with all keys.
const STATES_WITH_ALL_KEYS: u64 = 5_000;
const TIMEOUTS_PER_NODE: u64 = 1;

impl SolutionFinder<'_> {
    /// A way from a state in which the task's own moves have none.
    pub(super) async fn recover(&self, from: &dyn Simulation) -> Option<Vec<Event>> {
        let with_all_keys = SolutionFinder { moves: MoveKinds::allowed_in(self.exercise), ..*self };
        let way = match self.try_remedies(self.remedies(from), from).await {
            Some(way) => way,
            None => with_all_keys.search_briefly(from, STATES_WITH_ALL_KEYS).await?,
        };

        let way = with_all_keys.shortened(from, way).await;
        way.iter().all(|event| self.is_available(event)).then_some(way)
    }

    /// Like [`SolutionFinder::recover`], but only with the remedies that count as
    /// [offered](SolutionFinder::uses_only_offered_moves).
    pub(super) async fn repair(&self, from: &dyn Simulation) -> Option<Vec<Event>> {
        let mut remedies = self.remedies(from);
        remedies.retain(|remedy| self.uses_only_offered_moves(remedy));
        self.try_remedies(remedies, from).await.filter(|way| self.uses_only_offered_moves(way))
    }

    async fn try_remedies(&self, remedies: Vec<Vec<Event>>, from: &dyn Simulation) -> Option<Vec<Event>> {
        for remedy in remedies {
            let is_repair = remedy.iter().all(|event| matches!(event, Event::Restart(_) | Event::Heal(_)));
            let script: Vec<ScriptCommand> = remedy.into_iter().map(ScriptCommand::Event).collect();
            let trial = Trial::new(self.exercise, from).play(&script).await;

            let rest = match trial.outcome {
                Outcome::Solved => Some(Vec::new()),
                Outcome::Spoiled => None,
                Outcome::Open => self.continue_after_remedy(&*trial.sim, is_repair).await,
            };
            if let Some(rest) = rest {
                return Some([trial.events, rest].concat());
            }
        }
        None
    }

    async fn continue_after_remedy(&self, from: &dyn Simulation, is_repair: bool) -> Option<Vec<Event>> {
        if let Some(way) = self.try_suffixes(from).await {
            return Some(way);
        }
        if is_repair && let Some(way) = self.try_second_attempts(from).await {
            return Some(way);
        }
        self.search_briefly(from, STATES_PER_REMEDY).await
    }

    async fn search_briefly(&self, from: &dyn Simulation, states: u64) -> Option<Vec<Event>> {
        match self.explore(from, self.moves.bounds(TIMEOUTS_PER_NODE), states).await {
            Finding::Way(way) => Some(way),
            Finding::Impossible | Finding::Inconclusive => None,
        }
    }

    /// The events of each remedy. The first ones repair the learner's crashes and cuts, and the others follow that
    /// repair.
    fn remedies(&self, from: &dyn Simulation) -> Vec<Vec<Event>> {
        let facts = from.facts();
        let down_at_start = self.exercise.start.facts().down();
        let killed = facts.down().iter().filter(|node| !down_at_start.contains(*node));
        let mut repair: Vec<Event> =
            killed.map(Event::Restart).filter(|restart| !self.spoils(restart, from)).collect();

        // The task may rely on a partition, so the restarts are also tried alone.
        let mut remedies = vec![repair.clone()];
        if facts.has_cuts() && !self.spoils(&Event::Heal(None), from) {
            repair.push(Event::Heal(None));
            remedies.push(repair.clone());
        }

        for action in self.actions(&facts) {
            let was_searched = action.iter().filter_map(verb_of_event).all(|verb| self.moves.has_verb(verb));
            if !was_searched {
                remedies.push([repair.clone(), action].concat());
            }
        }

        for remedy in &mut remedies {
            remedy.retain(|event| self.is_available(event));
        }
        remedies.retain(|remedy| !remedy.is_empty());
        remedies.dedup();
        remedies
    }

    /// Whether an event meets the `avoid` condition, as restarting a node does that has to stay down.
    fn spoils(&self, event: &Event, from: &dyn Simulation) -> bool {
        self.outcome_after(event, from) == Outcome::Spoiled
    }

    /// What the keys can do, the mildest first. An event that turns out to be impossible is skipped when it is played.
    fn actions(&self, facts: &Facts) -> Vec<Vec<Event>> {
        let nodes = || facts.nodes.iter().map(|node| node.id);
        let request = |node: NodeId| request_value(&self.exercise.lesson, self.exercise.task(), node);

        let mut actions = Vec::new();
        for node in &facts.nodes {
            let timer = node.timers.iter().min_by_key(|(timer, _)| timer.is_heartbeat);
            actions.extend(timer.map(|&(timer, _)| vec![Event::Timeout(node.id, timer, None)]));
        }
        actions.extend(nodes().map(|node| vec![Event::Request(node, request(node))]));
        actions.extend(nodes().map(|node| vec![Event::Crash(node), Event::Restart(node)]));
        actions.push(facts.messages.iter().map(|flight| Event::Drop(flight.message.id())).collect());
        actions
    }

    /// Whether the task allows an event, and shows the node that the learner has to select for it.
    pub(super) fn is_available(&self, event: &Event) -> bool {
        let shown = self.exercise.lesson.visibility(self.exercise.task_index).nodes;
        let command = ScriptCommand::Event(event.clone());
        let is_allowed = self.exercise.lesson.check_allowed(self.exercise.task_index, &command).is_ok();
        is_allowed && event.node().is_none_or(|node| shown.contains(node))
    }
}
