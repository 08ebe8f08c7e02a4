//! In an exercise, messages are selected on their arrows: by keys, by a click and by a tap.

use crate::common::tier::{Thin, in_parallel, sample};
use crate::screen::app::touch::{picture, tap};
use crate::screen::course::lesson::{NORMAL, lesson_after, screen};
use crate::screen::course::lost_task::{after, moves, open, page};
use crate::screen::course::shared_keys::exercises;
use crate::screen::driver::press;
use crossterm::event::{KeyModifiers, MouseButton, MouseEvent, MouseEventKind};
use synod::i18n::Language;
use synod::teaching::lesson::course;
use synod::tui::action::UiCommand;
use synod::tui::app::screen_reader::screen_reader_lines;
use synod::tui::app::{State, update};
use synod::tui::lesson::update::refresh;

const RING: (u16, u16) = (120, 36);
const PHONE: (u16, u16) = (48, 18);

fn campaign() -> State {
    let mut state = open("kill-a-leader", "successor");
    press(&mut state, "3 k 5 t");
    state
}

fn selected(state: &State) -> u64 {
    page(state).selected_message().unwrap().id
}

/// A cell of the last frame in which a click selects this message.
pub fn cell_of(state: &State, message: u64) -> Option<(u16, u16)> {
    let mut corners = state.hit_map.click_regions.iter().map(|(area, _)| (area.column, area.row));
    corners.find(|(column, row)| {
        state.hit_map.command_at(*column, *row) == Some(&UiCommand::SelectMessage { id: message })
    })
}

fn click(state: &mut State, message: u64) {
    let (column, row) = cell_of(state, message).unwrap();
    let kind = MouseEventKind::Down(MouseButton::Left);
    update::mouse(state, MouseEvent { kind, column, row, modifiers: KeyModifiers::NONE });
}

#[test]
fn a_click_or_a_tap_selects_an_arrow_and_a_second_one_delivers_it() {
    for size in [NORMAL, RING, PHONE].thin(3) {
        let mut state = campaign();
        let last = page(&state).deliverable().last().unwrap().id;
        for is_delivered in [false, true] {
            let seen =
                if size == PHONE { picture(&mut state, size) } else { screen(&mut state, size).join("\n") };
            click(&mut state, last);
            assert_eq!(selected(&state) != last, is_delivered, "{seen}");
            assert_eq!(moves(&state), 2 + u64::from(is_delivered), "{seen}");
        }
    }
}

#[test]
fn a_message_that_cannot_arrive_can_be_selected_and_dropped_but_not_delivered() {
    let mut state = campaign();
    screen(&mut state, NORMAL);
    let blocked = page(&state).diagram.messages.iter().find(|message| !message.can_arrive).unwrap().id;
    click(&mut state, blocked);
    assert_eq!(selected(&state), blocked);

    click(&mut state, blocked);
    assert!(screen(&mut state, NORMAL).concat().contains("That message cannot arrive now."));
    press(&mut state, "d");
    assert!(page(&state).diagram.messages.iter().all(|message| message.id != blocked));
}

#[test]
fn a_message_from_a_node_to_itself_can_be_clicked_like_any_other() {
    let mut state = open("paxos-learn", "riddle");
    for size in [NORMAL, RING] {
        let seen = screen(&mut state, size).join("\n");
        assert!(page(&state).deliverable().any(|message| message.from == message.to));
        assert!(page(&state).deliverable().all(|message| cell_of(&state, message.id).is_some()), "{seen}");
    }
}

#[test]
fn a_screen_reader_hears_the_arrows_and_the_selection() {
    let mut state = campaign();
    tap(&mut state, &["select"]);
    let lines = screen_reader_lines(&state);
    let arrows: Vec<_> = lines.iter().filter(|line| line.ends_with("  RequestVote")).collect();
    assert_eq!(arrows, ["n5 → n1  RequestVote", "▸ n5 → n2  RequestVote", "n5 → n4  RequestVote"]);
}

#[test]
fn the_selected_message_stays_in_view_on_the_smallest_screen() {
    let mut state = campaign();
    for _ in 0..3 {
        press(&mut state, "↓");
        let seen = screen(&mut state, (40, 12)).join("\n");
        assert!(cell_of(&state, selected(&state)).is_some(), "{seen}");
    }
}

/// If there is a choice, the screen must name the selected message, and no other.
fn assert_selection_is_named(state: &mut State) {
    let Some(message) = page(state).selected_message().filter(|_| page(state).deliverable().count() > 1)
    else {
        return;
    };
    let (from, to) = (message.from, message.to);
    let size = state.size;
    for size in [(40, 12), (60, 18), NORMAL, (100, 30), RING, (200, 50), size] {
        let mut rows = screen(state, size);
        rows.pop();
        assert!(rows.iter().any(|row| row.contains(&format!("{from} → {to}"))), "{}", rows.join("\n"));
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_selected_message_is_named_at_every_size() {
    let mut state = open("quorum", "witness");
    assert!(after(&mut state, "↓").contains("space: n5 → n2"));
    assert!(after(&mut state, "↓").contains("space: n5 → n3"));
    for keys in ["", "L", "space", "↓"] {
        press(&mut state, keys);
        assert_selection_is_named(&mut state);
    }
}

/// Selects each message in turn. It must have an arrow, and no line in the text.
fn assert_each_has_an_arrow(state: &mut State) {
    for _ in 0..page(state).diagram.messages.len() {
        press(state, "↓");
        let seen = screen(state, state.size).join("\n");
        let in_words = page(state).selected_message().unwrap().description(state.catalog());
        assert!(cell_of(state, selected(state)).is_some() && !seen.contains(&in_words), "{seen}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn each_message_on_the_way_to_a_solution_is_named_and_selected_on_its_arrow() {
    in_parallel(sample(course::course_lessons(), 7), |card| {
        for (index, size) in exercises(card).into_iter().flat_map(|index| [(index, NORMAL), (index, RING)]) {
            let mut state = State { size, ..lesson_after(&card.id, index, "", Language::En) };
            for command in card.lesson().tasks[index].commands() {
                if page(&state).is_task_solved() {
                    break;
                }
                assert_each_has_an_arrow(&mut state);
                if size == NORMAL {
                    assert_selection_is_named(&mut state);
                }

                let lesson = state.screens.lesson_mut().unwrap();
                lesson.runner.run_command(&command.command.to_string(), &mut |_| {}).unwrap();
                refresh(lesson);
            }
        }
    });
}
