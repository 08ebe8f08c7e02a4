//! The conditions of the Paxos questions: what a node can tell from its own state and the arriving message.
//!
//! The functions come in three groups: for acceptors, for proposers, which collect promises, and for learners, which
//! count Accepted messages. A *report* is the accepted proposal that a Promise carries.

use crate::model::{Ballot, Datum, NodeId, NodeSet};
use crate::protocol::paxos::fields;
use crate::teaching::practice::view::{NodeView, record_field};

/// Whether the node has promised a higher ballot than that of the message.
pub(crate) fn is_below_promise(view: &NodeView<'_>) -> bool {
    view.own_ballot(&fields::PROMISED) > view.message_ballot("ballot")
}

/// Whether the message's ballot is higher than the promise. An equal Prepare may be either answered or ignored.
pub(crate) fn is_above_promise(view: &NodeView<'_>) -> bool {
    view.own_ballot(&fields::PROMISED) < view.message_ballot("ballot")
}

pub(super) fn has_promised(view: &NodeView<'_>) -> bool {
    view.own_ballot(&fields::PROMISED).is_some()
}

pub(super) fn has_accepted(view: &NodeView<'_>) -> bool {
    own_accepted_ballot(view).is_some()
}

pub(super) fn sender_has_accepted(view: &NodeView<'_>) -> bool {
    sender_accepted_ballot(view).is_some()
}

/// Whether the node can promise again, and has no value to report.
pub(super) fn has_only_promised_before(view: &NodeView<'_>) -> bool {
    has_promised(view) && !has_accepted(view) && !is_below_promise(view)
}

/// Whether the node accepts a proposal although it has accepted another value before.
pub(super) fn replaces_accepted_value(view: &NodeView<'_>) -> bool {
    let is_other_value = view.own_field(&fields::ACCEPTED_VALUE) != view.message_field("value");
    !is_below_promise(view) && has_accepted(view) && is_other_value
}

pub(super) fn has_decided(view: &NodeView<'_>) -> bool {
    view.own_field(&fields::DECIDED) != Datum::Nothing
}

/// Whether the node and the sender have accepted the same value.
fn is_same_value(view: &NodeView<'_>) -> bool {
    has_accepted(view) && view.own_field(&fields::ACCEPTED_VALUE) == view.message_field("accepted_value")
}

/// The ballot of the node's accepted value.
pub(super) fn own_accepted_ballot(view: &NodeView<'_>) -> Option<Ballot> {
    view.own_ballot(&fields::ACCEPTED_BALLOT)
}

/// The ballot of the sender's accepted value.
pub(super) fn sender_accepted_ballot(view: &NodeView<'_>) -> Option<Ballot> {
    view.message_ballot("accepted_ballot")
}

pub(super) fn promises(view: &NodeView<'_>) -> NodeSet {
    view.own_nodes(&fields::PROMISES)
}

pub(super) fn is_preparing(view: &NodeView<'_>) -> bool {
    record_field(&view.own_field(&fields::PROPOSER), "phase") == Datum::Keyword("prepare")
}

/// Whether the node is collecting promises for this ballot.
pub(crate) fn is_current_ballot(view: &NodeView<'_>) -> bool {
    is_preparing(view)
        && record_field(&view.own_field(&fields::PROPOSER), "ballot") == view.message_field("ballot")
}

/// Whether this promise completes a majority.
pub(super) fn completes_quorum(view: &NodeView<'_>) -> bool {
    let others = promises(view).iter().filter(|node| Some(*node) != view.sender()).count();
    is_current_ballot(view) && others + 1 >= view.majority()
}

/// Whether the only reported values are the node's own and the one in the message, both of which the question shows.
pub(super) fn knows_all_reports(view: &NodeView<'_>) -> bool {
    let has_only_own_promise = promises(view).iter().all(|node| node == view.node.id);
    has_only_own_promise && own_accepted_ballot(view) < view.message_ballot("ballot")
}

/// Whether the proposer may propose its client's value, because its majority reports none (P2c).
pub(super) fn has_free_choice(view: &NodeView<'_>) -> bool {
    completes_quorum(view) && !has_accepted(view) && !sender_has_accepted(view)
}

pub(super) fn adopts_sender_value(view: &NodeView<'_>) -> bool {
    completes_quorum(view)
        && (sender_accepted_ballot(view) > own_accepted_ballot(view) || is_same_value(view))
}

pub(super) fn adopts_own_value(view: &NodeView<'_>) -> bool {
    completes_quorum(view)
        && (own_accepted_ballot(view) > sender_accepted_ballot(view) || is_same_value(view))
}

/// Whether the proposer has no majority yet. If it has promised this ballot itself, that Promise may still be in flight.
/// It could then count itself and have a majority, so such a state is excluded.
pub(super) fn surely_lacks_promises(view: &NodeView<'_>) -> bool {
    let has_promised_this_ballot = view.own_ballot(&fields::PROMISED) == view.message_ballot("ballot");
    is_current_ballot(view) && !completes_quorum(view) && !has_promised_this_ballot
}

pub(super) fn has_one_report(view: &NodeView<'_>) -> bool {
    has_accepted(view) != sender_has_accepted(view)
}

pub(super) fn has_different_reports(view: &NodeView<'_>) -> bool {
    has_accepted(view) && sender_has_accepted(view) && !is_same_value(view)
}

/// The nodes whose Accepted for this ballot the node has received, including the sender.
pub(super) fn confirmed_acceptors(view: &NodeView<'_>) -> NodeSet {
    earlier_acceptors(view).iter().chain(view.sender()).collect()
}

/// The confirmed acceptors, and the node itself if it has accepted this ballot. Its own Accepted may still be in
/// flight: if that makes the difference, both answers hold and the case is not used.
pub(super) fn known_acceptors(view: &NodeView<'_>) -> NodeSet {
    let mut acceptors = confirmed_acceptors(view);
    if own_accepted_ballot(view) == view.message_ballot("ballot") {
        acceptors.insert(view.node.id);
    }
    acceptors
}

/// Whether the node has not decided yet, and now knows that a majority has accepted this ballot.
pub(super) fn learns_decision(view: &NodeView<'_>) -> bool {
    !has_decided(view) && known_acceptors(view).len() >= view.majority()
}

pub(super) fn lacks_acceptances(view: &NodeView<'_>) -> bool {
    !has_decided(view) && confirmed_acceptors(view).len() < view.majority()
}

pub(super) fn has_bare_majority(view: &NodeView<'_>) -> bool {
    confirmed_acceptors(view).len() == view.majority()
}

pub(super) fn is_one_acceptance_short(view: &NodeView<'_>) -> bool {
    confirmed_acceptors(view).len() + 1 == view.majority()
}

/// Whether the sender's Accepted for this ballot has arrived before.
pub(super) fn is_counted(view: &NodeView<'_>) -> bool {
    view.sender().is_some_and(|from| earlier_acceptors(view).contains(from))
}

/// The nodes whose Accepted for this ballot arrived before this message.
pub(super) fn earlier_acceptors(view: &NodeView<'_>) -> NodeSet {
    let ballot_key = view.message_ballot("ballot").map_or(0, Ballot::to_key);
    let mut acceptors = NodeSet::default();

    // The field `heard` has one flag for each ballot and node.
    for node in NodeId::all(view.node_count as u8) {
        if let Some(flag) =
            fields::ACCEPTANCES.nodes_in_epoch([node].into_iter().collect(), ballot_key).next()
            && view.node.read(flag) == Datum::Flag(true)
        {
            acceptors.insert(node);
        }
    }
    acceptors
}
