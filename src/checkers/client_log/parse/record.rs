//! What every format of a log is reduced to: a [`Row`] of cells. A [`Record`] finds the cells of a row by their roles.

use super::call::Argument;
use super::columns::CellRole;
use super::input::{Parsed, Problem};
use super::layout::Layout;
use super::outcome::NOTHING;
use super::overrides::Overrides;
use super::words::{is_one_of, text_of};
use std::ops::Range;

/// A cell of the input `'a`, under a heading of the layout `'l`.
pub(super) struct Cell<'a, 'l> {
    /// Its index in the layout.
    pub position: usize,
    pub heading: &'l str,
    pub role: Option<CellRole>,
    pub content: Argument<'a>,
}

impl<'a, 'l> Cell<'a, 'l> {
    /// A cell beyond the last heading continues the arguments.
    pub(super) fn new(layout: &'l Layout, position: usize, content: Argument<'a>) -> Cell<'a, 'l> {
        match layout.columns.get(position) {
            Some((heading, column)) => Cell { position, heading, role: *column, content },
            None => Cell { position, heading: "", role: Some(CellRole::PositionalArgument), content },
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.content.text.is_empty()
    }

    /// Whether it holds at most what programs write into a field that they do not use.
    pub(super) fn is_blank(&self) -> bool {
        self.content.text == "\"\"" || is_one_of(&self.content.text, &NOTHING)
    }

    pub(super) fn text(&self) -> String {
        text_of(&self.content.text)
    }
}

/// A row of a table, a JSON object, or a line of `name=value` pairs.
pub(super) struct Row<'a, 'l> {
    pub cells: Vec<Cell<'a, 'l>>,
    /// Whether the arguments do not line up with headings, so that only their order tells them apart.
    pub is_positional: bool,
    pub source: &'a str,
    pub line: usize,
}

/// The cells that describe one operation.
pub(super) struct Record<'a, 'l> {
    pub layout: &'l Layout,
    pub overrides: &'l Overrides,
    /// Sorted by role, which puts the arguments in their order, with the results last.
    pub cells: Vec<Cell<'a, 'l>>,
    /// Where the cells of each role are.
    ranges: [Range<usize>; CellRole::COUNT],
    pub is_positional: bool,
    /// An empty slice at the end of the record, where a missing cell is reported.
    pub end_of_source: &'a str,
}

impl<'a, 'l> Record<'a, 'l> {
    pub(super) fn new(layout: &'l Layout, overrides: &'l Overrides, row: Row<'a, 'l>) -> Record<'a, 'l> {
        let Row { mut cells, is_positional, source, .. } = row;
        cells.sort_by_key(|cell| cell.role);

        let mut ranges = [const { 0..0 }; CellRole::COUNT];
        for (index, cell) in cells.iter().enumerate() {
            let Some(column) = cell.role else { continue };
            let range = &mut ranges[column as usize];
            if range.end == 0 {
                range.start = index;
            }
            range.end = index + 1;
        }
        Record { layout, overrides, cells, ranges, is_positional, end_of_source: &source[source.len()..] }
    }

    pub(super) fn all(&self, column: CellRole) -> &[Cell<'a, 'l>] {
        let Range { start, end } = self.ranges[column as usize];
        &self.cells[start..end]
    }

    pub(super) fn first(&self, column: CellRole) -> Option<&Cell<'a, 'l>> {
        self.all(column).first()
    }

    /// The cells of a role that are not blank.
    pub(super) fn filled(&self, column: CellRole) -> impl Iterator<Item = &Cell<'a, 'l>> {
        self.all(column).iter().filter(|cell| !cell.is_blank())
    }

    pub(super) fn require(&self, column: CellRole) -> Parsed<'a, &Argument<'a>> {
        self.first(column)
            .map(|cell| &cell.content)
            .ok_or(Problem { message_key: "linearizable.incomplete", source: self.end_of_source })
    }
}
