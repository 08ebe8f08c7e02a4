//! Generates test cases. A case is one event at one node, which the learner's server must handle.
//!
//! The cases are steps from runs of synod's own nodes: first from scripted runs, then from random ones. Similar steps
//! form a group of limited size, and a level takes cases from each group in turn, so that rare situations are not
//! crowded out by common ones.
//!
//! In an *active* case the server must do something, and in an *idle* case it must do nothing. Only active cases count
//! toward the score, so that an empty server scores zero.

use super::levels::{Level, TestSuite};
use super::recording::RecordingProgram;
use crate::catalog::Setup;
use crate::model::rule::RECORDED_VIOLATION;
use crate::model::{Diagnostic, Event, ExternalProgram, MessageId, Reason};
use crate::session::Session;
use crate::sim::{Simulation, Step};
use crate::teaching::practice::{ObservedStep, walk, walk_session};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The number of active cases per level.
const ACTIVE_CASES: usize = 200;
/// The number of idle cases per level.
const IDLE_CASES: usize = 60;
/// With this many active cases to choose from, only small groups still grow.
const PLENTY_OF_CASES: usize = 2 * ACTIVE_CASES;

/// The minimum number of random runs.
const MIN_RANDOM_RUNS: u64 = 50;
/// The maximum number of random runs.
const MAX_RANDOM_RUNS: u64 = 800;
/// Stops after this many runs without a new case.
const MAX_FRUITLESS_RUNS: u64 = 60;
/// The distance between the runs of consecutive seeds, so that they have no run in common.
const SEED_STRIDE: u64 = 1_000_003;

/// A group may always grow to this many cases.
const MIN_GROUP_SIZE: usize = 8;
/// The limit on cases per group, unless there are only a few groups.
const MAX_GROUP_SIZE: usize = 50;

/// One event at one node, with the cluster state before it.
#[derive(Debug)]
pub(super) struct Situation {
    pub before: Box<dyn Simulation>,
    pub event: Event,
    /// For a delivery, the step that sent the message.
    pub sending_step: Option<Arc<Situation>>,
}

/// What a server is asked in a situation.
pub(super) struct ServerRequest {
    pub json: String,
    /// Whether a server that does nothing is wrong.
    pub requires_action: bool,
}

impl Situation {
    fn capture(observed: &ObservedStep<'_>, sending_step: Option<Arc<Situation>>) -> Arc<Situation> {
        Arc::new(Situation {
            before: observed.before.fork(),
            event: observed.step.event.clone(),
            sending_step,
        })
    }

    /// Lets a program handle the event. Returns its step and the cluster afterward.
    pub fn play(&self, program: Option<Arc<dyn ExternalProgram>>) -> Option<(Step, Box<dyn Simulation>)> {
        let mut sim = self.before.fork();
        sim.set_program(program);
        let step = sim.apply(&self.event, sim.time()).ok()?;
        Some((step, sim))
    }

    /// The request for this event. `None` if the event does not reach a server.
    pub fn request(&self) -> Option<ServerRequest> {
        let idle_server = Arc::new(RecordingProgram::new(None));
        let (step, _) = self.play(Some(idle_server.clone()))?;

        let json = idle_server.last_request();
        if json.is_empty() {
            return None;
        }
        Some(ServerRequest { json, requires_action: broken_rule(&step).is_some() })
    }
}

/// A situation that a level tests.
#[derive(Debug)]
pub(crate) struct TestCase {
    pub(super) situation: Arc<Situation>,
    /// The request sent to the server, as JSON.
    pub(super) request: String,
    /// Whether the server must do something.
    pub(super) is_active: bool,
    /// The run that the case comes from.
    source: CaseSource,
    /// The number of events before the case in that run.
    events_before: usize,
}

#[derive(Clone, Copy, Debug)]
enum CaseSource {
    /// The random run with this seed.
    Random { seed: u64 },
    /// The run of this script.
    Scripted(&'static str),
}

impl CaseSource {
    /// Plays the run, and calls `observe` for its steps.
    fn walk(self, protocol: &str, observe: &mut dyn FnMut(&ObservedStep<'_>)) -> Result<(), Diagnostic> {
        match self {
            CaseSource::Random { seed } => walk(protocol, seed, observe),
            CaseSource::Scripted(script) => {
                let (session, _) = Session::from_script(script)?;
                walk_session(&session, observe)
            }
        }
    }
}

/// The cases of a level. The same seed gives the same ones. They are incomplete if `is_cancelled` returns true.
pub(crate) fn generate(
    suite: &TestSuite,
    level: usize,
    seed: u64,
    is_cancelled: fn() -> bool,
) -> Result<Vec<TestCase>, Diagnostic> {
    let mut collector = CaseCollector::with_scripted_cases(suite, level)?;
    let mut last_fruitful_run = 0;

    for run in 0..MAX_RANDOM_RUNS {
        let source = CaseSource::Random { seed: seed.wrapping_mul(SEED_STRIDE).wrapping_add(run) };
        let active_before = collector.active_cases;
        source.walk(suite.protocol, &mut |observed| collector.observe(observed, source))?;
        if collector.active_cases > active_before {
            last_fruitful_run = run;
        }

        let has_enough =
            collector.active_cases >= ACTIVE_CASES || run - last_fruitful_run > MAX_FRUITLESS_RUNS;
        if is_cancelled() || (run > MIN_RANDOM_RUNS && has_enough) {
            break;
        }
    }
    Ok(collector.select_cases())
}

/// Collects the cases of a level.
struct CaseCollector {
    level: &'static Level,
    /// Cases grouped by trap, rule and node status.
    groups: BTreeMap<String, Vec<TestCase>>,
    /// The requests of the cases so far, so that none is repeated.
    seen: BTreeSet<String>,
    /// The step that sent each message. Each run overwrites the ids that it uses.
    senders: BTreeMap<MessageId, Arc<Situation>>,
    /// The number of active cases in all groups.
    active_cases: usize,
}

impl CaseCollector {
    /// Starts with the cases from the scripted runs, which every seed includes.
    fn with_scripted_cases(suite: &TestSuite, level: usize) -> Result<CaseCollector, Diagnostic> {
        let level = &suite.levels[level];
        let mut collector = CaseCollector {
            level,
            groups: BTreeMap::new(),
            seen: BTreeSet::new(),
            senders: BTreeMap::new(),
            active_cases: 0,
        };
        for script in suite.scripted_runs {
            let source = CaseSource::Scripted(script);
            source.walk(suite.protocol, &mut |observed| collector.observe(observed, source))?;
        }
        Ok(collector)
    }

    /// Remembers which messages a step has sent, and makes a case of it if it belongs to the level.
    fn observe(&mut self, observed: &ObservedStep<'_>, source: CaseSource) {
        let cause =
            observed.step.message.as_deref().and_then(|message| self.senders.get(&message.id())).cloned();
        let captured = self.record_sender(observed, cause.clone());
        if !(self.level.covers_step)(observed) {
            return;
        }

        let group_name = group_name(observed);
        if self.has_room_in(&group_name) {
            let situation = captured.unwrap_or_else(|| Situation::capture(observed, cause));
            self.add_case(group_name, situation, source, observed.earlier_events.len());
        }
    }

    /// Records a step as the sender of its messages, because it is the cause of any later case that delivers one.
    /// Capturing a situation copies the cluster, which is expensive, so this returns `None` if nothing was sent.
    fn record_sender(
        &mut self,
        observed: &ObservedStep<'_>,
        cause: Option<Arc<Situation>>,
    ) -> Option<Arc<Situation>> {
        if observed.step.sent.is_empty() {
            return None;
        }

        let situation = Situation::capture(observed, cause);
        for message in &observed.step.sent {
            self.senders.insert(message.id(), situation.clone());
        }
        Some(situation)
    }

    fn has_room_in(&self, group_name: &str) -> bool {
        self.groups.get(group_name).map_or(0, Vec::len) < self.max_group_size()
    }

    /// Adds a case to a group, unless its event does not reach the server or an earlier case has the same request.
    fn add_case(
        &mut self,
        group_name: String,
        situation: Arc<Situation>,
        source: CaseSource,
        events_before: usize,
    ) {
        let group = self.groups.entry(group_name).or_default();
        let Some(request) = situation.request() else { return };
        let is_new = self.seen.insert(request.json.clone());
        if !is_new {
            return;
        }

        self.active_cases += usize::from(request.requires_action);
        group.push(TestCase {
            situation,
            request: request.json,
            is_active: request.requires_action,
            source,
            events_before,
        });
    }

    /// The size up to which a group may grow now.
    fn max_group_size(&self) -> usize {
        if self.active_cases >= PLENTY_OF_CASES {
            return MIN_GROUP_SIZE;
        }
        // If there are only a few groups, each must be large enough to supply its share of the cases.
        let share = PLENTY_OF_CASES / self.groups.len().max(1);
        MAX_GROUP_SIZE.max(share)
    }

    /// Takes random cases from each group in turn, then all scripted cases.
    fn select_cases(self) -> Vec<TestCase> {
        let mut scripted = Vec::new();
        let mut random_groups = Vec::new();
        for group in self.groups.into_values() {
            let (from_script, random): (Vec<_>, Vec<_>) =
                group.into_iter().partition(|case| matches!(case.source, CaseSource::Scripted(_)));
            scripted.extend(from_script);
            random_groups.push(random);
        }

        let scripted_active = scripted.iter().filter(|case| case.is_active).count();
        let mut active_left = ACTIVE_CASES.saturating_sub(scripted_active);
        let mut idle_left = IDLE_CASES.saturating_sub(scripted.len() - scripted_active);

        let mut cases = Vec::new();
        for case in interleave(random_groups) {
            let left = if case.is_active { &mut active_left } else { &mut idle_left };
            if *left > 0 {
                *left -= 1;
                cases.push(case);
            }
        }

        cases.extend(scripted);
        cases
    }
}

/// The first case of each group, then the second of each, and so on.
fn interleave(groups: Vec<Vec<TestCase>>) -> Vec<TestCase> {
    let longest = groups.iter().map(Vec::len).max().unwrap_or(0);
    let mut groups: Vec<_> = groups.into_iter().map(Vec::into_iter).collect();

    let mut cases = Vec::new();
    for _ in 0..longest {
        cases.extend(groups.iter_mut().filter_map(Iterator::next));
    }
    cases
}

/// The name of a step's group: the common mistakes that it invites (its *traps*), the rules that it followed, and the
/// status of its node before.
fn group_name(observed: &ObservedStep<'_>) -> String {
    let step = observed.step;
    let mut parts: Vec<&str> = observed.traps.iter().map(|trap| trap.name).collect();
    parts.extend(step.reasons.iter().map(|reason| reason.rule.name));
    parts.push(step.before_and_after.as_ref().map_or("", |(before, _)| before.status.role_key));
    parts.join(" ")
}

/// Why the server's step is wrong, if it is. The simulator blames such a step on the placeholder bug
/// `RECORDED_VIOLATION`.
pub(crate) fn broken_rule(step: &Step) -> Option<&Reason> {
    step.reasons.iter().find(|reason| reason.bug == Some(&RECORDED_VIOLATION))
}

/// Whether the server gave no valid response.
pub(crate) fn lacks_valid_response(reason: &Reason) -> bool {
    reason.program_error.is_some()
}

impl TestCase {
    /// The step that synod's own implementation takes.
    pub(crate) fn expected_step(&self) -> Option<Step> {
        self.situation.play(None).map(|(step, _)| step)
    }

    /// The run that ends with the case. The server handles only this case, and synod handles everything else.
    pub(crate) fn replay(
        &self,
        protocol: &str,
        failed: &FailedCase,
        program: Arc<dyn ExternalProgram>,
    ) -> Result<Session, Diagnostic> {
        // A case keeps only the state before it, so its run is played again to get the events.
        let mut found: Option<(Setup, Vec<Event>)> = None;
        self.source.walk(protocol, &mut |observed| {
            if observed.earlier_events.len() == self.events_before && found.is_none() {
                found = Some((observed.setup.clone(), observed.earlier_events.to_vec()));
            }
        })?;
        let (mut setup, events) = found.ok_or_else(|| Diagnostic::from_key("practice.trouble.none"))?;

        let recorder = RecordingProgram::for_case(program, &self.request, failed.added.clone());
        setup.program = Some(Arc::new(recorder.restricted_to(failed.request.clone())));

        let mut session = Session::new(setup)?;
        for event in events.iter().chain([&self.situation.event]) {
            session.apply(event, &mut |_| {}).map_err(Diagnostic::new)?;
        }
        Ok(session)
    }
}

/// A case that the server got wrong.
#[derive(Debug)]
pub(crate) struct FailedCase {
    /// Its position in the level.
    pub(crate) index: usize,
    /// The request as the server received it.
    pub(crate) request: String,
    pub(crate) step: Step,
    /// The extra fields that were added to its message.
    pub(super) added: Option<Arc<str>>,
}

#[cfg(test)]
mod tests;
