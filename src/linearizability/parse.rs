//! Reads a history from text, as people [type](typed) it, as test harnesses log it, or as [`jepsen`] and Maelstrom
//! write it.
//!
//! The format is recognized from the first lines. All parsers work on slices of the input, so a [`Problem`] only has to
//! name a slice, and its line and column are computed at the end.

mod call;
mod cells;
mod columns;
mod edn;
mod entry;
mod evidence;
mod hints;
mod jepsen;
mod json_lines;
mod layout;
mod outcome;
mod overrides;
mod record;
mod rows;
mod table;
mod times;
mod typed;
mod unknown_column;
mod words;

#[cfg(test)]
mod tests;

use super::operation::{History, InitialValue};
use crate::model::text::{FENCE, join};
use layout::Layout;

pub(super) use call::Kind;
pub(crate) use columns::Column;
pub(crate) use outcome::Outcome;
pub(crate) use overrides::{ColumnOverride, Override, Overrides, StatusOverride};

/// The most operations in a history.
pub(crate) const MAX_OPERATIONS: usize = 500_000;
/// The most characters of the input that an error quotes.
const MAX_QUOTED: usize = 40;

/// Why a text is not a history.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ParseError {
    /// Both count from 1.
    pub line: usize,
    pub column: usize,
    /// The catalog key of the message.
    pub key: &'static str,
    /// The text that the message is about.
    pub word: String,
    /// The headings without a role, if the text is a log with named columns.
    pub ignored_columns: Option<Vec<String>>,
    /// The required roles that no column of such a log has.
    pub missing_roles: Vec<Column>,
}

impl ParseError {
    /// Adds what is known about the columns of a log. Advice on the typed notation would not help there.
    fn with_columns(self, layout: Option<Layout>) -> ParseError {
        let Some(layout) = layout else { return self };
        let key = match self.key {
            "linearizable.start" | "linearizable.end" => "linearizable.time-cell",
            "linearizable.incomplete" => "linearizable.no-argument",
            key if Kind::all().any(|kind| kind.usage() == key) => "linearizable.no-argument",
            key => key,
        };

        let missing_roles = layout.missing();
        let ignored = layout.columns.into_iter().filter(|(_, role)| *role <= Some(Column::Ignored));
        let ignored_columns = Some(ignored.map(|(heading, _)| heading).collect());
        ParseError { key, ignored_columns, missing_roles, ..self }
    }
}

/// An error whose position is that of a slice of the input.
#[derive(Clone, Copy)]
struct Problem<'a> {
    /// The catalog key of the message.
    key: &'static str,
    /// It is empty if the error is about something that is missing there.
    at: &'a str,
}

type Parsed<'a, T> = Result<T, Problem<'a>>;

/// Reads a history, recognizing its format. Lines must end with `\n`.
pub(crate) fn parse(text: &str, overrides: &Overrides) -> Result<History, ParseError> {
    let unfenced: String;
    // A history that was copied from Markdown may still have its fences.
    let text = if text.trim_start().starts_with(FENCE) {
        unfenced = without_lines(text, |line| line.trim_start().starts_with(FENCE));
        &unfenced
    } else {
        text
    };

    if edn::begins_with_json(text) {
        let text = edn::from_json(&without_lines(text, edn::is_json_comment));
        if json_lines::begins_with_event(&text, overrides) {
            return jepsen::read_edn(&text).map_err(|problem| locate(&text, problem));
        }
        json_lines::read(&text, overrides)
            .map_err(|problem| locate(&text, problem).with_columns(json_lines::layout(&text, overrides)))
    } else {
        read(text, overrides)
            .map_err(|problem| locate(text, problem).with_columns(typed::layout(text, problem, overrides)))
    }
}

/// Empties some lines, so that the others keep their numbers.
fn without_lines(text: &str, is_removed: impl Fn(&str) -> bool) -> String {
    join(text.lines().map(|line| if is_removed(line) { "" } else { line }), "\n")
}

/// Reads a history that is not JSON.
fn read<'a>(text: &'a str, overrides: &Overrides) -> Parsed<'a, History> {
    if edn::begins_with_map(text) {
        return jepsen::read_edn(text);
    }
    if typed::begins_with_operation(text, overrides) {
        return typed::read(text, overrides);
    }
    if text.lines().any(jepsen::is_event_line) {
        return jepsen::read_log(text);
    }

    // A typed history may also begin with titles or a drawing. If it is none, it may be a Jepsen log without events.
    match typed::read(text, overrides) {
        Err(_) if text.lines().any(jepsen::is_log_line) => {
            Err(Problem { key: "linearizable.empty-log", at: &text[..0] })
        }
        Err(problem) => Err(text_before_json(text).unwrap_or(problem)),
        result => result,
    }
}

/// The error for a text that is mostly JSON objects, but begins with something else.
fn text_before_json(text: &str) -> Option<Problem<'_>> {
    let lines = || text.lines().filter(|line| !edn::is_json_comment(line));
    let objects = lines().filter(|line| edn::begins_with_json(line)).count();
    let problem = Problem { key: "linearizable.not-an-object", at: lines().next()? };
    (2 * objects >= lines().count()).then_some(problem)
}

/// Reads initial values, such as `0` or `x=0,y=1`.
pub(crate) fn initial_values(text: &str) -> Option<Vec<InitialValue>> {
    // A shell has already removed the quotes, so a single value may contain spaces and signs.
    let sides: Vec<&str> = text.split(['=', '＝']).map(str::trim).collect();
    match sides[..] {
        [value] => Some(vec![InitialValue { key: None, value: words::value_of(value) }]),
        ["", _] | [_, ""] => None,
        [key, value] => {
            Some(vec![InitialValue { key: Some(words::text_of(key)), value: words::value_of(value) }])
        }
        _ => typed::initial_pairs(text).ok(),
    }
}

/// The error for a header or an object that lacks required columns.
fn missing_columns<'a>(layout: &Layout, at: &'a str) -> Problem<'a> {
    let lacks_end = layout.missing().contains(&Column::End);
    let key = if lacks_end { "linearizable.no-end-column" } else { "linearizable.no-column" };
    Problem { key, at }
}

/// Finds the line and column of a problem in the text.
fn locate(text: &str, Problem { key, at }: Problem<'_>) -> ParseError {
    let before = &text[..offset(text, at)];
    let line_start = before.rfind('\n').map_or(0, |newline| newline + 1);
    let word = at.chars().take_while(|ch| *ch != '\n').take(MAX_QUOTED).collect();
    ParseError {
        line: 1 + newlines(before),
        column: 1 + before[line_start..].chars().count(),
        key,
        word,
        ignored_columns: None,
        missing_roles: Vec::new(),
    }
}

/// The position in `text` of a slice of it.
fn offset(text: &str, slice: &str) -> usize {
    slice.as_ptr().addr() - text.as_ptr().addr()
}

fn newlines(text: &str) -> usize {
    text.bytes().filter(|byte| *byte == b'\n').count()
}

/// Finds the line numbers of slices that are given in the order of the text, without counting any line twice.
struct LineCounter<'a> {
    text: &'a str,
    /// The byte offset up to which the lines are counted.
    position: usize,
    line: usize,
}

impl<'a> LineCounter<'a> {
    fn new(text: &'a str) -> LineCounter<'a> {
        LineCounter { text, position: 0, line: 1 }
    }

    /// Moves on to a slice, and returns the number of the line on which it begins.
    fn advance_to(&mut self, slice: &str) -> usize {
        let position = offset(self.text, slice);
        self.line += newlines(&self.text[self.position..position]);
        self.position = position;
        self.line
    }
}

fn is_number(word: &str) -> bool {
    !word.is_empty() && word.bytes().all(|byte| byte.is_ascii_digit())
}

/// Splits off the string literal at the start of `text`, with its quotes.
fn split_string(text: &str) -> Parsed<'_, (&str, &str)> {
    let mut is_escaped = false;
    for (position, byte) in text.bytes().enumerate().skip(1) {
        if byte == b'"' && !is_escaped {
            return Ok(text.split_at(position + 1));
        }
        is_escaped = byte == b'\\' && !is_escaped;
    }
    Err(Problem { key: "linearizable.unclosed", at: text })
}

/// Resolves the escapes in the text between two quotes.
fn unescape(quoted: &str) -> String {
    let mut text = String::new();
    let mut rest = quoted;
    while let Some((before, after)) = rest.split_once('\\') {
        let mut chars = after.chars();
        text.push_str(before);
        match chars.next() {
            Some('n') => text.push('\n'),
            Some('r') => text.push('\r'),
            Some('t') => text.push('\t'),
            Some(ch @ ('"' | '\\')) => text.push(ch),
            // Any other escape stays as it is.
            other => {
                text.push('\\');
                text.extend(other);
            }
        }
        rest = chars.as_str();
    }
    text + rest
}
