//! A history with one JSON object for each operation. The fields are read like the cells of a table, as a [`Record`].
//!
//! Encoders leave out empty fields, so no single object shows what the names mean. A first pass therefore collects the
//! names of the whole file. All functions here take JSON that was [rewritten as EDN](edn::from_json).

use super::call::Argument;
use super::columns::Column;
use super::edn::{self, Forms};
use super::entry::Entries;
use super::layout::{self, Envelope, Layout};
use super::overrides::Overrides;
use super::record::{Cell, Record};
use super::{LineCounter, Parsed, Problem, missing_columns};
use crate::linearizability::operation::{History, is_nil};
use crate::model::text::join;
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

/// Every object gets a cell for each name in the file, so their number must be bounded.
const MAX_NAMES: usize = 1_000;
/// A longer array, or a field with more dots in its name, is opened only if the user names one of its parts.
const MAX_OPENED: usize = 4;
/// Deeper objects within a value are compared as they are written.
const MAX_DEPTH: usize = 32;

/// A field's name, and its value as a form.
struct Field<'a> {
    name: Cow<'a, str>,
    form: &'a str,
}

impl Field<'_> {
    /// One of its members, under a name such as `input.key`.
    fn nest<'a>(&self, member: &Field<'a>) -> Field<'a> {
        Field { name: format!("{}.{}", self.name, member.name).into(), form: member.form }
    }

    fn may_be_envelope(&self, overrides: &Overrides) -> bool {
        !self.name.contains('.')
            && Envelope::named(&self.name).is_some()
            && overrides.column(&self.name).is_none()
    }
}

/// Whether the first object is one of Jepsen's events, which has no times of its own. A malformed one also counts.
pub(super) fn begins_with_event(text: &str, overrides: &Overrides) -> bool {
    let mut objects = Forms::new(text.trim_start().trim_start_matches('['));
    let Ok(Some(first)) = objects.next() else { return true };
    let Ok(fields) = read_fields(first) else { return true };

    let layout = Layout::of(fields.iter().map(|field| field.name.to_string()).collect(), overrides);
    !layout.has(Column::Start) && fields.iter().any(|field| field.name == "process")
}

/// Reads a sequence or an array of objects.
pub(super) fn read<'a>(text: &'a str, overrides: &Overrides) -> Parsed<'a, History> {
    let objects = split_objects(text)?;
    let stored = StoredObjects::of(&objects, overrides);
    let layout = layout_of(&objects, &stored, overrides)?;
    let positions: BTreeMap<&str, usize> =
        layout.columns.iter().map(|(name, _)| name.as_str()).zip(0..).collect();
    check_layout(&layout, objects.first().unwrap_or(&text))?;

    let mut entries = Entries::default();
    let mut lines = LineCounter::new(text);
    for object in objects {
        let closing_brace = object.len() - 1;
        let end = &object[closing_brace..closing_brace];

        let mut cells = empty_cells(&layout, end);
        for Field { name, form } in flat_fields(object, &stored, overrides)? {
            let cell = &mut cells[positions[&*name]];
            cell.content = to_cell(form, cell.column);
        }
        let record = Record::new(&layout, overrides, cells, false, end);
        entries.add(record.into_entry()?, object, lines.advance_to(object))?;
    }
    entries.finish(text, &layout)
}

/// The columns of a text, if it consists of objects.
pub(super) fn layout(text: &str, overrides: &Overrides) -> Option<Layout> {
    let objects = split_objects(text).ok()?;
    layout_of(&objects, &StoredObjects::of(&objects, overrides), overrides).ok()
}

fn layout_of<'a>(objects: &[&'a str], stored: &StoredObjects, overrides: &Overrides) -> Parsed<'a, Layout> {
    let mut names = Vec::new();
    let mut seen = BTreeSet::new();
    for &object in objects {
        for Field { name, .. } in flat_fields(object, stored, overrides)? {
            if !seen.contains(&name) {
                names.push(name.to_string());
                seen.insert(name);
            }
        }
        if names.len() > MAX_NAMES {
            return Err(Problem { key: "linearizable.too-many-fields", at: object });
        }
    }
    Ok(Layout::of(names, overrides))
}

fn split_objects(text: &str) -> Parsed<'_, Vec<&str>> {
    let trimmed = text.trim();
    let sequence = match trimmed.strip_prefix('[') {
        Some(rest) => rest.strip_suffix(']').ok_or(Problem { key: "linearizable.unclosed", at: trimmed })?,
        None => trimmed,
    };

    let mut forms = Forms::new(sequence);
    let mut objects = Vec::new();
    while let Some(form) = forms.next()? {
        if !form.starts_with('{') {
            return Err(Problem { key: "linearizable.not-an-object", at: form });
        }
        objects.push(form);
    }
    Ok(objects)
}

/// The end may be missing because no operation got a reply, but only if no other field could be the end.
fn check_layout<'a>(layout: &Layout, first_object: &'a str) -> Parsed<'a, ()> {
    match layout.missing()[..] {
        [] => Ok(()),
        [Column::End] if layout.roles().count() == layout.columns.len() && !has_replies(layout) => Ok(()),
        _ => Err(missing_columns(layout, first_object)),
    }
}

fn has_replies(layout: &Layout) -> bool {
    layout.has(Column::Result) || layout.has(Column::Read)
}

/// An empty cell for each name, in their order, and for what every object has left out.
fn empty_cells<'a, 'l>(layout: &'l Layout, end: &'a str) -> Vec<Cell<'a, 'l>> {
    let empty_cell = |position| Cell::new(layout, position, end.into());
    let mut cells: Vec<_> = (0..layout.columns.len()).map(empty_cell).collect();

    for column in [Column::End, Column::Result].into_iter().filter(|column| !layout.has(*column)) {
        let mut omitted = empty_cell(cells.len());
        omitted.column = Some(column);
        cells.push(omitted);
    }
    cells
}

fn read_fields(object: &str) -> Parsed<'_, Vec<Field<'_>>> {
    let contents =
        edn::map_contents(object).ok_or(Problem { key: "linearizable.not-an-object", at: object })?;
    let mut forms = Forms::new(contents);

    let mut fields = Vec::new();
    while let Some(name) = forms.next()? {
        let form = forms.next()?.ok_or(Problem { key: "linearizable.no-value", at: name })?;
        // Python escapes every character that is not ASCII.
        let name = if name.contains('\\') {
            edn::value(name).unwrap_or_default().into()
        } else {
            edn::name(name).into()
        };
        fields.push(Field { name, form });
    }
    Ok(fields)
}

/// The fields of an object, or the elements of an array under their indexes.
fn read_members(form: &str) -> Parsed<'_, Vec<Field<'_>>> {
    let Some(elements) = edn::elements(form) else { return read_fields(form) };
    Ok(elements.enumerate().map(|(index, form)| Field { name: index.to_string().into(), form }).collect())
}

/// A value as the text that is compared, or `None` for `null`.
fn value_text(form: &str) -> Option<String> {
    let has_object = form.starts_with(['{', '[']) && form.contains('{');
    if has_object { Some(sorted_json(form, 0)) } else { edn::value(form) }
}

/// A form as JSON, with the fields of each object sorted by name.
fn sorted_json(form: &str, depth: usize) -> String {
    let mut members = match read_members(form) {
        Ok(members) if depth < MAX_DEPTH => members,
        _ if form == "nil" => return "null".into(),
        _ => return form.into(),
    };
    let json = |member: &Field<'_>| sorted_json(member.form, depth + 1);
    if form.starts_with('[') {
        return format!("[{}]", join(members.iter().map(json), ","));
    }

    members.sort_by(|left, right| left.name.cmp(&right.name));
    let fields = members.iter().map(|member| format!("{:?}:{}", member.name, json(member)));
    format!("{{{}}}", join(fields, ","))
}

/// The values that are themselves objects. They show whether an object in a reply is a value or an [`Envelope`].
#[derive(Default)]
struct StoredObjects {
    values: BTreeSet<String>,
    member_names: BTreeSet<String>,
}

impl StoredObjects {
    fn of(objects: &[&str], overrides: &Overrides) -> StoredObjects {
        let mut stored = StoredObjects::default();
        for object in objects.iter().filter(|object| object[1..].contains('{')) {
            for field in read_fields(object).into_iter().flatten() {
                stored.add(&field, overrides);
            }
        }
        stored
    }

    fn add(&mut self, field: &Field<'_>, overrides: &Overrides) {
        let Ok(members) = read_fields(field.form) else { return };
        let has_role = |member| layout::role(&field.nest(member).name, overrides).is_some();

        if field.may_be_envelope(overrides) && (members.is_empty() || members.iter().any(has_role)) {
            for member in &members {
                self.add(&field.nest(member), overrides);
            }
        } else if matches!(layout::role(&field.name, overrides), Some(Column::Value | Column::New)) {
            self.values.extend(value_text(field.form));
            self.member_names.extend(members.iter().map(|member| member.name.to_string()));
        }
    }

    fn contains(&self, field: &Field<'_>) -> bool {
        value_text(field.form).is_some_and(|value| self.values.contains(&value))
    }

    /// An object that was never stored is a wrong value, unless it wraps a value or has a field that only envelopes have.
    fn is_value(&self, field: &Field<'_>, overrides: &Overrides) -> bool {
        if self.values.is_empty() {
            return false;
        }

        let shows_envelope = |member: &Field<'_>| {
            let has_role = layout::role(&field.nest(member).name, overrides).is_some();
            self.contains(member) || (has_role && !self.member_names.contains(&*member.name))
        };
        let members = read_fields(field.form).unwrap_or_default();
        self.contains(field) || !(members.is_empty() || members.iter().any(shows_envelope))
    }
}

/// The fields of an object, with those of each [`Envelope`] in its place. The user may name a field of any object.
fn flat_fields<'a>(
    object: &'a str,
    stored: &StoredObjects,
    overrides: &Overrides,
) -> Parsed<'a, Vec<Field<'a>>> {
    let mut pending = read_fields(object)?;
    if !object[1..].contains('{') && !object.contains('[') {
        return Ok(pending);
    }
    pending.reverse();

    let mut fields = Vec::new();
    while let Some(field) = pending.pop() {
        if !field.form.starts_with(['{', '[']) || !is_opened(&field, stored, overrides) {
            fields.push(field);
            continue;
        }
        pending.extend(read_members(field.form)?.iter().rev().map(|member| field.nest(member)));
    }
    Ok(fields)
}

fn is_opened(field: &Field<'_>, stored: &StoredObjects, overrides: &Overrides) -> bool {
    let is_envelope =
        field.form.starts_with('{') && field.may_be_envelope(overrides) && !stored.is_value(field, overrides);
    let mut paths = overrides.columns.iter().filter_map(|given| given.heading.strip_prefix(&*field.name));
    is_envelope || paths.any(|rest| rest.starts_with('.')) || may_wrap_values(field, stored, overrides)
}

/// Whether a part of a request or a reply has no role itself, so that its members may have one.
fn may_wrap_values(field: &Field<'_>, stored: &StoredObjects, overrides: &Overrides) -> bool {
    let outer_name = field.name.split('.').next().unwrap_or_default();
    let length = edn::elements(field.form).map_or(0, Iterator::count);
    let is_small = length <= MAX_OPENED && field.name.matches('.').count() <= MAX_OPENED;

    is_small
        && Envelope::named(outer_name).is_some()
        && layout::role(&field.name, overrides).is_none()
        && !stored.contains(field)
}

/// A JSON value as it would be typed into a cell. `null` is an empty cell, except that it can be written.
fn to_cell(form: &str, column: Option<Column>) -> Argument<'_> {
    let can_be_written = matches!(column, Some(Column::Value | Column::New));
    let Some(text) = value_text(form) else {
        return Argument { at: &form[..0], word: if can_be_written { "nil" } else { "" }.into() };
    };
    let at = edn::string_contents(form).unwrap_or(form);

    // Keys and values in JSON are exact, so they need quotes wherever a typed cell could mean something else.
    let is_plain = !is_nil(&text) && text.chars().all(|ch| ch.is_ascii_alphanumeric());
    let needs_quotes =
        if text.is_empty() { can_be_written } else { !is_plain && column.is_some_and(Column::is_argument) };
    if !needs_quotes {
        return Argument { at, word: text.into() };
    }
    let escaped = text.replace('\\', "\\\\").replace('"', "\\\"");
    Argument { at, word: format!("\"{escaped}\"").into() }
}
