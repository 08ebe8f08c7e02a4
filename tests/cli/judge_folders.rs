//! `synod judge` on a folder: which files it grades, and how their verdicts add up.

use crate::commands::Place;
use crate::common::program::run;
use crate::common::tier::Thin;
use crate::judge::AS_PART;
use crate::judge_blame::{THREE, Trace, vote};
use serde_json::{Value, json};

fn text(trace: &Trace) -> String {
    trace.text().join("\n")
}

fn right() -> String {
    text(Trace::new(THREE).campaign("a", 1, &["b"]).lead(&vote("b", "a", 1)))
}

/// Two leaders in one term.
fn wrong_trace() -> Trace {
    let mut trace = Trace::new(THREE);
    trace.campaign("a", 1, &["b"]).lead(&vote("b", "a", 1));
    trace.line(
        "c",
        json!({"kind": "timeout"}),
        &json!({"role": "candidate", "current_term": 1, "voted_for": "c"}),
    );
    trace.lead(&vote("b", "c", 1)).clone()
}

fn wrong() -> String {
    text(&wrong_trace())
}

/// The vote that makes a the leader may be in a missing line.
fn inconclusive() -> String {
    text(Trace::new(THREE).campaign("a", 1, &["b"]).campaign("a", 2, &["c"]).lead(&vote("b", "a", 1)))
}

/// The lines of one node in the run with two leaders.
fn part(node: &str) -> String {
    let mut trace = wrong_trace();
    trace.lines.retain(|line| line["node"].is_null() || line["node"] == node);
    text(&trace)
}

/// A place with these files in the folder `class`.
fn class(files: &[(&str, String)]) -> Place {
    let place = Place::new();
    for (name, text) in files {
        let name = format!("class/{name}");
        std::fs::create_dir_all(place.path(&name).parent().unwrap()).unwrap();
        place.write(&name, text);
    }
    place
}

/// Checks the exit status, and the rows as `student/test verdict`. Returns the standard error.
#[track_caller]
fn assert_graded(place: &Place, status: i32, expected: &[&str]) -> String {
    let output = place.synod(&["judge", "--json", "class"]);
    let rows: Vec<Value> = serde_json::from_str(&output.out).unwrap();
    let describe =
        |row: &Value| format!("{}/{} {}", row["student"], row["test"], row["verdict"]).replace('"', "");

    assert_eq!(rows.iter().map(describe).collect::<Vec<_>>(), expected);
    assert_eq!(output.code, Some(status), "{output:?}");
    output.err.replace('\\', "/")
}

#[test]
fn the_exit_status_is_that_of_the_worst_trace() {
    let mut files = Vec::new();
    let mut rows = Vec::new();
    for (name, text, row, status) in [
        ("ann/t.jsonl", right(), "ann/t partly", 0),
        ("bob/t.jsonl", inconclusive(), "bob/t incomplete", 3),
        ("cy/t.jsonl", "panic: nil pointer".into(), "cy/t unread", 2),
        ("di/t.jsonl", wrong(), "di/t wrong", 1),
    ] {
        files.push((name, text));
        rows.push(row);
        assert_graded(&class(&files), status, &rows);
    }
}

#[test]
fn an_inconclusive_trace_names_the_option_that_settles_it() {
    let place = class(&[("ann/t.jsonl", inconclusive())]);
    for (language, path) in [("en", "class"), ("zh", "class"), ("zh", "class/ann/t.jsonl")] {
        let output = run(&place.path("state"), &place.path(""), language, &["judge", path], "");
        assert!(output.code == Some(3) && output.out.contains("`--strict`"), "{output:?}");
    }
    assert_eq!(place.synod(&["judge", "--strict", "class"]).code, Some(1));
}

#[test]
fn other_files_of_a_student_are_named_and_not_graded() {
    let place = class(&[
        ("bob/t.jsonl", right()),
        ("bob/.DS_Store", "junk".into()),
        ("bob/report.md", wrong()),
        ("bob/src/raft.go", "package raft".into()),
        ("bob/trace.py", include_str!("../../assets/templates/trace/trace.py").into()),
    ]);
    let notice = assert_graded(&place, 0, &["bob/t partly"]);
    assert!(notice.ends_with(": bob/report.md, bob/src, bob/trace.py\n"), "{notice}");
}

#[test]
fn a_students_folder_is_searched_to_a_depth_of_eight() {
    let place = class(&[
        ("ann/lab/3A/traces/t.jsonl", right()),
        ("ann/lab/3B/traces/t.log", wrong()),
        ("ann/lab/3B/traces/README.md", "Hello".into()),
        ("bob/1/2/3/4/5/6/7/8/t.jsonl", right()),
        ("cy/1/2/3/4/5/6/7/8/9/t.jsonl", right()),
    ]);
    let rows =
        ["ann/lab/3A/traces partly", "ann/lab/3B/traces wrong", "bob/1/2/3/4/5/6/7/8 partly", "cy/1 unread"];
    assert_graded(&place, 1, &rows);
}

#[test]
fn below_the_second_level_a_trace_needs_a_header() {
    let data = || String::from(r#"{"name": "ann"}"#);
    let place = class(&[
        ("ann/lab/data/names.jsonl", data()),
        ("ann/lab/traces/names.jsonl", data()),
        ("ann/lab/traces/t.jsonl", right()),
    ]);
    let notice = assert_graded(&place, 0, &["ann/lab/traces partly"]);
    assert!(notice.contains("ann/lab/data") && notice.contains("ann/lab/traces/names.jsonl"), "{notice}");

    assert_graded(&class(&[("ann/t/a.jsonl", right()), ("ann/t/b.log", data())]), 2, &["ann/t unread"]);
}

#[cfg(unix)]
#[test]
fn a_link_inside_a_test_does_not_lead_to_other_students() {
    let place = class(&[("ann/t/a.jsonl", right()), ("bob/t.jsonl", wrong())]);
    std::os::unix::fs::symlink("../..", place.path("class/ann/t/class")).unwrap();
    assert_graded(&place, 1, &["ann/t partly", "bob/t wrong"]);
}

#[test]
fn a_file_with_a_header_is_graded_under_any_name() {
    let escaped = format!("starting\n{}", wrong().replace("trace/1", "trace\\/1"));
    let place = class(&[("bob/t1.jsonl", right()), ("bob/t2.log", escaped)]);
    assert_graded(&place, 1, &["bob/t1 partly", "bob/t2 wrong"]);
}

#[test]
fn a_student_without_a_trace_keeps_a_row() {
    let headless = wrong().split_once('\n').unwrap().1.to_string();
    let place =
        class(&[("ann/t.jsonl", right()), ("bob/README.md", "Hello".into()), ("bob/t.log", headless)]);
    assert_graded(&place, 2, &["ann/t partly", "bob/t unread"]);
}

#[test]
fn the_worse_of_two_files_with_one_stem_gets_the_cell() {
    for [first, second] in [[wrong(), right()], [right(), wrong()]] {
        let output = class(&[("ann/t.jsonl", first), ("ann/t.log", second)]).synod(&["judge", "class"]);
        assert!(output.code == Some(1) && output.out.contains("\nann  violates"), "{output:?}");
    }
}

#[test]
fn the_files_of_one_run_do_not_pass_one_by_one() {
    let parts = |names: [&'static str; 3]| {
        class(&[(names[0], part("a")), (names[1], part("b")), (names[2], part("c"))])
    };

    let loose = parts(["a.jsonl", "b.jsonl", "c.jsonl"]);
    assert_graded(&loose, 3, &["class/a incomplete", "class/b incomplete", "class/c incomplete"]);
    let of_student = parts(["ann/a.jsonl", "ann/b.jsonl", "ann/c.jsonl"]);
    assert_graded(&of_student, 3, &["ann/a incomplete", "ann/b incomplete", "ann/c incomplete"]);

    // Each piece of advice leads to a verdict.
    assert!(
        loose
            .synod(&["judge", "class"])
            .out
            .contains("Pass all files of a run together, or put them in `DIR/student/test/`")
    );
    assert_eq!(loose.synod(&["judge", "class/a.jsonl", "class/b.jsonl", "class/c.jsonl"]).code, Some(1));
    assert_graded(&parts(["ann/t/a", "ann/t/b", "ann/t/c"]), 1, &["ann/t wrong"]);
    assert_eq!(loose.synod(&["judge", "class/a.jsonl", AS_PART]).code, Some(0));
}

#[test]
fn a_folder_for_each_node_does_not_pass_as_a_course() {
    for prefix in ["", "node-", "host"].thin(3) {
        let names = ["a", "b", "c"].map(|node| format!("{prefix}{node}/t.jsonl"));
        let place = class(&[(&names[0], part("a")), (&names[1], part("b")), (&names[2], part("c"))]);

        let rows = ["a", "b", "c"].map(|node| format!("{prefix}{node}/t incomplete"));
        assert_graded(&place, 3, &rows.each_ref().map(String::as_str));

        let report = place.synod(&["judge", "class"]).out;
        assert!(report.contains("Pass all files of a run together"), "{report}");
        let files = names.map(|name| format!("class/{name}"));
        assert_eq!(place.synod(&["judge", &files[0], &files[1], &files[2]]).code, Some(1));
    }
}

#[test]
fn a_trace_of_one_node_is_inconclusive_wherever_it_lies() {
    let place = class(&[
        ("a/t.jsonl", right()),
        ("ann/t1.jsonl", part("a")),
        ("ann/t2.jsonl", part("a")),
        ("bob/t1.jsonl", part("c")),
    ]);
    assert_graded(&place, 3, &["a/t partly", "ann/t1 incomplete", "ann/t2 incomplete", "bob/t1 incomplete"]);
    place.synod(&["judge", "class", "--accept", "missing-nodes"]).good();
}

#[test]
fn a_students_name_may_end_like_that_of_the_folder() {
    let output = class(&[("top-class/t.jsonl", wrong())]).synod(&["judge", "--json", "class"]);
    assert!(output.out.contains(r#""place":"top-class"#), "{output:?}");
}

/// Other systems do not allow such names.
#[cfg(target_os = "linux")]
#[test]
fn names_need_not_be_utf_8() {
    use std::ffi::OsStr;
    use std::os::unix::ffi::OsStrExt;

    let place = Place::new();
    let folder = place.path("").join(OsStr::from_bytes(b"\xb0\xe0"));
    for (student, text) in [(b"\xd5\xc5", right()), (b"\xcd\xf5", wrong())] {
        let student = folder.join(OsStr::from_bytes(student));
        std::fs::create_dir_all(&student).unwrap();
        std::fs::write(student.join("t.log"), text).unwrap();
    }

    let mut command = place.bare();
    command.arg("judge").arg(folder);
    let output = crate::common::program::run_to_end(command, "");
    assert!(
        output.out.contains("\\xcd\\xf5  violates") && output.out.contains("\\xd5\\xc5  right"),
        "{output:?}"
    );
}

#[test]
fn a_trace_whose_header_is_renamed_or_not_the_first_object_is_not_skipped() {
    let late_header = format!("{{\"level\": \"info\"}}\n{}", wrong());
    let place = class(&[("ann/t1.jsonl", right()), ("ann/t2.log", late_header)]);
    assert_eq!(place.synod(&["judge", "class"]).code, Some(2));

    let renamed = wrong().replacen("\"schema\"", "\"format\"", 1);
    let place = class(&[("ann/t1.jsonl", right()), ("ann/t2.log", renamed)]);
    assert_eq!(place.synod(&["judge", "class", "--rename", "format=schema"]).code, Some(1));
}

#[test]
fn a_harness_may_log_a_crash_at_the_time_of_the_last_step_wherever_its_file_stands() {
    let mut trace = Trace::new(THREE);
    let state = json!({"role": "candidate", "current_term": 1, "voted_for": "a"});
    trace.line("a", json!({"kind": "timeout", "time": 1_760_000_000_000_u64}), &state);
    let own = text(&trace);

    let header = own.lines().next().unwrap();
    let crash = json!({
        "kind": "crash", "node": "a", "time": 1_760_000_000_000_u64,
        "states": {"a": {"up": false, "role": "follower", "current_term": 1, "voted_for": "a"}},
    });
    let place = class(&[("a.jsonl", own.clone()), ("harness.jsonl", format!("{header}\n{crash}"))]);
    for [first, second] in [["a", "harness"], ["harness", "a"]] {
        place
            .synod(&["judge", &format!("class/{first}.jsonl"), &format!("class/{second}.jsonl"), AS_PART])
            .good();
    }
}
