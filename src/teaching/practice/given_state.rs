//! What a question shows besides its sentences: a node table and a round as the lab draws them, or a history.
//!
//! The screen, the exam sheet and the JSON output all display the same [`GivenState`]. Those of a case are built from a
//! [`NodeView`](super::view::NodeView), so they cannot contain anything that the learner's node does not know.
//!
//! ```text
//!      role      term  vote │ 1       2
//! n2   follower  2     n1   │ t1 +10  t2 +30
//! ```
//!
//! The *cells* on the left hold a node's state. The *grid* on the right has a *tile* for each of its log entries,
//! ballots or transactions. A *round* is an election or a ballot, shown as a line of its phases.

use crate::i18n::{Language, MessageCatalog};
use crate::model::linearizability::operation::Operation;
use crate::model::linearizability::timeline::timeline;
use crate::model::overview::{GridColumn, NodeRow, NodeTable, StateCell, StateColumn, Tile, TrackedRound};
use crate::model::{Ballot, Datum, Entry, MAX_NODES, NodeId, UiText};
use crate::util::text::join;

/// The ids of the columns whose values are lost in a crash.
const VOLATILE: [&str; 4] = ["role", "commit", "decided", "applied"];

/// The hue of a cell that belongs to no term or ballot, and so has no color.
pub(super) const NO_HUE: u64 = 0;

/// The state that a question is about.
#[derive(Clone, Debug, Default)]
pub(crate) struct GivenState {
    /// The round that the arriving message belongs to. It has no count, which could reveal the answer.
    pub(crate) round: Option<TrackedRound>,
    /// One row for each node: first its state columns, and then a grid of entries, ballots or transactions.
    pub(crate) table: NodeTable,
    /// The operations of clients, shown instead of nodes.
    pub(super) history: Vec<Operation>,
    /// The explanations of the table's notation.
    pub(crate) legend: Vec<UiText>,
    /// Whether volatile state is left out.
    pub(super) only_persistent: bool,
}

impl GivenState {
    /// A table from the lab.
    #[cfg(feature = "terminal")]
    pub(crate) fn of_table(table: NodeTable) -> GivenState {
        GivenState { legend: vec![table.legend.clone()], table, ..GivenState::default() }
    }

    /// Adds a row for a node.
    pub(super) fn add_row(&mut self, id: NodeId) {
        self.table.rows.push(NodeRow::name_only(id));
    }

    /// Sets a node's cell in the column with this id, which is also the name of its heading.
    pub(super) fn set_cell(&mut self, id: &'static str, node: NodeId, cell: StateCell) {
        if self.only_persistent && VOLATILE.contains(&id) {
            return;
        }

        let columns = &mut self.table.columns;
        let index = match columns.iter().position(|column| column.id == id) {
            Some(index) => index,
            None => {
                columns.push(empty_column(id));
                columns.len() - 1
            }
        };
        columns[index].cells[node.index()] = cell;
    }

    /// Sets what a node has at a position of the grid. The columns are ordered by their positions. The grid has no
    /// focus, so the table reserves no room for it at the expense of state columns.
    pub(super) fn set_tile(&mut self, position: u64, heading: UiText, node: NodeId, tile: Option<Tile>) {
        let grid = &mut self.table.grid;
        let index = grid.columns.partition_point(|column| column.position < position);
        let has_column = grid.columns.get(index).is_some_and(|column| column.position == position);
        if !has_column {
            let tiles = vec![None; MAX_NODES.into()];
            grid.columns.insert(index, GridColumn { position, heading, tiles, ..GridColumn::default() });
        }

        grid.columns[index].tiles[node.index()] = tile;
        grid.len = grid.len.max(position);
    }

    /// Sets what a node has at an index of a Raft log.
    pub(super) fn set_entry(&mut self, index: u64, node: NodeId, tile: Tile) {
        self.set_tile(index, UiText::plain("table.index").with("index", index), node, Some(tile));
    }

    /// The headings of the state columns, then those of the grid.
    pub(crate) fn headings(&self, catalog: &MessageCatalog) -> Vec<String> {
        if !self.history.is_empty() {
            let names = ["operation", "start", "end"].iter();
            return names.map(|name| catalog.get(&format!("practice.table.{name}")).into()).collect();
        }

        let state = self.table.columns.iter().map(|column| &column.heading);
        let grid = self.table.grid.columns.iter().map(|column| &column.heading);
        state.chain(grid).map(|heading| catalog.format(heading)).collect()
    }

    /// A node's cells as text, one for each heading.
    fn cells(&self, node: NodeId, catalog: &MessageCatalog) -> Vec<String> {
        let mut cells = Vec::new();
        for column in &self.table.columns {
            cells.push(catalog.format(&column.cells[node.index()].text));
        }
        for column in &self.table.grid.columns {
            let tile = column.tiles[node.index()].as_ref();
            cells.push(tile.map_or_default(|tile| tile_text(tile, catalog)));
        }
        cells
    }

    /// The name and the cells of each node or client.
    pub(crate) fn rows(&self, catalog: &MessageCatalog) -> Vec<(String, Vec<String>)> {
        let mut rows = Vec::new();
        for node in &self.table.rows {
            rows.push((node.id.to_string(), self.cells(node.id, catalog)));
        }
        for operation in &self.history {
            let cells =
                vec![operation.label(), operation.start.to_string(), Datum::from(operation.end).to_string()];
            rows.push((operation.client.to_string(), cells));
        }
        rows
    }

    /// Whether any cell or tile of a node has a text.
    pub(super) fn has_cells_of(&self, node: NodeId) -> bool {
        !self.line(node, Language::En.catalog()).is_empty()
    }

    /// A node's cells as one line.
    pub(super) fn line(&self, node: NodeId, catalog: &MessageCatalog) -> String {
        self.join_cells(self.cells(node, catalog), catalog)
    }

    /// Joins the cells of a row that are not empty, each with its heading.
    fn join_cells(&self, cells: Vec<String>, catalog: &MessageCatalog) -> String {
        let mut labeled = Vec::new();
        for (heading, cell) in self.headings(catalog).into_iter().zip(cells) {
            if !cell.is_empty() {
                labeled.push(
                    catalog.fill("practice.table.cell", &[("name", heading.into()), ("value", cell.into())]),
                );
            }
        }
        labeled.join(" · ")
    }

    /// The table as one line for each row, for screen readers and small screens.
    pub(crate) fn lines(&self, catalog: &MessageCatalog) -> Vec<String> {
        let mut lines = Vec::new();
        for (name, cells) in self.rows(catalog) {
            let content = self.join_cells(cells, catalog);
            let content = if content.is_empty() { catalog.get("practice.table.empty") } else { &content };
            lines.push(format!("{name} · {content}"));
        }
        lines
    }

    /// The history as one bar for each operation, below a time axis. Empty if there is no history.
    pub(crate) fn client_timeline_lines(&self, width: usize) -> Vec<String> {
        timeline(&self.history, &[], width)
    }

    /// The legend as one line. `mark` is the sign for those of its texts that explain one.
    pub(crate) fn legend(&self, mark: &str, catalog: &MessageCatalog) -> String {
        let texts = self.legend.iter().map(|text| text.clone().with("mark", String::from(mark)));
        join(texts.map(|text| catalog.format(&text)), " · ")
    }
}

/// A cell with a ballot, in that ballot's color.
pub(super) fn ballot_cell(ballot: Option<Ballot>) -> StateCell {
    StateCell::new(ballot).with_hue(ballot.map_or(NO_HUE, Ballot::hue))
}

fn empty_column(id: &'static str) -> StateColumn {
    let heading = UiText::plain("table.field").with("field", Datum::Keyword(id));
    let cells = vec![StateCell::new(String::new()); MAX_NODES.into()];
    StateColumn { id, description: heading.clone(), heading, priority: 0, min_width: 0, cells }
}

/// A tile as plain text, with a check mark if it is committed.
fn tile_text(tile: &Tile, catalog: &MessageCatalog) -> String {
    let text = format!("{} {}", tile.epoch_label, catalog.format(&tile.text));
    let mark = if tile.committed { " ✓" } else { "" };
    format!("{}{mark}", text.trim())
}

/// A round with these phases, which is in the one whose catalog key is `current`.
pub(super) fn round_in_phase(title: UiText, phases: &[&'static str], current: &str) -> TrackedRound {
    let index = phases.iter().position(|phase| *phase == current).unwrap_or_default();
    TrackedRound::new(title, None, phases).at_phase(index, None)
}

/// The tile of a Raft log entry.
pub(super) fn entry_tile(entry: &Entry) -> Tile {
    uncommitted_tile(format!("t{}", entry.term), entry.command_text(), entry.term)
}

/// The tile of a command that is not marked as committed. `prefix` names its term or ballot.
pub(super) fn uncommitted_tile(prefix: String, command: Option<&str>, hue: u64) -> Tile {
    let is_committed = false;
    Tile::entry(prefix, command, hue, is_committed)
}
