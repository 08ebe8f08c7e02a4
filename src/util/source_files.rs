//! Tells synod's own files from others in the same folder, such as `.DS_Store` or an editor's backup.

use std::path::Path;

/// Whether a file has this extension and is not hidden. On some disks, macOS puts a `._a.toml` beside each `a.toml`.
pub(crate) fn is_source(path: &Path, extension: &str) -> bool {
    let is_hidden = path.file_name().is_some_and(|name| name.as_encoded_bytes().starts_with(b"."));
    !is_hidden && path.extension().is_some_and(|own| own == extension)
}
