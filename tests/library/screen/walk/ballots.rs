//! The walk's rules for the bar between two ballots, which marks the acceptors that are in both majorities.

use super::frame::{Frame, argument, has_key};
use super::rule::{PAXOS, Rule, Verdict, rule, untidy};
use synod::model::Datum;
use synod::model::overview::{GridColumn, Observation};

const BAR: char = '┃';
/// Enough for the short sentence about three acceptors.
const SENTENCE_WIDTH: usize = 44;

pub const RULES: &[Rule] = &[
    rule("Ballots: a bar touches a ballot that it does not mean", &[PAXOS], bar_touches_only_its_ballots),
    untidy(
        "Ballots: there is room, but neither a bar nor a sentence shows the two majorities",
        &[PAXOS],
        overlap_is_stated,
    ),
];

/// The remark about two majorities, with the columns from its earlier ballot to its later one that are drawn as bands.
fn overlap<'a>(frame: &Frame<'a>) -> Option<(&'a Observation, Vec<&'a GridColumn>)> {
    let grid = &frame.lab.run.cache().overview.table.grid;
    let remark = grid.observations.iter().find(|it| has_key(&it.text, "observed.in-both"))?;
    let [Datum::Ballot(earlier), Datum::Ballot(later)] =
        ["earlier", "later"].map(|it| argument(&remark.text, it))
    else {
        return None;
    };

    // Bands have a title each. A table has all ballots in its first row.
    let table = frame.text(frame.layout.table);
    let row_of = |column: &GridColumn| {
        let ballot = column.ballot_summary.as_ref()?.ballot;
        let row = table.lines().position(|row| row.contains(&ballot.to_string()))?;
        (earlier..=later).contains(&ballot).then_some((ballot, row))
    };
    let columns: Vec<&GridColumn> = grid.columns.iter().filter(|column| row_of(column).is_some()).collect();

    let (first, top) = row_of(columns.first()?)?;
    let (last, bottom) = row_of(columns.last()?)?;
    (first == earlier && last == later && top < bottom).then_some((remark, columns))
}

/// Whether a node of the remark has a reply in a ballot between its two.
fn is_obstructed(remark: &Observation, columns: &[&GridColumn]) -> bool {
    let between = &columns[1..columns.len() - 1];
    between.iter().any(|column| remark.nodes.iter().any(|node| column.tiles[node.index()].is_some()))
}

fn bar_touches_only_its_ballots(frame: &Frame<'_>) -> Verdict {
    let (remark, columns) = overlap(frame)?;
    let table = frame.text(frame.layout.table);
    let needs_bar = frame.shows(frame.layout.table, &remark.text);
    (table.contains(BAR) || needs_bar).then(|| !is_obstructed(remark, &columns))
}

fn overlap_is_stated(frame: &Frame<'_>) -> Verdict {
    let (remark, columns) = overlap(frame)?;
    let with_ballots = remark.text.clone().reworded("observed.in-both-ballots");
    if frame.shows(frame.layout.table, &with_ballots) {
        return Some(is_obstructed(remark, &columns));
    }

    // The sentence needs a blank row above the later ballot's title, or room after it.
    let table = frame.text(frame.layout.table);
    let rows: Vec<&str> = table.lines().collect();
    let title = rows.iter().position(|row| row.contains(&argument(&remark.text, "later").to_string()))?;
    let has_room = rows[title - 1].trim().is_empty() || rows[title].ends_with(&" ".repeat(SENTENCE_WIDTH));
    has_room.then(|| !is_obstructed(remark, &columns))
}
