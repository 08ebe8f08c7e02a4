//! Makes rows of records that name their own fields, such as JSON objects.
//!
//! Encoders leave out empty fields, so no single record shows what the names mean. A first pass therefore collects the
//! names of the whole file.

use super::call::Argument;
use super::columns::CellRole;
use super::error::ParseError;
use super::history::ClientHistory;
use super::input::{LineCounter, Parsed, Problem};
use super::interpret::Interpreter;
use super::layout::{self, Layout};
use super::overrides::Overrides;
use super::record::{Cell, Row};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

/// Every record gets a cell for each name in the file, so their number must be bounded.
pub(super) const MAX_NAMES: usize = 1_000;

/// A field's name, and the source text of its value.
pub(super) struct Field<'a> {
    pub name: Cow<'a, str>,
    pub raw_value: &'a str,
}

/// Reads the `records` of a text, given how their format `split`s one and turns a value into a cell.
pub(super) fn read<'a>(
    text: &'a str,
    records: &[&'a str],
    split: impl Fn(&'a str) -> Parsed<'a, Vec<Field<'a>>>,
    to_cell: fn(&'a str, Option<CellRole>) -> Argument<'a>,
    overrides: &Overrides,
) -> Result<ClientHistory, ParseError> {
    let mut names = Names::default();
    for &record in records {
        let added = split(record).and_then(|fields| names.add(fields));
        added.map_err(|problem| ParseError::new(text, problem))?;
    }
    let mut layout = Layout::of(names.in_order.clone(), overrides);
    let aliases = names.merge_aliases(&mut layout, overrides);
    if !is_complete(&layout) {
        return Err(ParseError::missing_columns(text, records.first().unwrap_or(&text), &layout));
    }

    let locate = |problem| ParseError::in_log(text, problem, &layout);
    let mut interpreter = Interpreter::new(&layout, overrides);
    let mut lines = LineCounter::new(text);
    for &source in records {
        let mut cells = empty_cells(&layout, &source[source.len()..]);
        for Field { name, raw_value } in split(source).map_err(locate)? {
            let cell = &mut cells[names.positions[&name]];
            cell.content = to_cell(raw_value, cell.role);
        }
        for alias in aliases.iter().rev() {
            cells.remove(*alias);
        }
        let line = lines.advance_to(source);
        interpreter.add(Row { cells, is_positional: false, source, line }).map_err(locate)?;
    }
    interpreter.finish(text).map_err(locate)
}

#[derive(Default)]
struct Names<'a> {
    in_order: Vec<String>,
    positions: BTreeMap<Cow<'a, str>, usize>,
    /// The positions that occur together in a record.
    combinations: BTreeSet<Vec<usize>>,
}

impl<'a> Names<'a> {
    fn add(&mut self, fields: Vec<Field<'a>>) -> Parsed<'a, ()> {
        let mut combination = Vec::with_capacity(fields.len());
        for Field { name, raw_value } in fields {
            combination.push(*self.positions.entry(name).or_insert_with_key(|name| {
                self.in_order.push(name.to_string());
                self.in_order.len() - 1
            }));
            if self.in_order.len() > MAX_NAMES {
                return Err(Problem { message_key: "linearizable.too-many-fields", source: raw_value });
            }
        }
        self.combinations.insert(combination);
        Ok(())
    }

    /// Two names for one role share a cell if no record has both. Returns the positions that this leaves unused.
    fn merge_aliases(&mut self, layout: &mut Layout, overrides: &Overrides) -> Vec<usize> {
        let mut aliases = Vec::new();
        for (position, name) in self.in_order.iter().enumerate() {
            let Some(role) = layout::role(name, overrides) else { continue };
            let has_role = |other: &usize| layout.columns[*other].1 == Some(role);
            let mut neighbors = self.combinations.iter().filter(|it| it.contains(&position)).flatten();
            if layout.columns[position].1.is_none()
                && !neighbors.any(has_role)
                && let Some(holder) = layout.heading_of(role)
            {
                self.positions.insert(name.clone().into(), self.positions[holder]);
                layout.assign(position, role);
                aliases.push(position);
            }
        }
        aliases
    }
}

/// The end may be missing because no operation got a reply, but only if no other field could be the end.
fn is_complete(layout: &Layout) -> bool {
    let has_replies = layout.has(CellRole::Result) || layout.has(CellRole::ReadValue);
    let may_lack_end = layout.roles().count() == layout.columns.len() && !has_replies;
    layout.missing().iter().all(|role| *role == CellRole::End && may_lack_end)
}

/// An empty cell for each name, in their order, and for what every record has left out.
fn empty_cells<'a, 'l>(layout: &'l Layout, end: &'a str) -> Vec<Cell<'a, 'l>> {
    let empty_cell = |position| Cell::new(layout, position, end.into());
    let mut cells: Vec<_> = (0..layout.columns.len()).map(empty_cell).collect();
    for column in [CellRole::End, CellRole::Result].into_iter().filter(|column| !layout.has(*column)) {
        cells.push(Cell { role: Some(column), ..empty_cell(cells.len()) });
    }
    cells
}
