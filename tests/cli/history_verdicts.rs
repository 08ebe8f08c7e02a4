//! `synod linearizable` on logs that are easy to misread.

use crate::common::tier::Thin;
use crate::history_notations::{check, report};

pub fn fixture(name: &str) -> String {
    std::fs::read_to_string(format!("{}/tests/fixtures/client_logs/{name}", env!("CARGO_MANIFEST_DIR")))
        .unwrap()
}

#[track_caller]
fn assert_verdict(log: &str, status: i32, text: &str) {
    let output = check(log.as_bytes(), &[]);
    let printed = (output.out + &output.err).replace('\n', " ");
    assert!(output.code == Some(status) && printed.contains(text), "{log}\n{printed}");
}

#[test]
fn common_logs_need_no_options() {
    assert_verdict(&fixture("unknown.jsonl"), 0, "`Output.Unknown` (error)");
    assert_verdict(&fixture("timestamp.csv"), 0, "`timestamp` (start)");
    assert_verdict(&fixture("events.jsonl"), 1, "stale");
    assert_verdict(&fixture("input-value-and-found.jsonl"), 1, "stale");
}

#[test]
fn only_jepsens_reads_of_nil_mention_knossos() {
    assert_verdict(&fixture("nil-read.edn"), 1, "Knossos");
    for typed in ["A 0 1 put x 1\nB 2 3 get x nil", "A: |-W(x)1-|\nB:             |-R(x)nil-|"] {
        let output = check(typed.as_bytes(), &[]);
        assert!(output.code == Some(1) && !output.out.contains("Knossos"), "{output:?}");
    }
}

#[test]
fn an_id_pairs_rows_unless_it_only_numbers_them() {
    assert_verdict(&fixture("request-id.csv"), 1, "`id` (request)");
    let numbered = "time,client,id,event,op,key,value\n1,A,1,call,put,x,1\n2,A,2,call,put,y,2\n3,A,3,return,,,\n\
        7,B,4,call,get,x,\n8,B,5,return,,,nil";
    assert_verdict(numbered, 0, "Ignored column: `id`");
}

#[test]
fn other_messages_are_skipped_but_damaged_operations_are_not() {
    let log = fixture("noise.log");
    assert_verdict(&log, 3, "Line 3 has text that synod does not read");
    assert!(check(log.as_bytes(), &["--accept=unread-text"]).out.contains("Skipped 2 lines"));
    assert_eq!(report(&format!("{log}shutting down\n"), &[])["skipped_lines"], 3);
    assert_verdict(&format!("{log}client=3 sta\n"), 2, "history:5");
}

#[test]
fn two_spellings_of_a_value_leave_the_verdict_open() {
    for (written, read) in [("1.0", "1"), ("1", "1.0"), ("tea", "b'tea'")] {
        let typed = format!("A 0 1 put x {written}\nA 4 5 get x {read}\n");
        for log in [format!("client start end op key value\n{typed}"), typed] {
            assert_verdict(&log, 3, &format!("returned `{read}`, which nobody wrote"));
        }
    }
}

#[test]
fn two_spellings_hide_no_violation_elsewhere() {
    let log = "client,start,end,op,key,value\nA,0,1,put,x,1.0\nB,2,3,get,x,1\n";
    for key in ["x", "y"] {
        for (read, status) in [("nil", 1), ("b'milk'", 3), ("tea", 3), ("b'tea'", 3)].thin(2) {
            assert_verdict(&format!("{log}A,4,5,put,{key},tea\nB,6,7,get,{key},{read}"), status, "");
        }
    }
}

#[test]
fn a_row_without_a_time_is_reported_as_that() {
    assert_verdict(&(fixture("noise.log") + "level=warn msg=retry client=1"), 2, "has no start time");
    assert_verdict(&(fixture("unknown.jsonl") + r#"{"msg":"retry"}"#), 2, "has no start time");
}

#[test]
fn a_time_zone_counts_or_is_refused() {
    for (zone, status) in [(" UTC", 0), (" UTC +01:00", 1), (" GMT+1", 1), ("[Europe/Paris]", 2)] {
        let write = format!("A,2026-03-01 10:00:00{zone},2026-03-01 10:00:01{zone},put,1");
        let read = "B,2026-03-01T09:30:00Z,2026-03-01T09:30:01Z,get,nil";
        let text = if status == 2 { "needs an offset" } else { "" };
        assert_verdict(&format!("client,start,end,op,value\n{write}\n{read}"), status, text);
    }
}

#[test]
fn the_violation_that_remains_without_an_unwritten_value_is_blamed() {
    let log = "client,start,end,op,key,value\nA,0,1,put,x,1\nB,2,3,get,x,1.0\nA,4,5,put,x,2\nB,6,7,get,x,1";
    assert_verdict(log, 1, "(line 5). The read is stale.");
    assert!(report(log, &[])["unwritten"].is_null());
}

#[test]
fn a_full_row_that_begins_like_a_comment_is_reported() {
    let rows = "#N/A,0,4,write,x,1\n# a, real, comment, with, five, commas\n2,5,6,read,x,1";
    assert_verdict(rows, 3, "line 1 begins with #");
    assert_verdict(&rows.replace("read,x,1", "write,x,2"), 0, "Skipped 1 row that begins with #, on line 1.");
    let table = format!("client,start,end,op,key,value\n{rows}");
    assert_eq!(report(&table, &[])["commented_rows"], serde_json::json!([2]));
}

#[test]
fn a_return_may_spell_the_operation_differently_but_not_the_key() {
    for (returned, status) in [("get,x", 0), ("Read,x", 0), ("put,x", 2), ("GET,X", 2)] {
        let log = format!("time,client,event,op,key,value\n0,A,call,GET,x,\n8,A,return,{returned},nil");
        assert_verdict(&log, status, "");
    }
}

#[test]
fn the_reason_is_about_the_blamed_operation() {
    let later = "B 6 7 read k 8\nC 8 9 write k 8";
    assert_verdict(&format!("A 0 1 cas k 7 7 ok\n{later}"), 1, "line 1 found the value 7, which nobody");

    let output = check(format!("A 0 1 write k 1\nA 2 3 read k nil\n{later}").as_bytes(), &[]);
    assert!(output.out.contains("stale") && !output.out.contains("line 3"), "{output:?}");
}

#[test]
fn a_history_without_a_reply_has_no_result_to_check() {
    let out = check(b"A 0 ? write k 1\nB 2 ? write k 2", &[]).out;
    assert!(out.contains("no result to check") && !out.contains("this order"), "{out}");
}
