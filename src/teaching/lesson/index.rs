//! The search that finds lessons, and the items of a screen, by a name or by a question in the user's own words.
//!
//! 1. [`words`] splits a text into words, and [`postings`] indexes them. The build script indexes the lessons, with the
//!    names and questions of `assets/curriculum/index.toml`, so the program only has to read the result.
//! 2. [`query`] finds the indexed words that each typed word may mean.
//! 3. [`ranking`] scores what has those words.
//!
//! A screen makes anything else findable by [describing](item_document) it to an [`ItemIndex`]. A new kind of content
//! in the lesson files needs a document in `index/corpus.rs`, and a variant of [`MatchTarget`] that [`MatchTarget::at`]
//! gives for its address.

use super::cards::{LessonCard, card};
use super::course;
use crate::i18n::{Language, MessageCatalog};
use crate::model::lookalike::fold_to_ascii;
use crate::model::{NodeNames, UiText};
use postings::Index;
use serde::Deserialize;
use std::collections::BTreeMap;
use std::sync::LazyLock;

mod postings;
mod query;
mod ranking;
mod words;

pub(crate) use postings::{Document, Role};

/// After this many lessons, only those with the whole query in a name are listed.
const MAX_LESSONS: usize = 6;
/// A lesson must have this much of what the best one has of a query.
const MIN_LESSON_SHARE: f32 = 0.4;
/// An item must have this much of a query.
const MIN_ITEM_SHARE: f32 = 0.7;
/// The chapters whose lessons exercise a topic that another lesson explains, and how much their scores count.
const EXERCISE_CHAPTERS: [&str; 2] = ["broken", "challenges"];
const EXERCISE_WEIGHT: f32 = 0.88;
/// How much the scores of the course's lessons count.
const COURSE_WEIGHT: f32 = 1.03;

/// Something that a search has found.
#[derive(Clone, Copy, Debug)]
pub(crate) enum MatchTarget {
    Lesson(&'static LessonCard),
    /// One of the items of an [`ItemIndex`].
    Item {
        /// Its position among them.
        position: usize,
    },
}

impl MatchTarget {
    /// What a document of the built-in index stands for.
    fn at(address: &str) -> Option<MatchTarget> {
        card(address).map(MatchTarget::Lesson)
    }

    fn lesson(self) -> Option<&'static LessonCard> {
        if let MatchTarget::Lesson(card) = self { Some(card) } else { None }
    }

    fn weight(self) -> f32 {
        match self {
            MatchTarget::Lesson(card) if EXERCISE_CHAPTERS.contains(&card.chapter) => EXERCISE_WEIGHT,
            MatchTarget::Lesson(card) if course::is_in_course(&card.id) => COURSE_WEIGHT,
            MatchTarget::Lesson(_) | MatchTarget::Item { .. } => 1.0,
        }
    }
}

/// A result of a search.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Match {
    pub target: MatchTarget,
    /// Whether one of its names has every word of the query.
    pub name_matches_all_terms: bool,
    score: f32,
    share: f32,
}

impl Match {
    fn new(target: MatchTarget, hit: ranking::Hit) -> Match {
        Match {
            target,
            name_matches_all_terms: hit.name_matches_all_terms,
            score: hit.score * target.weight(),
            share: hit.query_coverage,
        }
    }
}

/// The index that the build script has made.
struct BuiltIn {
    documents: Vec<MatchTarget>,
    index: Index,
}

static BUILT_IN: LazyLock<BuiltIn> = LazyLock::new(|| {
    let text = include_str!(concat!(env!("OUT_DIR"), "/lessons.index"));
    let (addresses, index) = text.split_once('\n').unwrap_or_default();
    let document =
        |address| MatchTarget::at(address).unwrap_or_else(|| panic!("a test finds the lesson {address}"));
    BuiltIn { documents: addresses.split(' ').map(document).collect(), index: Index::read(index) }
});

/// The index of a screen's own items. Their texts in a script are indexed when a query first uses that script.
#[derive(Debug, Default)]
pub(crate) struct ItemIndex {
    alphabetic: Option<Index>,
    chinese: Option<Index>,
    names: NodeNames,
}

impl ItemIndex {
    /// An index of items that call the nodes by these names.
    pub fn with_names(names: &NodeNames) -> ItemIndex {
        ItemIndex { names: names.clone(), ..ItemIndex::default() }
    }

    /// Searches the lessons and these items, which must be the same in every call. The best match comes first.
    pub fn search<T>(
        &mut self,
        query: &str,
        items: &[T],
        describe: impl Fn(&T, &MessageCatalog) -> Document,
    ) -> Vec<Match> {
        let is_chinese = query.contains(words::is_chinese);
        let document = |item: &T| -> Document {
            let languages = Language::all().filter(|language| (*language == Language::Zh) == is_chinese);
            languages
                .flat_map(|language| describe(item, &language.catalog().with_names(&self.names)))
                .collect()
        };

        let index = if is_chinese { &mut self.chinese } else { &mut self.alphabetic };
        search(query, index.get_or_insert_with(|| Index::new(items.iter().map(document))))
    }
}

/// The document of an item, with the [`keywords`] of its label.
pub(crate) fn item_document(label: &UiText, description: &[UiText], catalog: &MessageCatalog) -> Document {
    let mut document = vec![(Role::Name, catalog.format(label))];
    document.extend(description.iter().map(|text| (Role::Summary, catalog.format(text))));
    document.extend(keywords(&label.key, catalog));
    document
}

/// More names for the text with this key, which the catalog may list under the same key with `-keywords`.
pub(crate) fn keywords(key: &str, catalog: &MessageCatalog) -> Document {
    let key = format!("{key}-keywords");
    if !catalog.has(&key) {
        return Document::new();
    }
    catalog.get(&key).split([',', '、']).map(|name| (Role::Name, name.into())).collect()
}

/// The lessons that match a query, the best first.
pub(super) fn lessons(query: &str) -> Vec<&'static LessonCard> {
    search(query, &Index::new([])).into_iter().filter_map(|result| result.target.lesson()).collect()
}

fn search(query: &str, items: &Index) -> Vec<Match> {
    let BuiltIn { documents, index } = &*BUILT_IN;

    // Only the lessons decide what a term weighs, so that they have the same order on every screen.
    let mut terms = Vec::new();
    for term in query::terms(&fold_to_ascii(query), &[index, items]) {
        let weight = ranking::weight(&term, index);
        terms.push((term, weight));
    }

    let lesson_hits = ranking::hits(&terms, index).into_iter();
    let mut matches: Vec<Match> = lesson_hits.map(|hit| Match::new(documents[hit.document], hit)).collect();
    prefer_title(query, &mut matches);
    if let Some(topic) = absent_topic(query) {
        promote(&topic.lesson, &mut matches);
    }
    sort_by_score(&mut matches);

    let best_share = matches.first().map_or(0.0, |best| best.share);
    matches.retain(|result| result.share >= MIN_LESSON_SHARE * best_share);
    let further = matches.split_off(matches.len().min(MAX_LESSONS));
    matches.extend(further.into_iter().filter(|result| result.name_matches_all_terms));

    let item_hits =
        ranking::hits(&terms, items).into_iter().filter(|hit| hit.query_coverage >= MIN_ITEM_SHARE);
    matches.extend(item_hits.map(|hit| Match::new(MatchTarget::Item { position: hit.document }, hit)));
    sort_by_score(&mut matches);
    matches
}

fn sort_by_score(matches: &mut [Match]) {
    matches.sort_by(|one, other| other.score.total_cmp(&one.score));
}

/// Puts a lesson first if the query is a phrase with a filler, and only that lesson's title has it. Scores all but ignore
/// fillers, so for them "one-way" is "one".
fn prefer_title(query: &str, matches: &mut [Match]) {
    let phrase = words::split(&fold_to_ascii(query));
    if phrase.len() < 2 || !phrase.iter().any(|word| words::is_filler(word)) {
        return;
    }

    let has_phrase =
        |title: &str| words::split(&fold_to_ascii(title)).windows(phrase.len()).any(|words| words == phrase);
    let is_titled = |card: &LessonCard| Language::all().any(|language| has_phrase(card.title(language)));
    let best_score = matches.iter().map(|result| result.score).fold(0.0, f32::max);

    let mut titled = matches.iter_mut().filter(|result| result.target.lesson().is_some_and(is_titled));
    if let (Some(only), None) = (titled.next(), titled.next()) {
        only.score = best_score.next_up();
    }
}

/// Makes a lesson the best match.
fn promote(id: &str, matches: &mut [Match]) {
    for result in matches {
        if result.target.lesson().is_some_and(|card| card.id == id) {
            result.score = f32::MAX;
        }
    }
}

/// A topic that synod does not cover.
struct AbsentTopic {
    name: String,
    /// The words of each phrase that a query must have.
    phrases: Vec<Vec<String>>,
    /// The id of the closest lesson.
    lesson: String,
}

static ABSENT: LazyLock<Vec<AbsentTopic>> = LazyLock::new(|| {
    #[derive(Deserialize)]
    struct Table {
        absent: Vec<String>,
    }

    let text = include_str!("../../../assets/curriculum/absent.toml");
    let tables: BTreeMap<String, Table> = toml::from_str(text).expect("a test reads the topics");

    let mut topics = Vec::new();
    for (lesson, table) in tables {
        for name in table.absent {
            let phrases = name.split(" + ").map(singular_words).collect();
            topics.push(AbsentTopic { phrases, name: name.replace(" + ", " "), lesson: lesson.clone() });
        }
    }
    topics
});

fn singular_words(text: &str) -> Vec<String> {
    words::split(text).iter().map(|word| word.trim_end_matches('s').into()).collect()
}

fn absent_topic(query: &str) -> Option<&'static AbsentTopic> {
    let typed = singular_words(&fold_to_ascii(query));
    let is_typed = |phrase: &Vec<String>| typed.windows(phrase.len()).any(|words| words == phrase);
    ABSENT.iter().find(|topic| topic.phrases.iter().all(is_typed))
}

/// Says that synod does not cover a topic that the query mentions. The closest lesson may have its own wording.
pub(crate) fn uncovered_topic_notice(query: &str, catalog: &MessageCatalog) -> Option<String> {
    let topic = absent_topic(query)?;
    let key = format!("home.absent-{}", topic.lesson);
    let key = if catalog.has(&key) { &key } else { "home.absent" };
    Some(catalog.fill(key, &[("name", topic.name.clone().into())]))
}
