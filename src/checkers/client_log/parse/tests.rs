//! What each format means, and where errors are reported.

use super::{ClientHistory, MAX_OPERATIONS, Overrides, ParseError};
use crate::model::linearizability::operation::Operation;

fn parse(text: &str) -> Result<ClientHistory, ParseError> {
    super::parse(text, &Overrides::default())
}

/// Each operation as `line: client start end label`.
fn read(text: &str) -> Vec<String> {
    parse(text).unwrap().operations.iter().map(describe).collect()
}

fn describe(operation: &Operation) -> String {
    let (start, end) = operation.times();
    let end = end.map_or("?".into(), |end| end.to_string());
    format!("{}: {} {start} {end} {}", operation.line, operation.client, operation.label())
}

#[test]
fn typed_histories_have_comments_strings_and_missing_replies() {
    let text = "# client start end operation\n\nA 0 4 write x \"a \\\"b\\\" #\"  # why\n\tB 2 6 read x nil\nB 7 9 cas x 1 \"nil\" fail\n\
                C 5 ? read x\nD 5 ? cas x 1 2\nA 10 12 append y a#1";
    let expected = [
        r#"3: A 0 4 write x "a \"b\" #""#,
        "4: B 2 6 read x → nil",
        r#"5: B 7 9 cas x 1 "nil" → fail"#,
        "6: C 5 ? read x",
        "7: D 5 ? cas x 1 2",
        r#"8: A 10 12 append y "a#1""#,
    ];
    assert_eq!(read(text), expected);
}

/// The byte offsets at which a text can be cut.
fn boundaries(text: &str) -> impl Iterator<Item = usize> {
    (0..=text.len()).filter(move |index| text.is_char_boundary(*index))
}

/// The operations without their line numbers.
fn operations(text: &str) -> Vec<String> {
    read(text).iter().map(|line| line.split_once(": ").unwrap().1.into()).collect()
}

#[test]
fn operations_may_be_written_in_many_ways() {
    for (label, spellings) in [
        (
            "write x 1",
            "PUT x 1 · put(x,1) · W(x)1 · Wx1 · w(x, 1) → ok · x.write(1) · write x=1 · set x := 1 · W1(x=1) · write（x，１）",
        ),
        (
            "read x → 1",
            "get(x) -> 1 · read x → 1 · read x ->1 · R(x):1 · rx1 · Rx=1 · x.read() returns 1 · read x: 1 · R(x,1) · 读 x 1",
        ),
        ("read x → nil", "read x NIL · get(x) = null · R(x)⊥"),
        ("write x \"a b\"", "write x “a b” · put('x', 'a b') · W(x)\"a b\""),
        ("cas x 1 2 → fail", "CAS(x, 1, 2) -> false · x.cas(1, 2): fail · cas x 1 2 → failed"),
        ("write a:b f(1),2", "write a:b f(1),2"),
        ("write 1", "write(1) · W(1) ok"),
        ("read → 1", "read() → 1 · R(1)"),
    ] {
        for spelling in spellings.split(" · ") {
            assert_eq!(operations(&format!("A 0 4 {spelling}")), [format!("A 0 4 {label}")], "{spelling}");
        }
    }
}

#[test]
fn tables_may_have_any_delimiter_and_order_of_columns() {
    for text in [
        "A,0,4,write,x,1\nB,5,?,read,x",
        "A: [0, 4] put(x,1)\nB: 5–∞ get(x)",
        "Lab 3;;\n\nKey;Value;Op;Client ID;Start (ms);End (ms);Note\nx;1;write;A;0;4.0;why not\n;;;\nx;;read;B;5;;",
        "\"client\",\"start\",\"end\",\"op\"\n\"A\",\"0\",\"4\",\"put(x, 1)\"\n\"B\",\"5\",\"\",\"get(x)\"",
        "| process | call | return | operation | result |\n|---|---|---|---|---|\n| A | 0 | 4 | put(x,1) | ok |\n| B | 5 | ? | get(x) | |",
        "```text\nA 0 4 write x 1\nB 5 ? read x\n```",
        "client start end operation\nA 0 4 write x 1\nB 5 ? read x",
        "客户端，开始时间，结束时间，操作，键，值\nA，0，4，写，x，1\nB，5，？，读，x，",
    ] {
        assert_eq!(operations(text), ["A 0 4 write x 1", "B 5 ? read x"], "{text}");
    }
}

#[test]
fn columns_are_the_times_of_a_drawing() {
    let expected = ["C1 5 13 write x 1", "C1 13 21 write x 2", "C2 7 19 read x → 1", "C2 21 ? write y 3"];
    for text in [
        "C1: |--Wx1--|--Wx2--|\nC2:   [-get(x)->1-] |--Wy3--?\n    time ----->",
        "    ├─W(x)1─┼─W(x)2─┤\n      <--R(x) 1---> <-- W(y)3",
    ] {
        assert_eq!(operations(text), expected, "{text}");
    }
    assert_eq!(operations("乙：\n甲：|Wx1|"), ["甲 5 9 write x 1"]);
}

/// Process, type, function and value: a write, a failure, a timeout, a read, and an operation that never completes.
const EVENTS: [[&str; 4]; 10] = [
    ["0", ":invoke", ":write", "[7 1]"],
    ["1", ":invoke", ":cas", "[7 [5 6]]"],
    [":nemesis", ":info", ":start", "[:isolated {\"n1\" #{\"n2\"}}]"],
    ["0", ":ok", ":write", "[7 1]"],
    ["1", ":fail", ":cas", "[7 [5 6]]"],
    ["1", ":invoke", ":cas", "[7 [1 2]]"],
    ["1", ":info", ":cas", ":timed-out"],
    ["0", ":invoke", ":read", "[7 nil]"],
    ["0", ":ok", ":read", "[7 2]"],
    ["2", ":invoke", ":write", "[8 3]"],
];

#[test]
fn every_layout_of_a_jepsen_history_reads_the_same() {
    let expected = ["1: 0 0 3 write 7 1", "6: 1 5 ? cas 7 1 2", "8: 0 7 8 read 7 → 2", "10: 2 9 ? write 8 3"];
    let maps = |tag: &str| {
        let map = |[process, kind, f, value]: [&str; 4]| {
            format!(
                "{tag}{{:type {kind}, :f {f}, :value {value}, :error [:x \"]\" \\)], :process {process}}} ; note\n"
            )
        };
        EVENTS.map(map).concat()
    };
    for text in [maps(""), maps("#jepsen.history.Op"), format!("[{}]", maps("")), format!("({})", maps(""))] {
        assert_eq!(read(&text), expected, "{text}");
    }
    for prefix in [
        "",
        "INFO  jepsen.util - ",
        "INFO [2024-01-02 03:04:05,678] jepsen worker 0 - jepsen.util ",
        "2024-01-02 03:04:05,678{GMT}\tINFO\t[jepsen worker 0] jepsen.print: ",
    ] {
        let text =
            EVENTS.map(|event| format!("{prefix}{}\t[:error it's \"not EDN\n", event.join("\t"))).concat();
        let others = if prefix.is_empty() { "" } else { "INFO jepsen.core - Analyzing...\n{:valid? true}" };
        assert_eq!(read(&(text + others)), expected, "{prefix}");
    }
}

#[test]
fn jepsen_values_belong_to_one_register_or_to_a_key() {
    let register = "0 :invoke :cas [1 2]\n0 :ok :cas [1 2]\n0 :invoke :write [3, 4]\n1 :invoke :read nil\n1 :ok :read [3 4]";
    assert_eq!(
        read(register),
        ["1: 0 0 1 cas 1 2 → ok", "3: 0 2 ? write \"[3 4]\"", "4: 1 3 4 read → \"[3 4]\""]
    );
    let keyed = "{:process 0 :type :invoke :f :append :key \"k\" :value \"a b\"}\n\
                 {:process 1 :type :invoke :f :get :key \"k\"} {:process 1 :type :ok :f :get\n:key \"k\" :value \"\"}";
    assert_eq!(read(keyed), ["1: 0 0 ? append k \"a b\"", "2: 1 1 2 read k → \"\""]);
}

#[test]
fn errors_have_a_line_a_column_and_a_cause() {
    for (text, expected) in [
        ("# nothing", "1:1 empty"),
        ("[]", "1:1 empty"),
        ("A 0 1 read x 1\nA 2", "2:4 incomplete"),
        ("甲 -1 1 read x 1", "1:3 start"),
        ("A 0 1.5.2 read x 1", "1:5 end"),
        ("A 0 18446744073709551615 read x 1", "1:5 late"),
        ("A 5 4 read x 1", "1:5 backward"),
        ("A 0 1 raed x 1", "1:7 operation"),
        ("A 0 1 read x # 1", "1:13 usage-read"),
        ("A 0 1 write x", "1:14 usage-write"),
        ("A 0 1 append", "1:13 usage-append"),
        ("A 0 1 append x nil", "1:16 append-nil"),
        ("A 0 1 cas x 1 2", "1:16 usage-cas"),
        ("A 0 1 cas x 1 2 yes", "1:17 cas-result"),
        ("A 0 1 write x a b", "1:17 extra"),
        ("A 0 1 write x \"a\n\"", "1:15 unclosed"),
        ("{:process 0 :type :invoke :f :read}\n{:process 0", "2:1 unclosed"),
        ("\n[{:process 0 :type :invoke :f :read}", "2:1 unclosed"),
        ("{:value [1}", "1:11 unexpected"),
        ("{:process 0 :type :invoke :f :read}\n7", "2:1 not-a-map"),
        ("{:process 0 :type}", "1:13 no-value"),
        ("{:process 0 :type :invoke :f :write}", "1:30 no-value"),
        ("{:process 0 :f :read}", "1:1 fields"),
        ("0 :invoke :read nil\n0 :ok :read", "2:1 log-line"),
        ("0 :invoke :read nil\nhello", "2:1 log-line"),
        ("0 :invoke :read nil\n0 :okay :read 1", "2:3 type"),
        ("0 :invoke :add 1", "1:11 function"),
        ("0 :invoke :txn [[:append 1 2]]", "1:17 transaction"),
        ("[{\"process\": 0,\n \"type\": \"done\", \"f\": \"read\"}]", "2:10 type"),
        ("A 0 1 write x 1\nB: R(x)1", "2:1 mixed"),
        ("A: |--Wx1--|\nB: R(x)1", "2:1 mixed"),
        ("A:\t|--Wx1--|", "1:3 tab"),
        ("A: |--Rx1--| 2", "1:14 outside-bar"),
        ("A: W(x)1 W(y)", "1:1 some-keys"),
        ("A: R(x) R(x)1", "1:8 usage-read"),
        ("A 0 1 put(x, 1", "1:7 unclosed-call"),
        ("initially x 0", "1:11 initial"),
        ("A,1,4.000,write,x,1", "1:1 thousands"),
        ("A 900 4.000 write x 1", "1:7 thousands"),
        ("A 1.25 1.2 write x 1", "1:8 backward"),
        ("A 0 0.5 write x 1\nA 1 9223372036854775807 read x 1", "2:1 late"),
        ("1. A 0 4 raed x 1", "1:10 operation"),
        ("A,0,4,read,x", "1:13 usage-read"),
        ("0 :ok :read 1", "1:1 not-invoked"),
        ("0 :invoke :read nil\n0 :invoke :read nil", "2:1 still-waiting"),
        ("0 :invoke :read nil\n0 :ok :write 1", "2:7 mismatch"),
        ("0 :invoke :read [1 nil]\n0 :ok :read [2 5]", "2:14 mismatch"),
        ("0 :invoke :cas 5", "1:16 cas-pair"),
        ("0 :invoke :read [1 nil]\n1 :invoke :write 5", "2:18 key-pair"),
    ] {
        let error = parse(text).unwrap_err();
        assert_eq!(
            format!("{}:{} {}", error.line, error.column, error.message_key.split_once('.').unwrap().1),
            expected,
            "{text}"
        );
    }
}

#[test]
fn cut_and_deeply_nested_input_never_panics() {
    let others = ["{\"é\":null}", "é：├─Ré→“é”─┤ <Wx1> [", "é｜0｜？｜W（é，‘é’）\ninit é＝é。"];
    for text in others {
        for cut in boundaries(text) {
            for part in [&text[..cut], &text[cut..]] {
                assert!(parse(part).err().is_none_or(|error| error.line <= 2));
            }
        }
    }
    assert_eq!(
        parse(&format!("{{:value {}", "[".repeat(50_000))).unwrap_err().message_key,
        "linearizable.unclosed"
    );
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn no_part_of_a_history_in_mixed_formats_panics() {
    let text = "[#a{:process 0, :type :invoke, :f :cas, :value [\"é\\\"\" [\\é #{1}]]}] ; é\n0 :ok :read [1 \"é\"]\nA 0 ? cas \"é\\é\" 1 2";
    for start in boundaries(text) {
        for end in boundaries(text).filter(|end| *end >= start) {
            assert!(parse(&text[start..end]).err().is_none_or(|error| error.line <= 3));
        }
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_a_history_has_a_size_limit() {
    for (operation, lines) in [("A 0 1 read x 1\n", 1), ("0 :invoke :read nil\n0 :ok :read 1\n", 2)] {
        assert_eq!(parse(&operation.repeat(MAX_OPERATIONS)).unwrap().operations.len(), MAX_OPERATIONS);
        let error = parse(&operation.repeat(MAX_OPERATIONS + 1)).unwrap_err();
        assert_eq!((error.message_key, error.line), ("linearizable.too-long", lines * MAX_OPERATIONS + 1));
    }
}
