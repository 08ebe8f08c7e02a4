//! Digests of the parts of a search state: 128-bit hashes by which equal parts are recognized.
//!
//! The parts are messages and *hosts*. A host is a node's state together with its disk and timers.
//!
//! A digest is computed under a [`NodeRenaming`], so that symmetry reduction can compare parts as if their nodes had
//! other names. [`NodeRenaming::IDENTITY`] leaves all names as they are, and [`NodeRenaming::distinguishing`] makes all
//! nodes but one anonymous. A digest of the second kind is called a *mark*, and captures what a part says about that
//! node.
//!
//! [Server symmetry](super::server_symmetry) needs marks. It splits a Paxos node into two halves: its proposer is the
//! *client*, and its acceptor the *server*.

use super::GoalDependencies;
use crate::model::{NodeId, NodeRenaming, RenamingHasher};
use crate::protocol::{Message, Protocol};
use crate::sim::cluster::Host;
use crate::sim::network::Envelope;
use std::hash::Hash;
use std::sync::Arc;

/// A node without the details that do not affect its identity in a search, such as the deadlines of its timers.
pub struct StrippedHost<P: Protocol> {
    pub host: Host<P>,
    pub digest: u128,
}

impl<P: Protocol> StrippedHost<P> {
    pub fn new(host: &Host<P>, dependencies: GoalDependencies) -> StrippedHost<P> {
        let mut host = host.clone();

        // An armed timer may fire at any time in a search, so all that matters is whether it is armed.
        for timer in &mut host.timers {
            if timer.due.is_some() {
                timer.due = Some(0);
            }
            timer.times_armed = 0;
        }
        if !dependencies.step_and_message_counts {
            host.causal_depth = 0;
        }

        let digest = host_digest(&host, NodeRenaming::IDENTITY);
        StrippedHost { host, digest }
    }
}

/// Returns the digest of any value under a renaming.
pub fn digest_of(value: impl Hash, renaming: NodeRenaming) -> u128 {
    let mut digest = RenamingHasher::new(renaming);
    value.hash(&mut digest);
    digest.finish128()
}

/// Returns the digest of a node under a renaming.
pub fn host_digest<P: Protocol>(host: &Host<P>, renaming: NodeRenaming) -> u128 {
    let is_paused = host.paused_at.is_some();
    let state = (host.id, host.up, is_paused, &host.node, &host.disk, host.armed_flags(), host.causal_depth);
    let digest = digest_of(state, renaming);

    // What an external program has stored is plain text, in which no node can be renamed.
    match (&host.program_disk, &host.own_fields) {
        (None, None) => digest,
        stored => digest_of((digest, stored), NodeRenaming::IDENTITY),
    }
}

/// Returns the digest of a message under a renaming. `extra_fields` are those that an external program added to it.
pub fn envelope_digest<M: Message>(
    envelope: &Envelope<M>,
    extra_fields: Option<&Arc<str>>,
    renaming: NodeRenaming,
) -> u128 {
    let digest = digest_of((envelope.from, envelope.to, &envelope.body, envelope.causal_depth), renaming);
    match extra_fields {
        Some(fields) => digest ^ digest_of(fields, NodeRenaming::IDENTITY),
        None => digest,
    }
}

/// One of the two halves into which server symmetry splits a node.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Half {
    Client,
    Server,
}

/// Returns the digest of one half of a node under a renaming.
fn half_digest<P: Protocol>(node: &P, half: Half, renaming: NodeRenaming) -> u128 {
    let mut digest = RenamingHasher::new(renaming);
    let is_server = half == Half::Server;
    node.hash_server_or_client(is_server, &mut digest);
    digest.finish128()
}

/// Computes the [`HostDigests`](super::cache::HostDigests) of a node, in the order of that struct's fields.
pub fn host_digests<P: Protocol>(host: &Host<P>, nodes: impl Iterator<Item = NodeId> + Clone) -> Vec<u128> {
    // A client keeps its name, so its marks include its number, which no renaming changes.
    let client_number = host.id.number();
    let mut marks = Vec::new();

    // What the whole state says about each node, and then what its client half does.
    for node in nodes.clone() {
        let digest = host_digest(host, NodeRenaming::distinguishing(node));
        marks.push(digest_of((client_number, digest), NodeRenaming::IDENTITY));
    }
    for node in nodes {
        let digest = half_digest(&*host.node, Half::Client, NodeRenaming::distinguishing(node));
        marks.push(digest_of((client_number, digest), NodeRenaming::IDENTITY));
    }

    // The server half mentions only clients, so it needs no renaming.
    marks.push(half_digest(&*host.node, Half::Server, NodeRenaming::IDENTITY));
    marks
}
