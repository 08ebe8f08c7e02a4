//! Turns what was typed into *terms*. A term is a typed word with all the indexed words that it may mean: its other
//! forms, its synonyms, its completions and its corrections.

use super::postings::Index;
use super::words;
use rust_stemmers::{Algorithm, Stemmer};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

/// Later words of a pasted text are ignored, which limits the time of a search.
const MAX_WORDS: usize = 48;

// How much an indexed word counts for a typed one.
const SAME: f32 = 1.0;
const OTHER_FORM: f32 = 0.9;
const SYNONYM: f32 = 0.8;
const GUESS: f32 = 0.75;
/// A completion of a word that makes sense as it is, such as "termination" for "term".
const LONGER_WORD: f32 = 0.3;

/// A typed word.
#[derive(Debug)]
pub(super) struct Term {
    /// Each word that it may mean, and how much that counts, up to 1.
    pub weighted_meanings: BTreeMap<String, f32>,
    pub is_filler: bool,
    /// Whether the vocabulary lists it as a word of the subject.
    pub is_technical: bool,
}

/// The terms of a query, for a search in these indexes.
pub(super) fn terms(query: &str, indexes: &[&Index]) -> Vec<Term> {
    let dictionary = Dictionary { indexes };
    let mut typed = words::split(query);
    typed.truncate(MAX_WORDS);
    let has_only_fillers = typed.iter().all(|word| words::is_filler(word));

    let mut terms = Vec::new();
    for (position, word) in typed.iter().enumerate() {
        if typed[..position].contains(word) {
            continue;
        }

        let is_filler = words::is_filler(word) && !has_only_fillers;
        let mut term = Term { weighted_meanings: BTreeMap::new(), is_filler, is_technical: false };
        if is_filler {
            term.add(word, SAME);
        } else {
            let may_grow = position + 1 == typed.len() && query.ends_with(char::is_alphanumeric);
            dictionary.interpret(word, may_grow, &mut term);
            for pair in typed.windows(2).filter(|pair| pair.contains(word)) {
                dictionary.add_compound(pair, &mut term);
            }
        }
        terms.push(term);
    }
    terms
}

impl Term {
    fn add(&mut self, word: &str, weight: f32) {
        let known = self.weighted_meanings.entry(word.into()).or_default();
        *known = known.max(weight);
    }
}

fn stem(word: &str) -> Cow<'_, str> {
    if word.is_ascii() { Stemmer::create(Algorithm::English).stem(word) } else { word.into() }
}

/// The terms that the vocabulary gives for a word in exactly this form.
fn synonyms(word: &str) -> impl Iterator<Item = &'static str> {
    let entries = words::vocabulary(word).take_while(move |entry| entry.word == word);
    entries.flat_map(|entry| entry.stands_for.split_ascii_whitespace())
}

/// The words of the vocabulary and of some indexes.
struct Dictionary<'a> {
    indexes: &'a [&'a Index],
}

impl<'a> Dictionary<'a> {
    fn words(&self, prefix: &str) -> Vec<&'a str> {
        let indexed = self.indexes.iter().flat_map(|index| index.words(prefix));
        let mut found: Vec<&str> = indexed.map(|postings| &*postings.word).collect();
        for entry in words::vocabulary(prefix) {
            found.push(entry.word);
        }
        found
    }

    /// Gives a term the meanings of a word. Only a word that has none is taken for a typing error.
    fn interpret(&self, word: &str, may_grow: bool, term: &mut Term) {
        self.add_meanings(word, SAME, term);

        if may_grow {
            let is_complete = self.words(word).contains(&word) && word.len() > 2;
            for completion in self.words(word) {
                term.add(completion, if is_complete { LONGER_WORD } else { GUESS });
            }
        }

        if term.weighted_meanings.is_empty() {
            for correction in self.corrections(word) {
                self.add_meanings(correction, GUESS, term);
            }
        }
    }

    /// Adds the forms of a word, and those of its synonyms.
    fn add_meanings(&self, word: &str, certainty: f32, term: &mut Term) {
        let forms = self.forms(word);
        for &form in &forms {
            term.add(form, certainty * if form == word { SAME } else { OTHER_FORM });
        }

        // Different terms can share a stem, as "proposer" and "proposal" do.
        let mut related: BTreeSet<&str> = synonyms(word).collect();
        if related.is_empty() {
            related.extend(forms.iter().flat_map(|form| synonyms(form)));
        }
        term.is_technical |= !related.is_empty();

        for synonym in related.into_iter().filter(|synonym| !forms.contains(synonym)) {
            for form in self.forms(synonym) {
                term.add(form, certainty * SYNONYM);
            }
        }
    }

    /// Adds the word that two typed ones make up, as "append entries" or "time out" do.
    fn add_compound(&self, pair: &[String], term: &mut Term) {
        let compound = pair.concat();
        if pair.iter().all(|word| word.len() > 1) && !words::is_filler(&compound) {
            self.add_meanings(&compound, OTHER_FORM, term);
        }
    }

    /// The known words with the same stem.
    fn forms(&self, word: &str) -> BTreeSet<&'a str> {
        let own_stem = stem(word);
        // The last letter of a stem may be missing from a form: "copy" has the stem "copi", and "voting" has "vote".
        let root = own_stem.strip_suffix(['e', 'i']).filter(|root| root.len() > 2).unwrap_or(&own_stem);
        let is_inflected = word.len() > 2;

        let mut forms = BTreeSet::from_iter(self.words(root));
        forms.extend(self.words(word));
        forms.retain(|form| *form == word || (is_inflected && stem(form) == own_stem));
        forms
    }

    /// The known words that begin with the same letter and are spelled most nearly like this one.
    fn corrections(&self, word: &str) -> Vec<&'a str> {
        let max_typos = match word.len() {
            // Too many words resemble a short one.
            4..=8 if word.is_ascii() => 1,
            9.. if word.is_ascii() => 2,
            _ => return Vec::new(),
        };

        // Comparing the lengths and the letters first saves most of the slow comparisons.
        let letters = letter_set(word);
        let mut candidates = self.words(&word[..1]);
        candidates.retain(|known| known.len().abs_diff(word.len()) <= max_typos);
        candidates.retain(|known| (letters ^ letter_set(known)).count_ones() as usize <= 2 * max_typos);

        let typos = |known: &str| strsim::osa_distance(word, known);
        let fewest_typos = candidates.iter().map(|known| typos(known)).fold(max_typos, usize::min);
        candidates.retain(|known| typos(known) == fewest_typos && !words::is_filler(known));
        candidates
    }
}

/// A bit for each letter that occurs in a word.
fn letter_set(word: &str) -> u32 {
    word.bytes().fold(0, |set, letter| set | 1 << (letter % 32))
}
