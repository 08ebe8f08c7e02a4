//! The texts on the cards of a board.

use super::notes::BoardNotes;
use crate::diagram::contents::Card;
use crate::diagram::contents::Tally;
use crate::diagram::map::MIN_FRAMED_CARD;
use crate::i18n::MessageCatalog;
use crate::model::NodeId;
use crate::model::overview::NodeTable;
use crate::util::text_layout::{width, wrap};

/// The columns that a card needs besides a line of text: its left and its right edge.
const EDGE_COLUMNS: u16 = 2;
/// The upper and the lower edge of a card.
pub(crate) const EDGE_ROWS: u16 = 2;

/// The lines inside a card of this width: the fields that its row of the table has no line for, and then its timer.
pub(crate) fn body_lines(
    card: &Card,
    table: &NodeTable,
    columns: u16,
    catalog: &MessageCatalog,
) -> Vec<String> {
    let room = usize::from(columns.saturating_sub(EDGE_COLUMNS)).max(1);

    let mut texts = card.field_lines(catalog);
    let has_own_promise = table.rows.iter().any(|row| row.id == card.id && !row.card_lines.is_empty());
    if has_own_promise {
        let lines = card.lines.iter().filter(|line| line.label_key != "promise").cloned().collect();
        texts = Card { lines, ..card.clone() }.field_lines(catalog);
    }

    if let Some(number) = card.main_number()
        && let Some(text) = texts.iter_mut().find(|text| text.strip_prefix("= ") == Some(number))
    {
        let named = main_heading(card, table, catalog).map(|heading| format!("{heading} {number}"));
        *text = named.filter(|named| width(named) <= room).unwrap_or_else(|| number.into());
    }

    let timer = table.timer_column().and_then(|column| column.cells.get(card.id.index()));
    texts.extend(timer.filter(|cell| cell.timer_progress.is_some()).map(|cell| catalog.format(&cell.text)));
    texts.iter().flat_map(|text| wrap_words(text, room)).collect()
}

/// The lines of all labels of a node inside a card of this width.
pub(crate) fn node_label_lines(
    notes: &BoardNotes,
    node: NodeId,
    columns: u16,
    catalog: &MessageCatalog,
) -> Vec<String> {
    notes.labels_of(node).flat_map(|label| label_lines(label.get(catalog), columns)).collect()
}

/// The lines of a lesson's label inside a card of this width.
pub(crate) fn label_lines(label: &str, columns: u16) -> Vec<String> {
    wrap(label, usize::from(columns.saturating_sub(EDGE_COLUMNS)).max(1))
}

/// Breaks a text only at its blanks, so that a value such as `n1–n3` stays whole.
fn wrap_words(text: &str, columns: usize) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for word in text.split_whitespace() {
        match lines.last_mut() {
            Some(line) if width(line) + 1 + width(word) <= columns => *line = format!("{line} {word}"),
            _ => lines.push(word.into()),
        }
    }
    lines
}

/// The name of a card's main number, such as “balance”.
fn main_heading(card: &Card, table: &NodeTable, catalog: &MessageCatalog) -> Option<String> {
    let line = card.lines.iter().find(|line| line.hides_label)?;
    let column = table.columns.iter().find(|column| column.id == line.label_key)?;
    Some(catalog.format(&column.heading))
}

/// The votes or copies that a node is still collecting.
pub(crate) fn unfinished_tally(card: &Card) -> Option<Tally> {
    card.quorum_tally.filter(|tally| tally.agreed < tally.quorum_size)
}

/// The least width of a card that has its name and a form of its role, and breaks no word.
pub(super) fn min_columns(card: &Card, catalog: &MessageCatalog) -> usize {
    // A title may cover the right corner, but not the left one.
    let title_with_corner = width(&format!("{} {}", card.id, card.role_text(catalog))) + 1;
    let fields = card.field_lines(catalog);
    let words = fields.iter().flat_map(|field| field.split_whitespace());
    words
        .map(|word| width(word) + usize::from(EDGE_COLUMNS))
        .fold(title_with_corner.min(MIN_FRAMED_CARD.into()), usize::max)
}
