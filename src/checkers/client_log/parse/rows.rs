//! Histories with one row for each client, as exams and textbooks print them.
//!
//! ```text
//! C1: |--Wx1--|   |--Wx2--|        P1: W(x)a
//! C2:     |---Rx2---|              P2: R(x)b   R(x)a
//! ```
//!
//! In a drawing with bars, columns are times. A row without bars gives only the order of that client's operations.
//!
//! A bar begins with an *opener* such as `|` or `[`, continues with *strokes* such as `-`, and ends with a *closer*.
//! `fold_char` maps characters that only look like these to their ASCII forms.

use super::call::{self, Call, OperationKind, Reply};
use super::input::{Parsed, Problem, offset};
use super::times::{next_interval, read_span};
use super::words::{Words, is_blank, is_one_of, is_space, strip_line_number, strip_sign, text_of};
use crate::model::linearizability::operation::Operation;
use crate::model::lookalike::fold_char;
use unicode_width::UnicodeWidthChar;

/// How a history is laid out. The notations cannot be mixed, because their times cannot be compared.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Notation {
    OnePerLine,
    /// A drawing, in which columns are times.
    Bars,
    /// A list without times, in which positions stand in for them.
    Sequence,
}

/// The operations of one client, and how they are written.
type Row = (Notation, Vec<Operation>);

fn is_stroke(ch: char) -> bool {
    matches!(fold_char(ch), '-' | '_' | '=' | '╌' | '~')
}

fn opens_bar(ch: char) -> bool {
    matches!(fold_char(ch), '|' | '[' | '├' | '┼' | '<')
}

fn closes_bar(ch: char) -> bool {
    matches!(fold_char(ch), '|' | ']' | '┤' | '┼')
}

/// Returns whether a line is only an arrow for the direction of time.
pub(super) fn is_axis(line: &str) -> bool {
    let word = line.trim_matches(|ch: char| !ch.is_alphanumeric());
    is_one_of(word, &["", "t", "time", "real time", "时间"])
}

/// Splits off the name of the client, which ends at the first sign.
fn split_name(line: &str) -> Option<(&str, &str)> {
    let row = without_line_number(line);
    let (name, rest) = row.split_at(row.find(|ch| !is_name_char(ch))?);
    Some((name.trim_matches(is_space), rest))
}

/// Reads a row of a text, given the operations of the rows above it. Returns `None` if the line is not a row.
pub(super) fn read<'a>(line: &'a str, text: &str, above: &[Operation]) -> Parsed<'a, Option<Row>> {
    let Some((name, after_name)) = split_name(line) else { return Ok(None) };
    let client = client_name(name, text, above);

    let after_colon = after_name.strip_prefix(|ch| fold_char(ch) == ':');
    let body = after_colon.unwrap_or(after_name);
    let first_char = body.trim_start_matches(is_space).chars().next();

    if first_char.is_some_and(opens_bar) {
        return Ok(Some((Notation::Bars, read_bars(line, offset(line, body), &client)?)));
    }
    if begins_with_line(body) {
        return Err(Problem {
            message_key: "linearizable.dashed-row",
            source: body.trim_start_matches(is_space),
        });
    }
    if after_colon.is_none() || first_char.is_some_and(|ch| !ch.is_alphabetic()) {
        return Ok(None);
    }

    if let Some(times) = trailing_times(body) {
        return Err(Problem { message_key: "linearizable.times-last", source: times });
    }

    // A row may continue an earlier one.
    let previous = above.iter().rfind(|operation| operation.client == client);
    let first_position = previous.map_or(0, |operation| operation.start + 1);
    Ok(Some((Notation::Sequence, read_sequence(body, &client, first_position)?)))
}

/// The times that end a row, as in `A: write 8 0-20`, where they would be taken for a value.
fn trailing_times(body: &str) -> Option<&str> {
    let mut words = Words::new(body);
    while let Ok(Some(word)) = words.next() {
        // What follows the bare name of an operation is its argument, as in `write (1,2)`, and an arrow leads to a value.
        if OperationKind::named(word).is_some() || is_one_of(word, &["->", "→", "=>", ":=", "=", "returns"])
        {
            continue;
        }

        let mut after = words;
        if let Some((start, end)) = next_interval(&mut after)
            && is_blank(after.rest.trim_start_matches([';', '.']))
            && read_span(start, end).is_ok()
        {
            return Some(body[offset(body, words.rest)..offset(body, after.rest)].trim_matches(is_space));
        }
    }
    None
}

/// Whether a line leads up to the first bar of a row, as in `--|Wx1|-->`.
fn begins_with_line(body: &str) -> bool {
    let line = body.trim_start_matches(is_space);
    line.starts_with(is_stroke) && line.trim_start_matches(is_stroke).starts_with(opens_bar)
}

fn is_name_char(ch: char) -> bool {
    ch.is_alphanumeric() || is_space(ch) || ch == '_'
}

/// The client of a row. If the row has no name, it is `C1`, `C2` and so on, or `C1'` if another row is `C1`.
fn client_name(name: &str, text: &str, above: &[Operation]) -> String {
    if !name.is_empty() {
        return text_of(name);
    }
    let rows_above = above.chunk_by(|left, right| left.line == right.line).count();
    let name = format!("C{}", rows_above + 1);

    let is_taken = text.lines().filter_map(split_name).any(|(other, _)| text_of(other) == name);
    if is_taken { name + "'" } else { name }
}

/// Removes a number before the name of a client, because it only numbers the line.
fn without_line_number(line: &str) -> &str {
    let Some(rest) = strip_line_number(line) else { return line };
    let after_name = rest.trim_start_matches(|ch: char| ch.is_alphanumeric() || is_space(ch));
    let has_name = after_name.len() < rest.len();
    let has_colon = strip_sign(after_name, ":").is_some() && strip_sign(after_name, ":=").is_none();
    if has_name && has_colon { rest } else { line }
}

/// Reads operations without times. Their positions in the client's order, from `first` on, serve as times.
fn read_sequence<'a>(text: &'a str, client: &str, first: u64) -> Parsed<'a, Vec<Operation>> {
    let mut words = Words::new(text);
    let mut row = Vec::new();
    while let Some(Call { key, action }) = call::read_next(&mut words)? {
        let position = first + row.len() as u64;
        row.push(Operation::new(client, position, Some(position), &key, action));
    }
    Ok(row)
}

/// Reads the bars from byte `from` of a line. A bar that is not closed has no reply.
fn read_bars<'a>(line: &'a str, from: usize, client: &str) -> Parsed<'a, Vec<Operation>> {
    // A tab has no fixed width, so the columns after it are unknown.
    if let Some(tab) = line.trim_end().find('\t') {
        return Err(Problem { message_key: "linearizable.tab", source: &line[tab..] });
    }

    let mut glyphs = glyphs(line).skip_while(|glyph| glyph.at < from).peekable();
    let mut row = Vec::new();
    // One sign may end a bar and begin the next.
    let mut shared_sign = None;
    while let Some(opener) = shared_sign.take().or_else(|| glyphs.find(|glyph| !is_space(glyph.ch))) {
        if is_blank(&line[opener.at..]) {
            break;
        }
        if !opens_bar(opener.ch) {
            return Err(Problem { message_key: "linearizable.outside-bar", source: &line[opener.at..] });
        }

        let closer = glyphs.find(|glyph| ends_bar(line, opener, *glyph));
        let reply = if closer.is_some() { Reply::Received } else { Reply::Missing };
        let Call { key, action } = call::read(bar_label(line, opener, closer), reply)?;
        row.push(Operation::new(client, opener.column, closer.map(|closer| closer.column), &key, action));

        let continues = glyphs.peek().is_some_and(|next| is_stroke(next.ch) || next.ch.is_alphabetic());
        if continues && closer.is_some_and(|closer| opens_bar(closer.ch)) {
            shared_sign = closer;
        }
    }
    Ok(row)
}

/// A character of a drawing.
#[derive(Clone, Copy)]
struct Glyph {
    ch: char,
    /// The byte offset in the line.
    at: usize,
    /// The screen column in which it ends, counted from 1.
    column: u64,
}

fn glyphs(line: &str) -> impl Iterator<Item = Glyph> {
    let mut column = 0;
    line.char_indices().map(move |(at, ch)| {
        column += ch.width().unwrap_or(0) as u64;
        Glyph { ch, at, column }
    })
}

/// Whether a glyph ends the bar that `opener` begins. In `<-- get(x) -> 1 -->`, only the last arrow does.
fn ends_bar(line: &str, opener: Glyph, glyph: Glyph) -> bool {
    if fold_char(opener.ch) == '<' && fold_char(glyph.ch) == '>' {
        let next = line[glyph.at..].chars().skip(1).find(|ch| !is_space(*ch));
        return next.is_none_or(opens_bar);
    }
    closes_bar(glyph.ch)
}

/// The operation that is written inside a bar.
fn bar_label(line: &str, opener: Glyph, closer: Option<Glyph>) -> &str {
    let start = opener.at + opener.ch.len_utf8();
    let inside = match closer {
        Some(closer) => &line[start..closer.at],
        None => line[start..].trim_end().trim_end_matches(['?', '>', '.', '…']),
    };
    inside.trim_matches(|ch| is_space(ch) || is_stroke(ch))
}
