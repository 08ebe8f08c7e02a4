//! Finds the record of a lesson, even under an earlier title.
//!
//! The record name of an external lesson includes its title because two teachers may choose the same id.
//! However, titles change, and version 0.2.0 used the id alone. A record is therefore also matched by its id
//! and the texts of its tasks, or by the ids of its tasks if it is too old to have hashes of the texts.
//!
//! A lesson with a new title may also be a copy with other questions. So a result carries over only to a task with the
//! same text, and the earlier record stays unless all of it does.

use super::record::{END, LessonRecord, Progress, lesson_id};
use crate::teaching::lesson::format::TaskKind;
use crate::teaching::lesson::{Lesson, library};
use std::collections::BTreeSet;

/// A record under another name whose results count for a lesson.
pub(super) struct EarlierRecord {
    name: String,
    /// The results that count.
    carried: LessonRecord,
    /// Whether the lesson has only been renamed, so that no other one needs the record.
    is_renamed: bool,
    /// Whether the record and the lesson have exactly the same texts.
    has_all_texts: bool,
    /// The number of tasks with the same text; `None` without hashes. Texts are better evidence than ids.
    same_texts: Option<usize>,
}

impl Progress {
    /// The results that count for a lesson, under its present name and under an earlier one.
    pub(crate) fn record_of(&self, lesson: &Lesson) -> Option<LessonRecord> {
        let name = lesson.record_name();
        let own = self.lessons.get(&name).cloned();
        let Some(earlier) = self.earlier_record(lesson) else { return own };
        let Some(mut record) = own else { return Some(earlier.carried) };
        record.merge(&name, earlier.carried);
        Some(record)
    }

    /// Stores all results that count for a lesson under its present name.
    pub(super) fn carry_over(&mut self, lesson: &Lesson) {
        let (Some(earlier), Some(record)) = (self.earlier_record(lesson), self.record_of(lesson)) else {
            return;
        };
        self.lessons.insert(lesson.record_name(), record);

        if earlier.is_renamed {
            self.lessons.remove(&earlier.name);
            if self.latest == Some(earlier.name) {
                self.latest = Some(lesson.record_name());
            }
        } else if let Some(kept) = self.lessons.get_mut(&earlier.name) {
            // Otherwise its results would return after a reset of this lesson.
            kept.carried_to.insert(lesson.record_name());
        }
    }

    /// The record under another name that fits a lesson best.
    pub(super) fn earlier_record(&self, lesson: &Lesson) -> Option<EarlierRecord> {
        // A built-in lesson is recorded under its id, and has no other name.
        let (current_name, id) = (lesson.record_name(), lesson.id.get_ref());
        if current_name == *id {
            return None;
        }

        let others = self.lessons.iter().filter(|(name, _)| lesson_id(name) == id && **name != current_name);
        let matching = others.filter_map(|(name, record)| EarlierRecord::matching(name, record, lesson));

        // Beside a record of its own, a lesson takes only one that an import has brought under its earlier title.
        let has_own_record = self.lessons.contains_key(&current_name);
        let usable =
            matching.filter(|earlier| !has_own_record || (earlier.is_renamed && earlier.has_all_texts));

        // The bare id comes first, so among equals a name with a title is preferred.
        usable.max_by_key(|earlier| earlier.same_texts)
    }
}

impl EarlierRecord {
    /// `None` unless the lesson has more than half of the texts that the learner has seen, or else half of the ids.
    fn matching(name: &str, record: &LessonRecord, lesson: &Lesson) -> Option<EarlierRecord> {
        if record.carried_to.contains(&lesson.record_name()) {
            return None;
        }

        let mut record = record.clone();
        record.carried_to.clear();
        let built_in = library::library().iter().find(|card| card.id == name).map(|card| card.lesson());
        // The record of a built-in lesson stores no hashes.
        if let Some(original) = built_in.as_ref().filter(|original| has_tasks_of(&record, original)) {
            record.record_built_in_hashes(original, lesson);
        }

        let name = name.to_string();
        let Some(seen_texts) = record.task_hash_count() else {
            let is_renamed = built_in.is_none();
            return has_tasks_of(&record, lesson).then_some(EarlierRecord {
                name,
                carried: record,
                is_renamed,
                has_all_texts: false,
                same_texts: None,
            });
        };

        let same_tasks = lesson.tasks.iter().filter(|task| record.has_seen_same_text(task));
        let same_ids: BTreeSet<&str> = same_tasks.map(|task| task.id.get_ref().as_str()).collect();
        if 2 * same_ids.len() <= seen_texts {
            return None;
        }

        let mut carried = record.clone();
        carried.retain_tasks(|task| same_ids.contains(task));
        let first_new = lesson
            .tasks
            .iter()
            .position(|task| task.kind != TaskKind::Read && !record.has_seen_same_text(task));
        if let Some(first_new) = first_new {
            carried.finished = false;
            carried.known_from_test = false;
            // A learner who was past that task starts over, and keeps the other results.
            carried.task.take_if(|task| lesson.task_index(task).is_none_or(|index| index > first_new));
        }

        let is_renamed = built_in.is_none() && first_new.is_none() && carried == record;
        carried.record_task_hashes(lesson);
        let has_all_texts = same_ids.len() == seen_texts && carried.task_hash_count() == Some(seen_texts);
        Some(EarlierRecord { name, carried, is_renamed, has_all_texts, same_texts: Some(same_ids.len()) })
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
