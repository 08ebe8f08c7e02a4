//! The one way to change the lab's session and all that is derived from it: [`LabRun::change`]. Only slides let the
//! session [run ahead](LabRun::session_ahead_of_picture).
//!
//! Each method of the [`RunEditor`] notes what it has made [outdated](super::editor::Outdated), and that is computed
//! again when the change ends. So many steps cost one pass, and no caller has to know what follows from them.

use super::LabRun;
use super::editor::RunEditor;
use super::phases::PlayedPhase;
use crate::session::{CommandError, Session};

/// What a change has done to the run, for the panes to [follow](crate::tui::lab::Lab::follow).
#[derive(Debug, Default)]
#[must_use]
pub(crate) struct RunChange {
    /// `None` if the facts are as they were.
    pub step: Option<StepChange>,
    pub has_new_trails: bool,
    /// Why a comparison could not go on.
    pub comparison_error: Option<CommandError>,
}

/// How the step for which the facts were computed differs from the one before.
#[derive(Clone, Copy, Debug)]
pub(crate) struct StepChange {
    pub is_other_run: bool,
    pub is_other_step: bool,
    /// The index of the branch whose recorded steps a new branch has left behind.
    pub abandoned_branch: Option<usize>,
}

impl LabRun {
    /// Makes a change, and brings everything that is derived from the session up to date.
    pub(crate) fn change<T>(&mut self, edit: impl FnOnce(&mut RunEditor<'_>) -> T) -> (T, RunChange) {
        let mut editor = RunEditor::new(self);
        let result = edit(&mut editor);
        let outdated = editor.outdated;

        let mut change = RunChange::default();
        if let Some(reached_by) = outdated.step {
            change.step = Some(self.catch_up(reached_by));
            self.taken_back.follow(&self.session);
        } else if outdated.overview {
            self.update_overview();
        }

        if outdated.trails || change.step.is_some() {
            self.update_trail();
            change.comparison_error = self.update_compared_run().err();
            change.has_new_trails = true;
        }

        if let Some(phase) = outdated.phase {
            let narration = self.cache.narration.clone();
            self.phases.played.insert(self.cache.moment, PlayedPhase { narration, ..phase });
        }
        (result, change)
    }

    /// Lets the session run ahead of the picture, as the slides of a script do until they know where a phase ends. The
    /// next change of the step catches up. The journal does not record these steps.
    pub fn session_ahead_of_picture(&mut self) -> &mut Session {
        &mut self.session
    }
}
