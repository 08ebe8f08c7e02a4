//! What is true of the slots of Multi-Paxos: which are chosen although no node knows it, which acceptors carry them into
//! a later ballot, and which wait behind a gap.

use super::running_proposers;
use crate::model::overview::{Grid, Observation, Tone};
use crate::model::{Facts, NodeSet, UiText};
use crate::protocol::multi_paxos::MultiPaxos;
use crate::protocol::multi_paxos::guarantees::records_by_slot;
use crate::protocol::paxos::explain::overview::bands::chosen_values;

/// The observations about the slots that a grid has columns for.
pub(super) fn observe(grid: &Grid, facts: &Facts) -> Vec<Observation> {
    let shown = || grid.columns.iter().map(|column| column.position);
    let observations = [
        shown().rev().find_map(|slot| overlap(slot, facts)),
        shown().find_map(|slot| behind_gap(slot, facts)),
        shown().rev().find_map(|slot| unknown_choice(slot, facts)),
    ];
    observations.into_iter().flatten().collect()
}

fn servers_where(facts: &Facts, test: impl Fn(&MultiPaxos) -> bool) -> NodeSet {
    facts.nodes.iter().filter(|node| test(node.state_as())).map(|node| node.id).collect()
}

/// The acceptors that chose a slot's value and whose promises the newest proposer has counted, until it learns that
/// value.
fn overlap(slot: u64, facts: &Facts) -> Option<Observation> {
    let (server, proposer) = running_proposers(facts).pop()?;
    if server.decided.contains_key(&slot) {
        return None;
    }

    let choices = chosen_values(records_by_slot(&facts.safety).get(slot)?, facts);
    let choice = choices.first().filter(|choice| choice.ballot < proposer.ballot)?;
    let in_both = proposer.promises.intersection(choice.acceptors);
    let has_overlap = proposer.promises.len() >= facts.config.quorum() && facts.assumptions_hold();
    has_overlap.then(|| Observation::of_quorum_overlap("observed.in-both".into(), in_both, slot))
}

/// The nodes that know a slot's decision, but cannot apply it because they lack that of the same earlier slot.
fn behind_gap(slot: u64, facts: &Facts) -> Option<Observation> {
    let gap_of = |server: &MultiPaxos| {
        let next = server.last_applied + 1;
        (next < slot && server.decided.contains_key(&slot)).then_some(next)
    };
    let gap =
        facts.nodes.iter().find_map(|node| gap_of(node.state_as())).filter(|_| facts.assumptions_hold())?;

    let waiting = servers_where(facts, |server| gap_of(server) == Some(gap));
    let text = UiText::plain("observed.behind-gap").with("gap", gap).with("names", waiting);
    Some(Observation::of_entry_fate(text, Tone::Pending, waiting, slot))
}

fn unknown_choice(slot: u64, facts: &Facts) -> Option<Observation> {
    if facts.nodes.iter().any(|node| node.state_as::<MultiPaxos>().decided.contains_key(&slot)) {
        return None;
    }

    let chosen = records_by_slot(&facts.safety).get(slot)?.chosen.first()?;
    let holders = servers_where(facts, |server| {
        server.disk.accepted.get(&slot).is_some_and(|(_, value)| value == chosen)
    });
    (!holders.is_empty()).then(|| Observation::of_entry_fate("observed.chosen", Tone::Good, holders, slot))
}
