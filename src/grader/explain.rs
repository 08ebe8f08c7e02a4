//! Describes a failure: the node's state, its input, the handler, what is wrong, and the rule.

use super::cases::{is_failure, violation};
use crate::conformance::spec::Risk;
use crate::i18n::MessageCatalog;
use crate::model::rule::EXPECTED;
use crate::model::text::join;
use crate::model::{Datum, Profile, Reason, labels};
use crate::sim::Step;
use serde_json::{Map, Value};

/// The sign for a missing value.
const NOTHING: &str = "–";

/// Describes a wrong step, one paragraph per item. `spell` converts a snake-case name to the server's language.
pub(crate) fn step(
    request: &str,
    step: &Step,
    spell: &dyn Fn(&str) -> String,
    profile: &Profile,
    catalog: &MessageCatalog,
) -> Vec<String> {
    let request: Value = serde_json::from_str(request).unwrap_or_default();
    let mut lines = vec![describe_node(&request, profile, catalog), describe_input(&request, catalog)];
    let handler = ("handler", spell(&handler(&request)).into());
    let Some(reason) = violation(step) else {
        lines.push(catalog.fill("try.left", &[handler]));
        return lines;
    };
    let problem = catalog.format(&reason.text(profile.name));
    lines.push(catalog.fill("try.problem", &[handler, ("problem", problem.into())]));
    if is_failure(reason) {
        // The shell command that repeats the request.
        let has_case = reason.values.iter().any(|(name, _)| *name == "case");
        if has_case {
            lines.push(catalog.fill("written.case", &reason.values));
        }
        return lines;
    }

    let (rule, risk) = match reason.value("requirement") {
        Datum::Nothing => (format!("card.{}.{}", profile.name, reason.rule.row), None),
        requirement => (requirement.to_string(), Some(catalog.fill(Risk::of(reason).key(), &[]))),
    };
    let rule = catalog.fill(&rule, &[]);
    lines.push(
        catalog.fill("try.rule", &[("rule", rule.into()), ("cite", String::from(reason.rule.cite).into())]),
    );
    lines.extend(risk);

    let expected = step.reasons.iter().filter(|reason| reason.says == EXPECTED);
    let why = join(expected.map(|reason: &Reason| catalog.format(&reason.text(profile.name))), " ");
    if !why.is_empty() {
        lines.push(catalog.fill("try.right", &[("why", why.into())]));
    }
    lines
}

/// The function of the starter template that handles a request.
pub(super) fn handler(request: &Value) -> String {
    match (request["message"]["type"].as_str(), request["timer"].as_str()) {
        (Some(kind), _) => format!("on_{kind}"),
        (_, Some(timer)) => format!("on_{timer}_timeout"),
        _ if request["kind"] == "restart" => "on_restart".into(),
        _ => "on_client_request".into(),
    }
}

/// The node and its state.
fn describe_node(request: &Value, profile: &Profile, catalog: &MessageCatalog) -> String {
    let state = request["state"].as_object().into_iter().flatten();
    // Empty fields, such as the indexes of a follower, are left out, except for the log.
    let is_log = |name: &String| profile.log.is_some_and(|log| log.name == name);
    let is_empty = |value: &Value| match value {
        Value::Object(parts) => parts.is_empty(),
        Value::Array(items) => items.is_empty(),
        _ => false,
    };
    let description = state.filter(|(name, value)| is_log(name) || !is_empty(value));
    let state = join(description.map(|(name, value)| format!("{name} {}", format_value(value))), "; ");
    let nodes = format_value(&request["nodes"]);
    let values =
        [("node", format_value(&request["me"]).into()), ("nodes", nodes.into()), ("state", state.into())];
    catalog.fill("try.who", &values)
}

/// The input.
fn describe_input(request: &Value, catalog: &MessageCatalog) -> String {
    let message = &request["message"];
    let fields = message.as_object().into_iter().flatten();
    let fields = fields.filter(|(name, _)| !["type", "from"].contains(&name.as_str()));
    let fields = join(fields.map(|(name, value)| format!("{name} {}", format_value(value))), ", ");
    let key = match request["kind"].as_str() {
        Some("timeout") => "try.timer",
        Some("deliver") => "try.message",
        _ => "try.request",
    };
    let named = |value: &Value| format_value(value).into();
    let values = [
        ("from", named(&message["from"])),
        ("type", named(&message["type"])),
        ("fields", fields.into()),
        ("timer", named(&request["timer"])),
        ("command", named(&request["command"])),
    ];
    catalog.fill(key, &values)
}

/// A value in short form: entries of a log as `t1 +10`, a ballot as `1.n2`.
fn format_value(value: &Value) -> String {
    let entry = |value: &Value| {
        let term = value.get("term")?;
        let command = value.get("command")?.as_str().unwrap_or(NOTHING);
        Some(format!("t{term} {}", labels::command(command)))
    };
    // A ballot: a number and a node.
    let ballot = |parts: &Map<String, Value>| match parts.values().collect::<Vec<_>>()[..] {
        [Value::Number(round), Value::String(whose)] => Some(format!("{round}.{whose}")),
        _ => None,
    };
    match value {
        Value::Null => NOTHING.into(),
        Value::String(text) => text.clone(),
        Value::Array(items) if items.is_empty() => NOTHING.into(),
        Value::Array(items) => join(items.iter().map(format_value), ", "),
        Value::Object(parts) => entry(value).or_else(|| ballot(parts)).unwrap_or_else(|| {
            join(parts.iter().map(|(name, value)| format!("{name} {}", format_value(value))), ", ")
        }),
        other => other.to_string(),
    }
}
