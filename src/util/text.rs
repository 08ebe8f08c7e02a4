//! Helpers for text that users type and read: parsing numbers, escaping, joining, truncating and suggesting words.

use siphasher::sip::SipHasher24;
use std::borrow::Cow;

/// Begins and ends a code block in Markdown.
pub(crate) const FENCE: &str = "```";

/// Ends a text with a comment between `start` and `end`, by which synod later knows it as its own output. The comment
/// has a checksum, so that it no longer counts once the user has edited the text.
pub(crate) fn with_checksum(text: &str, start: &str, end: &str) -> String {
    let checksum = SipHasher24::new().hash(text.as_bytes()) as u32;
    format!("{text}{start} synod {checksum:08x}{end}\n")
}

/// Like [`with_checksum`], for SVG or HTML.
pub(crate) fn markup_with_checksum(text: &str) -> String {
    with_checksum(text, "<!--", " -->")
}

/// Parses an unsigned decimal integer that consists only of digits.
pub fn parse_number(text: &str) -> Option<u64> {
    // `parse` alone would also accept a leading `+`.
    if !text.bytes().all(|byte| byte.is_ascii_digit()) {
        return None;
    }
    text.parse().ok()
}

/// Returns whether a character is a control character or changes the text direction.
pub fn is_control_or_bidi(ch: char) -> bool {
    ch.is_control()
        || matches!(ch, '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

/// Escapes control characters and characters that change the text direction.
pub fn escape_controls(text: &str) -> Cow<'_, str> {
    escape_where(text, is_control_or_bidi, |ch| ch.escape_unicode().to_string())
}

/// Replaces the characters that need it with their escapes. The text is copied only if there are any.
fn escape_where(text: &str, needs_escape: impl Fn(char) -> bool, escape: fn(char) -> String) -> Cow<'_, str> {
    if !text.contains(&needs_escape) {
        return Cow::Borrowed(text);
    }

    let mut escaped = String::new();
    for ch in text.chars() {
        if needs_escape(ch) {
            escaped.push_str(&escape(ch));
        } else {
            escaped.push(ch);
        }
    }
    Cow::Owned(escaped)
}

/// Escapes a text for HTML and XML, in an element or in an attribute with double quotes.
pub(crate) fn escape_markup(text: &str) -> String {
    let text = escape_controls(text).replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;");
    // XML forbids the last two code points of the Basic Multilingual Plane.
    text.replace('"', "&quot;").replace(['\u{fffe}', '\u{ffff}'], "\u{fffd}")
}

/// Escapes the [unsafe](is_control_or_bidi) characters that a JSON serializer leaves as they are. They can occur only
/// inside strings, so the value stays the same.
pub(crate) fn escape_controls_in_json(text: &str) -> Cow<'_, str> {
    escape_where(text, |ch| ch >= ' ' && is_control_or_bidi(ch), |ch| format!("\\u{:04x}", u32::from(ch)))
}

/// Formats the items and joins them with a separator.
pub fn join<T: ToString>(items: impl IntoIterator<Item = T>, separator: &str) -> String {
    items.into_iter().map(|item| item.to_string()).collect::<Vec<_>>().join(separator)
}

/// Turns `prev_log_index` into `prevLogIndex`.
pub(crate) fn camel_case(name: &str) -> String {
    let mut words = name.split('_');
    let mut text = String::from(words.next().unwrap_or_default());
    text.extend(words.map(capitalized));
    text
}

pub(crate) fn capitalized(word: &str) -> String {
    let mut chars = word.chars();
    let first = chars.next().map(|first| first.to_ascii_uppercase());
    first.into_iter().chain(chars).collect()
}

/// Removes duplicates, keeping the order of first occurrence.
pub fn distinct<T: PartialEq>(items: impl IntoIterator<Item = T>) -> Vec<T> {
    let mut unique = Vec::new();
    for item in items {
        if !unique.contains(&item) {
            unique.push(item);
        }
    }
    unique
}

/// Groups values by key, keeping the order of first occurrence.
pub fn grouped<K: PartialEq, T>(pairs: impl IntoIterator<Item = (K, T)>) -> Vec<(K, Vec<T>)> {
    let mut groups: Vec<(K, Vec<T>)> = Vec::new();
    for (key, item) in pairs {
        match groups.iter_mut().find(|(known, _)| *known == key) {
            Some((_, items)) => items.push(item),
            None => groups.push((key, vec![item])),
        }
    }
    groups
}

/// Merges each item with the first earlier one for which `merged` has a result.
pub(crate) fn merge_by<T>(
    items: impl IntoIterator<Item = T>,
    merged: impl Fn(&T, &T) -> Option<T>,
) -> Vec<T> {
    let mut result = Vec::new();
    'items: for item in items {
        for earlier in &mut result {
            if let Some(both) = merged(earlier, &item) {
                *earlier = both;
                continue 'items;
            }
        }
        result.push(item);
    }
    result
}

/// Returns the longest start of a text whose characters have a total `size` of at most `max`.
pub(crate) fn longest_prefix(text: &str, max: usize, size: impl Fn(char) -> usize) -> &str {
    let mut total = 0;
    for (offset, ch) in text.char_indices() {
        total += size(ch);
        if total > max {
            return &text[..offset];
        }
    }
    text
}

/// Truncates text to `max` characters, and appends an ellipsis if anything was removed.
pub fn clip(text: &str, max: usize) -> Cow<'_, str> {
    let kept = longest_prefix(text, max, |_| 1);
    if kept.len() < text.len() { Cow::Owned(format!("{kept}…")) } else { Cow::Borrowed(text) }
}

/// Returns the candidate that is most similar to the input, if it is close enough to be a likely typo, or else the only
/// one that the input abbreviates.
pub fn nearest<'a>(input: &str, candidates: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    let input = normalize_name(input);
    let candidates = distinct(candidates);
    correct_typo(&input, &candidates).or_else(|| complete_abbreviation(&input, &candidates))
}

/// A text in lower case and without separators, so that `multi_paxos.py` and `MultiPaxos.java` look alike.
pub(crate) fn loose_spelling(text: &str) -> String {
    text.to_lowercase().replace(['-', '_'], "")
}

/// Capitals and the signs between the words of a name make no difference to a suggestion.
fn normalize_name(name: &str) -> String {
    name.to_lowercase().replace(['_', ' '], "-")
}

/// Returns the first of the closest candidates, if it is close enough. A longer input may have more typos.
fn correct_typo<'a>(input: &str, candidates: &[&'a str]) -> Option<&'a str> {
    let max_typos = match input.chars().count() {
        0..=5 => 1,
        6..=11 => 2,
        _ => 3,
    };

    let mut close_candidates = Vec::new();
    for &candidate in candidates {
        let typos = distance(input, &normalize_name(candidate));

        // Replacing every character is no typo, unless there is only one.
        let replaces_everything = typos >= candidate.chars().count().max(2);
        if typos <= max_typos && !replaces_everything {
            close_candidates.push((typos, candidate));
        }
    }

    let (_, closest) = close_candidates.into_iter().min_by_key(|(typos, _)| *typos)?;
    Some(closest)
}

/// Returns the candidate that starts with the input, if there is exactly one.
fn complete_abbreviation<'a>(input: &str, candidates: &[&'a str]) -> Option<&'a str> {
    const MIN_ABBREVIATION: usize = 3;

    if input.chars().count() < MIN_ABBREVIATION {
        return None;
    }

    let mut completions = candidates.iter().filter(|candidate| normalize_name(candidate).starts_with(input));
    let first = completions.next()?;
    let is_ambiguous = completions.next().is_some();
    if is_ambiguous { None } else { Some(first) }
}

/// Returns the edit distance, including transpositions, between two words.
fn distance(from: &str, to: &str) -> usize {
    /// The time grows with the product of the lengths, so only this many characters are compared.
    const MAX_CHARS: usize = 64;

    strsim::osa_distance(longest_prefix(from, MAX_CHARS, |_| 1), longest_prefix(to, MAX_CHARS, |_| 1))
}
