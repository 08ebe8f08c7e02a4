//! Collects what was interpreted in each operation, and sums it up in the [`ReadingNotes`] of the file.

mod rivals;

use super::call::Kind;
use super::columns::Column;
use super::layout::Layout;
use super::outcome::{Outcome, truth};
use super::unknown_column::{UnknownColumn, is_incidental};
use super::words::is_one_of;
use crate::linearizability::notes::{Doubt, ReadingNotes, Status};
use crate::linearizability::operation::Operation;
use std::collections::{BTreeMap, BTreeSet};

/// What was interpreted or left out in one operation.
#[derive(Default)]
pub(super) struct Evidence {
    pub statuses: Vec<Status>,
    pub unread: Vec<UnreadCell>,
    /// The positions of the cells that could hold what a read has returned.
    pub read_from: Vec<usize>,
    /// The positions of results that the check does not use, such as the number of deleted keys.
    pub unchecked: Vec<usize>,
}

impl Evidence {
    /// What the statuses say together, if there are any.
    pub(super) fn outcome(&self) -> Option<Outcome> {
        if let [only] = &self.statuses[..] {
            return Some(only.outcome);
        }
        let outcome = self.statuses.iter().map(|status| status.outcome).max()?;

        // `ok: false` may accompany a missing key. Beside `500` or an error's text, something else may be missing.
        let names_error = |status: &Status| {
            let is_bare = truth(&status.word).is_some() || is_one_of(&status.word, &["error", "err"]);
            status.outcome == Outcome::Error && !is_bare
        };
        let is_contradicted = outcome == Outcome::NotFound && self.statuses.iter().any(names_error);
        Some(if is_contradicted { Outcome::Error } else { outcome })
    }
}

/// A cell that has contents but no role.
pub(super) struct UnreadCell {
    pub position: usize,
    /// `None` if it is blank, or if the user has said to ignore it.
    pub word: Option<String>,
}

/// Where a status occurs.
#[derive(Default)]
struct Occurrences {
    count: usize,
    /// The kinds of the operations whose outcome it has decided.
    kinds: BTreeSet<Kind>,
}

/// The evidence of a whole file. Columns are known by their positions.
#[derive(Default)]
pub(super) struct Survey {
    statuses: BTreeMap<Status, Occurrences>,
    read_from: BTreeSet<usize>,
    unchecked: BTreeSet<usize>,
    unread: BTreeMap<usize, UnknownColumn>,
}

impl Survey {
    /// Adds an operation. `has_end` says whether the file gives it an end time, whatever its status.
    pub(super) fn add(&mut self, operation: &Operation, has_end: bool, evidence: Evidence) {
        let outcome = evidence.outcome();
        for status in evidence.statuses {
            let is_decisive = has_end && Some(status.outcome) == outcome;
            let occurrences = self.statuses.entry(status).or_default();
            occurrences.count += 1;
            if is_decisive {
                occurrences.kinds.insert(Kind::of(&operation.action));
            }
        }

        for cell in evidence.unread {
            let column = self.unread.entry(cell.position).or_default();
            if let Some(word) = cell.word {
                column.add(word, operation);
            }
        }
        self.unchecked.extend(evidence.unchecked);
        self.read_from.extend(evidence.read_from);
    }

    /// The times of `operations` must be aligned.
    pub(super) fn finish(self, layout: &Layout, operations: &[Operation], has_dates: bool) -> ReadingNotes {
        let refusal = self.decisive().find(|(status, kind)| *kind == Kind::Cas && may_be_refusal(status));
        let mut notes = ReadingNotes {
            columns: layout.columns.clone(),
            ignored_columns: self.unread.keys().map(|position| layout.heading(*position).into()).collect(),
            statuses: self.statuses.iter().map(|(status, found)| (status.clone(), found.count)).collect(),
            possible_refusal: refusal.map(|(status, _)| status.word.clone()),
            reads_from: self.surprising_source(layout),
            unchecked_columns: self.unchecked_columns(layout),
            has_dates,
            ..ReadingNotes::default()
        };

        notes.rivals = self.rivals(&notes, layout, operations);
        notes.doubt = match layout.mixed_units(has_dates) {
            Some((first, second)) => Some(Doubt::MixedUnits(first, second)),
            None => {
                self.nothing_to_check(&notes, operations).or_else(|| self.lost_results(layout, operations))
            }
        };
        notes
    }

    /// The columns that may hold what writes returned. An unknown one may, if it is empty for every read.
    fn unchecked_columns(&self, layout: &Layout) -> Vec<String> {
        let mut headings = Vec::new();
        for (position, (heading, role)) in layout.columns.iter().enumerate() {
            let is_unknown = role.is_none() && !heading.starts_with('#') && !is_incidental(heading);
            let serves_reads = self.unread.get(&position).is_some_and(UnknownColumn::is_filled_for_reads);
            if self.unchecked.contains(&position) || (is_unknown && !serves_reads) {
                headings.push(heading.clone());
            }
        }
        headings
    }

    /// Finds the ignored columns that may be why no read has a result.
    fn lost_results(&self, layout: &Layout, operations: &[Operation]) -> Option<Doubt> {
        let mut headings = Vec::new();
        for (position, column) in &self.unread {
            let heading = layout.heading(*position);
            if column.may_hide_results(heading, layout, operations) {
                headings.push(heading.to_string());
            }
        }
        (!headings.is_empty()).then_some(Doubt::NoResults(headings))
    }

    /// Each status with each kind of operation whose outcome it has decided.
    fn decisive(&self) -> impl Iterator<Item = (&Status, Kind)> {
        self.statuses.iter().flat_map(|(status, found)| found.kinds.iter().map(move |kind| (status, *kind)))
    }

    /// The heading of the results of reads, unless its role makes that obvious.
    fn surprising_source(&self, layout: &Layout) -> Option<String> {
        let usual = [Column::Read, Column::Result, Column::Value].into_iter().find(|role| layout.has(*role));
        let (heading, role) = layout.columns.get(*self.read_from.first()?)?;
        (*role != usual).then(|| heading.clone())
    }

    /// Finds an unknown word that is why no write, or no read, counts as completed.
    fn nothing_to_check(&self, notes: &ReadingNotes, operations: &[Operation]) -> Option<Doubt> {
        let completed = || operations.iter().filter(|operation| operation.end.is_some());
        let has_read = completed().any(|operation| Kind::of(&operation.action) == Kind::Read);
        let has_write = completed().any(|operation| Kind::of(&operation.action) != Kind::Read);

        let (status, _) = self.decisive().find(|(status, kind)| {
            let has_completed = if *kind == Kind::Read { has_read } else { has_write };
            // Under `error`, any text is an error, unless the column never says that there was none.
            let is_error = notes.is_error_text(status) && (has_read || has_write);
            status.outcome == Outcome::Unrecognized && !has_completed && !is_error
        })?;
        Some(Doubt::UnknownStatus(status.word.clone()))
    }
}

/// Whether stores also use this status, which counts as an error, for a comparison that has failed.
fn may_be_refusal(status: &Status) -> bool {
    let word = status.word.to_lowercase();
    status.outcome == Outcome::Error
        && (truth(&word) == Some(false) || word == "409" || word.contains("conflict"))
}
