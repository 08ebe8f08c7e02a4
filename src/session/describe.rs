//! Describes events in sentences, for pipes, screen readers and the why pane.

use crate::history::MomentId;
use crate::i18n::MessageCatalog;
use crate::model::store::is_unsupported_update;
use crate::model::text::{grouped, join};
use crate::model::{
    AdminCommand, AnyEnvelope, Datum, Diagnostic, Event, Link, NodeFacts, NodeSet, Profile, Rule, UiText,
    Violation, labels,
};
use crate::session::{FailedExpectation, Stop};
use crate::sim::Step;
use crate::why::past::about_message;
use std::iter::once;
use std::sync::Arc;

/// Describes an event without its reasons.
pub fn event(step: &Step, catalog: &MessageCatalog) -> String {
    let lost = step.lost.as_ref().map_or(String::new(), |lost| catalog.format(lost));
    let store = |after: &NodeFacts| after.profile.node_facts().any(|field| field.name == "store");
    let has_store = step.change.as_ref().is_some_and(|(_, after)| store(after));
    let is_strange =
        matches!(&step.event, Event::Request(_, command) if has_store && is_unsupported_update(command));
    let strange = if is_strange { catalog.get("event.strange") } else { "" };
    event_sentence(&step.event, step.letter.as_deref(), catalog) + &lost + strange
}

/// An event as a sentence, with its message.
pub fn event_sentence(event: &Event, message: Option<&dyn AnyEnvelope>, catalog: &MessageCatalog) -> String {
    let line = event.to_string();
    let key = format!("event.{}", line.split(' ').next().unwrap_or_default());
    let plain = UiText::plain(key).with("node", event.node());
    let linked = |[one, both]: [&'static str; 2], link: &Link| {
        UiText::plain(if link.both { both } else { one }).with("from", link.from).with("to", link.to)
    };
    let text = match event {
        Event::Fire(_, timer, _) => plain.with("timer", timer.name),
        Event::Request(_, command) if labels::configuration(command).is_some() => {
            UiText { key: "event.request-members".into(), ..plain.with("command", command.clone()) }
        }
        Event::Request(_, command) => plain.with("command", command.clone()),
        Event::Read(_, key, mode) => plain.with("key", key.clone()).with("mode", *mode),
        Event::Again(number, _) => plain.with("number", *number),
        Event::Restore(_, backup) => plain.with("moment", backup.moment),
        Event::Order(_, AdminCommand::Transfer(to)) => plain.with("other", *to),
        Event::Order(_, AdminCommand::Force(members)) => plain.with("members", *members),
        Event::Cut(link) => linked(["event.cut", "event.cut-both"], link),
        Event::Partition(groups) => UiText::plain("event.partition").with("groups", groups.to_string()),
        Event::Heal(Some(link)) => linked(["event.heal-link", "event.heal-link-both"], link),
        Event::Slow(ends, Some(span)) => plain.with("ends", ends.to_string()).with("time", span.to_string()),
        Event::Slow(ends, None) => UiText::plain("event.slow-no-more").with("ends", ends.to_string()),
        Event::Timeouts(_, Some(span)) => plain.with("time", span.to_string()),
        Event::Timeouts(node, None) => UiText::plain("event.timeouts-usual").with("node", *node),
        Event::Break(bug) | Event::Mend(bug) => plain.with("name", String::from(bug.name)),
        Event::Deliver(_) => {
            with_article(UiText { values: message.map_or(plain.values, sentence_values), ..plain }, catalog)
        }
        _ => UiText { values: message.map_or(plain.values, sentence_values), ..plain },
    };
    catalog.format(&text)
}

/// The values that describe a message in a full sentence, where some labels have a longer form.
pub(crate) fn sentence_values(message: &dyn AnyEnvelope) -> Vec<(&'static str, Datum)> {
    let named = |(name, value): (&'static str, Datum)| match &value {
        Datum::Text(key) if name == "kind" && key.starts_with("message.") => {
            (name, format!("{key}-whole").into())
        }
        _ => (name, value),
    };
    let all = message.field("entries").map(|entries| ("all", entries));
    about_message(message).values.into_iter().map(named).chain(all).collect()
}

/// Gives a message's label an indefinite article if it is a common noun, as in "a heartbeat".
fn with_article(mut text: UiText, catalog: &MessageCatalog) -> UiText {
    for (_, value) in text.values.iter_mut().filter(|(name, _)| *name == "kind") {
        let key = format!("{value}-indefinite");
        if catalog.has(&key) {
            *value = key.into();
        }
    }
    text
}

/// Joins phrases with "and".
pub fn together(text: impl Iterator<Item = String>, catalog: &MessageCatalog) -> String {
    let join =
        |one: String, other| catalog.fill("why.and", &[("one", one.into()), ("other", Datum::from(other))]);
    text.reduce(join).unwrap_or_default()
}

/// One line with everything about an event: moment, time, event, reasons, sent messages and violations.
pub fn line(moment: MomentId, step: &Step, profile: &Profile, catalog: &MessageCatalog) -> String {
    let reasons = step.reasons.iter().map(|reason| {
        let text = catalog.reason(profile.name, reason);
        if reason.is_secret() { text } else { format!("{text} [{}]", reason.rule.cite) }
    });
    let broke = step.broke.iter().map(|violation| broken(violation, catalog));
    let all = once(event(step, catalog)).chain(reasons).chain(sent(step, catalog)).chain(broke);
    format!("{moment:>4} {:>6} ms  {}", step.time, sentences(all))
}

/// The source of a rule. The detailed level adds the name that `show rules` lists.
pub(crate) fn citation(rule: &Rule, catalog: &MessageCatalog) -> String {
    let values = [("cite", String::from(rule.cite).into()), ("name", String::from(rule.name).into())];
    catalog.fill("why.citation", &values)
}

/// Joins sentences with spaces, except after a full-width period.
pub fn sentences(all: impl Iterator<Item = String>) -> String {
    join(all, " ").replace("。 ", "。")
}

/// The length in bytes of the main clause, which comes before the reason or the values.
pub fn point(text: &str) -> usize {
    let ends = [":", "：", ". ", "。", " (", "（"];
    ends.iter().filter_map(|end| text.find(end)).min().unwrap_or(text.len())
}

/// The messages that a node sends in an event, each once, with its receivers.
pub fn sent(step: &Step, catalog: &MessageCatalog) -> Option<String> {
    let message = |envelope: &Arc<dyn AnyEnvelope>| {
        let text = UiText { key: "event.sent".into(), values: sentence_values(&**envelope) };
        (catalog.format(&with_article(text, catalog)), envelope.to())
    };
    let sent = grouped(step.sent.iter().map(message)).into_iter().map(|(message, nodes)| {
        let names: NodeSet = nodes.into_iter().collect();
        catalog.fill("event.sent-to", &[("what", message.into()), ("names", names.into())])
    });
    let sent = join(sent, &catalog.comma());
    // Not a list argument: the commas inside a label must stay as they are.
    (!sent.is_empty())
        .then(|| catalog.fill("event.sends", &[("node", step.node.into()), ("messages", sent.into())]))
}

/// Describes a safety violation and its evidence.
pub fn broken(violation: &Violation, catalog: &MessageCatalog) -> String {
    let name = catalog.get(&format!("guarantee.{}.name", violation.guarantee)).to_string();
    let witness = catalog.format(&violation.text());
    catalog.fill("event.broken", &[("guarantee", name.into()), ("witness", witness.into())])
}

/// The address of a message in a command, such as `n1>n2 vote`.
pub fn address(message: &dyn AnyEnvelope) -> String {
    format!("{}>{} {}", message.from(), message.to(), message.kind().line)
}

/// The fields of a message on one line.
pub fn contents(message: &dyn AnyEnvelope) -> String {
    fields(message).join("  ")
}

/// Each field of a message as `name value`.
pub fn fields(message: &dyn AnyEnvelope) -> Vec<String> {
    message.fields().into_iter().map(|(name, value)| format!("{name} {value}")).collect()
}

/// The contents of a message in short form: `t2 ✓`, `1.n1:A`, `t2 2:x 2:y`, or `t2 +2` if entries are only
/// counted. `yes` and `no` are the symbols for booleans.
pub fn brief(message: &dyn AnyEnvelope, (yes, no): (&str, &str), counted: bool) -> String {
    let (mut text, label) = (String::new(), message.label());
    for (name, value) in message.fields() {
        let sign = label.iter().find(|(inner, _)| *inner == name).map(|(_, sign)| *sign);
        let Some(sign) = sign.or(label.is_empty().then_some(" ")) else { continue };
        match value {
            Datum::Nothing if name != "value" => {}
            Datum::Flag(flag) => text.push_str(&format!("{sign}{}", if flag { yes } else { no })),
            Datum::Entries(entries) if entries.is_empty() => {}
            Datum::Entries(entries) if counted => text.push_str(&format!("{sign}+{}", entries.len())),
            value => text.push_str(&format!("{sign}{value}")),
        }
    }
    text.trim_start().into()
}

/// Describes why a command failed.
pub fn stop(stop: &Stop, catalog: &MessageCatalog) -> String {
    match stop {
        Stop::Trouble(inner) => diagnostic(inner, catalog),
        Stop::False(inner) => failed_expectation(inner, catalog),
    }
}

/// Formats an error on one line, with the closest valid word and the list of valid words.
pub fn diagnostic(error: &Diagnostic, catalog: &MessageCatalog) -> String {
    catalog.diagnostic(error)
}

/// Formats a failed expectation, with the values of its subexpressions on a second line.
pub fn failed_expectation(failure: &FailedExpectation, catalog: &MessageCatalog) -> String {
    let text = catalog.format(&failure.what);
    let parts = failure.parts.iter().map(|(part, value)| format!("{part} = {value}"));
    if failure.parts.is_empty() { text } else { format!("{text}\n  {}", join(parts, "   ")) }
}

old_names!(session::describe);
