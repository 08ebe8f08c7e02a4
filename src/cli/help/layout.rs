//! Lays out help texts for the width of the terminal.

use crate::cli::report::stdout_columns;
use crate::util::text_layout::{width, wrap};

/// The width of help that does not go to a terminal.
const DEFAULT_COLUMNS: usize = 80;
/// Longer lines are hard to read.
const MAX_COLUMNS: usize = 110;
const MIN_COLUMNS: usize = 40;
/// The share of a line that the terms may take. A longer term has its meaning on the next line.
const MAX_TERM_PERCENT: usize = 40;
const INDENT: &str = "  ";

pub enum HelpItem {
    /// Paragraphs. Lines that begin with spaces are not wrapped.
    Text(String),
    /// A term and its meaning.
    Row(String, String),
}

impl HelpItem {
    pub fn text(text: impl Into<String>) -> HelpItem {
        HelpItem::Text(text.into())
    }

    pub fn row(term: impl Into<String>, meaning: impl Into<String>) -> HelpItem {
        HelpItem::Row(term.into(), meaning.into())
    }
}

/// The items as plain text, with the meanings of all rows in one column.
pub fn plain_text(items: &[HelpItem]) -> String {
    let columns = columns();
    let term_width = term_column_width(items, columns);

    let mut lines = Vec::new();
    for item in items {
        match item {
            HelpItem::Text(text) => lines.extend(paragraphs(text, columns)),
            HelpItem::Row(term, meaning) => lines.extend(row(term, meaning, term_width, columns)),
        }
    }
    lines.into_iter().map(|line| line + "\n").collect()
}

/// The width of the widest term that is short enough to share a line with its meaning.
fn term_column_width(items: &[HelpItem], columns: usize) -> usize {
    let limit = columns * MAX_TERM_PERCENT / 100;

    let mut widest = 0;
    for item in items {
        if let HelpItem::Row(term, _) = item
            && width(term) <= limit
        {
            widest = widest.max(width(term));
        }
    }
    widest
}

fn columns() -> usize {
    match stdout_columns() {
        None | Some(0) => DEFAULT_COLUMNS,
        Some(columns) => columns.clamp(MIN_COLUMNS, MAX_COLUMNS),
    }
}

/// The lines of a term and its meaning. A term wider than `term_width` gets a line of its own.
fn row(term: &str, meaning: &str, term_width: usize, columns: usize) -> Vec<String> {
    let margin = INDENT.len() + term_width + INDENT.len();
    let mut meaning = wrap(meaning, columns - margin).into_iter();

    let first = match term_width.checked_sub(width(term)) {
        Some(gap) => format!("{INDENT}{term}{:gap$}{INDENT}{}", "", meaning.next().unwrap_or_default()),
        None => format!("{INDENT}{term}"),
    };
    let rest = meaning.map(|line| format!("{:margin$}{line}", ""));
    std::iter::once(first).chain(rest).collect()
}

/// Wraps each paragraph again, because the catalog breaks its lines for the editor. Other lines stay as they are.
fn paragraphs(text: &str, columns: usize) -> Vec<String> {
    let source: Vec<&str> = text.split('\n').collect();

    let mut lines = Vec::new();
    for block in source.chunk_by(|line, next| is_prose(line) && is_prose(next)) {
        match block {
            [line] if !is_prose(line) => lines.push((*line).to_string()),
            paragraph => lines.extend(wrap(&join_lines(paragraph), columns)),
        }
    }
    lines
}

/// Whether a line belongs to a paragraph, unlike an empty line or an indented example.
fn is_prose(line: &str) -> bool {
    !line.is_empty() && !line.starts_with(' ')
}

fn join_lines(lines: &[&str]) -> String {
    let mut joined = String::new();
    for line in lines {
        // Chinese has no spaces between words.
        if joined.ends_with(|ch: char| ch.is_ascii()) {
            joined.push(' ');
        }
        joined.push_str(line);
    }
    joined
}
