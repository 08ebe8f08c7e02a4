//! The texts on a node's card: its role, fields and entries.
//!
//! A card's *entries* are its row of the table. Its *main number* is a value without a name, such as the balance of an
//! account.

use super::{Card, CardLine, Cell, TableColumn};
use crate::i18n::MessageCatalog;
use crate::model::{ABSENT_TEXT, Activity};
use crate::util::text::parse_number;

/// A longer number is not drawn in large digits.
const MAX_LARGE_DIGITS: usize = 4;

/// A log entry in words: a prefix such as `t2` or `1.n3`, and a text.
pub(crate) struct EntryLabel {
    /// The term or ballot; empty before the lesson introduces it.
    pub prefix: String,
    /// The command or value.
    pub text: String,
}

impl EntryLabel {
    /// Splits the text of a cell, such as `2:+50` or `1.n3:X`, after its prefix. A value may contain colons too, so only
    /// the column tells whether there is a prefix.
    fn of(cell: &Cell, column: &TableColumn) -> EntryLabel {
        let (prefix, text) = match (column.label_key, column.index, cell.text.split_once(':')) {
            ("log", Some(_), Some((term, command))) => (format!("t{term}"), command),
            // The slots of Multi-Paxos have the same name, but hold only values.
            ("accepted", None, Some((ballot, value))) => (ballot.into(), value),
            _ => (String::new(), cell.text.as_str()),
        };
        EntryLabel { prefix, text: text.into() }
    }

    /// Whether the label is a decided value that repeats the accepted proposal before it.
    fn repeats(&self, previous: &EntryLabel) -> bool {
        self.prefix.is_empty() && !previous.prefix.is_empty() && self.text == previous.text
    }
}

impl Card {
    /// The role of the node; empty if it is not shown.
    pub fn role_text(&self, catalog: &MessageCatalog) -> String {
        let is_running = self.up && !self.paused;
        if is_running && let Some(status) = self.status {
            // Protocols have different names for a candidate and a leader, so the key ends with the protocol's own.
            let (_, role) = status.role_key.rsplit_once('.').unwrap_or_default();
            match status.activity {
                Activity::Campaigning => return role_variant("diagram.asks", role, catalog),
                Activity::Leading => return role_variant("diagram.leads", role, catalog),
                Activity::Decided => return catalog.get("diagram.knows").into(),
                _ => {}
            }
        }

        let key = self.role_key();
        if key.is_empty() { String::new() } else { catalog.get(key).into() }
    }

    /// The node's other fields, one line each.
    pub fn field_lines(&self, catalog: &MessageCatalog) -> Vec<String> {
        let lines = self.lines.iter().filter(|line| !line.value.is_empty() && line.value != ABSENT_TEXT);
        lines.map(|line| self.field_text(line, catalog)).collect()
    }

    /// A field with its name, in the wording for cards if the catalog has one.
    fn field_text(&self, line: &CardLine, catalog: &MessageCatalog) -> String {
        if line.hides_label {
            let is_main = self.main_number() == Some(line.value.as_str());
            return if is_main { format!("= {}", line.value) } else { line.value.clone() };
        }

        let key = format!("diagram.{}", line.label_key);
        if !catalog.has(&key) {
            return format!("{} {}", catalog.get(&format!("field.{}", line.label_key)), line.value);
        }
        // A count is written as `yes/all`.
        let (yes, all) = line.value.split_once('/').unwrap_or_default();
        let values = [("value", &*line.value), ("yes", yes), ("all", all)];
        catalog.fill(&key, &values.map(|(name, text)| (name, text.to_string().into())))
    }

    /// The node's main number, if it has one, to be drawn large.
    pub fn main_number(&self) -> Option<&str> {
        let mut values = self.lines.iter().filter(|line| line.hides_label).map(|line| line.value.as_str());
        values.find(|value| value.len() <= MAX_LARGE_DIGITS && parse_number(value).is_some())
    }

    /// The node's entries under the columns of its diagram. A decided value that equals the previous entry is left out.
    pub(crate) fn entry_labels(&self, columns: &[TableColumn]) -> Vec<EntryLabel> {
        let cells = self.table_row.iter().zip(columns);
        let mut labels: Vec<EntryLabel> = cells.map(|(cell, column)| EntryLabel::of(cell, column)).collect();
        labels.dedup_by(|label, previous| label.repeats(previous));
        labels
    }
}

/// The text for one protocol's role. The catalog falls back to `key` if it has none.
fn role_variant(key: &str, role: &str, catalog: &MessageCatalog) -> String {
    catalog.get(&format!("{key}-{role}")).into()
}
