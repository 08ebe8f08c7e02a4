//! Durability: a write that was acknowledged to a client is never lost.
//!
//! Precisely: the primary of every higher view has it, even if that view began before the confirmation. A primary that
//! restarts also has the writes of its own view, and those of later views that no other node has either.
//!
//! With `ack=none` a crash breaks this, and with `ack=majority` too, since the next primary asks no one. With `ack=all`
//! only lost disks do, but one dead backup blocks all clients.
//!
//! [`Guarantee`] explains what the check of durability receives and returns.

use super::Passive;
use crate::model::{Entry, Guarantee, NodeChange, NodeFacts, NodeId, SafetyHistory, ViolationValues};
use crate::protocol::raft::raft_record;

/// Writes are recorded with their views like Raft's entries with their terms.
pub use crate::protocol::raft::RaftRecord as Writes;

/// The durability check.
pub static GUARANTEE: Guarantee = Guarantee {
    violation_text: "broken-primary",
    ..Guarantee::new("durability", "Guerraoui & Schiper 1997", check_durability)
};

/// Adds the writes that a step has acknowledged to the history.
pub(super) fn record(history: &mut SafetyHistory, change: &NodeChange<'_>) {
    let (before, after) = change.states_as::<Passive>();
    let stays_primary = change.after.up && before.disk.view == after.disk.view && after.is_primary();
    if !stays_primary || after.acknowledged <= before.acknowledged {
        return;
    }

    let writes = history.record_mut::<Writes>();
    for index in before.acknowledged + 1..=after.acknowledged {
        let Some(entry) = after.disk.writes.entry(index) else { break };
        writes.record_acknowledgment(index, entry);
    }
    writes.record_commit(&after.disk.writes.up_to(after.acknowledged));
}

/// Only a new view, a restart or a new acknowledgment can violate durability, so no other step is checked.
fn check_durability(change: &NodeChange<'_>, history: &SafetyHistory) -> Option<ViolationValues> {
    let (before, after) = change.states_as::<Passive>();
    if before.disk.view != after.disk.view {
        return missing_earlier_write(change.after, history);
    }

    let has_restarted = change.after.up && !change.before.up;
    if has_restarted {
        return missing_earlier_write(change.after, history)
            .or_else(|| write_lost_with_disks(change, history));
    }

    // A primary loses nothing within its view, but it may acknowledge a write that a later primary lacks.
    if after.acknowledged > before.acknowledged {
        return (change.others)().iter().find_map(|other| missing_earlier_write(other, history));
    }
    None
}

/// If a node is a primary, the first write that it lacks among those acknowledged in lower views.
fn missing_earlier_write(node: &NodeFacts, history: &SafetyHistory) -> Option<ViolationValues> {
    let server = node.state_as::<Passive>();
    if !server.is_primary() {
        return None;
    }

    let (number, write) =
        raft_record(history).lost_from_earlier_term(&server.disk.writes, server.disk.view, 0)?;
    Some(witness(node.id, server, number, write))
}

/// If the restarted node is a primary, the first acknowledged write that it lacks: one of its own view, or one of a later
/// view that no other node has either.
fn write_lost_with_disks(change: &NodeChange<'_>, history: &SafetyHistory) -> Option<ViolationValues> {
    let server = change.after.state_as::<Passive>();
    if !server.is_primary() {
        return None;
    }

    let others = (change.others)();
    let is_retained = |number: u64, write: &Entry| {
        others.iter().any(|other| other.state_as::<Passive>().disk.writes.entry(number) == Some(write))
    };
    let (number, write) = raft_record(history).lost_from_same_or_later_term(
        &server.disk.writes,
        server.disk.view,
        is_retained,
    )?;
    Some(witness(change.after.id, server, number, write))
}

/// The values that show which write a primary lacks.
fn witness(node: NodeId, primary: &Passive, number: u64, write: &Entry) -> ViolationValues {
    vec![
        ("node", node.into()),
        ("view", primary.disk.view.into()),
        ("number", number.into()),
        ("write", write.command.clone().into()),
    ]
}
