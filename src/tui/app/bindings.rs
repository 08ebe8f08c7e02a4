//! Key bindings: what a key does on the current screen.
//!
//! [`binding`] maps a key to a label and a command. The footer and the help show the label, and
//! [`update`](crate::tui::app::update) performs the command, so what is announced is always what happens. The keys of the
//! lab come from the table in [`keys`].
//!
//! Keys are named by their labels, such as `"space"`, and a label such as `"keys.close"` is a key of the message
//! catalog.

use super::screens::Screen;
use super::{State, help};
use crate::tui::action::{Binding, UiCommand};
use crate::tui::lab::keys::{self, Key, key_by_label};
use crate::tui::lesson::keys::lesson_footer_keys;
use crate::tui::terminal::{KeyCode, KeyEvent, KeyModifiers};
use crate::tui::tradeoffs;

pub use super::screen_keys::{help_keys, screen_binding};

/// What a key does now, if anything.
pub fn binding(state: &State, key: KeyEvent) -> Option<Binding> {
    if state.screens.help_page().is_none() || key.modifiers.contains(KeyModifiers::CONTROL) {
        return screen_binding(state, key);
    }

    // The lab's help names commands to type. If it took the colon, their letters would act as keys.
    if key.code == KeyCode::Char(':') && matches!(state.screens.below_help(), Screen::Lab(_)) {
        return screen_binding(state, key);
    }

    help::binding(state, key.code)
}

/// The keys for the footer, the most important first. It shows as many as fit.
pub fn footer_keys(state: &State) -> Vec<Key> {
    let mut labels = match state.screens.top() {
        Screen::Help { .. } => help::footer_keys(state),
        Screen::Practice(_) => vec!["space", "1-9", "↓", "l", "r", "i", "←"],
        Screen::Tradeoffs(screen) => tradeoffs::keys::footer_keys(screen),
        Screen::Overlay(overlay) => state.screens.lab().map_or_default(|lab| overlay.keys(&lab.run)).into(),
        Screen::Lab(lab) => return keys::footer_keys(lab).iter().map(|offer| offer.key).collect(),
        Screen::Lesson(screen) => lesson_footer_keys(screen, state.hit_map.has_more_text()),
        Screen::Home if state.home.search.is_some() => vec!["enter", "↓"],
        // If there is more text, `space` scrolls to it.
        Screen::Home if state.hit_map.has_more_text() => {
            vec!["space", "enter", "↓", "esc", "/", "?", "q", "O"]
        }
        Screen::Home => vec!["1-9", "enter", "↓", "esc", "/", "?", "q", "O", "S"],
    };

    // The way out takes any room that is left. During an animation, it only does what `space` does.
    let is_animated = matches!(state.screens.top(), Screen::Lesson(screen) if screen.playback.is_some());
    if !labels.contains(&"esc") && !is_animated {
        labels.push("esc");
    }
    labels.into_iter().map(keys::key_by_label).filter(|(event, _)| binding(state, *event).is_some()).collect()
}

/// What the key with this label does on the current screen.
pub(crate) fn binding_of(state: &State, label: &'static str) -> Option<Binding> {
    let (event, _) = key_by_label(label);
    screen_binding(state, event)
}

/// The command that the key with this label runs on the current screen.
pub(crate) fn command_of(state: &State, label: &'static str) -> Option<UiCommand> {
    binding_of(state, label).map(|(_, command)| command)
}
