//! The source text of a lesson file, and errors with line and column numbers.
//!
//! Parsed values remember their byte *span* in the file. An error inside a string, such as a misspelled word in a
//! command, has a position in the decoded value. [`LessonFile::file_offset_in_string`] maps it back to the file, past
//! quotes and escapes.

use crate::i18n::Language;
use crate::model::{Diagnostic, UiText};
use crate::session::{CommandError, FailedExpectation};
use std::fmt;
use std::ops::Range;
use std::sync::OnceLock;
use toml::Spanned;

/// An error in a lesson file, with its location.
#[derive(Clone, Debug)]
pub struct LessonProblem {
    /// The 1-based line number.
    pub line: usize,
    /// The diagnostic: what is wrong, and in which column.
    pub diagnostic: Diagnostic,
    /// The values of an expression's subexpressions, or the commands of a counterexample.
    pub evidence: Vec<String>,
}

impl LessonProblem {
    /// An error on this line, without evidence.
    pub fn new(line: usize, error: Diagnostic) -> LessonProblem {
        LessonProblem { line, diagnostic: error, evidence: Vec::new() }
    }

    /// The line and column, by which errors are sorted.
    pub(crate) fn position(&self) -> (usize, Option<usize>) {
        (self.line, self.diagnostic.column)
    }
}

/// The location and the message, in English.
impl fmt::Display for LessonProblem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}", self.line)?;
        if let Some(column) = self.diagnostic.column {
            write!(f, ", column {column}")?;
        }
        write!(f, ": {}", Language::En.catalog().format(&self.diagnostic.message))
    }
}

impl std::error::Error for LessonProblem {}

/// The source text of a lesson, indexed by line.
#[derive(Debug)]
pub struct LessonFile {
    text: String,
    /// The byte offset at which each line begins.
    line_starts: Vec<usize>,
    /// Set if the file names no saved-run format and plays differently in several.
    pub(super) format_notice: OnceLock<UiText>,
    /// Set for a built-in outage.
    pub(super) released_names: OnceLock<StableNames>,
}

/// The names by which stored progress and links know an outage, whatever its title and its pages are now.
#[derive(Debug)]
pub(super) struct StableNames {
    pub record_name: String,
    /// The ids of former tasks, each with the index of the task that has its text.
    pub merged_tasks: Vec<(String, usize)>,
}

impl LessonFile {
    /// Indexes the lines of a source text.
    pub fn new(text: String) -> LessonFile {
        let line_starts = std::iter::once(0).chain(text.match_indices('\n').map(|(at, _)| at + 1)).collect();
        LessonFile { text, line_starts, format_notice: OnceLock::new(), released_names: OnceLock::new() }
    }

    /// Up to `max` characters on each side of a column, and the position of that column among them. All positions are
    /// 1-based.
    pub fn excerpt_around(&self, line: usize, column: usize, max: usize) -> Option<(String, usize)> {
        let chars_before = (column - 1).min(max);
        let skipped = column - 1 - chars_before;
        let excerpt = self.line(line)?.chars().skip(skipped).take(chars_before + max).collect();
        Some((excerpt, chars_before + 1))
    }

    /// The whole source text.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// The 1-based line and column of a byte offset.
    pub fn position(&self, byte: usize) -> (usize, usize) {
        let before = &self.text[..self.text.floor_char_boundary(byte)];
        let line = self.line_starts.partition_point(|start| *start <= before.len());
        let line_start = self.line_starts[line - 1];
        let column = before[line_start..].chars().count() + 1;
        (line, column)
    }

    /// The line with this 1-based number.
    pub fn line(&self, line: usize) -> Option<&str> {
        let start = self.line_starts.get(line.checked_sub(1)?)?;
        self.text[*start..].split('\n').next()
    }

    /// An error located at a byte offset.
    pub fn problem_at(&self, byte: usize, error: Diagnostic) -> LessonProblem {
        let (line, column) = self.position(byte);
        LessonProblem::new(line, error.at_column(column))
    }

    /// An error with this message, located at the start of a span.
    pub fn error_at(&self, span: &Range<usize>, message: UiText) -> LessonProblem {
        self.problem_at(span.start, Diagnostic::new(message))
    }

    /// An error inside a TOML string. The diagnostic's column is relative to byte `from` of the string's value.
    pub fn problem_in_string(&self, text: &Spanned<String>, from: usize, error: Diagnostic) -> LessonProblem {
        let value = text.get_ref();
        let rest = &value[value.floor_char_boundary(from)..];

        let chars_before = error.column.unwrap_or(1) - 1;
        let bytes_before = rest.char_indices().nth(chars_before).map_or(rest.len(), |(byte, _)| byte);
        self.problem_at(self.file_offset_in_string(text, from + bytes_before), error)
    }

    /// The error for a command or expression that stopped a run.
    pub(super) fn stopped(&self, spanned: &Spanned<String>, stop: CommandError) -> LessonProblem {
        let (error, parts) = match stop {
            CommandError::Invalid(error) => (error, Vec::new()),
            CommandError::ExpectationFailed(FailedExpectation { message, subexpressions }) => {
                (Diagnostic::new(message), subexpressions)
            }
        };
        let evidence = parts.iter().map(|(part, value)| format!("{part} = {value}")).collect();
        LessonProblem { evidence, ..self.problem_in_string(spanned, 0, error) }
    }

    /// Converts a byte offset in the value of a TOML string to a byte offset in the file.
    pub fn file_offset_in_string(&self, text: &Spanned<String>, byte: usize) -> usize {
        let span = text.span();
        let Some(raw) = self.text.get(span.clone()) else { return span.start };
        let has_escapes = raw.starts_with('"');

        // Walk through the raw string and its decoded value in step.
        let mut raw_offset = opening_length(raw);
        let mut decoded_offset = 0;
        while decoded_offset < byte
            && let Some(ch) = raw[raw_offset..].chars().next()
        {
            let is_escape = has_escapes && ch == '\\';
            let length = if is_escape {
                escape_length(&raw[raw_offset..])
            } else {
                CharLength { raw: ch.len_utf8(), decoded: ch.len_utf8() }
            };
            raw_offset += length.raw;
            decoded_offset += length.decoded;
        }
        span.start + raw_offset
    }
}

/// The number of bytes before the value in a raw TOML string. A newline after triple quotes is not part of the value.
fn opening_length(raw: &str) -> usize {
    match raw.strip_prefix("\"\"\"").or_else(|| raw.strip_prefix("'''")) {
        Some(value) if value.starts_with('\n') => 4,
        Some(_) => 3,
        None if raw.starts_with(['"', '\'']) => 1,
        None => 0,
    }
}

/// The bytes that one character of a TOML string takes in the file, and in the decoded value.
struct CharLength {
    raw: usize,
    decoded: usize,
}

/// The length of the escape sequence at the start of `raw`.
fn escape_length(raw: &str) -> CharLength {
    // The backslash and the letter after it.
    const PREFIX: usize = 2;

    let digits = match raw.as_bytes().get(1) {
        Some(b'x') => 2,
        Some(b'u') => 4,
        Some(b'U') => 8,
        // A backslash at the end of a line removes all whitespace after it.
        Some(b'\n' | b' ' | b'\t') => {
            let blanks = raw[1..].len() - raw[1..].trim_start().len();
            return CharLength { raw: 1 + blanks, decoded: 0 };
        }
        // Any other escape, such as `\n`, has one letter and encodes one byte.
        _ => return CharLength { raw: PREFIX.min(raw.len()), decoded: 1 },
    };

    let code = raw.get(PREFIX..PREFIX + digits).and_then(|digits| u32::from_str_radix(digits, 16).ok());
    CharLength { raw: PREFIX + digits, decoded: code.and_then(char::from_u32).map_or(1, char::len_utf8) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_problem_displays_its_location_and_message() {
        let error = Diagnostic::from_key("lesson.empty");
        let message = Language::En.catalog().format(&error.message);
        assert_eq!(LessonProblem::new(3, error.clone()).to_string(), format!("line 3: {message}"));
        let problem = LessonFile::new("a\nbc".into()).problem_at(3, error);
        assert_eq!(problem.to_string(), format!("line 2, column 2: {message}"));
    }
}
