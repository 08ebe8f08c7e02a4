//! The table of a diagram: a row for each node, with its log or its single value.
//!
//! Each element of a list has a column. Of long logs only the ends are shown, and one column with `…` stands for each
//! range of indexes that is left out.

use super::{Card, Cell, TableColumn};
use crate::diagram::{Visibility, hue};
use crate::model::{Datum, DiagramPosition, Entries, Facts, Field, Log, NodeFacts};
use crate::protocol::decision_unlike_accepted;
use std::collections::BTreeSet;

/// The text of entries that are compacted or left out.
const OMITTED: &str = "…";

/// The value of a field in one node, as a row of cells with 1-based indexes.
enum Row {
    /// A log with its terms. A log can be long, so only its visible entries are read.
    Entries(Entries),
    /// A log without its terms.
    Commands(Log),
    List(Vec<Datum>),
    Single(Datum),
}

impl Row {
    fn new(value: Datum) -> Row {
        match value {
            Datum::Entries(entries) => Row::Entries(entries),
            Datum::Commands(log) => Row::Commands(log),
            value => match value.items() {
                Some(items) => Row::List(items),
                None => Row::Single(value),
            },
        }
    }

    fn is_list(&self) -> bool {
        !matches!(self, Row::Single(_))
    }

    fn len(&self) -> usize {
        match self {
            Row::Entries(entries) => entries.last_index().max(entries.prev_index()) as usize,
            Row::Commands(log) => log.last_index() as usize,
            Row::List(items) => items.len(),
            Row::Single(value) => usize::from(*value != Datum::Nothing),
        }
    }

    fn text(&self, index: usize, show: &Visibility) -> String {
        match self {
            Row::Entries(entries) => entry_text(entries, index as u64, show),
            Row::Commands(log) => {
                let command = log.entry(index as u64).and_then(|entry| entry.command.clone());
                show.format_briefly(&command.into())
            }
            Row::List(items) => show.format_briefly(&items[index - 1]),
            Row::Single(value) => show.format_briefly(value),
        }
    }
}

/// The text of a log entry. Of the entries that a snapshot has replaced, only the last one still has its term.
fn entry_text(entries: &Entries, index: u64, show: &Visibility) -> String {
    if let Some(entry) = entries.entry(index) {
        return show.format_entry(entry);
    }
    match entries.log().term_at(index) {
        Some(term) if index == entries.prev_index() => format!("{term}:{OMITTED}"),
        _ => OMITTED.into(),
    }
}

/// A column of a field.
struct Column {
    index: usize,
    /// Whether the column stands for all the indexes that are left out before the next one.
    is_gap: bool,
}

/// The columns for the last `max_entries` elements of each row. There is at least one.
fn visible_columns(rows: &[Row], max_entries: usize) -> Vec<Column> {
    let tails = rows.iter().flat_map(|row| row.len().saturating_sub(max_entries) + 1..=row.len());
    let indexes: BTreeSet<usize> = tails.collect();
    if indexes.is_empty() {
        return vec![Column { index: 1, is_gap: false }];
    }

    let mut columns = Vec::new();
    let mut previous = 0;
    for index in indexes {
        if index > previous + 1 {
            columns.push(Column { index: index - 1, is_gap: true });
        }
        columns.push(Column { index, is_gap: false });
        previous = index;
    }
    columns
}

/// Fills the rows of the cards and returns the columns: one for each list element, or one for a single value.
pub(super) fn fill(
    cards: &mut [Card],
    nodes: &[&NodeFacts],
    facts: &Facts,
    show: &Visibility,
    max_entries: usize,
) -> Vec<TableColumn> {
    let mut headings = Vec::new();
    for field in show.fields_at(DiagramPosition::Table) {
        let rows: Vec<Row> = nodes.iter().map(|node| Row::new(node.read(field.whole()))).collect();
        let is_list = rows.iter().any(Row::is_list);
        let columns = visible_columns(&rows, max_entries);

        let first_column = headings.len();
        for column in &columns {
            let index = if is_list { Some(column.index) } else { None };
            headings.push(TableColumn { label_key: field.why_name, index });
        }

        let shows_commits = is_list && show.shows(DiagramPosition::CommitMark);
        for ((card, node), row) in cards.iter_mut().zip(nodes).zip(rows) {
            if row.len() == 0 {
                continue;
            }
            // The node may not have filled all columns of the previous fields.
            card.table_row.resize(first_column, Cell::default());

            for column in columns.iter().take_while(|column| column.index <= row.len()) {
                let index = column.index as u64;
                let text = if column.is_gap { OMITTED.into() } else { row.text(column.index, show) };
                let hue = cell_hue(node, field, index, &text, facts);
                let is_committed = shows_commits
                    && node.knows_committed(index)
                    && decision_unlike_accepted(node, index).is_none();
                card.table_row.push(Cell { is_committed, hue, text });
            }
        }
    }
    headings
}

/// The hue of a slot's ballot, or else the one that the cell's text implies.
fn cell_hue(node: &NodeFacts, field: &'static Field, index: u64, text: &str, facts: &Facts) -> u64 {
    match hue::of_slot(node, field, index) {
        Some(hue) => hue,
        None if text == OMITTED => hue::NONE,
        None => hue::of_text(text, facts),
    }
}
