//! Merges copies of a learner's progress.
//!
//! [`LessonRecord::add_results`] is the one union of results, for windows, imports and the class report. Only the
//! bookmarks and the first answers depend on whether the other copy is a file or comes from a window.

use super::record::{END, LessonRecord, Progress, lesson_id};
use crate::teaching::lesson::library;
use crate::teaching::lesson::mission::saved::SavedMission;
use crate::teaching::lesson::record::{LearnerAnswer, MissionResult};
use crate::teaching::practice::{Mastery, MasteryByRule};
use crate::util::text::distinct;
use std::collections::BTreeMap;

impl Progress {
    /// Adds the contents of another file. The results do not depend on the order of the files.
    pub fn merge(&mut self, other: Progress) {
        self.merge_practice(other.practice_mastery());
        for (name, record) in other.lessons {
            self.lessons.entry(name.clone()).or_default().merge(&name, record);
        }
    }

    /// Adds the progress that a window has had in memory, because it could not be stored.
    pub(super) fn add_unsaved(&mut self, unsaved: Progress) {
        self.merge_practice(unsaved.practice_mastery());
        self.latest = unsaved.latest.or(self.latest.take());
        for (name, mut record) in unsaved.lessons {
            let stored = self.lessons.entry(name.clone()).or_default();
            // The window may never have changed the bookmark of an earlier play.
            let play = |task: &str| stored.saved_missions.get(task).map_or(0, |saved| saved.play);
            record.saved_missions.retain(|task, saved| saved.play >= play(task));
            stored.add_window(&name, record);
        }
    }

    /// Adds the practice results of another copy.
    fn merge_practice(&mut self, other: MasteryByRule) {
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
    /// Adds the results of another record, but not its bookmarks. This is commutative, associative and idempotent.
    fn add_results(&mut self, other: LessonRecord) {
        // Questions that were offered only in an unfinished copy came too late for a learner who has finished.
        if other.finished == self.finished {
            self.offered = all_of(self.offered.take(), other.offered);
        } else if other.finished {
            self.offered = other.offered;
        }
        self.finished |= other.finished;
        self.known_from_test |= other.known_from_test;
        self.has_passed_cases |= other.has_passed_cases;
        self.fewest_events = self.fewest_events.into_iter().chain(other.fewest_events).min();
        self.exercises.extend(other.exercises);
        self.carried_to.extend(other.carried_to);

        for (task, count) in other.hints {
            let seen = self.hints.entry(task).or_default();
            *seen = count.max(*seen);
        }
        for (task, answer) in other.answers {
            let own = self.answers.entry(task).or_insert_with(|| answer.clone());
            *own = better_answer(own, &answer);
        }
        for (task, result) in other.missions {
            self.add_mission_result(&task, result);
        }

        // The rest describes the lesson, or is unknown.
        self.continued_in = self.continued_in.take().or(other.continued_in);
        self.task_order = self.task_order.take().or(other.task_order);
        self.task_hashes = self.task_hashes.take().or(other.task_hashes);
        for (key, value) in other.other_keys {
            self.other_keys.entry(key).or_insert(value);
        }
    }

    pub(super) fn add_mission_result(&mut self, task: &str, other: MissionResult) {
        let result = self.missions.entry(task.into()).or_default();
        result.is_won |= other.is_won;
        result.endings.extend(other.endings);

        if !result.is_won && result.has_all_endings() {
            result.is_won = true;
            self.saved_missions.entry(task.into()).or_default().shows_win = true;
        }
    }

    /// Adds the record of another file. The later task stays, and the bookmark with more unaided goals.
    pub(super) fn merge(&mut self, name: &str, other: LessonRecord) {
        if is_further(name, &other, self) {
            self.task.clone_from(&other.task);
        }

        let earlier = self.saved_missions.clone();
        let goals = |saved: &SavedMission| (saved.unaided_goals(), saved.goals(), saved.goals_reached);
        for (task, saved) in &other.saved_missions {
            if earlier.get(task).is_none_or(|own| goals(saved) > goals(own)) {
                self.saved_missions.insert(task.clone(), saved.clone());
            }
        }
        self.add_results(other);

        // No open window is behind in a new play, so each can still save.
        for (task, saved) in changed(&self.saved_missions, &earlier) {
            let last_play = earlier.get(&task).map_or(0, |own| own.play).max(saved.play);
            self.saved_missions.insert(task, SavedMission { play: last_play.saturating_add(1), ..saved });
        }
    }

    /// Adds a window's record to this stored one, whose answers came first. The window's bookmarks replace the stored ones,
    /// unless it is behind in the same play.
    pub(super) fn add_window(&mut self, name: &str, mut window: LessonRecord) {
        self.task_order = window.task_order.take().or(self.task_order.take());
        self.task_hashes = window.task_hashes.take().or(self.task_hashes.take());
        if !is_further(name, self, &window) {
            self.task = window.task.take();
        }

        let goals = |saved: &SavedMission| (saved.goals(), saved.unaided_goals());
        for (task, saved) in std::mem::take(&mut window.saved_missions) {
            let stored = self.saved_missions.get(&task);
            if stored.is_none_or(|stored| saved.play != stored.play || goals(&saved) >= goals(stored)) {
                self.saved_missions.insert(task, saved);
            }
        }

        for (task, answer) in std::mem::take(&mut window.answers) {
            self.add_answer(&task, &answer);
        }
        // A second look at a finished lesson obliges the learner to nothing.
        window.offered = all_of(self.offered.clone(), window.offered.filter(|_| !self.finished));
        self.add_results(window);
    }

    /// What a visit's record has gained since an earlier state of it. Its hints are the number of new ones.
    pub(crate) fn changes_since(&self, earlier: &LessonRecord) -> LessonRecord {
        let mut changes = LessonRecord {
            task: self.task.clone().filter(|_| self.task != earlier.task),
            finished: self.finished && !earlier.finished,
            fewest_events: self.fewest_events.filter(|_| self.fewest_events != earlier.fewest_events),
            hints: changed(&self.hints, &earlier.hints),
            answers: changed(&self.answers, &earlier.answers),
            exercises: &self.exercises - &earlier.exercises,
            missions: changed(&self.missions, &earlier.missions),
            saved_missions: changed(&self.saved_missions, &earlier.saved_missions),
            ..LessonRecord::default()
        };
        for (task, count) in &mut changes.hints {
            *count -= earlier.hints.get(task).unwrap_or(&0);
        }
        if changes == LessonRecord::default() {
            return changes;
        }

        let LessonRecord { offered, task_order, task_hashes, .. } = self.clone();
        LessonRecord { offered, task_order, task_hashes, ..changes }
    }
}

/// The entries that are new or have another value.
fn changed<T: Clone + PartialEq>(
    now: &BTreeMap<String, T>,
    earlier: &BTreeMap<String, T>,
) -> BTreeMap<String, T> {
    let entries = now.iter().filter(|(task, value)| earlier.get(*task) != Some(value));
    entries.map(|(task, value)| (task.clone(), value.clone())).collect()
}

/// The ids in either list. `None` if there is no list.
fn all_of(one: Option<Vec<String>>, other: Option<Vec<String>>) -> Option<Vec<String>> {
    one.into_iter().chain(other).reduce(|one, other| distinct(one.into_iter().chain(other)))
}

/// Of the first answers in two files, a right one stays. Otherwise the ids decide, so that the order does not.
fn better_answer(one: &LearnerAnswer, other: &LearnerAnswer) -> LearnerAnswer {
    let is_first = (!one.right, &one.option) <= (!other.right, &other.option);
    if is_first { one.followed_by(other) } else { other.followed_by(one) }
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
    let recorded = [&other.task_order, &record.task_order].into_iter().flatten();
    let recorded = recorded.map(|ids| ids.iter().map(String::as_str).collect());
    let orders: Vec<Vec<&str>> = card.map(|card| card.task_ids()).into_iter().chain(recorded).collect();

    // The records may be from two versions of a teacher's lesson, of which only one has both tasks.
    let with_both = orders.iter().find(|ids| ids.contains(&task) && ids.contains(&other_task));
    if let Some(ids) = with_both.or(orders.first()) {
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
