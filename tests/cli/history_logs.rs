//! `synod linearizable` on the logs of test harnesses: statuses, dates, JSON lines and placeholders for values.

use crate::common::tier::Thin;
use crate::history_notations::{check, report};
use serde_json::{Value, json};

/// Confirms that a read has returned a value that nobody wrote.
const UNWRITTEN: &str = "--accept=unwritten-values";

/// The output as one line, since long sentences are wrapped.
fn text(input: &str, options: &[&str]) -> String {
    let output = check(input.as_bytes(), options);
    (output.out + &output.err).replace('\n', " ")
}

/// A history in which the second write ends with this status, as a table and as JSON lines.
fn logs(column: &str, success: &Value, status: &Value, read: u64) -> [String; 2] {
    let rows = [("A", 0, "put", 1, success), ("A", 2, "put", 2, status), ("B", 4, "get", read, success)];
    let mut table = format!("client,start,end,op,key,value,{column}\n");
    let mut lines = String::new();
    for (client, start, op, value, status) in rows {
        let end = start + 1;
        table += &format!("{client},{start},{end},{op},x,{value},{status}\n");
        let object = json!({"client": client, "start": start, "end": end, "op": op, "key": "x", "value": value, column: status});
        lines += &format!("{object}\n");
    }
    [table, lines]
}

/// Whether the old and the new value may be read after the write.
const NO_EFFECT: [bool; 2] = [true, false];
const UNKNOWN: [bool; 2] = [true, true];
const APPLIED: [bool; 2] = [false, true];

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn only_an_explicit_failure_has_no_effect() {
    for (column, success, status, expected) in [
        ("status", json!("ok"), json!("fail"), NO_EFFECT),
        ("status", json!("ok"), json!("timeout"), UNKNOWN),
        ("status", json!("OK"), json!("Success"), APPLIED),
        ("Status Code", json!(200), json!(503), UNKNOWN),
        ("outcome", json!(":ok"), json!(":info"), UNKNOWN),
        ("error", json!(null), json!("failed to read the reply, connection lost"), UNKNOWN),
        ("err", json!(""), json!("None"), APPLIED),
        ("result", json!("ok"), json!("TimeoutError"), UNKNOWN),
        ("result", json!("ok"), json!("fail"), NO_EFFECT),
    ] {
        for (read, is_linearizable) in [1, 2].into_iter().zip(expected) {
            for log in logs(column, &success, &status, read) {
                assert_eq!(report(&log, &[])["linearizable"], is_linearizable, "{log}");
            }
        }
    }
}

#[test]
fn a_line_may_end_with_its_outcome() {
    for (write, expected) in [
        ("put x 2 timeout", UNKNOWN),
        ("put(x, 2) -> timed out", UNKNOWN),
        ("put x 2 error: connection reset", UNKNOWN),
        ("put x 2 fail # disk full", NO_EFFECT),
        ("put x 2 fail timeout", UNKNOWN),
        ("cas x 1 2 timeout", UNKNOWN),
        ("put x 2 ok", APPLIED),
    ]
    .thin(2)
    {
        for (read, is_linearizable) in [1, 2].into_iter().zip(expected) {
            let log = format!("A 0 1 put x 1 ok\nA 2 3 {write}\nB 4 5 get x {read} ok");
            assert_eq!(report(&log, &[])["linearizable"], is_linearizable, "{log}");
        }
    }
}

#[test]
fn the_verdict_counts_the_outcomes_and_names_ignored_columns() {
    let log = ",op_id,client,start,end,op,key,expected,value,status,error,node\n\
               0,7,A,0,1,cas,x,,1,ok,,n1\n\
               1,8,A,2,3,put,x,,2,fail,refused,n1\n\
               2,9,B,2,3,put,x,,3,fail,request timed out,n2\n\
               3,10,B,4,5,get,x,,3,ok,,n2\n";
    let expected = "Linearizable (3 operations). Outcomes: 2 completed, 1 failed (no effect), 1 unknown (may have taken \
                    effect). Columns: `client`, `start`, `end`, `op` (operation), `key`, `expected`, `value`, `status`, \
                    `error`. Use --column NAME=ROLE to change a role. Ignored columns: `#1`, `node`, `op_id`.";
    assert!(text(log, &[]).contains("Statuses in `status`: `ok` as success (2), `fail` as no effect (2)."));
    assert!(text(log, &[]).starts_with(expected), "{}", text(log, &[]));

    let json = report(log, &[]);
    assert_eq!(json["columns"][5], json!({"name": "op", "role": "operation"}));
    let failures =
        json!({"column": "status", "word": "fail", "meaning": "fail", "recognized": true, "count": 2});
    assert!(json["statuses"].as_array().unwrap().contains(&failures), "{json}");
    assert_eq!(
        json!([json["failed"], json["unknown"], json["ignored_columns"]]),
        json!([1, 1, ["#1", "node", "op_id"]])
    );
}

#[test]
fn a_status_that_is_not_understood_never_passes_for_a_clean_result() {
    let log = |status: &str| format!("client,start,end,op,key,value,status\nA,0,1,get,x,7,{status}");
    assert_eq!(report(&log("fine"), &[])["ambiguity"], json!({"status": "fine"}));
    assert!(text(&log("timeout"), &[]).starts_with("Undecided: no operation succeeded"));
    assert!(text(&log("1"), &[]).contains("history:2:15: The status `1` could mean success or an error."));
}

#[test]
fn dates_are_compared_across_zones_days_and_years() {
    for (write_end, read_start, seconds) in [
        ("2026-12-26T18:09:53.1Z", "2026-12-26T18:09:53.25Z", json!(0.15)),
        ("2026-12-31T23:59:59Z", "2027-01-01T08:00:01+08:00", json!(2)),
        ("2028-02-28 23:00:00", "2028-03-01 00:00:00,5", json!(90_000.5)),
        ("2026-03-01T00:30:00+0100", "2026-02-28T18:31:00-0500", json!(60)),
    ]
    .thin(3)
    {
        let list = format!("A {write_end} {write_end} put x 1\nB {read_start} {read_start} get x nil");
        let table = format!("A;{write_end};{write_end};put;x;1\nB;{read_start};{read_start};get;x;nil");
        for log in [list, table] {
            assert_eq!(report(&log, &[])["prefix"]["last"]["start"], seconds, "{log}");
        }
    }
}

#[test]
fn times_that_cannot_be_compared_are_refused() {
    for (log, expected) in [
        ("A 0 1 put x 1\nA 2026-01-01T00:00:00Z ? put x 2", "history:2:1: This time cannot be compared"),
        ("A 2026-01-01T00:00:00Z 2026-01-01T09:00:00 put x 2", "history:1:24: This time cannot be compared"),
        ("A 2026-02-30T00:00:00Z ? put x 2", "history:1:3: `2026-02-30T00:00:00Z` is not a valid date"),
    ] {
        assert!(text(log, &[]).starts_with(expected), "{}", text(log, &[]));
    }
}

#[test]
fn json_values_are_exact_and_may_be_left_out() {
    let objects = |read: Value| {
        json!([
            {"worker": 1, "start_ns": 0, "end_ns": 1, "op": "get", "key": "a b"},
            {"worker": 1, "start_ns": 2, "end_ns": 3, "op": "put", "key": "a b", "value": "null"},
            {"worker": 2, "start_ns": 2, "op": "put", "key": "a b", "value": "“é\"\\"},
            {"worker": 1, "start_ns": 4, "end_ns": 5, "op": "get", "key": "a b", "value": read},
        ])
    };
    for (read, expected) in
        [(json!("null"), true), (json!(null), false), (json!("“é\"\\"), true), (json!("\"é\"\\"), false)]
    {
        let log = format!("{:#}", objects(read.clone()));
        assert_eq!(report(&log, &[UNWRITTEN])["linearizable"], expected, "{read}");
    }
    assert!(text("{\"what\": 1}", &[]).contains("recognized as `client`, `start`, `end`, `operation`."));
}

#[test]
fn a_placeholder_is_a_value_only_if_the_history_has_it() {
    for (log, options, expected) in [
        ("A 0 1 get x None\nA 2 3 put x 1", &[][..], true),
        ("A 0 1 put x 1\nA 2 3 get x None", &[], false),
        ("A 0 1 get x None\nA 2 3 put x None", &["--initial", "nil"], false),
        ("A 0 1 get x None", &["--initial", "None"], true),
        ("A 0 1 append x No\nA 2 3 append x ne\nA 4 5 get x None", &[], true),
        ("A 0 1 put x 1\nA 2 3 get x timeout", &[], true),
        ("A 0 1 put x timeout\nA 2 3 put x 1\nA 4 5 get x timeout", &[], false),
        ("client,start,end,op,key,value\nA,0,1,get,x,\nA,2,3,put,x,1", &[], true),
        (
            "client,start,end,op,result\nA,0,1,\"put(x,1)\",\nA,2,3,get(x),",
            &["--accept=empty-results"],
            false,
        ),
        ("client,start,end,op,key,value,result\nA,0,1,get,x,,ok", &[], true),
    ]
    .thin(3)
    {
        assert_eq!(report(log, options)["linearizable"], expected, "{log}");
    }
    assert!(text("A 0 1 get x None", &[]).contains("The result `None` was read as nil"));
}

#[test]
fn an_initial_value_is_suggested_only_if_it_helps() {
    let hopeless = text("A 0 1 read x nil\nA 2 3 write x 1\nB 4 5 read x 7", &[]);
    assert!(hopeless.contains("the value 7, which nobody had written.") && !hopeless.contains("--initial"));
    assert!(text("A 0 1 read x 0\nA 2 3 read y 0", &[]).contains(" --initial 0 "));
    assert!(text("A 0 1 read x 0\nA 2 3 read y nil", &[]).contains(" --initial x=0 "));
}

#[test]
fn a_stale_read_names_the_write_that_had_ended() {
    let stale = text("A 0 1 write x 1\nA 2 3 write x 2\nB 4 5 read x 1", &[]);
    let expected = "It began at time 4, after `write x 2` by client A (line 2) had replaced that value and ended at time 3.";
    assert!(stale.contains(expected), "{stale}");

    for other_cause in [
        // The write is still running.
        "A 0 2 write x 1\nB 3 10 write x 2\nC 4 5 read x 2\nD 6 8 read x 1",
        // The writes are concurrent, so neither had to come last.
        "A 0 2 write x 1\nB 1 3 write x 2\nC 4 5 read x 2\nD 6 8 read x 1",
        "A 0 1 write x 1\nB 2 3 read x 7",
    ] {
        let verdict = text(other_cause, &[]);
        assert!(verdict.starts_with("Not linearizable") && !verdict.contains("stale"), "{verdict}");
    }
}

#[test]
fn exponents_comments_and_line_breaks_in_cells_do_not_change_a_history() {
    let table = "client,start,end,op,key,value,error\n\
                 A,5e-05,1.5E+01,put,x,1,\"Traceback:\n\n  File \"\"a.py\"\"\nTimeoutError\"\n\
                 B,2e1,21,get,x,1,\n";
    let lines = "# run 7\n{\"client\": \"A\", \"start\": 5e-05, \"op\": \"put\", \"key\": \"x\", \"value\": 1}\n\n\n#end\n\
                 {\"client\": \"B\", \"start\": 2e1, \"end\": 21, \"op\": \"get\", \"key\": \"x\", \"value\": 1}";
    for log in [table, lines] {
        let order = report(log, &[])["order"].clone();
        let row = |index: usize| json!([order[index]["line"], order[index]["start"], order[index]["end"]]);
        assert_eq!([row(0), row(1)], [json!([2, 0.00005, null]), json!([6, 20, 21])], "{log}");
    }
}

#[test]
fn a_header_without_a_required_column_is_named_as_the_cause() {
    assert!(
        text("start,end,op,key,value\n0,1,put,x,1", &[])
            .starts_with("history:1:1: No column was recognized as `client`.")
    );
}

#[track_caller]
pub fn assert_result(log: &str, options: &[&str], code: i32, message: &str) {
    let output = check(log.as_bytes(), options);
    let words = (output.out + &output.err).replace('\n', " ");
    assert!(output.code == Some(code) && words.contains(message), "{log}\n{options:?}\n{words}");
}

pub fn fixture(name: &str) -> String {
    std::fs::read_to_string(format!("{}/tests/fixtures/histories/{name}", env!("CARGO_MANIFEST_DIR")))
        .unwrap()
}

#[test]
fn logs_that_invite_a_wrong_guess_get_the_right_verdict() {
    for (name, code, message) in [
        ("missing-key.csv", 1, "`404` as a missing key (1)"),
        ("status-word.csv", 1, "`200 OK` as success (3)"),
        ("cas-refused.csv", 3, "--status cas:false=refused"),
        ("shifted-cell.csv", 3, "`expected` has cells"),
        ("shifted-null.jsonl", 0, "write x nil"),
        ("nested-output.jsonl", 0, "`output.value` (read)"),
        ("wrong-end-column.jsonl", 3, "returned `20`"),
        ("parenthesis.csv", 0, "`timeout` as an unknown outcome (1)"),
        ("float-times.csv", 0, "(2 operations)"),
        ("iso-time.csv", 0, "(2 operations)"),
        ("delete.csv", 0, "write x nil"),
        ("unused-field.jsonl", 0, "read x → a"),
        ("flat-cas.edn", 0, "cas x 1 2 → ok"),
        ("read-from-the-future.txt", 3, "--initial b"),
    ]
    .thin(3)
    {
        assert_result(&fixture(name), &[], code, message);
    }
    let from_nil = text(&fixture("read-from-the-future.txt"), &["--initial", "nil"]);
    assert!(from_nil.starts_with("Not linearizable") && !from_nil.contains("--initial"), "{from_nil}");
    assert!(from_nil.contains("before `write x b` by client B (line 2) began"), "{from_nil}");
}

#[test]
fn options_override_the_built_in_names() {
    for (name, options, code, message) in [
        ("cas-refused.csv", ["--status", "cas:false=refused"], 1, "`false` as a failed comparison"),
        ("missing-key.csv", ["--status", "404=unknown"], 0, "`404` as an unknown outcome"),
        ("shifted-cell.csv", ["--column", "expected=read"], 0, "`expected` (read)"),
        (
            "parenthesis.csv",
            ["--column=status=ignore", "--accept=note"],
            1,
            "Ignored columns: `note`, `status`",
        ),
        ("delete.csv", ["--column", "typo=status"], 2, "no column `typo`"),
        ("delete.csv", ["--column", "key"], 2, "Valid roles: client, start"),
        ("delete.csv", ["--status", "ok=good"], 2, "Valid meanings: ok, fail"),
        ("flat-cas.edn", ["--status", "fail=ok"], 2, "fixed meanings"),
    ]
    .thin(3)
    {
        assert_result(&fixture(name), &options, code, message);
    }
}

#[test]
fn an_ambiguous_log_has_no_verdict_until_an_option_explains_it() {
    for (rows, named, option, code) in [
        ("status\nA,0,1,put,x,1,stored\nA,2,3,get,x,nil,ok", "`stored`", ["--status", "stored=ok"], 1),
        (
            "ok\nA,0,1,put,x,1,true\nA,2,3,put,x,2,\nA,4,5,get,x,1,true",
            "an empty status",
            ["--status", "=unknown"],
            0,
        ),
        ("code\nA,0,1,put,x,1,503\nA,2,3,get,x,,200", "`code`", ["--column", "code=status"], 0),
        ("failed\nA,0,1,put,x,1,true\nA,2,3,get,x,,false", "`failed`", ["--column", "failed=error"], 0),
        (
            "old,status,hit\nA,0,1,cas,x,2,1,ok,false\nA,2,3,put,x,3,,ok,",
            "`hit`",
            ["--column", "hit=swapped"],
            0,
        ),
        ("answer\nA,0,1,put,x,1,\nA,2,3,get,x,,1", "`answer`", ["--column", "answer=read"], 0),
        ("state\nA,0,1,put,x,1,timeout\nA,2,3,get,x,,ok", "`state`", ["--column", "state=status"], 0),
        ("output\nA,0,1,put,x,1,\nA,2,3,get,x,0,1", "--column output=read", ["--column", "output=read"], 0),
    ]
    .thin(3)
    {
        let log = format!("client,start,end,op,key,value,{rows}");
        assert_result(&log, &[], 3, named);
        assert_result(&log, &option, code, "Columns:");
    }
}

#[test]
fn digits_are_dropped_only_if_the_order_of_the_times_stays() {
    let log = |start: &str| format!("A 0 0.10000000000000000001 put x 1\nB {start} 5000.5 get x nil");
    assert_result(&log("0.10000000000000000001"), &[], 0, "Linearizable");
    assert_result(&log("0.10000000000000000002"), &[], 2, "too many digits");
    assert_result(&log("0.10000000000001"), &[], 1, "Not linearizable");
}

#[test]
fn a_read_finds_its_value_in_the_only_column_that_can_hold_it() {
    for rows in [
        "old,new,result\nA,0,1,put,x,,1,ok\nA,2,3,get,x,,1,ok",
        "old,new\nA,0,1,put,x,,1\nA,2,3,get,x,1,",
        "result\nA,0,1,put,x,true\nA,2,3,get,x,true",
        "value,result\nA,0,1,put,x,1,true\nA,2,3,get,y,,true",
        "write_value,read_value\nA,0,1,put,x,1,\nA,2,3,get,x,,1",
        "input,output\nA,0,1,put,x,1,\nA,2,3,get,y,y,",
    ]
    .thin(3)
    {
        assert_result(&format!("client,start,end,op,key,{rows}"), &[], 0, "Linearizable (2 operations)");
    }
}

#[test]
fn only_a_missing_key_is_read_as_nil() {
    for (status, code) in
        [("404,", 1), ("error,key not found", 1), ("500,not found", 0), ("404,leader not found", 0)]
    {
        let log =
            format!("client,start,end,op,key,value,status,error\nA,0,1,put,x,1,200,\nA,2,3,get,x,,{status}");
        assert_result(&log, &[], code, "Statuses in `error`");
    }
}

#[test]
fn columns_that_contradict_each_other_give_no_verdict() {
    assert_result("client,start_ms,end_us,op,key,value\nA,1,2000,put,x,1", &[], 3, "different units");
    assert_result("client,start,end,op,key,value\nA,0,1,put(y),x,1", &[], 2, "a different key");
}

/// A table in which one client runs these operations in turn. Semicolons separate the rows.
pub fn table(headings: &str, rows: &str) -> String {
    let rows = rows.split(';').enumerate().map(|(at, row)| format!("A,{},{},{row}\n", 2 * at, 2 * at + 1));
    format!("client,start,end,op,{headings}\n{}", rows.collect::<String>())
}

/// A write and then a read of one key, each with more fields.
fn write_and_read(write: &str, read: &str) -> String {
    let write = format!(r#"{{"client":1,"start":0,"end":1,"op":"put","key":"x",{write}}}"#);
    let read = format!(r#"{{"client":1,"start":2,"end":3,"op":"get","key":"x",{read}}}"#);
    format!("{write}\n{read}")
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_rival_reading_that_changes_the_verdict_is_named_with_options_for_both_verdicts() {
    let durations = "client,start,response_time,op,value\nA,1,5,put,1\nA,10,12,put,2\nB,13,30,get,1";
    for (log, options, code) in [
        (table("old,value,status", "put,,1,ok;cas,1,2,swapped;get,,1,ok"), "--status swapped=ok", 1),
        (
            table("old,value,status", "put,,1,ok;cas,1,2,mismatch;get,,2,ok"),
            "--status cas:mismatch=refused",
            1,
        ),
        (table("value,status", "put,1,created;put,2,updated;get,1,ok"), "--status updated=ok", 1),
        (table("value,status", "put,1,ok;get,1,ok;get,,absent"), "--status read:absent=not-found", 1),
        (table("value,ok,error", "put,1,true,;put,2,,;get,1,true,"), "--status write:=unknown", 0),
        (write_and_read(r#""value":1,"error":{}"#, r#""value":null,"error":false"#), "--status \"{}=ok\"", 1),
        (table("value,result", "set,a,true;set,b,false;get,,b"), "--status write:false=fail", 1),
        (durations.into(), "--column response_time=duration", 0),
    ] {
        assert_result(&log, &[], 3, options);

        let json = report(&log, &[]);
        for (side, code) in [("accept", code), ("reject", 1 - code)] {
            let choices = json["choices"].as_array().unwrap();
            let mut options: Vec<&str> =
                choices.iter().map(|choice| choice[side].as_str().unwrap()).collect();
            options.push("--initial=nil");
            assert_result(&log, &options, code, "Columns:");
        }
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_column_that_changes_the_verdict_is_named_and_can_be_given_its_role() {
    for (log, options, code) in [
        (table("name,value", "put,x,1;put,y,2;get,x,1"), "--column name=key", 0),
        (table("name,value", "put,x,1;get,y,1"), "--column name=key", 1),
        (table("value,durable", "put,1,true;put,2,false;get,1,true"), "--column durable=ok", 0),
        (table("value,request_ok", "put,1,true;put,2,false;get,1,true"), "--column request_ok=ok", 0),
        (table("value,rc", "put,1,0;put,2,-5;get,1,0"), "--column rc=error", 0),
        (table("value,msg", "put,1,;put,2,connection reset;get,1,"), "--column msg=status", 0),
        (table("value,status,present", "get,0,ok,false;put,1,ok,"), "--column present=found", 0),
        (table("bucket,key,value", "put,a,k,1;get,b,k,1"), "--column bucket=key", 1),
        (table("data,ret", "set,a,true;get,,a"), "--column data=new", 0),
    ] {
        let (heading, _) = options.trim_start_matches("--column ").split_once('=').unwrap();
        assert_result(&log, &[], 3, &format!("the column `{heading}`"));
        assert_result(&log, &[&options.replace(' ', "="), "--initial=nil", UNWRITTEN], code, "Columns:");
        assert_result(&log, &["--accept", heading, "--initial=nil", UNWRITTEN], 1 - code, "Ignored column");
    }
}

#[test]
fn a_rival_reading_with_the_same_verdict_is_only_mentioned() {
    for (log, code) in [
        (table("old,value,status", "put,,1,ok;put,,2,wedged;put,,3,ok;get,,3,ok"), 0),
        (table("value,ok,error", "put,1,true,;put,2,,;get,nil,true,"), 1),
    ] {
        assert_result(&log, &[], code, "The verdict is the same with `--");
    }
}

#[test]
fn many_unknown_statuses_are_tested_as_one() {
    let writes: Vec<String> = (0..40).map(|number| format!("put,1,stored {number}")).collect();
    let log = table("value,status", &format!("put,1,ok;{}", writes.join(";")));
    assert_result(&log, &[], 0, "The verdict is the same with");
    assert_result(
        &format!("{log}A,90,91,put,2,kept\nA,92,93,get,1,ok"),
        &[],
        3,
        "such as `kept`, `stored 0`",
    );
}

#[test]
fn ordinary_columns_and_errors_leave_the_verdict_alone() {
    for (log, code) in [
        (table("server,value", "put,a,1;put,b,2;get,a,1"), 1),
        (table("requestId,value", "put,1,1;put,2,2;get,3,1"), 1),
        (table("id,value", "put,1,1;get,2,nil"), 1),
        (table("idempotency_key,value", "put,a,1;get,b,1"), 0),
        (table("value,timeout", "put,1,500;get,nil,500"), 1),
        (table("value,status", "put,1,ok;put,2,busy;get,1,ok"), 0),
        (table("old,value,status", "put,,1,ok;cas,1,2,no quorum;get,,1,ok"), 0),
        (table("old,value,error", "put,,1,;cas,1,2,busy;get,,1,"), 0),
        (table("value,error", "put,1,;put,2,wedged;get,1,"), 0),
        (table("value", "put,1;put,2;get,1").replace("end", "response_time"), 1),
        ("client,invoke_time,response_time,op,value\nA,2,3,put,1\nB,4,5,get,nil".into(), 1),
        ("client,start,response_time,op,value\nA,1002,1003,put,1\nB,1004,1005,get,nil".into(), 1),
    ]
    .thin(3)
    {
        assert_result(&log, &[], code, "Columns:");
    }
}

#[test]
fn an_object_is_a_value_both_inside_and_outside_an_envelope() {
    for (write, read, code) in [
        (r#""value":{"a":1}"#, r#""output":{"a":1}"#, 0),
        (r#""value":{"a":1}"#, r#""output":{"value":{"a":1}}"#, 0),
        (r#""value":{"a":1}"#, r#""output":{"value":{"a":2}}"#, 1),
        (r#""input":{"value":{"a":1}}"#, r#""output":{"a":1}"#, 0),
        (r#""value":{"value":1}"#, r#""output":{"value":1}"#, 0),
        (r#""value":{"value":1}"#, r#""output":{"value":{"value":1}}"#, 0),
        (r#""value":{"status":"new"}"#, r#""output":{"status":"failed"}"#, 1),
    ]
    .thin(3)
    {
        assert_result(&write_and_read(write, read), &["--accept=collections", UNWRITTEN], code, "Columns:");
    }
}

#[test]
fn a_comment_line_in_json_is_skipped_and_other_text_is_named() {
    let log = write_and_read(r#""value":1"#, r#""value":1"#);
    assert_result(&format!("// run \"7\n[\n// first\n{log}\n]"), &[], 0, "(2 operations)");
    assert_result(
        &format!("/* run 7 */\n{log}"),
        &[],
        2,
        "history:1:1: Expected a JSON object, not `/* run 7 */`",
    );
    assert_result(&format!("{log}\nPASS"), &[], 2, "history:3:1: Expected a JSON object, not `PASS`");
}

#[test]
fn there_is_no_verdict_while_the_results_of_reads_may_be_ignored() {
    let nested = write_and_read(r#""value":"a""#, r#""response":{"kvs":[{"value":"a"}]}"#);
    assert_result(&nested, &[], 3, "column `response.kvs`");
    assert_result(&nested, &["--column", "response.kvs.0.value=read"], 0, "read x → a");

    for (log, options, code) in [
        (
            table("name,value,body", "put,x,1,;put,y,2,;get,x,,1"),
            &["--column=body=read", "--column=name=key"][..],
            0,
        ),
        (table("value,server_reply", "put,1,;get,,1"), &["--column=server_reply=read"], 0),
        (table("value,seen", "put,1,;get,,1"), &["--column=seen=read"], 0),
        (
            table("key,arg,reply", "set,k,v,OK;del,k,,1;get,k,,v"),
            &["--column=reply=read", "--accept=reply"],
            1,
        ),
    ]
    .thin(2)
    {
        assert_result(&log, &[], 3, &format!("`{}`", options[0].split('=').nth(1).unwrap()));
        assert_result(&log, options, code, "Columns:");
    }

    let encoded = table("value,payload", "del,,1;put,a,OK;get,,YQ==");
    assert_result(&encoded, &[], 3, "column `payload`");
    assert_result(&encoded, &["--column=payload=ignore", "--accept=empty-results"], 1, "Not linearizable");
}

#[test]
fn values_are_compared_as_text_and_objects_by_their_fields() {
    for (written, read) in [("1.50", "1.5"), ("true", "True"), ("7", "Some(7)")] {
        assert_result(
            &table("value", &format!("put,{written};get,{read}")),
            &[UNWRITTEN],
            1,
            "compared as text",
        );
    }
    assert_result(&table("value", "put,1;get,10"), &[UNWRITTEN], 1, "nobody had written");

    let objects = write_and_read(r#""value":{"a":1,"b":[2,null]}"#, r#""value":{"b":[2,null],"a":1}"#);
    assert_result(&objects, &[], 0, r#"read x → {"a":1,"b":[2,null]}"#);
}

#[test]
fn results_that_were_not_checked_are_named_beside_the_verdict() {
    let log = table("key,value,result", "set,k,a,OK;del,k,,1;del,k,,1");
    assert_result(&log, &["--accept=result"], 0, "operations). Not checked:");
    assert_eq!(report(&log, &[])["unchecked_columns"], json!(["result"]));
}

#[test]
fn every_error_in_a_log_names_the_ignored_columns() {
    for (log, message) in [
        (table("extra", "put,1"), "lacks a cell"),
        (table("value,extra", "setnx,1,1"), "Unknown operation"),
        ("ts,client,op,extra\n1,A,put,request".into(), "NAME=event"),
        (r#"{"start":1,"end":2,"extra":1}"#.into(), "recognized as `client`, `operation`."),
        (r#"{"pid":1,"startNanos":-9,"endNanos":2,"fn":"get","extra":1}"#.into(), "not negative"),
    ]
    .thin(3)
    {
        assert_result(&log, &[], 2, message);
        assert_result(&log, &[], 2, "`extra`. Use --column NAME=ROLE");
        assert!(!text(&log, &[]).contains("write x 1"), "{log}");
    }
}

#[test]
fn columns_are_combined_only_where_that_is_clear() {
    let array = r#"{"client":1,"start":1,"end":-1,"op":"put","args":["k","a"]}
{"client":2,"start":2,"end":3,"op":"put","args":["k","b"]}"#;
    let parts = table("a,b,value", "put,x/y,z,1;put,x,y/z,2;get,x/y,z,1");
    let codes = table("key,value,code", "put,k,a,OK;put,k,b,INVALID_ARGUMENT;get,k,b,OK");
    let timed = |heading, start| format!("threadName,{heading},tookMicros,op,value\nA,{start},5,put,1");

    for (log, options, code, message) in [
        (array.into(), &["--column=args.0=key", "--column=args.1=value"][..], 0, "write k a"),
        (parts.clone(), &["--column=a=key", "--column=b=key"], 0, "`a` (key), `b` (key)"),
        (parts, &["--column=a=client", "--column=b=client"], 2, "Only one column"),
        (table("old,value,reply", "cas,,a,1;get,,,a"), &["--column=reply=swapped"], 2, "the role `result`"),
        (codes, &["--column=code=status"], 3, "--status write:INVALID_ARGUMENT=fail"),
        (timed("startMillis", "1"), &["--column=tookMicros=duration"], 0, "`tookMicros` (duration)"),
        (
            timed("start", "2026-01-31T18:09:53Z"),
            &["--column=tookMicros=duration"],
            0,
            "`tookMicros` (duration)",
        ),
    ]
    .thin(3)
    {
        assert_result(&log, options, code, message);
    }
}

#[test]
fn a_refused_write_that_is_read_gets_no_verdict_until_the_word_is_explained() {
    for log in logs("status", &json!("ok"), &json!("Refused"), 2).thin(3) {
        assert_eq!(check(log.as_bytes(), &[]).code, Some(3), "{log}");
        assert_eq!(check(log.as_bytes(), &["--status", "Refused=refused"]).code, Some(1), "{log}");
        assert_eq!(check(log.as_bytes(), &["--status", "Refused=unknown"]).code, Some(0), "{log}");
    }
}
