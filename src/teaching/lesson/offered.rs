//! Which questions a learner was offered. Lessons gain questions, and one that came too late was not left unanswered.
//!
//! A record lists the questions that lay ahead whenever its unfinished lesson was opened. Releases up to 0.7 wrote no
//! such list, so a table has the questions that all of them asked.

use super::format::{Task, TaskKind};
use super::record::LessonRecord;

const EARLY_QUESTIONS: &str = include_str!("../../../assets/curriculum/early-questions.txt");

impl LessonRecord {
    /// Lists the questions among the tasks that lie ahead of the learner.
    pub(super) fn offer(&mut self, tasks: &[Task]) {
        let questions = tasks.iter().filter(|task| task.kind == TaskKind::Predict);
        self.offered = Some(questions.map(|task| task.id.get_ref().clone()).collect());
    }

    /// Whether the learner has finished a version of the lesson that lacked this question.
    pub(crate) fn was_never_asked(&self, record_name: &str, question: &str) -> bool {
        if !self.finished || self.answers.contains_key(question) {
            return false;
        }

        // Without any list, nothing shows that the lesson has changed.
        let offered = self.offered.as_ref().map(|ids| ids.iter().map(String::as_str).collect());
        let lists: Vec<_> = [offered, early_questions(record_name)].into_iter().flatten().collect();
        !lists.is_empty() && lists.iter().all(|list| !list.contains(&question))
    }
}

fn early_questions(lesson: &str) -> Option<Vec<&'static str>> {
    let row = EARLY_QUESTIONS.lines().find(|row| row.split(' ').next() == Some(lesson))?;
    Some(row.split(' ').skip(1).collect())
}
