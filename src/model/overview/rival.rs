//! Candidates for the same term, which a picture tells apart by color.

use crate::model::NodeId;

/// One node's campaign for one term.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Candidacy {
    pub term: u64,
    pub node: NodeId,
}

/// Why a candidate lacks the color of its term. A lone candidate and a winner have that color.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RivalStatus {
    /// Nobody has won the term.
    Competing { earlier_candidates: usize },
    /// Another node has won the term.
    Defeated,
}
