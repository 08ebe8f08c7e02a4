//! Tools for authors of lessons, in the real program: a template, and a run saved as a lesson.

use crate::common::program::{ProcessOutput, run_to_end, synod_command};
use std::path::Path;
use std::sync::Arc;
use synod::catalog::{self, PROTOCOLS, Setup};
use synod::i18n::Language;
use synod::session::Session;
use synod::teaching::lesson::playthrough::Playthrough;
use synod::teaching::lesson::{Lesson, check, library, template};
use synod::tui::lab::save;

fn synod(folder: &Path, arguments: &[&str], input: &str) -> ProcessOutput {
    let state = tempfile::tempdir().unwrap();
    let mut command = synod_command(state.path(), folder);
    command.args(arguments).env("LANG", "C");
    run_to_end(command, input)
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_new_lesson_is_written_once_and_is_valid() {
    let folder = tempfile::tempdir().unwrap();
    let new = |arguments: &[&str]| {
        let arguments = [&["new-lesson"], arguments].concat();
        synod(folder.path(), &arguments, "")
    };
    let done = new(&["mine"]);
    assert_eq!((done.code, done.err.as_str()), (Some(0), ""));
    assert!(done.out.contains("Created mine.toml."), "{}", done.out);
    let done = new(&["--lang", "zh", "his", "--protocol", "paxos", "--chapter", "groups"]);
    assert_eq!(done.code, Some(0), "{}", done.err);
    let his = std::fs::read_to_string(folder.path().join("his.toml")).unwrap();
    assert!(
        his.contains("chapter = \"groups\"") && his.contains("protocol = \"paxos\"") && his.contains("zh = ")
    );
    for draft in [&["check", "mine.toml", "his.toml"][..], &["check", "--draft", "mine.toml"]] {
        let done = synod(folder.path(), draft, "");
        assert_eq!((done.code, done.err.as_str()), (Some(0), ""), "{draft:?}");
    }

    std::fs::write(folder.path().join("mine.toml"), "hours of work").unwrap();
    let done = new(&["mine"]);
    assert_eq!(done.code, Some(2));
    assert!(done.err.contains("mine.toml already exists"), "{}", done.err);
    assert_eq!(std::fs::read_to_string(folder.path().join("mine.toml")).unwrap(), "hours of work");
}

#[test]
fn an_invalid_new_lesson_is_refused_without_a_file() {
    let folder = tempfile::tempdir().unwrap();
    for (arguments, expected_text) in [
        (&["../mine"][..], "`../mine` is not a valid ID"),
        (&["Mine"], "`Mine` is not a valid ID"),
        (&["7"], "`7` is not a valid ID"),
        (&["raft-election"], "A lesson named `raft-election` already exists"),
        (&["mine", "--protocol", "raff"], "Did you mean `raft`?"),
        (&["mine", "--chapter", "raff"], "Did you mean `raft`?"),
    ] {
        let done = synod(folder.path(), &[&["new-lesson"], arguments].concat(), "");
        assert_eq!((done.code, done.out.as_str()), (Some(2), ""), "{arguments:?}");
        assert!(
            done.err.contains(expected_text) && done.err.lines().count() <= 2,
            "{arguments:?}: {}",
            done.err
        );
    }
    assert_eq!(std::fs::read_dir(folder.path()).unwrap().count(), 0);
}

#[test]
fn a_new_lesson_is_proved_in_every_protocol_and_language() {
    for entry in PROTOCOLS {
        for language in Language::all() {
            let text = template::new("my-first", &Setup::new(entry), None, language.catalog()).unwrap();
            let (lesson, report) = check::check_file(text.as_bytes(), 1);
            assert!(report.problems.is_empty(), "{}: {:?}\n{text}", entry.profile.name, report.problems);
            assert_eq!(lesson.unwrap().tasks.len(), 3);
            assert!(["<<", "#:", "skeleton."].iter().all(|gap| !text.contains(gap)), "{text}");
        }
    }
}

#[test]
fn a_title_is_found_however_it_is_written() {
    let lesson = |id: &str| {
        let setup = Setup::new(catalog::protocol("raft").unwrap());
        let text = template::new(id, &setup, None, Language::En.catalog()).unwrap();
        assert!(text.contains("\ntitle.en = "), "{text}");
        (format!("{id}.toml"), Arc::new(Lesson::parse(text.as_bytes()).unwrap()))
    };
    library::register_chapter(["mine", "yours"].map(lesson).into_iter());
    let next = library::next_lesson("mine").unwrap();
    assert_eq!(next.title(Language::En), "Lesson title");
}

#[test]
fn a_run_that_is_saved_as_a_lesson_plays_to_the_same_state() {
    for lines in [
        &["plant n2 term=3 log=1:a", "fire n1 election", "step 3", "crash n3", "back 1", "run 40ms"][..],
        &["fire n1 election", "request n1 say \"hi\" \\ there", "hold n1>n2 vote"],
        &[],
    ] {
        let mut session = Session::new(Setup::new(catalog::protocol("raft").unwrap())).unwrap();
        for line in lines {
            session.read(line, &mut |_| {}).unwrap();
        }
        for language in Language::all() {
            let text = template::of_run(&session, "My Run", language.catalog());
            let (lesson, report) = check::check_file(text.as_bytes(), 1);
            assert!(report.problems.is_empty(), "{:?}\n{text}", report.problems);
            let (played, _) = Playthrough::play(&lesson.unwrap()).unwrap();
            assert_eq!(played.run.cluster().fingerprint(), session.cluster().fingerprint(), "{text}");
        }
    }
}

#[test]
fn a_run_is_saved_as_a_script_or_as_a_lesson_that_is_proved() {
    let folder = tempfile::tempdir().unwrap();
    let mut setup = Setup::new(catalog::protocol("raft").unwrap());
    (setup.config.nodes, setup.config.seed) = (3, 4);
    let mut session = Session::new(setup).unwrap();
    for line in ["fire n1 election", "deliver n1>n2 vote", "back", "branch other", "deliver n1>n3 vote"] {
        session.read(line, &mut |_| {}).unwrap();
    }
    let saved = |name: &str, replaces: bool| {
        let file = folder.path().join(name);
        save::run(&session, &file.to_string_lossy(), replaces, Language::En.catalog())
            .map_err(|why| why.message.key)
    };
    assert_eq!((saved("run.synod", false), saved("other-way.toml", false)), (Ok(()), Ok(())));
    let script = std::fs::read_to_string(folder.path().join("run.synod")).unwrap();
    assert!(
        script.starts_with("cluster raft nodes=3 seed=4 format=5\n") && script.contains("branch other"),
        "{script}"
    );
    let lesson = std::fs::read_to_string(folder.path().join("other-way.toml")).unwrap();
    assert!(lesson.contains("id = \"other-way\"") && lesson.contains("seed = 4"), "{lesson}");
    assert!(lesson.contains("do = [\"fire n1 election\", \"deliver n1>n3 vote\"]"), "{lesson}");
    let done = synod(folder.path(), &["check", "other-way.toml"], "");
    assert_eq!((done.code, done.err.as_str()), (Some(0), ""));
    assert_eq!(saved("nowhere/lesson.toml", false), Err("error.write".into()));
    assert_eq!(saved("run.synod", false), Err("error.saved-before".into()));
    std::fs::write(folder.path().join("run.synod"), "mine").unwrap();
    assert_eq!(saved("run.synod", false), Err("error.saved-before".into()));
    assert_eq!(std::fs::read_to_string(folder.path().join("run.synod")).unwrap(), "mine");
    assert_eq!(saved("run.synod", true), Ok(()));
    assert_eq!(std::fs::read_to_string(folder.path().join("run.synod")).unwrap(), script);
}

#[test]
fn the_reference_names_every_key_and_misconception() {
    let reference =
        std::fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/docs/reference/lesson-format.md"))
            .unwrap();
    for (name, _) in synod::teaching::lesson::markup::ACTION_KEYS {
        assert!(reference.contains(&format!("`{name}`")), "the reference has no key `{name}`");
    }
    for number in 1..=synod::teaching::lesson::check::MISCONCEPTION_COUNT {
        assert!(reference.contains(&format!("\n| M{number:02} | ")), "the reference has no row M{number:02}");
    }
}

#[test]
fn a_wrong_avoid_allow_or_any_order_is_reported() {
    let guides =
        [include_str!("../../../docs/write-a-lesson.md"), include_str!("../../../docs/write-a-mission.md")];
    let examples = guides.map(|guide| guide.split("```toml\n").nth(1).unwrap().split("```").next().unwrap());
    let lesson = examples.concat();

    for (kind, key, mistake) in [
        ("act", r#"avoid = "n1.up""#, None),
        ("act", r#"avoid = "n2.up""#, Some("check.avoid-done")),
        ("act", r#"avoid = "n2.role == 'candidate'""#, Some("check.solution-spoiled")),
        ("mission", r#"avoid = "n1.up""#, Some("lesson.avoid-act")),
        ("act", r#"allow = ["timeout", "deliver", "settle"]"#, None),
        ("act", r#"allow = ["drop"]"#, Some("lesson.not-allowed")),
        ("mission", r#"allow = ["drop"]"#, Some("lesson.allow-act")),
        ("mission", "any_order = true", Some("mission.no-second-ending")),
    ] {
        let line = format!("kind = \"{kind}\"\n");
        let found = super::edits::found(&lesson.replace(&line, &format!("{line}{key}\n")));
        assert_eq!(found.first().map(|(key, _)| key.as_str()), mistake, "{key}");
    }
}
