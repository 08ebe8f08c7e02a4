//! Passes keys, pasted text and choices to the overlay, and performs the result.

use super::{lab, perform};
use crate::tui::overlay::Overlay;
use crate::tui::state::pane::Pane;
use crate::tui::state::{State, UiCommand};
use crate::tui::terminal::{KeyCode, KeyEvent};

/// Types into the window; false if the key does something else there.
pub fn handle_typing(state: &mut State, key: KeyEvent) -> bool {
    let Some((lab, overlay)) = state.screens.lab_and_overlay() else { return false };
    let prompt = match overlay {
        Overlay::Links(_) => return false,
        Overlay::Menu(menu) => return menu.handle_typing(key),
        Overlay::Form(form) => return form.handle_key(key),
        Overlay::Prompt(prompt) => prompt,
    };
    let uses_verdicts = prompt.asks_for_any_violation() && lab.check_verdicts_apply().is_ok();
    let text = match key.code {
        KeyCode::Esc => Some(String::new()),
        _ => prompt.handle_key(key, &lab.commands.history, &lab.session),
    };
    match text {
        None => {}
        Some(text) if text.trim().is_empty() => _ = state.screens.close_overlay(),
        Some(_) if uses_verdicts => {
            lab.search_task = None;
            lab.notice = None;
            lab.focus(Pane::Verdicts);
            state.screens.close_overlay();
        }
        Some(text) if prompt.is_search() => match lab.start_search(&text) {
            Ok(()) => _ = state.screens.close_overlay(),
            Err(error) => prompt.show_error(error),
        },
        Some(text) => {
            lab.notice = None;
            lab.commands.pending = text.lines().map(String::from).collect();
            lab.run_pending(state.language.catalog());
            state.screens.close_overlay();
            lab::after_action(state);
        }
    }
    true
}

pub fn paste(state: &mut State, text: &str) {
    match state.screens.lab_and_overlay() {
        Some((lab, Overlay::Prompt(prompt))) => prompt.paste(text, &lab.session),
        Some((_, Overlay::Menu(menu))) => menu.paste(text),
        Some((_, Overlay::Form(form))) => form.paste(text),
        _ => {}
    }
}

/// Selects an item, or performs it if it was already selected. For a suggestion, this submits the prompt.
pub fn choose(state: &mut State, command: &UiCommand) {
    if let Some((lab, Overlay::Prompt(prompt))) = state.screens.lab_and_overlay() {
        let submits = match command {
            UiCommand::MoveSelection(_) => {
                prompt.switch_recipient();
                false
            }
            UiCommand::SelectIndex(index) => prompt.choose(*index, &lab.session),
            other => *other == UiCommand::Open,
        };
        if submits {
            handle_typing(state, KeyCode::Enter.into());
        }
        return;
    }
    let Some((lab, Overlay::Menu(menu))) = state.screens.lab_and_overlay() else { return };
    lab.notice = None;
    if let Some(selected) = menu.choose(command, state.clicked.as_ref()) {
        state.screens.close_overlay();
        perform(state, selected);
    }
}
