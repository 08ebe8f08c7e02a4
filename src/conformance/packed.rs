//! A compact form of [`RecordedState`]. A trace has one state per line, so their size decides the memory use.
//!
//! A [`PerNode`] has room for the largest cluster. Here, `next_index` and `match_index` share one slice that holds only
//! the recorded numbers.

use super::RecordedState;
use crate::model::{Log, NodeId, NodeSet, PerNode};
use crate::protocol::raft::Role;

/// The same data as in a [`RecordedState`].
#[derive(Debug)]
pub(crate) struct PackedState {
    pub role: Role,
    pub term: u64,
    pub vote: Option<NodeId>,
    pub log: Log,
    commit: u64,
    votes: Option<NodeSet>,
    /// The nodes that have a `next_index`, if it is recorded.
    next_index_peers: Option<NodeSet>,
    /// The nodes that have a `match_index`, if it is recorded.
    match_index_peers: Option<NodeSet>,
    /// The values of `next_index`, followed by those of `match_index`.
    indexes: Box<[u64]>,
}

impl PackedState {
    pub fn new(state: RecordedState) -> PackedState {
        let next_index_peers = state.next_index.as_deref().map(peers_in);
        let match_index_peers = state.match_index.as_deref().map(peers_in);

        // With the exact capacity, the vector becomes a slice without being copied.
        let count = next_index_peers.unwrap_or_default().len() + match_index_peers.unwrap_or_default().len();
        let mut indexes = Vec::with_capacity(count);
        for per_node in state.next_index.iter().chain(&state.match_index) {
            indexes.extend(per_node.iter().map(|(_, index)| index));
        }

        let RecordedState { role, term, vote, log, commit, votes, .. } = state;
        let indexes = indexes.into();
        PackedState { role, term, vote, log, commit, votes, next_index_peers, match_index_peers, indexes }
    }

    pub fn unpack(&self) -> RecordedState {
        let (next_values, match_values) =
            self.indexes.split_at(self.next_index_peers.unwrap_or_default().len());
        let next_index = self.next_index_peers.map(|peers| per_node(peers, next_values));
        let match_index = self.match_index_peers.map(|peers| per_node(peers, match_values));

        let PackedState { role, term, vote, commit, votes, .. } = *self;
        let log = self.log.clone();
        RecordedState { role, term, vote, log, commit, votes, next_index, match_index }
    }

    pub fn has_next_index(&self) -> bool {
        self.next_index_peers.is_some()
    }
}

fn peers_in(indexes: &PerNode) -> NodeSet {
    indexes.iter().map(|(peer, _)| peer).collect()
}

/// Assigns the values to the peers, in order.
fn per_node(peers: NodeSet, values: &[u64]) -> Box<PerNode> {
    let mut indexes = Box::<PerNode>::default();
    for (peer, value) in peers.iter().zip(values) {
        indexes.set(peer, *value);
    }
    indexes
}
