//! Divides an area among the parts of a [board](super). They always have the order that they have in the lab:
//!
//! ```text
//! round tracker
//! clients of a story
//! network: the cards, in a ring or above their lanes
//! legend
//! node table
//! groups
//! clients
//! alert: violations and injected bugs
//! ```
//!
//! The rows are handed out in the order of importance, and the areas are then cut off the board from top to bottom.

use super::cards::EDGE_ROWS;
use super::sizes::BoardSizes;
use crate::diagram::areas::Area;
use crate::diagram::map::{self, CARD_ROWS};
use crate::diagram::placement::{Form, Placement};
use crate::model::{NodeId, NodeSet};

/// The width below which a table is split rather than scrolled.
const NARROW_COLUMNS: u16 = 70;
/// The share of a table's width that the grid may take even if the state columns then do not fit.
const GRID_SHARE_PERCENT: u32 = 55;
/// The rows below the cards for one message, and for the note on partitions and hidden messages.
const MIN_LANE_ROWS: u16 = 2;
/// The rows for messages that come before a legend: enough for two broadcasts and their replies.
const ESSENTIAL_LANE_ROWS: u16 = 4;
/// The rows above the cards of a story: a request, and an arrow to its node.
const CALLER_ROWS: u16 = 2;
/// The least height of a card in a story, if there is room.
const STORY_CARD_ROWS: u16 = 5;
/// The distance between the cards of a story. Three of them are as wide as the text.
const STORY_PITCH: u16 = 25;
/// The width of a card that has room for `[n1] candidate`.
const ROLE_CARD_COLUMNS: u16 = 15;
/// More rows than any board needs.
const AMPLE_ROWS: u16 = 500;
/// The rows of a chart's legend.
const CHART_LEGEND_ROWS: u16 = 2;
/// The width of a card in a ring, if that is at most a quarter of the board.
const RING_CARD_COLUMNS: u16 = 20;
/// The empty columns on each side of a ring.
const RING_MARGIN: u16 = 2;
/// The rows between the tiers of a ring, all together: usually, and at least.
const RING_GAP_ROWS: u16 = 6;
const MIN_RING_GAP_ROWS: u16 = 4;

/// How the nodes and their messages are drawn.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum NetworkStyle {
    #[default]
    Lanes,
    Ring,
}

/// How much of a board fits into its area, from the least to the most.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Fit {
    /// Some of the nodes' state is missing.
    #[default]
    Cut,
    /// The state is there, but no row for messages.
    State,
    /// There is at least one row for messages.
    Messages,
    /// Every part is there, with rows for several messages.
    Parts,
    /// Every part is there, and each message of a phase has its own row.
    Whole,
}

/// The rows that a board needs for each degree of [`Fit`].
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Needs {
    pub state: u16,
    pub messages: u16,
    pub parts: u16,
    pub whole: u16,
}

impl Needs {
    pub fn all(rows: u16) -> Needs {
        Needs { state: rows, messages: rows, parts: rows, whole: rows }
    }

    pub fn combine(self, other: Needs, combine: fn(u16, u16) -> u16) -> Needs {
        Needs {
            state: combine(self.state, other.state),
            messages: combine(self.messages, other.messages),
            parts: combine(self.parts, other.parts),
            whole: combine(self.whole, other.whole),
        }
    }
}

/// The areas of a board. Those without rows are not shown.
#[derive(Clone, Debug, Default)]
pub(crate) struct BoardLayout {
    pub area: Area,
    pub tracker: Area,
    /// The clients of a story, above their nodes.
    pub callers: Area,
    pub network: Area,
    pub style: NetworkStyle,
    /// The area of each node's card. All have the same size.
    pub seats: Vec<(NodeId, Area)>,
    pub legend: Area,
    /// The state columns, if they are above the grid instead of beside it.
    pub states: Area,
    pub table: Area,
    pub groups: Area,
    pub clients: Area,
    pub alert: Area,
    /// The empty rows at the bottom of the area.
    pub unused_rows: u16,
    pub nodes: NodeSet,
    pub table_nodes: NodeSet,
    pub has_headings: bool,
    /// Whether the table leaves the roles to the cards.
    pub omits_roles: bool,
    /// Whether the page shows logs or ballots. Otherwise a table only stands in for cards that are too small.
    pub has_grid: bool,
    /// The width that the state columns must leave for the grid.
    pub grid_width: u16,
    pub fit: Fit,
    /// Valid only if the whole board fits.
    needs: Needs,
}

impl BoardLayout {
    /// The places of the nodes, as the library reports them.
    pub fn placement(&self) -> Placement {
        let form = match self.style {
            NetworkStyle::Ring => Form::Ring,
            NetworkStyle::Lanes if self.table.rows > 0 => Form::Rows,
            NetworkStyle::Lanes => Form::Chips,
        };
        Placement { area: self.network, form, seats: self.seats.clone(), ..Placement::default() }
    }
}

/// The rows that are still free.
struct FreeRows {
    count: u16,
    /// Whether a part has not got the rows that it asked for.
    has_run_out: bool,
}

impl FreeRows {
    /// Takes all these rows, or none. Returns how many it took.
    fn take(&mut self, rows: u16) -> u16 {
        self.has_run_out |= rows > self.count;
        self.take_up_to(if rows <= self.count { rows } else { 0 })
    }

    /// Takes as many of these rows as are free.
    fn take_up_to(&mut self, rows: u16) -> u16 {
        self.has_run_out |= rows > self.count;
        let taken = rows.min(self.count);
        self.count -= taken;
        taken
    }
}

/// The heights of the parts of a board, from top to bottom.
#[derive(Default)]
struct Heights {
    tracker: u16,
    callers: u16,
    card: u16,
    /// The rows of the network besides those of one card.
    links: u16,
    gap: u16,
    legend: u16,
    states: u16,
    headings: u16,
    table: u16,
    groups: u16,
    clients: u16,
    alert: u16,
    fit: Fit,
    needs: Needs,
}

/// Where the nodes' state is shown.
#[derive(Clone, Copy)]
enum StatePlace {
    Table,
    /// On cards with this many rows.
    Cards(u16),
}

impl BoardSizes<'_> {
    /// Lays out a board with lanes.
    pub fn layout(&self, area: Area) -> BoardLayout {
        if self.shard_rows > 0 {
            return self.with_shards(area);
        }

        let mut layout = self.with_lanes(area);
        let bars = self.chart_bars();
        if bars > 0 && area.rows < bars + CHART_LEGEND_ROWS {
            layout.fit = Fit::Cut;
        }
        layout
    }

    /// The rows that the board needs at this width.
    pub fn needs(&self, columns: u16) -> Needs {
        if self.shard_rows > 0 {
            return Needs::all(self.shard_rows);
        }
        let needs = self.layout(Area { columns, rows: AMPLE_ROWS, ..Area::default() }).needs;
        needs.combine(Needs::all(self.chart_bars() + CHART_LEGEND_ROWS), u16::max)
    }

    /// The picture of shards takes the place of the network, and there is nothing else.
    fn with_shards(&self, area: Area) -> BoardLayout {
        let fit = if area.rows < self.shard_rows { Fit::Cut } else { Fit::Whole };
        let top_margin = u16::from(area.rows > self.shard_rows);
        self.cut_areas(
            area,
            &Heights { tracker: top_margin, links: self.shard_rows, fit, ..Heights::default() },
        )
    }

    /// Lays out the ring of the home screen; `None` if it has no room for its labels.
    pub fn with_ring(&self, area: Area) -> Option<BoardLayout> {
        let card_columns = RING_CARD_COLUMNS.min(area.columns / 4).max(self.card_columns + 1);
        let (mut heights, mut free) = self.heights(area, self.on_cards(card_columns));
        free.count += heights.links;

        // One or two nodes fit in a single tier.
        let lower_tiers = if self.node_count() < 3 { 0 } else { self.node_count() / 2 };
        let lower_rows = lower_tiers * heights.card;
        heights.links = free.take_up_to(lower_rows + RING_GAP_ROWS);
        heights.gap = free.take(1);
        if heights.links < lower_rows + MIN_RING_GAP_ROWS {
            return None;
        }

        let mut layout = self.cut_areas(area, &heights);
        layout.network.column += RING_MARGIN;
        layout.network.columns = area.columns.checked_sub(2 * RING_MARGIN)?;

        let seats =
            map::ring_seats(layout.network, self.nodes.len(), (card_columns, heights.card), heights.links)?;
        Some(BoardLayout {
            style: NetworkStyle::Ring,

            seats: self.nodes.iter().zip(seats).collect(),
            ..layout
        })
    }

    fn with_lanes(&self, mut area: Area) -> BoardLayout {
        if self.is_story {
            let columns = area.columns.min(self.node_count().max(3) * STORY_PITCH);
            area = Area { column: area.column + (area.columns - columns).div_ceil(2), columns, ..area };
        }

        let (mut heights, mut free) = self.heights(area, self.place_above_lanes(area));
        // Spare rows keep the messages of the previous phase in view.
        heights.links += free.take_up_to(self.node_count());
        heights.gap = free.take(1);

        let layout = self.cut_areas(area, &heights);
        if heights.card == 0 {
            return layout;
        }
        let seats = map::row_seats(layout.network, self.nodes.len(), heights.card);
        let has_wide_cards = seats.first().is_some_and(|seat| seat.columns >= ROLE_CARD_COLUMNS);
        let omits_roles = self.is_lesson && self.has_table() && has_wide_cards;
        BoardLayout { seats: self.nodes.iter().zip(seats).collect(), omits_roles, ..layout }
    }

    fn on_cards(&self, card_columns: u16) -> StatePlace {
        StatePlace::Cards(CARD_ROWS.max(self.card_lines(card_columns) + EDGE_ROWS))
    }

    /// Logs need a table. Other state is on the cards, unless they are too small for it.
    fn place_above_lanes(&self, area: Area) -> StatePlace {
        let seats = map::row_seats(area, self.nodes.len(), CARD_ROWS);
        let card_columns = seats.first().map_or(0, |seat| seat.columns);
        let is_too_low =
            area.rows < self.card_lines(card_columns) + EDGE_ROWS && area.rows > self.node_count();
        let is_too_small = card_columns < self.card_columns || is_too_low;

        let wants_table = self.has_table() || (is_too_small && self.has_state_columns());
        if !wants_table {
            self.on_cards(card_columns)
        } else if area.rows >= self.table_rows() {
            StatePlace::Table
        } else {
            StatePlace::Cards(1)
        }
    }

    /// Hands out the rows of an area in the order of importance, and returns those that are left.
    fn heights(&self, area: Area, place: StatePlace) -> (Heights, FreeRows) {
        let mut free = FreeRows { count: area.rows, has_run_out: false };
        let mut rows = self.take_state_rows(&mut free, area.columns, place);
        let is_cut = rows.table == 0 && (free.has_run_out || rows.card < CARD_ROWS);
        rows.needs.state = area.rows - free.count;
        let is_story = self.is_story && rows.table == 0;

        rows.groups = free.take(self.group_rows);
        if !is_story {
            rows.clients = free.take_up_to(self.client_rows(area.columns));
        }
        rows.alert = free.take(self.has_alert.into());
        rows.tracker = free.take(self.tracker_rows.min(1));
        rows.card += free.take(u16::from(rows.card == 0));
        rows.links = free.take_up_to(MIN_LANE_ROWS);
        rows.needs.messages = area.rows - free.count;

        if is_story {
            rows.callers = free.take_up_to(CALLER_ROWS);
            rows.card += free.take_up_to(STORY_CARD_ROWS.saturating_sub(rows.card));
        }

        rows.table += free.take(u16::from(rows.table > 0 && self.has_observations));
        rows.tracker += free.take(self.tracker_rows - rows.tracker);
        rows.links += free.take_up_to(self.lane_rows.min(ESSENTIAL_LANE_ROWS).saturating_sub(rows.links));
        rows.needs.parts = area.rows - free.count;
        let has_all_parts = !free.has_run_out;

        rows.legend = free.take(u16::from(rows.table > 0 && self.has_table()));
        rows.links += free.take_up_to(self.lane_rows.saturating_sub(rows.links));
        rows.tracker += free.take_up_to(self.reserve.tracker_rows.saturating_sub(rows.tracker));

        if self.is_lesson {
            rows.links += free.take_up_to(ESSENTIAL_LANE_ROWS.saturating_sub(rows.links));
        }

        // Messages can share rows, so the frames of the cards come before all but one of the further lanes.
        let further_lanes = self.node_count().saturating_sub(rows.links);
        rows.links += free.take(further_lanes.min(1));
        if !is_cut {
            let reserved = if rows.table > 0 { 0 } else { self.reserve.card_lines + EDGE_ROWS };
            rows.card += free.take(CARD_ROWS.max(reserved).saturating_sub(rows.card));
        }
        rows.links += free.take_up_to(further_lanes.saturating_sub(1));

        rows.needs.whole = area.rows - free.count;
        rows.fit = if is_cut {
            Fit::Cut
        } else if rows.links < MIN_LANE_ROWS {
            Fit::State
        } else if !has_all_parts {
            Fit::Messages
        } else if free.has_run_out {
            Fit::Parts
        } else {
            Fit::Whole
        };
        (rows, free)
    }

    /// Takes the rows for the nodes' state on a board of this width.
    fn take_state_rows(&self, free: &mut FreeRows, columns: u16, place: StatePlace) -> Heights {
        if let StatePlace::Cards(wanted) = place {
            let framed = if free.count >= CARD_ROWS { wanted } else { 1 };
            return Heights { card: free.take_up_to(framed), ..Heights::default() };
        }

        let table = free.take_up_to(self.table_rows());
        let headings = free.take(1);
        // On a narrow board, the state columns become a table of their own, with headings.
        let is_split = columns < NARROW_COLUMNS && self.table_width() > columns && self.grid_width > 0;
        let states = if is_split { free.take(self.table_rows() + 1) } else { 0 };
        Heights { table, headings, states, ..Heights::default() }
    }

    /// The areas of the parts, without the seats.
    fn cut_areas(&self, area: Area, rows: &Heights) -> BoardLayout {
        let beside_states = area.columns.saturating_sub(self.state_width);
        let grid_share = (u32::from(area.columns) * GRID_SHARE_PERCENT / 100) as u16;

        let mut rest = area;
        let tracker = cut_top(&mut rest, rows.tracker);
        let callers = cut_top(&mut rest, rows.callers);
        let network = cut_top(&mut rest, rows.card + rows.links);
        cut_top(&mut rest, rows.gap);
        BoardLayout {
            area,
            // A row that is only reserved stays empty.
            tracker: if self.tracker_rows > 0 { tracker } else { Area::default() },
            callers,
            network,
            legend: cut_top(&mut rest, rows.legend),
            states: cut_top(&mut rest, rows.states),
            table: cut_top(&mut rest, rows.headings + rows.table),
            groups: cut_top(&mut rest, rows.groups),
            clients: cut_top(&mut rest, rows.clients),
            alert: cut_top(&mut rest, rows.alert),
            unused_rows: if self.chart_bars() > 0 { 0 } else { rest.rows },
            nodes: self.nodes,
            table_nodes: self.table_nodes,
            has_headings: rows.headings > 0,
            has_grid: self.has_table(),
            grid_width: self.grid_width.min(beside_states.max(grid_share)),
            fit: rows.fit,
            needs: rows.needs,
            ..BoardLayout::default()
        }
    }
}

/// Cuts rows off the top of an area.
fn cut_top(area: &mut Area, rows: u16) -> Area {
    let top = Area { rows: rows.min(area.rows), ..*area };
    area.row += top.rows;
    area.rows -= top.rows;
    top
}
