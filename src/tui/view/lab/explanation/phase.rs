//! Explains a phase as a whole, from the reasons that its steps recorded.
//!
//! Each node is represented by its most important steps, and nodes that did the same thing for the same reason share a
//! sentence. A rule's sentence for several nodes has the catalog key of the rule, followed by `-all`.

use super::main_reasons;
use super::statement::{Statement, statements};
use crate::catalog;
use crate::i18n::MessageCatalog;
use crate::model::overview::Tone;
use crate::model::text::grouped;
use crate::model::{Activity, Datum, Event, NodeFacts, NodeId, NodeSet, Reason, UiText};
use crate::session::describe;
use crate::sim::Step;
use crate::tui::state::Lab;
use crate::tui::state::lab::phases::PlayedPhase;
use crate::why::suggestions::refuses;
use std::cmp::Reverse;

/// How much a step matters, from least to most.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Weight {
    Nothing,
    Reply,
    Change,
    Rejection,
    Success,
    Loss,
    Violation,
}

fn weight(step: &Step) -> Weight {
    let headlines = step.change.as_ref().map_or(Vec::new(), |(old, new)| catalog::headlines(old, new));
    let has_tone = |tone: Tone| headlines.iter().any(|line| line.tone == tone);
    let answers_rejection = !step.sent.is_empty() && step.letter.as_deref().is_some_and(refuses);
    match () {
        () if !step.is_correct() || step.reasons.iter().any(|it| it.broken.is_some()) => Weight::Violation,
        () if has_tone(Tone::Bad) || steps_down(step) => Weight::Loss,
        () if has_tone(Tone::Good) || !step.told.is_empty() => Weight::Success,
        () if answers_rejection || step.sent.iter().any(|it| refuses(&**it)) => Weight::Rejection,
        () if !headlines.is_empty() => Weight::Change,
        () if !step.sent.is_empty() => Weight::Reply,
        () => Weight::Nothing,
    }
}

/// Whether the nodes have roles such as leader and follower. In the other protocols, a step has no bookkeeping to leave
/// out: each of its reasons leads to the next.
fn has_roles(step: &Step) -> bool {
    step.change.as_ref().is_some_and(|(_, after)| after.profile.office.is_some_and(|it| it.word == "role"))
}

/// Whether a node lost its role as leader or primary.
fn steps_down(step: &Step) -> bool {
    let leads = |node: &NodeFacts| node.status.doing == Activity::Leads;
    has_roles(step) && step.change.as_ref().is_some_and(|(before, after)| leads(before) && !leads(after))
}

/// The reasons of a step, the most important first. A leader steps down before it handles the message.
fn ordered_reasons(step: &Step) -> Vec<&Reason> {
    let mut reasons = main_reasons(step);
    if !has_roles(step) {
        reasons.sort_by_key(|reason| step.reasons.iter().position(|it| std::ptr::eq(it, *reason)));
    }
    let office =
        step.change.as_ref().and_then(|(_, after)| after.profile.office).filter(|_| steps_down(step));
    let had_office =
        |reason: &&Reason| reason.looks.iter().any(|it| it.before && Some(it.part.field) == office);
    reasons.sort_by_key(|reason| !had_office(reason));
    reasons
}

/// The sentences about a phase, the most important first. Each comes with whether an injected bug caused it.
pub fn sentences(phase: &PlayedPhase, lab: &Lab, catalog: &MessageCatalog) -> Vec<(String, bool)> {
    let protocol = lab.facts.profile.name;
    let steps = representatives(&phase.steps);
    let of_step = |step| {
        let mut reasons = ordered_reasons(step);
        reasons.retain(|reason| !phase.result.as_ref().is_some_and(|it| reports(it, reason, protocol)));
        statements(reasons, protocol, Some(lab))
    };
    let stated: Vec<Vec<Statement<'_>>> = steps.iter().copied().map(of_step).collect();
    let count = if steps.iter().any(|step| has_roles(step)) { 1 } else { usize::MAX };
    let leading = stated.iter().flat_map(|of_step| of_step.iter().take(count));
    let others = stated.iter().flat_map(|of_step| of_step.iter().skip(count));
    // What is one node's main reason may be a lesser one of another node. They still share a sentence.
    let mut main = shared_sentences(leading.clone().chain(others), protocol, catalog);
    let lesser = main.split_off(shared_sentences(leading, protocol, catalog).len());
    let mut all: Vec<(String, bool)> = phase.result.iter().map(|it| (catalog.format(it), false)).collect();
    all.extend(main);
    let replying: NodeSet =
        phase.steps.iter().filter(|step| !step.told.is_empty()).filter_map(|step| step.node).collect();
    if !replying.is_empty() {
        all.push((catalog.fill("phase.replies", &[("names", replying.into())]), false));
    }
    all.extend(traffic(&phase.steps, catalog).into_iter().map(|text| (text, false)));
    all.extend(lesser);
    all
}

/// Whether the news that a value is chosen already reports this acceptance.
fn reports(chosen: &UiText, reason: &Reason, protocol: &str) -> bool {
    let value = |name: &str| chosen.values.iter().find(|(known, _)| *known == name).map(|(_, value)| value);
    let is_voter = |node| matches!(value("names"), Some(Datum::Nodes(voters)) if voters.contains(node));
    reason.text(protocol).key == format!("rule.{protocol}.accept")
        && node_of(reason).is_some_and(is_voter)
        && value("ballot") == Some(&reason.value("ballot"))
        && value("index").is_none_or(|slot| *slot == reason.value("slot"))
}

fn node_of(reason: &Reason) -> Option<NodeId> {
    reason.value("node").to_string().parse().ok()
}

/// The steps that stand for the phase, the most important first: for each node, the last of its weightiest steps, and
/// every step that sent or answered a rejection or did worse.
fn representatives(steps: &[Step]) -> Vec<&Step> {
    let handled = steps.iter().filter(|step| !step.reasons.is_empty());
    let weighed: Vec<(Weight, &Step)> = handled.map(|step| (weight(step), step)).collect();
    let is_kept = |(weight, step): &&(Weight, &Step)| {
        let of_node = weighed.iter().filter(|(_, other)| other.node == step.node);
        // A rejection by another node says more than a node's rejection of its own request.
        let is_own_rejection =
            |step: &Step| step.letter.as_deref().is_some_and(|it| refuses(it) && it.from() == it.to());
        // New entries say more than a later commitIndex.
        let appends = |step: &Step| step.reasons.iter().any(|it| it.rule.name == "append-entries");
        let best =
            of_node.max_by_key(|(weight, it)| (*weight, !is_own_rejection(it), appends(it), it.number));
        *weight == Weight::Rejection
            || *weight >= Weight::Loss
            || best.is_some_and(|(_, it)| it.number == step.number)
    };
    let mut kept: Vec<&(Weight, &Step)> = weighed.iter().filter(is_kept).collect();
    // In a contested election, the votes come before the denials.
    let is_contested =
        |step: &Step| weighed.iter().any(|(it, other)| *it == Weight::Change && other.node == step.node);
    let has_contest = kept.iter().any(|(weight, step)| *weight == Weight::Rejection && is_contested(step));
    if has_contest {
        kept.extend(
            weighed.iter().filter(|(weight, step)| *weight == Weight::Change && !step.sent.is_empty()),
        );
    }
    let rank =
        |weight: Weight| if has_contest && weight == Weight::Rejection { Weight::Reply } else { weight };
    kept.sort_by_key(|(weight, step)| (Reverse(rank(*weight)), step.node, step.number));
    kept.dedup_by_key(|(_, step)| step.number);
    kept.into_iter().map(|(_, step)| *step).collect()
}

/// One sentence for each group of reasons that read the same but for their node.
fn shared_sentences<'a>(
    statements: impl Iterator<Item = &'a Statement<'a>>,
    protocol: &str,
    catalog: &MessageCatalog,
) -> Vec<(String, bool)> {
    let whole = |it: &Statement<'_>| it.combined.clone().unwrap_or_else(|| it.reason.text(protocol));
    let plural = |statement: &Statement<'_>| {
        let text = whole(statement);
        let key = format!("{}-all", text.key);
        catalog.has(&key).then(|| UiText { key: key.into(), ..text })
    };
    let wording = |statement: &'a Statement<'a>| {
        let mut text = plural(statement).unwrap_or_else(|| whole(statement));
        text.values.retain(|(name, _)| *name != "node");
        (catalog.format(&text), statement)
    };
    let sentence = |(_, group): (String, Vec<&Statement<'_>>)| {
        let node = |statement: &&Statement<'_>| node_of(statement.reason);
        let (first, names): (_, NodeSet) = (group[0], group.iter().filter_map(node).collect());
        let others: NodeSet = names.iter().filter(|other| Some(*other) != node(&first)).collect();
        let own = first.text(protocol, catalog);
        let text = match plural(first) {
            _ if others.is_empty() => own,
            Some(plural) => catalog.format(&plural.with("names", names)),
            None => describe::sentences(
                [own, catalog.fill("phase.same", &[("names", others.into())])].into_iter(),
            ),
        };
        (text, first.reason.broken.is_some())
    };
    grouped(statements.map(wording)).into_iter().map(sentence).collect()
}

/// Which messages were lost, and which ones arrived if one node received them all.
fn traffic(steps: &[Step], catalog: &MessageCatalog) -> Vec<String> {
    let (lost, mut delivered): (Vec<&Step>, Vec<&Step>) =
        steps.iter().partition(|it| matches!(it.event, Event::Drop(_)));
    delivered.sort_by_key(|step| !step.letter.as_deref().is_some_and(refuses));
    let describe = |key: &'static str, steps: &[&Step], names_senders: bool| -> Vec<String> {
        let messages = steps.iter().filter_map(|step| step.letter.as_deref()).map(|message| {
            let text = UiText { key: key.into(), values: describe::sentence_values(message) };
            let node = if names_senders { message.from() } else { message.to() };
            (catalog.format(&text), (text, node))
        });
        let sentence = |(_, group): (String, Vec<(UiText, NodeId)>)| {
            let names: NodeSet = group.iter().map(|(_, node)| *node).collect();
            catalog.format(&group[0].0.clone().with("names", names))
        };
        grouped(messages).into_iter().map(sentence).collect()
    };
    let has_one_receiver = delivered.len() > 1 && delivered.iter().all(|step| step.node == delivered[0].node);
    let received = if has_one_receiver { describe("phase.received", &delivered, true) } else { Vec::new() };
    [describe("phase.lost", &lost, false), received].concat()
}
