//! The functions of [`files`](super) for real files on disk.

use super::{Kind, MAX_BYTES, read_error, too_large, write_error};
use crate::model::Diagnostic;
use etcetera::BaseStrategy;
use std::fmt::Display;
use std::fs::TryLockError;
use std::io::{self, ErrorKind, Read, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant, SystemTime};
use tempfile::NamedTempFile;

pub use std::fs::File;
/// When a file was last written.
pub type WriteTime = SystemTime;

/// How long to wait for another process to release its lock. That process may be suspended.
const LOCK_TIMEOUT: Duration = Duration::from_secs(1);
/// The time between two attempts to take a lock.
const LOCK_RETRY_INTERVAL: Duration = Duration::from_millis(2);
/// How the name of a temporary file begins and ends.
const TEMPORARY_PREFIX: &str = ".synod-";
const TEMPORARY_SUFFIX: &str = ".unsaved";
/// An empty temporary file that is younger than this may belong to a process that is about to lock it.
const NEW_TEMPORARY_AGE: Duration = Duration::from_secs(60);

/// The default folder for everything that the program stores.
pub fn home() -> Option<PathBuf> {
    let strategy = etcetera::choose_base_strategy().ok()?;
    // Windows has no separate folder for state.
    Some(strategy.state_dir().unwrap_or_else(|| strategy.data_dir()).join("synod"))
}

/// The user's home folder.
pub fn user_home() -> Option<PathBuf> {
    std::env::home_dir()
}

/// Reads a file that the user has named, up to [`MAX_BYTES`]. It may be a pipe or an endless device.
pub fn read(path: &str) -> Result<Vec<u8>, Diagnostic> {
    // One byte more than the limit shows that the file exceeds it.
    let bytes = read_prefix(path.as_ref(), MAX_BYTES + 1)?;
    if bytes.len() as u64 > MAX_BYTES {
        return Err(too_large(path));
    }
    Ok(bytes)
}

/// Reads at most `max_bytes` from the start of a file.
pub fn read_prefix(path: &Path, max_bytes: u64) -> Result<Vec<u8>, Diagnostic> {
    // Windows would only say that access is denied.
    if path.is_dir() {
        return Err(read_error(path, &ErrorKind::IsADirectory.into()));
    }

    let file = File::open(path).map_err(|error| read_error(path, &error))?;
    let mut bytes = Vec::new();
    file.take(max_bytes).read_to_end(&mut bytes).map_err(|error| read_error(path, &error))?;
    Ok(bytes)
}

/// Fails if the path exists and is not a regular file of readable size. Reading a pipe could block forever.
fn check_regular_file(path: &Path) -> io::Result<()> {
    match std::fs::metadata(path) {
        Ok(metadata) if metadata.is_dir() => Err(ErrorKind::IsADirectory.into()),
        Ok(metadata) if !metadata.is_file() => Err(ErrorKind::Unsupported.into()),
        Ok(metadata) if metadata.len() > MAX_BYTES => Err(ErrorKind::FileTooLarge.into()),
        _ => Ok(()),
    }
}

/// Creates the program's folder, readable only by its owner as the XDG specification requires.
pub fn make_folder(folder: &Path) -> io::Result<()> {
    let mut builder = std::fs::DirBuilder::new();
    #[cfg(unix)]
    std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
    match builder.recursive(true).create(folder) {
        // An existing folder is no error, so something else has its name.
        Err(error) if error.kind() == ErrorKind::AlreadyExists => Err(ErrorKind::NotADirectory.into()),
        result => result,
    }
}

/// Reads one of the program's own files, which must be a regular file.
pub fn read_state_file(path: &Path) -> io::Result<Vec<u8>> {
    check_regular_file(path)?;
    std::fs::read(path)
}

/// Opens one of the program's files to append to it.
pub fn open_state_file(path: &Path) -> io::Result<File> {
    check_regular_file(path)?;
    // Windows cannot lock a file that is open only for appending.
    File::options().create(true).read(true).append(true).open(path)
}

/// Creates a file and locks it until [`unlock`]. Fails if the path is taken.
pub fn create_locked(path: &Path) -> io::Result<File> {
    let file = File::create_new(path)?;
    // Some file systems have no locks.
    let _ = file.try_lock();
    Ok(file)
}

/// The paths in a folder, in no particular order; none if it cannot be read.
pub fn list(folder: &Path) -> Vec<PathBuf> {
    std::fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path()).collect()
}

/// Shortens a file. The next write continues at its new end.
pub fn truncate(file: &mut File, length: u64) -> io::Result<()> {
    file.set_len(length)?;
    file.seek(SeekFrom::Start(length)).map(drop)
}

/// What a path refers to; `None` if it does not exist.
pub fn kind(path: &Path) -> Option<Kind> {
    let metadata = std::fs::metadata(path).ok()?;
    if metadata.is_file() {
        Some(Kind::File)
    } else if metadata.is_dir() {
        Some(Kind::Folder)
    } else {
        Some(Kind::Other)
    }
}

/// Whether a path exists, even as a broken symbolic link.
pub fn is_taken(path: &Path) -> bool {
    path.symlink_metadata().is_ok()
}

/// How long ago a file was last written. A time in the future counts as now.
#[cfg(feature = "screen")]
pub fn age(path: &Path) -> Option<Duration> {
    let (written, _) = stamp(path)?;
    Some(written.elapsed().unwrap_or_default())
}

/// The modification time and length of a regular file; `None` for anything else.
pub fn stamp(path: &Path) -> Option<(WriteTime, u64)> {
    let metadata = std::fs::metadata(path).ok().filter(std::fs::Metadata::is_file)?;
    Some((metadata.modified().ok()?, metadata.len()))
}

/// Renames a file.
pub fn rename(from: &Path, to: &Path) -> io::Result<()> {
    std::fs::rename(from, to)
}

/// Copies a file.
pub fn copy(from: &Path, to: &Path) -> io::Result<()> {
    std::fs::copy(from, to).map(drop)
}

/// Opens a file for streaming; `-` means standard input.
pub fn lines(name: impl AsRef<Path>) -> io::Result<Box<dyn Read + Send>> {
    if name.as_ref() == Path::new("-") {
        return Ok(Box::new(io::stdin()));
    }
    Ok(Box::new(File::open(name)?))
}

/// Whether the lock is free. File systems without locks count as free.
fn is_free(attempt: Result<(), TryLockError>) -> bool {
    !matches!(attempt, Err(TryLockError::WouldBlock))
}

/// Releases the lock of a file. Closing it is not enough while another thread starts a program, because the new process
/// briefly shares every open file.
pub fn unlock(file: &File) {
    let _ = file.unlock();
}

/// Whether a file exists and no process holds its lock.
pub fn is_unlocked(path: &Path) -> bool {
    File::open(path).is_ok_and(|file| can_lock(&file))
}

/// Whether a file exists and a process holds its lock.
pub fn is_locked(path: &Path) -> bool {
    File::open(path).is_ok_and(|file| !can_lock(&file))
}

fn can_lock(file: &File) -> bool {
    let was_free = is_free(file.try_lock_shared());
    unlock(file);
    was_free
}

/// Opens a file and waits for its lock, giving up on the lock after a timeout. It does not wait on file
/// systems without locks.
pub fn lock(path: &Path) -> io::Result<File> {
    let file = open_state_file(path)?;
    let start = Instant::now();
    while !is_free(file.try_lock()) && start.elapsed() < LOCK_TIMEOUT {
        std::thread::sleep(LOCK_RETRY_INTERVAL);
    }
    Ok(file)
}

/// A file that is replaced atomically. The old contents remain until the write succeeds.
#[derive(Debug)]
pub struct AtomicFile {
    path: PathBuf,
    /// False for a pipe or a device, which is written directly.
    is_regular: bool,
}

impl AtomicFile {
    /// Prepares to write, so that errors are found early.
    pub fn open(path: &Path) -> Result<AtomicFile, Diagnostic> {
        AtomicFile::prepare(path).map_err(|error| write_error(path, &error))
    }

    fn prepare(path: &Path) -> io::Result<AtomicFile> {
        // Follow a symbolic link, so that its target is replaced and the link stays.
        let path = path.canonicalize().unwrap_or_else(|_| path.to_path_buf());

        if let Ok(metadata) = std::fs::metadata(&path) {
            if metadata.is_dir() {
                return Err(ErrorKind::IsADirectory.into());
            }
            if !metadata.is_file() {
                return Ok(AtomicFile { path, is_regular: false });
            }
            // A rename would replace even a read-only file, so check the permission to write first.
            File::options().append(true).open(&path)?;
        }

        // This only tests the folder. A file that is kept during a long command would stay behind after Ctrl-C.
        create_temporary_beside(&path)?;
        Ok(AtomicFile { path, is_regular: true })
    }

    /// Writes the file. Fails if it exists and `overwrite` is false.
    pub fn write(self, text: impl Display, overwrite: bool) -> Result<(), Diagnostic> {
        let result = if self.is_regular {
            write_and_rename(&self.path, &text, overwrite)
        } else if overwrite {
            write_directly(&self.path, &text)
        } else {
            Err(ErrorKind::AlreadyExists.into())
        };
        result.map_err(|error| write_error(&self.path, &error))
    }
}

/// Creates a temporary file in the folder of `path`, because a rename is atomic only within one file system.
fn create_temporary_beside(path: &Path) -> io::Result<NamedTempFile> {
    let mut builder = tempfile::Builder::new();
    builder.prefix(TEMPORARY_PREFIX).suffix(TEMPORARY_SUFFIX);

    // A temporary file is private to its owner. The result should have the permissions of the old file, or of a new one.
    #[cfg(unix)]
    {
        use std::os::unix::fs::PermissionsExt;
        let permissions = match std::fs::metadata(path) {
            Ok(existing) => existing.permissions(),
            Err(_) => std::fs::Permissions::from_mode(0o666),
        };
        builder.permissions(permissions);
    }
    builder.tempfile_in(folder_of(path))
}

fn folder_of(path: &Path) -> &Path {
    path.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."))
}

/// Writes the text to a temporary file, and renames that to `path` once it is on the disk.
fn write_and_rename(path: &Path, text: &dyn Display, overwrite: bool) -> io::Result<()> {
    remove_abandoned_files(folder_of(path));

    let temporary = create_temporary_beside(path)?;
    // The lock shows that the file is in use. Where locks fail, no file counts as abandoned.
    let _ = temporary.as_file().try_lock();
    // The umask has narrowed the old file's permissions. Some file systems cannot set any.
    #[cfg(unix)]
    if let Ok(existing) = std::fs::metadata(path) {
        let _ = temporary.as_file().set_permissions(existing.permissions());
    }
    write_buffered(temporary.as_file(), text)?;
    temporary.as_file().sync_all()?;

    let file = if overwrite { temporary.persist(path)? } else { temporary.persist_noclobber(path)? };
    unlock(&file);
    Ok(())
}

/// Writes a text while it is being formatted, so that a long one is never in memory as a whole.
fn write_buffered(file: &File, text: &dyn Display) -> io::Result<()> {
    let mut buffered = io::BufWriter::new(file);
    write!(buffered, "{text}")?;
    buffered.flush()
}

/// Removes the temporary files of processes that were killed while saving. Failing to do so is no reason not to save.
fn remove_abandoned_files(folder: &Path) {
    for entry in std::fs::read_dir(folder).into_iter().flatten().flatten() {
        let name = entry.file_name();
        let name = name.to_string_lossy();
        if name.starts_with(TEMPORARY_PREFIX)
            && name.ends_with(TEMPORARY_SUFFIX)
            && is_abandoned(&entry.path())
        {
            let _ = std::fs::remove_file(entry.path());
        }
    }
}

fn is_abandoned(temporary: &Path) -> bool {
    let Some((written, length)) = stamp(temporary) else { return false };
    let was_locked = length > 0 || written.elapsed().is_ok_and(|age| age > NEW_TEMPORARY_AGE);
    was_locked && File::open(temporary).is_ok_and(|file| file.try_lock_shared().is_ok())
}

/// Writes to a pipe or a device. It is no error if the reader stops reading early.
fn write_directly(path: &Path, text: &dyn Display) -> io::Result<()> {
    match write_buffered(&File::create(path)?, text) {
        Err(error) if error.kind() == ErrorKind::BrokenPipe => Ok(()),
        result => result,
    }
}
