//! Single items of the lessons and their records.

use crate::i18n::Language;
use crate::lesson::index;
use crate::lesson::record::LessonRecord;
use crate::lesson::runner::PageLayout;

/// The maximum width of text in columns. Longer lines are hard to read.
pub const LONGEST: u16 = 72;

/// The minimum screen height that gets an empty row above the footer.
pub const ROOMY: u16 = 16;

/// Returns a predicate that matches texts containing every word of the query, or a synonym of it in any language.
pub fn has(query: &str, _language: Language) -> impl Fn(&str) -> bool + use<> {
    let query = query.to_lowercase();
    move |text| {
        let text = text.to_lowercase();
        let has_synonym = |word| index::synonyms(word).any(|synonym| text.contains(synonym));
        query.split_whitespace().all(|word| text.contains(word) || has_synonym(word))
    }
}

impl PageLayout {
    /// Whether the text is beside the diagram rather than below it.
    pub fn is_side_by_side(&self) -> bool {
        let PageLayout { words: text_area, film: caption_area, .. } = self;
        text_area != caption_area
    }
}

impl LessonRecord {
    /// Merges a newer record into this one. Keeps the best score, the completion flags, and answers that the newer
    /// record lacks.
    pub fn take(&mut self, newer: LessonRecord) {
        let older = std::mem::replace(self, newer);
        self.best = [self.best, older.best].into_iter().flatten().min();
        self.finished |= older.finished;
        self.known = older.known;
        self.others = older.others;

        for (task, answer) in older.answers {
            self.answers.entry(task).or_insert(answer);
        }
    }

    /// Merges the answers from a test. A correct one marks a lesson that has not been started as known.
    pub fn merge_test_answers(&mut self, test: LessonRecord) {
        for (task, answer) in test.answers {
            self.known = answer.right && self.task.is_none();
            self.answers.insert(task, answer);
        }
    }
}
