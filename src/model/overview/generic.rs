//! The overview of a protocol that does not describe itself, and the parts that several protocols share.

use super::{
    Count, Grid, GridColumn, Headline, NodeRow, NodeTable, Overview, Round, Source, StateColumn, Tile,
};
use crate::model::{Datum, Facts, Log, NodeFacts, NodeId, PollAnswer, UiText};

/// The number of recent requests that are searched for the reply to an entry.
const RECENT_REQUESTS: usize = 256;

impl Overview {
    /// Builds an overview from a protocol's [`Profile`](crate::model::Profile) alone: a round for each poll,
    /// a column for each field, and the logs.
    pub fn generic(source: &Source<'_>) -> Overview {
        let (facts, profile) = (source.facts, source.facts.profile);
        let fields = profile.columns(&facts.config).into_iter().map(|column| column.field);
        let fields = fields.filter(|field| profile.log != Some(*field)).zip(1..);
        let mut columns = vec![StateColumn::role(facts)];
        columns.extend(fields.map(|(field, priority)| StateColumn::of_field(field, priority, facts)));
        let logs: Vec<Log> = facts.nodes.iter().filter_map(NodeFacts::log).collect();
        let tile = |node: &NodeFacts, index| {
            let entry = logs.get(node.id.index())?.entry(index).filter(|entry| !entry.is_hole())?;
            let prefix = if entry.term > 0 { format!("t{}", entry.term) } else { String::new() };
            let committed = profile.committed.is_some() && node.is_final(index);
            Some(Tile::entry(prefix, entry.command.as_deref(), entry.term, committed))
        };
        let len = logs.iter().map(Log::last_index).max();
        let table = NodeTable {
            title: "table.nodes".into(),
            legend: "table.legend".into(),
            legend_without_commits: None,
            brief_legend: logs.iter().any(|log| log.last_term() > 0).then(|| "table.brief-terms".into()),
            rows: facts.nodes.iter().map(|node| NodeRow::new(node, None)).collect(),
            columns,
            grid: len.map_or_else(Grid::default, |len| log_grid(source, "table.index", (len, len), tile)),
        };
        let leader =
            facts.newest_leader().map(|leader| UiText::plain("status.leader").with("node", leader.id));
        let rounds = facts.nodes.iter().filter(|node| node.up).filter_map(|node| poll_round(node, facts));
        Overview { summary: leader.into_iter().collect(), rounds: rounds.collect(), table }
    }
}

fn poll_round(node: &NodeFacts, facts: &Facts) -> Option<Round> {
    let poll = (facts.profile.poll)(node, facts)?;
    let have = poll.stances.iter().filter(|answer| **answer == PollAnswer::Yes).count();
    let round = Round::new(poll.question, Some(node.id), &["tracker.request", "tracker.replies"]);
    let all = poll.stances.iter().filter(|answer| **answer != PollAnswer::Outside).count();
    Some(round.at(1, Some(Count::new("tracker.count", have, poll.needed).among(all))))
}

/// Builds a grid with `len` positions around the one in play. Positions at which no node has anything are
/// left out, but an empty grid still shows its first heading, which takes the argument `index`.
pub(crate) fn log_grid(
    source: &Source<'_>,
    heading: &'static str,
    (len, in_play): (u64, u64),
    tile: impl Fn(&NodeFacts, u64) -> Option<Tile>,
) -> Grid {
    let (focus, window) = source.window(len, in_play);
    let column = |position: u64| GridColumn {
        position,
        heading: UiText::plain(heading).with("index", position),
        tiles: source.facts.nodes.iter().map(|node| tile(node, position)).collect(),
        ..GridColumn::default()
    };
    let mut columns: Vec<GridColumn> = window.map(column).collect();
    columns.retain(|column| column.tiles.iter().any(Option::is_some));
    if columns.is_empty() {
        columns.push(column(focus));
    }
    Grid { len, focus, columns, totals: None }
}

/// Whether this node has recently told a client that its command is at this position.
pub(crate) fn acknowledged(facts: &Facts, node: NodeId, position: u64) -> bool {
    let mut recent = facts.clients.newest().take(RECENT_REQUESTS).map(|(_, request)| request);
    recent.any(|request| {
        request.node == node && request.reply().is_some_and(|it| it.done.place == Some(position))
    })
}

/// Describes a change of role, and each column of the table that a step changed.
pub(crate) fn generic_changes(before: &NodeFacts, after: &NodeFacts) -> Vec<Headline> {
    let role = Headline::new("history.role", after.id).with("role", after.status.word);
    let changed = after.profile.questions().filter(|field| {
        after.profile.office != Some(*field)
            && field.is_on_disk()
            && (field.differs)(&*before.kept, &*after.kept)
    });
    let changed =
        changed.map(|field| Headline::new("history.field", after.id).with("field", Datum::Word(field.word)));
    (before.status.word != after.status.word).then_some(role).into_iter().chain(changed).collect()
}
