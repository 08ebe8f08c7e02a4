//! What a tab of the web page notes about its screen, so that a reload returns to it.
//!
//! The URL lags behind and holds only what may be shared, and the stored files have what any tab wrote last. So the note
//! alone says what opens.

use super::{State, address, lab_host, notify, own_lesson};
use crate::model::Diagnostic;
use crate::storage::journal::{Journal, JournalContents};
use crate::teaching::lesson::runner::Bookmark;
use crate::tui::lab::Lab;
use crate::tui::lab::run::captions::Captions;
use crate::tui::lesson::{self, LessonScreen};
use crate::tui::practice::Practice;
use serde::{Deserialize, Serialize};

/// The screen of a tab.
#[derive(Debug, Serialize, Deserialize)]
pub struct SavedTabState {
    /// Opens whatever `work` does not.
    address: String,
    work: Option<OpenWork>,
}

/// What an [address] cannot tell.
#[derive(Debug, Serialize, Deserialize)]
enum OpenWork {
    Lesson(OpenLesson),
    Lab(OpenLab),
    /// An unfinished practice round, whose answers are in the stored progress.
    Round,
}

#[derive(Debug, Serialize, Deserialize)]
struct OpenLesson {
    id: String,
    /// The text of a lesson that is not built in.
    own_text: Option<String>,
    /// The id of the task, if it was opened without the rest of its lesson.
    lone_task: Option<String>,
    is_on_track: bool,
    bookmark: Bookmark,
    /// Whether the learner takes their turn in the lab.
    is_in_lab: bool,
}

/// A lab with all its runs.
#[derive(Debug, Serialize, Deserialize)]
struct OpenLab {
    journal: JournalContents,
    /// As [`Captions::to_comments`] writes them.
    captions: String,
    is_worth_resuming: bool,
}

impl SavedTabState {
    /// The note for the current screen. `is_stored` says whether the browser has stored the progress.
    pub fn of(state: &State, is_stored: bool) -> SavedTabState {
        let work = if let Some(screen) = state.screens.lesson() {
            Some(OpenWork::Lesson(OpenLesson::of(state, screen)))
        } else if let Some(practice) = state.screens.practice() {
            (is_stored && has_unfinished_round(practice)).then_some(OpenWork::Round)
        } else {
            state.screens.lab().and_then(OpenLab::of).map(OpenWork::Lab)
        };
        SavedTabState { address: address::current_address(state), work }
    }

    /// Opens the screen again.
    pub fn restore(self, state: &mut State) {
        address::close_all_screens(state);
        match self.work {
            Some(OpenWork::Lesson(lesson)) => {
                if let Err(error) = lesson.restore(state) {
                    state.notice = Some(error.message);
                }
            }
            Some(OpenWork::Lab(lab)) => {
                let is_restored = lab.restore(state);
                if !is_restored {
                    address::open(state, &self.address);
                }
            }
            Some(OpenWork::Round) => {
                address::open(state, &self.address);
                notify(state, "browser.round-ended".into());
            }
            None => address::open(state, &self.address),
        }
    }
}

/// Whether a round has answers, and further questions.
fn has_unfinished_round(practice: &Practice) -> bool {
    let has_answer =
        practice.round().is_some_and(|round| round.asked().iter().any(|case| case.was_correct.is_some()));
    has_answer && !practice.is_placement_test && !practice.is_over()
}

impl OpenLesson {
    fn of(state: &State, screen: &LessonScreen) -> OpenLesson {
        let lesson = screen.runner.lesson();
        let lab_of_turn = state.screens.lab().filter(|lab| lab.run.mode.task().is_some());
        OpenLesson {
            id: screen.id().into(),
            own_text: own_lesson::is_open(state).then(|| lesson.file.text().into()),
            lone_task: screen.standalone_task.map(|task| lesson.tasks[task].id.get_ref().clone()),
            is_on_track: screen.is_on_exam_track,
            bookmark: screen.runner.bookmark(lab_of_turn.map(|lab| lab.run.session())),
            is_in_lab: lab_of_turn.is_some(),
        }
    }

    fn restore(self, state: &mut State) -> Result<(), Diagnostic> {
        let place = self.lone_task.map_or_default(|task| task + address::ALONE);
        match self.own_text {
            Some(text) => {
                let lesson = own_lesson::read(state, text.as_bytes())?;
                address::open_own(state, lesson, &place)?;
            }
            None => address::open_lesson(state, &format!("{}/{place}", self.id))?,
        }
        if self.is_on_track {
            lesson::update::continue_on_exam_track(state);
        }

        let Some(screen) = state.screens.lesson_mut() else { return Ok(()) };
        screen.runner.return_to(&self.bookmark);
        // The learner has already seen the page's animation.
        let reduced_motion = true;
        lesson::update::enter_page(screen, reduced_motion);
        lesson::update::save_progress(state);

        if self.is_in_lab {
            lab_host::open_from_lesson(state);
        }
        Ok(())
    }
}

impl OpenLab {
    /// `None` if the lab has no journal.
    fn of(lab: &Lab) -> Option<OpenLab> {
        Some(OpenLab {
            journal: lab.run.journal.contents()?,
            captions: lab.run.phases.captions.as_ref().map_or_default(|captions| captions.to_comments()),
            is_worth_resuming: lab.run.is_worth_resuming(),
        })
    }

    /// Returns false if a run cannot be replayed, as that of a trace cannot without its file.
    fn restore(self, state: &mut State) -> bool {
        let script = format!("{}{}", self.journal.script, self.captions);
        let Ok((session, None, captions)) = Captions::of_script(&script) else { return false };

        let journal = Journal::continuing(&state.settings, self.journal);
        lab_host::open_with_journal(state, session, journal, None);
        if let Some(lab) = state.screens.lab_mut() {
            lab.run.is_default_run = !self.is_worth_resuming;
            lab.show_captions(captions);
        }
        true
    }
}
