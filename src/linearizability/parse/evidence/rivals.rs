//! Finds the [rival readings](Rival) that the evidence of a whole file suggests.

use super::Survey;
use crate::linearizability::notes::{Challenges, ReadingNotes, Rival, Status};
use crate::linearizability::operation::Operation;
use crate::linearizability::parse::call::Kind;
use crate::linearizability::parse::columns::Column;
use crate::linearizability::parse::hints;
use crate::linearizability::parse::layout::Layout;
use crate::linearizability::parse::outcome::{Outcome, truth};

impl Survey {
    pub(super) fn rivals(
        &self,
        notes: &ReadingNotes,
        layout: &Layout,
        operations: &[Operation],
    ) -> Vec<Rival> {
        let mut rivals = self.rival_statuses(notes);
        rivals.extend(self.rival_sources(layout));
        rivals.extend(rival_duration(layout, operations));
        for (position, column) in &self.unread {
            rivals.extend(column.rivals(layout.heading(*position), layout, operations));
        }
        rivals
    }

    /// If several columns could hold what the reads returned, each may be the right one or a wrong one.
    fn rival_sources(&self, layout: &Layout) -> Vec<Rival> {
        let mut sources: Vec<_> =
            self.read_from.iter().filter_map(|position| layout.columns.get(*position)).collect();
        sources.sort_by_key(|(_, role)| *role);

        // The reader has preferred the first.
        let mut rivals = Vec::new();
        for (heading, _) in sources.iter().skip(1) {
            rivals.push(Rival::column(heading, Column::Read, Column::Ignored, Challenges::Both));
            rivals.push(Rival::column(heading, Column::Ignored, Column::Read, Challenges::Violation));
        }
        rivals
    }

    fn rival_statuses(&self, notes: &ReadingNotes) -> Vec<Rival> {
        let successes: Vec<_> =
            self.decisive().filter(|(status, _)| status.outcome == Outcome::Succeeded).collect();
        self.decisive().filter_map(|(status, kind)| rival_status(status, kind, &successes, notes)).collect()
    }
}

/// What else a status may mean for one kind of operation.
fn rival_status(
    status: &Status,
    kind: Kind,
    successes: &[(&Status, Kind)],
    notes: &ReadingNotes,
) -> Option<Rival> {
    if status.outcome == Outcome::Unrecognized {
        // Under `error`, any text is an error. But `{}` is no text.
        if notes.is_error_text(status) && status.word.contains(char::is_alphanumeric) {
            return None;
        }
        let answer = plausible_answer(&status.word, kind, has_other_success(status, kind, successes))?;
        return Some(Rival::answer(None, &status.word, answer));
    }

    // Alone, the word may come from the store and not from the connection.
    if status.outcome == Outcome::Error && kind != Kind::Read && status.word.eq_ignore_ascii_case("refused") {
        return Some(Rival::answer(None, &status.word, Outcome::Refused));
    }

    if kind == Kind::Write && has_returned_false(status, notes) {
        return Some(Rival::answer(Some(kind), &status.word, Outcome::Failed));
    }

    // Some encoders leave out a field that is false.
    let is_missing_flag = status.word.is_empty() && notes.is_in_column(status, Column::Flag);
    (is_missing_flag && has_other_success(status, kind, successes)).then(|| Rival::silent_error(kind))
}

/// Whether the same column has another word for the success of such an operation.
fn has_other_success(status: &Status, kind: Kind, successes: &[(&Status, Kind)]) -> bool {
    let mut of_same_kind = successes.iter().filter(|(_, other_kind)| *other_kind == kind);
    of_same_kind.any(|(other, _)| other.column == status.column && *other != status)
}

/// Unlike `ok: false`, the result `false` may come from the store, which has then declined a conditional write.
fn has_returned_false(status: &Status, notes: &ReadingNotes) -> bool {
    status.outcome == Outcome::Error
        && truth(&status.word) == Some(false)
        && notes.is_in_column(status, Column::Result)
}

/// The answer that an unknown status may be. Beside another word for success, it is more likely an error.
fn plausible_answer(word: &str, kind: Kind, has_other_success: bool) -> Option<Outcome> {
    let is_negated = hints::NEGATION.fits(word);
    let names_effect = hints::EFFECT.fits(word);
    let denies_effect = is_negated && names_effect;

    match kind {
        _ if hints::TROUBLE.fits(word) => None,
        Kind::Read if denies_effect || hints::ABSENCE.fits(word) => Some(Outcome::NotFound),
        Kind::Cas if denies_effect || hints::MISMATCH.fits(word) => Some(Outcome::Refused),
        _ if hints::INVALID.fits(word) => Some(Outcome::Failed),
        _ if is_negated => None,
        _ => (names_effect || !has_other_success).then_some(Outcome::Succeeded),
    }
}

/// An end such as `response_time` may be a duration, if the clock starts near 0 and each client would still wait for
/// one reply before its next request.
fn rival_duration(layout: &Layout, operations: &[Operation]) -> Option<Rival> {
    let start = layout.heading_of(Column::Start)?;
    let end = layout.heading_of(Column::End)?;
    if !hints::RESPONSE.fits(end) || hints::INSTANT.fits(end) || hints::INVOCATION.fits(start) {
        return None;
    }

    let first_start = operations.iter().map(|operation| operation.start).min()?;
    let last_end = operations.iter().filter_map(|operation| operation.end).max()?;
    let starts_near_zero = first_start <= last_end / 2;

    let mut by_client: Vec<&Operation> = operations.iter().collect();
    by_client.sort_by_key(|operation| (&operation.client, operation.start));
    let has_overlap = by_client.iter().zip(&by_client[1..]).any(|(earlier, later)| {
        earlier.client == later.client
            && earlier.end.is_some_and(|duration| duration > later.start - earlier.start)
    });

    (starts_near_zero && !has_overlap)
        .then(|| Rival::column(end, Column::Duration, Column::End, Challenges::Violation))
}
