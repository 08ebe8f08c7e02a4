//! The results of a mission: its endings and its win.

use crate::teaching::lesson::format::Mission;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// What the learner has achieved in a mission without a move of synod's.
///
/// Single goals are no results, because a first goal by hand and the others after a played one must not add up to a win.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct MissionResult {
    /// The whole endings, if the mission has several.
    pub endings: BTreeSet<Ending>,
    /// Whether the mission is won. Revealing its solution does not count.
    pub is_won: bool,
}

/// The number of an ending, counted from 1, and the number of endings that a win needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Ending(pub usize, pub usize);

impl MissionResult {
    /// The result of reaching these endings, each given as the index of its last goal.
    pub(crate) fn of_endings(mission: &Mission, last_goals: &[usize]) -> MissionResult {
        let reached = mission.endings().filter(|(_, goal)| last_goals.contains(goal));
        MissionResult { endings: reached.map(|(ending, _)| ending).collect(), is_won: false }
    }

    /// Whether the endings make a win.
    pub(crate) fn has_all_endings(&self) -> bool {
        let count = |needed| self.endings.iter().filter(|Ending(_, of)| *of == needed).count();
        self.endings.iter().any(|Ending(_, needed)| count(*needed) >= *needed)
    }
}

impl Mission {
    /// The index of the last goal of each sequence of goals that one run must reach together.
    pub(crate) fn last_goals(&self) -> impl Iterator<Item = usize> {
        (0..self.goals.len())
            .filter(|goal| self.goals.get(goal + 1).is_none_or(|next| next.keeps_earlier_goals))
    }

    /// Each ending with the index of its last goal, if there are several. Only a chained mission can ask for that.
    pub(crate) fn endings(&self) -> impl Iterator<Item = (Ending, usize)> {
        let needed = self.last_goals().count();
        let endings = (1..).map(move |number| Ending(number, needed)).zip(self.last_goals());
        endings.filter(move |_| self.undo_reopens_goals && needed > 1)
    }
}
