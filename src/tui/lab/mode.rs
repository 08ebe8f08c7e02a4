//! What the lab is open for: free play, an exercise or a mission.
//!
//! The methods of [`Mode`] say what each allows, and [`update`] has the commands whose meaning depends on it.

use super::mission::{MissionStage, MissionStatus};
use crate::model::UiText;
use crate::sim::script::ScriptCommand;
use crate::teaching::lesson::{Lesson, Runner};
use std::sync::Arc;

mod update;

#[derive(Debug)]
pub enum Mode {
    Free {
        /// The subject of the run, if it has one. It is shown on top instead of the state of the cluster.
        title: Vec<UiText>,
    },
    /// Free play in a run that was opened from a chart, so its time is shown.
    FromTradeoffChart,
    /// Free play in the run that settles a claim of the fact-check, to which it returns.
    FactCheck,
    /// Free play in the demo or the comparison that the last page of a lesson offers, to which it returns.
    AfterLesson,
    Exercise(Task),
    Mission(Task, MissionStatus),
}

/// A task of a lesson, which restricts the commands.
#[derive(Debug)]
pub struct Task {
    pub(super) lesson: Arc<Lesson>,
    pub(super) index: usize,
    is_solved: bool,
}

impl Task {
    /// The task that a lesson has reached.
    pub(crate) fn of(runner: &Runner) -> Task {
        let is_solved = runner.learner_run().is_some_and(|turn| turn.attempt.solved_after_events.is_some());
        Task { lesson: runner.lesson().clone(), index: runner.position().task, is_solved }
    }
}

impl Mode {
    pub fn task(&self) -> Option<&Task> {
        match self {
            Mode::Free { .. } | Mode::FromTradeoffChart | Mode::FactCheck | Mode::AfterLesson => None,
            Mode::Exercise(task) | Mode::Mission(task, _) => Some(task),
        }
    }

    pub fn mission(&self) -> Option<&MissionStatus> {
        if let Mode::Mission(_, status) = self { Some(status) } else { None }
    }

    pub(crate) fn title(&self) -> &[UiText] {
        if let Mode::Free { title } = self { title } else { &[] }
    }

    pub(crate) fn is_fact_check(&self) -> bool {
        matches!(self, Mode::FactCheck)
    }

    /// Whether a page has opened the lab to show one run, so that the way back must be in view.
    pub(crate) fn is_opened_for_one_run(&self) -> bool {
        matches!(self, Mode::FactCheck | Mode::AfterLesson)
    }

    /// Whether the user may leave the run or its cluster, as for a file, a given state, a further node or a lesson.
    pub(crate) fn allows_other_runs(&self) -> bool {
        self.task().is_none()
    }

    /// Whether the user may search for a run, or change the rules. That would solve a mission.
    pub(crate) fn allows_searches_and_bugs(&self) -> bool {
        self.mission().is_none()
    }

    /// Whether the lab suggests what to try next. A task has its own goals.
    pub(crate) fn gives_advice(&self) -> bool {
        self.task().is_none()
    }

    /// Whether the lab sends requests and wakes nodes by itself. In a task, only the learner acts.
    pub(crate) fn acts_for_user(&self) -> bool {
        self.task().is_none()
    }

    /// Why the lesson forbids a command, if it does.
    pub fn why_forbidden(&self, command: &ScriptCommand) -> Option<UiText> {
        let task = self.task()?;
        task.lesson.check_allowed(task.index, command).err()
    }

    /// Rewords a text for a task whose page hides a field that the text names.
    pub(crate) fn reword_without_hidden_fields(&self, text: &mut UiText) {
        if let Some(task) = self.task() {
            task.lesson.leave_out_hidden_fields(task.index, text);
        }
    }

    /// Whether the lab is open for an exercise or a mission that has nothing left to do.
    pub(crate) fn is_task_solved(&self) -> bool {
        self.task().is_some_and(|task| task.is_solved) && !self.has_open_goal()
    }

    /// Whether the lab is open for an exercise, in which the learner causes every event and the clock is paused.
    pub(crate) fn is_exercise(&self) -> bool {
        matches!(self, Mode::Exercise(_))
    }

    /// Whether the lab is open for a mission that has goals left.
    pub(crate) fn has_open_goal(&self) -> bool {
        self.mission().is_some_and(|mission| mission.stage != MissionStage::Solved)
    }

    /// Whether `R` would change the run of a mission, or its goals.
    pub(crate) fn can_rewind_mission(&self) -> bool {
        let Some(mission) = self.mission() else { return false };
        mission.starts_afresh || (!mission.is_at_start && mission.stage != MissionStage::Solved)
    }

    /// Why the lesson forbids one of these commands, if it does.
    pub(crate) fn why_any_forbidden(&self, commands: &[ScriptCommand]) -> Option<UiText> {
        commands.iter().find_map(|command| self.why_forbidden(command))
    }
}
