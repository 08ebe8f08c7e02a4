//! The subject index: technical terms in every language, and the lesson that teaches each.

use crate::model::text::nearest;
use serde::Deserialize;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

/// The terms that a lesson teaches, or terms for features that synod lacks, with the closest lesson.
#[derive(Debug, Deserialize)]
struct IndexEntry {
    lesson: String,
    called: Vec<String>,
    #[serde(default)]
    absent: bool,
}

static INDEX: LazyLock<Vec<IndexEntry>> = LazyLock::new(|| {
    let file = toml::from_str::<BTreeMap<String, Vec<IndexEntry>>>(include_str!(
        "../../assets/curriculum/index.toml"
    ));
    file.expect("a test reads the names").into_values().flatten().collect()
});

#[derive(Clone, Copy, Debug)]
pub(crate) struct Match {
    /// The id of the lesson that teaches it.
    pub lesson: &'static str,
    name: &'static str,
    absent: bool,
    rank: (MatchQuality, usize),
}

/// How well a name matches.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum MatchQuality {
    Exact,
    Prefix,
    HasWord,
    /// The term has the words of the query, in another order or form.
    SameWords,
    /// The term is part of a longer query.
    InQuery,
    /// The query is the term with a typing error.
    Misspelled,
}

/// Words of a question that say nothing about its subject.
const FILLERS: &str =
    "a an the is are of in on to do does what why how when can i my with from and for about if happen";
/// How many letters two forms of a word share, as `replicate` and `replication` do.
const STEM_LETTERS: usize = 6;

/// The lessons that teach a term, best match first.
pub(crate) fn named(query: &str) -> Vec<Match> {
    let query = normalize(query);
    let all = INDEX.iter().filter_map(|entry| {
        let ranked =
            entry.called.iter().filter_map(|name| Some((match_quality(&query, &normalize(name))?, name)));
        let (rank, name) = ranked.min_by_key(|(rank, _)| *rank)?;
        Some(Match { lesson: &entry.lesson, name, absent: entry.absent, rank })
    });
    let mut all: Vec<Match> = all.collect();
    all.sort_by_key(|found| found.rank);

    // A word that is in the index is not a misspelling of another one.
    if all.first().is_some_and(|best| best.rank.0 != MatchQuality::Misspelled) {
        all.retain(|found| found.rank.0 != MatchQuality::Misspelled);
    }
    all
}

/// The words of a query that name its subject.
pub(crate) fn subject_words(query: &str) -> Vec<String> {
    let query = query.to_lowercase().replace(['?', '？'], " ");
    let words = query.split_whitespace().filter(|word| !FILLERS.split(' ').any(|filler| filler == *word));
    words.map(String::from).collect()
}

/// The term that matches the query, if it names a feature that synod lacks.
pub(crate) fn absent(query: &str) -> Option<&'static str> {
    let first = named(query).into_iter().next()?;
    (first.absent && ![MatchQuality::HasWord, MatchQuality::Misspelled].contains(&first.rank.0))
        .then_some(first.name)
}

/// Normalizes a term: lowercase, with spaces for hyphens and before a number, with digits for small numbers, and without
/// a plural s or a question mark.
fn normalize(text: &str) -> String {
    let mut spaced = String::new();
    for ch in text.to_lowercase().replace(['-', '_', '?', '？'], " ").chars() {
        if ch.is_ascii_digit() && spaced.ends_with(|last: char| last.is_ascii_alphabetic()) {
            spaced.push(' ');
        }
        spaced.push(ch);
    }

    let words = spaced.split_whitespace().map(|word| match (word, word.strip_suffix('s')) {
        ("two", _) => "2",
        ("three", _) => "3",
        ("four", _) => "4",
        (_, Some(one)) if one.len() > 3 && !one.ends_with(['s', 'o', 'u', 'i']) => one,
        _ => word,
    });
    words.collect::<Vec<_>>().join(" ")
}

/// How well a normalized query matches a normalized name, and a number that is lower for the better of two such matches.
fn match_quality(query: &str, name: &str) -> Option<(MatchQuality, usize)> {
    if query.is_empty() {
        return None;
    }

    if name == query {
        Some((MatchQuality::Exact, 0))
    } else if name.starts_with(query) {
        Some((MatchQuality::Prefix, name.len()))
    } else if format!(" {name}").contains(&format!(" {query}")) || !query.is_ascii() && name.contains(query) {
        Some((MatchQuality::HasWord, name.len()))
    } else if has_same_words(query, name) {
        Some((MatchQuality::SameWords, name.len()))
    } else if contains_term(query, name) {
        // If the query contains several terms, the longest is the most specific.
        Some((MatchQuality::InQuery, usize::MAX - name.len()))
    } else if query.len() > 4 && query.is_ascii() && nearest(query, [name]).is_some() {
        Some((MatchQuality::Misspelled, name.len()))
    } else {
        None
    }
}

/// Chinese has no spaces between its words.
fn contains_term(query: &str, term: &str) -> bool {
    if term.is_ascii() { format!(" {query} ").contains(&format!(" {term} ")) } else { query.contains(term) }
}

fn has_same_words(query: &str, name: &str) -> bool {
    let stems = |text: &str| -> BTreeSet<String> {
        subject_words(text)
            .iter()
            .map(|word| word.trim_end_matches('s').chars().take(STEM_LETTERS).collect())
            .collect()
    };
    query.is_ascii() && name.is_ascii() && !stems(query).is_empty() && stems(query) == stems(name)
}
