//! Updates progress that an earlier release has saved, because tasks have since been removed, and lessons split in two.
//!
//! The [table of moved tasks](course::moved_tasks) says where each position, answer and hint belongs now.
//!
//! The first half of a split lesson keeps its id, so "finished" under that id can mean the whole lesson or only the
//! first half. To tell them apart, this release marks the record of every first half with [`LessonRecord::continued_in`].

use super::record::{END, LessonRecord, Progress};
use crate::teaching::lesson::record::{Ending, MissionResult};
use crate::teaching::lesson::{course, library};
use std::collections::BTreeSet;

impl Progress {
    /// Moves all results to the present lessons and tasks. Doing so again changes nothing.
    pub(super) fn upgraded(mut self) -> Progress {
        let revised_lessons: BTreeSet<&str> = course::moved_tasks().map(|((lesson, _), _)| lesson).collect();
        for lesson in revised_lessons {
            self.upgrade_lesson(lesson);
        }

        for (name, record) in &mut self.lessons {
            record_saved_endings(name, record);
        }
        self.mark_first_halves();
        self
    }

    /// Updates the record of one lesson, and moves a part of it to the second half if the lesson was split.
    fn upgrade_lesson(&mut self, lesson: &str) {
        let Some(mut record) = self.lessons.remove(lesson) else { return };
        let moved = take_moved_results(lesson, &mut record);

        if let Some(second_half) = course::split_off_lesson(lesson) {
            let is_in_second_half = moved.task.is_some() && !record.finished;
            self.add_second_half(second_half, moved, &record);

            // A learner who was working on a task of the second half has finished the first, and continues in the second.
            if is_in_second_half {
                record.finished = true;
                if self.latest.as_deref() == Some(lesson) {
                    self.latest = Some(second_half.into());
                }
            }
        }
        self.lessons.insert(lesson.into(), record);
    }

    /// Stores the results that have `moved` out of the `first_half` of a lesson under the id of its second half.
    fn add_second_half(&mut self, id: &str, mut moved: LessonRecord, first_half: &LessonRecord) {
        let is_from_before_split = first_half.continued_in.is_none();
        if is_from_before_split {
            moved.finished = first_half.finished;
            moved.known_from_test = first_half.known_from_test;
            if first_half.finished {
                moved.task = Some(END.into());
            }
        }

        if moved != LessonRecord::default() {
            self.lessons.entry(id.into()).or_default().merge(id, moved);
        }
    }

    /// Marks the records of lessons that were split as covering only the first half.
    pub(super) fn mark_first_halves(&mut self) {
        for (lesson, record) in &mut self.lessons {
            if let Some(second) = course::split_off_lesson(lesson) {
                record.continued_in = Some(second.into());
            }
        }
    }
}

/// Releases up to 0.18 have the endings of a mission only in its bookmark.
fn record_saved_endings(name: &str, record: &mut LessonRecord) {
    let unwon =
        record.saved_missions.iter().filter(|(task, saved)| saved.goals() > 0 && !record.has_won(task));
    let mut results = Vec::new();
    for (task, saved) in unwon {
        // Parsing every lesson with a bookmark would delay the start.
        let card = library().iter().find(|card| card.id == name && card.has_two_endings(task));
        let lesson = card.map(|card| card.lesson());
        let result = match lesson.as_ref().and_then(|lesson| lesson.mission(lesson.task_index(task)?)) {
            Some(mission) => MissionResult::of_endings(mission, &saved.own_endings(mission)),
            // A teacher's file is not at hand, so its first ending is recorded when the lesson is opened.
            None if saved.has_second_ending_early && !saved.has_autoplayed_ending => {
                MissionResult { endings: [Ending(2, 2)].into(), is_won: false }
            }
            None => continue,
        };
        results.push((task.clone(), result));
    }

    for (task, result) in results.into_iter().filter(|(_, result)| !result.endings.is_empty()) {
        record.add_mission_result(&task, result);
    }
}

/// Updates the current task of a record, and takes out the results of the tasks that now belong to another lesson.
fn take_moved_results(lesson: &str, record: &mut LessonRecord) -> LessonRecord {
    let mut moved = LessonRecord::default();
    for ((old_lesson, old_task), (new_lesson, new_task)) in course::moved_tasks() {
        if old_lesson != lesson {
            continue;
        }

        let is_current = record.task.as_deref() == Some(old_task);

        // A move within the lesson means that the task was removed. The learner continues with the task that follows it,
        // but the old results do not belong to that one, so they stay where they are.
        if new_lesson == lesson {
            if is_current {
                record.task = Some(new_task.into());
            }
            continue;
        }

        if let Some(answer) = record.answers.remove(old_task) {
            moved.answers.insert(new_task.into(), answer);
        }
        if let Some(hints) = record.hints.remove(old_task) {
            moved.hints.insert(new_task.into(), hints);
        }
        if is_current {
            record.task = Some(END.into());
            moved.task = Some(new_task.into());
        }
    }
    moved
}
