//! Missions: exercises that are played in the lab, with goals that are reached one after another.
//!
//! A mission is a task of the kind [`Exercise`](TaskKind::Exercise) whose conditions are ordered, and need not hold
//! together. In a *chained* mission, a goal can speak of the run since the previous one, and going back reopens it. In
//! any other, a goal tests one state and stays reached.

use super::format::Mission;
use super::format::{Lesson, TaskKind};
use crate::model::{Event, Facts};
use crate::sim::script::ScriptCommand;

mod progress;
pub(crate) mod result;
pub(crate) mod saved;
mod solution;
pub(crate) mod solver;

pub(crate) use progress::MissionProgress;

impl Lesson {
    /// Whether the task with this index is a mission. It is then an [exercise](super::format::TaskKind::Exercise), and
    /// its conditions are ordered goals.
    pub fn is_mission(&self, task: usize) -> bool {
        self.mission(task).is_some()
    }

    pub(crate) fn mission(&self, task: usize) -> Option<&Mission> {
        self.tasks.get(task)?.mission.as_deref()
    }

    /// The index of the mission whose winning moves the task with this index replays.
    pub(crate) fn replayed_mission(&self, task: usize) -> Option<usize> {
        let previous = task.checked_sub(1)?;
        let replay = self.tasks.get(task)?;
        let is_one_animation =
            replay.kind == TaskKind::Read && replay.beats.len() == 1 && self.twin_of_task(task).is_none();
        (self.mission(previous)?.is_replayed_without_bugs && is_one_animation).then_some(previous)
    }

    /// The first value of a task's solution, or else of the lesson, that no client has sent yet. A story about deposits
    /// then continues with other amounts.
    pub(crate) fn unsent_client_value(&self, task: usize, facts: &Facts) -> Option<String> {
        let tasks = std::iter::once(&self.tasks[task]).chain(&self.tasks);

        let mut values = Vec::new();
        for command in tasks.flat_map(|task| task.commands()) {
            if let ScriptCommand::Event(Event::Request(_, value)) = &command.command {
                values.push(value.to_string());
            }
        }

        let is_unused =
            |value: &str| facts.clients.newest_first().all(|(_, request)| request.command.as_str() != value);
        if let Some(value) = values.iter().find(|value| is_unused(value)) {
            return Some(value.clone());
        }

        let (description, _) = values.first()?.split_once("+=")?;
        let mut deposits = (1..=facts.clients.len() + 1).map(|tens| format!("{description}+={tens}0"));
        deposits.find(|deposit| is_unused(deposit))
    }
}
