//! What the keys of the algorithm pane do.

use crate::tui::action::{CodeChoice, LabCommand, MenuKind};
use crate::tui::lab::Lab;
use crate::tui::lab::keys::actions::{ActionResult, allow_if, require_focus, unless_in_mission};
use crate::tui::lab::panes::Pane;

/// Acts on the selected row of the pseudocode.
pub fn change_line(lab: &Lab) -> ActionResult {
    require_focus(lab, Pane::Algorithm)?;
    lab.listing().selected_action().map(|(_, action)| action)
}

/// Offers the featured bugs. In the algorithm, and in a lesson's task, goes to a line that a bug can change.
pub fn break_rule(lab: &Lab) -> ActionResult {
    let action = if lab.panes.side() == Some(Pane::Algorithm) || lab.run.mode.task().is_some() {
        LabCommand::Code(CodeChoice::NextChangeable)
    } else {
        LabCommand::Menu(MenuKind::BreakRule)
    };
    allow_if(lab.run.has_bugs(), unless_in_mission(lab, action)?, "algorithm.no-bugs")
}

/// Opens the search for a bug, from the algorithm pane.
pub fn find_bug(lab: &Lab) -> ActionResult {
    require_focus(lab, Pane::Algorithm)?;
    allow_if(lab.run.has_bugs(), LabCommand::Menu(MenuKind::FindBug), "algorithm.no-bugs")
}
