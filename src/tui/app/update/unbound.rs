//! Answers a key that does nothing, on every screen.

use crate::model::UiText;
use crate::tui::action::MenuKind;
use crate::tui::app::bindings::binding;
use crate::tui::app::screens::Screen;
use crate::tui::app::{State, notify};
use crate::tui::lab::overlay::Overlay;
use crate::tui::terminal::{KeyCode, KeyEvent, KeyModifiers};
use crate::tui::{lab, lesson};

/// Says why a key does nothing. A character outside ASCII suggests that an input method is switched on.
pub(super) fn answer(state: &mut State, key: KeyEvent) {
    if let KeyCode::Char(ch) = key.code
        && !ch.is_ascii()
        && !key.modifiers.contains(KeyModifiers::CONTROL)
    {
        return notify(state, UiText::plain("input.key").with("character", ch.to_string()));
    }

    let mut reason = reason(state, key).unwrap_or_else(|| "notice.unknown-key".into());
    if small_letter_acts(state, key) {
        reason =
            UiText::plain("notice.caps-lock").with("text", state.catalog_with_node_names().format(&reason));
    }

    // The help and the form may cover the lab's own notice.
    let is_lab_covered =
        state.screens.help_page().is_some() || matches!(state.screens.overlay(), Some(Overlay::Form(_)));
    if let Some(Overlay::Prompt(prompt)) = state.screens.overlay_mut() {
        prompt.feedback = Some(reason);
    } else if let Some(lab) = state.screens.lab_mut().filter(|_| !is_lab_covered) {
        lab.refuse(reason);
    } else {
        state.notice = Some(reason);
    }
}

/// The reason, if there is more to say than that the key is unknown.
fn reason(state: &State, key: KeyEvent) -> Option<UiText> {
    if key == KeyCode::Char('j').into() && kills_with_k(state) {
        return Some("notice.use-arrows".into());
    }

    match state.screens.top() {
        Screen::Help { .. } => Some("notice.all-shown".into()),
        Screen::Overlay(overlay) => Some(in_overlay(overlay, key).into()),
        Screen::Lab(lab) => lab::keys::resolve(lab, key)?.1.err(),
        Screen::Lesson(screen) => lesson::keys::why_key_is_refused(state, screen, key),
        Screen::Home if state.home.search.is_some() => Some("notice.field-key".into()),
        Screen::Home if key.code == KeyCode::Right => Some("notice.not-a-list".into()),
        Screen::Tradeoffs(screen) if screen.menu.is_some() => Some("notice.menu-key".into()),
        Screen::Home | Screen::Practice(_) | Screen::Tradeoffs(_) => None,
    }
}

/// Whether the key is a capital letter that would do something without Caps Lock.
fn small_letter_acts(state: &State, key: KeyEvent) -> bool {
    let KeyCode::Char(letter @ 'A'..='Z') = key.code else { return false };
    let small_letter = KeyCode::Char(letter.to_ascii_lowercase());
    !key.modifiers.contains(KeyModifiers::CONTROL) && binding(state, small_letter.into()).is_some()
}

fn kills_with_k(state: &State) -> bool {
    match state.screens.top() {
        Screen::Lab(_) => true,
        Screen::Lesson(screen) => screen.awaits_action(),
        Screen::Tradeoffs(screen) => screen.menu.is_none(),
        Screen::Home | Screen::Practice(_) | Screen::Overlay(_) | Screen::Help { .. } => false,
    }
}

/// The catalog key of the answer in an overlay.
fn in_overlay(overlay: &Overlay, key: KeyEvent) -> &'static str {
    // In the overlays about the network, `a` heals all links. It is unbound only if they all work.
    let tries_to_heal = key.code == KeyCode::Char('a');
    match overlay {
        _ if overlay.has_text_field() => "notice.field-key",
        Overlay::Menu(menu) if menu.kind == MenuKind::Network && tries_to_heal => "notice.whole",
        Overlay::Menu(_) => "notice.menu-key",
        _ if tries_to_heal => "notice.whole",
        _ => "notice.close-first",
    }
}
