//! Compares the step of an external program with the same step of the built-in node, and explains a difference.
//!
//! Throughout this file, `out` holds the effects of the built-in node, and `sent` the messages of the program. Each
//! protocol's adapter decides which fields and messages matter.

use super::difference::Difference;
use crate::model::rule::{EXPECTED_RULE_TEXT, RECORDED_VIOLATION};
use crate::model::{Datum, NodeId, Reason, Rule};
use crate::protocol::{Effect, Effects, Message, Protocol};

/// An argument of an explanation, with its name.
type Argument = (&'static str, Datum);

/// Returns why a step is wrong if one of these fields of the JSON state differs.
pub(crate) fn state_differs<P: Protocol>(
    names: &[&'static str],
    actual: &P,
    expected: &P,
    out: &Effects<P>,
) -> Option<Reason> {
    let name = differing_field(names, actual, expected)?;
    wrong_field(name, actual, expected, out)
}

/// The first of these fields of the JSON state in which two nodes differ.
pub(crate) fn differing_field<P: Protocol>(
    names: &[&'static str],
    actual: &P,
    expected: &P,
) -> Option<&'static str> {
    if actual == expected {
        return None;
    }

    let server = P::EXTERNAL_SERVER?;
    let actual_state = server.state_of(actual);
    let expected_state = server.state_of(expected);
    names.iter().copied().find(|name| actual_state[name] != expected_state[name])
}

/// Says that a field of the JSON state is wrong, and quotes both values.
pub(crate) fn wrong_field<P: Protocol>(
    name: &str,
    actual: &P,
    expected: &P,
    out: &Effects<P>,
) -> Option<Reason> {
    let server = P::EXTERNAL_SERVER?;
    let actual_state = server.state_of(actual);
    let expected_state = server.state_of(expected);
    let Difference { path, actual, expected } = Difference::in_field(name, &actual_state, &expected_state);

    let arguments = field_arguments(&path, actual.to_string().into(), expected.to_string().into());
    Some(violation(out.node, main_rule(out), "try.step.field", &arguments))
}

/// Returns why a step is wrong if it lacks a message of the built-in protocol for which `is_required` is true.
pub(crate) fn missing_message<P: Protocol>(
    is_required: impl Fn(NodeId, &P::Message) -> bool,
    sent: &[(NodeId, P::Message)],
    out: &Effects<P>,
) -> Option<Reason> {
    let (to, missing) =
        sent_by(out).find(|(to, message)| is_required(*to, message) && !was_sent(*to, *message, sent))?;

    // If the program sent that node a message of the same type, it helps more to name the field that is wrong.
    let similar = sent.iter().find(|(receiver, message)| *receiver == to && message.kind() == missing.kind());
    let difference = similar.and_then(|(_, message)| message_difference(message, missing));

    let key = if difference.is_some() { "try.step.message-field" } else { "try.step.message-missing" };
    let mut reason = violation(out.node, main_rule(out), key, &message_arguments(to, missing));
    reason.arguments.extend(difference.into_iter().flatten());
    Some(reason)
}

fn was_sent<M: Message>(to: NodeId, wanted: &M, sent: &[(NodeId, M)]) -> bool {
    sent.iter().any(|(receiver, message)| *receiver == to && message == wanted)
}

/// Describes the first field in which a message differs from the expected one.
fn message_difference<M: Message>(actual: &M, expected: &M) -> Option<[Argument; 3]> {
    let actual_fields = actual.fields();
    for (name, expected_value) in expected.fields() {
        let actual_field = actual_fields.iter().find(|(actual_name, _)| *actual_name == name);
        let actual_value = actual_field.map_or(Datum::Nothing, |(_, value)| value.clone());
        if actual_value != expected_value {
            return Some(field_arguments(name, actual_value, expected_value));
        }
    }
    None
}

/// Returns why a step is wrong if it sends a message that the built-in protocol does not send and that is not
/// justified by the node's state.
pub(crate) fn unjustified_message<P: Protocol>(
    is_justified: impl Fn(&P::Message) -> bool,
    sent: &[(NodeId, P::Message)],
    out: &Effects<P>,
) -> Option<Reason> {
    for (to, message) in sent {
        let is_allowed = is_justified(message) || sent_by(out).any(|expected| expected == (*to, message));
        if !is_allowed {
            let arguments = message_arguments(*to, message);
            return Some(violation(out.node, main_rule(out), "try.step.message-unexpected", &arguments));
        }
    }
    None
}

fn field_arguments(name: &str, actual: Datum, expected: Datum) -> [Argument; 3] {
    [("name", String::from(name).into()), ("actual", actual), ("expected", expected)]
}

fn message_arguments(to: NodeId, message: &impl Message) -> [Argument; 2] {
    [("to", to.into()), ("type", String::from(message.kind().trace_name).into())]
}

/// The messages that a step sends, with their receivers.
pub(crate) fn sent_by<P: Protocol>(out: &Effects<P>) -> impl Iterator<Item = (NodeId, &P::Message)> {
    out.list.iter().filter_map(|effect| match effect {
        Effect::Send { to, message } => Some((*to, message)),
        _ => None,
    })
}

/// The rule that decided a step: the last one that it followed, or else the protocol's first rule.
pub(crate) fn main_rule<P: Protocol>(out: &Effects<P>) -> &'static Rule {
    followed_rules(out).last().unwrap_or(P::PROFILE.rules[0])
}

/// The rules that a step followed.
pub(crate) fn followed_rules<P: Protocol>(out: &Effects<P>) -> impl Iterator<Item = &'static Rule> {
    out.list.iter().filter_map(|effect| match effect {
        Effect::Because(reason) => Some(reason.rule),
        _ => None,
    })
}

/// The reason why a program's step violates a rule. `key` is the catalog key of the explanation.
pub(crate) fn violation(
    node: NodeId,
    rule: &'static Rule,
    key: &'static str,
    arguments: &[Argument],
) -> Reason {
    let mut reason = Reason::new(rule, node, None);
    reason.arguments.extend_from_slice(arguments);
    reason.violated_by_with_text(&RECORDED_VIOLATION, key);
    reason
}

/// Makes a mismatch the first reason of a step. The other reasons then describe what was expected instead.
pub(crate) fn put_mismatch_first<P: Protocol>(mismatch: Reason, out: &mut Effects<P>) {
    for effect in &mut out.list {
        if let Effect::Because(reason) = effect {
            reason.text_name = EXPECTED_RULE_TEXT;
        }
    }
    out.list.insert(0, Effect::Because(mismatch));
}
