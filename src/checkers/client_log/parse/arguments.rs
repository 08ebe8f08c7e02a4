//! The key and the values of a record.
//!
//! They are taken by name, so a cell that the operation does [not use](super::unused) cannot shift them. Position counts
//! only where there are no names: in a row without headings, and after a call such as `get(x)`.

use super::call::{self, Argument, Call, Kind, Reply};
use super::columns::Column;
use super::entry::Evidence;
use super::input::{Parsed, Problem, is_number};
use super::layout::Envelope;
use super::outcome::{Outcome, truth};
use super::record::{Cell, Record};
use super::times::Span;

impl<'a, 'l> Record<'a, 'l> {
    /// Reads a call whose arguments all have their own columns.
    pub(super) fn call_by_name(&self, kind: Kind, span: &Span, evidence: &mut Evidence) -> Parsed<'a, Call> {
        let missing = Problem { key: "linearizable.no-argument", at: self.require(Column::Operation)?.at };
        let mut arguments = Vec::with_capacity(kind.argument_count());
        arguments.push(self.key().ok_or(missing)?);
        let is_answered = span.reply(evidence.outcome()) == Reply::Received;

        match kind {
            Kind::Read if is_answered => arguments.push(self.returned_value(evidence).ok_or(missing)?),
            Kind::Read | Kind::Delete => {}
            Kind::Write | Kind::Append => arguments.push(self.written_value()?.ok_or(missing)?),
            Kind::Cas => arguments.extend(self.expected_and_new().ok_or(missing)?),
        }

        // Without an answer, a result is only a default, such as `false`. But it may still name a timeout.
        if kind != Kind::Read {
            let written = arguments[1..].last().map(|value| &*value.word);
            let results = self.result_statuses(kind, written);
            if is_answered {
                evidence.statuses.extend(results?);
            } else {
                let timeouts =
                    results.into_iter().flatten().filter(|status| status.outcome == Outcome::TimedOut);
                evidence.statuses.extend(timeouts);
            }
        }

        if kind == Kind::Cas && self.confirms_cas(evidence) {
            arguments.push(self.implied("ok"));
        }
        call::build(kind, &arguments, span.reply(evidence.outcome()), self.end)
    }

    /// Whether something says how a compare-and-set has ended. An empty status does only if no other cell could.
    fn confirms_cas(&self, evidence: &Evidence) -> bool {
        let has_word = evidence.statuses.iter().any(|status| !status.word.is_empty());
        let has_own_column = self.layout.has(Column::Swapped) || self.layout.has(Column::Result);
        has_word || (self.layout.has(Column::Error) && !has_own_column)
    }

    /// A file without keys describes a single register, whose key is empty.
    fn key(&self) -> Option<Argument<'a>> {
        if self.layout.has(Column::Key) { self.best_of(&[Column::Key]) } else { Some(self.implied("")) }
    }

    /// The first cell of these columns that holds a value, or else one with a word such as `null`.
    fn best_of(&self, columns: &[Column]) -> Option<Argument<'a>> {
        let mut blank = None;
        for column in columns {
            for cell in self.all(*column) {
                if !cell.is_blank() {
                    return Some(cell.content.clone());
                }
                if !cell.is_empty() {
                    blank.get_or_insert(&cell.content);
                }
            }
        }
        blank.cloned()
    }

    /// The value of a write or an append.
    fn written_value(&self) -> Parsed<'a, Option<Argument<'a>>> {
        if !self.layout.has(Column::Value) && !self.layout.has(Column::New) {
            // One column may hold the values of both reads and writes. A status there is no value.
            let mut results = self.filled(Column::Result);
            let value = results
                .find(|cell| truth(&cell.content.word).is_some() || self.status_in_result(cell).is_none());
            return Ok(value.map(|cell| cell.content.clone()));
        }

        let mut values = self.filled(Column::Value).chain(self.filled(Column::New));
        let Some(first) = values.next() else { return Ok(self.best_of(&[Column::Value, Column::New])) };
        match values.find(|cell| cell.content.word != first.content.word) {
            Some(other) => Err(Problem { key: "linearizable.two-values", at: other.content.at }),
            None => Ok(Some(first.content.clone())),
        }
    }

    fn expected_and_new(&self) -> Option<[Argument<'a>; 2]> {
        if self.layout.has(Column::Expected) {
            let expected = self.best_of(&[Column::Expected]).unwrap_or_else(|| self.implied("nil"));
            return Some([expected, self.best_of(&[Column::New, Column::Value])?]);
        }

        // The headings may be `value` and `new`, or `arg1` and `arg2`.
        let mut values =
            self.all(Column::Value).iter().chain(self.all(Column::New)).filter(|cell| !cell.is_empty());
        Some([values.next()?.content.clone(), values.next()?.content.clone()])
    }

    /// What a read has returned. `None` if it has no cell for that.
    fn returned_value(&self, evidence: &mut Evidence) -> Option<Argument<'a>> {
        let values = || self.cells.iter().filter(|cell| self.may_hold_read_value(cell));
        let mut candidates: Vec<&Cell<'a, 'l>> = values().filter(|cell| !cell.is_blank()).collect();
        let has_value = !candidates.is_empty();

        // Beside a value, a result may be a status. Alone, only the whole history shows whether it is a value.
        for result in self.filled(Column::Result) {
            let is_repeated = candidates.iter().any(|cell| cell.content.word == result.content.word);
            match self.status_in_result(result) {
                _ if is_repeated => {}
                Some(outcome) if has_value => evidence.statuses.push(result.status(outcome, Kind::Read)),
                Some(_) => return Some(result.content.clone()),
                None => candidates.push(result),
            }
        }
        evidence.read_from = candidates.iter().map(|cell| cell.position).collect();

        let best = match candidates.first() {
            Some(&cell) => cell,
            None => values().chain(self.all(Column::Result)).min_by_key(|cell| cell.is_empty())?,
        };
        Some(if best.is_empty() { self.implied("nil") } else { best.content.clone() })
    }

    /// Whether a read may have its value in this cell. A column for writes serves only for lack of a better one.
    fn may_hold_read_value(&self, cell: &Cell<'a, 'l>) -> bool {
        let has = |column| self.layout.has(column);
        let is_given = || self.overrides.column(cell.heading).is_some();
        let is_request = || {
            let outer_name = cell.heading.split('.').next().unwrap_or_default();
            has(Column::Result) && Envelope::named(outer_name) == Some(Envelope::Request)
        };

        match cell.column {
            Some(Column::Read) => true,
            _ if has(Column::Read) => false,
            Some(Column::Value) => is_given() || !is_request(),
            Some(Column::New) => !has(Column::Value) && !is_given() && !is_request(),
            Some(Column::Expected) => !has(Column::Value) && !has(Column::Result) && !is_given(),
            _ => false,
        }
    }

    /// The outcome that a result names, if it does not look like a value.
    fn status_in_result(&self, result: &Cell<'a, 'l>) -> Option<Outcome> {
        let word = result.text();
        let is_success = !is_number(&word) && Outcome::of_text(&word) == Outcome::Succeeded;
        let built_in = if is_success { Some(Outcome::Succeeded) } else { Outcome::named(&word) };
        self.given_outcome(&word, Kind::Read).or(built_in)
    }

    /// Reads a call from the `operation` cell and the cells that follow it.
    pub(super) fn call_by_position(
        &self,
        kind: Kind,
        operation: &'a str,
        span: &Span,
        evidence: &mut Evidence,
    ) -> Parsed<'a, Call> {
        let cells: Vec<&Cell<'a, 'l>> =
            self.cells.iter().filter(|cell| self.is_in_sequence(cell, kind)).collect();
        let problem = match self.read_sequence(operation, &cells, span, evidence) {
            Ok(call) => return Ok(call),
            Err(problem) => problem,
        };

        // The cell of the result may hold a status instead.
        for (index, cell) in cells.iter().enumerate().rev() {
            let word = cell.text();
            if cell.column >= Some(Column::Result)
                && let Some(outcome) = self.given_outcome(&word, kind).or_else(|| Outcome::named(&word))
            {
                evidence.statuses.push(cell.status(outcome, kind));
                return self.read_sequence(operation, &cells[..index], span, evidence);
            }
        }
        Err(problem)
    }

    /// Whether a cell continues the arguments of a call.
    fn is_in_sequence(&self, cell: &Cell<'a, 'l>, kind: Kind) -> bool {
        match cell.column {
            Some(Column::Key) => self.is_positional,
            Some(Column::Expected) => self.is_positional || kind == Kind::Cas,
            column => column.is_some_and(Column::is_argument),
        }
    }

    fn read_sequence(
        &self,
        operation: &'a str,
        cells: &[&Cell<'a, 'l>],
        span: &Span,
        evidence: &Evidence,
    ) -> Parsed<'a, Call> {
        let reply = span.reply(evidence.outcome());
        let is_whole_call = Kind::named(operation).is_none();

        let mut arguments = Vec::new();
        for cell in cells {
            // JSON's `null` has no text. After a whole call, it is an unused field.
            let is_null = is_whole_call && cell.content.at.is_empty();
            if !cell.is_empty() && !is_null {
                arguments.push(cell.content.clone());
            } else if cell.column == Some(Column::Expected) && Kind::named(operation) == Some(Kind::Cas) {
                arguments.push(self.implied("nil"));
            }
        }

        // Only the error shows that the result is missing. An empty cell or a status then supplies it.
        let result = self.build(operation, arguments.clone(), reply);
        let ends_empty = cells.last().is_some_and(|cell| cell.content.at.is_empty());
        let implied = match result {
            Err(problem) if problem.key == Kind::Read.usage() && ends_empty => "nil",
            Err(problem) if problem.key == Kind::Cas.usage() && self.confirms_cas(evidence) => "ok",
            _ => return result,
        };
        arguments.push(self.implied(implied));
        self.build(operation, arguments, reply)
    }

    fn build(&self, operation: &'a str, mut arguments: Vec<Argument<'a>>, reply: Reply) -> Parsed<'a, Call> {
        if let Some(kind) = Kind::named(operation) {
            // If headings name some arguments but no key, there is a single register.
            if self.layout.has_arguments() && !self.layout.has(Column::Key) {
                arguments.insert(0, self.implied(""));
            }
            return call::build(kind, &arguments, reply, self.end);
        }

        let mut call = call::read_punctuated(operation, arguments, reply)?;
        if let Some(key) = self.first(Column::Key).filter(|key| !key.is_empty() && !self.is_positional) {
            if !call.key.is_empty() && call.key != key.text() {
                return Err(Problem { key: "linearizable.two-keys", at: key.content.at });
            }
            call.key = key.text();
        }
        Ok(call)
    }

    /// An argument that is not written anywhere.
    fn implied(&self, word: &'static str) -> Argument<'a> {
        Argument { at: self.end, word: word.into() }
    }
}
