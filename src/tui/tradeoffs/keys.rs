//! The keys of a trade-off.

use super::command::{Command, MenuKind};
use super::{SLOT_MS, Tradeoffs};
use crate::experiments::tradeoffs::FaultAction;
use crate::i18n::MessageCatalog;
use crate::tui::action::{Binding, UiCommand, bind};
use crate::tui::footer_key::{FooterKey, FooterKeys};
use crate::tui::list::{selection_delta, step_wrapping};
use crate::tui::terminal::KeyCode;

const SLOTS_PER_SECOND: u64 = 1000 / SLOT_MS;

pub(crate) fn binding(screen: &Tradeoffs, code: KeyCode, catalog: &MessageCatalog) -> Option<Binding> {
    if let Some((kind, _)) = screen.menu {
        return in_menu(screen, kind, code, catalog);
    }

    let Tradeoffs { design, cursor, .. } = *screen;
    let go_to = |time_slot| Command::MoveCursor { design, time_slot };
    let (label, command) = match code {
        KeyCode::Left => ("tradeoffs.key-time", go_to(cursor.saturating_sub(1))),
        KeyCode::Right => ("tradeoffs.key-time", go_to(cursor + 1)),
        KeyCode::PageUp => ("tradeoffs.key-second", go_to(cursor.saturating_sub(SLOTS_PER_SECOND))),
        KeyCode::PageDown => ("tradeoffs.key-second", go_to(cursor + SLOTS_PER_SECOND)),
        KeyCode::Up | KeyCode::Down => {
            ("tradeoffs.key-design", Command::MoveCursor { design: 1 - design, time_slot: cursor })
        }
        KeyCode::Char('k') => ("tradeoffs.key-kill", screen.choose_target(FaultAction::Kill)),
        KeyCode::Char('r') => ("tradeoffs.key-restart", screen.choose_target(FaultAction::Restart)),
        KeyCode::Char('x') => {
            ("tradeoffs.key-network", Command::ShowMenu { kind: MenuKind::NetworkFaults, selected: 0 })
        }
        KeyCode::Char('d') => ("tradeoffs.key-remove", screen.choose_removal()?),
        KeyCode::Char('o') => {
            ("tradeoffs.key-options", Command::ShowMenu { kind: MenuKind::Settings, selected: 0 })
        }
        KeyCode::Char('u') if !screen.undo.is_empty() => ("tradeoffs.key-undo", Command::Undo),
        KeyCode::Char('R') if screen.is_changed() => {
            ("tradeoffs.key-reset", Command::SetExperiment(Box::new(screen.question.experiment())))
        }
        KeyCode::Enter | KeyCode::Tab => return bind("tradeoffs.key-lab", UiCommand::OpenLab),
        KeyCode::Char(' ') => return bind("tradeoffs.key-page", UiCommand::ScrollDown),
        KeyCode::Char('l') => return bind("tradeoffs.key-lesson", UiCommand::OpenSelected),
        KeyCode::Esc => return bind("tradeoffs.key-leave", UiCommand::Close),
        _ => return None,
    };
    bind(label, UiCommand::Tradeoff(command))
}

fn in_menu(screen: &Tradeoffs, kind: MenuKind, code: KeyCode, catalog: &MessageCatalog) -> Option<Binding> {
    let menu = screen.open_menu(catalog)?;
    let move_by =
        |by| Command::ShowMenu { kind, selected: step_wrapping(menu.selected, by, menu.entries.len()) };
    let command_at = |index: usize| menu.entries.get(index).map(|entry| entry.command.clone());

    let (label, command) = match code {
        KeyCode::Enter | KeyCode::Char(' ') => ("tradeoffs.key-confirm", command_at(menu.selected)?),
        KeyCode::Char(digit @ '1'..='9') => {
            ("tradeoffs.key-confirm", command_at(menu.index_of_digit(digit)?)?)
        }
        KeyCode::Esc => match screen.return_from_submenu(kind, catalog) {
            Some(command) => ("keys.return", command),
            None => return bind("keys.close", UiCommand::Close),
        },
        _ => ("keys.choose", move_by(selection_delta(code)?)),
    };
    bind(label, UiCommand::Tradeoff(command))
}

/// The view names the other keys beside what they change.
pub(crate) fn footer_keys(screen: &Tradeoffs) -> FooterKeys {
    let bound = FooterKey::as_bound;
    if screen.menu.is_some() {
        return FooterKeys::new(["enter", "↓", "esc"].map(bound));
    }
    let (undo, reset) =
        (FooterKey::new("u", "tradeoffs.key-undo"), FooterKey::new("R", "tradeoffs.key-reset"));
    FooterKeys::new([
        bound("←→"),
        bound("↓"),
        bound("k"),
        bound("x"),
        undo,
        bound("enter"),
        bound("esc"),
        reset,
    ])
}
