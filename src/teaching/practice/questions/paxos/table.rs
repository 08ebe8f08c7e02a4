//! How a Paxos question is displayed: the table with the learner's node and what the message reveals about its sender,
//! and the values that its sentences can mention.

use super::conditions::{earlier_acceptors, own_accepted_ballot, promises, sender_accepted_ballot};
use crate::model::overview::{StateCell, Tile};
use crate::model::{Ballot, Datum, NodeId, UiText};
use crate::protocol::paxos::fields;
use crate::teaching::practice::given_state::{GivenState, ballot_cell, round_in_phase};
use crate::teaching::practice::view::{NodeView, record_field};

const PHASES: [&str; 4] = ["tracker.prepare", "tracker.promise", "tracker.propose", "tracker.decide"];

/// The values that the sentences of Paxos questions can mention, each under the name of its placeholder. `wish` is the
/// value that the proposer's client requested, and `others` are the nodes whose Accepted arrived earlier.
pub(super) fn text_arguments(view: &NodeView<'_>) -> Vec<(&'static str, Datum)> {
    let proposer = view.own_field(&fields::PROPOSER);
    let promisers = promises(view);
    let promisers =
        if promisers.is_empty() { Datum::Keyword("practice.table.none") } else { promisers.into() };
    vec![
        ("wish", record_field(&proposer, "wish")),
        ("own_ballot", record_field(&proposer, "ballot")),
        ("promises", promisers),
        ("servers", (view.node_count as u64).into()),
        ("others", earlier_acceptors(view).into()),
    ]
}

/// Shows the node's state, and a column for each ballot that it or the message knows of.
pub(super) fn fill_given_state(view: &NodeView<'_>, given_state: &mut GivenState) {
    let me = view.node.id;
    given_state.set_cell("promise", me, ballot_cell(view.own_ballot(&fields::PROMISED)));
    given_state.set_cell("accepted", me, accepted_cell(view));
    if view.message_kind() == "accepted" {
        given_state.set_cell("decided", me, StateCell::new(view.own_field(&fields::DECIDED)));
    }

    if !given_state.only_persistent {
        fill_ballots(view, given_state);
    }
}

fn accepted_cell(view: &NodeView<'_>) -> StateCell {
    let Some(ballot) = own_accepted_ballot(view) else { return StateCell::new(Datum::Nothing) };
    let text = UiText::plain("table.proposal").with("value", view.own_field(&fields::ACCEPTED_VALUE));
    StateCell::of_text(text.with("ballot", ballot)).with_hue(ballot.hue())
}

/// Shows what the node and the sender have done in each ballot, and the phase of the message's ballot.
fn fill_ballots(view: &NodeView<'_>, given_state: &mut GivenState) {
    let Some(sender) = view.sender() else { return };
    let Some(ballot) = view.message_ballot("ballot") else { return };

    // An acceptance replaces the promise of the same ballot.
    if let Some(promised) = view.own_ballot(&fields::PROMISED) {
        set_ballot(given_state, view.node.id, promised, "table.promised", Datum::Nothing);
    }
    if let Some(accepted) = own_accepted_ballot(view) {
        set_ballot(
            given_state,
            view.node.id,
            accepted,
            "table.accepted-value",
            view.own_field(&fields::ACCEPTED_VALUE),
        );
    }

    // Each message has a catalog key for the sender's tile, and one for the phase that it belongs to.
    let (message_key, phase) = match view.message_kind() {
        "prepare" => ("tracker.prepare", "tracker.prepare"),
        "promise" => ("table.promised", "tracker.promise"),
        "propose" => ("tracker.propose-value", "tracker.propose"),
        // The only other message that a question is about is Accepted.
        _ => ("table.accepted-value", "tracker.propose"),
    };
    set_ballot(given_state, sender, ballot, message_key, view.message_field("value"));
    if let Some(reported) = sender_accepted_ballot(view) {
        set_ballot(
            given_state,
            sender,
            reported,
            "table.accepted-value",
            view.message_field("accepted_value"),
        );
    }

    let title = UiText::plain("tracker.ballot").with("ballot", ballot);
    given_state.round = Some(round_in_phase(title, &PHASES, phase));
}

/// Sets a node's tile in the column of a ballot to the catalog text with this key, which may mention the value.
fn set_ballot(given_state: &mut GivenState, node: NodeId, ballot: Ballot, key: &'static str, value: Datum) {
    let heading = UiText::plain("table.ballot").with("ballot", ballot);
    let tile = Tile::new(UiText::plain(key).with("value", value), ballot.hue());
    given_state.set_tile(ballot.to_key(), heading, node, Some(tile));
}
