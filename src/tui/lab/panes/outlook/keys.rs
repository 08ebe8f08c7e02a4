//! What the keys of the outlook pane do.

use super::OutlookPane;
use crate::tui::action::LabCommand;
use crate::tui::lab::keys::actions::{ActionResult, allow_if, require_focus, unless_in_mission};
use crate::tui::lab::panes::{Pane, Panes};
use crate::tui::lab::run::LabRun;

/// Plays the run that leads to the selected outcome, if one is known.
pub fn play_selected_outcome(pane: &OutlookPane, run: &LabRun, panes: &Panes) -> ActionResult {
    require_focus(panes, Pane::Outlook)?;
    let play = unless_in_mission(run, LabCommand::PlaySelectedOutcome)?;
    allow_if(pane.can_play_selected_outcome(run), play, "notice.no-prospect")
}
