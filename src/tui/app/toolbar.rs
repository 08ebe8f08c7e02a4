//! The buttons that a web page shows below the cells, for those who use a mouse.
//!
//! Home, Share and the button that continues have the same place on every screen. Most of the others do what a key does,
//! and take their label from its binding.

use super::State;
use super::bindings::{binding_of, key_button};
use super::screens::Screen;
use crate::tui::action::{MenuKind, UiCommand};
use crate::tui::lab::keys::LabAction;
use crate::tui::lab::overlay::Overlay;
use crate::tui::lab::panes::Pane;
use crate::tui::lab::view;
use crate::tui::lesson::touch::next_button;
use crate::tui::widgets::touch::{Item, Look};
use serde::Serialize;

/// The three groups of buttons.
#[derive(Debug, Serialize)]
pub struct Toolbar {
    /// The ways out of the screen, and in the lab what can happen to a message.
    #[serde(rename = "left")]
    pub exit_buttons: Vec<Item>,
    /// The way back and the way forward.
    #[serde(rename = "middle")]
    pub step_buttons: Vec<Item>,
    /// The screen's other actions.
    #[serde(rename = "right")]
    pub other_buttons: Vec<Item>,
    /// Whether `shift-tab` moves the keyboard's focus here, because it has nothing to go back to among the cells.
    #[serde(rename = "is_before_focus")]
    pub takes_shift_tab: bool,
}

impl Toolbar {
    /// The buttons of the current screen.
    pub fn of(state: &State) -> Toolbar {
        let catalog = &state.catalog_with_node_names();
        let is_main_list = state.is_home() && binding_of(state, "esc").is_none();
        let home = Item::button("home", catalog.get("keys.home"), (!is_main_list).then_some(UiCommand::Home));
        let share = Item::button("share", catalog.get("browser.share"), [UiCommand::ShareLink]);

        let mut exit_buttons = vec![home, share];
        if returns_elsewhere(state) {
            exit_buttons.push(key_button(state, "leave", "esc", "keys.close"));
        }
        if let Screen::Lab(lab) = state.screens.below_help() {
            let deliver = view::touch::button(lab, LabAction::Deliver, catalog.get("browser.deliver"));
            exit_buttons.push(view::touch::accept_hint_button(lab, catalog).unwrap_or(deliver));
            exit_buttons.push(view::touch::button(lab, LabAction::Drop, catalog.get("keys.drop")));
        }

        let takes_shift_tab = match state.screens.top() {
            Screen::Overlay(_) => false,
            Screen::Lab(lab) => lab.panes.focus() == Pane::InFlight && lab.panes.side_pane().is_none(),
            _ => true,
        };
        Toolbar {
            exit_buttons,
            step_buttons: back_and_forward(state),
            other_buttons: other_actions(state),
            takes_shift_tab,
        }
    }

    /// The enabled button with this name.
    pub fn button(&self, name: &str) -> Option<&Item> {
        let mut buttons = self.exit_buttons.iter().chain(&self.step_buttons).chain(&self.other_buttons);
        buttons.find(|button| button.name == name && !button.commands.is_empty())
    }
}

/// Whether `esc` leads somewhere that neither Home nor the main button does.
fn returns_elsewhere(state: &State) -> bool {
    match state.screens.below_help() {
        Screen::Lab(lab) if lab.is_anything_open() || lab.run.mode().is_fact_check() => true,
        Screen::Lab(lab) => {
            !lab.run.mode().is_task_solved() && !matches!(state.screens.below_lab(), Screen::Home)
        }
        _ => false,
    }
}

fn back_and_forward(state: &State) -> Vec<Item> {
    let catalog = &state.catalog_with_node_names();
    let back = |key| key_button(state, "back", key, "keys.back");
    let main = |key, otherwise| Item { look: Look::Main, ..key_button(state, "next", key, otherwise) };

    match state.screens.below_help() {
        Screen::Lesson(screen) => vec![back("←"), next_button(state, screen)],
        Screen::Practice(_) => vec![back("←"), main("space", "keys.go-on")],
        Screen::Lab(lab) => {
            let forward = if lab.run.mode().is_task_solved() {
                main("space", "keys.go-on")
            } else if lab.run.is_in_bug_demo() {
                main("g", "keys.go-on")
            } else {
                main("→", "keys.phase")
            };
            vec![key_button(state, "back", "u", "keys.undo"), forward]
        }
        Screen::Overlay(overlay) => match overlay.as_ref() {
            Overlay::Prompt(_) => {
                vec![back("esc"), Item::main_button(catalog.get("keys.confirm"), [UiCommand::OpenSelected])]
            }
            Overlay::Links(_) | Overlay::Form(_) => {
                vec![back("esc"), main("enter", "keys.confirm")]
            }
            Overlay::Menu(menu) if menu.kind == MenuKind::FeaturedBugs => {
                vec![back("esc"), main("g", "failure.key-watch")]
            }
            Overlay::Menu(_) => vec![back("esc")],
        },
        Screen::Home if state.home.course_page().is_some() => vec![back("esc"), main("space", "keys.go-on")],
        _ if binding_of(state, "esc").is_some() => vec![back("esc")],
        _ => Vec::new(),
    }
}

fn other_actions(state: &State) -> Vec<Item> {
    let catalog = &state.catalog_with_node_names();
    match state.screens.below_help() {
        Screen::Lab(lab) => {
            let mut actions = view::touch::node_actions(lab, catalog);
            actions.push(view::touch::button(lab, LabAction::Palette, catalog.get("browser.more")));
            actions
        }
        Screen::Lesson(_) | Screen::Home => {
            vec![Item::button("export", catalog.get("browser.take-along"), [UiCommand::ExportProgress])]
        }
        _ => Vec::new(),
    }
}
