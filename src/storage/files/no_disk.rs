//! An in-memory file system for the browser. The host page persists the files.

use super::{Kind, io_error, write_error};
use crate::model::Diagnostic;
use std::collections::BTreeMap;
use std::io::{self, Cursor, ErrorKind, Read, Write};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};

/// The number of earlier writes to any file.
pub type WriteTime = u64;

struct FileSystem {
    /// Counts the writes. It stands in for a clock.
    now: WriteTime,
    files: BTreeMap<PathBuf, StoredFile>,
}

struct StoredFile {
    modified: WriteTime,
    bytes: Vec<u8>,
}

static FILE_SYSTEM: Mutex<FileSystem> = Mutex::new(FileSystem { now: 0, files: BTreeMap::new() });

fn file_system() -> MutexGuard<'static, FileSystem> {
    FILE_SYSTEM.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Writes a file, or deletes it if `bytes` is `None`.
pub fn put(path: &Path, bytes: Option<Vec<u8>>) {
    let mut system = file_system();
    system.now += 1;
    let modified = system.now;

    match bytes {
        Some(bytes) => system.files.insert(path.into(), StoredFile { modified, bytes }),
        None => system.files.remove(path),
    };
}

/// The names of all files, each with the time of its last write.
pub fn all() -> Vec<(PathBuf, WriteTime)> {
    file_system().files.iter().map(|(path, file)| (path.clone(), file.modified)).collect()
}

/// The default folder for everything that the program stores.
pub fn home() -> Option<PathBuf> {
    Some(PathBuf::from("synod"))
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
    read_state_file(path.as_ref()).map_err(|error| io_error("error.read", path, &error))
}

/// Reads at most `max_bytes` bytes.
pub fn read_prefix(path: &Path, max_bytes: u64) -> Result<Vec<u8>, Diagnostic> {
    let mut bytes = read(&path.to_string_lossy())?;
    bytes.truncate(max_bytes as usize);
    Ok(bytes)
}

/// Opens a file for streaming.
pub fn lines(name: &str) -> io::Result<Box<dyn Read + Send>> {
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
    copy(from, to)?;
    put(from, None);
    Ok(())
}

/// Copies a file.
pub fn copy(from: &Path, to: &Path) -> io::Result<()> {
    put(to, Some(read_state_file(from)?));
    Ok(())
}

/// A file to append to.
#[derive(Debug)]
pub struct File {
    path: PathBuf,
}

impl File {
    /// Truncates the file or pads it with zeros.
    pub fn set_len(&self, length: u64) -> io::Result<()> {
        let mut bytes = read_state_file(&self.path)?;
        bytes.resize(length as usize, 0);
        put(&self.path, Some(bytes));
        Ok(())
    }
}

impl Write for File {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let before = read_state_file(&self.path)?;
        put(&self.path, Some([&before, bytes].concat()));
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// Opens a file to append to it.
pub fn open_state_file(path: &Path) -> io::Result<File> {
    if !is_taken(path) {
        put(path, Some(Vec::new()));
    }
    Ok(File { path: path.into() })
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

/// Returns a handle to the file. No lock is needed.
pub fn lock(path: &Path) -> io::Result<File> {
    Ok(File { path: path.into() })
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
    pub fn write(self, text: &str, overwrite: bool) -> Result<(), Diagnostic> {
        if !overwrite && is_taken(&self.path) {
            return Err(write_error(&self.path, &ErrorKind::AlreadyExists.into()));
        }
        put(&self.path, Some(text.into()));
        Ok(())
    }
}
