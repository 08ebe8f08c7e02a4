//! Merges two copies of a learner's progress. The better of each result stays, in any order, except that a question
//! keeps its first answer.

use super::record::{END, LessonRecord, Progress, lesson_id};
use crate::teaching::lesson::library;
use crate::teaching::lesson::mission::saved::{better_mission, has_come_further};
use crate::teaching::lesson::record::MISSION_PREFIX;
use crate::teaching::practice::{Mastery, MasteryByRule};

impl Progress {
    /// Adds the results of another copy. Where both have an answer to the same question, this one keeps its own.
    pub fn merge(&mut self, other: Progress) {
        self.merge_practice(other.practice_mastery());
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
        let mut practice = self.practice_mastery();
        for (rule, mastery) in other.rules {
            let existing = practice.rules.remove(&rule).unwrap_or_default();
            practice.rules.insert(rule, merge_mastery(existing, mastery));
        }
        self.set_practice(&practice);
    }
}

impl LessonRecord {
    /// Adds the results of a mission or a question that was opened without the rest of its lesson.
    pub(super) fn add_lone_task(&mut self, attempt: &LessonRecord) {
        // Without a position, the merge needs no name by which to find the order of the tasks.
        let visit = LessonRecord { task: None, finished: false, ..attempt.clone() };
        *self = merge_visit("", visit, std::mem::take(self));
    }
}

/// Merges two records of a lesson. `preferred` decides where neither is further along.
pub(super) fn merge_lesson(name: &str, mut preferred: LessonRecord, mut other: LessonRecord) -> LessonRecord {
    // Questions that were offered only in the other copy came too late for a learner who has finished the lesson.
    match (preferred.finished, other.finished) {
        (true, false) => other = other.without_offered_questions(),
        (false, true) => preferred = preferred.without_offered_questions(),
        _ => {}
    }

    let mut merged = preferred;
    merged.merge_offered_questions(&other);
    if is_further(name, &other, &merged) {
        merged.task = other.task;
    }

    merged.finished |= other.finished;
    merged.known_from_test |= other.known_from_test;
    // The best run is the one with the fewest events.
    merged.fewest_events = [merged.fewest_events, other.fewest_events].into_iter().flatten().min();

    for (task, count) in other.hints {
        let seen = merged.hints.entry(task).or_default();
        *seen = count.max(*seen);
    }
    for (task, answer) in other.answers {
        merged.add_answer(&task, &answer);
    }
    for (key, value) in other.other_keys {
        let value = match merged.other_keys.remove(&key) {
            Some(kept) if key.starts_with(MISSION_PREFIX) => better_mission(kept, value),
            kept => kept.unwrap_or(value),
        };
        merged.other_keys.insert(key, value);
    }
    merged
}

/// Merges the record of a visit to a lesson with the stored one, whose answers came first.
pub(super) fn merge_visit(name: &str, mut visit: LessonRecord, mut stored: LessonRecord) -> LessonRecord {
    if stored.finished {
        visit = visit.without_offered_questions();
    }
    visit.merge_offered_questions(&stored);
    stored.update_task_order(&visit);

    for (task, answer) in std::mem::take(&mut visit.answers) {
        stored.add_answer(&task, &answer);
    }

    // Here the plays of a mission were counted together, so the learner's latest one stays even if it is not the best.
    visit.other_keys.retain(|key, value| {
        !stored.other_keys.get(key).is_some_and(|kept| has_come_further(key, kept, value))
    });
    stored
        .other_keys
        .retain(|key, _| !(key.starts_with(MISSION_PREFIX) && visit.other_keys.contains_key(key)));
    merge_lesson(name, visit, stored)
}

/// Whether the current task of `record` comes after that of `other`. A task that no longer exists comes first.
fn is_further(record_name: &str, record: &LessonRecord, other: &LessonRecord) -> bool {
    let Some(task) = record.task.as_deref() else { return false };
    let Some(other_task) = other.task.as_deref() else { return true };
    if task == other_task || other_task == END {
        return false;
    }
    if task == END {
        return true;
    }

    // Parsing a whole lesson at every save would delay the keys.
    let card = library::library().iter().find(|card| card.id == record_name);
    let orders = [card.map(|card| card.task_ids()), other.task_order(), record.task_order()];

    // The records may be from two versions of a teacher's lesson, of which only one has both tasks.
    let mut orders = orders.iter().flatten();
    let with_both = orders.clone().find(|ids| ids.contains(&task) && ids.contains(&other_task));
    if let Some(ids) = with_both.or_else(|| orders.next()) {
        let position = |task| ids.iter().position(|id| *id == task);
        return position(task) > position(other_task);
    }

    // An incident has no card.
    let Ok(lesson) = library::lesson(lesson_id(record_name)) else { return false };
    lesson.record_name() == record_name && lesson.task_index(task) > lesson.task_index(other_task)
}

/// Takes the streak from the copy that was practiced last, but only a mistake on a later day ends a mastery. The copies
/// may share answers, so the counts are not added.
fn merge_mastery(existing: Mastery, other: Mastery) -> Mastery {
    let right = existing.right.max(other.right);
    let asked = existing.asked.max(other.asked);

    // On the same day, the copy with more answers is the later one.
    let is_other_later = (other.last_asked_day, other.asked) > (existing.last_asked_day, existing.asked);
    let (earlier, later) = if is_other_later { (existing, other) } else { (other, existing) };
    let last_asked_day = later.last_asked_day;

    let has_mistake = later.streak == 0 || !later.missed_traps.is_empty();
    let is_forgotten = has_mistake && later.last_asked_day > earlier.last_asked_day;
    let keeps_earlier = earlier.is_mastered() && !later.is_mastered() && !is_forgotten;
    Mastery { right, asked, last_asked_day, ..if keeps_earlier { earlier } else { later } }
}
