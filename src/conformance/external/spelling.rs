//! Rewrites a Raft server's response into the standard form. JSON libraries omit zero values, change the case of
//! names, and write numbers as floats or strings; none of that is a mistake in Raft.

use crate::conformance::parse::spellings::{self, is_same_name};
use crate::util::text::nearest;
use serde_json::{Map, Value, json};

/// The kind of value that a field has.
#[derive(Clone, Copy, PartialEq)]
enum Kind {
    Number,
    Flag,
    Entries,
    /// A number for each node, by name or by position.
    PerNode,
    Other,
}

/// The fields that say what a message is and where it goes.
const ADDRESS_FIELDS: [&str; 3] = ["type", "to", "from"];

/// The standard names of the fields of an object, each with its kind.
type Schema = &'static [(&'static str, Kind)];

const STATE: Schema = &[
    ("role", Kind::Other),
    ("current_term", Kind::Number),
    ("voted_for", Kind::Other),
    ("log", Kind::Entries),
    ("log_from", Kind::Number),
    ("commit_index", Kind::Number),
    ("votes_granted", Kind::Other),
    ("next_index", Kind::PerNode),
    ("match_index", Kind::PerNode),
];
const ENTRY: Schema = &[("term", Kind::Number), ("index", Kind::Number), ("command", Kind::Other)];
const REQUEST_VOTE: Schema =
    &[("term", Kind::Number), ("last_log_index", Kind::Number), ("last_log_term", Kind::Number)];
const VOTE_RESPONSE: Schema = &[("term", Kind::Number), ("vote_granted", Kind::Flag)];
const APPEND_ENTRIES: Schema = &[
    ("term", Kind::Number),
    ("prev_log_index", Kind::Number),
    ("prev_log_term", Kind::Number),
    ("entries", Kind::Entries),
    ("leader_commit", Kind::Number),
];
const APPEND_RESPONSE: Schema =
    &[("term", Kind::Number), ("success", Kind::Flag), ("match_index", Kind::Number)];

/// Rewrites a response. Values that cannot be understood are left as they are, so that the parser reports them.
pub(super) fn standardize(request: &Value, response: &mut Value) {
    for name in ["state", "disk"] {
        if let Some(Value::Object(state)) = response.get_mut(name) {
            standardize_state(request, state);
        }
    }

    let sent = response.get_mut("sent").and_then(Value::as_array_mut);
    for message in sent.into_iter().flatten().filter_map(Value::as_object_mut) {
        let fields = match message.get("type").and_then(Value::as_str) {
            Some("request_vote") => REQUEST_VOTE,
            Some("request_vote_response") => VOTE_RESPONSE,
            Some("append_entries") => APPEND_ENTRIES,
            Some("append_entries_response") => APPEND_RESPONSE,
            _ => continue,
        };
        standardize_fields(request, message, fields);
        add_zero_values(message, fields);
    }
}

fn standardize_state(request: &Value, state: &mut Map<String, Value>) {
    standardize_fields(request, state, STATE);
    let log_from = state.shift_remove("log_from").and_then(|index| index.as_u64());
    let Some(Value::Array(log)) = state.get_mut("log") else { return };

    if log.first().is_some_and(is_dummy_entry) {
        log.remove(0);
    }

    // A log may leave out a prefix that has not changed, which is then copied from the request.
    let first_index = log_from.or_else(|| log.first()?["index"].as_u64()).unwrap_or(1);
    let old_log = request["state"]["log"].as_array().map_or_default(Vec::as_slice);
    let prefix = old_log.get(..first_index.saturating_sub(1) as usize).unwrap_or_default();
    log.splice(..0, prefix.iter().cloned());
}

/// Whether an entry is the dummy that some servers keep at index 0.
fn is_dummy_entry(entry: &Value) -> bool {
    if entry["index"].is_null() { entry["term"] == 0 } else { entry["index"] == 0 }
}

/// Renames the known fields and converts their values. A number or flag that is `null` counts as omitted.
fn standardize_fields(request: &Value, object: &mut Map<String, Value>, fields: Schema) {
    if is_standard(object, fields) {
        return;
    }

    for (name, value) in std::mem::take(object) {
        let Some(&(standard_name, kind)) = fields.iter().find(|(known, _)| is_same_name(known, &name)) else {
            object.insert(name, value);
            continue;
        };
        let is_omitted = value.is_null() && matches!(kind, Kind::Number | Kind::Flag);
        if !is_omitted {
            object.insert(String::from(standard_name), convert(request, value, kind));
        }
    }
}

/// Whether an object needs no change, which is the usual case and much faster to check than to rebuild it.
fn is_standard(object: &Map<String, Value>, fields: Schema) -> bool {
    object.iter().all(|(name, value)| match kind_of(name, fields) {
        Some(kind) => is_standard_value(value, kind),
        None => ADDRESS_FIELDS.contains(&name.as_str()),
    })
}

fn is_standard_value(value: &Value, kind: Kind) -> bool {
    match (kind, value) {
        (Kind::Number, _) => value.is_u64(),
        (Kind::Flag, _) => value.is_boolean(),
        (Kind::Entries, Value::Array(entries)) => {
            entries.iter().all(|entry| entry.as_object().is_some_and(|entry| is_standard(entry, ENTRY)))
        }
        (Kind::PerNode, Value::Object(numbers)) => numbers.values().all(Value::is_u64),
        (Kind::Entries | Kind::PerNode, _) => false,
        (Kind::Other, _) => true,
    }
}

fn kind_of(name: &str, fields: Schema) -> Option<Kind> {
    fields.iter().find(|(known, _)| *known == name).map(|(_, kind)| *kind)
}

/// Converts a value to the standard form of its kind, if possible.
fn convert(request: &Value, value: Value, kind: Kind) -> Value {
    match (kind, value) {
        (Kind::Number, value) => to_number(value),
        (Kind::Flag, value) => to_flag(value),
        (Kind::Entries, Value::Array(mut entries)) => {
            for entry in entries.iter_mut().filter_map(Value::as_object_mut) {
                standardize_fields(request, entry, ENTRY);
            }
            entries.into()
        }
        (Kind::PerNode, Value::Array(numbers)) => {
            let nodes = request["nodes"].as_array().into_iter().flatten().filter_map(Value::as_str);
            nodes.zip(numbers.into_iter().map(to_number)).collect()
        }
        (Kind::PerNode, Value::Object(numbers)) => {
            numbers.into_iter().map(|(node, value)| (node, to_number(value))).collect()
        }
        (_, value) => value,
    }
}

/// Converts `3.0` and `"3"` to `3`.
fn to_number(value: Value) -> Value {
    let real = value.as_f64().or_else(|| value.as_str()?.trim().parse().ok());
    match real {
        Some(real) if real.fract() == 0.0 && real >= 0.0 => json!(real as u64),
        _ => value,
    }
}

/// Converts `1` and `"True"` to `true`, and likewise for `false`.
fn to_flag(value: Value) -> Value {
    match letters(&value.to_string()).as_str() {
        "true" | "1" => true.into(),
        "false" | "0" => false.into(),
        _ => value,
    }
}

/// Adds the numbers and flags that are omitted, unless another field looks like a misspelling of the name.
fn add_zero_values(message: &mut Map<String, Value>, fields: Schema) {
    let mut unknown_names: Vec<String> =
        message.keys().filter(|name| kind_of(name, fields).is_none()).cloned().collect();
    unknown_names.retain(|name| !ADDRESS_FIELDS.contains(&name.as_str()));

    for (name, kind) in fields {
        let zero = match kind {
            Kind::Number => json!(0),
            Kind::Flag => json!(false),
            _ => continue,
        };
        if !unknown_names.iter().any(|unknown| may_be_misspelling(unknown, name)) {
            message.entry(*name).or_insert(zero);
        }
    }
}

/// Whether an unknown name is a part of the standard one, or differs from it only slightly.
fn may_be_misspelling(unknown: &str, name: &'static str) -> bool {
    letters(name).contains(&letters(unknown)) || nearest(unknown, [name]).is_some()
}

/// A name without case and separators.
fn letters(name: &str) -> String {
    spellings::lowercase_alphanumerics(name).map(char::from).collect()
}
