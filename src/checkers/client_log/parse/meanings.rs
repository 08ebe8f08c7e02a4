//! What the statuses of a log may mean, besides what they were read as.
//!
//! Each meaning becomes one of the [alternative readings](ReadingNotes::alternative_readings). No word is guessed from its
//! sound: unless it is known, it gets every meaning that its place in the log allows.

use super::call::OperationKind;
use super::columns::CellRole;
use super::hints::last_word;
use super::history::{ReadingNotes, Status};
use super::outcome::{Outcome, may_mean_no, may_mean_yes, says_failed};
use super::overrides::Override;
use crate::util::text::grouped;
use std::collections::{BTreeMap, BTreeSet};

/// How a log uses each of its statuses.
#[derive(Default)]
pub(super) struct StatusUses(BTreeMap<Status, Use>);

#[derive(Default)]
struct Use {
    count: usize,
    /// The kinds of the operations whose outcome it has decided.
    kinds: BTreeSet<OperationKind>,
    /// Whether it has decided one beside the text of an error.
    has_reason: bool,
}

impl StatusUses {
    /// Counts a status, which may have `decided` the outcome of an operation.
    pub(super) fn add(&mut self, status: &Status, decided: Option<OperationKind>, has_reason: bool) {
        let used = self.0.entry(status.clone()).or_default();
        used.count += 1;
        used.kinds.extend(decided);
        used.has_reason |= has_reason && decided.is_some();
    }

    pub(super) fn unrecognized_in_reads(&self) -> Vec<Status> {
        let of_reads = self.0.iter().filter(|(_, used)| used.kinds.contains(&OperationKind::Read));
        of_reads
            .map(|(status, _)| status)
            .filter(|status| status.outcome == Outcome::Unrecognized)
            .cloned()
            .collect()
    }

    pub(super) fn forget(&mut self, status: &Status) {
        self.0.remove(status);
    }

    /// Notes the counts and the other meanings.
    pub(super) fn report(self, notes: &mut ReadingNotes) {
        // Results that are all empty are no statuses.
        if self.0.keys().all(|status| status.is_silent() && notes.is_in_column(status, CellRole::Result)) {
            return;
        }

        let mut alternatives = Vec::new();
        for (_, statuses) in grouped(self.0.iter().map(|entry| (&entry.0.column, entry))) {
            let column = Column::of(&statuses, notes);
            for (status, used) in statuses {
                let meanings = used.kinds.iter().flat_map(|kind| column.other_meanings(status, used, *kind));
                alternatives.extend(meanings);
            }
        }
        notes.alternative_readings.extend(alternatives);
        notes.status_counts = self.0.into_iter().map(|(status, used)| (status, used.count)).collect();
    }
}

/// What the statuses of one column show together.
struct Column<'a> {
    notes: &'a ReadingNotes,
    /// How many of them mark a success, or may.
    success_count: usize,
    /// The kinds of the operations that have a word which does.
    kinds_with_word: BTreeSet<OperationKind>,
    /// Whether it is a column of errors in which only an empty cell, `0` or `false` marks a success.
    has_only_errors: bool,
}

impl<'a> Column<'a> {
    fn of(statuses: &[(&Status, &Use)], notes: &'a ReadingNotes) -> Column<'a> {
        let successes = || statuses.iter().filter(|(status, _)| status.outcome == Outcome::Succeeded);
        let has_only_errors = successes().any(|(status, _)| notes.is_in_column(status, CellRole::Error))
            && successes().all(|(status, _)| status.is_silent() || status.is_bare());

        let candidates = statuses.iter().filter(|(status, _)| status.outcome <= Outcome::Unrecognized);
        let words = candidates.clone().filter(|(status, _)| !status.is_silent() && !has_only_errors);
        let kinds_with_word = words.flat_map(|(_, used)| &used.kinds).copied().collect();
        Column { notes, success_count: candidates.count(), kinds_with_word, has_only_errors }
    }

    fn other_meanings(&self, status: &Status, used: &Use, kind: OperationKind) -> Vec<Override> {
        let Status { word, outcome, .. } = status;
        let meaning = |scope, outcome| Override::Status(scope, word.clone(), outcome);
        let no = meaning(Some(kind), denial(kind));
        // One kind of operation may return `ok`, and another nothing. After a `cas`, `failed` is a refusal.
        let is_result = self.notes.is_in_column(status, CellRole::Result);

        // An encoder may leave out `false`, and a call that has raised an exception may have no status.
        if status.is_silent() && self.kinds_with_word.iter().any(|other| *other == kind || !is_result) {
            let unknown = meaning(Some(kind), Outcome::AmbiguousError);
            // A read without a value has found nothing either way.
            return if kind == OperationKind::Read { vec![unknown] } else { vec![unknown, no] };
        }

        // Many harnesses log every exception as a failure, even a timeout.
        let may_be_exception =
            says_failed(word) || (used.has_reason && Outcome::of_text(word) == Outcome::Failed);
        if *outcome == Outcome::Failed && kind != OperationKind::Read && may_be_exception {
            return vec![meaning(is_result.then_some(kind), Outcome::AmbiguousError)];
        }
        // A flag such as `unknown: true` says by its name that no answer came.
        let is_unknown_flag =
            status.is_bare() && status.column.as_deref().is_some_and(|name| !may_mean_no(&last_word(name)));
        if !outcome.is_unknown() || is_unknown_flag {
            return Vec::new();
        }

        // `{}` is no error's text.
        let is_error = self.has_only_errors && word.contains(char::is_alphanumeric);
        let may_be_yes = !is_error && may_mean_yes(word, *outcome);
        // If the only word that may mark a success were a denial, nothing would have succeeded.
        let is_only_success = *outcome == Outcome::Unrecognized && self.success_count == 1;
        let may_be_no =
            may_mean_no(word) && !is_only_success && !(status.is_bare() && self.has_answer_column(kind));

        let yes = may_be_yes.then(|| meaning(None, Outcome::Succeeded));
        yes.into_iter().chain(may_be_no.then_some(no)).collect()
    }

    /// Whether the store's "no" has a column of its own, so that `ok: false` need not stand for it.
    fn has_answer_column(&self, kind: OperationKind) -> bool {
        match kind {
            OperationKind::Read => self.notes.has_column(CellRole::KeyFound),
            OperationKind::Cas => self.notes.has_column(CellRole::CasSucceeded),
            OperationKind::Write | OperationKind::Append | OperationKind::Delete => false,
        }
    }
}

/// The strictest meaning of a "no" from the store. A history that passes with it also passes if there was just no effect.
fn denial(kind: OperationKind) -> Outcome {
    match kind {
        OperationKind::Read | OperationKind::Delete => Outcome::NotFound,
        OperationKind::Cas => Outcome::CasMismatch,
        OperationKind::Write | OperationKind::Append => Outcome::Failed,
    }
}
