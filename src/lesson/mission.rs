//! Missions: exercises that are played in the lab, with goals that are reached one after another.
//!
//! A mission is a task of the kind [`Act`](TaskKind::Act) whose conditions are ordered. They need not
//! hold together, and a goal stays reached when the learner goes back. So one mission can ask for two futures of the
//! same state.

use super::file::Mission;
use super::format::{Lesson, Task, TaskKind};
use crate::history::{HistoryReader, MomentId};
use crate::model::Facts;
use crate::session::Session;
use std::sync::Arc;

impl Lesson {
    /// Whether the task with this index is a mission. Its kind is then `Act`, and its conditions are ordered goals.
    pub fn is_mission(&self, task: usize) -> bool {
        self.mission(task).is_some()
    }

    pub(crate) fn mission(&self, task: usize) -> Option<&Mission> {
        self.extras(task)?.mission.as_ref()
    }

    /// The index of the mission whose winning moves the task with this index replays.
    pub(crate) fn replayed_mission(&self, task: usize) -> Option<usize> {
        let previous = task.checked_sub(1)?;
        let replay = self.tasks.get(task)?;
        let is_one_animation =
            replay.kind == TaskKind::Read && replay.beats.len() == 1 && self.twin_at(task).is_none();
        (self.mission(previous)?.is_replayed && is_one_animation).then_some(previous)
    }
}

/// The key in a lesson's saved record that marks the mission with this id as solved.
pub(crate) fn solved_key(task_id: &str) -> String {
    format!("solved-{task_id}")
}

/// How far a run has come in a mission.
#[derive(Clone, Copy, Debug)]
pub(crate) struct MissionProgress {
    /// The state in which the mission begins.
    pub start: MomentId,
    /// The state that was checked last.
    checked: MomentId,
    /// The number of goals that have been reached, which is also the index of the current one.
    pub reached: usize,
    /// How often the learner has asked for a hint about the current goal.
    pub hints_asked: usize,
}

impl MissionProgress {
    /// Begins a mission at the current state of a run.
    pub fn begin(run: &Session) -> MissionProgress {
        let start = run.history().cursor();
        MissionProgress { start, checked: start, reached: 0, hints_asked: 0 }
    }

    /// The progress of a restored run, in which this many goals were reached.
    pub fn resumed(self, run: &Session, reached: usize) -> MissionProgress {
        MissionProgress { checked: run.history().cursor(), reached, ..self }
    }

    /// The state after the move that reached the last goal.
    pub fn solved_at(&self, task: &Task) -> Option<MomentId> {
        self.is_solved(task).then_some(self.checked)
    }

    pub fn is_solved(&self, task: &Task) -> bool {
        self.reached == task.expect.len()
    }

    /// Whether the run has gone back to before the mission.
    pub fn is_before_start(&self, run: &Session) -> bool {
        let history = run.history();
        history.depth(history.cursor()) < history.depth(self.start)
    }

    /// Prepares for a new run from the start. The goals stay reached.
    pub fn rewind(&mut self) {
        self.checked = self.start;
    }

    /// Checks the states that the run has moved forward through since the last call, and the one that it is in.
    pub fn follow(&mut self, run: &Session, task: &Task) {
        let history = run.history();
        let cursor = history.cursor();
        if cursor == self.checked || self.is_solved(task) || !history.leads_to(self.start, cursor) {
            return;
        }

        let (fork, moments) = history.route(self.checked, cursor);
        if moments.len() > 1 {
            let mut reader = HistoryReader::new(history, fork);
            for moment in moments.into_iter().filter(|moment| *moment != cursor) {
                reader.read(history, moment);
                self.check(&Arc::new(reader.sim().facts()), task);
            }
        }
        self.check(&Arc::new(run.facts()), task);
        self.checked = cursor;
    }

    /// Ticks off the next goals for as long as they hold in a state.
    pub fn check(&mut self, facts: &Arc<Facts>, task: &Task) {
        while task.expect.get(self.reached).is_some_and(|goal| goal.is_true(facts)) {
            self.reached += 1;
            self.hints_asked = 0;
        }
    }
}
