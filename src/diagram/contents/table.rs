//! The table of a diagram: a row for each node, with its log or its single value.

use super::{Card, Cell, TableColumn};
use crate::diagram::{Show, hue};
use crate::model::{Datum, Facts, NodeFacts, PictureSlot};
use std::collections::BTreeSet;

/// The text of entries that are compacted or left out.
const OMITTED: &str = "…";

/// The value of a field in one node, as a row of cells with 1-based indexes.
struct Row {
    value: Datum,
    /// The elements of a list. A log can be long, so only its visible entries are read.
    items: Option<Vec<Datum>>,
}

impl Row {
    fn new(value: Datum) -> Row {
        let items = if is_log(&value) { None } else { value.items() };
        Row { value, items }
    }

    fn is_list(&self) -> bool {
        self.items.is_some() || is_log(&self.value)
    }

    fn len(&self) -> usize {
        match (&self.items, &self.value) {
            (Some(items), _) => items.len(),
            (None, Datum::Entries(entries)) => entries.last_index().max(entries.after()) as usize,
            (None, Datum::Commands(log)) => log.last_index() as usize,
            (None, value) => usize::from(*value != Datum::Nothing),
        }
    }

    fn text(&self, index: usize, show: &Show) -> String {
        match (&self.items, &self.value) {
            (Some(items), _) => show.brief(&items[index - 1]),
            (None, Datum::Entries(entries)) => {
                let index = index as u64;
                match (entries.entry(index), entries.log().term_at(index)) {
                    (Some(entry), _) => show.entry(entry),
                    (None, Some(term)) if index == entries.after() => format!("{term}:{OMITTED}"),
                    (None, _) => OMITTED.into(),
                }
            }
            (None, Datum::Commands(log)) => {
                show.brief(&log.entry(index as u64).and_then(|entry| entry.command.clone()).into())
            }
            (None, value) => show.brief(value),
        }
    }
}

fn is_log(value: &Datum) -> bool {
    matches!(value, Datum::Entries(_) | Datum::Commands(_))
}

/// The indexes of the last `max_entries` elements of each row. Each comes with `true`, except for an index that stands
/// for all those left out before the next one.
fn indexes(rows: &[Row], max_entries: usize) -> Vec<(usize, bool)> {
    let tails = rows.iter().flat_map(|row| row.len().saturating_sub(max_entries) + 1..=row.len());
    let mut indexes = Vec::new();
    for index in tails.collect::<BTreeSet<usize>>() {
        if indexes.last().map_or(0, |(last, _)| *last) + 1 < index {
            indexes.push((index - 1, false));
        }
        indexes.push((index, true));
    }
    if indexes.is_empty() { vec![(1, true)] } else { indexes }
}

/// Fills the rows of the cards and returns the columns: one for each list element, or one for a single value.
pub(super) fn fill(
    cards: &mut [Card],
    nodes: &[&NodeFacts],
    facts: &Facts,
    show: &Show,
    max_entries: usize,
) -> Vec<TableColumn> {
    let mut columns = Vec::new();
    for field in show.at(PictureSlot::Table) {
        let rows: Vec<Row> = nodes.iter().map(|node| Row::new(node.read(field.whole()))).collect();
        let is_list = rows.iter().any(Row::is_list);
        let (start, indexes) = (columns.len(), indexes(&rows, max_entries));
        let column =
            |(index, _): &(usize, bool)| TableColumn { word: field.word, index: is_list.then_some(*index) };
        columns.extend(indexes.iter().map(column));
        let shows_done = is_list && show.at(PictureSlot::Done).next().is_some();
        for ((card, node), row) in cards.iter_mut().zip(nodes).zip(rows).filter(|(_, row)| row.len() > 0) {
            card.row.resize(start, Cell::default());
            for &(index, is_shown) in indexes.iter().take_while(|(index, _)| *index <= row.len()) {
                let text = if is_shown { row.text(index, show) } else { OMITTED.into() };
                let of_text = || if text == OMITTED { 0 } else { hue::of_text(&text, facts) };
                card.row.push(Cell {
                    done: shows_done && node.is_final(index as u64),
                    hue: hue::of_slot(node, field, index as u64).unwrap_or_else(of_text),
                    text,
                });
            }
        }
    }
    columns
}
