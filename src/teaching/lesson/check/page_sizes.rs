//! Checks that no text that a learner can reach is longer than the smallest supported screen, in any language.

use super::Checker;
use crate::diagram::areas::MIN_SCREEN_SIZE;
use crate::model::UiText;
use crate::teaching::lesson::format::{Prose, Translated};
use crate::teaching::lesson::playthrough::Playthrough;
use crate::teaching::lesson::runner::{Page, TextMeasurer};
use toml::Spanned;

pub(super) fn check_page_sizes(checker: &mut Checker<'_>, playthrough: Playthrough) {
    let lesson = checker.lesson;
    let mut measurer = TextMeasurer::new(lesson.clone(), playthrough);

    // All pages of a task share one layout.
    for (index, task) in lesson.tasks.iter().enumerate() {
        let last_text = if task.conclusion.is_empty() { &task.text } else { &task.conclusion };
        check_layout(checker, &mut measurer, (index, Page::Text), last_text, &task.id);
    }

    if let Some(exam) = &lesson.exam {
        for page in [Page::Exam, Page::End] {
            check_layout(checker, &mut measurer, (lesson.tasks.len() - 1, page), &exam.question, &lesson.id);
        }
    }
}

/// Checks the layout of a task's page. An error points at `text`, or at `id` if there is no such text.
fn check_layout(
    checker: &mut Checker<'_>,
    measurer: &mut TextMeasurer,
    place: (usize, Page),
    text: &Translated<Prose>,
    id: &Spanned<String>,
) {
    for &language in &checker.lesson.languages {
        let overflow_rows = measurer.overflow_rows(place, language, MIN_SCREEN_SIZE);
        if overflow_rows == 0 {
            continue;
        }

        let span = text.get(language).map_or(id.span(), |prose| prose.source.span());
        let message = UiText::plain("check.page-long").with("count", overflow_rows);
        checker.report(&span, message.with("language", language.code().to_string()));
    }
}
