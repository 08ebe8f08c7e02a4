//! Splits a line of a table into its cells.

use super::call::Argument;
use super::input::Parsed;
use super::words::{Words, is_space};
use crate::model::lookalike::fold_char;

/// The signs that may separate cells, in the order in which they are tried.
pub(super) const DELIMITERS: [char; 4] = ['\t', ',', ';', '|'];

/// What separates the cells of a table.
#[derive(Clone, Copy)]
pub(super) enum Separator {
    Delimiter(char),
    Spaces,
}

impl Separator {
    pub(super) fn split(self, line: &str) -> Parsed<'_, Vec<Argument<'_>>> {
        match self {
            Separator::Delimiter(delimiter) => Ok(split_at_delimiter(line, delimiter)),
            Separator::Spaces => split_at_spaces(line),
        }
    }
}

fn split_at_spaces(line: &str) -> Parsed<'_, Vec<Argument<'_>>> {
    let mut cells = Vec::new();
    let mut words = Words::new(line);
    while let Some(word) = words.next()? {
        cells.push(word.into());
    }
    Ok(cells)
}

/// Splits a line as in RFC 4180, where only quotes around a whole cell protect a delimiter.
pub(super) fn split_strictly(line: &str, delimiter: char) -> Vec<Argument<'_>> {
    if !line.contains('"') {
        return line.split(delimiter).map(|cell| cell.trim_matches(is_space).into()).collect();
    }

    let mut cells = Vec::new();
    let mut rest = line;
    loop {
        let is_quoted = rest.trim_start_matches(' ').starts_with('"');
        let mut is_in_quotes = false;
        let split = rest.split_once(|ch| {
            is_in_quotes ^= is_quoted && ch == '"';
            ch == delimiter && !is_in_quotes
        });

        let Some((cell, after)) = split else { break };
        cells.push(unquote(cell));
        rest = after;
    }
    cells.push(unquote(rest));
    cells
}

/// Splits a typed line. A delimiter may be a lookalike, and within parentheses it belongs to its cell, as in `put(x,1)`.
pub(super) fn split_at_delimiter(line: &str, delimiter: char) -> Vec<Argument<'_>> {
    let mut cells = Vec::new();
    let mut cell_start = 0;
    let mut is_in_quotes = false;
    let mut is_in_parentheses = false;
    let last_closer = line.rfind(|ch| fold_char(ch) == ')');
    for (at, ch) in line.char_indices() {
        if ch == '"' {
            is_in_quotes = !is_in_quotes;
        }
        if is_in_quotes {
            continue;
        }

        match fold_char(ch) {
            '(' => is_in_parentheses = Some(at) < last_closer,
            ')' => is_in_parentheses = false,
            sign if sign == delimiter && !is_in_parentheses => {
                cells.push(unquote(&line[cell_start..at]));
                cell_start = at + ch.len_utf8();
            }
            _ => {}
        }
    }
    cells.push(unquote(&line[cell_start..]));
    cells
}

/// A cell without the spaces and the quotes around it. Within quotes, `""` stands for one quote.
fn unquote(cell: &str) -> Argument<'_> {
    let cell = cell.trim_matches(is_space);
    match cell.strip_prefix('"').and_then(|rest| rest.strip_suffix('"')) {
        Some(inside) => Argument { source: inside, text: inside.replace("\"\"", "\"").into() },
        None => cell.into(),
    }
}
