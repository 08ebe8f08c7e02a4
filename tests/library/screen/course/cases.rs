//! After eight lessons of the course, the learner plays a node in three cases of practice.

use crate::common::tier::{Thin, in_parallel};
use crate::screen::app::touch::{panel, tap};
use crate::screen::course::progress::{after, skip_to_end};
use crate::screen::course::results::{Profile, reload};
use crate::screen::driver::press;
use crate::screen::harness::{App, NARROW, WIDE, assert_shows, screen, screen_prose, until_quiet};
use crate::teaching::glossary::untaught_after;
use std::collections::BTreeSet;
use std::time::Duration;
use synod::i18n::Language;
use synod::teaching::lesson::markup::plain_lines;
use synod::teaching::lesson::{Lesson, course, lesson};
use synod::teaching::practice::Question;
use synod::tui::app::address;
use synod::tui::lesson::update;
use synod::tui::practice::{Phase, Practice};

/// Each lesson that has cases, their rule, and the lesson that follows. A part's score follows `raft-figure-8`.
const SETS: [(&str, &str, Option<&str>); 8] = [
    ("raft-replicate", "terms", Some("raft-commit")),
    ("raft-commit", "votes", Some("raft-log-repair")),
    ("raft-log-repair", "entries", Some("raft-election-restriction")),
    ("raft-election-restriction", "up-to-date", Some("raft-figure-8")),
    ("raft-figure-8", "commit", None),
    ("paxos-four-messages", "promises", Some("paxos-adopt")),
    ("paxos-adopt", "adopts", Some("paxos-duel")),
    ("paxos-duel", "accepts", Some("paxos-multi")),
];

fn last_page(mut app: App, id: &str) -> App {
    address::open(&mut app, id);
    skip_to_end(&mut app);
    app.notice = None;
    app
}

/// The first case after a lesson that was opened by a link.
fn first_case(id: &str, language: Language) -> App {
    let mut app = last_page(App(after(&[], language)), id);
    go_on(&mut app);
    app
}

fn practice(app: &App) -> &Practice {
    app.screens.practice().unwrap()
}

fn question(app: &App) -> Question {
    practice(app).current_question()
}

fn open_lesson(app: &App) -> Option<&str> {
    app.screens.lesson().map(|screen| screen.id())
}

/// Presses `space` after the time that it takes to read.
fn go_on(app: &mut App) {
    app.tick(Duration::from_secs(2));
    press(app, "space");
    until_quiet(app);
}

fn answer(app: &mut App, index: usize) {
    press(app, &(index + 1).to_string());
    while matches!(practice(app).phase, Phase::FindingConsequence(_)) {
        app.tick(Duration::ZERO);
    }
}

fn answer_correctly(app: &mut App) {
    answer(app, question(app).correct_index());
}

fn answer_count(app: &App, rule: &str) -> u32 {
    let mastery = app.progress_store.as_ref().unwrap().progress().practice_mastery();
    mastery.rules.get(rule).map_or(0, |mastery| mastery.asked)
}

#[track_caller]
fn assert_only_taught_terms(app: &mut App, id: &str) {
    let seen = screen_prose(app, WIDE);
    let untaught =
        untaught_after(id).into_iter().filter(|term| term.occurs_in(&seen) || seen.contains(&term.zh));
    assert_eq!(Vec::from_iter(untaught.map(|term| term.en)), [""; 0], "{id}\n{}", screen(app, WIDE));
}

#[test]
fn space_leads_through_three_cases_of_a_rule_and_then_on_in_the_course() {
    for (id, rule, next) in SETS.thin(4) {
        let mut app = last_page(App(after(&[], Language::En)), id);
        assert_shows(&mut app, "play a node in 3 practice cases");
        assert!(app.progress_store.as_ref().unwrap().lesson(id).unwrap().finished);

        let mut right_answers = BTreeSet::new();
        for number in 1..=3 {
            go_on(&mut app);
            assert_shows(&mut app, &format!("{number} of 3"));
            assert_eq!(question(&app).rule().name, rule);
            right_answers.insert(question(&app).answers().nth(question(&app).correct_index()).unwrap().key);
            answer_correctly(&mut app);
        }
        assert!(right_answers.len() > 1, "{id}");
        assert_eq!(answer_count(&app, rule), 3);

        go_on(&mut app);
        assert_eq!(open_lesson(&app), next);
        assert_eq!(screen(&mut app, NARROW).contains("Your score: "), next.is_none());

        let mut app = last_page(app, id);
        go_on(&mut app);
        assert_eq!((open_lesson(&app), app.screens.practice().is_some()), (next, false));
    }
}

#[test]
fn a_key_that_the_footer_names_skips_the_cases_for_good() {
    for (index, (id, rule, next)) in SETS.into_iter().enumerate().thin(4) {
        let language = Language::all().nth(index % 2).unwrap();
        let mut app = last_page(App(after(&[], language)), id);
        let skip = format!("pgdn {}", language.catalog().get("keys.skip"));
        assert!(screen(&mut app, NARROW).lines().last().unwrap().contains(&skip), "{id}");

        press(&mut app, "pgdn");
        assert_eq!((open_lesson(&app), answer_count(&app, rule)), (next, 0));
        let mut app = last_page(app, id);
        assert!(!screen(&mut app, NARROW).contains("pgdn"));
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_cases_and_their_explanations_use_only_terms_that_the_course_has_taught() {
    in_parallel(SETS, |(id, ..)| {
        for language in Language::all() {
            let mut app = first_case(id, language);
            for _ in 0..3 {
                answer_correctly(&mut app);
                assert_only_taught_terms(&mut app, id);
                assert!(screen(&mut app, NARROW).contains('['), "{id} explains nothing");
                go_on(&mut app);
            }
        }
    });
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_each_set_has_a_mistake_to_watch_and_no_mistake_leads_to_a_term_that_was_not_taught() {
    in_parallel(SETS, |(id, ..)| {
        let mut has_harm = false;
        for (case, wrong) in (0..3).flat_map(|case| (0..6).map(move |wrong| (case, wrong))) {
            let mut app = first_case(id, Language::En);
            for _ in 0..case {
                answer_correctly(&mut app);
                go_on(&mut app);
            }
            if wrong >= question(&app).answers().count() {
                continue;
            }

            answer(&mut app, wrong);
            assert_only_taught_terms(&mut app, id);
            if matches!(&practice(&app).phase, Phase::HarmlessMistake(it) if it.in_other_case.is_some()) {
                go_on(&mut app);
            }
            has_harm |= practice(&app).mistake().is_some_and(|mistake| mistake.is_harmful());
            for _ in Language::all() {
                assert_only_taught_terms(&mut app, id);
                press(&mut app, "L");
            }
        }
        assert!(has_harm, "{id}");
    });
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_wrong_answer_links_to_a_lesson_that_was_taken_and_that_returns_to_the_case() {
    for (taken, linked) in [(&[][..], "raft-replicate"), (&["raft-election"], "raft-election")] {
        let mut app = last_page(App(after(taken, Language::En)), "raft-replicate");
        go_on(&mut app);
        let wrong = 1 + question(&app).correct_index();
        answer(&mut app, wrong);

        press(&mut app, "l");
        assert_eq!(open_lesson(&app), Some(linked));
        skip_to_end(&mut app);
        go_on(&mut app);
        assert_shows(&mut app, "1 of 3");
    }
}

#[test]
fn a_reload_continues_with_the_next_case_and_a_restart_with_the_course() {
    let profile = Profile::new();
    let mut app = last_page(profile.window(""), "raft-replicate");
    go_on(&mut app);
    answer_correctly(&mut app);

    let mut app = reload(&app, &profile, true);
    until_quiet(&mut app);
    assert_shows(&mut app, "2 of 3");
    assert_eq!((answer_count(&app, "terms"), &*address::current_address(&app)), (1, "raft-replicate"));

    press(&mut app, "esc");
    go_on(&mut app);
    assert_shows(&mut app, "2 of 3");

    let mut restarted = profile.window("");
    press(&mut restarted, "enter");
    assert_eq!((open_lesson(&restarted), answer_count(&restarted, "terms")), (Some("one-server"), 1));
}

#[test]
fn the_cases_change_no_score() {
    let profile = Profile::new();
    let mut app = last_page(profile.window(""), "paxos-duel");
    let mut record = profile.records()["paxos-duel"].clone();
    for _ in 0..3 {
        go_on(&mut app);
        answer_correctly(&mut app);
    }
    record["cases_passed"] = true.into();
    assert_eq!(profile.records()["paxos-duel"], record);
}

#[test]
fn the_cases_are_answered_and_skipped_by_touch() {
    let mut app = last_page(App(after(&[], Language::Zh)), "paxos-adopt");
    tap(&mut app, &["next"]);
    until_quiet(&mut app);
    let right = format!("option-{}", question(&app).correct_index());
    tap(&mut app, &[&right, "leave", "skip"]);
    assert_eq!((open_lesson(&app), answer_count(&app, "adopts")), (Some("paxos-duel"), 1));
    assert!(panel(&last_page(app, "paxos-adopt")).button("skip").is_none());
}

#[test]
fn a_teachers_copy_of_a_lesson_has_no_cases() {
    let source = format!("{}# A copy.\n", lesson("paxos-duel").unwrap().file.text());
    let mut app = App(after(&[], Language::En));
    update::open(&mut app, Lesson::parse(source.as_bytes()).unwrap().into(), None).unwrap();
    skip_to_end(&mut app);
    assert!(!screen(&mut app, NARROW).contains("cases"));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_minutes_of_the_course_include_the_time_to_read_the_cases() {
    // As for a lesson: the text without the picture at 150 words a minute, and three seconds for a key.
    let seconds = in_parallel(SETS, |(id, ..)| {
        let mut app = first_case(id, Language::En);
        let mut words = 0;
        for _ in 0..3 {
            answer_correctly(&mut app);
            let (case, catalog) = (question(&app).case().unwrap().clone(), app.catalog());
            let blocks = practice(&app).items(catalog).into_iter().flat_map(|item| plain_lines(&item.blocks));
            let texts = blocks.chain([catalog.format(&case.message_text())]);
            // Like the sources in a lesson, a citation is not read.
            words +=
                texts.map(|text| text.split(" [").next().unwrap().split_whitespace().count()).sum::<usize>();
            go_on(&mut app);
        }
        words as f64 * 60.0 / 150.0 + 6.0 * 3.0
    });

    let total = course::minutes(course::course_lessons());
    let of_cases = total - course::course_lessons().map(|card| u64::from(card.minutes)).sum::<u64>();
    let estimate = seconds.iter().sum::<f64>() / 60.0;
    assert!(total <= 100 && (estimate - of_cases as f64).abs() <= 1.0, "{total}, {of_cases}, {estimate}");
}
