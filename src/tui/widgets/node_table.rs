//! The node table: one row for each node, with its state and its log entries or ballots in aligned columns.
//!
//! ```text
//! Log  index 1    index 2           ✓ known committed
//! n1   t1 x=1 ✓   t1 x=2 ✗  can never commit
//! n2   t1 x=1 ✓   t2 y=7    committed, but no
//! n3   t1 x=1 ✓   t2 y=7    node knows it
//! ```
//!
//! The *grid* has a column for each log index, and a *tile* for each entry. *State columns*, such as the term, may come
//! before it, and [`observations`] after it. [`fitting`] decides what gives way in a long log. Below cards, ballots are
//! drawn as [`bands`] instead.

use super::list::HiddenItems;
use super::paint::{self, Painter, Wording};
use crate::i18n::MessageCatalog;
use crate::model::overview::{NodeRow, NodeTable, StateCell, StateColumn, Tone};
use crate::model::{NodeId, NodeSet};
use crate::tui::theme::Theme;
use crate::util::text_layout::{cut, width};
use ratatui::layout::Rect;
use ratatui::style::Style;

pub mod bands;
mod fitting;
mod grid;
mod observations;
mod replaced;
mod tiles;

/// The width below which columns are packed more tightly.
const NARROW: u16 = 70;
/// The number of cells in a timer's gauge.
const GAUGE_CELLS: u64 = 8;
/// The width of the grid beyond which state columns get all further room.
const AMPLE_GRID_WIDTH: usize = 76;

/// A table, and the choice of what to show of it.
#[derive(Clone, Copy, Debug)]
pub struct TableView<'a> {
    pub table: &'a NodeTable,
    /// The ids of the state columns to show; `None` for all. Those that do not fit are left out.
    pub columns: Option<&'a [&'a str]>,
    /// The nodes to show; `None` for all.
    pub nodes: Option<NodeSet>,
    /// Whether to show the log entries or ballots.
    pub shows_grid: bool,
    /// Whether committed entries are marked.
    pub marks_committed: bool,
    /// Whether the row of headings names the grid and explains the commit mark. Otherwise a legend does.
    pub has_legend_in_headings: bool,
    /// The node whose name is in brackets. Its row is always visible.
    pub selected: Option<NodeId>,
    /// The node that the learner plays, whose row is highlighted.
    pub learner_node: Option<NodeId>,
    /// The index of the highlighted heading. The one after the last state column stands for the grid.
    pub highlighted_heading: Option<usize>,
    /// Whether the anchor of the grid is its last visible column, as after scrolling.
    pub ends_at_anchor: bool,
    /// Whether the first row has the headings.
    pub shows_headings: bool,
    /// The width that the state columns must leave for the grid; `None` for a fixed share.
    pub min_grid_width: Option<u16>,
    /// Whether entries shrink when the grid does not fit.
    pub shrinks_entries: bool,
    /// Whether what the last step has changed is underlined. It is bold in any case.
    pub underlines_changes: bool,
    /// Whether a lost request is named in the row of headings if there is no other room.
    pub names_lost_requests: bool,
    /// The catalog key of the words for the mark at a follower's next index.
    pub next_index_label_key: &'a str,
}

/// Where the parts of a table were drawn, for clicks.
#[derive(Debug, Default)]
pub struct TableAreas {
    pub rows: Vec<(NodeId, Rect)>,
    /// Each heading with the index of its column. The grid's index follows the last state column.
    pub headings: Vec<(usize, Rect)>,
    /// Each tile with its node and its position in the grid.
    pub tiles: Vec<(NodeId, u64, Rect)>,
}

/// A state column as it is drawn.
struct PlacedColumn<'a> {
    /// The index among all state columns of the table.
    index: usize,
    column: &'a StateColumn,
    heading: String,
    cells: Vec<String>,
    /// The width, including the gap after the column.
    width: usize,
    /// Whether it is selected, and so is shown even at the expense of the grid.
    is_pinned: bool,
}

/// How the width of a table is used.
struct ColumnChoice<'a> {
    /// The state columns, from left to right.
    columns: Vec<PlacedColumn<'a>>,
    /// The width of the column of names, which begins with the mark of the selection and ends with a gap.
    name_width: usize,
    /// The blanks between two columns.
    gap: usize,
}

impl<'a> TableView<'a> {
    /// Shows everything.
    pub fn new(table: &'a NodeTable) -> TableView<'a> {
        TableView {
            table,
            columns: None,
            nodes: None,
            shows_grid: true,
            marks_committed: true,
            has_legend_in_headings: false,
            learner_node: None,
            selected: None,
            highlighted_heading: None,
            ends_at_anchor: false,
            shows_headings: true,
            min_grid_width: None,
            shrinks_entries: false,
            underlines_changes: true,
            names_lost_requests: true,
            next_index_label_key: "table.mark-next",
        }
    }

    /// The number of rows that the whole table needs.
    pub fn height(&self) -> u16 {
        u16::from(self.shows_headings) + self.rows().count() as u16
    }

    /// Draws the title and the legend in one row.
    pub fn draw_legend(&self, painter: &mut Painter<'_>, area: Rect) {
        let theme = painter.theme;
        let catalog = painter.catalog;
        let title = catalog.format(&self.table.title);
        let room = usize::from(area.width).saturating_sub(width(&title) + 2);

        let mut legends =
            Wording::LONGEST_FIRST.into_iter().map(|wording| self.legend(wording.is_short(), theme, catalog));
        if let Some(legend) = legends.find(|legend| width(legend) <= room) {
            painter.section(area, &title, &[legend]);
        } else {
            // The legend says more than the title.
            let legend = cut(&self.legend(true, theme, catalog), area.width.into(), theme.glyphs.more);
            painter.put(area, (area.x, area.y), &legend, theme.dim);
        }
    }

    /// The legend, which explains one entry as an example.
    pub fn legend(&self, short: bool, theme: Theme, catalog: &MessageCatalog) -> String {
        catalog.format_as(&self.table.legend.clone().with("mark", String::from(theme.glyphs.yes)), short)
    }

    fn rows(&self) -> impl Iterator<Item = &'a NodeRow> + use<'a> {
        let nodes = self.nodes;
        self.table.rows.iter().filter(move |row| nodes.is_none_or(|nodes| nodes.contains(row.id)))
    }

    /// Draws the headings and the rows that fit. A further row takes the observations that have no room beside them.
    pub fn draw(&self, painter: &mut Painter<'_>, area: Rect) -> TableAreas {
        let body = paint::below(area, u16::from(self.shows_headings));
        if body.is_empty() {
            return TableAreas::default();
        }

        let nodes: Vec<&NodeRow> = self.rows().collect();
        let first = self.first_visible(&nodes, body);
        let rows: Vec<(&NodeRow, Rect)> = nodes[first..].iter().copied().zip(body.rows()).collect();

        let ColumnChoice { columns, name_width, gap } = self.place_columns(painter, area.width);
        let mut areas = TableAreas::default();

        let state_width = (name_width + columns.iter().map(|placed| placed.width).sum::<usize>()) as u16;
        for (row, line) in &rows {
            let state_part = Rect { width: state_width.saturating_sub(1), ..*line };
            self.draw_name(painter, state_part, row, name_width - gap);
            areas.rows.push((row.id, *line));
        }

        let mut x = area.x + name_width as u16;
        for placed in &columns {
            let part = Rect { x, width: (placed.width - gap) as u16, ..area };
            self.draw_column(painter, part, placed, &rows);
            areas.headings.push((placed.index, Rect { height: 1, ..part }));
            x += placed.width as u16;
        }

        if rows.len() < nodes.len() {
            let hidden = HiddenItems { above: first, below: nodes.len() - first - rows.len() };
            painter.write((area.x + 1, area.y), &hidden.arrows(painter.theme), 2, painter.theme.strong);
        } else if let Some(name) = self
            .table
            .grid
            .node_heading
            .as_ref()
            .filter(|_| self.has_legend_in_headings && columns.is_empty())
        {
            // A long name takes the margin, so that it does not touch the first heading.
            let name = painter.catalog.format(name);
            let margin = u16::from(width(&name) + 1 < usize::from(x - area.x));
            painter.put(area, (area.x + margin, area.y), &name, painter.theme.strong);
        }

        if self.shows_grid { grid::draw(self, painter, area, x, &rows, areas) } else { areas }
    }

    /// The index of the first node that is shown. The table scrolls just far enough for the selected one.
    fn first_visible(&self, nodes: &[&NodeRow], body: Rect) -> usize {
        let room = usize::from(body.height);
        let selected = nodes.iter().position(|row| Some(row.id) == self.selected).unwrap_or(0);
        (selected + 1).saturating_sub(room)
    }

    fn draw_column(
        &self,
        painter: &mut Painter<'_>,
        area: Rect,
        placed: &PlacedColumn<'_>,
        rows: &[(&NodeRow, Rect)],
    ) {
        let theme = painter.theme;
        if self.shows_headings {
            let style =
                if self.highlighted_heading == Some(placed.index) { theme.highlight } else { theme.dim };
            painter.put(area, (area.x, area.y), &placed.heading, style);
        }
        for (row, line) in rows {
            let cell = &placed.column.cells[row.id.index()];
            let style = cell_style(cell, row, theme);
            let style = if cell.changed { self.changed_style(style) } else { style };
            painter.put(area, (area.x, line.y), &placed.cells[row.id.index()], style);
        }
    }

    /// The style of a value that the last step has changed.
    fn changed_style(&self, usual: Style) -> Style {
        if self.underlines_changes { usual.bold().underlined() } else { usual.bold() }
    }

    fn draw_name(&self, painter: &mut Painter<'_>, line: Rect, row: &NodeRow, columns: usize) {
        let theme = painter.theme;
        if self.learner_node == Some(row.id) {
            painter.clear(line, theme.background.patch(theme.selected).not_bold());
            painter.put(line, (line.x, line.y), theme.glyphs.selected, theme.text);
        }

        let name = cut(painter.catalog.names().of(row.id), columns.saturating_sub(1), theme.glyphs.more);
        let style = if row.up { theme.strong } else { theme.dim };
        if self.selected == Some(row.id) {
            painter.write((line.x, line.y), &format!("[{name}]"), line.width + 1, style);
        } else {
            painter.put(line, (line.x + 1, line.y), &name, style);
        }
    }

    /// Chooses the state columns that fit beside the grid's share of the width, by their priority.
    fn place_columns(&self, painter: &Painter<'_>, table_width: u16) -> ColumnChoice<'a> {
        let gap = if table_width < NARROW { 1 } else { 2 };
        let longest_name = paint::widest(self.rows().map(|row| painter.catalog.names().of(row.id)));
        // A closing bracket must not touch the first column.
        let name_gap = if self.selected.is_some() { 2 } else { gap };
        let name_width = (1 + longest_name + name_gap).min(usize::from(table_width) / 3);

        let mut columns = Vec::new();
        for (index, column) in self.table.columns.iter().enumerate() {
            if self.columns.is_none_or(|ids| ids.contains(&column.id)) {
                columns.push(PlacedColumn::new(self, painter, index, gap));
            }
        }

        let has_grid = self.shows_grid && self.table.grid.anchor > 0;
        let share = (usize::from(table_width) * 7 / 16).min(AMPLE_GRID_WIDTH);
        let reserved = if has_grid { self.min_grid_width.map_or(share, usize::from) } else { 0 };
        columns.sort_by_key(|placed| (!placed.is_pinned, placed.column.priority));
        keep_fitting(&mut columns, usize::from(table_width).saturating_sub(name_width), reserved);

        columns.sort_by_key(|placed| placed.index);
        ColumnChoice { columns, name_width, gap }
    }
}

impl<'a> PlacedColumn<'a> {
    fn new(view: &TableView<'a>, painter: &Painter<'_>, index: usize, gap: usize) -> PlacedColumn<'a> {
        let column = &view.table.columns[index];
        let heading = painter.catalog.format(&column.heading);
        let cells: Vec<String> = column.cells.iter().map(|cell| cell_text(cell, painter)).collect();
        let widest = paint::widest(cells.iter().chain([&heading]));

        let is_pinned = view.highlighted_heading == Some(index);
        PlacedColumn { index, column, heading, cells, is_pinned, width: widest.max(column.min_width) + gap }
    }
}

/// Keeps the columns that fit into a width, preferring the earlier ones. Only pinned ones may use the grid's part.
fn keep_fitting(columns: &mut Vec<PlacedColumn<'_>>, mut free: usize, grid_width: usize) {
    columns.retain(|placed| {
        let kept_free = if placed.is_pinned { 0 } else { grid_width };
        let fits = placed.width + kept_free <= free;
        if fits {
            free -= placed.width;
        }
        fits
    });
}

/// The text of a state cell. A timer has a bar before it.
fn cell_text(cell: &StateCell, painter: &Painter<'_>) -> String {
    let text = painter.catalog.format(&cell.text);
    let Some((remaining_ms, total_ms)) = cell.timer_progress else { return text };

    let full = (remaining_ms * GAUGE_CELLS).div_ceil(total_ms.max(1)).min(GAUGE_CELLS) as usize;
    let (on, off) = painter.theme.glyphs.gauge;
    format!("{}{} {text}", on.repeat(full), off.repeat(GAUGE_CELLS as usize - full))
}

fn cell_style(cell: &StateCell, row: &NodeRow, theme: Theme) -> Style {
    match cell.tone {
        Tone::Neutral if !row.up || cell.timer_progress.is_some() => theme.dim,
        Tone::Neutral => theme.term_text(cell.hue),
        tone => theme.tone(tone),
    }
}
