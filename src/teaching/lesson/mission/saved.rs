//! A mission in a lesson's record: the goals that were reached, together with the moves that led there.

use crate::teaching::lesson::record::{LessonRecord, MISSION_PREFIX};
use serde::{Deserialize, Serialize};

#[derive(Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct SavedMission {
    /// How often the mission had been completed or started afresh before. Within one state folder, a later play
    /// replaces an earlier one, however far that came.
    #[serde(default)]
    pub play: u32,
    /// The number of goals that were reached in order.
    pub reached: usize,
    /// Whether the second ending was reached before the first.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub early: bool,
    /// The commands since the start of the mission.
    pub moves: Vec<String>,
    /// How many steps of those come before the first move that synod played, if it played any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub played_after: Option<usize>,
    /// Whether a move that synod played has led to an ending, in this run or an earlier one.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub played_ending: bool,
    /// The last goal of each ending that the learner reached alone, beside a played ending or before starting afresh.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub own_endings: Vec<usize>,
    /// If synod has played a move, the number of goals that can still earn credit. Releases up to 0.17 did not record it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub own_goals: Option<usize>,
}

impl SavedMission {
    pub fn read(record: &LessonRecord, task_id: &str) -> Option<SavedMission> {
        record.others.get(&format!("{MISSION_PREFIX}{task_id}"))?.clone().try_into().ok()
    }

    pub fn write(self, record: &mut LessonRecord, task_id: &str) {
        if let Ok(value) = toml::Value::try_from(self) {
            record.others.insert(format!("{MISSION_PREFIX}{task_id}"), value);
        }
    }

    /// An invalid value counts as a mission without goals.
    fn of_value(value: &toml::Value) -> SavedMission {
        value.clone().try_into().unwrap_or_default()
    }

    fn goals(&self) -> usize {
        self.reached.saturating_add(self.early.into())
    }

    /// Orders the states of a mission within one state folder. Of two with as many goals, the learner's own is further.
    fn progress(&self) -> impl Ord + use<> {
        (self.play, self.goals(), !self.played_ending, self.played_after.is_none(), self.early)
    }

    /// Orders missions whose plays were counted apart. What can still earn credit is worth most.
    fn worth(&self) -> impl Ord + use<> {
        let unrecorded = if self.played_ending { self.own_endings.len() } else { self.goals() };
        let own_goals = self.own_goals.unwrap_or(unrecorded);
        (own_goals, !self.played_ending, self.goals(), self.played_after.is_none(), self.early)
    }
}

/// Whether two values under a key of a record are saved missions, of which the first has come further in one state
/// folder.
pub(crate) fn is_further_mission(key: &str, one: &toml::Value, other: &toml::Value) -> bool {
    let progress = |value| SavedMission::of_value(value).progress();
    key.starts_with(MISSION_PREFIX) && progress(one) > progress(other)
}

/// The better of two copies of a saved mission, as the later of their plays. Their order does not matter.
pub(crate) fn better_mission(one: toml::Value, other: toml::Value) -> toml::Value {
    let play = SavedMission::of_value(&one).play.max(SavedMission::of_value(&other).play);
    let mut better = std::cmp::max_by_key(one, other, |value| {
        let saved = SavedMission { play, ..SavedMission::of_value(value) };
        (saved.worth(), saved)
    });

    if let Some(fields) = better.as_table_mut() {
        fields.insert("play".into(), play.into());
    }
    better
}
