//! Draws a trade-off in a terminal: the question, the charts with their figures, the text, and an open menu.

use super::charts::{Charts, design_style, is_free};
use super::menu::Menu;
use super::text::{self, Paragraph, Role};
use super::{Tradeoffs, keys};
use crate::experiments::tradeoffs::{FaultAction, Figure};
use crate::tui::action::UiCommand;
use crate::tui::terminal::KeyCode;
use crate::tui::theme::Theme;
use crate::tui::widgets::frame::SIDE_MARGINS;
use crate::tui::widgets::list::{List, ListItem, inner_width, window_height};
use crate::tui::widgets::paint::{Painter, TextRows, below};
use crate::util::text_layout::{cut, width};
use ratatui::layout::Rect;
use ratatui::text::Line;

/// The columns of the figures, and the blanks before them.
const FIGURE_COLUMNS: u16 = 20;
const FIGURE_GAP: u16 = 2;
/// The columns and rows of the picture from which the figures are beside the charts.
const ROOMY_SIZE: (u16, u16) = (68, 15);
const MAX_TEXT_COLUMNS: u16 = 120;
/// The room for the key that turns the page, if labels leave it none at the right.
const PAGE_KEY_COLUMNS: u16 = 15;
/// The least height of the charts above a menu.
const MIN_PICTURE_ROWS: u16 = 8;

pub(crate) fn draw(painter: &mut Painter<'_>, terminal: Rect, screen: &Tradeoffs) {
    // The last row is the footer.
    let area = Rect { height: terminal.height - 1, ..terminal }.inner(SIDE_MARGINS);
    let text_rows = (area.height / 4).min(9);
    let picture = Rect { y: area.y + 1, height: area.height - 1 - text_rows, ..area };
    let Some(menu) = screen.open_menu(painter.catalog) else {
        let charts = draw_picture(painter, picture, screen);
        draw_title(painter, area, screen);
        return draw_text_and_keys(painter, area, picture, &charts, screen);
    };

    // A menu takes the place of the text. If it needs more rows, the charts get shorter, or make way.
    let list = list_of(&menu);
    let wanted = window_height(list.needed_rows(inner_width(terminal.width))).max(text_rows);
    let rows_above = area.height.saturating_sub(wanted);
    if rows_above > MIN_PICTURE_ROWS {
        let charts = draw_picture(painter, Rect { height: rows_above - 1, ..picture }, screen);
        draw_title(painter, area, screen);
        charts.explain_gaps(painter);
    } else if rows_above > 0 {
        draw_title(painter, Rect { height: 1, ..area }, screen);
    }

    painter.register_click(area, Some(UiCommand::Close));
    let window = below(Rect { height: area.height, ..terminal }, rows_above);
    list.draw_window(painter, window, &menu.title);
}

fn is_roomy(picture: Rect) -> bool {
    let (columns, rows) = ROOMY_SIZE;
    picture.width >= columns && picture.height >= rows
}

/// Draws the charts, and their figures if there is room.
fn draw_picture<'a>(painter: &mut Painter<'_>, picture: Rect, screen: &'a Tradeoffs) -> Charts<'a> {
    let charts =
        Charts::new(screen, picture, if is_roomy(picture) { FIGURE_GAP + FIGURE_COLUMNS } else { 0 });
    if is_roomy(picture) {
        draw_figures(painter, picture, &charts, screen);
    }
    charts.draw(painter);
    charts
}

/// Draws the text below the charts, and names keys wherever those leave room.
fn draw_text_and_keys(
    painter: &mut Painter<'_>,
    area: Rect,
    picture: Rect,
    charts: &Charts<'_>,
    screen: &Tradeoffs,
) {
    let is_roomy = is_roomy(picture);
    let text_area = below(area, (charts.axis_y() + 1).min(picture.bottom()) - area.y);
    let has_pages = draw_text(painter, text_area, screen, is_roomy);

    let last_key = if has_pages { ' ' } else { 'l' };
    if is_roomy {
        let name_y = charts.bars_area(screen.design).y - 1;
        let keys = [('o', name_y), ('d', charts.bars_area(0).y - 2), (last_key, charts.axis_y())];
        for (key, y) in keys {
            draw_key(painter, picture, y, key, screen);
        }
        if screen.experiment.faults.iter().any(|fault| fault.action == FaultAction::Kill) {
            draw_key(painter, picture, charts.axis_y() - 1, 'r', screen);
        }
    } else if has_pages {
        let left_edge = Rect { width: PAGE_KEY_COLUMNS.min(picture.width), ..picture };
        for (area, y) in [
            (picture, charts.axis_y() - 1),
            (picture, charts.bars_area(0).bottom()),
            (left_edge, picture.y),
            (left_edge, charts.axis_y() - 1),
        ] {
            if draw_key(painter, area, y, last_key, screen) {
                break;
            }
        }
    }
    charts.explain_gaps(painter);
}

/// Draws the question, and what the clients do beside it or else below it.
fn draw_title(painter: &mut Painter<'_>, area: Rect, screen: &Tradeoffs) {
    let theme = painter.theme;
    let title =
        cut(screen.question.title.get(painter.catalog.language), area.width.into(), theme.glyphs.more);
    painter.put(area, area.as_position(), &title, theme.strong);

    let workload = painter.catalog.format(&screen.experiment.workload());
    let x = area.right().saturating_sub(width(&workload) as u16);
    if let Some(y) = (area.y..area.y + 2).find(|y| is_free(painter, area, (x, *y), &workload)) {
        painter.put(area, (x, y), &workload, theme.dim);
    }
}

fn draw_figures(painter: &mut Painter<'_>, area: Rect, charts: &Charts<'_>, screen: &Tradeoffs) {
    let Some(records) = screen.results() else { return };
    let Painter { theme, catalog, .. } = *painter;

    for (design, record) in records.iter().enumerate() {
        for (figure, y) in
            screen.question.shown_figures(&screen.experiment).into_iter().zip(charts.bars_area(design).y..)
        {
            let is_better = figure != Figure::LongestGap && figure.is_failure(&records[1 - design].figures);
            let is_at_risk = match figure {
                Figure::Lost => screen.experiment.designs[design].can_lose_writes(),
                Figure::Stale => screen.experiment.designs[design].can_read_stale(),
                _ => false,
            };
            let style = if figure.is_failure(&record.figures) {
                theme.bad
            } else if is_at_risk {
                theme.warn
            } else if is_better {
                theme.good().bold()
            } else {
                theme.strong
            };

            let value = figure.value(&record.figures);
            painter.put(
                area,
                (area.right() - FIGURE_COLUMNS, y),
                &figure.label(&record.figures, catalog),
                theme.dim,
            );
            painter.put(area, (area.right() - width(&value) as u16, y), &value, style);
        }
    }
}

/// Names a key at the right end of a row, if it does something and there is room. Returns whether it did.
fn draw_key(painter: &mut Painter<'_>, area: Rect, y: u16, key: char, screen: &Tradeoffs) -> bool {
    let binding = keys::binding(screen, KeyCode::Char(key), painter.catalog);
    let Some((label, command)) = binding else { return false };
    let name = if key == ' ' { String::from("space") } else { key.to_string() };
    let text = format!("{name} {}", painter.catalog.format(&label));

    let x = area.right().saturating_sub(width(&text) as u16);
    let has_room = is_free(painter, area, (x, y), &text);
    if has_room {
        painter.put(area, (x, y), &text, painter.theme.dim);
        painter.put(area, (x, y), &name, painter.theme.strong.not_dim());
        painter.register_click(Rect::new(x, y, area.right() - x, 1), Some(command));
    }
    has_room
}

/// Draws all of the text if it fits. Otherwise each part begins a page. Returns whether there are other pages.
fn draw_text(painter: &mut Painter<'_>, area: Rect, screen: &Tradeoffs, has_figures: bool) -> bool {
    let Painter { theme, catalog, .. } = *painter;
    let mut parts = vec![Vec::from_iter(text::at_cursor(screen, catalog)), text::summary(screen, catalog)];
    if !has_figures {
        parts.push(text::figures(screen, catalog));
    }
    parts.retain(|part| !part.is_empty());
    let parts: Vec<_> =
        parts.iter().map(|part| lines(part, area.width.min(MAX_TEXT_COLUMNS), theme)).collect();

    let room = usize::from(area.height).max(1);
    let whole = parts.join(&Line::default());
    let pages: Vec<&[Line<'_>]> = if whole.len() <= room {
        vec![&whole]
    } else {
        parts.iter().flat_map(|part| part.chunks(room)).collect()
    };

    let page = pages[screen.page % pages.len()];
    painter.lines(below(area, u16::from(page.len() < room)), page);

    let has_pages = pages.len() > 1;
    if has_pages {
        painter.record_text_rows(whole.len(), page.len());
    }
    has_pages
}

fn lines(paragraphs: &[Paragraph], columns: u16, theme: Theme) -> Vec<Line<'static>> {
    let mut rows = TextRows::new(columns.into());
    for paragraph in paragraphs {
        let (lead_style, style) = match paragraph.role {
            Role::Plain => (theme.strong, theme.text),
            Role::Design { index: design } => (design_style(theme, design).bold(), theme.text),
            Role::Warning => (theme.strong, theme.warn),
            Role::Caveat => (theme.strong, theme.dim),
        };
        rows.spans(&[(paragraph.lead_in_with_space(), lead_style), (paragraph.text.clone(), style)]);
    }
    rows.into_lines()
}

/// The entries of a menu, with the note of the selected one.
fn list_of(menu: &Menu) -> List {
    let mut items = Vec::new();
    for (index, entry) in menu.entries.iter().enumerate() {
        let item = ListItem::new(entry.label.clone(), Some(UiCommand::OpenIndex(index)));
        items.push(ListItem { detail: entry.right_text.clone(), description: entry.note.clone(), ..item });
    }
    List { items, selected: Some(menu.selected), is_filtered: false }
}
