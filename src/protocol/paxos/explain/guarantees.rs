//! The guarantees of Paxos (*Paxos Made Simple*, §2.1 and §2.2).
//!
//! Each check looks at what one step changed at one node, and returns a witness if that violates its guarantee.
//!
//! [`Guarantee`] explains what such a check receives and returns.

use super::fields::PROMISED;
use super::why_not::settled;
use crate::model::{EarlierEvent, Guarantee, NodeChange, SafetyHistory, Violation, ViolationValues};
use crate::protocol::paxos::{Paxos, paxos_record};

/// The safety properties that are checked after every step.
pub static ALL: &[&Guarantee] = &[
    &Guarantee::new("agreement", "Paxos Made Simple §2.1", agreement)
        .contradicted_events(conflicting_choices),
    &Guarantee::new("validity", "Paxos Made Simple §2.1", validity),
    &Guarantee::new("decided_is_chosen", "Paxos Made Simple §2.1", decided_is_chosen),
    &Guarantee::new("one_value_per_ballot", "Paxos Made Simple §2.2", one_value_per_ballot),
    &Guarantee::new("promises_never_fall", "Paxos Made Simple §2.2", promises_never_fall)
        .contradicted_events(|violation| violation.last_write_of("node", PROMISED.whole())),
];

/// No second value is ever chosen, and no two learners announce different values.
fn agreement(_: &NodeChange<'_>, history: &SafetyHistory) -> Option<ViolationValues> {
    paxos_record(history).conflict()
}

/// The events that settled the two values of a violation of agreement.
fn conflicting_choices(violation: &Violation) -> Vec<EarlierEvent> {
    let values = [violation.value("one"), violation.value("other")];
    values.iter().map(|value| settled(&value.to_string().into())).collect()
}

/// Only a value that a client asked for may be chosen.
fn validity(_: &NodeChange<'_>, history: &SafetyHistory) -> Option<ViolationValues> {
    let unrequested = paxos_record(history).chosen.iter().find(|value| !history.was_requested(value))?;
    Some(vec![("value", unrequested.into())])
}

/// A learner never announces a value that has not been chosen.
fn decided_is_chosen(change: &NodeChange<'_>, history: &SafetyHistory) -> Option<ViolationValues> {
    let decided = change.after.state_as::<Paxos>().decided.as_ref()?;
    if paxos_record(history).chosen.contains(decided) {
        return None;
    }
    Some(vec![("node", change.after.id.into()), ("value", decided.into())])
}

/// A ballot carries at most one value.
fn one_value_per_ballot(change: &NodeChange<'_>, history: &SafetyHistory) -> Option<ViolationValues> {
    let node = change.after.state_as::<Paxos>();
    let proposed = node.proposer.as_ref().map(|proposer| proposer.ballot);
    let accepted = node.disk.accepted.as_ref().map(|(ballot, _)| *ballot);
    [proposed, accepted].into_iter().flatten().find_map(|ballot| paxos_record(history).conflict_at(ballot))
}

/// An acceptor's promise never falls, not even in a crash.
fn promises_never_fall(change: &NodeChange<'_>, _: &SafetyHistory) -> Option<ViolationValues> {
    let (before, after) = change.states_as::<Paxos>();
    change.violation_if_decreased(before.disk.promised, after.disk.promised)
}

#[cfg(test)]
mod tests;
