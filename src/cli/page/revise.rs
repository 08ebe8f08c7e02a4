//! The revision page: the answers of all lessons by subject, in each language of the program.

use super::DiagramRenderer;
use crate::i18n::Language;
use crate::teaching::lesson::markup::plain_lines;
use crate::teaching::lesson::tracks::{self, ExamAnswer};
use crate::util::text::grouped;
use minijinja::{Value, context};

const PAGE: &str = include_str!("../../../assets/templates/html/revise.html");

/// Renders the page. The language `first` is shown first.
pub fn revision_page(renderer: &DiagramRenderer, first: Language) -> String {
    let languages = super::languages_starting_with(first);
    let articles: Vec<Value> = languages.iter().map(|language| article(*language, &languages)).collect();
    super::render(PAGE, context! { articles, style => super::style(renderer) })
}

/// The page in one language, with links to the others.
fn article(language: Language, languages: &[Language]) -> Value {
    let catalog = language.catalog();

    let answers =
        tracks::model_answers().iter().map(|answer| (answer.subject, question_and_answer(answer, language)));
    let mut subjects = Vec::new();
    for (subject, answers) in grouped(answers) {
        subjects.push(context! { title => catalog.get(&format!("exam.subject-{subject}")), answers });
    }

    let others: Vec<Value> = languages
        .iter()
        .filter(|other| **other != language)
        .map(|other| context! { code => other.code(), label => other.catalog().get("page.language") })
        .collect();

    context! {
        code => language.code(),
        title => catalog.get("exam.revise"),
        about => catalog.get("exam.about-page"),
        made => catalog.get("page.made"),
        others,
        subjects,
    }
}

/// The exam question of a lesson, and its model answer as a list of sentences.
fn question_and_answer(answer: &ExamAnswer, language: Language) -> Value {
    let exam = answer.exam();
    let sentences: Vec<String> =
        exam.answer.iter().map(|sentence| plain_lines(&sentence.to_text(language)).join(" ")).collect();
    context! {
        id => &answer.card.id,
        title => answer.card.heading(language),
        cite => exam.cite.as_deref(),
        question => plain_lines(&exam.question(language)).join(" "),
        answer => sentences,
    }
}
