//! The guarantees of active replication, which need one order of all commands.

use super::Active;
use super::fields::{EXECUTED, STORE};
use crate::model::{Change, Command, Datum, Entry, Guarantee, SafetyHistory, Witness};
use crate::protocol::same_order::Executed;

/// The safety properties that are checked after every step.
pub static ALL: &[&Guarantee] = &[
    &Guarantee::new("same_order", "Guerraoui & Schiper 1997: order", same_order)
        .against(|broken| broken.wrote("other", EXECUTED.index(broken.number("place")))),
    &Guarantee::new("same_state", "Guerraoui & Schiper 1997: determinism", same_state)
        .against(|broken| broken.wrote("other", STORE.whole())),
];

/// The commands that were executed at each index.
pub type Record = Executed<Option<Command>>;

pub(super) fn record(history: &mut SafetyHistory, change: &Change<'_>) {
    for (index, entry) in executed(change) {
        history.edit::<Record>().record_value(index, &entry.command, change.after.id);
    }
}

fn executed(change: &Change<'_>) -> Vec<(u64, Entry)> {
    let (before, after) = change.of::<Active>();
    let log = &after.disk.executed;
    log.slice(before.disk.executed.common(log), log.last_index()).to_vec()
}

/// Same order: of two nodes, the i-th commands executed are equal.
fn same_order(change: &Change<'_>, history: &SafetyHistory) -> Option<Witness> {
    let known = history.of::<Record>();
    let node = change.after.id;
    executed(change).iter().find_map(|(index, entry)| known.conflict(*index, &entry.command, node))
}

/// Same state: nodes that have executed the same commands have the same store.
fn same_state(change: &Change<'_>, _: &SafetyHistory) -> Option<Witness> {
    let (before, after) = change.of::<Active>();
    if before.disk == after.disk && change.event.is_some() {
        return None;
    }
    let differs = |server: &Active| {
        server.disk.executed == after.disk.executed && server.disk.store != after.disk.store
    };
    let other = (change.others)().into_iter().find(|other| differs(other.of()))?;
    let [one, two] = [after, other.of()].map(|server| Datum::from(&server.disk.store));
    Some(vec![("node", change.after.id.into()), ("other", other.id.into()), ("one", one), ("two", two)])
}

#[cfg(test)]
mod tests;
