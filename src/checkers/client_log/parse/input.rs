//! Slices of the input. All parsers work on them, so an error only has to name one to have a position.

/// An error whose position is that of a slice of the input.
#[derive(Clone, Copy)]
pub(super) struct Problem<'a> {
    /// The catalog key of the message.
    pub message_key: &'static str,
    /// It is empty if the error is about something that is missing there.
    pub source: &'a str,
}

pub(super) type Parsed<'a, T> = Result<T, Problem<'a>>;

/// The position in `text` of a slice of it.
pub(super) fn offset(text: &str, slice: &str) -> usize {
    slice.as_ptr().addr() - text.as_ptr().addr()
}

pub(super) fn newlines(text: &str) -> usize {
    text.bytes().filter(|byte| *byte == b'\n').count()
}

/// Finds the line numbers of slices that are given in the order of the text, without counting any line twice.
pub(super) struct LineCounter<'a> {
    text: &'a str,
    /// The byte offset up to which the lines are counted.
    position: usize,
    line: usize,
}

impl<'a> LineCounter<'a> {
    pub(super) fn new(text: &'a str) -> LineCounter<'a> {
        LineCounter { text, position: 0, line: 1 }
    }

    /// Moves on to a slice, and returns the number of the line on which it begins.
    pub(super) fn advance_to(&mut self, slice: &str) -> usize {
        let position = offset(self.text, slice);
        self.line += newlines(&self.text[self.position..position]);
        self.position = position;
        self.line
    }
}

pub(super) fn is_number(word: &str) -> bool {
    !word.is_empty() && word.bytes().all(|byte| byte.is_ascii_digit())
}

/// Splits off the string literal at the start of `text`, with its quotes.
pub(super) fn split_string(text: &str) -> Parsed<'_, (&str, &str)> {
    let mut is_escaped = false;
    for (position, byte) in text.bytes().enumerate().skip(1) {
        if byte == b'"' && !is_escaped {
            return Ok(text.split_at(position + 1));
        }
        is_escaped = byte == b'\\' && !is_escaped;
    }
    Err(Problem { message_key: "linearizable.unclosed", source: text })
}

/// Resolves the escapes in the text between two quotes.
pub(super) fn unescape(quoted: &str) -> String {
    let mut text = String::new();
    let mut rest = quoted;
    while let Some((before, after)) = rest.split_once('\\') {
        let mut chars = after.chars();
        text.push_str(before);
        match chars.next() {
            Some('n') => text.push('\n'),
            Some('r') => text.push('\r'),
            Some('t') => text.push('\t'),
            Some(ch @ ('"' | '\\')) => text.push(ch),
            // Any other escape stays as it is.
            other => {
                text.push('\\');
                text.extend(other);
            }
        }
        rest = chars.as_str();
    }
    text + rest
}
