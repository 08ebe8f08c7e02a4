//! How exported diagrams write a text: shortened, in ASCII, in a column, and in Mermaid.

use crate::model::NodeNames;
use crate::util::text::{clip, escape_controls};
use crate::util::text_layout::width;

/// A word with more characters is a value or the name of a node. As many remain of it as in a log entry.
const MAX_WORD_CHARS: usize = 24;

/// Shortens the long values in a text, so that one of them does not widen a whole figure.
pub(crate) fn with_short_values(text: &str, names: &NodeNames) -> String {
    let is_separator = |ch: char| " ，。；：、".contains(ch);
    let mut shortened = String::new();
    for piece in text.split_inclusive(is_separator) {
        let word = piece.trim_end_matches(is_separator);
        let is_name = || names.parse(word.trim_end_matches([',', ':'])).is_some();
        let short = clip(word, MAX_WORD_CHARS);
        shortened += if short == word || is_name() { word } else { &short };
        shortened += &piece[word.len()..];
    }
    shortened
}

/// Fills a text with blanks up to `columns`. A wider one stays whole.
pub(crate) fn padded(text: &str, columns: usize) -> String {
    format!("{text}{}", " ".repeat(columns.saturating_sub(width(text))))
}

/// Replaces the typographic signs that the program's own texts contain.
pub(crate) fn ascii_punctuation(text: &str) -> String {
    let signs =
        [("…", "..."), ("–", "-"), ("−", "-"), ("×", "*"), ("→", "->"), ("“", "\""), ("”", "\""), ("✓", "+")];
    signs.iter().fold(text.into(), |text: String, (sign, ascii)| text.replace(sign, ascii))
}

/// Escapes a text for Mermaid. Every character that is not known to be harmless becomes an entity, because Mermaid
/// reads statement separators, comments, directives, HTML, Markdown and formulas inside labels.
pub(crate) fn mermaid_text(text: &str) -> String {
    let mut escaped = String::new();
    for ch in escape_controls(text).chars() {
        if is_harmless_in_mermaid(ch) {
            escaped.push(ch);
        } else {
            escaped += &format!("#{};", u32::from(ch));
        }
    }
    escaped
}

fn is_harmless_in_mermaid(ch: char) -> bool {
    if ch.is_ascii() {
        ch.is_ascii_alphanumeric() || " .,()[]=+-'?".contains(ch)
    } else {
        // Mermaid uses `ﬂ°` and `¶ß` for its own escapes. The other two end a line.
        !matches!(ch, 'ﬂ' | '¶' | '\u{2028}' | '\u{2029}')
    }
}

/// A Mermaid diagram of this kind, with its statements indented below the first line.
pub(crate) fn mermaid_diagram(kind: &str, statements: &[String]) -> String {
    let mut diagram = format!("{kind}\n");
    for statement in statements {
        diagram += &format!("    {statement}\n");
    }
    diagram
}
