//! The cells of a record that say how its operation ended.

use super::call::{Kind, cas_result};
use super::columns::Column;
use super::history::Status;
use super::input::{Parsed, Problem, is_number};
use super::outcome::{NOTHING, Outcome, truth};
use super::record::{Cell, Record};
use super::words::is_one_of;

impl Cell<'_, '_> {
    pub(super) fn status(&self, outcome: Outcome, kind: Kind) -> Status {
        let column = if self.heading.is_empty() { None } else { Some(self.heading.into()) };
        Status { column, outcome: outcome.for_kind(kind), word: self.text() }
    }
}

impl<'a> Record<'a, '_> {
    /// What the columns for statuses say.
    pub(super) fn statuses(&self, kind: Kind) -> Parsed<'a, Vec<Status>> {
        let mut statuses = Vec::new();
        for column in [Column::Status, Column::Flag, Column::Error] {
            for cell in self.all(column) {
                statuses.push(self.read_status(cell, column, kind)?);
            }
        }

        // A column that the user has called `swapped` may also hold the results of reads, which would be lost.
        if kind == Kind::Read
            && let Some(cell) = self.filled(Column::Swapped).find(|cell| truth(&cell.content.word).is_none())
            && self.overrides.column(cell.heading).is_some()
        {
            return Err(Problem { key: "linearizable.result-in-swapped", at: cell.content.at });
        }

        // After an error, `found` and `swapped` only hold their default, which is false.
        let answer_column = match kind {
            Kind::Read => Column::Found,
            Kind::Cas => Column::Swapped,
            Kind::Write | Kind::Append | Kind::Delete => return Ok(statuses),
        };
        if statuses.iter().all(|status| status.outcome.is_answer()) {
            for cell in self.filled(answer_column) {
                statuses.push(self.read_status(cell, answer_column, kind)?);
            }
        }
        Ok(statuses)
    }

    fn read_status(&self, cell: &Cell<'a, '_>, column: Column, kind: Kind) -> Parsed<'a, Status> {
        let word = &cell.content.word;
        // What the user says about an empty or false `ok` does not turn such an `error` beside it into an error.
        let is_unset = word.is_empty() || truth(word) == Some(false);
        let is_no_error = is_unset && column == Column::Error && self.layout.has(Column::Flag);
        let given = self.overrides.outcome(word, kind).filter(|_| !is_no_error);

        let outcome = given.or_else(|| Outcome::of_cell(word, column));
        let outcome = outcome.ok_or(Problem { key: "linearizable.status", at: cell.content.at })?;
        Ok(cell.status(outcome, kind))
    }

    /// Whether a status or a result says that the operation succeeded. The absence of an error does not.
    pub(super) fn has_word_of_success(&self, kind: Kind) -> bool {
        let mut statuses = self.statuses(kind).unwrap_or_default();
        statuses.extend(self.result_statuses(kind, None).unwrap_or_default());

        let errors = self.all(Column::Error);
        statuses.iter().any(|status| {
            let is_under_error = errors.iter().any(|cell| status.column.as_deref() == Some(cell.heading));
            status.outcome == Outcome::Succeeded && !is_under_error && !is_one_of(&status.word, &NOTHING)
        })
    }

    /// What the user has said about a result. If the file has statuses, a meaning for all operations is about those.
    pub(super) fn given_outcome(&self, result: &str, kind: Kind) -> Option<Outcome> {
        if self.layout.has_status() {
            self.overrides.outcome_in_scope(result, Some(kind))
        } else {
            self.overrides.outcome(result, kind)
        }
    }

    /// What the results of any operation but a read say. `written` is its value, which a store may echo.
    pub(super) fn result_statuses(&self, kind: Kind, written: Option<&str>) -> Parsed<'a, Vec<Status>> {
        let mut statuses = Vec::new();
        for cell in self.filled(Column::Read).chain(self.filled(Column::Result)) {
            let word = cell.text();
            let is_echo = written == Some(&*cell.content.word);
            // A delete may return the number of keys, and a write beside its status a version.
            let is_count = is_number(&word) && (kind == Kind::Delete || self.layout.has_status());

            let outcome = match cas_result(&word).filter(|_| kind == Kind::Cas) {
                Some(true) => Outcome::Succeeded,
                Some(false) => Outcome::Refused,
                None if cell.column == Some(Column::Read) => continue,
                None if kind != Kind::Cas && (is_echo || is_count) => continue,
                // A number may be a value, and need not be an HTTP status.
                None if is_number(&word) => Outcome::Unrecognized,
                None => Outcome::of_text(&word),
            };

            let outcome = self.given_outcome(&word, kind).unwrap_or(outcome);
            if outcome == Outcome::Unrecognized {
                return Err(Problem { key: "linearizable.unknown-result", at: cell.content.at });
            }
            statuses.push(cell.status(outcome, kind));
        }
        Ok(statuses)
    }
}
