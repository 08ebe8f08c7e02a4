//! The home screen's list of the tutorial's statements, with the verdict on the selected one beside or below it.
//!
//! The review of exam answers has the same layout, and shares [`draw_list`].

use super::fact_check::{section_title, verdict_name};
use crate::i18n::MessageCatalog;
use crate::teaching::lesson::article::{Statement, StatementVerdict, statements};
use crate::teaching::lesson::cards::{LessonCard, card};
use crate::teaching::lesson::sheet::{Click, Compactness, SheetItem, SheetRow, TextRole, lay_out};
use crate::tui::app::State;
use crate::tui::widgets::paint::{Painter, position_text};
use crate::tui::widgets::sheet;
use crate::util::text_layout::width;
use ratatui::layout::Rect;

/// The minimum width at which the details are beside the list.
const SIDE_BY_SIDE_WIDTH: u16 = 100;
/// The width of the details there, and their distance from the list.
const DETAILS_WIDTH: u16 = 50;
const GAP: u16 = 4;
/// Longer lines are hard to read.
const MAX_WIDTH: u16 = 72;

/// Draws the statements by section, each with the symbol of its verdict unless the learner has yet to judge it.
pub fn draw(painter: &mut Painter<'_>, area: Rect, state: &State) {
    let catalog = painter.catalog;

    let mut items = Vec::new();
    for (index, statement) in statements().iter().enumerate() {
        items.extend(
            heading_above(index, catalog).map(|heading| SheetItem::plain(TextRole::Important, heading)),
        );

        let role = TextRole::OpenOption { is_selected: index == state.home.selected };
        let (mark, _) = verdict_mark(state, statement.verdict);
        let mark = if state.home.fact_check.is_unjudged(statement) { "?" } else { mark };
        let item = SheetItem::plain(role, statement.text(catalog.language));
        items.push(item.with_key(mark, Click::ChooseOption { index }));
    }

    draw_list(painter, area, state, catalog.get("article.list"), &items, &details(state));
}

/// The details of the selected statement.
pub fn details(state: &State) -> Vec<SheetItem> {
    let statement = &statements()[state.home.selected];
    if state.home.fact_check.is_unjudged(statement) {
        return vec![SheetItem::plain(TextRole::Explanation, state.catalog().get("article.unjudged"))];
    }
    verdict(state, statement)
}

/// The title of the section that begins with the statement at this index, if one does.
pub fn heading_above(index: usize, catalog: &MessageCatalog) -> Option<String> {
    let statement = &statements()[index];
    let is_first = index == 0 || statements()[index - 1].section != statement.section;
    is_first.then(|| section_title(statement, catalog))
}

/// A verdict as an answer to choose.
pub fn verdict_option(key: char, verdict: StatementVerdict, catalog: &MessageCatalog) -> String {
    format!(
        "{key}  {}",
        catalog.fill("article.option", &[("verdict", verdict_name(verdict, catalog).into())])
    )
}

pub fn lesson_link(card: &LessonCard, catalog: &MessageCatalog) -> String {
    catalog.fill("article.lesson", &[("title", card.title(catalog.language).to_string().into())])
}

/// Draws a list under a title, and the details of its selected item.
pub fn draw_list(
    painter: &mut Painter<'_>,
    area: Rect,
    state: &State,
    title: &str,
    items: &[SheetItem],
    details: &[SheetItem],
) {
    let theme = painter.theme;
    let selected = state.home.selected;

    let count = items.iter().filter(|item| item.click != Click::None).count();
    let position = position_text(selected + 1, count, painter.catalog);
    let position_x = area.right().saturating_sub(width(&position) as u16 + 1);
    painter.put(area, (1, 0), title, theme.dim);
    painter.put(area, (position_x, 0), &position, theme.dim);

    // The title, the footer and a blank row next to each of them take four rows.
    let inner = Rect::new(1, 2, area.width.saturating_sub(2), area.height.saturating_sub(4));
    let is_wide = area.width >= SIDE_BY_SIDE_WIDTH;
    let columns = if is_wide { DETAILS_WIDTH } else { inner.width.min(MAX_WIDTH) };
    let detail_rows = lay_out(details, columns.into(), Compactness::FewEmptyRows);
    let (list_area, details_area) = if is_wide {
        split_side_by_side(inner)
    } else {
        split_stacked(Rect { width: columns, ..inner }, detail_rows.len() as u16)
    };

    let list_rows = lay_out(items, list_area.width.into(), Compactness::NoEmptyRows);
    let list_top =
        first_visible_row(&list_rows, selected, list_area.height.into(), painter.hit_map.list_scroll);
    painter.hit_map.list_scroll = list_top;
    sheet::draw(painter, list_area, &list_rows[list_top..], sheet::NO_HUES);

    let details_top = state.home.scroll.min(detail_rows.len().saturating_sub(1));
    sheet::draw(painter, details_area, &detail_rows[details_top..], sheet::NO_HUES);
    painter.record_text_rows(detail_rows.len() - details_top, details_area.height.into());
}

/// The areas of the list and, to its right, of the details.
fn split_side_by_side(area: Rect) -> (Rect, Rect) {
    let list = Rect { width: (area.width - DETAILS_WIDTH - GAP).min(MAX_WIDTH), ..area };
    let details = Rect { x: area.right() - DETAILS_WIDTH, width: DETAILS_WIDTH, ..area };
    (list, details)
}

/// The areas of the list and, below it, of the details, which get at most two thirds of the height.
fn split_stacked(area: Rect, detail_rows: u16) -> (Rect, Rect) {
    let height = detail_rows.min(area.height * 2 / 3);
    let list = Rect { height: area.height.saturating_sub(height + 1), ..area };
    let details = Rect { y: area.bottom() - height, height, ..area };
    (list, details)
}

/// Scrolls the list from its `earlier` position just far enough to show the selected item, without hiding its first row.
fn first_visible_row(rows: &[SheetRow], selected: usize, room: usize, earlier: usize) -> usize {
    let click = Click::ChooseOption { index: selected };
    let item_start = rows.iter().position(|row| row.click == click).unwrap_or(0);
    let item_height = rows.iter().filter(|row| row.click == click).count();

    let min_scroll = (item_start + item_height).saturating_sub(room);
    let max_scroll = rows.len().saturating_sub(room);
    let heading_rows = rows[..item_start].iter().rev().take_while(|row| row.click == Click::None).count();
    earlier.min(item_start - heading_rows).max(min_scroll).min(max_scroll).min(item_start)
}

/// The verdict on a statement, the correct fact, its source, and the lesson that shows it.
fn verdict(state: &State, statement: &Statement) -> Vec<SheetItem> {
    let catalog = state.catalog();
    let (mark, role) = verdict_mark(state, statement.verdict);
    let name = verdict_name(statement.verdict, catalog);

    let mut items = vec![
        SheetItem::plain(role, name).with_key(mark, Click::None),
        SheetItem::plain(TextRole::Important, statement.correct_fact(catalog.language)),
        SheetItem::plain(TextRole::EarlierText, format!("§{}   {}", statement.section, statement.source)),
    ];
    if let Some(card) = statement.lesson.as_deref().and_then(card) {
        items.push(SheetItem::plain(TextRole::Conclusion, lesson_link(card, catalog)));
    }
    items
}

/// The symbol and the role that stand for a verdict.
fn verdict_mark(state: &State, verdict: StatementVerdict) -> (&'static str, TextRole) {
    let glyphs = state.theme.glyphs;
    match verdict {
        StatementVerdict::Wrong => (glyphs.no, TextRole::Answer { is_correct: false }),
        StatementVerdict::Right => (glyphs.yes, TextRole::Answer { is_correct: true }),
        StatementVerdict::Half => (glyphs.candidate, TextRole::OpenOption { is_selected: false }),
        StatementVerdict::Vague => (glyphs.wait, TextRole::OpenOption { is_selected: false }),
    }
}
