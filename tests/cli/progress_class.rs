//! `synod progress DIRECTORY`: the report on a class.

use crate::commands::Place;
use crate::common::program::assert_in_order;
use serde_json::{Value, json};
use synod::lesson::format::TaskKind;
use synod::lesson::{course, lesson};
use synod::progress::record::{LessonRecord, Progress};

/// A teacher's own lesson: the example of the manual.
pub fn own_lesson() -> &'static str {
    include_str!("../../docs/write-a-lesson.md")
        .split("```toml\n")
        .nth(1)
        .unwrap()
        .split("```")
        .next()
        .unwrap()
}

/// A task, the chosen option, and whether it is right.
type Answer<'a> = (&'a str, &'a str, bool);

/// A progress file. Each record is a name, whether the lesson is finished, and the answers.
fn progress(records: &[(&str, bool, &[Answer<'_>])]) -> Progress {
    let mut progress = Progress::default();
    for (name, finished, answers) in records {
        let mut record =
            LessonRecord { finished: *finished, task: Some("end".into()), ..LessonRecord::default() };
        answers.iter().for_each(|(task, option, right)| record.answer(task, option, *right));
        progress.lessons.insert((*name).into(), record);
    }
    progress
}

fn questions(id: &str) -> Vec<String> {
    let lesson = lesson(id).unwrap();
    lesson.tasks.iter().filter(|it| it.kind == TaskKind::Predict).map(|it| it.id.get_ref().clone()).collect()
}

/// Four submissions in the forms in which they arrive. One is damaged, but has a readable backup beside it.
fn class() -> Place {
    let (place, own, first) = (Place::new(), "failover/replacing-a-leader", questions("quorum").remove(0));
    for folder in ["class/ben/synod", "class/dan", "class/.git"] {
        std::fs::create_dir_all(place.path(folder)).unwrap();
    }
    let quorum = [(first.as_str(), "any", true), ("no-longer-asked", "any", true)];
    let anna = progress(&[(own, true, &[("who", "no", false)]), ("quorum", true, &quorum)]);
    let ben = progress(&[(own, false, &[("who", "no", false)]), ("paxos-duel", true, &[])]);
    place.write("class/anna.toml", anna.text());
    place.write("class/ben/synod/progress.toml", ben.text());
    place.write("class/=cleo.json", json!(progress(&[(own, true, &[("who", "yes", true)])])).to_string());
    place.write("class/dan/progress.toml", &anna.text()[..40]);
    place.write("class/dan/progress.backup-1.toml", anna.text());
    place.write("own.toml", own_lesson());
    place
}

fn report(place: &Place, options: &[&str]) -> String {
    place.synod(&[&["progress", "class"], options].concat()).good()
}

fn as_json(place: &Place, options: &[&str]) -> Value {
    serde_json::from_str(&report(place, &[&["--json"], options].concat())).unwrap()
}

#[test]
fn each_student_has_a_row_about_the_assigned_lessons() {
    let (place, all) = (class(), questions("quorum").len() + 1);
    let text = report(&place, &["--lessons", "quorum,own.toml"]);
    let rows: Vec<String> =
        text.lines().map(|line| line.split_whitespace().collect::<Vec<_>>().join(" ")).collect();
    let expected = [
        "student lessons finished first answers right unanswered".into(),
        format!("=cleo 1 of 2 1 of {all} {}", all - 1),
        // Her answer to a question that has since been removed still counts.
        format!("anna 2 of 2 2 of {} {}", all + 1, all - 2),
        format!("ben 0 of 2 0 of {all} {}", all - 1),
    ];
    assert_eq!(rows[2..6], expected, "{text}");
    assert!(
        rows[6].starts_with("dan ") && rows[6].contains("progress.toml is corrupted at line 2"),
        "{text}"
    );
    let question = "One follower times out. Can it become leader?";
    assert_in_order(&text, &["missed by 2 of 3", "Replacing a leader", question, "No, it needs every vote."]);
}

#[test]
fn csv_and_json_have_the_same_figures() {
    let (place, options) = (class(), ["--lessons", "own.toml,paxos-duel"]);
    let all = questions("paxos-duel").len() + 1;
    let csv = report(&place, &[&options[..], &["--csv"]].concat());
    let expected = format!(
        "student,finished,assigned,right,answered,questions,failover,paxos-duel,error,\
         corrected,not_asked,solved,missions\n'=cleo,1,2,1,1,{all},finished,new,,0,0,0,1\n\
         anna,1,2,0,1,{all},finished,new,,0,0,0,1\nben,1,2,0,1,{all},begun,finished,,0,0,0,1\ndan,,,,,,,,"
    );
    assert!(csv.starts_with(&expected) && csv.ends_with(",,,,\n"), "{csv}");
    let json = as_json(&place, &options);
    let ben = &json["students"][2];
    assert_eq!(
        json!([ben["finished"], ben["right"], ben["questions"], ben["lessons"][0]["status"]]),
        json!([1, 0, all, "begun"])
    );
    assert!(json["students"][3]["error"].is_string() && ben["error"].is_null());
    assert_eq!(json["missed"][0]["question"], "One follower times out. Can it become leader?");
}

#[test]
fn lessons_takes_the_course_and_chapters_and_defaults_to_what_was_started() {
    let place = class();
    let ids = |options: &[&str]| -> Vec<String> {
        let json = as_json(&place, options);
        json["lessons"].as_array().unwrap().iter().map(|it| it["id"].as_str().unwrap().into()).collect()
    };
    assert_eq!(ids(&[]), ["quorum", "paxos-duel", "failover/replacing-a-leader"]);
    let route: Vec<String> = course::route().map(|card| card.id.clone()).collect();
    assert_eq!(ids(&["--lessons", "course,quorum"]), route);
    let groups = synod::lesson::library().iter().filter(|card| card.chapter == "groups");
    assert_eq!(ids(&["--lessons", "groups"]), groups.map(|card| card.id.clone()).collect::<Vec<_>>());
}

#[test]
fn a_wrong_name_or_an_empty_directory_is_an_error() {
    let place = class();
    let done = place.synod(&["progress", "class", "--lessons", "qourum"]);
    assert!(done.code == Some(2) && done.err.contains("Did you mean `quorum`?"), "{done:?}");
    let done = place.synod(&["progress", "class/.git"]);
    assert!(done.code == Some(2) && done.err.contains("contains no progress files"), "{done:?}");
}

#[test]
fn the_report_on_single_files_also_prints_the_questions() {
    let (place, task) = (Place::new(), questions("quorum").remove(0));
    place.write("anna.toml", progress(&[("quorum", true, &[(&task, "any", false)])]).text());
    let text = place.synod(&["progress", "anna.toml"]).good();
    let (_, missed) = text.split_once("missed by 1 of 1").unwrap();
    assert!(missed.contains('?') && !missed.contains("{{") && !missed.contains("[["), "{text}");
}

#[test]
fn renamed_submissions_are_found_and_other_files_are_skipped() {
    let place = Place::new();
    let done = progress(&[("quorum", true, &[])]).text();
    for file in
        ["ann/progress.toml.txt", "bob/PROGRESS.TOML", "cy.toml.txt", "di.txt", "__MACOSX/ann/progress.toml"]
    {
        let path = place.path("class").join(file);
        std::fs::create_dir_all(path.parent().unwrap()).unwrap();
        std::fs::write(path, &done).unwrap();
    }
    for file in ["README.md", "Thumbs.db", "eve.zip"] {
        place.write(&format!("class/{file}"), "Not progress.");
    }

    let json = as_json(&place, &[]);
    let rows: Vec<Value> = json["students"]
        .as_array()
        .unwrap()
        .iter()
        .map(|row| json!([row["student"], row["finished"]]))
        .collect();
    assert_eq!(json!(rows), json!([["ann", 1], ["bob", 1], ["cy", 1], ["di", 1], ["eve", null]]));
}

#[test]
#[cfg(target_os = "linux")] // other systems refuse such names
fn a_name_that_is_not_utf8_is_read() {
    use std::os::unix::ffi::OsStrExt;

    let place = Place::new();
    let folder = place.path("class").join(std::ffi::OsStr::from_bytes(b"ren\xe9"));
    std::fs::create_dir_all(&folder).unwrap();
    std::fs::write(folder.join("progress.toml"), progress(&[("quorum", true, &[])]).text()).unwrap();
    assert_eq!(as_json(&place, &[])["students"][0]["finished"], 1);
}

#[test]
fn no_cell_is_a_formula_whether_a_spreadsheet_splits_at_commas_or_semicolons() {
    let place = Place::new();
    std::fs::create_dir(place.path("class")).unwrap();
    for name in ["dee;=1+1", " =2+2", "fay; @x"] {
        place.write(&format!("class/{name}.toml"), progress(&[("quorum", true, &[])]).text());
    }
    let csv = report(&place, &["--csv"]);
    let names: Vec<&str> = csv.lines().skip(1).map(|row| row.split(',').next().unwrap()).collect();
    assert_eq!(names, ["' =2+2", "\"dee;'=1+1\"", "\"fay;' @x\""]);
}

#[test]
fn a_students_downloads_are_merged() {
    let place = Place::new();
    std::fs::create_dir_all(place.path("class/eve")).unwrap();
    for (file, id) in
        [("progress", "quorum"), ("progress (1)", "paxos-duel"), ("progress.backup-1", "one-server")]
    {
        place.write(&format!("class/eve/{file}.toml"), progress(&[(id, true, &[])]).text());
    }
    assert_in_order(&report(&place, &["--lessons", "quorum,paxos-duel,one-server"]), &["eve", "2 of 3"]);
}
