//! A log of JSON objects. All functions here take JSON that was [rewritten as EDN](edn::from_json).

use super::assumption::Assumption;
use super::call::Argument;
use super::columns::CellRole;
use super::edn::{self, Forms};
use super::error::ParseError;
use super::fields::{self, Field};
use super::harmless::has_harmless_name;
use super::history::ClientHistory;
use super::input::{Parsed, Problem};
use super::jepsen;
use super::layout::{self, Envelope, Layout};
use super::overrides::Overrides;
use crate::model::linearizability::operation::{InitialValue, is_nil};
use crate::util::text::join;
use std::collections::BTreeSet;

/// Deeper objects within a value are compared as they are written.
const MAX_DEPTH: usize = 32;
/// The fields beside an array of operations that only describe the test.
const LABELS: [&str; 9] =
    ["test", "name", "title", "description", "run", "seed", "clients", "nodes", "servers"];
/// The fields that are read from an event of Jepsen.
const JEPSEN_FIELDS: [&str; 6] = ["process", "client", "type", "f", "key", "value"];

impl Field<'_> {
    /// One of its members, under a name such as `input.key`.
    fn nest<'a>(&self, member: &Field<'a>) -> Field<'a> {
        Field { name: format!("{}.{}", self.name, member.name).into(), raw_value: member.raw_value }
    }

    fn may_be_envelope(&self, overrides: &Overrides) -> bool {
        !self.name.contains('.')
            && Envelope::named(&self.name).is_some()
            && overrides.role_of(&self.name).is_none()
    }
}

/// Reads a sequence or an array of objects, or an object that wraps such an array.
pub(super) fn read(text: &str, overrides: &Overrides) -> Result<ClientHistory, ParseError> {
    let Some(Wrapper { list, others }) = Wrapper::of(text, overrides) else {
        return read_list(text, text, overrides);
    };

    let mut history = read_list(text, list, overrides)?;
    for Field { name, raw_value } in others {
        let is_harmless = raw_value == "nil" || LABELS.contains(&&*name) || has_harmless_name(&name);
        if name == "initial"
            && let Some(values) = initial_values(raw_value, list, &history)
        {
            history.initial_values.override_with(values);
        } else if !is_harmless {
            history.notes.assumptions.push(Assumption::IgnoredField(name.into()));
        }
    }
    Ok(history)
}

/// Reads the value of all keys, or an object with one for each. `None` if it may mean something else. `list` is the text
/// of the operations.
fn initial_values(form: &str, list: &str, history: &ClientHistory) -> Option<Vec<InitialValue>> {
    // A word that no operation has, such as "empty", may describe the store.
    if form.strip_circumfix('"', '"').is_some_and(|word| !list.contains(word)) {
        return None;
    }
    if !form.starts_with(['{', '[']) {
        return Some(vec![InitialValue { key: None, value: value_text(form) }]);
    }

    // An object that names no key may instead be the value of all.
    let fields = read_fields(form).ok()?;
    let keys = history.keys();
    if !fields.is_empty() && !fields.iter().any(|field| keys.contains(&*field.name)) {
        return None;
    }
    let for_key =
        |field: Field<'_>| InitialValue { value: value_text(field.raw_value), key: Some(field.name.into()) };
    Some(fields.into_iter().map(for_key).collect())
}

/// Reads the objects in `list`, which is a part of `text`.
fn read_list<'a>(text: &'a str, list: &'a str, overrides: &Overrides) -> Result<ClientHistory, ParseError> {
    let locate = |problem| ParseError::new(text, problem);
    if first_layout(list, overrides).is_none_or(|layout| is_from_jepsen(&layout)) {
        let mut history = jepsen::read_edn(text, list).map_err(locate)?;
        note_ignored_fields(list, overrides, &mut history);
        return Ok(history);
    }

    let objects = edn::maps(list, "linearizable.not-an-object").map_err(locate)?;
    let stored = StoredObjects::of(&objects, overrides);
    fields::read(text, &objects, |object| flat_fields(object, &stored, overrides), to_cell, overrides)
}

/// A text that is one object around an array of operations, as in `{"run": 7, "history": […]}`.
struct Wrapper<'a> {
    list: &'a str,
    others: Vec<Field<'a>>,
}

impl<'a> Wrapper<'a> {
    fn of(text: &'a str, overrides: &Overrides) -> Option<Wrapper<'a>> {
        let mut fields = read_fields(text.trim()).ok()?;
        let only_array_with = |role: CellRole| {
            let has_role = |form: &str| {
                form.starts_with('[') && first_layout(form, overrides).is_some_and(|layout| layout.has(role))
            };
            let positions: Vec<usize> =
                (0..fields.len()).filter(|at| has_role(fields[*at].raw_value)).collect();
            if let [position] = positions[..] { Some(position) } else { None }
        };

        // Without clients, the array is still the place where they are missing.
        let position = only_array_with(CellRole::Client).or_else(|| only_array_with(CellRole::Start))?;
        Some(Wrapper { list: fields.remove(position).raw_value, others: fields })
    }
}

/// The outer fields of the first object in a list.
fn first_layout(list: &str, overrides: &Overrides) -> Option<Layout> {
    let first = Forms::new(list.trim_start().trim_start_matches('[')).next().ok()??;
    let names = read_fields(first).ok()?.into_iter().map(|field| field.name.into_owned());
    Some(Layout::of(names.collect(), overrides))
}

fn is_from_jepsen(layout: &Layout) -> bool {
    let has_field = |name: &str| layout.columns.iter().any(|(heading, _)| heading == name);

    // With `client` in place of `process`, any other field could be a time, which would take precedence over the order.
    let is_harmless = |(heading, role): &(String, Option<CellRole>)| {
        JEPSEN_FIELDS.contains(&heading.as_str()) || heading == "index" || *role == Some(CellRole::Ignored)
    };
    let has_only_events = has_field("client") && layout.columns.iter().all(is_harmless);
    (has_field("process") || has_only_events)
        && has_field("type")
        && has_field("f")
        && !layout.has(CellRole::Start)
        && !layout.counts_from_end()
}

/// Notes the fields of Jepsen's events that the user has given the role `ignore`, and that are indeed not read.
fn note_ignored_fields(list: &str, overrides: &Overrides, history: &mut ClientHistory) {
    if overrides.headings().next().is_none() {
        return;
    }

    let objects = edn::maps(list, "linearizable.not-an-object").unwrap_or_default();
    for Field { name, .. } in objects.into_iter().flat_map(read_fields).flatten() {
        let is_ignored =
            overrides.role_of(&name) == Some(CellRole::Ignored) && !JEPSEN_FIELDS.contains(&&*name);
        if is_ignored && history.notes.ignored_columns.insert(name.to_string()) {
            history
                .notes
                .assumptions
                .retain(|assumption| *assumption != Assumption::IgnoredField(name.to_string()));
            history.notes.columns.push((name.into(), Some(CellRole::Ignored)));
        }
    }
}

fn read_fields(object: &str) -> Parsed<'_, Vec<Field<'_>>> {
    let contents = edn::map_contents(object)
        .ok_or(Problem { message_key: "linearizable.not-an-object", source: object })?;
    let mut forms = Forms::new(contents);

    let mut fields = Vec::new();
    while let Some(name) = forms.next()? {
        let raw_value =
            forms.next()?.ok_or(Problem { message_key: "linearizable.no-value", source: name })?;
        // Python escapes every character that is not ASCII.
        let name = if name.contains('\\') {
            edn::value(name).unwrap_or_default().into()
        } else {
            edn::name(name).into()
        };
        fields.push(Field { name, raw_value });
    }
    Ok(fields)
}

/// The fields of an object, or the elements of an array under their indexes.
fn read_members(form: &str) -> Parsed<'_, Vec<Field<'_>>> {
    let Some(elements) = edn::elements(form) else { return read_fields(form) };
    Ok(elements
        .enumerate()
        .map(|(index, form)| Field { name: index.to_string().into(), raw_value: form })
        .collect())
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
    let json = |member: &Field<'_>| sorted_json(member.raw_value, depth + 1);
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
        let Ok(members) = read_fields(field.raw_value) else { return };
        let has_role = |member| layout::role(&field.nest(member).name, overrides).is_some();

        if field.may_be_envelope(overrides) && (members.is_empty() || members.iter().any(has_role)) {
            for member in &members {
                self.add(&field.nest(member), overrides);
            }
        } else if matches!(
            layout::role(&field.name, overrides),
            Some(CellRole::Value | CellRole::WrittenValue)
        ) {
            self.values.extend(value_text(field.raw_value));
            self.member_names.extend(members.iter().map(|member| member.name.to_string()));
        }
    }

    fn contains(&self, field: &Field<'_>) -> bool {
        value_text(field.raw_value).is_some_and(|value| self.values.contains(&value))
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
        let members = read_fields(field.raw_value).unwrap_or_default();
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
        if !field.raw_value.starts_with(['{', '[']) || !is_opened(&field, stored, overrides) {
            fields.push(field);
            continue;
        }
        pending.extend(read_members(field.raw_value)?.iter().rev().map(|member| field.nest(member)));
    }
    Ok(fields)
}

fn is_opened(field: &Field<'_>, stored: &StoredObjects, overrides: &Overrides) -> bool {
    let is_envelope = field.raw_value.starts_with('{')
        && field.may_be_envelope(overrides)
        && !stored.is_value(field, overrides);
    let mut paths = overrides.headings().filter_map(|heading| heading.strip_prefix(&*field.name));
    is_envelope || paths.any(|rest| rest.starts_with('.'))
}

/// A JSON value as it would be typed into a cell. `null` is an empty cell, except that it can be written.
fn to_cell(form: &str, column: Option<CellRole>) -> Argument<'_> {
    let can_be_written = matches!(column, Some(CellRole::Value | CellRole::WrittenValue));
    let Some(text) = value_text(form) else {
        return Argument { source: &form[..0], text: if can_be_written { "nil" } else { "" }.into() };
    };
    let source = edn::string_contents(form).unwrap_or(form);
    if !column.is_some_and(CellRole::is_argument) {
        return Argument { source: source.trim(), text: text.trim().to_string().into() };
    }

    // Keys and values in JSON are exact, so they need quotes wherever a typed cell could mean something else.
    let is_plain = !is_nil(&text) && text.chars().all(|ch| ch.is_ascii_alphanumeric());
    let needs_quotes = if text.is_empty() { can_be_written } else { !is_plain };
    if !needs_quotes {
        return Argument { source, text: text.into() };
    }
    let escaped = text.replace('\\', "\\\\").replace('"', "\\\"");
    Argument { source, text: format!("\"{escaped}\"").into() }
}
