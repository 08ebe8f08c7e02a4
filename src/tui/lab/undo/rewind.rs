//! Takes back the rewinding of a mission. That replaces the lab, so no [`Checkpoint`](super::Checkpoint) leads back.

use crate::model::UiText;
use crate::teaching::lesson::Runner;
use crate::teaching::lesson::runner::Bookmark;
use crate::tui::app::State;
use crate::tui::lab::update::{hand_back_run, open_from_lesson};
use crate::tui::lab::{Lab, Notice};
use crate::tui::lesson::update::save_progress;

impl Lab {
    fn is_at_start_of_mission(&self) -> bool {
        self.mode.mission().is_some_and(|mission| mission.is_at_start)
    }

    /// Whether every key since the last rewind has been undone.
    pub(crate) fn has_rewind_to_undo(&self) -> bool {
        !self.undo_stack.rewinds.is_empty() && !self.has_key_to_undo() && self.is_at_start_of_mission()
    }

    /// The rewinds so far, and the one that is about to replace this lab.
    pub(crate) fn take_rewinds(&mut self, runner: &Runner) -> Vec<Bookmark> {
        let mut rewinds = std::mem::take(&mut self.undo_stack.rewinds);
        if !self.is_at_start_of_mission() {
            rewinds.push(runner.bookmark(Some(&self.session)));
        }
        rewinds
    }

    pub(crate) fn set_rewinds(&mut self, rewinds: Vec<Bookmark>) {
        self.undo_stack.rewinds = rewinds;
    }
}

/// Replaces the lab with one at the step from which the mission was last rewound.
pub(crate) fn undo(state: &mut State) {
    let Some(lab) = state.screens.lab_mut() else { return };
    let mut rewinds = std::mem::take(&mut lab.undo_stack.rewinds);
    let Some(bookmark) = rewinds.pop() else { return };

    let lab = state.screens.close_lab();
    hand_back_run(state, lab);
    if let Some(screen) = state.screens.lesson_mut() {
        screen.runner.return_to_step(&bookmark);
    }
    save_progress(state);
    open_from_lesson(state);

    if let Some(lab) = state.screens.lab_mut() {
        lab.set_rewinds(rewinds);
        let undone = UiText::plain("notice.undone").with("step", lab.facts.step);
        lab.notice.get_or_insert(Notice::Info(undone));
    }
}
