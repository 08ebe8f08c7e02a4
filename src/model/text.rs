//! Helpers for text that users type and read.

use std::borrow::Cow;

/// Implements `Display` with the arguments of `format!`.
macro_rules! written {
    ($($kind:ty: $it:ident => $format:literal $(, $value:expr)*;)*) => {
        $(impl std::fmt::Display for $kind {
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                let $it = self;
                write!(f, $format $(, $value)*)
            }
        })*
    };
}
pub(crate) use written;

/// Begins and ends a code block in Markdown.
pub(crate) const FENCE: &str = "```";

/// Parses an unsigned decimal integer that consists only of digits.
pub fn number(text: &str) -> Option<u64> {
    (!text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())).then(|| text.parse().ok())?
}

/// Normalizes a file to UTF-8 with LF line endings. Handles CRLF and CR, a byte order mark, and UTF-16.
pub fn normalize_text(bytes: &[u8]) -> Cow<'_, [u8]> {
    let utf16 = |rest: &[u8], unit: fn([u8; 2]) -> u16| {
        let units: Vec<u16> =
            rest.chunks(2).map(|pair| unit([pair[0], *pair.get(1).unwrap_or(&0)])).collect();
        Cow::Owned(String::from_utf16_lossy(&units).into_bytes())
    };
    let text = match bytes {
        [0xff, 0xfe, rest @ ..] => utf16(rest, u16::from_le_bytes),
        [0xfe, 0xff, rest @ ..] => utf16(rest, u16::from_be_bytes),
        [0xef, 0xbb, 0xbf, rest @ ..] => Cow::Borrowed(rest),
        _ => Cow::Borrowed(bytes),
    };
    if memchr::memchr(b'\r', &text).is_none() {
        return text;
    }
    let is_end = |(at, _): &(usize, &u8)| !text[*at..].starts_with(b"\r\n");
    let chars = text.iter().enumerate().filter(is_end);
    Cow::Owned(chars.map(|(_, byte)| if *byte == b'\r' { b'\n' } else { *byte }).collect())
}

/// Returns whether a character is a control character or changes the text direction.
pub fn is_unsafe(ch: char) -> bool {
    ch.is_control()
        || matches!(ch, '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

/// Escapes control characters and characters that change the text direction.
pub fn plain(text: &str) -> Cow<'_, str> {
    if !text.contains(is_unsafe) {
        return Cow::Borrowed(text);
    }
    let spell = |ch: char| {
        if is_unsafe(ch) { ch.escape_unicode().to_string() } else { ch.to_string() }
    };
    Cow::Owned(text.chars().map(spell).collect())
}

/// Escapes a text for HTML and XML, in an element or in an attribute with double quotes.
pub(crate) fn escape_markup(text: &str) -> String {
    let text = plain(text).replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;");
    // XML forbids the last two code points of the Basic Multilingual Plane.
    text.replace('"', "&quot;").replace(['\u{fffe}', '\u{ffff}'], "\u{fffd}")
}

/// Escapes the same characters in JSON text, where serializers leave those outside ASCII as they are. They can occur
/// only inside strings, so the value stays the same.
pub(crate) fn plain_json(text: &str) -> Cow<'_, str> {
    let is_unescaped = |ch: char| ch >= ' ' && is_unsafe(ch);
    if !text.contains(is_unescaped) {
        return Cow::Borrowed(text);
    }
    let spell =
        |ch: char| if is_unescaped(ch) { format!("\\u{:04x}", u32::from(ch)) } else { ch.to_string() };
    Cow::Owned(text.chars().map(spell).collect())
}

/// Formats the items and joins them with a separator.
pub fn join<T: ToString>(items: impl IntoIterator<Item = T>, separator: &str) -> String {
    items.into_iter().map(|item| item.to_string()).collect::<Vec<_>>().join(separator)
}

/// Removes duplicates, keeping the order of first occurrence.
pub fn distinct<T: PartialEq>(items: impl IntoIterator<Item = T>) -> Vec<T> {
    let mut all = Vec::new();
    for item in items {
        if !all.contains(&item) {
            all.push(item);
        }
    }
    all
}

/// Groups values by key, keeping the order of first occurrence.
pub fn grouped<K: PartialEq, T>(pairs: impl IntoIterator<Item = (K, T)>) -> Vec<(K, Vec<T>)> {
    let mut all: Vec<(K, Vec<T>)> = Vec::new();
    for (key, item) in pairs {
        match all.iter_mut().find(|(known, _)| *known == key) {
            Some((_, items)) => items.push(item),
            None => all.push((key, vec![item])),
        }
    }
    all
}

/// Returns the longest start of a text whose characters have a total `size` of at most `max`.
pub(crate) fn prefix(text: &str, max: usize, size: impl Fn(char) -> usize) -> &str {
    let mut total = 0;
    let overflows = |ch: char| {
        total += size(ch);
        total > max
    };
    &text[..text.find(overflows).unwrap_or(text.len())]
}

/// Truncates text to `max` characters, and appends an ellipsis if anything was removed.
pub fn clip(text: &str, max: usize) -> Cow<'_, str> {
    let kept = prefix(text, max, |_| 1);
    if kept.len() < text.len() { Cow::Owned(format!("{kept}…")) } else { Cow::Borrowed(text) }
}

/// Returns the candidate that is most similar to the input, if it is close enough to be a likely typo, or else the only
/// one that the input abbreviates.
pub fn nearest<'a>(input: &str, candidates: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    const MIN_ABBREVIATION: usize = 3;

    // Capitals and the signs between the words of a name make no difference.
    let normalize = |word: &str| word.to_lowercase().replace(['_', ' '], "-");
    let input = normalize(input);
    let length = input.chars().count();
    let limit = match length {
        0..=5 => 1,
        6..=11 => 2,
        _ => 3,
    };

    let candidates: Vec<&str> = distinct(candidates);
    let typo = candidates
        .iter()
        .map(|word| (distance(&input, &normalize(word)), *word))
        .filter(|(distance, word)| *distance <= limit && *distance < word.chars().count().max(2))
        .min_by_key(|(distance, _)| *distance);
    if let Some((_, word)) = typo {
        return Some(word);
    }

    let mut completions = candidates.into_iter().filter(|word| normalize(word).starts_with(&input));
    match (completions.next(), completions.next()) {
        (Some(only), None) if length >= MIN_ABBREVIATION => Some(only),
        _ => None,
    }
}

/// Returns the edit distance, including transpositions, between the first 64 characters of two words.
fn distance(from: &str, to: &str) -> usize {
    let [from, to] = [from, to].map(|word| word.chars().take(64).collect::<String>());
    strsim::osa_distance(&from, &to)
}

old_names!(model::text);
