//! Gives the futile attempts that a [trail](super) only counts their rows back, if a picture has room to spare.

use super::Trail;
use super::selection::PartialRow;
use super::shown::{TrailContext, TrailRow};
use std::collections::BTreeSet;
use std::sync::Arc;

/// A futile attempt that is only counted.
#[derive(Clone, Debug)]
pub(crate) struct FoldedFutileAttempt {
    /// The index of the row that counts it, which begins the next attempt.
    counted_by: usize,
    pub rows: Vec<Arc<TrailRow>>,
}

impl Trail {
    /// The futile attempts among the last rows at the present step, the latest first, as far as a screen may have room
    /// for them. The rows of `known` attempts that have not changed are reused.
    pub fn folded_attempts(
        &mut self,
        view: TrailContext<'_>,
        known: &[FoldedFutileAttempt],
    ) -> Vec<FoldedFutileAttempt> {
        let step = view.history.depth(view.moment);
        let shown = self.last_parts(step);
        let folded = self.folded_parts(&shown, step);
        if folded.is_empty() {
            return Vec::new();
        }

        let folded_parts = folded.iter().flat_map(|(_, parts)| parts.iter().copied());
        let all: Vec<PartialRow> = folded_parts.chain(shown).collect();
        self.find_outcomes(&all, view.history, None);

        let known_rows: Vec<_> = known.iter().flat_map(|attempt| attempt.rows.iter().cloned()).collect();
        let attempts = folded.into_iter().map(|(counted_by, parts)| {
            let mut rows = self.describe_among(&parts, &all, view, &known_rows);
            self.elections.mark_rival_rows(&mut rows, step);
            FoldedFutileAttempt { counted_by, rows }
        });
        attempts.collect()
    }

    /// For each attempt, the index of the row that counts it, and its own rows that are not `shown` anyway.
    fn folded_parts(&self, shown: &[PartialRow], step: u64) -> Vec<(usize, Vec<PartialRow>)> {
        let mut indexes: BTreeSet<usize> = shown.iter().map(|part| part.index).collect();
        let fold_of = |index: &usize| Some((*index, self.rows[*index].fold?));

        let mut attempts = Vec::new();
        let mut end = self.rows.len();
        while indexes.len() < self.shown_rows
            && let Some((counted_by, fold)) = indexes.range(..end).rev().find_map(fold_of)
        {
            let mut parts = Vec::new();
            for &index in self.drawn.range(fold.last_attempt..counted_by) {
                if self.is_drawn_at(index, step) && indexes.insert(index) {
                    parts.push(self.part_at(index, step));
                }
            }
            attempts.push((counted_by, parts));
            end = counted_by;
        }
        attempts
    }
}

/// The rows of a trail together with the latest of its folded attempts that fit whole into `spare_rows`.
pub(crate) fn with_attempts_unfolded(
    trail: &[Arc<TrailRow>],
    attempts: &[FoldedFutileAttempt],
    mut spare_rows: usize,
) -> Vec<Arc<TrailRow>> {
    let mut rows = trail.to_vec();
    for attempt in attempts {
        let Some(left) = spare_rows.checked_sub(attempt.rows.len()) else { break };
        spare_rows = left;

        // The first row of the attempt counts those before it.
        if let Some(row) = rows.iter_mut().find(|row| row.index == attempt.counted_by) {
            Arc::make_mut(row).omitted_timeouts = 0;
        }
        rows.extend(attempt.rows.iter().cloned());
    }
    rows.sort_by_key(|row| row.index);
    rows
}
