//! A placement test with a fixed list of the lessons' questions.

use crate::lesson::library::{LessonCard, library};
use crate::progress::record::Progress;
use crate::progress::status::QuestionId;

/// The questions that show what a learner already knows of Raft or Paxos, each as the ids of a lesson and of its task.
/// For example, the first is the task `rooms` of the lesson `quorum`.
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

/// The questions of the placement test.
pub fn test() -> Vec<QuestionId> {
    let mut questions = Vec::new();
    for (lesson, task) in PLACEMENT_TEST {
        if let Some(card) = library().iter().find(|card| card.id == lesson) {
            questions.push((card, task.into()));
        }
    }
    questions
}

impl Progress {
    /// The unanswered questions of the placement test, or all of them if every one has been answered.
    pub fn remaining_test_questions(&self) -> Vec<QuestionId> {
        let mut unanswered = test();
        unanswered.retain(|(card, task)| !self.has_answered(card, task));
        if unanswered.is_empty() { test() } else { unanswered }
    }

    fn has_answered(&self, card: &LessonCard, task: &str) -> bool {
        self.lessons.get(&card.id).is_some_and(|record| record.answers.contains_key(task))
    }
}
