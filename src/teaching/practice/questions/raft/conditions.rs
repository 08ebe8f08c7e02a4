//! What several Raft questions read from a node's own state and from the arriving message.
//!
//! The conditions of the questions restate the rules of Figure 2 independently of the protocol's handlers, and tests
//! check that the two agree.

use crate::model::{Datum, Field, NodeSet};
use crate::protocol::raft::fields;
use crate::teaching::practice::view::NodeView;

pub(super) fn own_term(view: &NodeView<'_>) -> u64 {
    view.own_number(&fields::TERM)
}

pub(super) fn is_stale_term(view: &NodeView<'_>) -> bool {
    view.message_number("term") < own_term(view)
}

pub(super) fn is_same_term(view: &NodeView<'_>) -> bool {
    view.message_number("term") == own_term(view)
}

pub(super) fn is_newer_term(view: &NodeView<'_>) -> bool {
    view.message_number("term") > own_term(view)
}

pub(super) fn candidate_last_index(view: &NodeView<'_>) -> u64 {
    view.message_number("last_log_index")
}

pub(super) fn candidate_last_term(view: &NodeView<'_>) -> u64 {
    view.message_number("last_log_term")
}

pub(super) fn own_last_term(view: &NodeView<'_>) -> u64 {
    view.log().last_term()
}

pub(super) fn own_last_index(view: &NodeView<'_>) -> u64 {
    view.log().last_index()
}

/// The index before the new entries.
pub(super) fn prev_log_index(view: &NodeView<'_>) -> u64 {
    view.message_number("prev_log_index")
}

/// The index up to which an AppendEntries describes the leader's log.
pub(super) fn last_sent_index(view: &NodeView<'_>) -> u64 {
    view.message_entries().last_index()
}

/// The nodes that have the entry which a response confirms, as far as the leader knows. Includes the leader and the
/// sender.
pub(super) fn holders(view: &NodeView<'_>) -> NodeSet {
    let confirmed = view.message_number("match_index");
    let Datum::PerNode(match_indexes) = view.own_field(&fields::MATCH) else { return NodeSet::default() };
    let followers = match_indexes.iter().filter(|(_, index)| *index >= confirmed).map(|(node, _)| node);
    followers.chain([view.node.id]).chain(view.sender()).collect()
}

/// The leader's nextIndex or matchIndex for the sender.
pub(super) fn sender_progress(view: &NodeView<'_>, field: &Field) -> u64 {
    match (view.own_field(field), view.sender()) {
        (Datum::PerNode(indexes), Some(sender)) => indexes.get(sender),
        _ => 0,
    }
}
