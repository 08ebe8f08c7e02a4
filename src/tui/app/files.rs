//! Opens files without a command line: checks traces, opens runs and lessons, and imports progress. Also
//! exports progress.
//!
//! A web page hands over the files that the user has picked, and their contents decide what they are. A *trace* or
//! *recording* is the log of somebody's own Raft implementation, which is checked and then shown in the lab.

use super::{State, address, own_lesson, store};
use crate::catalog::Setup;
use crate::judge::{input, verdict};
use crate::model::decoding::decode;
use crate::model::{Diagnostic, UiText};
use crate::progress::record::Progress;
use crate::progress::store::{FILE, read_progress_file};
use crate::session::Session;
use crate::storage::files::{self, AtomicFile};
use crate::tui::home::navigation::show_home;
use crate::tui::lab::{self, Notice};
use std::path::Path;
use std::sync::Arc;

/// Opens the chosen files. Several are the logs of several nodes.
pub fn open(state: &mut State, names: &[String]) {
    let Some(first) = names.first() else { return };
    if names.len() == 1
        && let Ok(progress) = read_progress_file(first)
    {
        return import_progress(state, progress);
    }

    let is_recording = names.iter().all(|name| input::is_record(name));
    let result = if is_recording { judge(state, names) } else { open_lesson_or_run(state, first) };
    if let Err(error) = result {
        state.notice = Some(error.what);
    }
}

/// Merges progress. The current screen is closed, because it may depend on the old one.
fn import_progress(state: &mut State, progress: Progress) {
    address::close(state);
    let warning = store(state).take_in(progress);
    show_home(state);
    state.notice = Some(warning.unwrap_or_else(|| UiText::plain("browser.taken-in")));
}

/// Checks a recorded run, and shows the result above the run in the lab.
fn judge(state: &mut State, names: &[String]) -> Result<(), Diagnostic> {
    // Users who have implemented Raft want the detailed wording.
    if state.settings.detail_level().is_none() {
        state.language = state.language.with_detail(true);
    }

    let (recording, verdict_lines) = verdict::told(names, state.catalog())?;
    let steps = recording.steps().len();
    let opens_at = recording.opens;

    // Play the whole recording, and then go to the step that the verdict is about.
    let mut session = Session::new(Setup::of_recording(Arc::new(recording))?)?;
    for _ in 0..steps {
        // If a step fails, the lab opens at the last one that worked.
        let _ = session.read("step", &mut |_| {});
    }
    if let Some((step, _)) = opens_at {
        let _ = session.read(&format!("goto {step}"), &mut |_| {});
    }

    address::close(state);
    let text = verdict_lines.join("\n");
    lab::update::open_session(state, session, Some(Notice::Text(text)));
    Ok(())
}

/// Opens a TOML file as a lesson, and any other file as the script of a run.
fn open_lesson_or_run(state: &mut State, name: &str) -> Result<(), Diagnostic> {
    let bytes = files::read(name)?;
    if name.ends_with(".toml") {
        let lesson = own_lesson::read(state, &bytes)?;
        return address::open_own(state, lesson, "");
    }

    let script = decode(&bytes).valid().map_err(|invalid| invalid.error_in(name))?;
    address::open_script(state, &script)
        .map_err(|_| Diagnostic::plain("browser.unknown").with("file", String::from(name)))
}

/// Writes the learner's progress to a file, so that it can be imported elsewhere.
pub fn export_progress(state: &mut State) {
    let progress = store(state).progress();
    if progress.lessons.is_empty() && progress.practice().rules.is_empty() {
        state.notice = Some(UiText::plain("browser.nothing"));
        return;
    }

    let text = progress.text();
    let overwrite = true;
    let written = AtomicFile::open(Path::new(FILE)).and_then(|file| file.write(&text, overwrite));
    state.notice = Some(match written {
        Ok(()) => UiText::plain("browser.taken"),
        Err(error) => error.what,
    });
}
