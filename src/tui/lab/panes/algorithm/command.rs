//! The commands of the algorithm pane.

/// What the user can do in the pane.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AlgorithmCommand {
    /// Open the pane at a line that a bug can change.
    NextLineWithBug,
    /// Open or fold the handler with this index.
    ToggleFold { handler: usize },
    /// Show or hide the lines that this cluster does not usually run.
    ToggleExtensions,
}
