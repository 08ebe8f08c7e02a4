//! Which existing files an output option may replace. A file is the user's work unless [`OutputKind::may_replace`]
//! knows that it is not.

use crate::model::Diagnostic;
use crate::storage::files;
use crate::util::text::{markup_with_checksum, with_checksum};
use std::path::Path;

/// The line in the head of every page.
const PAGE_MARK: &str = "<meta name=\"generator\" content=\"synod\">";
/// What precedes the command on an answer key. No other page has it.
const KEY_MARK: &str = "<p class=\"dim\"><code>synod practice --sheet ";

/// What an option writes.
#[derive(Clone, Copy)]
pub enum OutputKind<'a> {
    /// Plain text, which has no place for a mark.
    Text(&'a str),
    Svg,
    /// Any HTML but an answer key.
    Page,
    Mermaid,
    Trace,
    /// A script that synod has found.
    Script,
    AnswerKey {
        fingerprint: &'a str,
    },
}

impl OutputKind<'_> {
    /// Ends a text with a comment that lets the same kind of output replace it.
    pub fn with_checksum_comment(self, text: &str) -> String {
        match self {
            OutputKind::Mermaid => with_checksum(text, "%%", ""),
            OutputKind::Script => with_checksum(text, "#", ""),
            OutputKind::Svg | OutputKind::Page | OutputKind::AnswerKey { .. } => markup_with_checksum(text),
            OutputKind::Text(_) | OutputKind::Trace => text.into(),
        }
    }

    fn has_marked(self, text: &str) -> bool {
        let last_line = text.split_inclusive('\n').next_back().unwrap_or_default();
        text.strip_suffix(last_line).is_some_and(|body| self.with_checksum_comment(body) == text)
    }

    /// Whether this output may replace a file with the text `old`.
    fn may_replace(self, old: &str) -> bool {
        // A key may be the only record of the seed of an exam that has been printed.
        let is_key = old.contains(KEY_MARK);
        // The pages of versions up to 0.18 have no checksum.
        let is_unedited = || !old.contains("<!-- synod ") || self.has_marked(old);

        match self {
            OutputKind::Text(new) => old == new,
            OutputKind::Svg => self.has_marked(old) && !is_own_page(old),
            OutputKind::Mermaid | OutputKind::Script => self.has_marked(old),
            OutputKind::Page => is_own_page(old) && !is_key && is_unedited(),
            OutputKind::Trace => is_own_trace(old),
            OutputKind::AnswerKey { fingerprint } => {
                is_key && old.contains(&format!(" {fingerprint}</p>")) && is_unedited()
            }
        }
    }
}

fn is_own_page(text: &str) -> bool {
    text.starts_with("<!DOCTYPE html>") && text.lines().any(|line| line == PAGE_MARK)
}

fn is_own_trace(text: &str) -> bool {
    let header = serde_json::from_str::<serde_json::Value>(text.lines().next().unwrap_or_default());
    header.is_ok_and(|header| header["tool"] == env!("CARGO_PKG_NAME"))
}

/// Fails if writing a file would destroy something. A new file, an empty one and a device have nothing to lose.
pub fn check_overwrite(file: &Path, content: OutputKind<'_>) -> Result<(), Diagnostic> {
    if !file.metadata().is_ok_and(|file| file.is_file() && file.len() > 0) {
        return Ok(());
    }

    // Writing to a symbolic link replaces its target.
    let target = if file.is_symlink() {
        file.canonicalize().map_err(|error| files::read_error(file, &error))?
    } else {
        file.into()
    };
    let old = files::read_prefix(&target, files::MAX_BYTES)?;
    let old = String::from_utf8_lossy(&old);
    if content.may_replace(&old) {
        return Ok(());
    }

    let key = match content {
        _ if old.contains(KEY_MARK) => "error.overwrites-key",
        OutputKind::Text(_) => "kept.overwrites-text",
        _ => "error.overwrites",
    };
    Err(Diagnostic::from_key(key).with("file", target.display().to_string()))
}
