//! Undo takes back a rewind in an exercise, as it does in a mission.

use crate::screen::course::lesson::{NORMAL, lesson_after, screen};
use crate::screen::driver::press;
use synod::i18n::Language;
use synod::teaching::lesson::lesson;
use synod::tui::app::State;

fn exercise(keys: &str) -> State {
    let task = lesson("kill-a-leader").unwrap().task_index("successor").unwrap();
    lesson_after("kill-a-leader", task, keys, Language::En)
}

fn position(state: &State) -> (u64, usize, bool) {
    let screen = state.screens.lesson().unwrap();
    let facts = screen.runner.facts();
    (facts.step, facts.down().len(), screen.is_task_solved())
}

#[test]
fn undoing_takes_back_each_rewind() {
    let mut state = exercise("3 k 5 t →");
    let before = position(&state);
    for keys in ["R u", "R R u", "R 1 k u u", "R 1 k R u u u"] {
        press(&mut state, keys);
        assert_eq!(position(&state), before, "{keys}");
    }

    // The phase is still undone with one key.
    press(&mut state, "u");
    assert_eq!(position(&state), position(&exercise("3 k 5 t")));
}

#[test]
fn a_solved_exercise_is_solved_again_and_the_footer_names_the_key() {
    let mut state = exercise("3 k 5 t → → R");
    let footer = screen(&mut state, NORMAL).pop().unwrap();
    assert!(footer.contains("u undo"), "{footer}");

    press(&mut state, "u");
    assert!(state.screens.lesson().unwrap().is_task_solved());
}
