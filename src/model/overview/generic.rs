//! The overview of a protocol that does not describe itself, and the parts that several protocols share.
//!
//! An overview is what the screen shows about a cluster: the *rounds* in progress, such as elections, and a table
//! with a row for each node. The table has columns for the node's state, and a *grid* with one *tile* for each log
//! entry. Only a window of the grid is built, around the position that must be visible, its *anchor*.

use super::{
    AwaitedReply, ChangeSummary, Grid, GridColumn, NodeRow, NodeTable, Overview, OverviewInput,
    QuorumProgress, ReplyBoxGroup, ReplyBoxes, ReplyBoxesState, StateCell, StateColumn, SummaryFact, Tile,
    TrackedRound,
};
use crate::model::{ClientReply, Datum, Facts, Log, NodeFacts, NodeId, UiText, VoteStatus};

/// The number of recent requests that are searched for the reply to an entry.
const RECENT_REQUESTS: usize = 256;

impl Overview {
    /// Builds an overview from a protocol's [`Profile`](crate::model::Profile) alone: a round for each vote collection,
    /// a column for each field, and the logs.
    pub fn generic(source: &OverviewInput<'_>) -> Overview {
        let facts = source.facts;

        let mut summary = Vec::new();
        if let Some(leader) = facts.newest_leader() {
            summary.push(SummaryFact::main(UiText::plain("status.leader").with("node", leader.id)));
        }

        let running_nodes = facts.nodes.iter().filter(|node| node.up);
        let rounds = running_nodes.filter_map(|node| collection_round(node, facts)).collect();

        Overview { summary, rounds, table: node_table(source) }
    }
}

/// Builds the table of nodes, with a grid if the protocol has logs.
fn node_table(source: &OverviewInput<'_>) -> NodeTable {
    let facts = source.facts;
    let logs: Vec<Log> = facts.nodes.iter().filter_map(NodeFacts::log).collect();

    let grid = match logs.iter().map(Log::last_index).max() {
        Some(len) => {
            let default_anchor = len;
            log_grid(source, "table.index", (len, default_anchor), |node, index| {
                entry_tile(node, index, &logs)
            })
        }
        None => Grid::default(),
    };

    NodeTable {
        title: "table.nodes".into(),
        legend: "table.legend".into(),
        legend_without_commits: None,
        never_counts_majorities: false,
        rows: facts.nodes.iter().map(NodeRow::new).collect(),
        columns: state_columns(facts),
        grid,
    }
}

/// Returns a column for the role, and one for each field except the log. Earlier columns have priority.
fn state_columns(facts: &Facts) -> Vec<StateColumn> {
    let mut columns = vec![StateColumn::role(facts)];
    for column in facts.profile.columns(&facts.config) {
        if facts.profile.log_field != Some(column.field) {
            let priority = columns.len() as u8;
            columns.push(StateColumn::of_field(column.field, priority, facts));
        }
    }
    columns
}

/// Returns the tile of a node's log entry, if it has one at this index. `logs` has the log of each node.
fn entry_tile(node: &NodeFacts, index: u64, logs: &[Log]) -> Option<Tile> {
    let log = logs.get(node.id.index())?;
    let entry = log.entry(index).filter(|entry| !entry.is_hole())?;

    let prefix = if entry.term > 0 { format!("t{}", entry.term) } else { String::new() };
    let is_committed = node.profile.commit_field.is_some() && node.knows_committed(index);
    Some(Tile::entry(prefix, entry.command_text(), entry.term, is_committed))
}

/// Describes the vote collection that a node is conducting, if any, as a round that is waiting for replies.
fn collection_round(node: &NodeFacts, facts: &Facts) -> Option<TrackedRound> {
    const PHASES: [&str; 2] = ["tracker.request", "tracker.replies"];
    const REPLIES_PHASE: usize = 1;

    let collection = (facts.profile.vote_collection)(node, facts)?;
    let answers = &collection.votes;
    let agreed = answers.iter().filter(|&&answer| answer == VoteStatus::Yes).count();
    let voters = answers.iter().filter(|&&answer| answer != VoteStatus::NotVoter).count();

    let count = QuorumProgress::new("tracker.count", agreed, collection.needed).with_asked(voters);
    let round =
        TrackedRound::new(collection.question, Some(node.id), &PHASES).at_phase(REPLIES_PHASE, Some(count));

    let agreeing = facts.config.node_ids().zip(answers).filter(|(_, answer)| **answer == VoteStatus::Yes);
    let voters_in_reply_order = agreeing.map(|(voter, _)| voter).take(collection.needed).collect();
    let groups = vec![ReplyBoxGroup { voters_in_reply_order, needed: collection.needed }];
    let boxes = ReplyBoxes {
        phase: REPLIES_PHASE,
        groups,
        state: ReplyBoxesState::Waiting,
        awaited: AwaitedReply::Acks,
    };
    Some(TrackedRound { reply_boxes: Some(boxes), ..round })
}

/// Builds the columns around the anchor of a grid with `len` positions. The text `heading` takes the argument `index`.
pub(crate) fn log_grid(
    source: &OverviewInput<'_>,
    heading: &'static str,
    (len, default_anchor): (u64, u64),
    tile: impl Fn(&NodeFacts, u64) -> Option<Tile>,
) -> Grid {
    let (anchor, window) = source.grid_window(len, default_anchor);

    // Unused positions at either end are left out, but a gap stays, and an empty grid still shows one heading.
    let mut columns: Vec<GridColumn> =
        window.map(|position| grid_column(source.facts, heading, position, &tile)).collect();
    let used: Vec<u64> = columns
        .iter()
        .filter(|column| column.tiles.iter().any(Option::is_some))
        .map(|column| column.position)
        .collect();
    columns.retain(|column| (used.first()..=used.last()).contains(&Some(&column.position)));
    if columns.is_empty() {
        columns.push(grid_column(source.facts, heading, anchor, &tile));
    }
    Grid { len, anchor, columns, ..Grid::default() }
}

/// Builds the column at one position of a grid, with the tile of each node.
fn grid_column(
    facts: &Facts,
    heading: &'static str,
    position: u64,
    tile: impl Fn(&NodeFacts, u64) -> Option<Tile>,
) -> GridColumn {
    GridColumn {
        position,
        heading: UiText::plain(heading).with("index", position),
        tiles: facts.nodes.iter().map(|node| tile(node, position)).collect(),
        ..GridColumn::default()
    }
}

/// The line of a card that shows a node's key-value store.
pub(crate) fn store_cell(store: Datum) -> StateCell {
    if store != Datum::Store(Default::default()) {
        StateCell::new(store)
    } else {
        StateCell::of_text("map.no-data".into())
    }
}

/// Whether this node has recently told a client that its command is at this position.
pub(crate) fn was_just_acknowledged(facts: &Facts, node: NodeId, position: u64) -> bool {
    facts.clients.newest_first().take(RECENT_REQUESTS).any(|(_, request)| {
        let replied_position = request.reply().and_then(ClientReply::log_index);
        request.node == node && replied_position == Some(position)
    })
}

/// Describes what a step changed at a node: its role, and each of its persistent fields.
pub(crate) fn generic_changes(before: &NodeFacts, after: &NodeFacts) -> Vec<ChangeSummary> {
    let mut headlines = Vec::new();
    if before.status.role_key != after.status.role_key {
        headlines.push(ChangeSummary::new("history.role", after.id).with("role", after.status.role_key));
    }

    for field in after.profile.why_fields() {
        let is_role = after.profile.role_field == Some(field);
        if !is_role && field.is_on_disk() && (field.differs)(&*before.state, &*after.state) {
            headlines.push(
                ChangeSummary::new("history.field", after.id).with("field", Datum::Keyword(field.why_name)),
            );
        }
    }
    headlines
}
