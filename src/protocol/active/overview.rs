//! The overview of active replication: how far the newest commands have spread, and each node's order of
//! execution.

use super::Active;
use super::fields::STORE;
use crate::model::overview::{
    Count, NodeRow, NodeTable, Overview, Round, Source, StateColumn, Tile, log_grid,
};
use crate::model::{Command, Facts, Log, NodeFacts, Request, UiText};

const PHASES: [&str; 2] = ["tracker.broadcast", "tracker.execute"];
/// The number of commands that get a round.
const MAX_ROUNDS: usize = 2;

pub(super) fn overview(source: &Source<'_>) -> Overview {
    let facts = source.facts;
    let writes: Vec<&Request> =
        facts.clients.newest().map(|(_, it)| it).filter(|it| it.mode.is_none()).collect();
    let mut rounds: Vec<Round> =
        (0..writes.len().min(MAX_ROUNDS)).rev().map(|at| round(&writes[at..], facts)).collect();
    if rounds.is_empty() {
        rounds.push(Round::new("tracker.next-command".into(), None, &PHASES).waiting());
    }
    // Each command has the color of its request, so that different orders stand out.
    let hue = |command: &Command| {
        writes.iter().position(|it| it.command == *command).map_or(0, |at| writes.len() - at)
    };
    let tile = |node: &NodeFacts, index| {
        let command = executed(node).entry(index)?.command.as_ref()?;
        Some(Tile::entry(String::new(), Some(command), hue(command) as u64, false))
    };
    let len = facts.nodes.iter().map(|node| executed(node).last_index()).max().unwrap_or(0);
    let row = |node: &NodeFacts| {
        NodeRow::new(
            node,
            Some(UiText::plain("table.caption-executed").with("count", executed(node).last_index())),
        )
    };
    let table = NodeTable {
        title: "table.commands".into(),
        legend: "table.legend-commands".into(),
        legend_without_commits: None,
        brief_legend: Some("table.brief-commands".into()),
        rows: facts.nodes.iter().map(row).collect(),
        columns: vec![StateColumn::role(facts), StateColumn::of_field(&STORE, 1, facts).at_least(8)],
        grid: log_grid(source, "table.index", (len, len), tile),
    };
    let store = |node: &NodeFacts| node.read(STORE.whole());
    let is_equal = facts.nodes.iter().all(|node| store(node) == store(&facts.nodes[0]));
    let summary =
        vec![UiText::plain(if is_equal { "status.replicas-equal" } else { "status.replicas-differ" })];
    Overview { summary, rounds, table }
}

fn executed(node: &NodeFacts) -> &Log {
    &node.of::<Active>().disk.executed
}

/// The round of the first of these requests, which are ordered from newest to oldest.
fn round(requests: &[&Request], facts: &Facts) -> Round {
    let Request { node, command, .. } = requests[0];
    // Logs hold only the text, so a repeated command is recognized by how often it was executed.
    let repeats = requests.iter().filter(|request| request.command == *command).count();
    let has_executed = |node: &&NodeFacts| {
        let entries = executed(node).entries();
        entries.iter().filter(|(_, entry)| entry.command.as_ref() == Some(command)).count() >= repeats
    };
    let title =
        UiText::plain("tracker.command").with("value", Tile::label(Some(command))).with("node", *node);
    let round = Round::new(title, Some(*node), &PHASES);
    match facts.nodes.iter().filter(has_executed).count() {
        0 => round,
        have if have == facts.nodes.len() => round.done(),
        have => round.at(1, Some(Count::new("tracker.count-nodes", have, facts.nodes.len()))),
    }
}
