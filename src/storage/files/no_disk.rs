//! An in-memory file system for the browser. The host page persists the files.

use super::{Kind, read_error, write_error};
use crate::model::Diagnostic;
use std::collections::BTreeMap;
use std::fmt::Display;
use std::io::{self, Cursor, ErrorKind, Read, Write};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};

/// The number of earlier writes to any file.
pub type WriteTime = u64;

struct FileSystem {
    /// Counts the writes. It stands in for a clock.
    now: WriteTime,
    files: BTreeMap<PathBuf, StoredFile>,
    /// When the program has written or deleted each file that the page has yet to hear of.
    changed: BTreeMap<PathBuf, WriteTime>,
}

struct StoredFile {
    /// Identifies the file, even after it is renamed.
    created: WriteTime,
    modified: WriteTime,
    bytes: Vec<u8>,
}

static FILE_SYSTEM: Mutex<FileSystem> =
    Mutex::new(FileSystem { now: 0, files: BTreeMap::new(), changed: BTreeMap::new() });

fn file_system() -> MutexGuard<'static, FileSystem> {
    FILE_SYSTEM.lock().unwrap_or_else(PoisonError::into_inner)
}

impl FileSystem {
    fn note_change(&mut self, path: &Path) -> WriteTime {
        self.now += 1;
        self.changed.insert(path.into(), self.now);
        self.now
    }

    /// The file to write to, which is created if it is missing.
    fn write(&mut self, path: &Path) -> &mut StoredFile {
        let now = self.note_change(path);
        let empty = StoredFile { created: now, modified: now, bytes: Vec::new() };
        let file = self.files.entry(path.into()).or_insert(empty);
        file.modified = now;
        file
    }
}

/// Takes a file from the page, or deletes it if `bytes` is `None`. That is no change of the program's.
pub fn put(path: &Path, bytes: Option<Vec<u8>>) {
    let mut system = file_system();
    match bytes {
        Some(bytes) => system.write(path).bytes = bytes,
        None => drop(system.files.remove(path)),
    }
    system.changed.remove(path);
}

/// The files that the program has written or deleted since the last call, in that order.
pub fn take_changed() -> Vec<PathBuf> {
    let mut changed: Vec<_> = std::mem::take(&mut file_system().changed).into_iter().collect();
    changed.sort_by_key(|(_, time)| *time);
    changed.into_iter().map(|(path, _)| path).collect()
}

/// The default folder for everything that the program stores.
pub fn home() -> Option<PathBuf> {
    Some(PathBuf::from("synod"))
}

/// The user's home folder, which a browser does not have.
#[cfg(feature = "screen")]
pub fn user_home() -> Option<PathBuf> {
    None
}

/// Reads one of the program's own files.
pub fn read_state_file(path: &Path) -> io::Result<Vec<u8>> {
    match file_system().files.get(path) {
        Some(file) => Ok(file.bytes.clone()),
        None => Err(ErrorKind::NotFound.into()),
    }
}

/// Reads a file that the user has named.
pub fn read(path: &str) -> Result<Vec<u8>, Diagnostic> {
    read_state_file(path.as_ref()).map_err(|error| read_error(path, &error))
}

/// Reads at most `max_bytes` bytes.
pub fn read_prefix(path: &Path, max_bytes: u64) -> Result<Vec<u8>, Diagnostic> {
    let mut bytes = read(&path.to_string_lossy())?;
    bytes.truncate(max_bytes as usize);
    Ok(bytes)
}

/// Opens a file for streaming.
pub fn lines(name: impl AsRef<Path>) -> io::Result<Box<dyn Read + Send>> {
    Ok(Box::new(Cursor::new(read_state_file(name.as_ref())?)))
}

/// Does nothing, because there are no folders in memory.
pub fn make_folder(_: &Path) -> io::Result<()> {
    Ok(())
}

/// What a path refers to; `None` if it does not exist.
pub fn kind(path: &Path) -> Option<Kind> {
    if is_taken(path) { Some(Kind::File) } else { None }
}

/// Whether a file exists.
pub fn is_taken(path: &Path) -> bool {
    file_system().files.contains_key(path)
}

/// How long ago a file was last written, which cannot be told without a clock.
#[cfg(feature = "screen")]
pub fn age(_path: &Path) -> Option<std::time::Duration> {
    None
}

/// The modification time and length of a regular file; `None` for anything else.
pub fn stamp(path: &Path) -> Option<(WriteTime, u64)> {
    file_system().files.get(path).map(|file| (file.modified, file.bytes.len() as u64))
}

/// Renames a file.
pub fn rename(from: &Path, to: &Path) -> io::Result<()> {
    let mut system = file_system();
    let file = system.files.remove(from).ok_or(ErrorKind::NotFound)?;
    *system.write(to) = file;
    system.note_change(from);
    Ok(())
}

/// Copies a file.
pub fn copy(from: &Path, to: &Path) -> io::Result<()> {
    let bytes = read_state_file(from)?;
    file_system().write(to).bytes = bytes;
    Ok(())
}

/// A file to append to.
#[derive(Debug)]
pub struct File {
    /// Where it was opened.
    path: PathBuf,
    created: WriteTime,
}

impl File {
    /// Changes the contents, wherever the file is now.
    fn change(&self, change: impl FnOnce(&mut Vec<u8>)) -> io::Result<()> {
        let mut system = file_system();
        let mut candidates = system.files.get_key_value(&self.path).into_iter().chain(&system.files);
        let (path, _) =
            candidates.find(|(_, file)| file.created == self.created).ok_or(ErrorKind::NotFound)?;

        let path = path.clone();
        change(&mut system.write(&path).bytes);
        Ok(())
    }

    /// Truncates the file or pads it with zeros.
    pub fn set_len(&self, length: u64) -> io::Result<()> {
        self.change(|bytes| bytes.resize(length as usize, 0))
    }
}

impl Write for File {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.change(|contents| contents.extend_from_slice(bytes))?;
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// Opens a file to append to it.
pub fn open_state_file(path: &Path) -> io::Result<File> {
    let mut system = file_system();
    let created = system.files.get(path).map(|file| file.created);
    Ok(File { path: path.into(), created: created.unwrap_or_else(|| system.write(path).created) })
}

/// Creates a file, which needs no lock. Fails if the path is taken.
pub fn create_locked(path: &Path) -> io::Result<File> {
    if is_taken(path) {
        return Err(ErrorKind::AlreadyExists.into());
    }
    open_state_file(path)
}

/// The paths in a folder.
pub fn list(folder: &Path) -> Vec<PathBuf> {
    file_system().files.keys().filter(|path| path.parent() == Some(folder)).cloned().collect()
}

/// Shortens a file. The next write continues at its new end.
pub fn truncate(file: &mut File, length: u64) -> io::Result<()> {
    file.set_len(length)
}

/// Does nothing, because there are no locks.
pub fn unlock(_: &File) {}

/// Whether a file exists. No other process can hold its lock.
pub fn is_unlocked(path: &Path) -> bool {
    is_taken(path)
}

/// No other process can hold a lock.
pub fn is_locked(_: &Path) -> bool {
    false
}

/// Returns a handle that belongs to no file. No lock is needed.
pub fn lock(path: &Path) -> io::Result<File> {
    Ok(File { path: path.into(), created: 0 })
}

/// A file that is replaced atomically.
#[derive(Debug)]
pub struct AtomicFile {
    path: PathBuf,
}

impl AtomicFile {
    /// Prepares to write a file.
    pub fn open(path: &Path) -> Result<AtomicFile, Diagnostic> {
        Ok(AtomicFile { path: path.into() })
    }

    /// Writes the file. Fails if it exists and `overwrite` is false.
    pub fn write(self, text: impl Display, overwrite: bool) -> Result<(), Diagnostic> {
        if !overwrite && is_taken(&self.path) {
            return Err(write_error(&self.path, &ErrorKind::AlreadyExists.into()));
        }
        file_system().write(&self.path).bytes = text.to_string().into();
        Ok(())
    }
}
