//! The histories that people type: a list of operations such as `A 0 4 write x 1`, a [`table`], or one of the [`rows`]
//! of a textbook for each client. Any of them may state initial values.
//!
//! No notation is announced. So each line is first read as one operation, and only if that fails as something else. If
//! it is nothing else either, the error from the first attempt is reported.
//!
//! A `Problem` is an error: the catalog key of its message, and the slice of the input that it is `at`.

use super::call::{self, Call, Reply};
use super::entry::{Entries, Entry};
use super::evidence::Evidence;
use super::layout::Layout;
use super::outcome::Outcome;
use super::overrides::Overrides;
use super::rows::{self, Row};
use super::table::{self, Header};
use super::times::{Span, next_span};
use super::words::{Words, is_blank, is_one_of, strip_line_number, text_of, value_of};
use super::{Parsed, Problem, missing_columns, offset};
use crate::linearizability::notes::Status;
use crate::linearizability::operation::{Action, History, InitialValue};
use crate::model::lookalike::fold_char;

/// The words that begin a line with initial values.
const INITIALLY: [&str; 5] = ["initially", "initial", "init", "初始", "初始值"];
/// The words that may appear in such a line without adding anything.
const FILLERS: [&str; 5] = ["value", "values", "state", "and", "is"];
/// A table's header must be among this many first lines. Those above it are titles.
const MAX_HEADER_LINE: usize = 10;
/// The most words and parentheses of an operation.
const MAX_TOKENS: usize = 10;

/// A line of the text.
#[derive(Clone, Copy)]
struct Line<'a> {
    text: &'a str,
    /// Counted from 1.
    number: usize,
}

/// How a history is laid out. The notations cannot be mixed, because their times cannot be compared.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Notation {
    OnePerLine,
    Bars,
    Sequence,
}

/// Reads a history.
pub(super) fn read<'a>(text: &'a str, overrides: &Overrides) -> Parsed<'a, History> {
    let mut reader = Reader { overrides, entries: Entries::default(), notation: None };
    let header = find_header(text, overrides);
    match &header {
        Some((header, header_line)) => reader.read_table(text, header, *header_line)?,
        None => reader.read_list(text)?,
    }

    let layout = header.map(|(header, _)| header.layout).unwrap_or_default();
    let is_untimed = reader.notation == Some(Notation::Sequence);
    Ok(History { is_untimed, ..reader.entries.finish(text, &layout)? })
}

/// The columns of a text that has a `problem`, if it has a header. The header itself may be the problem.
pub(super) fn layout(text: &str, problem: Problem<'_>, overrides: &Overrides) -> Option<Layout> {
    match find_header(text, overrides) {
        Some((header, _)) => Some(header.layout),
        None => incomplete_header(problem.at.lines().next()?, overrides),
    }
}

/// Returns whether the first line that is not a comment is an operation with its times.
pub(super) fn begins_with_operation(text: &str, overrides: &Overrides) -> bool {
    text.lines().find(|line| !is_blank(line)).is_some_and(|line| read_listed(line, overrides).is_ok())
}

/// The lines that are neither comments nor empty rows.
fn lines_with_content(text: &str) -> impl Iterator<Item = Line<'_>> {
    let lines = text.lines().zip(1..).map(|(text, number)| Line { text, number });
    lines.filter(|line| !is_blank(line.text) && !table::is_empty_row(line.text))
}

/// The header of a table with its line number, if one comes before the first operation.
fn find_header(text: &str, overrides: &Overrides) -> Option<(Header, usize)> {
    for line in lines_with_content(text).take(MAX_HEADER_LINE) {
        if read_listed(line.text, overrides).is_ok() {
            return None;
        }
        if let Some(header) = Header::read(line.text, overrides) {
            return Some((header, line.number));
        }
    }
    None
}

/// Collects the lines of a history.
struct Reader<'o> {
    overrides: &'o Overrides,
    entries: Entries,
    /// The notation of the first operation.
    notation: Option<Notation>,
}

impl Reader<'_> {
    /// Reads a text without a header.
    fn read_list<'a>(&mut self, text: &'a str) -> Parsed<'a, ()> {
        for line in lines_with_content(text) {
            match read_listed(line.text, self.overrides) {
                Ok(entry) => self.add(entry, Notation::OnePerLine, line)?,
                Err(problem) => match incomplete_header(line.text, self.overrides) {
                    Some(layout) => return Err(missing_columns(&layout, line.text)),
                    None => self.read_other_line(line, problem)?,
                },
            }
        }
        Ok(())
    }

    /// Reads a text that has a header on the line with this number.
    fn read_table<'a>(&mut self, text: &'a str, header: &Header, header_line: usize) -> Parsed<'a, ()> {
        let mut lines = lines_with_content(text);

        // The lines above the header are titles, unless they state initial values. This also consumes the header.
        for line in lines.by_ref().take_while(|line| line.number < header_line) {
            if let Some(values) = after_initially(line.text) {
                self.set_initial_values(values)?;
            }
        }

        // A row may extend over several lines.
        let mut row_end = 0;
        for line in lines {
            if offset(text, line.text) < row_end {
                continue;
            }
            let row = header.whole_row(text, line.text);
            row_end = offset(text, row) + row.len();

            match header.read_row(row, self.overrides) {
                Ok(entry) => self.add(entry, Notation::OnePerLine, line)?,
                Err(problem) => self.read_other_line(line, problem)?,
            }
        }
        Ok(())
    }

    /// Reads initial values, a time axis or a client's row. Otherwise returns the `problem` that the line has as an
    /// operation.
    fn read_other_line<'a>(&mut self, line: Line<'a>, problem: Problem<'a>) -> Parsed<'a, ()> {
        if let Some(values) = after_initially(line.text) {
            return self.set_initial_values(values);
        }
        if rows::is_axis(line.text) {
            return Ok(());
        }

        let (operations, notation) = match rows::read(line.text, &self.entries.history.operations)? {
            Some(Row::Bars(operations)) => (operations, Notation::Bars),
            Some(Row::Sequence(operations)) => (operations, Notation::Sequence),
            None => return Err(problem),
        };
        for operation in operations {
            self.add(operation.into(), notation, line)?;
        }
        Ok(())
    }

    fn set_initial_values<'a>(&mut self, text: &'a str) -> Parsed<'a, ()> {
        for value in initial_pairs(text)? {
            self.entries.history.initial.set(value);
        }
        Ok(())
    }

    fn add<'a>(&mut self, entry: Entry, notation: Notation, line: Line<'a>) -> Parsed<'a, ()> {
        let first_notation = *self.notation.get_or_insert(notation);
        if notation != first_notation {
            return Err(Problem { key: "linearizable.mixed", at: line.text });
        }
        self.entries.add(entry, line.text, line.number)
    }
}

/// The columns of a line that can only be meant as a header, but lacks required ones.
fn incomplete_header(line: &str, overrides: &Overrides) -> Option<Layout> {
    if after_initially(line).is_some() || rows::is_axis(line) || line.contains(':') {
        return None;
    }
    table::incomplete_header(line, overrides)
}

/// Reads a line with one operation, which may begin with a line number.
fn read_listed<'a>(line: &'a str, overrides: &Overrides) -> Parsed<'a, Entry> {
    let problem = match read_unnumbered(line, overrides) {
        Ok(entry) => return Ok(entry),
        Err(problem) => problem,
    };
    let Some(rest) = strip_line_number(line) else { return Err(problem) };

    // The number may also be the client. If both readings fail, the one that got further names the problem.
    read_unnumbered(rest, overrides)
        .map_err(|other| if offset(line, other.at) > offset(line, problem.at) { other } else { problem })
}

/// Reads a client, two times and an operation, separated by spaces or as the cells of a table without a header.
fn read_unnumbered<'a>(line: &'a str, overrides: &Overrides) -> Parsed<'a, Entry> {
    read_spaced(line, overrides).or_else(|problem| match Header::implied_by(line) {
        Some(header) => header.read_row(line, overrides),
        None => Err(problem),
    })
}

/// Reads a client, two times and an operation, separated by spaces.
fn read_spaced<'a>(line: &'a str, overrides: &Overrides) -> Parsed<'a, Entry> {
    const INCOMPLETE: &str = "linearizable.incomplete";
    let mut words = Words::new(line);
    let client = text_of(words.require(INCOMPLETE)?.trim_end_matches(|ch| fold_char(ch) == ':'));
    let span = next_span(&mut words, INCOMPLETE)?;

    let (call, statuses) = match call::read(words.rest, span.reply(None)) {
        Ok(call) => (call, Vec::new()),
        Err(problem) => {
            let (call, status) = read_call_with_status(words.rest, &span, overrides).ok_or(problem)?;
            (call, vec![status])
        }
    };
    Ok(Entry::new(&client, span, call, Evidence { statuses, ..Evidence::default() }))
}

/// Reads an operation that is followed by a status, as in `write x 1 timeout`. The status may begin at any token, so
/// each one is tried in turn.
fn read_call_with_status(text: &str, span: &Span, overrides: &Overrides) -> Option<(Call, Status)> {
    let kind = call::kind_of(text).ok()?;
    let mut words = Words::new(text);
    for _ in 0..MAX_TOKENS {
        let Ok(Some(token)) = words.token() else { return None };
        let (operation, rest) = text.split_at(offset(text, token));
        let word = rest.split(" #").next().unwrap_or_default().trim();

        // In `get x leader not found`, the read has no value `leader` that the status could follow.
        let Some(outcome) = overrides.outcome(word, kind).or_else(|| Outcome::named(word)) else { continue };
        if outcome == Outcome::NotFound && has_read_a_value(operation) {
            return None;
        }
        if let Ok(call) = call::read(operation, span.reply(Some(outcome))) {
            return Some((call, Status { column: None, outcome: outcome.for_kind(kind), word: word.into() }));
        }
    }
    None
}

fn has_read_a_value(operation: &str) -> bool {
    matches!(call::read(operation, Reply::Received), Ok(Call { action: Action::Read(Some(_)), .. }))
}

/// The rest of a line that begins with a word such as `initially`.
fn after_initially(line: &str) -> Option<&str> {
    let mut words = Words::new(line);
    match words.token() {
        Ok(Some(first)) if is_one_of(first, &INITIALLY) => Some(words.rest),
        _ => None,
    }
}

/// Reads `0`, `x = 0, y = 1` or `x = y = 0`.
pub(super) fn initial_pairs(text: &str) -> Parsed<'_, Vec<InitialValue>> {
    let mut words = Words::new(text.trim_end().trim_end_matches(['.', '。']));

    // The keys that an equals sign has followed, and that get the next value.
    let mut waiting_keys = Vec::new();
    let mut values = Vec::new();
    while let Some(word) = words.token()? {
        if words.is_at_sign(&["=", ":="]) {
            waiting_keys.push(text_of(word));
        } else if !waiting_keys.is_empty() {
            for key in waiting_keys.drain(..) {
                values.push(InitialValue { key: Some(key), value: value_of(word) });
            }
        } else if !is_one_of(word, &FILLERS) {
            values.push(InitialValue { key: None, value: value_of(word) });
        }
    }

    // A value without a key is for all keys, so it must be the only one.
    let has_stray_word = values.len() > 1 && values.iter().any(|value| value.key.is_none());
    if values.is_empty() || !waiting_keys.is_empty() || has_stray_word {
        return Err(Problem { key: "linearizable.initial", at: text.trim() });
    }
    Ok(values)
}
