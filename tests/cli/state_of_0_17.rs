//! The state folders of two students, and their teacher's files, as version 0.17.0 (commit `523cd42bb`) wrote them. Never
//! regenerate them, because users have such files.

use crate::commands::Place;
use crate::file_compat::{assert_replays, has, stored};
use serde_json::Value;

const VERSION: &str = "0.17.0";
const FILES: [&str; 6] = [
    "class/ann/progress.toml",
    "class/ann/lab-21.synod",
    "class/ann/lab-22.synod",
    "class/bob/progress.toml",
    "week1.toml",
    "exam-key.html",
];

fn class() -> Place {
    let place = Place::new();
    for file in FILES {
        std::fs::create_dir_all(place.path(file).parent().unwrap()).unwrap();
        place.write(file, stored(VERSION, file));
    }
    place
}

/// Continues a lesson in a student's state folder.
fn learn(place: &Place, student: &str, lesson: &str, task: &str, input: &str) -> String {
    let arguments = ["learn", "--plain", lesson, "--task", task];
    let state = place.path("class").join(student);
    crate::common::program::run(&state, &place.path(""), "en", &arguments, input).good()
}

fn assert_has_same_report(place: &Place) {
    let lessons = "raft-commit,paxos-four-messages,week1.toml";
    let report = place.synod(&["progress", "class", "--lessons", lessons, "--json"]).good();
    let [mut new, mut old]: [Value; 2] =
        [report, stored(VERSION, "report.json")].map(|json| serde_json::from_str(&json).unwrap());

    // Paths depend on the system, and the wording of a lesson may change.
    for report in [&mut new, &mut old] {
        for (list, field) in
            [("students", "file"), ("lessons", "title"), ("missed", "question"), ("missed", "answer")]
        {
            report[list].as_array_mut().unwrap().iter_mut().for_each(|item| item[field] = Value::Null);
        }
    }
    assert!(has(&new, &old), "{new:#}");
}

#[test]
fn the_class_report_stays_the_same() {
    let place = class();
    assert_has_same_report(&place);
    assert_eq!(place.synod(&["progress", "class", "--csv"]).good(), stored(VERSION, "report.csv"));
}

#[test]
fn missions_resume_and_a_save_keeps_every_result() {
    let place = class();
    for (student, lesson, task, goal) in [
        ("ann", "week1.toml", "rolling", "Goal 3/3"),
        ("ann", "raft-commit", "both-sides", "Goal 3/4"),
        ("bob", "paxos-four-messages", "one-down", "Goal 2/3"),
    ] {
        let shown = learn(&place, student, lesson, task, "");
        assert!(shown.contains(goal), "{shown}");

        let file = format!("class/{student}/progress.toml");
        let [new, old]: [Value; 2] =
            [place.read(&file), stored(VERSION, &file)].map(|text| toml::from_str(&text).unwrap());
        assert!(["lessons", "practice"].iter().all(|key| has(&new[key], &old[key])), "{new:#}");
    }
    assert_has_same_report(&place);

    learn(&place, "ann", "week1.toml", "rolling", "crash n3\n");
    assert!(place.read("class/ann/progress.toml").contains("solved-rolling = true"));
}

#[test]
fn journals_replay() {
    for journal in ["lab-21", "lab-22"] {
        assert_replays(VERSION, &format!("class/ann/{journal}.synod"), &format!("{journal}.trace.jsonl"));
    }
}

#[test]
fn an_answer_key_is_replaced_only_by_that_of_its_own_exam() {
    let place = class();
    place.synod(&["page", "week1.toml", "-o", "exam-key.html"]).refused();
    for (seed, status) in [("2", 2), ("1", 0)] {
        let done = place.synod(&["practice", "--sheet", "1", "electable", "--seed", seed, "-o", "exam.html"]);
        assert_eq!(done.code, Some(status), "{done:?}");
    }
}
