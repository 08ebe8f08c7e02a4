//! The numbers and strings that occur in a lesson's commands. Texts and expressions may use only these.
//!
//! The parser catches misspelled facts, rules and roles. Any other string, as in `n1.accepted_value == 'Mommo'`, would
//! never be equal to anything, which would make "nobody has accepted it" true. Such a string must therefore occur in
//! the lesson's commands.

use crate::expr::CompiledExpr;
use crate::model::{Diagnostic, NodeId, majority_size};
use crate::teaching::lesson::format::Lesson;
use std::collections::BTreeSet;
use std::ops::Range;

/// The numbers and strings in the lesson's commands, which texts and expressions may repeat.
pub(super) struct Literals {
    numbers: BTreeSet<String>,
    words: BTreeSet<String>,
    /// The ways to state the size of the cluster or of its majority, which no run changes.
    sizes: Vec<String>,
}

impl Literals {
    pub(super) fn of(lesson: &Lesson) -> Literals {
        let sizes = size_phrases(lesson.setup.config.nodes);
        let mut literals = Literals { numbers: BTreeSet::new(), words: BTreeSet::new(), sizes };
        for command in lesson.commands() {
            literals.add_numbers(command.source.get_ref());
            literals.add_words(command.source.get_ref());
        }
        for setting in lesson.measurements().flat_map(|measure| &measure.varied_settings) {
            literals.add_numbers(setting.get_ref());
        }
        if let Some(goal) = lesson.goal() {
            for command in goal.wrong_solutions.iter().flatten() {
                literals.add_words(command.source.get_ref());
            }
        }
        literals
    }

    fn add_numbers(&mut self, text: &str) {
        self.numbers.extend(numbers(text).map(|range| text[range].to_string()));
    }

    fn add_words(&mut self, command: &str) {
        self.words.extend(command.split([' ', ',', ':', '=']).map(String::from));

        // A client's value is everything after the verb and the node.
        let value: Vec<&str> = command.split_whitespace().skip(2).collect();
        self.words.insert(value.join(" "));
    }

    pub(super) fn has_number(&self, number: &str) -> bool {
        self.numbers.contains(number)
    }

    pub(super) fn has_word(&self, word: &str) -> bool {
        self.words.contains(word)
    }

    /// Whether the number at this byte offset is part of a phrase such as "5 nodes" or "3 of 5".
    pub(super) fn is_size(&self, text: &str, offset: usize) -> bool {
        let matches = self.sizes.iter().flat_map(|phrase| text.match_indices(phrase));
        let mut ranges = matches.map(|(start, phrase)| start..start + phrase.len());
        ranges.any(|range| range.contains(&offset) && !text[range.end..].starts_with(is_word_char))
    }

    /// An error for the first string literal in an expression that no client writes.
    pub(super) fn unknown_string(&self, compiled: &CompiledExpr) -> Option<Diagnostic> {
        // These are the strings that the parser could not check against any list of names.
        let mut literals = compiled.open_texts.iter();
        let (column, word) =
            literals.find(|(_, word)| !is_number_or_ballot(word) && !self.words.contains(word))?;

        let error = Diagnostic::about_word("check.string", word).at_column(*column);
        Some(error.suggest_nearest(word, self.words.iter().map(String::as_str)))
    }
}

fn size_phrases(nodes: u8) -> Vec<String> {
    let majority = majority_size(nodes.into());
    let mut phrases = vec![format!("{majority} of {nodes}"), format!("{majority} of the {nodes}")];
    phrases.extend([" nodes", " servers", "-node", " 个节点"].map(|noun| format!("{nodes}{noun}")));
    phrases.extend(["need ", "needs ", "majority of ", "需要 "].map(|words| format!("{words}{majority}")));
    phrases
}

/// Whether a string has no letters or ends with a node's name, so that it can occur without a client writing it.
fn is_number_or_ballot(word: &str) -> bool {
    let last_part = word.rsplit('.').next().unwrap_or_default();
    !word.contains(char::is_alphabetic) || last_part.parse::<NodeId>().is_ok()
}

/// The byte ranges of the numbers in a text, except for those that are part of a name such as `n1`.
pub(super) fn numbers(text: &str) -> impl Iterator<Item = Range<usize>> {
    let starts =
        text.char_indices().filter(|(start, ch)| ch.is_ascii_digit() && !continues_name(&text[..*start]));
    starts.map(|(start, _)| {
        let after = text[start..].trim_start_matches(|ch: char| ch.is_ascii_digit());
        start..text.len() - after.len()
    })
}

/// Whether a digit after this text would be inside a word, a section number such as §5.2, or a name such as KIP-101.
fn continues_name(before: &str) -> bool {
    if before.ends_with(is_word_char) {
        return true;
    }
    let name = before.trim_end_matches(|ch: char| ch.is_ascii_digit() || ch == '.');
    name.ends_with('§') || name.strip_suffix('-').is_some_and(|name| name.ends_with(char::is_uppercase))
}

pub(super) fn is_word_char(ch: char) -> bool {
    ch.is_ascii_alphanumeric()
}
