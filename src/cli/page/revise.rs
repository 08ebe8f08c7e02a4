//! The revision page: the answers of all lessons by subject, in each language of the program.

use super::DiagramRenderer;
use crate::i18n::Language;
use crate::lesson::markup::plain;
use crate::lesson::tracks;
use crate::model::text::grouped;
use minijinja::{Value, context};

const PAGE: &str = include_str!("../../../assets/templates/html/revise.html");

/// The language `first` is shown first.
pub fn page(renderer: &DiagramRenderer, first: Language) -> String {
    let mut languages: Vec<Language> =
        Language::all().map(|language| language.with_detail(first.is_detailed())).collect();
    languages.sort_by_key(|language| *language != first);
    let articles: Vec<Value> = languages.iter().map(|language| article(*language, &languages)).collect();
    super::render(PAGE, context! { articles, style => super::style(renderer) })
}

fn article(language: Language, all: &[Language]) -> Value {
    let catalog = language.catalog();
    let answers = tracks::answers().iter().map(|answer| {
        let (exam, card) = (answer.exam(), answer.card);
        let sentences = exam.answer.iter().map(|sentence| plain(&sentence.to_text(language)).join(" "));
        let one = context! {
            id => card.id, title => card.heading(language), cite => exam.cite,
            question => plain(&exam.question(language)).join(" "), answer => sentences.collect::<Vec<_>>(),
        };
        (answer.subject, one)
    });
    let subjects = grouped(answers).into_iter().map(|(subject, answers)| {
        context! { title => catalog.get(&format!("exam.subject-{subject}")), answers }
    });
    let others = all.iter().filter(|other| **other != language);
    let others =
        others.map(|other| context! { code => other.code(), label => other.catalog().get("page.language") });
    context! {
        code => language.code(), title => catalog.get("exam.revise"), about => catalog.get("exam.about-page"),
        made => catalog.get("page.made"), others => others.collect::<Vec<_>>(), subjects => subjects.collect::<Vec<_>>(),
    }
}
