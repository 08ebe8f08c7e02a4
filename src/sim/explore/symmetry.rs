//! Symmetry reduction: treats states that differ only by a permutation of nodes as equal.
//!
//! If [whole nodes](Symmetry::WholeNodes) are interchangeable, a state in which n1 leads and n2 is down has the same
//! future as one in which n2 leads and n1 is down. So the nodes are sorted by their state, their usage of the bounds,
//! and their incoming and outgoing messages, and are renamed in that order before the state is fingerprinted. Nodes
//! that tie keep their order, so a state may be visited more than once, which costs time but does not change the
//! result.
//!
//! If only [servers](Symmetry::ServerRoles) are interchangeable, [`server_symmetry`](super::server_symmetry) computes the
//! fingerprint instead.

use super::fingerprint::{RECEIVER_FACTOR, SENDER_FACTOR, add_weighted};
use super::moves::{MoveGenerator, node_at};
use super::state::{BoundUsage, Counter, flights};
use super::{Bounds, GoalDependencies, Granularity};
use crate::model::{MAX_NODES, NodeRenaming};
use crate::protocol::{Protocol, Symmetry};
use crate::sim::Simulation;
use crate::sim::cluster::Cluster;

/// Returns the symmetry that a search from this state can use. `dependencies` describes the search's goal.
pub fn usable_symmetry<P: Protocol>(
    start: &Cluster<P>,
    bounds: &Bounds,
    dependencies: GoalDependencies,
) -> Symmetry {
    // Each of these treats some nodes differently from others.
    let has_cut_links = start.network.cuts(start.config().nodes).iter().any(|cut| !cut.is_empty());
    let has_random_write =
        start.safety.requested().iter().any(|command| command.as_str().ends_with("=random"));
    let has_different_programs = start.program.as_ref().is_some_and(|program| !program.runs_all_nodes());
    if !dependencies.is_symmetric_in_nodes || has_cut_links || has_random_write || has_different_programs {
        return Symmetry::None;
    }

    // The protocol says which of its nodes are interchangeable.
    let symmetry = P::symmetry(&start.world());
    if symmetry != Symmetry::ServerRoles {
        return symmetry;
    }

    // Server symmetry is known to hold only for the built-in implementation. It does not hold in the exchange grain
    // with delayed messages, because a node's reply may then go to the other half of a node.
    let has_delayed_messages = bounds.late_messages != Some(0) || !start.network.in_flight.is_empty();
    if start.program.is_some() || (bounds.granularity == Granularity::RequestAndReply && has_delayed_messages)
    {
        return Symmetry::None;
    }
    Symmetry::ServerRoles
}

/// What nodes are sorted by to find their canonical order. The order of the fields is that of the comparison.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
struct SortKey {
    /// Whether clients may still send requests to the node. It can trade names only with nodes that agree on this.
    may_be_asked: bool,
    /// A hash of the node's state, its timeouts and its messages that does not depend on any node's name.
    signature: u128,
    /// The index of the node, which breaks ties.
    index: usize,
}

/// A name that a node can get. The order of the fields is that of the comparison.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct NewName {
    /// Whether clients may still send requests to the node that has this name now.
    may_be_asked: bool,
    /// The index of that node.
    index: usize,
}

impl NewName {
    #[inline]
    fn number(self) -> u8 {
        self.index as u8 + 1
    }
}

impl<P: Protocol> MoveGenerator<P> {
    /// Returns the renaming that puts a state's nodes in canonical order.
    pub fn canonical_renaming(&self, state: &[u32]) -> NodeRenaming {
        let mut keys = self.sort_keys(state);

        // Nodes that may be asked must trade names only among themselves. So the names are sorted into the same two
        // groups as the nodes, and the nth node gets the nth name.
        let mut new_names = keys.map(|key| NewName { may_be_asked: key.may_be_asked, index: key.index });
        new_names[..self.nodes].sort_unstable();
        keys[..self.nodes].sort_unstable();

        let mut renaming = NodeRenaming::IDENTITY;
        for (key, new_name) in keys[..self.nodes].iter().zip(&new_names) {
            renaming = renaming.with(node_at(key.index), new_name.number());
        }
        renaming
    }

    /// Returns the sort key of each node, by node index.
    #[inline]
    fn sort_keys(&self, state: &[u32]) -> [SortKey; MAX_NODES as usize] {
        let known = &self.tables.interned;
        let used = BoundUsage::of(state);
        let has_requests_left = used.has_left(Counter::Requests, self.bounds.requests);

        // 1. Start with what each node knows, and how often it has timed out.
        let mut keys = [SortKey::default(); MAX_NODES as usize];
        for (index, host) in self.hosts(state).iter().enumerate() {
            let mut signature = known.host(*host).nameless_digest;
            let timeouts = used.count(Counter::Timeouts { node_index: index });
            add_weighted(&mut signature, timeouts.into(), SENDER_FACTOR);

            let may_be_asked = has_requests_left && self.bounds.request_targets.contains(node_at(index));
            keys[index] = SortKey { may_be_asked, signature, index };
        }

        // 2. Add each message to both of its ends. `for_each` is faster than a `for` loop on a chained iterator.
        flights(state, self.nodes).for_each(|flight| {
            let message = known.message(flight.message);
            let signature = message.nameless_digest.wrapping_add(flight.delivery as u128);
            add_weighted(&mut keys[message.from.index()].signature, signature, SENDER_FACTOR);
            add_weighted(&mut keys[message.to.index()].signature, signature, RECEIVER_FACTOR);
        });
        keys
    }
}
