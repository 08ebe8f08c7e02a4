//! Typed access to the fields of a JSON object in a program's response, with an error that names each invalid field.

use crate::model::{Ballot, Datum, Diagnostic, NodeId, NodeSet};
use serde_json::Value;

/// The fields of an object in an answer. Missing ones count as `null`.
pub(crate) struct AnswerFields<'a>(pub(crate) &'a Value);

impl AnswerFields<'_> {
    /// The raw value of a field.
    pub(crate) fn get(&self, name: &str) -> &Value {
        &self.0[name]
    }

    /// The error for a field that is missing or has an invalid value.
    pub(crate) fn invalid_field(&self, name: &'static str) -> Diagnostic {
        if let Some(fields) = self.0.as_object()
            && !fields.contains_key(name)
        {
            let error = Diagnostic::from_key("written.missing-field").with("name", String::from(name));
            return error.with("names", Datum::texts(fields.keys()));
        }

        Diagnostic::about_word("written.field", &self.get(name).to_string()).with("name", String::from(name))
    }

    pub(crate) fn flag(&self, name: &'static str) -> Result<bool, Diagnostic> {
        self.get(name).as_bool().ok_or_else(|| self.invalid_field(name))
    }

    pub(crate) fn number(&self, name: &'static str) -> Result<u64, Diagnostic> {
        self.get(name).as_u64().ok_or_else(|| self.invalid_field(name))
    }

    /// Reads an optional string. A number is accepted too, and converted.
    pub(crate) fn text(&self, name: &'static str) -> Result<Option<String>, Diagnostic> {
        match self.get(name) {
            Value::Null => Ok(None),
            Value::String(text) => Ok(Some(text.clone())),
            Value::Number(number) => Ok(Some(number.to_string())),
            _ => Err(self.invalid_field(name)),
        }
    }

    pub(crate) fn node(&self, name: &'static str) -> Result<NodeId, Diagnostic> {
        parse_node(self.get(name)).ok_or_else(|| self.invalid_field(name))
    }

    /// Reads a list of node names. Anything other than a list counts as an empty one.
    pub(crate) fn nodes(&self, name: &'static str) -> Result<NodeSet, Diagnostic> {
        let mut nodes = NodeSet::default();
        for item in self.get(name).as_array().into_iter().flatten() {
            let node = parse_node(item).ok_or_else(|| self.invalid_field(name))?;
            nodes.insert(node);
        }
        Ok(nodes)
    }

    /// Reads an optional ballot, such as `{"round": 2, "proposer": "n1"}`.
    pub(crate) fn ballot(&self, name: &'static str) -> Result<Option<Ballot>, Diagnostic> {
        let ballot = self.get(name);
        if ballot.is_null() {
            return Ok(None);
        }

        let round = ballot["round"].as_u64().ok_or_else(|| self.invalid_field(name))?;
        let proposer = parse_node(&ballot["proposer"]).ok_or_else(|| self.invalid_field(name))?;
        Ok(Some(Ballot { round, proposer }))
    }
}

fn parse_node(name: &Value) -> Option<NodeId> {
    name.as_str()?.parse().ok()
}
