//! Finds candidates for cases in random runs of small clusters.
//!
//! A *case* asks the learner how one node handles an event. It needs a state that sets a *trap*, which means that the
//! state invites a common mistake. Each [`ClusterKind`] has the questions that can be asked about it.
//!
//! A run starts with empty disks, with disks that a real run could have left, or in a [scenario](super::scenarios).
//! It continues with [random events](super::random_events). The scheduler is not used, so a list of events
//! is enough to replay it.
//!
//! Before each event, the tables in [`questions`](super::questions) are consulted. Every trap that is set in a question
//! with exactly one right answer makes a [`CandidateCase`].

use super::questions::{ClusterKind, PossibleAnswer, PracticeQuestion, Trap};
use super::random_events::{EVENTS_PER_RUN, random_event, random_setup};
use super::rng::Rng;
use super::scenarios::{self, Scenario};
use super::view::NodeView;
use crate::catalog::Setup;
use crate::model::{Activity, AnyInFlight, Diagnostic, Event, NodeFacts, NodeId};
use crate::session::Session;
use crate::sim::{Simulation, Step};

/// One in this many runs starts from a scenario.
const SCENARIO_ODDS: usize = 5;
/// This many messages in flight add 1 to the complexity of a case.
const MESSAGES_PER_COMPLEXITY: usize = 4;
/// What a case adds to its complexity for having no two competing nodes, and again for having no entries.
const DULL_CASE_PENALTY: usize = 4;
const DEFAULT_LIMITS: ReadingLimits = ReadingLimits { terms: 4, entries: 4 };

/// Limits on how much a learner has to read.
#[derive(Clone, Copy, Debug)]
pub(super) struct ReadingLimits {
    /// The limit for the difference between the highest and the lowest term: there are only so many colors.
    pub(super) terms: u64,
    /// The limit for the length of a log.
    pub(super) entries: u64,
}

/// A candidate for a case.
#[derive(Clone, Debug)]
pub(crate) struct CandidateCase {
    pub(crate) cluster_kind: &'static ClusterKind,
    pub(crate) setup: Setup,
    /// The run up to the case.
    pub(crate) earlier_events: Vec<Event>,
    /// The event that the question is about.
    pub(crate) event: Event,
    /// The node that handles the event.
    pub(crate) learner_node: NodeId,
    pub(crate) question: &'static PracticeQuestion,
    pub(crate) trap: &'static Trap,
    /// The index of the right answer in the question's table.
    pub(crate) correct_index: usize,
    /// How hard the case is to read. Lower is better.
    pub(crate) complexity: usize,
    /// Whether the protocol really did what the right answer says.
    pub(crate) matches_protocol: bool,
}

impl CandidateCase {
    pub(super) fn right_answer(&self) -> &'static PossibleAnswer {
        &self.question.answers[self.correct_index]
    }
}

/// Whether a run starts from a scenario.
pub(super) fn starts_from_scenario(rng: &mut Rng) -> bool {
    rng.below(SCENARIO_ODDS) == 0
}

/// Plays a run, and calls `visit` for each possible case.
pub(crate) fn visit_candidate_cases(
    kind: &'static ClusterKind,
    seed: u64,
    visit: &mut dyn FnMut(CandidateCase),
) -> Result<(), Diagnostic> {
    let mut rng = Rng::new(seed);
    let scenario = if starts_from_scenario(&mut rng) { scenarios::draw(&mut rng, kind) } else { None };
    let Scenario { setup, events: opening } = match scenario {
        Some(scenario) => scenario,
        None => Scenario { setup: random_setup(kind, &mut rng, seed)?, events: Vec::new() },
    };

    let mut sim = setup.start()?;
    let mut events = Vec::new();
    for event in opening {
        if sim.apply(&event, sim.time()).is_ok() {
            events.push(event);
        }
    }

    for _ in 0..EVENTS_PER_RUN {
        let flights = sim.messages_in_flight();
        let Some(event) = random_event(&mut rng, kind, &*sim, &flights) else { break };
        let situation = Situation::before(kind, &*sim, &event, &flights, DEFAULT_LIMITS);
        let Ok(step) = sim.apply(&event, sim.time()) else { continue };

        if let Some(situation) = situation {
            situation.candidates(&setup, &events, &event, &step).into_iter().for_each(&mut *visit);
        }
        events.push(event);
    }
    Ok(())
}

/// A question to the node `me` about the next event of a session, if one applies and agrees with the protocol.
pub(super) fn candidate_in_session(
    kind: &'static ClusterKind,
    session: &Session,
    event: &Event,
    me: NodeId,
    limits: ReadingLimits,
) -> Option<CandidateCase> {
    let sim = session.cluster();
    let situation = Situation::before(kind, sim, event, &sim.messages_in_flight(), limits)?;
    if situation.node.id != me {
        return None;
    }

    let step = sim.fork().apply(event, sim.time()).ok()?;
    let history = session.history();
    let earlier_events: Vec<Event> =
        history.moments_to(history.cursor()).map(|moment| moment.event.clone()).collect();
    let candidate =
        situation.candidates(session.setup(), &earlier_events, event, &step).into_iter().next()?;
    if candidate.matches_protocol { Some(candidate) } else { None }
}

/// An event that is about to happen at a node.
pub(super) struct Arrival {
    pub(super) node: NodeId,
    /// The message kind or event verb, as the question tables name it.
    pub(super) about: &'static str,
}

impl Arrival {
    /// Returns `None` for events that are never asked about, such as a crash or a node's message to itself.
    pub(super) fn new(event: &Event, flights: &[AnyInFlight]) -> Option<Arrival> {
        match event {
            Event::Deliver(id) => {
                let message = &flights.iter().find(|flight| flight.message.id() == *id)?.message;
                if message.from() == message.to() {
                    return None;
                }
                Some(Arrival { node: message.to(), about: message.kind().script_name })
            }
            Event::Request(node, _) => Some(Arrival { node: *node, about: "request" }),
            Event::Read(node, ..) => Some(Arrival { node: *node, about: "read" }),
            Event::Timeout(node, ..) => Some(Arrival { node: *node, about: "fire" }),
            _ => None,
        }
    }
}

/// What a case needs to know about the state before its event.
struct Situation {
    kind: &'static ClusterKind,
    /// The node that handles the event.
    node: NodeFacts,
    /// See [`Arrival::about`].
    about: &'static str,
    complexity: usize,
}

impl Situation {
    /// `None` if no question is about such an event, its node is down, or there is too much to read.
    fn before(
        kind: &'static ClusterKind,
        sim: &dyn Simulation,
        event: &Event,
        flights: &[AnyInFlight],
        limits: ReadingLimits,
    ) -> Option<Situation> {
        // Reading the nodes is slow, so the cheap checks come first.
        let Arrival { node, about } = Arrival::new(event, flights)?;
        if !kind.questions.iter().any(|question| question.event_kind == about) {
            return None;
        }

        let node = sim.node(node);
        if !node.up {
            return None;
        }
        Some(Situation { kind, node, about, complexity: complexity(sim, flights.len(), limits)? })
    }

    /// The questions about the event, once for each of their traps that is set. `step` is what the protocol has done.
    fn candidates(
        &self,
        setup: &Setup,
        earlier_events: &[Event],
        event: &Event,
        step: &Step,
    ) -> Vec<CandidateCase> {
        if self.kind.uses_unknowable_rule(step) {
            return Vec::new();
        }

        let node_count = usize::from(setup.config.nodes);
        let view = NodeView { node: &self.node, event, message: step.message.as_deref(), node_count };
        let mut candidates = Vec::new();
        for question in self.kind.questions.iter().filter(|question| question.applies(self.about, &view)) {
            let Some(correct_index) = question.right_answer(&view) else { continue };
            for trap in question.active_traps(&view, correct_index) {
                candidates.push(CandidateCase {
                    cluster_kind: self.kind,
                    setup: setup.clone(),
                    earlier_events: earlier_events.to_vec(),
                    event: event.clone(),
                    learner_node: self.node.id,
                    question,
                    trap,
                    correct_index,
                    complexity: self.complexity,
                    matches_protocol: question.answers[correct_index].matches_step(&view, step),
                });
            }
        }
        candidates
    }
}

/// The complexity of a state, or `None` if there is too much to read. A state counts as worse if it has no entries, or
/// if fewer than two nodes lead or try to, because a wrong answer rarely does harm there.
fn complexity(sim: &dyn Simulation, messages_in_flight: usize, limits: ReadingLimits) -> Option<usize> {
    let mut lowest_term = u64::MAX;
    let mut highest_term = 0;
    let mut longest_log = 0;
    let mut competing_nodes = 0;
    for node in sim.config().node_ids().map(|node| sim.node(node)) {
        let log = node.log().unwrap_or_default();
        // Every term from that of the first entry to the current one may appear in the question.
        let oldest_term = log.term_at(1).unwrap_or(node.epoch).min(node.epoch);
        lowest_term = lowest_term.min(oldest_term.max(1));
        highest_term = highest_term.max(node.epoch);
        longest_log = longest_log.max(log.last_index());
        if node.up && node.status.activity != Activity::Following {
            competing_nodes += 1;
        }
    }
    if highest_term.saturating_sub(lowest_term) > limits.terms || longest_log > limits.entries {
        return None;
    }

    let mut complexity = messages_in_flight / MESSAGES_PER_COMPLEXITY;
    if competing_nodes < 2 {
        complexity += DULL_CASE_PENALTY;
    }
    if longest_log == 0 {
        complexity += DULL_CASE_PENALTY;
    }
    Some(complexity)
}
