//! The result column of a sequence diagram: what a step did, in one line.
//!
//! Each rule that the node applied gives one clause. That is the first sentence of the rule's explanation, unless the
//! catalog has a form for diagrams under `result.<protocol>.<rule>`. A narrow column prefers that key with `-short`.

use super::outline::Span;
use crate::history::timeline::Timeline;
use crate::i18n::MessageCatalog;
use crate::model::overview::Tone;
use crate::model::rule::EXPECTED;
use crate::model::text::{distinct, join};
use crate::model::{
    AnyInFlight, Datum, Event, Facts, NodeSet, Reading, Reason, SafetyHistory, UiText, Violation,
};
use crate::protocol::news;
use crate::session::describe;
use crate::sim::{Simulation, Step};

/// The number of clauses beyond which those in the middle are left out.
const MAX_CLAUSES: usize = 5;

/// The result of a step, given the safety history before it and the cluster after it.
pub(super) fn of(
    step: &Step,
    before: &SafetyHistory,
    after: &dyn Simulation,
    is_short: bool,
    catalog: &MessageCatalog,
) -> (String, Tone) {
    let mut text = actions(step, after.profile().name, is_short, catalog);
    if let Some(((_, node), message)) = step.change.as_ref().zip(step.letter.as_deref())
        && let Some(count) = news::acceptances(node, message, [before, after.ledger()])
    {
        let counted = UiText::plain("sequence.counted").with("text", text).with("count", count);
        text = catalog.format(&counted.with("all", usize::from(after.config().nodes)));
    }
    let chosen = newly_chosen(step, before, after);
    for value in &chosen {
        text = catalog.format(&value.clone().with("text", text));
    }
    // Violations come first, because a narrow column loses the end of the text.
    if !step.broke.is_empty() {
        let name = |it: &Violation| catalog.get(&format!("guarantee.{}.name", it.guarantee)).to_string();
        let names = join(step.broke.iter().map(name), ", ");
        text = catalog.format(&UiText::plain("sequence.violated").with("names", names).with("text", text));
    }
    let is_bad = !step.broke.is_empty() || step.reasons.iter().any(|reason| reason.broken.is_some());
    let tone = match () {
        () if is_bad => Tone::Bad,
        () if !chosen.is_empty() || !step.told.is_empty() => Tone::Good,
        () => Tone::Neutral,
    };
    (text, tone)
}

/// What the node did, or what happened if no node acted.
fn actions(step: &Step, protocol: &str, is_short: bool, catalog: &MessageCatalog) -> String {
    let is_redundant = |reason: &Reason| {
        let covers = |other: &Reason| reason.rule.beside.iter().any(|rule| rule.name == other.rule.name);
        reason.says == EXPECTED || reason.broken.is_none() && step.reasons.iter().any(covers)
    };
    let reasons = step.reasons.iter().filter(|reason| !is_redundant(reason));
    let mut clauses = distinct(reasons.map(|reason| clause(reason, protocol, is_short, catalog)));
    if clauses.is_empty() || matches!(step.event, Event::Crash(_) | Event::Restart(_)) {
        clauses.insert(0, event(step, catalog));
    }
    if !step.told.is_empty() {
        clauses.push(catalog.format(&UiText::plain("sequence.replies").with("node", step.node)));
    }
    if clauses.len() > MAX_CLAUSES {
        clauses.splice(MAX_CLAUSES - 2..clauses.len() - 2, [String::from("…")]);
    }
    // A clause with the same subject as the one before it does without.
    let subject = step.node.map(|node| format!("{node} ")).unwrap_or_default();
    let mut text = clauses[0].clone();
    for pair in clauses.windows(2) {
        let (key, next) = match pair[1].strip_prefix(&subject).filter(|_| pair[0].starts_with(&subject)) {
            Some(predicate) => ("sequence.and", predicate),
            None => ("sequence.then", pair[1].as_str()),
        };
        text = catalog.fill(key, &[("text", text.into()), ("next", String::from(next).into())]);
    }
    text
}

fn clause(reason: &Reason, protocol: &str, is_short: bool, catalog: &MessageCatalog) -> String {
    let whole = reason.text(protocol);
    let form = |suffix: &str| {
        Some(format!("result.{}{suffix}", whole.key.strip_prefix("rule.")?)).filter(|key| catalog.has(key))
    };
    let text = match is_short.then(|| form("-short")).flatten().or_else(|| form("")) {
        Some(key) => catalog.fill(&key, &whole.values),
        None => catalog.first_sentence(&whole),
    };
    match reason.broken.filter(|bug| whole.key.starts_with(&format!("bug.{}.", bug.name))) {
        Some(bug) if *bug != crate::model::rule::RECORDED => {
            catalog.fill("sequence.bug", &[("text", text.into())])
        }
        _ => text,
    }
}

/// An event without the rules that it triggered.
fn event(step: &Step, catalog: &MessageCatalog) -> String {
    let key = match step.event {
        Event::Drop(_) => match step.lost.as_ref().map(|lost| &*lost.key) {
            Some("event.lost-down") => "sequence.dropped-down",
            Some("event.lost-cut") => "sequence.dropped-cut",
            _ => "sequence.dropped",
        },
        Event::Hold(_) => "sequence.delayed",
        Event::Release(_) => "sequence.released",
        Event::Duplicate(_) => "sequence.duplicated",
        Event::Deliver(_) => "sequence.receives",
        Event::Request(..) | Event::Read(..) => "sequence.receives-request",
        _ => {
            // These sentences contain no text of the user's, so the first period ends the first sentence.
            let text = describe::event_sentence(&step.event, None, catalog) + " ";
            let end = [". ", "。"].iter().filter_map(|period| text.find(period)).min();
            return text[..end.unwrap_or(text.len())].trim_end().into();
        }
    };
    let node = step.letter.as_ref().map(|message| message.to()).or(step.node);
    catalog.format(&UiText::plain(key).with("node", node))
}

/// The values that became chosen in a step, in protocols that have the fact `chosen`. No node's rule says this, because
/// the acceptor that completes the majority does not know it.
fn newly_chosen(step: &Step, before: &SafetyHistory, after: &dyn Simulation) -> Vec<UiText> {
    let read = |name: &str, history: &SafetyHistory| match after
        .profile()
        .facts
        .iter()
        .find(|fact| fact.name.name == name)
        .map(|fact| &fact.read)
    {
        Some(Reading::Outcome(read)) => read(history).items().unwrap_or_default(),
        _ => Vec::new(),
    };
    if !step.reasons.iter().any(|reason| reason.rule.name.starts_with("accept") || reason.broken.is_some()) {
        return Vec::new();
    }
    // Both lists are sorted, and a chosen value stays chosen.
    let mut known = read("chosen", before).into_iter().peekable();
    let new = read("chosen", after.ledger()).into_iter().filter(|value| known.next_if_eq(value).is_none());
    let text = |chosen: Datum| {
        let is_known = read("decided", after.ledger()).contains(&chosen);
        let value = match chosen {
            Datum::Record(parts) => {
                parts.into_iter().find(|(name, _)| *name == "value").map(|it| it.1).into()
            }
            value => value,
        };
        UiText::plain(if is_known { "result.chosen" } else { "result.chosen-unknown" }).with("value", value)
    };
    new.map(text).collect()
}

/// Says that a folded row changes nothing, and which nodes its messages did not reach.
pub(super) fn of_fold(span: Span, timeline: &Timeline<'_>, catalog: &MessageCatalog) -> String {
    let mut unreached = NodeSet::default();
    for moment in (span.first..=span.last).filter_map(|step| timeline.moment(step)) {
        if let (Event::Drop(_), Some(route)) = (&moment.event, moment.mark.route) {
            unreached.insert(route.to);
        }
    }
    let key = if unreached.is_empty() { "sequence.idle" } else { "sequence.idle-dropped" };
    catalog.format(&UiText::plain(key).with("names", unreached))
}

/// Where a message in flight is going, and why it cannot arrive.
pub(super) fn in_flight(flight: &AnyInFlight, facts: &Facts, catalog: &MessageCatalog) -> String {
    let (from, to) = (flight.letter.from(), flight.letter.to());
    let key = match facts.node(to) {
        _ if flight.held => "sequence.in-flight-delayed",
        Some(node) if !node.up => "sequence.in-flight-down",
        _ if facts.is_cut(from, to) => "sequence.in-flight-cut",
        Some(node) if node.paused => "sequence.in-flight-paused",
        _ => "sequence.in-flight",
    };
    catalog.format(&UiText::plain(key).with("node", to))
}
