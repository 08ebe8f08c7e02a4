//! The hints of an exercise, and its solution.
//!
//! The [written hints that fit](Runner::fitting_hints) come first, one after another. A learner who has moved, and has not
//! lost, then gets the next move from their own state, which [`guidance`](super::guidance) finds. When no hint is left,
//! the solution is shown.
//!
//! A hint goes away with the next move. On a screen, asking then first brings the last written one back, if it still fits.

use super::{Page, Runner};
use crate::sim::history::MomentId;
use crate::teaching::lesson::library::is_built_in;
use crate::teaching::lesson::markup::{Block, Span};

impl Runner {
    /// Shows one more hint; after the last one, the solution as an animation. Returns false if there is nothing to
    /// show.
    pub fn show_next_hint(&mut self) -> bool {
        if !self.can_give_hint() {
            return self.show_solution();
        }

        if self.is_mission() {
            self.advance_written_hint(None);
        } else if self.can_repeat_hint() {
            self.progress_mut().hint_asked_at = self.learner_step();
        } else if self.has_written_hint() {
            self.progress_mut().shown_hints += 1;
            self.progress_mut().hint_asked_at = self.learner_step();
            self.forget_hinted_moves();
            self.record_hint_shown();
        } else {
            self.ask_for_next_move();
        }
        true
    }

    /// Records that the learner has been shown a hint: a written one, or one from a search.
    pub(crate) fn record_hint_shown(&mut self) {
        let task_id = self.task().id.get_ref().clone();
        let count = self.record.hints.entry(task_id).or_default();
        *count = count.saturating_add(1);
    }

    /// The written hints of an exercise or a goal that may be shown now.
    ///
    /// In a built-in lesson, the first hint is an idea that is true in every position. The later ones describe the author's
    /// moves, so a search takes their place once the learner has moved, unless it has no move. Other authors have not
    /// promised such a first hint, and keep all of theirs.
    pub(super) fn fitting_hints(&self, mut hints: Vec<Vec<Block>>, prefers_search: bool) -> Vec<Vec<Block>> {
        if prefers_search && is_built_in(&self.lesson.file) {
            hints.truncate(1);
        }
        hints
    }

    fn fitting_exercise_hints(&self) -> Vec<Vec<Block>> {
        let prefers_search = self.move_count() > 0 && self.moves_to_undo_loss().is_none();
        self.fitting_hints(self.every_hint(), prefers_search)
    }

    /// Whether [`Runner::show_next_hint`] gives a hint. A learner who has solved a scored goal gets the best solution
    /// instead.
    pub(crate) fn can_give_hint(&self) -> bool {
        self.page == Page::Exercise && self.has_unshown_hint() && !self.offers_best_solution()
    }

    /// Whether the task has a hint that has not been shown.
    pub fn has_unshown_hint(&self) -> bool {
        if self.is_mission() {
            return self.learner_run().is_some_and(|turn| self.has_written_hint_left(&turn.run));
        }
        !self.is_solved() && (self.can_repeat_hint() || self.has_written_hint() || self.offers_next_move())
    }

    fn has_written_hint(&self) -> bool {
        self.progress().shown_hints < self.fitting_exercise_hints().len()
    }

    /// The step of the learner's run; `None` at its start.
    pub(super) fn learner_step(&self) -> Option<MomentId> {
        Some(self.learner_run().filter(|turn| turn.attempt.event_count() > 0)?.run.history().cursor())
    }

    /// Whether a move has hidden a written hint that still fits. A printed one can still be read.
    fn can_repeat_hint(&self) -> bool {
        self.is_in_tui
            && self.progress().hint_asked_at != self.learner_step()
            && self.last_written_hint().is_some()
    }

    pub(crate) fn can_show_solution(&self) -> bool {
        (self.page == Page::Exercise || self.offers_best_solution()) && !self.task().beats.is_empty()
    }

    /// Shows the solution. Returns false if there is none to show on this page.
    pub fn show_solution(&mut self) -> bool {
        if !self.can_show_solution() {
            return false;
        }

        self.progress_mut().shows_solution = true;
        let first_beat = 0;
        self.page = Page::Animation { beat: first_beat };
        true
    }

    /// All hints of the current task.
    pub fn every_hint(&self) -> Vec<Vec<Block>> {
        if let Some(hints) = self.mission_hints() {
            return hints;
        }
        let Some(hints) = self.task().hints.get(self.language) else { return Vec::new() };
        hints.iter().map(|hint| self.fill_prose(hint, self.initial_facts())).collect()
    }

    /// The hint on the page: the next move if the learner has asked for it, or else the last of the author's.
    pub(super) fn newest_hint(&self) -> Option<Vec<Block>> {
        if self.is_mission() && !self.is_measuring_layout {
            return self.current_written_hint(&self.learner_run()?.run);
        }
        if let Some(hint) = self.next_move_hint() {
            return Some(hint);
        }
        let is_asked_here = self.progress().hint_asked_at == self.learner_step() && !self.is_solved();
        self.last_written_hint().filter(|_| is_asked_here || self.is_measuring_layout)
    }

    /// The written hint that was shown last, if it still fits.
    fn last_written_hint(&self) -> Option<Vec<Block>> {
        // The author's hints are for the start. They may contradict a plan from the learner's own state.
        if self.has_hinted_move() {
            return None;
        }

        // The count of a lesson that is resumed includes the suggested moves.
        let index = self.progress().shown_hints.min(self.every_hint().len()).checked_sub(1)?;
        let hint = self.fitting_exercise_hints().into_iter().nth(index)?;
        Some(match self.preface_key(index) {
            Some(key) => self.with_preface(key, hint),
            None => hint,
        })
    }

    /// The catalog key of the warning that the written hint with this index needs in the learner's state.
    fn preface_key(&self, index: usize) -> Option<&'static str> {
        let is_lost = self.moves_to_undo_loss().is_some();
        let is_for_start = if is_built_in(&self.lesson.file) {
            is_lost && index > 0
        } else {
            !is_lost && self.has_left_authors_solution()
        };
        if is_for_start { Some("way.hint-for-start") } else { is_lost.then_some("way.hint-passed") }
    }

    fn with_preface(&self, key: &str, mut hint: Vec<Block>) -> Vec<Block> {
        let catalog = self.language.catalog();
        let space = if catalog.full_stop().is_ascii() { " " } else { "" };
        if let Some(first) = hint.first_mut() {
            first.spans.insert(0, Span::plain(format!("{}{space}", catalog.get(key))));
        }
        hint
    }
}
