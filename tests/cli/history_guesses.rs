//! `synod linearizable` gives no verdict that rests on a guess, and its advice leads to one.

use crate::common::program::{ProcessOutput, synod};
use crate::common::random::Rng;
use crate::common::tier::{Thin, in_parallel};
use crate::history_notations::report;
use Advice::{Add, Edit};
use serde_json::json;

const PASSES: i32 = 0;
const FAILS: i32 = 1;
const UNREADABLE: i32 = 2;
const UNDECIDED: i32 = 3;

const HEADER: &str = "client,start,end,op,key,value";
const STAMPED: &str = "timestamp,client,op,key,value,latency_ms";

fn check(language: &str, log: &str, options: &str) -> ProcessOutput {
    let arguments: Vec<&str> = ["linearizable", "-"].into_iter().chain(options.split_whitespace()).collect();
    synod(language, &arguments, log)
}

#[track_caller]
fn assert_status(log: &str, options: &str, status: i32) {
    let output = check("en", log, options);
    assert_eq!(output.code, Some(status), "{log}\n{options}\n{}{}", output.out, output.err);
}

/// What a report tells the user to do, and the exit status after that.
enum Advice {
    /// Options that the report names in both languages.
    Add(&'static str, i32),
    /// The English report `says` how to change the log.
    Edit { says: &'static str, from: &'static str, to: &'static str, status: i32 },
}

/// Checks that a log is undecided, and follows each piece of advice.
#[track_caller]
fn assert_settled(log: &str, advice: &[Advice]) {
    // A report may be wrapped anywhere.
    let without_spaces = |text: &str| text.replace([' ', '\n'], "");
    let [english, chinese] = [("en", "Undecided"), ("zh", "无法判定")].map(|(language, verdict)| {
        let output = check(language, log, "");
        assert!(output.code == Some(UNDECIDED) && output.out.starts_with(verdict), "{log}\n{output:?}");
        without_spaces(&output.out)
    });

    for step in advice {
        match *step {
            Add(options, status) => {
                let named = without_spaces(options);
                assert!(
                    english.contains(&named) && chinese.contains(&named),
                    "{options}\n{english}\n{chinese}"
                );
                assert_status(log, options, status);
            }
            Edit { says, from, to, status } => {
                assert!(english.contains(&without_spaces(says)), "{says}\n{english}");
                assert_status(&log.replace(from, to), "", status);
            }
        }
    }
}

#[test]
fn a_log_in_which_nothing_succeeded_is_undecided() {
    let log =
        format!("{HEADER},status\nA,0,1,put,x,1,connection refused\nB,2,3,get,x,nil,connection refused");
    assert_settled(
        &log,
        &[Edit { says: "log their replies", from: "connection refused", to: "ok", status: FAILS }],
    );
    assert_eq!(report(&log, &[])["linearizable"], json!(null));

    for log in ["A 0 ? write x 1", "A 0 1 write x 1 fail", "0 :invoke :write 1\n0 :info :write 1"].thin(3) {
        assert_status(log, "", UNDECIDED);
    }
}

#[test]
fn rows_that_look_like_comments_matter_only_if_they_change_the_verdict() {
    let log = format!("{HEADER}\n#1,0,1,put,x,1\n#1,2,3,put,x,2\n#2,4,5,get,x,1\nmain,6,7,get,x,");
    assert_settled(&log, &[Edit { says: "put a space after the #", from: "#", to: "# ", status: PASSES }]);
    assert_eq!(report(&log, &[])["ambiguity"], json!({"comment": 2}));

    let log = "#1,0,1,put,x,1\nB,2,3,get,x,1";
    assert_settled(log, &[Edit { says: "in double quotes", from: "#1", to: "\"#1\"", status: PASSES }]);

    let stale = format!("{HEADER}\nA,0,2,put,x,1\nA,3,4,put,x,2\nB,5,6,get,x,1");
    assert_status(&format!("{stale}\n#B,6,7,get,x,9"), "", FAILS);
    assert_status(&format!("{HEADER}\nA,0,2,put,x,1\n#B,6,7,get,x,1\n#see,0,1,the,notes,below"), "", PASSES);
}

#[test]
fn an_initial_value_that_nobody_set_convicts_nobody() {
    let log = "A 0 1 read x 0\nB 2 3 write x 1\nA 4 5 read x 1";
    assert_settled(log, &[Add("--initial 0", PASSES), Add("--initial nil", FAILS)]);
    assert_eq!(report(log, &[])["ambiguity"], json!({"initial": 1}));
    assert_status(&format!("initially x = nil\n{log}"), "", FAILS);

    // No initial value explains a stale read, or a value that appears after a write.
    assert_status(&format!("{log}\nA 6 7 read x 0"), "", FAILS);
    assert_status("A 0 1 write x 1\nB 2 3 read x 0", "", FAILS);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn initial_values_are_doubted_in_every_kind_of_log() {
    let both = [Add("--initial 2", PASSES), Add("--initial nil", FAILS)];
    // The store still has the last value of an earlier run.
    assert_settled("A 0 1 read x 2\nA 2 3 write x 1\nA 4 5 write x 2", &both);
    assert_settled("P1: R(x)2 W(x)1\nP2: R(x)1", &both);

    let partly_stated = "initially x = 1\nA 0 1 read x 1\nA 2 3 read y 2";
    assert_settled(partly_stated, &[Add("--initial y=2", PASSES), Add("--initial y=nil", FAILS)]);

    let many_keys: Vec<String> = (0..200).map(|key| format!("A {key} {key} read k{key} {key}")).collect();
    assert_settled(&many_keys.join("\n"), &[Add("--accept unwritten-values --initial nil", FAILS)]);

    // Neither guess alone is to blame here.
    let two_guesses = "client,start,end,op,user_id,value\nA,0,1,put,x,1\nB,2,3,get,y,0";
    assert_settled(two_guesses, &[Add("--accept user_id --accept unwritten-values", FAILS)]);
    assert_status(two_guesses, "--column user_id=key --initial 0", PASSES);
    assert_settled("0 :invoke :read nil\n0 :ok :read 2", &both);
}

#[test]
fn an_initial_value_may_show_only_behind_appends_or_in_a_refusal() {
    let appended = "A 0 1 append x a\nB 0 1 append x bc\nA 2 3 read x oldbca";
    assert_settled(appended, &[Add("--initial old", PASSES), Add("--initial nil", FAILS)]);

    let begins_like_an_append = "A 0 1 append x a\nA 2 3 read x abca";
    assert_settled(begins_like_an_append, &[Add("--initial abc", PASSES), Add("--initial nil", FAILS)]);

    let refused = "A 0 1 cas x nil 1 fail\nA 2 3 write x 2\nB 4 5 read x 2";
    assert_settled(refused, &[Add("--initial nil", FAILS)]);
    assert_status(refused, "--initial x=0", PASSES);
    assert_status(&refused.replace("nil", "\"\""), "", UNDECIDED);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_hidden_initial_value_excuses_no_other_violation() {
    for log in [
        // An append is lost, applied twice, or applied although it failed.
        "A 0 1 append x a\nA 2 3 append x b\nB 4 5 read x oldb",
        "A 0 1 append x a\nB 2 3 read x olda\nB 4 5 read x oldaa",
        "A 0 1 append x a\nA 2 3 append x b fail\nB 4 5 read x ab",
        "A 0 1 append x a fail\nA 2 3 append x b\nB 4 5 read x ab",
        // A failed write shows behind an append.
        "A 0 1 write x a fail\nA 2 3 append x b\nB 4 5 read x ab",
        // The key is known to be nil when the `cas` is refused.
        "A 0 1 cas x nil 1 fail\nB 2 3 read x nil",
        "A 0 1 delete x\nB 2 3 cas x nil 1 fail",
        "initially x = nil\nA 0 1 cas x nil 1 fail",
        "A 0 1 cas y nil 1 fail\nA 2 3 write x 1\nA 4 5 write x 2\nB 6 7 read x 1",
    ] {
        assert_status(log, "", FAILS);
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn advice_neither_abbreviates_nor_wraps_an_initial_value() {
    for word in ["v".repeat(128), "v".repeat(2_000), "k=v".repeat(70), "a/b".repeat(25)] {
        let value = if word.contains('=') { format!("\"{word}\"") } else { word };
        let log = format!("A 0 1 read x {value}");
        for language in ["en", "zh"] {
            let report = check(language, &log, "").out.replace('\'', "");
            assert!(report.contains(&format!(" --initial {value}\n")), "{report}");
        }
        assert_status(&log, &format!("--initial {value}"), PASSES);
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn advice_about_initial_values_can_be_typed() {
    let register = "client,start,end,op,expected,value,result\nA,0,1,cas,nil,1,fail";
    assert!(check("en", register, "").out.contains("`--initial VALUE`"));
    assert_status(register, "--initial 5", PASSES);
    assert_settled(register, &[Add("--initial nil", FAILS)]);

    for (log, option) in [
        ("A 0 1 read x \"k=v\"", r#""k=v""#),
        ("A 0 1 read x \"YQ==\"", r#""YQ==""#),
        ("A 0 1 append x a\nA 2 3 read x \"k=va\"", r#""k=v""#),
        ("A 0 1 append \"id=1\" a\nA 2 3 read \"id=1\" olda\nA 4 5 read y nil", r#""id=1"=old"#),
    ] {
        assert!(check("en", log, "").out.contains(&format!("'{option}'")), "{log}");
        assert_status(log, &format!("--initial {option}"), PASSES);
    }

    // A shell must not remove the quotes that make `nil` a text.
    let text_nil = "A 0 1 append x a\nA 2 3 read x nila";
    assert!(check("en", text_nil, "").out.contains(r#"'"nil"'"#));
    assert_status(text_nil, r#"--initial "nil""#, PASSES);
}

/// Runs a correct store with one client, from keys that may already have values.
fn log_from_unstated_values(rng: &mut Rng) -> String {
    let mut values = [None, Some("old".to_string()), Some("旧".to_string())];
    let mut lines = Vec::new();
    for step in 0..8 {
        let key = rng.below(values.len());
        let value = &mut values[key];
        let call = match rng.below(4) {
            0 => format!("read k{key} {}", value.as_deref().unwrap_or("nil")),
            1 if value.is_some() => format!("cas k{key} nil v{step} fail"),
            1 => format!("cas k{key} nil {} ok", value.insert(format!("v{step}"))),
            _ => {
                value.get_or_insert_default().push_str(&format!("a{step}"));
                format!("append k{key} a{step}")
            }
        };
        lines.push(format!("A {} {} {call}", 2 * step, 2 * step + 1));
    }
    lines.join("\n")
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_correct_store_is_not_convicted_of_its_initial_values() {
    for seed in 0..100 {
        let log = log_from_unstated_values(&mut Rng(seed));
        let output = check("en", &log, "");
        assert!(matches!(output.code, Some(PASSES | UNDECIDED)), "{log}\n{}{}", output.out, output.err);
        assert_status(&log, "--initial k1=old --initial k2=旧", PASSES);
    }
}

#[test]
fn only_the_word_fail_rules_out_an_effect() {
    let log = format!("{HEADER},status\nA,0,1,put,x,1,ok\nA,2,5002,put,x,2,failed\nB,5004,5005,get,x,2,ok");
    assert_settled(&log, &[Add("--status failed=unknown", PASSES), Add("--status failed=fail", FAILS)]);
    assert_status(&log.replace("failed", "fail"), "", FAILS);
    assert_status(&log.replace("get,x,2", "get,x,1"), "", PASSES);
    assert_status(&log.replace("get,x,2", "get,x,nil"), "", FAILS);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_failure_is_doubted_wherever_it_is_logged() {
    let typed = "A 0 1 write x 1\nA 2 3 write x 2 failure\nB 4 5 read x 2";
    assert_settled(typed, &[Add("--status failure=unknown", PASSES), Add("--status failure=fail", FAILS)]);

    // The result of a compare-and-set still means a refusal, which the value 1 does not allow.
    let results = "client,start,end,op,old,value,result\nA,0,1,put,,1,ok\nA,2,3,put,,2,failed\n";
    let advice = [Add("--status write:failed=unknown", PASSES), Add("--status write:failed=fail", FAILS)];
    assert_settled(&format!("{results}B,4,5,get,,,2"), &advice);
    assert_status(&format!("{results}B,4,5,get,,,1\nB,6,7,cas,1,3,failed\nB,8,9,get,,,1"), "", FAILS);

    let odd_statuses: Vec<String> = (0..20).map(|number| format!("C,6,7,put,y,1,s{number}")).collect();
    let rows = "A,0,1,put,x,1,\nA,2,3,put,x,2,failed\nB,4,5,get,x,2,";
    assert_status(&format!("{HEADER},status\n{rows}\n{}", odd_statuses.join("\n")), "", UNDECIDED);
}

#[test]
fn an_unknown_column_may_be_the_key() {
    let log = "client,start,end,op,user_id,value\nA,0,1,put,x,1\nA,2,3,put,y,2\nB,4,5,get,x,1";
    assert_settled(log, &[Add("--accept user_id", FAILS)]);
    assert_status(log, "--column user_id=key", PASSES);
    assert_status(log, "--column user_id=ignore", FAILS);
    assert_status(&log.replace("put,y", "put,x"), "", FAILS);
}

#[test]
fn a_stale_read_from_an_old_leader_stays_a_violation() {
    let rows = "A,0,10,put,1,n1,1\nB,20,30,get,1,n1,1\nA,400,410,put,2,n2,2\nA,420,430,get,2,n2,2\nB,500,510,get,1,n1,1";
    let servers =
        ["node,term", "node,member_id", "server,logIndex", "host_name,commit_index"].map(|it| (it, FAILS));
    let keys = ["node,cacheKey", "node,File Name"].map(|it| (it, UNDECIDED));
    for (headings, status) in servers.into_iter().chain(keys).thin(3) {
        assert_status(&format!("client,start,end,op,value,{headings}\n{rows}"), "", status);
    }
}

#[test]
fn a_bare_stamp_may_be_the_end() {
    let log = |write_ms: u32, read_ms: u32| {
        format!(
            "{STAMPED}\n2027-01-04T10:00:00.100Z,A,put,x,1,10\n2027-01-04T10:00:01.100Z,A,put,x,2,{write_ms}\n\
             2027-01-04T10:00:01.150Z,B,get,x,1,{read_ms}"
        )
    };
    assert_settled(
        &log(10, 80),
        &[Add("--column timestamp=end", PASSES), Add("--column timestamp=start", FAILS)],
    );
    assert_settled(
        &log(80, 10),
        &[Add("--column timestamp=end", FAILS), Add("--column timestamp=start", PASSES)],
    );
}

#[test]
fn stamps_are_no_ends_if_a_read_would_then_precede_its_write() {
    assert_status(include_str!("../fixtures/client_logs/start-stamp.csv"), "", PASSES);
}

#[test]
fn whole_durations_may_be_nanoseconds() {
    let log = r#"{"time":"2027-01-04T20:41:04.1Z","client":1,"op":"put","value":1,"duration":30000}
{"time":"2027-01-04T20:41:05.1Z","client":2,"op":"put","value":2,"duration":30000}
{"time":"2027-01-04T20:41:06.1Z","client":3,"op":"get","value":1,"duration":30000}"#;
    let rename = Edit { says: "as in `duration_ns`", from: "duration", to: "duration_ns", status: FAILS };
    assert_settled(log, &[rename, Add("--column duration=duration", PASSES)]);
    assert_status(&log.replace(r#""get","value":1"#, r#""get","value":2"#), "", PASSES);

    let seconds = "client,start,duration,op,value\nA,10:00:00.0,3,write,1\nB,10:00:00.5,1,read,nil\nC,10:00:01.5,2,read,1";
    assert_status(seconds, "", PASSES);
    assert_status(&seconds.replace(".5,1,", ".5000001,1,"), "", UNDECIDED);
}

#[test]
fn small_whole_durations_may_be_milliseconds() {
    let log = "client,start,latency,op,value\nA,10:00:00.000,3,put,1\nB,10:00:01.000,2,get,nil";
    let rename = Edit { says: "Add the unit to the name", from: "latency", to: "latency_ms", status: FAILS };
    assert_settled(log, &[rename, Add("--column latency=duration", PASSES)]);
    assert_status(&log.replace("get,nil", "get,1"), "", PASSES);
}

#[test]
fn times_after_an_operation_are_refused() {
    for times in ["0-20", "[0, 20]", "0..20  # a comment"] {
        let output = check("en", &format!("A: write 8 {times}\nB: read 8 5-9"), "");
        assert!(output.code == Some(UNREADABLE) && output.err.contains("`A 0-4 write x 1`"), "{output:?}");
    }
    assert_status("A 0-20 write(8)\nB 5-9 read() -> 8", "", PASSES);
    assert_status("A: write x \"0-20\"\nB: read x \"0-20\"\nC: write (1,2)\nD: W(x, 1-2)", "", PASSES);
}

#[test]
fn a_time_with_a_unit_is_refused_for_that_reason() {
    let table = "| Client | Operation | Start | End |\n|---|---|---|---|\n| A | write(8) | 0 ms | 20 ms |\n\
                 | B | read() returns 8 | 25 ms | 30 ms |";
    for (log, cause) in [(table, "`0 ms` has a unit"), ("A 0 4ms write x 1", "`4ms` has a unit")] {
        let output = check("en", log, "");
        assert!(output.code == Some(UNREADABLE) && output.err.contains(cause), "{output:?}");
    }
    assert_status(&table.replace(" ms", ""), "", PASSES);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_advice_on_every_other_doubt_leads_to_a_verdict() {
    let edit = |says, from, to, status| Edit { says, from, to, status };
    let odd_statuses: Vec<String> = (0..20).map(|number| format!("A,0,1,put,x,1,s{number}")).collect();
    let cases = [
        (
            format!("{HEADER},status\nA,0,1,put,x,1,stored\nB,2,3,get,x,nil,ok"),
            vec![Add("--status stored=ok", FAILS), Add("--status stored=unknown", PASSES)],
        ),
        (
            format!("{HEADER},status\n{}\nB,2,3,get,x,1,", odd_statuses.join("\n")),
            vec![edit("every unknown status (such as `s0`", "1,s", "1,timeout ", PASSES)],
        ),
        (
            "client,start,duration_ms,op,value\nA,0,1,put,1\nB,2,1,get,nil".into(),
            vec![Add("--column duration_ms=duration", FAILS), edit("Name both units", "start", "start_ms", FAILS)],
        ),
        (
            "client,start,duration,op,value\nA,10:00:00,90000,put,1\nB,10:00:02,90000,get,nil".into(),
            vec![Add("--column duration=duration", PASSES), edit("`duration_ns`", "duration", "duration_ns", FAILS)],
        ),
        (
            "client,start,duration_ms,op,value\nA,10:00:00.000,0.9,get,1\nB,10:00:00.001,0.5,put,1\nB,10:00:01.000,1,get,1\n\
             initially nil"
                .into(),
            vec![edit("with more decimal places", ".000,0.9", ".000400,0.9", PASSES)],
        ),
        (
            "client,start_ms,end_us,op,value\nA,0,1000,put,1".into(),
            vec![edit("Convert one of them", "end_us,op,value\nA,0,1000", "end_ms,op,value\nA,0,1", PASSES)],
        ),
        (
            format!("{HEADER},answer\nA,0,1,put,x,1,\nB,2,3,get,x,,1"),
            vec![edit("what a read returned", "answer", "result", PASSES)],
        ),
        ("A 0 1 put x 1.0\nB 2 3 get x 1".into(), vec![edit("log the value as it was written", "1.0", "1", PASSES)]),
        (
            "client,start,end,op,value\nA,12:59:58,12:59:59,put,1\nB,01:00:01,01:00:02,get,1".into(),
            vec![edit("write the hours from 00 to 23", "01:00:", "13:00:", PASSES)],
        ),
    ];
    in_parallel(cases, |(log, advice)| assert_settled(&log, &advice));

    let ignored_results = format!("{HEADER},answer\nA,0,1,put,x,1,\nB,2,3,get,x,,1");
    assert_status(&ignored_results, "--column answer=read", PASSES);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn fewer_concurrent_operations_settle_a_search_that_ran_out_of_time() {
    let log = |values: usize| {
        let calls = (0..2 * values).map(|client| {
            let value = client % values;
            format!("W{client} 0 10 write x {value}\nR{client} 0 10 read x {value}\n")
        });
        calls.collect::<Vec<_>>().concat() + "A 11 12 read x 0\nA 13 14 read x 1"
    };

    let output = check("en", &log(30), "--seconds 1");
    let names_cause = output.out.replace('\n', " ").contains("fewer concurrent");
    assert!(output.code == Some(UNDECIDED) && names_cause, "{output:?}");
    assert_status(&log(3), "", FAILS);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn many_failed_writes_do_not_hide_a_plain_stale_read() {
    let mut rng = Rng(1);
    let mut rows = vec![format!("{HEADER},status")];
    for round in 0..400 {
        let (start, end) = (10 * round, 10 * round + 5);
        for client in 0..4 {
            let value = rng.below(5);
            rows.push(format!("W{client},{start},{end},put,x,{value},ok"));
            rows.push(format!("R{client},{start},{end},get,x,{value},ok"));
        }
        rows.push(format!("F,{start},{end},put,x,{},failed", rng.below(5)));
    }
    rows.push("A,5000,5001,put,x,old,ok\nA,5002,5003,put,x,new,ok\nB,5004,5005,get,x,old,ok".into());
    assert_status(&rows.join("\n"), "", FAILS);
}

#[test]
fn an_early_read_of_the_initial_value_does_not_prove_that_stamps_are_starts() {
    let log = "level,time,duration,client,op,key,value\nINFO,98,5,B,read,y,0\nINFO,100,1,A,write,y,0\n\
        INFO,110,1,A,write,x,1\nINFO,130,10,A,write,x,2\nINFO,133,1,B,read,x,1";
    assert_status(log, "", UNDECIDED);
    assert_status(log, "--column time=end --initial y=0", FAILS);
}

#[test]
fn the_number_of_a_row_or_a_command_is_no_key() {
    for heading in ["row_id", "command_id"] {
        let log =
            format!("{heading},client,start,end,op,value\n1,A,0,1,write,1\n2,A,2,3,write,2\n3,B,4,5,read,1");
        assert_status(&log, "", FAILS);
    }
}

#[test]
fn a_value_after_an_arrow_is_no_pair_of_times() {
    assert_status("A: put(x,1-1)\nB: get(x) -> 1-1", "", PASSES);
    assert_status("A: put(x,1) 0-20\nB: get(x) -> 1 5-9", "", UNREADABLE);
}
