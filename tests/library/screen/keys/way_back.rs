//! `esc` returns to the place that was left, and a key's counterpart works where it is free.

use super::common_keys::event;
use super::contexts::{after, play};
use crate::screen::course::lesson::{NORMAL, screen};
use synod::i18n::Language;
use synod::tui::app::{State, update};
use synod::tui::home::{HomeItem, Section, navigation};
use synod::tui::lab::panes::Pane;

fn keys(keys: &str) -> State {
    after(keys, Language::En)
}

fn kinds(state: &State) -> Vec<&'static str> {
    state.home.items().into_iter().map(HomeItem::kind).collect()
}

/// The kinds of the item above the selected one, and of that one.
fn selection(state: &State) -> [&'static str; 2] {
    [kinds(state)[state.home.selected - 1], kinds(state)[state.home.selected]]
}

fn run(state: &State) -> (&'static str, u64) {
    let facts = state.screens.lab().unwrap().run.facts();
    (facts.profile.name, facts.step)
}

#[test]
fn the_run_to_resume_stands_last_and_is_selected() {
    let mut state = keys("↓ enter → esc");
    assert_eq!(selection(&state), ["more", "resume"]);
    play(&mut state, "enter");
    assert_eq!(run(&state), ("paxos", 1));

    play(&mut state, "esc home ↓ ↓ enter");
    assert_eq!(run(&state), ("raft", 0));
    play(&mut state, "space esc");
    assert_eq!(kinds(&state)[..5], ["continue", "paxos", "raft", "break", "tradeoffs"]);

    play(&mut state, "enter");
    assert_eq!(run(&state), ("raft", 1));
}

#[test]
fn a_lab_from_a_section_or_a_search_returns_there() {
    let mut state = keys("end enter ↓*3 enter end enter space esc");
    assert_eq!((state.home.section, selection(&state)[1]), (Some(Section::Labs), "resume"));
    play(&mut state, "esc esc");
    assert_eq!((kinds(&state)[8], selection(&state)), ("resume", ["practice", "more"]));

    let mut state = keys("↓*4 / `Paxos lab` enter → esc");
    assert_eq!((state.home.search.is_some(), selection(&state)[1]), (true, "resume"));
    assert_eq!(state.home.selected + 1, kinds(&state).len());
    play(&mut state, "home enter → → esc");
    assert_eq!(kinds(&state).iter().filter(|kind| **kind == "resume").count(), 1);
    play(&mut state, "esc");
    assert_eq!(selection(&state), ["break", "tradeoffs"]);
}

#[test]
fn a_run_that_no_row_has_opened_is_in_the_main_list() {
    let state = keys("end enter : esc space esc");
    assert_eq!((state.home.section, selection(&state)), (None, ["more", "resume"]));
}

#[test]
fn a_paused_round_continues_with_enter() {
    let mut state = keys("↓*6 enter ↓ enter");
    let rules = state.screens.practice().unwrap().round().unwrap().rules().to_vec();
    play(&mut state, "↓ esc");
    assert_eq!(state.home.section, Some(Section::Practice));

    play(&mut state, "enter");
    let practice = state.screens.practice().unwrap();
    assert!(practice.is_about(&rules) && practice.selected_answer.is_some());
}

#[test]
fn practice_and_a_trade_off_return_to_the_lesson_that_opened_them() {
    let lesson = synod::experiments::tradeoffs::questions()[0].lesson.clone();
    let mut state = keys(&format!("@{lesson} T"));
    assert!(state.screens.tradeoffs().is_some());
    play(&mut state, "esc");
    assert_eq!(state.screens.lesson().unwrap().id(), lesson);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn practice_returns_to_the_last_page_of_its_lesson() {
    let mut state = keys("@paxos-adopt");
    while !state.screens.lesson().unwrap().is_last_page() {
        play(&mut state, "pgdn");
    }
    play(&mut state, "p");
    assert!(screen(&mut state, NORMAL).concat().contains("esc back"));
    play(&mut state, "esc");
    assert!(state.screens.lesson().unwrap().is_last_page());
}

#[test]
fn the_arrows_open_and_leave_a_list() {
    let mut state = keys("end →");
    assert_eq!(state.home.section, Some(Section::More));
    play(&mut state, "↓*3 →");
    assert_eq!(state.home.section, Some(Section::Labs));
    play(&mut state, "backspace");
    assert_eq!((state.home.section, state.home.selected), (Some(Section::More), 3));
    play(&mut state, "←");
    assert_eq!(selection(&state), ["practice", "more"]);
}

#[test]
fn a_section_that_no_list_has_opened_leads_to_the_one_that_has_it() {
    let mut state = keys("");
    navigation::show_home(&mut state);
    state.home.section = Some(Section::Labs);
    play(&mut state, "esc");
    assert_eq!((state.home.section, selection(&state)[1]), (Some(Section::More), "labs"));
}

#[test]
fn backtab_reverses_tab() {
    for view in ["", "i", "a", "v [Guarantees]"] {
        let mut state = keys(&format!("↓ ↓ enter → → {view}"));
        let focus = |state: &State| state.screens.lab().unwrap().panes.focus();
        let mut visited: Vec<Pane> = Vec::new();
        for _ in 0..4 {
            visited.push(focus(&state));
            play(&mut state, "tab");
        }

        while let Some(expected) = visited.pop() {
            update::key(&mut state, event("backtab"));
            assert_eq!(focus(&state), expected, "{view}");
        }
    }
}

#[test]
fn the_commands_that_end_vim_name_the_key_that_quits() {
    for command in ["q", "q!", "wq", "quit"] {
        let mut state = keys(&format!("↓ enter `:{command}` enter"));
        assert!(screen(&mut state, NORMAL).concat().contains("Press q to quit"), "{command}");
    }
}

#[test]
fn the_lab_names_esc_where_it_has_room() {
    let mut state = keys("↓ ↓ enter");
    let footer = |state: &mut State, size| screen(state, size).pop().unwrap();
    assert!(footer(&mut state, (260, 50)).contains("esc home"));
    assert!(footer(&mut state, (100, 24)).contains("x network"));
}
