//! Opens files without a command line: checks traces, opens runs and lessons, and imports progress. Also
//! exports progress.

use super::{address, lab, lesson, show_home, store};
use crate::catalog::Setup;
use crate::judge::{input, verdict};
use crate::lesson::Lesson;
use crate::model::text::normalize_text;
use crate::model::{Diagnostic, UiText};
use crate::progress::record::Progress;
use crate::progress::store::{FILE, read_progress_file};
use crate::session::Session;
use crate::storage::files::{self, AtomicFile};
use crate::tui::state::State;
use crate::tui::state::lab::Notice;
use std::path::Path;
use std::sync::Arc;

/// Opens the chosen files. Several are the logs of several nodes.
pub fn open(state: &mut State, names: &[String]) {
    let done = if let [name] = names { read_progress_file(name).ok() } else { None };
    let opened = match (names, done) {
        ([], _) => Ok(()),
        (_, Some(done)) => {
            import_progress(state, done);
            Ok(())
        }
        (names, None) if names.iter().all(|name| input::is_record(name)) => judge(state, names),
        ([name, ..], None) => read(state, name),
    };
    if let Err(error) = opened {
        state.notice = Some(error.what);
    }
}

/// Merges progress. The current screen is closed, because it may depend on the old one.
fn import_progress(state: &mut State, done: Progress) {
    address::close(state);
    let text = store(state).take_in(done);
    show_home(state);
    state.notice = Some(text.unwrap_or_else(|| UiText::plain("browser.taken-in")));
}

/// Checks a recorded run, and shows the result above the run in the lab.
fn judge(state: &mut State, names: &[String]) -> Result<(), Diagnostic> {
    // Users who have implemented Raft want the detailed wording.
    if state.settings.detail_level().is_none() {
        state.language = state.language.with_detail(true);
    }
    let (recording, message) = verdict::told(names, state.catalog())?;
    let steps = recording.steps().len();
    let opens = recording.opens;
    let mut session = Session::new(Setup::of_recording(Arc::new(recording))?)?;
    for _ in 0..steps {
        let _ = session.read("step", &mut |_| {});
    }
    if let Some((step, _)) = opens {
        let _ = session.read(&format!("goto {step}"), &mut |_| {});
    }
    address::close(state);
    let text = message.join("\n");
    lab::open_session(state, session, Some(Notice::Text(text)));
    Ok(())
}

fn read(state: &mut State, name: &str) -> Result<(), Diagnostic> {
    let bytes = files::read(name)?;
    if !name.ends_with(".toml") {
        let text = String::from_utf8_lossy(&normalize_text(&bytes)).into_owned();
        return address::open_script(state, &text)
            .map_err(|_| Diagnostic::plain("browser.unknown").with("file", String::from(name)));
    }
    let lesson = Lesson::read(&bytes).map_err(|faults| faults.into_iter().next());
    let opened = lesson.and_then(|lesson| {
        address::close(state);
        lesson::open(state, Arc::new(lesson), None).map_err(Some)
    });
    opened.map_err(|fault| match fault {
        Some(fault) => {
            let what = state.catalog().format(&fault.trouble.what);
            Diagnostic::plain("keys.fault").with("line", fault.line).with("what", what)
        }
        None => Diagnostic::plain("lesson.empty"),
    })
}

pub fn export_progress(state: &mut State) {
    let progress = store(state).progress();
    if progress.lessons.is_empty() && progress.practice().rules.is_empty() {
        state.notice = Some(UiText::plain("browser.nothing"));
        return;
    }
    let text = progress.text();
    let written = AtomicFile::open(Path::new(FILE)).and_then(|file| file.write(&text, true));
    state.notice = Some(written.map_or_else(|error| error.what, |()| UiText::plain("browser.taken")));
}
