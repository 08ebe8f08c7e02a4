//! A mission in a lesson's record: the goals that were reached, together with the moves that led there.

use crate::teaching::lesson::record::{LessonRecord, MISSION_PREFIX};
use serde::{Deserialize, Serialize};

#[derive(Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct SavedMission {
    /// How often the mission had been completed or started afresh before. Within one state folder, a later play
    /// replaces an earlier one, however far that came.
    #[serde(rename = "play", default)]
    pub earlier_attempts: u32,
    /// The number of goals that were reached in order.
    #[serde(rename = "reached")]
    pub goals_reached: usize,
    /// Whether the second ending was reached before the first.
    #[serde(rename = "early", default, skip_serializing_if = "std::ops::Not::not")]
    pub has_second_ending_early: bool,
    /// The commands since the start of the mission.
    pub moves: Vec<String>,
    /// How many steps of those come before the first move that synod played, if it played any.
    #[serde(rename = "played_after", default, skip_serializing_if = "Option::is_none")]
    pub steps_before_first_autoplay: Option<usize>,
    /// Whether a move that synod played has led to an ending, in this run or an earlier one.
    #[serde(rename = "played_ending", default, skip_serializing_if = "std::ops::Not::not")]
    pub has_autoplayed_ending: bool,
    /// The last goal of each ending that the learner reached alone, beside an autoplayed ending or before starting
    /// afresh.
    #[serde(rename = "own_endings", default, skip_serializing_if = "Vec::is_empty")]
    pub unaided_endings: Vec<usize>,
    /// If synod has played a move, the number of goals that can still earn credit. Releases up to 0.17 did not record it.
    #[serde(rename = "own_goals", default, skip_serializing_if = "Option::is_none")]
    pub goals_earning_credit: Option<usize>,
}

impl SavedMission {
    pub fn read(record: &LessonRecord, task_id: &str) -> Option<SavedMission> {
        record.other_keys.get(&format!("{MISSION_PREFIX}{task_id}"))?.clone().try_into().ok()
    }

    pub fn write(self, record: &mut LessonRecord, task_id: &str) {
        if let Ok(value) = toml::Value::try_from(self) {
            record.other_keys.insert(format!("{MISSION_PREFIX}{task_id}"), value);
        }
    }

    /// An invalid value counts as a mission without goals.
    fn of_value(value: &toml::Value) -> SavedMission {
        value.clone().try_into().unwrap_or_default()
    }

    fn goals(&self) -> usize {
        self.goals_reached.saturating_add(self.has_second_ending_early.into())
    }

    /// Orders the states of a mission within one state folder. Of two with as many goals, the learner's own is further.
    fn progress(&self) -> impl Ord + use<> {
        (
            self.earlier_attempts,
            self.goals(),
            !self.has_autoplayed_ending,
            self.steps_before_first_autoplay.is_none(),
            self.has_second_ending_early,
        )
    }

    /// Orders missions whose plays were counted apart. What can still earn credit is worth most.
    fn worth(&self) -> impl Ord + use<> {
        let unrecorded = if self.has_autoplayed_ending { self.unaided_endings.len() } else { self.goals() };
        let own_goals = self.goals_earning_credit.unwrap_or(unrecorded);
        (
            own_goals,
            !self.has_autoplayed_ending,
            self.goals(),
            self.steps_before_first_autoplay.is_none(),
            self.has_second_ending_early,
        )
    }
}

/// Whether two values under a key of a record are saved missions, of which the first has come further in one state
/// folder.
pub(crate) fn has_come_further(key: &str, one: &toml::Value, other: &toml::Value) -> bool {
    let progress = |value| SavedMission::of_value(value).progress();
    key.starts_with(MISSION_PREFIX) && progress(one) > progress(other)
}

/// The better of two copies of a saved mission, as the later of their plays. Their order does not matter.
pub(crate) fn better_mission(one: toml::Value, other: toml::Value) -> toml::Value {
    let earlier_attempts =
        SavedMission::of_value(&one).earlier_attempts.max(SavedMission::of_value(&other).earlier_attempts);
    let mut better = std::cmp::max_by_key(one, other, |value| {
        let saved = SavedMission { earlier_attempts, ..SavedMission::of_value(value) };
        (saved.worth(), saved)
    });

    if let Some(fields) = better.as_table_mut() {
        fields.insert("play".into(), earlier_attempts.into());
    }
    better
}
