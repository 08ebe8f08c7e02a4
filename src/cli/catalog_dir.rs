//! `SYNOD_CATALOG_DIR`: loads the message catalogs from a folder, so that an edited text can be tried without compiling.

use crate::i18n::{self, Language};
use crate::model::decoding::decode;
use crate::model::{Diagnostic, ErrorKind};
use crate::storage::files;
use crate::util::source_files::is_source;
use std::collections::BTreeMap;
use std::path::Path;

/// Replaces the embedded catalogs with `folder/<language>/*.toml`. A language without a subfolder keeps its catalog.
pub fn load(folder: &Path) -> Result<(), Diagnostic> {
    // Without this check, a misspelled folder would pass for one without any language.
    std::fs::read_dir(folder).map_err(|error| files::read_error(folder, &error))?;

    let mut catalogs = BTreeMap::new();
    for code in Language::codes() {
        let Ok(entries) = std::fs::read_dir(folder.join(code)) else { continue };
        let mut sources = Vec::new();
        for path in entries.flatten().map(|entry| entry.path()) {
            if is_source(&path, "toml") {
                sources.push(read_source(&path)?);
            }
        }
        catalogs.insert(code, sources);
    }

    i18n::replace_sources(catalogs);
    Ok(())
}

/// Reads and checks one catalog file. Its text is leaked, because catalogs live as long as the program.
fn read_source(path: &Path) -> Result<&'static str, Diagnostic> {
    let file = path.display().to_string();
    let text = decode(&files::read(&file)?).into_valid_text().map_err(|invalid| invalid.error_in(&file))?;
    let text: &'static str = String::leak(text);

    match i18n::check_source(text) {
        Ok(()) => Ok(text),
        Err(why) => Err(Diagnostic::from_key("error.read")
            .of_kind(ErrorKind::ReadFailed)
            .with("file", file)
            .with("why", why)),
    }
}
