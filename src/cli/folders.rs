//! Lists a folder that the user has named.

use crate::model::Diagnostic;
use crate::storage::files;
use std::path::{Path, PathBuf};

/// What archivers and file managers leave in a directory, in lower case.
const SYSTEM_FILES: [&str; 5] =
    ["__macosx", "thumbs.db", "desktop.ini", "$recycle.bin", "system volume information"];

/// The contents of a folder, sorted by name, without hidden files and those of the system.
pub(super) fn paths_in(folder: &Path) -> Result<Vec<PathBuf>, Diagnostic> {
    let mut paths = Vec::new();
    for entry in std::fs::read_dir(folder).map_err(|error| files::read_error(folder, &error))? {
        let entry = entry.map_err(|error| files::read_error(folder, &error))?;
        let name = entry.file_name().to_string_lossy().to_lowercase();
        if !name.starts_with('.') && !SYSTEM_FILES.contains(&name.as_str()) {
            paths.push(entry.path());
        }
    }
    paths.sort();
    Ok(paths)
}
