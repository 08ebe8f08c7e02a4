//! `synod linearizable` on histories as exams, textbooks, spreadsheets and tools write them.

use crate::common::program::{ProcessOutput, run};
use crate::common::tier::Thin;
use serde_json::{Value, json};

pub fn check(input: &[u8], options: &[&str]) -> ProcessOutput {
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join("history"), input).unwrap();
    run(
        &folder.path().join("state"),
        folder.path(),
        "en",
        &[&["linearizable", "history"], options].concat(),
        "",
    )
}

pub fn report(input: &str, options: &[&str]) -> Value {
    let output = check(input.as_bytes(), &[options, &["--json"]].concat());
    serde_json::from_str(&output.out).unwrap_or_else(|_| panic!("{input}: {output:?}"))
}

#[test]
fn a_client_that_starts_when_it_ends_keeps_its_order() {
    let stale = report("A 0 2 write x 1\nA 2 4 write x 2\nA 4 6 read x 1", &[]);
    assert_eq!((&stale["linearizable"], &stale["sequentially_consistent"]), (&json!(false), &json!(false)));
    assert_eq!(report("A 0 2 write x 1\nB 2 4 write x 2\nC 4 6 read x 1", &[])["linearizable"], true);
    // Each key alone has a valid order.
    let crossed = report("A 0 2 write x 1\nA 2 4 read y nil\nB 0 2 write y 1\nB 2 4 read x nil", &[]);
    assert_eq!((&crossed["linearizable"], &crossed["prefix"]["all_keys"]), (&json!(false), &json!(true)));
}

#[test]
fn initial_values_come_from_the_file_or_the_option() {
    let jepsen = "0 :invoke :read [:k nil]\n0 :ok :read [:k 0]\n1 :invoke :write [:j 0]\n1 :ok :write [:j 0]";
    let output = check(jepsen.as_bytes(), &[]);
    assert!(output.code == Some(3) && output.out.contains("--initial :k=0"), "{output:?}");
    for (input, options, expected) in [
        (jepsen, &["--initial", ":k=0"][..], true),
        (jepsen, &["--initial", "0"], true),
        (jepsen, &["--initial", ":j=0", "--initial", ":k=nil"], false),
        ("Initially, x = y = -1.\nA 0 1 read x -1\nA 2 3 read y -1", &[], true),
        ("initially x = 0\nA 0 1 read x nil", &[], false),
        ("initially x = 0\nA 0 1 read x -1", &["--initial", "-1"], true),
        ("A 0 1 append x c\nA 2 3 read x \"a bc\"", &["--initial", "a b"], true),
        ("A 0 1 read x 1\nA 0 1 read y 2", &["--initial", "x=1,y=2"], true),
    ]
    .thin(3)
    {
        assert_eq!(report(input, options)["linearizable"], expected, "{input} {options:?}");
    }
    assert_eq!(report("A 0 1 write x 1\nB 2 3 read x nil", &[])["unwritten"], Value::Null);
}

#[test]
fn an_open_read_lists_its_values() {
    for (input, values) in [
        ("A 0 6 append k p\nB 3 9 append k q\nC 10 12 read k ?", json!(["pq", "qp"])),
        ("A 0 1 write k 1\nB 2 ? write k 2\nC 2 3 get(k) -> ?", json!(["1", "2"])),
        ("C1: |-Wx1-| |-Wx2-|\nC2:   |--Rx?--|", json!([null, "1", "2"])),
        ("P1: W(x)a W(y)b\nP2: R(y)b R(x)?", json!(["a"])),
    ]
    .thin(3)
    {
        let read = &report(input, &[])["open_reads"][0];
        assert_eq!((&read["values"], &read["complete"]), (&values, &json!(true)), "{input}");
    }
    assert!(check(b"A 0 1 write k 1\nB 0 1 read k ?", &[]).out.contains("may return: nil, 1"));
    assert_eq!(report("A 0 1 write k 1\nB 0 1 read k \"?\"", &["--initial", "nil"])["linearizable"], false);
}

#[test]
fn rows_without_times_are_judged_only_for_sequential_consistency() {
    let rows = "P1: W(x)a\nP2:   W(x)b\nP3:     R(x)b R(x)a\nP4:     ";
    let (valid, invalid) = (format!("{rows}R(x)b R(x)a"), format!("{rows}R(x)a R(x)b"));
    assert_eq!([&valid, &invalid].map(|text| check(text.as_bytes(), &[]).code), [Some(0), Some(1)]);
    assert!(check(valid.as_bytes(), &[]).out.contains("linearizability was not checked"));
    assert_eq!(report(&valid, &[])["linearizable"], Value::Null);
    assert_eq!(report(&invalid, &[])["verdict"], "not-sequentially-consistent");
}

#[test]
fn a_number_differs_from_a_string_in_edn_and_json() {
    let edn = "0 :invoke :write 4\n0 :ok :write 4\n1 :invoke :read nil\n1 :ok :read \"4\"";
    let event =
        |kind: &str, f: &str, value: Value| json!({"process": 0, "type": kind, "f": f, "value": value});
    let events = |read: Value| {
        [
            event("invoke", "write", json!(4)),
            event("ok", "write", json!(4)),
            event("invoke", "read", Value::Null),
            event("ok", "read", read),
        ]
    };
    assert_eq!(report(edn, &[])["linearizable"], false);
    assert!(!check(edn.as_bytes(), &[]).out.contains("--initial"));
    assert_eq!(report(&json!(events(json!("4"))).to_string(), &[])["linearizable"], false);
    assert_eq!(
        report(&events(json!(4)).map(|event| event.to_string()).join("\n"), &[])["linearizable"],
        true
    );
}

#[test]
fn a_transaction_takes_effect_at_once() {
    let history = |y: &str| {
        format!(
            "0 :invoke :txn [[:w :x 1] [:w :y 1]]\n1 :invoke :txn [[:r :x nil] [:r :y nil]]\n1 :ok :txn [[:r :x 1] [:r :y {y}]]"
        )
    };
    assert_eq!(
        ["1", "nil"].map(|y| report(&history(y), &["--initial=nil"])["linearizable"].clone()),
        [true, false]
    );
}

#[test]
fn logs_may_hold_errors_and_other_encodings() {
    for (input, code, message) in [
        (&b"INFO jepsen.util - 0 :invoke :write 1\nIOException: \xcf\xb5\xcd\xb3"[..], 3, "no operation succeeded"),
        (b"0 :invoke :write 1\n0 :info :write 1 bad reply:\n\n{:key 1}\n1 :invoke :read nil\n1 :ok :read 1", 0, "(2 operations)"),
        (b"0 :invoke :read nil\n0 :fail :read nil", 3, "no operation succeeded"),
        (b"[{:process :nemesis, :type :info, :f :kill}]", 3, "no operation succeeded"),
        (b"10:00:00 INFO [main] jepsen.core: Running test", 2, "This Jepsen log has no operations"),
        (b"INFO jepsen.util - 0 :invoke :write \"\xcf\"", 2, "not valid UTF-8"),
    ].thin(3) {
        let output = check(input, &[]);
        assert!(output.code == Some(code) && (output.out.contains(message) || output.err.contains(message)), "{output:?}");
    }
}
