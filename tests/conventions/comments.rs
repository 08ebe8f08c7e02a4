//! An explanation is written once, at its type or macro, and module comments link to it.

use crate::source::sources;
use std::collections::{BTreeMap, BTreeSet};

/// Two sibling modules may share a sentence, but a third copy needs a common place.
const MAX_COPIES: usize = 2;

/// A shorter sentence, such as "For example:", explains nothing.
const MIN_WORDS: usize = 4;

/// The paragraphs and list items of a file's module comment, without code, headings, tables and link definitions.
fn paragraphs(text: &str) -> Vec<String> {
    let mut prose = String::new();
    let mut is_code = false;
    for line in text.lines().filter_map(|line| line.strip_prefix("//!")).map(str::trim) {
        let is_fence = line.starts_with("```");
        is_code ^= is_fence;

        let is_link_definition = line.starts_with('[') && line.contains("]: crate::");
        if is_fence || is_code || is_link_definition || line.is_empty() || line.starts_with(['#', '|']) {
            prose.push('\n');
        } else if let Some(item) = line.strip_prefix("- ") {
            prose.push('\n');
            prose.push_str(item);
        } else {
            prose.push(' ');
            prose.push_str(line);
        }
    }

    prose.lines().map(String::from).collect()
}

/// The sentences of a file's module comment, however its lines are wrapped.
fn sentences(text: &str) -> Vec<String> {
    let mut found = Vec::new();
    for paragraph in paragraphs(text) {
        let words: Vec<&str> = paragraph.split_whitespace().collect();
        let sentences = words.split_inclusive(|word| word.ends_with(['.', '?', '!']));
        found.extend(sentences.filter(|words| words.len() >= MIN_WORDS).map(|words| words.join(" ")));
    }

    found
}

#[test]
fn no_sentence_is_pasted_into_three_module_comments() {
    let mut copies: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for (file, text) in ["src", "tests", "benches"].into_iter().flat_map(sources) {
        for sentence in sentences(&text) {
            copies.entry(sentence).or_default().insert(file.clone());
        }
    }
    assert!(copies.len() > 1000, "the module comments are not found");

    copies.retain(|_, files| files.len() > MAX_COPIES);
    assert!(
        copies.is_empty(),
        "explain each of these once, at its type or macro, and link to it: {copies:#?}"
    );
}

#[test]
fn a_sentence_is_found_across_lines_and_in_a_list() {
    let lines = [
        "//! Too short. A node votes",
        "//! once in a term.",
        "//! - A leader sends heartbeats.",
        "//! ```",
        "//! let this = is_not + prose;",
        "//! ```",
        "/// This describes an item.",
    ];

    assert_eq!(sentences(&lines.join("\n")), ["A node votes once in a term.", "A leader sends heartbeats."]);
}
