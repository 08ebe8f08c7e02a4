//! A lesson that is not built in, and reaches a web page as a file or in a link.
//!
//! The last one is stored, so that the home screen can offer it.

use super::State;
use crate::model::Diagnostic;
use crate::storage::files;
use crate::teaching::lesson::file::LessonProblem;
use crate::teaching::lesson::{Lesson, lesson};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// The name of the stored lesson in the state folder.
const FILE: &str = "last-lesson.json";

#[derive(Serialize, Deserialize)]
struct StoredLesson {
    /// The home screen shows it without reading the lesson.
    title: String,
    text: String,
}

/// The text to put into a link to the last lesson that was opened here.
pub fn text_for_link(state: &State) -> Result<&str, Diagnostic> {
    let lesson = state.linked_or_dropped_lesson.as_ref().ok_or_else(not_stored)?;
    check_id(lesson)?;
    Ok(lesson.file.text())
}

/// A record of progress follows its lesson by the id, so a link must not bring the id of a built-in lesson.
pub(super) fn check_id(own: &Lesson) -> Result<(), Diagnostic> {
    let id = own.id.get_ref();
    if lesson(id).is_ok() {
        return Err(Diagnostic::from_key("browser.id-taken").with("name", id.clone()));
    }
    Ok(())
}

pub(crate) fn read_stored(state: &State) -> Result<Lesson, Diagnostic> {
    read(state, stored(state).ok_or_else(not_stored)?.text.as_bytes())
}

pub(crate) fn stored_title(state: &State) -> Option<String> {
    Some(stored(state)?.title)
}

fn stored(state: &State) -> Option<StoredLesson> {
    let bytes = files::read_state_file(&state.settings.folder()?.join(FILE)).ok()?;
    serde_json::from_slice(&bytes).ok()
}

fn not_stored() -> Diagnostic {
    Diagnostic::from_key("browser.no-lesson")
}

/// Whether the open lesson came from a link or a file.
pub fn is_open(state: &State) -> bool {
    let (Some(own), Some(screen)) = (&state.linked_or_dropped_lesson, state.screens.lesson()) else {
        return false;
    };
    Arc::ptr_eq(&own.file, &screen.runner.lesson().file)
}

/// Reads a lesson, or reports its first mistake.
pub(super) fn read(state: &State, bytes: &[u8]) -> Result<Lesson, Diagnostic> {
    Lesson::parse(bytes).map_err(|problems| match problems.first() {
        Some(problem) => describe_problem(state, problem),
        None => Diagnostic::from_key("lesson.empty"),
    })
}

/// Stores the lesson that has just been opened.
pub(crate) fn store(state: &mut State, lesson: Arc<Lesson>) -> Result<(), Diagnostic> {
    let Some(screen) = state.screens.lesson() else { return Ok(()) };
    let stored = StoredLesson { title: screen.runner.title(), text: lesson.file.text().into() };
    state.linked_or_dropped_lesson = Some(lesson);
    match state.settings.folder() {
        Some(folder) => files::replace(&folder.join(FILE), &serde_json::json!(stored).to_string()),
        None => Ok(()),
    }
}

/// A mistake in a lesson, with its line number.
pub(crate) fn describe_problem(state: &State, fault: &LessonProblem) -> Diagnostic {
    let problem = state.catalog().format(&fault.diagnostic.message);
    Diagnostic::from_key("keys.fault").with("line", fault.line).with("what", problem)
}
