//! Handles the mouse.
//!
//! In a menu, pointing at an item describes it, and one click opens it. Pointing chooses nothing: when the pointer leaves
//! the items, the selection is back where it was, so that the footer acts on that. Where there is more to do with a thing
//! than to open it, as in the lab's picture and among the featured bugs, the first click selects and the second one opens.

use super::{cancel_offer, interrupt_command, perform};
use crate::tui::action::{LabCommand, LinkChoice, UiCommand};
use crate::tui::app::bindings::binding;
use crate::tui::app::screens::Screen;
use crate::tui::app::{State, lab_host};
use crate::tui::lab::Lab;
use crate::tui::lab::overlay::Overlay;
use crate::tui::lab::panes::{Pane, Target};
use crate::tui::terminal::{KeyCode, MouseButton, MouseEvent, MouseEventKind};
use std::mem::replace;

/// A click performs the key whose label it hits, or selects what it hits.
pub fn mouse(state: &mut State, mouse: MouseEvent) {
    if mouse.kind == MouseEventKind::Moved {
        return hover(state, mouse);
    }
    let is_handled = matches!(
        mouse.kind,
        MouseEventKind::Down(MouseButton::Left) | MouseEventKind::ScrollUp | MouseEventKind::ScrollDown
    );
    if !is_handled {
        return;
    }
    let was_running = interrupt_command(state);
    if was_running {
        return;
    }
    state.notice = None;
    state.chosen_item = None;
    let previous_click = state.last_click.take();

    match mouse.kind {
        MouseEventKind::ScrollUp => turn_wheel(state, mouse, -1),
        MouseEventKind::ScrollDown => turn_wheel(state, mouse, 1),
        _ => match state.hit_map.command_at(mouse.column, mouse.row).cloned() {
            Some(command) => click(state, previous_click, command),
            None => cancel_offer(state),
        },
    }
}

/// In the lab, the wheel scrolls the pane under the pointer. Elsewhere it acts like the arrow keys.
fn turn_wheel(state: &mut State, mouse: MouseEvent, by: isize) {
    cancel_offer(state);
    if !matches!(state.screens.top(), Screen::Lab(_)) {
        press(state, if by < 0 { KeyCode::Up } else { KeyCode::Down });
    } else if let Some(pane) = state.hit_map.pane_at(mouse.column, mouse.row) {
        lab_host::scroll_pane(state, pane, by);
    }
}

/// Performs the command that a key is bound to, if any.
fn press(state: &mut State, code: KeyCode) {
    if let Some((_, command)) = binding(state, code.into()) {
        perform(state, command);
    }
}

/// Performs a click. In the lab, the second click on the same thing opens it, like `enter`.
fn click(state: &mut State, previous_click: Option<UiCommand>, command: UiCommand) {
    let is_repeated = previous_click.as_ref() == Some(&command);
    if is_repeated && state.screens.lab().is_some_and(|lab| enter_acts_on(&command, lab)) {
        return press(state, KeyCode::Enter);
    }

    // A click on the selected bug shows it failing, if it can.
    if let UiCommand::SelectIndex(index) = command
        && let Some(Overlay::Menu(menu)) = state.screens.overlay()
        && menu.selected == index
    {
        let watch = state.screens.lab().and_then(|lab| menu.play_demo_command(index, &lab.run));
        return perform(state, watch.unwrap_or(UiCommand::OpenSelected));
    }

    if command != UiCommand::Help {
        // Clicked keys act on the screen below the help.
        state.screens.close_help();
    }
    perform(state, command.clone());
    state.last_click = Some(command);
}

/// Whether `enter` acts on what this command has selected. Otherwise it would deliver some message.
fn enter_acts_on(command: &UiCommand, lab: &Lab) -> bool {
    match *command {
        UiCommand::LabCommand(LabCommand::Link(LinkChoice::Link { .. })) => true,
        UiCommand::LabCommand(LabCommand::Select(pane, Some(target))) => match target {
            Target::Message(id) => lab.run.in_flight(id).is_some_and(|flight| lab.run.is_reachable(flight)),
            Target::Timer { .. } => lab.selection.event == Some(target),
            Target::Moment(_) => pane == Pane::InFlight,
            Target::RelatedEvent { .. } | Target::CodeRow(_) | Target::OutlookRow { .. } => true,
            Target::Node(_)
            | Target::LogEntry { .. }
            | Target::Branch { .. }
            | Target::ColumnHeading { .. } => false,
        },
        _ => false,
    }
}

/// Selects the menu item under the pointer, or else the chosen one again.
fn hover(state: &mut State, mouse: MouseEvent) {
    if let Some(&UiCommand::OpenIndex(index)) = state.hit_map.command_at(mouse.column, mouse.row) {
        let earlier = select_item(state, index);
        state.chosen_item = state.chosen_item.or(earlier);
    } else if let Some(chosen) = state.chosen_item.take() {
        select_item(state, chosen);
    }
}

/// Returns the item that was selected. Another menu may have opened since the last frame, so the index is checked.
fn select_item(state: &mut State, index: usize) -> Option<usize> {
    let catalog = &state.catalog_with_node_names();
    if let Some(Overlay::Menu(menu)) = state.screens.overlay_mut() {
        (index < menu.visible_items().len()).then(|| replace(&mut menu.selected, index))
    } else if let Some(screen) = state.screens.tradeoffs_mut() {
        screen.select_entry(index, catalog)
    } else {
        let has_item = state.is_home() && index < state.home.items().len();
        has_item.then(|| replace(&mut state.home.selected, index))
    }
}
