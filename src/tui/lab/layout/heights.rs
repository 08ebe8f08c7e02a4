//! Hands out the rows of the lab's screen, the most important first. What is left over lengthens the trail.

use super::LaneRows;
use crate::diagram::areas::Area;
use crate::diagram::free_rows::FreeRows;
use crate::diagram::map::{
    LAB_CARD_ROWS, MIN_LANE_ROWS, USUAL_CAPTION_WIDTH, card_bodies_fit, lab_card_areas, ring_height,
};
use crate::tui::lab::panes::{Pane, Panes};
use crate::tui::widgets::frame::has_frames;
use ratatui::layout::Rect;

/// The upper and the lower edge of a pane.
const FRAME_ROWS: u16 = 2;
/// The rows for messages that take priority over blank ones, even while they are empty.
const USUAL_LANE_ROWS: u16 = 4;
/// The rows that the lanes keep before the table gets more than it needs.
const AMPLE_LANE_ROWS: u16 = 12;
/// The height of the screen from which the explanation has a third row.
const TALL_SCREEN: u16 = 40;
/// The most rows that the timeline gets for further branches, with the focus and without it.
const FOCUSED_BRANCH_ROWS: u16 = 7;
const MAX_BRANCH_ROWS: u16 = 3;

/// What a lab has to show.
pub(in crate::tui::lab) struct RowNeeds {
    pub node_count: usize,
    pub tracker_rows: u16,
    /// The rows below the cards for the last key and the messages in flight.
    pub lane_rows: u16,
    /// Whether the table may need its spare row, as for a lost write.
    pub has_observations: bool,
    pub table: TableRows,
    /// The same while no pane is open.
    pub table_without_panes: TableRows,
    /// The same if the table also has the facts of the cards' bodies.
    pub table_with_facts: TableRows,
    pub violation_rows: u16,
    /// Whether the explanation comes with a caption.
    pub has_caption: bool,
    /// Whether it needs another row to name the messages that the trail lacks.
    pub has_crowded_explanation: bool,
    /// Whether the notice needs a second row of its own.
    pub has_long_notice: bool,
    pub bug_demo: Option<BugDemoRows>,
}

/// What the picture of a demo has to show.
#[derive(Clone, Copy)]
pub(in crate::tui::lab) struct BugDemoRows {
    /// The rows of the whole trail, including those that are still to be played.
    pub trail_rows: u16,
    /// The rows of the words at its end, once that is reached.
    pub ending_rows: Option<u16>,
    /// Whether the table has logs. Bands of ballots say little that the trail does not.
    pub has_logs: bool,
}

#[derive(Clone, Copy)]
pub(crate) struct TableRows {
    pub minimum: u16,
    pub wanted: u16,
}

impl TableRows {
    pub const NONE: TableRows = TableRows { minimum: 0, wanted: 0 };
}

/// The heights of the bands of the screen, from top to bottom, with their frames.
#[derive(Default)]
pub(super) struct Heights {
    pub tracker: u16,
    pub gap: u16,
    pub cluster: u16,
    pub table: u16,

    pub timeline: u16,
    pub violation: u16,
    pub explanation: u16,
    pub hint: u16,
    /// How `cluster` is divided.
    pub lanes: LaneRows,
}

impl Heights {
    /// The least that each band can do with, and the rows that are left.
    fn least(screen: Rect, table: TableRows, needs: &RowNeeds, panes: &Panes) -> (Heights, FreeRows) {
        let frame = if has_frames(screen) { FRAME_ROWS } else { 0 };
        // The status line and the footer come first.
        let mut free = FreeRows::new(screen.height.saturating_sub(2));
        let heights = Heights {
            tracker: free.take(1),
            explanation: free.take(1),
            timeline: free.take(u16::from(panes.has_timeline)),
            // A row of cards and one message.
            cluster: free.take(frame + 2),
            table: free.take(if table.minimum > 0 { frame + table.minimum } else { 0 }),
            violation: free.take_all_or_none(needs.violation_rows),
            ..Heights::default()
        };
        (heights, free)
    }

    /// The heights around a picture of this width. The cards keep their bodies if that leaves a few rows for messages.
    pub fn of(screen: Rect, columns: u16, needs: &RowNeeds, panes: &Panes) -> Heights {
        if let Some(demo) = needs.bug_demo {
            return Heights::of_demo(demo, screen, columns, needs);
        }
        if panes.has_map
            && !panes.has_sequence
            && let Some(rows) = Heights::with_ring(screen, columns, needs, panes)
        {
            return rows;
        }

        // Whatever is open, the cards stay in the row that they have without it.
        let resting_needs = RowNeeds { table: needs.table_without_panes, ..*needs };
        let resting = Heights::with_lanes(screen, columns, &resting_needs, &Panes::default(), None);
        let below_tracker = resting.tracker.saturating_sub(1) + resting.gap;
        let mut rows = Heights::with_lanes(screen, columns, needs, panes, Some(below_tracker));
        rows.lanes.is_height_reduced = rows.cluster < resting.cluster;
        rows
    }

    /// `below_tracker` is the number of rows between the first tracker and the picture, if that is already decided.
    fn with_lanes(
        screen: Rect,
        columns: u16,
        needs: &RowNeeds,
        panes: &Panes,
        below_tracker: Option<u16>,
    ) -> Heights {
        if card_bodies_fit(columns, needs.node_count) {
            let rows = Heights::with_cards(LAB_CARD_ROWS, needs.table, screen, needs, panes, below_tracker);
            if rows.lanes.cards == LAB_CARD_ROWS {
                return rows;
            }
        }
        Heights::with_cards(1, needs.table_with_facts, screen, needs, panes, below_tracker)
    }

    /// A demo has no tracker, and its trail comes before the bands and the hint.
    fn of_demo(demo: BugDemoRows, screen: Rect, columns: u16, needs: &RowNeeds) -> Heights {
        let frame = if has_frames(screen) { FRAME_ROWS } else { 0 };
        let mut free = FreeRows::new(screen.height.saturating_sub(2));
        let mut rows = Heights { cluster: free.take(frame), ..Heights::default() };

        let mut cards = free.take(1);
        let mut trail = free.take(USUAL_LANE_ROWS);
        rows.explanation = free.take(demo.ending_rows.unwrap_or(2));
        rows.violation = free.take_all_or_none(needs.violation_rows);
        if card_bodies_fit(columns, needs.node_count) {
            cards += free.take_all_or_none(LAB_CARD_ROWS - 1);
        }
        let clients = free.take(1);

        let table = if cards > 1 { needs.table } else { needs.table_with_facts };
        let table_rows = if table.minimum > 0 { frame + table.minimum } else { 0 };
        if demo.has_logs {
            rows.table = free.take_all_or_none(table_rows);
        }
        trail += free.take(demo.trail_rows.saturating_sub(trail));
        if !demo.has_logs {
            rows.table = free.take_all_or_none(table_rows);
        }

        // The table's spare row, and the count of the messages in flight.
        rows.table += free.take(u16::from(rows.table > 0 && frame == 0));
        trail += free.take(1);
        rows.hint = free.take(1);
        rows.cluster += clients + cards + trail + free.remaining;
        Heights { lanes: LaneRows { clients, cards, ..LaneRows::default() }, ..rows }
    }

    /// A ring takes the table's rows if it must. `None` if even those are too few.
    fn with_ring(screen: Rect, columns: u16, needs: &RowNeeds, panes: &Panes) -> Option<Heights> {
        let needs = RowNeeds { lane_rows: ring_height(needs.node_count) - LAB_CARD_ROWS, ..*needs };
        let frame = if has_frames(screen) { FRAME_ROWS } else { 0 };
        let mut choices = [needs.table, TableRows::NONE]
            .into_iter()
            .map(|table| Heights::with_cards(LAB_CARD_ROWS, table, screen, &needs, panes, None));
        choices.find(|rows| {
            let area = Area { columns, rows: rows.cluster - frame, ..Area::default() };
            lab_card_areas(area, needs.node_count, USUAL_CAPTION_WIDTH).is_some()
        })
    }

    fn with_cards(
        card_rows: u16,
        table: TableRows,
        screen: Rect,
        needs: &RowNeeds,
        panes: &Panes,
        below_tracker: Option<u16>,
    ) -> Heights {
        let (mut rows, mut free) = Heights::least(screen, table, needs, panes);
        let frame = rows.cluster.saturating_sub(2);
        let has_bare_table = rows.table > 0 && !has_frames(screen);

        let mut messages = 1 + free.take(1);
        rows.explanation += free.take(1);
        rows.table += free.take(u16::from(has_bare_table && needs.has_observations));
        let clients = free.take(1);
        rows.hint = free.take(1);
        messages += free.take(MIN_LANE_ROWS - messages);
        let cards = 1 + free.take_all_or_none(card_rows - 1);
        // A row that holds the cards in place comes from the timeline rather than from the messages.
        let below_tracker = below_tracker.map(|rows| free.take(rows));
        let lacking = needs.lane_rows.saturating_sub(messages).min(below_tracker.unwrap_or(0));
        messages += free.take(if panes.has_timeline { lacking } else { 0 });
        let keeps_third_row = needs.has_caption || screen.height >= TALL_SCREEN;
        let borrows_third_row = needs.has_crowded_explanation && !keeps_third_row;
        rows.explanation += free.take(u16::from(keeps_third_row || borrows_third_row));
        rows.lengthen_timeline(&mut free, screen, panes);
        rows.table += free.take_leaving(table.wanted - table.minimum, AMPLE_LANE_ROWS);
        messages += free.take(needs.lane_rows.max(USUAL_LANE_ROWS) - messages);

        // A second tracker takes the blank row above the clients. The other blank row is above the words, unless they have
        // borrowed it.
        let below_tracker = below_tracker.unwrap_or_else(|| free.take(1));
        let above_words =
            free.take(u16::from(has_bare_table && !needs.has_observations && !borrows_third_row));
        rows.table += above_words;
        if needs.tracker_rows > 1 {
            rows.tracker += below_tracker;
        } else {
            rows.gap = below_tracker;
        }
        messages += free.remaining;

        // A long notice borrows a row from below the cards, so that they stay in their places. A ring needs all its rows.
        if needs.has_long_notice && above_words > 0 {
            rows.table -= 1;
            rows.hint += 1;
        } else if needs.has_long_notice && messages > MIN_LANE_ROWS && !panes.has_map && !panes.has_inspector
        {
            messages -= 1;
            rows.hint += 1;
        }

        rows.cluster = frame + clients + cards + messages;
        Heights {
            lanes: LaneRows {
                clients,
                cards,
                bottom_margin: u16::from(frame == 0),
                is_height_reduced: false,
            },
            ..rows
        }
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
    if panes.focus() == Pane::Timeline {
        FOCUSED_BRANCH_ROWS
    } else {
        (screen.height / 12).saturating_sub(1).min(MAX_BRANCH_ROWS)
    }
}
