//! Parses a mission: its title, and its `[[task.goal]]` tables.

use super::LessonReader;
use super::fields::TomlFields;
use crate::expr::CompiledExpr;
use crate::model::UiText;
use crate::teaching::lesson::format::{LosingCondition, Mission, MissionGoal};
use crate::teaching::lesson::format::{SpannedExpr, Task, Translated};
use std::sync::Arc;
use toml::Spanned;

/// The most goals in one mission.
const MAX_GOALS: usize = 6;

impl LessonReader {
    /// Parses the fields that only a mission has, and makes its goals the conditions of the task.
    pub(super) fn read_mission(&mut self, task: &mut Task, fields: &mut TomlFields<'_>) -> Arc<Mission> {
        let title = self.read_one_line(fields.required("title"), &task.id);
        let undo_reopens_goals = fields.optional("chained");
        let parsed_goals = self.read_tables(fields.tables("goal"), |reader, goal| {
            reader.read_mission_goal(goal, undo_reopens_goals)
        });

        if !(1..=MAX_GOALS).contains(&parsed_goals.len()) {
            self.report(&task.id, UiText::plain("mission.goal-count").with("most", MAX_GOALS));
        }
        if !task.win_conditions.is_empty() || !task.condition_texts.is_empty() || !task.hints.is_empty() {
            self.report(&task.id, UiText::plain("mission.exercise-keys"));
        }

        let has_all_goals = parsed_goals.iter().all(Option::is_some);
        let (conditions, goals): (Vec<_>, Vec<MissionGoal>) = parsed_goals.into_iter().flatten().unzip();
        task.win_conditions = conditions.into();

        let allows_endings_in_any_order: bool = fields.optional("any_order");
        let second_ending = goals.iter().position(|goal| goal.keeps_earlier_goals);
        if allows_endings_in_any_order
            && has_all_goals
            && second_ending.is_none_or(|goal| goal == 0 || goal + 1 < goals.len())
        {
            self.report(&task.id, UiText::plain("mission.no-second-ending"));
        }
        Arc::new(Mission {
            title,
            goals,
            is_replayed_without_bugs: fields.optional("replay"),
            undo_reopens_goals,
            allows_endings_in_any_order,
        })
    }

    /// Parses a goal with its condition. `None` if the condition is invalid.
    fn read_mission_goal(
        &mut self,
        fields: &mut TomlFields<'_>,
        is_chained: bool,
    ) -> Option<(SpannedExpr, MissionGoal)> {
        let reach = fields.required_string("reach");
        let keeps_earlier: bool = fields.optional("keep");
        if keeps_earlier && !is_chained {
            self.report(&reach, UiText::plain("mission.unchained"));
        }

        let mut misses =
            self.read_tables(fields.tables("miss"), |reader, miss| reader.read_miss(miss, is_chained));
        if let Some(source) = fields.optional("missed") {
            let when = self.read_goal_condition(source, is_chained);
            misses.push(when.map(|when| LosingCondition { when, why: Translated::default() }));
        }

        let goal = MissionGoal {
            text: self.read_one_line(fields.required("text"), &reach),
            hints: self.read_text_list(fields.optional("hint")),
            keeps_earlier_goals: keeps_earlier || !is_chained,
            losing_conditions: misses.into_iter().flatten().collect(),
        };
        Some((self.read_goal_condition(reach, is_chained)?, goal))
    }

    fn read_miss(&mut self, fields: &mut TomlFields<'_>, is_chained: bool) -> Option<LosingCondition> {
        let when = fields.required_string("when");
        let why = self.read_one_line(fields.required("why"), &when);
        Some(LosingCondition { when: self.read_goal_condition(when, is_chained)?, why })
    }

    fn read_goal_condition(&mut self, source: Spanned<String>, is_chained: bool) -> Option<SpannedExpr> {
        let condition = self.read_expression_with(source, CompiledExpr::with_past)?;
        if condition.compiled.reads_past() && !is_chained {
            self.report(&condition.source, UiText::plain("mission.unchained"));
        }
        Some(condition)
    }
}
