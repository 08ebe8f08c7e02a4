//! The guarantees of Multi-Paxos: those of Paxos for each slot, and one order of execution.
//!
//! Each check looks at the slots that one step changed at one node, and returns a witness if that violates its
//! guarantee. It compares them with the [`Record`] of everything that was ever accepted, decided and executed.
//!
//! [`Guarantee`] explains what a check of the slots receives and returns.

use super::{MultiPaxos, SlotValue, Slots, fields::PROMISED};
use crate::model::{
    Datum, Guarantee, NodeChange, RenamingHasher, SafetyHistory, SharedMap, ViolationValues, safety,
};
use crate::protocol::{paxos::PaxosRecord, same_order::Executed};
use std::collections::BTreeSet;
use std::hash::Hash;

/// The safety properties that are checked after every step.
pub static ALL: &[&Guarantee] = &[
    &Guarantee {
        violation_text: "broken-slot",
        ..Guarantee::new("agreement", "Paxos Made Simple §2.1, §3", agreement)
    },
    &Guarantee::new("validity", "Paxos Made Simple §2.1, §3", validity),
    &Guarantee::new("decided_is_chosen", "Paxos Made Simple §2.1, §3", decided_is_chosen),
    &Guarantee {
        violation_text: "broken-slot",
        ..Guarantee::new("one_value_per_ballot", "Paxos Made Simple §2.2, §3", one_value_per_ballot)
    },
    &Guarantee::new("promises_never_fall", "Paxos Made Simple §2.2", promises_never_fall)
        .contradicted_events(|violation| violation.last_write_of("node", PROMISED.whole())),
    &Guarantee::new("same_order", "Paxos Made Simple §3", same_order),
];

/// No slot has two chosen values, and no two learners announce different values for it.
fn agreement(change: &NodeChange<'_>, history: &SafetyHistory) -> Option<ViolationValues> {
    check_changed_slots(change, history, |_, ballots| ballots.conflict())
}

/// A chosen value is a read, a no-op, or a command that a client has requested.
fn validity(change: &NodeChange<'_>, history: &SafetyHistory) -> Option<ViolationValues> {
    check_changed_slots(change, history, |_, ballots| {
        let invalid = ballots.chosen.iter().find(|value| !is_valid(value, history))?;
        Some(vec![("value", invalid.clone().into())])
    })
}

fn is_valid(value: &SlotValue, history: &SafetyHistory) -> bool {
    value.is_read || value.command.as_ref().is_none_or(|command| history.was_requested(command))
}

/// A learner never announces a value that has not been chosen.
fn decided_is_chosen(change: &NodeChange<'_>, history: &SafetyHistory) -> Option<ViolationValues> {
    check_changed_slots(change, history, |slot, ballots| {
        let (_, value) = change.after.state_as::<MultiPaxos>().decided.get(&slot)?;
        if ballots.chosen.contains(value) {
            return None;
        }
        Some(vec![("node", change.after.id.into()), ("value", value.clone().into())])
    })
}

/// A ballot carries at most one value for each slot.
fn one_value_per_ballot(change: &NodeChange<'_>, history: &SafetyHistory) -> Option<ViolationValues> {
    check_changed_slots(change, history, |slot, ballots| {
        let (ballot, _) = change.after.state_as::<MultiPaxos>().disk.accepted.get(&slot)?;
        ballots.conflict_at(*ballot)
    })
}

/// An acceptor's promise never falls, not even in a crash.
fn promises_never_fall(change: &NodeChange<'_>, _: &SafetyHistory) -> Option<ViolationValues> {
    let (before, after) = change.states_as::<MultiPaxos>();
    change.violation_if_decreased(before.disk.promised, after.disk.promised)
}

/// All nodes execute the same value in each slot.
fn same_order(change: &NodeChange<'_>, history: &SafetyHistory) -> Option<ViolationValues> {
    let node = change.after.id;
    newly_executed(change)
        .find_map(|(slot, value)| history.record::<Record>().executed.conflict(slot, value, node))
}

/// The history that these guarantees are checked against.
#[derive(Clone, Debug, Default)]
pub struct Record {
    /// The ballots of each slot.
    slots: SharedMap<PaxosRecord<SlotValue>>,
    /// The values that were executed in each slot.
    executed: Executed<SlotValue>,
}

impl safety::SafetyRecord for Record {
    fn digest(&self, hasher: &mut RenamingHasher) {
        self.slots.for_each(|slot, ballots| {
            slot.hash(hasher);
            ballots.digest(hasher);
        });
        self.executed.digest(hasher);
    }
}

/// The ballots of each slot.
pub(crate) fn records_by_slot(history: &SafetyHistory) -> &SharedMap<PaxosRecord<SlotValue>> {
    &history.record::<Record>().slots
}

/// The first slot in which a matching value is chosen.
pub(super) fn chosen_slot(history: &SafetyHistory, matches: impl Fn(&SlotValue) -> bool) -> Option<u64> {
    records_by_slot(history)
        .find_map(|slot, ballots| if ballots.chosen.iter().any(&matches) { Some(slot) } else { None })
}

/// Whether a matching value is chosen in any slot.
pub(super) fn is_chosen(history: &SafetyHistory, matches: impl Fn(&SlotValue) -> bool) -> bool {
    chosen_slot(history, matches).is_some()
}

/// Lists values together with their slots. `select` picks the chosen or the decided values of a slot.
pub(super) fn list_values(
    history: &SafetyHistory,
    select: fn(&PaxosRecord<SlotValue>) -> &BTreeSet<SlotValue>,
) -> Datum {
    let mut list = Vec::new();
    records_by_slot(history).for_each(|slot, ballots| {
        for value in select(ballots) {
            list.push(Datum::Record(vec![("slot", slot.into()), ("value", value.clone().into())]));
        }
    });
    Datum::List(list)
}

/// Adds what a step has accepted, learned and executed to the history.
pub(super) fn record(history: &mut SafetyHistory, change: &NodeChange<'_>) {
    let is_initial_state = change.event.is_none();

    for (slot, (ballot, value)) in newly_accepted(change) {
        // A planted command counts as requested.
        if is_initial_state && let Some(command) = &value.command {
            history.record_request(command);
        }
        history.record_mut::<Record>().slots.entry(slot).record_acceptance(ballot, &value, change);
    }

    for (slot, (_, value)) in newly_decided(change) {
        let ballots = history.record_mut::<Record>().slots.entry(slot);
        // A planted decision counts as chosen, even if the planted state does not show a majority for it.
        if is_initial_state {
            ballots.chosen.insert(value.clone());
        }
        ballots.decided.insert(value);
    }

    for (slot, value) in newly_executed(change) {
        history.record_mut::<Record>().executed.record_value(slot, value, change.after.id);
    }
}

fn newly_accepted(change: &NodeChange<'_>) -> Slots {
    let (before, after) = change.states_as::<MultiPaxos>();
    after.disk.accepted.changes_since(&before.disk.accepted).into_iter().cloned().collect()
}

fn newly_decided(change: &NodeChange<'_>) -> Slots {
    let (before, after) = change.states_as::<MultiPaxos>();
    after.decided.changes_since(&before.decided).into_iter().cloned().collect()
}

fn newly_executed<'a>(change: &NodeChange<'a>) -> impl Iterator<Item = (u64, &'a SlotValue)> {
    let (before, after) = change.states_as::<MultiPaxos>();
    (before.last_applied + 1..=after.last_applied).filter_map(|slot| {
        let (_, value) = after.decided.get(&slot)?;
        Some((slot, value))
    })
}

/// Runs a check on each slot that a step has changed. Returns the first witness, with its slot added.
fn check_changed_slots(
    change: &NodeChange<'_>,
    history: &SafetyHistory,
    check: impl Fn(u64, &PaxosRecord<SlotValue>) -> Option<ViolationValues>,
) -> Option<ViolationValues> {
    let changed: BTreeSet<u64> =
        newly_accepted(change).into_keys().chain(newly_decided(change).into_keys()).collect();
    changed.into_iter().find_map(|slot| {
        let ballots = records_by_slot(history).get(slot)?;
        let mut witness = check(slot, ballots)?;
        witness.push(("slot", slot.into()));
        Some(witness)
    })
}
