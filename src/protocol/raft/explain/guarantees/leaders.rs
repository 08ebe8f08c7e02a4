//! The two guarantees about the entries that a leader must have: Leader Completeness and durability.
//!
//! A step can violate them in two ways. A server may become leader without such an entry, or delete it while it leads.
//! Or a server may commit an entry that the leader of a higher term lacks. Only these steps are checked.
//!
//! [`Guarantee`] explains what each of the two checks receives and returns.
//!
//! [`Guarantee`]: crate::model::Guarantee

use crate::model::{Entry, NodeChange, NodeFacts, NodeSet, SafetyHistory, ViolationValues};
use crate::protocol::raft::explain::safety_history::{RaftRecord, raft_record};
use crate::protocol::raft::{Raft, Role};

/// The entries that a guarantee requires a leader to have.
#[derive(Clone, Copy)]
enum Required {
    /// Those that were committed in a lower term.
    Committed,
    /// Those that a client was told about in a lower term.
    Acknowledged,
}

/// Leader Completeness: an entry committed in a term is in the logs of the leaders of all higher terms.
pub(super) fn have_committed_entries(
    change: &NodeChange<'_>,
    history: &SafetyHistory,
) -> Option<ViolationValues> {
    check_affected_leaders(change, Required::Committed, raft_record(history))
}

/// Durability: once a client has been told about an entry, every later leader has it. Other entries may be lost.
pub(super) fn have_acknowledged_entries(
    change: &NodeChange<'_>,
    history: &SafetyHistory,
) -> Option<ViolationValues> {
    check_affected_leaders(change, Required::Acknowledged, raft_record(history))
        .or_else(|| entry_lost_with_disks(change, history))
}

/// Whether a step has made its server the leader of a term.
fn is_new_leader(before: &Raft, after: &Raft) -> bool {
    let was_leader = before.role == Role::Leader && before.term() == after.term();
    after.role == Role::Leader && !was_leader
}

/// Checks the server itself if it is a new leader or a leader that has deleted entries. Otherwise, if it has applied
/// entries, checks all other leaders.
fn check_affected_leaders(
    change: &NodeChange<'_>,
    required: Required,
    recorded: &RaftRecord,
) -> Option<ViolationValues> {
    let (before, after) = change.states_as::<Raft>();
    let deletes_as_leader = after.role == Role::Leader
        && before.disk.log.common_prefix_len(&after.disk.log) < before.last_index();
    if is_new_leader(before, after) || deletes_as_leader {
        return check_leader(change.after, required, 0, recorded);
    }

    if after.applied == before.applied {
        return None;
    }
    let already_applied = before.applied.common_prefix_len(&after.applied);
    let mut other_leaders = change.others_up().filter(|other| other.state_as::<Raft>().role == Role::Leader);
    other_leaders.find_map(|leader| check_leader(&leader, required, already_applied, recorded))
}

/// Looks for a required entry that a leader lacks. The entries up to `skip_through` need not be checked.
fn check_leader(
    node: &NodeFacts,
    required: Required,
    skip_through: u64,
    recorded: &RaftRecord,
) -> Option<ViolationValues> {
    let leader = node.state_as::<Raft>();
    match required {
        Required::Committed => missing_committed_entry(leader, recorded),
        Required::Acknowledged => {
            let (index, entry) =
                recorded.lost_from_earlier_term(&leader.disk.log, leader.term(), skip_through)?;
            Some(missing_entry_values(leader, index, entry))
        }
    }
}

/// An entry that a leader lacks, although it was committed in a lower term.
fn missing_committed_entry(leader: &Raft, recorded: &RaftRecord) -> Option<ViolationValues> {
    // An entry is never committed in a lower term than the one before it, so the first missing entry decides.
    let first_missing = recorded.longest_applied.common_prefix_len(&leader.disk.log) + 1;
    let entry = recorded.longest_applied.entry(first_missing)?;
    let commit_term = *recorded.commit_terms.get(first_missing)?;
    if commit_term >= leader.term() {
        return None;
    }

    let mut witness = missing_entry_values(leader, first_missing, entry);
    witness.push(("committed", commit_term.into()));
    Some(witness)
}

/// After disks are lost, terms can repeat. A new leader must then still have the entries acknowledged in its own term.
/// It must also have those of later terms, unless a majority still has them and so will elect another leader.
fn entry_lost_with_disks(change: &NodeChange<'_>, history: &SafetyHistory) -> Option<ViolationValues> {
    let (before, after) = change.states_as::<Raft>();
    if !is_new_leader(before, after) {
        return None;
    }

    // The nodes are collected only if an entry is missing, which is rare.
    let mut nodes: Option<Vec<NodeFacts>> = None;
    let is_retained = |index, entry: &Entry| {
        may_reach_majority_in_later_lines(change, history, index, entry)
            || is_on_majority(nodes.get_or_insert_with(|| all_nodes(change)), index, entry)
    };

    let (index, entry) =
        raft_record(history).lost_from_same_or_later_term(&after.disk.log, after.term(), is_retained)?;
    Some(missing_entry_values(after, index, entry))
}

/// Whether the nodes of a recorded run may lack an entry only because their lines that store it have not been read yet.
/// Once a majority has been seen to store it, a node's own lines show the loss, whatever the clocks say.
fn may_reach_majority_in_later_lines(
    change: &NodeChange<'_>,
    history: &SafetyHistory,
    index: u64,
    entry: &Entry,
) -> bool {
    !change.are_others_simultaneous && history.replication.committed.entry(index) != Some(entry)
}

/// All nodes after a step, including the one that took it.
fn all_nodes(change: &NodeChange<'_>) -> Vec<NodeFacts> {
    let mut nodes = (change.others)();
    nodes.push(change.after.clone());
    nodes
}

/// Whether the nodes that have an entry are a majority in the configuration of any node.
fn is_on_majority(nodes: &[NodeFacts], index: u64, entry: &Entry) -> bool {
    let holders = nodes.iter().filter(|node| node.state_as::<Raft>().disk.log.entry(index) == Some(entry));
    let holders: NodeSet = holders.map(|node| node.id).collect();
    nodes.iter().any(|node| node.state_as::<Raft>().extensions.members.is_quorum(holders))
}

fn missing_entry_values(leader: &Raft, index: u64, entry: &Entry) -> ViolationValues {
    vec![
        ("node", leader.id.into()),
        ("term", leader.term().into()),
        ("index", index.into()),
        ("entry", entry.into()),
    ]
}
