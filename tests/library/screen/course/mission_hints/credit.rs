//! A learner is told whenever a played move counts, and can start afresh.

use super::{ACCEPT, REOPEN, REST, ask_for_offer, has_credit, play_parts, window};
use crate::common::tier::Thin;
use crate::screen::course::fair_play::player::has_words_of;
use crate::screen::course::lesson::NORMAL;
use crate::screen::course::missions::{assert_shows, open};
use crate::screen::driver::press;
use crate::screen::harness::{App, screen, screen_prose};
use synod::i18n::Language;
use synod::teaching::progress::record::Progress;

const PLAYED_MOVE: &str = "synod played a move in this run. To earn credit, undo it (u) or rewind (R).";
const PLAYED_ENDING: &str = "The ending with synod’s moves earns no credit.";
const AFRESH: &str = "R to start afresh";
/// The endings of `mid-write`, after n1 was killed and from the start.
const SURVIVES: &str = "→*5 c enter →*2";
const VANISHES: &str = "d d 1 k →*3 c enter →*3";

/// The screen after these parts, and whether the mission then has credit.
fn after(task: &str, parts: &[&str]) -> (String, bool) {
    let folder = tempfile::tempdir().unwrap();
    let mut app = play_parts(folder.path(), task, parts);
    (screen_prose(&mut app, NORMAL), has_credit(&app, task))
}

#[track_caller]
fn assert_says(task: &str, parts: &[&str], wanted: &[&str], unwanted: &str) {
    let (seen, _) = after(task, parts);
    assert!(wanted.iter().all(|text| seen.contains(text)) && !seen.contains(unwanted), "{parts:?}\n{seen}");
}

#[test]
fn an_offer_says_whether_the_credit_is_at_stake_or_already_lost() {
    for language in Language::all().thin(2) {
        let mut app = open("one-down", language);
        for (keys, is_lost) in [("", false), ("enter", true), ("u", false)] {
            press(&mut app, keys);
            ask_for_offer(&mut app);

            let seen = screen(&mut app, NORMAL);
            let says = |key| has_words_of(language.catalog().get(key), &seen);
            assert_eq!(
                [says("mission.credit-lost"), says("mission.credit-at-stake")],
                [is_lost, !is_lost],
                "{seen}"
            );
        }
    }
}

#[test]
fn of_two_runs_with_as_many_goals_the_one_without_a_played_move_is_kept() {
    for parts in [["1 k u", ACCEPT, "u", REOPEN], [ACCEPT, "u", "1 k u", REOPEN]].thin(2) {
        assert_says("mid-write", &parts, &["Goal 2/3"], "credit");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_played_ending_says_how_to_start_afresh() {
    assert_says("mid-write", &[ACCEPT, SURVIVES], &["To start afresh, press R twice."], AFRESH);
    assert_says("mid-write", &[ACCEPT, SURVIVES, "R R"], &["starts afresh", "Goal 1/3"], "credit");
}

#[test]
fn a_played_win_can_be_tried_again_for_credit() {
    let folder = tempfile::tempdir().unwrap();
    let mut app = play_parts(folder.path(), "one-down", &[ACCEPT, REST]);
    assert_shows(&mut app, "", AFRESH);
    assert_shows(&mut app, "R", "Goal 1/3");

    let mut app = window(folder.path(), "one-down");
    assert_shows(&mut app, &format!("3 k {REST} R"), "The mission is solved");
    assert!(has_credit(&app, "one-down") && !screen(&mut app, NORMAL).contains("Caps Lock"));
}

#[test]
fn the_page_of_a_reopened_played_win_says_so_and_starts_afresh() {
    let folder = tempfile::tempdir().unwrap();
    play_parts(folder.path(), "one-down", &[ACCEPT, REST]);

    let mut app = window(folder.path(), "one-down");
    press(&mut app, "esc ←");
    let page = screen_prose(&mut app, NORMAL);
    assert!(app.screens.lab().is_none() && page.contains("no credit") && page.contains("afresh"), "{page}");
    assert_shows(&mut app, "R", "Goal 1/3");
}

#[test]
fn a_tiny_screen_shows_a_hint_and_the_loss_of_the_credit() {
    const TINY: (u16, u16) = (40, 12);
    let mut app = open("one-down", Language::En);
    press(&mut app, "esc");
    screen(&mut app, TINY);
    press(&mut app, "H");
    assert!(screen_prose(&mut app, TINY).contains("Any of the three"), "{}", screen(&mut app, TINY));

    let folder = tempfile::tempdir().unwrap();
    let mut app = play_parts(folder.path(), "one-down", &[ACCEPT]);
    assert!(screen_prose(&mut app, TINY).contains(PLAYED_MOVE), "{}", screen(&mut app, TINY));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_played_move_that_returns_is_announced() {
    for keys in ["", REOPEN, "esc space", "← space", "u B"] {
        assert_says("one-down", &[ACCEPT, keys], &[PLAYED_MOVE, "enough promises"], AFRESH);
    }
    for keys in ["u", "R"] {
        assert_says("one-down", &[ACCEPT, keys], &["Goal 1/3"], "credit");
        assert_says("one-down", &[ACCEPT, keys, REOPEN], &[PLAYED_MOVE], AFRESH);
    }
    assert_says("one-down", &["3 k", REOPEN], &["Goal 2/3"], "credit");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_played_ending_is_kept_until_the_learner_rewinds_at_the_start() {
    assert_says("mid-write", &[ACCEPT, SURVIVES], &[PLAYED_ENDING, "for the other one"], AFRESH);
    assert_says("mid-write", &[ACCEPT, SURVIVES, "→"], &["one ending, without credit"], AFRESH);
    assert_says("mid-write", &[ACCEPT, "d d →*3 c enter →*2"], &[PLAYED_ENDING], AFRESH);
    assert_says("mid-write", &[ACCEPT, SURVIVES, REOPEN], &[PLAYED_ENDING], AFRESH);
    assert_says("mid-write", &[ACCEPT, SURVIVES, "R"], &[PLAYED_ENDING, AFRESH, "Goal 3/3"], "Goal 1/3");
    assert_says("mid-write", &[ACCEPT, SURVIVES, "R R", REOPEN], &["Goal 1/3"], "credit");
    assert_says("mid-write", &["k", SURVIVES, "R R"], &["starts here", "Goal 3/3"], "credit");
    assert!(after("mid-write", &[ACCEPT, SURVIVES, "R R k", SURVIVES, "R", VANISHES]).1);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn starting_afresh_keeps_only_an_own_ending() {
    let played_vanishing = [ACCEPT, "d d 1 k →*3 c enter →*3"];
    for [before, later] in [["", ""], [REOPEN, ""], ["", REOPEN]] {
        let own_first = [&["k", SURVIVES, "R"][..], &played_vanishing, &[before, "R", later]].concat();
        assert_says("mid-write", &own_first, &["Goal 3/3"], "credit");
        assert_says("mid-write", &[&own_first[..], &["→ →"]].concat(), &["can no longer be lost"], "credit");
        assert!(after("mid-write", &[&own_first[..], &[VANISHES]].concat()).1, "{own_first:?}");

        let own_second = [ACCEPT, SURVIVES, "R", VANISHES, before, "R", later];
        assert_says("mid-write", &own_second, &["Goal 1/3"], "credit");
        assert!(after("mid-write", &[&own_second[..], &["k", SURVIVES]].concat()).1, "{own_second:?}");
    }

    let both_played = [&[ACCEPT, SURVIVES, "R"][..], &played_vanishing, &["R k", SURVIVES]].concat();
    assert_says("mid-write", &both_played, &["Goal 2 reached"], "Solved");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn played_missions_of_version_0_14_resume_and_earn_no_credit() {
    let stored = include_str!("../../../../fixtures/v0.14.0/played-missions.toml");
    for (task, notice, rest) in
        [("one-down", PLAYED_MOVE, REST.into()), ("mid-write", PLAYED_ENDING, format!("R {VANISHES}"))]
    {
        let folder = tempfile::tempdir().unwrap();
        std::fs::write(folder.path().join("progress.toml"), stored).unwrap();
        let mut app = window(folder.path(), task);

        assert_shows(&mut app, "", notice);
        assert_shows(&mut app, &rest, AFRESH);
        assert!(!has_credit(&app, task), "{task}");
    }
}

#[test]
fn the_warning_about_unsaved_progress_hides_no_hint_and_no_win() {
    let file = tempfile::NamedTempFile::new().unwrap();
    let assert_shows_both = |app: &mut App, keys: &str, wanted: &str| {
        assert_shows(app, keys, wanted);
        assert_shows(app, "", "Your progress was not saved");
    };

    let mut mission = open("one-down", Language::En);
    mission.progress_store = Some(Progress::open(Some(&file.path().join("state"))).0);
    assert_shows_both(&mut mission, "H", "Any of the three");
    assert_shows_both(&mut mission, &format!("3 k {REST}"), "Solved!");

    let cable = synod::teaching::lesson::lesson("one-decides").unwrap().task_index("cable").unwrap();
    let mut exercise =
        App(crate::screen::course::lesson::lesson_after("one-decides", cable, "", Language::En));
    exercise.progress_store = mission.progress_store.take();
    assert_shows_both(&mut exercise, "3 x t", "Solved!");
}
