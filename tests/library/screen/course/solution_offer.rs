//! `H` never plays anything. After the hints it offers the solution, and only `enter` accepts.

use crate::common::tier::{Thin, in_parallel, sample};
use crate::screen::app::touch::{panel, tap};
use crate::screen::course::lesson::lesson_after;
use crate::screen::course::lost_task::{after, moves, open, page};
use crate::screen::driver::press;
use synod::i18n::Language;
use synod::teaching::lesson::format::TaskKind;
use synod::teaching::lesson::{Page, library};
use synod::tui::app::State;
use synod::tui::lesson::update::refresh;

const OFFER: &str = "Press enter to watch the solution";

/// Presses `H` more often than there are hints. Neither the page nor the run may change.
fn ask_for_every_hint(state: &mut State) -> String {
    let place = |state: &State| (page(state).runner.position(), moves(state));
    let before = place(state);
    let mut text = String::new();
    for _ in 0..page(state).runner.every_hint().len() + 3 {
        text = after(state, "H");
        assert!(place(state) == before, "{text}");
    }
    text
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn in_every_exercise_and_mission_only_enter_plays_the_solution() {
    in_parallel(sample(library(), 8), |card| {
        let lesson = card.lesson();
        for (index, task) in
            lesson.tasks.iter().enumerate().filter(|(_, task)| task.kind == TaskKind::Exercise)
        {
            // At the start, under way, and after a win.
            let played_lines: &[usize] = if lesson.is_mission(index) { &[0] } else { &[0, 1, usize::MAX] };
            for &count in played_lines {
                let mut state = lesson_after(&card.id, index, "", Language::En);
                let screen = state.screens.lesson_mut().unwrap();
                for command in task.commands().take(count) {
                    if !screen.is_task_solved() {
                        screen.runner.run_command(&command.command.to_string(), &mut |_| {}).unwrap();
                    }
                }
                refresh(screen);

                let text = ask_for_every_hint(&mut state);
                assert!(text.contains(OFFER) && text.contains("enter watch the solution"), "{text}");
                press(&mut state, "enter");
                assert_eq!(page(&state).page(), Page::Animation { beat: 0 }, "{text}");
            }
        }
    });
}

#[test]
fn after_a_loss_or_from_the_lab_the_solution_is_only_offered_too() {
    for keys in ["space space", "tab H"].thin(2) {
        let mut state = open("one-server", "you-decide");
        after(&mut state, keys);
        assert!(ask_for_every_hint(&mut state).contains(OFFER));
    }
}

#[test]
fn any_other_key_ends_the_offer_and_enter_delivers_again() {
    // tmux sends `esc` and a quick `enter` as `alt-enter`.
    for keys in ["esc", "↓", "Z", "u", "L L", "? esc", "alt-enter"].thin(4) {
        let mut state = open("quorum", "witness");
        assert!(after(&mut state, "H H H").contains(OFFER));
        assert!(!after(&mut state, keys).contains("watch the solution"), "{keys}");
        press(&mut state, "enter");
        assert_eq!((page(&state).page(), moves(&state)), (Page::Exercise, 1), "{keys}");
    }
}

#[test]
fn on_a_phone_another_button_accepts() {
    let mut state = open("quorum", "witness");
    assert!(panel(&state).button("solution").is_none());
    tap(&mut state, &["hint"; 4]);
    assert_eq!(page(&state).page(), Page::Exercise);
    tap(&mut state, &["solution"]);
    assert_eq!(page(&state).page(), Page::Animation { beat: 0 });
}
