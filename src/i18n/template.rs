//! The syntax of catalog entries: arguments, plural forms and optional detail.

/// What `{{ … }}` asks for.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Format<'a> {
    /// The value itself.
    Value,
    /// A list with a conjunction before its last item.
    And,
    /// Such a list with each item in the English possessive.
    Whose,
    /// The value minus the argument with this name, or 0 if that is larger.
    Minus(&'a str),
    /// One of two words, depending on whether the value counts as one.
    Plural { one: &'a str, other: &'a str },
}

/// Splits a text at the first doubled `brace`. Searching for a character needs no setup, unlike searching for a string.
pub(super) fn split_at_pair(text: &str, brace: char) -> Option<(&str, &str)> {
    let (at, _) = text.match_indices(brace).find(|(at, _)| text[at + 1..].starts_with(brace))?;
    Some((&text[..at], &text[at + 2..]))
}

/// Splits the text between `{{` and `}}` into the name of an argument and its format.
pub(super) fn placeholder(text: &str) -> (&str, Format<'_>) {
    if !text.trim().contains(' ') {
        return (text.trim(), Format::Value);
    }
    let mut parts = text.split(" | ").map(str::trim);
    let name = parts.next().unwrap_or_default();
    match (parts.next(), parts.next()) {
        (Some(one), Some(other)) => (name, Format::Plural { one, other }),
        (Some("and"), None) => (name, Format::And),
        (Some("whose"), None) => (name, Format::Whose),
        _ => {
            name.split_once(" - ").map_or((name, Format::Value), |(name, other)| (name, Format::Minus(other)))
        }
    }
}

/// The arguments of an entry, with their formats.
pub(super) fn placeholders(entry: &str) -> impl Iterator<Item = (&str, Format<'_>)> {
    entry.split("{{").skip(1).filter_map(|rest| split_at_pair(rest, '}')).map(|(text, _)| placeholder(text))
}

/// Keeps or removes the parts of an entry between `{+` and `+}`.
pub(super) fn at_level(entry: &str, detailed: bool) -> String {
    let (mut text, mut rest) = (String::new(), entry);
    while let Some((before, after)) = rest.split_once("{+") {
        let (detail, after) = after.split_once("+}").unwrap_or((after, ""));
        text.push_str(before);
        text.push_str(if detailed { detail } else { "" });
        rest = after;
    }
    text + rest
}

/// Removes single spaces between Chinese characters, which appear around arguments that turn out to be Chinese.
pub(super) fn join_chinese(text: String) -> String {
    let is_wide = |ch: Option<&char>| ch.is_some_and(|ch| *ch >= '\u{3000}');
    if text.is_ascii() {
        return text;
    }
    let chars: Vec<char> = text.chars().collect();
    let joins =
        |at: usize| chars[at] == ' ' && at > 0 && is_wide(chars.get(at - 1)) && is_wide(chars.get(at + 1));
    (0..chars.len()).filter(|at| !joins(*at)).map(|at| chars[at]).collect()
}
