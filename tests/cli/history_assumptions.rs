//! `synod linearizable` gives a verdict only if it has accounted for all of a history. Otherwise it prints the command that
//! gives one.

use crate::common::tier::Thin;
use crate::history_logs::{assert_result, table};
use crate::history_notations::report;
use crate::history_verdicts::fixture;
use serde_json::json;

mod generated;

const PASSES: i32 = 0;
const FAILS: i32 = 1;
const UNREADABLE: i32 = 2;
const UNDECIDED: i32 = 3;

const HEADER: &str = "client,start,end,op,key,value";
const TEST_BEGINS: &str = "INFO jepsen test runner - jepsen.core Running test";

/// A history with doubts.
struct Case {
    log: String,
    /// What the report quotes in every language.
    #[cfg_attr(not(unix), allow(dead_code, reason = "only a test with a Unix shell reads it"))]
    quote: &'static str,
    /// The exit status once the doubts are confirmed.
    status: i32,
}

fn case(log: impl Into<String>, quote: &'static str, status: i32) -> Case {
    Case { log: log.into(), quote, status }
}

/// Jepsen's events for calls of one process, each given as its function, its request and its reply.
fn jepsen(calls: &[[&str; 3]]) -> String {
    let events = calls.iter().map(|[function, request, reply]| {
        format!(
            "{{:process 0, :type :invoke, :f :{function}, :value {request}}}\n\
             {{:process 0, :type :ok, :f :{function}, :value {reply}}}\n"
        )
    });
    events.collect()
}

/// One JSON object with these fields, and an array with a read of the key x.
fn wrapped(fields: &str, result: &str) -> String {
    let read =
        format!(r#"{{"client": "A", "start": 0, "end": 1, "op": "read", "key": "x", "value": {result}}}"#);
    format!(r#"{{{fields}, "operations": [{read}]}}"#)
}

/// A write and a read that misses it, as `name=value` pairs after these texts.
fn pairs(before_write: &str, before_read: &str) -> String {
    format!(
        "{before_write}client=A start=0 end=1 op=put value=1\n{before_read}client=B start=2 end=3 op=get value=nil\n"
    )
}

fn columns_and_cells() -> Vec<Case> {
    let read_with_input = "time,client,event,op,value\n0,A,call,get,door\n1,A,return,get,nil";
    vec![
        case(table("id,value", "write,x,1;write,y,2;read,x,1"), "`id`", FAILS),
        case(table("doc,value", "write,x,1;read,y,1"), "`doc`", PASSES),
        case(table("tenant,key,value", "write,red,x,1;write,blue,x,2;read,red,x,1"), "`tenant`", FAILS),
        case(table("value,http", "write,1,200;write,2,503;read,1,200"), "`http`", FAILS),
        case(table("value,ttl", "write,1,5;read,nil,"), "`ttl`", FAILS),
        case(table("value,run", "write,1,1;read,nil,2"), "`run`", FAILS),
        case(table("value,prev", "write,1,nil;write,2,1;write,3,1"), "`prev`", PASSES),
        case(table("value,level,note", "write,1,INFO,;write,2,WARN,lost"), "`level`, `note`", PASSES),
        case(
            table("value,request_id,status", "append,a,7,timeout;append,a,7,ok;read,aa,8,ok"),
            "`request_id`",
            PASSES,
        ),
        case(table("value,it's $HOME; `x` *,-v", "write,1,a,a;read,1,b,b"), "it's $HOME", PASSES),
        case(table("value,a\tb", "write,1,a;read,1,b"), r"`a\u{9}b`", PASSES),
        case(jepsen(&[["write", "1, :ttl 5", "1"], ["read", "nil", "nil"]]), "`ttl`", FAILS),
        case(table("key,value,result", "write,x,a,ok;delete,x,,1;delete,x,,1"), "`result`", PASSES),
        case(table("key,value,result", "write,x,a,ok;delete,x,,0"), "`0`", PASSES),
        case(table("input,output", "put,door=open,ok;get,door,open"), "`door`", FAILS),
        case(table("expected,value", "write,,1;write,7,2"), "`7`", PASSES),
        case(table("expected,result", "W(x)1,7,ok"), "`7`", PASSES),
        case(read_with_input, "`door`", PASSES),
        case(wrapped(r#""model": "queue""#, "null"), "`model`", PASSES),
        case(wrapped(r#""initial": {"y": 1}"#, "null"), "`initial`", PASSES),
        case(wrapped(r#""initial": "empty""#, "null"), "`initial`", PASSES),
        case(wrapped(r#""initial": {"y": 1}"#, "null").replace(r#""key": "x", "#, ""), "`initial`", PASSES),
    ]
}

/// A `jepsen.log` in which a read misses a write, with this text between them.
fn jepsen_log(between: &str) -> String {
    let event = "INFO [2027-01-04 10:00:00,120] jepsen worker 0 - jepsen.util 0";
    format!(
        "{TEST_BEGINS}\n{event} :invoke :write 1\n{event} :ok :write 1\n{between}\n\
         {event} :invoke :read nil\n{event} :ok :read nil\nINFO jepsen.core - Analyzing\n{{:valid? false}}"
    )
}

fn texts_and_times() -> Vec<Case> {
    let same_second = ["write,x,1", "write,x,2", "read,x,1"].map(|call| format!("{call},10:00:00,10:00:00"));
    vec![
        case(jepsen_log(TEST_BEGINS), "Running test", FAILS),
        case(jepsen_log("=== second run ==="), "second run", FAILS),
        case(format!("{HEADER}\nA,0,1,put,x,1\n{HEADER}\nB,2,3,get,x,nil"), HEADER, FAILS),
        case(
            "# client start end op key value\nA 0 1 put x 1\n# client start end op key value\nB 2 3 get x nil",
            "# client",
            FAILS,
        ),
        case(pairs("", "store was reset\n"), "`store was reset`", FAILS),
        case(pairs("10:00:00 INFO ", "10:00:01 ERROR "), "`10:00:01 ERROR`", FAILS),
        case(pairs("[run1] ", "[run2] "), "`[run2]`", FAILS),
        case(pairs("503 ", ""), "`503`", FAILS),
        case(format!("{HEADER}\nA,5,5,read,x,1\nA,5,5,write,x,1\nA,0,1,read,x,nil"), "client-order", FAILS),
        case(
            format!("client,op,key,value,start,end\nA,{}", same_second.join("\nB,"))
                .replace("B,read", "C,read"),
            "coarse-times",
            PASSES,
        ),
        case(
            format!("{HEADER}\nB,01:00:01,01:00:02,read,x,nil\nA,12:59:58,12:59:59,write,x,1"),
            "24-hour",
            PASSES,
        ),
        case(
            format!("{HEADER}\nA,03:00:00,03:00:01,write,x,1\nB,11:00:00,11:00:01,read,x,nil"),
            "24-hour",
            FAILS,
        ),
    ]
}

fn values() -> Vec<Case> {
    let transaction = ["txn", "[[:r :x nil] [:w :y 1]]", "[[:r :x 0] [:w :y 1]]"];
    vec![
        case("A 0 1 append x a\nB 2 3 read x aa", "--initial a", FAILS),
        case("P1: R(x)0 W(x)1", "--initial 0", FAILS),
        case("initially x = 1\nA 0 1 read x 1\nA 2 3 read y 2", "--initial y=2", FAILS),
        case(jepsen(&[["read", "nil", "0"], ["write", "1", "1"]]), "--initial 0", FAILS),
        case(jepsen(&[transaction]), "--initial :x=0", FAILS),
        case(
            jepsen(&[["write", "[0 [nil 3]]", "[0 [1 3]]"], ["read", "[0 nil]", "[0 [1 3]]"]]),
            "`[nil 3]`",
            FAILS,
        ),
        case(jepsen(&[["append", "1", "1"], ["read", "nil", "[1]"]]), "`[1]`", FAILS),
        case(
            jepsen(&[["write", "{:a 1, :b 2}", "nil"], ["read", "nil", "{:b 2, :a 1}"]]),
            "`{:a 1 :b 2}`",
            FAILS,
        ),
    ]
}

/// Passes that rest on unknown outcomes, although the store may have answered.
fn statuses() -> Vec<Case> {
    let results = |last: u32| table("value,result.Ok", &format!("put,7,;get,,7;put,8,;get,,{last}"));
    let swap = |heading: &str, [yes, no]: [&str; 2]| {
        table(&format!("old,value,{heading}"), &format!("put,,1,{yes};cas,1,2,{no};get,,2,{yes}"))
    };
    vec![
        case(results(7), "--column result.Ok=read", FAILS),
        case(results(8), "--column result.Ok=read", PASSES),
        case(swap("success", ["true", "false"]), "--status cas:false=refused", PASSES),
        case(swap("status", ["200", "409"]), "--status cas:409=refused", PASSES),
        case(swap("ok,error", ["true,", "false,nope"]), "--status cas:nope=refused", PASSES),
        case(swap("ok,error", ["true,false", "false,false"]), "--status cas:false=refused", PASSES),
        case(table("value,ok", "put,1,true;get,,false"), "--status read:false=not-found", PASSES),
        case(table("value,success", "put,1,1;put,2,0;get,2,1"), "--status write:0=fail", PASSES),
        case(table("value,ok", "put,1,false;get,1,true;get,,false"), "--status write:false=fail", PASSES),
        case(table("value,status", "put,1,ok;put,2,nack;get,2,ok"), "--status write:nack=fail", PASSES),
        case(table("value,status", "put,1,ok;put,2,durable;get,1,ok"), "--status durable=ok", PASSES),
        case(table("value,status", "put,1,ok;put,2,ok_after_retry;get,1,ok"), "ok_after_retry=ok", PASSES),
        case(table("value,status", "put,1,ok;put,2,200 via leader;get,1,ok"), "200 via leader=ok", PASSES),
        case(table("value,status", "put,1,ok;put,2,OK (1 timeout);get,1,ok"), "OK (1 timeout)=ok", PASSES),
        case(
            table("value,attempt,status", "append,a,1,timeout;append,a,2,ok;read,aa,1,ok"),
            "`attempt`",
            PASSES,
        ),
    ]
}

/// Logs whose verdict would change if a word meant something else.
fn unknown_words() -> Vec<Case> {
    let numbered_errors: Vec<String> = (0..9).map(|number| format!("get,,gone {number}")).collect();
    let failed_read = "0 :invoke :write 1\n0 :ok :write 1\n1 :invoke :read nil\n1 :fail :read nil";
    vec![
        case(fixture("lost-key.csv"), "key not found=not-found", PASSES),
        case(fixture("lost-key.edn"), "--status read:key-does-not-exist=not-found", PASSES),
        case(format!("{failed_read} [:no-document \"x\"]"), "--status read:no-document=not-found", PASSES),
        case(fixture("refused-put.csv"), "--status write:ErrVersion=fail", PASSES),
        case(fixture("some.csv"), "`Some(5)`", FAILS),
        case(fixture("reads-not-logged.csv"), "empty-results", FAILS),
        case(table("value,result", "put,1,ok;get,,ok;get,,gone"), "empty-results", FAILS),
        case(table("value", "append,a;append,b;get,Some(ab)"), "`Some(ab)`", FAILS),
        case(table("value,status", "put,1,200;put,2,202;get,1,200"), "--status 202=ok", PASSES),
        case(table("value,status", "put,1,ok;put,2,transferred;get,1,ok"), "transferred=ok", PASSES),
        case(table("value,status", "put,1,ok;put,2,;get,2,ok"), "--status write:=fail", PASSES),
        case(table("value,error", &format!("put,1,;{}", numbered_errors.join(";"))), "`gone 0`", PASSES),
        // Neither word alone changes the verdict.
        case(table("key,value,status", "put,y,1,ok;put,x,1,nack;get,x,1,hit"), "write:nack=fail", PASSES),
        case(table("value,status", "put,1,failed;get,1,ok;get,gone,ok"), "failed=unknown", FAILS),
    ]
}

/// Logs that contradict themselves.
fn contradictions() -> Vec<Case> {
    vec![
        case(fixture("jepsen-joined.jsonl"), "line-order", FAILS),
        case(fixture("two-runs.jsonl"), "one-run", FAILS),
        case(fixture("end-in-ms.csv"), "one-unit", PASSES),
    ]
}

/// Several doubts at once, also beside a question about the reading of a status or a duration.
fn combinations() -> Vec<Case> {
    let all = "client,start,end,op,value,doc\nA,5,5,read,[1],a\nA,5,5,write,[1],b\nA,0,1,read,7,a";
    vec![
        case(all, "`doc`", FAILS),
        case(
            table("value,status,doc", "put,1,stored,a;get,nil,ok,b;get,nil,ok,c"),
            "--status stored=ok",
            PASSES,
        ),
        case("client,start,duration_ms,op,value,doc\nA,0,1,put,1,a\nB,2,1,get,nil,b", "`duration_ms`", FAILS),
    ]
}

#[cfg(unix)]
fn assert_confirmed_in_one_run(cases: Vec<Case>, language: &str) {
    use crate::common::program::{isolated_command, run, run_to_end};
    use std::process::Stdio;

    const FILE: &str = "Ann's $log.txt";
    crate::common::tier::in_parallel(cases.thin(4), |Case { log, quote, status }| {
        let folder = tempfile::tempdir().unwrap();
        std::fs::write(folder.path().join(FILE), &log).unwrap();
        let first =
            run(&folder.path().join("state"), folder.path(), language, &["linearizable", "--", FILE], "");

        let headline = if language == "en" {
            "Undecided: the history seems"
        } else {
            "无法判定：这段历史看起来"
        };
        assert!(first.code == Some(UNDECIDED) && first.out.starts_with(headline), "{log}\n{first:?}");
        let without_spaces = |text: &str| text.replace([' ', '\n'], "");
        let quote = if language == "en" { quote } else { quote.split(", ").next().unwrap() };
        assert!(without_spaces(&first.out).contains(&without_spaces(quote)), "{log}\n{}", first.out);

        let printed = first.out.lines().last().unwrap();
        let mut shell = isolated_command("sh");
        shell.args(["-c", &format!("synod() {{ \"$PROGRAM\" \"$@\"; }}\n{printed}")]);
        shell.env("PROGRAM", env!("CARGO_BIN_EXE_synod")).current_dir(folder.path());
        shell.stdout(Stdio::piped()).stderr(Stdio::piped());
        let second = run_to_end(shell, "");
        assert_eq!(second.code, Some(status), "{log}\n{}\n{second:?}", first.out);
    });
}

#[test]
#[cfg(unix)]
fn the_printed_command_settles_columns_and_cells() {
    assert_confirmed_in_one_run(columns_and_cells(), "en");
}

#[test]
#[cfg(unix)]
fn the_printed_command_settles_texts_times_and_values() {
    assert_confirmed_in_one_run(
        [texts_and_times(), values(), combinations()].into_iter().flatten().collect(),
        "en",
    );
}

#[test]
#[cfg(unix)]
fn the_printed_command_settles_statuses_that_may_hide_a_violation() {
    assert_confirmed_in_one_run(statuses(), "en");
}

#[test]
#[cfg(unix)]
fn the_printed_command_settles_unknown_words_and_contradictions() {
    assert_confirmed_in_one_run([unknown_words(), contradictions()].into_iter().flatten().collect(), "en");
}

#[test]
fn the_meaning_of_a_word_settles_the_verdict() {
    let many_errors = table("value,error", "put,1,;get,,a;get,,b;get,,c;get,,d;get,,e;get,,g;get,,h");
    for (log, option, status) in [
        (fixture("lost-key.edn"), "read:key-does-not-exist=not-found", FAILS),
        (fixture("refused-put.csv"), "write:ErrVersion=fail", FAILS),
        (fixture("fail-deadline.csv").replace("context deadline exceeded", "EOF"), "fail=unknown", PASSES),
        (fixture("null-status.jsonl"), "write:=unknown", PASSES),
        (table("value", "put,1;get,gone"), "read:gone=not-found", FAILS),
        (table("value", "put,1;get,gone"), "read:gone=unknown", PASSES),
        (many_errors, "read:*=not-found", FAILS),
        // The meaning of an empty status does not spread to the empty errors beside it.
        (table("value,status,error", "put,1,ok,;put,2,,;get,nil,ok,"), "write:=unknown", FAILS),
    ]
    .thin(3)
    {
        assert_result(&log, &["--status", option], status, "inearizable");
    }
}

#[test]
fn a_word_that_only_resembles_a_harmless_one_decides_nothing() {
    let failed_read = "INFO client=A start=0 end=1 op=put key=x value=1 result=ok\n\
                       ERROR client=B start=2 end=3 op=get key=x value=\n\
                       INFO client=B start=4 end=5 op=get key=x value=1\n";
    for log in [
        table("value,result", "put,paid,ok;get,,paid;get,,pending"),
        table("value,result,status", "put,open,,ok;get,,closed,ok"),
        failed_read.into(),
    ] {
        assert_result(&log, &["--initial", "nil"], UNDECIDED, "");
    }
    assert_result(&table("value,result", "put,1,OK;put,2,NOLEADER;get,,1"), &[], PASSES, "");
}

#[test]
fn the_names_of_threads_may_differ_only_in_their_numbers() {
    for name in ["WORD-client", "client.WORD", "WORD-worker-1", "WORDThread", "ClientWORD", "clientWORD"] {
        for [good, bad] in [["Done", "Timeout"], ["ok", "failed"]] {
            let [good, bad] = [good, bad].map(|word| format!("[{}] ", name.replace("WORD", word)));
            assert_result(&pairs(&good, &bad), &[], UNDECIDED, "");
        }
    }
    for name in ["[client-runN] ", "[runN-client] ", "[worker.statusN] "] {
        assert_result(&pairs(&name.replace('N', "200"), &name.replace('N', "503")), &[], UNDECIDED, "");
    }
    for (first, second) in [("[kv-worker-1] ", "[kv-worker-2] "), ("[main] ", "[pool-1-thread-2] ")] {
        assert_result(&pairs(first, second), &[], FAILS, "Not linearizable");
    }
}

#[test]
fn a_verdict_that_rests_on_no_unknown_word_stands() {
    for (log, status) in [
        (fixture("error-as-result.csv"), PASSES),
        (fixture("fail-deadline.csv"), PASSES),
        (fixture("thread-prefix.log"), FAILS),
        (fixture("thread-prefix.log").replace("INFO [Thread-2]", "DEBUG [main]"), FAILS),
        (table("value,unknown", "put,1,true;get,1,false"), PASSES),
        (pairs("INFO ", "WARN ").replace(" op=", " status=ok op="), FAILS),
        (fixture("lost-key.edn").replace(r#"[:key-does-not-exist "not found"]"#, ":net-timeout"), PASSES),
        (fixture("jepsen-joined.jsonl").replace(r#"1, "time": 40"#, r#"2, "time": 70"#), PASSES),
        // The violation remains without the read of `gone`, and `nil` is a result.
        (table("value", "put,1;get,gone;put,2;get,1"), FAILS),
        (table("value", "get,;put,1;get,nil"), FAILS),
        (table("value,status", "put,1,ok;put,2,fail;get,2,ok"), FAILS),
        (table("value", "put,a;append,b;append,c;get,acb"), FAILS),
        // Typed histories and Jepsen's have only values as results.
        ("A 0 1 put x 5\nB 2 3 get x 7".into(), FAILS),
        (jepsen(&[["write", "5", "5"], ["read", "nil", "7"]]), FAILS),
        // Threads share a name, but the rows go on in time.
        (format!("{HEADER}\nA,0,3,put,x,1\nA,1,4,put,x,2\nA,5,6,get,x,nil"), FAILS),
    ]
    .thin(3)
    {
        assert_result(&log, &[], status, "inearizab");
    }
}

#[test]
fn a_pass_stands_if_a_status_means_no_reply_or_its_meaning_does_not_matter() {
    for reason in ["timeout", "connection reset"] {
        let rows = format!("put,,1,true,;cas,1,2,false,{reason};get,,,false,{reason};get,,2,true,");
        assert_result(&table("old,value,ok,error", &rows), &[], PASSES, "Linearizable");
    }
    // A proxy may answer 503 although the store has applied the request.
    let applied = table("value,status", "put,1,200;put,2,503;get,2,200");
    assert_result(&applied, &[], PASSES, "`503` as an unknown outcome");
    assert_result(&applied, &["--status", "503=fail"], FAILS, "Not linearizable");
    assert_result(
        &table("old,value,ok", "put,,1,true;cas,3,2,false;get,,1,true"),
        &[],
        PASSES,
        "Linearizable",
    );
}

#[test]
fn a_doubt_says_what_is_at_stake() {
    let unknown_column = table("value,doc", "write,1,a;read,1,b");
    let coarse = format!(
        "{HEADER}\nA,10:00:00,10:00:00,put,x,1\nB,10:00:00,10:00:00,put,x,2\nC,10:00:00,10:00:00,get,x,1"
    );
    for (log, english, chinese) in [
        (&*unknown_column, "add `--column NAME=ROLE` with", "无法识别 `doc` 列"),
        (&unknown_column, "If this doubt does not apply", "疑点不成立"),
        (&table("value,found", "put,1,true;get,1,true"), "whether the key existed before", "此前是否存在"),
        (&coarse, "can hide a violation", "掩盖错误"),
        ("A 0 1 read x 0", "says that the store started empty", "表示存储起初为空"),
    ]
    .thin(3)
    {
        for (language, phrase) in [("en", english), ("zh", chinese)] {
            let folder = tempfile::tempdir().unwrap();
            let output = crate::common::program::run(
                folder.path(),
                folder.path(),
                language,
                &["linearizable", "-"],
                log,
            );
            let squeeze = |text: &str| text.replace([' ', '\n'], "");
            assert!(squeeze(&output.out).contains(&squeeze(phrase)), "{log}\n{output:?}");
        }
    }
}

fn all_cases() -> Vec<Case> {
    [
        columns_and_cells(),
        statuses(),
        unknown_words(),
        contradictions(),
        texts_and_times(),
        values(),
        combinations(),
    ]
    .into_iter()
    .flatten()
    .collect()
}

#[test]
#[cfg(unix)]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_printed_command_settles_every_doubt_in_chinese() {
    assert_confirmed_in_one_run(all_cases(), "zh");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn json_has_the_plain_verdict_and_the_arguments_that_confirm_it() {
    for Case { log, status, .. } in all_cases() {
        let first = report(&log, &[]);
        let claims =
            ["linearizable", "sequentially_consistent", "order", "prefix"].map(|field| &first[field]);
        assert!(
            first["verdict"] == "undecided" && claims.iter().all(|claim| claim.is_null()),
            "{log}\n{first}"
        );

        let arguments: Vec<&str> =
            first["confirm"].as_array().unwrap().iter().map(|it| it.as_str().unwrap()).collect();
        let second = report(&log, &arguments);
        assert_eq!(second["verdict"], first["plain_verdict"], "{log}");
        assert_eq!(second["linearizable"], status == PASSES, "{log}");
        assert!(second["plain_verdict"].is_null() && second["confirm"].is_null(), "{log}");
    }
}

#[test]
fn accepting_one_doubt_leaves_the_others() {
    let log = table("value,doc,ttl", "write,1,a,5;read,1,b,");
    assert_eq!(report(&log, &[])["ambiguity"], json!({"columns": ["doc", "ttl"]}));
    assert_eq!(report(&log, &["--accept=DOC", "--accept=unread-text"])["confirm"], json!(["--accept=ttl"]));
    assert_eq!(report(&log, &["--column=doc=key"])["plain_verdict"], "not-linearizable");
}

#[test]
fn what_is_known_to_be_harmless_needs_no_second_run() {
    let stale = |heading: &str, [first, second]: [&str; 2]| {
        table(&format!("value,{heading}"), &format!("write,1,{first};read,nil,{second}"))
    };
    for log in [
        stale("anything", ["a", "a"]),
        stale("node_id,Term,logIndex,trace_id,port,retries,latency_ms", ["1,1,1,1,1,1,1", "2,2,2,2,2,2,2"]),
        stale("attempt,attempts,wrongLeaderCount", ["1,1,0", "2,2,3"]),
        table("value,attempt,status", "write,1,1,ok;write,2,1,timeout;read,nil,2,ok"),
        stale("id,uuid,", ["1,a,0", "2,b,1"]),
        table("value,status,why", "write,1,ok,;write,2,timeout,slow;read,nil,ok,"),
        "client,start,end,op,value,seq\nA,0,1,put,1,1\nA,2,3,put,2,2\nB,4,5,get,1,1".into(),
        table("key,expected,value,found,output", "write,x,0,1,false,1;read,x,0,,false,"),
        wrapped(r#""test": "basic", "seed": 7, "initial": 3"#, "null"),
        pairs("starting\n2026/01/31 10:00:00 main.go:12: INFO ", "2026/01/31 10:00:01 main.go:40: INFO ")
            + "done",
        jepsen_log(
            "WARN [10:00:01] jepsen worker 1 - jepsen.generator.interpreter Crashed\n\tat store.Client.get",
        ),
        jepsen_log("INFO [10:00:01] n1 stderr - maelstrom.process Elected in term 2"),
        jepsen(&[
            ["write", "1, :index 0, :time 5, :v 2", "1, :index 1"],
            ["read", "nil, :index 2, :v 2", "nil, :index 3"],
        ]),
    ]
    .thin(3)
    {
        assert_result(&log, &[], FAILS, "Not linearizable");
    }
}

#[test]
fn the_field_initial_is_used() {
    for (initial, result, status) in [("3", "3", PASSES), (r#"{"x": 3}"#, "3", PASSES), ("3", "null", FAILS)]
    {
        assert_result(&wrapped(&format!(r#""initial": {initial}"#), result), &[], status, "inearizable");
    }
    assert_result(&wrapped(r#""initial": 3"#, "4"), &["--initial", "4"], PASSES, "Linearizable");

    let two_swaps = r#"{"initial": 0, "operations": [
        {"client": "A", "start": 0, "end": 1, "op": "cas", "expected": 0, "value": 1, "result": "ok"},
        {"client": "B", "start": 2, "end": 3, "op": "cas", "expected": 0, "value": 2, "result": "ok"}]}"#;
    assert_result(two_swaps, &[], FAILS, "by client B (line 3)");
}

#[test]
fn a_violation_that_needs_no_assumption_stands_and_is_the_one_blamed() {
    let stale = "B,10,11,write,y,1\nC,12,13,read,y,nil";
    for doubtful in [
        "A,5,5,read,x,1\nA,5,5,write,x,1\nA,0,1,read,x,nil",
        "A,0,1,write,x,[1 2]\nA,2,3,read,x,(1 2)\nA,4,5,read,z,nil",
    ] {
        assert_result(&format!("{HEADER}\n{doubtful}\n{stale}"), &[], FAILS, "by client C (line 6)");
    }

    // The rows confirm the client's order, or the history is typed.
    assert_result(&format!("{HEADER}\nA,0,5,write,x,1\nA,5,9,read,x,nil"), &[], FAILS, "stale");
    assert_result("A 5 9 read x nil\nA 0 5 write x 1", &[], FAILS, "stale");
    assert_result(&table("value", "write,[1 2];read,[1 2]"), &[], PASSES, "Linearizable");
}

#[test]
fn no_initial_value_excuses_a_lost_append() {
    let appends: Vec<String> = (0..400).map(|number| format!("append,<{number}>")).collect();
    let result = appends[..399].concat().replace("append,", "");
    assert_result(
        &table("value", &format!("{};read,{result}", appends.join(";"))),
        &[],
        FAILS,
        "Not linearizable",
    );
}

#[test]
fn only_a_typed_history_means_its_writes_as_the_source_of_their_values() {
    let rows = "A,0,9,write,x,1\nB,1,2,read,x,1\nC,3,4,write,x,2\nB,5,6,read,x,2\nB,7,8,read,x,1";
    assert_result(&rows.replace(',', " "), &[], FAILS, "Not linearizable");
    assert_result(&format!("{HEADER}\n{rows}"), &[], UNDECIDED, "--initial 1");
}

#[test]
fn each_file_of_maelstrom_gets_a_verdict_in_one_run() {
    for (last_read, status, verdict) in
        [("[0 4]", PASSES, "Linearizable"), ("[0 2]", FAILS, "Not linearizable")]
    {
        let events = [
            ["0", ":invoke", ":read", "[0 nil]", ""],
            ["0", ":fail", ":read", "[0 nil]", "[:key-does-not-exist \"no\"]"],
            [":nemesis", ":info", ":start-partition", "[:isolated {\"n1\" #{\"n2\"}}]", ""],
            ["1", ":invoke", ":write", "[0 3]", ""],
            ["1", ":info", ":write", "[0 3]", ":net-timeout"],
            ["0", ":invoke", ":cas", "[0 [1 2]]", ""],
            ["0", ":fail", ":cas", "[0 [1 2]]", "[:precondition-failed \"found 3\"]"],
            ["0", ":invoke", ":cas", "[0 [3 4]]", ""],
            ["0", ":ok", ":cas", "[0 [3 4]]", ""],
            ["0", ":invoke", ":read", "[0 nil]", ""],
            ["0", ":ok", ":read", last_read, ""],
        ];

        let [mut edn, mut txt, mut log] = [const { String::new() }; 3];
        for (index, event @ [process, kind, function, value, error]) in events.iter().enumerate() {
            let error = if error.is_empty() { String::new() } else { format!(":error {error}, ") };
            edn += &format!(
                "{{:type {kind}, :f {function}, :value {value}, :time {index}000, :process {process}, {error}:index {index}}}\n"
            );
            let columns = event.join("\t");
            txt += &format!("{}\n", columns.trim_end());
            log +=
                &format!("2027-01-04 10:00:00,120{{GMT}}\tINFO\t[jepsen worker 0] jepsen.util: {columns}\n");
        }
        for file in [edn, txt, log] {
            assert_result(&file, &["--initial", "nil"], status, verdict);
        }
    }
}

#[test]
fn a_refusal_names_its_cause() {
    for (log, cause) in [
        ("C1: |--Wx?--|", "Only the result of a read"),
        ("A 0 1 put(x,?)", "Only the result of a read"),
        ("A 0 1 cas x 1 ? ok", "Only the result of a read"),
        (&table("value", "append,?"), "Only the result of a read"),
        (r#"{"operations": [{"start": 0, "end": 1, "op": "write", "value": 1}]}"#, "recognized as `client`."),
        (&format!("{HEADER},status\nA,5,0,put,x,1,pending"), "leave the end empty"),
        ("C1: |--Ax--|", "`append(x)`"),
        ("C1: |--append x--|", "`append(x)`"),
        ("C1: |--W1--|", "`write(1)`"),
        (&fixture("steps-under-write.edn"), "history:1:47: `[[:w 1 5]]` holds the steps of a transaction"),
        (&fixture("stamp-before-process.log"), "history:1:66: Expected a process"),
    ]
    .thin(3)
    {
        assert_result(log, &[], UNREADABLE, cause);
    }

    let advised = "C1: |-write(1)-| |-append(x)-| |-read() -> 1x-| |-write(\"?\")-|";
    assert_result(advised, &[], PASSES, "Linearizable");
}

#[test]
fn the_advice_for_a_written_question_mark_works_in_csv() {
    const ADVISED: &str = r#""""?""""#;
    for refused in ["?", r#""?""#] {
        assert_result(
            &table("value", &format!("write,{refused}")),
            &[],
            UNREADABLE,
            &format!("`{ADVISED}` in CSV"),
        );
    }

    let log = |result| table("value", &format!("write,{ADVISED};read,{result}"));
    assert_result(&log(ADVISED), &[], PASSES, r#"read → "?""#);
    assert_result(&log("nil"), &[], FAILS, r#"write "?""#);
}
