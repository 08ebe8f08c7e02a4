//! The fates of requests that become values of Paxos, in its single instance or in a slot.
//!
//! A request's [`WriteFate`] says whether this very request can still get its value chosen. A value is *adoptable* if
//! it is the highest proposal of some majority of acceptors, because a proposer that hears from them must then propose
//! it.
//!
//! A fate is stricter than the [`ValueStatus`] of a value. While a majority has accepted nothing, every value is
//! possible, because some client may request it. But that would be another attempt. This attempt may commit only if a
//! proposer can adopt its value, or is still proposing it.

use super::WriteFate;
use crate::model::{AnyEnvelope, Ballot, ClientReply, Command, Datum, Facts, NodeFacts, Request};
use crate::protocol::multi_paxos::{self, MultiPaxos, SlotValue};
use crate::protocol::paxos::message::PROPOSE;
use crate::protocol::paxos::{PaxosRecord, paxos_record};
use crate::search::exact::acceptors::{self, LastAccepted, ValueStatus};
use crate::search::exact::paxos_run::WantedValue;
use crate::search::exact::{VerdictReason, ballot_in, paxos_state, value_of};
use crate::sim::Simulation;
use std::collections::BTreeSet;

/// The fate of a request in single-decree Paxos whose value is not chosen.
pub(super) fn in_single_decree(sim: &dyn Simulation, facts: &Facts, request: &Request) -> Option<WriteFate> {
    let value = Some(request.command.clone());
    let instance = paxos_state::single_decree(facts);
    let judged = instance.verdict(WantedValue::Value(&value), sim);
    if judged.status == ValueStatus::Impossible {
        return Some(WriteFate::NeverCommits);
    }
    if !matches!(judged.reason, VerdictReason::EmptyMajority(_)) {
        return Some(WriteFate::MayCommit);
    }

    // The value is possible only because any value is. This attempt has a chance if its own proposals can still arrive.
    let mut acceptors = instance.acceptors;
    accept_proposals_in_flight(facts, None, &request.command, &value, &mut acceptors);
    if acceptors::ballot_forcing_adoption(&acceptors, &value).is_some() {
        Some(WriteFate::MayCommit)
    } else if request.is_pending() {
        None
    } else {
        Some(WriteFate::NotAccepted)
    }
}

/// The fate of a request in Multi-Paxos whose value is not chosen in any slot.
pub(super) fn in_slots(sim: &dyn Simulation, facts: &Facts, request: &Request) -> Option<WriteFate> {
    let command = &request.command;
    let value = SlotValue { command: Some(command.clone()), request: request.ticket.index, is_read: false };

    // Without elections, a node proposes its client's command in one slot after another until it is chosen.
    if replicas(facts).any(|replica| !replica.has_elections() && replica.has_client_for(&value)) {
        return Some(WriteFate::MayCommit);
    }

    // Otherwise a new leader would have to adopt it in a slot in which it has been proposed.
    let slots = open_slots_with(facts, &value);
    if slots.iter().any(|slot| is_adoptable_in(*slot, command, &value, facts)) {
        return Some(WriteFate::MayCommit);
    }

    if slots.is_empty() || is_impossible_in(&slots, command, sim, facts) {
        Some(WriteFate::NeverCommits)
    } else {
        None
    }
}

/// The fate of a confirmed value, if another one was chosen or decided in the same instance.
pub(super) fn rival_value(facts: &Facts, reply: &ClientReply) -> Option<WriteFate> {
    let confirmed = reply.command();
    let values: Vec<Option<Command>> = match reply.log_index() {
        None => {
            let ballots = paxos_record(&facts.safety);
            ballots.chosen.union(&ballots.decided).cloned().map(Some).collect()
        }
        Some(slot) => {
            let ballots = multi_paxos::guarantees::records_by_slot(&facts.safety).get(slot)?;
            ballots.chosen.union(&ballots.decided).cloned().map(value_of).collect()
        }
    };
    values.into_iter().find(|value| value.as_ref() != Some(confirmed)).map(WriteFate::OtherValueChosen)
}

fn replicas(facts: &Facts) -> impl Iterator<Item = &MultiPaxos> {
    facts.nodes.iter().map(NodeFacts::state_as)
}

/// Whether some majority reports a request's `value` as its highest in a slot, once the proposals in flight have arrived.
fn is_adoptable_in(slot: u64, command: &Command, value: &SlotValue, facts: &Facts) -> bool {
    let mut acceptors: Vec<_> =
        replicas(facts).map(|replica| replica.accepted().get(&slot).cloned()).collect();

    // A message shows its command but not its request, so it counts only if no other request has that command.
    if is_only_request_for(command, facts) {
        accept_proposals_in_flight(facts, Some(slot), command, value, &mut acceptors);
    }

    // An elected leader resends its proposal with each heartbeat.
    let elected =
        replicas(facts).filter(|replica| replica.has_elections()).filter_map(MultiPaxos::open_proposals);
    for (ballot, _) in elected.filter_map(|slots| slots.get(&slot)).filter(|(_, proposed)| proposed == value)
    {
        for (node, accepted) in facts.nodes.iter().zip(&mut acceptors) {
            accept(node, *ballot, value, accepted);
        }
    }
    acceptors::ballot_forcing_adoption(&acceptors, value).is_some()
}

fn is_only_request_for(command: &Command, facts: &Facts) -> bool {
    facts.clients.newest_first().filter(|(_, request)| request.command == *command).count() == 1
}

/// The slots without a chosen value in which this value has been accepted, or may have been proposed.
fn open_slots_with(facts: &Facts, value: &SlotValue) -> BTreeSet<u64> {
    let history = multi_paxos::guarantees::records_by_slot(&facts.safety);
    let mut slots = BTreeSet::new();

    // The history counts and not just the acceptors, because a promise in flight may report an overwritten value.
    history.for_each(|slot, ballots| {
        if ballots.chosen.is_empty() && was_issued(ballots, value) {
            slots.insert(slot);
        }
    });

    // Add the slots in which a leader is proposing the value, or in which a proposal is in flight.
    for (slot, (_, proposed)) in replicas(facts).filter_map(MultiPaxos::open_proposals).flatten() {
        if proposed == value {
            slots.insert(*slot);
        }
    }
    for proposal in proposals_of(value.command.as_ref(), facts) {
        slots.extend(slot_of(proposal));
    }

    slots.retain(|slot| history.get(*slot).is_none_or(|ballots| ballots.chosen.is_empty()));
    slots
}

/// Whether some ballot has carried this value.
fn was_issued(ballots: &PaxosRecord<SlotValue>, value: &SlotValue) -> bool {
    let mut was_issued = false;
    ballots.proposed.for_each(|_, values| was_issued |= values.contains(value));
    was_issued
}

/// Whether no run chooses the command in any of these slots.
fn is_impossible_in(slots: &BTreeSet<u64>, command: &Command, sim: &dyn Simulation, facts: &Facts) -> bool {
    let value = Some(command.clone());
    let mut instances = paxos_state::slots(facts);
    instances.retain(|instance| instance.slot.is_some_and(|slot| slots.contains(&slot)));
    instances
        .iter()
        .all(|instance| instance.verdict(WantedValue::Value(&value), sim).status == ValueStatus::Impossible)
}

/// The Propose messages in flight that carry a command.
fn proposals_of<'a>(
    command: Option<&Command>,
    facts: &'a Facts,
) -> impl Iterator<Item = &'a dyn AnyEnvelope> {
    let wanted = command.cloned();
    facts.messages.iter().map(|flight| &*flight.message).filter(move |message| {
        *message.kind() == PROPOSE && message.field("value").and_then(value_of) == wanted
    })
}

fn slot_of(message: &dyn AnyEnvelope) -> Option<u64> {
    if let Datum::Number(slot) = message.field("slot")? { Some(slot) } else { None }
}

/// Changes `acceptors` as if each proposal of a command in this slot had arrived. `value` is how they store the command.
fn accept_proposals_in_flight<V: Clone>(
    facts: &Facts,
    slot: Option<u64>,
    command: &Command,
    value: &V,
    acceptors: &mut [LastAccepted<V>],
) {
    for proposal in proposals_of(Some(command), facts).filter(|proposal| slot_of(*proposal) == slot) {
        let Some(ballot) = ballot_in(proposal.field("ballot")) else { continue };
        let receiver = proposal.to().index();
        accept(&facts.nodes[receiver], ballot, value, &mut acceptors[receiver]);
    }
}

/// Replaces what an acceptor has `accepted`, unless it has seen a higher ballot.
fn accept<V: Clone>(acceptor: &NodeFacts, ballot: Ballot, value: &V, accepted: &mut LastAccepted<V>) {
    let promised = ballot_in(acceptor.field("promised"));
    if promised.max(accepted.as_ref().map(|(ballot, _)| *ballot)) <= Some(ballot) {
        *accepted = Some((ballot, value.clone()));
    }
}
