//! Lists the folders of the repository.

use std::path::{Path, PathBuf};

/// The sorted paths in a folder, without those that a file manager or an editor has left there. A relative path starts
/// at the root of the repository.
pub fn paths_in(folder: impl AsRef<Path>) -> Vec<PathBuf> {
    let entries = Path::new(env!("CARGO_MANIFEST_DIR")).join(folder).read_dir().unwrap().map(Result::unwrap);
    let own = entries.filter(|entry| !is_foreign(&entry.file_name().to_string_lossy()));
    let mut paths: Vec<PathBuf> = own.map(|entry| entry.path()).collect();
    paths.sort();
    paths
}

fn is_foreign(name: &str) -> bool {
    name.starts_with(['.', '#']) || name.ends_with('~') || ["Thumbs.db", "desktop.ini"].contains(&name)
}
