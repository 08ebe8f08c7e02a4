//! The footer with the current keys or a message, and the help with all keys.

use super::{Painter, cut, paint::HelpRow, width};
use crate::i18n::MessageCatalog;
use crate::lesson::format::CHAPTERS;
use crate::model::text::grouped;
use crate::tui::state::bindings::{self, binding, footer_keys, help_keys, screen_binding};
use crate::tui::state::{Screen, State, UiCommand};
use crate::tui::terminal::{KeyCode, KeyEvent};
use ratatui::layout::{Margin, Position, Rect};
use ratatui::widgets::{Block, Widget};

const ROOMY: u16 = 12; // minimum rows at which there is an empty one above the keys
const WIDE: u16 = 60; // minimum width at which there are keys at the right
const GAP: u16 = 3; // between two keys

pub fn draw(painter: &mut Painter<'_>, area: Rect, state: &State) {
    let row = area.bottom() - 1;
    let theme = painter.theme;
    if let Some(message) = &state.notice {
        // On a low screen there is no empty row above the keys.
        let text = cut(
            &painter.catalog.format(message),
            usize::from(area.width).saturating_sub(2),
            theme.glyphs.more,
        );
        let has_room = area.height >= ROOMY;
        painter.put(area, (1, if has_room { row - 1 } else { row }), &text, theme.warn);
        if !has_room {
            return;
        }
    }
    if let Screen::Lab(lab) = state.screens.top() {
        return super::lab_footer::draw(painter, Rect { y: row, height: 1, ..area }, state, lab);
    }
    let mut end = area.right().saturating_sub(1);
    // The keys for node actions take priority.
    let is_busy =
        state.screens.lesson().is_some_and(|screen| screen.awaits_action() && screen.has_node_actions());
    let wide = if state.screens.lab().is_none() && is_busy { bindings::WIDE } else { WIDE };
    for (key, label) in right_keys(state, area.width >= wide) {
        let Some((word, what)) = binding(state, KeyEvent::from(*key)) else { continue };
        let text = painter.catalog.format(&word);
        end = end.saturating_sub((width(label) + 1 + width(&text)) as u16);
        draw_key(painter, area, Position::new(end, row), label, &text, &what);
        end = end.saturating_sub(GAP);
    }
    let mut column = 1;
    for (key, label) in footer_keys(state) {
        let Some((word, what)) = binding(state, key) else { continue };
        let text = painter.catalog.format(&word);
        let label = key_label(state, key.code, label);
        let columns = (width(&theme.spell_arrows(&label)) + 1 + width(&text)) as u16;
        // The least important keys are left out.
        if column == 1 || column + columns <= end {
            column = draw_key(painter, area, Position::new(column, row), &label, &text, &what) + GAP;
        }
    }
}

/// Keys that are always at the right, the last one first: to open or leave the lab, and the help.
fn right_keys(state: &State, is_wide: bool) -> &'static [(KeyCode, &'static str)] {
    const HELP: (KeyCode, &str) = (KeyCode::Char('?'), "?");
    // The lab uses words that the first chapter has not introduced.
    let begins = state.screens.lesson().is_some_and(|screen| screen.runner.lesson().chapter == CHAPTERS[0]);
    match state.screens.top() {
        Screen::Help(_) | Screen::Home => &[],
        Screen::Overlay(_) => &[(KeyCode::Esc, "esc")],
        Screen::Lesson(_) | Screen::Practice(_) if is_wide && !begins => &[(KeyCode::Tab, "tab"), HELP],
        _ => &[HELP],
    }
}

/// The label of a key; for digits, up to the last one that does something.
fn key_label(state: &State, code: KeyCode, label: &str) -> String {
    let works = |code: KeyCode| screen_binding(state, KeyEvent::from(code)).is_some();
    match code {
        KeyCode::Char('1') => {
            let last = ('1'..='9').rfind(|digit| works(KeyCode::Char(*digit)));
            last.map_or(String::from("1"), |last| format!("1-{last}"))
        }
        KeyCode::Down if label == "↓" && works(KeyCode::Up) => String::from("↑↓"),
        _ => String::from(label),
    }
}

/// A key with its description. Returns the column after it.
fn draw_key(
    painter: &mut Painter<'_>,
    area: Rect,
    at: Position,
    label: &str,
    text: &str,
    what: &UiCommand,
) -> u16 {
    // White marks the next step.
    let continues = matches!(
        what,
        UiCommand::Continue | UiCommand::Deliver | UiCommand::NextLesson | UiCommand::ScrollDown
    );
    let style = if continues { painter.theme.highlight } else { painter.theme.strong };
    let after = painter.put(area, at, label, style);
    let end = painter.put(area, (after + 1, at.y), text, painter.theme.dim);
    painter.click(Rect::new(at.x, at.y, end - at.x, 1), Some(what.clone()));
    end
}

/// All keys of the screen below the help.
pub fn help_rows(state: &State, catalog: &MessageCatalog) -> Vec<HelpRow> {
    if let Screen::Lab(lab) = state.screens.below_help() {
        return super::lab_footer::help_rows(state, lab, catalog);
    }
    // The down arrow stands for both.
    let keys = help_keys(state).into_iter().filter(|(key, _)| key.code != KeyCode::Up);
    let keys = keys.filter_map(|(key, label)| {
        let (word, action) = screen_binding(state, key)?;
        Some((catalog.format(&word), (key_label(state, key.code, label), action)))
    });
    let row = |(word, keys): (String, Vec<(String, UiCommand)>)| {
        let (labels, action): (Vec<_>, Vec<_>) = keys.into_iter().unzip();
        HelpRow { label: labels.join(" "), description: word, command: action.into_iter().next() }
    };
    grouped(keys).into_iter().map(row).collect()
}

/// The keys that work here, starting at `first`. If not all fit, the next press shows the rest.
pub fn help(painter: &mut Painter<'_>, area: Rect, state: &State, first: usize) {
    let theme = painter.theme;
    let glyphs = painter.theme.glyphs;
    let lines = help_rows(state, painter.catalog);
    let names =
        lines.iter().map(|line| width(&theme.spell_arrows(&line.label))).max().unwrap_or(0) as u16 + 2;
    let wide = lines.iter().map(|line| width(&line.description)).max().unwrap_or(0) as u16 + names + 4;
    // The last row is the footer.
    let room = area.height.saturating_sub(1);
    let width = wide.min(area.width);
    let height = (lines.len() as u16 + 2).min(room);
    let (column, row) = match state.screens.full() {
        Screen::Lab(_) => (area.width - width, 1.min(room - height)),
        // In practice, the message is at the top left.
        Screen::Practice(_) => (area.width - width, room - height),
        _ => ((area.width - width) / 2, (room - height) / 2),
    };
    let window = Rect::new(column, row, width, height);
    painter.clear(window, theme.raised);
    painter.click(window, None);
    Block::bordered().border_set(glyphs.border).border_style(theme.dim).render(window, painter.buffer);
    let inner = window.inner(Margin::new(2, 1));
    for (line, row) in lines.iter().skip(first).zip(inner.rows()) {
        if line.label.is_empty() {
            painter.put(inner, (row.x, row.y), &line.description, theme.accent);
            continue;
        }
        painter.put(inner, (row.x, row.y), &line.label, theme.key);
        painter.put(inner, (row.x + names, row.y), &line.description, theme.text);
        painter.click(row, line.command.clone());
    }
    let shown = usize::from(height.saturating_sub(2));
    painter.hit_map.text_rows = (shown, lines.len().saturating_sub(first + shown));
}
