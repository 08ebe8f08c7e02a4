//! The generated texts of a lesson's page use no term that the course has yet to introduce.

use crate::common::tier::Thin;
use crate::screen::course::lesson::{lesson_after, screen};
use crate::screen::driver::press;
use synod::i18n::Language;
use synod::teaching::lesson::{course, lesson};

/// All screens of an exercise on the way through these keys, and whether they have solved it.
fn play(id: &str, task: &str, keys: &str, language: Language) -> (String, bool) {
    let mut state = lesson_after(id, lesson(id).unwrap().task_index(task).unwrap(), "", language);
    let mut rows = Vec::new();
    for key in std::iter::once("").chain(keys.split(' ')) {
        press(&mut state, key);
        for size in [(120, 36), (80, 24)] {
            rows.extend(screen(&mut state, size));
        }
    }
    (rows.join("\n"), state.screens.lesson().unwrap().is_task_solved())
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn one_scheme_is_shown_and_the_learner_breaks_the_other_before_seeing_a_ballot_or_a_prepare() {
    let solutions = [("first-value", "space space"), ("every-value", "space space 5 c space space")];
    for (task, keys) in solutions {
        for language in Language::all() {
            let (seen, is_solved) = play("paxos-four-messages", task, keys, language);
            assert_eq!(is_solved, task == "every-value", "{seen}");
            assert!(seen.contains("Propose Kiki"), "{seen}");
            assert!(seen.contains("accepts Kiki") || seen.contains("接受了 Kiki"), "{seen}");
            for term in [".n4", ".n5", " ballot", "Ballot", "编号", "Prepare", "Promise", "bug", "缺陷"] {
                assert!(!seen.contains(term), "{term}\n{seen}");
            }
        }
    }
}

#[test]
fn the_first_exercise_numbers_no_command_because_its_cards_leave_one_out() {
    for language in Language::all().thin(2) {
        let (seen, _) = play("one-server", "you-decide", "space ↓ space → →", language);
        assert!(seen.contains("n1 applies ×2") || seen.contains("n1 应用 ×2"), "{seen}");
        for number in ["command 2", "command 3", "第 2 条", "第 3 条"] {
            assert!(!seen.contains(number), "{number}\n{seen}");
        }
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_vote_is_explained_without_logs_before_they_are_shown() {
    let (seen, _) = play("kill-a-leader", "successor", "3 k 5 t space space", Language::En);
    assert!(seen.contains("not yet voted") && !seen.contains("up-to-date"), "{seen}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_move_is_explained_without_a_field_or_an_option_that_no_page_has_named() {
    for (id, task, keys, term) in [
        ("kill-a-leader", "successor", "3 k r", "commitIndex"),
        ("raft-replicate", "thief", "space*8 1 k r", "commitIndex"),
        ("paxos-four-messages", "overtake", "↑ → → → → →", "refusals"),
        ("paxos-four-messages", "one-down", "space", "refusals"),
        ("raft-election-restriction", "lose-a-write", "3 k c enter →*2 3 r t →*2 c enter → →", "Monotonic"),
    ] {
        let (seen, _) = play(id, task, keys, Language::En);
        assert!(!seen.contains(term), "{term}\n{seen}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn no_picture_of_the_course_has_a_name_before_a_text_explains_it() {
    let mut unknown = vec!["Ack", "commitIndex", "refusals=", "Monotonic", "LogCabin"];
    for card in course::course_lessons() {
        let mut state = lesson_after(&card.id, 0, "", Language::En);
        while let Some(page) = state.screens.lesson().filter(|page| !page.is_last_page()) {
            let blocks = page.runner.text().into_iter().flat_map(|paragraph| paragraph.blocks);
            for span in blocks.flat_map(|block| block.spans).filter(|span| span.style.strong) {
                unknown.retain(|term| *term != span.text);
            }

            let seen = screen(&mut state, (120, 36)).join("\n");
            assert_eq!(unknown.iter().find(|term| seen.contains(**term)), None, "{seen}");
            press(&mut state, "pgdn");
        }
    }
}
