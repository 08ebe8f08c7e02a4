//! The commands that only the screen of a trade-off has.

use crate::experiments::tradeoffs::{Experiment, FaultAction};
use crate::model::NodeSet;

#[derive(Clone, Debug, PartialEq)]
pub enum Command {
    /// Select a design, and put the cursor on a slot.
    Point {
        design: usize,
        slot: u64,
    },
    /// Show a menu, with the entry at this index selected.
    Menu(MenuKind, usize),
    Change(Box<Experiment>),
    Undo,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MenuKind {
    /// To whom a fault at the cursor happens.
    Targets(FaultAction),
    Network,
    /// One side of a partition, with the nodes that are chosen so far.
    Split(NodeSet),
    Remove,
    /// The settings of the selected design, and the seed.
    Settings,
    /// The values of the setting at this index.
    Values(usize),
    Seeds,
}
