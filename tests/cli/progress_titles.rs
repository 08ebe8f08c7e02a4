//! Lessons of a teacher that have the same id: a record follows a new title, but does not pass to another lesson.

use crate::commands::Place;
use crate::common::tier::Thin;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use synod::teaching::progress::record::{LessonRecord, Progress};

const TEMPLATE: &str = include_str!("../fixtures/v0.12.0/my-own.toml");

/// The template with this title, in which the texts of the first tasks are changed.
fn lesson(title: &str, changed_texts: usize) -> String {
    let mut lesson: toml::Table = TEMPLATE.parse().unwrap();
    lesson["title"]["en"] = title.into();
    let tasks = lesson["task"].as_array_mut().unwrap();
    assert_eq!(tasks.len(), 3);

    for task in tasks.iter_mut().take(changed_texts) {
        task["text"]["en"] = format!("This is new. {}", task["text"]["en"].as_str().unwrap()).into();
    }
    lesson.to_string()
}

/// Opens a lesson, and returns the records afterward.
fn open(place: &Place, lesson: &str) -> BTreeMap<String, LessonRecord> {
    place.write("lesson.toml", lesson);
    place.synod(&["learn", "--plain", "lesson.toml"]).good();
    Progress::parse(&place.read("state/progress.toml")).unwrap().lessons
}

/// A student who has finished the lesson "Week 1", and the record of it.
fn after_week_1(has_hashes: bool) -> (Place, LessonRecord) {
    let place = Place::new();
    let mut lessons = open(&place, &lesson("Week 1", 0));
    let record = lessons.get_mut("my-own/week-1").unwrap();
    record.finished = true;
    if !has_hashes {
        record.task_hashes.take().unwrap();
    }

    let record = record.clone();
    place.write("state/progress.toml", Progress { lessons, ..Progress::default() }.to_toml());
    (place, record)
}

#[test]
fn a_lesson_with_mostly_other_texts_leaves_the_record_alone() {
    for changed_texts in [2, 3].thin(2) {
        let (place, week_1) = after_week_1(true);
        let records = open(&place, &lesson("Week 2", changed_texts));
        assert_eq!(records["my-own/week-1"], week_1);
        assert!(!records["my-own/week-2"].finished);
    }
}

#[test]
fn a_record_follows_a_new_title_if_most_texts_stay_or_it_has_no_hashes() {
    for (has_hashes, changed_texts) in [(true, 0), (true, 1), (false, 3)].thin(3) {
        let (place, _) = after_week_1(has_hashes);
        let records = open(&place, &lesson("Majorities", changed_texts));
        assert_eq!(Vec::from_iter(records.keys()), ["my-own/majorities"]);
        assert!(records["my-own/majorities"].finished);
    }
}

#[test]
fn a_record_follows_a_lesson_whose_texts_move_to_another_language() {
    let (place, _) = after_week_1(true);
    let mut translated: toml::Table = lesson("Majorities", 3).parse().unwrap();
    let original: toml::Table = lesson("Week 1", 0).parse().unwrap();
    translated["languages"] = vec!["en", "zh"].into();
    for index in 0..3 {
        let texts = translated["task"][index]["text"].as_table_mut().unwrap();
        texts.insert("zh".into(), original["task"][index]["text"]["en"].clone());
    }
    assert!(open(&place, &translated.to_string())["my-own/majorities"].finished);
}

#[test]
fn a_record_is_compared_with_the_texts_that_were_opened_last() {
    let (place, _) = after_week_1(true);
    open(&place, &lesson("Week 1", 3));
    let records = open(&place, &lesson("Majorities", 3));
    assert_eq!(Vec::from_iter(records.keys()), ["my-own/majorities"]);
}

#[test]
fn the_class_report_does_not_count_one_week_for_another() {
    let (place, _) = after_week_1(true);
    for (changed_texts, is_counted) in [(1, true), (2, false)] {
        place.write("lesson.toml", lesson("Week 2", changed_texts));
        let report =
            place.synod(&["progress", "state/progress.toml", "--lessons", "lesson.toml", "--json"]).good();
        assert_eq!(report.contains(r#""status": "finished""#), is_counted, "{report}");
    }
}

const EVERY_TASK: &str = include_str!("../fixtures/every-task.toml");
/// The input that finishes that lesson with right answers and a hint in each exercise and mission.
const ALL_RIGHT: &str = "1\n2\nhint\ncrash n3\nhint\ncrash n2\nrestart n2\ncrash n3\n1\nhint\ncrash n2\n";

/// The status, and the counts of right answers, missions, exercises and hints in the report on one lesson file.
fn results(place: &Place, file: &str) -> Value {
    let report = place.synod(&["progress", "--lessons", file, "--json"]).good();
    let lesson = &serde_json::from_str::<Value>(&report).unwrap()["students"][0]["lessons"][0];
    ["status", "right", "solved", "exercises_solved", "hints"]
        .iter()
        .map(|name| lesson[name].clone())
        .collect()
}

fn after_every_task() -> Place {
    let place = Place::new();
    place.write("week1.toml", EVERY_TASK);
    place.fed(&["learn", "--plain", "week1.toml"], ALL_RIGHT).good();
    place
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn under_another_title_only_the_results_of_unchanged_tasks_count() {
    let whole = json!(["finished", 2, 1, 2, 3]);
    for (text, expected) in [
        ("Three nodes keep", whole.clone()),
        ("Is one crash", json!(["begun", 2, 1, 2, 3])),
        ("Are two nodes", json!(["begun", 1, 1, 2, 3])),
        ("Stop the last", json!(["begun", 2, 1, 1, 2])),
        ("Stop the followers", json!(["begun", 2, 0, 2, 2])),
        ("Stop n2 in", json!(["begun", 2, 1, 1, 2])),
    ] {
        let place = after_every_task();
        let corrected = EVERY_TASK.replace(text, &format!("New! {text}"));
        place.write("corrected.toml", &corrected);
        place.write("week2.toml", corrected.replace("Week 1", "Week 2"));
        assert_eq!(results(&place, "corrected.toml"), whole, "under the same title: {text}");
        assert_eq!(results(&place, "week2.toml"), expected, "{text}");

        place.synod(&["learn", "--plain", "week2.toml"]).good();
        assert_eq!(results(&place, "week2.toml"), expected, "once it is opened: {text}");
        assert_eq!(results(&place, "week1.toml"), whole, "the first week keeps its results: {text}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_new_question_under_a_new_title_gets_its_own_first_answer() {
    let place = after_every_task();
    place.write(
        "week2.toml",
        EVERY_TASK.replace("Week 1", "Week 2").replace("Are two nodes", "Are both nodes"),
    );
    place.fed(&["learn", "--plain", "week2.toml"], "1\n1\n").good();
    assert_eq!([&results(&place, "week1.toml")[1], &results(&place, "week2.toml")[1]], [2, 1]);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_copy_of_a_built_in_lesson_takes_no_answer_to_another_question() {
    let place = Place::new();
    let finish = ["learn", "--plain", "raft-commit", "--task", "lost-answer"];
    place.fed(&finish, "2\n").good();
    place.synod(&["learn", "--plain", "raft-commit", "--task", "disk"]).good();

    let copy = include_str!("../../lessons/raft/raft-commit.toml").replace("Lost replies and", "Week 2:");
    place.write("same.toml", &copy);
    place.write("other.toml", copy.replace("still disappear?", "be withdrawn?"));
    assert_eq!(results(&place, "same.toml"), json!(["finished", 1, 0, 0, 0]));
    assert_eq!(results(&place, "other.toml"), json!(["new", 0, 0, 0, 0]));
}

#[test]
fn a_copy_of_a_built_in_lesson_keeps_its_results_when_a_release_rewords_the_original() {
    let place = Place::new();
    let original = include_str!("../../lessons/reading/old-leader.toml");
    let (now, earlier) = ("acknowledgment of n1’s heartbeat is", "“success” reply to n1 is");
    place.write("earlier.toml", original.replace(now, earlier));
    place.write("other.toml", original.replace(now, "vote is"));
    let record = "[lessons.old-leader]\ntask = \"end\"\nfinished = true\nexercise-trick = true\n";
    place.write("done.toml", format!("schema = 1\n{record}"));
    place.synod(&["progress", "import", "done.toml"]).good();

    assert_eq!(results(&place, "earlier.toml"), results(&place, "old-leader"));
    assert_eq!(results(&place, "earlier.toml")[0], "finished");
    assert_ne!(results(&place, "other.toml")[0], "finished");
}

#[test]
fn an_import_under_the_earlier_title_counts_for_the_renamed_lesson() {
    let place = Place::new();
    place.write("renamed.toml", EVERY_TASK.replace("Week 1", "Majorities"));
    place.synod(&["learn", "--plain", "renamed.toml"]).good();
    place.write("other.toml", after_every_task().read("state/progress.toml"));
    place.synod(&["progress", "import", "other.toml"]).good();
    assert_eq!(results(&place, "renamed.toml"), json!(["finished", 2, 1, 2, 3]));

    let records = open(&place, &place.read("renamed.toml"));
    assert_eq!(Vec::from_iter(records.keys()), ["every-task/majorities"]);
    assert!(records["every-task/majorities"].finished);
}

#[test]
fn a_longer_lesson_with_a_record_of_its_own_takes_no_other_record() {
    let mut long: toml::Table = lesson("Long", 0).parse().unwrap();
    let tasks = long["task"].as_array_mut().unwrap();
    for id in ["a", "b", "c"] {
        let page = format!("id = '{id}'\ntext.en = 'One more page.'");
        tasks.push(page.parse::<toml::Table>().unwrap().into());
    }

    let place = Place::new();
    open(&place, &long.to_string());
    open(&place, &lesson("Short", 0));
    assert_eq!(Vec::from_iter(open(&place, &long.to_string()).keys()), ["my-own/long", "my-own/short"]);
}

#[test]
fn results_that_were_carried_over_do_not_return_after_a_reset() {
    let place = after_every_task();
    let week_2 = EVERY_TASK.replace("Week 1", "Week 2").replace("Are two nodes", "Are both nodes");
    let name = open(&place, &week_2).into_keys().find(|name| name.ends_with("week-2")).unwrap();
    assert!(!open(&place, &week_2)[&name].answers.is_empty());

    place.synod(&["progress", "reset", &name]).good();
    assert!(open(&place, &week_2)[&name].answers.is_empty());
}
