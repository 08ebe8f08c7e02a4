//! The syntax of catalog entries: arguments, plural forms and optional detail.
//!
//! For example, in `{{ count }} {{ count | vote | votes }}{+ in term {{ term }}+}`, each pair of double braces is a
//! *placeholder* for an argument. The text between `{+` and `+}` appears only at the detailed level.

use super::filter::{Adjustment, Filter};

/// What `{{ … }}` asks for.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Format<'a> {
    /// The value itself.
    Value,
    /// The phrase that a filter makes of the value.
    Filter(Filter),
    /// The same phrase, of a value that allows no [`Adjustment`].
    Fixed(Filter),
    /// The end of a log: the value is its last index, and the argument with this name its last term.
    LogEnd { term: &'a str },
    /// The value minus the argument with this name, or 0 if that is larger.
    Minus(&'a str),
    /// One of two words, depending on whether the value counts as one.
    Plural { one: &'a str, other: &'a str },
}

impl Format<'_> {
    /// Whether the entry stays right if the value is changed in this way.
    pub fn allows(&self, adjustment: Adjustment) -> bool {
        matches!(self, Format::Filter(filter) if filter.allows(adjustment))
    }

    /// Whether it prints a list with a conjunction.
    pub fn lists(&self) -> bool {
        matches!(self, Format::Filter(filter) | Format::Fixed(filter) if filter.has_conjunction())
    }

    /// Whether it prints the value in any other way.
    pub fn prints(&self) -> bool {
        !self.lists() && !matches!(self, Format::Minus(_) | Format::Plural { .. })
    }
}

/// Returns the text before and after the first doubled `brace`, such as `{{`.
pub(super) fn split_at_pair(text: &str, brace: u8) -> Option<(&str, &str)> {
    // `split_once` with a string would be simpler, but it has to set up its search on every call.
    let bytes = text.as_bytes();
    let index = memchr::memchr_iter(brace, bytes).find(|index| bytes.get(index + 1) == Some(&brace))?;
    Some((&text[..index], &text[index + 2..]))
}

/// Splits the text between `{{` and `}}` into the name of an argument and its format.
pub(super) fn placeholder(text: &str) -> (&str, Format<'_>) {
    // Most placeholders are only a name.
    let trimmed = text.trim_ascii();
    if !trimmed.as_bytes().contains(&b' ') {
        return (trimmed, Format::Value);
    }

    let mut parts = text.split(" | ").map(str::trim_ascii);
    let name = parts.next().unwrap_or_default();
    match (parts.next(), parts.next()) {
        (Some(one), Some(other)) => (name, Format::Plural { one, other }),
        (Some(filter), None) if let Some(term) = filter.strip_prefix("log-end ") => {
            (name, Format::LogEnd { term })
        }
        (Some(filter), None) if let Some(Ok(filter)) = filter.strip_suffix(" fixed").map(str::parse) => {
            (name, Format::Fixed(filter))
        }
        (Some(filter), None) if let Ok(filter) = filter.parse() => (name, Format::Filter(filter)),
        _ => match name.split_once(" - ") {
            Some((total, part)) => (total, Format::Minus(part)),
            None => (name, Format::Value),
        },
    }
}

/// The arguments of an entry, with their formats.
pub(super) fn placeholders(entry: &str) -> impl Iterator<Item = (&str, Format<'_>)> {
    let after_openings = entry.split("{{").skip(1);
    after_openings.filter_map(|rest| {
        let (inside, _) = split_at_pair(rest, b'}')?;
        Some(placeholder(inside))
    })
}

/// Keeps or removes the parts of an entry between `{+` and `+}`.
pub(super) fn at_level(entry: &str, detailed: bool) -> String {
    let mut text = String::new();
    let mut rest = entry;
    while let Some((before, opened)) = rest.split_once("{+") {
        let (detail, after) = opened.split_once("+}").unwrap_or((opened, ""));
        text.push_str(before);
        if detailed {
            text.push_str(detail);
        }
        rest = after;
    }
    text + rest
}

/// Removes single spaces between Chinese characters, which appear around arguments that turn out to be Chinese.
pub(super) fn join_chinese(text: String) -> String {
    if text.is_ascii() {
        return text;
    }

    let mut joined = String::with_capacity(text.len());
    let mut previous = None;
    let mut chars = text.chars().peekable();
    while let Some(ch) = chars.next() {
        let is_gap =
            ch == ' ' && previous.is_some_and(is_chinese) && chars.peek().copied().is_some_and(is_chinese);
        if !is_gap {
            joined.push(ch);
        }
        previous = Some(ch);
    }
    joined
}

/// Whether a character is Chinese, roughly: the block of CJK punctuation begins at U+3000, and the ideographs follow it.
fn is_chinese(ch: char) -> bool {
    ch >= '\u{3000}'
}
