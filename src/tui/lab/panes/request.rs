//! What a pane asks of the lab.

use super::Pane;
use crate::model::UiText;

/// A pane changes only its own state and, if it lists the pending events, the selection among them. For anything else
/// it returns requests, which the lab carries out in their order.
#[derive(Debug)]
#[must_use]
pub enum PaneRequest {
    /// Open a pane, and give it the focus.
    Focus(Pane),
    /// Show this notice.
    Notify(UiText),
    /// The pane has news that the hint may have to name.
    UpdateHint,
    /// Play the failing run that the verdicts have found.
    Watch,
}
