//! Handles the buttons and the text field of a [touch screen](crate::tui::widgets::touch).

use super::{interrupt_command, perform};
use crate::tui::action::UiCommand;
use crate::tui::app::State;
use crate::tui::widgets::input::TextInput;
use crate::tui::widgets::touch::Item;

/// Performs the commands of a button. While a long command runs, a tap only interrupts it.
pub fn press(state: &mut State, button: &Item) {
    let was_running = interrupt_command(state);
    if was_running {
        return;
    }
    state.notice = None;
    state.last_click = None;
    state.chosen_item = None;

    if button.commands != [UiCommand::Help] {
        // The buttons of the menu act on the screen below it.
        state.screens.close_help();
    }
    for command in &button.commands {
        perform(state, command.clone());
    }
}

/// Replaces the text of the open prompt, filter or form cell.
pub fn set_text(state: &mut State, text: &str) {
    let mut input = TextInput::default();
    input.insert(text);
    if let Some((lab, overlay)) = state.screens.lab_and_overlay() {
        overlay.set_input(input, &lab.run);
    } else if state.is_home() {
        state.home.edit_query(|query| *query = input);
    }
}
