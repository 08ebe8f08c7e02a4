//! What the keys of the explanation pane do.

use super::ExplanationPane;
use super::command::ExplanationCommand;
use crate::sim::history::MomentId;
use crate::sim::script::ScriptCommand;
use crate::tui::action::{LabCommand, MenuKind};
use crate::tui::lab::keys::actions::{ActionResult, allow_if, refuse, require_focus};
use crate::tui::lab::panes::{Pane, Panes};
use crate::tui::lab::run::LabRun;

/// Follows the selected link of an explanation.
pub fn explain_related_event(pane: &ExplanationPane, panes: &Panes) -> ActionResult {
    require_focus(panes, Pane::Explanation)?;
    allow_if(
        pane.selected.is_some(),
        LabCommand::Explanation(ExplanationCommand::ExplainRelatedEvent),
        "notice.here",
    )
}

/// Explains the selected step, or else offers questions about the run.
pub fn ask_why(selected_step: Option<MomentId>) -> ActionResult {
    Ok(match selected_step {
        Some(step) => LabCommand::Explanation(ExplanationCommand::ExplainStep(step)),
        None => LabCommand::Menu(MenuKind::Why),
    })
}

/// Goes to the step that is selected in the sequence diagram, or to the one that is being explained.
pub fn go_to_step(
    pane: &ExplanationPane,
    selected_step: Option<MomentId>,
    run: &LabRun,
    panes: &Panes,
) -> ActionResult {
    let current = run.session().history().cursor();
    let target = match panes.focus() {
        Pane::InFlight => selected_step,
        Pane::Explanation => Some(pane.explained.moment.unwrap_or(current)),
        _ => None,
    };

    let Some(target) = target else { return refuse("notice.no-message") };
    allow_if(target != current, LabCommand::Run(ScriptCommand::Goto(target)), "notice.here")
}
