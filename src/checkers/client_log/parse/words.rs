//! The words and values of a typed line. Quotes, brackets and signs may be the [lookalikes](crate::model::lookalike) of
//! input methods and PDFs.
//!
//! A line can be read as *words*, which only spaces separate, or as *tokens*, which parentheses and connectors such as
//! `->` separate too. So `get(x) -> 1` has three words, and its tokens are `get`, `(`, `x`, `)` and `1`.
//! [`fold_to_ascii`] and [`fold_char`] replace lookalikes with their ASCII forms.

use super::input::{Parsed, Problem, split_string, unescape};
use crate::model::linearizability::operation::is_nil;
use crate::model::lookalike::{ascii_for, fold_char, fold_to_ascii, is_invisible};

/// Signs that only connect an operation, its arguments and its result. Longer ones come first.
const CONNECTORS: [&str; 10] = ["-->", "->", "=>", "<-", ":=", "==", "=", ":", ",", ";"];

pub(super) fn is_space(ch: char) -> bool {
    ch.is_whitespace() || is_invisible(ch)
}

/// Returns whether the text holds at most a comment.
pub(super) fn is_blank(text: &str) -> bool {
    text.trim_start_matches(is_space).chars().next().is_none_or(|first| fold_char(first) == '#')
}

/// Removes a sign such as `->` from the start of a text, even if it is written with lookalikes such as `→`.
pub(super) fn strip_sign<'a>(text: &'a str, sign: &str) -> Option<&'a str> {
    let mut chars = text.chars();
    let mut unmatched = sign;
    while !unmatched.is_empty() {
        let ch = chars.next()?;
        unmatched = match ascii_for(ch) {
            Some(ascii) => unmatched.strip_prefix(&*ascii)?,
            None => unmatched.strip_prefix(ch)?,
        };
    }
    Some(chars.as_str())
}

pub(super) fn strip_connector(text: &str) -> Option<&str> {
    CONNECTORS.iter().find_map(|sign| strip_sign(text, sign))
}

/// The rest of a line that begins with a number, as in `1.`, `1)`, `(1)`, `[1]`, `1:` or a bare `1`.
pub(super) fn strip_line_number(line: &str) -> Option<&str> {
    let at_number = line.trim_start_matches(|ch| is_space(ch) || matches!(fold_char(ch), '(' | '['));
    let after_number = at_number.trim_start_matches(char::is_numeric);
    let rest = after_number.trim_start_matches(may_follow_line_number);

    let has_number = after_number.len() < at_number.len();
    let has_separator = rest.len() < after_number.len();
    if has_number && has_separator { Some(rest) } else { None }
}

fn may_follow_line_number(ch: char) -> bool {
    is_space(ch) || ch == '、' || ".)]:,;".contains(fold_char(ch))
}

/// Splits off the quoted text at the start, with its quotes. A curly or single quote that is never closed is a letter.
fn split_quoted(text: &str) -> Parsed<'_, Option<(&str, &str)>> {
    let mut chars = text.char_indices();
    let quote = match chars.next() {
        Some((_, '"')) => return split_string(text).map(Some),
        Some((_, first)) if matches!(fold_char(first), '"' | '\'') => fold_char(first),
        _ => return Ok(None),
    };

    let Some((at, closer)) = chars.find(|(_, ch)| fold_char(*ch) == quote) else { return Ok(None) };
    let (quoted, rest) = text.split_at(at + closer.len_utf8());
    // Before a letter, the sign is an apostrophe.
    if rest.starts_with(char::is_alphanumeric) { Ok(None) } else { Ok(Some((quoted, rest))) }
}

/// Whether one pair of quotes encloses a whole text.
pub(super) fn is_quoted(text: &str) -> bool {
    matches!(split_quoted(text), Ok(Some((_, ""))))
}

/// The text of a word, without its quotes.
pub(super) fn text_of(word: &str) -> String {
    if word.is_ascii() && !matches!(word.as_bytes(), [b'"' | b'\'', ..]) {
        return word.into();
    }

    if is_quoted(word) {
        let mut inside = word.chars();
        let opening_quote = inside.next();
        inside.next_back();
        // Only straight double quotes have escapes.
        return if opening_quote == Some('"') { unescape(inside.as_str()) } else { inside.as_str().into() };
    }

    // Lookalikes are replaced only if that leaves plain ASCII. Punctuation within a Chinese value is part of the value.
    let folded = fold_to_ascii(word);
    if folded.is_ascii() { folded.into_owned() } else { word.into() }
}

/// The value of a word, or `None` for `nil`.
pub(super) fn value_of(word: &str) -> Option<String> {
    if is_nil(&fold_to_ascii(word)) { None } else { Some(text_of(word)) }
}

/// Returns whether a word is one of these, in any letter case.
pub(super) fn is_one_of(word: &str, names: &[&str]) -> bool {
    let word: &str = &fold_to_ascii(word);
    names.iter().any(|name| word.eq_ignore_ascii_case(name))
}

/// The length in bytes of a text up to its first space.
fn word_length(text: &str) -> usize {
    text.find(char::is_whitespace).unwrap_or(text.len())
}

/// The length in bytes of the parenthesis or unquoted word at the start of a text.
fn token_length(text: &str) -> usize {
    for (at, ch) in text.char_indices() {
        let is_parenthesis = matches!(fold_char(ch), '(' | ')');
        if is_parenthesis && at == 0 {
            return ch.len_utf8();
        }
        if is_parenthesis || ch.is_whitespace() || strip_connector(&text[at..]).is_some() {
            return at;
        }
    }
    text.len()
}

/// Reads a line word by word.
#[derive(Clone, Copy)]
pub(super) struct Words<'a> {
    /// The text that has not been read yet.
    pub rest: &'a str,
}

impl<'a> Words<'a> {
    pub(super) fn new(text: &'a str) -> Words<'a> {
        Words { rest: text }
    }

    /// Whether one of these signs comes next.
    pub(super) fn is_at_sign(&self, signs: &[&str]) -> bool {
        let text = self.rest.trim_start_matches(is_space);
        signs.iter().any(|sign| strip_sign(text, sign).is_some())
    }

    /// Returns the next word. Only spaces separate words.
    pub(super) fn next(&mut self) -> Parsed<'a, Option<&'a str>> {
        self.take(word_length)
    }

    /// Returns the next word, or the error `message_key` if there is none.
    pub(super) fn require(&mut self, message_key: &'static str) -> Parsed<'a, &'a str> {
        self.next()?.ok_or(Problem { message_key, source: self.rest })
    }

    /// Returns the next parenthesis or word. Connectors separate words too, and are skipped.
    pub(super) fn token(&mut self) -> Parsed<'a, Option<&'a str>> {
        while let Some(rest) = strip_connector(self.rest.trim_start_matches(is_space)) {
            self.rest = rest;
        }
        self.take(token_length)
    }

    /// Takes the next quoted text, or else as many bytes as `unquoted_length` says. A comment ends the line.
    fn take(&mut self, unquoted_length: impl FnOnce(&str) -> usize) -> Parsed<'a, Option<&'a str>> {
        if is_blank(self.rest) {
            return Ok(None);
        }

        let text = self.rest.trim_start_matches(is_space);
        let (taken, rest) = split_quoted(text)?.unwrap_or_else(|| text.split_at(unquoted_length(text)));
        self.rest = rest;
        Ok(Some(taken))
    }

    /// Takes the next token if it passes a test, which also sees what follows it.
    pub(super) fn token_if(
        &mut self,
        test: impl FnOnce(&str, Words<'a>) -> bool,
    ) -> Parsed<'a, Option<&'a str>> {
        let mut ahead = *self;
        let token = ahead.token()?.filter(|token| test(token, ahead));
        if token.is_some() {
            *self = ahead;
        }
        Ok(token)
    }

    /// Skips the next token if it is one of these, and returns whether it did.
    pub(super) fn skip(&mut self, tokens: &[&str]) -> Parsed<'a, bool> {
        Ok(self.token_if(|token, _| is_one_of(token, tokens))?.is_some())
    }
}
