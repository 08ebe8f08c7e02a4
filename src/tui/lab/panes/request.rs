//! What a pane asks of the lab.

use super::Pane;
use crate::model::UiText;
use crate::sim::history::MomentId;
use crate::sim::script::ScriptCommand;

/// A pane changes only its own state and, if it lists the pending events, the selection among them. For anything else
/// it returns requests, which the lab carries out in their order.
#[derive(Debug)]
#[must_use]
pub enum PaneRequest {
    /// Open a pane, and give it the focus.
    Focus(Pane),
    /// Let the table end this many entries before the newest.
    ScrollLogsTo {
        offset: usize,
    },
    /// Show this notice.
    Notify(UiText),
    /// Say why something is impossible.
    Refuse(UiText),
    Run(ScriptCommand),
    /// Record commands in a new branch from this step, so that the user can step through them.
    PlayInBranch {
        start: MomentId,
        commands: Vec<ScriptCommand>,
    },
    /// The same in a new run, which the commands of `setup` begin and bring to the current state.
    PlayInNewRun {
        setup: Vec<ScriptCommand>,
        commands: Vec<ScriptCommand>,
    },
}
