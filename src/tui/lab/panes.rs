//! The panes of the lab, which of them are open, and what can be selected in them. Each has a submodule.
//!
//! A pane owns its state, and never sees the lab or changes the run. It reads the [`LabRun`](super::run::LabRun), the
//! [`Selection`](super::selection::Selection) and the open [`Panes`], and answers with [requests](request::PaneRequest).

pub mod algorithm;
pub(crate) mod clients;
pub mod drawing;
pub mod events;
pub mod explanation;
pub(crate) mod given_run;
pub mod inspector;
pub(crate) mod outlook;
pub(crate) mod pages;
pub mod request;
pub(crate) mod scroll;
pub mod search;
pub mod sequence;
pub(crate) mod side_panes;
pub mod timeline;
pub mod verdicts;

use crate::model::{MessageId, NodeId};
use crate::sim::history::MomentId;
use algorithm::row::CodeRow;
use strum::{IntoStaticStr, VariantArray};

/// A part of the lab's screen that can have the focus.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "lowercase")]
pub enum Pane {
    /// The pending messages and timers.
    #[default]
    #[strum(serialize = "next")]
    InFlight,
    /// The last event and its reasons.
    #[strum(serialize = "now")]
    Explanation,
    /// A row for each node, with its log.
    #[strum(serialize = "servers")]
    Nodes,
    /// The timeline with its branches.
    #[strum(serialize = "time")]
    Timeline,
    /// The inside of the selected message or node. It takes the focus only to be scrolled.
    Inspector,
    /// What can still happen.
    Outlook,
    /// The pseudocode.
    Algorithm,
    /// Whether the protocol is safe and makes progress.
    Verdicts,
    Clients,
    Guarantees,
    /// One of the views that `show` prints. [`Panes::printed_view`] says which.
    Printed,
}

impl Pane {
    /// The panes with a fixed title.
    pub fn with_fixed_title() -> impl Iterator<Item = Pane> {
        Pane::VARIANTS.iter().copied().filter(|pane| !matches!(pane, Pane::Inspector | Pane::Printed))
    }

    /// Whether it opens over the right column.
    pub fn is_side_pane(self) -> bool {
        !matches!(self, Pane::InFlight | Pane::Explanation | Pane::Nodes | Pane::Timeline | Pane::Inspector)
    }

    /// Its name in catalog keys.
    pub fn name(self) -> &'static str {
        self.into()
    }

    /// The catalog key of its title.
    pub fn title_key(self) -> String {
        format!("pane.{}", self.name())
    }
}

/// Something that can be selected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Target {
    Node(NodeId),
    Message(MessageId),
    /// A timer of a node, by its index.
    Timer {
        node: NodeId,
        index: usize,
    },
    /// An entry of a node's log, by its index.
    LogEntry {
        node: NodeId,
        index: u64,
    },
    Moment(MomentId),
    /// A branch of the history, by its index.
    Branch {
        index: usize,
    },
    /// A link to another event, by its index.
    RelatedEvent {
        index: usize,
    },
    CodeRow(CodeRow),
    /// A row of the outlook, by its index.
    OutlookRow {
        index: usize,
    },
    /// A column heading of the node table, by its index.
    ColumnHeading {
        index: usize,
    },
}

/// Which panes are open, and which has the focus.
#[derive(Clone, Copy, Debug, Default)]
pub struct Panes {
    /// The pane that receives the arrow keys and `enter`.
    focus: Pane,
    /// The pane that is open over the right column.
    side_pane: Option<Pane>,
    /// Whether the side pane also covers the map.
    pub is_zoomed: bool,
    /// The name of the view in `Pane::Printed`.
    pub printed_view: &'static str,
    /// Whether the sequence diagram replaces the picture.
    pub has_sequence: bool,
    /// Whether the user has opened the inspector.
    pub has_inspector: bool,
    /// Whether a ring replaces the lanes.
    pub has_map: bool,
    /// Whether the timeline is open.
    pub has_timeline: bool,
    /// Whether a menu, a prompt or the help is open over the lab, and takes its keys.
    pub is_covered_by_overlay: bool,
    /// Whether that is the prompt for a command, which may need the numbers of messages.
    pub is_typing_command: bool,
}

impl Panes {
    pub fn focus(&self) -> Pane {
        self.focus
    }

    /// Focuses a pane, and opens or uncovers it.
    pub(super) fn set_focus(&mut self, pane: Pane) {
        self.focus = pane;
        match pane {
            Pane::InFlight | Pane::Explanation => self.side_pane = None,
            Pane::Timeline => self.has_timeline = true,
            Pane::Nodes | Pane::Inspector => {}
            side_pane => self.side_pane = Some(side_pane),
        }
    }

    pub fn side_pane(&self) -> Option<Pane> {
        self.side_pane
    }

    /// The catalog key of the side pane's title.
    pub fn side_pane_title_key(&self) -> Option<String> {
        match self.side_pane? {
            Pane::Printed => Some(format!("pane.{}", self.printed_view)),
            pane => Some(pane.title_key()),
        }
    }

    /// The panes that the tab key visits.
    pub fn open_panes(&self) -> Vec<Pane> {
        let mut panes = match self.side_pane {
            Some(side) => vec![side],
            None if self.has_inspector && !self.has_sequence => {
                vec![Pane::InFlight, Pane::Inspector, Pane::Explanation]
            }
            None => vec![Pane::InFlight, Pane::Explanation],
        };
        panes.push(Pane::Nodes);
        if self.has_timeline {
            panes.push(Pane::Timeline);
        }
        panes
    }

    /// Whether the user has opened the inspector, and no other pane has taken its place.
    pub(crate) fn is_inspecting(&self) -> bool {
        self.has_inspector
            && self.side_pane().is_none()
            && self.focus() != Pane::Explanation
            && !self.has_sequence
    }
}
