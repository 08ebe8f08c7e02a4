//! Describes the differences between two diagrams as text, for plain mode and screen readers.
//!
//! A diagram has a [`Card`] for each node, with its role, some fields such as its term, and its row of the table of
//! logs. Each field and column is identified by the key of its name, such as [`CardLine::label_key`].
//!
//! [`CardLine::label_key`]: crate::diagram::contents::CardLine::label_key

use super::contents::{Card, Diagram, TableColumn};
use crate::i18n::MessageCatalog;
use crate::model::{ABSENT_TEXT, UiText};

/// A line for each node that has changed: `n3  log[1] 1:X → 2:Y`.
pub fn changed_node_lines(before: &Diagram, after: &Diagram, catalog: &MessageCatalog) -> Vec<String> {
    let mut lines = Vec::new();
    for new in &after.cards {
        let Some(old) = before.card(new.id) else { continue };
        let changes = changes(old, new, &after.columns, catalog);
        if !changes.is_empty() {
            lines.push(format!("{}  {}", new.id, changes.join("   ")));
        }
    }
    lines
}

/// The changes of a node: its role, then its card, then its row of the table.
fn changes(old: &Card, new: &Card, columns: &[TableColumn], catalog: &MessageCatalog) -> Vec<String> {
    let mut changes = Vec::new();
    if role_key(old) != role_key(new) {
        changes.push(catalog.get(role_key(new)).to_string());
    }

    for line in &new.lines {
        let Some(old_line) = old.lines.iter().find(|old_line| old_line.label_key == line.label_key) else {
            continue;
        };
        // Skip values that were not shown before and values that a crash erased.
        if !old_line.value.is_empty() && !line.value.is_empty() {
            let name = field_name(line.label_key, catalog);
            changes.extend(describe_change(name, &old_line.value, &line.value, catalog));
        }
    }

    for (index, column) in columns.iter().enumerate() {
        let name = column_name(column, catalog);
        changes.extend(describe_change(name, cell_text(old, index), cell_text(new, index), catalog));
    }

    if new.up {
        let name = catalog.get("picture.known-committed").to_string();
        changes.extend(describe_change(name, &committed_count(old), &committed_count(new), catalog));
    }
    changes
}

fn field_name(word: &str, catalog: &MessageCatalog) -> String {
    catalog.get(&format!("field.{word}")).to_string()
}

fn column_name(column: &TableColumn, catalog: &MessageCatalog) -> String {
    let name = field_name(column.label_key, catalog);
    match column.index {
        Some(index) => format!("{name}[{index}]"),
        None => name,
    }
}

/// How many entries of its row a node knows to be committed.
fn committed_count(card: &Card) -> String {
    card.table_row.iter().filter(|cell| cell.is_committed).count().to_string()
}

/// The catalog key of a node's role. If roles are not shown, a running node is simply up.
fn role_key(card: &Card) -> &'static str {
    if card.role_key().is_empty() { "picture.up" } else { card.role_key() }
}

fn cell_text(card: &Card, column: usize) -> &str {
    card.table_row.get(column).map_or("", |cell| &cell.text)
}

/// Says how a field has changed; `None` if it has not.
fn describe_change(name: String, old: &str, new: &str, catalog: &MessageCatalog) -> Option<String> {
    if old == new {
        return None;
    }
    let change = UiText::plain("picture.change")
        .with("what", name)
        .with("was", or_nothing(old))
        .with("now", or_nothing(new));
    Some(catalog.format(&change))
}

fn or_nothing(value: &str) -> String {
    if value.is_empty() { ABSENT_TEXT.into() } else { value.into() }
}
