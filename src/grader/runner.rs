//! Runs the cases of a level against a server.

use super::cases::{FailedCase, RecordingProgram, TestCase, is_failure, violation};
use super::extra_fields::{self, message_type};
use super::levels::TestSuite;
use super::subject::Subject;
use crate::model::rule::EXPECTED;
use serde_json::Value;
use std::sync::Arc;

impl Subject<'_> {
    /// Finds out whether the server adds fields to the messages in these cases. Returns true if it does so for a type
    /// for which that was not known.
    fn discover_extra_fields(&mut self, cases: &[TestCase]) -> bool {
        let known = self.extended_types.len();
        if !self.recover() {
            return false;
        }
        for case in cases {
            let request: Value = serde_json::from_str(&case.request).unwrap_or_default();
            let kind = message_type(&request);
            if !self.adds_fields_to(kind)
                && extra_fields::of(&case.situation, &request, self).is_some_and(|extra| extra.is_used())
            {
                self.extended_types.insert(kind.into());
            }
            if self.program.failure().is_some() {
                break;
            }
        }
        self.extended_types.len() > known && self.recover()
    }
}

#[derive(Debug, Default)]
pub(crate) struct LevelResult {
    /// The number of counted cases that passed. `count` is their total.
    pub(crate) right: usize,
    pub(crate) count: usize,
    /// The smallest failing case. A case that the server delegates to synod fails if the server handles other cases of
    /// the level.
    pub(crate) wrong: Option<FailedCase>,
    /// Whether the server delegates the level to synod because it does not implement it yet.
    pub(crate) is_unimplemented: bool,
}

/// Runs all cases of a level against the server. Extra fields are looked for only after a failure, so a server without
/// them gets no requests beyond the cases.
pub(crate) fn run(suite: &TestSuite, cases: &[TestCase], subject: &mut Subject<'_>) -> LevelResult {
    loop {
        let result = run_once(suite, cases, subject);
        if result.wrong.is_none() || !subject.discover_extra_fields(cases) {
            return result;
        }
    }
}

/// Stops at the first case without a valid response.
fn run_once(suite: &TestSuite, cases: &[TestCase], subject: &mut Subject<'_>) -> LevelResult {
    let mut result =
        LevelResult { count: cases.iter().filter(|case| case.counts).count(), ..Default::default() };
    let mut spurious = 0;
    let mut smallest = usize::MAX;
    let mut delegated = None;

    for (index, case) in cases.iter().enumerate() {
        let Some(added) = added_fields(case, subject) else {
            result.count -= usize::from(case.counts);
            continue;
        };
        let recorder = Arc::new(RecordingProgram::for_case(subject.program.clone(), case, added.clone()));
        let Some((mut step, mut sim)) = case.situation.play(Some(recorder.clone())) else { continue };
        let request = recorder.request();
        if recorder.has_delegated() {
            delegated = delegated.or(Some(FailedCase { index, request, step, added }));
            continue;
        }

        if violation(&step).is_none()
            && let Some(expected) = case.expected_step()
            && let Some(reason) = (suite.check_postponed)(&mut *sim, &step, &expected)
        {
            step.reasons.iter_mut().for_each(|reason| reason.says = EXPECTED);
            step.reasons.insert(0, reason);
        }

        let Some(has_failed) = violation(&step).map(is_failure) else {
            result.right += usize::from(case.counts);
            continue;
        };
        spurious += usize::from(!case.counts);
        if has_failed || case.request.len() < smallest {
            smallest = case.request.len();
            result.wrong = Some(FailedCase { index, request, step, added });
        }
        if has_failed || subject.program.failure().is_some() {
            break;
        }
    }

    // Acting where nothing must be done is also wrong.
    result.right = result.right.saturating_sub(spurious);
    if delegated.is_some() && result.wrong.is_none() {
        result.is_unimplemented = result.right == 0;
        if !result.is_unimplemented {
            result.wrong = delegated;
        }
    }
    result
}

/// The fields to add to the message of a case, if any. The outer `None` means that the case does not apply, because
/// the server would not have sent this message.
fn added_fields(case: &TestCase, subject: &mut Subject<'_>) -> Option<Option<Arc<str>>> {
    if subject.extended_types.is_empty() {
        return Some(None);
    }
    let request: Value = serde_json::from_str(&case.request).ok()?;
    if !subject.adds_fields_to(message_type(&request)) {
        return Some(None);
    }
    let extra = extra_fields::of(&case.situation, &request, subject);
    // A crash in the sender's handler belongs to another level.
    if !subject.recover() {
        return Some(None);
    }
    extra.filter(|extra| extra.is_exact).map(|extra| Some(Value::Object(extra.fields).to_string().into()))
}
