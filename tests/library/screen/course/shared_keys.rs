//! Exercises, missions and the lab have the same keys, and a habit from one does no harm in another.

use crate::common::tier::{Thin, in_parallel, sample};
use crate::screen::app::touch::{panel, tap, text};
use crate::screen::course::lesson::{NORMAL, lesson_after, screen};
use crate::screen::course::lost_task::{after, goal_allowing, moves, open, page};
use crate::screen::course::missions::solutions;
use crate::screen::driver::{Input, press, send};
use crate::screen::harness::{render, rows};
use crossterm::event::KeyCode;
use std::collections::BTreeSet;
use synod::i18n::Language;
use synod::teaching::lesson::format::TaskKind;
use synod::teaching::lesson::library::LessonCard;
use synod::teaching::lesson::markup::PlaceholderContent;
use synod::teaching::lesson::{Page, course, library};
use synod::tui::app::{LoopRequest, State};
use synod::tui::home::missions;
use synod::tui::lab::keys::{self, DIGITS_LABEL};

/// An exercise in which n3 leads, and n5 is to succeed it.
fn election(keys: &str) -> State {
    let mut state = State { size: NORMAL, ..open("kill-a-leader", "successor") };
    press(&mut state, keys);
    state
}

const CAMPAIGN: &str = "3 k 5 t";
const SOLUTION: &str = "3 k 5 t → →";

/// The indexes of a lesson's exercises.
pub fn exercises(card: &LessonCard) -> Vec<usize> {
    let lesson = card.lesson();
    let is_exercise =
        |index: &usize| lesson.tasks[*index].kind == TaskKind::Exercise && !lesson.is_mission(*index);
    (0..lesson.tasks.len()).filter(is_exercise).collect()
}

/// Presses each key of the lab's table in a fresh state. It must change the screen, if only with a refusal.
fn assert_no_key_is_ignored(fresh: impl Fn() -> State) {
    let mut ignored = Vec::new();
    for (key, label) in keys::all() {
        let mut state = State { size: NORMAL, ..fresh() };
        let before = render(&mut state);
        let selected = state.screens.lab().map_or(page(&state).selected_node, |lab| lab.selection.node);
        let key =
            if label == DIGITS_LABEL && selected.number() == 1 { KeyCode::Char('2').into() } else { key };

        send(&mut state, Input::Key(key));
        let is_unknown = state.notice.as_ref().is_some_and(|notice| notice.key == "notice.unknown-key");
        if is_unknown || (render(&mut state) == before && !matches!(state.loop_request, LoopRequest::Quit)) {
            ignored.push(label);
        }
    }
    assert!(ignored.is_empty(), "{ignored:?} in:\n{}", screen(&mut fresh(), NORMAL).join("\n"));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn no_key_of_the_lab_is_ignored_at_the_start_of_an_exercise() {
    in_parallel(sample(course::course_lessons(), 14), |card| {
        for index in exercises(card) {
            assert_no_key_is_ignored(|| lesson_after(&card.id, index, "", Language::En));
        }
    });
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn no_key_of_the_lab_is_ignored_later_in_an_exercise() {
    for keys in sample([CAMPAIGN, SOLUTION, "3 k 3", "3 k 5 t i", "3 k 5 t w", "tab", "3 k 5 t tab"], 7) {
        assert_no_key_is_ignored(|| election(keys));
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn no_key_of_the_lab_is_ignored_in_a_mission_or_on_its_page() {
    in_parallel(sample(missions(), 8), |mission| {
        let index = mission.lesson.lesson().task_index(&mission.task).unwrap();
        for keys in ["", "space"] {
            assert_no_key_is_ignored(|| lesson_after(&mission.lesson.id, index, keys, Language::Zh));
        }
    });
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_phase_is_the_same_as_its_deliveries_one_by_one() {
    let script = |keys: &str| {
        let state = election(&format!("{CAMPAIGN} {keys}"));
        page(&state).runner.learner_run().unwrap().run.script()
    };
    assert_eq!(script("→"), script("space*3"));
    // Two of the three votes solve the exercise.
    assert_eq!(script("→ →"), script("space*5"));
    assert_eq!(moves(&election("3 k 5 t tab → → esc")), moves(&election(SOLUTION)));
}

#[test]
fn a_phase_is_that_of_the_selected_message() {
    let state = election("3 k 5 t space ↓ ↓ →");
    assert_eq!(moves(&state), 4);
    assert!(page(&state).deliverable().all(|message| message.from.number() == 5));
}

#[test]
fn a_phase_fires_no_timer_and_makes_no_forbidden_move() {
    let mut state = election("3 k");
    assert!(after(&mut state, "→").contains("a timer fires only if you fire it"));
    assert_eq!(moves(&state), 1);

    let mut state = goal_allowing(r#""fire", "settle""#);
    press(&mut state, "2 t →");
    assert!(screen(&mut state, NORMAL).concat().contains("`deliver` is not allowed"));
    assert_eq!(moves(&state), 1);
}

#[test]
fn undo_takes_back_a_key_and_the_left_arrow_a_move() {
    for (keys, left) in
        [("u", 1), ("→ u", 2), ("→ ←", 4), ("→ ← u", 2), ("→ u space*3 u", 4), ("→ → u", 5), ("u*3", 0)]
            .thin(3)
    {
        let state = election(&format!("{CAMPAIGN} {keys}"));
        assert!(page(&state).awaits_action(), "{keys}");
        assert_eq!(moves(&state), left, "{keys}");
    }
}

#[test]
fn hint_and_rewind_lead_from_the_lab_back_to_the_exercise() {
    for key in ["H", "R"].thin(2) {
        let shown = |keys: &str| screen(&mut election(&format!("{CAMPAIGN} {keys}")), NORMAL);
        assert_eq!(shown(&format!("tab {key}")), shown(key));
    }
}

#[test]
fn the_inspector_follows_the_selection_until_the_next_move() {
    let mut state = election(CAMPAIGN);
    assert!(after(&mut state, "i").contains("If it arrives now: n1 votes for n5."));
    assert!(after(&mut state, "↓").contains("If it arrives now: n2 votes for n5."));
    assert!(after(&mut state, "4").contains("votedFor: n3"));
    assert!(after(&mut state, "space").contains("○ Get n5 elected."));
    assert!(after(&mut state, "i w").contains("n2 votes for n5"));
    assert!(after(&mut state, "u").contains("○ Get n5 elected."));
}

#[test]
fn the_enter_that_the_lab_needs_after_a_key_delivers_nothing() {
    for keys in ["3 c", "5 t 1 x"].thin(2) {
        let mut state = election(keys);
        let before = moves(&state);
        press(&mut state, "enter");
        assert_eq!(moves(&state), before, "{keys}");
        press(&mut state, "enter");
        assert_eq!(moves(&state), before + 1, "{keys}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn space_continues_after_solved_everywhere() {
    let mission = &missions()[0];
    let solved_mission = |keys: &str| {
        let mut state = State { size: NORMAL, ..open(&mission.lesson.id, &mission.task) };
        press(&mut state, &format!("space {} {keys}", solutions(&mission.task)[0]));
        state
    };

    for mut state in
        [election(SOLUTION), election("3 k 5 t tab → →"), solved_mission(""), solved_mission("i")]
    {
        let seen = rows(&render(&mut state)).join("\n");
        assert!(seen.contains("Solved!") && seen.contains("space continue"), "{seen}");
        press(&mut state, "space");
        assert!(state.screens.lab().is_none() && page(&state).page() == Page::Answer, "{seen}");
    }

    let mut state = solved_mission("");
    assert!(panel(&state).items().any(|item| text(item).contains("Press Continue")));
    assert_eq!(text(panel(&state).button("next").unwrap()), "Continue");
    tap(&mut state, &["next"]);
    assert_eq!(page(&state).page(), Page::Answer);
}

#[test]
fn no_exercise_explains_a_key_that_the_first_part_has_introduced() {
    let first_part = course::course_lessons().next().unwrap().chapter;
    let mut known = BTreeSet::new();
    for card in library() {
        let lesson = card.lesson();
        for task in exercises(card).into_iter().map(|index| &lesson.tasks[index]) {
            let gaps = task.text.all().flat_map(|(_, prose)| &prose.text.placeholders);
            let named: BTreeSet<String> = gaps
                .filter_map(|gap| {
                    if let PlaceholderContent::ActionKey(name) = &gap.content {
                        Some(name.clone())
                    } else {
                        None
                    }
                })
                .collect();

            // The new key of this exercise loses at once, so its text also names the one to press before it.
            // The other has so many kinds of move that the footer has no room for the digits.
            let place = (card.id.as_str(), task.id.get_ref().as_str());
            let is_exception = [("raft-figure-8", "goal"), ("mystery-a", "again")].contains(&place);
            assert!(
                is_exception || named.is_disjoint(&known),
                "{}/{}: {named:?}",
                card.id,
                task.id.get_ref()
            );
            if card.chapter == first_part {
                known.extend(named);
            }
        }
    }
    assert!(
        ["step", "down", "undo", "node", "crash", "time-out", "phase"].iter().all(|key| known.contains(*key))
    );
}

#[test]
fn the_chinese_footer_of_an_exercise_names_actions() {
    let mut state = lesson_after("kill-a-leader", 5, "3 k 2 t", Language::Zh);
    for (size, offer) in [((80, 24), "→ 阶段"), ((160, 45), "→ 阶段"), ((160, 45), "space 投递")] {
        let footer = screen(&mut state, size).pop().unwrap();
        assert!(footer.contains(offer), "{footer}");
    }
}
