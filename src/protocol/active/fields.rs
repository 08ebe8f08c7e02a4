//! The fields of a node in active replication.
//!
//! [`fields!`] explains the keys that declare the state of an active replica.
//!
//! [`fields!`]: crate::protocol::macros

use super::Active;
use crate::model::DiagramPosition::{CardWithoutName, Table};
use crate::model::{Datum, Log};
use crate::protocol::DISK;

fields! {
    state: Active;

    /// The commands in the order in which this node executed them.
    EXECUTED {
        name: "executed",
        fact_type: "list of texts",
        why_name: "executed",
        storage: DISK,
        read: |server| Datum::Commands(server.disk.executed.clone()),
        changes: |before, after| appended_commands(&before.disk.executed, &after.disk.executed),
        diagram: Table,
    }

    /// The key-value store that results from them.
    STORE {
        name: "store",
        fact_type: "{key: number or text}",
        why_name: "store",
        storage: DISK,
        read: |server| &server.disk.store,
        changes: |before, after| after.disk.store.changes_since(&before.disk.store).map(Into::into),
        diagram: CardWithoutName,
    }
}

/// The commands by which `new` continues `old`, by their indexes, or `None` if it does not continue it.
fn appended_commands(old: &Log, new: &Log) -> Option<Datum> {
    if new.common_prefix_len(old) < old.last_index() {
        return None;
    }
    let appended = new.slice(old.last_index(), new.last_index()).to_vec();
    Some(Datum::Slots(appended.into_iter().map(|(index, entry)| (index, entry.command.into())).collect()))
}
