//! Splits English and Chinese text into words, and knows which words stand for which.
//!
//! A change of script ends a word. Chinese has no spaces, so it is cut at the words of
//! `assets/curriculum/vocabulary.txt`, and what lies between those becomes overlapping pairs of characters.

use std::sync::LazyLock;

/// A number after this many letters is a word of its own, as in `figure8`, but not in `n2` or `p99`.
const LETTERS_BEFORE_NUMBER: usize = 3;

/// A word of the vocabulary. A word with several meanings has an entry for each.
#[derive(Debug)]
pub(super) struct Entry {
    pub word: &'static str,
    /// The terms that the word stands for, with spaces between them. A filler stands for none.
    pub stands_for: &'static str,
}

static VOCABULARY: LazyLock<Vec<Entry>> = LazyLock::new(|| {
    let lines = include_str!("../../../../assets/curriculum/vocabulary.txt").lines();

    let mut entries = Vec::new();
    for line in lines.filter(|line| !line.starts_with('#')) {
        let (terms, everyday_words) = line.split_once('<').unwrap_or((line, ""));
        let words = terms.split_ascii_whitespace().chain(everyday_words.split_ascii_whitespace());
        entries.extend(words.map(|word| Entry { word, stands_for: terms }));
    }
    entries.sort_unstable_by(|one, other| one.word.cmp(other.word));
    entries
});

/// The entries of the vocabulary whose words begin with a prefix, in alphabetical order.
pub(super) fn vocabulary(prefix: &str) -> impl Iterator<Item = &'static Entry> {
    let entries = VOCABULARY.as_slice();
    let first = entries.partition_point(|entry| entry.word < prefix);
    entries[first..].iter().take_while(move |entry| entry.word.starts_with(prefix))
}

/// Whether a word says nothing about the subject of a question, like "why" or "please".
pub(super) fn is_filler(word: &str) -> bool {
    vocabulary(word).next().is_some_and(|entry| entry.word == word && entry.stands_for.is_empty())
}

pub(super) fn is_chinese(ch: char) -> bool {
    matches!(ch, '\u{3400}'..='\u{9fff}')
}

/// The words of a text in lowercase.
pub(super) fn split(text: &str) -> Vec<String> {
    let text = text.to_lowercase();
    let mut rest = text.as_str();

    let mut words = Vec::new();
    while let Some(first) = rest.chars().next() {
        let length = if is_chinese(first) {
            let run = &rest[..rest.find(|ch| !is_chinese(ch)).unwrap_or(rest.len())];
            split_chinese(run, &mut words);
            run.len()
        } else if first.is_alphanumeric() {
            let word = leading_word(rest);
            words.push(word.into());
            word.len()
        } else {
            first.len_utf8()
        };
        rest = &rest[length..];
    }
    words
}

fn leading_word(text: &str) -> &str {
    let mut letters = 0;
    for (offset, ch) in text.char_indices() {
        let begins_number = ch.is_ascii_digit() && letters >= LETTERS_BEFORE_NUMBER;
        if begins_number || is_chinese(ch) || !ch.is_alphanumeric() {
            return &text[..offset];
        }
        letters = if ch.is_ascii_digit() { 0 } else { letters + 1 };
    }
    text
}

fn split_chinese(mut rest: &str, words: &mut Vec<String>) {
    let mut unknown = Vec::new();
    while let Some(first) = rest.chars().next() {
        // Of the words with which the text begins, the longest sorts last.
        let candidates = vocabulary(&rest[..first.len_utf8()]);
        if let Some(entry) = candidates.filter(|entry| rest.starts_with(entry.word)).last() {
            add_pairs(&std::mem::take(&mut unknown), words);
            words.push(entry.word.into());
            rest = &rest[entry.word.len()..];
        } else {
            unknown.push(first);
            rest = &rest[first.len_utf8()..];
        }
    }
    add_pairs(&unknown, words);
}

fn add_pairs(characters: &[char], words: &mut Vec<String>) {
    match characters {
        [] => {}
        [single] => words.push(single.to_string()),
        _ => words.extend(characters.windows(2).map(String::from_iter)),
    }
}
