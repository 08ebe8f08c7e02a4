//! The question of which values can still be chosen, given what each Paxos acceptor has accepted.

use super::{Draft, text};
use crate::model::overview::StateCell;
use crate::model::{Ballot, Datum, NodeId, NodeSet, UiText, majority_size};
use crate::search::exact::acceptors::{
    ValueStatus, ballot_forcing_adoption, can_choose_new_value, value_status,
};
use crate::teaching::practice::given_state::GivenState;
use crate::teaching::practice::rng::{Rng, shuffle};

const NODES: u8 = 5;
/// The value that the proposer of each round wants.
const VALUES: [&str; 3] = ["Momo", "Kiki", "Luna"];

/// Each acceptor's last accepted proposal.
type Acceptors = Vec<Option<(Ballot, &'static str)>>;

/// One ballot after another gets promises from a majority, and is accepted by a few acceptors.
fn random_run(rng: &mut Rng) -> Acceptors {
    let mut acceptors: Acceptors = vec![None; NODES.into()];
    let mut nodes: Vec<NodeId> = NodeId::all(NODES).collect();
    for (round, client_value) in (1..).zip(VALUES) {
        // Phase 1: the proposer adopts the highest proposal that a random majority reports (P2c).
        shuffle(rng, &mut nodes);
        let ballot = Ballot { round, proposer: nodes[0] };
        let majority = &nodes[..majority_size(nodes.len())];
        let reported = majority.iter().filter_map(|node| acceptors[node.index()]).max();
        let value = reported.map_or(client_value, |(_, value)| value);

        // Phase 2 reaches one or two acceptors.
        shuffle(rng, &mut nodes);
        let reached = 1 + rng.below(2);
        for node in &nodes[..reached] {
            acceptors[node.index()] = Some((ballot, value));
        }
    }
    acceptors
}

/// A question about a random state. Returns `None` unless the acceptors hold different values.
pub(super) fn draft(rng: &mut Rng) -> Option<Draft> {
    let acceptors = random_run(rng);
    let mut held_values = VALUES.to_vec();
    held_values.retain(|value| acceptors.iter().flatten().any(|(_, accepted)| accepted == value));
    if held_values.len() < 2 {
        return None;
    }

    let given_state = given_state(&acceptors);
    let mut other_answers = vec![text("any-value"), only_values(&held_values)];
    other_answers.extend(held_values.iter().rev().map(|value| only_values(&[value])));

    // If a majority has accepted nothing, a proposer that asks only those is free to choose.
    if can_choose_new_value(&acceptors) {
        let why = vec![text("open").with("names", acceptors_up_to(&acceptors, None))];
        return Some(Draft { trap: "any-value", given_state, right: text("any-value"), other_answers, why });
    }

    let mut why: Vec<UiText> = held_values.iter().map(|value| explain_value(&acceptors, value)).collect();
    why.push(text("closed"));

    let mut possible = held_values;
    possible.retain(|value| value_status(&acceptors, value) != ValueStatus::Impossible);
    let trap = if possible.len() == 1 { "one-value-left" } else { "several-values-left" };
    Some(Draft { trap, given_state, right: only_values(&possible), other_answers, why })
}

/// The answer that only these values can still be chosen.
fn only_values(values: &[&str]) -> UiText {
    text("only-values").with("names", Datum::texts(values))
}

/// Says which majority makes a proposer adopt a value, or that none does.
fn explain_value(acceptors: &Acceptors, value: &'static str) -> UiText {
    let reason = match ballot_forcing_adoption(acceptors, &value) {
        Some(ballot) => text("adoptable").with("names", acceptors_up_to(acceptors, Some(ballot))),
        None => text("outranked"),
    };
    reason.with("value", String::from(value))
}

/// The acceptors that have accepted nothing above this ballot. For `None`, those that have accepted nothing at all.
fn acceptors_up_to(acceptors: &Acceptors, limit: Option<Ballot>) -> NodeSet {
    NodeId::all(NODES).filter(|node| acceptors[node.index()].map(|(ballot, _)| ballot) <= limit).collect()
}

/// The table with each acceptor's proposal.
fn given_state(acceptors: &Acceptors) -> GivenState {
    let mut given_state = GivenState::default();
    for (node, accepted) in NodeId::all(NODES).zip(acceptors) {
        let cell = match *accepted {
            Some((ballot, value)) => {
                let text = UiText::plain("table.proposal").with("value", String::from(value));
                StateCell::of_text(text.with("ballot", ballot)).with_hue(ballot.hue())
            }
            None => StateCell::new(Datum::Nothing),
        };
        given_state.add_row(node);
        given_state.set_cell("accepted", node, cell);
    }
    given_state.legend.push("table.legend-paxos-short".into());
    given_state
}
