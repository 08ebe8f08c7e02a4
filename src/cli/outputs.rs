//! Which existing files an output option may replace. A file is the user's work unless [`OutputKind::may_replace`]
//! knows that it is not.

use crate::model::Diagnostic;
use crate::storage::files;
use siphasher::sip::SipHasher24;
use std::path::Path;

/// The files that a picture or a page replaces, so that its command can be repeated.
const PICTURE_EXTENSIONS: [&str; 4] = ["svg", "mmd", "html", "txt"];
/// How much of an existing file is read to tell what it is.
const SEARCHED_BYTES: u64 = 1024 * 1024;
/// The line in the head of every page.
const PAGE_MARK: &str = "<meta name=\"generator\" content=\"synod\">";
/// What precedes the command on an answer key. No other page has it.
const KEY_MARK: &str = "<p class=\"dim\"><code>synod practice --sheet ";

/// What an option writes.
#[derive(Clone, Copy)]
pub enum OutputKind<'a> {
    Picture,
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
    /// Ends a script or a Mermaid diagram with a comment that lets the same kind of output replace it. The comment has a
    /// checksum, so that it no longer counts once the user has edited the file.
    pub fn with_checksum_comment(self, text: &str) -> String {
        let comment = match self {
            OutputKind::Mermaid => "%%",
            OutputKind::Script => "#",
            OutputKind::Picture | OutputKind::Page | OutputKind::Trace | OutputKind::AnswerKey { .. } => {
                return text.into();
            }
        };
        let checksum = SipHasher24::new().hash(text.as_bytes()) as u32;
        format!("{text}{comment} synod {checksum:08x}\n")
    }

    fn has_marked(self, text: &str) -> bool {
        let last_line = text.split_inclusive('\n').next_back().unwrap_or_default();
        text.strip_suffix(last_line).is_some_and(|body| self.with_checksum_comment(body) == text)
    }

    /// Whether this output may replace a file that begins with the text `old`.
    fn may_replace(self, file: &Path, old: &str) -> bool {
        // A key may be the only record of the seed of an exam that has been printed.
        let is_key = old.contains(KEY_MARK);
        let extension = file.extension().unwrap_or_default();
        let is_picture =
            !is_key && PICTURE_EXTENSIONS.iter().any(|known| extension.eq_ignore_ascii_case(known));

        match self {
            OutputKind::Picture => is_picture,
            OutputKind::Page => is_picture || (!is_key && is_own_page(old)),
            OutputKind::Mermaid => is_picture || self.has_marked(old),
            OutputKind::Script => self.has_marked(old),
            OutputKind::Trace => is_own_trace(old),
            OutputKind::AnswerKey { fingerprint } => is_key && old.contains(&format!(" {fingerprint}</p>")),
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
    let old = files::read_prefix(&target, SEARCHED_BYTES)?;
    let old = String::from_utf8_lossy(&old);
    if content.may_replace(&target, &old) {
        return Ok(());
    }

    let key = if old.contains(KEY_MARK) { "error.overwrites-key" } else { "error.overwrites" };
    Err(Diagnostic::from_key(key).with("file", target.display().to_string()))
}
