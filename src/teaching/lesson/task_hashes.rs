//! What a record says about the tasks of a teacher's lesson, whose file is not at hand when records are merged.
//!
//! It has the order of the tasks, and a hash of each task's text by the id of the task. The hashes tell a lesson with a
//! new title from another lesson that was made from the same template. They are stored, so the way in which they are
//! computed must never change.

use super::format::{Lesson, Task};
use super::record::LessonRecord;
use siphasher::sip::SipHasher24;
use std::collections::BTreeMap;

/// The scored tasks of built-in lessons that a release has reworded, each with the hash of its earlier text. A teacher
/// may have handed out a copy of such a lesson, whose results are stored under the built-in one.
const REWORDED: [(&str, &str); 2] = [("again", "f5c3d6f7863638c7"), ("trick", "1df7b28a4d9b9014")];

impl LessonRecord {
    /// Notes which answers are guesses. Also stores the order and the hashes of the tasks, unless synod includes the
    /// lesson.
    pub(super) fn note_tasks(&mut self, lesson: &Lesson) {
        for (question, answer) in &mut self.answers {
            answer.was_unscored_guess = Some(lesson.is_unscored_guess(question));
        }

        let is_incident = lesson.file.released_names.get().is_some();
        if is_incident || lesson.record_name() == *lesson.id.get_ref() {
            return;
        }

        self.task_order = Some(lesson.tasks.iter().map(|task| task.id.get_ref().clone()).collect());
        self.record_task_hashes(lesson);
    }

    pub(crate) fn record_task_hashes(&mut self, lesson: &Lesson) {
        let hashes = task_hashes(lesson);
        if !hashes.is_empty() {
            self.task_hashes = Some(hashes);
        }
    }

    /// Stores the hashes that the record of a built-in lesson lacks. Its learner may have seen an earlier wording, so
    /// that counts where `copy` has it.
    pub(crate) fn record_built_in_hashes(&mut self, built_in: &Lesson, copy: &Lesson) {
        let mut earlier = task_hashes(copy);
        earlier.retain(|task, hash| REWORDED.contains(&(task, hash)));

        self.record_task_hashes(built_in);
        if let Some(hashes) = &mut self.task_hashes {
            hashes.extend(earlier);
        }
    }

    /// The number of tasks that have a hash; `None` without hashes.
    pub(crate) fn task_hash_count(&self) -> Option<usize> {
        self.task_hashes.as_ref().map(BTreeMap::len)
    }

    /// Whether the learner has seen a task with this id and this text.
    pub(crate) fn has_seen_same_text(&self, task: &Task) -> bool {
        let stored = self.task_hashes.as_ref().and_then(|hashes| hashes.get(task.id.get_ref()));
        // A translation may have put another language first.
        task.text.all().any(|(_, text)| stored == Some(&hash(text.source.get_ref())))
    }
}

/// The hash of each task that has a text, in the first language.
fn task_hashes(lesson: &Lesson) -> BTreeMap<String, String> {
    let hashes = lesson.tasks.iter().filter_map(|task| {
        let (_, text) = task.text.all().next()?;
        Some((task.id.get_ref().clone(), hash(text.source.get_ref())))
    });
    hashes.collect()
}

/// SipHash-2-4 with a key of zeros, in hexadecimal. It covers only the words, so that a text may be wrapped again.
fn hash(text: &str) -> String {
    let words: Vec<&str> = text.split_whitespace().collect();
    format!("{:016x}", SipHasher24::new().hash(words.join(" ").as_bytes()))
}

#[cfg(test)]
mod tests {
    use super::hash;

    #[test]
    fn the_hash_of_a_text_never_changes() {
        assert_eq!(hash("Three nodes\r\n  保存 your balance.\n"), "9a6d10d931618823");
    }
}
