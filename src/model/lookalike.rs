//! Characters that look like ASCII: what input methods, word processors and PDFs put in place of what was typed.
//!
//! Unicode's compatibility decomposition covers full-width forms, ligatures, subscripts, mathematical letters and most
//! spaces. The table adds the punctuation that has no decomposition.
//!
//! To *fold* a text is to replace these characters: `ｎ１→ｎ２` becomes `n1->n2`. A parser works on the folded text, and
//! [`Rewritten`] maps its errors back to what the user typed.

use super::{Datum, Diagnostic};
use crate::util::text::is_control_or_bidi;
use std::borrow::Cow;
use std::sync::Arc;
use unicode_normalization::char::decompose_compatible;
use unicode_width::UnicodeWidthChar;

/// Each row has several characters, and the ASCII text that every one of them stands for.
const PUNCTUATION: [(&str, &str); 18] = [
    ("‘’‚‛′´ʼ", "'"),
    ("“”„‟″「」『』«»", "\""),
    ("‐‑‒–—―−﹘ー─━", "-"),
    ("。｡", "."),
    ("、､", ","),
    ("《〈⟨‹", "<"),
    ("》〉⟩›", ">"),
    ("【〔〖", "["),
    ("】〕〗", "]"),
    ("│┃∣丨¦", "|"),
    ("∶꞉", ":"),
    ("〜∼", "~"),
    ("→⟶⇒➔➜", "->"),
    ("←⟵", "<-"),
    ("↔⟷⇔⇄", "<->"),
    ("≠", "!="),
    ("≤⩽", "<="),
    ("≥⩾", ">="),
];

/// Returns whether a character has no shape: a zero-width space or joiner, a soft hyphen, a direction mark, a variation
/// selector or a byte order mark.
pub(crate) fn is_invisible(ch: char) -> bool {
    matches!(ch, '\u{ad}' | '\u{200b}'..='\u{200f}' | '\u{2060}' | '\u{fe00}'..='\u{fe0f}' | '\u{feff}')
}

/// The ASCII text that a character outside ASCII stands for, if any. It is empty for an invisible character.
pub(crate) fn ascii_for(ch: char) -> Option<Cow<'static, str>> {
    if ch.is_ascii() {
        return None;
    }
    if is_invisible(ch) {
        return Some("".into());
    }
    if ch.is_whitespace() {
        return Some(" ".into());
    }
    if let Some((_, ascii)) = PUNCTUATION.iter().find(|(lookalikes, _)| lookalikes.contains(ch)) {
        return Some((*ascii).into());
    }

    let mut decomposed = String::new();
    decompose_compatible(ch, |part| decomposed.push(part));
    if decomposed.is_ascii() { Some(decomposed.into()) } else { None }
}

/// The single ASCII character that a character stands for, or else the character itself.
pub(crate) fn fold_char(ch: char) -> char {
    match ascii_for(ch).as_deref().map(str::as_bytes) {
        Some([ascii]) => char::from(*ascii),
        _ => ch,
    }
}

/// Replaces every character that stands for ASCII text.
pub(crate) fn fold_to_ascii(text: &str) -> Cow<'_, str> {
    if text.is_ascii() {
        return text.into();
    }

    let mut folded = String::new();
    for ch in text.chars() {
        match ascii_for(ch) {
            Some(ascii) => folded.push_str(&ascii),
            None => folded.push(ch),
        }
    }
    folded.into()
}

/// Replaces one character of a line by those that it stands for, which all keep its column.
pub(crate) fn fold_keeping_column((ch, column): (char, usize)) -> impl Iterator<Item = (char, usize)> {
    let chars: Vec<char> = match ascii_for(ch) {
        Some(ascii) => ascii.chars().collect(),
        None => vec![ch],
    };
    chars.into_iter().map(move |ch| (ch, column))
}

/// The option that a word looks like, if a word processor or an input method has changed its dashes: `--lang` for
/// `–lang`.
pub(crate) fn as_cli_option(word: &str) -> Option<String> {
    if word.is_ascii() {
        return None;
    }

    let folded = fold_to_ascii(word);
    let name = folded.strip_prefix('-')?.trim_start_matches('-');
    if !name.starts_with(|ch: char| ch.is_ascii_alphabetic()) {
        return None;
    }

    let dashes = if name.len() == 1 { "-" } else { "--" };
    Some(format!("{dashes}{name}"))
}

/// A rewritten text that remembers where each of its characters came from, so that errors can quote the original.
#[derive(Default)]
pub(crate) struct Rewritten {
    pub text: String,
    /// The column in the original of each character, from 1.
    columns: Vec<usize>,
}

impl FromIterator<(char, usize)> for Rewritten {
    fn from_iter<T: IntoIterator<Item = (char, usize)>>(chars: T) -> Rewritten {
        let (text, columns) = chars.into_iter().unzip();
        Rewritten { text, columns }
    }
}

impl Rewritten {
    /// The column in the original for a column of the rewritten text.
    pub(crate) fn original_column(&self, column: usize) -> usize {
        match self.columns.get(column.saturating_sub(1)) {
            Some(original) => *original,
            // An error can also point just past the end.
            None => self.columns.last().map_or(1, |last| last + 1),
        }
    }

    /// Turns an error about the rewritten text into one about the original.
    pub(crate) fn map_error_to_original(&self, mut error: Diagnostic, original: &str) -> Diagnostic {
        let Some(column) = error.column else { return error };

        // 1. Point at the column in the original.
        let original_column = self.original_column(column);
        error.column = Some(original_column);

        // 2. Quote the word as it was typed.
        let Some(word) = quoted_word(&mut error) else { return error };
        let stray = stray_character(word);
        if let Some(typed) = self.original_word(word, column, original) {
            *word = typed.into();
        }

        // 3. If the word has a character that the user may take for ASCII, report that character instead.
        let Some(stray) = stray else { return error };
        let stray_error = Diagnostic::about_word("input.character", word)
            .with("character", stray.to_string())
            .with("code", format!("U+{:04X}", u32::from(stray)))
            .at_column(original_column);
        Diagnostic { suggestion: error.suggestion, ..stray_error }
    }

    /// Returns how a word was typed in the original, if the rewritten text has that word at this column.
    fn original_word(&self, word: &str, column: usize, original: &str) -> Option<String> {
        let length = word.chars().count();
        let at_column = self.text.chars().skip(column.saturating_sub(1)).take(length);
        if length == 0 || !at_column.eq(word.chars()) {
            return None;
        }

        let first = self.original_column(column);
        let last = self.original_column(column + length - 1);
        Some(original.chars().skip(first - 1).take(last + 1 - first).collect())
    }
}

/// Returns the word that an error quotes, if it has one.
fn quoted_word(error: &mut Diagnostic) -> Option<&mut Arc<str>> {
    match error.message.arguments.iter_mut().find(|(name, _)| *name == "word")? {
        (_, Datum::Text(word)) => Some(word),
        _ => None,
    }
}

/// Finds a character outside ASCII that is easily overlooked: a sign, or a letter among Latin ones, such as the
/// Cyrillic `с`.
fn stray_character(word: &str) -> Option<char> {
    let has_ascii = word.contains(|ch: char| ch.is_ascii_alphanumeric());

    for ch in word.chars().filter(|&ch| !ch.is_ascii() && !is_control_or_bidi(ch)) {
        // Wide letters are plainly Chinese, Japanese or Korean.
        let is_wide = ch.width() == Some(2);
        if !ch.is_alphabetic() || (has_ascii && !is_wide) {
            return Some(ch);
        }
    }
    None
}
