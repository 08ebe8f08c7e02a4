//! The home screen's list of the lessons' exam questions, with the answer to the selected one beside or below it.

use super::article;
use crate::i18n::MessageCatalog;
use crate::teaching::lesson::sheet::{Click, SheetItem, TextRole};
use crate::teaching::lesson::tracks;
use crate::tui::app::State;
use crate::tui::widgets::paint::Painter;
use ratatui::layout::Rect;

pub fn draw(painter: &mut Painter<'_>, area: Rect, state: &State) {
    let catalog = painter.catalog;
    let selected = state.home.selected;

    let mut items = Vec::new();
    for (index, answer) in tracks::model_answers().iter().enumerate() {
        let question = answer.exam().question(catalog.language);
        items.push(
            SheetItem::new(TextRole::OpenOption { is_selected: index == selected }, question)
                .with_key("", Click::ChooseOption { index }),
        );
    }

    article::draw_list(painter, area, state, catalog.get("exam.revise"), &items, &details(catalog, selected));
}

/// The answer to a question, its source, and the lesson that explains it.
pub fn details(catalog: &MessageCatalog, selected: usize) -> Vec<SheetItem> {
    let answers = tracks::model_answers();
    let answer = &answers[selected.min(answers.len() - 1)];
    let exam = answer.exam();

    let subject = catalog.get(&format!("exam.subject-{}", answer.subject)).to_string();
    let mut details = vec![
        SheetItem::plain(TextRole::EarlierText, subject),
        SheetItem::new(TextRole::Important, exam.answer(catalog.language)),
    ];
    if let Some(citation) = &exam.cite {
        details.push(SheetItem::plain(TextRole::EarlierText, citation.clone()));
    }

    let title = answer.card.heading(catalog.language);
    details.push(SheetItem::plain(
        TextRole::Conclusion,
        catalog.fill("article.lesson", &[("title", title.into())]),
    ));
    details
}
