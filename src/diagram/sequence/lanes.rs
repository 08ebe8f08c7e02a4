//! Draws one row of a sequence diagram with line characters, and explains the characters.
//!
//! Each node has a vertical line, its *lane*. A row is one event: an arrow for a message, or a mark on a lane.
//!
//! ```text
//! ●────▶│     │    n1's message reaches n2
//! │     ●───╳ │    n2's message to n3 is dropped
//! ```

use super::{Arrow, Fate, Mark, NodeEvent, Row};
use crate::i18n::MessageCatalog;
use crate::model::NodeId;
use crate::util::text::distinct;

/// A character of the lanes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Symbol {
    Blank,
    Lane,
    Sender,
    SentEarlier,
    Line,
    Right,
    Left,
    ToSelf,
    Refused,
    Dropped,
    Delayed,
    Duplicated,
    InFlight,
    InFlightRight,
    InFlightLeft,
    Waiting,
    Wall,
    Client,
    Timer,
    Crash,
    Down,
    Restart,
    Other,
    Cluster,
    Heartbeats,
}

impl Symbol {
    /// The character that draws it, in Unicode or in plain ASCII.
    pub fn character(self, ascii: bool) -> char {
        let (unicode, plain) = match self {
            // The lanes, and a message that arrives.
            Symbol::Blank => (' ', ' '),
            Symbol::Lane => ('│', '|'),
            Symbol::Sender => ('●', 'o'),
            Symbol::SentEarlier => ('○', '*'),
            Symbol::Line => ('─', '-'),
            Symbol::Right => ('▶', '>'),
            Symbol::Left => ('◀', '<'),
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
            Symbol::Wall => ('┃', '#'),

            // Events at one node, and the lane of a node that is down.
            Symbol::Client => ('◆', 'c'),
            Symbol::Timer => ('◷', 't'),
            Symbol::Crash => ('⊗', 'K'),
            Symbol::Down => ('┆', ':'),
            Symbol::Restart => ('⊕', 'R'),
            Symbol::Other => ('■', '#'),

            // Rows that concern all nodes.
            Symbol::Cluster => ('═', '='),
            Symbol::Heartbeats => ('≈', '%'),
        };
        if ascii { plain } else { unicode }
    }

    /// The catalog key of its entry in the legend.
    pub fn meaning(self) -> Option<&'static str> {
        Some(match self {
            Symbol::SentEarlier => "sequence.legend-sent-earlier",
            Symbol::Refused => "sequence.legend-refused",
            Symbol::ToSelf => "sequence.legend-to-self",
            Symbol::Dropped => "sequence.legend-dropped",
            Symbol::Delayed => "sequence.legend-delayed",
            Symbol::Duplicated => "sequence.legend-duplicated",
            Symbol::InFlight => "sequence.legend-in-flight",
            Symbol::Client => "sequence.legend-client",
            Symbol::Timer => "sequence.legend-timer",
            Symbol::Crash => "sequence.legend-crash",
            Symbol::Down => "sequence.legend-down",
            Symbol::Restart => "sequence.legend-restart",
            _ => return None,
        })
    }
}

/// How an arrow between two lanes is drawn.
struct ArrowStyle {
    line: Symbol,
    tip: Symbol,
    /// Whether the tip is next to the receiver's lane. Otherwise the arrow ends short of it.
    reaches_receiver: bool,
}

impl ArrowStyle {
    fn of(arrow: Arrow) -> ArrowStyle {
        let points_right = arrow.to.index() > arrow.from.index();
        let head = if points_right { Symbol::Right } else { Symbol::Left };
        let hollow_head = if points_right { Symbol::InFlightRight } else { Symbol::InFlightLeft };

        let (line, tip) = match arrow.fate {
            Fate::Delivered => (Symbol::Line, head),
            Fate::Late => (Symbol::Delayed, head),
            Fate::InFlight => (Symbol::InFlight, hollow_head),
            Fate::Dropped => (Symbol::Line, Symbol::Dropped),
            Fate::Delayed | Fate::Released => (Symbol::Delayed, Symbol::Delayed),
            Fate::Duplicated => (Symbol::Line, Symbol::Duplicated),
        };
        let reaches_receiver = matches!(arrow.fate, Fate::Delivered | Fate::Late | Fate::InFlight);
        ArrowStyle { line, tip, reaches_receiver }
    }
}

/// The positions of the lanes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Lanes {
    pub count: usize,
    /// The columns from one lane to the next.
    pub pitch: usize,
}

impl Lanes {
    /// The least pitch at which an arrow has a tail, a line and a head.
    pub const MIN_PITCH: usize = 3;

    /// Lanes as far apart as is easy to read.
    pub fn roomy(count: usize) -> Lanes {
        Lanes { count, pitch: (32 / count.max(1)).clamp(4, 10) }
    }

    /// The columns from the first lane to the last, inclusive.
    pub fn width(self) -> usize {
        self.count.saturating_sub(1) * self.pitch + 1
    }

    fn column(self, node: NodeId) -> usize {
        node.index() * self.pitch
    }

    /// The lanes of a row without its event.
    pub fn background(self, row: &Row) -> Vec<Symbol> {
        let mut cells = vec![Symbol::Blank; self.width()];
        let lane = if row.mark == Mark::Heartbeats { Symbol::Heartbeats } else { Symbol::Lane };
        for node in NodeId::all(self.count as u8) {
            cells[self.column(node)] = if row.down.contains(node) { Symbol::Down } else { lane };
        }
        cells
    }

    /// One symbol for each column.
    pub fn draw(self, row: &Row) -> Vec<Symbol> {
        let mut cells = self.background(row);
        match row.mark {
            Mark::Message(arrow) => self.draw_arrow(&mut cells, arrow, row.down.contains(arrow.from)),
            Mark::Node(node, event) => cells[self.column(node)] = node_symbol(event),
            Mark::Cluster => cells.fill(Symbol::Cluster),
            Mark::Heartbeats => {}
        }
        cells
    }

    fn draw_arrow(self, cells: &mut [Symbol], arrow: Arrow, is_sender_down: bool) {
        let from = self.column(arrow.from);
        let to = self.column(arrow.to);
        if from == to {
            cells[from] = match arrow.fate {
                Fate::Delivered | Fate::Late | Fate::InFlight => Symbol::ToSelf,
                Fate::Dropped => Symbol::Dropped,
                Fate::Delayed | Fate::Released => Symbol::Delayed,
                Fate::Duplicated => Symbol::Duplicated,
            };
            return;
        }

        let style = ArrowStyle::of(arrow);
        let shortfall = if style.reaches_receiver { 1 } else { (self.pitch * 2 / 5).max(1) };
        let tip = if to > from { to - shortfall } else { to + shortfall };
        for cell in cells.iter_mut().take(from.max(tip)).skip(from.min(tip) + 1) {
            *cell = style.line;
        }
        cells[tip] = style.tip;

        // A dot on its lane would suggest that a crashed node is sending.
        if !is_sender_down {
            cells[from] = Symbol::Sender;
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
            if let Some(key) = symbol.meaning() {
                entries.push(format!("{} {}", symbol.character(ascii), catalog.get(key)));
            }
        }
        entries
    }
}

/// The mark of an event on the lane of its node.
pub(crate) fn node_symbol(event: NodeEvent) -> Symbol {
    match event {
        NodeEvent::Client => Symbol::Client,
        NodeEvent::Timer => Symbol::Timer,
        NodeEvent::Crash => Symbol::Crash,
        NodeEvent::Restart => Symbol::Restart,
        NodeEvent::Other => Symbol::Other,
    }
}
