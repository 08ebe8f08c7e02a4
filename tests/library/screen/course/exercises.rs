//! The learner sees the result of each move of an exercise, can start over, and takes the exam question only by choice.

use crate::common::tier::{Thin, in_parallel, sample};
use crate::screen::app::touch::{panel, tap, text};
use crate::screen::course::lesson::{NORMAL, lesson_after, screen};
use crate::screen::course::lost_task::{after, moves, open, page};
use crate::screen::driver::press;
use synod::i18n::Language;
use synod::teaching::lesson::format::TaskKind;
use synod::teaching::lesson::library::LessonCard;
use synod::teaching::lesson::markup::plain_lines;
use synod::teaching::lesson::sheet::{Compactness, TextRole, lay_out};
use synod::teaching::lesson::{Page, library};
use synod::tui::app::State;
use synod::tui::lesson::update::refresh;

fn assert_shows(state: &mut State, texts: &[String]) {
    let letters = |text: &str| text.replace(|ch: char| !ch.is_alphanumeric(), "");
    let seen = screen(state, NORMAL).join("\n");
    for text in texts {
        assert!(letters(&seen).contains(&letters(text)), "no {text:?} in:\n{seen}");
    }
}

/// Checks that the page has gained an explanation, and that all its text is on the screen.
fn assert_explained(state: &mut State) {
    screen(state, NORMAL);
    let mut items = page(state).items_below_diagram(state.catalog());
    let own_items = page(state).runner.page_items();
    assert!(
        items.iter().any(|item| item.role == TextRole::Explanation && !own_items.contains(item)),
        "{items:?}"
    );

    items.retain(|item| item.role != TextRole::EarlierText);
    // Conditions give way to the instructions if there is no room for both.
    let area = page(state).cached_layout.as_ref().unwrap().layout.text_area;
    if lay_out(
        &page(state).items_below_diagram(state.catalog()),
        area.columns.into(),
        Compactness::NoEmptyRows,
    )
    .len()
        > area.rows.into()
    {
        items.retain(|item| !matches!(item.role, TextRole::Condition { .. }));
    }
    let texts: Vec<String> = items.iter().flat_map(|item| plain_lines(&item.blocks)).collect();
    assert_shows(state, &texts);
}

fn solve_and_rewind(state: &mut State) {
    let runner = &page(state).runner;
    let solution: Vec<String> = runner.task().commands().map(|command| command.command.to_string()).collect();
    let mut hints = runner.every_hint();
    // The later hints are for the start.
    hints.truncate(1);
    let start = page(state).diagram.clone();
    let count_and_par = Vec::from_iter(runner.event_score().map(|text| state.catalog().format(&text)));
    screen(state, NORMAL);
    while state.hit_map.text_rows_shown_and_below.1 > 0 {
        press(state, "space");
    }
    assert_shows(state, &count_and_par);

    for line in solution {
        let lesson = state.screens.lesson_mut().unwrap();
        lesson.runner.run_command(&line, &mut |_| {}).unwrap();
        refresh(lesson);
        assert_explained(state);
        if page(state).is_task_solved() {
            break;
        }

        for hint in hints.drain(..) {
            press(state, "H");
            assert_shows(state, &plain_lines(&hint));
            assert_explained(state);
        }
    }

    let solved = state.catalog().get("story.solved").to_string();
    assert_shows(state, &[solved]);
    press(state, "R");
    assert!(page(state).awaits_action() && moves(state) == 0 && page(state).diagram == start);
}

fn play_exercises(card: &LessonCard) {
    let lesson = card.lesson();
    for (index, task) in lesson.tasks.iter().enumerate() {
        if task.kind == TaskKind::Exercise && !lesson.is_mission(index) {
            for language in [Language::En, Language::Zh] {
                solve_and_rewind(&mut lesson_after(&card.id, index, "", language));
            }
        }
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn every_exercise_explains_its_moves_gives_its_hints_says_solved_and_starts_over() {
    in_parallel(sample(library(), 20), play_exercises);
}

#[test]
fn a_move_is_explained_in_the_words_of_the_lab() {
    let mut state = open("kill-a-leader", "successor");
    after(&mut state, "3 k 5 t space");
    let items = page(&state).items_below_diagram(state.catalog());
    let explanation = items.iter().rfind(|item| item.role == TextRole::Explanation).unwrap();

    press(&mut state, "tab");
    assert_shows(&mut state, &plain_lines(&explanation.blocks));
}

#[test]
fn golf_shows_par_first_and_a_tap_starts_another_attempt() {
    let mut state = open("golf-three-candidates", "goal");
    assert!(after(&mut state, "").contains("Steps: 0 (par: 3)"));

    tap(&mut state, &["node-1", "time-out", "node-2", "time-out", "node-3", "time-out"]);
    assert!(panel(&state).items().any(|item| text(item) == "Solved!"));
    tap(&mut state, &["next", "rewind"]);
    assert!(after(&mut state, "").contains("Steps: 0 (par: 3, your best: 3)"));
}

#[test]
fn a_lesson_is_finished_without_its_exam_question_which_is_one_key_away() {
    let mut state = lesson_after("one-server", usize::MAX, "", Language::En);
    while !page(&state).is_last_page() {
        assert_ne!(page(&state).page(), Page::Exam);
        press(&mut state, "pgdn");
    }
    let record = page(&state).runner.progress_record();
    let offer = after(&mut state, "");
    assert!(offer.contains("★ Replicas agree if"), "{offer}");
    assert!(record.finished && offer.contains("e exam question"), "{offer}");

    assert!(after(&mut state, "e").contains("in your own words"));
    assert_eq!(page(&state).runner.progress_record(), record);
    assert_eq!(after(&mut state, "←"), offer);

    tap(&mut state, &["exam", "next"]);
    let mut answer = after(&mut state, "");
    while state.hit_map.text_rows_shown_and_below.1 > 0 {
        answer += &after(&mut state, "space");
    }
    assert!(answer.contains("Next lesson") && !answer.contains('★'), "{answer}");
}

#[test]
fn the_longest_exercise_of_the_course_keeps_its_instructions_and_aims() {
    let text = after(&mut open("raft-figure-8", "goal"), "1 t → →");
    for part in ["Endanger your $50", "restarts a node.", "✓ Leave n2 with only", "leader of term 3"] {
        assert!(text.contains(part), "no {part} in: {text}");
    }
}

#[test]
fn an_exercise_is_not_won_by_a_state_that_only_looks_like_its_solution() {
    for (id, task, keys) in
        [("raft-election", "step-down", "→ 2 t →"), ("kill-a-leader", "riddle", "1 t → space 3 k 4 k 5 k")]
            .thin(2)
    {
        let mut state = open(id, task);
        press(&mut state, keys);
        assert!(!page(&state).is_task_solved(), "{task}");
    }
}
