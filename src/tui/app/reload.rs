//! What a reload of the web page needs besides the [address](super::address), and which must not be a part of a link.

use super::State;
use crate::teaching::lesson::runner::TurnPosition;
use crate::tui::{lab, lesson};
use serde::{Deserialize, Serialize};

/// What a tab notes about its screen when it closes.
#[derive(Debug, Serialize, Deserialize)]
pub struct ReloadNote(OpenWork);

#[derive(Debug, Serialize, Deserialize)]
enum OpenWork {
    /// The moves in a mission or an exercise.
    Turn(TurnPosition),
    /// An unfinished practice round, whose answers are in the stored progress.
    Round,
}

impl ReloadNote {
    /// The note for the current screen, if it needs one. `is_stored` says whether the browser has stored the progress.
    pub fn of(state: &State, is_stored: bool) -> Option<ReloadNote> {
        let work = if let Some(screen) = state.screens.lesson() {
            OpenWork::Turn(screen.runner.turn_position(state.screens.lab().map(|lab| &lab.session))?)
        } else {
            let practice =
                state.screens.practice().filter(|practice| !practice.is_test && !practice.is_over())?;
            let has_answer = practice.round()?.asked().iter().any(|case| case.right.is_some());
            (has_answer && is_stored).then_some(OpenWork::Round)?
        };
        Some(ReloadNote(work))
    }

    /// Completes the screen that the address has just opened.
    pub fn restore(self, state: &mut State) {
        match self.0 {
            OpenWork::Round => {
                state.notice.get_or_insert_with(|| "browser.round-ended".into());
            }
            OpenWork::Turn(position) => return_to(state, &position),
        }
    }
}

fn return_to(state: &mut State, position: &TurnPosition) {
    if !state.screens.lesson().is_some_and(|screen| screen.runner.is_in_turn_of(position)) {
        return;
    }
    let lab = state.screens.close_lab();
    let had_lab = lab.is_some();
    lab::update::hand_back_run(state, lab);

    let Some(screen) = state.screens.lesson_mut() else { return };
    screen.runner.return_to_position(position);
    screen.playback = None;
    lesson::update::refresh(screen);
    lesson::update::save_progress(state);

    if had_lab {
        lab::update::open_from_lesson(state);
    }
}
