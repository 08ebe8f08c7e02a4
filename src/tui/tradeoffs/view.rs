//! Draws a trade-off in a terminal: the question, the charts with their figures, the text, and an open menu.

use super::charts::{Charts, design_style, is_free};
use super::menu::Menu;
use super::text::{self, Paragraph, Role};
use super::{Tradeoffs, keys};
use crate::i18n::text_layout::{cut, width, wrap};
use crate::tradeoffs::{FaultAction, Figure};
use crate::tui::action::UiCommand;
use crate::tui::terminal::KeyCode;
use crate::tui::theme::Theme;
use crate::tui::widgets::frame::SIDES;
use crate::tui::widgets::paint::{Painter, TextRows, below};
use ratatui::layout::Rect;
use ratatui::text::Line;

/// The columns of the figures, and the blanks before them.
const FIGURE_COLUMNS: u16 = 20;
const FIGURE_GAP: u16 = 2;
/// The columns and rows from which the figures are beside the charts.
const ROOMY_SIZE: (u16, u16) = (70, 22);
const MAX_TEXT_COLUMNS: u16 = 120;
/// The room for the key that turns the page, if labels leave it none at the right.
const PAGE_KEY_COLUMNS: u16 = 15;
const MENU_COLUMNS: u16 = 46;

pub(crate) fn draw(painter: &mut Painter<'_>, terminal: Rect, screen: &Tradeoffs) {
    // The last row is the footer.
    let area = Rect { height: terminal.height - 1, ..terminal }.inner(SIDES);
    let (roomy_columns, roomy_rows) = ROOMY_SIZE;
    let is_roomy = terminal.width >= roomy_columns && terminal.height >= roomy_rows;

    let text_rows = (area.height / 4).min(9);
    let picture = Rect { y: area.y + 1, height: area.height - 1 - text_rows, ..area };
    let charts = Charts::new(screen, picture, if is_roomy { FIGURE_GAP + FIGURE_COLUMNS } else { 0 });
    if is_roomy {
        draw_figures(painter, picture, &charts, screen);
    }
    charts.draw(painter);
    draw_title(painter, area, screen);

    let text_area = below(area, (charts.axis_y() + 1).min(picture.bottom()) - area.y);
    let has_pages = draw_text(painter, text_area, screen, is_roomy);

    let last_key = if has_pages { ' ' } else { 'l' };
    if is_roomy {
        let name_y = charts.bars(screen.design).y - 1;
        let keys = [('o', name_y), ('d', charts.bars(0).y - 2), (last_key, charts.axis_y())];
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
            (picture, charts.bars(0).bottom()),
            (left_edge, picture.y),
            (left_edge, charts.axis_y() - 1),
        ] {
            if draw_key(painter, area, y, last_key, screen) {
                break;
            }
        }
    }
    charts.explain_gaps(painter);

    if let Some(menu) = screen.open_menu(painter.catalog) {
        painter.click(area, Some(UiCommand::Close));
        draw_menu(painter, area, &menu);
    }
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
            screen.question.shown_figures(&screen.experiment).into_iter().zip(charts.bars(design).y..)
        {
            let is_better = figure != Figure::Gap && figure.is_failure(&records[1 - design].figures);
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
    let Some((label, command)) = binding.filter(|_| screen.menu.is_none()) else { return false };
    let name = if key == ' ' { String::from("space") } else { key.to_string() };
    let text = format!("{name} {}", painter.catalog.format(&label));

    let x = area.right().saturating_sub(width(&text) as u16);
    let has_room = is_free(painter, area, (x, y), &text);
    if has_room {
        painter.put(area, (x, y), &text, painter.theme.dim);
        painter.put(area, (x, y), &name, painter.theme.strong.not_dim());
        painter.click(Rect::new(x, y, area.right() - x, 1), Some(command));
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
    pages.len() > 1
}

fn lines(paragraphs: &[Paragraph], columns: u16, theme: Theme) -> Vec<Line<'static>> {
    let mut rows = TextRows::new(columns.into());
    for paragraph in paragraphs {
        let (lead_style, style) = match paragraph.role {
            Role::Plain => (theme.strong, theme.text),
            Role::Design(design) => (design_style(theme, design).bold(), theme.text),
            Role::Warning => (theme.strong, theme.warn),
            Role::Caveat => (theme.strong, theme.dim),
        };
        rows.spans(&[(paragraph.spaced_lead(), lead_style), (paragraph.text.clone(), style)]);
    }
    rows.into_lines()
}

/// Draws a menu above the footer, with the note of its selected entry.
fn draw_menu(painter: &mut Painter<'_>, area: Rect, menu: &Menu) {
    /// What the frame takes from a window.
    const FRAME_COLUMNS: u16 = 4;
    const FRAME_ROWS: u16 = 2;
    const MAX_ENTRIES: usize = 11;

    let theme = painter.theme;
    let columns = MENU_COLUMNS.min(area.width);
    let notes = menu.entries.iter().filter(|entry| !entry.note.is_empty());
    let note_rows =
        notes.map(|entry| wrap(&entry.note, (columns - FRAME_COLUMNS).into()).len()).max().unwrap_or(0);
    let entry_rows = menu.entries.len().min(MAX_ENTRIES) as u16;
    let rows = (entry_rows + note_rows as u16 + FRAME_ROWS).min(area.height);

    let window = Rect::new(area.x, area.bottom() - rows, columns, rows);
    painter.clear(Rect { width: area.width, ..window }, theme.background);
    let inner = painter.window(window, &menu.title);
    painter.click(window, None);

    let list = Rect { height: entry_rows.min(inner.height), ..inner };
    let first = painter.scroll_list(&vec![1; menu.entries.len()], menu.selected, list.height.into()).start;
    for ((index, entry), row) in menu.entries.iter().enumerate().skip(first).zip(list.rows()) {
        let is_selected = index == menu.selected;
        let (mark, style) =
            if is_selected { (theme.glyphs.selected, theme.highlight) } else { (" ", theme.text) };
        if is_selected {
            painter.clear(row, style);
        }
        painter.put(row, row.as_position(), &format!("{mark} {}", entry.label), style);
        painter.put(
            row,
            (row.right().saturating_sub(width(&entry.aside) as u16), row.y),
            &entry.aside,
            style,
        );
        painter.click(row, Some(UiCommand::Choose(index)));
    }
    painter.scroll_marks(list, first > 0, first + usize::from(list.height) < menu.entries.len());
    painter.paragraph(below(inner, list.height), &menu.entries[menu.selected].note, theme.dim);
}
