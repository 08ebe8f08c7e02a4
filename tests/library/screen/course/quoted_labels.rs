//! A label that the narration or the task of a built-in lesson quotes is on the screen of that page.

use crate::common::tier::{Thin, in_parallel};
use crate::screen::course::fair_play::player::squeezed;
use crate::screen::course::lesson::{lesson_after, screen};
use synod::i18n::Language;
use synod::teaching::lesson::library;
use synod::teaching::lesson::library::LessonCard;
use synod::teaching::lesson::markup::plain_lines;
use synod::teaching::lesson::runner::{Page, ParagraphKind, Runner};
use synod::tui::app::State;
use synod::tui::lesson::update::enter_page;

/// The quotations that are no labels, by the lesson that has them: speech, a slogan, a title and a phrase.
const NO_LABELS: [(&str, &[&str]); 4] = [
    ("disturber", &["Would you vote for me?", "你会投票给我吗？"]),
    ("cap", &["Pick two of three", "三选二"]),
    ("nearest-copy", &["Sharding and consistent hashing", "分片与一致性哈希"]),
    ("side-by-side", &["日志完整"]),
];

/// The text that the page adds, without answers and hints.
fn narration(runner: &Runner) -> String {
    let is_animation = matches!(runner.position().page, Page::Animation { .. });
    let is_told = |kind| match kind {
        ParagraphKind::Text => !is_animation,
        ParagraphKind::BeatExplanation { newest } => newest,
        kind => kind == ParagraphKind::Conclusion,
    };
    let told = runner.text().into_iter().filter(|paragraph| is_told(paragraph.kind));
    let goals = runner.conditions_with_status().into_iter().filter(|_| !is_animation);
    let texts = told.map(|paragraph| paragraph.blocks).chain(goals.map(|(goal, _)| goal));
    texts.flat_map(|blocks| plain_lines(&blocks)).collect::<Vec<_>>().join(" ")
}

fn quotations(text: &str) -> Vec<String> {
    let quoted = text.split('“').skip(1).filter_map(|rest| rest.split_once('”'));
    quoted.map(|(words, _)| words.trim_end_matches(['.', ',']).into()).collect()
}

/// The screen without its blanks, and without the rows of the lesson's text.
fn picture(state: &mut State, size: (u16, u16)) -> String {
    let rows = screen(state, size);
    let text = state.screens.lesson().unwrap().cached_layout.as_ref().unwrap().layout.text_area;
    let is_text = |row: usize| (text.row..text.row + text.rows).contains(&(row as u16));
    let is_beside_picture = text.column > size.0 / 3;

    let outside = rows.iter().enumerate().filter(|(index, _)| is_beside_picture || !is_text(*index));
    let columns = if is_beside_picture { usize::from(text.column) } else { usize::MAX };
    let cells = outside.map(|(_, row)| synod::util::text_layout::cut(row, columns, "").to_string());
    squeezed(&cells.collect::<String>()).to_lowercase()
}

fn missing_labels(card: &LessonCard, language: Language) -> Vec<String> {
    let exempt = NO_LABELS.iter().filter(|(id, _)| *id == card.id).flat_map(|(_, words)| *words);
    let mut state = lesson_after(&card.id, 0, "", language);
    let mut missing = Vec::new();
    while let Some(page) = state.screens.lesson().filter(|page| !page.is_last_page()) {
        let place = format!("{}/{} {:?}", card.id, page.runner.task().id.get_ref(), page.page());
        let mut labels = quotations(&narration(&page.runner));
        labels.retain(|label| exempt.clone().all(|words| words != label));

        for size in [(80, 24), (120, 36)].into_iter().filter(|_| !labels.is_empty()) {
            let seen = picture(&mut state, size);
            let absent = labels.iter().filter(|label| !seen.contains(&squeezed(label).to_lowercase()));
            missing.extend(absent.map(|label| format!("{place} at {size:?} lacks “{label}”")));
        }

        let page = state.screens.lesson_mut().unwrap();
        if !page.runner.show_solution() {
            page.runner.advance_without_answer().unwrap();
        }
        enter_page(page, true);
    }
    missing
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn each_label_that_a_page_quotes_is_on_its_screen() {
    let quoting = library().iter().filter(|card| card.lesson().file.text().contains('“'));
    let cases = quoting.flat_map(|card| Language::all().map(move |language| (card, language)));
    let missing = in_parallel(cases.thin(4), |(card, language)| missing_labels(card, language)).concat();
    assert!(missing.is_empty(), "{missing:#?}");
}
