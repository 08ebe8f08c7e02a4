//! The *shape* of a state: what remains if nodes have no order, and terms and ballots count only by their rank.
//!
//! For example, logs with the terms `1 3`, `1` and `1 3` have the same shape as `2`, `2 7` and `2 7`. States with the
//! same shape have much the same futures, so the [corpus](super::corpus) keeps one run for each shape.
//!
//! The [`NearViolationWarnings`] of a run, which are signs that a violation is near, and the amount that it has
//! committed are part of its shape too.

use super::warnings::NearViolationWarnings;
use crate::model::{Activity, Datum, Family, NodeFacts, NodeId};
use crate::protocol::multi_paxos::MultiPaxos;
use crate::protocol::paxos::{Paxos, paxos_record};
use crate::protocol::raft::{Raft, raft_record};
use crate::search::recovery::run::Run;
use siphasher::sip::SipHasher13;
use std::collections::BTreeSet;
use std::hash::{Hash, Hasher};

/// Something that a node stores: an entry, an accepted value or a promise.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Item {
    /// Its term or ballot.
    epoch: u64,
    /// Its other properties, as a number. Only equality matters, and what they are depends on the protocol:
    ///
    /// - Raft: whether the entry is in the snapshot, and the number of voters if it is the configuration.
    /// - Paxos: whether the value is chosen, and how many acceptors have it.
    /// - Multi-Paxos: the slot.
    /// - Other protocols: a hash of the whole disk.
    details: u64,
}

/// A node without its name, in which each term or ballot is replaced by its rank.
#[derive(PartialEq, Eq, PartialOrd, Ord, Hash)]
struct NodeShape {
    is_newest_leader: bool,
    knows_decision: bool,
    /// See [`Run::leaders_with_stale_acks`].
    is_misled: bool,
    /// In Paxos: whether it still waits for the acceptances of a proposal.
    is_proposing: bool,
    items: Vec<Item>,
}

/// How much a node knows. A greater value means newer knowledge, or more of it.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub struct LogRecency {
    /// The highest term or ballot among its entries or accepted values.
    newest_epoch: u64,
    /// The number of those entries or values.
    count: usize,
}

/// The hash of the shape at the end of a run.
pub fn hash(run: &Run, warnings: NearViolationWarnings) -> u64 {
    let committed = match run.family {
        Family::Raft => raft_record(run.sim.safety()).longest_applied.last_index(),
        Family::Paxos => paxos_record(run.sim.safety()).decided.len() as u64,
        Family::MultiPaxos | Family::PrimaryBackup | Family::TwoPhaseCommit | Family::Leaderless => 0,
    };

    let mut hasher = SipHasher13::new();
    node_shapes(run).hash(&mut hasher);
    committed.hash(&mut hasher);
    warnings.hash(&mut hasher);
    hasher.finish()
}

/// The shapes of all nodes, sorted so that it does not matter which node has which.
fn node_shapes(run: &Run) -> Vec<NodeShape> {
    let items_by_node: Vec<Vec<Item>> = run.nodes.iter().map(|node| stored_items(run, node)).collect();
    let epochs: BTreeSet<u64> = items_by_node.iter().flatten().map(|item| item.epoch).collect();
    let newest_leader = run.newest_leader(run.node_ids());
    let misled = run.leaders_with_stale_acks();

    let mut shapes = Vec::new();
    for (node, mut items) in run.nodes.iter().zip(items_by_node) {
        for item in &mut items {
            let rank = epochs.range(..item.epoch).count();
            item.epoch = rank as u64;
        }
        shapes.push(NodeShape {
            is_newest_leader: newest_leader == Some(node.id),
            knows_decision: node.activity() == Activity::Decided,
            is_misled: misled.contains(node.id),
            is_proposing: run.family == Family::Paxos && run.leads(node.id),
            items,
        });
    }

    shapes.sort_unstable();
    shapes
}

/// How much a node knows, judging by its entries or accepted values.
pub fn log_recency(run: &Run, node: NodeId) -> LogRecency {
    let values = stored_values(run, run.node(node));
    let newest_epoch = values.iter().map(|value| value.epoch).max().unwrap_or(0);
    LogRecency { newest_epoch, count: values.len() }
}

/// The number of different entries or ballots that the nodes store.
pub fn distinct_entry_count(run: &Run) -> usize {
    let mut different = BTreeSet::new();
    for node in &run.nodes {
        for (index, item) in stored_items(run, node).into_iter().enumerate() {
            // Only in Raft does the position of an item matter.
            let position = if run.family == Family::Raft { index } else { 0 };
            different.insert((position, item.epoch));
        }
    }
    different.len()
}

/// A node's [`stored_values`], and in Paxos also its promise.
fn stored_items(run: &Run, node: &NodeFacts) -> Vec<Item> {
    let mut items = stored_values(run, node);
    if run.family.has_proposers() {
        let epoch = match node.field("promised") {
            Some(Datum::Ballot(ballot)) => ballot.to_key(),
            _ => 0,
        };
        items.push(Item { epoch, details: 0 });
    }
    items
}

/// A node's entries or accepted values.
fn stored_values(run: &Run, node: &NodeFacts) -> Vec<Item> {
    match run.family {
        Family::Raft => raft_entries(node.state_as()),
        Family::Paxos => accepted_value(run, node.state_as()).into_iter().collect(),
        Family::MultiPaxos => {
            let slots = node.state_as::<MultiPaxos>().accepted().iter();
            slots.map(|(slot, (ballot, _))| Item { epoch: ballot.to_key(), details: *slot }).collect()
        }
        // In the other protocols, the whole disk counts as one item.
        Family::PrimaryBackup | Family::TwoPhaseCommit | Family::Leaderless => {
            vec![Item { epoch: 0, details: hash_disk(node) }]
        }
    }
}

/// An item for each entry of a Raft log.
fn raft_entries(raft: &Raft) -> Vec<Item> {
    let members = &raft.extensions.members;
    let mut items = Vec::new();
    for (index, entry) in raft.disk.log.entries() {
        let voters = if index == members.entry_index { members.voters.len() } else { 0 };
        let is_compacted = index <= raft.disk.snapshot_index();
        items.push(Item { epoch: entry.term, details: pack(voters, is_compacted) });
    }
    items
}

/// The item for a Paxos acceptor's value, if it has one.
fn accepted_value(run: &Run, paxos: &Paxos) -> Option<Item> {
    let (ballot, value) = paxos.accepted()?;
    let history = run.sim.safety();
    let is_chosen = paxos_record(history).chosen.contains(value);

    // The number of copies serves to tell values apart, so it is left out if there is only one value.
    let copies = if history.requested().len() > 1 {
        let proposals = run.nodes.iter().filter_map(|node| node.state_as::<Paxos>().accepted());
        proposals.filter(|(_, other)| other == value).count()
    } else {
        0
    };
    Some(Item { epoch: ballot.to_key(), details: pack(copies, is_chosen) })
}

fn hash_disk(node: &NodeFacts) -> u64 {
    let mut hasher = SipHasher13::new();
    for field in node.profile.fields.iter().filter(|field| field.is_on_disk()) {
        node.read(field.whole()).to_string().hash(&mut hasher);
    }
    hasher.finish()
}

/// Packs a count and a flag into one number.
fn pack(count: usize, flag: bool) -> u64 {
    2 * count as u64 + u64::from(flag)
}
