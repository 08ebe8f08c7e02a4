//! A lab that another screen has opened keeps its moves, but does not replace the run to resume.

use super::{list, play, start, write_journals};
use crate::screen::driver::press_without_frames;
use crate::screen::harness::{App, WIDE, lab, screen};
use crate::screen::keys::contexts;
use std::time::Duration;
use synod::storage::journal;
use synod::storage::journal::stored::{Standing, least_needed_first};
use synod::tui::app::{address, lab_host};
use synod::tui::practice::Phase;

/// The keys that lead to a screen, and the key that opens its lab.
const OPENERS: [(&str, &str); 6] = [
    ("@raft-replicate", "tab"),
    ("@quorum pgdn*99", "b"),
    ("@paxos-stable-leader pgdn*99", "v"),
    ("@wait-or-not → ←", "enter"),
    ("@practice=raft", "tab"),
    ("@article 1 enter", "enter"),
];

fn finish_work(app: &mut App) {
    let is_busy = |app: &App| app.screens.practice().is_some() || app.screens.tradeoffs().is_some();
    while is_busy(app) && app.screens.lab().is_none() && app.time_to_next_tick().is_some() {
        app.tick(Duration::from_secs(1));
    }
}

fn open_lab(app: &mut App, (way, key): (&str, &str)) {
    let (way, turns_pages) = way.strip_suffix(" pgdn*99").map_or((way, false), |way| (way, true));
    contexts::play(app, way);
    while turns_pages && !app.screens.lesson().unwrap().is_last_page() {
        contexts::play(app, "pgdn");
    }

    // Only a wrong answer has a run.
    for _ in 0..20 {
        finish_work(app);
        if let Some(practice) = app.screens.practice().filter(|it| matches!(it.phase, Phase::Asking)) {
            let is_first_right = practice.current_question().correct_index() == 0;
            contexts::play(app, if is_first_right { "2" } else { "1" });
        }
        finish_work(app);
        contexts::play(app, key);
        finish_work(app);
        if app.screens.lab().is_some() {
            return;
        }
        contexts::play(app, "space");
    }
    panic!("{way} {key} opens no lab:\n{}", screen(app, WIDE));
}

fn check_opener(opener: (&str, &str)) {
    let folder = tempfile::tempdir().unwrap();
    let mut app = start(folder.path());
    let own = play(&mut app, "paxos", "→");

    open_lab(&mut app, opener);
    address::open(&mut app, "");
    assert_eq!(list(&mut app).len(), 1, "{opener:?} without a move");

    open_lab(&mut app, opener);
    press_without_frames(&mut app, "`:slow n1 33ms` enter");
    let moved = lab(&app).run.session().script();
    press_without_frames(&mut app, "q");
    address::open(&mut app, "");
    lab_host::resume(&mut app);
    assert_eq!(lab(&app).run.session().script(), own, "{opener:?}");

    drop(app);
    let mut app = start(folder.path());
    assert_eq!(journal::reopen_last(&app.settings).unwrap().session.script(), own, "{opener:?}");
    assert_eq!(list(&mut app).len(), 2, "{opener:?}");
    app.home.selected = 0;
    press_without_frames(&mut app, "enter");
    assert_eq!(lab(&app).run.session().script(), moved, "{opener:?}");

    // The user goes on with it, which makes it their own.
    press_without_frames(&mut app, "`:slow n2 34ms` enter");
    let continued = lab(&app).run.session().script();
    drop(app);
    let mut app = start(folder.path());
    assert_eq!(journal::reopen_last(&app.settings).unwrap().session.script(), continued, "{opener:?}");
    assert_eq!(list(&mut app).len(), 2, "{opener:?}");
}

#[test]
fn a_move_in_the_lab_of_a_lesson_is_listed_but_not_resumed() {
    check_opener(OPENERS[0]);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_move_in_the_lab_of_any_other_screen_is_listed_but_not_resumed() {
    OPENERS.into_iter().skip(1).for_each(check_opener);
}

#[test]
fn the_run_to_resume_is_no_copy_of_a_side_journal_with_the_same_beginning() {
    let folder = tempfile::tempdir().unwrap();
    let own = "cluster raft format=5\ncrash n1\n";
    write_journals(folder.path(), &[("side-22.synod", &format!("{own}crash n2\n")), ("lab-21.synod", own)]);
    assert!(least_needed_first(folder.path()).iter().all(|(_, standing)| *standing == Standing::Unique));
}
