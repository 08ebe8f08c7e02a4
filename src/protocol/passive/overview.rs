//! The overview of primary-backup replication: the write that each primary is working on, and the writes that
//! each node's state contains.

use super::fields::{NUMBER, STORE, VIEW};
use super::{Passive, TAKEOVER};
use crate::model::overview::{
    Count, NodeRow, NodeTable, Overview, Round, Source, StateColumn, Tile, Tone, acknowledged, log_grid,
};
use crate::model::{Facts, NodeFacts, UiText};

const PHASES: [&str; 3] = ["tracker.execute", "tracker.update", "tracker.reply"];

pub(super) fn overview(source: &Source<'_>) -> Overview {
    let facts = source.facts;
    let mut primaries: Vec<&Passive> = facts.leaders().map(|node| node.of()).collect();
    primaries.sort_by_key(|primary| primary.disk.view);
    let mut rounds: Vec<Round> = primaries.iter().map(|primary| round(primary, facts)).collect();
    if rounds.is_empty() {
        rounds.push(Round::new("tracker.failover".into(), None, &["tracker.timeout", "tracker.take-over"]));
    }
    let view = facts.nodes.iter().map(|node| node.epoch).max().unwrap_or(1);
    let names = primaries.iter().map(|primary| primary.id).collect::<crate::model::NodeSet>();
    let key = if names.is_empty() { "status.no-primary" } else { "status.primary" };
    let summary =
        vec![UiText::plain("status.view").with("view", view), UiText::plain(key).with("names", names)];
    Overview { summary, rounds, table: table(source, primaries.last().copied()) }
}

/// The first write that still needs acknowledgments, or else the last one.
fn write_in_play(primary: &Passive) -> u64 {
    (primary.acknowledged + 1).min(primary.number())
}

fn acks(primary: &Passive, number: u64, key: &'static str, facts: &Facts) -> Count {
    let have = primary.backup_acks.iter().filter(|(_, last)| *last >= number).count();
    Count::new(key, have, primary.required_acks(&facts.config)).among(facts.nodes.len() - 1)
}

fn round(primary: &Passive, facts: &Facts) -> Round {
    let number = write_in_play(primary);
    let is_open = number > primary.acknowledged;
    let write =
        primary.disk.writes.entry(number).filter(|_| is_open || acknowledged(facts, primary.id, number));
    let Some(write) = write else {
        let title = UiText::plain("tracker.next-write").with("node", primary.id);
        return Round::new(title, Some(primary.id), &PHASES).waiting();
    };
    let title = UiText::plain("tracker.write").with("index", number).with("node", primary.id);
    let round =
        Round::new(title.with("value", Tile::label(write.command.as_deref())), Some(primary.id), &PHASES);
    if is_open { round.at(1, Some(acks(primary, number, "tracker.count-acks", facts))) } else { round.done() }
}

fn table(source: &Source<'_>, primary: Option<&Passive>) -> NodeTable {
    let facts = source.facts;
    let tile = |node: &NodeFacts, number| {
        let state = node.of::<Passive>();
        let write = state.disk.writes.entry(number)?;
        let is_complete = node.up && state.leads() && number <= state.acknowledged;
        Some(Tile::entry(format!("v{}", write.term), write.command.as_deref(), write.term, is_complete))
    };
    let len = facts.nodes.iter().map(|node| node.of::<Passive>().number()).max().unwrap_or(0);
    let mut grid = log_grid(source, "table.write", (len, primary.map_or(len, write_in_play)), tile);
    if let Some(primary) = primary.filter(|primary| primary.number() > 0) {
        grid.totals = Some("table.primary-view".into());
        for column in grid.columns.iter_mut().filter(|column| column.position <= primary.number()) {
            column.counted = primary.primary();
            column.total = Some(match column.position {
                number if number <= primary.acknowledged => ("table.complete".into(), Tone::Good),
                number => (acks(primary, number, "tracker.count", facts).text(), Tone::Pending),
            });
        }
    }
    let columns = vec![
        StateColumn::role(facts),
        StateColumn::of_field(&VIEW, 1, facts).colored(facts, |node| node.epoch),
        StateColumn::of_field(&NUMBER, 3, facts),
        StateColumn::timer(&TAKEOVER, "table.failover-timeout", 4, facts),
        StateColumn::of_field(&STORE, 2, facts).at_least(8),
    ];
    let keys = ["table.writes", "table.legend-writes", "table.brief-writes"];
    NodeTable::of_log(keys, facts.nodes.iter().map(|node| row(node, facts)).collect(), columns, grid)
}

fn row(node: &NodeFacts, facts: &Facts) -> NodeRow {
    let mut row = NodeRow::new(node, Some(UiText::plain("status.view").with("view", node.epoch)));
    row.mark_if_stale(node, facts, "map.stale-primary");
    row
}
