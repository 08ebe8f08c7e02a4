//! The walk's rules for the status line, the wall of a partition and the bands of ballots.

use super::frame::{Frame, argument, has_key, named};
use super::rule::{
    ACTIVE, MULTI_PAXOS, PASSIVE, PAXOS, RAFT, Rule, TWO_PHASE_COMMIT, Verdict, WITH_MAJORITIES, each, rule,
    untidy,
};
use super::tracker::tracked;
use ratatui::layout::Rect;
use synod::model::overview::Overview;
use synod::model::{Ballot, Datum, UiText};

pub const RULES: &[Rule] = &[
    rule(
        "Status: the term, view or ballot is not that of the leader beside it",
        &[RAFT, MULTI_PAXOS, PASSIVE],
        epoch_is_leaders,
    ),
    rule("Wall: it counts other nodes than the voters", &[RAFT, PAXOS], wall_counts_voters),
    rule(
        "Wall: it counts nodes in a protocol without majorities",
        &[TWO_PHASE_COMMIT, PASSIVE, ACTIVE],
        wall_has_no_count,
    ),
    rule("Band: a ballot is no longer preempted", &[PAXOS], |frame| {
        let now = preempted(&frame.lab.run.cache().overview);
        each(preempted(&frame.before.overview), |ballot| now.contains(&ballot))
    }),
    rule(
        "Band: it calls a ballot preempted, while the tracker only awaits replies",
        &[PAXOS],
        tracker_agrees_with_bands,
    ),
    untidy("Band: it stands on the frame of its pane", &[PAXOS], bands_are_inside),
];

fn epoch_is_leaders(frame: &Frame<'_>) -> Verdict {
    let [first, second] = &frame.lab.run.cache().overview.summary[..] else { return None };
    let (first, second) = (&first.text, &second.text);
    let keys = [("status.leader", "node"), ("status.primary", "names")];
    let (_, name) = keys.into_iter().find(|(key, _)| has_key(second, key))?;

    let epoch = match &first.arguments[0].1 {
        Datum::Ballot(ballot) => ballot.round.into(),
        number => number.clone(),
    };
    let epochs =
        named(second, name).iter().map(|node| frame.lab.run.facts().nodes[node.index()].status.epoch);
    Some(epoch == epochs.max()?.into() && frame.shows(frame.layout.status_line, second))
}

/// The row that names a partition. One that is a step of the trail has a double line.
fn wall_row(frame: &Frame<'_>) -> Option<Rect> {
    let name = format!(" {} ", frame.forms(&"map.partition".into())[0]);
    frame.layout.map.rows().find(|row| {
        let text = format!(" {}", frame.text(*row).replace('\n', " "));
        text.contains(&name) && !text.contains('═')
    })
}

/// The totals of the counts in a row, such as the 5 of "2 of 5".
fn totals(row: Rect, frame: &Frame<'_>) -> Vec<usize> {
    let has_total = |all: &usize| {
        let share = |count: usize| UiText::plain("lanes.share").with("count", count).with("all", *all);
        (0..=*all).any(|count| frame.shows(row, &share(count)))
    };
    (1..=frame.lab.run.facts().nodes.len()).filter(has_total).collect()
}

/// While nodes disagree on the members, no one number is right.
fn wall_counts_voters(frame: &Frame<'_>) -> Verdict {
    let facts = frame.lab.run.facts();
    let row = wall_row(frame)?;
    let voters = frame.voters_of(facts.nodes[0].id);
    let agree = facts.config.node_ids().all(|node| frame.voters_of(node) == voters);
    each(totals(row, frame).into_iter().filter(|_| agree), |all| all == voters.len())
}

fn wall_has_no_count(frame: &Frame<'_>) -> Verdict {
    let row = wall_row(frame).filter(|_| !WITH_MAJORITIES.contains(&frame.lab.run.facts().profile.name))?;
    let verdicts = ["map.majority-short", "map.minority-short", "map.half-short", "map.none-up"];
    Some(totals(row, frame).is_empty() && !verdicts.into_iter().any(|key| frame.shows(row, &key.into())))
}

fn preempted(overview: &Overview) -> Vec<Ballot> {
    let bands = overview.table.grid.columns.iter().filter_map(|column| column.ballot_summary.as_ref());
    let preempted =
        bands.filter(|band| band.outcome.as_ref().is_some_and(|it| has_key(&it.text, "observed.preempted")));
    preempted.map(|band| band.ballot).collect()
}

fn tracker_agrees_with_bands(frame: &Frame<'_>) -> Verdict {
    let preempted = preempted(&frame.lab.run.cache().overview);
    let rows = tracked(frame).zip(frame.layout.round_tracker.rows());
    let of_preempted = rows.filter(|(round, _)| {
        preempted.iter().any(|ballot| argument(&round.title, "ballot") == (*ballot).into())
    });
    each(of_preempted.filter_map(|(round, row)| Some((round.reply_boxes.as_ref()?, row))), |(slots, row)| {
        let awaits = |key| UiText::plain(key).with("missing", slots.groups[0].empty_count());
        !["tracker.awaits-promises", "tracker.awaits-acceptances"]
            .into_iter()
            .any(|key| frame.shows(row, &awaits(key)))
    })
}

/// Only a remark on a lost value may stand in the lower edge.
fn bands_are_inside(frame: &Frame<'_>) -> Verdict {
    let grid = &frame.lab.run.cache().overview.table.grid;
    let edge = frame.layout.logs.rows().next_back().filter(|_| frame.layout.table != frame.layout.logs)?;
    if grid.observations.iter().any(|remark| remark.nodes.is_empty() && frame.shows(edge, &remark.text)) {
        return None;
    }
    let has_bands = grid.columns.iter().any(|column| column.ballot_summary.is_some());
    has_bands.then(|| !frame.text(edge).contains(char::is_alphanumeric))
}
