//! What the keys of the explanation pane do.

use crate::sim::script::ScriptCommand;
use crate::tui::action::{LabCommand, MenuKind};
use crate::tui::lab::Lab;
use crate::tui::lab::keys::actions::{ActionResult, allow_if, refuse, require_focus};
use crate::tui::lab::panes::Pane;

/// Follows the selected link of an explanation.
pub fn follow_link(lab: &Lab) -> ActionResult {
    require_focus(&lab.panes, Pane::Explanation)?;
    allow_if(lab.explanation.selected.is_some(), LabCommand::FollowLink, "notice.here")
}

/// Explains the selected step, or else offers questions about the run.
pub fn ask_why(lab: &Lab) -> ActionResult {
    if lab.selected_step().is_some() { Ok(LabCommand::Explain) } else { Ok(LabCommand::Menu(MenuKind::Why)) }
}

/// Goes to the step that is selected in the sequence diagram, or to the one that is being explained.
pub fn go_to_step(lab: &Lab) -> ActionResult {
    let current = lab.run.session().history().cursor();
    let target = match lab.panes.focus() {
        Pane::InFlight => lab.selected_step(),
        Pane::Explanation => Some(lab.explanation.explained.moment.unwrap_or(current)),
        _ => None,
    };

    let Some(target) = target else { return refuse("notice.no-message") };
    allow_if(target != current, LabCommand::Run(ScriptCommand::Goto(target as u64)), "notice.here")
}
