//! Divides an area among the parts of a board.
//!
//! ```text
//! round tracker
//! map (or beside the table, or one line about the network)
//! legend
//! node table
//! clients
//! ```
//! All states of a task share one layout, so nothing jumps. The table gets its rows first, and grows with the map.

use crate::diagram::Diagram;
use crate::diagram::areas::Area;
use crate::diagram::map;
use crate::diagram::placement::{Form, Placement, ring_order};
use crate::i18n::MessageCatalog;
use crate::i18n::text_layout::width;
use crate::model::overview::{GridColumn, NodeTable, Overview, RoundState, StateColumn};
use crate::model::{NodeId, NodeSet};

/// The minimum width of the tracker and the legend, if the area has it.
const TRACKER_COLUMNS: u16 = 94;
/// The width below which a table is split rather than scrolled.
const NARROW: u16 = 70;
/// The minimum and maximum width of a map beside the table.
const SIDE_MAP_COLUMNS: (u16, u16) = (38, 56);
/// The width that a map beside the table must leave for it.
const MIN_TABLE_COLUMNS: u16 = 42;
const MAX_MAP_ROWS: u16 = 15;
/// The number of log entries or ballots that a layout tries to make room for.
const MAX_GRID_COLUMNS: usize = 6;
/// The width of a tile in a table with tall rows, if there is room.
const WIDE_TILE: u16 = 14;

/// What the states of a task need at most.
#[derive(Clone, Debug)]
pub(crate) struct BoardSizes<'a> {
    diagrams: Vec<&'a Diagram>,
    catalog: &'a MessageCatalog,
    has_table: bool,
    /// The nodes, in their order around the map.
    nodes: Vec<NodeId>,
    tracker_rows: u16,
    has_totals: bool,
    /// The width of the names and the state columns.
    state_width: u16,
    /// The same without the columns that a symbol or a mark can stand for.
    essential_width: u16,
    grid_width: u16,
    grid_columns: u16,
    caption_width: u16,
}

/// The areas of a board. Those without rows are not shown.
#[derive(Clone, Debug, Default)]
pub(crate) struct BoardLayout {
    pub area: Area,
    pub tracker: Area,
    /// The nodes as cards. With a table, this is the map, which has no seats if there is no room for it.
    pub placement: Placement,
    /// The line about partitions and messages that stands in for the map.
    pub network: Area,
    pub legend: Area,
    /// The state columns, if they are above the grid instead of beside it.
    pub states: Area,
    pub table: Area,
    pub clients: Area,
    pub nodes: NodeSet,
    pub has_headings: bool,
    pub row_height: u16,
    pub tile_width: u16,
    /// The width that the state columns must leave for the grid.
    pub grid_width: u16,
    /// Whether every part is shown, except perhaps the map.
    pub is_complete: bool,
}

/// The rows that are still free.
#[derive(Clone, Copy)]
struct Rows(u16);

impl Rows {
    /// Takes all these rows, or none.
    fn take(&mut self, rows: u16) -> u16 {
        self.take_leaving(rows, 0)
    }

    fn take_leaving(&mut self, rows: u16, left: u16) -> u16 {
        let rows = if rows + left <= self.0 { rows } else { 0 };
        self.0 -= rows;
        rows
    }
}

impl<'a> BoardSizes<'a> {
    pub fn new(
        has_table: bool,
        diagrams: Vec<&'a Diagram>,
        overviews: &[Overview],
        catalog: &'a MessageCatalog,
    ) -> BoardSizes<'a> {
        let max = |of: &dyn Fn(&Overview) -> usize| overviews.iter().map(of).max().unwrap_or(0) as u16;
        let nodes =
            diagrams.first().map_or(Vec::new(), |diagram| diagram.cards.iter().map(|card| card.id).collect());
        let groups = diagrams.iter().rev().find(|diagram| diagram.rooms.len() > 1);
        let begun = |overview: &Overview| {
            overview
                .rounds
                .iter()
                .filter(|round| round.node.is_some() && round.state != RoundState::Waiting)
                .count()
        };
        // An election may begin and end within one animation.
        let campaigns = |diagram: &&Diagram| {
            let tallies = diagram.cards.iter().filter_map(|card| card.tally);
            tallies.filter(|tally| ["tally.votes", "tally.prevotes"].contains(&tally.word)).count()
        };
        let names = nodes.iter().map(|node| width(&node.to_string())).max().unwrap_or(0) as u16;
        let state_width = |counts: &dyn Fn(&&StateColumn) -> bool| {
            names
                + 3
                + max(&|it| it.table.columns.iter().filter(counts).map(|it| column_width(it, catalog)).sum())
        };
        BoardSizes {
            tracker_rows: max(&begun).max(diagrams.iter().map(campaigns).max().unwrap_or(0) as u16).min(2),
            has_totals: overviews.iter().any(|overview| overview.table.grid.totals.is_some()),
            state_width: state_width(&|_| true),
            essential_width: state_width(&|column| !["role", "commit"].contains(&column.id)),
            grid_width: max(&|it| last_columns(&it.table).map(|it| grid_column_width(it, catalog)).sum()),
            grid_columns: max(&|it| last_columns(&it.table).count()),
            caption_width: max(&|it| map::caption_width(&it.table.rows, catalog).into()),
            nodes: ring_order(&nodes, groups.map_or(&[], |diagram| &diagram.rooms)),
            has_table,
            diagrams,
            catalog,
        }
    }

    pub fn has_table(&self) -> bool {
        self.has_table
    }

    /// The width of the whole table.
    pub fn table_width(&self) -> u16 {
        self.state_width + self.grid_width
    }

    /// Whether a board of this width would lose some of the nodes' state.
    pub fn is_cut_at(&self, columns: u16) -> bool {
        if self.has_table { self.essential_width + self.grid_width > columns } else { columns < NARROW / 2 }
    }

    /// The rows that the nodes need, with a table's headings.
    pub fn min_rows(&self) -> u16 {
        self.nodes.len() as u16 + u16::from(self.has_table)
    }

    pub fn layout(&self, area: Area) -> BoardLayout {
        let nodes = self.nodes.iter().copied().collect();
        let layout = BoardLayout { area, nodes, row_height: 1, ..BoardLayout::default() };
        if self.has_table && usize::from(area.rows) >= self.nodes.len() {
            self.with_table(layout)
        } else {
            self.with_cards(layout)
        }
    }

    /// Cards, below the tracker if that leaves them their form.
    fn with_cards(&self, layout: BoardLayout) -> BoardLayout {
        let area = layout.area;
        let below = |rows: u16| Placement::new(rows_from(area, rows), &self.diagrams, self.catalog);
        let alone = below(0);
        let wanted = if self.has_table { 0 } else { self.tracker_rows };
        let choices = [(wanted, 1), (wanted, 0), (1, 0)].into_iter().filter(|_| wanted > 0);
        let found = choices.map(|(rows, gap)| (rows, below(rows + gap))).find(|(_, placement)| {
            placement.form == alone.form
                && placement.form != Form::Chips
                && placement.clients.len() == alone.clients.len()
        });
        let (rows, placement) = found.unwrap_or((0, alone));
        let tracker = Area { rows, ..centered(area, TRACKER_COLUMNS) };
        BoardLayout { tracker, placement, is_complete: rows == wanted, ..layout }
    }

    fn with_table(&self, mut layout: BoardLayout) -> BoardLayout {
        let (area, count) = (layout.area, self.nodes.len() as u16);
        let mut free = Rows(area.rows - count);
        let headings = free.take(1);
        let is_cramped = area.columns < NARROW && self.table_width() > area.columns && self.grid_columns > 0;
        let states = free.take(if is_cramped { count + 1 } else { 0 });
        let has_clients = self.diagrams.iter().any(|diagram| !diagram.clients.is_empty());
        let clients = free.take(has_clients.into());
        let (mut tracker, mut network) = (free.take(self.tracker_rows.min(1)), free.take(1));
        let (totals, legend) = (free.take(self.has_totals.into()), free.take(1));
        tracker += free.take(self.tracker_rows.saturating_sub(1));
        layout.is_complete = legend > 0 && tracker == self.tracker_rows;

        let low = if count < 3 { 3 } else { count.max(4) + 1 };
        let side = area
            .columns
            .saturating_sub(MIN_TABLE_COLUMNS.max(self.table_width() + 2))
            .min(SIDE_MAP_COLUMNS.1);
        let is_beside = side >= SIDE_MAP_COLUMNS.0 && free.0 < low + count + 6 && count + free.0 + 3 >= low;
        let has_map = layout.is_complete && (is_beside || free.0 + network >= low);
        if has_map {
            free.0 += std::mem::take(&mut network);
        }
        let mut map = free.take(if has_map && !is_beside { low } else { 0 });
        let above = free.take(tracker.min(1));
        let gap = free.take(u16::from(map + network > 0));
        // Taller rows, but not before the map has room for its labels.
        let spare = if map > 0 { 1 } else { 0 };
        let mut taller = free.take_leaving(count + 1, spare);
        taller += free.take_leaving(if taller > 0 { count - 1 } else { 0 }, 3 * spare);
        layout.row_height = 1 + u16::from(taller > 0) + u16::from(taller > count + 1);
        let table = headings + count + taller + totals;
        let apart = free.take_leaving(clients, 2 * spare);
        map += free.take(spare * free.0.min(table.clamp(low + 2, MAX_MAP_ROWS.max(low + 2)) - low));

        let wide = if layout.row_height > 1 { self.grid_columns * (WIDE_TILE + 1) } else { 0 };
        let columns = (self.state_width + self.grid_width.max(wide) + 2).max(TRACKER_COLUMNS);
        let beside = if has_map && is_beside { side } else { 0 };
        let whole = centered(area, columns + beside);
        let mut row = area.row + free.0 / 2;
        let mut next = |rows: u16, gap: u16, left: u16| {
            row += rows + gap;
            Area { column: whole.column + left, row: row - rows - gap, columns: whole.columns - left, rows }
        };
        layout.tracker = next(tracker, above, 0);
        let (mut map, network) = (next(map, 0, 0), next(network, gap, 0));
        (layout.network, layout.legend) = (network, next(legend, 0, beside));
        (layout.states, layout.table) = (next(states, 0, beside), next(table, apart, beside));
        layout.clients = next(clients, 0, beside);
        if beside > 0 {
            let rows = (layout.clients.row + clients - layout.legend.row).max(low);
            let row = layout.legend.row.min(area.row + area.rows - rows);
            map = Area { column: whole.column + 1, row, columns: beside - 3, rows };
        }
        layout.has_headings = headings > 0;
        self.finish(layout, map)
    }

    /// Seats the nodes on the map, and divides the table's width.
    fn finish(&self, mut layout: BoardLayout, map: Area) -> BoardLayout {
        let seats = map::lesson_seats(map, self.nodes.len(), self.caption_width).unwrap_or_default();
        let form = if seats.is_empty() { Form::Rows } else { Form::Ring };
        let mut seats: Vec<(NodeId, Area)> = self.nodes.iter().copied().zip(seats).collect();
        seats.sort_by_key(|(node, _)| node.index());
        layout.placement = Placement { area: map, form, seats, ..Placement::default() };
        let room = layout.table.columns.saturating_sub(self.state_width);
        layout.grid_width = self.grid_width.min(room.max(layout.table.columns * 11 / 20));
        if layout.row_height > 1 && self.grid_width + self.grid_columns <= room {
            let share = (room - self.grid_width) / self.grid_columns.max(1);
            layout.tile_width =
                (self.grid_width / self.grid_columns.max(1) + share).saturating_sub(2).min(WIDE_TILE);
        }
        layout
    }
}

fn rows_from(area: Area, first: u16) -> Area {
    Area { row: area.row + first.min(area.rows), rows: area.rows.saturating_sub(first), ..area }
}

fn centered(area: Area, columns: u16) -> Area {
    let columns = columns.min(area.columns);
    Area { column: area.column + (area.columns - columns) / 2, columns, ..area }
}

fn last_columns(table: &NodeTable) -> impl Iterator<Item = &GridColumn> {
    table.grid.columns.iter().rev().take(MAX_GRID_COLUMNS)
}

/// The width of a state column, with the gap after it.
fn column_width(column: &StateColumn, catalog: &MessageCatalog) -> usize {
    let texts = column.cells.iter().map(|cell| &cell.text).chain([&column.heading]);
    texts.map(|text| width(&catalog.format(text))).fold(column.min_width, usize::max) + 2
}

/// The width of a column of tiles in their short form, with the gap after it.
fn grid_column_width(column: &GridColumn, catalog: &MessageCatalog) -> usize {
    let tiles = column.tiles.iter().flatten().map(|tile| {
        // A log entry also has its term and room for the commit mark.
        let extra = if tile.prefix.is_empty() { 0 } else { width(&tile.prefix) + 3 };
        width(&catalog.format_as(&tile.text, true)) + extra
    });
    tiles.fold(width(&catalog.format(&column.heading)), usize::max) + 3
}
