//! The state that a practice question is about: a table with a row for each node, or a timeline of client requests.
//!
//! The table has columns for the nodes' state, followed by a *grid* with a column for each log entry. Unlike in the
//! lab, no column may be left out, because the answer may depend on it. If they do not all fit, there is no table at
//! all.

use crate::model::NodeId;
use crate::model::overview::NodeTable;
use crate::teaching::practice::GivenState;
use crate::tui::widgets::node_table::TableView;
use crate::tui::widgets::paint::Painter;
use crate::util::text_layout;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

/// What a question gives, in a form that fits the screen.
pub(super) enum Table<'a> {
    /// The node table in one part, or in two with the state columns above the grid.
    Nodes(Vec<TableView<'a>>),
    /// The lines of a timeline, the first of which is its heading.
    Timeline(Vec<String>),
}

impl<'a> Table<'a> {
    /// The form with the fewest rows that shows everything in this width. The row of the learner's node is selected.
    pub(super) fn fitting(
        painter: &Painter<'_>,
        given_state: &'a GivenState,
        learner: Option<NodeId>,
        width: u16,
    ) -> Option<Table<'a>> {
        // The timeline is indented by one column.
        let timeline = given_state.client_timeline_lines(width.saturating_sub(1).into());
        if timeline.is_empty() {
            return fitting_parts(painter, &given_state.table, learner, width).map(Table::Nodes);
        }

        let fits = timeline.iter().all(|line| text_layout::width(line) < width.into());
        if fits { Some(Table::Timeline(timeline)) } else { None }
    }

    pub(super) fn height(&self) -> u16 {
        match self {
            Table::Nodes(parts) => parts.iter().map(TableView::height).sum(),
            Table::Timeline(lines) => lines.len() as u16,
        }
    }

    pub(super) fn draw(&self, painter: &mut Painter<'_>, area: Rect) {
        match self {
            Table::Nodes(parts) => draw_parts(painter, area, parts),
            Table::Timeline(lines) => draw_timeline(painter, area, lines),
        }
    }
}

/// The whole table if it fits this width, or else its state columns and its grid apart if those do.
fn fitting_parts<'a>(
    painter: &Painter<'_>,
    table: &'a NodeTable,
    learner_node: Option<NodeId>,
    width: u16,
) -> Option<Vec<TableView<'a>>> {
    // Without a committed entry, the grid needs no room for its mark.
    let mut entries = table.grid.columns.iter().flat_map(|column| column.tiles.iter().flatten());
    let marks_committed = entries.any(|entry| entry.committed);

    let whole = TableView { learner_node, marks_committed, ..TableView::new(table) };
    let only_state = TableView { shows_grid: false, ..whole };
    let only_grid = TableView { columns: Some(&[]), ..whole };

    let column_count = table.columns.len() + table.grid.columns.len();
    for parts in [vec![whole], vec![only_state, only_grid]] {
        let visible: usize = parts.iter().map(|part| count_visible_columns(painter, part, width)).sum();
        if visible == column_count {
            return Some(parts);
        }
    }
    None
}

/// Counts the columns of a table that are whole in this width, by drawing it into a scratch buffer.
fn count_visible_columns(painter: &Painter<'_>, view: &TableView<'_>, width: u16) -> usize {
    let area = Rect::new(0, 0, width, view.height());
    let mut buffer = Buffer::empty(area);
    let areas = view.draw(&mut Painter::new(&mut buffer, painter.theme, painter.catalog), area);

    // A column that reaches the edge may have been cut.
    areas.headings.iter().filter(|(_, heading)| heading.right() < width).count()
}

/// Draws the parts of a table one below the other.
fn draw_parts(painter: &mut Painter<'_>, area: Rect, parts: &[TableView<'_>]) {
    let mut y = area.y;
    for part in parts {
        part.draw(painter, Rect { y, height: part.height(), ..area });
        y += part.height();
    }
}

fn draw_timeline(painter: &mut Painter<'_>, area: Rect, lines: &[String]) {
    let theme = painter.theme;
    for (y, line) in (area.y..).zip(lines) {
        let is_heading = y == area.y;
        let style = if is_heading { theme.dim } else { theme.text };
        painter.put(area, (area.x + 1, y), line, style);
    }
}
