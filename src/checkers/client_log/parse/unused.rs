//! Finds the cells that have a role, but that their operation does not use, such as the input of a read or the count that
//! a delete returns.
//!
//! It compares each cell with the finished operation, so it need not know how that was put together.

use super::call::{Call, SUCCESS, cas_result};
use super::columns::CellRole;
use super::entry::{OperationNotes, UnusedCell};
use super::outcome::{Outcome, truth};
use super::record::{Cell, Record};
use super::words::{is_one_of, value_of};
use crate::model::linearizability::operation::Action;

/// What encoders write into a field that is not in use, or harnesses for a result that is still open.
const DEFAULTS: [&str; 3] = ["0", "false", "?"];

impl Record<'_, '_> {
    /// The cells that an answered call leaves unused.
    pub(super) fn unused_cells(&self, call: &Call, evidence: &OperationNotes) -> Vec<UnusedCell> {
        // Without headings to go by, a cell too many is an error.
        if self.is_positional {
            return Vec::new();
        }

        let filled = self.cells.iter().filter(|cell| !cell.is_blank());
        let unused = filled.filter(|cell| !is_used(cell, call) && !evidence.has_read(cell));
        unused.map(|cell| UnusedCell { position: cell.position, text: cell.text() }).collect()
    }
}

impl OperationNotes {
    /// Whether a cell was read as a status, or is tried as what a read has returned.
    fn has_read(&self, cell: &Cell<'_, '_>) -> bool {
        let is_status = self.statuses.iter().any(|status| status.column.as_deref() == Some(cell.heading));
        is_status
            || (cell.role != Some(CellRole::Expected) && self.read_result_cells.contains(&cell.position))
    }
}

/// Whether a cell says no more than the call does.
fn is_used(cell: &Cell<'_, '_>, call: &Call) -> bool {
    let word = &*cell.content.text;
    let is_default = || is_one_of(word, &DEFAULTS);
    let is_value = || holds_value(cell, &call.action);
    // Beside a missing key, a store may send a message in place of the value.
    let is_not_found =
        || call.action == Action::Read(None) && Outcome::from_result_text(word) == Some(Outcome::NotFound);

    match cell.role {
        Some(CellRole::Expected | CellRole::Value | CellRole::WrittenValue) => {
            is_value() || is_default() || cell.text() == call.key || is_not_found()
        }
        Some(CellRole::ReadValue) => {
            let is_acknowledgment = is_one_of(word, &SUCCESS) && truth(word).is_none();
            is_value() || is_default() || is_acknowledgment || is_not_found() || holds_result(word, call)
        }
        Some(CellRole::Result) => {
            is_value() || is_one_of(word, &SUCCESS) || is_not_found() || holds_result(word, call)
        }
        Some(CellRole::KeyFound | CellRole::CasSucceeded) => is_default(),
        _ => true,
    }
}

/// Whether a cell has one of the values of an action. A store may echo the value that it has written.
fn holds_value(cell: &Cell<'_, '_>, action: &Action) -> bool {
    let value = value_of(&cell.content.text);
    match (action, cell.role) {
        // The first would make a write conditional, and the second is the value that the key had instead.
        (Action::Write(_) | Action::Append(_), Some(CellRole::Expected))
        | (Action::Cas { succeeded: false, .. }, Some(CellRole::ReadValue | CellRole::Result)) => false,
        (Action::Read(own) | Action::Write(own), _) => value == *own,
        (Action::Append(text), _) => value.as_ref() == Some(text),
        (Action::Cas { expected, new, .. }, _) => value == *expected || value == *new,
        (Action::OpenRead(_), _) => is_one_of(&cell.content.text, &["?"]),
        (Action::Transaction(_), _) => false,
    }
}

/// Whether a word says how a compare-and-set has ended.
fn holds_result(word: &str, call: &Call) -> bool {
    matches!(call.action, Action::Cas { succeeded, .. } if cas_result(word) == Some(succeeded))
}
