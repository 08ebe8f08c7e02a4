//! Stores the learner's progress in `progress.toml` without losing data.
//!
//! The file is rewritten atomically after every change. Several processes may share it: each takes a lock,
//! reads the others' changes, merges its own, and then writes. Only a reset removes results. An
//! invalid file is renamed rather than overwritten, and a file from a newer version is left unchanged. Errors
//! become warnings and never interrupt the learner.

use super::record::{LessonRecord, Progress, looks_like_progress};
use crate::model::{Diagnostic, ErrorKind, UiText, decoding::decode};
use crate::storage::files::{self, AtomicFile, File};
use crate::teaching::lesson::{Lesson, library};
use std::io;
use std::path::{Path, PathBuf};

/// The name of the progress file in the state folder.
pub const FILE: &str = "progress.toml";
/// The file that a process locks while it reads and rewrites the progress.
const LOCK: &str = "progress.lock";
/// The catalog key of the error if there is no state folder.
const NO_FOLDER_KEY: &str = "kept.nowhere";

/// The learner's progress, and where it is stored.
#[derive(Debug)]
pub struct ProgressStore {
    progress: Progress,
    /// The path of the file, or the reason that nothing is stored.
    path: Result<PathBuf, UiText>,
    /// The warning about the last save, if it failed.
    save_warning: Option<UiText>,
}

impl Progress {
    /// Opens the progress in a folder for writing. Also returns a warning if something is wrong.
    pub fn open(folder: Option<&Path>) -> (ProgressStore, Option<UiText>) {
        let error = match require_folder(folder).and_then(open_writable) {
            Ok(opened) => return opened,
            Err(error) => error,
        };

        // The learner can continue with whatever is readable, and every change tries again to save it.
        let (progress, _) = Progress::read_from(folder);
        let warning = unsaved_warning(error);
        let store = match folder {
            Some(folder) => {
                ProgressStore { progress, path: Ok(folder.join(FILE)), save_warning: Some(warning.clone()) }
            }
            None => ProgressStore { progress, path: Err(warning.clone()), save_warning: None },
        };
        (store, Some(warning))
    }

    /// Reads the progress in a folder without changing anything. Returns empty progress and a warning on
    /// failure.
    pub fn read_from(folder: Option<&Path>) -> (Progress, Option<UiText>) {
        match require_folder(folder).and_then(|folder| load(&folder.join(FILE))) {
            Ok(progress) => (progress, None),
            Err(error) => (Progress::default(), Some(error.message)),
        }
    }
}

fn require_folder(folder: Option<&Path>) -> Result<&Path, Diagnostic> {
    folder.ok_or_else(|| Diagnostic::from_key(NO_FOLDER_KEY))
}

/// Reads a `progress.toml`, or the output of `synod progress --json`.
pub(crate) fn read_progress_file(path: impl AsRef<Path>) -> Result<Progress, Diagnostic> {
    let file = &*path.as_ref().to_string_lossy();
    parse_copy(&read_copy(path.as_ref())?, file)
}

/// Like [`read_progress_file`], but it also takes what is left of a file that was cut off. Then it also returns a
/// notice that says so.
pub(crate) fn read_for_import(file: &str) -> Result<(Progress, Option<UiText>), Diagnostic> {
    let bytes = read_copy(file.as_ref())?;
    match parse_copy(&bytes, file) {
        Ok(progress) => Ok((progress, None)),
        Err(error) => {
            let progress = Progress::read_cut_off(&bytes).ok_or(error)?;
            Ok((progress, Some(UiText::plain("kept.imported-part").with("file", String::from(file)))))
        }
    }
}

fn read_copy(path: &Path) -> Result<Vec<u8>, Diagnostic> {
    let bytes = files::read_prefix(path, files::MAX_BYTES + 1)?;
    if bytes.len() as u64 > files::MAX_BYTES {
        return Err(files::too_large(&path.to_string_lossy()));
    }
    Ok(bytes)
}

fn parse_copy(bytes: &[u8], file: &str) -> Result<Progress, Diagnostic> {
    let decoded = decode(bytes);
    if decoded.text.starts_with('{')
        && !decoded.has_invalid_bytes
        && let Ok(json) = serde_json::from_str::<serde_json::Value>(&decoded.text)
        && json["lessons"].is_object()
        && let Ok(progress) = serde_json::from_value::<Progress>(json)
    {
        return Ok(progress.upgraded());
    }

    let looks_like_progress = looks_like_progress(&decoded.text);
    Progress::read_bytes(bytes).map_err(|error| {
        let error = match error.error_kind {
            Some(ErrorKind::ProgressDamaged) if looks_like_progress => error.reworded("kept.damaged-copy"),
            Some(ErrorKind::ProgressDamaged) => UiText::plain("kept.no-progress"),
            Some(ErrorKind::ProgressTooNew) => error.reworded("kept.newer-copy"),
            _ => error,
        };
        Diagnostic::new(error.with("file", String::from(file)))
    })
}

/// Opens the progress in a writable folder. Renames an invalid file and returns a warning.
fn open_writable(folder: &Path) -> Result<(ProgressStore, Option<UiText>), Diagnostic> {
    let path = folder.join(FILE);
    let _lock = lock(folder)?;
    let Loaded { progress, warning } = load_or_set_aside(&path)?;

    // Find out now, and not after the first answer, whether the file can be written.
    AtomicFile::open(&path)?;

    let store = ProgressStore { progress: progress.unwrap_or_default(), path: Ok(path), save_warning: None };
    Ok((store, warning))
}

/// What was found in the state folder.
struct Loaded {
    /// `None` if there is no valid file.
    progress: Option<Progress>,
    /// Says that an invalid file was renamed.
    warning: Option<UiText>,
}

/// The state of a store after it has read the changes of other processes.
#[derive(Default)]
struct Reloaded {
    /// Keeps other processes from writing until it is dropped. `None` if nothing is stored.
    lock: Option<File>,
    /// Says that an invalid file was renamed.
    warning: Option<UiText>,
}

/// Reads the file if it exists. Renames an invalid file and returns a warning.
fn load_or_set_aside(path: &Path) -> Result<Loaded, Diagnostic> {
    match load(path) {
        Ok(progress) => {
            let exists = files::kind(path).is_some();
            let progress = if exists { Some(progress) } else { None };
            Ok(Loaded { progress, warning: None })
        }
        Err(error) if error.is(ErrorKind::ProgressDamaged) => {
            let moved_to = files::move_aside(path, "damaged")?;
            let warning = renamed_warning(error.message, &moved_to);
            Ok(Loaded { progress: None, warning: Some(warning) })
        }
        Err(error) => Err(error),
    }
}

/// Turns the error about a damaged file into the warning that it has been renamed. The line and the cause stay.
fn renamed_warning(mut error: UiText, new_path: &Path) -> UiText {
    // A browser has no command that could import the file.
    let can_be_imported = cfg!(feature = "terminal")
        && files::read_state_file(new_path).is_ok_and(|bytes| Progress::read_cut_off(&bytes).is_some());
    let key = if can_be_imported { "kept.cut-off" } else { "kept.damaged" };

    error.arguments.retain(|(name, _)| *name != "file");
    error.reworded(key).with("file", new_path.display().to_string())
}

impl ProgressStore {
    /// The current progress.
    pub fn progress(&self) -> &Progress {
        &self.progress
    }

    /// The results of a lesson, by the [name of its record](crate::teaching::lesson::Lesson::record_name).
    pub fn lesson(&self, name: &str) -> Option<&LessonRecord> {
        let lessons = &self.progress.lessons;
        lessons.get(name).or_else(|| lessons.get(library::legacy_record_name(name)?))
    }

    /// Changes and saves the results of a lesson, as they are in the file now. Returns a warning on the first
    /// failure.
    pub fn update_lesson(&mut self, lesson: &str, change: impl FnOnce(&mut LessonRecord)) -> Option<UiText> {
        self.update(|progress| change_record(progress, lesson, change))
    }

    /// Saves [what is new](crate::teaching::lesson::Runner::take_changes) in the open lesson, and marks it as the most
    /// recent unless it was already finished.
    pub fn save_lesson(&mut self, lesson: &str, changes: LessonRecord) -> Option<UiText> {
        let is_unfinished = self.lesson(lesson).is_some_and(|record| !record.finished);
        let becomes_latest = is_unfinished && self.progress.latest.as_deref() != Some(lesson);
        if !becomes_latest && !self.needs_save(&changes) {
            return None;
        }

        self.update(|progress| {
            if progress.lessons.get(lesson).is_none_or(|record| !record.finished) {
                progress.latest = Some(lesson.into());
            }
            add_changes(progress, lesson, changes);
        })
    }

    /// Saves what is new in a task that was opened alone. The learner's place in the course stays as it is.
    pub(crate) fn save_standalone_task(&mut self, lesson: &str, changes: LessonRecord) -> Option<UiText> {
        let changes = LessonRecord { task: None, finished: false, offered: None, ..changes };
        if !self.needs_save(&changes) {
            return None;
        }
        self.update(|progress| add_changes(progress, lesson, changes))
    }

    /// Most key presses change nothing, and need no access to the file.
    fn needs_save(&self, changes: &LessonRecord) -> bool {
        *changes != LessonRecord::default() || self.save_warning.is_some()
    }

    /// Adds one practice answer to the results in the file.
    pub(crate) fn record_answer(
        &mut self,
        rule: &str,
        trap: &str,
        right: bool,
        today: u64,
    ) -> Option<UiText> {
        self.update(|progress| {
            let mut practice = progress.practice_mastery();
            practice.record_answer(rule, trap, right, today);
            progress.set_practice(&practice);
        })
    }

    /// Merges imported progress without losing any existing results.
    pub(crate) fn import(&mut self, imported: Progress) -> Option<UiText> {
        self.update(|progress| {
            if imported.latest.is_some() {
                progress.latest = imported.latest.clone();
            }
            progress.merge(imported);
        })
    }

    /// Saves the progress that a tab has had in memory, because the browser could not store it.
    #[cfg(feature = "screen")]
    pub(crate) fn add_unsaved(&mut self, unsaved: Progress) -> Option<UiText> {
        self.update(|progress| progress.add_unsaved(unsaved))
    }

    /// Whether every change so far is in the file.
    pub(crate) fn is_saved(&self) -> bool {
        self.path.is_ok() && self.save_warning.is_none()
    }

    /// The warning that the latest changes are not in the file, for as long as that is so.
    pub(crate) fn save_warning(&self) -> Option<&UiText> {
        self.save_warning.as_ref()
    }

    /// Tries again to save changes that could not be saved. Returns the warning if that fails too, or if there is no
    /// folder.
    pub(crate) fn retry_save(&mut self) -> Option<&UiText> {
        if self.save_warning.is_some() {
            // An update without a change still merges and saves what is in memory.
            self.update(|_| {});
        }
        self.save_warning().or(self.path.as_ref().err())
    }

    /// Gives a lesson that is opened the results that it has under an earlier title. It reads the file first, so that the
    /// lesson resumes from what other windows have saved or reset.
    pub(crate) fn adopt_results_of_old_title(&mut self, lesson: &Lesson) -> Option<UiText> {
        if let Ok(path) = &self.path
            && self.save_warning.is_none()
            && files::kind(path).is_some()
            && let Ok(stored) = load(path)
        {
            self.progress = stored;
        }

        self.progress.earlier_record(lesson)?;
        self.update(|progress| progress.carry_over(lesson))
    }

    /// Reloads, changes and saves the progress. Returns a warning on the first failure.
    fn update(&mut self, change: impl FnOnce(&mut Progress)) -> Option<UiText> {
        // The change is made in memory even if the file cannot be read, so that a later update can save it.
        let reloaded = self.lock_and_reload();
        change(&mut self.progress);
        self.progress.mark_first_halves();

        match reloaded.and_then(|reloaded| self.save_and_unlock(reloaded)) {
            Ok(warning) => {
                self.save_warning = None;
                warning
            }
            Err(error) => {
                let is_first_failure = self.save_warning.is_none();
                self.save_warning = Some(unsaved_warning(error));
                if is_first_failure { self.save_warning.clone() } else { None }
            }
        }
    }

    /// Saves the progress, and then releases the lock by dropping `reloaded`. Passes on its warning.
    fn save_and_unlock(&self, reloaded: Reloaded) -> Result<Option<UiText>, Diagnostic> {
        self.save()?;
        Ok(reloaded.warning)
    }

    /// Deletes the results of one lesson or of all. Returns the path of a backup if there were any results.
    pub fn reset(&mut self, lesson: Option<&str>) -> Result<Option<PathBuf>, Diagnostic> {
        let path = self.path.clone().map_err(Diagnostic::new)?;
        let Reloaded { lock: _lock, warning } = self.lock_and_reload()?;
        if let Some(warning) = warning {
            return Err(Diagnostic::new(warning));
        }

        if !self.progress.has_results() {
            return Ok(None);
        }
        let lessons = &self.progress.lessons;
        if let Some(id) = lesson
            && !lessons.keys().any(|name| is_record_of(name, id))
        {
            let error = Diagnostic::from_key("kept.not-begun").with("lesson", String::from(id));
            return Err(error.suggest_nearest(id, lessons.keys().map(String::as_str)));
        }

        let backup = files::free_name(&path, "backup");
        files::replace(&backup, &self.text_with_comments_of(&path))?;

        match lesson {
            Some(id) => self.progress.lessons.retain(|name, _| !is_record_of(name, id)),
            None => self.progress.forget(),
        }
        self.save()?;
        Ok(Some(backup))
    }

    /// Locks the file and reads what other processes have written. Keeps earlier changes that could not be
    /// saved.
    fn lock_and_reload(&mut self) -> Result<Reloaded, Diagnostic> {
        let Ok(path) = &self.path else { return Ok(Reloaded::default()) };
        let lock = lock(path.parent().unwrap_or(path))?;
        let Loaded { progress, warning } = load_or_set_aside(path)?;

        match progress {
            Some(stored) if self.save_warning.is_some() => {
                let unsaved = std::mem::replace(&mut self.progress, stored);
                self.progress.add_unsaved(unsaved);
            }
            Some(stored) => self.progress = stored,
            // The file is gone or was invalid, so the progress in memory stays.
            None => {}
        }
        Ok(Reloaded { lock: Some(lock), warning })
    }

    fn save(&self) -> Result<(), Diagnostic> {
        let Ok(path) = &self.path else { return Ok(()) };
        files::replace(path, &self.text_with_comments_of(path))
    }

    /// The progress as text, with the comments that the file has now.
    fn text_with_comments_of(&self, path: &Path) -> String {
        let old = files::read_state_file(path).unwrap_or_default();
        self.progress.text_with_comments(&decode(&old).text)
    }
}

/// Changes the record of a lesson, even if it is stored under its id alone. An empty record is not kept.
fn change_record(progress: &mut Progress, name: &str, change: impl FnOnce(&mut LessonRecord)) {
    let lessons = &mut progress.lessons;
    let stored = lessons.remove(name).or_else(|| lessons.remove(library::legacy_record_name(name)?));
    let mut record = stored.unwrap_or_default();
    change(&mut record);
    if record != LessonRecord::default() {
        lessons.insert(name.into(), record);
    }
}

fn add_changes(progress: &mut Progress, name: &str, mut changes: LessonRecord) {
    change_record(progress, name, |stored| {
        for (task, count) in &mut changes.hints {
            *count = count.saturating_add(stored.hints.get(task).copied().unwrap_or(0));
        }
        stored.add_window(name, changes);
    });
}

/// Whether a record belongs to the lesson that the user named. A lesson that is not built in is also found by its id.
fn is_record_of(record_name: &str, id: &str) -> bool {
    record_name == id || library::legacy_record_name(record_name) == Some(id)
}

/// Creates the folder if necessary, and waits for its lock.
fn lock(folder: &Path) -> Result<File, Diagnostic> {
    files::make_folder(folder).map_err(|error| files::write_error(folder, &error))?;
    let path = folder.join(LOCK);
    files::lock(&path).map_err(|error| files::write_error(&path, &error))
}

/// Reads the file. A missing file means empty progress.
fn load(path: &Path) -> Result<Progress, Diagnostic> {
    let bytes = match files::read_state_file(path) {
        Ok(bytes) => bytes,
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Progress::default()),
        Err(error) => return Err(files::read_error(path, &error)),
    };

    Progress::read_bytes(&bytes)
        .map_err(|warning| Diagnostic::new(warning.with("file", path.display().to_string())))
}

/// The warning that progress is not being saved, with the reason.
fn unsaved_warning(error: Diagnostic) -> UiText {
    let key = match error.kind() {
        Some(ErrorKind::ReadFailed) => "kept.not-read",
        Some(ErrorKind::WriteFailed) => "kept.not-written",
        _ => return error.message,
    };
    error.message.reworded(key)
}
