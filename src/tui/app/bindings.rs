//! Key bindings: what a key does on the current screen.
//!
//! [`binding`] maps a key to a label and a command. The footer and the help show the label, and
//! [`update`](crate::tui::app::update) performs the command, so what is announced is always what happens. The keys of the
//! lab come from the table in [`keys`].
//!
//! Keys are named by their labels, such as `"space"`, and a label such as `"keys.close"` is a key of the message
//! catalog.

use super::State;
use super::screens::Screen;
use crate::tui::action::{Action, Binding, UiCommand, bind};
use crate::tui::home::keys::in_home;
use crate::tui::lab::Lab;
use crate::tui::lab::keys::{self, Key, key};
use crate::tui::lesson::keys::{in_lesson, lesson_footer_keys};
use crate::tui::practice::keys::in_practice;
use crate::tui::terminal::{IN_BROWSER, KeyCode, KeyEvent, KeyModifiers};
use crate::tui::tradeoffs;

/// The keys that may do something outside the lab, in the order of the help.
const KEYS: [&str; 40] = [
    "space", "enter", "→", "←", "↑", "↓", "1-9", "k", "t", "r", "c", "x", "d", "o", "u", "H", "h", "R", "w",
    "i", "b", "v", "e", "l", "p", "T", "tab", "pgup", "pgdn", "home", "end", "/", ":", "esc", "L", "F", "M",
    "m", "?", "q",
];

/// Keys that exist only in a web page.
const BROWSER_KEYS: [&str; 2] = ["O", "S"];

/// What a key does now, if anything.
pub fn binding(state: &State, key: KeyEvent) -> Option<Binding> {
    if state.screens.help().is_none() || key.modifiers.contains(KeyModifiers::CONTROL) {
        return screen_binding(state, key);
    }

    // The lab's help names commands to type. If it took the colon, their letters would act as keys.
    if key.code == KeyCode::Char(':') && matches!(state.screens.below_help(), Screen::Lab(_)) {
        return screen_binding(state, key);
    }

    // While the help is open, `esc` closes it. Any other key shows the rest of it first.
    if key.code == KeyCode::Esc { bind("keys.close", UiCommand::Close) } else { help_binding(state) }
}

/// What a key does when the help is closed. Shortcuts with Ctrl come first, then an overlay, then the keys that every
/// screen has, and finally those of the screen itself.
pub fn screen_binding(state: &State, key: KeyEvent) -> Option<Binding> {
    if key.modifiers.contains(KeyModifiers::CONTROL) {
        return match key.code {
            KeyCode::Char('c') if !IN_BROWSER => bind("keys.quit", UiCommand::Quit),
            KeyCode::Char('z') if !IN_BROWSER => bind("keys.suspend", UiCommand::Suspend),
            _ => in_lab(state, key),
        };
    }

    if let Screen::Overlay(overlay) = state.screens.below_help()
        && let Some(lab) = state.screens.lab()
    {
        return overlay.binding(lab, key.code);
    }

    match key.code {
        KeyCode::Char('?') => help_binding(state),
        KeyCode::Char('L') => bind("keys.language", UiCommand::Language),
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
        KeyCode::Char('M') => return bind("keys.theme", UiCommand::Theme),
        KeyCode::Char('m') if !IN_BROWSER => return bind("keys.mouse", UiCommand::ToggleMouse),
        _ => {}
    }

    match state.screens.full() {
        Screen::Practice(practice) => in_practice(state, practice, key.code),
        Screen::Tradeoffs(screen) => tradeoffs::keys::binding(screen, key.code, state.catalog()),
        Screen::Lesson(screen) => in_lesson(state, screen, key),
        _ => in_home(state, key.code),
    }
}

/// What `?` does: it opens the help, shows the rest of it, and finally closes it.
fn help_binding(state: &State) -> Option<Binding> {
    let label = if state.screens.help().is_none() {
        "keys.help"
    } else if state.hit_map.has_more_text() {
        "keys.rest"
    } else {
        "keys.close"
    };
    bind(label, UiCommand::Help)
}

fn in_lab(state: &State, key: KeyEvent) -> Option<Binding> {
    let lab = state.screens.lab()?;
    // After a task, `enter` continues like `space`, unless the learner has selected or opened something.
    let is_done = lab.is_task_solved() && lab.selection.event.is_none() && !lab.is_anything_open();
    if key.code == KeyCode::Enter && is_done {
        return bind("keys.go-on", UiCommand::Action(Action::Continue));
    }
    if key.code == KeyCode::Esc {
        return bind(close_label(state, lab), UiCommand::Close);
    }

    let (action, Ok(command)) = keys::resolve(lab, key)? else { return None };
    // A web page cannot quit.
    if IN_BROWSER && command == UiCommand::Quit {
        return None;
    }
    Some((keys::action_label(lab, action), command))
}

/// The label of `esc` in the lab. It closes something, or else returns to the screen that the lab was opened from.
fn close_label(state: &State, lab: &Lab) -> &'static str {
    if lab.is_anything_open() || lab.shows_command_error() {
        return "keys.close";
    }
    match state.screens.below_lab() {
        Screen::Lesson(_) if lab.mode.mission().is_some() && !lab.has_open_goal() => "mission.continue",
        Screen::Lesson(_) => "keys.to-lesson",
        // Closing returns to the practice case that the run belongs to.
        Screen::Practice(_) => "keys.close",
        Screen::Tradeoffs(_) => "tradeoffs.key-return",
        _ if lab.is_fact_check() => "article.key-return",
        _ => "keys.home",
    }
}

/// All keys that may do something here, in the order of the help.
pub fn help_keys(state: &State) -> Vec<Key> {
    let mut listed = if state.screens.lab().is_some() { keys::all() } else { Vec::new() };
    let browser_keys: &[&'static str] = if IN_BROWSER { &BROWSER_KEYS } else { &[] };

    for &label in KEYS.iter().chain(browser_keys) {
        let key = keys::key(label);
        if !listed.contains(&key) {
            listed.push(key);
        }
    }
    listed
}

/// The keys for the footer, the most important first. It shows as many as fit.
pub fn footer_keys(state: &State) -> Vec<Key> {
    let labels = match state.screens.top() {
        Screen::Help(_) => vec!["?"],
        Screen::Practice(_) => vec!["space", "1-9", "↓", "l", "r", "i", "←"],
        Screen::Tradeoffs(screen) => tradeoffs::keys::footer_keys(screen),
        Screen::Overlay(overlay) => overlay.keys().into(),
        Screen::Lab(lab) => return keys::footer_keys(lab).iter().map(|offer| offer.key).collect(),
        Screen::Lesson(screen) => lesson_footer_keys(screen, state.hit_map.has_more_text()),
        Screen::Home if state.home.filter.is_some() => vec!["enter", "↓", "esc"],
        // If there is more text, `space` scrolls to it.
        Screen::Home if state.hit_map.has_more_text() => {
            vec!["space", "enter", "↓", "/", "?", "q", "O"]
        }
        Screen::Home => vec!["1-9", "enter", "↓", "/", "?", "q", "O", "S"],
    };

    labels.into_iter().map(keys::key).filter(|(event, _)| binding(state, *event).is_some()).collect()
}

/// What the key with this label does on the current screen.
pub(crate) fn binding_of(state: &State, label: &'static str) -> Option<Binding> {
    let (event, _) = key(label);
    screen_binding(state, event)
}

/// The command that the key with this label runs on the current screen.
pub(crate) fn command_of(state: &State, label: &'static str) -> Option<UiCommand> {
    binding_of(state, label).map(|(_, command)| command)
}
