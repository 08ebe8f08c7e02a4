//! Runs the cases of a level against a server, and picks the failing case to show.
//!
//! A server may add fields of its own to its messages, which the cases lack. So if it fails, the runner finds out
//! whether it has such [extra fields](super::extra_fields), and if so runs the level again with them.
//!
//! A *case* is one event that the server must handle. It is *active* if the server must do something, and only those
//! cases earn points. A server *delegates* a step to synod if it has no handler for it yet.

use super::cases::{FailedCase, TestCase, broken_rule, lacks_valid_response};
use super::extra_fields::{self, message_type};
use super::levels::TestSuite;
use super::recording::RecordingProgram;
use super::server_under_test::ServerUnderTest;
use crate::model::rule::EXPECTED_RULE_TEXT;
use crate::sim::{Simulation, Step};
use serde_json::Value;
use std::sync::Arc;

impl ServerUnderTest<'_> {
    /// Finds out whether the server adds fields to the messages in these cases. Returns true if it does so for a type
    /// for which that was not known.
    fn discover_extra_fields(&mut self, cases: &[TestCase]) -> bool {
        let known_types = self.extended_types.len();
        let is_running = self.recover();
        if !is_running {
            return false;
        }

        for case in cases {
            let request: Value = serde_json::from_str(&case.request).unwrap_or_default();
            let message_kind = message_type(&request);
            if !self.adds_fields_to(message_kind) {
                let extra = extra_fields::of(&case.situation, &request, self);
                if extra.is_some_and(|extra| extra.has_any_value()) {
                    self.extended_types.insert(message_kind.into());
                }
            }
            if self.program.first_error().is_some() {
                break;
            }
        }

        if self.extended_types.len() == known_types {
            return false;
        }
        // The level will run again, for which the server must be running.
        self.recover()
    }
}

/// How a server did on the cases of one level.
#[derive(Debug, Default)]
pub(crate) struct LevelResult {
    /// The number of active cases that passed.
    pub(crate) passed: usize,
    /// The number of active cases that apply to this server.
    pub(crate) case_count: usize,
    /// The smallest failing case. A case that the server delegates to synod fails if the server handles other cases of
    /// the level.
    pub(crate) smallest_failure: Option<FailedCase>,
    /// Whether the server delegates the level to synod because it does not implement it yet.
    pub(crate) is_unimplemented: bool,
}

/// Runs all cases of a level against the server. Extra fields are looked for only after a failure, so a server without
/// them gets no requests beyond the cases.
pub(crate) fn run(suite: &TestSuite, cases: &[TestCase], subject: &mut ServerUnderTest<'_>) -> LevelResult {
    loop {
        let result = run_once(suite, cases, subject);
        if result.smallest_failure.is_none() {
            return result;
        }
        let has_found_more_fields = subject.discover_extra_fields(cases);
        if !has_found_more_fields {
            return result;
        }
    }
}

/// Runs the cases up to the first one without a valid response.
fn run_once(suite: &TestSuite, cases: &[TestCase], subject: &mut ServerUnderTest<'_>) -> LevelResult {
    let mut tally = Tally::new(cases);
    for (index, case) in cases.iter().enumerate() {
        let result = run_case(suite, index, case, subject);
        let must_stop = match result {
            CaseResult::InvalidResponse(_) => true,
            CaseResult::WrongStep(_) => subject.program.first_error().is_some(),
            CaseResult::NotApplicable
            | CaseResult::NotPlayed
            | CaseResult::Passed
            | CaseResult::Delegated(_) => false,
        };

        tally.add(case, result);
        if must_stop {
            break;
        }
    }
    tally.into_result()
}

/// The results of a level's cases so far.
#[derive(Default)]
struct Tally {
    /// The number of active cases that apply to this server.
    applicable: usize,
    /// The number of active cases that have passed.
    passed: usize,
    /// The number of failed cases in which the server should have done nothing.
    needless_actions: usize,
    /// The failed case to show.
    example: Option<FailedCase>,
    /// The length of the shortest request that has led to a wrong step.
    shortest_request: Option<usize>,
    first_delegated: Option<FailedCase>,
}

impl Tally {
    fn new(cases: &[TestCase]) -> Tally {
        Tally { applicable: cases.iter().filter(|case| case.is_active).count(), ..Tally::default() }
    }

    fn add(&mut self, case: &TestCase, result: CaseResult) {
        match result {
            CaseResult::NotApplicable => self.applicable -= usize::from(case.is_active),
            CaseResult::NotPlayed => {}
            CaseResult::Passed => self.passed += usize::from(case.is_active),
            CaseResult::Delegated(failed) => {
                self.first_delegated.get_or_insert(failed);
            }
            CaseResult::WrongStep(failed) => {
                self.needless_actions += usize::from(!case.is_active);
                // The shortest request makes the clearest example.
                if self.shortest_request.is_none_or(|shortest| case.request.len() < shortest) {
                    self.shortest_request = Some(case.request.len());
                    self.example = Some(failed);
                }
            }
            CaseResult::InvalidResponse(failed) => {
                self.needless_actions += usize::from(!case.is_active);
                // This must be fixed before anything else.
                self.example = Some(failed);
            }
        }
    }

    fn into_result(self) -> LevelResult {
        // Acting where nothing must be done costs a point.
        let points = self.passed.saturating_sub(self.needless_actions);

        // Delegating is a mistake only if the server has begun to implement the level.
        let is_unimplemented = self.first_delegated.is_some() && self.example.is_none() && points == 0;
        let smallest_failure = if is_unimplemented { None } else { self.example.or(self.first_delegated) };
        LevelResult { passed: points, case_count: self.applicable, smallest_failure, is_unimplemented }
    }
}

/// How a server did on one case.
enum CaseResult {
    /// The server would never have sent the message of the case.
    NotApplicable,
    /// The simulator refused the event.
    NotPlayed,
    Passed,
    /// The server left the step to synod.
    Delegated(FailedCase),
    /// Its step breaks a rule.
    WrongStep(FailedCase),
    /// It gave no valid response.
    InvalidResponse(FailedCase),
}

/// Lets the server handle the case, which has this index in its level.
fn run_case(
    suite: &TestSuite,
    index: usize,
    case: &TestCase,
    subject: &mut ServerUnderTest<'_>,
) -> CaseResult {
    let added = match adapt(case, subject) {
        Adaptation::Unchanged => None,
        Adaptation::AddFields(fields) => Some(fields),
        Adaptation::Skip => return CaseResult::NotApplicable,
    };

    let recorder =
        Arc::new(RecordingProgram::for_case(subject.program.clone(), &case.request, added.clone()));
    let Some((mut step, mut sim)) = case.situation.play(Some(recorder.clone())) else {
        return CaseResult::NotPlayed;
    };
    let request = recorder.last_request();
    if recorder.has_left_step_to_synod() {
        return CaseResult::Delegated(FailedCase { index, request, step, added });
    }

    if broken_rule(&step).is_none() {
        check_postponed(suite, case, &mut step, &mut *sim);
    }
    let Some(reason) = broken_rule(&step) else { return CaseResult::Passed };

    let is_invalid_response = lacks_valid_response(reason);
    let failed = FailedCase { index, request, step, added };
    if is_invalid_response { CaseResult::InvalidResponse(failed) } else { CaseResult::WrongStep(failed) }
}

/// Makes a step wrong if it leaves work for later that the server then fails to do. `sim` is the cluster after it.
fn check_postponed(suite: &TestSuite, case: &TestCase, step: &mut Step, sim: &mut dyn Simulation) {
    let Some(expected) = case.expected_step() else { return };
    let Some(violation) = (suite.postponed_work_check)(sim, step, &expected) else { return };

    // The step's own reasons now only explain what was expected.
    for reason in &mut step.reasons {
        reason.text_name = EXPECTED_RULE_TEXT;
    }
    step.reasons.insert(0, violation);
}

/// How a case must change for a server that adds fields to its messages.
enum Adaptation {
    Unchanged,
    /// The case's message gets the fields of this JSON object.
    AddFields(Arc<str>),
    /// The case does not apply, because the server would not have sent its message.
    Skip,
}

/// Gets the extra fields for the message of a case from the server, if it is known to add any to that type.
fn adapt(case: &TestCase, subject: &mut ServerUnderTest<'_>) -> Adaptation {
    if subject.extended_types.is_empty() {
        return Adaptation::Unchanged;
    }
    let Ok(request) = serde_json::from_str::<Value>(&case.request) else { return Adaptation::Skip };
    if !subject.adds_fields_to(message_type(&request)) {
        return Adaptation::Unchanged;
    }

    let extra = extra_fields::of(&case.situation, &request, subject);
    // A crash in the sender's handler belongs to another level, so the server is restarted.
    let is_running = subject.recover();
    if !is_running {
        return Adaptation::Unchanged;
    }

    match extra {
        Some(extra) if extra.fit_reference_message => {
            Adaptation::AddFields(Value::Object(extra.fields).to_string().into())
        }
        _ => Adaptation::Skip,
    }
}
