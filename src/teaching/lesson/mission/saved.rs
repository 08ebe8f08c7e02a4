//! A mission in a lesson's record: the goals that were reached, together with the moves that led there.

use crate::teaching::lesson::record::LessonRecord;
use serde::{Deserialize, Serialize};

/// The key of a mission in a record is this and the id of its task.
const KEY_PREFIX: &str = "mission-";

#[derive(Default, Serialize, Deserialize)]
pub(crate) struct SavedMission {
    /// How often the mission had been completed or started afresh before. A later play replaces an earlier one, however
    /// far that came.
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
}

impl SavedMission {
    pub fn read(record: &LessonRecord, task_id: &str) -> Option<SavedMission> {
        record.others.get(&format!("{KEY_PREFIX}{task_id}"))?.clone().try_into().ok()
    }

    pub fn write(self, record: &mut LessonRecord, task_id: &str) {
        if let Ok(value) = toml::Value::try_from(self) {
            record.others.insert(format!("{KEY_PREFIX}{task_id}"), value);
        }
    }
}

/// Whether two values under a key of a record are saved missions, of which the first has come further, or as
/// far without a played move.
pub(crate) fn is_further_mission(key: &str, one: &toml::Value, other: &toml::Value) -> bool {
    let rank = |saved: &toml::Value| {
        let [play, reached] =
            ["play", "reached"].map(|name| saved.get(name).and_then(toml::Value::as_integer).unwrap_or(0));
        let is_early = saved.get("early").and_then(toml::Value::as_bool).unwrap_or(false);
        let is_own = ["played_ending", "played_after"].map(|name| saved.get(name).is_none());
        (play, reached.saturating_add(is_early.into()), is_own, is_early)
    };
    key.starts_with(KEY_PREFIX) && rank(one) > rank(other)
}
