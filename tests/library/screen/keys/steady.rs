//! Nothing moves by itself: not the selection, the keys of a footer or the rows of a menu. The walk checks the lab.

use super::contexts::{CONTEXTS, Habits, after, play};
use crate::common::random::Rng;
use crate::common::tier::{Thin, in_parallel, sample};
use crate::screen::course::lesson::{NORMAL, lesson_after, screen};
use crate::screen::course::lost_task::{moves, page};
use crate::screen::driver::{menu, press};
use crate::screen::harness::{NARROW, WIDE, home_lab, lab, last_event, narrow_screen, node};
use crate::screen::walk::steadiness::key_columns;
use std::collections::BTreeMap;
use std::time::Duration;
use synod::i18n::Language;
use synod::model::{Event, MessageId, NodeId};
use synod::teaching::lesson::format::TaskKind;
use synod::teaching::lesson::library;
use synod::tui::app::State;
use synod::tui::lab::Lab;
use synod::tui::lab::panes::Target;

fn keys(keys: &str) -> State {
    after(keys, Language::En)
}

fn lab_of(state: &State) -> &Lab {
    state.screens.lab().unwrap()
}

fn selected_node(state: &State) -> NodeId {
    state.screens.lab().map_or_else(|| page(state).selected_node, |lab| lab.selection.node)
}

fn highlighted(lab: &Lab) -> Option<MessageId> {
    match lab.selection.selected_or_next_event(&lab.run)? {
        Target::Message(id) => Some(id),
        _ => None,
    }
}

fn footer(state: &mut State, size: (u16, u16)) -> String {
    screen(state, size).pop().unwrap()
}

/// Presses seeded keys in a task, and compares its footers until it is solved.
fn check_task(id: &str, task: usize, is_mission: bool, language: Language) {
    let mut state = lesson_after(id, task, if is_mission { "space" } else { "" }, language);
    let mut random = Rng(task as u64);
    let mut first_footers = BTreeMap::new();
    let mut pressed = String::new();
    for _ in 0..12 {
        if page(&state).is_task_solved() {
            return;
        }
        for size in [NARROW, WIDE] {
            let row = footer(&mut state, size);
            let first = first_footers.entry(size).or_insert_with(|| row.clone());
            assert_eq!(key_columns(&row), key_columns(first), "{id} {task}{pressed}:\n{first}\n{row}");
        }

        let next =
            random.one_of(&["space", "→", "↓", "k", "k", "r", "t", "d", "u", "2", "3", "c enter", "x enter"]);
        let before = selected_node(&state);
        press(&mut state, next);
        pressed += &format!(" {next}");
        assert!(!["k", "r"].contains(&next) || selected_node(&state) == before, "{id} {task}{pressed}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn in_every_exercise_and_mission_the_footer_stays_and_a_kill_leaves_the_selection() {
    in_parallel(sample(library(), 12), |card| {
        let lesson = card.lesson();
        for task in (0..lesson.tasks.len()).filter(|task| lesson.tasks[*task].kind == TaskKind::Exercise) {
            for language in Language::all() {
                check_task(&card.id, task, lesson.is_mission(task), language);
            }
        }
    });
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn on_no_screen_does_a_move_of_the_selection_change_the_keys_of_the_footer() {
    let contexts =
        CONTEXTS.iter().filter(|context| ![Habits::Field, Habits::Filter].contains(&context.habits));
    in_parallel(contexts, |context| {
        for language in Language::all() {
            let mut state = context.open(language);
            let first = footer(&mut state, NORMAL);
            for key in ["↓", "↓", "↑", "↑", "↑"] {
                play(&mut state, key);
                let row = footer(&mut state, NORMAL);
                assert_eq!(key_columns(&row), key_columns(&first), "{}:\n{first}\n{row}", context.name());
            }
        }
    });
}

#[test]
fn the_selection_is_the_last_node_to_have_taken_the_lead() {
    for (protocol, keys, selected) in [
        ("raft", "2 t", 2),
        ("raft", "`:fire n3 election` enter", 1),
        ("raft", "`:fire n3 election` enter → → k k → r", 3),
        ("paxos", "", 4),
        ("paxos", "→*3 space space k k c enter", 5),
        ("paxos", "→ `:request n5 Y` enter `:fire n4 retry` enter", 4),
        ("two-phase-commit", "k k", 1),
        ("raft", "3 <elect-leader> u", 3),
    ]
    .thin(2)
    {
        assert_eq!(lab(&home_lab(protocol, keys)).selection.node, node(selected), "{protocol} {keys}");
    }
}

#[test]
fn an_exercise_opens_with_its_leader_and_a_second_k_drops_its_messages() {
    let state = keys("@kill-a-leader/successor k k");
    assert_eq!((selected_node(&state), moves(&state)), (node(3), 1));

    let mut state = keys("@kill-a-leader/successor 5 t k");
    assert!(footer(&mut state, NORMAL).contains("k discard"));
    play(&mut state, "k");
    assert_eq!(page(&state).runner.facts().down().to_string(), "n5");
    assert!(page(&state).deliverable().all(|message| message.from != node(5)));
    play(&mut state, "u");
    assert_eq!(moves(&state), 2);

    assert_eq!(selected_node(&keys("@kill-a-leader/successor tab 4 esc")), node(4));
}

#[test]
fn at_every_speed_a_key_holds_playback_for_a_second() {
    for speed in ["", "+*4"] {
        let mut app = home_lab("raft", &format!("<elect-leader> {speed} p k"));
        let step = lab(&app).run.facts().step;
        for _ in 0..19 {
            app.tick(Duration::from_millis(50));
        }
        assert_eq!(lab(&app).run.facts().step, step, "{speed}");
        for _ in 0..22 {
            app.tick(Duration::from_millis(50));
        }
        assert!(lab(&app).run.facts().step > step, "{speed}");
    }
}

#[test]
fn in_a_duel_both_keys_deliver_the_highlighted_message() {
    for key in ["→", "space"] {
        let mut state = keys("@paxos-duel/duel space 3 c enter →*4 1 t →");
        let message = highlighted(lab_of(&state)).unwrap();
        play(&mut state, key);
        assert!(lab_of(&state).run.in_flight(message).is_none(), "{key}");
    }
}

#[test]
fn no_message_is_highlighted_while_space_would_replay_a_crash() {
    let mut app = home_lab("raft", "→ 3 k ←");
    assert_eq!(highlighted(lab(&app)), None);
    press(&mut app, "space");
    assert_eq!(last_event(&app), Event::Crash(node(3)));
}

#[test]
fn the_highlighted_message_does_not_escape_a_loss() {
    let mut app = home_lab("raft", "`:loss 50%` enter → 2 t 3 t");
    for _ in 0..12 {
        let message = highlighted(lab(&app));
        let expected = message.map(|id| {
            if lab(&app).run.session().cluster().will_lose(id) { Event::Drop(id) } else { Event::Deliver(id) }
        });
        press(&mut app, "space");
        assert!(expected.is_none_or(|event| event == last_event(&app)), "{message:?}");
    }
}

#[test]
fn the_divider_names_the_key_for_one_message() {
    assert!(narrow_screen(&mut home_lab("raft", "→")).contains("space: n1 → n"));
}

#[test]
fn the_same_keys_open_the_same_lab_when_there_is_a_run_to_resume() {
    assert_eq!(lab_of(&keys("↓ enter → esc home ↓ ↓ enter")).run.facts().profile.name, "raft");
}

#[test]
fn esc_returns_from_a_bug_to_its_row_in_the_list_and_from_there_home() {
    for choice in ["enter", "t"] {
        let mut state = keys(&format!("↓*3 enter ↓ {choice}"));
        if lab_of(&state).playback.playing {
            play(&mut state, "p");
        }
        play(&mut state, "esc");
        assert_eq!(menu(&state).selected, 1, "{choice}");
        play(&mut state, "esc");
        assert!(state.is_home(), "{choice}");
    }

    assert!(keys("↓*3 enter esc").is_home());
    assert!(keys("↓*3 enter t space b esc").screens.lab().is_some());
}

#[test]
fn a_page_says_when_a_key_of_the_lab_works() {
    for (pressed, answer) in [
        ("k", "notice.key-of-turn-or-lab"),
        ("a", "notice.key-of-lab"),
        ("H", "notice.key-of-turn"),
        ("z", "notice.unknown-key"),
    ] {
        let state = keys(&format!("@kill-a-leader {pressed}"));
        assert_eq!(state.notice.as_ref().unwrap().key, answer);
    }
}

#[test]
fn the_status_line_leaves_the_number_of_acceptors_to_the_cards() {
    let shown = narrow_screen(&mut home_lab("paxos", "→"));
    assert!(!shown.contains("acceptors="), "{shown}");
}

#[test]
fn the_goal_of_a_trial_names_the_arrows_once_there_is_a_choice() {
    for trial in ["2 t", "tab 1 c enter"] {
        let shown = screen(&mut keys(&format!("↓*3 enter {trial}")), NORMAL).join("\n");
        assert!(shown.contains("↑↓ selects a message."), "{shown}");
    }
}
