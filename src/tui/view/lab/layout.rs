//! Divides the screen among the regions of the lab.
//!
//! ```text
//! status
//! round tracker
//! explanation
//! map              in flight
//!                  history
//! legend
//! node table
//! footer
//! ```
//! The result depends on the size of the screen, the number of nodes and the panes that the user has opened,
//! but never on the run. If room is short, History goes first, then the map, then In flight.

use crate::diagram::map::{USUAL_CAPTION, lab_seats};
use crate::tui::state::pane::{Pane, Panes};
use crate::tui::view::to_area;
use ratatui::layout::Rect;

/// The minimum width at which the map is beside the lists, and at which a pane is beside the map.
const MAP_WIDTH: u16 = 72;
const WIDE: u16 = 100;
/// The minimum width of a pane beside the map.
const MIN_PANEL_WIDTH: u16 = 55;
/// The minimum height of a pane. With less, it also covers the table.
const MIN_PANEL_ROWS: u16 = 12;
/// The minimum rows between the explanation and the table for In flight, the map and History.
const IN_FLIGHT_ROWS: u16 = 2;
const MAP_ROWS: u16 = 5;
const HISTORY_ROWS: u16 = 7;
/// The minimum height of the sequence diagram. With less, it also replaces the table.
const SEQUENCE_ROWS: u16 = 9;
/// The rows between the explanation and the table that take priority over blank lines.
const AMPLE_ROWS: u16 = 13;
/// The minimum height at which the timeline is always shown.
const TIMELINE_HEIGHT: u16 = 42;

/// The regions of the lab. An empty one is not shown.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LabLayout {
    pub status: Rect,
    pub tracker: Rect,
    pub explanation: Rect,
    pub map: Rect,
    pub in_flight: Rect,
    pub history: Rect,
    /// The sequence diagram, which replaces the map and both lists.
    pub sequence: Rect,
    pub legend: Rect,
    pub table: Rect,
    pub timeline: Rect,
    /// The row for hints and notices. Without one, a notice covers the explanation.
    pub hint: Rect,
    /// Where a side pane opens.
    pub panel: Rect,
    /// Where a menu opens.
    pub window: Rect,
}

impl LabLayout {
    pub fn of(area: Rect, nodes: usize, panes: &Panes) -> LabLayout {
        // Rows are handed out in the order of their importance. The status and the footer come first.
        let mut free = area.height.saturating_sub(2);
        let mut take = |rows: u16, keep: u16| {
            let rows = rows.min(free.saturating_sub(keep));
            free -= rows;
            rows
        };
        let (mut tracker, mut explanation) = (take(1, 0), take(1, 0));
        let mut timeline = take(u16::from(panes.timeline || area.height >= TIMELINE_HEIGHT), 0);
        let table = take(nodes as u16 + 2, 0);
        tracker += take(1, 0);
        explanation += take(1, 0);
        let (hint, legend) = (take(1, 0), take(1, 0));
        let branches =
            if panes.focus == Pane::Time { 7 } else { (area.height / 12).saturating_sub(1).min(3) };
        timeline += take(timeline * if panes.timeline { branches } else { 1 }, IN_FLIGHT_ROWS);
        let gap = u16::from(take(4, AMPLE_ROWS) == 4);
        // The timeline's legend.
        timeline += take(timeline.min(1), AMPLE_ROWS);
        let middle = area.height - (2 + tracker + explanation + timeline + table + hint + legend + 4 * gap);

        let mut y = area.y;
        let mut next = |height: u16, gap: u16| {
            y += height + gap;
            Rect { y: y - height - gap, height, ..area }
        };
        let (status, tracker, explanation) = (next(1, gap), next(tracker, gap), next(explanation, gap));
        // On a low screen, the hint doubles as the blank line below the explanation.
        let high_hint = next(hint * (1 - gap), 0);
        let (middle, legend, table) = (next(middle, gap), next(legend, 0), next(table, 0));
        let (timeline, low_hint) = (next(timeline, 0), next(hint * gap, 0));
        let hint = if gap > 0 { low_hint } else { high_hint };
        let mut layout =
            LabLayout { status, tracker, explanation, legend, table, timeline, hint, ..LabLayout::default() };
        layout.divide_middle(middle, nodes, gap);
        layout.place_panel(area, middle, panes);
        if panes.sequence {
            layout.place_sequence(middle);
        }
        layout
    }

    /// Where the hint is above the map, a notice of several rows takes them from the explanation instead of the map.
    pub(super) fn make_room_for_notice(&mut self, rows: u16) {
        if !self.hint.is_empty() && self.hint.y == self.explanation.bottom() {
            let taken = rows.saturating_sub(1).min(self.explanation.height);
            self.explanation.height -= taken;
            self.hint.y -= taken;
        }
    }

    fn place_sequence(&mut self, middle: Rect) {
        (self.sequence, self.map, self.in_flight, self.history) =
            (middle, Rect::ZERO, Rect::ZERO, Rect::ZERO);
        if middle.height < SEQUENCE_ROWS {
            self.sequence.height = self.table.bottom() - middle.y;
            (self.legend, self.table) = (Rect::ZERO, Rect::ZERO);
        }
    }

    fn divide_middle(&mut self, middle: Rect, nodes: usize, gap: u16) {
        if middle.height < IN_FLIGHT_ROWS {
            return;
        }
        let lists = if middle.width < WIDE { middle.width / 2 - 1 } else { (middle.width * 9 / 20).min(72) };
        let map = Rect { x: middle.x + 1, width: middle.width - lists - 2, ..middle };
        let has_map = middle.width >= MAP_WIDTH
            && middle.height >= MAP_ROWS
            && lab_seats(to_area(map), nodes, USUAL_CAPTION).is_some();
        self.map = if has_map { map } else { Rect::ZERO };
        self.in_flight =
            if has_map { Rect { x: middle.right() - lists, width: lists, ..middle } } else { middle };
        if middle.height >= HISTORY_ROWS {
            // History needs its title, the last event and three earlier ones.
            let rows = (middle.height * 2 / 5).max(6).min(middle.height.saturating_sub(5 + gap).max(3));
            self.history = super::below(self.in_flight, rows + gap);
            self.in_flight.height = rows;
        }
    }

    fn place_panel(&mut self, area: Rect, middle: Rect, panes: &Panes) {
        let is_high = middle.bottom() > area.y + MIN_PANEL_ROWS;
        let bottom = if is_high { middle.bottom() } else { area.bottom() - 1 };
        let whole = Rect { y: area.y + 1, height: bottom - area.y - 1, ..area };
        (self.panel, self.window) = (whole, whole);
        if is_high && area.width >= WIDE && !self.map.is_empty() {
            let width = self.in_flight.width.max(MIN_PANEL_WIDTH);
            self.window = Rect { x: area.right() - width, width, ..middle };
            if !(panes.zoomed && panes.side.is_some() || panes.side == Some(Pane::Map)) {
                self.panel = Rect { x: self.window.x, width, ..whole };
            }
        }
    }
}
