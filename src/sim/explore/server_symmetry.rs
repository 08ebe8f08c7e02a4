//! Symmetry reduction for protocols in which only [servers](Symmetry::ServerRoles) are interchangeable.
//!
//! In Paxos, a node has two halves. Its proposer, the *client* half, has its name in each ballot, so it cannot be
//! renamed. Its acceptor, the *server* half, is anonymous: it does not matter whether n1 or n2 has promised a ballot.
//!
//! Everything about one server is therefore collected in a *signature* that does not contain its name: its state, its
//! messages, and what each client and the safety history know about it. Servers do not refer to each other, so a state
//! is fully described by the multiset of these signatures, and is never visited twice.
//!
//! A signature is a sum of *marks*. A mark is the hash of one part of the state, computed with this server singled out
//! and all other servers anonymous. If a proposer has a promise from n1 only, its mark for n1 differs from its mark for
//! n2, and equals the mark for n2 that it would have with a promise from n2 only.
//!
//! A node that may still start a round or crash depends on its own server half, so it is not split.

use super::cache::MessageInfo;
use super::fingerprint::{BOUND_USAGE_FACTOR, RECEIVER_FACTOR, SENDER_FACTOR, add_weighted, delivery_factor};
use super::moves::{MoveGenerator, node_at};
use super::numbers::HostNumber;
use super::state::{self, BoundUsage, Counter, DeliveryWindow, flights};
use super::{Bounds, GoalDependencies};
use crate::model::{MAX_NODES, NodeSet};
use crate::protocol::{Protocol, Symmetry};
use crate::sim::cluster::Cluster;

/// The signature of each server, by node index.
type Signatures = [u128; MAX_NODES as usize];

/// Returns whether it suffices to make all client requests at the start, in node order.
///
/// This holds if the first round of each node is also the last that the bounds allow. A node that has taken part in a
/// round would have to start a higher one, so only untouched nodes can get a request. Nothing that has happened
/// elsewhere affects such a node, so its request could just as well have come first. The order of the requests is
/// irrelevant if the goal is symmetric in the client values.
pub fn can_make_requests_at_start<P: Protocol>(
    start: &Cluster<P>,
    bounds: &Bounds,
    dependencies: GoalDependencies,
    symmetry: Symmetry,
) -> bool {
    if symmetry != Symmetry::ServerRoles || !dependencies.is_symmetric_in_values {
        return false;
    }
    let Some(max_round) = bounds.max_epoch else { return false };

    let is_undisturbed = bounds.crashes == Some(0) && start.network.in_flight.is_empty();
    is_undisturbed && start.nodes.iter().all(|host| host.up && host.node.next_epoch() == Some(max_round))
}

impl<P: Protocol> MoveGenerator<P> {
    /// Returns the fingerprint of a state with interchangeable servers.
    pub fn server_symmetric_fingerprint(&self, state: &[u32]) -> u128 {
        let known = &self.tables.interned;
        let mut sum = u128::from(BoundUsage::of(state).bits()).wrapping_mul(BOUND_USAGE_FACTOR);

        // 1. Collect what the safety history and the nodes say about each server.
        let mut signatures = Signatures::default();
        add_marks(&mut signatures, known.history_digests(state::history(state), self.nodes));
        let idle_clients = self.add_node_marks(state, &mut signatures);

        // 2. Add each message to the signature of its server. `for_each` is faster than a loop on a chained iterator.
        flights(state, self.nodes).for_each(|flight| {
            let message = known.message(flight.message);
            if is_irrelevant(message, flight.delivery, idle_clients) {
                return;
            }

            let factor = delivery_factor(flight.delivery);
            match message.server_endpoint {
                Some(server) => {
                    add_weighted(&mut signatures[server.index()], message.nameless_digest, factor)
                }
                None => add_weighted(&mut sum, message.digest, factor),
            }
        });

        // 3. Sum the signatures, so that their order does not matter.
        for signature in &signatures[..self.nodes] {
            sum = sum.wrapping_add(scramble(*signature));
        }
        sum
    }

    /// Adds the states of the nodes to the signatures. Returns the idle clients, whose state is left out because they
    /// will start nothing and ignore all replies.
    #[inline]
    fn add_node_marks(&self, state: &[u32], signatures: &mut Signatures) -> NodeSet {
        let known = &self.tables.interned;
        let hosts = self.hosts(state);
        let used = BoundUsage::of(state);

        let mut idle_clients = NodeSet::default();
        for (index, host) in hosts.iter().enumerate() {
            let marks = known.host_digests(*host, self.nodes);
            if self.must_stay_whole(index, hosts, used) {
                add_marks(signatures, marks.whole_by_node);
                continue;
            }

            signatures[index] = signatures[index].wrapping_add(marks.server_role);
            if known.host(*host).handles_replies {
                add_marks(signatures, marks.client_role_by_node);
            } else {
                idle_clients.insert(node_at(index));
            }
        }
        idle_clients
    }

    /// Whether a node cannot be split into halves, because it is not running or may still start a round or crash.
    fn must_stay_whole(&self, index: usize, hosts: &[HostNumber], used: BoundUsage) -> bool {
        let node = self.tables.interned.host(hosts[index]);
        let bounds = &self.bounds;

        // An active node starts its next round after a timeout, and an idle one after a request. The state is a
        // successor of the one that is being expanded, and so one level deeper.
        let may_be_triggered = if node.sends_requests {
            used.has_left(Counter::Timeouts { node_index: index }, bounds.timeouts)
        } else {
            self.may_receive_request(index, hosts, used, self.depth + 1)
                && used.has_left(Counter::Requests, bounds.requests)
        };
        let has_round_left =
            node.next_epoch.is_some_and(|epoch| bounds.max_epoch.is_none_or(|max| epoch <= max));
        let may_crash = used.has_left(Counter::Crashes, bounds.crashes);

        !node.is_running || (may_be_triggered && has_round_left) || may_crash
    }
}

/// Whether a message goes to an idle client, which will ignore it. A pending reply still matters, because it determines
/// the next move.
#[inline]
fn is_irrelevant(message: &MessageInfo, delivery: DeliveryWindow, idle_clients: NodeSet) -> bool {
    let is_for_client = message.server_endpoint != Some(message.to);
    delivery != DeliveryWindow::Next && is_for_client && idle_clients.contains(message.to)
}

/// Adds each server's [mark](super::cache::HostDigests) to its signature.
#[inline]
fn add_marks(signatures: &mut Signatures, marks: &[u128]) {
    for (signature, mark) in signatures.iter_mut().zip(marks) {
        *signature = signature.wrapping_add(*mark);
    }
}

/// Scrambles a signature. Signatures are sums themselves, so without this, moving a term from one of them to another
/// would not change the fingerprint. The shifts and factors are arbitrary.
fn scramble(signature: u128) -> u128 {
    let mixed = (signature ^ (signature >> 67)).wrapping_mul(RECEIVER_FACTOR);
    (mixed ^ (mixed >> 59)).wrapping_mul(SENDER_FACTOR)
}
