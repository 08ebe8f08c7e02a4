//! The questions for `why-not` in Multi-Paxos: a chosen command, a known decision, an applied slot.

use super::fields::{APPLIED, DECIDED};
use super::guarantees::{is_chosen, slots};
use super::{MultiPaxos, SlotValue};
use crate::model::{
    AnyEnvelope, Ballot, Datum, Earlier, Facts, MessageKind, NodeFacts, NodeId, Obstacle, QuestionArgument,
    SafetyHistory, UiText, WhyNot,
};
use crate::protocol::paxos::message::{ACCEPTED, DECIDE, PROPOSE};
use crate::protocol::paxos::why_not::{too_few_acceptances, too_few_promises};

/// The questions for `why-not`.
pub static WHY_NOT: &[&WhyNot] = &[
    &WhyNot::new(
        "choose",
        &[QuestionArgument::Value],
        |facts| waiting(facts).map(|(_, value)| vec![value.clone().into()]).collect(),
        choose,
    ),
    &WhyNot::new("apply", NODE_AND_SLOT, behind_gaps, apply),
    &WhyNot::new("decide", NODE_AND_SLOT, |_| Vec::new(), decide),
];

const NODE_AND_SLOT: &[QuestionArgument] = &[QuestionArgument::Node, QuestionArgument::Index];

/// When a command was chosen, or why not. If it was requested several times, a request that is still open comes first.
fn choose(facts: &Facts, asked: &[Datum]) -> Vec<Obstacle> {
    let [Datum::Text(command)] = asked else { return Vec::new() };
    let text = |key: &'static str| UiText::plain(key).with("value", command);
    let wanted = Datum::from(command);
    let is_asked = move |value: &SlotValue| Datum::from(value.clone()) == wanted;
    let is_open = |value: &SlotValue| is_asked(value) && !is_chosen(&facts.ledger, |it| it == value);
    let client = waiting(facts).find(|(_, value)| is_open(value)).map(|(node, _)| node);
    if client.is_none() && is_chosen(&facts.ledger, &is_asked) {
        // A client still waits if its node has not applied the command.
        let unapplied = waiting(facts).find(|(_, value)| is_asked(value)).and_then(|(node, value)| {
            let slot = slots(&facts.ledger).find(|slot, it| it.chosen.contains(value).then_some(slot))?;
            Some(apply(facts, &[node.id.into(), slot.into()]))
        });
        let since = Earlier::since(move |history| is_chosen(history, &is_asked));
        let chosen = Obstacle::At(text("why-not.did-choose"), since);
        return [chosen].into_iter().chain(unapplied.into_iter().flatten()).collect();
    }
    let mut obstacles = Vec::new();
    for node in &facts.nodes {
        let Some(proposer) = &node.of::<MultiPaxos>().proposer else { continue };
        if proposer.leads {
            let slots = proposer.slots.iter().filter(|(_, (_, value))| is_open(value));
            obstacles.extend(slots.flat_map(|(slot, (ballot, value))| in_slot(*slot, *ballot, value, facts)));
        } else if client.is_some_and(|client| client.id == node.id) {
            obstacles.extend(too_few_promises(command, proposer.ballot, proposer.promises, facts));
        }
    }
    if obstacles.is_empty() {
        let idle = client.map(|node| text("why-not.not-proposing").with("node", node.id));
        obstacles.push(Obstacle::Says(idle.unwrap_or_else(|| text("why-not.nobody-proposes"))));
        let wanted = Some(Datum::from(command));
        let proposes = move |it: &dyn AnyEnvelope| *it.kind() == PROPOSE && it.field("value") == wanted;
        obstacles.push(Obstacle::Sent(Box::new(proposes), abandoned));
    }
    if let Some((node, value)) = waiting(facts).find(|(_, value)| is_open(value)) {
        let (value, result) = (value.clone(), text("why-not.then-chosen"));
        let goal = move |_: &NodeFacts, history: &SafetyHistory| {
            is_chosen(history, |it| *it == value).then(|| result.clone())
        };
        obstacles.push(Obstacle::Trial(node.id, Box::new(goal)));
    }
    obstacles
}

/// Why a proposal is not chosen in its slot.
fn in_slot(slot: u64, ballot: Ballot, value: &SlotValue, facts: &Facts) -> Vec<Obstacle> {
    let ballots = slots(&facts.ledger).get(slot).cloned().unwrap_or_default();
    let Some(other) = ballots.chosen.first() else {
        return too_few_acceptances(&ballots, value, ballot, Some(slot), facts);
    };
    let text = UiText::plain("why-not.slot-taken").with("node", ballot.proposer).with("slot", slot);
    vec![Obstacle::Says(text.with("value", value.clone()).with("other", other.clone()))]
}

fn waiting(facts: &Facts) -> impl Iterator<Item = (&NodeFacts, &SlotValue)> {
    facts.nodes.iter().flat_map(|node| node.of::<MultiPaxos>().waiting.iter().map(move |value| (node, value)))
}

/// What became of the slot of a proposal that no leader pursues.
fn abandoned(facts: &Facts, proposal: &dyn AnyEnvelope) -> Vec<Obstacle> {
    let Some(Datum::Number(slot)) = proposal.field("slot") else { return Vec::new() };
    let other = slots(&facts.ledger).get(slot).and_then(|ballots| ballots.chosen.first());
    let text = UiText::plain(if other.is_some() { "why-not.slot-lost" } else { "why-not.slot-abandoned" });
    let text = text.with("value", proposal.field("value")).with("slot", slot);
    vec![Obstacle::Says(text.with("other", other.cloned()))]
}

/// Why the newest proposal for a slot is not chosen.
fn unaccepted(facts: &Facts, proposal: &dyn AnyEnvelope) -> Vec<Obstacle> {
    let (Some(Datum::Number(slot)), Some(Datum::Ballot(ballot))) =
        (proposal.field("slot"), proposal.field("ballot"))
    else {
        return Vec::new();
    };
    // The history knows only values that were accepted. For any other, its text is enough.
    let ballots = slots(&facts.ledger).get(slot).cloned().unwrap_or_default();
    let value =
        ballots.issued.get(ballot.key()).and_then(|values| values.first().cloned()).unwrap_or_else(|| {
            let command =
                if let Some(Datum::Text(command)) = proposal.field("value") { Some(command) } else { None };
            SlotValue { command, ..SlotValue::default() }
        });
    too_few_acceptances(&ballots, &value, ballot, Some(slot), facts)
}

/// Each node that knows of a decision that it cannot apply, with the first such slot.
fn behind_gaps(facts: &Facts) -> Vec<Vec<Datum>> {
    let behind = |node: &NodeFacts| {
        let server = node.of::<MultiPaxos>();
        let (slot, _) = server.decided.range(server.last_applied + 1..).next()?;
        Some(vec![node.id.into(), (*slot).into()])
    };
    facts.nodes.iter().filter_map(behind).collect()
}

fn about(key: &'static str, node: NodeId, slot: u64) -> UiText {
    UiText::plain(key).with("node", node).with("slot", slot)
}

/// Tries whether a node reaches a state, if a client is waiting, or this slot or a later one is in use.
fn trial(
    result: UiText,
    node: NodeId,
    slot: u64,
    facts: &Facts,
    is_done: fn(&MultiPaxos, u64) -> bool,
) -> Option<Obstacle> {
    let is_used = slots(&facts.ledger).find(|other, _| (other >= slot).then_some(())).is_some();
    if !is_used && waiting(facts).next().is_none() {
        return None;
    }
    let goal = move |after: &NodeFacts, _: &SafetyHistory| {
        (after.id == node && is_done(after.of(), slot)).then(|| result.clone().with("index", slot))
    };
    Some(Obstacle::Trial(node, Box::new(goal)))
}

/// A node applies slots in order, so the obstacle is the first one whose value it does not know.
fn apply(facts: &Facts, asked: &[Datum]) -> Vec<Obstacle> {
    let [Datum::Node(node), Datum::Number(slot)] = *asked else { return Vec::new() };
    let Some(server) = facts.node(node).map(NodeFacts::of::<MultiPaxos>) else { return Vec::new() };
    if server.last_applied >= slot {
        let reached = Earlier::Reached(node, APPLIED.whole(), slot);
        return vec![Obstacle::At(about("why-not.did-apply", node, slot), reached)];
    }
    let first = server.last_applied + 1;
    let has_gap = first < slot && !facts.down().contains(node);
    let gap = has_gap.then(|| Obstacle::Says(about("why-not.gap", node, first).with("index", slot)));
    let trial = trial(about("why-not.then-applies", node, slot), node, slot, facts, |it, slot| {
        it.last_applied >= slot
    });
    gap.into_iter().chain(undecided(node, first, facts)).chain(trial).collect()
}

fn decide(facts: &Facts, asked: &[Datum]) -> Vec<Obstacle> {
    let [Datum::Node(node), Datum::Number(slot)] = *asked else { return Vec::new() };
    let Some(server) = facts.node(node).map(NodeFacts::of::<MultiPaxos>) else { return Vec::new() };
    if let Some((_, value)) = server.decided.get(&slot) {
        let text = about("why-not.slot-known", node, slot).with("value", value.clone());
        return vec![Obstacle::At(text, Earlier::Wrote(node, DECIDED.index(slot)))];
    }
    let knows = |server: &MultiPaxos, slot| server.decided.contains_key(&slot);
    let trial = trial(about("why-not.then-decides", node, slot), node, slot, facts, knows);
    undecided(node, slot, facts).into_iter().chain(trial).collect()
}

/// Why a node does not know the value of a slot.
fn undecided(node: NodeId, slot: u64, facts: &Facts) -> Vec<Obstacle> {
    let sentence = |key| about(key, node, slot);
    if facts.down().contains(node) {
        return vec![Obstacle::Says(sentence("why-not.decide-down")), Obstacle::Stopped(node)];
    }
    let ballots = slots(&facts.ledger).get(slot).cloned().unwrap_or_default();
    let Some(value) = ballots.chosen.first() else {
        let proposes =
            move |it: &dyn AnyEnvelope| *it.kind() == PROPOSE && it.field("slot") == Some(slot.into());
        return vec![
            Obstacle::Says(sentence("why-not.slot-open")),
            Obstacle::Sent(Box::new(proposes), unaccepted),
        ];
    };
    let chosen =
        Earlier::since(move |history| slots(history).get(slot).is_some_and(|it| !it.chosen.is_empty()));
    let newest = |kind: &'static MessageKind| {
        let tells = move |it: &dyn AnyEnvelope| {
            it.to() == node && it.kind() == kind && it.field("slot") == Some(slot.into())
        };
        vec![Obstacle::Message(Box::new(tells))]
    };
    let forgot = Obstacle::If(sentence("why-not.decide-forgot"), Earlier::Wrote(node, DECIDED.index(slot)));
    let ways = vec![
        vec![forgot],
        newest(&DECIDE),
        newest(&ACCEPTED),
        vec![Obstacle::Says(sentence("why-not.slot-unsent"))],
    ];
    vec![
        Obstacle::Names(sentence("why-not.slot-untold").with("value", value.clone()), chosen),
        Obstacle::First(ways),
    ]
}
