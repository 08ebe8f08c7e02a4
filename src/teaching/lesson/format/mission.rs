//! The data model of a mission: an exercise with several goals, which the learner plays in the lab.

use crate::teaching::lesson::spanned::{Prose, SpannedExpr, Translated};

/// What a mission has beyond an exercise.
#[derive(Debug)]
pub(crate) struct Mission {
    pub title: Translated<Prose>,
    /// One goal for each condition of the task.
    pub goals: Vec<MissionGoal>,
    /// Whether the next task replays the winning moves without the injected bugs.
    pub is_replayed: bool,
    /// Whether each goal belongs to the step that reached it.
    pub is_chained: bool,
    /// Whether the last goal, which is a second ending, may be reached first.
    pub has_any_order: bool,
}

#[derive(Debug)]
pub(crate) struct MissionGoal {
    pub text: Translated<Prose>,
    pub hints: Translated<Vec<Prose>>,
    /// Whether the earlier goals stay reached when the learner goes back, as a second ending requires.
    pub keeps_earlier: bool,
    pub misses: Vec<Miss>,
}

/// A way to miss a goal.
#[derive(Debug)]
pub(crate) struct Miss {
    /// Holds in the states from which the learner should go back.
    pub when: SpannedExpr,
    /// Empty for the goal's `missed`.
    pub why: Translated<Prose>,
}
