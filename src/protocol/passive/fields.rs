//! The fields of a node in passive replication.
//!
//! [`fields!`] explains the keys that declare the state of a primary or backup.
//!
//! [`fields!`]: crate::protocol::macros

use super::Passive;
use crate::model::DiagramPosition::{Card, CardTitle, CardWithoutName};
use crate::protocol::{DERIVED, DISK, MEMORY};

fields! {
    state: Passive;

    /// Follows from the view: a node regards itself as primary or as backup.
    ROLE {
        name: "role",
        fact_type: "'primary' or 'backup'",
        why_name: "role",
        storage: DISK,
        read: |server| if server.is_primary() { "primary" } else { "backup" },
        epoch: |server| if server.is_primary() { server.disk.view } else { 0 },
        diagram: CardTitle,
    }

    /// The newest view that the node knows.
    VIEW {
        name: "view",
        fact_type: "number",
        why_name: "view",
        storage: DISK,
        read: |server| server.disk.view,
        diagram: Card,
    }

    /// The number of writes in its state.
    WRITE_COUNT {
        name: "number",
        fact_type: "number",
        why_name: "number",
        storage: DISK,
        read: |server| server.write_count(),
        diagram: Card,
    }

    /// The replicated key-value store.
    STORE {
        name: "store",
        fact_type: "{key: number or text}",
        why_name: "store",
        storage: DISK,
        read: |server| &server.disk.store,
        changes: |before, after| after.disk.store.changes_since(&before.disk.store).map(Into::into),
        diagram: CardWithoutName,
    }

    /// Primary: the last write that each backup has confirmed.
    BACKUP_ACKS {
        name: "heard",
        why_name: "heard",
        storage: MEMORY,
        read: |server| server.backup_acks,
    }

    /// The writes that led to its state, which no real node would store.
    WRITES {
        name: "writes",
        storage: DERIVED,
        read: |server| &server.disk.writes,
    }
}
