//! The goals of missions: how they are missed, reopened and saved.

use crate::common::tier::Thin;
use crate::screen::course::fair_play::player::{has_words_of, squeezed};
use crate::screen::course::lesson::{NORMAL, home};
use crate::screen::course::missions::{assert_shows, is_solved, open, solutions};
use crate::screen::driver::{press, press_without_frames};
use crate::screen::harness::{App, WIDE, lab, screen, screen_prose};
use crate::teaching::missions::released;
use std::path::Path;
use synod::i18n::Language;
use synod::teaching::lesson::lesson;
use synod::teaching::lesson::markup::plain_lines;
use synod::teaching::progress::record::Progress;
use synod::tui::lesson::update;

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_missed_goal_says_why_and_can_be_reached_after_one_undo() {
    for (task, mistake, why, remedy) in [
        ("stop-writes", "→*3 c enter →*3 2 k 4 k 3 k", "Too few nodes", "5 k 3 c enter r →*4"),
        (
            "both-sides",
            "x [in the minority] c enter x [Heal] →*3",
            "too early",
            "→*6 c enter →*3 x [Heal] →*5",
        ),
        ("lose-a-write", "3 k 1 c enter → → 3 r space*12", "caught up", "d 1 k 3 t →*3 c enter →*3"),
        ("mid-write", "→*3 k", "already confirmed", "k →*5 c enter →*3 R d d k →*3 c enter →*3"),
        ("duel", "→*5", "already chosen", "d d d 3 c enter → 1 t →*9"),
        ("one-down", "4 c enter →*3 3 k", "all acceptors", "3 k →"),
        (
            "half-accepted",
            "space 4 k →*2",
            "before n5 adopted",
            "d d 1 k 5 c enter →*3 R space d d 2 k 5 c enter →*5",
        ),
        ("two-names", "→*3 `:request n5 Momo` enter →*4", "have learned", "R → 5 c enter →*5"),
    ] {
        // The lab forgets its keys when it is closed.
        for detour in ["", "esc space"] {
            let mut app = open(task, Language::En);
            press_without_frames(&mut app, mistake);
            assert_shows(&mut app, detour, why);
            assert_shows(&mut app, "u", "Goal ");
            if detour.is_empty() || task == "stop-writes" {
                press_without_frames(&mut app, remedy);
                assert_shows(&mut app, "", "Solved!");
            }
        }
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_write_counts_only_if_it_is_sent_after_the_fault() {
    let mut app = open("both-sides", Language::En);
    assert_shows(&mut app, "c enter → x enter →*5", "Goal 2/4");
    assert_shows(&mut app, "2 c enter → → x enter →*6", "No leader is cut off anymore.");

    let mut app = open("stop-writes", Language::En);
    assert_shows(&mut app, "→*3 c enter → → c enter → 1 k 2 k 4 k → r", "Goal 3/4");
}

#[test]
fn an_acceptance_counts_even_if_another_has_replaced_it() {
    let mut app = open("half-accepted", Language::En);
    let solution = solutions("half-accepted").remove(0);
    press(&mut app, solution.split_once(" R ").unwrap().0);
    press(&mut app, "R `:deliver n4>n1` enter `:drop n4>n2` enter `:drop n4>n3` enter");
    press(&mut app, "5 c enter `:drop n5>n1` enter");
    assert_shows(&mut app, "`:settle` enter", "Solved!");
}

pub fn open_released(task: &str) -> App {
    let mut app = App(home(Language::En));
    (app.size, app.reduced_motion) = (NORMAL, true);
    update::open(&mut app, released(task), None).unwrap();
    press(&mut app, "space");
    app
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn missions_written_for_version_0_7_play_as_before() {
    let lines = include_str!("../../../fixtures/v0.7.0/mission-keys.txt")
        .lines()
        .filter(|line| !line.starts_with('#'));
    for (task, keys) in lines.filter_map(|line| line.split_once(' ')) {
        let mut app = open_released(task);
        press_without_frames(&mut app, keys);
        assert!(is_solved(&app), "{task}: {keys}");
    }

    let mut app = open_released("half-accepted");
    assert_shows(&mut app, "→", "has passed. Press u");
    assert_shows(&mut app, "→ → u space k u R", "Goal 2/3");
}

pub fn home_with_progress(folder: &Path) -> App {
    let mut app = App(home(Language::En));
    (app.size, app.reduced_motion) = (NORMAL, true);
    app.progress_store = Some(Progress::open(Some(folder)).0);
    app
}

/// A new window in the lab of `both-sides`, within its lesson or alone.
fn window(folder: &Path, is_alone: bool) -> App {
    if !is_alone {
        return reopen(folder, "raft-commit", "both-sides");
    }
    let mut app = home_with_progress(folder);
    press(&mut app, "/ `Write on both sides` enter tab");
    app
}

#[test]
fn a_second_window_that_is_behind_loses_no_goal() {
    for is_alone in [false, true].thin(2) {
        let folder = tempfile::tempdir().unwrap();
        let [mut ahead, mut behind] = [(); 2].map(|()| window(folder.path(), is_alone));
        press(&mut ahead, "x [in the minority] c enter");
        press(&mut behind, "x [in the minority] esc esc");

        let mut later = window(folder.path(), is_alone);
        assert_shows(&mut later, "", "Goal 3/4");
        assert_eq!(lab(&later).run.session().script(), lab(&ahead).run.session().script());
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_solved_mission_stays_solved_until_its_conclusion_is_read_and_can_then_be_played_again() {
    for is_alone in [false, true] {
        let folder = tempfile::tempdir().unwrap();
        let reopen = || window(folder.path(), is_alone);
        press_without_frames(&mut reopen(), &solutions("both-sides")[0]);

        for keys in ["esc", "esc space"] {
            let mut app = reopen();
            assert_shows(&mut app, "", "Solved!");
            press(&mut app, keys);
        }
        assert_shows(&mut reopen(), "x [in the minority]", "Goal 1 reached");
        assert_shows(&mut reopen(), "", "Goal 2/4");
    }
}

/// A new window in the lab of a mission, with the progress in this folder.
pub fn reopen(folder: &Path, id: &str, task: &str) -> App {
    let mut app = home_with_progress(folder);
    let lesson = lesson(id).unwrap();
    update::open(&mut app, lesson.clone(), lesson.task_index(task)).unwrap();
    press(&mut app, "tab");
    app
}

const ONE_ENDING: &str = "You have reached one ending. Press R";

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_mission_that_is_reopened_after_one_ending_reports_no_miss() {
    for (id, task) in [("paxos-adopt", "half-accepted"), ("raft-figure-8", "mid-write")].thin(2) {
        let folder = tempfile::tempdir().unwrap();
        let solution = solutions(task).remove(0);
        let (first, second) = solution.split_once(" R ").unwrap();
        press_without_frames(&mut reopen(folder.path(), id, task), first);

        let mut app = reopen(folder.path(), id, task);
        assert_shows(&mut app, "", ONE_ENDING);
        assert_shows(&mut app, &format!("R {second}"), "Solved!");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_second_ending_counts_if_it_comes_first() {
    for kill in ["", "4 k"] {
        let folder = tempfile::tempdir().unwrap();
        let window = || reopen(folder.path(), "paxos-adopt", "half-accepted");
        let mut app = window();
        let goal = if kill.is_empty() { "Goal 1/3" } else { "Other ending" };
        assert_shows(&mut app, &format!("space d d {kill} 2 k → 5 c enter →*2"), goal);
        assert_shows(&mut app, "→*2", ONE_ENDING);

        let mut app = window();
        assert_shows(&mut app, "", ONE_ENDING);
        assert_shows(&mut app, "R", "Ending kept. Let exactly one acceptor");
        assert_shows(&mut app, "space 4 k d d 1 k 5 c enter →*3", "Solved!");
        assert_shows(&mut window(), "", "Solved!");
    }
}

/// Requires the row above the keys to have one of these texts with the whole goal. The explanation above it is the same
/// once a node is selected, which ends any notice.
#[track_caller]
fn assert_takes_only_the_goals_row(app: &mut App, forms: [&str; 2]) {
    let size = app.size;
    let lower_rows =
        |app: &mut App| Vec::from_iter(screen(app, size).lines().rev().skip(1).take(3).map(String::from));
    let before = lower_rows(app);

    let runner = &app.screens.lesson().unwrap().runner;
    let goals = Vec::from_iter(
        runner.conditions_with_status().iter().map(|(goal, _)| squeezed(&plain_lines(goal).concat())),
    );
    assert!(goals.iter().any(|goal| squeezed(&before[0]).ends_with(goal)), "{before:?}");
    assert!(forms.iter().any(|form| has_words_of(app.catalog().get(form), &before[0])), "{before:?}");

    press(app, "1");
    let after = lower_rows(app);
    assert_eq!(before[1..], after[1..]);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_goals_row_says_that_the_other_ending_is_shown_and_then_that_it_is_kept() {
    for (task, to_other_goal) in
        [("half-accepted", "space k c enter d d → →"), ("mid-write", "d d 1 k →*3 c enter →")]
    {
        for (language, size) in Language::all().flat_map(|it| [(it, NORMAL), (it, WIDE)]) {
            let mut app = open(task, language);
            app.size = size;

            press(&mut app, to_other_goal);
            assert_takes_only_the_goals_row(&mut app, ["mission.other-ending", "mission.other-ending-short"]);
            press(&mut app, "→ R");
            assert_takes_only_the_goals_row(&mut app, ["mission.ending-kept", "mission.ending-kept-short"]);
        }
    }
}

#[test]
fn a_narrow_screen_keeps_the_goal_after_a_rewind() {
    let mut app = open("mid-write", Language::En);
    app.size = (70, 24);
    press(&mut app, "1 k → → 2 t →*3 c enter →*3 R");
    assert!(screen_prose(&mut app, (70, 24)).contains("Goal 3/3: Lose the $50"));
}

#[test]
fn the_other_ending_is_announced_for_one_step_and_only_a_reached_one_is_kept() {
    let mut app = open("half-accepted", Language::En);
    assert_shows(&mut app, "space k c enter d d → →", "Other ending: Let just one node");
    assert_shows(&mut app, "space", "Goal 3/3: Let just one node");
    assert_shows(&mut app, "R", "Goal 1/3");
    assert!(!screen_prose(&mut app, NORMAL).contains("kept"));
    assert_shows(&mut app, "space k c enter d d →*3 R", "Ending kept. Let exactly one acceptor");
    assert_shows(&mut app, "L", "目标 1/3");
}

#[test]
fn the_goal_that_needs_a_timeout_names_its_key() {
    assert_shows(&mut open("duel", Language::En), "3 c enter → → 1", "t times a node out");
}

#[test]
fn a_goal_warns_of_the_messages_that_the_next_phase_would_deliver() {
    let mut app = open("half-accepted", Language::En);
    assert_shows(&mut app, "space 4 k 5", "(c) before n4’s other messages arrive");
    assert_shows(&mut app, "→", "before n5 adopted");
}

#[test]
fn the_main_change_of_a_phase_still_leads_after_a_violation_has_interrupted_it() {
    let mut app = open("lose-a-write", Language::En);
    press(&mut app, "3 k c enter →*2 3 r t →*2 c enter →*2");
    let text = screen_prose(&mut app, (120, 36));
    assert!(text.contains("replace +50 with +20 at index 1.") && !text.contains("keep entry"), "{text}");
}

#[test]
fn a_reopened_mission_explains_its_last_phase_and_not_only_its_last_step() {
    let mut app = open("lose-a-write", Language::En);
    press(&mut app, "3 k c enter →*2 3 r t →*2 c enter →*2 esc space");
    let text = screen_prose(&mut app, (120, 36));
    assert!(text.contains("+50 with +20 at index 1.") && !text.contains("keeps entry"), "{text}");
}

#[test]
fn the_goal_to_kill_an_acceptor_names_the_acceptors() {
    for (language, acceptors) in [(Language::En, "n1, n2 or n3 (1-3, k)"), (Language::Zh, "n1、n2 或 n3")] {
        let mut app = open("one-down", language);
        assert_shows(&mut app, "", acceptors);
        assert_shows(&mut app, "2 k", if language == Language::En { "Goal 1 reached" } else { "足够的承诺" });
    }
}

#[test]
fn a_violation_says_that_a_committed_entry_was_replaced() {
    let mut app = open("lose-a-write", Language::En);
    press_without_frames(&mut app, "3 k c enter → → r t → → c enter → →");
    let seen = screen_prose(&mut app, NORMAL);
    assert!(seen.contains("The entry that n1 had marked committed at index 1 was replaced"), "{seen}");
    assert!(seen.contains("t2 +20 ✓") && !seen.contains("shrank"), "{seen}");
}
