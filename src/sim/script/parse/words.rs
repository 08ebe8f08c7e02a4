//! The words of a command, each with its column, and the simplest things to parse from them.

use crate::model::{Diagnostic, ErrorKind, Facts};
use crate::sim::script::LocatedText;
use crate::util::text::parse_number;

/// A word of a command.
#[derive(Clone, Copy, Debug)]
pub struct Word<'a> {
    /// The word as it was typed.
    pub text: &'a str,
    /// The column in characters, from 1.
    pub column: usize,
}

/// An iterator over the remaining words of a command.
#[derive(Clone, Copy, Debug)]
pub struct CommandWords<'a> {
    /// The whole text, including the words that have been consumed.
    pub(super) line: &'a str,
    /// The number of bytes of `line` that have been consumed.
    offset: usize,
    /// The column at which `line` begins, from 1.
    start: usize,
}

impl<'a> Iterator for CommandWords<'a> {
    type Item = Word<'a>;

    fn next(&mut self) -> Option<Word<'a>> {
        let rest = self.peek_rest();
        let length = rest.text.find(char::is_whitespace).unwrap_or(rest.text.len());
        if length == 0 {
            return None;
        }

        self.offset += length;
        Some(Word { text: &rest.text[..length], column: rest.column })
    }
}

impl<'a> CommandWords<'a> {
    /// Creates an iterator over text that starts at column `start`, from 1.
    pub fn new(line: &'a str, start: usize) -> CommandWords<'a> {
        CommandWords { line, offset: 0, start }
    }

    /// Returns the rest of the line, trimmed, without consuming it.
    pub fn peek_rest(&mut self) -> Word<'a> {
        let remaining = &self.line[self.offset..];
        self.offset += remaining.len() - remaining.trim_start().len();
        Word { text: self.line[self.offset..].trim_end(), column: self.column() }
    }

    /// The column of the first character that has not been consumed.
    fn column(&self) -> usize {
        self.line[..self.offset].chars().count() + self.start
    }

    /// Returns the next word, or an error saying that `what` is missing.
    pub fn expect_word(&mut self, what: &'static str) -> Result<Word<'a>, Diagnostic> {
        self.next().ok_or_else(|| {
            Diagnostic::from_key("error.missing")
                .of_kind(ErrorKind::BadArgument)
                .with("what", what)
                .at_column(self.column())
        })
    }

    /// Fails if any word is left.
    pub fn expect_end(&mut self) -> Result<(), Diagnostic> {
        match self.next() {
            Some(word) => Err(bad_argument("error.too-much", word)),
            None => Ok(()),
        }
    }
}

impl Word<'_> {
    /// Returns whether the word refers to a node with the keyword `leader`.
    pub fn names_leader(&self) -> bool {
        self.text.split(['>', '-', ',', '=']).any(|name| name == Facts::LEADER_KEYWORD)
    }
}

impl LocatedText {
    /// Borrows the text as one word, even if it contains spaces.
    pub(in crate::sim::script) fn as_word(&self) -> Word<'_> {
        Word { text: &self.text, column: self.column }
    }
}

/// Creates an error about a word, at its column.
pub fn error_at(key: &'static str, word: Word<'_>) -> Diagnostic {
    Diagnostic::about_word(key, word.text).at_column(word.column)
}

/// Splits a list at its commas. Each item is trimmed, and keeps its own column.
pub(super) fn list_items(list: Word<'_>) -> impl Iterator<Item = Word<'_>> {
    let mut column = list.column;
    list.text.split(',').map(move |item| {
        let leading_spaces = item.chars().take_while(|ch| ch.is_whitespace()).count();
        let word = Word { text: item.trim(), column: column + leading_spaces };
        column += item.chars().count() + 1;
        word
    })
}

/// Parses `#2`, which counts from 1.
pub(super) fn ordinal(word: Word<'_>) -> Result<u64, Diagnostic> {
    match word.text.strip_prefix('#').and_then(parse_number) {
        Some(nth) if nth > 0 => Ok(nth),
        _ => Err(bad_argument("error.place", word)),
    }
}

/// Creates an error about an argument that is superfluous or malformed.
pub(crate) fn bad_argument(key: &'static str, word: Word<'_>) -> Diagnostic {
    error_at(key, word).of_kind(ErrorKind::BadArgument)
}

/// Parses the next word as a number.
pub(crate) fn expect_number(words: &mut CommandWords<'_>) -> Result<u64, Diagnostic> {
    let word = words.expect_word("number")?;
    parse_number(word.text).ok_or_else(|| bad_argument("error.number", word))
}

/// Parses a positive count, which defaults to 1.
pub(super) fn count_or_one(words: &mut CommandWords<'_>) -> Result<u64, Diagnostic> {
    let Some(word) = words.next() else { return Ok(1) };
    parse_number(word.text).filter(|count| *count > 0).ok_or_else(|| bad_argument("error.count", word))
}

/// Consumes the rest of the line, which must not be empty.
pub fn expect_rest(words: &mut CommandWords<'_>, what: &'static str) -> Result<LocatedText, Diagnostic> {
    let Word { text, column } = words.peek_rest();
    words.offset = words.line.len();
    if text.is_empty() {
        return Err(Diagnostic::from_key("error.missing")
            .of_kind(ErrorKind::BadArgument)
            .with("what", what)
            .at_column(column));
    }
    Ok(LocatedText { text: text.into(), column })
}
