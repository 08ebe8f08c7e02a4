//! The lab's `save FILE` command. It saves the run as a script, as a lesson (`.toml`) or as a sequence diagram
//! (`.svg`). Only `save!` replaces an existing file, which is backed up first unless it is a saved run.

use crate::diagram::export::{Export, Format};
use crate::i18n::MessageCatalog;
use crate::model::Diagnostic;
use crate::session::Session;
use crate::storage::files::{self, AtomicFile, Kind};
use crate::storage::journal::complete_lines;
use crate::teaching::lesson::template;
use crate::util::text::markup_with_checksum;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

/// Backs up a file that is about to be replaced and returns the backup's path. A run saved by this program
/// needs no backup.
pub fn back_up(file: &str) -> Result<Option<PathBuf>, Diagnostic> {
    let path = Path::new(file);
    if files::kind(path) != Some(Kind::File) || is_replaceable(path) {
        return Ok(None);
    }

    let backup = files::free_name(path, "backup");
    files::copy(path, &backup).map_err(|error| files::write_error(&backup, &error))?;
    Ok(Some(backup))
}

/// Whether a file has no complete line, or holds nothing but a run.
fn is_replaceable(path: &Path) -> bool {
    let Ok(Ok(text)) = files::read_state_file(path).map(String::from_utf8) else { return false };
    complete_lines(&text).is_none_or(Session::is_saved_run)
}

/// Saves the run atomically.
pub fn run(
    session: &Session,
    file: &str,
    overwrite: bool,
    catalog: &MessageCatalog,
) -> Result<(), Diagnostic> {
    let path = Path::new(file);
    if files::kind(path) == Some(Kind::Other) {
        // A pipe without a reader would block the screen forever.
        return Err(files::write_error(file, &ErrorKind::Unsupported.into()));
    }

    // For a folder, `save!` would not help, so it gets the error from opening it below.
    if !overwrite && files::kind(path) != Some(Kind::Folder) && files::is_taken(path) {
        return Err(Diagnostic::from_key("error.saved-before").with("file", String::from(file)));
    }

    let target = AtomicFile::open(path)?;
    target.write(render(session, path, catalog), overwrite)
}

/// The run in the format that the extension of the file asks for.
fn render(session: &Session, path: &Path, catalog: &MessageCatalog) -> String {
    if Format::of_file(path) == Format::Svg {
        markup_with_checksum(&Export { format: Format::Svg, ..Export::default() }.write(session, catalog))
    } else if path.extension().is_some_and(|extension| extension == "toml") {
        let lesson_id = path.file_stem().unwrap_or_default().to_string_lossy();
        template::of_run(session, &lesson_id, catalog)
    } else {
        session.script()
    }
}
