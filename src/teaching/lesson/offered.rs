//! Which questions a learner was offered. Lessons gain questions, and one that came too late was not left unanswered.
//!
//! A record lists the questions that lay ahead whenever its unfinished lesson was opened. Releases up to 0.7 wrote no
//! such list, so a table has the questions that all of them asked.

use super::format::{Task, TaskKind};
use super::record::LessonRecord;
use crate::util::text::distinct;

/// The key of the list in a record.
const OFFERED: &str = "offered";
const EARLY_QUESTIONS: &str = include_str!("../../../assets/curriculum/early-questions.txt");

impl LessonRecord {
    fn offered(&self) -> Option<Vec<&str>> {
        self.id_list(OFFERED)
    }

    /// Lists the questions among the tasks that lie ahead of the learner.
    pub(super) fn offer(&mut self, tasks: &[Task]) {
        let questions = tasks.iter().filter(|task| task.kind == TaskKind::Predict);
        let ids: Vec<&str> = questions.map(|task| task.id.get_ref().as_str()).collect();
        self.other_keys.insert(OFFERED.into(), ids.into());
    }

    /// Adds the questions that another record lists.
    pub(crate) fn merge_offered_questions(&mut self, other: &LessonRecord) {
        let Some(other_ids) = other.offered() else { return };
        let ids = distinct(other_ids.into_iter().chain(self.offered().unwrap_or_default()));
        let list = toml::Value::from(ids);
        self.other_keys.insert(OFFERED.into(), list);
    }

    /// The record of a visit that obliges the learner to nothing, such as a second look at a finished lesson.
    pub(crate) fn without_offered_questions(mut self) -> LessonRecord {
        self.other_keys.remove(OFFERED);
        self
    }

    /// Whether the learner has finished a version of the lesson that lacked this question.
    pub(crate) fn was_never_asked(&self, record_name: &str, question: &str) -> bool {
        if !self.finished || self.answers.contains_key(question) {
            return false;
        }

        // Without any list, nothing shows that the lesson has changed.
        let lists: Vec<_> = [self.offered(), early_questions(record_name)].into_iter().flatten().collect();
        !lists.is_empty() && lists.iter().all(|list| !list.contains(&question))
    }
}

fn early_questions(lesson: &str) -> Option<Vec<&'static str>> {
    let row = EARLY_QUESTIONS.lines().find(|row| row.split(' ').next() == Some(lesson))?;
    Some(row.split(' ').skip(1).collect())
}
