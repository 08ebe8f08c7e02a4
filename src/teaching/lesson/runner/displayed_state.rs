//! The state that the diagram of a page shows.
//!
//! Usually it is a played state of the lesson's own run. During an exercise it is the state of the learner's run, which
//! stays on the screen for the conclusion if the conclusion is true of it.
//!
//! A *played state* is the state after a *beat*, which is a few commands with one sentence. An `Animation` page
//! animates one beat. The learner's run is their [`LearnerRun`]. A *claim* is an expression that proves a sentence.

use super::{AnimationRange, LearnerRun, Page, Runner};
use crate::model::Facts;
use crate::session::Session;
use crate::teaching::lesson::article;
use crate::teaching::lesson::format::{SpannedExpr, Task, TaskKind};
use std::sync::Arc;

impl Runner {
    /// The facts of the diagram.
    pub fn facts(&self) -> Arc<Facts> {
        match self.displayed_turn() {
            Some(turn) => turn.facts(),
            None => self.played_state().facts.clone(),
        }
    }

    /// The learner's own run, if the diagram shows it.
    pub(super) fn displayed_turn(&self) -> Option<&LearnerRun> {
        let turn = self.learner_run()?;
        let is_displayed = match self.page {
            Page::Text | Page::Animation { .. } => false,
            Page::Exercise => true,
            Page::Answer | Page::Exam | Page::End => self.concludes_with_own_run(self.task_index),
        };
        if is_displayed { Some(turn) } else { None }
    }

    /// Whether the learner's run stays on the screen for the conclusion of the task with this index.
    pub(super) fn concludes_with_own_run(&self, task: usize) -> bool {
        let progress = &self.progress[task];
        let Some(turn) = progress.turn.as_ref().filter(|_| !progress.shows_solution) else { return false };
        let facts = turn.facts();
        conclusion_claims(&self.lesson.tasks[task]).all(|claim| claim.is_true(&facts))
    }

    /// Whether the diagram shows the end of the lesson's solution because the conclusion does not hold in the learner's
    /// run. During layout, whether that can happen.
    pub fn shows_authors_solution(&self) -> bool {
        if self.is_measuring_layout {
            return self.task().kind == TaskKind::Exercise && conclusion_claims(self.task()).next().is_some();
        }
        let has_acted = self.learner_run().is_some() && !self.progress().shows_solution;
        self.page == Page::Answer && has_acted && self.displayed_turn().is_none()
    }

    /// The facts before the last change, to mark the differences.
    pub fn facts_before(&self) -> Option<Arc<Facts>> {
        match self.page {
            Page::Animation { beat } => Some(self.played().state_before_beat(beat).facts.clone()),
            Page::Exercise => {
                let (before, _) = self.learner_run()?.run.history().replay(self.moment_before_last_key()?);
                Some(Arc::new(before.facts()))
            }
            Page::Text | Page::Answer | Page::Exam | Page::End => None,
        }
    }

    /// The part of the run to animate, if the page shows a beat.
    pub fn animation_range(&self) -> Option<AnimationRange<'_>> {
        let Page::Animation { beat } = self.page else { return None };
        Some(AnimationRange {
            history: self.playthrough.run.history(),
            from: self.played().state_before_beat(beat).moment,
            to: self.played_state().moment,
        })
    }

    /// The number of events that the page is about: the learner's own, or those of the newest beat.
    pub fn page_event_count(&self) -> usize {
        if self.page == Page::End {
            return 0;
        }
        if let Some(turn) = self.displayed_turn() {
            return turn.attempt.event_count() as usize;
        }
        let Some(beat) = self.newest_beat() else { return 0 };

        // A beat may go back and take another branch, so the two paths are compared rather than their lengths.
        let history = self.playthrough.run.history();
        let path_before = history.path(self.played().state_before_beat(beat).moment);
        let path_after = history.path(self.played_state().moment);
        path_after.iter().filter(|moment| !path_before.contains(moment)).count()
    }

    /// The index of the beat that led to the state on this page of the task, if any.
    fn newest_beat(&self) -> Option<usize> {
        match self.page {
            Page::Animation { beat } => Some(beat),
            Page::Answer => self.task().beats.len().checked_sub(1),
            Page::Text | Page::Exercise | Page::Exam | Page::End => None,
        }
    }

    /// A copy of the run up to the displayed state, for the lab and for *why*.
    pub fn copy_of_run(&self) -> Session {
        match self.displayed_turn() {
            Some(turn) => turn.run.copy_until(turn.run.history().cursor()),
            None => self.playthrough.run.copy_until(self.played_state().moment),
        }
    }

    /// The 1-based numbers of the excerpt's most recently executed lines.
    pub fn executed_excerpt_lines(&self) -> Vec<usize> {
        let Some(quote) = self.lesson.excerpt_of_task(self.task_index) else { return Vec::new() };
        // The marks of an earlier call would look like the answer to a question.
        if self.page == Page::Text && self.task().kind == TaskKind::Predict {
            return Vec::new();
        }
        article::executed_lines(quote.excerpt, &self.copy_of_run())
    }
}

/// The claims that a task's conclusion makes.
fn conclusion_claims(task: &Task) -> impl Iterator<Item = &SpannedExpr> {
    task.claims.iter().filter(|(id, _)| task.conclusion.cites_claim(id.get_ref())).map(|(_, claim)| claim)
}
