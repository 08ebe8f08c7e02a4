//! The fields of a node in active replication.
//!
//! [`fields!`] explains the keys that declare the state of an active replica.
//!
//! [`fields!`]: crate::protocol::macros

use super::Active;
use crate::model::Datum;
use crate::model::DiagramPosition::{CardWithoutName, Table};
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
        diagram: Table,
    }

    /// The key-value store that results from them.
    STORE {
        name: "store",
        fact_type: "{key: number or text}",
        why_name: "store",
        storage: DISK,
        read: |server| &server.disk.store,
        diagram: CardWithoutName,
    }
}
