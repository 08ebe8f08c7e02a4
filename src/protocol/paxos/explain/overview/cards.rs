//! What the card of a Paxos node says: its promise, the proposal that it has accepted, and its decision.

use super::active_proposer;
use crate::model::overview::{CardKind, NodeRow, StateCell, Tile, Tone};
use crate::model::{Ballot, Facts, NodeFacts, UiText};
use crate::protocol::paxos::roles::Role;
use crate::protocol::paxos::{Paxos, Phase};

/// A node with both roles is a proposer while it is working on a ballot, and otherwise an acceptor.
pub(super) fn row(node: &NodeFacts, facts: &Facts) -> NodeRow {
    let paxos = node.state_as::<Paxos>();
    let mut row = NodeRow::new(node);
    row.voter_sets = vec![facts.config.acceptors()];

    if paxos.role == Role::Proposer {
        row.kind = CardKind::OnlyProposer;
        row.hue = Some(Ballot { round: 1, proposer: node.id }.hue());
    } else if let Some(proposer) = active_proposer(node) {
        row.kind = CardKind::AlsoProposer;
        row.hue = Some(proposer.ballot.hue());
    }
    if node.up && !node.paused {
        row.role = if row.kind == CardKind::Usual { "table.acceptor" } else { "table.proposer" }.into();
    }
    row.with_card_lines(if paxos.role == Role::Proposer {
        proposer_body(paxos)
    } else {
        acceptor_body(paxos)
    })
}

fn acceptor_body(paxos: &Paxos) -> Vec<StateCell> {
    let mut body = vec![promise_line(paxos.disk.promised), accepted_line(paxos)];
    body.extend(decision_line(paxos));
    body
}

/// A separate proposer has its ballot, and the value that it wants, proposes or has decided on.
fn proposer_body(paxos: &Paxos) -> Vec<StateCell> {
    let Some(proposer) = &paxos.proposer else {
        // A restarted proposer can still learn from the replies to its lost ballot.
        return std::iter::once(StateCell::of_text("map.no-ballot".into()))
            .chain(decision_line(paxos))
            .collect();
    };
    let mut body = vec![StateCell::of_text(UiText::plain("map.ballot").with("ballot", proposer.ballot))];
    if proposer.phase == Phase::Propose {
        body.push(StateCell::of_text(
            UiText::plain("map.proposes").with("value", Tile::label_of(&proposer.value)),
        ));
    } else if proposer.phase == Phase::Prepare && paxos.decided.is_none() {
        body.push(StateCell::of_text(
            UiText::plain("map.wants").with("value", Tile::label_of(&proposer.client_value)),
        ));
    }
    body.extend(decision_line(paxos));
    body
}

/// The promise of an acceptor of Paxos or Multi-Paxos.
pub(crate) fn promise_line(promised: Option<Ballot>) -> StateCell {
    let Some(ballot) = promised else { return StateCell::of_text("map.no-promise".into()) };
    StateCell::of_text(UiText::plain("map.promised").with("ballot", ballot)).with_hue(ballot.hue())
}

fn accepted_line(paxos: &Paxos) -> StateCell {
    let Some((ballot, value)) = &paxos.disk.accepted else {
        return StateCell::of_text("map.no-value".into());
    };
    let text = UiText::plain("map.accepted").with("value", Tile::label_of(value)).with("ballot", *ballot);
    StateCell::of_text(text).with_hue(ballot.hue())
}

fn decision_line(paxos: &Paxos) -> Option<StateCell> {
    let text = UiText::plain("map.decided").with("value", Tile::label_of(paxos.decided.as_ref()?));
    Some(StateCell { tone: Tone::Good, ..StateCell::of_text(text) })
}
