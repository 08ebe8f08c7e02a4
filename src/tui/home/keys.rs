//! The keys of the home screen.

use super::{HomeItem, Section};
use crate::tui::action::{Binding, UiCommand, bind};
use crate::tui::app::State;
use crate::tui::footer_key::{FooterKey, FooterKeys};
use crate::tui::list;
use crate::tui::terminal::{IN_BROWSER, KeyCode};

pub(crate) fn home_binding(state: &State, code: KeyCode) -> Option<Binding> {
    let home = &state.home;
    match code {
        KeyCode::Char(' ') if state.hit_map.has_more_text() => bind("keys.rest", UiCommand::ScrollDown),
        KeyCode::Enter | KeyCode::Char(' ') | KeyCode::Right if awaits_fact_check_answer(state) => {
            bind("keys.answer", UiCommand::OpenSelected)
        }
        KeyCode::Enter | KeyCode::Char(' ') => {
            let label = match home.selected_item()? {
                HomeItem::Continue(_) if home.is_new_learner() => "keys.begin",
                HomeItem::ArticleStatement(statement) if statement.claim_index().is_some() => "keys.open",
                HomeItem::ArticleStatement(statement) if statement.lesson.is_none() => return None,
                HomeItem::ArticleStatement(_) | HomeItem::ModelAnswer(_) => "keys.lesson",
                _ => "keys.open",
            };
            bind(label, UiCommand::OpenSelected)
        }
        KeyCode::Char(digit @ '1'..='9') => {
            let has_key = |item: &HomeItem| matches!(item, HomeItem::ClaimVerdict(key, _) if *key == digit);
            let index = home.items().iter().position(has_key)?;
            // As in a lesson, a digit only selects.
            bind("keys.choose", UiCommand::MoveSelection { by: home.distance_to(index) })
        }
        KeyCode::Char('/' | 'f') => bind("keys.find", UiCommand::StartSearch),
        KeyCode::Char(':') => bind("keys.lab-command", UiCommand::OpenLab),
        KeyCode::Char('O') if IN_BROWSER => bind("browser.open", UiCommand::ChooseFile),
        KeyCode::Char('S') if IN_BROWSER => bind("browser.take-along", UiCommand::ExportProgress),
        KeyCode::Esc if home.search.is_some() || home.section.is_some() => {
            bind("keys.close", UiCommand::Close)
        }
        KeyCode::Left | KeyCode::Backspace if home.section.is_some() => bind("keys.close", UiCommand::Close),
        KeyCode::Right if home.selected_item().is_some_and(HomeItem::opens_list) => {
            bind("keys.open", UiCommand::OpenSelected)
        }
        _ if home.is_without_runs() => None,
        _ => list::binding(code),
    }
}

pub(crate) fn footer_keys(state: &State) -> FooterKeys {
    let home = &state.home;
    let enter = FooterKey::varying("enter", ["keys.open", "keys.begin"]);
    let arrows = FooterKey::new("↑↓", "keys.choose");
    if home.search.is_some() {
        return FooterKeys::of_window([enter.or("keys.lesson"), arrows]);
    }

    let has_text = home.course_page().is_some()
        || matches!(home.section, Some(Section::Statements | Section::ModelAnswers));
    let mut keys = vec![FooterKey::as_bound("1-9")];
    if has_text {
        keys.extend([
            enter.or("keys.lesson").or("keys.answer"),
            FooterKey::new("space", "keys.rest").only_if(state.hit_map.has_more_text()),
        ]);
    } else {
        keys.push(enter);
    }
    keys.extend((!home.is_without_runs()).then_some(arrows));
    keys.extend(["esc", "/", "q", "O", "S"].map(FooterKey::as_bound));
    FooterKeys::new(keys)
}

/// Whether the fact-check waits for an answer, and the learner has selected nothing else.
pub(crate) fn awaits_fact_check_answer(state: &State) -> bool {
    let home = &state.home;
    home.is_asking() && matches!(home.selected_item(), None | Some(HomeItem::ClaimVerdict(..)))
}
