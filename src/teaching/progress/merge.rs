//! Merges two copies of a learner's progress, so that neither loses a result.

use super::record::{END, LessonRecord, Progress, lesson_id};
use crate::teaching::lesson::library;
use crate::teaching::lesson::mission::saved::is_further_mission;
use crate::teaching::practice::{Mastery, MasteryByRule};

impl Progress {
    /// Adds the results of another copy. Where both have an answer to the same question, this one keeps its own.
    pub fn merge(&mut self, other: Progress) {
        self.merge_practice(other.practice());
        for (name, record) in other.lessons {
            let existing = self.lessons.remove(&name).unwrap_or_default();
            let merged = merge_lesson(&name, existing, record);
            self.lessons.insert(name, merged);
        }
    }

    /// Adds the practice results of another copy.
    pub(super) fn merge_practice(&mut self, other: MasteryByRule) {
        if other.rules.is_empty() {
            return;
        }
        let mut practice = self.practice();
        for (rule, mastery) in other.rules {
            let existing = practice.rules.remove(&rule).unwrap_or_default();
            practice.rules.insert(rule, merge_mastery(existing, mastery));
        }
        self.set_practice(&practice);
    }
}

/// Merges two records of a lesson. `preferred` decides where neither is further along.
pub(super) fn merge_lesson(name: &str, preferred: LessonRecord, other: LessonRecord) -> LessonRecord {
    let mut merged = preferred;
    merged.merge_offered(&other);
    if is_further(name, other.task.as_deref(), merged.task.as_deref()) {
        merged.task = other.task;
    }

    merged.finished |= other.finished;
    merged.known |= other.known;
    // The best run is the one with the fewest events.
    merged.best = [merged.best, other.best].into_iter().flatten().min();

    for (task, count) in other.hints {
        let seen = merged.hints.entry(task).or_default();
        *seen = count.max(*seen);
    }
    for (task, answer) in other.answers {
        merged.add_answer(&task, &answer);
    }
    for (key, value) in other.others {
        if merged.others.get(&key).is_none_or(|kept| is_further_mission(&key, &value, kept)) {
            merged.others.insert(key, value);
        }
    }
    merged
}

/// Merges the record of a visit to a lesson with the stored one, whose answers came first.
pub(super) fn merge_visit(name: &str, mut visit: LessonRecord, mut stored: LessonRecord) -> LessonRecord {
    if stored.finished {
        visit = visit.without_offered();
    }
    for (task, answer) in std::mem::take(&mut visit.answers) {
        stored.add_answer(&task, &answer);
    }
    merge_lesson(name, visit, stored)
}

/// Whether `task` comes after `other`. The order of tasks is known only for the lessons that synod includes.
fn is_further(record_name: &str, task: Option<&str>, other: Option<&str>) -> bool {
    let Some(task) = task else { return false };
    let Some(other) = other else { return true };
    if task == other || other == END {
        return false;
    }
    if task == END {
        return true;
    }

    // Parsing a whole lesson at every save would delay the keys.
    if let Some(card) = library::library().iter().find(|card| card.id == record_name) {
        let ids = card.task_ids();
        let position = |task| ids.iter().position(|id| *id == task);
        return position(task) > position(other);
    }

    // An incident has no card.
    let Ok(lesson) = library::lesson(lesson_id(record_name)) else { return false };
    lesson.record_name() == record_name && lesson.task(task) > lesson.task(other)
}

/// Takes the streak from the copy that was practiced last, but only a mistake on a later day ends a mastery. The copies
/// may share answers, so the counts are not added.
fn merge_mastery(existing: Mastery, other: Mastery) -> Mastery {
    let right = existing.right.max(other.right);
    let asked = existing.asked.max(other.asked);

    // On the same day, the copy with more answers is the later one.
    let is_other_later = (other.day, other.asked) > (existing.day, existing.asked);
    let (earlier, later) = if is_other_later { (existing, other) } else { (other, existing) };
    let day = later.day;

    let has_mistake = later.streak == 0 || !later.missed.is_empty();
    let is_forgotten = has_mistake && later.day > earlier.day;
    let keeps_earlier = earlier.is_mastered() && !later.is_mastered() && !is_forgotten;
    Mastery { right, asked, day, ..if keeps_earlier { earlier } else { later } }
}
