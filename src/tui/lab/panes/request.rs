//! What a pane asks of the lab.

use super::{Pane, Panes};
use crate::model::UiText;
use crate::sim::history::MomentId;
use crate::sim::script::ScriptCommand;
use crate::tui::list::step_clamped;
use crate::tui::widgets::hit_map::HitMap;

/// A pane changes only its own state and, if it lists the pending events, the selection among them. For anything else
/// it returns requests, which the lab carries out in their order.
#[derive(Debug)]
#[must_use]
pub enum PaneRequest {
    /// Open a pane, and give it the focus.
    Focus(Pane),
    /// Scroll a pane to this offset.
    ScrollTo {
        pane: Pane,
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

impl PaneRequest {
    /// Scrolls a pane, as far as the last frame has shown to be possible.
    pub(crate) fn scroll(pane: Pane, by: isize, panes: &Panes, hit_map: &HitMap) -> PaneRequest {
        PaneRequest::ScrollTo {
            pane,
            offset: step_clamped(panes.scroll(pane), by, hit_map.max_scroll(pane) + 1),
        }
    }
}
