//! The commands that only the screen of a trade-off has.

use crate::experiments::tradeoffs::{Experiment, FaultAction};
use crate::model::NodeSet;

#[derive(Clone, Debug, PartialEq)]
pub enum Command {
    /// Select a design, and put the cursor on a slot.
    MoveCursor {
        design: usize,
        time_slot: u64,
    },
    /// Show a menu, with the entry at this index selected.
    ShowMenu {
        kind: MenuKind,
        selected: usize,
    },
    SetExperiment(Box<Experiment>),
    Undo,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MenuKind {
    /// To whom a fault at the cursor happens.
    FaultTargets(FaultAction),
    NetworkFaults,
    /// One side of a partition, with the nodes that are chosen so far.
    PartitionSide(NodeSet),
    RemoveFault,
    /// The settings of the selected design, and the seed.
    Settings,
    /// The values of the setting at this index.
    SettingValues {
        setting: usize,
    },
    Seeds,
}
