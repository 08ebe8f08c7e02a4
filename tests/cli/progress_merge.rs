//! Progress only grows: with two programs running at once, and when another file is imported.

use crate::common::program::isolated;
use crossterm::event::{KeyCode, KeyEvent};
use proptest::prelude::*;
use std::path::Path;
use std::process::Output;
use synod::i18n::Language;
use synod::lesson::library;
use synod::progress::record::{LessonRecord, Progress};
use synod::storage::settings::Settings;
use synod::tui::app::{State, update};
use synod::tui::practice;
use synod::tui::theme::{Depth, Theme, ThemeName};

const HERE: &str = include_str!("../fixtures/progress/take-here.toml");
const OTHER: &str = include_str!("../fixtures/progress/take-other.toml");
const LESSON: &str = "one-server";

fn progress(folder: &Path, arguments: &[&str]) -> Output {
    let mut command = isolated(env!("CARGO_BIN_EXE_synod"));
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
            let mut record = LessonRecord { task: Some(id(task)), best: Some(best), finished, ..Default::default() };
            record.hints.insert(id(task), hints);
            record.answer(&id(task), "a", true);
            prop_assert!(stores[store].keep(LESSON, record).is_none());

            furthest = furthest.max(task);
            expected.task = Some(id(furthest));
            expected.finished |= finished;
            expected.best = Some(expected.best.unwrap_or(best).min(best));
            let seen = expected.hints.entry(id(task)).or_default();
            *seen = hints.max(*seen);
            expected.answer(&id(task), "a", true);
            let file = stored(folder.path());
            prop_assert_eq!(&file.lessons[LESSON], &expected);
        }
    }
}

#[test]
fn two_practice_rounds_at_once_store_every_answer() {
    let folder = tempfile::tempdir().unwrap();
    let mut windows = [0, 1].map(|_| {
        let settings = Settings::read(Some(folder.path().into()));
        let mut state = State::new(Theme::new(ThemeName::Dark, Depth::True, false), Language::En, settings);
        practice::update::open(&mut state, Vec::new(), false);
        while state.screens.practice().unwrap().is_finding_case() {
            update::tick(&mut state, std::time::Duration::ZERO);
        }
        state
    });
    for state in &mut windows {
        update::key(state, KeyEvent::from(KeyCode::Char('1')));
    }
    assert_eq!(stored(folder.path()).practice().rules.values().map(|rule| rule.asked).sum::<u32>(), 2);
}

#[test]
fn an_import_keeps_the_further_task_the_hints_and_the_latest_streak() {
    for (own, other) in [(HERE, OTHER), (OTHER, HERE)] {
        let folder = folder(own, other);
        assert!(progress(folder.path(), &["take", "other.toml"]).status.success());
        let merged = stored(folder.path());
        assert_eq!(merged.lessons, Progress::read(HERE).unwrap().lessons);
        let terms = &merged.practice().rules["terms"];
        assert_eq!((terms.right, terms.asked, terms.streak, terms.day), (5, 6, 5, 20800));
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
