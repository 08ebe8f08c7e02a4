//! What a tab of the web page notes about its screen, so that a reload, Back or Forward returns to it.
//!
//! The URL lags behind and holds only what may be shared, and the stored files have what any tab wrote last. So the note
//! alone says what opens.

use super::screens::Screen;
use super::{State, address, lab_host, notify, own_lesson, store};
use crate::model::Diagnostic;
use crate::storage::journal::{Journal, JournalContents};
use crate::teaching::lesson::runner::Bookmark;
use crate::teaching::progress::record::Progress;
use crate::tui::home::navigation::show_home;
use crate::tui::lab::Lab;
use crate::tui::lab::demo::saved::SavedPurpose;
use crate::tui::lab::mode::Mode;
use crate::tui::lab::run::captions::Captions;
use crate::tui::lab::run::link::TakenBack;
use crate::tui::lesson::{self, LessonScreen};
use crate::tui::practice::{self, Practice};
use serde::{Deserialize, Serialize};

/// The screen of a tab.
#[derive(Debug, Serialize, Deserialize)]
pub struct SavedTabState {
    /// Opens whatever `work` does not.
    address: String,
    work: Option<OpenWork>,
    /// The demo or the comparison that the last page of the lesson has opened.
    lab_after_lesson: Option<OpenLab>,
    /// The progress, if the browser could not store it. A place must not survive without its results.
    unsaved: Option<Progress>,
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
    /// How many of the cases after the lesson are answered, if they are open.
    answered_cases: Option<usize>,
}

/// A lab with all its runs.
#[derive(Debug, Serialize, Deserialize)]
struct OpenLab {
    journal: JournalContents,
    /// As [`Captions::to_comments`] writes them.
    captions: String,
    /// The name of the run to resume.
    own_run: Option<String>,
    #[serde(default)]
    is_opened_for_bug_demos: bool,
    #[serde(default)]
    purpose: SavedPurpose,
    #[serde(default)]
    taken_back: TakenBack,
}

impl SavedTabState {
    /// The note for the current screen. `is_stored` says whether the browser has stored the progress.
    pub fn of(state: &State, is_stored: bool) -> SavedTabState {
        let lesson_before_cases = state.paused_lesson.as_deref().filter(|_| answered_cases(state).is_some());
        let work = if let Some(screen) = state.screens.lesson().or(lesson_before_cases) {
            Some(OpenWork::Lesson(OpenLesson::of(state, screen)))
        } else if let Some(practice) = state.screens.practice() {
            (is_stored && has_unfinished_round(practice)).then_some(OpenWork::Round)
        } else if state.screens.tradeoffs().is_some() {
            None
        } else {
            state.screens.lab().and_then(OpenLab::of).map(OpenWork::Lab)
        };

        let lab_after_lesson = state.screens.lab().filter(|lab| matches!(lab.run.mode(), Mode::AfterLesson));
        let lab_after_lesson = lab_after_lesson.and_then(OpenLab::of);
        let unsaved =
            state.progress_store.as_ref().filter(|_| !is_stored).map(|store| store.progress().clone());
        SavedTabState { address: address::current_address(state), work, lab_after_lesson, unsaved }
    }

    /// Opens the screen again.
    pub fn restore(self, state: &mut State) {
        // The lab that was left last needs no replay, and can still undo its keys.
        let is_noted = |lab: &Lab| matches!(&self.work, Some(OpenWork::Lab(noted)) if noted.is_of(lab));
        let left_lab = state.previous_lab.take_if(|lab| is_noted(lab));
        address::close_all_screens(state);
        if let Some(unsaved) = self.unsaved {
            store(state).add_unsaved(unsaved);
            show_home(state);
        }
        if let Some(lab) = left_lab {
            return state.screens.open(Screen::Lab(lab));
        }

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

        if self.lab_after_lesson.is_some_and(|lab| lab.restore(state))
            && let Some(lab) = state.screens.lab_mut()
        {
            lab.run.set_mode(Mode::AfterLesson);
        }
    }
}

/// Whether a round has answers, and further questions.
fn has_unfinished_round(practice: &Practice) -> bool {
    let has_answer =
        practice.round().is_some_and(|round| round.asked().iter().any(|case| case.was_correct.is_some()));
    has_answer && !practice.is_placement_test() && !practice.is_over()
}

/// `None` unless the cases after a lesson are open.
fn answered_cases(state: &State) -> Option<usize> {
    let round = state.screens.practice().filter(|practice| practice.lesson_cases().is_some())?.round()?;
    Some(round.question_number() - usize::from(round.unanswered_rule_and_trap().is_some()))
}

impl OpenLesson {
    fn of(state: &State, screen: &LessonScreen) -> OpenLesson {
        let lesson = screen.runner.lesson();
        let lab_of_turn = state.screens.lab().filter(|lab| lab.run.mode().task().is_some());
        OpenLesson {
            id: screen.id().into(),
            own_text: own_lesson::is_open(state).then(|| lesson.file.text().into()),
            lone_task: screen.standalone_task.map(|task| lesson.tasks[task].id.get_ref().clone()),
            is_on_track: screen.is_on_exam_track,
            bookmark: screen.runner.bookmark(lab_of_turn.map(|lab| lab.run.session())),
            is_in_lab: lab_of_turn.is_some(),
            answered_cases: answered_cases(state),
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
        if let Some(cases) = state.screens.lesson().and_then(LessonScreen::offered_cases)
            && let Some(answered) = self.answered_cases.filter(|answered| *answered < cases.traps.len())
        {
            practice::update::open_lesson_cases(state, cases, answered);
        }
        Ok(())
    }
}

impl OpenLab {
    /// `None` if the lab has no journal.
    fn of(lab: &Lab) -> Option<OpenLab> {
        Some(OpenLab {
            journal: lab.run.journal.contents()?,
            captions: lab.run.phases().captions.as_ref().map_or_default(|captions| captions.to_comments()),
            own_run: lab.run.own_run(),
            is_opened_for_bug_demos: lab.is_opened_for_bug_demos(),
            purpose: SavedPurpose::of(lab),
            taken_back: lab.run.taken_back().clone(),
        })
    }

    fn is_of(&self, lab: &Lab) -> bool {
        lab.run.journal.contents().is_some_and(|contents| contents.script == self.journal.script)
    }

    /// Returns false if a run cannot be replayed, as that of a trace cannot without its file.
    fn restore(self, state: &mut State) -> bool {
        let script = format!("{}{}", self.journal.script, self.captions);
        let Ok((session, None, captions)) = Captions::of_script(&script) else { return false };

        let journal = Journal::continuing(&state.settings, self.journal);
        lab_host::open_with_journal(state, session, journal, None);
        let Some(lab) = state.screens.lab_mut() else { return false };
        lab.run.set_brought_run(self.own_run);
        lab.run.restore_taken_back(self.taken_back);
        if self.is_opened_for_bug_demos {
            lab.bug_menu_protocols = lab_host::bug_menu_protocols();
        }
        lab.keep_way_to_own_run();
        lab.run.set_captions(captions);
        self.purpose.restore(lab);
        true
    }
}
