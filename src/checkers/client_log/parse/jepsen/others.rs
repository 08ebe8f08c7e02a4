//! The fields of Jepsen's events that are not read. Each is an [`Assumption`], unless it is known to be harmless.

use super::pairing::{Event, NEMESIS};
use crate::checkers::client_log::parse::assumption::Assumption;
use crate::checkers::client_log::parse::edn::name;
use crate::checkers::client_log::parse::harmless::{Contents, has_harmless_name};
use std::collections::{BTreeMap, BTreeSet};

/// A field of an event, other than those of an [`Event`].
pub(super) struct OtherField<'a> {
    pub name: &'a str,
    pub raw_value: &'a str,
}

/// Invocations and replies are two tables, since an operation may have a field in only one, or the same ID in both.
#[derive(Default)]
pub(super) struct OtherFields<'a> {
    invocations: Table<'a>,
    replies: Table<'a>,
}

impl<'a> OtherFields<'a> {
    pub(super) fn add(&mut self, event: Event<'a>, fields: &[OtherField<'a>]) {
        match name(event.kind) {
            _ if name(event.process) == NEMESIS => {}
            "invoke" => self.invocations.add(event.process, fields),
            "ok" => self.replies.add(event.process, fields),
            // Whatever `:fail` and `:info` say about their error, their meaning is fixed.
            _ => {}
        }
    }

    pub(super) fn assumptions(&self) -> Vec<Assumption> {
        let names: BTreeSet<&str> = self.invocations.doubted().chain(self.replies.doubted()).collect();
        names.into_iter().map(|name| Assumption::IgnoredField(name.into())).collect()
    }
}

#[derive(Default)]
struct Table<'a> {
    event_count: usize,
    columns: BTreeMap<&'a str, TableColumn<'a>>,
}

struct TableColumn<'a> {
    /// How many events have a value in it.
    event_count: usize,
    contents: Contents<'a>,
}

impl<'a> Table<'a> {
    fn add(&mut self, process: &'a str, fields: &[OtherField<'a>]) {
        self.event_count += 1;
        for field in fields.iter().filter(|field| field.raw_value != "nil") {
            let new_column = || TableColumn { event_count: 0, contents: Contents::new(field.name) };
            let column = self.columns.entry(field.name).or_insert_with(new_column);
            column.event_count += 1;
            column.contents.add(process, field.raw_value);
        }
    }

    fn doubted(&self) -> impl Iterator<Item = &'a str> {
        let doubted = self.columns.iter().filter(|(name, column)| {
            let has_gaps = column.event_count < self.event_count;
            if has_gaps { !has_harmless_name(name) } else { !column.contents.is_harmless() }
        });
        doubted.map(|(name, _)| *name)
    }
}
