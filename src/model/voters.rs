//! Whose agreement a node needs.

use super::{Datum, Facts, NodeFacts, NodeSet};

/// The sets of voters that must all agree to a decision. There are two during joint consensus, the old one first.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Voters {
    pub sets: Vec<VoterSet>,
}

/// Some voters, and how many of them must agree.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct VoterSet {
    pub nodes: NodeSet,
    pub needed: usize,
}

impl Voters {
    /// A majority of each of these sets.
    pub fn majorities(sets: impl IntoIterator<Item = NodeSet>) -> Voters {
        Voters {
            sets: sets.into_iter().map(|nodes| VoterSet { nodes, needed: nodes.majority_size() }).collect(),
        }
    }

    /// Any `needed` of these nodes.
    pub fn at_least(needed: usize, nodes: NodeSet) -> Voters {
        Voters { sets: vec![VoterSet { nodes, needed }] }
    }

    /// The majorities that a node needs according to its own configuration, which may be outdated.
    pub fn of(node: &NodeFacts, facts: &Facts) -> Voters {
        match (node.joint_configuration(), node.field("members")) {
            (Some(joint), _) => Voters::majorities([joint.old, joint.new]),
            (None, Some(Datum::Nodes(members))) => Voters::majorities([members]),
            (None, _) => Voters::majorities([facts.config.acceptors()]),
        }
    }

    /// The nodes that vote in any set.
    pub fn all(&self) -> NodeSet {
        self.sets.iter().flat_map(|set| set.nodes.iter()).collect()
    }

    /// Whether the agreement of these nodes is enough.
    pub fn is_quorum(&self, nodes: NodeSet) -> bool {
        self.sets.iter().all(|set| nodes.intersection(set.nodes).len() >= set.needed)
    }
}
