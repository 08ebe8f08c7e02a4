//! The learner's saved progress in one lesson, keyed by task id.

use super::mission::solved_key;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The learner's saved progress in one lesson.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct LessonRecord {
    /// The id of the current task, or `goal`, or `end`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub task: Option<String>,
    /// Whether the learner has reached the end.
    pub finished: bool,
    /// Whether a test has shown that the learner already knows the material.
    #[serde(rename = "known", skip_serializing_if = "std::ops::Not::not")]
    pub known_from_test: bool,
    /// The fewest events in which the goal was reached.
    #[serde(rename = "best", skip_serializing_if = "Option::is_none")]
    pub fewest_events: Option<u64>,
    /// The number of hints seen, by task id.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub hints: BTreeMap<String, usize>,
    /// The first answer to each prediction.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub answers: BTreeMap<String, LearnerAnswer>,
    /// Keys written by other versions, which are preserved.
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
    /// Keys written by other versions, which are preserved.
    #[serde(flatten)]
    pub other_keys: toml::Table,
}

/// The key that marks a stored answer as corrected.
const CORRECTED: &str = "corrected";
/// With the id of a task, the key that marks an exercise as solved. Missions have [their own](solved_key).
const EXERCISE_PREFIX: &str = "exercise-";
/// With the id of a task, the key of a [saved mission](super::mission::saved::SavedMission).
pub(crate) const MISSION_PREFIX: &str = "mission-";

impl LearnerAnswer {
    pub(crate) fn is_corrected(&self) -> bool {
        !self.right && self.other_keys.contains_key(CORRECTED)
    }

    pub(crate) fn mark_corrected(&mut self) {
        if !self.right {
            self.other_keys.insert(CORRECTED.into(), true.into());
        }
    }
}

impl LessonRecord {
    /// The list of ids under one of the other keys.
    pub(crate) fn id_list(&self, key: &str) -> Option<Vec<&str>> {
        let ids = self.other_keys.get(key)?.as_array()?;
        Some(ids.iter().filter_map(toml::Value::as_str).collect())
    }

    /// Adds a later answer. The first one stays, and counts as corrected if the later one is right.
    pub(crate) fn add_answer(&mut self, task: &str, later: &LearnerAnswer) {
        let first = self.answers.entry(task.into()).or_insert_with(|| later.clone());
        first.was_unscored_guess = first.was_unscored_guess.max(later.was_unscored_guess);
        if later.right || later.is_corrected() {
            first.mark_corrected();
        }
    }

    /// Whether the answer to this question says that it was a guess.
    pub(crate) fn was_unscored_guess(&self, question: &str) -> bool {
        self.answers.get(question).is_some_and(|answer| answer.was_unscored_guess == Some(true))
    }

    /// Whether the learner has had a hint or reached a goal in some exercise or mission.
    pub(crate) fn has_hint_or_reached_goal(&self) -> bool {
        !self.hints.is_empty() || self.other_keys.keys().any(|key| task_of_key(key).is_some())
    }

    /// Removes the results of each task whose id is not accepted.
    pub(crate) fn retain_tasks(&mut self, accepts: impl Fn(&str) -> bool) {
        self.answers.retain(|task, _| accepts(task));
        self.hints.retain(|task, _| accepts(task));
        self.other_keys.retain(|key, _| task_of_key(key).is_none_or(&accepts));
        self.fewest_events = self.fewest_events.filter(|_| accepts("goal"));
    }

    /// The ids of the missions that the learner has solved. Revealing a solution does not count.
    pub(crate) fn solved_missions(&self) -> impl Iterator<Item = &str> {
        let marks = self.other_keys.iter().filter(|(_, value)| value.as_bool() == Some(true));
        marks.filter_map(|(key, _)| key.strip_prefix(&solved_key("")))
    }

    pub(super) fn mark_exercise_solved(&mut self, task: &str) {
        self.other_keys.insert(format!("{EXERCISE_PREFIX}{task}"), true.into());
    }

    /// The ids of the exercises that the learner has solved. Releases up to 0.9 did not record them.
    pub(crate) fn solved_exercises(&self) -> impl Iterator<Item = &str> {
        self.other_keys.keys().filter_map(|key| key.strip_prefix(EXERCISE_PREFIX))
    }

    /// The number of exercises and missions that the learner has solved.
    pub(crate) fn solved_count(&self) -> usize {
        self.solved_exercises().count() + self.solved_missions().count()
    }

    /// Records an answer, replacing any earlier one for this task.
    pub fn set_answer(&mut self, task: &str, option: &str, right: bool) {
        let answer = LearnerAnswer { option: option.into(), right, ..LearnerAnswer::default() };
        self.answers.insert(task.into(), answer);
    }
}

/// The id of the task whose result a record keeps under this key, if the key is about one task.
fn task_of_key(key: &str) -> Option<&str> {
    [EXERCISE_PREFIX, MISSION_PREFIX, &solved_key("")].into_iter().find_map(|prefix| key.strip_prefix(prefix))
}
