//! What the lab shows of a [mission](crate::lesson::mission). The lesson below the lab keeps track of its goals.

use super::Lab;
use crate::model::Event;
use crate::sim::script::ScriptCommand;

pub mod update;

/// The state of the open mission.
#[derive(Debug)]
pub struct MissionStatus {
    /// The current goal, or what to do instead. Keys are between backticks.
    pub line: String,
    pub stage: Stage,
    /// Whether the run is where the mission begins, so that there is nothing to rewind.
    pub is_at_start: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stage {
    Open,
    /// The learner should go back in order to reach the current goal.
    Missed,
    /// The run has reached one ending, and the other one needs a new run.
    Ended,
    Solved,
}

impl Lab {
    /// In a mission, the first value of its solution, or else of its lesson, that no client has sent yet. A story
    /// about deposits then continues with other amounts.
    pub(super) fn unused_story_value(&self) -> Option<String> {
        let task = self.mode.task().filter(|_| self.mode.mission().is_some())?;
        let tasks = std::iter::once(&task.lesson.tasks[task.index]).chain(&task.lesson.tasks);

        let mut values = Vec::new();
        for command in tasks.flat_map(|task| task.lines()) {
            if let ScriptCommand::Event(Event::Request(_, value)) = &command.line {
                values.push(value.to_string());
            }
        }

        let is_unused =
            |value: &str| self.facts.clients.newest().all(|(_, request)| &*request.command != value);
        if let Some(value) = values.iter().find(|value| is_unused(value)) {
            return Some(value.clone());
        }

        let (account, _) = values.first()?.split_once("+=")?;
        let mut deposits = (1..=self.facts.clients.len() + 1).map(|tens| format!("{account}+={tens}0"));
        deposits.find(|deposit| is_unused(deposit))
    }

    pub(super) fn is_at_mission_start(&self) -> bool {
        self.mode.mission().is_some_and(|mission| mission.is_at_start)
    }

    /// Whether the lab is open for a mission that has goals left.
    pub(crate) fn has_open_goal(&self) -> bool {
        self.mode.mission().is_some_and(|mission| mission.stage != Stage::Solved)
    }
}
