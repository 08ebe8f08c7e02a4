//! Where a mission was rewound from. Rewinding replaces the lab, so no [`UndoPoint`](super::undo::UndoPoint)
//! leads back.

use super::LabRun;
use crate::teaching::lesson::Runner;
use crate::teaching::lesson::runner::Bookmark;

impl LabRun {
    fn is_at_start_of_mission(&self) -> bool {
        self.mode.mission().is_some_and(|mission| mission.is_at_start)
    }

    /// Whether every key since the last rewind has been undone.
    pub(crate) fn can_undo_rewind(&self) -> bool {
        !self.undo_stack.rewinds.is_empty() && !self.has_key_to_undo() && self.is_at_start_of_mission()
    }

    /// Notes the step that a rewind is about to leave.
    pub(crate) fn record_rewind(&mut self, runner: &Runner) {
        if !self.is_at_start_of_mission() {
            self.undo_stack.rewinds.push(runner.bookmark(Some(&self.session)));
        }
    }

    /// Takes the rewinds, for the lab that replaces this one.
    pub(crate) fn take_rewinds(&mut self) -> Vec<Bookmark> {
        std::mem::take(&mut self.undo_stack.rewinds)
    }

    pub(crate) fn set_rewinds(&mut self, rewinds: Vec<Bookmark>) {
        self.undo_stack.rewinds = rewinds;
    }
}
