//! The home screen: a list, the description of its selected item, and an animated cluster where there is room.

use super::lines::{HomeLine, breadcrumb, lines};
use super::{Home, Section, article, course_pages, review};
use crate::diagram::board::BoardState;
use crate::diagram::board::sizes::BoardSizes;
use crate::teaching::lesson::index;
use crate::tui::action::UiCommand;
use crate::tui::app::State;
use crate::tui::widgets::board::{self, Scene};
use crate::tui::widgets::input::TextInput;
use crate::tui::widgets::paint::{Painter, below, to_area};
use crate::util::text_layout::{cut, width, wrap};
use ratatui::layout::{Rect, Size};
use ratatui::style::Style;
use std::ops::Range;

/// The minimum height at which there are empty rows around the list.
const ROOMY_HEIGHT: u16 = 18;
/// The name of the program.
const LOGO: [&str; 5] = [
    "###.#.#.##..###.##.",
    "#...#.#.#.#.#.#.#.#",
    "###.###.#.#.#.#.#.#",
    "..#..#..#.#.#.#.#.#",
    "###..#..#.#.###.##.",
];
/// The height of the logo, including the empty rows around it.
const LOGO_ROWS: u16 = 7;
/// The usual width of the list beside a ring, and otherwise. Long titles widen the list.
const LIST_COLUMNS_BESIDE: u16 = 52;
const LIST_COLUMNS: u16 = 72;
/// The results of a search have a fixed width. They change with every letter, and the list must not jump.
const SEARCH_COLUMNS: u16 = 78;
/// The blanks before an item's title, between that and its detail, and after the detail.
const ITEM_PADDING: usize = 4;
/// The width below which descriptions need more rows than usual.
const NARROW: u16 = 60;
/// The usual height of a description.
const DESCRIPTION_ROWS: usize = 2;
/// The least and the greatest height of the animation above the list, and its greatest width.
const MIN_LANES_ROWS: u16 = 6;
const MAX_LANES_ROWS: u16 = 12;
const MAX_ANIMATION_COLUMNS: u16 = 90;
/// The least width of a ring beside the list.
const MIN_RING_COLUMNS: u16 = 60;

/// Draws the open list, or the page that takes its place.
pub fn draw(painter: &mut Painter<'_>, area: Rect, state: &State) {
    let home = &state.home;
    match home.shown_section() {
        Some(Section::Statements) => return article::draw(painter, area, state),
        Some(Section::ModelAnswers) => return review::draw(painter, area, state),
        _ => {}
    }

    let lines = lines(state);
    if home.course_page().is_some() {
        let list = course_pages::draw(painter, area, state, lines.len());
        return draw_items(painter, list, &lines, home.selected);
    }

    let name_end = painter.put(area, (1, 0), "synod", painter.theme.dim);
    draw_language_key(painter, name_end + 1..area.right().saturating_sub(1));
    let columns = list_columns(area, &lines, home);
    let header = header_rows(state, columns);

    // A blank row separates the items from the description.
    let rows = header.len() + lines.len() + 1 + description_rows(area, &lines, columns);
    let list = draw_pictures(painter, area, Size::new(columns, rows as u16), home);

    for ((text, style), row) in header.iter().zip(list.rows()) {
        painter.put(row, (row.x, row.y), text, *style);
    }
    if let Some(search) = &home.search {
        draw_query(painter, Rect { height: 1, ..list }, &search.input);
    }
    draw_list(painter, below(list, header.len() as u16), &lines, home);
}

/// Draws the field of the search, and places the cursor.
fn draw_query(painter: &mut Painter<'_>, row: Rect, query: &TextInput) {
    let theme = painter.theme;
    let start = painter.put(row, row.as_position(), "/ ", theme.accent);
    let visible = query.visible(row.right().saturating_sub(start + 1).into(), theme.glyphs.more);

    painter.put(row, (start, row.y), &format!("{}▏", visible.text), theme.accent);
    painter.hit_map.text_cursor = Some((start + visible.cursor, row.y));
}

/// The rows to keep for a description. On a narrow screen, the longest one decides.
fn description_rows(area: Rect, lines: &[HomeLine], columns: u16) -> usize {
    if area.width >= NARROW {
        return DESCRIPTION_ROWS;
    }
    let heights = lines.iter().map(|line| description(&line.description, columns, u16::MAX).len());
    heights.max().unwrap_or(0)
}

/// The width of the list.
fn list_columns(area: Rect, lines: &[HomeLine], home: &Home) -> u16 {
    let max_columns = area.width.saturating_sub(2);
    if home.search.is_some() {
        return SEARCH_COLUMNS.min(max_columns);
    }

    let usual = if has_ring(area) { LIST_COLUMNS_BESIDE } else { LIST_COLUMNS };
    let line_widths = lines.iter().map(|line| width(&line.text) + width(&line.detail) + ITEM_PADDING);
    let longest = line_widths.max().unwrap_or(0) as u16;
    usual.max(longest).min(max_columns)
}

fn has_ring(terminal: Rect) -> bool {
    const RING_TERMINAL: (u16, u16) = (120, 36);

    let (columns, rows) = RING_TERMINAL;
    terminal.width >= columns && terminal.height >= rows
}

/// Draws the animation and the logo where they fit, and returns the room for a list of this size. A ring goes to the
/// left of the list, and lanes go above it. During a search, nothing is drawn above the list.
fn draw_pictures(painter: &mut Painter<'_>, area: Rect, list_size: Size, home: &Home) -> Rect {
    let is_searching = home.search.is_some();
    let margin = u16::from(area.height >= ROOMY_HEIGHT);
    // The first row has the program's name, and the last one the footer.
    let mut inner = Rect { y: 1 + margin, height: area.height.saturating_sub(2 + 2 * margin), ..area };
    // If the animation lacks just one row, it takes the blank one at the top.
    if !is_searching && inner.height == list_size.height + MIN_LANES_ROWS {
        inner = Rect { y: 1, height: inner.height + margin, ..inner };
    }
    let mut list = Rect { x: (area.width - list_size.width) / 2, width: list_size.width, ..inner };

    let columns_beside = area.width.saturating_sub(list_size.width + 5).min(MAX_ANIMATION_COLUMNS);
    // One row is kept for a description that is longer than usual.
    let rows_above = inner.height.saturating_sub(list_size.height + 1).min(MAX_LANES_ROWS);
    if has_ring(area) && columns_beside >= MIN_RING_COLUMNS {
        let left = (area.width - columns_beside - list_size.width - 3) / 2;
        list = below(Rect { x: left + columns_beside + 3, ..list }, rows_above / 3);
        draw_animation(painter, below(Rect { x: left, width: columns_beside, ..list }, 1), home);
    } else if rows_above >= MIN_LANES_ROWS && !is_searching {
        let width = area.width.min(MAX_ANIMATION_COLUMNS);
        draw_animation(painter, Rect::new((area.width - width) / 2, inner.y, width, rows_above - 1), home);
        list = below(list, rows_above);
    }

    if list.height > list_size.height + LOGO_ROWS && !is_searching {
        draw_logo(painter, below(list, 1));
        list = below(list, LOGO_ROWS);
    }
    list
}

/// Draws the logo with two cells for each of its dots, which makes them square.
fn draw_logo(painter: &mut Painter<'_>, area: Rect) {
    let theme = painter.theme;
    let (cell, style) =
        if theme.has_backgrounds() { (" ", theme.highlight) } else { (theme.glyphs.full, theme.text) };
    for (dots, row) in LOGO.iter().zip(area.rows()) {
        for (index, _) in dots.match_indices('#') {
            painter.put(row, (row.x + 2 * index as u16, row.y), &cell.repeat(2), style);
        }
    }
}

/// Draws the items, and below them the description of the selected one.
fn draw_list(painter: &mut Painter<'_>, area: Rect, lines: &[HomeLine], home: &Home) {
    let theme = painter.theme;
    let selected = home.selected;
    if lines.is_empty() {
        painter.put(area, (area.x, area.y), painter.catalog.get(home.empty_text()), theme.dim);
    }
    let rows = (lines.len() as u16).min(area.height);
    draw_items(painter, Rect { height: rows, ..area }, lines, selected);

    let Some(line) = lines.get(selected) else { return };
    let rest = below(area, rows + 1);
    for (text, row) in description(&line.description, area.width, rest.height).iter().zip(rest.rows()) {
        painter.put(row, (row.x, row.y), text, theme.dim);
    }
}

/// The rows above the list: the search, the name of the open section, or the tagline.
fn header_rows(state: &State, columns: u16) -> Vec<(String, Style)> {
    let theme = state.theme;
    let mut header = Vec::new();
    let heading = match &state.home.search {
        Some(search) => {
            // The query takes this row.
            header.push((String::new(), theme.text));
            index::uncovered_topic_notice(&search.text(), state.catalog())
        }
        None => Some(breadcrumb(state).unwrap_or_else(|| course_pages::headline(state))),
    };

    if let Some(heading) = heading {
        header.extend(wrap(&heading, columns.into()).into_iter().map(|line| (line, theme.strong)));
    }
    header.push((String::new(), theme.text));
    header
}

/// The rows of a description. If it does not fit into `rows`, it is left out rather than cut off.
pub(super) fn description(paragraphs: &[String], columns: u16, rows: u16) -> Vec<String> {
    let lines: Vec<String> =
        paragraphs.iter().flat_map(|paragraph| wrap(paragraph, columns.into())).collect();
    if lines.len() <= rows.into() { lines } else { Vec::new() }
}

/// An animated cluster that goes through a failover.
pub fn draw_animation(painter: &mut Painter<'_>, area: Rect, home: &Home) {
    let Some(playback) = &home.playback else { return };
    if area.is_empty() {
        return;
    }

    let terminal = painter.buffer.area;
    let has_table = false;
    let sizes = BoardSizes::new(has_table, playback.diagrams(), &[], painter.catalog);
    let ring = if has_ring(terminal) { sizes.ring_layout(to_area(area)) } else { None };
    let layout = ring.unwrap_or_else(|| sizes.layout(to_area(area)));
    board::draw_network(painter, &layout, &Scene::of_playback(playback), &BoardState::default());
}

/// Draws as much of the list as fits, scrolled so that the selected item is visible.
fn draw_items(painter: &mut Painter<'_>, area: Rect, lines: &[HomeLine], selected: usize) {
    let theme = painter.theme;
    // A long list keeps its last row for the hint that it continues.
    let is_long = lines.len() > usize::from(area.height);
    let room = usize::from(area.height).saturating_sub(usize::from(is_long));
    let shown = painter.visible_list_range(&vec![1; lines.len()], selected, room);

    for (index, row) in shown.clone().zip(area.rows()) {
        draw_item(painter, row, &lines[index], index == selected);
        painter.register_click(row, Some(lines[index].click(index)));
    }

    if is_long && shown.end < lines.len() {
        let (_, down) = theme.glyphs.scroll;
        let text = format!("{down} {}", painter.catalog.get("home.more"));
        painter.put(area, (area.x + 1, area.bottom() - 1), &text, theme.dim);
    }
}

fn draw_item(painter: &mut Painter<'_>, row: Rect, line: &HomeLine, is_selected: bool) {
    let theme = painter.theme;
    if is_selected {
        painter.clear(row, theme.highlight);
    }

    let title = cut(&line.text, usize::from(row.width).saturating_sub(1), theme.glyphs.more);
    let title_style = if is_selected { theme.highlight } else { theme.text };
    let end = painter.put(row, (row.x + 1, row.y), &title, title_style);

    // The title has priority over the detail.
    let room = usize::from(row.right().saturating_sub(end + 2));
    if let Some(detail) = fitting_detail(&line.detail, room) {
        let style = if is_selected { theme.highlight } else { theme.dim };
        painter.put(row, (row.right() - width(detail) as u16 - 1, row.y), detail, style);
    }
}

/// The detail of an item if it fits, or else only the symbol that it begins with.
fn fitting_detail(detail: &str, room: usize) -> Option<&str> {
    if !detail.is_empty() && width(detail) <= room {
        return Some(detail);
    }
    let first_word = detail.split_whitespace().next()?;
    let is_symbol = width(first_word) <= 2 && !first_word.contains(char::is_alphabetic);
    if is_symbol && width(first_word) <= room { Some(first_word) } else { None }
}

/// The selected item with its description.
pub fn screen_reader_lines(state: &State) -> Vec<String> {
    let query = state.home.search.as_ref().map(|search| format!("/ {}", search.text()));
    let mut texts = Vec::from_iter(query.or_else(|| breadcrumb(state)));
    if let Some(line) = lines(state).into_iter().nth(state.home.selected) {
        texts.extend([line.text, line.detail]);
        texts.extend(line.description);
    }
    texts.retain(|text| !text.is_empty());
    texts
}

/// Draws the key that switches the language at the right of these columns of the first row, if it fits.
fn draw_language_key(painter: &mut Painter<'_>, columns: Range<u16>) {
    let text = format!("L {}", painter.catalog.get("keys.language"));
    let start = columns.end.saturating_sub(width(&text) as u16);
    if start < columns.start {
        return;
    }

    let area = Rect::new(start, 0, columns.end - start, 1);
    painter.put(area, area.as_position(), &text, painter.theme.dim);
    painter.register_click(area, Some(UiCommand::NextLanguage));
}
