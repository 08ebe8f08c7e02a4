//! A reload of the web page returns to the tab's own screen, and undoing a rewind to the learner's step.

use super::{ACCEPT, all_tasks, for_seeds, has_credit, play_parts, stage, stray_position, window};
use crate::common::random::Rng;
use crate::common::tier::{by_tier, sample};
use crate::screen::app::browser::home;
use crate::screen::course::missions::{is_solved, solutions};
use crate::screen::driver::{parse, press, press_without_frames, send};
use crate::screen::harness::{App, lab, screen_prose};
use synod::teaching::lesson::library::library;
use synod::tui::app::reload::SavedTabState;
use synod::tui::app::screen_reader::screen_reader_lines;
use synod::tui::app::{State, address};

fn reload(closed: &State, opened: &mut State) {
    let note = serde_json::to_string(&SavedTabState::of(closed, true)).unwrap();
    serde_json::from_str::<SavedTabState>(&note).unwrap().restore(opened);
}

fn position(app: &App) -> String {
    let goals: Vec<bool> = app
        .screens
        .lesson()
        .unwrap()
        .runner
        .conditions_with_status()
        .iter()
        .map(|(_, is_met)| *is_met)
        .collect();
    let facts = lab(app).run.facts();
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
        state.screens.lesson().unwrap().runner.learner_run().map(|turn| turn.attempt.event_count())
    };
    let mut closed = home(&folder);
    address::open(&mut closed, "one-server");
    while moves(&closed).is_none() {
        press(&mut closed, "pgdn");
    }
    press(&mut closed, "enter enter");

    let mut opened = home(&folder);
    reload(&closed, &mut opened);
    assert_eq!([moves(&closed), moves(&opened)], [Some(2); 2]);
}

/// Reloads on every page of a lesson, on the way to its end and back, while another tab has finished it.
fn reload_on_every_page(id: &str) {
    let folder = tempfile::tempdir().unwrap();
    let is_last = |state: &State| state.screens.lesson().unwrap().is_last_page();
    let mut tab = home(&folder);
    address::open(&mut tab, id);

    let mut other_tab = home(&folder);
    address::open(&mut other_tab, id);
    while !is_last(&other_tab) {
        press_without_frames(&mut other_tab, "pgdn");
    }

    let mut check_after = |keys: &str| {
        // In a mission's lab, `space` takes steps without end, and `pgdn` skips nothing.
        if keys == "pgdn" && tab.screens.lab().is_some() {
            press_without_frames(&mut tab, "esc");
        }
        press_without_frames(&mut tab, keys);
        let mut opened = home(&folder);
        reload(&tab, &mut opened);

        let [before, after] = [&tab, &opened].map(|state| {
            let runner = &state.screens.lesson().unwrap().runner;
            // While the lab is open, it has the learner's run.
            let step = state.screens.lab().map_or_else(|| runner.facts().step, |lab| lab.run.facts().step);
            (runner.position(), runner.chosen_option(), state.screens.lab().is_some(), step)
        });
        assert_eq!(after, before, "{id}");
        is_last(&tab)
    };
    while !check_after("1") && !check_after("space") && !check_after("pgdn") {}
    for _ in 0..4 {
        check_after("←");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_reload_keeps_every_page_whatever_another_tab_has_done() {
    for card in sample(library(), 12) {
        reload_on_every_page(&card.id);
    }
}

#[test]
fn a_reload_keeps_every_run_of_the_lab_and_lists_none_twice() {
    let folder = tempfile::tempdir().unwrap();
    let mut tab = home(&folder);
    address::open(&mut tab, "lab=cluster raft nodes=3");
    for keys in ["→ →", "← 2 k u", "N [Start over]", "space", "`:switch run-1` enter", "3 k"] {
        press_without_frames(&mut tab, keys);
        let closed = std::mem::replace(&mut tab, home(&folder));
        reload(&closed, &mut tab);
        let [before, after] =
            [&closed, &tab].map(|state| state.screens.lab().unwrap().run.session().script());
        assert_eq!(after, before, "{keys}");
    }
    drop(tab);

    let mut app = App(home(&folder));
    crate::screen::app::home::open(&mut app, &["more", "earlier-runs"]);
    assert_eq!(app.home.items().len(), 2, "{:?}", screen_reader_lines(&app));
}

#[test]
fn undoing_takes_back_each_rewind() {
    let folder = tempfile::tempdir().unwrap();
    let mut app = window(folder.path(), "stop-writes");
    press_without_frames(&mut app, "→*3 c enter");
    let before = position(&app);

    for keys in ["R u", "R R u", "R 2 k u u", "R space u u"] {
        press_without_frames(&mut app, keys);
        assert_eq!(position(&app), before, "{keys}");
    }
    press_without_frames(&mut app, "→*3 2 k 4 k 5 k c enter r →*4");
    assert!(has_credit(&app, "stop-writes"));
}

#[test]
fn undoing_a_rewind_does_not_turn_a_played_move_into_an_own_one() {
    let folder = tempfile::tempdir().unwrap();
    let mut app = play_parts(folder.path(), "mid-write", &["1 k u", ACCEPT, "R u"]);
    assert!(screen_prose(&mut app, (80, 24)).contains("synod played a move"));
}
