//! Progress only grows: with two programs running at once, and when another file is imported.

use crate::common::program::isolated_command;
use crate::common::tier::by_tier;
use crossterm::event::{KeyCode, KeyEvent};
use proptest::prelude::*;
use std::collections::BTreeMap;
use std::path::Path;
use std::process::Output;
use std::sync::Arc;
use synod::i18n::Language;
use synod::storage::settings::Settings;
use synod::teaching::lesson::record::{Ending, MissionResult};
use synod::teaching::lesson::{Lesson, Runner, library};
use synod::teaching::practice::{Mastery, MasteryByRule};
use synod::teaching::progress::record::{LessonRecord, Progress};
use synod::tui::app::{State, update};
use synod::tui::practice;
use synod::tui::theme::{ColorDepth, Theme, ThemeName};

const HERE: &str = include_str!("../fixtures/progress/take-here.toml");
const OTHER: &str = include_str!("../fixtures/progress/take-other.toml");
const LESSON: &str = "one-server";

fn progress(folder: &Path, arguments: &[&str]) -> Output {
    let mut command = isolated_command(env!("CARGO_BIN_EXE_synod"));
    command.current_dir(folder).arg("--state-dir").arg(folder).args(["--lang", "en", "progress"]);
    command.args(arguments).output().unwrap()
}

fn folder(own: &str, other: &str) -> tempfile::TempDir {
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join("progress.toml"), own).unwrap();
    std::fs::write(folder.path().join("other.toml"), other).unwrap();
    folder
}

fn stored(folder: &Path) -> Progress {
    Progress::read_from(Some(folder)).0
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 12, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn two_interleaved_stores_lose_nothing(
        steps in prop::collection::vec((0..2usize, 0..3usize, 0..4usize, 1..9u64, prop::bool::weighted(0.2)), 1..8)
    ) {
        let lesson = library::lesson(LESSON).unwrap();
        let id = |task: usize| lesson.tasks[task].id.get_ref().clone();
        let folder = tempfile::tempdir().unwrap();
        let mut stores = [0, 1].map(|_| Progress::open(Some(folder.path())).0);
        let (mut expected, mut furthest) = (LessonRecord::default(), 0);
        for (store, task, hints, best, finished) in steps {
            let mut record = LessonRecord { task: Some(id(task)), fewest_events: Some(best), finished, ..Default::default() };
            record.hints.insert(id(task), hints);
            record.set_answer(&id(task), "a", true);
            prop_assert!(stores[store].save_lesson(LESSON, record).is_none());

            furthest = furthest.max(task);
            expected.task = Some(id(furthest));
            expected.finished |= finished;
            expected.fewest_events = Some(expected.fewest_events.unwrap_or(best).min(best));
            *expected.hints.entry(id(task)).or_default() += hints;
            expected.set_answer(&id(task), "a", true);
            let file = stored(folder.path());
            prop_assert_eq!(&file.lessons[LESSON], &expected);
        }
    }
}

const RULE: &str = "terms";
const TASKS: [&str; 3] = ["one", "two", "three"];

/// The endings may come from two versions of a mission, which need two and three of them.
fn any_mission() -> impl Strategy<Value = MissionResult> {
    let ending =
        (2..4usize).prop_flat_map(|needed| (1..=needed).prop_map(move |number| Ending(number, needed)));
    (ending, prop::bool::weighted(0.1))
        .prop_map(|(ending, is_won)| MissionResult { endings: [ending].into(), is_won })
}

fn any_record() -> impl Strategy<Value = LessonRecord> {
    let answer = (prop::sample::select(&["right", "wrong", "also-wrong"][..]), any::<(bool, Option<bool>)>());
    let task = (any::<[bool; 2]>(), 0..3usize, prop::option::of(answer), prop::option::of(any_mission()));
    let lesson = (any::<[bool; 3]>(), prop::option::of(1..4u64));

    (lesson, prop::array::uniform3(task)).prop_map(
        |(([finished, known_from_test, has_list], fewest_events), tasks)| {
            let offered = has_list.then(Vec::new);
            let mut record =
                LessonRecord { finished, known_from_test, fewest_events, offered, ..Default::default() };
            for (task, ([is_solved, is_offered], hints, answer, mission)) in TASKS.into_iter().zip(tasks) {
                record.exercises.extend(is_solved.then(|| task.into()));
                record.offered.iter_mut().filter(|_| is_offered).for_each(|ids| ids.push(task.into()));
                record.hints.extend((hints > 0).then(|| (task.into(), hints)));
                record.missions.extend(mission.map(|mission| (task.into(), mission)));
                if let Some((option, (is_corrected, is_guess))) = answer {
                    record.set_answer(task, option, option == "right");
                    let answer = record.answers.get_mut(task).unwrap();
                    (answer.corrected, answer.was_unscored_guess) = (is_corrected && !answer.right, is_guess);
                }
            }
            record
        },
    )
}

fn merged(receiver: &Progress, giver: &Progress) -> Progress {
    let mut merged = receiver.clone();
    merged.merge(giver.clone());
    merged
}

/// The records without their bookmarks.
fn results(progress: &Progress) -> BTreeMap<String, LessonRecord> {
    let mut lessons = progress.lessons.clone();
    for record in lessons.values_mut() {
        record.task = None;
        record.saved_missions.clear();
        record.offered.iter_mut().for_each(|ids| ids.sort());
    }
    lessons
}

/// The result of some answers about a rule with two traps, each with its day.
fn any_practice() -> impl Strategy<Value = MasteryByRule> {
    let answer = (1..5u64, prop::sample::select(&["a", "b"][..]), prop::bool::weighted(0.85));
    prop::collection::vec(answer, 0..7).prop_map(|mut answers| {
        answers.sort_by_key(|(day, ..)| *day);
        let mut practice = MasteryByRule::default();
        for (day, trap, is_right) in answers {
            // The real rule keeps traps that were never asked, so only the other one can be mastered.
            practice.record_answer("another-rule", trap, is_right, day);
            practice.record_answer(RULE, trap, is_right, day);
        }
        practice
    })
}

fn any_progress() -> impl Strategy<Value = Progress> {
    let names = prop::sample::select(&[LESSON, "own/a-title"][..]).prop_map(String::from);
    (prop::collection::btree_map(names, any_record(), 0..3), any_practice()).prop_map(
        |(lessons, practice)| Progress {
            lessons,
            practice: toml::Value::try_from(practice).ok(),
            ..Progress::default()
        },
    )
}

/// Whether a copy shows that a mastered rule was forgotten.
fn ends_mastery(copy: &Mastery, mastered: &Mastery) -> bool {
    copy.last_asked_day > mastered.last_asked_day && (copy.streak == 0 || !copy.missed_traps.is_empty())
}

proptest! {
    #![proptest_config(ProptestConfig { cases: by_tier(300, 20_000), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn the_merge_is_commutative_associative_and_idempotent_on_results([a, b, c] in prop::array::uniform3(any_progress())) {
        let both = merged(&a, &b);
        prop_assert_eq!(results(&both), results(&merged(&b, &a)));
        prop_assert_eq!(results(&merged(&both, &c)), results(&merged(&a, &merged(&b, &c))));
        prop_assert_eq!(results(&merged(&a, &a)), results(&a));
        prop_assert_eq!(&merged(&both, &b).lessons, &both.lessons);

        let stored = Progress::parse(&both.to_toml()).unwrap();
        prop_assert_eq!(&stored.lessons, &both.lessons);
        prop_assert!(stored.other_keys.is_empty() && stored.lessons.values().all(|record| record.other_keys.is_empty()));
    }

    /// Each step merges one of the remaining copies into another, so every order and grouping occurs.
    #[test]
    fn no_order_of_merging_loses_a_result(
        copies in prop::collection::vec(any_progress(), 2..5),
        order in prop::array::uniform3(any::<[prop::sample::Index; 2]>()),
    ) {
        let mut remaining = copies.clone();
        for [giver, receiver] in &order[..copies.len() - 1] {
            let given = remaining.remove(giver.index(remaining.len()));
            receiver.get_mut(&mut remaining).merge(given);
        }

        let merged = &remaining[0];
        for (name, record) in copies.iter().flat_map(|copy| &copy.lessons) {
            let kept = &merged.lessons[name];
            prop_assert!(kept.finished || !record.finished);
            prop_assert!(kept.exercises.is_superset(&record.exercises));
            for (task, mission) in &record.missions {
                let kept = &kept.missions[task];
                prop_assert!(kept.is_won >= mission.is_won && kept.endings.is_superset(&mission.endings));
            }
            prop_assert!(record.answers.iter().all(|(task, answer)| kept.answers[task].right >= answer.right));
        }

        // Nothing is gained that no copy has earned.
        for (name, kept) in &merged.lessons {
            let records = copies.iter().filter_map(|copy| copy.lessons.get(name));
            for (task, _) in kept.answers.iter().filter(|(_, answer)| answer.right) {
                prop_assert!(records.clone().any(|record| record.answers.get(task).is_some_and(|answer| answer.right)));
            }
            for (task, mission) in &kept.missions {
                let parts = records.clone().filter_map(|record| record.missions.get(task));
                let has = |ending| parts.clone().any(|part| part.endings.contains(&ending));
                let has_all = (2..4).any(|needed| (1..=needed).all(|number| has(Ending(number, needed))));
                prop_assert_eq!(mission.is_won, has_all || parts.clone().any(|part| part.is_won));
            }
        }

        for (rule, kept) in &merged.practice_mastery().rules {
            let all: Vec<Mastery> = copies.iter().filter_map(|copy| copy.practice_mastery().rules.remove(rule)).collect();
            let mut mastered = all.iter().filter(|mastery| mastery.is_mastered()).peekable();
            prop_assert!(mastered.peek().is_some() || !kept.is_mastered(), "no copy has mastered {}", rule);

            let is_lasting = mastered.any(|mastery| !all.iter().any(|copy| ends_mastery(copy, mastery)));
            prop_assert!(kept.is_mastered() || !is_lasting, "{:?} became {:?}", all, kept);
        }
    }
}

#[test]
fn only_a_mistake_on_a_later_day_ends_a_mastery() {
    let with_rule = |fields: &str| {
        let text =
            Progress::default().to_toml().replace("[lessons]", &format!("[practice.{RULE}]\n{fields}"));
        Progress::parse(&text).unwrap()
    };
    let mastered = with_rule("right = 5\nasked = 5\nstreak = 5\nday = 10");

    for (other, stays) in [
        ("right = 1\nasked = 1\nstreak = 1\nday = 11\nunmet = ['a']", true),
        ("right = 5\nasked = 6\nstreak = 0\nday = 10\nmissed = ['a']", true),
        ("right = 0\nasked = 1\nstreak = 0\nday = 11", false),
        ("right = 1\nasked = 2\nstreak = 1\nday = 11\nmissed = ['a']", false),
    ] {
        for [mut receiver, giver] in
            [[mastered.clone(), with_rule(other)], [with_rule(other), mastered.clone()]]
        {
            receiver.merge(giver);
            assert_eq!(receiver.practice_mastery().is_mastered(RULE), stays, "{other}");
        }
    }
}

#[test]
fn the_start_names_the_command_that_imports_a_file_without_its_last_line() {
    let folder = folder(&HERE[..HERE.find("# The end").unwrap()], "");
    let (_, warning) = Progress::open(Some(folder.path()));
    let aside = folder.path().join("progress.damaged-1.toml").display().to_string();
    let said = Language::En.catalog().format(&warning.unwrap());
    assert!(said.contains(&format!("synod progress import \"{aside}\"")), "{said}");

    let output = progress(folder.path(), &["import", &aside]);
    assert!(
        output.status.success() && String::from_utf8_lossy(&output.stdout).contains("cut off"),
        "{output:?}"
    );
    assert_eq!(stored(folder.path()), Progress::parse(HERE).unwrap());
}

#[test]
fn two_practice_rounds_at_once_store_every_answer() {
    let folder = tempfile::tempdir().unwrap();
    let mut windows = [0, 1].map(|_| {
        let settings = Settings::read(Some(folder.path().into()));
        let mut state =
            State::new(Theme::new(ThemeName::Dark, ColorDepth::True, false), Language::En, settings);
        practice::update::open_round(&mut state, Vec::new());
        while state.screens.practice().unwrap().is_finding_case() {
            update::tick(&mut state, std::time::Duration::ZERO);
        }
        state
    });
    for state in &mut windows {
        update::key(state, KeyEvent::from(KeyCode::Char('1')));
    }
    assert_eq!(
        stored(folder.path()).practice_mastery().rules.values().map(|rule| rule.asked).sum::<u32>(),
        2
    );
}

#[test]
fn an_import_keeps_the_further_task_the_hints_and_the_latest_streak() {
    for (own, other) in [(HERE, OTHER), (OTHER, HERE)] {
        let folder = folder(own, other);
        assert!(progress(folder.path(), &["take", "other.toml"]).status.success());
        let merged = stored(folder.path());
        assert_eq!(merged.lessons, Progress::parse(HERE).unwrap().lessons);
        let terms = &merged.practice_mastery().rules["terms"];
        assert_eq!((terms.right, terms.asked, terms.streak, terms.last_asked_day), (5, 6, 5, 20800));
        assert!(progress(folder.path(), &["take", "other.toml"]).status.success());
        assert_eq!(stored(folder.path()), merged, "a second import changes nothing");
    }
}

#[test]
fn an_import_that_cannot_be_saved_fails() {
    let folder = folder(HERE, OTHER);
    // Unlike a read-only folder, this also stops an administrator.
    std::fs::create_dir(folder.path().join("progress.lock")).unwrap();
    let output = progress(folder.path(), &["take", "other.toml"]);
    assert!(output.status.code() == Some(2) && output.stdout.is_empty(), "{output:?}");
    assert_eq!(String::from_utf8(output.stderr).unwrap().lines().count(), 1);
    assert_eq!(std::fs::read_to_string(folder.path().join("progress.toml")).unwrap(), HERE);
}

#[test]
fn escape_codes_in_the_file_are_not_printed() {
    let mut text = HERE.to_string();
    for name in ["one-server", "you-decide", "good-year", "pay-first", "terms"] {
        let quoted = r#""\u001b[31m\u009b0mred""#;
        text = text.replace(&format!("\"{name}\""), quoted).replace(name, quoted);
    }
    let folder = folder(&text, &text);
    for arguments in [&[][..], &["--json"], &["--csv"], &["other.toml"]] {
        let output = progress(folder.path(), arguments);
        let printed = String::from_utf8(output.stdout).unwrap();
        assert!(printed.contains("red") && !printed.contains(['\u{1b}', '\u{9b}']), "{printed:?}");
    }
}

#[test]
fn an_own_lesson_keeps_its_furthest_task_in_two_windows_and_after_a_revision() {
    let text = include_str!("../fixtures/every-task.toml");
    let folder = tempfile::tempdir().unwrap();
    let mut stores = [0, 1].map(|_| Progress::open(Some(folder.path())).0);
    let mut visit = |window: usize, text: &str, task: &str| {
        let lesson = Arc::new(Lesson::parse(text.as_bytes()).unwrap());
        let mut runner = Runner::new(lesson.clone(), Language::En).unwrap();
        runner.go_to(lesson.task_index(task).unwrap());
        stores[window].save_lesson(&lesson.record_name(), runner.progress_record());
        stored(folder.path()).lessons[&lesson.record_name()].task.clone().unwrap()
    };

    assert_eq!(
        [visit(0, text, "stop"), visit(1, text, "hunch"), visit(1, text, "alone")],
        ["stop", "stop", "alone"]
    );
    // The stored task no longer exists.
    assert_eq!(visit(0, &text.replace("\"alone\"", "\"single\""), "hunch"), "hunch");
}

#[test]
fn goals_that_were_reached_by_hand_outlast_a_play_without_credit() {
    let with_mission = |fields: &str| {
        let mission = format!("[lessons.raft-commit.mission-both-sides]\n{fields}");
        Progress::parse(&Progress::default().to_toml().replace("[lessons]", &mission)).unwrap()
    };
    let by_hand = with_mission("moves = ['a']\nplay = 0\nreached = 2");

    for (other, reached) in [
        ("moves = []\nplay = 1\nreached = 0", 2),
        ("moves = ['b']\nplay = 0\nreached = 4\nplayed_after = 0\nplayed_ending = true", 2),
        ("moves = ['b']\nplay = 0\nreached = 3\nplayed_after = 1\nown_goals = 1", 2),
        ("moves = ['b']\nplay = 0\nreached = 3\nplayed_after = 2\nown_goals = 2", 3),
    ] {
        for [mut receiver, giver] in
            [[by_hand.clone(), with_mission(other)], [with_mission(other), by_hand.clone()]]
        {
            receiver.merge(giver);
            let mission = &receiver.lessons["raft-commit"].saved_missions["both-sides"];
            assert_eq!(mission.goals_reached, reached, "{other}");
        }
    }
}
