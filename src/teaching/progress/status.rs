//! The status of each lesson, the next lesson to take, and the questions to review.
//!
//! The *library* is the list of built-in lessons, and a *card* has the metadata of one. A *record* holds the learner's
//! results in one lesson. A *placement test* lets learners skip the lessons that they already know.

use super::record::{LessonRecord, Progress};
use crate::teaching::lesson::course::NextInCourse;
use crate::teaching::lesson::library::{LessonCard, library};
use crate::teaching::practice::{PracticeRule, one_node_rule};
use std::collections::BTreeSet;
use strum::IntoStaticStr;

/// How far the learner has come in a lesson.
#[derive(Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr)]
#[strum(serialize_all = "lowercase")]
pub enum LessonStatus {
    /// Not started.
    New,
    /// Started but not finished.
    Begun,
    /// Already known: the learner answered the placement question for this lesson, or for one that builds on
    /// it, correctly.
    Known,
    /// Finished.
    Finished,
}

impl LessonStatus {
    /// The status that a lesson's own record shows, whatever other lessons imply.
    pub(crate) fn of_record(record: Option<&LessonRecord>) -> LessonStatus {
        match record {
            Some(record) if record.finished => LessonStatus::Finished,
            Some(record) if record.task.is_some() => LessonStatus::Begun,
            Some(record) if record.known_from_test => LessonStatus::Known,
            _ => LessonStatus::New,
        }
    }

    /// Whether the learner has yet to take the lesson.
    pub(crate) fn is_still_to_take(self) -> bool {
        matches!(self, LessonStatus::New | LessonStatus::Begun)
    }

    /// The name used in listings. Its catalog key is `learn.<name>`.
    pub fn name(self) -> &'static str {
        self.into()
    }
}

/// A lesson and the id of one of its question tasks.
pub type QuestionId = (&'static LessonCard, String);

/// Each rule of [`practice`](crate::teaching::practice), with the id of the lesson that teaches it. For example, the
/// lesson `raft-election` teaches the rule `terms`.
const LESSON_OF_RULE: [(&str, &str); 24] = [
    // Raft.
    ("terms", "raft-election"),
    ("votes", "raft-split-vote"),
    ("up-to-date", "raft-election-restriction"),
    ("entries", "raft-log-repair"),
    ("commit", "raft-figure-8"),
    ("reads", "three-reads"),
    ("members", "raft-membership"),
    // Paxos.
    ("promises", "paxos-four-messages"),
    ("accepts", "paxos-four-messages"),
    ("adopts", "paxos-adopt"),
    ("counts", "paxos-learn"),
    // Multi-Paxos.
    ("all-slots", "paxos-multi"),
    ("stable-leader", "paxos-multi"),
    ("slot-order", "paxos-multi"),
    ("takeover", "paxos-multi"),
    // Two-phase commit.
    ("prepared", "all-or-nothing"),
    ("decided", "all-or-nothing"),
    ("in-doubt", "all-or-nothing"),
    ("outcome", "all-or-nothing"),
    // Whole clusters and histories.
    ("electable", "raft-election-restriction"),
    ("safe-entries", "raft-figure-8"),
    ("possible-logs", "raft-log-repair"),
    ("histories", "client-histories"),
    ("choosable", "paxos-adopt"),
];

/// The lesson that teaches a rule.
pub(crate) fn lesson_of_rule(rule: PracticeRule) -> Option<&'static LessonCard> {
    let (_, id) = LESSON_OF_RULE.iter().find(|(name, _)| *name == rule.name)?;
    library().iter().find(|card| card.id == *id)
}

/// The rules for one node that a lesson teaches.
pub(crate) fn rules_of_lesson(lesson: &str) -> Vec<PracticeRule> {
    LESSON_OF_RULE
        .iter()
        .filter(|(_, id)| *id == lesson)
        .filter_map(|(name, _)| one_node_rule(name))
        .collect()
}

impl Progress {
    /// The status of each lesson, in the order of the library.
    pub fn statuses(&self) -> Vec<LessonStatus> {
        let known = self.known_lessons();
        library().iter().map(|card| self.status_among(&card.id, &known)).collect()
    }

    /// The status of one lesson, by the name of its record.
    pub(crate) fn status(&self, name: &str) -> LessonStatus {
        self.status_among(name, &self.known_lessons())
    }

    fn status_among(&self, name: &str, known: &BTreeSet<&str>) -> LessonStatus {
        let record = self.lessons.get(name);
        // Earlier placement tests stored their answers, which do not say whether they are guesses.
        let mut answers = record.into_iter().flat_map(|record| record.answers.values());
        let has_failed_test = answers.any(|answer| !answer.right && answer.was_unscored_guess.is_none());

        match LessonStatus::of_record(record) {
            LessonStatus::New if known.contains(name) && !has_failed_test => LessonStatus::Known,
            status => status,
        }
    }

    /// The ids of the lessons that a placement test has shown to be known, with their prerequisites, and theirs.
    fn known_lessons(&self) -> BTreeSet<&'static str> {
        // Prerequisites come earlier in the library, so one pass from the back finds them all.
        let mut known = BTreeSet::new();
        for card in library().iter().rev() {
            let id = card.id.as_str();
            if known.contains(id) || self.lessons.get(id).is_some_and(|record| record.known_from_test) {
                known.extend(card.requires.iter().map(String::as_str).chain([id]));
            }
        }
        known
    }

    /// Each lesson of the library with its status.
    pub(super) fn lessons_with_status(
        &self,
    ) -> impl DoubleEndedIterator<Item = (&'static LessonCard, LessonStatus)> {
        library().iter().zip(self.statuses())
    }

    /// The most recently opened lesson, if it is in progress.
    pub(crate) fn lesson_in_progress(&self) -> Option<&'static LessonCard> {
        let mut begun = self
            .lessons_with_status()
            .filter(|(_, status)| *status == LessonStatus::Begun)
            .map(|(card, _)| card);
        match &self.latest {
            Some(latest) => begun.find(|card| card.id == *latest),
            // Earlier versions did not store the most recent lesson.
            None => begun.next_back(),
        }
    }

    /// The next lesson: the most recently opened one if it is in progress, otherwise the next of the course. After the
    /// course, it is its sequel, and then the first that is neither finished nor known.
    pub fn next_lesson(&self) -> Option<&'static LessonCard> {
        if let Some(card) = self.lesson_in_progress() {
            return Some(card);
        }

        let course = self.course();
        match course.next() {
            NextInCourse::Lesson(card) => Some(card),
            NextInCourse::Cases(_) | NextInCourse::PartScore(_) | NextInCourse::PartChoice => {
                course.remaining().next()
            }
            NextInCourse::ClosingPage => {
                let first_open = self.lessons_with_status().find(|(_, status)| status.is_still_to_take());
                course.pending_sequel.or(first_open.map(|(card, _)| card))
            }
        }
    }

    /// The first lesson of a group that is unfinished, or else the first of all.
    pub(crate) fn first_unfinished_among<'a>(&self, ids: &'a [String]) -> &'a str {
        let next = ids.iter().position(|id| self.lessons.get(id).is_none_or(|record| !record.finished));
        &ids[next.unwrap_or(0)]
    }
}
