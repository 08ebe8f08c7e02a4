//! The status of each lesson, the next lesson to take, and the questions to review.

use super::record::Progress;
use crate::lesson::course::Next;
use crate::lesson::library::{LessonCard, library};
use crate::practice::{Rule, rule};

/// How far the learner has come in a lesson.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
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
    /// Whether the learner has yet to take the lesson.
    pub(crate) fn is_open(self) -> bool {
        matches!(self, LessonStatus::New | LessonStatus::Begun)
    }

    /// The name used in listings. Its catalog key is `learn.<name>`.
    pub fn name(self) -> &'static str {
        ["new", "begun", "known", "finished"][self as usize]
    }
}

/// A lesson and the id of one of its question tasks.
pub type QuestionId = (&'static LessonCard, String);

/// Questions of lessons that show what a learner already knows of Raft or Paxos.
const PLACEMENT_TEST: [(&str, &str); 8] = [
    ("quorum", "rooms"),
    ("raft-split-vote", "continents"),
    ("raft-commit", "lost-answer"),
    ("raft-election-restriction", "shortest"),
    ("raft-figure-8", "back-again"),
    ("paxos-four-messages", "when"),
    ("paxos-adopt", "two-reports"),
    ("paxos-duel", "two-leaders"),
];

/// The lesson that teaches a rule of [`practice`](crate::practice).
const LESSON_OF_RULE: [(&str, &str); 19] = [
    ("terms", "raft-election"),
    ("votes", "raft-split-vote"),
    ("up-to-date", "raft-election-restriction"),
    ("entries", "raft-log-repair"),
    ("commit", "raft-figure-8"),
    ("reads", "three-reads"),
    ("members", "raft-membership"),
    ("promises", "paxos-four-messages"),
    ("accepts", "paxos-four-messages"),
    ("adopts", "paxos-adopt"),
    ("counts", "paxos-learn"),
    ("all-slots", "paxos-multi"),
    ("stable-leader", "paxos-multi"),
    ("slot-order", "paxos-multi"),
    ("takeover", "paxos-multi"),
    ("prepared", "all-or-nothing"),
    ("decided", "all-or-nothing"),
    ("in-doubt", "all-or-nothing"),
    ("outcome", "all-or-nothing"),
];

/// The rules that a lesson teaches.
pub(crate) fn rules_of_lesson(lesson: &str) -> Vec<Rule> {
    LESSON_OF_RULE.iter().filter(|(_, id)| *id == lesson).filter_map(|(name, _)| rule(name)).collect()
}

/// The questions of the placement test.
pub fn test() -> Vec<QuestionId> {
    let card = |id: &str| library().iter().find(|card| card.id == id);
    PLACEMENT_TEST.into_iter().filter_map(|(id, task)| Some((card(id)?, task.into()))).collect()
}

impl Progress {
    /// The status of each lesson, in the order of the library.
    pub fn statuses(&self) -> Vec<LessonStatus> {
        let mut statuses: Vec<LessonStatus> =
            library().iter().map(|card| self.recorded_status(card)).collect();

        // A known lesson implies its prerequisites, which all come before it.
        let mut implied: Vec<&String> = Vec::new();
        for (card, status) in library().iter().zip(&mut statuses).rev() {
            if *status != LessonStatus::Known && !implied.contains(&&card.id) {
                continue;
            }
            implied.extend(&card.requires);
            // A record of its own, such as a wrong answer, takes precedence.
            if !self.lessons.contains_key(&card.id) {
                *status = LessonStatus::Known;
            }
        }
        statuses
    }

    fn recorded_status(&self, card: &LessonCard) -> LessonStatus {
        match self.lessons.get(&card.id) {
            Some(record) if record.finished => LessonStatus::Finished,
            Some(record) if record.task.is_some() => LessonStatus::Begun,
            Some(record) if record.known => LessonStatus::Known,
            _ => LessonStatus::New,
        }
    }

    /// The most recently opened lesson, if it is in progress.
    pub(crate) fn in_progress(&self) -> Option<&'static LessonCard> {
        let all = library().iter().zip(self.statuses());
        let mut begun = all.filter(|(_, status)| *status == LessonStatus::Begun).map(|(card, _)| card);
        match &self.latest {
            Some(latest) => begun.find(|card| card.id == *latest),
            // Earlier versions did not store the most recent lesson.
            None => begun.next_back(),
        }
    }

    /// The next lesson: the most recently opened one if it is in progress, otherwise the next of the course. After the
    /// course, it is the first that is neither finished nor known.
    pub fn next(&self) -> Option<&'static LessonCard> {
        let course = self.course();
        self.in_progress().or_else(|| match course.next() {
            Next::Lesson(card) => Some(card),
            Next::Choice => course.remaining().next(),
            Next::Closing => library()
                .iter()
                .zip(self.statuses())
                .find(|(_, status)| status.is_open())
                .map(|(card, _)| card),
        })
    }

    /// The unanswered questions of the placement test, or all of them if every one has been answered.
    pub fn remaining_test_questions(&self) -> Vec<QuestionId> {
        let is_answered = |(card, task): &QuestionId| {
            self.lessons.get(&card.id).is_some_and(|record| record.answers.contains_key(task))
        };
        let open: Vec<QuestionId> = test().into_iter().filter(|question| !is_answered(question)).collect();
        if open.is_empty() { test() } else { open }
    }

    /// The questions that the learner answered incorrectly.
    pub fn wrong(&self) -> Vec<QuestionId> {
        let mut wrong = Vec::new();
        for card in library() {
            let Some(record) = self.lessons.get(&card.id) else { continue };
            // A revised lesson may have other questions.
            let tasks = record.answers.iter().filter(|(task, answer)| !answer.right && card.has(task));
            wrong.extend(tasks.map(|(task, _)| (card, task.clone())));
        }
        wrong
    }
}

old_names!(progress::status);
