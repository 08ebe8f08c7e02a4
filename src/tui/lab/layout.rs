//! Divides the lab's screen into regions, around a ring or around lanes.
//!
//! ```text
//! status                                status
//! tracker                               tracker
//! ╭ Cluster ───────╮╭ In flight ─╮
//! │ ring           │╰────────────╯      clients
//! │                │╭ Clients ───╮      cards
//! │                │╰────────────╯      lanes
//! │                │╭ History ───╮
//! ╰────────────────╯╰────────────╯      logs or ballots
//! ╭ logs or ballots ─────────────╮
//! ╰──────────────────────────────╯      History ──────────
//! violation                             violation
//! explanation                           explanation
//! hint                                  hint
//! footer                                footer
//! ```
//! The picture is above and the words are below. Their places depend on the size of the screen, the cluster, the open
//! panes and a violation, but not otherwise on the run. Only the lists beside a ring trade their empty rows.

use super::pane::{Pane, Panes};
use crate::diagram::map::{USUAL_CAPTION, card_rows_in, lab_seats};
use crate::tui::widgets::frame::{SIDES, has_frames, inside};
use crate::tui::widgets::paint::{below, to_area};
use heights::Heights;
use ratatui::layout::Rect;

mod heights;

pub(super) use heights::{FreeRows, Needs, TableRows};

/// The minimum width at which a pane is beside the map.
const WIDE: u16 = 100;
/// The least and the greatest width of the framed right column.
const MIN_COLUMN_WIDTH: u16 = 44;
const MAX_COLUMN_WIDTH: u16 = 68;
/// Its share of the screen's width between those limits.
const COLUMN_SIXTIETHS: u16 = 22;
/// The minimum width of a pane beside the map.
const MIN_PANEL_WIDTH: u16 = 57;
/// The minimum height of a pane. With less, it also covers the table.
const MIN_PANEL_ROWS: u16 = 12;
/// The minimum height of a menu. With less, it covers the tracker too.
const MIN_MENU_ROWS: u16 = 12;
/// The rows above the table with which a menu still leaves it visible.
const ROWS_FOR_SCROLLING_MENU: u16 = 3;
/// The rows that In flight and Clients keep even if they have fewer items, so that the panes rarely move.
const MIN_EVENT_ROWS: usize = 3;
const MIN_REQUEST_ROWS: usize = 2;
/// The columns and rows from which the inspector is always open beside a ring.
const INSPECTING_SCREEN: (u16, u16) = (160, 48);
/// The rows that the inspector keeps beside a ring and below lanes even if it needs fewer, so that it rarely moves.
const RING_INSPECTOR_ROWS: u16 = 11;
const LANES_INSPECTOR_ROWS: u16 = 9;
/// The rows that In flight keeps above the inspector.
const ROWS_ABOVE_INSPECTOR: u16 = 5;
/// With fewer rows than this above the inspector, In flight takes them all.
const ROWS_FOR_THREE_LISTS: u16 = 14;
/// The rows that the lanes keep before the inspector grows.
const USUAL_LANES_HEIGHT: u16 = 8;
/// The height of a table with only a sender and a receiver.
const INSPECTED_TABLE_ROWS: u16 = 3;
/// The minimum height of the sequence diagram. With less, it also replaces the table.
const SEQUENCE_ROWS: u16 = 9;

/// The regions of the lab. An empty one is not shown. Those of panes include their frames.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LabLayout {
    pub status: Rect,
    pub tracker: Rect,
    pub violation: Rect,
    pub explanation: Rect,
    pub cluster: Rect,
    /// The ring or the lanes inside `cluster`.
    pub map: Rect,
    /// `None` for a ring.
    pub lanes: Option<LaneRows>,
    /// The list of messages beside a ring.
    pub in_flight: Rect,
    /// The list of requests beside a ring.
    pub clients: Rect,
    pub history: Rect,
    pub inspector: Rect,
    /// The sequence diagram, which replaces the map and the lists.
    pub sequence: Rect,
    /// The logs or ballots, with their frame and the spare row below them.
    pub logs: Rect,
    /// The table inside `logs`.
    pub table: Rect,
    pub timeline: Rect,
    /// The row for hints and notices. Without one, a notice covers the explanation.
    pub hint: Rect,
    /// Where a side pane opens.
    pub panel: Rect,
    /// Where a menu opens.
    pub window: Rect,
}

/// How the picture with lanes divides its rows. Messages get the rest.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LaneRows {
    pub clients: u16,
    pub cards: u16,
    /// The blank row below the lanes, which messages may take.
    pub margin: u16,
}

impl LaneRows {
    /// The rows in an area that was not made to measure.
    pub(super) fn within(area: Rect, nodes: usize) -> LaneRows {
        let clients = u16::from(area.height > 3);
        LaneRows { clients, cards: card_rows_in(to_area(below(area, clients)), nodes), margin: 0 }
    }
}

/// The whole width from below the status line down to the table. If the table begins within the first `min_rows` rows
/// of the screen, the area covers it and ends above the footer.
fn full_width_area(screen: Rect, middle: Rect, min_rows: u16) -> Rect {
    let fits_above_table = middle.bottom() > screen.y + min_rows;
    let bottom = if fits_above_table { middle.bottom() } else { screen.bottom() - 1 };
    Rect { y: screen.y + 1, height: bottom - screen.y - 1, ..screen }
}

/// The room for the map in its pane.
pub(super) fn map_inside(pane: Rect, screen: Rect) -> Rect {
    if has_frames(screen) { inside(pane, screen).inner(SIDES) } else { pane }
}

/// The height of a pane without the rows that a list of this length leaves empty.
fn shortened_height(pane: Rect, items: usize, screen: Rect) -> u16 {
    let empty_rows = usize::from(inside(pane, screen).height).saturating_sub(items);
    pane.height - empty_rows as u16
}

/// Cuts rows off the top of an area.
fn cut_top(area: &mut Rect, rows: u16) -> Rect {
    let top = Rect { height: rows, ..*area };
    *area = below(*area, rows);
    top
}

impl LabLayout {
    /// Lays out a screen.
    pub(super) fn of(screen: Rect, needs: &Needs, panes: &Panes) -> LabLayout {
        let with_ring = Heights::with_ring(screen, needs, panes)
            .map(|heights| LabLayout::cut(screen, &heights, needs.nodes, panes));
        let has_seats = |layout: &LabLayout| {
            panes.has_sequence() || lab_seats(to_area(layout.map), needs.nodes, USUAL_CAPTION).is_some()
        };
        with_ring.filter(has_seats).unwrap_or_else(|| {
            LabLayout::cut(screen, &Heights::with_lanes(screen, needs, panes), needs.nodes, panes)
        })
    }

    /// Cuts the screen into bands of these heights.
    fn cut(screen: Rect, heights: &Heights, nodes: usize, panes: &Panes) -> LabLayout {
        let is_framed = has_frames(screen);
        let mut layout = LabLayout { lanes: heights.lanes, ..LabLayout::default() };
        let mut rest = screen;

        layout.status = cut_top(&mut rest, 1);
        layout.tracker = cut_top(&mut rest, heights.tracker);
        let gap = cut_top(&mut rest, heights.gap);
        layout.cluster = cut_top(&mut rest, heights.cluster);
        layout.logs = cut_top(&mut rest, heights.table);
        layout.table = if is_framed { inside(layout.logs, screen) } else { layout.logs };
        layout.history = cut_top(&mut rest, heights.history);
        layout.timeline = cut_top(&mut rest, heights.timeline);
        layout.violation = cut_top(&mut rest, heights.violation);
        layout.explanation = cut_top(&mut rest, heights.explanation);
        layout.hint = cut_top(&mut rest, heights.hint);

        let middle = Rect { height: gap.height + heights.cluster, ..gap };
        let mut lists = middle;
        if heights.lanes.is_none() {
            let width = (screen.width * COLUMN_SIXTIETHS / 60).clamp(MIN_COLUMN_WIDTH, MAX_COLUMN_WIDTH);
            layout.cluster.width -= width;
            lists = Rect { x: layout.cluster.right(), width, ..layout.cluster };
            layout.place_lists(lists, nodes);
        }
        layout.map = map_inside(layout.cluster, screen);

        layout.place_panel(screen, middle, panes);
        layout.place_window(screen, middle, lists, panes);
        if panes.has_sequence() {
            layout.place_sequence(middle, is_framed);
        }
        layout
    }

    /// Divides a column among In flight, Clients and History, a few rows at a time in the order of importance.
    fn place_lists(&mut self, mut column: Rect, nodes: usize) {
        // The rows of a pane that are not for its contents.
        let edge = 2;
        if column.height <= edge {
            return;
        }

        let mut free = FreeRows::new(column.height);
        // First come two messages, and two requests for the two sides of a partition.
        let mut in_flight = free.take(edge + 2);
        let mut clients = free.take_all_or_none(edge + 2);

        let mut history = 0;
        if free.remaining > edge {
            history += free.take(edge + 2);
            in_flight += free.take(1);
            history += free.take(2);
            // A message to every node should fit.
            in_flight += free.take((nodes as u16).saturating_sub(3).min(2));
            clients += free.take(2);
            in_flight += free.take(free.remaining / 3);
            clients += free.take(free.remaining / 3);
        }

        // The rest goes to History if all three are panes.
        if history > 0 {
            history += free.remaining;
        } else {
            in_flight += free.remaining;
        }

        self.in_flight = cut_top(&mut column, in_flight);
        self.clients = cut_top(&mut column, clients);
        self.history = cut_top(&mut column, history);
    }

    /// Gives History the rows that In flight and Clients do not need for this many events and requests.
    pub(super) fn lengthen_history(&mut self, events: usize, requests: usize, screen: Rect) {
        if self.history.is_empty() {
            return;
        }
        let events = events.max(MIN_EVENT_ROWS);
        let requests = requests.max(MIN_REQUEST_ROWS);
        let mut column = self.in_flight.union(self.history);
        self.in_flight = cut_top(&mut column, shortened_height(self.in_flight, events, screen));
        self.clients = cut_top(&mut column, shortened_height(self.clients, requests, screen));
        self.history = column;
    }

    /// The width that the inspector would have; `None` if it is not shown.
    pub(super) fn inspector_width(&self, screen: Rect, panes: &Panes) -> Option<u16> {
        let (columns, rows) = INSPECTING_SCREEN;
        let has_spare_room = screen.width >= columns && screen.height >= rows;
        if panes.has_sequence() {
            None
        } else if self.lanes.is_some() {
            panes.has_inspector().then_some(screen.width)
        } else {
            (panes.has_inspector() || has_spare_room).then_some(self.in_flight.width)
        }
    }

    /// Makes room for an inspector that wants this many rows. Beside a ring, it is below the lists.
    pub(super) fn place_inspector(&mut self, wanted: u16, nodes: usize, screen: Rect) {
        if self.lanes.is_some() {
            return self.place_inspector_below_lanes(wanted, nodes, screen);
        }
        let mut column = Rect { height: self.cluster.height, ..self.in_flight };
        let height =
            FreeRows::new(column.height).take_keeping(wanted.max(RING_INSPECTOR_ROWS), ROWS_ABOVE_INSPECTOR);
        let lists = cut_top(&mut column, self.cluster.height - height);
        self.inspector = column;

        if lists.height < ROWS_FOR_THREE_LISTS {
            self.in_flight = lists;
            self.clients = Rect::ZERO;
            self.history = Rect::ZERO;
        } else {
            self.place_lists(lists, nodes);
        }
    }

    /// The inspector replaces History. Then the table shrinks to the inspected nodes, and then the lanes
    /// shrink. On a very low screen, the tracker and the explanation go too.
    fn place_inspector_below_lanes(&mut self, wanted: u16, nodes: usize, screen: Rect) {
        let rows_between = |top: u16, bottom: u16| Rect { y: top, height: bottom - top, ..screen };
        let mut room = rows_between(self.tracker.bottom(), self.history.bottom());
        let least_lanes = 2 + self.cluster.height - self.map.height;
        if room.height < LANES_INSPECTOR_ROWS + INSPECTED_TABLE_ROWS + least_lanes {
            room = rows_between(self.tracker.y, self.explanation.bottom());
            for covered in [&mut self.tracker, &mut self.timeline, &mut self.violation, &mut self.explanation]
            {
                *covered = Rect::ZERO;
            }
        }

        let mut free = FreeRows::new(room.height);
        let mut inspector = free.take(wanted.min(LANES_INSPECTOR_ROWS));
        let mut table = free.take_all_or_none(INSPECTED_TABLE_ROWS);
        inspector += free.take(LANES_INSPECTOR_ROWS - inspector);
        let mut lanes = free.take_all_or_none(least_lanes);
        if lanes == 0 {
            inspector += free.remaining;
        } else {
            lanes += free.take(self.cluster.height.min(USUAL_LANES_HEIGHT).saturating_sub(lanes));
            inspector += free.take(wanted.saturating_sub(inspector));
            // The table gets its other nodes back, and then its frame.
            table += free.take_all_or_none((nodes as u16 + 1).saturating_sub(table));
            table += free.take_all_or_none(self.logs.height.saturating_sub(table));
            lanes += free.remaining;
        }

        self.cluster = cut_top(&mut room, lanes);
        self.map = map_inside(self.cluster, screen);
        self.lanes = Some(LaneRows::within(self.map, nodes));
        self.history = Rect::ZERO;
        self.inspector = cut_top(&mut room, inspector);
        let keeps_frame = has_frames(screen) && table >= self.logs.height;
        self.table = if keeps_frame { inside(room, screen) } else { room };
        self.logs = room;
    }

    /// Replaces the map and the lists by the sequence diagram. If that is too low, it replaces the table too.
    fn place_sequence(&mut self, middle: Rect, is_framed: bool) {
        self.sequence = middle;
        for replaced in
            [&mut self.cluster, &mut self.map, &mut self.in_flight, &mut self.clients, &mut self.history]
        {
            *replaced = Rect::ZERO;
        }
        if middle.height < SEQUENCE_ROWS + 2 * u16::from(is_framed) {
            self.sequence.height = self.logs.bottom() - middle.y;
            self.logs = Rect::ZERO;
            self.table = Rect::ZERO;
        }
    }

    /// A side pane is at the right if the map can stay visible, and otherwise has the whole width.
    fn place_panel(&mut self, screen: Rect, middle: Rect, panes: &Panes) {
        // On a tall and narrow screen, the lanes are short, and a pane should not scroll above many empty rows.
        let share_of_height = if screen.width < WIDE { screen.height / 4 } else { 0 };
        self.panel = full_width_area(screen, middle, MIN_PANEL_ROWS.max(share_of_height));

        let fits_above_table = middle.bottom() > screen.y + MIN_PANEL_ROWS;
        let covers_map = (panes.is_zoomed() && panes.side().is_some()) || panes.side() == Some(Pane::Map);
        if fits_above_table && screen.width >= WIDE && !self.map.is_empty() && !covers_map {
            self.panel.width = self.in_flight.width.max(MIN_PANEL_WIDTH);
            self.panel.x = screen.right() - self.panel.width;
        }
    }

    /// A menu covers the lists or the lanes if they have room for it, and otherwise more of the screen.
    fn place_window(&mut self, screen: Rect, middle: Rect, column: Rect, panes: &Panes) {
        self.window = if panes.side() == Some(Pane::Algorithm) && self.panel.x > screen.x {
            // The menu is about a line of that pane, which must stay visible.
            Rect { width: self.panel.x - screen.x, ..middle }
        } else {
            column
        };
        if self.window.height < MIN_MENU_ROWS {
            self.window = full_width_area(screen, middle, ROWS_FOR_SCROLLING_MENU);
        }
    }
}
