//! The overview of active replication: how far the newest commands have spread, and each node's order of
//! execution.
//!
//! [`Overview`] explains the rounds and the table in which the lab shows the commands.

use super::Active;
use super::fields::STORE;
use super::message::COMMAND;
use crate::model::overview::{
    MessagePattern, NodeRow, NodeTable, Overview, OverviewInput, QuorumProgress, StateColumn, SummaryFact,
    Tile, TrackedRound, log_grid, store_cell,
};
use crate::model::{Command, Datum, Facts, Log, NodeFacts, NodeSet, Request, UiText};

const PHASES: [&str; 2] = ["tracker.broadcast", "tracker.execute"];
const EXECUTE_PHASE: usize = 1;

/// The number of commands that get a round.
const MAX_ROUNDS: usize = 2;
/// The least width of the column that shows the store, in characters.
const MIN_STORE_WIDTH: usize = 8;

pub(super) fn overview(source: &OverviewInput<'_>) -> Overview {
    let facts = source.facts;
    let requests = facts.clients.newest_first().map(|(_, request)| request);
    // Only a read has a mode.
    let writes: Vec<&Request> = requests.filter(|request| request.read_mode.is_none()).collect();

    Overview {
        summary: vec![SummaryFact::main(summary(facts))],
        rounds: rounds(&writes, source),
        table: table(source, &writes),
    }
}

/// Says whether all nodes have the same store.
fn summary(facts: &Facts) -> UiText {
    let first_store = facts.nodes[0].read(STORE.whole());
    let are_equal = facts.nodes.iter().all(|node| node.read(STORE.whole()) == first_store);
    UiText::plain(if are_equal { "status.replicas-equal" } else { "status.replicas-differ" })
}

fn executed(node: &NodeFacts) -> &Log {
    &node.state_as::<Active>().disk.executed
}

/// The rounds of the latest writes and of the one that the screen explains, oldest first.
/// Here and below, `writes` begins with the newest.
fn rounds(writes: &[&Request], source: &OverviewInput<'_>) -> Vec<TrackedRound> {
    if writes.is_empty() {
        return vec![TrackedRound::new("tracker.next-command".into(), None, &PHASES).not_started()];
    }

    // Logs hold only the text of a command, so requests with the same text share a round.
    let mut shown = writes[..writes.len().min(MAX_ROUNDS)].to_vec();
    shown.dedup_by_key(|write| write.command.clone());

    let explained = source.explained_message.and_then(|message| message.field("text"));
    let is_explained = |write: &&Request| explained == Some(Datum::from(&write.command));
    if explained.is_some() && !shown.iter().any(is_explained) {
        shown.extend(writes.iter().copied().find(is_explained));
    }
    shown.into_iter().rev().map(|write| round(write, writes, source.facts)).collect()
}

/// Shows how many nodes have executed a command as often as it was requested.
fn round(write: &Request, writes: &[&Request], facts: &Facts) -> TrackedRound {
    let command = &write.command;
    let requests = writes.iter().filter(|other| other.command == *command).count();
    let text = |key| UiText::plain(key).with("value", Tile::label_of(command)).with("count", requests);

    let title = text(if requests > 1 { "tracker.command-repeated" } else { "tracker.command" });
    let round = TrackedRound::new(title.with("node", write.node), Some(write.node), &PHASES)
        .with_message_field("text", command)
        .with_ticket(write.ticket);
    let lacking = facts.nodes.iter().filter(|node| times_executed(node, command) < requests);
    let lacking: NodeSet = lacking.map(|node| node.id).collect();
    if lacking.is_empty() {
        return round.done();
    }

    let round = if requests > 1 {
        TrackedRound { stall_sentence: Some(text("round.unapplied-repeat").with("names", lacking)), ..round }
    } else {
        // To name only those that lack this command would deny the gaps of the others.
        let others = facts.nodes.iter().filter(|node| has_other_gap(node, command, writes, facts));
        let others: NodeSet = others.map(|node| node.id).collect();
        let key = if others.is_empty() { "round.unapplied" } else { "round.unapplied-more" };
        let news = vec![MessagePattern::of(&COMMAND).with("text", command)];
        round.with_uninformed_nodes(news, lacking, text(key).with("others", others.union(lacking)))
    };
    match facts.nodes.len() - lacking.len() {
        0 => round,
        executors => round.at_phase(
            EXECUTE_PHASE,
            Some(QuorumProgress::new("tracker.count-nodes", executors, facts.nodes.len())),
        ),
    }
}

/// Whether a node lacks a command other than this one, which is not on its way.
fn has_other_gap(node: &NodeFacts, command: &Command, writes: &[&Request], facts: &Facts) -> bool {
    let coming = facts.messages.iter().filter(|flight| flight.message.to() == node.id);
    let others_coming = coming.filter(|flight| flight.field("text") != Some(command.into())).count();
    let others_executed = executed(node).last_index() as usize - times_executed(node, command);
    others_executed + others_coming + 1 < writes.len()
}

fn times_executed(node: &NodeFacts, command: &Command) -> usize {
    let entries = executed(node).entries();
    entries.iter().filter(|(_, entry)| entry.command.as_ref() == Some(command)).count()
}

fn table(source: &OverviewInput<'_>, writes: &[&Request]) -> NodeTable {
    let facts = source.facts;
    let len = facts.nodes.iter().map(|node| executed(node).last_index()).max().unwrap_or(0);
    let anchor = len;

    // The number of a column is its priority: if space is short, the columns with the lowest ones stay.
    let columns = vec![
        StateColumn::role(facts),
        StateColumn::of_field(&STORE, 1, facts).with_min_width(MIN_STORE_WIDTH),
    ];

    NodeTable {
        title: "table.commands".into(),
        legend: "table.legend-commands".into(),
        rows: facts.nodes.iter().map(row).collect(),
        columns,
        grid: log_grid(source, "table.index", (len, anchor), |node, index| tile(node, index, writes))
            .with_log_ends(facts, |node| executed(node).last_index()),
        ..NodeTable::default()
    }
}

fn row(node: &NodeFacts) -> NodeRow {
    NodeRow::new(node).with_card_lines(vec![store_cell(node.read(STORE.whole()))])
}

/// The command that a node executed at an index. It has the color of its request, so that different orders stand out.
fn tile(node: &NodeFacts, index: u64, writes: &[&Request]) -> Option<Tile> {
    let command = executed(node).entry(index)?.command.as_ref()?;
    let age = writes.iter().position(|write| write.command == *command);
    // The oldest request has color 1, so a request keeps its color when more arrive.
    let hue = age.map_or(0, |age| writes.len() - age);
    Some(Tile::entry(String::new(), Some(command.as_str()), hue as u64, false))
}
