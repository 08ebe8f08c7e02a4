//! What can be selected in the algorithm pane.

use crate::explain::pseudocode::LineId;

/// A row of the algorithm pane.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CodeRow {
    Handler {
        index: usize,
    },
    Line(LineId),
    /// Shows or hides the lines that this cluster does not usually run.
    ExtensionsToggle,
}

impl CodeRow {
    /// The index of the handler that the row belongs to.
    pub fn handler(self) -> Option<usize> {
        match self {
            CodeRow::Handler { index } | CodeRow::Line((index, _)) => Some(index),
            CodeRow::ExtensionsToggle => None,
        }
    }
}
