//! The questions for `why-not` in Multi-Paxos: why a command is not chosen, why a node has not learned or applied
//! a slot, and why it does not lead.
//!
//! Each question has two functions. One lists the arguments for which a node is waiting for it now, and the other,
//! named `why_not_*`, returns the obstacles for given arguments.
//!
//! An answer lists each [`Obstacle`] that may hold up a slot or a leader.

use super::fields::{APPLIED, DECIDED, PROPOSER};
use super::guarantees::{chosen_slot, is_chosen, records_by_slot};
use super::overview::tally;
use super::{MultiPaxos, Proposer, SlotValue};
use crate::model::QuestionArgument::{Index, Node, Value};
use crate::model::why_not::MessagePredicate;
use crate::model::{
    AnyEnvelope, Ballot, Command, Datum, EarlierEvent, Facts, MessageKind, NodeFacts, NodeId, Obstacle,
    SafetyHistory, UiText, WhyNot,
};
use crate::protocol::paxos::explain::status;
use crate::protocol::paxos::message::{ACCEPTED, DECIDE, PROPOSE};
use crate::protocol::paxos::why_not::BallotObstacles;

/// The questions for `why-not`.
pub static WHY_NOT: &[&WhyNot] = &[
    &WhyNot::new("choose", &[Value], unchosen_commands, why_not_choose),
    &WhyNot::new("apply", &[Node, Index], unapplied_decisions, why_not_apply),
    &WhyNot::new("decide", &[Node, Index], |_| Vec::new(), why_not_decide),
    &WhyNot::new("lead", &[Node], |_| Vec::new(), why_not_lead),
];

/// Why a node is not the leader: it is stopped, lacks promises, follows another node, or has not started a ballot.
fn why_not_lead(facts: &Facts, arguments: &[Datum]) -> Vec<Obstacle> {
    let [Datum::Node(id)] = *arguments else { return Vec::new() };
    let Some(node) = facts.node(id) else { return Vec::new() };
    if !node.up || node.paused {
        return vec![Obstacle::DownOrPaused(id)];
    }

    let server = node.state_as::<MultiPaxos>();
    let about_node = |key| UiText::plain(key).with("node", id);
    match &server.proposer {
        Some(proposer) if proposer.is_leader => {
            let leads = |node: &NodeFacts| node.state_as::<MultiPaxos>().leader().is_some();
            let election = EarlierEvent::BecameTrue(id, PROPOSER.whole(), Box::new(leads));
            vec![Obstacle::TextAtEvent(
                about_node("why-not.leads-ballot").with("ballot", proposer.ballot),
                election,
            )]
        }
        Some(proposer) => {
            let tally = status::promise_tally(proposer.ballot, proposer.promises, facts);
            vec![Obstacle::Text(tally.sentence()), Obstacle::AwaitedVoters(tally.uncounted_voters())]
        }
        None if !server.has_elections() => vec![Obstacle::Text(about_node("why-not.no-ballot"))],
        None => {
            let is_heard = |leader: &NodeId| {
                facts.leaders().any(|it| it.id == *leader && !it.paused) && facts.can_deliver(*leader, id)
            };
            vec![Obstacle::Text(match server.known_leader().filter(is_heard) {
                Some(leader) => about_node("why-not.follows-ballot").with("leader", leader),
                None => about_node("why-not.awaits-timeout"),
            })]
        }
    }
}

/// The requests whose clients are waiting, each with its node.
fn waiting_requests(facts: &Facts) -> impl Iterator<Item = (NodeId, &SlotValue)> {
    let servers = facts.nodes.iter().map(NodeFacts::state_as::<MultiPaxos>);
    servers.flat_map(|server| server.waiting.iter().map(|value| (server.id, value)))
}

/// Whether a value is displayed as this command. Several requests may have the same text.
fn has_text(value: &SlotValue, command: &Command) -> bool {
    Datum::from(value.clone()) == Datum::from(command)
}

/// Whether a value is a request for this command that is not chosen in any slot.
fn is_open_request(value: &SlotValue, command: &Command, facts: &Facts) -> bool {
    has_text(value, command) && !is_chosen(&facts.safety, |chosen| chosen == value)
}

fn about_command(key: &'static str, command: &Command) -> UiText {
    UiText::plain(key).with("value", command)
}

fn about_slot(key: &'static str, node: NodeId, slot: u64) -> UiText {
    UiText::plain(key).with("node", node).with("slot", slot)
}

/// The commands of waiting clients that are not chosen in any slot.
fn unchosen_commands(facts: &Facts) -> Vec<Vec<Datum>> {
    let mut open = Vec::new();
    for (_, value) in waiting_requests(facts) {
        let command = Datum::from(value.clone());
        if !is_chosen(&facts.safety, |chosen| Datum::from(chosen.clone()) == command) {
            open.push(vec![command]);
        }
    }
    open
}

/// When a command was chosen, or why not. If it was requested several times, a request that is still open comes first.
fn why_not_choose(facts: &Facts, arguments: &[Datum]) -> Vec<Obstacle> {
    let [Datum::Command(command)] = arguments else { return Vec::new() };
    let open_request = waiting_requests(facts).find(|(_, value)| is_open_request(value, command, facts));
    if open_request.is_none() && is_chosen(&facts.safety, |value| has_text(value, command)) {
        return already_chosen(command, facts);
    }

    let contact = open_request.map(|(node, _)| node);
    let mut obstacles = obstacles_of_proposers(command, contact, facts);
    if obstacles.is_empty() {
        obstacles = why_not_proposed(command, contact);
    }

    if let Some((node, value)) = open_request {
        obstacles.push(trial_of_request(node, value.clone(), command));
    }
    obstacles
}

/// What holds up each proposer that is working on a command. `contact` is the node at which its client is waiting.
fn obstacles_of_proposers(command: &Command, contact: Option<NodeId>, facts: &Facts) -> Vec<Obstacle> {
    let mut obstacles = Vec::new();
    for node in &facts.nodes {
        let Some(proposer) = &node.state_as::<MultiPaxos>().proposer else { continue };
        if proposer.is_leader {
            obstacles.extend(obstacles_of_leader(proposer, command, facts));
        } else if contact == Some(node.id) {
            // In phase 1, a proposer works only for its own clients.
            let shortfall = BallotObstacles::of_promises(command, proposer.ballot, proposer.promises, facts);
            obstacles.extend(shortfall.into_obstacles());
        }
    }
    obstacles
}

/// What holds up each slot in which a leader has proposed a command.
fn obstacles_of_leader(leader: &Proposer, command: &Command, facts: &Facts) -> Vec<Obstacle> {
    let mut obstacles = Vec::new();
    for (slot, (ballot, value)) in &leader.slots {
        if is_open_request(value, command, facts) {
            obstacles.extend(why_not_chosen_in_slot(*slot, *ballot, value, facts));
        }
    }
    obstacles
}

/// Says that no proposer is working on a command, and what became of the last proposal for it, if there was one.
fn why_not_proposed(command: &Command, contact: Option<NodeId>) -> Vec<Obstacle> {
    let sentence = match contact {
        Some(node) => about_command("why-not.not-proposing", command).with("node", node),
        None => about_command("why-not.nobody-proposes", command),
    };

    let value = Some(Datum::from(command));
    let proposals: MessagePredicate =
        Box::new(move |message| *message.kind() == PROPOSE && message.field("value") == value);
    vec![Obstacle::Text(sentence), Obstacle::FromSentMessage(proposals, fate_of_slot)]
}

/// Runs a copy of the cluster to see whether a request gets chosen.
fn trial_of_request(contact: NodeId, value: SlotValue, command: &Command) -> Obstacle {
    let success = about_command("why-not.then-chosen-slot", command);
    let goal = move |_: &NodeFacts, history: &SafetyHistory| {
        let slot = chosen_slot(history, |chosen| *chosen == value)?;
        Some(success.clone().with("slot", slot))
    };
    Obstacle::TrialRun(contact, Box::new(goal))
}

/// Says when a command was chosen. If its client is still waiting, also says why that node has not applied it.
fn already_chosen(command: &Command, facts: &Facts) -> Vec<Obstacle> {
    let wanted = command.clone();
    let since =
        EarlierEvent::first_satisfying(move |history| is_chosen(history, |value| has_text(value, &wanted)));
    let mut obstacles = vec![Obstacle::TextAtEvent(about_command("why-not.did-choose", command), since)];

    if let Some((node, value)) = waiting_requests(facts).find(|(_, value)| has_text(value, command))
        && let Some(slot) = chosen_slot(&facts.safety, |chosen| chosen == value)
    {
        // If the node is waiting for this very slot, that answer says itself when the command was chosen.
        if facts.nodes[node.index()].state_as::<MultiPaxos>().last_applied + 1 == slot {
            obstacles.clear();
        }
        obstacles.extend(why_not_apply(facts, &[node.into(), slot.into()]));
    }
    obstacles
}

/// Why a proposal is not chosen in its slot: another value is, or too few have accepted it.
fn why_not_chosen_in_slot(slot: u64, ballot: Ballot, value: &SlotValue, facts: &Facts) -> Vec<Obstacle> {
    let ballots = records_by_slot(&facts.safety).get(slot).cloned().unwrap_or_default();
    if let Some(rival) = ballots.chosen.first() {
        let sentence = about_slot("why-not.slot-taken", ballot.proposer, slot);
        return vec![Obstacle::Text(sentence.with("value", value.clone()).with("other", rival.clone()))];
    }

    let shortfall = BallotObstacles::of_acceptances(&ballots, value, ballot, Some(slot), facts);
    shortfall.into_obstacles().collect()
}

/// What became of the slot of a proposal that no leader pursues.
fn fate_of_slot(facts: &Facts, proposal: &dyn AnyEnvelope) -> Vec<Obstacle> {
    let Some(Datum::Number(slot)) = proposal.field("slot") else { return Vec::new() };
    let rival = records_by_slot(&facts.safety).get(slot).and_then(|ballots| ballots.chosen.first());

    let key = if rival.is_some() { "why-not.slot-lost" } else { "why-not.slot-abandoned" };
    let sentence = UiText::plain(key).with("value", proposal.field("value")).with("slot", slot);
    vec![Obstacle::Text(sentence.with("other", rival.cloned()))]
}

/// Why too few acceptors have accepted a Propose message.
fn missing_acceptances(facts: &Facts, proposal: &dyn AnyEnvelope) -> Vec<Obstacle> {
    let Some(Datum::Number(slot)) = proposal.field("slot") else { return Vec::new() };
    let Some(Datum::Ballot(ballot)) = proposal.field("ballot") else { return Vec::new() };
    let ballots = records_by_slot(&facts.safety).get(slot).cloned().unwrap_or_default();

    // A message shows only the text of its value. The history has the whole value once an acceptor has accepted it, and
    // until then there are no acceptances to look up, so the text is enough.
    let accepted = ballots.proposed.get(ballot.to_key()).and_then(|values| values.first());
    let value = match (accepted, proposal.field("value")) {
        (Some(value), _) => value.clone(),
        (None, Some(Datum::Command(command))) => SlotValue { command: Some(command), ..SlotValue::default() },
        (None, _) => SlotValue::default(),
    };
    BallotObstacles::of_acceptances(&ballots, &value, ballot, Some(slot), facts).into_obstacles().collect()
}

/// Each node that knows of a decision that it cannot apply, with the first such slot.
fn unapplied_decisions(facts: &Facts) -> Vec<Vec<Datum>> {
    let mut open = Vec::new();
    for node in &facts.nodes {
        let server = node.state_as::<MultiPaxos>();
        if let Some((slot, _)) = server.decided.range(server.last_applied + 1..).next() {
            open.push(vec![node.id.into(), (*slot).into()]);
        }
    }
    open
}

/// Runs a copy of the cluster to see whether `is_done` becomes true of a node and a slot. `key` names the sentence that
/// reports success.
///
/// There is nothing to try if no client is waiting, and neither this slot nor a later one is in use.
fn trial_of_slot(
    key: &'static str,
    node: NodeId,
    slot: u64,
    facts: &Facts,
    is_done: fn(&MultiPaxos, u64) -> bool,
) -> Option<Obstacle> {
    let this_or_later = slot..=u64::MAX;
    let descending = false;
    let is_in_use = records_by_slot(&facts.safety).first_in(&this_or_later, descending).is_some();
    if !is_in_use && waiting_requests(facts).next().is_none() {
        return None;
    }

    let goal = move |after: &NodeFacts, _: &SafetyHistory| {
        let is_reached = after.id == node && is_done(after.state_as(), slot);
        if is_reached { Some(about_slot(key, node, slot).with("index", slot)) } else { None }
    };
    Some(Obstacle::TrialRun(node, Box::new(goal)))
}

/// A node applies slots in order, so the obstacle is the first slot whose value it does not know.
fn why_not_apply(facts: &Facts, arguments: &[Datum]) -> Vec<Obstacle> {
    let [Datum::Node(node), Datum::Number(slot)] = *arguments else { return Vec::new() };
    let Some(server) = facts.node(node).map(NodeFacts::state_as::<MultiPaxos>) else { return Vec::new() };
    if server.last_applied >= slot {
        let reached = EarlierEvent::RaisedTo(node, APPLIED.whole(), slot);
        return vec![Obstacle::TextAtEvent(about_slot("why-not.did-apply", node, slot), reached)];
    }

    let first_unknown = server.last_applied + 1;
    let mut obstacles = Vec::new();
    if first_unknown < slot && !facts.down().contains(node) {
        obstacles.push(Obstacle::Text(about_slot("why-not.gap", node, first_unknown).with("index", slot)));
    }
    obstacles.extend(why_slot_is_unknown(node, first_unknown, facts));

    let trial =
        trial_of_slot("why-not.then-applies", node, slot, facts, |server, slot| server.last_applied >= slot);
    obstacles.extend(trial);
    obstacles
}

/// When a node learned the value of a slot, or why it has not.
fn why_not_decide(facts: &Facts, arguments: &[Datum]) -> Vec<Obstacle> {
    let [Datum::Node(node), Datum::Number(slot)] = *arguments else { return Vec::new() };
    let Some(server) = facts.node(node).map(NodeFacts::state_as::<MultiPaxos>) else { return Vec::new() };
    if let Some((_, value)) = server.decided.get(&slot) {
        let sentence = about_slot("why-not.slot-known", node, slot).with("value", value.clone());
        return vec![Obstacle::TextAtEvent(sentence, EarlierEvent::LastWrite(node, DECIDED.index(slot)))];
    }

    let mut obstacles = why_slot_is_unknown(node, slot, facts);
    let trial = trial_of_slot("why-not.then-decides", node, slot, facts, |server, slot| {
        server.decided.contains_key(&slot)
    });
    obstacles.extend(trial);
    obstacles
}

/// Why a node does not know the value of a slot: it is down, nothing is chosen there, or the news has not reached it.
fn why_slot_is_unknown(node: NodeId, slot: u64, facts: &Facts) -> Vec<Obstacle> {
    if facts.down().contains(node) {
        return vec![
            Obstacle::Text(about_slot("why-not.decide-down", node, slot)),
            Obstacle::DownOrPaused(node),
        ];
    }

    let Some(value) = chosen_value(&facts.safety, slot) else {
        let proposals: MessagePredicate = Box::new(move |message| is_about_slot(message, &PROPOSE, slot));
        return vec![
            Obstacle::Text(about_slot("why-not.slot-open", node, slot)),
            Obstacle::FromSentMessage(proposals, missing_acceptances),
        ];
    };

    let chosen_at = EarlierEvent::first_satisfying(move |history| chosen_value(history, slot).is_some());
    let unaware = about_slot("why-not.slot-untold", node, slot).with("value", value.clone());
    let unaware = Obstacle::TextNamingStep(unaware, chosen_at);

    // A node with a ballot of its own is waiting for that ballot.
    if let Some(tally) = tally(facts.nodes[node.index()].state_as(), slot, facts) {
        return vec![
            unaware,
            Obstacle::Text(tally.sentence()),
            Obstacle::AwaitedVoters(tally.uncounted_voters()),
        ];
    }

    // The node has forgotten the value in a crash, or a Decide or Accepted for it has not arrived, or none was sent.
    let forgot = about_slot("why-not.decide-forgot", node, slot);
    vec![
        unaware,
        Obstacle::FirstOf(vec![
            vec![Obstacle::TextIfEvent(forgot, EarlierEvent::LastWrite(node, DECIDED.index(slot)))],
            vec![fate_of_message(&DECIDE, node, slot)],
            facts.config.node_ids().map(|acceptor| missing_acceptance(acceptor, node, slot)).collect(),
            vec![fate_of_message(&ACCEPTED, node, slot)],
            vec![Obstacle::Text(about_slot("why-not.slot-unsent", node, slot))],
        ]),
    ]
}

fn chosen_value(history: &SafetyHistory, slot: u64) -> Option<&SlotValue> {
    records_by_slot(history).get(slot)?.chosen.first()
}

fn is_about_slot(message: &dyn AnyEnvelope, kind: &MessageKind, slot: u64) -> bool {
    message.kind() == kind && message.field("slot") == Some(slot.into())
}

/// What became of the newest message of this type that was sent to a node about a slot.
fn fate_of_message(kind: &'static MessageKind, to: NodeId, slot: u64) -> Obstacle {
    Obstacle::MessageFate(Box::new(move |message| message.to() == to && is_about_slot(message, kind, slot)))
}

/// What holds up the newest Accepted that an acceptor has sent to a node about a slot.
fn missing_acceptance(acceptor: NodeId, to: NodeId, slot: u64) -> Obstacle {
    Obstacle::Undelivered(Box::new(move |message| {
        message.from() == acceptor && message.to() == to && is_about_slot(message, &ACCEPTED, slot)
    }))
}
