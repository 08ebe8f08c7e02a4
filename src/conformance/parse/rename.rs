//! Names that the user maps to those of the format, with `--rename` or in the header.
//!
//! For example, `ok=success` renames that field everywhere, and `role.2=leader` renames the value 2 only in the field
//! `role`. The lines are rewritten before they are parsed, so a trace that needs no renaming is not slowed down.

use super::line::parse;
use super::names;
use super::spellings::is_same_name;
use crate::model::Diagnostic;
use serde_json::{Map, Value};
use std::borrow::Cow;

/// The fields whose values are names.
const NAMED_VALUES: [&str; 4] = ["type", "kind", "role", "timer"];
/// The fields that hold the user's own text, in which nothing is renamed.
const USER_TEXT: [&str; 2] = ["command", "options"];
/// The objects whose keys are the names of nodes.
const BY_NODE: [&str; 4] = ["states", "initial", "next_index", "match_index"];

/// One name that is mapped to another.
#[derive(Clone, Debug)]
struct Rename {
    /// The only type of message whose field is renamed, or the only field whose value is.
    scope: Option<String>,
    old: String,
    new: String,
}

impl Rename {
    fn parse(pair: &str) -> Result<Rename, Diagnostic> {
        let (old, new) = pair.split_once('=').unwrap_or_default();
        let (scope, old) = match old.trim().rsplit_once('.') {
            Some((scope, old)) => (Some(scope.into()), old),
            None => (None, old.trim()),
        };
        let new = new.trim();
        if old.is_empty() || new.is_empty() {
            return Err(Diagnostic::about_word("error.rename", pair));
        }
        Ok(Rename { scope, old: old.into(), new: new.into() })
    }

    /// Whether this renames a name, in whatever scope.
    fn matches(&self, name: &str) -> bool {
        // Case and separators are ignored only in ASCII words, because -1 is not 1.
        let is_word = name.starts_with(|first: char| first.is_ascii_alphabetic()) && name.is_ascii();
        self.old == name || (is_word && is_same_name(&self.old, name))
    }

    fn has_scope_among(&self, scopes: &[&str]) -> bool {
        self.scope.as_deref().is_some_and(|scope| is_among(scopes, scope))
    }

    /// The text that [`Rename::parse`] reads.
    fn to_pair(&self) -> String {
        let Rename { scope, old, new } = self;
        match scope {
            Some(scope) => format!("{scope}.{old}={new}"),
            None => format!("{old}={new}"),
        }
    }
}

/// A list of renamed fields, message types, kinds of steps, roles and timers.
#[derive(Clone, Debug, Default)]
pub(crate) struct Renames {
    list: Vec<Rename>,
}

impl Renames {
    /// Reads pairs of the form `OLD=NEW` or `SCOPE.OLD=NEW`.
    pub(crate) fn parse(pairs: &[String]) -> Result<Renames, Diagnostic> {
        let list = pairs.iter().map(|pair| Rename::parse(pair)).collect::<Result<_, _>>()?;
        Ok(Renames { list })
    }

    /// Adds the names that a header maps in its field `rename`.
    pub(crate) fn with_header(mut self, header: &str) -> Result<Renames, Diagnostic> {
        if !header.contains("\"rename\"") {
            return Ok(self);
        }
        let pairs: Vec<String> = match &parse::<Value>(header)?["rename"] {
            Value::Null => Vec::new(),
            Value::Array(pairs) => pairs.iter().map(text).collect(),
            other => vec![text(other)],
        };
        self.list.extend(Renames::parse(&pairs)?.list);
        Ok(self)
    }

    /// The pairs as a header lists them, if there are any.
    pub(crate) fn as_header_field(&self) -> Option<String> {
        if self.list.is_empty() {
            return None;
        }
        let pairs: Value = self.list.iter().map(Rename::to_pair).collect();
        Some(format!("\"rename\": {pairs}"))
    }

    /// Rewrites a line. One that is not JSON is left for the parser to report.
    pub(crate) fn apply<'a>(&self, line: &'a str) -> Cow<'a, str> {
        if self.list.is_empty() {
            return line.into();
        }
        let Ok(mut value) = serde_json::from_str(line) else { return line.into() };
        self.rewrite("", &mut value);
        value.to_string().into()
    }

    /// What a name is renamed to. A rename for one of these scopes takes precedence over a general one.
    fn new_name(&self, scopes: &[&str], name: &str) -> Option<&str> {
        let mut matching = self.list.iter().filter(|rename| rename.matches(name));
        let scoped = matching.clone().find(|rename| rename.has_scope_among(scopes));
        let rename = scoped.or_else(|| matching.find(|rename| rename.scope.is_none()))?;
        Some(&rename.new)
    }

    /// Rewrites the value of a field. The field is an empty string for a whole line, and for a value under a node's
    /// name.
    fn rewrite(&self, field: &str, value: &mut Value) {
        if is_among(&USER_TEXT, field) {
            return;
        }

        match value {
            Value::Array(items) => {
                for item in items {
                    self.rewrite(field, item);
                }
            }
            Value::Object(nodes) if is_among(&BY_NODE, field) => {
                for value in nodes.values_mut() {
                    self.rewrite("", value);
                }
            }
            Value::Object(fields) => self.rewrite_object(fields),
            scalar => {
                if is_among(&NAMED_VALUES, field)
                    && let Some(new) = self.new_name(&[field], &text(scalar))
                {
                    *scalar = new.into();
                }
            }
        }
    }

    /// Renames the fields of an object, and rewrites their values.
    fn rewrite_object(&self, fields: &mut Map<String, Value>) {
        // If the object is a message, a scope may name its type as written, as renamed, or in the standard spelling.
        let written_type = self.message_type_of(fields).unwrap_or_default();
        let renamed_type = self.new_name(&["type"], &written_type).unwrap_or(&written_type);
        let standard_type = names::message_type(renamed_type).unwrap_or_default();
        let scopes = [&written_type, renamed_type, standard_type];

        for (name, mut value) in std::mem::take(fields) {
            let name = self.new_name(&scopes, &name).map_or(name, String::from);
            self.rewrite(&name, &mut value);
            fields.insert(name, value);
        }
    }

    /// The value of the field that is called `type`, or is renamed to that.
    fn message_type_of(&self, fields: &Map<String, Value>) -> Option<String> {
        for (name, value) in fields {
            let name = self.new_name(&[], name).unwrap_or(name);
            if is_same_name(name, "type") {
                return Some(text(value));
            }
        }
        None
    }
}

fn is_among(names: &[&str], name: &str) -> bool {
    names.iter().any(|known| is_same_name(known, name))
}

/// A string without its quotes, or any other value as JSON.
fn text(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), String::from)
}
