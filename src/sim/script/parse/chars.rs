//! Characters that remember their column, so that an error in a tidied command can point at what the user typed.

use crate::model::NodeNames;
use crate::model::lookalike::fold_keeping_column;

/// A character of a command.
#[derive(Clone, Copy)]
pub(super) struct Char {
    pub ch: char,
    /// The column in the line as it was typed, from 1.
    pub column: usize,
}

impl Char {
    pub fn is_space(&self) -> bool {
        self.ch.is_whitespace()
    }

    /// Returns another character in the same column.
    pub fn replaced_by(self, ch: char) -> Char {
        Char { ch, ..self }
    }

    pub fn lowercase(self) -> Char {
        self.replaced_by(self.ch.to_ascii_lowercase())
    }

    /// Iterates over the ASCII characters that this one looks like, or else yields the character itself.
    pub fn to_ascii(self) -> impl Iterator<Item = Char> {
        fold_keeping_column((self.ch, self.column)).map(|(ch, column)| Char { ch, column })
    }
}

/// Returns the characters as a string.
pub(super) fn text(chars: &[Char]) -> String {
    chars.iter().map(|typed| typed.ch).collect()
}

/// Replaces lookalikes and capitals. The name that a node has in a recorded run keeps its capitals.
pub(super) fn folded(chars: &[Char], names: &NodeNames) -> Vec<Char> {
    let mut folded = Vec::new();
    for word in chars.split_inclusive(|typed| ends_name(typed.ch)) {
        let is_node = names.parse(text(word).trim_end_matches(ends_name)).is_some();
        for ascii in word.iter().flat_map(|typed| typed.to_ascii()) {
            folded.push(if is_node { ascii } else { ascii.lowercase() });
        }
    }
    folded
}

/// Whether a character can follow the name of a node.
fn ends_name(ch: char) -> bool {
    ch.is_whitespace() || matches!(ch, ',' | '>' | '|')
}

pub(super) fn starts_with(chars: &[Char], prefix: &str) -> bool {
    let start = chars.iter().take(prefix.chars().count());
    start.map(|typed| typed.ch).eq(prefix.chars())
}

pub(super) fn trim_start(chars: &[Char]) -> &[Char] {
    let spaces = chars.iter().take_while(|typed| typed.is_space()).count();
    &chars[spaces..]
}

pub(super) fn trim_end(chars: &[Char]) -> &[Char] {
    let spaces = chars.iter().rev().take_while(|typed| typed.is_space()).count();
    &chars[..chars.len() - spaces]
}

/// Removes the spaces at the end, and returns whether there were any.
pub(super) fn pop_spaces(chars: &mut Vec<Char>) -> bool {
    let length = trim_end(chars).len();
    let had_spaces = length < chars.len();
    chars.truncate(length);
    had_spaces
}

/// Given the text after an `=`, returns whether its first word is the value. It is not in `log= term=3`, where the
/// value is empty.
pub(super) fn value_follows(after: &[Char], has_space_before: bool) -> bool {
    let mut next_word = trim_start(after).iter().take_while(|typed| !typed.is_space());
    has_space_before || !next_word.any(|typed| typed.ch == '=')
}
