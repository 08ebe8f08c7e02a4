//! What the keys of the algorithm pane do.

use super::AlgorithmPane;
use super::command::AlgorithmCommand;
use crate::tui::action::{LabCommand, MenuKind};
use crate::tui::lab::keys::actions::{ActionResult, allow_if, require_focus, unless_in_mission};
use crate::tui::lab::panes::{Pane, Panes};
use crate::tui::lab::run::LabRun;

/// Acts on the selected row of the pseudocode.
pub fn act_on_selected_row(pane: &AlgorithmPane, run: &LabRun, panes: &Panes) -> ActionResult {
    require_focus(panes, Pane::Algorithm)?;
    pane.listing(run).selected_enter_action().map(|(_, action)| action)
}

/// Offers the featured bugs. In the algorithm, and in a lesson's task, goes to a line that a bug can change.
pub fn offer_bugs(run: &LabRun, panes: &Panes) -> ActionResult {
    let action = if panes.side_pane() == Some(Pane::Algorithm) || !run.mode().allows_other_runs() {
        LabCommand::Algorithm(AlgorithmCommand::NextLineWithBug)
    } else {
        LabCommand::Menu(MenuKind::FeaturedBugs)
    };
    allow_if(run.has_injectable_bugs(), unless_in_mission(run, action)?, "algorithm.no-bugs")
}

/// Opens the search for a bug, from the algorithm pane.
pub fn find_bug(run: &LabRun, panes: &Panes) -> ActionResult {
    require_focus(panes, Pane::Algorithm)?;
    allow_if(run.has_injectable_bugs(), LabCommand::Menu(MenuKind::FindBug), "algorithm.no-bugs")
}
