//! Supplies the fields that a server adds to its messages, such as the hints for backing up quickly (Raft §5.3).
//!
//! The message of a test case was sent by synod's own implementation, so it lacks these fields. To get them, the server
//! handles the step that sent the message. That step may need extra fields too, back to a timeout or a client request.

use super::cases::Situation;
use super::server_under_test::ServerUnderTest;
use crate::protocol::external::{extra_fields, is_zero_value};
use serde_json::{Map, Value};

/// The fields that the server added to its version of a message.
pub(super) struct ExtraFields {
    pub fields: Map<String, Value>,
    /// Whether they are valid for synod's version. They may not be if the two versions differ.
    pub fit_reference_message: bool,
}

impl ExtraFields {
    /// Whether any of the fields has a value.
    pub fn has_any_value(&self) -> bool {
        !self.fields.values().all(is_zero_value)
    }
}

/// The type of the message in a request, or an empty string.
pub(super) fn message_type(request: &Value) -> &str {
    request["message"]["type"].as_str().unwrap_or_default()
}

/// The extra fields for the message that arrives in `situation`, whose request is `request`. Returns `None` if the
/// server does not send such a message in the step that caused it.
pub(super) fn of(
    situation: &Situation,
    request: &Value,
    subject: &ServerUnderTest<'_>,
) -> Option<ExtraFields> {
    let cause = situation.sending_step.as_ref()?;
    let input = sender_input(cause, subject)?;
    let server_version = sent_message(&input.request, request, subject)?;

    // The extra fields are those that synod's version of the message lacks.
    let message = request["message"].as_object()?;
    let fields = extra_fields(&server_version, |name| message.contains_key(name));

    // They fit synod's version if the two versions agree otherwise, or if the fields would be the same in any version
    // because they only name the sender.
    let sender = &request["message"]["from"];
    let is_constant = fields.values().all(|value| is_zero_value(value) || value == sender);
    let fits = is_constant || agrees_otherwise(message, &server_version, &fields);
    Some(ExtraFields { fields, fit_reference_message: input.is_exact && fits })
}

/// The request that makes a server send a message.
struct SenderInput {
    request: Value,
    /// Whether the extra fields in its own message, if any, [fit](ExtraFields::fit_reference_message) synod's version.
    is_exact: bool,
}

/// The request of the step that sent a message, with the extra fields that the message of that step needs in turn.
fn sender_input(cause: &Situation, subject: &ServerUnderTest<'_>) -> Option<SenderInput> {
    let mut request: Value = serde_json::from_str(&cause.request()?.json).ok()?;
    match of(cause, &request, subject) {
        Some(extra) => {
            for (name, value) in extra.fields {
                request["message"][name] = value;
            }
            Some(SenderInput { request, is_exact: extra.fit_reference_message })
        }
        None if subject.adds_fields_to(message_type(&request)) => None,
        None => Some(SenderInput { request, is_exact: true }),
    }
}

/// Lets the server handle `input`, and returns its version of the message that arrives in the request `delivery`.
fn sent_message(input: &Value, delivery: &Value, subject: &ServerUnderTest<'_>) -> Option<Value> {
    let sender = input["me"].as_str()?.parse().ok()?;
    let response = subject.program.run_step(sender, &input.to_string()).ok()?;
    let response: Value = serde_json::from_str(&response).ok()?;

    let mut messages = response["sent"].as_array()?.iter();
    messages.find(|sent| sent["type"] == delivery["message"]["type"] && sent["to"] == delivery["me"]).cloned()
}

/// Whether the server's version has the same values as synod's message, apart from the sender and the extra fields.
fn agrees_otherwise(
    message: &Map<String, Value>,
    server_version: &Value,
    extra: &Map<String, Value>,
) -> bool {
    let mut compared = message.iter().filter(|(name, _)| *name != "from" && !extra.contains_key(*name));
    compared.all(|(name, value)| {
        let server_value = &server_version[name];
        server_value == value || (is_zero_value(server_value) && is_zero_value(value))
    })
}
