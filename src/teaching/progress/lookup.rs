//! Finds the record of a lesson by name.
//!
//! The record name of an external lesson includes its title because two teachers may choose the same id.
//! However, titles change, and version 0.2.0 used the id alone. A record is therefore also matched by its id
//! and the texts of its tasks, or by the ids of its tasks if it is too old to have hashes of the texts.

use super::record::{END, LessonRecord, Progress, lesson_id};
use crate::teaching::lesson::Lesson;

impl Progress {
    /// The name of a lesson's record: the current one, one with an earlier title, or the id alone.
    pub(crate) fn name_of(&self, lesson: &Lesson) -> Option<&str> {
        let current_name = lesson.record_name();
        if let Some((name, _)) = self.lessons.get_key_value(&current_name) {
            return Some(name);
        }

        // A built-in lesson is recorded under its id, and has no other name.
        let id = lesson.id.get_ref();
        if current_name == *id {
            return None;
        }

        let with_id = self.lessons.iter().filter(|(name, _)| lesson_id(name) == id);
        let matching = with_id.filter_map(|(name, record)| {
            let has_texts = record.has_texts_of(lesson);
            has_texts.unwrap_or_else(|| has_tasks_of(record, lesson)).then_some((has_texts.is_some(), name))
        });

        // Texts are better evidence than ids. The bare id sorts first, so a name with a title is preferred.
        let (_, name) = matching.max()?;
        Some(name)
    }
}

/// Whether at least half of the tasks in a record belong to this lesson.
fn has_tasks_of(record: &LessonRecord, lesson: &Lesson) -> bool {
    let mut recorded_tasks: Vec<&String> = record.hints.keys().chain(record.answers.keys()).collect();

    // The current task counts too, except for the two positions that occur in the records of any lesson.
    if let Some(task) = &record.task
        && !["goal", END].contains(&task.as_str())
    {
        recorded_tasks.push(task);
    }

    let matching = recorded_tasks.iter().filter(|id| has_task(lesson, id)).count();
    2 * matching >= recorded_tasks.len()
}

fn has_task(lesson: &Lesson, id: &str) -> bool {
    lesson.tasks.iter().any(|task| task.id.get_ref() == id)
}
