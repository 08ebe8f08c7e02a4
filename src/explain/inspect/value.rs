//! Writes the values of fields and variables in words. Of a long list, only the last items are written.

use super::Variable;
use crate::i18n::MessageCatalog;
use crate::model::labels::NO_OP;
use crate::model::{Datum, Entries, Entry};
use crate::util::text::{escape_controls, join};

/// Writes values in one language and at one length.
#[derive(Clone, Copy)]
pub(crate) struct ValueWriter<'a> {
    pub catalog: &'a MessageCatalog,
    /// How many items of a list are written.
    pub max_items: usize,
}

impl<'a> ValueWriter<'a> {
    /// The number of items where room is not short.
    pub const DEFAULT_MAX_ITEMS: usize = 16;

    pub fn with_default_limit(catalog: &'a MessageCatalog) -> ValueWriter<'a> {
        ValueWriter { catalog, max_items: Self::DEFAULT_MAX_ITEMS }
    }

    /// A label, a colon and a text.
    pub fn labeled(self, label: String, text: String) -> String {
        self.catalog.fill("inspect.labeled", &[("label", label.into()), ("text", text.into())])
    }

    /// A variable with its name.
    pub fn variable(self, variable: &Variable) -> String {
        self.labeled(self.catalog.format(&variable.label), self.value(&variable.value))
    }

    pub fn value(self, value: &Datum) -> String {
        match value {
            Datum::Nothing => self.none(),
            Datum::Nodes(nodes) if nodes.is_empty() => self.none(),
            Datum::PerNode(numbers) if numbers.iter().next().is_none() => self.none(),
            Datum::PerNode(numbers) => join(
                numbers.iter().map(|(node, number)| format!("{}:{number}", self.catalog.names().of(node))),
                " ",
            ),
            Datum::Keyword(key) => self.catalog.get(key).into(),
            Datum::Entries(entries) => self.entries(entries),
            Datum::Commands(log) => self.entries(&log.slice(0, log.last_index())),
            Datum::List(items) => self.list(items, |item| self.value(item)),
            Datum::Slots(slots) => {
                self.list(slots, |(slot, contents)| format!("{slot}: {}", self.slot(contents)))
            }
            Datum::Store(store) => {
                let pairs: Vec<_> = store.iter().collect();
                self.list(&pairs, |(key, value)| format!("{}={value}", escape_controls(key)))
            }
            Datum::Record(parts) => match &parts[..] {
                [("ballot", ballot), ("value", value)] => format!("{} ({ballot})", self.slot(value)),
                [("index", _), ("term", _)] => self.catalog.fill("inspect.snapshot-end", parts),
                _ => self.catalog.names().text(value),
            },
            _ => self.catalog.names().text(value),
        }
    }

    fn none(self) -> String {
        self.catalog.get("inspect.none").into()
    }

    /// A slot without a command holds a no-op.
    fn slot(self, contents: &Datum) -> String {
        if *contents == Datum::Nothing { NO_OP.into() } else { self.value(contents) }
    }

    /// Log entries. Those of one term share its number: `x=1, x=2 (term 1), x=3 (term 2)`.
    fn entries(self, entries: &Entries) -> String {
        let omitted = entries.len().saturating_sub(self.max_items as u64);
        let written = entries.starting_after(entries.prev_index() + omitted).to_vec();
        let written: Vec<Entry> = written.into_iter().map(|(_, entry)| entry).collect();

        let mut groups = Vec::new();
        for group in written.chunk_by(|entry, next| entry.term == next.term) {
            let commands = join(group.iter().map(|entry| self.command(entry)), ", ");
            groups.push(match group[0].term {
                // The protocol has no terms.
                0 => commands,
                term => {
                    self.catalog.fill("inspect.of-term", &[("text", commands.into()), ("term", term.into())])
                }
            });
        }
        self.after_omitted(omitted as usize, &groups)
    }

    fn command(self, entry: &Entry) -> String {
        match &entry.command {
            Some(command) => escape_controls(&self.catalog.names().text(command)).into(),
            None => NO_OP.into(),
        }
    }

    fn list<T>(self, items: &[T], write: impl Fn(&T) -> String) -> String {
        let omitted = items.len().saturating_sub(self.max_items);
        let written: Vec<String> = items[omitted..].iter().map(write).collect();
        self.after_omitted(omitted, &written)
    }

    /// The last items of a list, after the number of those that are left out.
    fn after_omitted(self, omitted: usize, written: &[String]) -> String {
        let text = written.join(", ");
        if written.is_empty() {
            self.catalog.get("inspect.empty").into()
        } else if omitted == 0 {
            text
        } else {
            self.catalog.fill("inspect.after-omitted", &[("count", omitted.into()), ("text", text.into())])
        }
    }
}
