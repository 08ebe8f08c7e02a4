//! Keeps the moves in exercises until the program ends, so that leaving a lesson loses none. Nothing is stored.

use super::LessonScreen;
use crate::teaching::lesson::runner::{Runner, SavedExerciseMoves};
use std::collections::BTreeMap;

/// The moves by the name of the lesson's record, and then by the id of the task.
#[derive(Debug, Default)]
pub struct ExerciseMoves(BTreeMap<String, BTreeMap<String, SavedExerciseMoves>>);

impl ExerciseMoves {
    /// Notes the moves on the current page. A lesson that was read to its end starts over, and so do its exercises.
    pub(crate) fn record_page(&mut self, screen: &LessonScreen) {
        let runner = &screen.runner;
        let lesson = runner.lesson().record_name();
        if screen.is_last_page() && screen.standalone_task.is_none() {
            self.0.remove(&lesson);
        } else if let Some(moves) = runner.exercise_moves() {
            self.0.entry(lesson).or_default().insert(runner.task().id.get_ref().clone(), moves);
        }
    }

    /// Plays the moves again in a lesson that has just been opened.
    pub(super) fn restore(&self, runner: &mut Runner) {
        let Some(tasks) = self.0.get(&runner.lesson().record_name()) else { return };
        for (id, moves) in tasks {
            if let Some(index) = runner.lesson().task_index(id) {
                runner.resume_exercise(index, moves);
            }
        }
    }
}
