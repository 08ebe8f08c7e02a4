//! How a protocol tells the model checker which nodes are interchangeable (symmetry reduction).

/// Which nodes are interchangeable: exchanging them gives an equivalent run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Symmetry {
    /// No two nodes are interchangeable, because every name matters.
    None,
    /// Any two nodes are interchangeable, with all of their state.
    WholeNodes,
    /// Each node is both a client and a server, and only the servers are interchangeable, like the acceptors of Paxos.
    ///
    /// What a node does for others must not depend on its own requests, except for the epoch of its next one. Servers
    /// send each other nothing, and a node ignores replies if it knows the outcome or has never sent a request.
    ServerRoles,
}
