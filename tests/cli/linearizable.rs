//! `synod linearizable`: its output, its exit statuses, and the files that it accepts.

use crate::common::program::{ProcessOutput, assert_in_order, run, synod};
use crate::common::tier::Thin;
use serde_json::{Value, json};

const STALE: &str = "A 0 1 write x 1\nA 2 3 write x 2\nC 2 9 write x 3\nB 4 5 read x 1\nB 6 7 write y 1\n";

/// Checks a history from standard input.
fn check(input: &str, options: &[&str]) -> ProcessOutput {
    synod("en", &[&["linearizable", "-"], options].concat(), input)
}

fn check_file(bytes: &[u8]) -> ProcessOutput {
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join("history"), bytes).unwrap();
    run(&folder.path().join("state"), folder.path(), "en", &["linearizable", "history"], "")
}

#[test]
fn the_history_in_the_help_is_linearizable() {
    for (language, verdict) in [("en", "Linearizable (6 operations)."), ("zh", "线性一致（共 6 个操作）。")]
    {
        let help = synod(language, &["help", "histories"], "").out;
        let lines: Vec<&str> = help.lines().filter(|line| line.starts_with("  ")).collect();
        let output = synod(language, &["linearizable", "-"], &lines.join("\n"));
        assert_eq!(output.code, Some(0), "{output:?}");
        assert_in_order(
            &output.out,
            &[verdict, "●", "╌?", "1. A write x 1", "2. B read x → 1", "5. C read z → nil"],
        );
    }
}

#[test]
fn json_has_the_order_or_the_prefix() {
    let report = |input| serde_json::from_str::<Value>(&check(input, &["--json"]).out).unwrap();
    let lines = |rows: &Value| {
        rows.as_array().unwrap().iter().map(|row| row["line"].as_u64().unwrap()).collect::<Vec<_>>()
    };
    let valid = report("A 0 5 cas x 1 2 ok\nB 1 2 write x 1");
    assert_eq!((&valid["verdict"], lines(&valid["order"])), (&json!("linearizable"), vec![2, 1]));
    let cas = json!({"line": 1, "client": "A", "start": 0, "end": 5, "key": "x", "operation": "cas", "value": "2",
        "expected": "1", "succeeded": true});
    assert_eq!(valid["order"][1], cas);
    let stale = report(STALE);
    assert_eq!((&stale["linearizable"], &stale["sequentially_consistent"]), (&json!(false), &json!(true)));
    assert_eq!(lines(&stale["prefix"]["operations"]), [1, 2, 3, 4]);
    assert_eq!(
        (&stale["prefix"]["last"]["line"], &stale["prefix"]["operations"][2]["end"]),
        (&json!(4), &Value::Null)
    );
    assert_eq!(report("A 0 1 write x 1\nA 2 3 read x nil")["sequentially_consistent"], false);
}

#[test]
fn long_histories_are_shown_in_part_unless_all_is_given() {
    let writes: String = (0..40).map(|time| format!("A {time} {time} write x {time}\n")).collect();
    for (history, note, rows) in
        [(writes.clone(), "the first 16", 40), (writes + "B 50 51 read x 0", "the last 16", 41)]
    {
        let (part, all) = (check(&history, &[]).out, check(&history, &["--all"]).out);
        let count =
            |out: &str| out.lines().filter(|line| line.contains(": A ") || line.contains(": B ")).count();
        assert_eq!((count(&part), count(&all)), (16, rows), "{part}{all}");
        assert!(part.contains(note) && !all.contains(note), "{part}{all}");
    }
}

#[test]
fn each_of_many_unanswered_writes_takes_effect_at_most_once() {
    let pairs: String =
        (0..70).map(|at| format!("A {at} ? write x {at}\nB {at} {at} read x {at}\n")).collect();
    assert_eq!(check(&pairs, &[]).code, Some(0));
    assert_eq!(check(&(pairs + "B 80 81 read x 32"), &[]).code, Some(1));
}

#[test]
fn values_cannot_control_the_terminal_and_ascii_is_only_ascii() {
    for (options, status) in [(&[][..], 3), (&["--initial", "nil"], 1)] {
        let output = check("\u{1b}[2J 0 1 read \u{202e}x \"\u{1b}[31m\\n\"", options);
        assert!(output.code == Some(status) && !output.out.contains(['\u{1b}', '\u{202e}']), "{output:?}");
    }
    assert!(!check("A 0 1 \u{1b}[2J", &[]).err.contains('\u{1b}'));
    assert!(
        check(STALE, &["--ascii"]).out.is_ascii() && check("A 0 1 read x nil", &["--ascii"]).out.is_ascii()
    );
}

#[test]
fn files_are_read_in_the_encodings_that_editors_save() {
    let expected = check(STALE, &[]).out;
    let windows = format!("\u{feff}{}", STALE.trim_end().replace('\n', "\r\n"));
    let utf16: Vec<u8> = windows.encode_utf16().flat_map(u16::to_le_bytes).collect();
    assert_eq!([check_file(windows.as_bytes()).out, check_file(&utf16).out], [expected.clone(), expected]);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn unreadable_input_gets_its_line_and_the_cause() {
    for (output, message) in [
        (
            check_file(b"A 0 1 write x 1\nB 2 1 read x 1"),
            "history:2:5: The end time 1 is before the start time.",
        ),
        (check_file(b"A 0 1 write x 1\nB 2 3 read x \xff"), "history:2:1: This line is not valid UTF-8."),
        (
            check("0 :ok :read 1", &["--json"]),
            "-:1:1: Process 0 completes an operation that it has not invoked.",
        ),
        (check("", &[]), "-:1:1: The history has no operations"),
        (check("", &["--timeout", "0"]), "`--seconds` must be at least 1"),
        (synod("en", &["linearizable", "missing"], ""), "missing"),
        (check_file(&vec![b' '; (64 << 20) + 1]), "history exceeds the size limit of 64 MiB."),
    ]
    .thin(3)
    {
        assert!(
            output.code == Some(2) && output.out.is_empty() && output.err.contains(message),
            "{output:?}"
        );
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_hard_history_is_undecided() {
    let pairs: String =
        (0..60).map(|value| format!("A 0 1 write x {value}\nB 0 1 read x {value}\n")).collect();
    let output = check(&(pairs + "C 2 3 read x 1\nC 4 5 read x 2"), &["--timeout", "1"]);
    assert!(output.code == Some(3) && output.out.starts_with("Undecided"), "{output:?}");
}

#[test]
fn times_may_have_decimals() {
    // 0.25 is before 0.3, although 25 is greater than 3.
    for stale in [
        "A 0.1 0.25 write x 1\nB 0.3 2 read x nil",
        "A [0.1, 0.25] write x 1\nB 0.3..2 read x nil",
        "client;start;end;op\nA;0,1;0,25;put(x,1)\nB;0,3;2;get(x) -> nil",
    ]
    .thin(3)
    {
        let output = check(stale, &[]);
        assert_eq!(output.code, Some(1), "{output:?}");
        assert_in_order(&output.out, &["0.1 ", "0.25 ", "0.3 ", "ends at time 2 "]);
        let report: Value = serde_json::from_str(&check(stale, &["--json"]).out).unwrap();
        let last = &report["prefix"]["last"];
        assert_eq!((&last["start"], &last["end"]), (&json!(0.3), &json!(2)));
    }
    assert_eq!(check("A 0.1 0.30 write x 1\nB 0.3 2 read x nil", &[]).code, Some(0));
    assert_eq!(check("A 1.125 2.500 write x 1\nB 3.000 4.000 read x 1", &[]).code, Some(0));
    let ambiguous = check("A 1 900 write x 1\nB 1.000 2.000 read x nil", &[]);
    assert!(ambiguous.code == Some(2) && ambiguous.err.contains("thousands separator"), "{ambiguous:?}");
}

#[test]
fn lines_may_be_numbered_and_writes_may_be_assignments() {
    let expected = check("A 0 4 write r 1\nB 5 6 read r 1", &["--json"]).out;
    for text in [
        "1. A 0 4 r := 1\n2. B 5 6 read r 1",
        "9) A [0, 4] r:=1\n10) B [5, 6] get(r) -> 1",
        "(1) A 0 4 r ← 1\n(2) B 5 6 R(r)1",
        "1 A 0 4 r <- 1\n2 B 5 6 read r 1",
        "1,A,0,4,r := 1\n2,B,5,6,read,r,1",
    ]
    .thin(3)
    {
        assert_eq!(check(text, &["--json"]).out, expected, "{text}");
    }
    assert_eq!(check("1. P1: x := 1  x := 2\n2. P2: R(x)2 R(x)1", &[]).code, Some(1));
    assert_eq!(check("1: x := 1  x := 2\n2: R(x)1 R(x)2", &[]).code, Some(0));
    assert_eq!(check(" 9. A: |- x := 1 -|\n10. B:              |-R(x)nil-|", &[]).code, Some(1));
}
