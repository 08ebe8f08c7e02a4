//! The footer with the current keys or a notice, and the help window with all keys.
//!
//! Both ask the key bindings what each key does now, so they cannot disagree with it. The lab has its own rows; see
//! `lab_footer`.

use super::State;
use super::bindings::{binding, footer_keys, help_keys, screen_binding};
use super::screens::Screen;
use crate::i18n::MessageCatalog;
use crate::i18n::text_layout::width;
use crate::lesson::format::CHAPTERS;
use crate::model::text::grouped;
use crate::tui::action::UiCommand;
use crate::tui::lab::footer;
use crate::tui::lab::keys::{ARROWS_AND_DIGITS, DIGITS, Key};
use crate::tui::lab::marks;
use crate::tui::lesson;
use crate::tui::terminal::{KeyCode, KeyEvent};
use crate::tui::widgets::paint::{HelpRow, Painter, shortened, widest};
use ratatui::layout::{Margin, Rect};
use ratatui::widgets::{Block, Widget};

/// The minimum height at which there is an empty row above the keys.
const ROOMY_HEIGHT: u16 = 12;
const MAX_NOTICE_ROWS: usize = 4;
/// The minimum width at which the key that opens the lab is shown.
const LAB_KEY_WIDTH: u16 = 60;
/// The usual columns between two keys.
const GAP: u16 = 3;
/// The column at which the first key begins.
const LEFT_MARGIN: u16 = 1;
/// The blanks between two columns of the help.
const HELP_GAP: u16 = 2;
/// What the frame of the help takes from its window.
const HELP_FRAME: Margin = Margin::new(2, 1);

/// Draws the notice, if there is one, and the keys. On a low screen, the notice takes the row of the keys.
pub fn draw(painter: &mut Painter<'_>, area: Rect, state: &State) {
    let theme = painter.theme;
    let row = Rect { y: area.bottom() - 1, height: 1, ..area };

    // A lasting warning gets a single row, and must not hide the keys.
    let warning = state.unsaved_warning().filter(|_| area.height >= ROOMY_HEIGHT);
    if let Some(notice) = state.notice.as_ref().or(warning) {
        let room = usize::from(area.width).saturating_sub(2);
        let max_rows = if state.notice.is_some() { MAX_NOTICE_ROWS } else { 1 };
        let lines = shortened(&painter.catalog.format(notice), room, max_rows, theme.glyphs.more);
        let bottom = if area.height < ROOMY_HEIGHT { area.bottom() } else { row.y };
        for (line, y) in lines.iter().rev().zip((area.y..bottom).rev()) {
            painter.clear(Rect { y, ..row }, theme.background);
            painter.put(area, (1, y), line, theme.warn);
        }
        if area.height < ROOMY_HEIGHT {
            return;
        }
    }

    if let Screen::Lab(lab) = state.screens.top() {
        return footer::draw(painter, row, state, lab);
    }
    // A framed menu has its keys in its border, and those of the lab stay in their places until it closes.
    if let Screen::Overlay(overlay) = state.screens.top()
        && overlay.shows_its_keys(painter.buffer.area)
        && let Some(lab) = state.screens.lab()
    {
        return footer::draw_disabled(painter, row, state, lab);
    }
    let end = draw_right_keys(painter, row, state);
    draw_left_keys(painter, row, end, footer_keys(state), state);
}

/// Draws the keys at the right edge. Returns the column at which the other keys must end.
fn draw_right_keys(painter: &mut Painter<'_>, row: Rect, state: &State) -> u16 {
    // While a task needs the keys for node actions, the key that opens the lab is shown only on a wide screen.
    let has_node_keys = state.screens.lab().is_none()
        && state.screens.lesson().is_some_and(|screen| screen.awaits_action() && screen.has_node_actions());
    let min_width = if has_node_keys { lesson::keys::WIDE } else { LAB_KEY_WIDTH };

    let mut end = row.right().saturating_sub(1);
    for (key, label) in right_keys(state, row.width >= min_width) {
        let Some((description, command)) = binding(state, KeyEvent::from(*key)) else { continue };
        let text = painter.catalog.format(&description);
        let x = end.saturating_sub((width(label) + 1 + width(&text)) as u16);
        draw_key(painter, Rect { x, width: row.right() - x, ..row }, label, &text, &command, state);
        end = x.saturating_sub(gap(state));
    }
    end
}

/// Draws the keys of the screen, the most important first. Except for the first, those that pass `end` get their short
/// text or are left out.
fn draw_left_keys(painter: &mut Painter<'_>, row: Rect, end: u16, keys: Vec<Key>, state: &State) {
    let mut x = LEFT_MARGIN;
    for (key, label) in keys {
        let Some((description, command)) = binding(state, key) else { continue };
        let label = key_label(state, key.code, label);
        let text_start = x + width(&painter.theme.spell_arrows(&label)) as u16 + 1;

        let is_first = x == LEFT_MARGIN;
        let texts = [false, true].map(|is_short| painter.catalog.format_as(&description, is_short));
        if let Some(text) = texts.into_iter().find(|text| is_first || text_start + width(text) as u16 <= end)
        {
            let room = Rect { x, width: row.right().saturating_sub(x), ..row };
            x = draw_key(painter, room, &label, &text, &command, state) + gap(state);
        }
    }
}

/// The columns between two keys. An exercise has many, so they move closer together on a narrow screen.
fn gap(state: &State) -> u16 {
    let (columns, _) = state.size;
    let is_exercise = matches!(state.screens.top(), Screen::Lesson(screen) if screen.awaits_action());
    if is_exercise && columns < lesson::keys::WIDE { GAP - 1 } else { GAP }
}

/// Keys that are always at the right, the last one first: to open or leave the lab, and the help.
fn right_keys(state: &State, is_wide: bool) -> &'static [(KeyCode, &'static str)] {
    const HELP: (KeyCode, &str) = (KeyCode::Char('?'), "?");
    // The lab uses words that the first chapter has not introduced.
    let is_first_chapter =
        state.screens.lesson().is_some_and(|screen| screen.runner.lesson().chapter == CHAPTERS[0]);
    match state.screens.top() {
        Screen::Help(_) | Screen::Home => &[],
        Screen::Overlay(_) => &[(KeyCode::Esc, "esc")],
        Screen::Lesson(screen)
            if (screen.is_from_practice || screen.paused_tradeoffs.is_some())
                && screen.playback.is_none() =>
        {
            &[(KeyCode::Esc, "esc"), HELP]
        }
        Screen::Lesson(screen) if screen.is_last() && !screen.runner.has_cluster() => &[HELP],
        Screen::Lesson(_) | Screen::Practice(_) if is_wide && !is_first_chapter => {
            &[(KeyCode::Tab, "tab"), HELP]
        }
        _ => &[HELP],
    }
}

/// The label of a key; for digits, up to the last one that does something.
fn key_label(state: &State, code: KeyCode, label: &str) -> String {
    match code {
        KeyCode::Char('1') => match ('2'..='9').rfind(|digit| is_bound(state, KeyCode::Char(*digit))) {
            Some(last) if is_bound(state, KeyCode::Char('0')) => format!("0-{last}"),
            Some(last) => format!("1-{last}"),
            None => String::from("1"),
        },
        KeyCode::Down if label == ARROWS_AND_DIGITS => {
            label.replace(DIGITS, &key_label(state, KeyCode::Char('1'), DIGITS))
        }
        KeyCode::Down if label == "↓" && is_bound(state, KeyCode::Up) => String::from("↑↓"),
        _ => String::from(label),
    }
}

fn is_bound(state: &State, code: KeyCode) -> bool {
    screen_binding(state, KeyEvent::from(code)).is_some()
}

/// Whether a command is the natural thing to do next, which the footer highlights.
fn is_next_step(command: &UiCommand, state: &State) -> bool {
    let is_lost =
        matches!(state.screens.top(), Screen::Lesson(screen) if screen.runner.lost_moves().is_some());
    match command {
        UiCommand::Undo => is_lost,
        UiCommand::Deliver => !is_lost,
        _ => matches!(command, UiCommand::Continue | UiCommand::NextLesson | UiCommand::ScrollDown),
    }
}

/// Draws a key with its description at the left of a row. Returns the column after it.
fn draw_key(
    painter: &mut Painter<'_>,
    row: Rect,
    label: &str,
    text: &str,
    command: &UiCommand,
    state: &State,
) -> u16 {
    let style = if is_next_step(command, state) {
        painter.theme.highlight
    } else if state.screens.lab().is_some() {
        painter.theme.key
    } else {
        painter.theme.strong
    };

    let label_end = painter.put(row, row.as_position(), label, style);
    let end = painter.put(row, (label_end + 1, row.y), text, painter.theme.dim);
    // The digits of a menu stand for all its items, not for the first.
    let is_digits = matches!(command, UiCommand::Choose(_));
    painter.click(Rect { width: end - row.x, ..row }, (!is_digits).then(|| command.clone()));
    end
}

/// The rows of the help for the screen behind it. Keys with the same description share a row.
pub fn help_rows(state: &State, catalog: &MessageCatalog) -> Vec<HelpRow> {
    if let Screen::Lab(lab) = state.screens.below_help() {
        return footer::help_rows(state, lab, catalog, false);
    }

    let mut described_keys = Vec::new();
    for (key, label) in help_keys(state) {
        // The down arrow stands for both arrows.
        if key.code != KeyCode::Up
            && let Some((description, command)) = screen_binding(state, key)
        {
            described_keys.push((catalog.format(&description), (key_label(state, key.code, label), command)));
        }
    }

    let mut rows = Vec::new();
    for (description, keys) in grouped(described_keys) {
        let (labels, commands): (Vec<String>, Vec<UiCommand>) = keys.into_iter().unzip();
        rows.push(HelpRow { label: labels.join(" "), description, command: commands.into_iter().next() });
    }
    rows
}

/// Rows of the help that stand below each other.
struct HelpColumn {
    rows: Vec<HelpRow>,
    /// The width of the keys, with the blanks after them.
    label_width: u16,
    width: u16,
}

impl HelpColumn {
    fn new(rows: Vec<HelpRow>, state: &State) -> HelpColumn {
        let label_width = widest(rows.iter().map(|row| state.theme.spell_arrows(&row.label))) as u16 + 2;
        let width = label_width + widest(rows.iter().map(|row| &row.description)) as u16;
        HelpColumn { rows, label_width, width }
    }

    fn draw(&self, painter: &mut Painter<'_>, area: Rect, first: usize) {
        let theme = painter.theme;
        for (entry, row) in self.rows.iter().skip(first).zip(area.rows()) {
            let is_heading = entry.label.is_empty();
            if is_heading {
                painter.put(area, (row.x, row.y), &entry.description, theme.accent);
            } else {
                painter.put(area, (row.x, row.y), &entry.label, theme.key);
                painter.put(area, (row.x + self.label_width, row.y), &entry.description, theme.text);
                painter.click(row, entry.command.clone());
            }
        }
    }
}

fn total_width(columns: &[HelpColumn]) -> u16 {
    columns.iter().map(|column| column.width + HELP_GAP).sum::<u16>() - HELP_GAP
}

/// The columns of the help. In the lab and in a lesson, the marks of the picture follow the keys.
fn help_columns(screen: Rect, state: &State) -> Vec<HelpColumn> {
    let mut columns = key_columns(screen, state);
    if let Screen::Lesson(_) = state.screens.below_help() {
        let [_, messages] = marks::help_sections(state.theme, state.catalog());
        columns.push(HelpColumn::new(messages, state));
        if total_width(&columns) > screen.inner(HELP_FRAME).width {
            let rows = columns.into_iter().flat_map(|column| column.rows).collect();
            return vec![HelpColumn::new(rows, state)];
        }
    }
    if !matches!(state.screens.below_help(), Screen::Lab(_)) {
        return columns;
    }

    let mut lists: Vec<Vec<HelpRow>> = columns.into_iter().map(|column| column.rows).collect();
    let height = lists.iter().map(Vec::len).max().unwrap_or(0);
    for rows in &mut lists {
        rows.resize_with(height, || HelpRow {
            label: String::new(),
            description: String::new(),
            command: None,
        });
    }
    let last = lists.len() - 1;
    for (index, section) in marks::help_sections(state.theme, state.catalog()).into_iter().enumerate() {
        lists[index.min(last)].extend(section);
    }
    lists.into_iter().map(|rows| HelpColumn::new(rows, state)).collect()
}

/// Arranges the keys for a screen. The lab has many keys, so it takes two columns and short descriptions as needed.
fn key_columns(screen: Rect, state: &State) -> Vec<HelpColumn> {
    let catalog = state.catalog();
    let whole = HelpColumn::new(help_rows(state, catalog), state);
    let Screen::Lab(lab) = state.screens.below_help() else { return vec![whole] };

    let room = help_window(screen, state, screen.width, screen.height).inner(HELP_FRAME);
    if whole.width <= room.width && whole.rows.len() <= room.height.into() {
        return vec![whole];
    }

    for is_short in [false, true] {
        let mut left = footer::help_rows(state, lab, catalog, is_short);
        let headings = (0..left.len()).filter(|index| left[*index].label.is_empty());
        let middle = headings.min_by_key(|index| index.abs_diff(left.len() / 2)).unwrap_or(0);
        let right = left.split_off(middle);

        let columns = vec![HelpColumn::new(left, state), HelpColumn::new(right, state)];
        if total_width(&columns) <= room.width {
            return columns;
        }
    }

    let is_short = whole.width > room.width;
    vec![HelpColumn::new(footer::help_rows(state, lab, catalog, is_short), state)]
}

/// Draws the help, starting at the row `first`. If not all rows fit, the next press of its key shows the rest.
pub fn draw_help(painter: &mut Painter<'_>, area: Rect, state: &State, first: usize) {
    let theme = painter.theme;
    let columns = help_columns(area, state);
    let height = columns.iter().map(|column| column.rows.len()).max().unwrap_or(0);

    let window = help_window(area, state, total_width(&columns), height as u16);
    painter.clear(window, theme.raised);
    painter.click(window, None);
    Block::bordered().border_set(theme.glyphs.border).border_style(theme.dim).render(window, painter.buffer);

    let inner = window.inner(HELP_FRAME);
    let mut x = inner.x;
    for column in &columns {
        column.draw(painter, Rect { x, width: column.width, ..inner }.intersection(inner), first);
        x += column.width + HELP_GAP;
    }

    let shown = usize::from(window.height.saturating_sub(2));
    painter.hit_map.text_rows = (shown, height.saturating_sub(first + shown));
}

/// The window, with its frame, for a help text of this size.
fn help_window(screen: Rect, state: &State, text_width: u16, text_height: u16) -> Rect {
    // The last row is the footer.
    let room = screen.height.saturating_sub(1);
    // The frame takes a row above and below, and two columns on each side.
    let mut width = (text_width + 4).min(screen.width);
    // A sliver of the screen behind the help would only distract.
    if screen.width - width < screen.width / 5 && state.screens.lab().is_some() {
        width = screen.width;
    }
    let height = (text_height + 2).min(room);

    let spare_columns = screen.width - width;
    let spare_rows = room - height;
    let (x, y) = match state.screens.full() {
        // The help opens at the right, below the status line.
        Screen::Lab(_) => (spare_columns, spare_rows.min(1)),
        // It opens at the bottom right, away from the message that the question is about.
        Screen::Practice(_) => (spare_columns, spare_rows),
        _ => (spare_columns / 2, spare_rows / 2),
    };
    Rect::new(x, y, width, height)
}
