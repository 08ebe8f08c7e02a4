//! `synod linearizable` on logs with extra columns, durations, separate calls and returns, and all forms of times.

use crate::common::tier::Thin;
use crate::history_logs::{assert_result, fixture, table};
use crate::history_notations::{check, report};
use serde_json::json;

#[test]
fn ordinary_logs_need_no_option() {
    for (name, code, message) in [
        ("completion.csv", 1, "`completion` (end)"),
        ("log-index.csv", 1, "Ignored column: `log_index`"),
        ("version-110.csv", 3, "`1.1`, which nobody wrote"),
        ("noquorum.csv", 0, "`no quorum` as an unknown outcome"),
        ("json-mixed-names.jsonl", 0, "`client_id` (client)"),
        ("leap-second.csv", 0, "write x 1"),
        ("spaces.jsonl", 0, "write color red"),
        ("returned-at.csv", 0, "`returned_at` (end)"),
        ("event-rows.csv", 0, "read door → open"),
        ("wrapped.json", 0, "read k → 1"),
        ("name-value.log", 0, "read k → 1"),
        ("leftover-data.txt", 3, "--initial lamp=off --initial fan=low"),
    ] {
        assert_result(&fixture(name), &[], code, message);
    }
}

#[test]
fn an_extra_column_does_not_explain_away_a_stale_read() {
    for heading in ["pod", "shelf", "zxid", "state", "message"].thin(3) {
        let with_key = table(&format!("{heading},key,value"), "put,a,k,1;put,b,k,2;get,a,k,1");
        let without_key = table(&format!("{heading},value"), "put,a,1;put,b,2;get,a,1");
        for log in [&with_key, &without_key] {
            assert_result(log, &["--accept", heading], 1, &format!("Ignored column: `{heading}`"));
            assert_result(log, &[&format!("--column={heading}=key")], 0, "Linearizable");
        }
    }
}

#[test]
fn free_text_gets_an_example_that_works() {
    let output = check(b"Alice wrote 1 to x, and then Bob read it.", &[]);
    let example: Vec<&str> = output.err.lines().skip(2).collect();
    assert_eq!((output.code, example.len()), (Some(2), 2), "{output:?}");
    assert_result(&example.join("\n"), &[], 0, "Linearizable (1 operation)");
}

#[test]
fn every_form_of_iso_8601_names_the_same_instant() {
    for time in [
        "20260201T000000Z",
        "20260201T0130+0130",
        "2026-W05-7T00:00:00Z",
        "2026W057T00Z",
        "2026-032T00:00Z",
        "2026032T000000,0Z",
        "2026-01-31T24:00:00Z",
        "2026-02-01T05.5+05:30",
        "2026-02-01T01:00:00+01:00[Europe/Paris]",
        "2026-02-01 01:00:00 +0100 CET m=+0.1",
        "2026-02-01 00:00:00 UTC",
    ]
    .thin(3)
    {
        let log = format!("client;start;end;op;value\nA;2026-01-31T23:59:00Z;{time};put;1");
        assert_eq!(report(&log, &[])["order"][0]["end"], 60, "{time}");
    }

    let leap = "A 2016-12-31T23:59:59.9Z 2016-12-31T23:59:60.1Z put x 1\n\
                B 2016-12-31T23:59:60.9Z 2017-01-01T00:00:00.1Z get x nil";
    let read = &report(leap, &[])["prefix"]["last"];
    assert_eq!(json!([read["start"], read["end"]]), json!([1, 1.2]));
    assert_result("A 23:59:58 23:59:59 put x 1\nB 00:00:01 00:00:02 get x 1", &[], 2, "midnight");
}

#[test]
fn a_duration_is_converted_to_the_unit_of_the_start() {
    for (headings, times, end) in [
        ("start,duration", "1,2", json!(3)),
        ("start_ms,latency_us", "1,250", json!(1.25)),
        ("start_unix_ms,took_ms", "1,2", json!(3)),
        ("start_us,elapsed_s", "1,0.5", json!(500_001)),
        ("start,latency_ms", "1769882991.0,500", json!(1_769_882_991.5)),
        ("start,latency_ns", "2000000000,500", json!(2_000_000_500)),
        ("start,took", "2026-01-31T18:09:53Z,1.5ms", json!(0.0015)),
    ]
    .thin(3)
    {
        let log = format!("client,{headings},op,value\nA,{times},put,1");
        assert_eq!(report(&log, &[])["order"][0]["end"], end, "{log}");
    }
}

#[test]
fn a_verdict_that_may_rest_on_the_unit_of_a_duration_needs_an_option() {
    for (rows, code) in [("A,0.1,40,put,1\nA,0.2,40,get,", 0), ("A,1000,4,put,1\nB,2000,4,get,nil", 1)] {
        let log = format!("client,start,latency_ms,op,value\n{rows}");
        assert_result(&log, &[], 3, "a different unit");
        assert_result(&log, &["--column=latency_ms=duration"], code, "Columns:");
    }
}

#[test]
fn a_return_belongs_to_the_call_of_its_client_and_request() {
    for (rows, code, message) in [
        ("1,a,,call,put,x,1;2,a,,return,,,ok;3,b,,call,get,x,;4,b,,return,,,nil", 1, "stale"),
        ("1,a,,invoke,put,x,1;2,a,,fail,put,x,1;3,b,,invoke,get,x,;4,b,,ok,get,x,1", 1, "1 failed"),
        ("1,a,,call,put,x,1;3,a,,call,get,x,;4,a,,return,get,x,1", 0, "(2 operations)"),
        ("1,a,7,call,put,x,1;2,a,8,call,get,x,;3,a,7,return,,,;4,a,8,return,,,", 0, "read x → nil"),
        ("1,a,,call,put,x,1;2,a,,call,get,x,;3,a,,return,put,x,", 2, "NAME=request"),
        ("1,a,,return,get,x,1", 2, "history:2:6: The event `return` matches no earlier"),
    ]
    .thin(3)
    {
        let log = format!("time,client,op_id,type,op,key,value\n{}", rows.replace(';', "\n"));
        assert_result(&log, &["--initial=nil"], code, message);
    }
}

#[test]
fn a_comment_is_a_header_unless_it_describes_typed_lines() {
    for log in [
        "# start end client op value key\n0 1 7 put 1 x\n2 3 8 get 1 x",
        "# client start end op key value/result\nA 0 1 put x 1\nB 2 3 get x 1",
        "# client start duration op key value\nA 1 5 get x 1\nB 6 7 put x 1",
    ] {
        assert_result(log, &[], 0, "read x → 1");
    }
}
