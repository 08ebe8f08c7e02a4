//! The first written hint of a built-in exercise or goal may come in any position. The later ones describe the author's
//! moves, and give way to the search once the learner has moved.

use crate::common::tier::{Thin, in_parallel, sample};
use crate::screen::course::fair_play::player::squeezed;
use crate::screen::course::lesson::{NORMAL, home, lesson_after};
use crate::screen::course::mission_goals::home_with_progress;
use crate::screen::driver::press;
use crate::screen::harness::{App, screen, until_quiet};
use std::sync::Arc;
use synod::i18n::Language;
use synod::teaching::lesson::format::TaskKind;
use synod::teaching::lesson::markup::{Block, plain_lines};
use synod::teaching::lesson::sheet::TextRole;
use synod::teaching::lesson::{Lesson, Runner, lesson, library};
use synod::tui::lesson::update;

fn open(place: &str, language: Language) -> App {
    let (id, task) = place.split_once('/').unwrap();
    let mut app = App(lesson_after(id, lesson(id).unwrap().task_index(task).unwrap(), "", language));
    app.size = NORMAL;
    app
}

fn own_copy(source: &str) -> Arc<Lesson> {
    Arc::new(Lesson::parse(format!("{source}# A teacher's copy.\n").as_bytes()).unwrap())
}

/// Presses each key after the searches of the one before it, and returns the screen without its blanks.
fn after(app: &mut App, keys: &str) -> String {
    for key in keys.split(' ') {
        press(app, key);
        until_quiet(app);
    }
    squeezed(&screen(app, NORMAL))
}

/// Whether the screen has the beginning of a catalog message.
fn says(app: &App, seen: &str, key: &str) -> bool {
    seen.contains(&squeezed(app.catalog().get(key).split("{{").next().unwrap()))
}

/// The written hints of all goals of the open task, without their blanks.
fn written_hints(app: &App) -> Vec<String> {
    let text = |hint: &Vec<Block>| squeezed(&plain_lines(hint).concat().replace("tab ", ""));
    app.screens.lesson().unwrap().runner.every_hint().iter().map(text).collect()
}

/// How many written hints the learner can get in the runner's position.
fn count_written_hints(runner: &mut Runner) -> usize {
    let mut count = 0;
    while runner.has_unshown_hint() {
        runner.show_next_hint();
        assert!(runner.page_items().iter().any(|item| item.role == TextRole::Hint));
        count += 1;
    }
    count
}

/// Asks for all written hints after each move of the solution, up to its first ending.
fn check_along_solution(lesson: &Arc<Lesson>, index: usize, is_built_in: bool) {
    let task = &lesson.tasks[index];
    let file: toml::Table = lesson.file.text().parse().unwrap();
    let commands = task.commands().map(|command| command.command.to_string());
    let commands: Vec<String> = commands.take_while(|command| !command.starts_with("back")).collect();
    let goal_of = |runner: &Runner| {
        let reached = runner.conditions_with_status().into_iter().take_while(|(_, is_reached)| *is_reached);
        if lesson.is_mission(index) { reached.count() } else { 0 }
    };

    for length in 0..commands.len() {
        let mut runner = Runner::new(lesson.clone(), Language::En).unwrap();
        runner.go_to(index);
        let mut has_moved = false;
        for command in &commands[..length] {
            let goal = goal_of(&runner);
            runner.run_command(command, &mut |_| {}).unwrap();
            has_moved = goal_of(&runner) == goal;
        }

        let is_solved = runner.learner_run().unwrap().attempt.solved_after_events.is_some();
        if is_solved || runner.why_mission_is_lost(&runner.facts()).is_some() {
            return;
        }
        let all = if lesson.is_mission(index) {
            file["task"][index]["goal"][goal_of(&runner)]["hint"]["en"].as_array().unwrap().len()
        } else {
            runner.every_hint().len()
        };
        let expected = if is_built_in && has_moved { 1 } else { all };
        assert_eq!(count_written_hints(&mut runner), expected, "{} after {length} moves", task.id.get_ref());
    }
}

fn check_lesson(lesson: &Arc<Lesson>, is_built_in: bool) {
    for index in (0..lesson.tasks.len()).filter(|index| lesson.tasks[*index].kind == TaskKind::Exercise) {
        check_along_solution(lesson, index, is_built_in);
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_later_hints_of_a_built_in_lesson_end_with_the_first_move_of_their_exercise_or_goal() {
    let ids = sample(library(), 12).map(|card| card.id.as_str()).chain(["raft-replicate", "raft-commit"]);
    in_parallel(ids, |id| check_lesson(&lesson(id).unwrap(), true));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn an_own_lesson_keeps_all_its_hints() {
    check_lesson(&own_copy(include_str!("../../../../lessons/raft/raft-replicate.toml")), false);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_hint_of_an_own_lesson_names_the_start_while_the_run_is_past_it() {
    let mut app = App(home(Language::En));
    (app.size, app.reduced_motion) = (NORMAL, true);
    let lesson = own_copy(include_str!("../../../../lessons/agree/one-decides.toml"));
    update::open(&mut app, lesson.clone(), lesson.task_index("thief")).unwrap();

    let seen = after(&mut app, "space H H");
    assert!(seen.contains(&squeezed("(Written for the starting position.) Kill n1")), "{seen}");
    let seen = after(&mut app, "u k H");
    assert!(seen.contains("Killn1.") && !says(&app, &seen, "way.hint-for-start"), "{seen}");
}

#[test]
fn a_later_hint_goes_when_its_move_is_made_and_returns_at_the_start() {
    for language in Language::all().thin(2) {
        let mut app = open("quorum/witness", language);
        let later = written_hints(&app).remove(1);
        assert!(after(&mut app, "↓*3 H H").contains(&later));
        assert!(!after(&mut app, "space").contains(&later));

        let seen = after(&mut app, "H");
        assert!(says(&app, &seen, "way.next"), "{seen}");
        assert!(after(&mut app, "u").contains(&later));
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_lost_exercise_has_no_move_and_says_for_which_position_a_later_hint_is_written() {
    let mut app = open("one-server/you-decide", Language::En);
    let later = written_hints(&app).remove(1);
    after(&mut app, "space H H u");

    let seen = after(&mut app, "space space H");
    assert!(seen.contains(&later) && says(&app, &seen, "way.hint-for-start"), "{seen}");
}

#[test]
fn a_learner_who_has_gone_back_to_the_start_gets_a_move_there() {
    for way_back in ["u", "R"].thin(2) {
        let mut app = open("quorum/witness", Language::En);
        after(&mut app, &format!("↓*3 space {way_back} H H"));

        let seen = after(&mut app, "H");
        assert!(seen.contains("Yournextmovecouldbetodeliver") && seen.contains("fromn1ton3"), "{seen}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn after_a_move_the_idea_comes_first_and_then_the_search() {
    // Each row has the index of the goal's first hint among those of the task.
    for (place, keys, index) in [
        ("raft-replicate/stop-writes", "space →*3 c enter →*2 k", 2),
        ("paxos-adopt/half-accepted", "space space k d d c enter →", 1),
        ("raft-figure-8/mid-write", "space k →*6", 1),
        ("raft-figure-8/goal", "t →*5", 0),
    ] {
        for language in Language::all() {
            let mut app = open(place, language);
            let hints = written_hints(&app);
            after(&mut app, keys);

            let seen = after(&mut app, "H");
            assert!(seen.contains(&hints[index]) && !says(&app, &seen, "way.hint-for-start"), "{seen}");

            let seen = after(&mut app, "H");
            let has_offer = app.screens.lab().is_some_and(|_| seen.contains("enter"));
            assert!(has_offer || says(&app, &seen, "way.next"), "{seen}");
            assert!(hints.iter().all(|hint| !seen.contains(hint)), "{seen}");
        }
    }
}

#[test]
fn the_key_that_reaches_a_goal_is_no_move_in_the_next_one() {
    // The last `→` delivers more replies than the write needs.
    let mut app = open("raft-replicate/stop-writes", Language::En);
    let later = written_hints(&app).remove(3);
    assert!(after(&mut app, "space →*3 c enter →*2 H H").contains(&later));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_hint_for_a_missed_goal_goes_back_as_the_goal_says() {
    for language in Language::all() {
        let mut app = open("raft-replicate/stop-writes", language);
        let seen = after(&mut app, "space →*3 c enter →*2 k 1 k 2 k H");
        assert!(says(&app, &seen, "mission.offer-back"), "{seen}");
    }
}

#[test]
fn each_hint_of_an_exercise_counts_once() {
    let mut app = open("quorum/witness", Language::En);
    // The last `H` offers the solution.
    after(&mut app, "↓*3 space H H u H H H");
    assert_eq!(app.screens.lesson().unwrap().runner.progress_record().hints["witness"], 4);
}

#[test]
fn the_hints_of_a_mission_from_the_menu_count_and_each_visit_adds_its_own() {
    let folder = tempfile::tempdir().unwrap();
    for visit in 1..=2 {
        let mut app = home_with_progress(folder.path());
        press(&mut app, "/ `Write on both sides` enter tab H");
        let record = app.progress_store.as_ref().unwrap().lesson("raft-commit").unwrap();
        assert_eq!((record.hints["both-sides"], &record.task), (visit, &None));
    }
}

#[test]
fn a_hint_goes_with_the_next_move_and_comes_back_first() {
    for language in Language::all().thin(2) {
        let mut app = open("raft-log-repair/save", language);
        let idea = written_hints(&app).remove(0);
        assert!(after(&mut app, "t →*3 H").contains(&idea));

        let seen = after(&mut app, "space");
        let mut unhinted = open("raft-log-repair/save", language);
        assert_eq!(seen, after(&mut unhinted, "t →*3 space"));

        assert!(after(&mut app, "H").contains(&idea));
        let seen = after(&mut app, "H");
        assert!(says(&app, &seen, "way.next"), "{seen}");
        assert_eq!(app.screens.lesson().unwrap().runner.progress_record().hints["save"], 2);
    }
}

#[test]
fn in_a_mission_too_the_last_written_hint_comes_back_after_a_move() {
    let mut app = open("raft-replicate/stop-writes", Language::En);
    let idea = written_hints(&app).remove(0);
    assert!(after(&mut app, "space H").contains(&idea));
    assert!(!after(&mut app, "space").contains(&idea));
    assert!(after(&mut app, "H").contains(&idea));
    assert!(!after(&mut app, "H").contains(&idea));
}

#[test]
fn a_delivery_that_wins_is_the_suggested_move() {
    let mut app = open("raft-election/step-down", Language::En);
    after(&mut app, "space ↓*3 space H H space");
    assert!(app.screens.lesson().unwrap().is_task_solved(), "{}", screen(&mut app, NORMAL));
}
