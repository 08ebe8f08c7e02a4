//! Tests how `synod judge` reads its input: encodings, limits, very large indexes and directories.

use crate::common::program::{ProcessOutput, run};
use crate::common::tier::Thin;
use crate::judge::{AS_PART, HEADER, judge, state, student};
use crate::judge_missing_lines::verdict_of;
use serde_json::{Value, json};

/// Runs synod in a directory with these files.
fn synod(files: &[(&str, &[u8])], arguments: &[&str], input: &str) -> ProcessOutput {
    let folder = tempfile::tempdir().unwrap();
    for (name, bytes) in files {
        let path = folder.path().join(name);
        std::fs::create_dir_all(path.parent().unwrap()).unwrap();
        std::fs::write(path, bytes).unwrap();
    }
    run(&folder.path().join("state"), folder.path(), "en", arguments, input)
}

fn votes_twice() -> String {
    [HEADER.into(), state("b", "follower", 4, "a"), state("b", "follower", 4, "c")].join("\n")
}

#[test]
fn every_encoding_and_line_end_gives_the_same_report() {
    let expected = judge(&[("run", votes_twice())], &[]).out;
    assert!(expected.starts_with("run:3: Raft does not allow"), "{expected}");
    let windows = votes_twice().replace('\n', "\r\n") + "\r\n";
    let utf16 =
        |text: String, unit: fn(u16) -> [u8; 2]| text.encode_utf16().flat_map(unit).collect::<Vec<u8>>();
    for bytes in [
        votes_twice().replace('\n', "\r").into_bytes(),
        format!("\u{feff}{windows}").into_bytes(),
        utf16(format!("\u{feff}{windows}"), u16::to_le_bytes),
        utf16(format!("\u{feff}{windows}"), u16::to_be_bytes),
    ] {
        assert_eq!(synod(&[("run", &bytes[..])], &["judge", "run"], "").out, expected);
    }
}

#[test]
fn bytes_that_are_not_utf8_are_refused_in_a_step_and_harmless_in_other_output() {
    let with_line = |line: &[u8]| {
        let bytes = [votes_twice().as_bytes(), b"\n", line, b"\n"].concat();
        synod(&[("run", &bytes[..])], &["judge", "run"], "")
    };

    let step = with_line(b"{\"kind\": \"client_request\", \"node\": \"a\", \"command\": \"x=M\xfcller\"}");
    assert_eq!(step.code, Some(2), "{step:?}");
    assert!(
        step.err.starts_with("run:4:1: This line is not valid UTF-8. Save the file as UTF-8."),
        "{step:?}"
    );

    let skipped: [&[u8]; 5] = [
        b"{\"kind\": \"crash\", \"node\": \"a\", \"msg\": \"caf\xe9 stops\"}",
        b"caf\xe9 started",
        b"{\"level\": \"info\", \"text\": \"caf\xe9 started\"}",
        b"caf\xe9 {\"kind\": \"crash\", \"node\": \"a\"}",
        b"{\"kind\": \"client_request\", \"node\": \"a\", \"command\": \"x=\xe9\xa2",
    ];
    for line in skipped.thin(3) {
        let output = with_line(line);
        assert!(output.code == Some(1) && output.out.starts_with("run:3: Raft does not allow"), "{output:?}");
    }
}

#[cfg(unix)]
#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn an_endless_line_is_refused_with_the_limit() {
    let done = synod(&[], &["judge", "/dev/zero"], "");
    assert!(done.code == Some(2) && done.err.contains("longer than 64 MiB"), "{}", done.err);
}

/// A run whose nodes all start from a snapshot that ends at `base`. Its entries follow that snapshot.
fn after_snapshot(lines: &[String], base: u64) -> Vec<String> {
    fn shift(name: &str, value: &mut Value, base: u64) {
        let is_index = name.ends_with("index") || name == "leader_commit";
        match value {
            Value::Number(index) if is_index => *value = json!(index.as_u64().unwrap() + base),
            Value::Number(term) if name.ends_with("term") => *value = json!(term.as_u64().unwrap() + 1),
            Value::Array(all) => all.iter_mut().for_each(|value| shift(name, value, base)),
            Value::Object(all) => {
                all.iter_mut().for_each(|(key, value)| shift(if is_index { name } else { key }, value, base));
            }
            _ => {}
        }
    }
    let state =
        json!({"current_term": 1, "snapshot": {"index": base, "term": 1}, "log": [], "commit_index": base});
    let convert = |line: &String| {
        let mut line: Value = serde_json::from_str(line).unwrap();
        shift("", &mut line, base);
        if line.get("schema").is_some() {
            line["initial"] = json!({"s0": state, "s1": state, "s2": state});
        }
        // A leader starts with a match index of 0, and not with that of the snapshot.
        line.to_string().replace("match_index\":{", "lengths\":{")
    };
    lines.iter().map(convert).collect()
}

#[test]
fn huge_indexes_do_not_change_a_verdict() {
    for (mistake, expected) in [("", "right"), ("old-message-deletes", "wrong")].thin(2) {
        let acts = |seed| {
            let mut run = student::Run::new(mistake, seed);
            (0..300).for_each(|_| run.step());
            (run.acted || mistake.is_empty()).then_some(run.lines)
        };
        let lines = (1..).find_map(acts).unwrap();
        let [small, huge] = [5, 4_000_000_000_000].map(|base| verdict_of(&after_snapshot(&lines, base)));
        assert_eq!((small.0, huge.0), (expected, expected), "{}\n{}", small.1, huge.1);
        assert_eq!(small.1.split(' ').next(), huge.1.split(' ').next());
        assert!(huge.1.contains("index 4000000000000 appears as 5"), "{}", huge.1);
    }
}

#[test]
fn a_follower_may_catch_up_over_a_huge_distance_even_in_a_pipe() {
    let install = |index: u64| {
        let message = json!({
            "type": "install_snapshot", "from": "a", "to": "b", "term": 1,
            "last_included_index": index, "last_included_term": 1,
        });
        let state = json!({"snapshot": {"index": index, "term": 1}, "log": [], "commit_index": index});
        json!({"message": message, "states": {"b": state}}).to_string()
    };
    let start = json!({"states": {"b": {"current_term": 1, "log": [{"term": 1}], "commit_index": 1}}});
    let trace = [HEADER.into(), start.to_string(), install(7_000_000_000), install(9_000_000_000)].join("\n");
    let done = synod(&[], &["judge", "-", AS_PART], &trace);
    assert!(
        done.code == Some(0) && done.out.starts_with("No violation was found in 3 steps"),
        "{}",
        done.out
    );
}

#[test]
fn a_missing_term_is_reported_and_not_read_as_zero() {
    let reply =
        json!({"type": "append_entries_response", "from": "b", "to": "a", "success": true, "match_index": 1});
    let sends = json!({"node": "b", "sent": [reply]}).to_string();
    let entry = json!({"states": {"b": {"log": [{"index": 1, "command": "x"}]}}}).to_string();
    for (last, expected_text) in [
        (json!({"message": reply}).to_string(), "run:3: The message cannot be checked without its term"),
        (entry, "run:3: A log entry has no term"),
    ] {
        let (verdict, report) = verdict_of(&[HEADER, &sends, &last]);
        assert!(
            verdict == "unread" && report.starts_with("No verdict") && report.contains(expected_text),
            "{report}"
        );
    }
}

#[test]
fn an_unknown_field_is_named_once() {
    let state = json!({"role": "follower", "current_term": 1, "voted_for": null, "log": [], "commit_index": 0, "tag": 1});
    let line = json!({"tag": 1, "states": {"b": state}}).to_string();
    let (_, report) = verdict_of(&[HEADER, &line]);
    assert!(report.contains("Ignored unknown field: tag."), "{report}");
}

#[test]
fn stored_votes_for_addresses_do_not_prevent_a_verdict() {
    let stored = |term: u64| {
        json!({"states": {"b": {"current_term": term, "voted_for": "10.0.0.2:8300"}}}).to_string()
    };
    let (verdict, report) = verdict_of(&[HEADER, &stored(2)]);
    assert!(verdict == "partly" && report.contains("1 vote was not checked because"), "{report}");
    assert_eq!(verdict_of(&[HEADER, &stored(2), &stored(1)]).0, "wrong");
}

#[test]
fn a_directory_may_contain_the_traces_directly() {
    let (right, wrong) = ([HEADER.into(), state("b", "follower", 4, "a")].join("\n"), votes_twice());
    let files = [
        ("d/TestA.jsonl", right.as_bytes()),
        ("d/TestB.log", wrong.as_bytes()),
        ("d/notes.txt", "to do".as_bytes()),
    ];
    let done = synod(&files, &["judge", "d/", AS_PART], "");
    assert_eq!(
        (done.code, done.out.as_str()),
        (
            Some(1),
            "TestA  right (partly checked)\nTestB  violates: one_vote_per_term (one-vote)  TestB.log:3\n\n\
                   violates: The trace violates a guarantee.\n"
        )
    );
}

#[test]
fn a_directory_without_a_readable_trace_is_an_error() {
    for name in ["d/ada/3A.jsonl", "d/3A.jsonl"] {
        let done = synod(&[(name, "PASS".as_bytes())], &["judge", "d"], "");
        assert!(done.code == Some(2) && done.out.contains("3A: This file is not a trace"), "{}", done.out);
        assert_eq!(synod(&[(name, "PASS".as_bytes())], &["judge", "--json", "d"], "").code, Some(2));
    }
}

#[test]
fn debug_prints_are_refused_with_the_way_to_a_trace() {
    let place = crate::commands::Place::new();
    place.write("debug.log", "0012 node 0 campaigns in term 1\n0016 node 0 leads term 1\n");
    let error = place.synod(&["judge", "debug.log"]).refused();
    assert!(error.contains("debug prints") && error.contains("synod trace-lines"), "{error}");
}

#[test]
fn a_json_document_is_refused_with_the_form_of_a_trace() {
    let objects: Vec<Value> = votes_twice().lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    let array = json!(objects);
    for text in [
        format!("{array:#}"),
        format!("{array}"),
        format!("[\n{}\n]", votes_twice().replace('\n', ",\n")),
        format!("[{}]", votes_twice().replace('\n', ",\n")),
        format!("{:#}\n{:#}", objects[0], objects[1]),
    ]
    .thin(3)
    {
        let error = judge(&[("run", text)], &[]).refused();
        assert!(error.contains("one JSON object on each line"), "{error}");
    }

    let error = judge(&[("run", "[INFO] node 0 leads term 1".into())], &[]).refused();
    assert!(error.contains("debug prints"), "{error}");
    assert_eq!(judge(&[("run", format!("[\n{}", votes_twice()))], &[]).code, Some(1));
}

#[test]
fn traces_beside_the_folders_of_students_are_judged_too() {
    let (right, wrong) = ([HEADER.into(), state("b", "follower", 4, "a")].join("\n"), votes_twice());
    let files = [
        ("class/ann/test.jsonl", right.as_bytes()),
        ("class/roster.json", br#"{"ann": 1, "bob": 2}"#),
        ("class/notes.txt", b"to do"),
        ("class/bob.jsonl", wrong.as_bytes()),
    ];

    let done = synod(&files, &["judge", "--json", "class", AS_PART], "");
    let rows: Vec<Value> = serde_json::from_str(&done.out).unwrap();
    let rows: Value = rows.iter().map(|row| json!([row["student"], row["test"], row["verdict"]])).collect();
    assert_eq!((done.code, rows), (Some(1), json!([["ann", "test", "partly"], ["class", "bob", "wrong"]])));

    let table = synod(&files, &["judge", "class", AS_PART], "").out;
    assert!(table.contains("ann  right (partly checked)\n\nbob  violates"), "{table}");
}

#[test]
fn a_finding_says_that_a_value_was_null() {
    let campaigns = |role: Value, term: Value| {
        let state =
            json!({"role": role, "current_term": term, "voted_for": "a", "log": [], "commit_index": 0});
        verdict_of(&[HEADER, &json!({"kind": "timeout", "node": "a", "states": {"a": state}}).to_string()])
    };
    let (_, report) = campaigns(json!("candidate"), Value::Null);
    assert!(
        report.contains("expected 1, got null") && report.contains("`current_term` is `null`"),
        "{report}"
    );
    let (_, report) = campaigns(Value::Null, json!(1));
    assert!(report.contains("got null") && report.contains("run:2: `role` is `null`"), "{report}");

    // It may stand for a value that has not changed.
    let unchanged = json!({"states": {"b": {"current_term": null}}}).to_string();
    let (verdict, report) = verdict_of(&[HEADER, &state("b", "follower", 4, "a"), &unchanged]);
    assert!(verdict == "partly" && !report.contains("null"), "{report}");
}

#[test]
fn an_allowed_rule_leaves_only_the_guarantee_that_fails() {
    let done = judge(&[("run", votes_twice())], &["--allow", "one-vote"]);
    let lines: Vec<&str> = done.out.lines().collect();
    assert!(lines[0].starts_with("run:3: After this step, a guarantee no longer holds."), "{}", done.out);
    assert!(done.code == Some(1) && lines[1].contains("VIOLATED: One vote per term"), "{}", done.out);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_correct_step_is_not_blamed_for_an_allowed_one() {
    let place = crate::commands::Place::new();
    let script = "cluster raft break=forget-vote\nfire n1 election\ndeliver n1>n2\nkill n2\nrestart n2\n\
                  fire n3 election\ndeliver n3>n2\n";
    place.play(script, &["--quiet", "--trace", "t"]);

    let done = place.synod(&["judge", "t", "--allow", "restart", "--json"]);
    let wrong = &serde_json::from_str::<Value>(&done.out).unwrap()["wrong"];
    assert_eq!((&wrong["rule"], &wrong["guarantee"]), (&Value::Null, &json!("one_vote_per_term")));
    assert!(!done.out.contains("grant-vote"), "{}", done.out);
}
