//! The `enter` that follows `c` or `x` out of habit, when that key was refused.

use crate::common::tier::Thin;
use crate::screen::course::lesson::lesson_after;
use crate::screen::course::lost_task::moves;
use crate::screen::course::shared_keys::exercises;
use crate::screen::driver::press;
use crate::screen::harness::{home_lab, lab, narrow_screen, render};
use crate::screen::words::next_key::from_home;
use synod::i18n::Language;
use synod::teaching::lesson::course;
use synod::tui::action::UiCommand;
use synod::tui::app::update;
use synod::tui::terminal::KeyCode;

/// The leader has died while its write is in flight, so no node takes a request.
const NO_SERVER: &str = "→*4 c enter k";

#[test]
fn one_enter_after_a_refused_request_keeps_the_reason_and_the_run() {
    let mut app = home_lab("raft", &format!("{NO_SERVER} c"));
    let (step, refusal) = (lab(&app).run.facts().step, narrow_screen(&mut app));
    assert!(refusal.contains("no other node would take a request"), "{refusal}");

    press(&mut app, "enter");
    assert_eq!(narrow_screen(&mut app), refusal);
    press(&mut app, "enter");
    assert_eq!(lab(&app).run.facts().step, step + 1);
}

#[test]
fn enter_delivers_after_any_other_input() {
    let step = lab(&home_lab("raft", NO_SERVER)).run.facts().step;
    for keys in ["c 2 enter", "c ↓ enter", "c z enter", "z enter", "t enter", "c space"].thin(3) {
        assert_eq!(
            lab(&home_lab("raft", &format!("{NO_SERVER} {keys}"))).run.facts().step,
            step + 1,
            "{keys}"
        );
    }

    let mut app = home_lab("raft", &format!("{NO_SERVER} c"));
    update::perform(&mut app, UiCommand::PressKey(KeyCode::Enter));
    assert_eq!(lab(&app).run.facts().step, step + 1, "a button is pressed on purpose");
}

#[test]
fn in_an_exercise_only_the_second_enter_after_a_refused_key_delivers() {
    // These lessons have exercises that allow only some moves.
    let cards =
        course::course_lessons().filter(|card| ["paxos-adopt", "raft-split-vote"].contains(&&*card.id));
    let mut refusals = 0;
    for (card, task) in cards.flat_map(|card| exercises(card).into_iter().map(move |task| (card, task))) {
        let after = |keys| lesson_after(&card.id, task, keys, Language::En);
        for mut state in ["c", "x"].map(after).into_iter().filter(|state| moves(state) == 0) {
            refusals += 1;
            let refusal = render(&mut state);
            press(&mut state, "enter");
            assert!(state.notice.is_some() && render(&mut state) == refusal, "{} {task}", card.id);

            press(&mut state, "enter");
            assert_eq!(moves(&state), moves(&after("enter")), "{} {task}", card.id);
        }
    }
    assert!(refusals > 0);
}

#[test]
fn where_those_keys_never_act_enter_does() {
    assert!(from_home("↓ ↓ x enter").screens.lab().is_some());
}
