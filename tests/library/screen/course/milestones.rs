//! The last page of a lesson of the course: the progress, the rules so far, and the story of a broken rule.

use crate::common::tier::{Thin, sample};
use crate::screen::app::touch::{panel, tap, text};
use crate::screen::course::progress::{after, ids, skip_to_end};
use crate::screen::driver::press;
use crate::screen::harness::{App, NARROW, assert_shows, assert_text_snapshot, lab, pass_quarters, screen};
use crate::teaching::course::rule;
use synod::i18n::Language;
use synod::teaching::lesson::course;
use synod::tui::app::address;

/// The last page of a lesson, for a learner who has finished these others.
fn ending(id: &str, finished: &[&str], language: Language) -> App {
    let mut app = App(after(finished, language));
    address::open(&mut app, id);
    skip_to_end(&mut app);
    app.notice = None;
    app
}

#[test]
fn a_lesson_ends_with_the_progress_and_the_rules_so_far() {
    for language in Language::all() {
        let mut app = ending("raft-commit", &ids(&["agree", "raft"])[..6], language);
        assert_text_snapshot(&format!("milestone-80x24-{}", language.code()), &screen(&mut app, NARROW));
    }
}

#[test]
fn all_rules_of_a_part_fit_on_one_screen() {
    let letters = |text: &str| text.replace(|ch: char| !ch.is_alphanumeric(), "");
    for language in Language::all().thin(2) {
        for lesson in sample(course::course_lessons(), 5) {
            let mut app = ending(&lesson.id, &ids(&[lesson.chapter]), language);
            let seen = screen(&mut app, NARROW);
            assert_eq!(app.hit_map.text_rows_shown_and_below.1, 0, "{seen}");
            for card in course::course_lessons().filter(|card| card.chapter == lesson.chapter) {
                assert!(
                    letters(&seen).contains(&letters(&rule(card, language.code()))),
                    "{}\n{seen}",
                    card.id
                );
            }
        }
    }
}

#[test]
fn a_lesson_that_was_left_out_gets_neither_a_dot_nor_a_rule() {
    let mut app = ending("one-decides", &[], Language::En);
    assert_shows(&mut app, "Basics ○●○○ Raft ○○○○○○ Paxos ○○○○ 1 of 14 lessons done Your rules so far ★");
}

#[test]
fn only_the_learners_own_solutions_count_and_they_outlast_the_visit() {
    let mut app = App(after(&[], Language::En));
    address::open(&mut app, "kill-a-leader/successor");
    press(&mut app, "3 k 5 t → →");
    assert_shows(&mut app, "✓ Solved!");

    press(&mut app, "esc");
    address::open(&mut app, "kill-a-leader/riddle");
    while !app.screens.lesson().unwrap().is_last_page() {
        press(&mut app, "pgdn");
    }
    assert_shows(&mut app, "1 puzzle solved");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn each_broken_rule_plays_its_story_and_returns() {
    let file: toml::Table = include_str!("../../../../assets/curriculum/course.toml").parse().unwrap();
    for (id, bug) in file["bug"].as_table().unwrap() {
        let mut app = ending(id, &[], Language::En);
        let page = screen(&mut app, NARROW);
        assert!(page.contains("b break this rule"), "{page}");

        press(&mut app, "b");
        assert_eq!(Some(lab(&app).run.bug_demo().unwrap().subject.bugs[0].name), bug.as_str());
        pass_quarters(&mut app, 100);
        assert!(lab(&app).run.facts().step > 0, "{id}");
        assert_shows(&mut app, "esc ");
        press(&mut app, "esc");
        assert_eq!(screen(&mut app, NARROW), page);
    }
}

#[test]
fn a_rule_is_broken_by_touch() {
    let mut app = ending("quorum", &[], Language::Zh);
    tap(&mut app, &["break"]);
    assert!(lab(&app).run.bug_demo().is_some());
    pass_quarters(&mut app, 100);
    tap(&mut app, &["leave"]);
    assert!(panel(&app).items().any(|item| text(item).contains("基础 ○○○●")));
    assert!(panel(&ending("one-server", &[], Language::Zh)).button("break").is_none());
}

#[test]
fn the_lesson_on_a_stable_leader_leads_to_both_protocols_and_back() {
    let mut app = ending("paxos-stable-leader", &[], Language::En);
    let page = screen(&mut app, NARROW);
    assert!(page.contains("v Raft beside Multi-Paxos"), "{page}");

    press(&mut app, "v <elect-leader> <commit-write> →");
    assert_shows(&mut app, "Multi-Paxos leader n1");
    press(&mut app, "esc");
    assert_eq!(screen(&mut app, NARROW), page);
    tap(&mut app, &["compare"]);
    assert!(lab(&app).run.session().twin().is_some());
}
