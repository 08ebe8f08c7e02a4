//! `synod linearizable` on logs that a spreadsheet or a careless harness has changed.

use crate::common::tier::Thin;
use crate::history_notations::{check, report};

/// The exit status, and the output as one line.
fn judge(log: &str) -> (i32, String) {
    judge_with(log, &[])
}

fn judge_with(log: &str, options: &[&str]) -> (i32, String) {
    let output = check(log.as_bytes(), options);
    (output.code.unwrap(), (output.out + &output.err).replace('\n', " "))
}

/// Two writes and a read of the first value, with these times. It passes unless the read follows both writes.
fn old_read(second_column: &str, [first, second, read]: [&str; 3]) -> String {
    format!(
        "client;start;{second_column};op;key;value\nA;{first};put;x;1\nB;{second};put;x;2\nC;{read};get;x;1\n"
    )
}

#[test]
fn two_parts_are_minutes_and_seconds_in_a_log_with_fractions() {
    for (column, times, expected) in [
        ("latency_ms", ["07:01.0;100", "07:02.0;900", "07:02.5;100"], 0),
        ("latency_ms", ["07:01.0;100", "07:02.0;400", "07:02.5;100"], 1),
        ("latency_ms", ["7:01,0;100", "7:02,0;900", "7:02,5;100"], 0),
        ("latency_ms", ["59:58.0;100", "59:59.8;900", "60:00.5;100"], 0),
        ("latency_ms", ["59:58.0;100", "59:59.8;600", "01:00:00.5;100"], 1),
        ("latency_ms", ["17:01;100", "17:02;900", "17:02.5;100"], 0),
        ("latency_ms", ["17:01;100", "17:02;400", "17:02.5;100"], 1),
        ("end", ["07:01;07:01.5", "07:02.5;07:03", "07:04;07:05"], 1),
        ("end", ["23:50;23:57.5", "23:58;24:00", "24:02;24:03"], 1),
        ("latency_ms", ["23:57.5;100", "24:01;1500", "24:02;100"], 0),
        ("latency_ms", ["9:01;100", "9:02;900", "9:02.5;100"], 0),
        // These have hours.
        ("end", ["9:59:58;9:59:58.5", "9:59:59;9:59:59.5", "10:00:00;10:00:01"], 1),
        ("end", ["0:00:01;0:00:01.5", "0:00:02;0:00:03.500000", "0:00:03;0:00:04"], 0),
        ("latency_ms", ["2026-03-04 9:07:00;100", "2026-03-04 9:07:02;400", "2026-03-04 09:07:04;100"], 1),
        ("latency_ms", ["07:00;100", "07:02;5000", "07:04;100"], 1),
        ("latency_ms", ["07:00;100", "07:02;5000", "07:02:04.5;100"], 0),
        ("latency_ms", ["T07:01.0;100", "T07:02.0;900", "T07:02.5;100"], 1),
    ]
    .thin(3)
    {
        let (status, text) = judge(&old_read(column, times));
        assert_eq!(status, expected, "{times:?}: {text}");
    }
}

#[test]
fn minutes_that_may_cross_the_hour_get_no_verdict() {
    let (status, text) = judge(&old_read("latency_ms", ["59:58.0;100", "59:59.8;900", "00:00.5;100"]));
    assert!(status == 2 && text.contains(":4:") && text.contains("Add hours"), "{text}");
}

#[test]
fn a_twelve_hour_clock_that_starts_over_gets_no_verdict() {
    let (status, text) = judge(&old_read("latency_ms", ["12:59:58;100", "12:59:59;100", "1:00:01;100"]));
    assert!(status == 3 && text.contains("lines 3 and 4") && text.contains("12-hour clock"), "{text}");
}

#[test]
fn a_duration_that_may_have_a_thousands_separator_gets_no_verdict() {
    for (column, times) in [
        ("duration_ms", ["10:07:01.000;500", "10:07:02.000;3,250", "10:07:03.000;800"]),
        ("duration_ms", ["10:07:01.000;1,000", "10:07:02.500;3,250 ms", "10:07:03.000;1,200"]),
        ("duration_ms", ["10:07:01.000;500", "10:07:02.000;3.250", "10:07:03.000;800"]),
        ("duration", ["1.000;500", "2.000;3.250", "3.000;800"]),
        ("duration_ms", ["10:07:01,0;1.000", "10:07:02,5;3.250", "10:07:03,0;1.200"]),
        ("duration", ["1,000;500", "2,000;300", "3,000;800"]),
    ] {
        let (status, text) = judge(&old_read(column, times));
        assert!(status == 2 && text.contains("thousands separator"), "{times:?}: {text}");
    }
}

#[test]
fn other_numbers_show_that_a_duration_has_decimal_places() {
    for (column, times) in [
        ("duration_ms", ["1769882991.000;500", "1769882992.000;3.250", "1769882993.000;800"]),
        ("duration_ms", ["10:07:01,000;1,125", "10:07:02,000;3,250", "10:07:03,000;1,800"]),
        ("duration_ms", ["10:07:00;0,750", "10:07:02;3,250", "10:07:04;8"]),
        ("duration_ms", ["10:07:00;1.125", "10:07:02;3.250", "10:07:04;5000"]),
        ("duration", ["1,000;1,125", "3,000;1,250", "5,000;1,000"]),
        ("duration", ["1.000;1", "3.000;1", "5.000;1"]),
    ]
    .thin(3)
    {
        let (status, text) = judge(&old_read(column, times));
        assert_eq!(status, 1, "{times:?}: {text}");
    }

    let json = r#"{"client":"A","start":1,"duration":2,"op":"put","value":1}
        {"client":"B","start":4,"duration":1.125,"op":"get","value":1}"#;
    assert_eq!(judge(json).0, 0);
}

#[test]
fn times_that_look_rounded_leave_a_pass_undecided() {
    for (column, times, is_rounded) in [
        ("end", ["1.77262E+12;1.77262E+12"; 3], true),
        ("end", ["1772620000000;1772620000000"; 3], true),
        ("end", ["2026-03-04 10:26;2026-03-04 10:26"; 3], true),
        ("latency_ms", ["1,77262E+12;5"; 3], true),
        ("end", ["0;10"; 3], false),
        ("end", ["1;1", "3;3", "2;2"], false),
        ("end", ["1e3;2e3", "3e3;6e3", "4e3;5e3"], false),
    ]
    .thin(2)
    {
        let log = old_read(column, times);
        let (status, text) = judge(&log);
        assert_eq!(
            (status, text.contains("finer clock")),
            (if is_rounded { 3 } else { 0 }, is_rounded),
            "{times:?}: {text}"
        );

        let report: serde_json::Value =
            serde_json::from_str(&check(log.as_bytes(), &["--json"]).out).unwrap();
        assert_eq!(report["rounded_times"], is_rounded);
    }
}

#[test]
fn a_read_of_a_failed_write_names_it_and_passes_once_it_is_unknown() {
    let jepsen = "{:process 0, :type :invoke, :f :write, :value 5}
                  {:process 0, :type :ok, :f :write, :value 5}
                  {:process 1, :type :invoke, :f :write, :value 6}
                  {:process 1, :type :fail, :f :write, :value 6, :error :timeout}
                  {:process 2, :type :invoke, :f :read, :value nil}
                  {:process 2, :type :ok, :f :read, :value 6}";
    let table =
        "client,start,end,op,key,value,status\nA,0,1,put,y,6,fail\nB,2,3,put,x,6,fail\nC,4,5,get,x,6,ok";

    for (log, unknown) in [(jepsen, "info"), (table, "unknown")] {
        let (status, text) = judge_with(log, &["--initial=nil"]);
        assert!(status == 1 && text.contains("(line 3) tried to write it"), "{text}");
        assert!(text.contains("A timeout must be logged as `unknown`") && !text.contains("nobody"), "{text}");
        assert_eq!(judge(&log.replace("fail", unknown)).0, 0);
    }

    assert!(judge(table).1.contains("--initial 6"));
    assert!(
        judge_with(&table.replace("put,x,6", "put,x,7"), &["--initial=nil", "--accept=unwritten-values"])
            .1
            .contains("nobody had written")
    );
}

#[test]
fn a_failed_write_that_began_after_the_read_is_not_blamed() {
    let jepsen = "1 :invoke :read nil\n1 :ok :read 5\n2 :invoke :cas [8 5]\n2 :fail :cas [8 5]\n\
                  2 :invoke :write 5\n2 :ok :write 5";
    let (status, text) = judge_with(jepsen, &["--initial=nil"]);
    assert!(status == 1 && !text.contains("tried to write"), "{text}");

    for (failed, read, is_blamed) in [
        ("4.5,6", "4,4.25", false),
        ("4.25,6", "4,4.25", true),
        ("09:00:02,09:00:03", "09:00:00,09:00:01", false),
        ("08:59:59,09:00:03", "09:00:00,09:00:01", true),
    ] {
        let log = format!("client,start,end,op,value,status\nA,{failed},put,5,fail\nB,{read},get,5,ok");
        let (status, text) = judge_with(&log, &["--initial=nil"]);
        assert!(status == 1 && text.contains("tried to write") == is_blamed, "{text}");
    }
}

#[test]
fn python_dictionaries_are_not_json() {
    let row = "{'client': 'A', 'start': 0, 'end': 4, 'op': 'put', 'key': 'x', 'value': None}";
    for log in [
        format!("Run 7\n{row}\n{row}"),
        format!("{row}\n{row}"),
        format!("[{row},\n {row}]"),
        format!("# run 7\n[\n  {row}\n]"),
    ] {
        let (status, text) = judge(&log);
        assert!(status == 2 && text.contains("not JSON") && text.contains("`json.dumps`"), "{text}");
    }
}

#[test]
fn a_duration_may_have_hours_and_minutes() {
    let durations = ["1.204ms", "1m0.001234s", "2h3m4.5s", "1m0s", "2m", "1m500ms"];
    let rows = durations.map(|took| format!("{took},10:00:00Z,{took},put,1\n")).concat();
    let report = report(&format!("client,start,duration,op,value\n{rows}"), &["--accept=coarse-times"]);

    let mut operations = report["order"].as_array().unwrap().clone();
    operations.sort_by_key(|operation| operation["line"].as_u64());
    let ends: Vec<f64> = operations.iter().map(|operation| operation["end"].as_f64().unwrap()).collect();
    assert_eq!(ends, [0.001_204, 60.001_234, 7384.5, 60.0, 120.0, 60.5]);
}

#[test]
fn text_above_a_jepsen_history_is_named() {
    let events = "{:type :invoke, :f :write, :value 8, :process 0, :time 10}\n\
                  {:type :ok, :f :write, :value 8, :process 0, :time 20}";
    for (text, place) in
        [(format!("...\n{events}"), "history:1:1"), (format!("; a\n\nRun 7\n[{events}]"), "history:3:1")]
    {
        let output = check(text.as_bytes(), &[]);
        assert!(
            output.code == Some(2) && output.err.starts_with(&format!("{place}: Expected an event")),
            "{output:?}"
        );
    }
}

#[test]
fn an_ignored_field_does_not_hide_jepsens_events() {
    let events = r#"{"client":7,"type":"invoke","f":"write","value":4,"remarks":"checked"}
        {"client":7,"type":"ok","f":"write","value":4,"node":"n1"}
        {"client":8,"type":"invoke","f":"read","value":null}
        {"client":8,"type":"ok","f":"read","value":null}"#;
    let report = report(events, &["--column=remarks=ignore", "--column=node=ignore"]);
    assert!(report["verdict"] == "not-linearizable" && report["ignored_columns"][1] == "remarks", "{report}");

    let output = check(events.as_bytes(), &["--column=remarks=ignore", "--column=value=ignore"]);
    assert_eq!(output.code, Some(2), "{output:?}");
}

#[test]
fn a_refused_write_that_is_read_may_be_the_servers_fault() {
    let (status, text) = judge("A 0 2 write x 6 fail\nB 1 3 read x 6");
    assert!(status == 1 && text.contains("the server applied a write that it refused"), "{text}");
}
