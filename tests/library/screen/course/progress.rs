//! The course on the screen: the position, the scores, the choice between its parts, the closing page and the optional
//! chapters.

use crate::screen::app::touch;
use crate::screen::course::lesson::{NORMAL, home, screen};
use crate::screen::driver::press;
use synod::i18n::Language;
use synod::teaching::lesson::format::TaskKind;
use synod::teaching::lesson::{course, library};
use synod::teaching::progress::record::Progress;
use synod::tui::app::{State, address};
use synod::tui::home::{Home, Section, navigation};
use synod::tui::lesson;

const SEQUEL: &str = "paxos-stable-leader";

/// The home screen of a learner who has finished these lessons.
pub fn after(finished: &[&str], language: Language) -> State {
    let mut state = State { reduced_motion: true, size: NORMAL, ..home(language) };
    for id in finished {
        state.progress_store.as_mut().unwrap().update_lesson(id, |record| record.finished = true);
    }
    navigation::show_home(&mut state);
    state.notice = None;
    state
}

pub fn ids(parts: &[&str]) -> Vec<&'static str> {
    course::course_lessons()
        .filter(|card| parts.contains(&card.chapter))
        .map(|card| card.id.as_str())
        .collect()
}

fn course_and_sequel() -> Vec<&'static str> {
    [ids(&["agree", "raft", "paxos"]), vec![SEQUEL]].concat()
}

fn text(state: &mut State) -> String {
    screen(state, NORMAL).join("\n")
}

fn open_lesson(state: &State) -> Option<String> {
    state.screens.lesson().map(|lesson| lesson.id().into())
}

pub fn skip_to_end(state: &mut State) {
    let lesson = state.screens.lesson_mut().unwrap();
    lesson.runner.go_to(usize::MAX);
    while !lesson.is_last_page() {
        lesson.runner.show_solution();
        lesson.runner.advance_without_answer().unwrap();
    }
    lesson::update::enter_page(lesson, true);
    lesson::update::save_progress(state);
}

/// Skips through the open lesson, and continues to what follows it.
fn finish(state: &mut State) {
    skip_to_end(state);
    press(state, if course::cases_after(&open_lesson(state).unwrap()).is_some() { "pgdn" } else { "space" });
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_course_leads_through_both_parts_in_either_order_and_ends() {
    for (keys, first, second) in [("enter", "raft", "paxos"), ("↓ enter", "paxos", "raft")] {
        let (mut state, mut taken) = (after(&[], Language::En), Vec::new());
        for keys in ["enter", keys, ""] {
            press(&mut state, keys);
            while let Some(id) = open_lesson(&state) {
                taken.push(id);
                finish(&mut state);
            }
            assert!(text(&mut state).contains("Your score: "));
            press(&mut state, "enter");
        }
        assert_eq!(taken, [ids(&["agree"]), ids(&[first]), ids(&[second])].concat());
        assert!(text(&mut state).contains("The course is complete: "));
        press(&mut state, "enter");
        assert_eq!(open_lesson(&state).as_deref(), Some(SEQUEL));
    }
}

#[test]
fn the_home_screen_shows_the_position_and_offers_the_choice() {
    let mut state = after(&ids(&["agree"]), Language::En);
    let left = course::minutes(course::course_lessons().skip(4));
    let seen = text(&mut state);
    assert!(seen.contains(&format!("lesson 5 of 14, {left} minutes left")), "{seen}");
    press(&mut state, "enter");
    let seen = text(&mut state);
    assert!(seen.contains("Raft first") && seen.contains("Paxos first"), "{seen}");
    press(&mut state, "↓ enter");
    assert_eq!(open_lesson(&state).as_deref(), Some("paxos-four-messages"));
}

#[test]
fn a_part_that_was_begun_is_continued() {
    let mut state = after(&[ids(&["agree"]), vec!["paxos-four-messages"]].concat(), Language::En);
    assert!(text(&mut state).contains("Continue: Which value must a proposer use?"));
}

#[test]
fn the_finished_course_leads_to_its_sequel_and_is_complete_without_it() {
    for page in [None, Some(Section::Closing)] {
        let mut state = after(&ids(&["agree", "raft", "paxos"]), Language::En);
        assert_eq!(state.progress_store.as_ref().unwrap().progress().next_lesson().unwrap().id, SEQUEL);

        state.home.section = page;
        assert!(text(&mut state).contains("The course is complete: "));
        press(&mut state, "enter");
        assert_eq!(open_lesson(&state).as_deref(), Some(SEQUEL));
    }
}

#[test]
fn the_closing_page_fits_and_leads_to_the_optional_chapters() {
    for language in [Language::Zh, Language::En] {
        let mut state = after(&course_and_sequel(), language);
        press(&mut state, "enter");
        let seen = text(&mut state);
        let heading = |line: &str| line.split_whitespace().eq(["Raft", "Paxos"]);
        assert!(seen.lines().any(heading) && state.hit_map.text_rows_shown_and_below.1 == 0, "{seen}");
        press(&mut state, "↓*3 enter");
        let seen = text(&mut state);
        let optional = if language == Language::En { "Optional: " } else { "选学：" };
        assert_eq!(seen.matches(optional).count(), 7, "{seen}");
    }
}

#[test]
fn the_practice_menu_and_the_rules_of_a_protocol_fit() {
    for language in Language::all() {
        let mut state = after(&[], language);
        let more = format!("↓ {}", language.catalog().get("home.more"));
        for (keys, last) in [
            ("↓*6 enter", "saboteur.title"),
            ("↓*6 enter", "practice.rule.histories"),
            ("esc", "saboteur.title"),
        ] {
            press(&mut state, keys);
            let seen = text(&mut state);
            assert!(seen.contains(language.catalog().get(last)) && !seen.contains(&more), "{seen}");
        }
    }
}

#[test]
fn the_outages_begin_in_production_and_each_says_what_it_needs() {
    let mut state = after(&[], Language::En);
    crate::screen::app::home::open(&mut state, &["more", "incidents"]);
    let listed = state.home.items().iter().filter(|item| item.kind() == "lesson").count();
    assert_eq!(listed, synod::session::incidents::incidents().count());
    press(&mut state, "enter");
    let seen = text(&mut state);
    assert!(seen.contains("GitHub") && seen.contains("This happened in production. It builds on"), "{seen}");
    for name in synod::session::incidents::incidents() {
        let script = synod::session::incidents::script(name).unwrap();
        let lesson = synod::teaching::lesson::from_script::lesson_toml(name, script);
        assert!(lesson.contains("It builds on the lesson “") && !lesson.contains("“”"), "{name}");
    }
}

#[test]
fn an_outage_ends_with_its_own_rule() {
    let mut state = touch::open("tikv-8381", Language::En);
    skip_to_end(&mut state);
    let seen = text(&mut state);
    assert!(seen.contains("A node must persist its vote before it replies."), "{seen}");
}

#[test]
fn a_card_with_only_a_balance_names_it() {
    let source = synod::teaching::lesson::lesson("one-server").unwrap().file.text().to_string();
    let story = source.find("[story]").unwrap()..source.find("[[task]]").unwrap();
    let mut state = crate::screen::course::lesson_pages::open_source(&source.replace(&source[story], ""));
    let rows = screen(&mut state, NORMAL);
    assert!(rows.iter().any(|row| row.contains("│ balance 100")), "{rows:#?}");
}

/// The page after the part on Paxos, with a wrong answer to each of its questions and guesses.
fn score_page(language: Language) -> State {
    let mut state = after(&ids(&["paxos"]), language);
    let store = state.progress_store.as_mut().unwrap();
    for card in course::course_lessons().filter(|card| card.chapter == "paxos") {
        for task in card.lesson().tasks.iter().filter(|task| task.kind == TaskKind::Predict) {
            store.update_lesson(&card.id, |record| record.set_answer(task.id.get_ref(), "wrong", false));
        }
    }

    address::open(&mut state, "paxos-multi");
    finish(&mut state);
    state
}

/// Answers the open question, and turns its pages.
fn answer(state: &mut State, is_right: bool) {
    let runner = &state.screens.lesson().unwrap().runner;
    let right =
        runner.playthrough().played_tasks[runner.position().task].correct_option(runner.task()).unwrap();
    let option = (right + usize::from(!is_right)) % runner.task().options.len();
    press(state, &format!("{} space", option + 1));
    while state.screens.lesson().is_some_and(|lesson| !lesson.is_question()) {
        press(state, "space");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn missed_questions_are_asked_again_until_they_are_corrected() {
    let mut state = score_page(Language::En);
    let (questions, guesses) = (5, 5);
    let seen = text(&mut state);
    assert!(seen.contains("0 of 5 answers correct") && seen.contains("Retry 5 missed questions"), "{seen}");

    press(&mut state, "↓ enter");
    assert!(text(&mut state).contains("Retrying a question from “The two phases"));
    (0..questions).for_each(|number| answer(&mut state, number > 0));
    let seen = text(&mut state);
    assert!(seen.contains("Retry 1 missed question"), "{seen}");

    press(&mut state, "↓ enter");
    answer(&mut state, true);
    let seen = text(&mut state);
    assert!(seen.contains("correct, 5 corrected") && !seen.contains("Retry"), "{seen}");
    let progress = state.progress_store.as_ref().unwrap().progress();
    assert_eq!(super::wrong_answer_count(progress), questions + guesses, "first answers stay");
    assert_eq!(progress.latest, None, "the place in the course stays");
}

#[test]
fn a_score_page_preselects_continuing() {
    let mut state = score_page(Language::En);
    press(&mut state, "space");
    assert_eq!(open_lesson(&state).as_deref(), Some("one-server"));
}

#[test]
fn a_score_locks_nothing_and_works_by_touch() {
    let mut state = score_page(Language::Zh);
    touch::tap(&mut state, &["retry-1"]);
    assert!(state.screens.lesson().unwrap().is_question());
    touch::tap(&mut state, &["leave", "continue-0"]);
    assert_eq!(open_lesson(&state).as_deref(), Some("one-server"));
}

#[test]
fn the_course_is_called_complete_with_its_score_in_which_removed_questions_count() {
    let mut state = after(&course_and_sequel(), Language::En);
    state.progress_store.as_mut().unwrap().update_lesson("quorum", |record| {
        record.set_answer("last-three", "a", true);
        record.set_answer("rooms", "a", false);
    });
    navigation::show_home(&mut state);

    for keys in ["", "enter"] {
        press(&mut state, keys);
        let seen = text(&mut state).split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(seen.contains("The course is complete: 1 of 1 answer correct, "), "{seen}");
        assert!(
            seen.contains("questions not answered, 8 missions not solved, 1 guess not scored."),
            "{seen}"
        );
        assert_eq!(state.hit_map.text_rows_shown_and_below.1, 0, "more than fits: {seen}");
    }
}

#[test]
fn a_card_knows_the_tasks_of_its_lesson() {
    for card in library() {
        let tasks = &card.lesson().tasks;
        let mut progress = Progress::default();
        progress.lessons.entry(card.id.clone()).or_default().task =
            tasks.last().map(|task| task.id.get_ref().clone());

        let (_, index, count) = Home::of(&progress, 0).next_lesson_and_task.unwrap();
        assert_eq!((index + 1, count), (tasks.len(), tasks.len()), "{}", card.id);
    }
}
