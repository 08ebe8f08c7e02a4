//! The glossary: each term is introduced in one lesson, and no earlier model answer uses it.

use serde::Deserialize;
use std::collections::BTreeMap;
use synod::teaching::lesson::course::course_lessons;
use synod::teaching::lesson::library;

#[derive(Deserialize)]
struct Glossary {
    term: Vec<Term>,
}

#[derive(Deserialize)]
pub struct Term {
    pub en: String,
    pub zh: String,
    #[serde(default)]
    forms: Vec<String>,
    lesson: String,
    meaning: BTreeMap<String, String>,
}

impl Term {
    /// Whether an English text contains the term as a whole word. Message names such as Promise are case-sensitive.
    pub fn occurs_in(&self, text: &str) -> bool {
        let words =
            |text: &str| format!(" {} ", text.replace(|ch: char| !ch.is_alphanumeric() && ch != '-', " "));
        let text =
            words(&if self.en.contains(char::is_uppercase) { text.into() } else { text.to_lowercase() });
        self.forms.iter().chain([&self.en]).any(|form| text.contains(&words(form)))
    }
}

fn read(path: &str) -> String {
    std::fs::read_to_string(format!("{}/{path}", env!("CARGO_MANIFEST_DIR"))).unwrap()
}

fn terms() -> Vec<Term> {
    toml::from_str::<Glossary>(&read("assets/curriculum/glossary.toml")).unwrap().term
}

/// The terms that a learner of the course has not met by the end of a lesson. Paxos may be taken before Raft.
pub fn untaught_after(id: &str) -> Vec<Term> {
    let part = course_lessons().find(|card| card.id == id).unwrap().chapter;
    let mut taken: Vec<_> = course_lessons().filter(|card| ["agree", part].contains(&card.chapter)).collect();
    taken.truncate(taken.iter().position(|card| card.id == id).unwrap() + 1);
    terms().into_iter().filter(|term| taken.iter().all(|card| card.id != term.lesson)).collect()
}

/// The id and source of each lesson, in the order of the course.
fn lessons() -> Vec<(&'static str, String)> {
    let cards = library().iter();
    cards
        .map(|card| (card.id.as_str(), read(&format!("lessons/{}/{}.toml", card.chapter, card.id))))
        .collect()
}

#[test]
fn each_term_is_bold_in_the_lesson_that_introduces_it() {
    let lessons: BTreeMap<_, _> = lessons().into_iter().collect();
    let mut missing = terms();
    missing.retain(|term| {
        !lessons[term.lesson.as_str()].split("**").skip(1).step_by(2).any(|bold| term.occurs_in(bold))
    });
    assert_eq!(missing.iter().map(|term| &term.en).collect::<Vec<_>>(), Vec::<&String>::new());
}

#[test]
fn a_model_answer_uses_only_terms_that_the_course_has_introduced() {
    let (mut unknown, mut early, mut sentences) = (terms(), Vec::new(), 0);
    for (id, source) in lessons() {
        unknown.retain(|term| term.lesson != id);
        let lesson: toml::Table = source.parse().unwrap();
        for sentence in lesson["exam"]["answer"].as_array().unwrap() {
            let [en, zh] = ["en", "zh"].map(|code| sentence["text"][code].as_str().unwrap());
            let used = unknown.iter().filter(|term| term.occurs_in(en) || zh.contains(&term.zh));
            early.extend(used.map(|term| format!("{id} uses {} before {}", term.en, term.lesson)));
            sentences += 1;
        }
    }
    assert!(unknown.is_empty() && sentences > 150, "the lessons were not all read");
    assert_eq!(early, Vec::<String>::new());
}

#[test]
fn the_manual_lists_every_term() {
    let page = read("docs/reference/glossary.md");
    for Term { en, zh, meaning, .. } in terms() {
        let row = format!("| {en} | {zh} | {} | {} |", meaning["en"], meaning["zh"]);
        assert!(page.contains(&row), "docs/reference/glossary.md lacks the row {row}");
    }
}

/// Terms that are also everyday words, which a lesson may use before they get their technical meaning.
const EVERYDAY: [&str; 2] = ["history", "learner"];

/// The English texts in a part of a lesson file.
fn english(value: &toml::Value) -> Vec<&str> {
    match value {
        toml::Value::String(text) => vec![text],
        toml::Value::Array(all) => all.iter().flat_map(english).collect(),
        toml::Value::Table(table) => match table.get("en") {
            Some(text) => english(text),
            None => table.values().filter(|it| !it.is_str()).flat_map(texts_below).collect(),
        },
        _ => Vec::new(),
    }
}

/// Like [`english`], but skips lists of commands and conditions.
fn texts_below(value: &toml::Value) -> Vec<&str> {
    let is_code = value.as_array().is_some_and(|all| all.iter().all(toml::Value::is_str));
    if is_code { Vec::new() } else { english(value) }
}

/// A text without its placeholders and the ids of its claims.
fn without_markup(text: &str) -> String {
    let strip = |text: &str, open: &str, close: &[char]| {
        let mut parts = text.split(open);
        let first = parts.next().unwrap_or_default().to_string();
        parts.fold(first, |all, part| all + " " + part.split_once(close).map_or("", |(_, rest)| rest))
    };
    strip(&strip(text, "{{", &['}']), "[[", &['|', ']'])
}

#[test]
fn no_page_of_the_route_uses_a_term_before_a_page_has_it_in_bold_in_either_order() {
    let sources: BTreeMap<_, _> = lessons().into_iter().collect();
    let mut early = Vec::new();
    for order in super::course::both_orders() {
        let mut unknown = terms();
        unknown.retain(|term| !EVERYDAY.contains(&term.en.as_str()));
        for card in order {
            let lesson: toml::Table = sources[card.id.as_str()].parse().unwrap();
            let tasks = lesson["task"].as_array().unwrap().iter();
            for page in tasks.chain(lesson.get("goal")).chain(lesson.get("exam")) {
                let text = without_markup(&english(page).join("\n"));
                unknown.retain(|term| !text.split("**").skip(1).step_by(2).any(|bold| term.occurs_in(bold)));
                let used = unknown.iter().filter(|term| term.occurs_in(&text));
                early.extend(used.map(|term| format!("{} {:?}: {}", card.id, page.get("id"), term.en)));
            }
        }
    }
    assert_eq!(early, Vec::<String>::new());
}
