//! The placement test: what its answers let a learner skip, and where it says to start.

use crate::screen::course::lesson::{NORMAL, home, screen};
use crate::screen::driver::press;
use std::time::Duration;
use synod::i18n::Language;
use synod::teaching::lesson::library;
use synod::teaching::progress::status::LessonStatus;
use synod::tui::app::{State, update};
use synod::tui::practice::{self, Phase, Practice};

fn practice(state: &mut State) -> &mut Practice {
    state.screens.practice_mut().unwrap()
}

/// Takes the test. `is_right` gets the number of the question, from 1, and the number of its answers.
fn take_test(seed: u64, mut is_right: impl FnMut(usize, usize) -> bool) -> State {
    let mut state = State { reduced_motion: true, today: seed, ..home(Language::En) };
    practice::update::open_placement_test(&mut state);
    for number in 1.. {
        while practice(&mut state).is_finding_case() {
            update::tick(&mut state, Duration::ZERO);
        }
        if practice(&mut state).is_over() {
            break;
        }

        let question = practice(&mut state).current_question();
        let count = question.answers().count();
        let answer = (question.correct_index() + usize::from(!is_right(number, count))) % count;
        update::perform(&mut state, synod::tui::action::UiCommand::SelectIndex(answer));

        // The consequences of a wrong answer do not matter here, and finding them takes long.
        practice(&mut state).phase = Phase::Correct;
        update::perform(&mut state, synod::tui::action::UiCommand::Continue);
    }
    assert_eq!(state.notice.as_ref().filter(|notice| notice.key.starts_with("practice.")), None);
    state
}

fn skipped(state: &State) -> Vec<&'static str> {
    let statuses = state.progress_store.as_ref().unwrap().progress().statuses();
    let known = library().iter().zip(statuses).filter(|(_, status)| *status == LessonStatus::Known);
    known.map(|(card, _)| card.id.as_str()).collect()
}

fn route() -> Vec<&'static str> {
    synod::teaching::lesson::course::course_lessons().map(|card| card.id.as_str()).collect()
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_random_answers_skip_at_most_one_lesson_on_average() {
    const SEEDS: u64 = 200;
    let mut number: u64 = 1;
    let mut lessons = 0;
    for seed in 0..SEEDS {
        let state = take_test(seed, |_, answers| {
            number = number.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
            ((number >> 33) as usize).is_multiple_of(answers)
        });
        lessons += skipped(&state).len() as u64;
    }
    println!("{lessons} lessons in {SEEDS} tests");
    assert!(lessons <= SEEDS);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_right_answers_skip_the_route_and_nothing_else() {
    for seed in 0..10 {
        let mut state = take_test(seed, |_, _| true);
        assert_eq!(skipped(&state), route());
        assert!(screen(&mut state, NORMAL).join("\n").contains("You can skip the whole course."));
    }
}

#[test]
fn a_wrong_answer_ends_its_protocol_and_the_last_page_opens_the_first_lesson_to_take() {
    let mut questions = 0;
    let mut state = take_test(1, |number, _| {
        questions = number;
        number <= 4
    });
    assert_eq!(questions, 6, "four right, one wrong about Raft, and one wrong about Paxos");
    assert_eq!(skipped(&state), route()[..5]);

    let seen = screen(&mut state, NORMAL).join("\n");
    assert!(seen.contains("Start with the lesson “Replicating and committing a log entry”"), "{seen}");
    press(&mut state, "space");
    assert_eq!(state.screens.lesson().unwrap().id(), "raft-replicate");
}
