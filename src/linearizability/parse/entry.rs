//! Collects the operations of a list, a table or JSON lines into a history.
//!
//! A failed operation had no effect, so it is only counted.

use super::call::{Call, Reply};
use super::evidence::{Evidence, Survey};
use super::layout::Layout;
use super::outcome::Outcome;
use super::times::{Clock, Span, align, count_from_first_start};
use super::{MAX_OPERATIONS, Parsed, Problem};
use crate::linearizability::operation::{Action, History, Operation};

/// An operation as one line describes it.
pub(super) struct Entry {
    /// Its times lack their fractions until they are [aligned](align). It has no end unless it was answered.
    operation: Operation,
    span: Span,
    evidence: Evidence,
}

impl Span {
    /// Whether the line must give the result of an operation with these times. Any status but success replaces it.
    pub(super) fn reply(&self, outcome: Option<Outcome>) -> Reply {
        let has_succeeded = outcome.is_none_or(|outcome| outcome == Outcome::Succeeded);
        if self.end.is_some() && has_succeeded { Reply::Received } else { Reply::Missing }
    }
}

impl Entry {
    pub(super) fn new(client: &str, span: Span, call: Call, evidence: Evidence) -> Entry {
        // An error is no answer: the request may take effect after it.
        let outcome = evidence.outcome().unwrap_or(Outcome::Succeeded);
        let end = span.end.filter(|_| outcome.is_answer()).map(|end| end.whole);

        let action = match (outcome, call.action) {
            // A delete that finds nothing changes nothing, so it is a read too.
            (Outcome::NotFound, _) => Action::Read(None),
            (Outcome::Refused, Action::Cas { expected, new, .. }) => {
                Action::Cas { expected, new, succeeded: false }
            }
            (_, action) => action,
        };
        Entry { operation: Operation::new(client, span.start.whole, end, &call.key, action), span, evidence }
    }
}

impl From<Operation> for Entry {
    fn from(operation: Operation) -> Entry {
        let span =
            Span { start: operation.start.into(), end: operation.end.map(Into::into), clock: Clock::Number };
        Entry { operation, span, evidence: Evidence::default() }
    }
}

/// A history that is being collected. All of its entries must be written alike.
#[derive(Default)]
pub(super) struct Entries {
    pub history: History,
    /// The exact times of each operation.
    spans: Vec<Span>,
    /// The kind of the times so far.
    clock: Option<Clock>,
    survey: Survey,
}

impl Entries {
    /// Adds the entry that was read from `source`, which begins on this line.
    pub(super) fn add<'a>(&mut self, entry: Entry, source: &'a str, line: usize) -> Parsed<'a, ()> {
        let Entry { operation, span, evidence } = entry;
        let history = &mut self.history;
        if history.operations.len() == MAX_OPERATIONS {
            return Err(Problem { key: "linearizable.too-long", at: source });
        }
        if let Some(first) = history.operations.first()
            && first.key.is_empty() != operation.key.is_empty()
        {
            return Err(Problem { key: "linearizable.some-keys", at: source });
        }
        let first_clock = *self.clock.get_or_insert(span.clock);
        if first_clock != span.clock {
            return Err(Problem { key: "linearizable.mixed-times", at: source });
        }

        let has_failed = evidence.outcome() == Some(Outcome::Failed);
        self.survey.add(&operation, span.end.is_some(), evidence);
        if has_failed {
            history.failed += 1;
        } else {
            self.spans.push(Span { end: operation.end.and(span.end), ..span });
            history.operations.push(Operation { line, ..operation });
        }
        Ok(())
    }

    /// Brings the times of all operations to one scale, and returns the history. `text` is where the entries were read.
    pub(super) fn finish<'a>(self, text: &'a str, layout: &Layout) -> Parsed<'a, History> {
        let mut history = self.history;
        if history.operations.is_empty() && history.failed == 0 {
            return Err(Problem { key: "linearizable.empty", at: &text[..0] });
        }

        align(&mut history.operations, &self.spans, text)?;
        let has_dates = self.clock != Some(Clock::Number);
        history.notes = self.survey.finish(layout, &history.operations, has_dates);
        if has_dates {
            count_from_first_start(&mut history.operations);
        }
        history.has_untyped_values = true;
        Ok(history)
    }
}
