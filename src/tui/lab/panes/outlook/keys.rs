//! The key that plays the run to an outcome.

use crate::search::outlook::OutcomeStatus;
use crate::tui::action::LabCommand;
use crate::tui::lab::Lab;
use crate::tui::lab::keys::actions::{ActionResult, allow_if, require_focus, unless_in_mission};
use crate::tui::lab::panes::Pane;
use crate::tui::lab::story::keys::watch;

/// Plays the run that a search, a verdict or the selected outcome leads to.
pub fn play_found(lab: &Lab) -> ActionResult {
    if let Some(task) = &lab.searches.condition {
        return allow_if(task.has_found(), LabCommand::PlayFound, "notice.no-prospect");
    }
    if lab.panes.focus() == Pane::Verdicts {
        return watch(lab);
    }

    require_focus(&lab.panes, Pane::Outlook)?;
    allow_if(
        has_run_to_outcome(lab),
        unless_in_mission(&lab.run, LabCommand::PlayProspect)?,
        "notice.no-prospect",
    )
}

/// Whether the bounded search or the exact outlook knows a run that leads to the selected outcome.
fn has_run_to_outcome(lab: &Lab) -> bool {
    if let Some(index) = lab.selected_outlook_row()
        && let Some(outlook) = lab.outlook()
        && matches!(outlook.statuses[index], OutcomeStatus::Reachable(_))
    {
        return true;
    }
    lab.selected_outcome().is_some_and(|(_, finding)| finding.has_run())
}
