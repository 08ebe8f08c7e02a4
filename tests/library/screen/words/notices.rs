//! The answers to keys and commands, in the row of the hint.

use crate::screen::app::touch::{panel, text};
use crate::screen::course::missions;
use crate::screen::driver::press;
use crate::screen::harness::{NARROW, home_lab, lab, screen};
use synod::i18n::Language;

#[test]
fn a_hint_that_answers_a_key_has_no_backticks() {
    let mut app = home_lab("raft", "1 k 2 k 3 k 4 k 5 k →");
    for shown in [text(&panel(&app).notice.unwrap()), screen(&mut app, NARROW)] {
        assert!(shown.contains("to restart n5") && !shown.contains('`'), "{shown}");
    }
}

#[test]
fn escape_dismisses_an_error_before_it_leaves_the_lab() {
    let mut app = home_lab("raft", "`:kil n1` enter esc");
    assert!(lab(&app).notice.is_none());
    press(&mut app, "esc");
    assert!(app.is_home());
}

#[test]
fn escape_leaves_at_once_after_a_refused_key() {
    assert!(home_lab("raft", "`:kil n1` enter r esc").is_home());

    let mut app = missions::open("both-sides", Language::En);
    press(&mut app, "→ R esc");
    assert!(app.screens.lab().is_none());
}

#[test]
fn the_goal_of_a_mission_stays_below_a_hint_an_undo_and_a_refusal() {
    let mut app = missions::open("stop-writes", Language::En);
    for keys in ["H", "space u", "z"] {
        press(&mut app, keys);
        let shown = screen(&mut app, NARROW);
        assert!(lab(&app).notice.is_some() && shown.lines().nth(22).unwrap().contains("Goal 1/"), "{shown}");
    }
}
