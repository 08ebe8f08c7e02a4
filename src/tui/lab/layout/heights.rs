//! Hands out the rows of the lab's screen, the most important first. Blank rows come last, so they are given up first.

use super::LaneRows;
use crate::diagram::map::{LAB_CARD_ROWS, MIN_LANE_ROWS, bodies_fit, ring_height};
use crate::tui::lab::pane::{Pane, Panes};
use crate::tui::widgets::frame::has_frames;
use ratatui::layout::Rect;

/// The upper and the lower edge of a pane.
const FRAME_ROWS: u16 = 2;
/// The rows beyond its least height that a ring gets before there are blank ones.
const RING_SLACK: u16 = 4;
/// The rows for messages that take priority over blank ones. They hold two bundles.
const USUAL_LANE_ROWS: u16 = 4;
/// The least height of History below the lanes.
const MIN_HISTORY_ROWS: u16 = 5;
/// The most rows that the timeline gets for further branches, with the focus and without it.
const FOCUSED_BRANCH_ROWS: u16 = 7;
const MAX_BRANCH_ROWS: u16 = 3;
/// The minimum height at which the timeline is always shown.
const TIMELINE_HEIGHT: u16 = 42;

/// What a lab has to show.
pub(in crate::tui::lab) struct Needs {
    pub nodes: usize,
    pub table: TableRows,
    /// The same if the table also has the facts of the cards' bodies.
    pub table_with_facts: TableRows,
    pub violation: u16,
    /// Whether the explanation also says what a bug has changed.
    pub has_long_explanation: bool,
}

#[derive(Clone, Copy)]
pub(in crate::tui::lab) struct TableRows {
    pub least: u16,
    pub wanted: u16,
}

/// Rows that are handed out in the order of their importance.
pub(in crate::tui::lab) struct FreeRows {
    pub(super) remaining: u16,
}

impl FreeRows {
    pub fn new(rows: u16) -> FreeRows {
        FreeRows { remaining: rows }
    }

    /// Takes up to this many rows.
    pub fn take(&mut self, rows: u16) -> u16 {
        self.take_keeping(rows, 0)
    }

    pub(super) fn take_all_or_none(&mut self, rows: u16) -> u16 {
        if rows <= self.remaining { self.take(rows) } else { 0 }
    }

    /// Takes up to this many rows, but leaves `kept` rows free.
    pub(super) fn take_keeping(&mut self, rows: u16, kept: u16) -> u16 {
        let taken = rows.min(self.remaining.saturating_sub(kept));
        self.remaining -= taken;
        taken
    }
}

/// The heights of the bands of the screen, from top to bottom, with their frames.
#[derive(Default)]
pub(super) struct Heights {
    pub tracker: u16,
    pub gap: u16,
    pub cluster: u16,
    pub table: u16,
    pub history: u16,
    pub timeline: u16,
    pub violation: u16,
    pub explanation: u16,
    pub hint: u16,
    /// How `cluster` is divided, unless it is a ring.
    pub lanes: Option<LaneRows>,
}

impl Heights {
    /// The least that each band can do with, and the rows that are left.
    fn least(screen: Rect, table: TableRows, needs: &Needs, panes: &Panes) -> (Heights, FreeRows) {
        let frame = if has_frames(screen) { FRAME_ROWS } else { 0 };
        // The status line and the footer come first.
        let mut free = FreeRows::new(screen.height.saturating_sub(2));
        let heights = Heights {
            tracker: free.take(1),
            explanation: free.take(1),
            timeline: free.take(u16::from(panes.has_timeline() || screen.height >= TIMELINE_HEIGHT)),
            // A row of cards and one message.
            cluster: free.take(frame + 2),
            table: free.take(frame + table.least),
            violation: free.take_all_or_none(needs.violation),
            ..Heights::default()
        };
        (heights, free)
    }

    /// `None` if the screen is too small for a ring.
    pub fn with_ring(screen: Rect, needs: &Needs, panes: &Panes) -> Option<Heights> {
        let (mut rows, mut free) = Heights::least(screen, needs.table, needs, panes);
        // A violation may take the second row of the explanation, so that it does not turn the ring into lanes.
        rows.explanation += free.take(u16::from(rows.violation == 0));
        rows.hint = free.take(1);

        let missing = (ring_height(needs.nodes) + FRAME_ROWS).saturating_sub(rows.cluster);
        if !has_frames(screen) || missing > free.remaining {
            return None;
        }
        rows.cluster += free.take(missing);
        rows.explanation += free.take(u16::from(rows.violation > 0));
        rows.table += free.take(1);
        rows.explanation += free.take(needs.has_long_explanation.into());
        rows.lengthen_timeline(&mut free, screen, panes);

        rows.cluster += free.take(RING_SLACK);
        rows.table += free.take(needs.table.wanted - needs.table.least);
        rows.gap = free.take(1);
        rows.cluster += free.remaining;
        Some(rows)
    }

    /// The cards keep their bodies if that leaves a few rows for messages.
    pub fn with_lanes(screen: Rect, needs: &Needs, panes: &Panes) -> Heights {
        let columns = super::map_inside(screen, screen).width;
        if bodies_fit(columns, needs.nodes) {
            let rows = Heights::with_cards(LAB_CARD_ROWS, needs.table, screen, needs, panes);
            if rows.lanes.is_some_and(|lanes| lanes.cards == LAB_CARD_ROWS) {
                return rows;
            }
        }
        Heights::with_cards(1, needs.table_with_facts, screen, needs, panes)
    }

    fn with_cards(card_rows: u16, table: TableRows, screen: Rect, needs: &Needs, panes: &Panes) -> Heights {
        let nodes = needs.nodes as u16;
        let (mut rows, mut free) = Heights::least(screen, table, needs, panes);
        let frame = rows.cluster.saturating_sub(2);

        let mut messages = 1 + free.take(1);
        rows.explanation += free.take(1);
        // The spare row below the table, for a lost write.
        rows.table += free.take(1);
        let clients = free.take(1);
        rows.hint = free.take(1);
        messages += free.take(MIN_LANE_ROWS - messages);
        let cards = 1 + free.take_all_or_none(card_rows - 1);

        rows.explanation += free.take(needs.has_long_explanation.into());
        rows.lengthen_timeline(&mut free, screen, panes);
        messages += free.take(USUAL_LANE_ROWS - messages);
        let margin = free.take(1);
        rows.gap = free.take(1);

        // One broadcast should fit without a bundle, and then a second one.
        messages += free.take(nodes.saturating_sub(messages));
        rows.table += free.take(table.wanted - table.least);
        rows.explanation += free.take(u16::from(!needs.has_long_explanation));
        messages += free.take(nodes);
        if free.remaining >= MIN_HISTORY_ROWS && !panes.has_sequence() {
            rows.history = free.take(free.remaining);
        }

        rows.cluster = frame + clients + cards + messages + margin + free.remaining;
        Heights { lanes: Some(LaneRows { clients, cards, margin }), ..rows }
    }

    /// Gives an open timeline its further branches and its legend.
    fn lengthen_timeline(&mut self, free: &mut FreeRows, screen: Rect, panes: &Panes) {
        if self.timeline > 0 {
            self.timeline += free.take(extra_branch_rows(screen, panes) + 1);
        }
    }
}

/// The rows that the timeline wants after its first one. Unless it has the focus, they grow with the screen.
fn extra_branch_rows(screen: Rect, panes: &Panes) -> u16 {
    if !panes.has_timeline() {
        // The user has not opened it. It is shown because the screen is high.
        1
    } else if panes.focus() == Pane::Time {
        FOCUSED_BRANCH_ROWS
    } else {
        (screen.height / 12).saturating_sub(1).min(MAX_BRANCH_ROWS)
    }
}
