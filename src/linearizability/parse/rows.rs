//! Histories with one row for each client, as exams and textbooks print them.
//!
//! ```text
//! C1: |--Wx1--|   |--Wx2--|        P1: W(x)a
//! C2:     |---Rx2---|              P2: R(x)b   R(x)a
//! ```
//!
//! In a drawing with bars, columns are times. A row without bars gives only the order of that client's operations.

use super::super::operation::Operation;
use super::words::{Words, is_blank, is_one_of, is_space, strip_sign, text_of, unnumbered};
use super::{Parsed, Problem, call};
use crate::model::lookalike::fold_char;
use unicode_width::UnicodeWidthChar;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Notation {
    Bars,
    Sequence,
}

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

/// Reads a row, given the operations of the rows above it. Returns `None` if the line is not a row.
pub(super) fn read<'a>(line: &'a str, above: &[Operation]) -> Option<Parsed<'a, (Vec<Operation>, Notation)>> {
    // A number before a client's name only numbers the line.
    let named = unnumbered(line).filter(|rest| {
        let name_end = rest.trim_start_matches(|ch: char| ch.is_alphanumeric() || is_space(ch));
        name_end.len() < rest.len()
            && strip_sign(name_end, ":").is_some()
            && strip_sign(name_end, ":=").is_none()
    });
    let from = line.len() - named.unwrap_or(line).len();
    let mut chars = line.char_indices().skip_while(|(at, _)| *at < from);
    let (at, sign) = chars.find(|(_, ch)| !(ch.is_alphanumeric() || is_space(*ch) || *ch == '_'))?;
    let (label, is_labeled) = (line[from..at].trim_matches(is_space), fold_char(sign) == ':');
    let rest = if is_labeled { &line[at + sign.len_utf8()..] } else { &line[at..] };
    let client = match label {
        "" => format!("C{}", 1 + above.chunk_by(|one, other| one.line == other.line).count()),
        label => text_of(label),
    };
    let first = rest.trim_start_matches(is_space).chars().next();
    if first.is_some_and(opens_bar) {
        return Some(bars(line, line.len() - rest.len(), &client).map(|row| (row, Notation::Bars)));
    }
    // A row may continue an earlier one.
    let earlier = above.iter().rfind(|operation| operation.client == client).map_or(0, |last| last.start + 1);
    (is_labeled && first.is_none_or(char::is_alphabetic))
        .then(|| sequence(rest, &client, earlier).map(|row| (row, Notation::Sequence)))
}

fn sequence<'a>(text: &'a str, client: &str, first: u64) -> Parsed<'a, Vec<Operation>> {
    let (mut words, mut row) = (Words(text), Vec::new());
    while let Some((key, action)) = call::next(&mut words)? {
        let position = first + row.len() as u64;
        row.push(Operation::new(client, position, Some(position), &key, action));
    }
    Ok(row)
}

/// Reads the bars from byte `from` of a line. A bar that is not closed has no reply.
fn bars<'a>(line: &'a str, from: usize, client: &str) -> Parsed<'a, Vec<Operation>> {
    if let Some(tab) = line.trim_end().find('\t') {
        return Err(Problem { key: "linearizable.tab", at: &line[tab..] });
    }
    let mut column = 0;
    let place = |(at, ch): (usize, char)| {
        column += ch.width().unwrap_or(0) as u64;
        (at, ch, column)
    };
    let mut chars = line.char_indices().map(place).skip_while(|(at, ..)| *at < from).peekable();
    let (mut row, mut shared) = (Vec::new(), None);
    while let Some((at, opener, start)) = shared.take().or_else(|| chars.find(|(_, ch, _)| !is_space(*ch))) {
        if is_blank(&line[at..]) {
            break;
        } else if !opens_bar(opener) {
            return Err(Problem { key: "linearizable.outside-bar", at: &line[at..] });
        }
        // In `<-- get(x) -> 1 -->`, only the last arrow ends the bar.
        let ends_arrow = |at: usize| {
            let after = line[at..].chars().skip(1).find(|ch| !is_space(*ch));
            fold_char(opener) == '<' && after.is_none_or(opens_bar)
        };
        let closer = chars.find(|(at, ch, _)| closes_bar(*ch) || fold_char(*ch) == '>' && ends_arrow(*at));
        let inside = &line[at + opener.len_utf8()..closer.map_or(line.len(), |(at, ..)| at)];
        let inside = if closer.is_none() {
            inside.trim_end().trim_end_matches(['?', '>', '.', '…'])
        } else {
            inside
        };
        let label = inside.trim_matches(|ch| is_space(ch) || is_stroke(ch));
        let (key, action) = call::read(label, closer.is_some())?;
        row.push(Operation::new(client, start, closer.map(|(.., end)| end), &key, action));
        // One sign may end a bar and begin the next.
        let continues = |(_, ch, _): &(usize, char, u64)| is_stroke(*ch) || ch.is_alphabetic();
        shared = closer.filter(|(_, closer, _)| opens_bar(*closer) && chars.peek().is_some_and(continues));
    }
    Ok(row)
}
