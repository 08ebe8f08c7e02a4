//! The learner's saved progress in one lesson, keyed by task id.
//!
//! A record has *results* and *bookmarks*. Results are sets, maxima and flags that only grow. A bookmark says where to
//! continue, and losing one loses no result. `progress/merge.rs` has the rule for each field.

pub use super::mission::result::{Ending, MissionResult};
use super::mission::saved::SavedMission;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Not;

/// The learner's saved progress in one lesson.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, remote = "Self")]
pub struct LessonRecord {
    /// The bookmark of the lesson: the id of the current task, or `goal`, or `end`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub task: Option<String>,
    /// Whether the learner has reached the end.
    pub finished: bool,
    /// Whether a test has shown that the learner already knows the material.
    #[serde(rename = "known", skip_serializing_if = "Not::not")]
    pub known_from_test: bool,
    /// Whether the learner has answered or skipped the cases that follow the lesson.
    #[serde(rename = "cases_passed", skip_serializing_if = "Not::not")]
    pub has_passed_cases: bool,
    /// The fewest events in which the goal was reached.
    #[serde(rename = "best", skip_serializing_if = "Option::is_none")]
    pub fewest_events: Option<u64>,
    /// The number of hints seen, by task id.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub hints: BTreeMap<String, usize>,
    /// The first answer to each prediction.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub answers: BTreeMap<String, LearnerAnswer>,
    /// The ids of the solved exercises, stored as `exercise-ID`. Releases up to 0.9 did not record them.
    #[serde(skip)]
    pub exercises: BTreeSet<String>,
    /// The results of each mission, stored as `solved-ID` and `endings-ID`.
    #[serde(skip)]
    pub missions: BTreeMap<String, MissionResult>,
    /// The bookmark of each mission, stored as `mission-ID`.
    #[serde(skip)]
    pub saved_missions: BTreeMap<String, SavedMission>,
    /// The names of the records to which this one has given some of its results.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub carried_to: BTreeSet<String>,
    /// The id of the second half, if the record dates from after its lesson was split.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub continued_in: Option<String>,
    /// The questions that lay ahead whenever the unfinished lesson was opened.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub offered: Option<Vec<String>>,
    /// The ids of the tasks of a teacher's lesson, as of the learner's last visit.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub task_order: Option<Vec<String>>,
    /// The hash of each text of a teacher's lesson, by task id.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub task_hashes: Option<BTreeMap<String, String>>,
    /// The keys that this version does not know, which are preserved.
    #[serde(flatten)]
    pub other_keys: toml::Table,
}

/// The learner's answer to a prediction.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct LearnerAnswer {
    /// The id of the chosen option.
    pub option: String,
    /// Whether it was correct.
    pub right: bool,
    /// Whether the question was a guess. Releases up to 0.17 did not record that.
    #[serde(rename = "guess", default, skip_serializing_if = "Option::is_none")]
    pub was_unscored_guess: Option<bool>,
    /// Whether it was wrong, and a right one has followed.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub corrected: bool,
    /// The keys that this version does not know, which are preserved.
    #[serde(flatten)]
    pub other_keys: toml::Table,
}

impl LearnerAnswer {
    /// This first answer once a later one is known, which can only correct it.
    pub(crate) fn followed_by(&self, later: &LearnerAnswer) -> LearnerAnswer {
        LearnerAnswer {
            corrected: !self.right && (self.corrected || later.right || later.corrected),
            was_unscored_guess: self.was_unscored_guess.max(later.was_unscored_guess),
            ..self.clone()
        }
    }
}

impl LessonRecord {
    /// Adds a later answer. The first one stays.
    pub(crate) fn add_answer(&mut self, task: &str, later: &LearnerAnswer) {
        let first = self.answers.get(task).unwrap_or(later);
        self.answers.insert(task.into(), first.followed_by(later));
    }

    /// Whether the answer to this question says that it was a guess.
    pub(crate) fn was_unscored_guess(&self, question: &str) -> bool {
        self.answers.get(question).is_some_and(|answer| answer.was_unscored_guess == Some(true))
    }

    /// Whether the learner has had a hint or reached a goal in some exercise or mission.
    pub(crate) fn has_hint_or_reached_goal(&self) -> bool {
        self.hints.len() + self.exercises.len() + self.missions.len() + self.saved_missions.len() > 0
    }

    /// Removes the results of each task whose id is not accepted.
    pub(crate) fn retain_tasks(&mut self, accepts: impl Fn(&str) -> bool) {
        self.answers.retain(|task, _| accepts(task));
        self.hints.retain(|task, _| accepts(task));
        self.exercises.retain(|task| accepts(task));
        self.missions.retain(|task, _| accepts(task));
        self.saved_missions.retain(|task, _| accepts(task));
        self.fewest_events = self.fewest_events.filter(|_| accepts("goal"));
    }

    /// The ids of the missions that the learner has won.
    pub(crate) fn solved_missions(&self) -> impl Iterator<Item = &str> {
        self.missions.iter().filter(|(_, result)| result.is_won).map(|(task, _)| task.as_str())
    }

    pub(crate) fn has_won(&self, mission: &str) -> bool {
        self.missions.get(mission).is_some_and(|result| result.is_won)
    }

    /// Records an answer, replacing any earlier one for this task.
    pub fn set_answer(&mut self, task: &str, option: &str, right: bool) {
        let answer = LearnerAnswer { option: option.into(), right, ..LearnerAnswer::default() };
        self.answers.insert(task.into(), answer);
    }

    /// Takes in a stored key that ends with the id of a task. `None` if this version does not know it.
    fn read_task_key(&mut self, key: &str, value: toml::Value) -> Option<()> {
        let (kind, task) = key.split_once('-')?;
        let is_true = value.as_bool() == Some(true);
        match kind {
            "exercise" if is_true => _ = self.exercises.insert(task.into()),
            "solved" if is_true => self.missions.entry(task.into()).or_default().is_won = true,
            "endings" => self.missions.entry(task.into()).or_default().endings = value.try_into().ok()?,
            "mission" => _ = self.saved_missions.insert(task.into(), value.try_into().ok()?),
            _ => return None,
        }
        Some(())
    }

    /// The stored keys that end with the id of a task.
    fn task_keys(&self) -> Result<toml::Table, toml::ser::Error> {
        let mut keys = toml::Table::new();
        keys.extend(self.exercises.iter().map(|task| (format!("exercise-{task}"), true.into())));
        keys.extend(self.solved_missions().map(|task| (format!("solved-{task}"), true.into())));
        for (task, result) in self.missions.iter().filter(|(_, result)| !result.endings.is_empty()) {
            keys.insert(format!("endings-{task}"), toml::Value::try_from(&result.endings)?);
        }
        for (task, saved) in &self.saved_missions {
            keys.insert(format!("mission-{task}"), toml::Value::try_from(saved)?);
        }
        Ok(keys)
    }
}

// With `remote`, serde derives inherent functions of the same names, which cover the keys that have a fixed name.
impl Serialize for LessonRecord {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut stored = self.clone();
        stored.other_keys.extend(self.task_keys().map_err(serde::ser::Error::custom)?);
        LessonRecord::serialize(&stored, serializer)
    }
}

impl<'de> Deserialize<'de> for LessonRecord {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let mut record = LessonRecord::deserialize(deserializer)?;
        let mut keys = std::mem::take(&mut record.other_keys);
        keys.retain(|key, value| record.read_task_key(key, value.clone()).is_none());
        Ok(LessonRecord { other_keys: keys, ..record })
    }
}
