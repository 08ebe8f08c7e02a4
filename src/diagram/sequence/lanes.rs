//! Draws one row of a sequence diagram with line characters, and explains the characters.
//!
//! Each node has a vertical line, its *lane*. A row is one event: an arrow for a message, or a mark on a lane.
//!
//! ```text
//! ●────▶│     │    n1's message reaches n2
//! │     ●───╳ │    n2's message to n3 is dropped
//! ```

use super::{Arrow, Fate, NodeEvent, Row, RowEvent};
use crate::i18n::MessageCatalog;
use crate::model::NodeId;
use crate::util::text::distinct;

/// A character of the lanes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Symbol {
    Blank,
    Lane,
    ArrowTail,
    TailSentEarlier,
    ArrowLine,
    ArrowheadRight,
    ArrowheadLeft,
    ToSelf,
    Refused,
    Dropped,
    Delayed,
    Duplicated,
    InFlight,
    InFlightRight,
    InFlightLeft,
    Waiting,
    PartitionWall,
    ClientRequest,
    Timer,
    Crash,
    Down,
    Restart,
    OtherNodeEvent,
    ClusterEvent,
    Heartbeats,
}

impl Symbol {
    /// The character that draws it, in Unicode or in plain ASCII.
    pub fn character(self, ascii: bool) -> char {
        let (unicode, plain) = match self {
            // The lanes, and a message that arrives.
            Symbol::Blank => (' ', ' '),
            Symbol::Lane => ('│', '|'),
            Symbol::ArrowTail => ('●', 'o'),
            Symbol::TailSentEarlier => ('○', '*'),
            Symbol::ArrowLine => ('─', '-'),
            Symbol::ArrowheadRight => ('▶', '>'),
            Symbol::ArrowheadLeft => ('◀', '<'),
            Symbol::ToSelf => ('↺', '@'),

            // A message that does not simply arrive.
            Symbol::Refused => ('✗', '!'),
            Symbol::Dropped => ('╳', 'x'),
            Symbol::Delayed => ('╌', '~'),
            Symbol::Duplicated => ('+', '+'),
            Symbol::InFlight => ('·', '.'),
            Symbol::InFlightRight => ('▷', '>'),
            Symbol::InFlightLeft => ('◁', '<'),
            Symbol::Waiting => ('‖', '='),
            Symbol::PartitionWall => ('┃', '#'),

            // Events at one node, and the lane of a node that is down.
            Symbol::ClientRequest => ('◆', 'c'),
            Symbol::Timer => ('◷', 't'),
            Symbol::Crash => ('⊗', 'K'),
            Symbol::Down => ('┆', ':'),
            Symbol::Restart => ('⊕', 'R'),
            Symbol::OtherNodeEvent => ('■', '#'),

            // Rows that concern all nodes.
            Symbol::ClusterEvent => ('═', '='),
            Symbol::Heartbeats => ('≈', '%'),
        };
        if ascii { plain } else { unicode }
    }

    /// The catalog key of its entry in the legend.
    pub fn legend_key(self) -> Option<&'static str> {
        Some(match self {
            Symbol::TailSentEarlier => "sequence.legend-sent-earlier",
            Symbol::Refused => "sequence.legend-refused",
            Symbol::ToSelf => "sequence.legend-to-self",
            Symbol::Dropped => "sequence.legend-dropped",
            Symbol::Delayed => "sequence.legend-delayed",
            Symbol::Duplicated => "sequence.legend-duplicated",
            Symbol::InFlight => "sequence.legend-in-flight",
            Symbol::ClientRequest => "sequence.legend-client",
            Symbol::Timer => "sequence.legend-timer",
            Symbol::Crash => "sequence.legend-crash",
            Symbol::Down => "sequence.legend-down",
            Symbol::Restart => "sequence.legend-restart",
            _ => return None,
        })
    }
}

/// How an arrow is drawn.
struct ArrowStyle {
    line: Symbol,
    tip: Symbol,
    /// Whether the tip is next to the receiver's lane. Otherwise the arrow ends short of it.
    reaches_receiver: bool,
}

impl ArrowStyle {
    fn of(arrow: Arrow) -> ArrowStyle {
        let points_right = arrow.to.index() > arrow.from.index();
        let head = if points_right { Symbol::ArrowheadRight } else { Symbol::ArrowheadLeft };
        let hollow_head = if points_right { Symbol::InFlightRight } else { Symbol::InFlightLeft };

        let (line, tip) = match arrow.fate {
            Fate::Delivered => (Symbol::ArrowLine, head),
            Fate::DeliveredLate => (Symbol::Delayed, head),
            Fate::InFlight => (Symbol::InFlight, hollow_head),
            Fate::Dropped => (Symbol::ArrowLine, Symbol::Dropped),
            Fate::Delayed | Fate::Released => (Symbol::Delayed, Symbol::Delayed),
            Fate::Duplicated => (Symbol::ArrowLine, Symbol::Duplicated),
        };
        let reaches_receiver = matches!(arrow.fate, Fate::Delivered | Fate::DeliveredLate | Fate::InFlight);
        ArrowStyle { line, tip, reaches_receiver }
    }
}

/// The positions of the lanes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Lanes {
    pub count: usize,
    /// The columns from one lane to the next.
    pub columns_per_lane: usize,
}

impl Lanes {
    /// The least pitch at which an arrow has a tail, a line and a head.
    pub const MIN_COLUMNS_PER_LANE: usize = 3;

    /// Lanes as far apart as is easy to read.
    pub fn widely_spaced(count: usize) -> Lanes {
        Lanes { count, columns_per_lane: (32 / count.max(1)).clamp(4, 10) }
    }

    /// The columns from the first lane to the last, inclusive.
    pub fn width(self) -> usize {
        self.count.saturating_sub(1) * self.columns_per_lane + 1
    }

    fn column(self, node: NodeId) -> usize {
        node.index() * self.columns_per_lane
    }

    /// The lanes of a row without its event.
    pub fn empty_row(self, row: &Row) -> Vec<Symbol> {
        let mut cells = vec![Symbol::Blank; self.width()];
        let lane = if row.event == RowEvent::IdleHeartbeats { Symbol::Heartbeats } else { Symbol::Lane };
        for node in NodeId::all(self.count as u8) {
            cells[self.column(node)] = if row.down_nodes.contains(node) { Symbol::Down } else { lane };
        }
        cells
    }

    /// One symbol for each column.
    pub fn draw(self, row: &Row) -> Vec<Symbol> {
        let mut cells = self.empty_row(row);
        match row.event {
            RowEvent::Message(arrow) => {
                self.draw_arrow(&mut cells, arrow, row.down_nodes.contains(arrow.from))
            }
            RowEvent::Node(node, event) => cells[self.column(node)] = node_symbol(event),
            RowEvent::ClusterWide => cells.fill(Symbol::ClusterEvent),
            RowEvent::IdleHeartbeats => {}
        }
        cells
    }

    fn draw_arrow(self, cells: &mut [Symbol], arrow: Arrow, is_sender_down: bool) {
        let from = self.column(arrow.from);
        let to = self.column(arrow.to);
        let style = ArrowStyle::of(arrow);
        if from == to {
            cells[from] = if style.reaches_receiver { Symbol::ToSelf } else { style.tip };
            return;
        }

        let shortfall = if style.reaches_receiver { 1 } else { (self.columns_per_lane * 2 / 5).max(1) };
        let tip = if to > from { to - shortfall } else { to + shortfall };
        for cell in cells.iter_mut().take(from.max(tip)).skip(from.min(tip) + 1) {
            *cell = style.line;
        }
        cells[tip] = style.tip;

        // A dot on its lane would suggest that a crashed node is sending.
        if !is_sender_down {
            cells[from] = Symbol::ArrowTail;
        }
    }

    /// The symbols in these rows that need an explanation, each with its meaning.
    pub fn legend<'a>(
        self,
        rows: impl IntoIterator<Item = &'a Row>,
        ascii: bool,
        catalog: &MessageCatalog,
    ) -> Vec<String> {
        let mut symbols = distinct(rows.into_iter().flat_map(|row| self.draw(row)));
        symbols.sort();

        let mut entries = Vec::new();
        for symbol in symbols {
            if let Some(key) = symbol.legend_key() {
                entries.push(format!("{} {}", symbol.character(ascii), catalog.get(key)));
            }
        }
        entries
    }
}

/// The mark of an event on the lane of its node.
pub(crate) fn node_symbol(event: NodeEvent) -> Symbol {
    match event {
        NodeEvent::Client => Symbol::ClientRequest,
        NodeEvent::Timer => Symbol::Timer,
        NodeEvent::Crash => Symbol::Crash,
        NodeEvent::Restart => Symbol::Restart,
        NodeEvent::Other => Symbol::OtherNodeEvent,
    }
}
