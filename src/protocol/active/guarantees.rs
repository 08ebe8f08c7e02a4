//! The guarantees of active replication: all nodes execute the same commands in the same order, with the same results.
//!
//! [`Guarantee`] explains what a check of the order receives and returns.

use super::Active;
use super::fields::{EXECUTED, STORE};
use crate::model::{Command, Datum, Entry, Guarantee, NodeChange, SafetyHistory, ViolationValues};
use crate::protocol::same_order::Executed;

/// The safety properties that are checked after every step.
pub static ALL: &[&Guarantee] = &[
    &Guarantee::new("same_order", "Guerraoui & Schiper 1997: order", same_order).contradicted_events(
        |violation| violation.last_write_of("other", EXECUTED.index(violation.number("place"))),
    ),
    &Guarantee::new("same_state", "Guerraoui & Schiper 1997: determinism", same_state)
        .contradicted_events(|violation| violation.last_write_of("other", STORE.whole())),
];

/// The commands that were executed at each index.
pub type Record = Executed<Option<Command>>;

/// Adds the commands that a step has executed to the history.
pub(super) fn record(history: &mut SafetyHistory, change: &NodeChange<'_>) {
    for (index, entry) in newly_executed(change) {
        history.record_mut::<Record>().record_value(index, &entry.command, change.after.id);
    }
}

/// The commands that a step has executed, with their indexes.
fn newly_executed(change: &NodeChange<'_>) -> Vec<(u64, Entry)> {
    let (before, after) = change.states_as::<Active>();
    let log = &after.disk.executed;
    let executed_before = before.disk.executed.common_prefix_len(log);
    log.slice(executed_before, log.last_index()).to_vec()
}

/// Same order: any two nodes execute the same command at each index.
fn same_order(change: &NodeChange<'_>, history: &SafetyHistory) -> Option<ViolationValues> {
    let record = history.record::<Record>();
    let node = change.after.id;
    newly_executed(change).iter().find_map(|(index, entry)| record.conflict(*index, &entry.command, node))
}

/// Same state: nodes that have executed the same commands have the same store.
fn same_state(change: &NodeChange<'_>, _: &SafetyHistory) -> Option<ViolationValues> {
    let (before, after) = change.states_as::<Active>();
    let is_initial_state = change.event.is_none();
    if before.disk == after.disk && !is_initial_state {
        return None;
    }

    for other in (change.others)() {
        let other_disk = &other.state_as::<Active>().disk;
        if other_disk.executed == after.disk.executed && other_disk.store != after.disk.store {
            return Some(vec![
                ("node", change.after.id.into()),
                ("other", other.id.into()),
                ("one", Datum::from(&after.disk.store)),
                ("two", Datum::from(&other_disk.store)),
            ]);
        }
    }
    None
}

#[cfg(test)]
mod tests;
