//! Supplies the fields that a server adds to its messages, such as the hints for backing up quickly (Raft §5.3).
//!
//! The message of a test case was sent by synod's own implementation, so it lacks these fields. To get them, the server
//! handles the step that sent the message. That step may need extra fields too, back to a timeout or a client request.

use super::cases::Situation;
use super::subject::Subject;
use crate::protocol::external::{extra_fields, is_blank};
use serde_json::{Map, Value};

/// The fields that the server added to its version of a message.
pub(super) struct ExtraFields {
    pub fields: Map<String, Value>,
    /// Whether they are valid for synod's version. They may not be if the two versions differ.
    pub is_exact: bool,
}

impl ExtraFields {
    pub fn is_used(&self) -> bool {
        !self.fields.values().all(is_blank)
    }
}

/// The type of the message in a request, or an empty string.
pub(super) fn message_type(request: &Value) -> &str {
    request["message"]["type"].as_str().unwrap_or_default()
}

/// The extra fields for the message that arrives in `situation`, whose request is `request`. Returns `None` if the
/// server does not send such a message in the step that caused it.
pub(super) fn of(situation: &Situation, request: &Value, subject: &Subject<'_>) -> Option<ExtraFields> {
    let cause = situation.cause.as_ref()?;
    let message = &request["message"];

    let mut input: Value = serde_json::from_str(&cause.request()?.0).ok()?;
    let inherited = of(cause, &input, subject);
    if inherited.is_none() && subject.adds_fields_to(message_type(&input)) {
        return None;
    }
    let is_input_exact = inherited.as_ref().is_none_or(|inherited| inherited.is_exact);
    for (name, value) in inherited.into_iter().flat_map(|inherited| inherited.fields) {
        input["message"][name] = value;
    }

    let sender = input["me"].as_str()?.parse().ok()?;
    let response = subject.program().answer(sender, &input.to_string()).ok()?;
    let response: Value = serde_json::from_str(&response).ok()?;
    let is_counterpart = |sent: &&Value| sent["type"] == message["type"] && sent["to"] == request["me"];
    let sent = response["sent"].as_array()?.iter().find(is_counterpart)?;

    let fields = extra_fields(sent, |name| message.get(name).is_some());
    let is_same = message.as_object()?.iter().all(|(name, value)| {
        name == "from"
            || fields.contains_key(name)
            || sent[name] == *value
            || is_blank(&sent[name]) && is_blank(value)
    });
    // The sender's name is the same in every version of a message.
    let is_constant = fields.values().all(|value| is_blank(value) || *value == message["from"]);
    Some(ExtraFields { is_exact: is_input_exact && (is_same || is_constant), fields })
}
