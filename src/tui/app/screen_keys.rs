//! The keys of the screen behind the help: what each does, and which of them the help lists.

use super::State;
use super::screens::Screen;
use crate::tui::action::{Binding, LabCommand, UiCommand, bind};
use crate::tui::home::keys::home_binding;
use crate::tui::lab::Lab;
use crate::tui::lab::keys::{self, Key};
use crate::tui::lesson::keys::lesson_binding;
use crate::tui::practice::keys::practice_binding;
use crate::tui::terminal::{IN_BROWSER, KeyCode, KeyEvent, KeyModifiers};
use crate::tui::{list, tradeoffs};

/// The keys that may do something outside the lab, in the order of the help.
const KEYS: [&str; 42] = [
    "space",
    "enter",
    "esc",
    "→",
    "←",
    "backspace",
    "↑",
    "↓",
    "j",
    "k",
    "1-9",
    "t",
    "r",
    "c",
    "x",
    "d",
    "o",
    "u",
    "H",
    "h",
    "R",
    "w",
    "i",
    "b",
    "v",
    "e",
    "l",
    "p",
    "T",
    "tab",
    "pgup",
    "pgdn",
    "home",
    "end",
    "/",
    ":",
    "L",
    "F",
    "M",
    "m",
    "?",
    "q",
];

/// Keys that exist only in a web page.
const BROWSER_KEYS: [&str; 2] = ["O", "S"];

/// What a key does when the help is closed. Shortcuts with Ctrl come first, then an overlay, then the keys that every
/// screen has, and finally those of the screen itself.
pub fn screen_binding(state: &State, key: KeyEvent) -> Option<Binding> {
    if key.modifiers.contains(KeyModifiers::CONTROL) {
        return match key.code {
            KeyCode::Char('c') if !IN_BROWSER => bind("keys.quit", UiCommand::Quit),
            KeyCode::Char('z') if !IN_BROWSER => bind("keys.suspend", UiCommand::Suspend),
            code if has_filter(state) => list::binding_with_control(code),
            _ => in_lab(state, key),
        };
    }

    if let Screen::Overlay(overlay) = state.screens.below_help()
        && let Some(lab) = state.screens.lab()
    {
        return overlay.binding(&lab.run, &lab.selection, key.code);
    }

    match key.code {
        KeyCode::Char('?') => bind("keys.help", UiCommand::Help),
        KeyCode::Char('L') => bind("keys.language", UiCommand::NextLanguage),
        KeyCode::Char('F') => bind("keys.words", UiCommand::ToggleDetail),
        KeyCode::Char('q') if !IN_BROWSER => bind("keys.quit", UiCommand::Quit),
        // A hint needs no Shift where `h` is free.
        KeyCode::Char('h') => {
            in_full_screen(state, key).or_else(|| in_full_screen(state, KeyCode::Char('H').into()))
        }
        _ => in_full_screen(state, key),
    }
}

/// What a key does on the screen that fills the terminal.
fn in_full_screen(state: &State, key: KeyEvent) -> Option<Binding> {
    if state.screens.lab().is_some() {
        return in_lab(state, key);
    }

    // The lab has few keys, so it offers the theme and the mouse only in its palette.
    match key.code {
        KeyCode::Char('M') => return bind("keys.theme", UiCommand::NextTheme),
        KeyCode::Char('m') if !IN_BROWSER => return bind("keys.mouse", UiCommand::ToggleMouse),
        _ => {}
    }

    match state.screens.full_screen() {
        Screen::Practice(practice) => practice_binding(state, practice, key.code),
        Screen::Tradeoffs(screen) => tradeoffs::keys::binding(screen, key.code, state.catalog()),
        Screen::Lesson(screen) => lesson_binding(state, screen, key),
        _ => home_binding(state, key.code),
    }
}

/// Whether typing narrows down a list.
fn has_filter(state: &State) -> bool {
    match state.screens.top() {
        Screen::Home => state.home.search.is_some(),
        Screen::Overlay(overlay) => overlay.has_filter(),
        _ => false,
    }
}

fn in_lab(state: &State, key: KeyEvent) -> Option<Binding> {
    let lab = state.screens.lab()?;
    // After a task, `enter` continues like `space`, unless the learner has selected or opened something.
    let is_done = lab.run.mode().is_task_solved() && lab.selection.event.is_none() && !lab.is_anything_open();
    if key.code == KeyCode::Enter && is_done {
        return bind("keys.go-on", UiCommand::LabCommand(LabCommand::ContinueLesson));
    }
    if key == KeyCode::Enter.into() && lab.enter_advances_bug_demo() {
        return in_lab(state, KeyCode::Char('g').into());
    }
    if key.code == KeyCode::Esc {
        return if lab.is_anything_open() || lab.shows_command_error() {
            bind("keys.close", UiCommand::Close)
        } else if lab.returns_to_bug_list() {
            bind(leave_lab_label(state, lab), LabCommand::ReturnToBugList.into())
        } else {
            bind(leave_lab_label(state, lab), UiCommand::Close)
        };
    }

    let (action, Ok(command)) = keys::resolve(lab, key)? else { return None };
    // A web page cannot quit.
    if IN_BROWSER && command == UiCommand::Quit {
        return None;
    }
    Some((keys::action_label(lab, action), command))
}

/// The label of `esc` in the lab, once nothing is open. It returns to where the lab was opened from.
pub(super) fn leave_lab_label(state: &State, lab: &Lab) -> &'static str {
    match state.screens.below_lab() {
        Screen::Lesson(_) if lab.run.mode().mission().is_some() && !lab.run.mode().has_open_goal() => {
            "mission.continue"
        }
        Screen::Lesson(_) => "keys.to-lesson",
        // Closing returns to the practice case that the run belongs to.
        Screen::Practice(_) => "keys.close",
        Screen::Tradeoffs(_) => "tradeoffs.key-return",
        _ if lab.run.mode().is_fact_check() => "article.key-return",
        _ if lab.returns_to_bug_list() => "keys.return",
        _ => state.home.leave_lab_label_key(lab),
    }
}

/// All keys that may do something here, in the order of the help.
pub fn help_keys(state: &State) -> Vec<Key> {
    let mut listed = if state.screens.lab().is_some() { keys::all() } else { Vec::new() };
    let browser_keys: &[&'static str] = if IN_BROWSER { &BROWSER_KEYS } else { &[] };

    for &label in KEYS.iter().chain(browser_keys) {
        let key = keys::key_by_label(label);
        if !listed.contains(&key) {
            listed.push(key);
        }
    }
    listed
}

/// The label of a key; for digits, up to the last one that does something.
pub(super) fn key_label(state: &State, code: KeyCode, label: &str) -> String {
    match code {
        KeyCode::Char('1') => match ('2'..='9').rfind(|digit| is_bound(state, KeyCode::Char(*digit))) {
            Some(last) if is_bound(state, KeyCode::Char('0')) => format!("0-{last}"),
            Some(last) => format!("1-{last}"),
            None => String::from("1"),
        },
        KeyCode::Down if label == "↓" && is_bound(state, KeyCode::Up) => String::from("↑↓"),
        _ => String::from(label),
    }
}

fn is_bound(state: &State, code: KeyCode) -> bool {
    screen_binding(state, KeyEvent::from(code)).is_some()
}
