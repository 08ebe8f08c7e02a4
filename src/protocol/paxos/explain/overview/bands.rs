//! What each ballot is after, what has become of it, and which acceptors carry a chosen value into a later one.

use super::replies::reported_ballot;
use super::{Replies, ballot_of, column, messages, preemptors, proposer_of};
use crate::model::overview::{Band, Grid, GridColumn, Observation, Source, Tile, Tone};
use crate::model::{Ballot, Command, Datum, Facts, NodeSet, UiText};
use crate::protocol::paxos::message::PROMISE;
use crate::protocol::paxos::{Ballots, Paxos, ballots};
use std::collections::BTreeSet;

/// The lowest ballot in which a majority has accepted a value.
pub(crate) struct Choice<V> {
    pub ballot: Ballot,
    pub value: V,
    pub acceptors: NodeSet,
}

/// The choice of each chosen value, by ballot. Only a fault leads to more than one.
pub(crate) fn choices<V: Clone + PartialEq>(history: &Ballots<V>, facts: &Facts) -> Vec<Choice<V>> {
    let mut choices: Vec<Choice<V>> = Vec::new();
    history.accepted.each(|key, votes| {
        let Some(ballot) = Ballot::of_key(key) else { return };
        for (value, acceptors) in votes {
            if acceptors.len() >= facts.config.quorum() && choices.iter().all(|known| known.value != *value) {
                choices.push(Choice { ballot, value: value.clone(), acceptors: *acceptors });
            }
        }
    });
    choices
}

/// Adds the bands and the observations to a grid of ballots.
pub(super) fn add(grid: &mut Grid, all_ballots: &[Ballot], replies: &Replies, source: &Source<'_>) {
    let facts = source.facts;
    let choices = choices(ballots(facts.safety()), facts);
    let ballot_in = |column: &GridColumn| all_ballots[column.position as usize - 1];

    for choice in &choices {
        let position = all_ballots.partition_point(|ballot| *ballot <= choice.ballot) as u64;
        let text = UiText::plain("observed.value-chosen").with("value", Tile::label(Some(&choice.value)));
        grid.observations.push(Observation::fate(text, tone_of_choice(facts), choice.acceptors, position));
    }

    // Futile ballots must not push out a choice, a reported ballot, or the last one with an acceptance.
    let reported = reported_ballots(all_ballots, source);
    let has_acceptance = |ballot: &&Ballot| !ballots(facts.safety()).voters(**ballot).is_empty();
    let mut kept = reported.clone();
    kept.extend(choices.iter().map(|choice| choice.ballot));
    kept.extend(all_ballots.iter().rfind(has_acceptance));

    for index in kept.iter().filter_map(|ballot| all_ballots.binary_search(ballot).ok()) {
        let position = index as u64 + 1;
        if grid.columns.first().is_some_and(|first| position < first.position) {
            grid.earlier_choices.push(column(position, all_ballots[index], replies, facts));
        }
    }

    for column in grid.earlier_choices.iter_mut().chain(&mut grid.columns) {
        let ballot = ballot_in(column);
        column.band = Some(Band {
            ballot,
            aim: aim(ballot, facts),
            outcome: outcome(ballot, column.position, replies, source),
            is_first_choice: choices.iter().any(|choice| choice.ballot == ballot),
            is_active: proposer_of(ballot, facts).is_some(),
            is_reported: reported.contains(&ballot),
        });
    }

    let in_focus = grid.columns.iter().find(|column| column.position == grid.focus);
    if let Some((choice, column)) = choices.first().zip(in_focus)
        && let Some(overlap) = overlap(choice, ballot_in(column), column.position, source)
    {
        grid.observations.insert(0, overlap);
    }
}

/// The ballots from which a promise reports a value, if it is for the newest ballot or for one that still runs.
fn reported_ballots(all_ballots: &[Ballot], source: &Source<'_>) -> BTreeSet<Ballot> {
    let is_current =
        |ballot| all_ballots.last() == Some(&ballot) || proposer_of(ballot, source.facts).is_some();
    let promises = messages(source).filter(|sent| *sent.kind() == PROMISE);
    promises
        .filter(|promise| ballot_of(*promise).is_some_and(is_current))
        .filter_map(reported_ballot)
        .collect()
}

/// A choice is bad news if there is another one.
fn tone_of_choice(facts: &Facts) -> Tone {
    if ballots(facts.safety()).chosen.len() > 1 { Tone::Bad } else { Tone::Good }
}

/// The values that a ballot has proposed, and the one that its proposer's client wants.
fn aim(ballot: Ballot, facts: &Facts) -> Option<UiText> {
    let label = |value: &Command| Datum::from(Tile::label(Some(value)));
    let proposer = facts.node(ballot.proposer).and_then(|node| node.of::<Paxos>().proposer.as_ref());
    let wish = proposer.filter(|proposer| proposer.ballot == ballot).map(|proposer| &proposer.wish);

    let Some(proposed) = ballots(facts.safety()).issued.get(ballot.key()) else {
        return Some(UiText::plain("band.wants").with("wish", label(wish?)));
    };
    let text = match wish.filter(|wish| !proposed.contains(wish)) {
        Some(wish) => UiText::plain("band.adopts").with("wish", label(wish)),
        None => UiText::plain("band.proposes"),
    };
    Some(text.with("values", proposed.iter().map(label).collect::<Vec<_>>()))
}

fn outcome(ballot: Ballot, position: u64, replies: &Replies, source: &Source<'_>) -> Option<Observation> {
    let facts = source.facts;
    let history = ballots(facts.safety());
    if let Some((_, acceptors)) = history.most_accepted(ballot)
        && acceptors.len() >= facts.config.quorum()
    {
        return Some(Observation::fate("observed.ballot-chosen", tone_of_choice(facts), acceptors, position));
    }

    let blockers = preemptors(ballot, replies, source)?;
    Some(Observation::fate("observed.preempted", Tone::Bad, blockers, position))
}

/// The acceptors that took part in a choice, and have reported its value in the majority of promises that a later
/// ballot's proposer has counted. `None` if the table shows that the two ballots share other acceptors too.
fn overlap(
    choice: &Choice<Command>,
    later: Ballot,
    position: u64,
    source: &Source<'_>,
) -> Option<Observation> {
    let owner = source.facts.node(later.proposer)?.of::<Paxos>();
    let has_majority =
        owner.proposer.as_ref()?.ballot == later && owner.promises.len() >= source.facts.config.quorum();
    if later <= choice.ballot || !has_majority {
        return None;
    }

    let promises = messages(source).filter(|sent| *sent.kind() == PROMISE && ballot_of(*sent) == Some(later));
    let reports =
        promises.filter(|promise| promise.field("accepted_value") == Some(Datum::from(&choice.value)));
    let reporters: NodeSet = reports.map(|report| report.from()).collect();

    let in_both = reporters.among(owner.promises).among(choice.acceptors);
    let supporters = owner.promises.or(ballots(source.facts.safety()).voters(later));
    let is_whole = in_both == supporters.among(choice.acceptors);
    let text = UiText::plain("observed.in-both").with("earlier", choice.ballot).with("later", later);
    (is_whole && !in_both.is_empty()).then(|| Observation::overlap(text, in_both, position))
}
