//! Stores the learner's progress in `progress.toml` without losing data.
//!
//! The file is rewritten atomically after every change. Several processes may share it: each takes a lock,
//! reads the others' changes, merges its own, and then writes. Only a reset removes results. An
//! invalid file is renamed rather than overwritten, and a file from a newer version is left unchanged. Errors
//! become warnings and never interrupt the learner.

use super::merge::merge_lesson;
use super::record::{DAMAGED, LessonRecord, Progress};
use crate::lesson::{Lesson, library};
use crate::model::{Diagnostic, UiText, text::normalize_text};
use crate::storage::files::{self, AtomicFile, File};
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

/// The name of the progress file in the state folder.
pub const FILE: &str = "progress.toml";
const LOCK: &str = "progress.lock";
const NO_FOLDER_KEY: &str = "kept.nowhere";

/// The learner's progress, and where it is stored.
#[derive(Debug)]
pub struct ProgressStore {
    progress: Progress,
    /// The path of the file, or the reason that nothing is stored.
    path: Result<PathBuf, UiText>,
    /// The warning about the last save, if it failed.
    failure: Option<UiText>,
}

impl Progress {
    /// Opens the progress in a folder for writing. Also returns a warning if something is wrong.
    pub fn open(folder: Option<&Path>) -> (ProgressStore, Option<UiText>) {
        folder.ok_or(Diagnostic::plain(NO_FOLDER_KEY)).and_then(open_writable).unwrap_or_else(|error| {
            let (progress, reason) = (Progress::read_from(folder).0, unsaved_warning(error));
            (ProgressStore { progress, path: Err(reason.clone()), failure: None }, Some(reason))
        })
    }

    /// Reads the progress in a folder without changing anything. Returns empty progress and a warning on
    /// failure.
    pub fn read_from(folder: Option<&Path>) -> (Progress, Option<UiText>) {
        match folder.ok_or(Diagnostic::plain(NO_FOLDER_KEY)).and_then(|folder| find(&folder.join(FILE))) {
            Ok(progress) => (progress, None),
            Err(error) => (Progress::default(), Some(error.what)),
        }
    }
}

/// Reads a `progress.toml`, or the output of `synod progress --json`.
pub(crate) fn read_progress_file(path: impl AsRef<Path>) -> Result<Progress, Diagnostic> {
    let file = &*path.as_ref().to_string_lossy();
    let bytes = files::read_prefix(path.as_ref(), files::MAX_BYTES + 1)?;
    if bytes.len() as u64 > files::MAX_BYTES {
        return Err(files::too_large(file));
    }

    let bytes = normalize_text(&bytes);
    let text = std::str::from_utf8(&bytes).unwrap_or_default();
    let progress =
        if text.starts_with('{') { serde_json::from_str(text).map(Progress::upgraded).ok() } else { None };
    progress.map_or_else(|| Progress::read(text), Ok).map_err(|warning| match &*warning.key {
        "kept.newer" => Diagnostic::new(warning.with("file", String::from(file))),
        _ => Diagnostic::plain("kept.no-progress").with("file", String::from(file)),
    })
}

/// Opens the progress in a writable folder. Renames an invalid file and returns a warning.
fn open_writable(folder: &Path) -> Result<(ProgressStore, Option<UiText>), Diagnostic> {
    let path = folder.join(FILE);
    let _lock = lock(folder)?;
    let (progress, warning) = load_or_set_aside(&path)?;
    AtomicFile::open(&path)?;
    Ok((ProgressStore { progress: progress.unwrap_or_default(), path: Ok(path), failure: None }, warning))
}

/// Reads the file if it exists. Renames an invalid file and returns a warning.
fn load_or_set_aside(path: &Path) -> Result<(Option<Progress>, Option<UiText>), Diagnostic> {
    match find(path) {
        Err(error) if error.what.key == DAMAGED => {
            let moved_to = files::move_aside(path, "damaged")?.display().to_string();
            Ok((None, Some(UiText::plain("kept.damaged").with("file", moved_to))))
        }
        found => Ok((Some(found?).filter(|_| files::kind(path).is_some()), None)),
    }
}

impl ProgressStore {
    /// The current progress.
    pub fn progress(&self) -> &Progress {
        &self.progress
    }

    /// The results of a lesson, by the [name of its record](crate::lesson::Lesson::record_name).
    pub fn lesson(&self, name: &str) -> Option<&LessonRecord> {
        let lessons = &self.progress.lessons;
        lessons.get(name).or_else(|| lessons.get(library::legacy_record_name(name)?))
    }

    /// Changes and saves the results of a lesson, as they are in the file now. Returns a warning on the first
    /// failure.
    pub fn change(&mut self, lesson: &str, change: impl FnOnce(&mut LessonRecord)) -> Option<UiText> {
        self.write(|progress| {
            let mut record = remove_record(progress, lesson);
            change(&mut record);
            if record != LessonRecord::default() {
                progress.lessons.insert(lesson.into(), record);
            }
        })
    }

    /// Merges and saves the results of the open lesson, and marks it as the most recent unless it was already
    /// finished.
    pub fn keep(&mut self, lesson: &str, record: LessonRecord) -> Option<UiText> {
        // Most keys add nothing, and need no access to the file.
        let adds_nothing = self.lesson(lesson).is_some_and(|stored| {
            (stored.finished || self.progress.latest.as_deref() == Some(lesson))
                && merge_lesson(lesson, record.clone(), stored.clone()) == *stored
        });
        if adds_nothing && self.failure.is_none() {
            return None;
        }
        self.write(|progress| {
            let stored = remove_record(progress, lesson);
            if !stored.finished {
                progress.latest = Some(lesson.into());
            }
            progress.lessons.insert(lesson.into(), merge_lesson(lesson, record, stored));
        })
    }

    /// Adds one practice answer to the results in the file.
    pub(crate) fn record_answer(
        &mut self,
        rule: &str,
        trap: &str,
        right: bool,
        today: u64,
    ) -> Option<UiText> {
        self.write(|progress| {
            let mut practice = progress.practice();
            practice.take(rule, trap, right, today);
            progress.set_practice(&practice);
        })
    }

    /// Merges imported progress without losing any existing results.
    pub(crate) fn take_in(&mut self, imported: Progress) -> Option<UiText> {
        self.write(|progress| {
            progress.latest = imported.latest.clone().or(progress.latest.take());
            progress.merge(imported);
        })
    }

    /// Whether every change so far is in the file.
    pub(crate) fn is_saved(&self) -> bool {
        self.path.is_ok() && self.failure.is_none()
    }

    /// The warning that the latest changes are not in the file, for as long as that is so.
    pub(crate) fn failure(&self) -> Option<&UiText> {
        self.failure.as_ref()
    }

    /// Tries again to save changes that could not be saved. Returns the warning if that fails too.
    pub(crate) fn retry(&mut self) -> Option<&UiText> {
        if self.failure.is_some() {
            self.write(|_| {});
        }
        self.failure()
    }

    /// Finds the record of a lesson that is opened, even under an earlier title, and renames it.
    pub(crate) fn find(&mut self, lesson: &Lesson) -> Option<UiText> {
        let name = lesson.record_name();
        let older = self.progress.name_of(lesson).filter(|older| *older != name)?.to_string();
        // A built-in lesson keeps its own record.
        let is_shared = library::library().iter().any(|card| card.id == older);
        self.write(|progress| {
            let Some(record) = progress.lessons.get(&older).cloned() else { return };
            if !is_shared {
                progress.lessons.remove(&older);
                progress.latest =
                    progress.latest.take().map(|latest| if latest == older { name.clone() } else { latest });
            }
            progress.lessons.insert(name, record);
        })
    }

    /// Reloads, changes and saves the progress. Returns a warning on the first failure.
    fn write(&mut self, change: impl FnOnce(&mut Progress)) -> Option<UiText> {
        let reloaded = self.lock_and_reload();
        change(&mut self.progress);
        self.progress.mark_first_halves();
        let saved = reloaded.and_then(|(_lock, warning)| self.save().map(|()| warning));

        let was_reported = self.failure.take().is_some();
        match saved {
            Ok(warning) => warning,
            Err(error) => {
                self.failure = Some(unsaved_warning(error));
                if was_reported { None } else { self.failure.clone() }
            }
        }
    }

    /// Deletes the results of one lesson or of all. Returns the path of a backup if there were any results.
    pub fn reset(&mut self, lesson: Option<&str>) -> Result<Option<PathBuf>, Diagnostic> {
        let path = self.path.clone().map_err(Diagnostic::new)?;
        let (_lock, warning) = self.lock_and_reload()?;
        warning.map_or(Ok(()), |warning| Err(Diagnostic::new(warning)))?;
        let lessons = &self.progress.lessons;
        if lessons.is_empty() && self.progress.practice().rules.is_empty() {
            return Ok(None);
        }
        // A lesson that is not built in is also found by its id.
        let is_named = |name: &str, id: &str| name == id || library::legacy_record_name(name) == Some(id);
        if let Some(id) = lesson.filter(|id| !lessons.keys().any(|name| is_named(name, id))) {
            let what = UiText::plain("kept.not-begun").with("lesson", String::from(id));
            return Err(Diagnostic::new(what).nearest(id, lessons.keys().map(String::as_str)));
        }
        let backup = files::free_name(&path, "backup");
        AtomicFile::open(&backup)?.write(&self.text(&path), true)?;
        match lesson {
            Some(id) => self.progress.lessons.retain(|name, _| !is_named(name, id)),
            None => self.progress.forget(),
        }
        self.save()?;
        Ok(Some(backup))
    }

    /// Locks the file and reads what other processes have written. Keeps earlier changes that could not be
    /// saved.
    fn lock_and_reload(&mut self) -> Result<(Option<File>, Option<UiText>), Diagnostic> {
        let Ok(path) = &self.path else { return Ok((None, None)) };
        let lock = lock(path.parent().unwrap_or(path))?;
        let (found, warning) = load_or_set_aside(path)?;
        match found {
            Some(found) if self.failure.is_some() => {
                let mut own = std::mem::take(&mut self.progress);
                own.merge(found.clone());
                let practice = own.practice();
                self.progress = Progress { lessons: own.lessons, ..found };
                self.progress.merge_practice(practice);
            }
            Some(found) => self.progress = found,
            None => {}
        }
        Ok((Some(lock), warning))
    }

    fn save(&self) -> Result<(), Diagnostic> {
        let Ok(path) = &self.path else { return Ok(()) };
        AtomicFile::open(path)?.write(&self.text(path), true)
    }

    fn text(&self, path: &Path) -> String {
        let old = files::read_state_file(path).unwrap_or_default();
        self.progress.text_with_comments(&String::from_utf8_lossy(&normalize_text(&old)))
    }
}

/// Takes the record of a lesson out of the progress, even if it is stored under its id alone.
fn remove_record(progress: &mut Progress, name: &str) -> LessonRecord {
    let lessons = &mut progress.lessons;
    lessons.remove(name).or_else(|| lessons.remove(library::legacy_record_name(name)?)).unwrap_or_default()
}

/// Waits for the lock.
fn lock(folder: &Path) -> Result<File, Diagnostic> {
    let failed = |error| files::io_error("error.write", &folder.display().to_string(), &error);
    files::make_folder(folder).map_err(failed)?;
    files::lock(&folder.join(LOCK)).map_err(failed)
}

/// Reads the file. A missing file means empty progress.
fn find(path: &Path) -> Result<Progress, Diagnostic> {
    let file = path.display().to_string();
    match files::read_state_file(path) {
        Ok(bytes) => Progress::read(std::str::from_utf8(&normalize_text(&bytes)).unwrap_or_default())
            .map_err(|warning| Diagnostic::new(warning.with("file", file))),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(Progress::default()),
        Err(error) => Err(files::io_error("error.read", &file, &error)),
    }
}

/// The warning that progress is not being saved, with the reason.
fn unsaved_warning(error: Diagnostic) -> UiText {
    let key = match &*error.what.key {
        "error.read" => "kept.not-read",
        "error.write" => "kept.not-written",
        _ => return error.what,
    };
    UiText { key: key.into(), ..error.what }
}

old_names!(progress::store);
