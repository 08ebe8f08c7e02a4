//! The screen as lines of text for screen readers. Diagrams are represented by their changes.
//!
//! Each kind of screen has a function that lists its lines in reading order. The host compares them with the previous
//! ones, so a line should change only when there is news in it.

use super::bindings::{binding, footer_keys};
use super::screens::Screen;
use super::{State, help};
use crate::i18n::MessageCatalog;
use crate::teaching::lesson::markup::plain_lines;
use crate::teaching::lesson::sheet::{SheetItem, TextRole};
use crate::tui::home::{self, Section, article, course_pages, review};
use crate::tui::lab;
use crate::tui::lab::context::Context;
use crate::tui::lesson::LessonScreen;
use crate::tui::practice::Practice;
use crate::tui::theme::UNICODE;
use crate::tui::tradeoffs;
use crate::tui::widgets::paint::HelpRow;
use crate::tui::widgets::tracker;

/// All lines of the current screen. Only new ones need to be read out.
pub fn screen_reader_lines(state: &State) -> Vec<String> {
    let catalog = &state.catalog_with_node_names();
    let mut lines = match (state.screens.top(), state.screens.lab()) {
        (Screen::Help { .. }, _) => return help::key_rows(state).iter().map(help_line).collect(),
        (Screen::Overlay(overlay), Some(lab)) => overlay.screen_reader_lines(&lab.run, catalog),
        (Screen::Lab(lab), _) => lab::view::screen_reader_lines(Context { theme: state.theme, catalog, lab }),
        (Screen::Lesson(screen), _) => lesson_lines(screen, catalog),
        (Screen::Practice(practice), _) => practice_lines(practice, catalog),
        (Screen::Tradeoffs(screen), _) => tradeoffs::text::screen_reader_lines(screen, catalog),
        (Screen::Home | Screen::Overlay(_), _) => home_lines(state, catalog),
    };

    if let Some(notice) = state.notice.as_ref().or(state.unsaved_warning()) {
        lines.push(catalog.format(notice));
    }
    // Of the footer, only the most important key is read out.
    if let Some(&(key, label)) = footer_keys(state).first()
        && let Some((description, _)) = binding(state, key)
    {
        lines.push(format!("{label}: {}", catalog.format(&description)));
    }

    lines.retain(|line| !line.trim().is_empty());
    lines
}

fn help_line(row: &HelpRow) -> String {
    if row.label.is_empty() { row.description.clone() } else { format!("{}: {}", row.label, row.description) }
}

/// The details of the selected statement or exam question, or else the selected item of the list.
fn home_lines(state: &State, catalog: &MessageCatalog) -> Vec<String> {
    match state.home.shown_section() {
        Some(Section::Statements) => return sheet_lines(&article::details(state)),
        Some(Section::ModelAnswers) => return sheet_lines(&review::details(catalog, state.home.selected)),
        _ => {}
    }

    let mut lines = Vec::new();
    if state.home.course_page().is_some() {
        lines = sheet_lines(&course_pages::text(state));
    }
    lines.extend(home::view::screen_reader_lines(state));
    lines
}

/// The title, what has changed in the cluster, and the text of the page. An open explanation replaces the changes.
fn lesson_lines(screen: &LessonScreen, catalog: &MessageCatalog) -> Vec<String> {
    let runner = &screen.runner;
    let (title, progress) = screen.header(catalog);
    let mut lines = vec![title, progress];
    if screen.why_explanation.is_none() {
        lines.extend(plain_lines(&runner.caption()));
        lines.extend(runner.facts_before().iter().flat_map(|before| runner.changed_node_lines(before)));
        lines.extend(tracker::describe(&screen.board_state.rounds, catalog));
        lines.extend(runner.note_lines());
        lines.extend(runner.measurement_lines());
    }

    lines.extend(sheet_lines(&screen.items_below_diagram(catalog)));
    lines.extend(sheet_lines(&screen.in_flight_messages_as_text(catalog)));
    lines
}

/// The state that a question is about, and the question or its feedback.
fn practice_lines(practice: &Practice, catalog: &MessageCatalog) -> Vec<String> {
    let mut lines = Vec::new();
    if practice.is_finding_case() {
        return lines;
    }

    if practice.is_asking() {
        let case = practice.current_question();
        lines.push(catalog.format(&case.intro()));
        lines.extend(case.given_state().lines(catalog));
        lines.extend(case.message_text().map(|message| catalog.format(&message)));
    }
    lines.extend(sheet_lines(&practice.items(catalog)));
    lines
}

fn sheet_lines(items: &[SheetItem]) -> Vec<String> {
    items.iter().map(sheet_line).collect()
}

/// An item as one line, with its key, and with a symbol for what its color says.
fn sheet_line(item: &SheetItem) -> String {
    let key = if item.key.is_empty() { String::new() } else { format!("{}: ", item.key) };
    let text = plain_lines(&item.blocks).join(" ");
    // The flag of a role says whether an answer is correct, a goal is reached, or an option is selected.
    let mark = match item.role {
        TextRole::Answer { is_correct: true }
        | TextRole::CorrectOption
        | TextRole::Condition { is_met: true } => UNICODE.yes,
        TextRole::Answer { is_correct: false } | TextRole::ConditionNoLongerMet => UNICODE.no,
        TextRole::NewRule => UNICODE.star,
        TextRole::Condition { is_met: false } => UNICODE.follower,
        TextRole::OpenOption { is_selected: true } | TextRole::Message { is_selected: true } => {
            UNICODE.selected
        }
        _ => return format!("{key}{text}"),
    };
    format!("{key}{mark} {text}")
}
