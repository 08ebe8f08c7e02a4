//! The panes of the lab, which of them are open, and what can be selected in them.

use crate::history::MomentId;
use crate::model::{MessageId, NodeId};
use crate::pseudocode::LineId;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Pane {
    #[default]
    Next, // messages and timers
    Now,     // the last event and its reasons
    Servers, // a row for each node, with its log
    Time,    // the branches
    Map,
    Outlook,   // what can still happen
    Algorithm, // the pseudocode
    Verdicts,  // whether the protocol is safe and makes progress
    Clients,
    Guarantees,
    Beside,
    Printed, // a view of `show`: `Panes::printed` says which
}

impl Pane {
    /// The panes with their own drawing code, in tab order.
    pub const ALL: [Pane; 11] = {
        use Pane::*;
        [Next, Now, Servers, Time, Map, Outlook, Algorithm, Verdicts, Clients, Guarantees, Beside]
    };

    /// Whether it opens over the right column.
    pub fn is_side_pane(self) -> bool {
        self as usize > Pane::Time as usize
    }

    /// The catalog key of its title, derived from the variant name.
    pub fn title(self) -> String {
        format!("pane.{self:?}").to_lowercase()
    }
}

/// Something that can be selected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Target {
    Node(NodeId),
    Message(MessageId),
    Timer(NodeId, usize), // a timer of a node, by its index
    Entry(NodeId, u64),
    Moment(MomentId),
    Branch(usize),  // by its index
    Related(usize), // a link to another event, by its index
    Code(CodeRow),
    Prospect(usize),
    Heading(usize), // in the table of nodes
}

/// A row of the algorithm pane.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CodeRow {
    Handler(usize),
    Line(LineId),
    Extensions, // shows or hides the lines that this cluster does not usually run
}

impl CodeRow {
    /// The index of the handler that the row belongs to.
    pub fn handler(self) -> Option<usize> {
        match self {
            CodeRow::Handler(index) | CodeRow::Line((index, _)) => Some(index),
            CodeRow::Extensions => None,
        }
    }
}

/// The open panes, and how far each is scrolled.
#[derive(Clone, Copy, Debug, Default)]
pub struct Panes {
    pub focus: Pane,        // receives the arrow keys and `enter`
    pub side: Option<Pane>, // opened over the right column
    pub zoomed: bool,       // whether it also covers the map
    /// Scroll offsets in rows. For the logs, in entries before the newest.
    pub scrolled: [usize; Pane::Printed as usize + 1],
    pub printed: &'static str, // the name of the view in `Pane::Printed`
    pub sequence: bool,        // whether the sequence diagram replaces the map and the lists
    pub timeline: bool,        // whether the timeline is open
    /// Whether a branch opened the timeline, which then closes with the run.
    pub is_timeline_temporary: bool,
    pub heading: usize, // in the table of nodes
}

impl Panes {
    pub fn scroll(&self, pane: Pane) -> usize {
        self.scrolled[pane as usize]
    }

    /// The catalog key of the side pane's title.
    pub fn title(&self) -> Option<String> {
        match self.side? {
            Pane::Printed => Some(format!("pane.{}", self.printed)),
            pane => Some(pane.title()),
        }
    }

    /// The panes that the tab key visits.
    pub fn open(&self) -> Vec<Pane> {
        let mut panes = self.side.map_or(vec![Pane::Next, Pane::Now], |side| vec![side]);
        panes.push(Pane::Servers);
        if self.timeline {
            panes.push(Pane::Time);
        }
        panes
    }
}
