//! `synod progress DIRECTORY`: the report on a class.

use crate::commands::Place;
use crate::common::program::assert_in_order;
use crate::common::tier::Thin;
use serde_json::{Value, json};
use synod::teaching::lesson::course;
use synod::teaching::progress::record::{LessonRecord, Progress};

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
        answers.iter().for_each(|(task, option, right)| record.set_answer(task, option, *right));
        progress.lessons.insert((*name).into(), record);
    }
    progress
}

/// Four submissions in the forms in which they arrive. One is damaged, but has a readable backup beside it.
fn class() -> Place {
    let (place, own) = (Place::new(), "failover/replacing-a-leader");
    for folder in ["class/ben/synod", "class/dan", "class/.git"] {
        std::fs::create_dir_all(place.path(folder)).unwrap();
    }
    let answers = [("one-back", "any", true), ("no-longer-asked", "any", true)];
    let anna = progress(&[(own, true, &[("who", "no", false)]), ("kill-a-leader", true, &answers)]);
    let ben = progress(&[(own, false, &[("who", "no", false)]), ("paxos-duel", true, &[])]);
    place.write("class/anna.toml", anna.to_toml());
    place.write("class/ben/synod/progress.toml", ben.to_toml());
    place.write("class/=cleo.json", json!(progress(&[(own, true, &[("who", "yes", true)])])).to_string());
    place.write("class/dan/progress.toml", &anna.to_toml()[..40]);
    place.write("class/dan/progress.backup-1.toml", anna.to_toml());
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
    let place = class();
    let text = report(&place, &["--lessons", "kill-a-leader,own.toml"]);
    let rows: Vec<String> =
        text.lines().map(|line| line.split_whitespace().collect::<Vec<_>>().join(" ")).collect();
    let expected = [
        "student lessons finished first answers right unanswered exercises solved",
        "=cleo 1 of 2 1 of 2 1 0 of 3",
        // Her answer to a question that has since been removed still counts.
        "anna 2 of 2 2 of 3 0 0 of 3",
        "ben 0 of 2 0 of 2 1 0 of 3",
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
    // Each lesson has one scored question.
    let all = 2;
    let csv = report(&place, &[&options[..], &["--csv"]].concat());
    let expected = format!(
        "student,finished,assigned,right,answered,questions,failover,paxos-duel,error,\
         corrected,not_asked,solved,missions,exercises_solved,exercises,hints\n\
         '=cleo,1,2,1,1,{all},finished,new,,0,0,0,1,0,1,0\nanna,1,2,0,1,{all},finished,new,,0,0,0,1,0,1,0\n\
         ben,1,2,0,1,{all},begun,finished,,0,0,0,1,0,1,0\ndan,,,,,,,,"
    );
    assert!(csv.starts_with(&expected) && csv.ends_with(",,,,,,,\n"), "{csv}");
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
    assert_eq!(ids(&[]), ["kill-a-leader", "paxos-duel", "failover/replacing-a-leader"]);
    let route: Vec<String> = course::course_lessons().map(|card| card.id.clone()).collect();
    assert_eq!(ids(&["--lessons", "course,quorum"]), route);
    let groups = synod::teaching::lesson::library().iter().filter(|card| card.chapter == "groups");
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
    let (place, task) = (Place::new(), "rooms");
    place.write("anna.toml", progress(&[("quorum", true, &[(task, "any", false)])]).to_toml());
    let text = place.synod(&["progress", "anna.toml"]).good();
    let (_, missed) = text.split_once("missed by 1 of 1").unwrap();
    assert!(missed.contains('?') && !missed.contains("{{") && !missed.contains("[["), "{text}");
}

#[test]
fn renamed_submissions_are_found_and_other_files_are_skipped() {
    let place = Place::new();
    let done = progress(&[("quorum", true, &[])]).to_toml();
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
    std::fs::write(folder.join("progress.toml"), progress(&[("quorum", true, &[])]).to_toml()).unwrap();
    assert_eq!(as_json(&place, &[])["students"][0]["finished"], 1);
}

#[test]
fn no_cell_is_a_formula_whether_a_spreadsheet_splits_at_commas_or_semicolons() {
    let place = Place::new();
    std::fs::create_dir(place.path("class")).unwrap();
    for name in ["dee;=1+1", " =2+2", "fay; @x"] {
        place.write(&format!("class/{name}.toml"), progress(&[("quorum", true, &[])]).to_toml());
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
        place.write(&format!("class/eve/{file}.toml"), progress(&[(id, true, &[])]).to_toml());
    }
    assert_in_order(&report(&place, &["--lessons", "quorum,paxos-duel,one-server"]), &["eve", "2 of 3"]);
}

/// A class with these files, which may be in subdirectories.
fn with_files(files: &[(&str, &str)]) -> Place {
    let place = Place::new();
    for (file, text) in files {
        let path = place.path("class").join(file);
        std::fs::create_dir_all(path.parent().unwrap()).unwrap();
        std::fs::write(path, text).unwrap();
    }
    place
}

#[test]
fn every_progress_file_of_a_student_is_merged_and_a_right_first_answer_wins() {
    let first = progress(&[("kill-a-leader", true, &[("one-back", "any", false)])]);
    let later =
        progress(&[("kill-a-leader", true, &[("one-back", "old-leader", true)]), ("quorum", true, &[])]);
    let (first, later, later_json) =
        (first.to_toml(), later.to_toml(), json!(later).to_string().replace("\":", "\":  "));
    let backup = progress(&[("one-server", true, &[])]).to_toml();

    for [first_file, later_file] in [
        ["bob-week1.toml", "bob-week2.toml"],
        ["week1/progress.toml", "week2/progress.toml"],
        ["week2.toml", "week1.toml"],
        ["week9/a/b/c/progress.toml", "week10/progress.toml"],
        ["progress.toml", "a.toml"],
        ["progress.toml", "laptop/progress.toml"],
        ["a.txt", "b.json"],
        ["progress.toml", "progress.toml.week2"],
    ]
    .thin(2)
    {
        let place = with_files(&[
            (&format!("bob/{first_file}"), &first),
            (&format!("bob/{later_file}"), if later_file.ends_with("json") { &later_json } else { &later }),
            ("bob/progress.backup-1.toml", &backup),
            ("bob/old/progress.damaged-2.toml", &backup[..40]),
            ("bob/progress.toml.swp", ""),
            ("bob/progress.toml.sig", "-----BEGIN SIGNATURE-----"),
            ("bob/settings.toml", "schema = 1"),
            ("bob/lesson.toml", own_lesson()),
            ("bob/progress-notes.md", "[lessons](lessons.md)"),
        ]);
        let bob = &as_json(&place, &[])["students"][0];
        let figures = ["finished", "right", "corrected", "error"].map(|name| &bob[name]);
        assert_eq!(json!(figures), json!([2, 1, 0, null]), "{first_file}");
    }
}

#[test]
fn a_damaged_file_is_reported_beside_the_results_of_the_others() {
    let whole = progress(&[("quorum", true, &[])]).to_toml();
    let newer = whole.replace("schema = 1", "schema = 2");
    for (file, text) in [
        ("week2.toml", &whole[..40]),
        ("progress (1).toml", ""),
        ("progress.toml", "?"),
        ("progress.toml.txt", ""),
        ("week2.toml", &newer),
    ]
    .thin(3)
    {
        let place = with_files(&[("bob/week1.toml", &whole), (&format!("bob/{file}"), text)]);
        let bob = &as_json(&place, &[])["students"][0];
        assert!(bob["finished"] == 1 && bob["error"].as_str().unwrap().contains(file), "{bob}");
        assert_in_order(&report(&place, &[]), &["bob", "1 of 1", file]);
        assert_in_order(&report(&place, &["--csv"]), &["\nbob,1,1,", "finished,", file]);
    }
}

#[test]
#[cfg(unix)]
fn a_link_to_a_directory_is_followed_but_not_to_the_class_or_far() {
    let finished = |lesson| progress(&[(lesson, true, &[])]).to_toml();
    let place = with_files(&[
        ("ann/progress.toml", &finished("quorum")),
        ("bob/notes.md", ""),
        ("../home/synod/progress.toml", &finished("one-server")),
        ("../home/a/b/c/progress.toml", &finished("paxos-duel")),
    ]);
    for (link, target) in [
        ("class/bob/state", "../../home"),
        ("class/bob/class", ".."),
        ("class/bob/all", "../.."),
        ("class/bob/itself", "."),
        ("class/bob/circle", "circle"),
        ("home/again", "."),
    ] {
        std::os::unix::fs::symlink(target, place.path(link)).unwrap();
    }

    let bob = &as_json(&place, &[])["students"][1];
    let figures = ["file", "finished", "error"].map(|name| &bob[name]);
    assert_eq!(json!(figures), json!(["class/bob/state/synod/progress.toml", 1, null]));
}

/// A class in which Ann has these results.
fn with_ann(progress: &Progress) -> Place {
    let place = Place::new();
    std::fs::create_dir(place.path("class")).unwrap();
    place.write("class/ann.toml", progress.to_toml());
    place
}

#[test]
fn guesses_count_in_no_format_and_are_marked_among_the_missed_questions() {
    let mut ann = progress(&[
        ("kill-a-leader", true, &[("one-back", "old-leader", true)]),
        ("one-decides", true, &[("mended", "both", false), ("asleep", "any", true)]),
        ("quorum", true, &[]),
    ]);
    let guess = ann.lessons.get_mut("one-decides").unwrap().answers.get_mut("mended").unwrap();
    guess.corrected = true;
    let place = with_ann(&ann);

    let json = as_json(&place, &[]);
    let figures =
        ["right", "answered", "questions", "corrected", "not_asked"].map(|it| &json["students"][0][it]);
    assert_eq!(json!(figures), json!([1, 1, 1, 0, 0]));
    assert_eq!(json!([json["missed"][0]["task"], json["missed"][0]["guess"]]), json!(["mended", true]));
    assert!(report(&place, &["--csv"]).contains("\nann,3,3,1,1,1,"));
    assert_in_order(&report(&place, &[]), &["3 of 3", "1 of 1", "missed by 1 of 1", "(a guess, not scored)"]);

    let answers = place.synod(&["progress", "class/ann.toml", "--csv"]).good();
    assert_in_order(
        &answers,
        &["one-back,old-leader,true,false,0,false\n", "mended,both,false,true,0,true\n"],
    );
}

#[test]
fn a_guess_in_an_own_lesson_is_left_out_if_its_file_is_named() {
    let place = with_ann(&progress(&[("failover/replacing-a-leader", true, &[("who", "yes", true)])]));
    place.write("own.toml", own_lesson().replace("kind = \"predict\"", "kind = \"predict\"\nguess = true"));
    let json = as_json(&place, &["--lessons", "own.toml"]);
    let figures =
        [&json["students"][0]["right"], &json["students"][0]["questions"], &json["lessons"][0]["questions"]];
    assert_eq!(json!(figures), json!([0, 0, 0]));
}

#[test]
fn lessons_takes_every_id_that_the_report_prints() {
    let names = ["quorum", "no-longer-taught", "failover/replacing-a-leader", "quorum/my-own-copy"];
    let place = with_ann(&progress(&names.map(|name| (name, true, &[][..]))));
    place.write("own.toml", own_lesson());

    for options in [&[][..], &["--lessons", "own.toml"]] {
        let json = as_json(&place, options);
        let ids: Vec<&str> =
            json["lessons"].as_array().unwrap().iter().map(|it| it["id"].as_str().unwrap()).collect();
        let again = as_json(&place, &["--lessons", &ids.join(", ")]);
        let ann = &again["students"][0];
        assert_eq!(json!([ann["finished"], ann["assigned"]]), json!([ids.len(), ids.len()]), "{ids:?}");
    }
}

#[test]
fn a_lesson_whose_mission_was_solved_alone_is_begun() {
    let mut ann = Progress::default();
    ann.lessons.entry("own/lesson".into()).or_default().missions.entry("depose".into()).or_default().is_won =
        true;
    let lesson = &as_json(&with_ann(&ann), &[])["students"][0]["lessons"][0];
    assert_eq!(json!([lesson["solved"], lesson["status"]]), json!([1, "begun"]));
}

#[test]
fn the_manual_explains_every_column_of_both_kinds_of_csv() {
    let place = with_ann(&Progress::default());
    let manual = include_str!("../../docs/reference/teaching.md");
    for path in ["class", "class/ann.toml"] {
        for column in place.synod(&["progress", path, "--csv"]).good().lines().next().unwrap().split(',') {
            assert!(manual.contains(&format!("`{column}`")), "{column}");
        }
    }
}

#[test]
fn a_guess_in_an_own_lesson_is_not_scored_without_its_file() {
    let place = Place::new();
    place.write("own.toml", include_str!("../fixtures/every-task.toml"));
    place.fed(&["learn", "--plain", "own.toml"], "1\n1\n").good();

    let own = place.synod(&["progress"]).good();
    assert!(own.contains("0 of 1 answer correct  1 guess not scored"), "{own}");
    let answers = place.synod(&["progress", "--csv"]).good();
    assert_in_order(&answers, &["hunch,yes,true,false,0,true\n", "majority,no,false,false,0,false\n"]);
    assert_in_order(
        &Place::new().synod(&["progress", place.path("").to_str().unwrap()]).good(),
        &["0 of 1  ", "0 of 1"],
    );
}

#[test]
fn lessons_takes_a_mission_and_counts_it_once() {
    let mut ann = progress(&[("raft-commit", true, &[("lost-answer", "done", false)])]);
    ann.lessons.get_mut("raft-commit").unwrap().hints.extend([("both-sides".into(), 2), ("old".into(), 1)]);
    let place = with_ann(&ann);
    let csv = |lessons| report(&place, &["--csv", "--lessons", lessons]);

    let mission = csv("raft-commit/both-sides");
    assert_in_order(
        &mission,
        &["questions,raft-commit/both-sides,", "\nann,0,1,0,0,0,begun,,0,0,0,1,0,0,2\n"],
    );
    assert_eq!(csv("raft-commit/both-sides,raft-commit"), csv("raft-commit"));
    place.synod(&["progress", "class", "--lessons", "raft-commit/lost-answer"]).refused();
}
