//! The commands that mean something else in an exercise or a mission than in free play.

use super::Mode;
use crate::i18n::Language;
use crate::teaching::lesson::Runner;
use crate::tui::action::{LabCommand, UiCommand};
use crate::tui::lab::outcome::LabOutcome;
use crate::tui::lab::{Lab, Notice, mission};

impl Lab {
    /// Performs a command that has a meaning of its own in the lab's [`Mode`]. Returns `None` for any other.
    pub(in crate::tui::lab) fn perform_for_task(
        &mut self,
        command: &LabCommand,
        last_notice: &mut Option<Notice>,
        runner: &mut Runner,
        language: Language,
    ) -> Option<LabOutcome> {
        match (self.run.mode(), command) {
            (Mode::Exercise(_), LabCommand::ContinueLesson) => {
                return Some(LabOutcome::PerformOnLessonPage(UiCommand::Continue));
            }
            (Mode::Exercise(_), LabCommand::GoalHint) => {
                return Some(LabOutcome::PerformOnLessonPage(UiCommand::Hint));
            }
            (Mode::Exercise(_), LabCommand::RewindMission) => {
                return Some(LabOutcome::PerformOnLessonPage(UiCommand::RestartExercise));
            }
            (Mode::Exercise(_), LabCommand::NextPhase) => self.deliver_phase(),

            (Mode::Mission(..), LabCommand::GoalHint) => return Some(LabOutcome::ShowGoalHint),
            (Mode::Mission(..), LabCommand::RewindMission) => return Some(LabOutcome::RewindMission),
            (Mode::Mission(..), LabCommand::Undo) if self.run.can_undo_rewind() => {
                return Some(LabOutcome::UndoRewind);
            }
            (Mode::Mission(..), LabCommand::Undo) => mission::update::undo(self, runner),
            (Mode::Mission(..), LabCommand::NextPhase) => {
                mission::update::play_phase(self, &self.catalog(language))
            }
            (Mode::Mission(..), LabCommand::AcceptHintedMove) => {
                mission::hints::accept_offered_move(self, runner, last_notice.take())
            }
            _ => return None,
        }
        Some(LabOutcome::Done)
    }
}
