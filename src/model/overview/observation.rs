//! What only an observer of the whole cluster knows.
//!
//! The tiles and cells of a table show what each node stores or knows. That an entry is committed before any node has
//! heard so, or that it never will be, is an [`Observation`], which a front end sets apart from them.

use super::Tone;
use crate::model::{NodeSet, Rule, UiText};

/// A statement about an entry, a ballot or a request that needs the state of several nodes.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Observation {
    /// The statement.
    pub text: UiText,
    /// A less exact statement, for places that are too small for `text`.
    pub(crate) short_text: Option<UiText>,
    /// Whether it is good or bad news.
    pub tone: Tone,
    /// The nodes that have what it is about. Empty if no node has it, as with a lost write.
    pub nodes: NodeSet,
    /// The position in the grid that it is about, if it is about a single one.
    pub position: Option<u64>,
    /// Whether it says that these nodes connect an earlier majority with a later round.
    pub(crate) is_quorum_overlap: bool,
    /// Whether it points at each of its nodes, because it holds only for them together.
    pub(crate) points_at_nodes: bool,
    /// The entry that it is about, if no log has that any more.
    pub(crate) lost_entry: Option<LostEntry>,
    /// The check by which it explains what a node has done, if it does.
    pub(crate) explaining_rule: Option<&'static Rule>,
}

/// The entry of a lost write.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct LostEntry {
    pub index: u64,
    /// The text of its tile.
    pub text: UiText,
    pub was_confirmed: bool,
}

impl Observation {
    /// Says what has become of what these nodes have at a position.
    pub(crate) fn of_entry_fate(
        text: impl Into<UiText>,
        tone: Tone,
        nodes: NodeSet,
        position: u64,
    ) -> Observation {
        Observation { text: text.into(), tone, nodes, position: Some(position), ..Observation::default() }
    }

    /// Marks the nodes in which two majorities overlap. The text gets them as `names`.
    pub(crate) fn of_quorum_overlap(text: UiText, nodes: NodeSet, position: u64) -> Observation {
        let text = text.with("names", nodes);
        let fate = Observation::of_entry_fate(text, Tone::Neutral, nodes, position);
        Observation { is_quorum_overlap: true, points_at_nodes: true, ..fate }
    }
}
