//! Finds the [`Consequence`] of a wrong answer.
//!
//! The node does what the learner said, using injected bugs that are enabled only for this step. Then all nodes follow
//! the protocol again. A bounded search looks for the shortest run that violates a guarantee. If there is none, the
//! scheduler continues both this run and the one with the right answer, to see whether the mistake causes a delay. If
//! it does not, [`other_case_with_harm`](super::other_case_with_harm) finds another case in which the same mistake does
//! harm.
//!
//! A *case* is the question that was answered, with the run up to it. Its *objective* is the progress by which a delay
//! is measured, such as the election of a leader.

use super::case::PracticeCase;
use super::consequence::{Consequence, ExampleRun};
use super::questions::{AnswerEffect, ClusterKind};
use crate::catalog::protocol;
use crate::model::{AnyEnvelope, Event, InjectedBug, UiText};
use crate::search::{self, Search};
use crate::session::Session;
use crate::sim::Simulation;
use crate::util::tasks::{block_on, yield_now};
use crate::util::threads::states_per_slice;

/// The maximum number of states in each stage of the search for a violation.
pub(super) const MAX_STATES: u64 = 8_000;
/// How long both runs are compared, in virtual milliseconds.
const OBSERVATION_MS: u64 = 3_000;
/// Shorter delays are ignored, in virtual milliseconds.
const MIN_DELAY_MS: u64 = 5;

impl PracticeCase {
    /// The consequence of an answer by its index. For a wrong one this takes up to a third of a second: use a
    /// [thread](crate::util::background::Background) where a screen must not freeze.
    pub fn consequence_of_answer(&self, index: usize) -> Consequence {
        block_on(self.answer_async(index, MAX_STATES))
    }

    /// The async version, with a limit on the number of states. It yields regularly for hosts without threads.
    pub(super) async fn answer_async(&self, index: usize, states: u64) -> Consequence {
        if index == self.correct_index() {
            return Consequence::AnswerIsCorrect;
        }
        consequence_of(self, self.effect_of(index), states).await
    }
}

/// The consequence of an answer that does no visible harm. The catalog `key` says why.
fn harmless(example: ExampleRun, key: &'static str) -> Consequence {
    Consequence::Harmless(Box::new(ExampleRun { sentences: vec![UiText::plain(key)], ..example }))
}

/// The consequence of a wrong answer with this effect.
async fn consequence_of(case: &PracticeCase, effect: AnswerEffect, max_states: u64) -> Consequence {
    let mut example = ExampleRun::before_answer(case);
    if let AnswerEffect::OnlyDescribed(key) = effect {
        return harmless(example, key);
    }

    // 1. Play both answers, and see whether they differ at all. A bug may act out only a part of the mistake, so equal
    // states do not show that the answers are equivalent.
    let is_simulated = example.answer(case, effect).is_some();
    let right_run = if is_simulated { play_right_answer(case, effect) } else { None };
    let Some(right_run) = right_run else { return harmless(example, "practice.described.unsimulated") };
    if example.session.cluster().fingerprint() == right_run.fingerprint() {
        return harmless(example, "practice.lucky.same");
    }

    // 2. Look for a violation.
    if let Some(events) = events_to_harm(case.cluster_kind(), effect, &example, max_states).await {
        return harmful(example, &events, case.cluster_kind());
    }

    // 3. Look for a delay.
    measure_delay(case, effect, example, &*right_run)
}

/// The events that lead from the wrong answer to harm, if any are found. They are empty if the harm is already done.
async fn events_to_harm(
    kind: &ClusterKind,
    effect: AnswerEffect,
    example: &ExampleRun,
    max_states: u64,
) -> Option<Vec<Event>> {
    if kind.immediate_harm_condition.is_some_and(|harm| example.satisfies(harm)) {
        return Some(Vec::new());
    }
    if !can_harm(kind, effect) {
        return None;
    }
    search_for_harm(&example.session, kind.harm_condition, max_states).await
}

/// The consequence of an answer after which these events do harm.
fn harmful(mut example: ExampleRun, events: &[Event], kind: &ClusterKind) -> Consequence {
    let replayed = example.act_all(events);
    debug_assert!(replayed.is_some(), "what a search has found can be played");

    // Some harm, such as a negative balance, violates no guarantee, so the run has no sentence for it.
    let sentences = &mut example.sentences;
    if sentences.is_empty() {
        sentences.push(UiText::plain(format!("practice.harm.{}", kind.protocol)));
    }
    Consequence::Harm(Box::new(example))
}

/// The cluster after the right answer. If the wrong answer involves a restart, so does this run, to be comparable.
fn play_right_answer(case: &PracticeCase, wrong_effect: AnswerEffect) -> Option<Box<dyn Simulation>> {
    let mut sim = case.run_before().cluster().fork();
    let now = sim.time();
    sim.apply(case.event(), now).ok()?;

    if matches!(wrong_effect, AnswerEffect::LosesData(_) | AnswerEffect::NotPersisted) {
        sim.apply(&Event::Crash(case.learner_node()), now).ok()?;
        sim.apply(&Event::Restart(case.learner_node()), now).ok()?;
    }
    Some(sim)
}

/// The consequence of an answer that violates nothing: how much later than in `right_run` the objective is reached.
fn measure_delay(
    case: &PracticeCase,
    effect: AnswerEffect,
    mut example: ExampleRun,
    right_run: &dyn Simulation,
) -> Consequence {
    // An ignored request is not part of the run, so an earlier client's request would be measured instead.
    let is_ignored_request =
        effect == AnswerEffect::IgnoresEvent && matches!(case.event(), Event::Request(..) | Event::Read(..));
    let wrong_time =
        if is_ignored_request { None } else { time_of_objective(example.session.cluster(), case) };
    let right_time = time_of_objective(right_run, case);

    let delay_key = case.objective().delay_text_key;
    let text = match (wrong_time, right_time) {
        (Some(wrong_time), Some(right_time)) if wrong_time >= right_time + MIN_DELAY_MS => {
            UiText::plain(delay_key).with("time", wrong_time - right_time)
        }
        (None, Some(_)) => {
            let objective_name = delay_key.rsplit('.').next().unwrap_or_default();
            UiText::plain(format!("practice.never.{objective_name}")).with("time", OBSERVATION_MS)
        }
        // The wrong answer is hardly slower, or the right one does not reach the objective either.
        (Some(_), Some(_)) | (_, None) => {
            let could_harm = can_harm(case.cluster_kind(), effect);
            let key = if could_harm { "practice.lucky.nothing" } else { "practice.lucky.lost" };
            return harmless(example, key);
        }
    };

    example.run_until(wrong_time.unwrap_or(right_run.time() + OBSERVATION_MS));
    example.sentences = vec![text];
    Consequence::Slower(Box::new(example))
}

/// Whether the answer can violate a guarantee. Ignoring a message cannot, because the network could have dropped it.
pub(super) fn can_harm(kind: &ClusterKind, effect: AnswerEffect) -> bool {
    match effect {
        AnswerEffect::SameAsCorrect | AnswerEffect::IgnoresEvent | AnswerEffect::OnlyDescribed(_) => false,
        AnswerEffect::WithBugs(bugs) | AnswerEffect::LosesData(bugs) => {
            bugs.iter().any(|bug| has_counterexample(kind, bug))
        }
        AnswerEffect::NotPersisted => true,
    }
}

/// Whether an injected bug is known to violate a guarantee in some run.
fn has_counterexample(kind: &ClusterKind, bug: &InjectedBug) -> bool {
    let Ok(entry) = protocol(kind.protocol) else { return false };
    entry.profile.counterexamples_of(bug).next().is_some()
}

/// The bounds of one stage in the search for harm.
struct Stage {
    /// The number of crashes, and also of lost messages.
    faults: u64,
    /// The number of requests, and also of heartbeats.
    traffic: u64,
}

const ONLY_ELECTIONS: Stage = Stage { faults: 0, traffic: 0 };
const WITH_TRAFFIC: Stage = Stage { faults: 0, traffic: 1 };
const WITH_FAULTS: Stage = Stage { faults: 1, traffic: 1 };

/// The shortest sequence of events after which the expression `harm` holds, within small bounds.
pub(super) async fn search_for_harm(session: &Session, harm: &str, max_states: u64) -> Option<Vec<Event>> {
    let from = session.cluster();
    // Among five nodes, requests and heartbeats use up the states before an election is over, as in Figure 8.
    let stages: &[Stage] = if from.config().nodes >= 5 {
        &[ONLY_ELECTIONS, WITH_TRAFFIC, WITH_FAULTS]
    } else {
        &[WITH_TRAFFIC, WITH_FAULTS]
    };

    for stage in stages {
        let mut bounds = search::default_bounds_from(from);
        bounds.crashes = Some(stage.faults);
        bounds.drops = Some(stage.faults);
        bounds.requests = Some(stage.traffic);
        bounds.heartbeats = Some(stage.traffic);
        bounds.states = Some(max_states);

        let threads = 1;
        let mut search = Search::new(from, harm, &bounds, threads).ok()?;
        while search.progress().end.is_none() {
            search.advance(states_per_slice(max_states)).ok()?;
            yield_now().await;
        }
        if let Some(events) = search.found_events() {
            return Some(events);
        }
    }
    None
}

/// The virtual time at which the scheduler reaches the case's objective, if it does so within the observation period.
fn time_of_objective(from: &dyn Simulation, case: &PracticeCase) -> Option<u64> {
    let message = case.message().map(|message| &**message as &dyn AnyEnvelope);
    let mut sim = from.fork();
    while sim.time() < from.time() + OBSERVATION_MS {
        if (case.objective().is_achieved)(&*sim, case.learner_node(), message) {
            return Some(sim.time());
        }
        let (event, time) = sim.next_event()?;
        sim.apply(&event, time).ok()?;
    }
    None
}
