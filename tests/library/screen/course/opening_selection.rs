//! An exercise opens with the same selection, whatever came before.

use crate::common::tier::{in_parallel, sample};
use crate::screen::course::lesson::lesson_after;
use crate::screen::course::lost_task::{open, page};
use crate::screen::course::shared_keys::exercises;
use crate::screen::driver::press;
use synod::i18n::Language;
use synod::model::NodeId;
use synod::teaching::lesson::library;
use synod::tui::action::UiCommand;
use synod::tui::app::{State, update};

fn selection(state: &State) -> (NodeId, Option<u64>) {
    (page(state).selected_node, page(state).selected_message().map(|message| message.id))
}

/// Turns pages until this exercise opens. On each, the learner clicks the last node.
fn turn_to(state: &mut State, exercise: usize) {
    while !(page(state).awaits_action() && page(state).runner.position().task == exercise) {
        assert!(!page(state).is_last_page(), "{} has passed task {exercise}", page(state).id());
        let last = page(state).visibility.nodes.iter().last().unwrap();
        update::perform(state, UiCommand::SelectNode(last));
        press(state, "pgdn");
    }
}

#[test]
fn the_mission_before_an_exercise_leaves_no_crashed_node_selected() {
    let fresh = open("raft-figure-8", "goal");
    let mut state = open("raft-figure-8", "mid-write");
    turn_to(&mut state, page(&fresh).runner.position().task);
    assert_eq!(selection(&state), selection(&fresh));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn every_exercise_opens_in_its_lesson_as_it_does_alone() {
    in_parallel(sample(library(), 8), |card| {
        let mut state = lesson_after(&card.id, 0, "", Language::En);
        for exercise in exercises(card) {
            turn_to(&mut state, exercise);
            let alone = lesson_after(&card.id, exercise, "", Language::En);
            assert_eq!(selection(&state), selection(&alone), "{}, task {exercise}", card.id);
        }
    });
}
