//! Describes a step that a learner's server got wrong: the node's state, its input, the handler, what is wrong, and the
//! rule.
//!
//! The first three are read from the JSON *request* that the server received, which looks like this:
//!
//! ```text
//! {"kind": "deliver", "me": "n2", "nodes": […], "state": {…}, "message": {"type": "…", "from": "n1", …}}
//! ```

use super::cases::{broken_rule, lacks_valid_response};
use crate::conformance::spec::requirements::counts_quorum;
use crate::i18n::MessageCatalog;
use crate::model::rule::EXPECTED_RULE_TEXT;
use crate::model::{Datum, NodeNames, Profile, Reason, UiText, labels};
use crate::sim::Step;
use crate::util::text::join;
use serde_json::{Map, Value};

/// The sign for a missing value.
const NOTHING: &str = "–";

/// Describes a wrong step, one paragraph per item. `spell` converts a snake-case name to the server's language.
pub(crate) fn describe_wrong_step(
    request: &str,
    step: &Step,
    spell: &dyn Fn(&str) -> String,
    profile: &Profile,
    catalog: &MessageCatalog,
) -> Vec<String> {
    let request: Value = serde_json::from_str(request).unwrap_or_default();
    let mut lines = vec![describe_node(&request, profile, catalog), describe_input(&request, catalog)];

    let handler_argument = ("handler", spell(&handler(&request)).into());
    let Some(reason) = broken_rule(step) else {
        // The server has left the step to synod.
        lines.push(catalog.fill("try.left", &[handler_argument]));
        return lines;
    };

    let problem = reason.text(profile.name);
    lines.push(catalog.fill("try.problem", &[handler_argument, ("problem", problem.into())]));
    if lacks_valid_response(reason) {
        // An invalid response breaks no rule. It may come with a shell command that repeats the request.
        let has_case = reason.arguments.iter().any(|(name, _)| *name == "case");
        if has_case {
            lines.push(catalog.fill("written.case", &reason.arguments));
        }
        return lines;
    }

    lines.extend(describe_rule(reason, profile, catalog));
    lines.extend(describe_expected_step(step, profile, catalog));
    lines
}

/// Says why a correct node acts as it does, if the step has reasons for that.
fn describe_expected_step(step: &Step, profile: &Profile, catalog: &MessageCatalog) -> Option<String> {
    let reasons = step.reasons.iter().filter(|reason| reason.text_name == EXPECTED_RULE_TEXT);
    let why = join(reasons.map(|reason| catalog.format(&reason.text(profile.name))), " ");
    if why.is_empty() {
        return None;
    }
    Some(catalog.fill("try.right", &[("why", why.into())]))
}

/// States the rule that was broken. A requirement of the specification also says what breaking it puts at risk.
fn describe_rule(reason: &Reason, profile: &Profile, catalog: &MessageCatalog) -> Vec<String> {
    let requirement = reason.argument("requirement");
    let is_requirement = requirement != Datum::Nothing;
    let key = if is_requirement {
        requirement.to_string()
    } else {
        format!("card.{}.{}", profile.name, reason.rule.row)
    };

    let values = [("rule", UiText::plain(key).into()), ("cite", String::from(reason.rule.citation).into())];
    let mut lines = vec![catalog.fill("try.rule", &values)];
    if is_requirement {
        lines.push(catalog.fill(reason.risk.key(), &[]));
    }
    if reason.risk.is_unsafe() && counts_quorum(reason.rule) {
        lines.push(catalog.fill("spec.overlap", &[]));
    }
    lines
}

/// The function of the starter template that handles a request.
pub(super) fn handler(request: &Value) -> String {
    if let Some(message_type) = request["message"]["type"].as_str() {
        format!("on_{message_type}")
    } else if let Some(timer) = request["timer"].as_str() {
        format!("on_{timer}_timeout")
    } else if request["kind"] == "restart" {
        "on_restart".into()
    } else {
        "on_client_request".into()
    }
}

/// The node and its state.
fn describe_node(request: &Value, profile: &Profile, catalog: &MessageCatalog) -> String {
    let mut state = Vec::new();
    for (name, value) in request["state"].as_object().into_iter().flatten() {
        // Empty fields, such as the indexes of a follower, are left out, except for the log.
        let is_log = profile.log_field.is_some_and(|log| log.name == name);
        if is_log || !is_empty_collection(value) {
            state.push(format_field((name, value)));
        }
    }

    let values = [
        ("node", format_value(&request["me"]).into()),
        ("nodes", format_value(&request["nodes"]).into()),
        ("state", state.join("; ").into()),
    ];
    catalog.fill("try.who", &values)
}

fn is_empty_collection(value: &Value) -> bool {
    match value {
        Value::Object(fields) => fields.is_empty(),
        Value::Array(items) => items.is_empty(),
        _ => false,
    }
}

/// The message, timeout or client request that the node must handle.
fn describe_input(request: &Value, catalog: &MessageCatalog) -> String {
    let key = match request["kind"].as_str() {
        Some("timeout") => "try.timer",
        Some("deliver") => "try.message",
        _ => "try.request",
    };

    let message = &request["message"];
    let fields = message.as_object().into_iter().flatten();
    let other_fields = fields.filter(|(name, _)| !["type", "from"].contains(&name.as_str()));

    let values = [
        ("from", format_value(&message["from"]).into()),
        ("type", format_value(&message["type"]).into()),
        ("fields", join(other_fields.map(format_field), ", ").into()),
        ("timer", format_value(&request["timer"]).into()),
        ("command", format_value(&request["command"]).into()),
    ];
    catalog.fill(key, &values)
}

/// A value in short form: entries of a log as `t1 +10`, a ballot as `1.n2`.
fn format_value(value: &Value) -> String {
    match value {
        Value::Null => NOTHING.into(),
        Value::String(text) => text.clone(),
        Value::Array(items) if items.is_empty() => NOTHING.into(),
        Value::Array(items) => join(items.iter().map(format_value), ", "),
        Value::Object(fields) => format_entry(fields)
            .or_else(|| format_ballot(fields))
            .unwrap_or_else(|| join(fields.iter().map(format_field), ", ")),
        other => other.to_string(),
    }
}

fn format_field((name, value): (&String, &Value)) -> String {
    format!("{name} {}", format_value(value))
}

/// Formats an object that has a term and a command.
fn format_entry(fields: &Map<String, Value>) -> Option<String> {
    let term = fields.get("term")?;
    let command = fields.get("command")?.as_str().unwrap_or(NOTHING);
    Some(format!("t{term} {}", labels::short_command(command, NodeNames::STANDARD)))
}

/// Formats an object that consists of a number and a node.
fn format_ballot(fields: &Map<String, Value>) -> Option<String> {
    let values: Vec<&Value> = fields.values().collect();
    let [Value::Number(round), Value::String(proposer)] = values[..] else { return None };
    Some(format!("{round}.{proposer}"))
}
