//! The TOML of a lesson file, with the position of every value.
//!
//! The reader takes the fields that it knows from a table one by one. Whatever is left at the end is unknown, and is
//! reported together with the most similar name that was asked for.

use crate::model::Diagnostic;
use crate::teaching::lesson::file::{LessonFile, LessonProblem};
use crate::util::text;
use serde::Deserialize;
use std::collections::BTreeMap;
use std::ops::{Range, RangeInclusive};
use toml::Spanned;
use toml::de::{DeString, DeTable, DeValue, ValueDeserializer};

/// The version of the file format.
const SCHEMA: i64 = 2;
/// The most errors that are reported for one file.
pub(super) const MAX_PROBLEMS: usize = 100;
/// The most TOML values in one file.
const MAX_VALUES: usize = 30_000;

/// What serde's errors call a whole number.
const INTEGER_TYPES: [&str; 10] = ["u8", "u16", "u32", "u64", "usize", "i8", "i16", "i32", "i64", "isize"];

/// A string with its span in the file.
pub(super) type SpannedText = Spanned<String>;
/// A text for each language code.
pub(super) type TextByLanguage = BTreeMap<SpannedText, SpannedText>;
/// A list of texts for each language code.
pub(super) type ListByLanguage = BTreeMap<SpannedText, Vec<SpannedText>>;

/// A table of the file. Errors in its fields are collected, and the caller continues with a default.
pub(super) struct TomlFields<'a> {
    file: &'a LessonFile,
    /// The byte offset at which it begins.
    pub offset: usize,
    /// The fields that have not been taken.
    remaining: DeTable<'a>,
    /// The names that were asked for, from which a misspelled field gets its hint.
    known_names: Vec<&'static str>,
    problems: Vec<LessonProblem>,
}

/// The errors in the fields of one table.
pub(super) struct FieldProblems {
    /// The fields that are missing or have the wrong type.
    pub malformed: Vec<LessonProblem>,
    /// The fields that the format does not have.
    pub unknown: Vec<LessonProblem>,
}

impl<'a> TomlFields<'a> {
    /// The top-level fields of a file, if it is valid TOML with the current schema and no unsafe characters.
    pub fn read(file: &'a LessonFile) -> Result<TomlFields<'a>, Vec<LessonProblem>> {
        check_raw_text(file)?;
        let mut fields = TomlFields::new(file, 0, parse_toml(file)?);

        let schema: Option<Spanned<i64>> = fields.required("schema");
        if let Some(schema) = schema
            && *schema.get_ref() != SCHEMA
        {
            let key = if *schema.get_ref() > SCHEMA { "lesson.schema-new" } else { "lesson.schema-old" };
            let error =
                Diagnostic::about_word(key, &schema.get_ref().to_string()).with("right", SCHEMA.to_string());
            return Err(vec![file.problem_at(schema.span().start, error)]);
        }
        Ok(fields)
    }

    fn new(file: &'a LessonFile, offset: usize, remaining: DeTable<'a>) -> TomlFields<'a> {
        TomlFields { file, offset, remaining, known_names: Vec::new(), problems: Vec::new() }
    }

    /// The lines of the table and of those inside it, before any field is taken.
    pub fn lines(&self) -> RangeInclusive<usize> {
        let end = self.remaining.values().map(end_of).max().unwrap_or(self.offset);
        let [(first, _), (last, _)] = [self.offset, end].map(|offset| self.file.position(offset));
        first..=last
    }

    /// Takes a field, or returns the default if it is missing or has the wrong type.
    pub fn optional<T: Deserialize<'a> + Default>(&mut self, name: &'static str) -> T {
        self.known_names.push(name);
        let Some(value) = self.remaining.remove(name) else { return T::default() };
        T::deserialize(ValueDeserializer::from(value)).unwrap_or_else(|error| {
            self.problems.push(type_problem(self.file, &error));
            T::default()
        })
    }

    /// Takes a field like [`TomlFields::optional`], but reports it if it is missing.
    pub fn required<T: Deserialize<'a> + Default>(&mut self, name: &'static str) -> T {
        self.report_if_missing(name);
        self.optional(name)
    }

    fn report_if_missing(&mut self, name: &'static str) {
        if !self.remaining.contains_key(name) {
            let missing = Diagnostic::about_word("lesson.missing-field", name);
            self.problems.push(self.file.problem_at(self.offset, missing));
        }
    }

    /// A required string. If it is missing, an empty one at the start of the table.
    pub fn required_string(&mut self, name: &'static str) -> SpannedText {
        let string: Option<SpannedText> = self.required(name);
        string.unwrap_or_else(|| self.empty_string_at_start())
    }

    /// An empty string at the start of the table, at which an error about the whole table can point.
    pub fn empty_string_at_start(&self) -> SpannedText {
        Spanned::new(self.offset..self.offset, String::new())
    }

    pub fn has_table(&self, name: &str) -> bool {
        self.remaining.get(name).is_some_and(|value| value.get_ref().is_table())
    }

    pub fn table(&mut self, name: &'static str) -> Option<TomlFields<'a>> {
        self.known_names.push(name);
        let value = self.remaining.remove(name)?;
        self.nested_table(value)
    }

    pub fn required_table(&mut self, name: &'static str) -> TomlFields<'a> {
        self.report_if_missing(name);
        self.table(name).unwrap_or_else(|| TomlFields::new(self.file, self.offset, DeTable::new()))
    }

    /// All tables of a field: `[[name]]`.
    pub fn tables(&mut self, name: &'static str) -> Vec<TomlFields<'a>> {
        self.known_names.push(name);
        let Some(value) = self.remaining.remove(name) else { return Vec::new() };
        let offset = value.span().start;
        match value.into_inner() {
            DeValue::Array(list) => list.into_iter().filter_map(|value| self.nested_table(value)).collect(),
            _ => self.type_error(offset, "lesson.expected-tables"),
        }
    }

    fn nested_table(&mut self, value: Spanned<DeValue<'a>>) -> Option<TomlFields<'a>> {
        let offset = value.span().start;
        match value.into_inner() {
            DeValue::Table(remaining) => Some(TomlFields::new(self.file, offset, remaining)),
            _ => self.type_error(offset, "lesson.expected-table"),
        }
    }

    /// Reports a value of the wrong type, and returns the default in its place.
    fn type_error<T: Default>(&mut self, offset: usize, key: &'static str) -> T {
        self.problems.push(self.file.problem_at(offset, Diagnostic::from_key(key)));
        T::default()
    }

    /// The errors of the table, once all known fields have been taken.
    pub fn into_problems(self) -> FieldProblems {
        let mut unknown = Vec::new();
        for key in self.remaining.keys().take(MAX_PROBLEMS) {
            let name = key.get_ref();
            let error = Diagnostic::about_word("lesson.field", name)
                .suggest_nearest(name, self.known_names.iter().copied());
            unknown.push(self.file.problem_at(key.span().start, error));
        }
        FieldProblems { malformed: self.problems, unknown }
    }
}

/// The byte offset at which a value ends. The span of a table has only its heading.
fn end_of(value: &Spanned<DeValue<'_>>) -> usize {
    let end_of_items = match value.get_ref() {
        DeValue::Table(table) => table.values().map(end_of).max(),
        DeValue::Array(items) => items.iter().map(end_of).max(),
        _ => None,
    };
    value.span().end.max(end_of_items.unwrap_or(0))
}

/// Rejects a file with unsafe characters or too many values, before it is parsed.
fn check_raw_text(file: &LessonFile) -> Result<(), Vec<LessonProblem>> {
    let unsafe_chars = file.text().char_indices().filter(|(_, ch)| is_unsafe_char(*ch)).take(MAX_PROBLEMS);
    let problems: Vec<LessonProblem> =
        unsafe_chars.map(|(byte, ch)| file.problem_at(byte, unsafe_char_error(ch))).collect();
    if !problems.is_empty() {
        return Err(problems);
    }

    // Counting these characters bounds the number of values before the parser allocates them.
    let separators = file.text().bytes().filter(|byte| b"=,[".contains(byte)).count();
    if separators > 2 * MAX_VALUES {
        return Err(vec![file.problem_at(0, Diagnostic::from_key("lesson.values").with("most", MAX_VALUES))]);
    }
    Ok(())
}

/// Parses a file. Fails with its syntax errors or, if it has none, with the unsafe characters in its escapes.
fn parse_toml(file: &LessonFile) -> Result<DeTable<'_>, Vec<LessonProblem>> {
    let (table, errors) = DeTable::parse_recoverable(file.text());
    let mut problems: Vec<LessonProblem> = errors.iter().map(|error| syntax_problem(file, error)).collect();
    problems.sort_by_key(LessonProblem::position);
    // Further errors on a line usually follow from the first one.
    problems.dedup_by_key(|problem| problem.line);

    if problems.is_empty() {
        for (key, value) in table.get_ref().iter() {
            find_unsafe_chars(file, key, value, &mut problems);
        }
        problems.sort_by_key(LessonProblem::position);
    }

    problems.truncate(MAX_PROBLEMS);
    if problems.is_empty() { Ok(table.into_inner()) } else { Err(problems) }
}

/// Finds unsafe characters in a key and its value, including those written as escapes.
fn find_unsafe_chars(
    file: &LessonFile,
    key: &Spanned<DeString<'_>>,
    value: &Spanned<DeValue<'_>>,
    found: &mut Vec<LessonProblem>,
) {
    found.extend(first_unsafe_char(file, key.get_ref(), key.span()));
    match value.get_ref() {
        DeValue::String(text) => found.extend(first_unsafe_char(file, text, value.span())),
        DeValue::Table(table) => {
            for (key, value) in table.iter() {
                find_unsafe_chars(file, key, value, found);
            }
        }
        DeValue::Array(items) => {
            for item in items.iter() {
                find_unsafe_chars(file, key, item, found);
            }
        }
        _ => {}
    }
}

/// The error for the first unsafe character in a decoded string that has this span in the file.
fn first_unsafe_char(file: &LessonFile, text: &str, span: Range<usize>) -> Option<LessonProblem> {
    let (byte, ch) = text.char_indices().find(|(_, ch)| is_unsafe_char(*ch))?;
    let quoted = Spanned::new(span, text.to_string());
    Some(file.problem_at(file.file_offset_in_string(&quoted, byte), unsafe_char_error(ch)))
}

/// Whether a character would move the cursor, or change the direction of writing.
fn is_unsafe_char(ch: char) -> bool {
    text::is_control_or_bidi(ch) && !matches!(ch, '\n' | '\t')
}

fn unsafe_char_error(ch: char) -> Diagnostic {
    Diagnostic::from_key("lesson.letter").with("word", ch.escape_unicode().to_string())
}

/// Locates the error about a value of the wrong type, and says what is expected in the terms of TOML and not of Rust.
fn type_problem(file: &LessonFile, error: &toml::de::Error) -> LessonProblem {
    let span = error.span().unwrap_or_default();
    let typed = file.text().get(span.clone()).unwrap_or_default();
    let has_only_digits = typed.chars().all(|ch| ch.is_ascii_digit() || ch == '_');

    let key = match error.message().rsplit_once(", expected ") {
        Some(("invalid type: sequence", "a string")) => "lesson.list-for-text",
        Some((_, "a string")) => "lesson.expected-string",
        Some((_, "a boolean")) => "lesson.expected-flag",
        Some((_, "a sequence")) => "lesson.expected-list",
        Some((_, "a map")) => "lesson.expected-table",
        Some((_, expected)) if INTEGER_TYPES.contains(&expected) && has_only_digits => "lesson.large-number",
        Some((_, expected)) if INTEGER_TYPES.contains(&expected) => "lesson.expected-number",
        _ => return syntax_problem(file, error),
    };
    file.problem_at(span.start, Diagnostic::from_key(key))
}

/// Locates an error of the TOML parser, and rewords a common mistake.
fn syntax_problem(file: &LessonFile, error: &toml::de::Error) -> LessonProblem {
    let message = error.message();
    let offset = error.span().map_or(0, |span| span.start);

    // Word processors and phones replace ASCII spaces and quotes with look-alikes.
    let stray = file.text().get(offset..).and_then(|rest| rest.chars().next()).filter(|ch| !ch.is_ascii());
    let error = if let Some(ch) = stray {
        let code = format!("U+{:04X}", u32::from(ch));
        Diagnostic::about_word("lesson.stray", &ch.to_string()).with("code", code)
    } else {
        Diagnostic::from_key("lesson.shape").with("detail", text::join(message.split_whitespace(), " "))
    };
    file.problem_at(offset, error)
}
