//! Parses a mission: its title, and its `[[task.goal]]` tables.

use super::LessonReader;
use super::fields::Fields;
use crate::lesson::file::{Mission, MissionGoal};
use crate::lesson::format::{SpannedExpr, Task};
use crate::model::UiText;

/// The most goals in one mission.
const MAX_GOALS: usize = 6;

impl LessonReader {
    /// Parses the fields that only a mission has, and makes its goals the conditions of the task.
    pub(super) fn read_mission(&mut self, task: &mut Task, fields: &mut Fields<'_>) -> Mission {
        let title = self.read_one_line(fields.required("title"), &task.id);
        let parsed_goals = self.read_tables(fields.tables("goal"), LessonReader::read_mission_goal);

        if !(1..=MAX_GOALS).contains(&parsed_goals.len()) {
            self.report(&task.id, UiText::plain("mission.goal-count").with("most", MAX_GOALS));
        }
        if !task.expect.is_empty() || !task.aims.is_empty() || !task.hints.is_empty() {
            self.report(&task.id, UiText::plain("mission.exercise-keys"));
        }

        let (conditions, goals) = parsed_goals.into_iter().flatten().unzip();
        task.expect = conditions;
        Mission { title, goals, is_replayed: fields.optional("replay") }
    }

    /// Parses a goal with its condition. `None` if the condition is invalid.
    fn read_mission_goal(&mut self, fields: &mut Fields<'_>) -> Option<(SpannedExpr, MissionGoal)> {
        let reach = fields.required_string("reach");
        let missed: Option<_> = fields.optional("missed");
        let goal = MissionGoal {
            text: self.read_one_line(fields.required("text"), &reach),
            hints: self.read_text_list(fields.optional("hint")),
            missed: missed.and_then(|source| self.read_expression(source)),
        };
        Some((self.read_expression(reach)?, goal))
    }
}
