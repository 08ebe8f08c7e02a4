//! The course on the home screen: the learner's position, and the pages that replace the list. The fact-check is
//! such a page too.

use super::Section;
use crate::i18n::MessageCatalog;
use crate::teaching::lesson::course::{minutes, pages};
use crate::teaching::lesson::library::LessonCard;
use crate::teaching::lesson::sheet::{Compactness, SheetItem, lay_out};
use crate::tui::app::State;
use crate::tui::widgets::paint::{Painter, below};
use crate::tui::widgets::sheet;
use ratatui::layout::Rect;

/// The maximum width of a page.
const MAX_COLUMNS: u16 = 100;

/// The line above the home screen's list: a welcome, or the position in the course.
pub fn headline(state: &State) -> String {
    let course = &state.home.course;
    let (lesson, lessons) = course.position();
    let minutes = minutes(course.remaining());

    if course.remaining().next().is_none() && !state.home.is_new_learner() {
        return state.home.scores.completion_sentence(state.catalog());
    }

    let key = if state.home.is_new_learner() { "home.welcome" } else { "course.position" };
    let values = [("lesson", lesson.into()), ("lessons", lessons.into()), ("minutes", minutes.into())];
    state.catalog().fill(key, &values)
}

/// The number of these lessons and their duration.
pub fn count_and_duration(
    lessons: impl Iterator<Item = &'static LessonCard>,
    catalog: &MessageCatalog,
) -> String {
    let lessons: Vec<&LessonCard> = lessons.collect();
    let count = lessons.len();
    catalog
        .fill("course.length", &[("count", count.into()), ("minutes", minutes(lessons.into_iter()).into())])
}

/// The title of the open page.
pub fn title(state: &State) -> String {
    match state.home.course_page() {
        Some(Section::FactCheck) => state.home.fact_check.title(state.catalog()),
        _ => state.catalog().get("course.title").into(),
    }
}

/// The text of the open page.
pub fn text(state: &State) -> Vec<SheetItem> {
    let home = &state.home;
    let catalog = state.catalog();
    match home.course_page() {
        Some(Section::FactCheck) => home.fact_check.text(catalog),
        Some(Section::PartScore) => home.scores.part_score_page(home.scored_part, catalog),
        Some(Section::Closing) => pages::closing_page(home.scores.completion_sentence(catalog), catalog),
        _ => pages::part_choice_page(catalog),
    }
}

/// Draws the open page: its text, which scrolls if necessary. Returns the area below it, for this many choices.
pub fn draw(painter: &mut Painter<'_>, area: Rect, state: &State, choices: usize) -> Rect {
    let theme = painter.theme;
    painter.put(area, (1, 0), &title(state), theme.dim);

    let columns = area.width.saturating_sub(2).min(MAX_COLUMNS);
    let mut page = Rect::new((area.width - columns) / 2, 2, columns, area.height.saturating_sub(3));
    let mut room = usize::from(page.height).saturating_sub(choices + 1);

    let items = text(state);
    let mut rows = lay_out(&items, columns.into(), Compactness::FewEmptyRows);
    if rows.len() > room {
        // A long page does without its empty rows, including the one below the title.
        rows = lay_out(&items, columns.into(), Compactness::NoEmptyRows);
        page = Rect { y: page.y - 1, height: page.height + 1, ..page };
        room += 1;
    }
    let top = state.home.scroll.min(rows.len().saturating_sub(room));
    let shown = room.min(rows.len() - top);

    // A short page starts a little lower, at eye level.
    let page = below(page, (room - shown) as u16 / 3);
    sheet::draw(painter, Rect { height: shown as u16, ..page }, &rows[top..], sheet::NO_HUES);
    painter.record_text_rows(rows.len() - top, room);

    let list = below(page, shown as u16 + 1);
    if painter.has_text_below() {
        let (_, down) = theme.glyphs.scroll;
        painter.put(area, (list.x, list.y - 1), down, theme.strong);
    }
    list
}
