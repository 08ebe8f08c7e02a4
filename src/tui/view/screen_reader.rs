//! The screen as lines of text for screen readers. Diagrams are represented by their changes.

use super::paint::{Context, HelpRow};
use super::{article, footer, home, lab, review, tracker};
use crate::i18n::MessageCatalog;
use crate::lesson::markup::plain;
use crate::lesson::sheet::{SheetItem, Tone};
use crate::tui::state::bindings::{binding, footer_keys as keys};
use crate::tui::state::home::{ARTICLE, REVIEW};
use crate::tui::state::{LessonScreen, Practice, Screen, State};
use crate::tui::theme::UNICODE;

/// All lines of the current screen. Only new ones need to be read out.
pub fn screen_reader_lines(state: &State) -> Vec<String> {
    let catalog = state.catalog();
    let mut lines = match (state.screens.top(), state.screens.lab()) {
        (Screen::Help(_), _) => {
            let line =
                |row: &HelpRow| format!("{}: {}", row.label, row.description).trim_start_matches(": ").into();
            return footer::help_rows(state, catalog).iter().map(line).collect();
        }
        (Screen::Overlay(overlay), Some(lab)) => overlay.screen_reader_lines(lab, catalog),
        (Screen::Lab(lab), _) => lab::screen_reader_lines(Context { theme: state.theme, catalog, lab }),
        (Screen::Lesson(screen), _) => lesson_lines(screen, catalog),
        (Screen::Practice(practice), _) => practice_lines(practice, catalog),
        (Screen::Home | Screen::Overlay(_), _) => home_lines(state, catalog),
    };
    lines.extend(state.notice.iter().map(|text| catalog.format(text)));
    let next = keys(state).into_iter().next();
    let next =
        next.and_then(|(key, label)| Some(format!("{label}: {}", catalog.format(&binding(state, key)?.0))));
    lines.extend(next);
    lines.retain(|line| !line.trim().is_empty());
    lines
}

fn home_lines(state: &State, catalog: &'static MessageCatalog) -> Vec<String> {
    let open = state.home.open.filter(|_| state.home.filter.is_none());
    let items = match open {
        Some(ARTICLE) => article::details(state),
        Some(REVIEW) => review::details(catalog, state.home.selected),
        _ if state.home.course_page().is_some() => {
            return [sheet_lines(&super::course::text(state)), home::screen_reader_lines(state)].concat();
        }
        _ => return home::screen_reader_lines(state),
    };
    sheet_lines(&items)
}

fn lesson_lines(screen: &LessonScreen, catalog: &MessageCatalog) -> Vec<String> {
    let (runner, position) = (&screen.runner, screen.runner.position());
    let values = [("task", (position.task + 1).into()), ("tasks", position.tasks.into())];
    let mut lines = vec![runner.title(), catalog.fill("story.place", &values)];
    if screen.why.is_none() {
        lines.extend(plain(&runner.caption()));
        lines.extend(runner.facts_before().iter().flat_map(|before| runner.changes(before)));
        lines.extend(tracker::describe(&screen.overview.rounds, catalog));
        lines.extend(runner.measured());
    }
    lines.extend(sheet_lines(&screen.items(catalog)));
    lines
}

fn practice_lines(practice: &Practice, catalog: &MessageCatalog) -> Vec<String> {
    let mut lines = Vec::new();
    if practice.is_finding_case() {
        return lines;
    }
    if practice.is_asking() {
        let case = practice.case();
        lines.push(catalog.format(&case.intro()));
        lines.extend(case.givens().lines(catalog));
        lines.extend(case.message_text().map(|message| catalog.format(&message)));
    }
    lines.extend(sheet_lines(&practice.items(catalog)));
    lines
}

/// One line per item, with its key and a word for marks and colors.
fn sheet_lines(items: &[SheetItem]) -> Vec<String> {
    let glyphs = &UNICODE;
    let line = |item: &SheetItem| {
        let key = if item.key.is_empty() { String::new() } else { format!("{}: ", item.key) };
        let mark = match item.tone {
            Tone::Answer(true) | Tone::Right | Tone::Aim(true) => glyphs.yes,
            Tone::Answer(false) => glyphs.no,
            Tone::Aim(false) => glyphs.follower,
            Tone::Open(true) | Tone::Message(true) => glyphs.selected,
            _ => "",
        };
        let blank = if mark.is_empty() { "" } else { " " };
        format!("{key}{mark}{blank}{}", plain(&item.blocks).join(" "))
    };
    items.iter().map(line).collect()
}
