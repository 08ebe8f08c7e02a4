//! Checks an initial state, and finds out whether a contradiction rests on something that the user has not typed.

use super::run_to_logs;
use crate::catalog::Setup;
use crate::model::text::join;
use crate::model::{Facts, NodeSet, UiText};
use crate::protocol::Given;
use crate::search::exact::occurrence::{Occurrence, Typed, occurrence};
use crate::sim::script::InitialFields;

/// The fields of an initial state that several nodes can have in common.
const STORED_FIELDS: [&str; 4] = ["log", "term", "accepted", "promised"];

/// Why an initial state cannot occur.
#[derive(Debug)]
pub(super) struct Refutation {
    pub reason: UiText,
    /// The terms that synod has assumed, as `given` takes them, if the contradiction goes away without them.
    pub assumed_terms: Option<String>,
    /// The nodes that were not named, if it arises only because they are empty.
    pub unnamed_nodes: Option<NodeSet>,
}

impl Refutation {
    pub fn new(setup: &Setup, reason: UiText) -> Refutation {
        let assumed = earlier_filling_to_blame(setup).or_else(|| missing_terms_to_blame(setup, &reason));
        let assumed_terms = assumed.map(|nodes| nodes.join("; "));
        Refutation { reason, assumed_terms, unnamed_nodes: unnamed_nodes_to_blame(setup) }
    }
}

/// Whether the initial state can occur. The reason why it cannot is taken from the fresh state if that has one, because
/// that does not depend on what was filled in for earlier commands.
pub(super) fn check_start(setup: &Setup) -> Occurrence {
    let result = check(setup);
    let Some(fresh) = setup.refilled() else { return result };
    let Some(reason) = check(&fresh).contradiction().cloned() else { return result };

    match result {
        Occurrence::Impossible(_) => Occurrence::Impossible(reason),
        Occurrence::Unreachable(_) => Occurrence::Unreachable(reason),
        // A term that was filled in earlier can hide a contradiction in what was typed.
        Occurrence::Unknown(_) if has_all_terms(&setup.typed()) && run_to_logs(setup).is_none() => {
            Occurrence::Unreachable(reason)
        }
        Occurrence::Unknown(_) | Occurrence::Possible(_) => result,
    }
}

/// Whether each node that leads or has voted has its term.
fn has_all_terms(typed: &Given) -> bool {
    nodes_with(typed, belongs_to_term).without(nodes_with(typed, is_term)).is_empty()
}

/// Whether a state has a contradiction, or cannot even be set.
pub(super) fn is_refuted(setup: &Setup) -> bool {
    check(setup).contradiction().is_some()
}

/// Whether a variant of a refuted state is refuted too. The check can take seconds, so the same state is not checked
/// again, unless [`check_start`] may have taken its reason from the fresh state.
fn is_also_refuted(variant: &Setup, refuted: &Setup) -> bool {
    let is_known = variant.has_plants_of(refuted) && refuted.refilled().is_none();
    is_known || is_refuted(variant)
}

fn check(setup: &Setup) -> Occurrence {
    let facts = match setup.start() {
        Ok(start) => start.facts(),
        Err(error) => return Occurrence::Impossible(error.what),
    };
    let result = occurrence(&facts, typed_details(setup));

    // If that check cannot decide, filling in the votes that the state implies may still reveal a contradiction.
    // This assumes that every node is a member, so it needs the usual quorum.
    let is_undecided = matches!(result, Occurrence::Unknown(_));
    let has_usual_quorum = facts.quorum() == facts.config.quorum().into();
    if is_undecided
        && has_usual_quorum
        && let Err(reason) = setup.clone().complete()
    {
        return Occurrence::Impossible(reason);
    }
    result
}

/// What the user typed that the initial state itself does not show.
fn typed_details(setup: &Setup) -> Typed {
    let mut typed = Typed { promised: NodeSet::default(), has_plain_ballots: true };
    for (node, fields) in &setup.plants {
        for (name, value, _) in fields {
            if name == "promised" {
                typed.promised.insert(*node);
            }
            if value.split(',').any(names_proposer) {
                typed.has_plain_ballots = false;
            }
        }
    }
    typed
}

/// Whether a typed value has a ballot with a proposer, as `2.n1:A` does. `1..3` is a range.
fn names_proposer(value: &str) -> bool {
    let ballot = value.split(':').next().unwrap_or_default();
    ballot.contains('.') && !ballot.contains("..")
}

/// The nodes that are not named, if the state could occur with them as copies of one of the named nodes.
fn unnamed_nodes_to_blame(setup: &Setup) -> Option<NodeSet> {
    let typed = setup.typed();
    let named: NodeSet = typed.iter().map(|(node, _)| *node).collect();
    let unnamed = setup.config.acceptors().without(named);
    if unnamed.is_empty() || setup.refilled().is_some_and(|fresh| !is_refuted(&fresh)) {
        return None;
    }

    let can_occur_with_copies = |fields: &InitialFields| {
        let mut stored = fields.clone();
        stored.retain(|(field, ..)| STORED_FIELDS.contains(&field.as_str()));

        let mut with_copies = typed.clone();
        with_copies.extend(unnamed.iter().map(|node| (node, stored.clone())));
        !is_refuted(&setup.filled_from(&with_copies))
    };
    typed.iter().any(|(_, fields)| can_occur_with_copies(fields)).then_some(unnamed)
}

/// The terms and votes that were filled in before the last command, if others would fit.
fn earlier_filling_to_blame(setup: &Setup) -> Option<Vec<String>> {
    let mut kept = Given::new();
    let mut assumed = Vec::new();
    for (node, fields) in &setup.plants {
        let (typed, filled): (Vec<_>, Vec<_>) = fields.iter().cloned().partition(|(.., column)| *column > 0);
        kept.push((*node, typed));
        if !filled.is_empty() {
            let pairs = filled.iter().map(|(field, value, _)| format!("{field}={value}"));
            assumed.push(format!("{node} {}", join(pairs, " ")));
        }
    }
    assumed.sort();

    let is_to_blame = !assumed.is_empty() && !is_also_refuted(&setup.filled_from(&kept), setup);
    is_to_blame.then_some(assumed)
}

/// The terms of nodes that were typed without one, if the typed fields fit with other terms.
fn missing_terms_to_blame(setup: &Setup, reason: &UiText) -> Option<Vec<String>> {
    let typed = setup.typed();
    let fresh = setup.filled_from(&typed);
    if !is_also_refuted(&fresh, setup) {
        return None;
    }

    let termless = NodeSet::full(setup.config.nodes).without(nodes_with(&typed, is_term));
    let is_about_election = fresh.clone().complete().is_err_and(|missing_votes| missing_votes == *reason);
    let suspects = nodes_with(&typed, belongs_to_term).among(termless);

    let mut election_term = None;
    let nodes = if !suspects.is_empty() && !is_refuted(&setup.filled_from(&without_votes(&typed, suspects))) {
        // A vote or a leader may belong to another term. An election that fails is not filled in, so only the reason
        // has the term that was assumed.
        election_term = reason.values.iter().find(|(name, _)| is_about_election && *name == "term");
        suspects
    } else if is_about_election && !termless.is_empty() && run_to_logs(&fresh).is_some() {
        // The voters may have moved on to a later term, and have received their entries there.
        termless
    } else {
        return None;
    };

    let start = fresh.start().ok()?;
    let assumed = nodes.iter().map(|node| match election_term {
        Some((_, term)) => format!("{node} term={term}"),
        None => format!("{node} term={}", start.node(node).epoch),
    });
    Some(assumed.collect())
}

/// The same plants, in which these nodes neither lead nor have voted.
fn without_votes(plants: &Given, nodes: NodeSet) -> Given {
    let mut plants = plants.clone();
    for (_, fields) in plants.iter_mut().filter(|(node, _)| nodes.contains(*node)) {
        fields.retain(|(field, value, _)| !belongs_to_term(field, value));
    }
    plants
}

pub(super) fn is_term(field: &str, _value: &str) -> bool {
    field == "term"
}

pub(super) fn is_leader(field: &str, value: &str) -> bool {
    field == "role" && value == Facts::LEADER_KEYWORD
}

fn belongs_to_term(field: &str, value: &str) -> bool {
    field == "vote" || is_leader(field, value)
}

/// The nodes that have a field whose name and value meet a condition.
pub(super) fn nodes_with(plants: &Given, condition: impl Fn(&str, &str) -> bool) -> NodeSet {
    let has_field = |fields: &InitialFields| fields.iter().any(|(field, value, _)| condition(field, value));
    plants.iter().filter(|(_, fields)| has_field(fields)).map(|(node, _)| *node).collect()
}
