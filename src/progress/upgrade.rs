//! Brings the results of earlier releases to the lessons and tasks that hold them today.
//!
//! The [table of moved tasks](course::moves) says where each position, answer and hint belongs. A lesson that was split
//! keeps its id for the first half, so its record is marked: without the mark, it is a record of the whole lesson.

use super::merge::merge_lesson;
use super::record::{LessonRecord, Progress};
use crate::lesson::course;
use std::collections::BTreeSet;

/// The key in the record of a first half. Its value is the id of the second half.
const SPLIT: &str = "continued_in";

impl Progress {
    /// Moves all results to the present lessons and tasks. Doing so again changes nothing.
    pub(super) fn upgraded(mut self) -> Progress {
        let revised: BTreeSet<&str> = course::moves().map(|((lesson, _), _)| lesson).collect();
        for lesson in revised {
            let Some(mut record) = self.lessons.remove(lesson) else { continue };
            let moved = take_moved(lesson, &mut record);
            if let Some(second) = course::second_half(lesson) {
                let is_in_second = moved.task.is_some() && !record.finished;
                if is_in_second && self.latest.as_deref() == Some(lesson) {
                    self.latest = Some(second.into());
                }
                self.add_second_half(second, moved, &record);
                record.finished |= is_in_second;
            }
            self.lessons.insert(lesson.into(), record);
        }

        self.mark_first_halves();
        self
    }

    /// Stores the results that moved to the second half of a lesson.
    fn add_second_half(&mut self, second: &str, mut moved: LessonRecord, first: &LessonRecord) {
        let covers_both = !first.others.contains_key(SPLIT);
        if covers_both {
            moved.finished = first.finished;
            moved.known = first.known;
            if first.finished {
                moved.task = Some("end".into());
            }
        }

        if moved != LessonRecord::default() {
            let own = self.lessons.remove(second).unwrap_or_default();
            self.lessons.insert(second.into(), merge_lesson(second, own, moved));
        }
    }

    /// Marks the records of lessons that were split as covering only the first half.
    pub(super) fn mark_first_halves(&mut self) {
        for (lesson, record) in &mut self.lessons {
            record.others.extend(course::second_half(lesson).map(|second| (SPLIT.into(), second.into())));
        }
    }
}

/// Moves the position of a record, and returns the results of the tasks that now belong to another lesson. The results of
/// a removed task stay under its name: they do not belong to the task that follows it.
fn take_moved(lesson: &str, record: &mut LessonRecord) -> LessonRecord {
    let mut rest = LessonRecord::default();
    for ((_, old), (new_lesson, new)) in course::moves().filter(|((old, _), _)| *old == lesson) {
        let is_current = record.task.as_deref() == Some(old);
        if new_lesson == lesson {
            if is_current {
                record.task = Some(new.into());
            }
            continue;
        }

        rest.answers.extend(record.answers.remove(old).map(|answer| (new.into(), answer)));
        rest.hints.extend(record.hints.remove(old).map(|hints| (new.into(), hints)));
        if is_current {
            record.task = Some("end".into());
            rest.task = Some(new.into());
        }
    }
    rest
}
