//! The missions of the course, played in the lab by keys and by touch.

use crate::common::tier::{Thin, by_tier};
use crate::screen::app::touch::{panel, tap, text};
use crate::screen::course::lesson::{NORMAL, home, lesson_after};
use crate::screen::driver::{parse, press, send};
use crate::screen::harness::{App, lab, screen};
use std::time::Duration;
use synod::i18n::Language;
use synod::teaching::lesson::Page;
use synod::teaching::lesson::format::TaskKind;
use synod::teaching::lesson::markup::plain_lines;
use synod::tui::home::missions;
use synod::tui::home::{HomeItem, Section};

/// Each mission with two different ways to solve it. The first one follows the hints.
const SOLUTIONS: &str = include_str!("../../../fixtures/mission-keys.txt");

/// The two solutions of a mission, as keys.
pub fn solutions(task: &str) -> Vec<String> {
    let lines = SOLUTIONS.lines().filter_map(|line| line.split_once(' '));
    let own = lines.filter(|(name, _)| *name == task);
    own.map(|(_, keys)| keys.into()).collect()
}

/// The lab at the start of a mission.
pub fn open(task: &str, language: Language) -> App {
    let mission = missions().iter().find(|mission| mission.task == task).unwrap();
    let index = mission.lesson.lesson().task_index(task).unwrap();
    let mut app = App(lesson_after(&mission.lesson.id, index, "space", language));
    app.size = NORMAL;
    app
}

pub fn is_solved(app: &App) -> bool {
    app.screens.lesson().unwrap().is_task_solved()
}

#[track_caller]
pub fn assert_shows(app: &mut App, keys: &str, wanted: &str) {
    press(app, keys);
    let seen = screen(app, NORMAL);
    assert!(seen.contains(wanted), "no {wanted:?} after {keys:?}:\n{seen}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn each_mission_is_solved_by_keys_in_two_ways() {
    assert_eq!(missions().len(), 8);
    for mission in missions() {
        let mut scripts = Vec::new();
        for (keys, language) in solutions(&mission.task).iter().zip(Language::all()) {
            let mut app = open(&mission.task, language);
            assert_shows(&mut app, keys, if language == Language::En { "Solved!" } else { "完成！" });
            scripts.push(lab(&app).run.session().script());

            press(&mut app, "esc");
            assert_eq!(app.screens.lesson().unwrap().page(), Page::Answer, "{}", mission.task);
        }
        assert_ne!(scripts[0], scripts[1], "{}", mission.task);
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn holding_space_or_the_arrow_solves_no_mission() {
    for mission in missions() {
        for keys in [format!("space*{}", by_tier(25, 300)), format!("→*{}", by_tier(6, 40))] {
            let mut app = open(&mission.task, Language::En);
            press(&mut app, &keys);
            assert!(lab(&app).run.mode().mission().is_some() && !is_solved(&app), "{}", mission.task);
        }
    }
}

#[test]
fn going_back_reopens_a_goal_and_no_key_goes_back_past_the_start() {
    let mut app = open("mid-write", Language::En);
    let start = lab(&app).run.facts().step;
    assert_shows(&mut app, "", "Goal 1/3: Kill n1");
    assert_shows(&mut app, "k", "Goal 1 reached");

    for keys in ["u u", "←", "`:goto 0` enter"] {
        assert_shows(&mut app, keys, "The mission starts here.");
        assert_eq!(lab(&app).run.facts().step, start);
    }
    assert_shows(&mut app, "k u space", "Goal 1/3");
    assert_shows(&mut app, "1 k space R", "Goal 1/3");
    assert_eq!(lab(&app).run.facts().step, start);
    assert_shows(&mut app, "L", "目标 1/3");
}

#[test]
fn advice_for_the_free_lab_does_not_hide_the_goal() {
    let mut app = open("both-sides", Language::En);
    assert_shows(&mut app, "→", "It is your move. Goal 1/4");
    press(&mut app, "x [in the minority] c enter");
    for _ in 0..8 {
        assert_shows(&mut app, "→", "Goal 3/4");
    }
}

#[test]
fn hints_are_about_the_current_goal_and_then_the_page_shows_the_solution() {
    let mut app = open("mid-write", Language::En);
    assert_shows(&mut app, "H", "Hint: A leader confirms");
    assert_shows(&mut app, "k H", "Hint: The new leader must");
    assert_shows(&mut app, "H H", "Looking for a way");

    press(&mut app, "esc H enter");
    assert_eq!(app.screens.lesson().unwrap().page(), Page::Animation { beat: 0 });
}

#[test]
fn the_run_and_its_rules_cannot_be_replaced_and_searches_are_off() {
    let mut app = open("two-names", Language::En);
    let script = lab(&app).run.session().script();
    for keys in ["N", "b", "/", "`:fix own-value` enter"] {
        assert_shows(&mut app, keys, "In a mission, you cannot");
        assert_eq!(lab(&app).run.session().script(), script);
    }
}

#[test]
fn playback_pauses_at_a_goal() {
    let mut app = open("stop-writes", Language::En);
    press(&mut app, "p");
    for _ in 0..100 {
        app.tick(Duration::from_millis(500));
    }
    assert!(!lab(&app).playback.playing);
    assert_shows(&mut app, "", "Goal 1 reached");
}

#[test]
fn the_goal_is_visible_at_every_size() {
    let mut app = open("mid-write", Language::En);
    for size in [(40, 12), NORMAL, (120, 30), (120, 36), (200, 55)] {
        let seen = screen(&mut app, size);
        assert!(seen.contains("Goal 1/3: Kill n1"), "{seen}");
    }
}

#[test]
fn a_mission_from_the_home_screen_is_marked_as_solved_and_skips_nothing_of_the_course() {
    let mut app = App(home(Language::En));
    assert_shows(&mut app, "↓*5 enter enter", "Stop and restart the writes");
    assert_shows(&mut app, "enter", "Mission: Stop and restart the writes");
    press(&mut app, &format!("space {} enter space", solutions("stop-writes")[0]));

    assert!(app.is_home() && app.home.is_new_learner());
    assert_eq!(app.home.section, Some(Section::LabMissions));
    let progress = app.progress_store.as_ref().unwrap().progress();
    assert!(missions()[0].is_solved(progress) && !missions()[1].is_solved(progress));
}

#[test]
fn the_search_finds_each_mission_by_its_title() {
    for language in Language::all().thin(2) {
        let mut app = App(home(language));
        for mission in missions() {
            press(&mut app, "/");
            app.paste(mission.title(language));
            let is_wanted =
                |item: &HomeItem| matches!(item, HomeItem::Mission(found) if found.task == mission.task);
            assert!(app.home.items().iter().take(3).any(is_wanted), "{}", mission.title(language));
            press(&mut app, "esc");
        }
    }
}

#[test]
fn a_mission_is_solved_by_touch() {
    let mut app = open("two-names", Language::En);
    tap(&mut app, &["leave", "next", "hint"]);
    assert!(text(&panel(&app).notice.unwrap()).starts_with("Hint: "));

    tap(&mut app, &["phase", "rewind", "phase", "node-4", "crash", "node-5", "request", "next"]);
    tap(&mut app, &["phase"; 4]);
    assert!(is_solved(&app));
    assert!(panel(&app).items().any(|item| text(item).starts_with("Solved!")));
}

/// The caption of the lesson's page, after turning to the next animation.
fn next_caption(app: &mut App) -> String {
    for _ in 0..3 {
        if app.screens.lesson().unwrap().page() != (Page::Animation { beat: 0 }) {
            press(app, "space");
        }
    }
    plain_lines(&app.screens.lesson().unwrap().runner.caption()).join(" ")
}

#[test]
fn the_rule_stops_the_learners_own_moves() {
    for (task, endings) in [
        ("lose-a-write", ["refuses to vote for n3", "refuses to vote for n2"]),
        ("two-names", ["n5 must propose Momo", "n5 must propose Momo"]),
    ]
    .thin(2)
    {
        for (keys, ending) in solutions(task).iter().zip(endings) {
            let mut app = open(task, Language::En);
            // Going back after the win does not change which moves have won.
            press(&mut app, &format!("{keys} u*4 esc"));
            let caption = next_caption(&mut app);
            assert!(caption.contains("your own moves") && caption.contains(ending), "{caption}");

            let facts = app.screens.lesson().unwrap().runner.facts();
            assert!(facts.injected_bugs.is_empty(), "{task}");
        }
    }
}

#[test]
fn without_winning_moves_the_replay_is_the_authors() {
    let mut app = open("two-names", Language::En);
    press(&mut app, "→ H H H esc H enter space");
    let caption = next_caption(&mut app);
    assert!(caption.contains("one such attempt"), "{caption}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_mission_from_the_home_screen_has_its_own_title_resumes_and_ends_with_its_replay() {
    let mut app = App(home(Language::En));
    app.reduced_motion = true;
    let position = missions().iter().position(|mission| mission.task == "two-names").unwrap();
    press(&mut app, &format!("↓*5 enter enter ↓*{position} enter"));
    assert_eq!(screen(&mut app, NORMAL).lines().next().unwrap().trim(), "Get two values chosen");

    press(&mut app, "space → 4 k 5 c enter → →");
    let script = lab(&app).run.session().script();
    press(&mut app, "esc esc");
    assert!(app.is_home());
    assert_shows(&mut app, "enter space", "Goal 3/3");
    assert_eq!(lab(&app).run.session().script(), script);

    press(&mut app, "→ → esc");
    assert!(next_caption(&mut app).contains("your own moves"));
    press(&mut app, "space");
    assert!(app.is_home());
    assert_shows(&mut app, "enter space", "Goal 1/3");
}

#[test]
fn the_help_lists_the_keys_of_a_mission() {
    let mut app = open("duel", Language::En);
    assert_shows(&mut app, "?", "Show a hint for the goal");
    assert_shows(&mut app, "", "Rewind to the start");
    assert!(!screen(&mut app, NORMAL).contains("Break a rule"));
}

#[test]
fn requests_continue_the_story_of_the_lesson() {
    assert_eq!(lab(&open("duel", Language::En)).run.next_unused_value(), "Kiki");

    let mut app = open("both-sides", Language::En);
    assert_shows(&mut app, "c", "balance+=20");
    assert_shows(&mut app, "enter c", "balance+=50");
    assert_shows(&mut app, "enter c", "balance+=10");
}

#[test]
fn the_prompt_says_why_a_request_will_be_rejected() {
    assert_shows(&mut open("stop-writes", Language::En), "c", "because it is not the leader");
}

#[track_caller]
fn assert_selection_is_pending(app: &App) {
    let lab = lab(app);
    assert!(
        lab.selection
            .selected_or_next_event(&lab.run)
            .is_none_or(|event| lab.run.pending_events().contains(&event))
    );
}

#[test]
fn a_message_selected_in_an_exercise_is_not_selected_in_a_later_mission() {
    let exercise = synod::teaching::lesson::lesson("paxos-adopt").unwrap().task_index("ask-others").unwrap();
    let mut app = App(lesson_after("paxos-adopt", exercise, "↓ space ↑ space*2", Language::En));
    assert!(app.screens.lesson().unwrap().selected_message_id.is_some());

    for _ in 0..20 {
        if app.screens.lab().is_none() {
            let keys = if app.screens.lesson().unwrap().is_question() { "2 space" } else { "space" };
            press(&mut app, keys);
        }
    }
    assert_selection_is_pending(&app);
    assert_shows(&mut app, "space", "n2 accepts Momo");
    assert_shows(&mut app, "R space", "n2 accepts Momo");
}

#[test]
fn going_back_never_leaves_a_later_message_selected() {
    for keys in ["u", "←", "`:back 3` enter", "`:goto 0` enter", "R"].thin(3) {
        let mut free_lab = App(home(Language::En));
        synod::tui::app::lab_host::open(&mut free_lab, synod::catalog::protocol("paxos").unwrap());
        press(&mut free_lab, "c enter");

        for mut app in [free_lab, open("half-accepted", Language::En)] {
            press(&mut app, "→ ↓");
            assert!(lab(&app).selection.event.is_some());
            press(&mut app, keys);
            assert_selection_is_pending(&app);
        }
    }
}

#[test]
fn the_first_question_after_a_mission_says_that_the_run_is_not_the_learners() {
    let phrases = ["another run", "new run", "first run", "another cat", "replay the night", "another bank"];
    for mission in missions().thin(3) {
        let lesson = mission.lesson.lesson();
        let mut seen = String::new();
        for index in lesson.task_index(&mission.task).unwrap() + 1..lesson.tasks.len() {
            let task = &lesson.tasks[index];
            let mut app = App(lesson_after(&mission.lesson.id, index, "", Language::En));
            seen += &screen(&mut app, NORMAL).to_lowercase();

            if task.kind != TaskKind::Read {
                let says_so = phrases.iter().any(|phrase| seen.contains(phrase));
                assert!(says_so || lesson.is_mission(index), "after {}:\n{seen}", mission.task);
                break;
            }
        }
    }
}

#[test]
fn a_request_goes_to_the_node_that_was_just_selected() {
    let mut app = open("both-sides", Language::En);
    assert_shows(&mut app, "x [in the minority] 2 c", "n2 will reject this request");
    assert_shows(&mut app, "enter", "n2 rejects the request");
}

#[test]
fn a_goal_asks_for_a_rewind_only_while_it_needs_one() {
    for task in ["half-accepted", "mid-write"].thin(2) {
        let solution = solutions(task).remove(0);
        let (first_try, _) = solution.split_once(" R ").unwrap();
        let mut app = open(task, Language::En);
        let mut seen = String::new();
        for input in parse(first_try) {
            send(&mut app, input);
            seen += &screen(&mut app, NORMAL);
        }
        assert!(seen.contains("Goal 2 reached. Press R to rewind"), "{seen}");

        assert_shows(&mut app, "R", "Ending kept. ");
        assert_shows(&mut app, "1", "Goal 3/3: ");
        assert_shows(&mut app, "→ →", "Press u to retry goal 3/3");
    }
}

#[test]
fn the_page_of_a_mission_lists_messages_in_the_order_of_the_lab() {
    let mut app = open("duel", Language::En);
    for keys in ["", "esc"] {
        press(&mut app, keys);
        let seen = screen(&mut app, NORMAL);
        assert!(seen.rfind("▷").unwrap() < seen.rfind('↺').unwrap(), "{seen}");
    }
}

#[test]
fn most_of_a_title_finds_its_mission_first() {
    for language in Language::all().thin(2) {
        let mut app = App(home(language));
        for mission in missions() {
            let title = mission.title(language);
            let start: String = title.chars().take(title.chars().count() * 2 / 3).collect();
            press(&mut app, "/");
            app.paste(&start);

            let first = app.home.items()[0];
            assert!(matches!(first, HomeItem::Mission(found) if found.task == mission.task), "{start}");
            press(&mut app, "esc");
        }
    }
}

#[test]
fn an_old_rejection_does_not_hide_a_confirmed_write() {
    let mut app = open("stop-writes", Language::En);
    press(&mut app, "c enter →*3 c enter →*3");
    let seen = screen(&mut app, (80, 24));
    assert!(seen.contains("✓ confirmed"), "{seen}");
}

#[test]
fn a_menu_names_the_digits_that_it_takes() {
    let mut app = open("both-sides", Language::En);
    assert_shows(&mut app, "x", "1-7 choose");
    assert_shows(&mut app, "[in the minority] x", "0-7 choose");
    assert!(screen(&mut app, (120, 36)).contains("0-7 choose"));
}
