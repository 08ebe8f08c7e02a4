//! The hints of an exercise, and its solution.
//!
//! The author's hints come first, one after another. They describe the author's solution, and say so once that no longer
//! wins. Only after a loss do they say to go back. A learner who has moved, and has not lost, then gets the next move
//! from their own state, which [`guidance`](super::guidance) finds. When no hint is left, the solution is shown.

use super::{Page, Runner};
use crate::teaching::lesson::markup::{Block, Span, paragraph};

impl Runner {
    /// Shows one more hint; after the last one, the solution as an animation. Returns false if there is nothing to
    /// show.
    pub fn hint(&mut self) -> bool {
        if !self.can_give_hint() {
            return self.show_solution();
        }
        if self.is_mission() {
            self.ask_for_goal_hint();
            return true;
        }

        if self.has_written_hint() {
            self.set_hints_seen(self.hints_seen() + 1);
        } else {
            self.ask_for_next_move();
            // The record must show that a hint was used, even if the author wrote none.
            self.set_hints_seen(self.hints_seen().max(1));
        }
        true
    }

    /// Whether [`Runner::hint`] gives a hint. A learner who has solved a scored goal gets the best solution instead.
    pub(crate) fn can_give_hint(&self) -> bool {
        self.page == Page::Exercise && self.has_hint() && !self.offers_best()
    }

    /// Whether the task has a hint that has not been shown.
    pub fn has_hint(&self) -> bool {
        if self.is_mission() {
            return self.learner_run().is_some_and(|turn| self.has_goal_hint(&turn.run));
        }
        !self.is_solved() && (self.has_written_hint() || self.offers_next_move())
    }

    fn has_written_hint(&self) -> bool {
        let hint_count = self.task().hints.get(self.language).map_or(0, Vec::len);
        self.hints_seen() < hint_count
    }

    pub(crate) fn can_show_solution(&self) -> bool {
        (self.page == Page::Exercise || self.offers_best()) && !self.task().beats.is_empty()
    }

    /// Shows the solution. Returns false if there is none to show on this page.
    pub fn show_solution(&mut self) -> bool {
        if !self.can_show_solution() {
            return false;
        }

        self.progress_mut().shows_solution = true;
        let first_beat = 0;
        self.page = Page::Animation(first_beat);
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
            return self.goal_hint(&self.learner_run()?.run);
        }
        if let Some(hint) = self.next_move_hint() {
            return Some(paragraph(hint));
        }
        // The author's hints are for the start. They may contradict a plan from the learner's own state.
        if (self.is_solved() && !self.is_measuring_layout) || self.has_hinted_move() {
            return None;
        }

        let hint = self.every_hint().into_iter().take(self.hints_seen()).next_back()?;
        Some(if self.lost_moves().is_some() {
            self.with_preface("way.hint-passed", hint)
        } else if self.has_left_authors_solution() {
            self.with_preface("way.hint-for-start", hint)
        } else {
            hint
        })
    }

    fn with_preface(&self, key: &str, mut hint: Vec<Block>) -> Vec<Block> {
        let catalog = self.language.catalog();
        let space = if catalog.full_stop().is_ascii() { " " } else { "" };
        if let Some(first) = hint.first_mut() {
            first.spans.insert(0, Span::plain(format!("{}{space}", catalog.get(key))));
        }
        hint
    }

    /// The number of hints seen in this task.
    fn hints_seen(&self) -> usize {
        self.record.hints.get(self.task().id.get_ref()).copied().unwrap_or_default()
    }

    pub(super) fn set_hints_seen(&mut self, count: usize) {
        let task_id = self.task().id.get_ref().clone();
        self.record.hints.insert(task_id, count);
    }
}
