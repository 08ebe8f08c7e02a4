//! The program's side of `web/page/storage.js`: the files that it has changed, those of other tabs, and the runs that can
//! make room.

use serde_json::{Value, json};
use std::path::Path;
use synod::storage::files;
use synod::storage::journal::move_to_new_number;
use synod::storage::journal::stored::{Standing, least_needed_first};
use synod::teaching::progress::store::FILE as PROGRESS;
use synod::tui::app::{self, State};
use synod::tui::home::navigation::refresh_home;

/// The files that the program has written or deleted since the last call, in that order.
pub fn changes() -> Value {
    let changed = files::take_changed().into_iter().map(|path| {
        let bytes = files::read_state_file(&path).ok();
        json!({ "name": path.to_string_lossy(), "text": bytes.as_deref().map(String::from_utf8_lossy) })
    });
    changed.collect()
}

/// Takes a file as the browser's storage now has it, without losing what only this tab has.
pub fn receive(state: &mut State, path: &Path, bytes: Option<Vec<u8>>, has_unsaved: bool) {
    let own = files::read_state_file(path).ok();
    let is_new_or_deleted = own.is_some() != bytes.is_some();
    let is_progress = bytes.is_some() && path.ends_with(PROGRESS);

    // A journal only grows, so other contents mean that two tabs have taken the same number.
    let is_journal = path.extension().is_some_and(|extension| extension == "synod");
    let is_other_run = is_journal && own.zip(bytes.as_ref()).is_some_and(|(own, new)| !new.starts_with(&own));
    if is_other_run {
        move_to_new_number(path).expect("a file in memory can be renamed");
    }

    files::put(path, bytes);
    if is_progress {
        app::files::reload_progress(state, has_unsaved);
    }
    if is_progress || is_new_or_deleted || is_other_run {
        refresh_home(state);
    }
}

/// The runs, in the order in which they are deleted to make room.
pub fn least_needed_runs(state: &State) -> Value {
    let runs = state.settings.folder().map(least_needed_first).unwrap_or_default();
    let runs = runs.into_iter().map(|(path, standing)| {
        json!({ "name": path.to_string_lossy(), "is_copy": standing == Standing::Continued })
    });
    runs.collect()
}
