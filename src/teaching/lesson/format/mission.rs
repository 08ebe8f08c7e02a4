//! The data model of a mission: an exercise with several goals, which the learner plays in the lab.

use crate::teaching::lesson::spanned::{Prose, SpannedExpr, Translated};

/// What a mission has beyond an exercise.
#[derive(Debug)]
pub(crate) struct Mission {
    pub title: Translated<Prose>,
    /// One goal for each condition of the task.
    pub goals: Vec<MissionGoal>,
    /// Whether the next task replays the winning moves without the injected bugs.
    pub is_replayed_without_bugs: bool,
    /// Whether each goal belongs to the step that reached it.
    pub undo_reopens_goals: bool,
    /// Whether the last goal, which is a second ending, may be reached first.
    pub allows_endings_in_any_order: bool,
}

#[derive(Debug)]
pub(crate) struct MissionGoal {
    pub text: Translated<Prose>,
    pub hints: Translated<Vec<Prose>>,
    /// Whether the earlier goals stay reached when the learner goes back, as a second ending requires.
    pub keeps_earlier_goals: bool,
    pub losing_conditions: Vec<LosingCondition>,
}

/// A way to miss a goal.
#[derive(Debug)]
pub(crate) struct LosingCondition {
    /// Holds in the states from which the learner should go back.
    pub when: SpannedExpr,
    /// Empty for the goal's `missed`.
    pub why: Translated<Prose>,
}
