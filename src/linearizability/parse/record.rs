//! The one step from named fields to a typed operation, for a row of a table and for a JSON object.
//!
//! The kind of the operation comes first, because it decides what the other cells mean. Then [`statuses`] says how the
//! operation ended, and [`arguments`] takes its key and its values by name. Everything that was interpreted on the way
//! is kept as [`Evidence`].

use super::call::{self, Argument, Kind};
use super::columns::Column;
use super::entry::Entry;
use super::evidence::{Evidence, UnreadCell};
use super::layout::Layout;
use super::outcome::NOTHING;
use super::overrides::Overrides;
use super::times::{Span, read_span, read_span_of_duration};
use super::words::{is_one_of, text_of};
use super::{Parsed, Problem};
use crate::model::text::join;
use std::ops::Range;

mod arguments;
mod statuses;

/// The error for a record that lacks a required cell.
const INCOMPLETE: &str = "linearizable.incomplete";

/// A cell of the input `'a`, under a heading of the layout `'l`.
pub(super) struct Cell<'a, 'l> {
    /// Its index in the layout.
    position: usize,
    heading: &'l str,
    pub column: Option<Column>,
    pub content: Argument<'a>,
}

impl<'a, 'l> Cell<'a, 'l> {
    /// A cell beyond the last heading continues the arguments.
    pub(super) fn new(layout: &'l Layout, position: usize, content: Argument<'a>) -> Cell<'a, 'l> {
        match layout.columns.get(position) {
            Some((heading, column)) => Cell { position, heading, column: *column, content },
            None => Cell { position, heading: "", column: Some(Column::Unnamed), content },
        }
    }

    fn is_empty(&self) -> bool {
        self.content.word.is_empty()
    }

    /// Whether it holds at most what programs write into a field that they do not use.
    fn is_blank(&self) -> bool {
        self.content.word == "\"\"" || is_one_of(&self.content.word, &NOTHING)
    }

    fn text(&self) -> String {
        text_of(&self.content.word)
    }
}

/// The cells that describe one operation.
pub(super) struct Record<'a, 'l> {
    layout: &'l Layout,
    overrides: &'l Overrides,
    /// Sorted by role, which puts the arguments in their order, with the results last.
    cells: Vec<Cell<'a, 'l>>,
    /// Where the cells of each role are.
    ranges: [Range<usize>; Column::COUNT],
    /// Whether the arguments do not line up with headings, so that only their order tells them apart.
    is_positional: bool,
    /// An empty slice at the end of the record, where a missing cell is reported.
    end: &'a str,
}

impl<'a, 'l> Record<'a, 'l> {
    pub(super) fn new(
        layout: &'l Layout,
        overrides: &'l Overrides,
        mut cells: Vec<Cell<'a, 'l>>,
        is_positional: bool,
        end: &'a str,
    ) -> Record<'a, 'l> {
        cells.sort_by_key(|cell| cell.column);

        let mut ranges = [const { 0..0 }; Column::COUNT];
        for (index, cell) in cells.iter().enumerate() {
            let Some(column) = cell.column else { continue };
            let range = &mut ranges[column as usize];
            if range.end == 0 {
                range.start = index;
            }
            range.end = index + 1;
        }
        Record { layout, overrides, cells, ranges, is_positional, end }
    }

    /// Reads the operation.
    pub(super) fn into_entry(self) -> Parsed<'a, Entry> {
        let client = self.require(Column::Client)?;
        let operation = self.require(Column::Operation)?.at.trim_start_matches(':');
        let span = self.span()?;
        if client.word.is_empty() {
            return Err(Problem { key: INCOMPLETE, at: client.at });
        }

        let bare_name = Kind::named(operation);
        let kind = bare_name.map_or_else(|| call::kind_of(operation), Ok)?;
        let mut evidence =
            Evidence { statuses: self.statuses(kind)?, unread: self.unread(), ..Evidence::default() };
        let mut call = if self.is_positional || bare_name.is_none() {
            self.call_by_position(kind, operation, &span, &mut evidence)?
        } else {
            self.call_by_name(kind, &span, &mut evidence)?
        };
        if let parts @ [_, _, ..] = self.all(Column::Key) {
            // The escapes keep `a/b` and `c` apart from `a` and `b/c`.
            call.key =
                join(parts.iter().map(|part| part.text().replace('%', "%25").replace('/', "%2F")), "/");
        }
        Ok(Entry::new(&text_of(&client.word), span, call, evidence))
    }

    fn span(&self) -> Parsed<'a, Span> {
        let start = self.require(Column::Start)?.at;
        match self.first(Column::Duration) {
            Some(duration) => read_span_of_duration(start, duration.content.at),
            None => match self.require(Column::End)?.at {
                // No start is negative, so this can only stand for no reply.
                "-1" => read_span(start, ""),
                end => read_span(start, end),
            },
        }
    }

    /// The cells without a role that are not empty.
    fn unread(&self) -> Vec<UnreadCell> {
        let mut unread = Vec::new();
        for cell in self.cells.iter().take_while(|cell| cell.column <= Some(Column::Ignored)) {
            if !cell.is_empty() {
                let is_unexplained = cell.column.is_none() && !cell.is_blank();
                unread
                    .push(UnreadCell { position: cell.position, word: is_unexplained.then(|| cell.text()) });
            }
        }
        unread
    }

    fn all(&self, column: Column) -> &[Cell<'a, 'l>] {
        let Range { start, end } = self.ranges[column as usize];
        &self.cells[start..end]
    }

    fn first(&self, column: Column) -> Option<&Cell<'a, 'l>> {
        self.all(column).first()
    }

    /// The cells of a role that are not blank.
    fn filled(&self, column: Column) -> impl Iterator<Item = &Cell<'a, 'l>> {
        self.all(column).iter().filter(|cell| !cell.is_blank())
    }

    fn require(&self, column: Column) -> Parsed<'a, &Argument<'a>> {
        self.first(column).map(|cell| &cell.content).ok_or(Problem { key: INCOMPLETE, at: self.end })
    }
}
