//! Tells a lesson with a new title from another lesson that was made from the same template.
//!
//! The record of a lesson that is not built in has a hash of each task's text, by the id of the task. The hashes are
//! stored, so the way in which they are computed must never change.

use super::format::{Lesson, Task};
use super::record::LessonRecord;
use siphasher::sip::SipHasher24;

/// The key of the hashes in a record.
const TASK_HASHES: &str = "task_hashes";

impl LessonRecord {
    /// Stores the hashes of a lesson, unless synod includes it.
    pub(super) fn note_texts(&mut self, lesson: &Lesson) {
        let is_incident = lesson.file.released_names.get().is_some();
        if is_incident || lesson.record_name() == *lesson.id.get_ref() {
            return;
        }

        let hashes = task_hashes(lesson);
        if !hashes.is_empty() {
            self.others.insert(TASK_HASHES.into(), hashes.into());
        }
    }

    /// Whether the lesson has more than half of the texts that the learner has seen; `None` without hashes.
    pub(crate) fn has_texts_of(&self, lesson: &Lesson) -> Option<bool> {
        let stored = self.others.get(TASK_HASHES)?.as_table()?;

        // A translation may have put another language first.
        let has_stored_text = |task: &&Task| {
            let stored_hash = stored.get(task.id.get_ref()).and_then(toml::Value::as_str);
            task.text.all().any(|(_, text)| stored_hash == Some(&hash(text.source.get_ref())))
        };
        let matching = lesson.tasks.iter().filter(has_stored_text).count();
        Some(2 * matching > stored.len())
    }
}

/// The hash of each task that has a text, in the first language.
fn task_hashes(lesson: &Lesson) -> toml::Table {
    let hashes = lesson.tasks.iter().filter_map(|task| {
        let (_, text) = task.text.all().next()?;
        Some((task.id.get_ref().clone(), hash(text.source.get_ref()).into()))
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
