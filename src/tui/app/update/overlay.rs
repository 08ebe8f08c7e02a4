//! Passes keys, pasted text and choices to the overlay, and performs the result.
//!
//! An [`Overlay`] is a menu, a form or a prompt that is open over the lab and takes its keys. It only keeps its own
//! state. Whatever it decides, such as a command to run, is performed here, and usually closes it.

use super::{perform, unbound};
use crate::tui::action::{LabCommand, UiCommand};
use crate::tui::app::{State, lab_host};
use crate::tui::lab::Notice;
use crate::tui::lab::overlay::Overlay;
use crate::tui::lab::overlay::prompt::KeyOutcome;
use crate::tui::lab::panes::search::SearchTask;
use crate::tui::lab::panes::{Pane, verdicts};
use crate::tui::terminal::{KeyCode, KeyEvent};

/// Types into the overlay. Returns false if the key does something else there.
pub fn handle_typing(state: &mut State, key: KeyEvent) -> bool {
    let Some((lab, overlay)) = state.screens.lab_and_overlay() else { return false };
    match overlay {
        Overlay::Links(_) => false,
        Overlay::Menu(menu) => {
            lab.notice = None;
            menu.handle_typing(key)
        }
        Overlay::Form(form) => form.handle_key(key),
        Overlay::Prompt(_) => type_into_prompt(state, key),
    }
}

/// Edits the prompt. On `enter`, starts the search or runs the commands. Returns false if the key does nothing there.
fn type_into_prompt(state: &mut State, key: KeyEvent) -> bool {
    let Some((lab, Overlay::Prompt(prompt))) = state.screens.lab_and_overlay() else { return false };
    if key.code == KeyCode::Esc {
        return state.screens.close_overlay();
    }

    // The verdicts pane does its own search for any violation.
    let uses_verdicts = prompt.asks_for_any_violation() && verdicts::check_applicable(&lab.run).is_ok();
    match prompt.handle_key(key, &lab.commands.typed_history, lab.run.session()) {
        KeyOutcome::Ignored => return false,
        KeyOutcome::Edited => {}
        KeyOutcome::Submitted(text) => submit(state, &text, uses_verdicts),
    }
    true
}

/// Starts the search or runs the commands of the prompt.
fn submit(state: &mut State, text: &str, uses_verdicts: bool) {
    let Some((lab, Overlay::Prompt(prompt))) = state.screens.lab_and_overlay() else { return };
    if text.trim().is_empty() {
        if prompt.is_request() {
            lab.notice = Some(Notice::Info("browser.empty-request".into()));
        }
        state.screens.close_overlay();
    } else if uses_verdicts {
        lab.search = None;
        lab.notice = None;
        lab.focus(Pane::Verdicts);
        state.screens.close_overlay();
    } else if prompt.is_search() {
        match SearchTask::start(text, &lab.run) {
            Ok(task) => lab.search = Some(task),
            Err(error) => return prompt.show_error(error),
        }
        lab.notice = None;
        state.screens.close_overlay();
    } else {
        let redirection =
            prompt.redirection_notice().filter(|_| lab.selection.has_just_selected_node(&lab.run));
        lab.notice = None;
        lab.run_script(text, &lab.catalog(state.language));
        if let Some(text) = redirection.filter(|_| !lab.shows_refusal()) {
            lab.notice = Some(Notice::Info(text));
        }

        state.screens.close_overlay();
        lab_host::after_action(state);
    }
}

/// Inserts pasted text into the overlay, if it has a text field.
pub fn paste(state: &mut State, text: &str) {
    match state.screens.lab_and_overlay() {
        Some((lab, Overlay::Prompt(prompt))) => prompt.paste(text, lab.run.session()),
        Some((_, Overlay::Menu(menu))) => menu.paste(text),
        Some((_, Overlay::Form(form))) => form.paste(text),
        _ => {}
    }
}

/// Passes a command that selects or opens something on to the prompt or the menu.
pub fn forward_command(state: &mut State, command: &UiCommand) {
    match state.screens.overlay() {
        Some(Overlay::Prompt(_)) => choose_in_prompt(state, command),
        Some(Overlay::Menu(_)) => choose_in_menu(state, command),
        _ => {}
    }
}

/// Inserts a suggestion. One that is complete, or was already selected, submits the prompt.
fn choose_in_prompt(state: &mut State, command: &UiCommand) {
    let Some((lab, Overlay::Prompt(prompt))) = state.screens.lab_and_overlay() else { return };
    let code = match command {
        UiCommand::MoveSelection { by } => prompt.key_for_ctrl_n_or_p(*by, lab.commands.typed_history.len()),
        UiCommand::SelectIndex(index) => {
            let submits = prompt.choose_suggestion(*index, lab.run.session());
            if !submits {
                return;
            }
            KeyCode::Enter
        }
        UiCommand::OpenSelected => KeyCode::Enter,
        _ => return,
    };

    let is_taken = type_into_prompt(state, code.into());
    if !is_taken {
        unbound::answer(state, code.into());
    }
}

/// Selects an item, or closes the menu and performs the item's command.
fn choose_in_menu(state: &mut State, command: &UiCommand) {
    let Some((lab, Overlay::Menu(menu))) = state.screens.lab_and_overlay() else { return };
    lab.notice = None;
    let Some(chosen) = menu.choose(command) else { return };

    let opens_menu = matches!(chosen, UiCommand::LabCommand(LabCommand::Menu(_)));
    let closed = state.screens.take_overlay();
    perform(state, chosen);

    if opens_menu
        && let Some(Overlay::Menu(parent)) = closed
        && let Some(Overlay::Menu(opened)) = state.screens.overlay_mut()
    {
        opened.parent = Some(Box::new(parent));
    }
}
