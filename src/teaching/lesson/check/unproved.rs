//! Finds what a text states without a proof: numbers that come from nowhere, colors, and sentences about a node that
//! cite no claim.
//!
//! The search works on the source of the text, with its markup masked. Masking keeps every byte position, so a finding
//! can be located in the file.

use super::OK;
use super::citations::is_cited;
use super::literals::{Literals, is_word_char, numbers};
use crate::i18n::Language;
use crate::model::{NodeId, UiText};
use crate::teaching::lesson::markup::{Reference, Text};
use pulldown_cmark::{Event, Parser, Tag};
use std::ops::Range;

/// Replaces bytes that are markup rather than prose.
const MASK: u8 = 1;
/// Replaces the start of a reference to a claim or a source.
const REFERENCE_MASK: u8 = 2;
const SENTENCE_ENDS: [char; 6] = ['.', '!', '?', '。', '！', '？'];
/// Color names, which texts must avoid because the learner's terminal may show other colors or none.
const COLORS: [(Language, &[&str]); 2] = [
    (Language::En, &["red", "green", "blue", "yellow", "orange", "purple", "grey", "gray"]),
    (Language::Zh, &["红色", "绿色", "蓝色", "黄色", "橙色", "紫色", "灰色"]),
];

/// An unproved statement.
pub(super) struct Finding {
    /// Its byte offset in the text.
    pub offset: usize,
    pub message: UiText,
}

impl Finding {
    fn new(offset: usize, key: &'static str, word: String) -> Finding {
        Finding { offset, message: UiText::plain(key).with("word", word) }
    }
}

/// The source of a text, with its references, placeholders and the numbers of its lists masked.
pub(super) struct MaskedText {
    text: String,
    /// The byte ranges that the author has exempted with `ok`.
    exempt: Vec<Range<usize>>,
}

impl MaskedText {
    pub fn new(text: &Text) -> MaskedText {
        let source = text.source();
        let mut bytes: Vec<u8> = source.bytes().collect();
        for reference in &text.references {
            mask_reference(&mut bytes, source, reference);
        }
        for placeholder in &text.placeholders {
            bytes[placeholder.byte_range.clone()].fill(MASK);
        }
        for number in list_numbers(source) {
            bytes[number].fill(MASK);
        }

        let exempt = text.references.iter().filter(|reference| reference.id == OK);
        let exempt = exempt.map(|reference| reference.byte_range.clone()).collect();
        MaskedText { text: String::from_utf8(bytes).unwrap_or_default(), exempt }
    }

    fn is_exempt(&self, offset: usize) -> bool {
        self.exempt.iter().any(|range| range.contains(&offset))
    }

    /// The numbers that are written out although no command of the lesson has them.
    pub fn hard_coded_numbers(&self, literals: &Literals) -> Vec<Finding> {
        let mut findings = Vec::new();
        for range in numbers(&self.text) {
            let number = &self.text[range.clone()];
            let is_fixed = literals.has_number(number) || literals.is_size(&self.text, range.start);
            if !is_fixed && !self.is_exempt(range.start) && !is_cited(&self.text, range.clone()) {
                findings.push(Finding::new(range.start, "check.number", number.into()));
            }
        }
        findings
    }

    /// The first mention of each color, unless it is a value that a client proposes.
    pub fn color_mentions(&self, language: Language, literals: &Literals) -> Vec<Finding> {
        let Some((_, names)) = COLORS.into_iter().find(|(known, _)| *known == language) else {
            return Vec::new();
        };

        let mut findings = Vec::new();
        for name in names.iter().filter(|name| !literals.has_word(name)) {
            if let Some(offset) = whole_words(&self.text, name).find(|offset| !self.is_exempt(*offset)) {
                findings.push(Finding::new(offset, "check.colour", name.to_string()));
            }
        }
        findings
    }

    /// The sentences that name a node, but are no question and cite neither a claim nor a source.
    pub fn unproved_sentences(&self) -> Vec<Finding> {
        let mut findings = Vec::new();
        for range in sentences(&self.text) {
            let sentence = &self.text[range.clone()];
            let is_question = sentence.trim_end().ends_with(['?', '？']);
            let has_reference = sentence.contains(char::from(REFERENCE_MASK));
            if is_question || has_reference {
                continue;
            }
            if let Some((offset, node)) = first_node(sentence) {
                findings.push(Finding::new(range.start + offset, "check.unproved", node.to_string()));
            }
        }
        findings
    }
}

/// Masks a reference in the bytes of a source text. Of `[[id|words]]`, the words stay visible. Any other reference is
/// masked as a whole.
fn mask_reference(bytes: &mut [u8], source: &str, reference: &Reference) {
    let Range { start, end } = reference.byte_range;
    let words_start = match source[start..end].find('|') {
        Some(bar) if !reference.is_source => start + bar + 1,
        _ => end,
    };
    bytes[start..words_start].fill(REFERENCE_MASK);
    if words_start == end {
        return;
    }

    let words_end = end - "]]".len();
    bytes[words_end..end].fill(MASK);

    // One claim may prove several sentences. Masking the punctuation between them makes them count as one.
    for (offset, punctuation) in source[words_start..words_end].match_indices(SENTENCE_ENDS) {
        let punctuation_start = words_start + offset;
        let punctuation_end = punctuation_start + punctuation.len();
        if punctuation_end < words_end {
            bytes[punctuation_start..punctuation_end].fill(MASK);
        }
    }
}

/// The byte ranges of the numbers with which the items of numbered lists begin. That of any other item is empty.
fn list_numbers(source: &str) -> impl Iterator<Item = Range<usize>> {
    let items = Parser::new(source).into_offset_iter().filter(|(event, _)| *event == Event::Start(Tag::Item));
    items.map(|(_, item)| {
        let from_marker = source[item.start..].trim_start();
        let after_number = from_marker.trim_start_matches(|ch: char| ch.is_ascii_digit());
        source.len() - from_marker.len()..source.len() - after_number.len()
    })
}

/// The byte ranges of the sentences in a text. A paragraph or a list item also ends a sentence.
fn sentences(text: &str) -> Vec<Range<usize>> {
    let mut sentences = Vec::new();
    let mut start = 0;
    for (offset, ch) in text.char_indices() {
        let end = offset + ch.len_utf8();
        let ends_sentence = match ch {
            '。' | '！' | '？' => true,
            '.' | '!' | '?' => !text[end..].starts_with(char::is_alphanumeric),
            '\n' => text[end..].starts_with(['\n', '-']),
            _ => false,
        };
        if ends_sentence {
            sentences.push(start..end);
            start = end;
        }
    }
    sentences.push(start..text.len());
    sentences
}

/// The first node in a text, and its position.
fn first_node(text: &str) -> Option<(usize, NodeId)> {
    for (start, _) in text.match_indices('n') {
        let end = start + "n1".len();
        let Some(Ok(node)) = text.get(start..end).map(str::parse) else { continue };
        if !text[..start].ends_with(is_word_char) && !text[end..].starts_with(is_word_char) {
            return Some((start, node));
        }
    }
    None
}

/// The byte offsets of a word, ignoring occurrences inside a longer ASCII word.
fn whole_words(text: &str, word: &str) -> impl Iterator<Item = usize> {
    text.match_indices(word).map(|(start, _)| start).filter(move |&start| {
        let follows_letter = text[..start].ends_with(|ch: char| ch.is_ascii_alphabetic());
        let precedes_letter = text[start + word.len()..].starts_with(|ch: char| ch.is_ascii_alphabetic());
        !follows_letter && !precedes_letter
    })
}
