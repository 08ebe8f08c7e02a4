//! A learner's results in all lessons, and their serialization as `progress.toml`.
//!
//! Records of unknown lessons and unknown keys are preserved, so renaming or removing a lesson loses nothing.

use crate::model::decoding::decode;
use crate::model::{ErrorKind, UiText};
use crate::storage::comments;
use crate::storage::settings::line_at;
pub use crate::teaching::lesson::record::{LearnerAnswer, LessonRecord};
use crate::teaching::practice::MasteryByRule;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The version of the file format.
pub const SCHEMA: i64 = 1;

/// The catalog key of the error for an invalid progress file.
pub const DAMAGED_FILE_KEY: &str = "kept.unreadable";

/// The last line of the file. Writes are atomic, but a truncated copy could still be valid TOML.
const END_MARKER: &str = "# The end. Without this line, the file counts as cut off.";

/// The position that is stored after the last task of a lesson.
pub(super) const END: &str = "end";

/// The results in all lessons.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Progress {
    /// The record name of the most recently opened lesson.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub latest: Option<String>,
    /// The results of each lesson, by record name.
    #[serde(default)]
    pub lessons: BTreeMap<String, LessonRecord>,
    /// The practice results. They are parsed on use, so that an error in them spares the rest of the file.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub practice: Option<toml::Value>,
    /// The keys that this version does not know, which are preserved.
    #[serde(flatten)]
    pub other_keys: toml::Table,
}

impl Progress {
    /// The practice results. They count as empty if they cannot be read.
    pub fn practice_mastery(&self) -> MasteryByRule {
        self.practice.clone().and_then(|table| table.try_into().ok()).unwrap_or_default()
    }

    /// Replaces the practice results.
    pub(super) fn set_practice(&mut self, mastery_by_rule: &MasteryByRule) {
        let table = toml::Value::try_from(mastery_by_rule).expect("numbers and names can be written");
        self.practice = Some(table);
    }

    /// Whether a lesson was begun or a rule practiced.
    pub(crate) fn has_results(&self) -> bool {
        !self.lessons.is_empty() || !self.practice_mastery().rules.is_empty()
    }

    /// Deletes all results.
    pub(crate) fn forget(&mut self) {
        self.lessons.clear();
        self.practice = None;
    }

    /// Parses a progress file. Fails if it is truncated, invalid, or from a newer version.
    pub fn parse(text: &str) -> Result<Progress, UiText> {
        let invalid = |error: toml::de::Error| {
            // An unclosed bracket is noticed only at the end of the file.
            let position = error.span().map_or(0, |span| span.start).min(text.trim_end().len());
            damaged("kept.cause-invalid", line_at(text, position)).with("why", error.message().to_string())
        };

        let mut table: toml::Table = text.parse().map_err(invalid)?;
        let schema = table.remove("schema").and_then(|schema| schema.as_integer());
        if let Some(schema) = schema
            && schema > SCHEMA
        {
            return Err(UiText::plain("kept.newer")
                .of_kind(ErrorKind::ProgressTooNew)
                .with("schema", schema.to_string()));
        }
        if schema != Some(SCHEMA) {
            return Err(damaged("kept.cause-schema", 1));
        }
        if !is_complete(text) {
            return Err(damaged("kept.cause-cut-off", text.lines().count()));
        }

        // A table has no positions, so an error is located by reading the text once more.
        let located = |error| invalid(toml::from_str::<Progress>(text).err().unwrap_or(error));
        let progress: Progress = table.try_into().map_err(located)?;
        Ok(progress.upgraded())
    }

    /// Like [`Self::parse`], for a file that may not be text.
    pub(super) fn read_bytes(bytes: &[u8]) -> Result<Progress, UiText> {
        let text = decode(bytes)
            .into_valid_text()
            .map_err(|invalid| damaged("kept.cause-encoding", invalid.line))?;
        Progress::parse(&text)
    }

    /// What is left of a file that was cut off. `None` if it is complete, has another error, or has no result left.
    pub(super) fn read_cut_off(bytes: &[u8]) -> Option<Progress> {
        let text = decode(bytes).text;
        if is_complete(&text) {
            return None;
        }

        // The cut may lie within the last line or the last table. A number that has lost digits would still be valid.
        let whole = if text.ends_with(|last: char| last.is_ascii_digit()) { None } else { Some(text.len()) };
        let ends = [whole, text.rfind('\n'), text.rfind("\n[")];
        let parts = ends.into_iter().flatten().map(|end| &text[..end]);
        parts
            .filter(|part| !part.contains(char::REPLACEMENT_CHARACTER))
            .find_map(|part| Progress::parse(&format!("{part}\n{END_MARKER}\n")).ok())
            .filter(Progress::has_results)
    }

    /// Serializes the progress as the contents of `progress.toml`.
    pub fn to_toml(&self) -> String {
        let table = toml::to_string(self).expect("names, numbers and what was read as TOML can be written");
        format!("schema = {SCHEMA}\n{table}\n{END_MARKER}\n")
    }

    /// Serializes the progress, preserving the comments of the existing file.
    pub(super) fn text_with_comments(&self, old: &str) -> String {
        let text = comments::update_preserving_comments(old, &self.to_toml());
        if is_complete(&text) { text } else { format!("{text}\n{END_MARKER}\n") }
    }
}

/// The id of the lesson that a record belongs to. In the name of a record, a slash and the title may follow the id.
pub(crate) fn lesson_id(record_name: &str) -> &str {
    record_name.split_once('/').map_or(record_name, |(id, _)| id)
}

/// Whether a text is meant as progress in TOML or JSON, even if it is damaged or from a newer version.
pub(crate) fn looks_like_progress(text: &str) -> bool {
    const TABLES: [&str; 2] = ["[lessons.", "[practice."];

    if text.starts_with('{') {
        let without_spaces: String = text.split_whitespace().collect();
        return without_spaces.contains(r#""lessons":{"#);
    }
    let is_table = |line: &str| line == "[lessons]" || TABLES.iter().any(|table| line.starts_with(table));
    text.lines().map(str::trim).any(is_table)
}

/// The error for an invalid file. `cause` is a catalog key.
fn damaged(cause: &'static str, line: usize) -> UiText {
    UiText::plain(DAMAGED_FILE_KEY)
        .of_kind(ErrorKind::ProgressDamaged)
        .with("kind", UiText::plain(cause))
        .with("line", line)
}

/// Whether the text contains the end marker. Users may have added lines after it.
fn is_complete(text: &str) -> bool {
    text.lines().any(|line| line.trim() == END_MARKER)
}

#[cfg(test)]
mod tests {
    use super::{LessonRecord, Progress};

    #[test]
    fn a_file_that_is_cut_off_anywhere_keeps_its_whole_tables_and_gains_no_other_value() {
        let mut record = LessonRecord { finished: true, fewest_events: Some(16), ..LessonRecord::default() };
        record.set_answer("guess", "n1", true);
        let names = ["own/多数派", "own/第二周"];
        let lessons = names.map(|name| (name.to_string(), record.clone())).into();
        let text = Progress { lessons, ..Progress::default() }.to_toml();
        let ends: Vec<usize> = text.match_indices("right = true").map(|(at, line)| at + line.len()).collect();

        for cut in 0..text.trim_end().len() {
            let left = Progress::read_cut_off(&text.as_bytes()[..cut]).unwrap_or_default().lessons;
            for (name, end) in names.iter().zip(&ends) {
                assert_eq!(left.get(*name) == Some(&record), cut >= *end, "{name} in {cut} bytes");
            }
            for (name, part) in &left {
                assert!(
                    names.contains(&name.as_str()) && part.fewest_events.is_none_or(|best| best == 16),
                    "{left:?}"
                );
            }
        }
        assert_eq!(Progress::read_cut_off(text.as_bytes()), None);
    }
}
