//! The fields of a node in active replication.
//!
//! Traces, tables and explanations do not know the type of a node, so they read its state through these fields. Each
//! entry below becomes a static [`Field`](crate::model::Field):
//!
//! - `name`: The name in traces, and in the expressions of scripts and lessons.
//! - `fact_type`: The type in expressions. Without one, expressions cannot read the field.
//! - `why_name`: The name in a `why` question. Without one, the user cannot ask about the field.
//! - `storage`: `DISK` means that the field survives a crash.
//! - `read`: Reads the value from a node.
//! - `diagram`: Where a lesson's diagram shows the field; see [`DiagramPosition`](crate::model::DiagramPosition).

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
