//! Opens files without a command line: checks traces, opens runs and lessons, and imports progress. Also
//! exports progress.
//!
//! A web page hands over the files that the user has picked, and their contents decide what they are. A *trace* or
//! *recording* is the log of somebody's own Raft implementation, which is checked and then shown in the lab.

use super::{State, address, lab_host, notify, own_lesson, store};
use crate::catalog::Setup;
use crate::checkers::judge::{input, verdict};
use crate::model::decoding::decode;
use crate::model::{Diagnostic, UiText};
use crate::session::Session;
use crate::storage::files;
use crate::teaching::progress::record::Progress;
use crate::teaching::progress::store::{FILE, read_for_import};
use crate::tui::home::navigation::show_home;
use crate::tui::lab::Notice;
use std::path::Path;
use std::sync::Arc;

/// How much of a file is searched for the tables of progress, in bytes.
const SEARCHED_BYTES: u64 = 65_536;

/// Opens the chosen files. Several are exports of progress, or the logs of several nodes.
pub fn open(state: &mut State, names: &[String]) {
    let Some(first) = names.first() else { return };
    if let Some(name) = names.iter().find(|name| files::kind(Path::new(name)).is_none()) {
        return notify(state, UiText::plain("browser.unreadable").with("file", name.clone()));
    }

    let exports: Vec<_> = names.iter().map(|name| read_for_import(name)).collect();
    if exports.iter().any(Result::is_ok) || names.iter().any(|name| looks_like_export(name)) {
        return import_progress(state, exports);
    }

    let is_recording = names.iter().all(input::is_trace);
    let result = if is_recording { judge(state, names) } else { open_lesson_or_run(state, first) };
    if let Err(error) = result {
        notify(state, error.message);
    } else if !is_recording && names.len() > 1 {
        notify(state, UiText::plain("browser.only-first").with("file", first.clone()));
    }
}

/// Whether a file is meant as progress, even if it is damaged or from a newer version. Unlike a lesson, it has no tasks.
fn looks_like_export(name: &str) -> bool {
    let text = decode(&files::read_prefix(Path::new(name), SEARCHED_BYTES).unwrap_or_default()).text;
    let has_line = |start: &str| text.lines().any(|line| line.starts_with(start));
    (Path::new(name).ends_with(FILE) || has_line("[lessons.") || has_line("[practice."))
        && !has_line("[[task")
}

/// Merges the exports that could be read, and says what is wrong with the first that could not. A merge closes the
/// current screen, because that may depend on the old progress.
fn import_progress(state: &mut State, exports: Vec<Result<(Progress, Option<UiText>), Diagnostic>>) {
    let mut warning = None;
    for export in exports {
        let problem = match export {
            Ok((progress, notice)) => {
                address::close_all_screens(state);
                let unsaved = store(state).import(progress);
                show_home(state);
                unsaved.or(notice)
            }
            Err(error) => Some(error.message),
        };
        warning = warning.or(problem);
    }
    notify(state, warning.unwrap_or_else(|| UiText::plain("browser.taken-in")));
}

/// Reads the progress again after another tab has replaced its file. The results in memory are merged into it if they
/// were not saved, or if the new file cannot be read.
pub fn reload_progress(state: &mut State, has_unsaved: bool) {
    let Some(earlier) = state.progress_store.take() else { return };
    let (mut reloaded, warning) = Progress::open(state.settings.folder());
    if has_unsaved || warning.is_some() || !earlier.is_saved() {
        reloaded.add_unsaved(earlier.progress().clone());
    }
    state.progress_store = Some(reloaded);
    state.notice = warning.or(state.notice.take());
}

/// Checks a recorded run, and shows the result above the run in the lab.
fn judge(state: &mut State, names: &[String]) -> Result<(), Diagnostic> {
    // Users who have implemented Raft want the detailed wording.
    if state.settings.detail_level().is_none() {
        state.language = state.language.with_detail(true);
    }

    let (recording, verdict_lines) = verdict::worst_run_with_report(names, state.catalog())?;
    let steps = recording.steps().len();
    let opens_at = recording.opening_step;

    // Play the whole recording, and then go to the step that the verdict is about.
    let mut session = Session::new(Setup::of_recording(Arc::new(recording))?)?;
    for _ in 0..steps {
        // If a step fails, the lab opens at the last one that worked.
        let _ = session.read("step", &mut |_| {});
    }
    if let Some((step, _)) = opens_at {
        let _ = session.read(&format!("goto {step}"), &mut |_| {});
    }

    address::close_all_screens(state);
    let text = verdict_lines.join("\n");
    lab_host::open_session(state, session, Some(Notice::PrintedView(text)));
    Ok(())
}

/// Opens a TOML file as a lesson, and any other file as the script of a run.
fn open_lesson_or_run(state: &mut State, name: &str) -> Result<(), Diagnostic> {
    let bytes = files::read(name)?;
    if name.ends_with(".toml") {
        let lesson = own_lesson::read(state, &bytes)?;
        return address::open_own(state, lesson, "");
    }

    let script = decode(&bytes).into_valid_text().map_err(|invalid| invalid.error_in(name))?;
    address::open_script(state, &script)
        .map_err(|_| Diagnostic::from_key("browser.unknown").with("file", String::from(name)))
}

/// Writes the learner's progress to a file, so that it can be imported elsewhere.
pub fn export_progress(state: &mut State) {
    let progress = store(state).progress();
    if !progress.has_results() {
        state.notice = Some(UiText::plain("browser.nothing"));
        return;
    }

    let written = files::replace(Path::new(FILE), &progress.to_toml());
    state.notice = Some(match written {
        Ok(()) => UiText::plain("browser.taken"),
        Err(error) => error.message,
    });
}
