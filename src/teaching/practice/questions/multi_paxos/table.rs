//! How a Multi-Paxos question is displayed: a table with a column for each slot, and the values that its sentences can
//! mention.

use super::slots::{Proposals, decided, open_slot, own_proposals, proposer_ballot, reported_proposals, slot};
use crate::model::overview::{StateCell, Tile, TrackedRound};
use crate::model::{Ballot, Datum, NodeId, UiText};
use crate::protocol::multi_paxos::fields;
use crate::teaching::practice::given_state::{
    GivenState, NO_HUE, ballot_cell, round_in_phase, uncommitted_tile,
};
use crate::teaching::practice::view::NodeView;

const BALLOT_PHASES: [&str; 3] = ["tracker.prepare", "tracker.promise", "tracker.leader"];
const SLOT_PHASES: [&str; 2] = ["tracker.propose", "tracker.decide"];

/// The short form of a value.
fn label(value: &Datum) -> String {
    match value {
        Datum::Command(command) => Tile::label_of(command),
        _ => Tile::label(None),
    }
}

/// The values that the sentences of Multi-Paxos questions can mention, each under the name of its placeholder. `open`
/// is the slot that a new leader is asked about; `mine` and `theirs` are what it and the sender have accepted there.
pub(super) fn text_arguments(view: &NodeView<'_>) -> Vec<(&'static str, Datum)> {
    let command = view.command().map_or_else(|| view.message_field("value"), Datum::from);
    let open = open_slot(view).map(|open| open.slot);
    vec![
        ("mine", label_in_slot(&own_proposals(view), open).into()),
        ("theirs", label_in_slot(&reported_proposals(view), open).into()),
        ("label", label(&command).into()),
        ("own_ballot", proposer_ballot(view).into()),
        ("servers", view.node_count.into()),
        ("open", open.into()),
    ]
}

fn label_in_slot(proposals: &Proposals, slot: Option<u64>) -> Option<String> {
    proposals.get(&slot?).map(|proposal| label(&proposal.value))
}

/// Shows the node's state, and a column for each slot that it or the message knows of.
pub(super) fn fill_given_state(view: &NodeView<'_>, given_state: &mut GivenState) {
    let me = view.node.id;
    given_state.set_cell("promise", me, ballot_cell(view.own_ballot(&fields::PROMISED)));
    given_state.set_cell("applied", me, StateCell::new(view.own_field(&fields::APPLIED)));

    // A decision replaces the accepted proposal of its slot.
    set_proposals(given_state, me, &own_proposals(view));
    if !given_state.only_persistent {
        for (slot, value) in decided(view) {
            set_slot(given_state, slot, me, decided_tile(&value));
        }
    }
    if let Some(sender) = view.sender() {
        fill_sender(view, sender, given_state);
    }

    if !given_state.table.grid.columns.is_empty() {
        given_state.legend.insert(0, "table.legend-slots-example".into());
    }
    given_state.round = round(view);
}

/// Shows what the message reveals about its sender.
fn fill_sender(view: &NodeView<'_>, sender: NodeId, given_state: &mut GivenState) {
    let ballot = view.message_ballot("ballot");

    // This gives the sender a row even if its Promise reports nothing.
    if view.message_kind() == "promise"
        && let Some(ballot) = ballot
    {
        given_state.set_cell("promise", sender, StateCell::new(ballot).with_hue(ballot.hue()));
    }
    set_proposals(given_state, sender, &reported_proposals(view));

    // Slots count from 1, and a message without a slot reads as 0.
    let has_slot = slot(view) > 0;
    if has_slot {
        let value = view.message_field("value");
        let tile = if view.message_kind() == "decide" {
            decided_tile(&value)
        } else {
            proposal_tile(ballot, &value)
        };
        set_slot(given_state, slot(view), sender, tile);
    }
}

fn set_proposals(given_state: &mut GivenState, node: NodeId, proposals: &Proposals) {
    for (slot, proposal) in proposals {
        set_slot(given_state, *slot, node, proposal_tile(Some(proposal.ballot), &proposal.value));
    }
}

/// Sets a node's tile in a slot. All earlier slots get a column too, so that gaps are visible.
fn set_slot(given_state: &mut GivenState, slot: u64, node: NodeId, tile: Tile) {
    let first_without_column = given_state.table.grid.len + 1;
    for empty_slot in first_without_column..slot {
        given_state.set_tile(empty_slot, slot_heading(empty_slot), node, None);
    }
    given_state.set_tile(slot, slot_heading(slot), node, Some(tile));
}

fn slot_heading(slot: u64) -> UiText {
    UiText::plain("table.slot").with("index", slot)
}

fn proposal_tile(ballot: Option<Ballot>, value: &Datum) -> Tile {
    let prefix = ballot.map_or_default(|ballot| ballot.to_string());
    uncommitted_tile(prefix, Some(&label(value)), ballot.map_or(NO_HUE, Ballot::hue))
}

fn decided_tile(value: &Datum) -> Tile {
    let is_committed = true;
    Tile::entry(String::new(), Some(&label(value)), NO_HUE, is_committed)
}

/// The ballot or slot that the message belongs to, at the phase of the message.
fn round(view: &NodeView<'_>) -> Option<TrackedRound> {
    let ballot_title = UiText::plain("tracker.ballot").with("ballot", view.message_field("ballot"));
    let slot_title = UiText::plain("practice.table.slot-round").with("index", slot(view));
    match view.message_kind() {
        "prepare" => Some(round_in_phase(ballot_title, &BALLOT_PHASES, "tracker.prepare")),
        "promise" => Some(round_in_phase(ballot_title, &BALLOT_PHASES, "tracker.promise")),
        "propose" => Some(round_in_phase(slot_title, &SLOT_PHASES, "tracker.propose")),
        "decide" => Some(round_in_phase(slot_title, &SLOT_PHASES, "tracker.decide")),
        _ => None,
    }
}
