//! The part of the lab between the lanes and the words: the logs, or the bands of the latest ballots.
//!
//! It repeats nothing that the cards show. With the focus, it has all columns, and its entries in full.

use crate::diagram::map::row_card_areas;
use crate::model::{NodeId, UiText};
use crate::tui::lab::layout::TableRows;
use crate::tui::lab::panes::drawing::{PaneContext, register_click, register_scrollable_pane};
use crate::tui::lab::panes::inspector::Inspector;
use crate::tui::lab::panes::request::PaneRequest;
use crate::tui::lab::panes::{Pane, Target};
use crate::tui::lab::run::LabRun;
use crate::tui::list::step_clamped;
use crate::tui::widgets::frame::has_frames;
use crate::tui::widgets::hit_map::HitMap;
use crate::tui::widgets::node_table::{TableAreas, TableView, bands};
use crate::tui::widgets::paint::{Painter, below, to_area, to_rect};
use crate::util::text_layout::width;
use ratatui::layout::Rect;

/// The rows for the bands of two ballots, and for those of three.
const BAND_ROWS: TableRows = TableRows { minimum: 5, wanted: 8 };
/// The same for bands whose titles stand beside them: three ballots, or two and their overlap.
const FLAT_BAND_ROWS: TableRows = TableRows { minimum: 3, wanted: 3 };
/// The title of a band, its replies and the blank row below them.
const BAND_PITCH: u16 = 3;
/// The most ballots for which the table grows.
const MAX_BANDS: u64 = 8;
/// So few cards leave room for the titles below the results.
const MAX_NODES_BESIDE_TITLES: u8 = 3;
/// The width of the screen from which commitIndex has a column.
const WIDE: u16 = 100;
/// The state columns that the bodies of the cards stand for, besides the role.
const ON_CARDS: [&str; 9] =
    ["term", "vote", "promise", "accepted", "decided", "applied", "view", "balance", "locked"];

/// What is selected in the table. The run knows [how far its logs are scrolled](LabRun::log_scroll).
#[derive(Debug, Default)]
pub struct TablePane {
    /// The index of the selected column heading. The last one is that of the logs.
    pub selected_heading: usize,
}

impl TablePane {
    /// Moves through the headings. At that of the logs, the logs scroll.
    pub(crate) fn move_selection(
        &mut self,
        by: isize,
        run: &LabRun,
        hit_map: &HitMap,
    ) -> Option<PaneRequest> {
        let logs_heading = run.cache().overview.table.columns.len();
        let can_scroll = by > 0 || run.log_scroll() > 0;
        if self.selected_heading == logs_heading && can_scroll {
            return Some(scroll_logs(by, run, hit_map));
        }

        self.selected_heading = step_clamped(self.selected_heading, by, logs_heading + 1);
        None
    }
}

/// Scrolls the logs back by this many entries, as far as the last frame has shown to be possible.
pub(crate) fn scroll_logs(by: isize, run: &LabRun, hit_map: &HitMap) -> PaneRequest {
    let offset = step_clamped(run.log_scroll(), by, hit_map.max_scroll(Pane::Nodes) + 1);
    PaneRequest::ScrollLogsTo { offset }
}

/// The cards above the table.
pub(crate) struct Cards {
    /// The screen columns of each card. Empty unless the cards stand in a row.
    columns: Vec<(NodeId, Rect)>,
    /// Whether they show the state of their nodes.
    has_bodies: bool,
}

impl Cards {
    /// The cards that have been drawn.
    pub fn of(hit_map: &HitMap) -> Cards {
        let mut columns: Vec<_> = hit_map.cards.iter().map(|(node, card)| (*node, to_rect(*card))).collect();
        let has_bodies = columns.iter().any(|(_, card)| card.height > 1);
        if columns.array_windows().any(|[(_, left), (_, right)]| left.y != right.y) {
            columns.clear();
        }
        Cards { columns, has_bodies }
    }
}

/// The height of the table without its spare row. The least height does not depend on the run.
pub(crate) fn rows(has_card_bodies: bool, cx: PaneContext<'_>) -> TableRows {
    unfocused_rows(has_card_bodies && cx.panes.focus() != Pane::Nodes, cx)
}

/// The same while nothing is open, when a blank table is left out.
pub(crate) fn rows_without_panes(screen: Rect, cx: PaneContext<'_>) -> TableRows {
    if is_blank(screen, cx) { TableRows::NONE } else { unfocused_rows(true, cx) }
}

fn unfocused_rows(has_card_bodies: bool, cx: PaneContext<'_>) -> TableRows {
    if has_ballots(cx) && has_card_bodies {
        return band_rows(cx);
    }
    let rows = cx.run.facts().nodes.len() as u16 + 1;
    TableRows { minimum: rows, wanted: rows }
}

/// The bands want a place for each ballot.
fn band_rows(cx: PaneContext<'_>) -> TableRows {
    // The titles need the room below the proposers, which is two fifths of the width in a textbook's cluster.
    let config = &cx.run.facts().config;
    let has_room =
        config.has_separate_roles() && 5 * config.proposers().len() >= 2 * usize::from(config.nodes);
    let leaves_room = config.nodes <= MAX_NODES_BESIDE_TITLES;

    let grid = &cx.run.cache().overview.table.grid;
    let ballots = grid.len.min(MAX_BANDS) as u16;
    let (usual, for_all) = if has_room || leaves_room {
        // The row for an overlap is there from the choice on, so that the table does not shrink with each new ballot.
        (FLAT_BAND_ROWS, ballots + u16::from(!grid.observations.is_empty()))
    } else {
        (BAND_ROWS, (BAND_PITCH * ballots).saturating_sub(1))
    };
    TableRows { wanted: usual.wanted.max(for_all), ..usual }
}

/// Whether there is no entry or ballot yet, and nothing else that cards with bodies do not show.
fn is_blank(screen: Rect, cx: PaneContext<'_>) -> bool {
    let grid = &cx.run.cache().overview.table.grid;
    let has_tiles = grid.columns.iter().any(|column| column.tiles.iter().any(Option::is_some));
    if has_tiles || grid.len > 0 || !grid.observations.is_empty() {
        return false;
    }

    // The commit index and the store follow from the log.
    let columns = state_columns(&Cards { columns: Vec::new(), has_bodies: true }, screen, cx);
    has_ballots(cx) || columns.iter().all(|id| matches!(*id, "commit" | "store"))
}

/// Draws the table. A row more than it needs takes a lost write or a stale read.
pub(crate) fn draw(
    painter: &mut Painter<'_>,
    area: Rect,
    pane: &TablePane,
    cards: &Cards,
    inspector: &Inspector,
    cx: PaneContext<'_>,
) {
    let PaneContext { run, selection, panes, .. } = cx;
    let table = &run.cache().overview.table;
    let has_focus = panes.focus() == Pane::Nodes;
    let has_all_rows = usize::from(area.height) > table.rows.len();
    let marks_selection = !selection.is_hidden && (!cards.has_bodies || !has_all_rows);
    let columns = state_columns(cards, painter.buffer.area, cx);

    let whole = TableView::new(table);
    let mut next_mark = UiText::plain(whole.next_index_label_key.to_string());
    run.mode().reword_without_hidden_fields(&mut next_mark);

    let view = TableView {
        next_index_label_key: &next_mark.key,
        columns: (!has_focus).then_some(&columns[..]),
        nodes: (panes.is_inspecting() && !has_all_rows).then(|| inspector.inspection(run, selection).nodes()),
        selected: marks_selection.then_some(selection.node),
        highlighted_heading: has_focus.then_some(pane.selected_heading),
        ends_at_anchor: run.log_scroll() > 0,
        shrinks_entries: !has_focus,
        has_legend_in_headings: true,
        underlines_changes: !cx.theme.has_backgrounds(),
        ..whole
    };

    if let Some(places) = band_places(area, painter.buffer.area, cards, cx) {
        // A frame has the headings in its edge. Without one, they take a row that no ballot needs.
        let has_spare_row = area.height > band_rows(cx).wanted && !needs_observation_row(cx);
        let has_headings = places.is_below_cards && has_spare_row && !has_frames(painter.buffer.area);
        if has_headings {
            let headings = acceptor_headings(area, painter.buffer.area, cards, cx);
            draw_headings(painter, area, &cx.catalog.format(&table.title), &headings);
        }
        bands::draw(&view, painter, below(area, has_headings.into()), &places);
    } else {
        let areas = view.draw(painter, area);
        record_table_clicks(painter, areas, cx);

        // Above the names, an ellipsis says that the other nodes are left out.
        let corner = (area.x + 1, area.y);
        if view.nodes.is_some_and(|nodes| nodes.len() < table.rows.len())
            && painter.buffer[corner].symbol() == " "
        {
            painter.put(area, corner, cx.theme.glyphs.more, cx.theme.dim);
        }
    }
    register_scrollable_pane(painter, area, Pane::Nodes, table.grid.len as usize);
}

/// The heading of each acceptor's column, if the table is drawn as bands below the cards.
pub(crate) fn acceptor_headings(
    area: Rect,
    screen: Rect,
    cards: &Cards,
    cx: PaneContext<'_>,
) -> Vec<(NodeId, Rect)> {
    let places = band_places(area, screen, cards, cx).filter(|places| places.is_below_cards);
    let mut columns = places.map_or_default(|places| places.cells);
    columns.retain(|(node, _)| cx.run.facts().config.acceptors().contains(*node));
    columns
}

/// Names the acceptors in the first row of an area. The title follows them, if it fits.
pub(crate) fn draw_headings(painter: &mut Painter<'_>, area: Rect, title: &str, headings: &[(NodeId, Rect)]) {
    let style = painter.theme.strong.not_dim();
    for (node, column) in headings {
        let name = format!(" {} ", painter.catalog.names().of(*node));
        let x = column.x + column.width.saturating_sub(width(&name) as u16).div_ceil(2);
        painter.put(area, (x, area.y), &name, style);
    }

    let title = format!(" {title} ");
    let x = headings.last().map_or(area.x, |(_, last)| last.right()) + 1;
    if x + (width(&title) as u16) < area.right() {
        painter.put(area, (x, area.y), &title, style);
    }
}

/// Whether a further row would go to observations. The bands would fill it with another ballot unless a value is lost.
pub(crate) fn needs_observation_row(cx: PaneContext<'_>) -> bool {
    let observations = &cx.run.cache().overview.table.grid.observations;
    !has_ballots(cx) || observations.iter().any(|observation| observation.nodes.is_empty())
}

/// Whether the protocol has ballots for a single value, and no log.
fn has_ballots(cx: PaneContext<'_>) -> bool {
    cx.run.facts().profile.liveness.is_single_decree
}

/// Where each node's reply goes, if the table is drawn as bands.
fn band_places(area: Rect, screen: Rect, cards: &Cards, cx: PaneContext<'_>) -> Option<bands::ReplyColumns> {
    if !has_ballots(cx) || !cards.has_bodies || cx.panes.focus() == Pane::Nodes {
        return None;
    }

    let is_below_cards = !cards.columns.is_empty();
    let cells: Vec<(NodeId, Rect)> = if is_below_cards {
        cards.columns.clone()
    } else {
        let card_areas = row_card_areas(to_area(area), cx.run.facts().nodes.len(), 1);
        cx.run.facts().config.node_ids().zip(card_areas.into_iter().map(to_rect)).collect()
    };
    // Without a frame, a blank row keeps the bands apart from the words.
    let prefers_spacing_to_old_ballots = !has_frames(screen);
    Some(bands::ReplyColumns { cells, is_below_cards, prefers_spacing_to_old_ballots })
        .filter(bands::ReplyColumns::are_wide_enough)
}

/// The ids of the state columns that say what no card does.
fn state_columns(cards: &Cards, screen: Rect, cx: PaneContext<'_>) -> Vec<&'static str> {
    let all = cx.run.cache().overview.table.columns.iter().map(|column| column.id);
    // Where no majority decides on a log, the data itself is the point, and is on the cards.
    let is_store_on_cards = !cx.run.facts().decides_by_majority();

    let shown = all.filter(|id| match *id {
        "timeout" | "next" | "match" | "number" => false,
        "role" => !cards.has_bodies && cards.columns.is_empty(),
        "store" if is_store_on_cards => !cards.has_bodies,
        "commit" | "store" => screen.width >= WIDE,
        id => !cards.has_bodies || !ON_CARDS.contains(&id),
    });
    shown.collect()
}

/// A click on the table selects a node or a heading, or asks about a log entry.
fn record_table_clicks(painter: &mut Painter<'_>, areas: TableAreas, cx: PaneContext<'_>) {
    for (node, area) in areas.rows {
        register_click(painter, area, Pane::InFlight, Some(Target::Node(node)));
    }
    for (index, area) in areas.headings {
        register_click(painter, area, Pane::Nodes, Some(Target::ColumnHeading { index }));
    }
    if cx.run.facts().profile.log_field.is_some() {
        for (node, index, area) in areas.tiles {
            register_click(painter, area, Pane::Nodes, Some(Target::LogEntry { node, index }));
        }
    }
}
