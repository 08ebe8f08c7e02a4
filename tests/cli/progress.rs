//! `synod progress` in the real program: its output, what it deletes, and that it loses nothing else.

use crate::common::program::isolated_command;
use crate::common::tier::Thin;
use std::path::PathBuf;
use std::process::{Output, Stdio};
use synod::teaching::lesson::library::library;
use synod::teaching::progress::record::{LessonRecord, Progress};
use synod::teaching::progress::store::ProgressStore;
use tempfile::TempDir;

struct Place(TempDir);

impl Place {
    fn new() -> Place {
        Place(tempfile::tempdir().unwrap())
    }

    fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    fn read(&self, name: &str) -> String {
        std::fs::read_to_string(self.path(name)).unwrap()
    }

    fn open(&self) -> ProgressStore {
        let (store, said) = Progress::open(Some(self.0.path()));
        assert!(said.is_none(), "{said:?}");
        store
    }

    /// A learner who has finished one lesson and begun another.
    fn learner() -> Place {
        let place = Place::new();
        let mut store = place.open();
        store.update_lesson("raft-first", |record| {
            record.finished = true;
            record.fewest_events = Some(16);
            record.set_answer("who", "n1", true);
            record.set_answer("when", "now", false);
        });
        store.update_lesson("paxos-adopt", |record| {
            record.task = Some("guess".into());
            record.hints.insert("guess".into(), 2);
        });
        place
    }

    fn run(&self, language: &str, arguments: &[&str]) -> Output {
        let mut command = isolated_command(env!("CARGO_BIN_EXE_synod"));
        command.current_dir(self.0.path());
        command.stdin(Stdio::null());
        command.arg("--state-dir").arg(self.0.path()).args(["--lang", language, "progress"]).args(arguments);
        command.output().unwrap()
    }

    /// The output of a successful run without warnings.
    fn good(&self, arguments: &[&str]) -> String {
        let done = self.run("en", arguments);
        assert!(done.status.success() && done.stderr.is_empty(), "{done:?}");
        String::from_utf8(done.stdout).unwrap()
    }

    /// The message of a failed run.
    fn refused(&self, arguments: &[&str]) -> String {
        let done = self.run("en", arguments);
        assert!(done.status.code() == Some(2) && done.stdout.is_empty(), "{done:?}");
        String::from_utf8(done.stderr).unwrap()
    }
}

#[test]
fn the_home_screen_resumes_the_last_lesson() {
    let place = Place::new();
    let (mut store, at) =
        (place.open(), |task: &str| LessonRecord { task: Some(task.into()), ..LessonRecord::default() });
    for lesson in ["quorum", "old-leader", "quorum"] {
        store.save_lesson(lesson, at("guess"));
        assert_eq!(place.open().progress().next_lesson().unwrap().id, lesson);
    }
    // A test asks about other lessons, too. After a finished lesson comes the first unfinished one.
    store.update_lesson("old-leader", |record| record.set_answer("who", "n1", true));
    store.update_lesson("quorum", |record| record.finished = true);
    assert_eq!(store.progress().next_lesson().unwrap().id, library()[0].id);
    // Reading a finished lesson again does not change the current one.
    store.save_lesson("old-leader", at("guess"));
    store.save_lesson("quorum", at("guess"));
    assert_eq!(store.progress().next_lesson().unwrap().id, "old-leader");
}

#[test]
fn each_lesson_has_a_line() {
    let place = Place::learner();
    let lines = "\
paxos-adopt            Which value must a proposer use?  in progress  at task guess  2 hints used
raft-first             finished  best solution: 16 steps  1 of 2 answers correct
";
    assert_eq!(place.good(&[]), lines);
    let chinese = String::from_utf8(place.run("zh", &[]).stdout).unwrap();
    assert!(chinese.contains("raft-first") && chinese.contains("2 题中答对 1 题"), "{chinese}");
    let fresh = Place::new();
    assert_eq!(fresh.good(&[]), "No lessons started yet.\n");
    assert_eq!(std::fs::read_dir(fresh.0.path()).unwrap().count(), 0, "looking leaves nothing behind");
}

#[test]
fn forgetting_names_the_backup() {
    let place = Place::learner();
    let before = place.read("progress.toml");
    let said = place.good(&["reset", "raft-first"]);
    assert!(said.contains(place.path("progress.backup-1.toml").to_str().unwrap()), "{said}");
    assert_eq!(place.read("progress.backup-1.toml"), before);
    assert_eq!(place.good(&[]).lines().count(), 1);
    assert!(place.good(&["reset"]).contains("progress.backup-2.toml"));
    assert_eq!(place.good(&[]), "No lessons started yet.\n");
    assert_eq!(place.good(&["reset"]), "There is no progress to reset.\n");
    std::fs::rename(place.path("progress.backup-1.toml"), place.path("progress.toml")).unwrap();
    assert_eq!(place.good(&[]).lines().count(), 2, "a backup is a file of progress");
}

#[test]
fn a_lesson_that_was_never_begun_is_not_forgotten() {
    let place = Place::learner();
    let before = place.read("progress.toml");
    let said = place.refused(&["reset", "raft-frist"]);
    assert_eq!(said, "synod: You have not started a lesson named `raft-frist`. Did you mean `raft-first`?\n");
    assert_eq!(place.read("progress.toml"), before);
    assert!(!place.path("progress.backup-1.toml").exists());
}

#[test]
fn the_reset_of_one_lesson_names_it() {
    let said = Place::learner().good(&["reset", "paxos-adopt"]);
    assert!(said.contains("Your progress in `paxos-adopt` has been reset"), "{said}");
}

#[test]
fn deleted_results_stay_deleted_while_another_synod_runs() {
    let place = Place::learner();
    let mut store = place.open();
    assert!(place.good(&["reset"]).contains("Your progress has been reset"));
    store.update_lesson("paxos-adopt", |record| record.finished = true);
    assert!(!place.read("progress.toml").contains("raft-first"));
}

#[test]
fn a_file_that_cannot_be_shown_is_left_as_it_is() {
    let place = Place::new();
    for (text, part) in
        [("schema = 2\n", "newer version of synod"), ("schema = 1\nlessons", "corrupted"), ("", "corrupted")]
    {
        std::fs::write(place.path("progress.toml"), text).unwrap();
        let said = place.refused(&[]);
        assert!(said.starts_with("synod: ") && said.contains(part) && said.lines().count() == 1, "{said}");
        assert_eq!(place.read("progress.toml"), text);
    }
    std::fs::write(place.path("progress.toml"), b"\xff\xfe").unwrap();
    let done = place.run("en", &["reset"]);
    let said = String::from_utf8(done.stderr).unwrap();
    assert!(done.status.success() && said.contains("progress.damaged-1.toml"), "{said}");
    assert_eq!(std::fs::read(place.path("progress.damaged-1.toml")).unwrap(), b"\xff\xfe");
}

#[test]
fn a_teacher_sees_results_and_wrong_answers() {
    let (anna, class) = (Place::learner(), Place::new());
    std::fs::write(class.path("anna.json"), anna.good(&["--json"])).unwrap();
    std::fs::create_dir(class.path("ben")).unwrap();
    std::fs::copy(anna.path("progress.toml"), class.path("ben/progress.toml")).unwrap();
    let files = ["anna.json", "ben/progress.toml"];
    let seen = class.good(&files);
    for said in [
        "anna  1 finished: raft-first; 1 in progress: Which value must a proposer use?",
        "ben ",
        "raft-first when",
        "missed by 2 of 2",
    ] {
        assert!(seen.contains(said), "{said}: {seen}");
    }
    let table = class.good(&["--csv", files[0], files[1]]);
    assert!(table.contains("anna,raft-first,true,16,0,when,now,false,false,0,\n"), "{table}");
    assert!(table.contains("ben,paxos-adopt,false,,2,,,,,0,\n"), "{table}");
    assert!(table.is_ascii());
    // Spreadsheets read such characters only after a byte order mark.
    std::fs::rename(class.path("anna.json"), class.path("José.json")).unwrap();
    let table = class.good(&["--csv", "José.json"]);
    assert!(table.starts_with("\u{feff}learner,") && table.contains("\nJosé,"), "{table}");
    std::fs::write(class.path("notes.txt"), "hello").unwrap();
    assert!(class.refused(&["notes.txt"]).contains("notes.txt is not a progress file"));
}

#[test]
fn a_plain_part_ends_with_its_score_and_offers_the_missed_questions() {
    let place = crate::commands::Place::new();
    place.fed(&["learn", "--plain", "one-server"], "1\n").good();
    place.fed(&["learn", "--plain", "kill-a-leader", "--task", "one-back"], "1\n").good();
    let last_page = ["learn", "--plain", "quorum", "--task", "guarantees"];
    let declined = place.synod(&last_page).good();
    let offer = [
        "Your rules so far",
        "Your score: 0 of 1 answer correct, 1 guess not scored.",
        "retry 1 missed",
        "Next lesson",
    ];
    crate::common::program::assert_in_order(&declined, &offer);

    place.fed(&last_page, "retry\n2\n").good();
    let corrected = place.synod(&last_page).good();
    assert!(corrected.contains("1 corrected later"), "{corrected}");
    assert!(place.synod(&["progress", "--csv"]).good().contains("one-back,old-leader,false"));
}

#[test]
fn a_guess_in_a_built_in_lesson_is_listed_only_in_json_and_csv() {
    let place = crate::commands::Place::new();
    place.fed(&["learn", "--plain", "one-server", "--task", "good-year"], "1\n").good();

    for (language, guess, answers) in
        [("en", "1 guess not scored", "correct"), ("zh", "1 道猜测题不计分", "答对")]
    {
        let text = place.synod(&["progress", "--lang", language]).good();
        assert!(text.contains(guess) && !text.contains(answers), "{text}");
    }
    for format in ["--json", "--csv"] {
        assert!(place.synod(&["progress", format]).good().contains("good-year"));
    }
}

#[test]
fn a_guess_in_a_teachers_lesson_is_stored_but_not_scored() {
    let source = include_str!("../../lessons/agree/one-server.toml").replace("one-server", "my-own");
    for (file, guess, has_score) in
        [("guess.toml", "guess = true", false), ("question.toml", "", true)].thin(2)
    {
        let place = crate::commands::Place::new();
        place.write(file, source.replace("guess = true", guess));
        place.fed(&["learn", "--plain", file, "--task", "good-year"], "1\n").good();

        let ending = place.synod(&["learn", "--plain", file, "--task", "consensus"]).good();
        assert_eq!(ending.contains("Your score"), has_score, "{ending}");
        let score = if has_score { "0 of 1 answer correct" } else { "1 guess not scored" };
        assert!(place.synod(&["progress"]).good().contains(score));
    }
}
