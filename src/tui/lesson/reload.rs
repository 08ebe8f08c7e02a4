//! Reloads a lesson when its file is saved, at the same task.
//!
//! An invalid file is not shown: the last valid lesson stays, and the footer has the mistake.

use super::{WatchedFile, update};
use crate::i18n::Language;
use crate::model::{Diagnostic, UiText};
use crate::storage::files::{self, stamp};
use crate::teaching::lesson::file::LessonProblem;
use crate::teaching::lesson::{Lesson, Runner};
use crate::tui::app::{State, own_lesson};
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// The line at which a mistake is reported if it concerns the whole file.
const FIRST_LINE: usize = 1;

/// Makes the open lesson follow the changes of its file.
pub fn watch(state: &mut State, file: PathBuf) {
    if let Some(screen) = state.screens.lesson_mut() {
        screen.watched_file = Some(WatchedFile { stamp: stamp(&file), file });
    }
}

/// Reloads the lesson if the file was saved. Returns true if there is something new to draw.
pub fn poll(state: &mut State) -> bool {
    let Some(screen) = state.screens.lesson_mut() else { return false };
    let Some(watched) = &mut screen.watched_file else { return false };

    // The file has no stamp while it does not exist, as when an editor replaces it.
    let current_stamp = stamp(&watched.file);
    if current_stamp.is_none() || current_stamp == watched.stamp {
        return false;
    }
    watched.stamp = current_stamp;

    let watched = watched.clone();
    let notice = match read(&watched.file) {
        Ok(runner) => show(state, runner, watched),
        Err(fault) => own_lesson::describe_problem(state, &fault).message,
    };
    state.notice = Some(notice);
    true
}

/// Reads a lesson and prepares it for running, or returns its first mistake.
fn read(file: &Path) -> Result<Runner, LessonProblem> {
    let bytes =
        files::read(&file.to_string_lossy()).map_err(|error| LessonProblem::new(FIRST_LINE, error))?;
    let lesson = Lesson::parse(&bytes).map_err(|faults| match faults.into_iter().next() {
        Some(fault) => fault,
        None => LessonProblem::new(FIRST_LINE, Diagnostic::from_key("lesson.empty")),
    })?;
    Runner::new(Arc::new(lesson), Language::default())
}

/// Shows the lesson at the learner's current task, and returns a message.
fn show(state: &mut State, mut runner: Runner, watched: WatchedFile) -> UiText {
    let name = watched.file.file_name().unwrap_or_default().to_string_lossy().into_owned();
    if let Some(old) = state.screens.lesson() {
        runner.language = old.runner.language;
        let task = runner.lesson().task_index(old.runner.task().id.get_ref());
        // A task that was removed or renamed is found by its position.
        runner.go_to(task.unwrap_or(old.runner.position().task));
    }

    let mut fresh = update::new_screen(runner);
    update::enter_page(&mut fresh, state.reduced_motion);
    fresh.watched_file = Some(watched);

    // A lab that is open over the lesson stays open.
    if let Some(screen) = state.screens.lesson_mut() {
        *screen = fresh;
    }
    UiText::plain("learn.shown-anew").with("file", name)
}
