//! The bookmark of a mission: the goals that were reached, together with the moves that led there.

use super::result::MissionResult;
use crate::teaching::lesson::format::Mission;
use serde::{Deserialize, Serialize};
use std::ops::Not;

/// Where a mission resumes.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct SavedMission {
    /// The number of the *play*. A new one begins when the mission is completed, started afresh or imported.
    #[serde(default)]
    pub play: u32,
    /// The number of goals that were reached in order.
    #[serde(rename = "reached")]
    pub goals_reached: usize,
    /// Whether the second ending was reached before the first.
    #[serde(rename = "early", default, skip_serializing_if = "Not::not")]
    pub has_second_ending_early: bool,
    /// The commands since the start of the mission.
    pub moves: Vec<String>,
    /// How many steps of those come before the first move that synod played, if it played any.
    #[serde(rename = "played_after", default, skip_serializing_if = "Option::is_none")]
    pub steps_before_first_autoplay: Option<usize>,
    /// Whether a move that synod played has led to an ending, in this run or an earlier one.
    #[serde(rename = "played_ending", default, skip_serializing_if = "Not::not")]
    pub has_autoplayed_ending: bool,
    /// The last goal of each ending that the learner reached alone, beside an autoplayed ending or before starting
    /// afresh.
    #[serde(rename = "own_endings", default, skip_serializing_if = "Vec::is_empty")]
    pub unaided_endings: Vec<usize>,
    /// If synod has played a move, the number of goals that can still earn credit. Releases up to 0.17 did not record it.
    #[serde(rename = "own_goals", default, skip_serializing_if = "Option::is_none")]
    pub goals_earning_credit: Option<usize>,
    /// Whether the endings of several plays have added up to a win, so that the mission resumes as solved.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub shows_win: bool,
}

impl SavedMission {
    /// A play without moves that has these endings, each given as the index of its last goal.
    pub(crate) fn afresh(mission: &Mission, play: u32, unaided_endings: Vec<usize>) -> SavedMission {
        let in_order = mission.last_goals().take_while(|goal| unaided_endings.contains(goal));
        let goals_reached = in_order.last().map_or(0, |goal| goal + 1);
        let last_goal = mission.goals.len() - 1;
        let is_last_early = goals_reached <= last_goal && unaided_endings.contains(&last_goal);
        SavedMission {
            play,
            goals_reached,
            has_second_ending_early: mission.allows_endings_in_any_order && is_last_early,
            unaided_endings,
            ..SavedMission::default()
        }
    }

    /// The last goal of each ending that this play has reached without a move of synod's.
    pub(crate) fn own_endings(&self, mission: &Mission) -> Vec<usize> {
        let is_early = |goal: usize| self.has_second_ending_early && goal + 1 == mission.goals.len();
        let reached = mission.last_goals().filter(|goal| *goal < self.goals_reached || is_early(*goal));
        reached.filter(|goal| !self.has_autoplayed_ending || self.unaided_endings.contains(goal)).collect()
    }

    /// This play with the endings that others have earned. A replay after a win gets none.
    pub(crate) fn with_endings_of(self, result: &MissionResult, mission: &Mission) -> SavedMission {
        let mut endings = self.own_endings(mission);
        let earned = mission.endings().filter(|(ending, _)| result.endings.contains(ending));
        let missing: Vec<usize> =
            earned.map(|(_, goal)| goal).filter(|goal| !endings.contains(goal)).collect();
        if missing.is_empty() || (result.is_won && !self.shows_win) {
            return self;
        }

        endings.extend(missing);
        let fresh = SavedMission::afresh(mission, self.play, endings);
        if fresh.goals_reached > 0 || self.has_autoplayed_ending {
            return fresh;
        }
        // The second ending leaves the moves toward the first as they are.
        let SavedMission { has_second_ending_early, unaided_endings, .. } = fresh;
        SavedMission { has_second_ending_early, unaided_endings, ..self }
    }

    pub(crate) fn goals(&self) -> usize {
        if self.shows_win {
            return usize::MAX;
        }
        self.goals_reached.saturating_add(self.has_second_ending_early.into())
    }

    /// The number of goals that were reached without a move of synod's.
    pub(crate) fn unaided_goals(&self) -> usize {
        match self.goals_earning_credit {
            _ if self.shows_win => usize::MAX,
            Some(goals) => goals,
            None if self.has_autoplayed_ending => self.unaided_endings.len(),
            None => self.goals().saturating_sub(self.steps_before_first_autoplay.is_some().into()),
        }
    }
}
