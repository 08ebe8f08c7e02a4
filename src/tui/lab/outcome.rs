//! What the lab asks of the app, because it concerns an overlay, another screen, the settings or the terminal.

use super::overlay::Overlay;
use crate::tui::action::{FormChoice, LabCommand, LinkChoice, UiCommand};

/// What is left to do when the lab has performed a command.
#[derive(Debug)]
#[must_use]
pub(crate) enum LabOutcome {
    Done,
    /// It has run a script command, which may have come from the editor for the groups of a partition.
    RanCommand,
    OpenOverlay(Box<Overlay>),
    /// Open this overlay, and then perform the command.
    PerformInOverlay(Box<Overlay>, LabCommand),
    CloseOverlay,
    ChooseInLinkMatrix(LinkChoice),
    ChooseInForm(FormChoice),
    /// Pass this on to the terminal or the web page, which does the copying.
    SendClipboardPayload(String),
    /// Store whether the timeline and the map are shown.
    SaveViewSettings,
    /// Return to the screen below the lab.
    Leave,
    /// Return to the page of the exercise, and perform this command there.
    PerformOnLessonPage(UiCommand),
    /// Show a hint for the mission's goal, which counts in the learner's progress.
    ShowGoalHint,
    /// Replace the lab with one at the start of its mission.
    RewindMission,
    /// Replace the lab with one at the step from which its mission was last rewound.
    UndoRewind,
    /// Replace the lab with one of this protocol, in which the user chooses a rule to break.
    OpenBugMenuOf(&'static str),
}

impl LabOutcome {
    pub(crate) fn open(overlay: Overlay) -> LabOutcome {
        LabOutcome::OpenOverlay(Box::new(overlay))
    }
}

/// What `esc` closes.
#[derive(Clone, Copy, Debug)]
pub(crate) enum ClosedByEsc {
    /// The timeline, which the settings remember.
    Timeline,
    /// Any other part of the lab, or a notice.
    Other,
    /// The lab itself, which is up to the app.
    Lab,
}
