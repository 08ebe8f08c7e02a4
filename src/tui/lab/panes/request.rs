//! What a pane asks of the lab.

/// A pane changes only its own state and, if it lists the pending events, the selection among them. For anything else
/// it returns requests, which the lab carries out in their order.
#[derive(Debug)]
#[must_use]
pub enum PaneRequest {
    /// The pane has news that the hint may have to name.
    UpdateHint,
    /// Play the failing run that the verdicts have found.
    Watch,
}
