//! Missions: exercises that are played in the lab, with goals that are reached one after another.
//!
//! A mission is a task of the kind [`Act`](TaskKind::Act) whose conditions are ordered, and need not hold together.
//! In a *chained* mission, a goal can speak of the run since the previous one, and going back reopens it. In any other,
//! a goal tests one state and stays reached.

use super::file::Mission;
use super::format::{Lesson, TaskKind};

mod progress;
pub(crate) mod saved;
pub(crate) mod way;

pub(crate) use progress::MissionProgress;

impl Lesson {
    /// Whether the task with this index is a mission. Its kind is then `Act`, and its conditions are ordered goals.
    pub fn is_mission(&self, task: usize) -> bool {
        self.mission(task).is_some()
    }

    pub(crate) fn mission(&self, task: usize) -> Option<&Mission> {
        self.extras(task)?.mission.as_deref()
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
