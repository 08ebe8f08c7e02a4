//! The night shift: one cluster keeps running, and the learner answers for one of its nodes. Mistakes are revealed only
//! when a guarantee is violated.
//!
//! Events are random. After a wrong answer, the events that a search found to be harmful come next, and right answers
//! can still prevent the harm.
//!
//! A *case* is one question to the learner's node, with the run up to it. *Harm* is the violation of a guarantee.

use super::case::PracticeCase;
use super::consequence::ExampleRun;
use super::questions::{ClusterKind, RUN_FORMAT, cluster_kind};
use super::random_events::first_node_down;
use super::random_runs::{self, ReadingLimits};
use super::rng::{Rng, pick_weighted, random_leader};
use super::wrong_answer::{MAX_STATES, can_harm, search_for_harm};
use crate::catalog::{Setup, protocol};
use crate::model::{Diagnostic, Event, NodeId};
use crate::sim::Simulation;
use crate::util::tasks::block_on;
use std::sync::Arc;

/// The shift uses the kind of cluster in which this rule is practiced, which is plain Raft.
const RULE: &str = "votes";
const NODES: u8 = 5;
/// The number of the learner's node.
const LEARNER_NODE: u8 = 2;
/// The number of messages in a night.
pub const MESSAGES_PER_SHIFT: usize = 20;
/// The limit of events without a question.
const MAX_QUIET_EVENTS: usize = 2_000;
/// The cluster does not restart for each message, so its terms and logs grow.
const LIMITS: ReadingLimits = ReadingLimits { terms: u64::MAX, entries: 8 };

/// A cluster of five in which the learner is n2. It continues with each [answer](NightShift::answer).
#[derive(Clone, Debug)]
pub struct NightShift {
    rng: Rng,
    case: Arc<PracticeCase>,
    answered: usize,
    mistakes: usize,
    /// The planned events that lead to a violation, in reverse order.
    planned: Vec<Event>,
    /// The wrong answer that made the harm possible.
    cause: Option<WrongAnswer>,
    /// The run that has violated a guarantee, which ends the shift.
    violating_run: Option<Arc<ExampleRun>>,
    is_over: bool,
}

#[derive(Clone, Debug)]
struct WrongAnswer {
    case: Arc<PracticeCase>,
    index: usize,
}

impl NightShift {
    /// Starts a shift and runs the cluster up to the first question. The same seed gives the same shift.
    pub fn new(seed: u64) -> Result<NightShift, Diagnostic> {
        let kind = cluster_kind(RULE).ok_or_else(|| Diagnostic::from_key("practice.trouble.nothing"))?;
        let mut setup = Setup::new(protocol(kind.protocol)?);
        setup.config.format = RUN_FORMAT;
        setup.config.nodes = NODES;
        setup.config.seed = seed;

        let mut rng = Rng::new(seed);
        let mut run = ExampleRun::start(setup)?;
        let case = run_to_next_case(kind, &mut rng, &mut Vec::new(), &mut run);
        let case = case.ok_or_else(|| Diagnostic::from_key("practice.trouble.none"))?.into();
        Ok(NightShift {
            rng,
            case,
            answered: 0,
            mistakes: 0,
            planned: Vec::new(),
            cause: None,
            violating_run: None,
            is_over: false,
        })
    }

    /// The current case. After the end, the last one that was answered.
    pub fn case(&self) -> &Arc<PracticeCase> {
        &self.case
    }

    /// The number of answered messages.
    pub fn answered_count(&self) -> usize {
        self.answered
    }

    /// The number of wrong answers.
    pub fn mistakes(&self) -> usize {
        self.mistakes
    }

    /// Whether the shift has ended.
    pub fn is_over(&self) -> bool {
        self.is_over
    }

    /// The run that violates a guarantee, from the wrong answer that caused it. `None` if nothing was violated.
    pub fn violating_run(&self) -> Option<&Arc<ExampleRun>> {
        self.violating_run.as_ref()
    }

    /// The case that made the harm possible, and the index of the wrong answer.
    pub fn harmful_mistake(&self) -> Option<(&Arc<PracticeCase>, usize)> {
        self.cause.as_ref().map(|cause| (&cause.case, cause.index))
    }

    /// Continues with this answer, by its index, up to the next message. After a wrong one this takes up to a third of
    /// a second.
    #[must_use]
    pub fn answer(self, index: usize) -> NightShift {
        block_on(self.answer_async(index))
    }

    /// The async version, which yields regularly for hosts without threads.
    pub(crate) async fn answer_async(mut self, index: usize) -> NightShift {
        let kind = self.case.cluster_kind();
        let mut run = play_answer(&self.case, index);
        self.answered += 1;

        if index != self.case.correct_index() {
            self.mistakes += 1;
            self.plan_after_mistake(&run, index).await;
        } else if self.cause.is_some() && self.planned.is_empty() {
            // An earlier mistake may do harm only now that something else has happened.
            self.plan_harm(&run).await;
        }

        // Run on to the next question, unless the harm has already happened.
        let next_case = if run.satisfies(kind.harm_condition) {
            None
        } else {
            run_to_next_case(kind, &mut self.rng, &mut self.planned, &mut run)
        };
        self.is_over = next_case.is_none() || self.answered >= MESSAGES_PER_SHIFT;
        if let Some(next_case) = next_case {
            self.case = Arc::new(next_case);
        }

        if run.satisfies(kind.harm_condition) {
            // The animation begins at the wrong answer.
            let before_wrong_answer =
                self.cause.as_ref().map_or(0, |cause| cause.case.run_before().history().cursor());
            self.violating_run = Some(Arc::new(ExampleRun { before_wrong_answer, ..run }));
        }
        self
    }

    /// Updates the planned harm after the wrong answer with this index, and decides whether that answer is its cause.
    async fn plan_after_mistake(&mut self, run: &ExampleRun, index: usize) {
        let had_plan = !self.planned.is_empty();
        let is_dangerous = can_harm(self.case.cluster_kind(), self.case.effect_of(index));
        let could_lead_to_harm = is_dangerous || had_plan || self.cause.is_some();
        if !could_lead_to_harm {
            return;
        }

        // The cause is the mistake that made harm possible. Until there is one, it is the first dangerous mistake.
        let has_plan = self.plan_harm(run).await;
        let has_made_harm_possible = has_plan && !had_plan;
        if is_dangerous && (has_made_harm_possible || self.cause.is_none()) {
            self.cause = Some(WrongAnswer { case: self.case.clone(), index });
        }
    }

    /// Replaces the planned events by a shortest way to a violation. Returns whether one was found.
    async fn plan_harm(&mut self, run: &ExampleRun) -> bool {
        let events = search_for_harm(&run.session, self.case.cluster_kind().harm_condition, MAX_STATES).await;
        let is_found = events.is_some();
        self.planned = events.unwrap_or_default();
        self.planned.reverse();
        is_found
    }
}

/// The run after an answer. If the answer cannot be simulated, the node takes the right step instead.
fn play_answer(case: &PracticeCase, index: usize) -> ExampleRun {
    let mut run = ExampleRun::before_answer(case);
    let is_simulated = run.answer(case, case.effect_of(index)).is_some();
    if !is_simulated {
        // The failed attempt may have applied some of its events.
        run = ExampleRun::before_answer(case);
        run.act(case.event());
    }
    run
}

/// Continues until the learner's node must answer. `None` if a guarantee is violated first.
fn run_to_next_case(
    kind: &'static ClusterKind,
    rng: &mut Rng,
    planned: &mut Vec<Event>,
    run: &mut ExampleRun,
) -> Option<PracticeCase> {
    let me = NodeId::new(LEARNER_NODE)?;
    for _ in 0..MAX_QUIET_EVENTS {
        let sim = run.session.cluster();
        let Some(event) = planned.pop().or_else(|| next_event(rng, kind, sim)) else { continue };
        if matches!(event, Event::Request(..)) && has_full_log(sim) {
            continue;
        }

        if let Some(candidate) = random_runs::candidate_in_session(kind, &run.session, &event, me, LIMITS) {
            return PracticeCase::new(candidate).ok();
        }

        // The learner's answers can make a planned event impossible, and then the plan is given up.
        let was_possible = run.act(&event).is_some();
        if !was_possible {
            planned.clear();
        }
        if run.satisfies(kind.harm_condition) {
            return None;
        }
    }
    None
}

/// Whether some log is as long as a learner should have to read.
fn has_full_log(sim: &dyn Simulation) -> bool {
    let mut logs = sim.config().node_ids().filter_map(|node| sim.node(node).log());
    logs.any(|log| log.last_index() >= LIMITS.entries)
}

/// Something that may happen instead of the next scheduled event.
#[derive(Clone, Copy)]
enum Disturbance {
    Request,
    DropOldestMessage,
    CrashLeader,
    Restart,
    Nothing,
}

/// The chance of each disturbance, in percent.
const DISTURBANCES: [(Disturbance, usize); 5] = [
    (Disturbance::Request, 4),
    (Disturbance::DropOldestMessage, 4),
    (Disturbance::CrashLeader, 2),
    (Disturbance::Restart, 3),
    (Disturbance::Nothing, 87),
];

/// The next event. It is usually the scheduled one, so that there is a leader and clients get answers.
fn next_event(rng: &mut Rng, kind: &ClusterKind, sim: &dyn Simulation) -> Option<Event> {
    let disturbance = match pick_weighted(rng, &DISTURBANCES) {
        Disturbance::Request => (kind.random_request)(rng, sim),
        Disturbance::DropOldestMessage => {
            sim.messages_in_flight().first().map(|oldest| Event::Drop(oldest.message.id()))
        }
        Disturbance::CrashLeader => crash_of_leader(rng, sim),
        Disturbance::Restart => first_node_down(sim).map(Event::Restart),
        Disturbance::Nothing => None,
    };
    disturbance.or_else(|| sim.next_event().map(|(event, _)| event))
}

/// Crashes a leader, unless a node is already down.
fn crash_of_leader(rng: &mut Rng, sim: &dyn Simulation) -> Option<Event> {
    let leader = random_leader(rng, sim)?;
    if first_node_down(sim).is_some() {
        return None;
    }
    Some(Event::Crash(leader))
}
