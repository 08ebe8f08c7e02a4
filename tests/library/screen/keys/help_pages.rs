//! The help is a pager, and breaks between its sections.

use super::contexts::{CONTEXTS, Habits, after};
use crate::common::tier::{Thin, in_parallel};
use crate::screen::driver::press;
use crate::screen::harness::{render, rows};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use synod::i18n::Language;
use synod::tui::app::help::page_count;
use synod::tui::app::{LoopRequest, State};

/// A line of one column of the help.
#[derive(Debug, PartialEq)]
pub struct Line {
    text: String,
    is_heading: bool,
}

/// The inside of the help's frame, which swallows clicks. Nothing behind it takes any.
fn inside(state: &State) -> Rect {
    let (frame, _) = state.hit_map.click_regions[0];
    Rect::new(frame.column + 2, frame.row + 1, frame.columns - 4, frame.rows - 2)
}

/// The columns of the open page, as they are drawn. Each of their lines is a region of the hit map.
fn columns(state: &State, buffer: &Buffer) -> Vec<Vec<Line>> {
    let inside = inside(state);
    let mut columns: Vec<Vec<Line>> = Vec::new();
    for (area, _) in state.hit_map.click_regions[1..].iter().filter(|(area, _)| area.row < inside.bottom()) {
        if area.row == inside.y {
            columns.push(Vec::new());
        }
        let cells = (area.column..area.column + area.columns).map(|x| buffer[(x, area.row)].symbol());
        let first = &buffer[(area.column, area.row)];
        let accent = state.theme.accent;
        let text: String = cells.collect();

        // A key is followed by at least two blanks.
        let is_heading = Some(first.fg) == accent.fg && !text.trim_end().contains("  ");
        columns.last_mut().unwrap().push(Line { text: text.split_whitespace().collect(), is_heading });
    }
    columns
}

/// Checks all pages at one size, and returns the lines with keys or marks.
pub fn check_pages(state: &mut State, size: (u16, u16)) -> Vec<Line> {
    state.size = size;
    let mut pages = Vec::new();
    press(state, "?");
    while state.screens.help_page().is_some() {
        let buffer = render(state);
        let columns = columns(state, &buffer);
        let screen = rows(&buffer).join("\n");

        let tallest = columns.iter().map(Vec::len).max();
        assert_eq!(tallest, Some(inside(state).height.into()), "the box does not fit its content\n{screen}");
        pages.extend(columns.into_iter().map(|column| (column, screen.clone())));
        press(state, "?");
    }

    let has_sections = state.screens.lab().is_some() || state.screens.lesson().is_some();
    for (column, screen) in &pages {
        assert_eq!(column[0].is_heading, has_sections, "the first line\n{screen}");
        assert!(!column.last().unwrap().is_heading, "a page ends with a heading\n{screen}");
    }
    pages.into_iter().flat_map(|(column, _)| column).filter(|line| !line.is_heading).collect()
}

/// The most pages that a help may have from 80x24: those that its lines need if they are broken anywhere.
fn most_pages(state: &State, lines: usize, height: u16) -> usize {
    /// The lab's keys and marks in two columns, with their headings.
    const LAB_ROWS: usize = 34;
    /// From this height, the lab lists its keys in one column.
    const TALL: u16 = 43;

    let room = usize::from(height) - 3;
    if state.screens.lab().is_some() {
        if height >= TALL { 2 } else { LAB_ROWS.div_ceil(room) }
    } else if state.screens.lesson().is_some() {
        // Its twelve marks stand beside the keys, which have a heading.
        (lines - 12 + 1).div_ceil(room)
    } else {
        lines.div_ceil(room)
    }
}

fn check_helps(heights: &[u16], widths: &[u16], step: usize) {
    let helps = CONTEXTS.iter().filter(|context| context.habits == Habits::Pager).step_by(step);
    let cases = helps.flat_map(|context| Language::all().map(move |language| (context, language)));

    in_parallel(cases.thin(3), |(context, language)| {
        let mut state = context.outside(language);
        let all_lines = check_pages(&mut state, (200, 100)).len();
        for (index, &height) in heights.iter().enumerate() {
            for width in [80, widths[index % widths.len()]] {
                let lines = check_pages(&mut state, (width, height)).len();
                let place = format!("{} at {width}x{height}", context.name());

                // On a low screen, a page of a lesson has keys for scrolling instead of others.
                assert!(lines == all_lines || (state.screens.lab().is_none() && height < 24), "{place}");
                if width >= 80 && height >= 24 {
                    assert!(page_count(&state) <= most_pages(&state, lines, height), "{place}");
                }
            }
        }
    });
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_help_of_the_home_screen_and_the_lab_breaks_between_sections() {
    check_helps(&[14, 24], &[180, 120], 6);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn every_help_breaks_between_sections_at_every_height() {
    check_helps(&Vec::from_iter(12..=70), &[120, 60, 200, 40, 100], 1);
}

#[test]
fn the_keys_of_an_exercise_continue_above_the_marks() {
    let mut state = after("@golf-two-leaders t →", Language::En);
    let lines = check_pages(&mut state, (80, 24));
    assert_eq!((lines.len() > 21 + 12, page_count(&state)), (true, 1));
}

#[test]
fn the_help_is_a_pager() {
    let mut state = after("↓ ↓ enter", Language::En);
    state.size = (80, 14);
    let last = page_count(&state) - 1;
    assert!(last > 1);

    let pages = [
        ("?", 0),
        ("j", 1),
        ("↓", 2),
        ("k", 1),
        ("↑ pgup", 0),
        ("pgdn", 1),
        ("j*9", last),
        ("home space", 1),
    ];
    for (keys, page) in pages {
        press(&mut state, keys);
        assert_eq!(state.screens.help_page(), Some(page), "{keys}");
    }

    for keys in ["q", "? esc", "? end ?", "? end space"] {
        press(&mut state, keys);
        assert_eq!(
            (state.screens.help_page(), &state.loop_request),
            (None, &LoopRequest::Continue),
            "{keys}"
        );
        assert_eq!(state.screens.lab().unwrap().run.facts().step, 0, "{keys}");
    }
}

#[test]
fn reading_the_help_of_the_home_screen_does_not_end_the_program() {
    let state = after("? j q", Language::En);
    assert_eq!((state.screens.help_page(), state.loop_request), (None, LoopRequest::Continue));
}
