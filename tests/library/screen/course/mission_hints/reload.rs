//! A reload of the web page returns to the learner's step in a mission or an exercise.

use super::{ACCEPT, all_tasks, for_seeds, has_credit, play_parts, stage, stray_position, window};
use crate::common::random::Rng;
use crate::common::tier::by_tier;
use crate::screen::app::browser::home;
use crate::screen::course::missions::{is_solved, solutions};
use crate::screen::driver::{parse, press, send};
use crate::screen::harness::{App, lab, screen_prose};
use synod::tui::app::reload::ReloadNote;
use synod::tui::app::{State, address};

fn reload(closed: &State, opened: &mut State) {
    let note = serde_json::to_string(&ReloadNote::of(closed, true)).unwrap();
    serde_json::from_str::<ReloadNote>(&note).unwrap().restore(opened);
}

fn position(app: &App) -> String {
    let goals: Vec<bool> =
        app.screens.lesson().unwrap().runner.conditions().iter().map(|(_, is_met)| *is_met).collect();
    let facts = &lab(app).facts;
    format!("step {}, {goals:?}, {:?}, {:?}", facts.step, stage(app), facts.nodes)
}

fn reload_at_stray_position(task: &str, seed: u64) {
    let folder = tempfile::tempdir().unwrap();
    let Some((closed, keys)) = stray_position(folder.path(), task, &mut Rng(seed)) else { return };
    let mut opened = window(folder.path(), task);
    reload(&closed, &mut opened);
    assert_eq!(position(&opened), position(&closed), "{task}, seed {seed}: {keys}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_reload_keeps_the_step_and_the_goals_of_a_mission() {
    for_seeds(&all_tasks(), by_tier(5, 100), 1, reload_at_stray_position);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_mission_earns_credit_with_a_reload_after_every_key() {
    let folder = tempfile::tempdir().unwrap();
    let mut app = window(folder.path(), "both-sides");
    for input in parse(&solutions("both-sides")[0]) {
        send(&mut app, input);
        if app.screens.overlay().is_none() && !is_solved(&app) {
            let closed = std::mem::replace(&mut app, window(folder.path(), "both-sides"));
            reload(&closed, &mut app);
        }
    }
    assert!(has_credit(&app, "both-sides"));
}

#[test]
fn a_played_move_still_counts_after_a_reload() {
    let folder = tempfile::tempdir().unwrap();
    let closed = play_parts(folder.path(), "mid-write", &["1 k u", ACCEPT]);
    let mut opened = window(folder.path(), "mid-write");
    reload(&closed, &mut opened);
    assert!(screen_prose(&mut opened, (80, 24)).contains("synod played a move"));
}

#[test]
fn a_reload_keeps_the_moves_of_an_exercise() {
    let folder = tempfile::tempdir().unwrap();
    let moves = |state: &State| {
        state.screens.lesson().unwrap().runner.learner_run().map(|turn| turn.attempt.events())
    };
    let mut closed = home(&folder);
    address::open(&mut closed, "one-server");
    while moves(&closed).is_none() {
        press(&mut closed, "pgdn");
    }
    press(&mut closed, "enter enter");

    let mut opened = home(&folder);
    address::open(&mut opened, "one-server");
    reload(&closed, &mut opened);
    assert_eq!([moves(&closed), moves(&opened)], [Some(2); 2]);
}
