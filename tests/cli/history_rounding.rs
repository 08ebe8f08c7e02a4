//! `synod linearizable` on logs whose stamps and durations are rounded, missing or without a unit.

use crate::common::program::synod;
use crate::common::random::Rng;
use crate::common::tier::{Thin, by_tier, in_parallel};
use crate::history_notations::{check, report};
use serde_json::json;

const PASSES: i32 = 0;
const FAILS: i32 = 1;
const UNDECIDED: i32 = 3;

/// Checks the exit status, and returns the output without its line breaks.
#[track_caller]
fn output_of(log: &str, options: &[&str], status: i32) -> String {
    let output = check(log.as_bytes(), options);
    assert_eq!(output.code, Some(status), "{log}\n{output:?}");
    output.out.replace('\n', " ")
}

/// A write, and a read that misses it. Each has a stamp under this heading and a duration.
fn stale_read(heading: &str, write: &str, read: &str) -> String {
    format!("client,{heading},duration,op,value\nA,{write},put,1\nB,{read},get,nil\n")
}

/// A read that seems to end before its write begins.
const SHORT_CALLS: &str = "time=2027-01-04T20:41:04.485Z level=INFO client=2 op=get value=1 duration=150.25µs\n\
                           time=2027-01-04T20:41:04.486Z level=INFO client=1 op=put value=1 duration=400.5µs\n";

#[test]
fn a_violation_that_rounding_may_explain_is_undecided() {
    let whole_seconds = SHORT_CALLS.replace("04.485", "04").replace("04.486", "05");
    let truncated_latency = "client,op,key,value,end,latency_ms\n\
                             A,get,x,1,2027-01-04T10:00:00.010200Z,0\nB,put,x,1,2027-01-04T10:00:00.011400Z,1\n";
    let since_1970 = stale_read("start", "1799020800010,2ms", "1799020800013,2ms");
    let whole_minutes = stale_read("start", "07:02,5000ms", "07:03,100ms");

    for log in [SHORT_CALLS, &whole_seconds, truncated_latency, &since_1970, &whole_minutes].thin(3) {
        let text = output_of(log, &[], UNDECIDED);
        assert!(text.contains("durations are rounded") && !text.contains("=end"), "{text}");
    }
    assert_eq!(report(SHORT_CALLS, &[])["ambiguity"], json!({"rounding": 1}));
}

#[test]
fn a_violation_beyond_the_last_digits_stands() {
    for (write, read) in [
        ("1799020800010,2ms", "1799020800014,2ms"),
        ("20270104T100000.010Z,2ms", "20270104T100000.014Z,2ms"),
        // A duration in whole seconds has only dropped its zeros.
        ("2027-01-04T10:00:00.000Z,1s", "2027-01-04T10:00:01.500Z,0s"),
    ] {
        let text = output_of(&stale_read("start", write, read), &[], FAILS);
        assert!(!text.contains("rounded"), "{text}");
    }

    // A client's own calls keep their order.
    output_of(&stale_read("end", "10:00:00.010,2ms", "10:00:00.013,2ms").replace('B', "A"), &[], FAILS);
}

#[test]
fn typed_times_are_exact() {
    for (write, read) in [
        ("0,0.125", "1,0.25"),
        ("0.000,0.001", "0.002,0.001"),
        ("10:00:00,2s", "10:00:03,1s"),
        ("00:00.010,2ms", "00:00.013,2ms"),
    ] {
        let text = output_of(&stale_read("start", write, read), &[], FAILS);
        assert!(!text.contains("rounded"), "{text}");
    }
}

#[test]
fn a_report_blames_the_violation_that_remains() {
    let unwritten = "time=2027-01-04T20:41:05.000Z level=INFO client=3 op=get value=7 duration=1ms\n";
    let report = report(&format!("{SHORT_CALLS}{unwritten}"), &["--accept=unwritten-values"]);
    assert_eq!((&report["prefix"]["last"]["line"], &report["lengthened_calls"]), (&json!(3), &json!(true)));
}

#[test]
fn a_pass_with_mostly_equal_stamps_is_undecided() {
    let same_second = SHORT_CALLS.replace(".485", "").replace(".486", "");
    assert!(output_of(&same_second, &[], UNDECIDED).contains("finer clock"));
    assert!(!output_of(&stale_read("start", "10:00:00,2s", "10:00:00,1s"), &[], PASSES).contains("rounded"));
}

/// As starts, the calls are half a millisecond apart. As ends, they are five.
const STALE_AS_ENDS: &str =
    "client,time,duration,op,value\nA,10:00:00.010,5.5ms,put,1\nB,10:00:00.016,1ms,get,nil\n";

/// Each call begins as its client's previous one ends, if the stamps are ends.
const SECONDS_AS_ENDS: &str = r#"{"level":"info","ts":1799095289.5529664,"client":0,"op":"put","value":1,"duration":0.003286544}
{"level":"info","ts":1799095289.5540043,"client":0,"op":"get","value":1,"duration":0.001001641}"#;

const NANOSECONDS: &str = r#"{"time":"2027-01-04T10:00:00.010000000Z","client":1,"op":"put","value":1,"duration":3000000}
{"time":"2027-01-04T10:00:00.020000000Z","client":2,"op":"put","value":2,"duration":3100000}
{"time":"2027-01-04T10:00:00.030000000Z","client":3,"op":"get","value":1,"duration":2900000}"#;

#[test]
fn a_doubt_names_the_option_that_would_decide() {
    for (log, option, status) in
        [(STALE_AS_ENDS, "time=end", FAILS), (SECONDS_AS_ENDS, "ts=end", PASSES)].thin(2)
    {
        assert!(output_of(log, &[], UNDECIDED).contains(&format!("`--column {option}`")));
        assert_eq!(report(log, &[])["choices"][0]["accept"], format!("--column={option}"));
        output_of(log, &["--column", option], status);
    }
    assert!(!output_of(STALE_AS_ENDS, &["--column", "time=start"], UNDECIDED).contains("=end"));
}

#[test]
fn another_reading_that_fails_only_as_rounded_is_not_said_to_agree() {
    let logged = |write, read| stale_read("level,time", &format!("INFO,{write}"), &format!("INFO,{read}"));

    for (write, read) in
        [("10:00:00.010,9.5ms", "10:00:00.012,1.5ms"), ("10:00:00.010,1.5ms", "10:00:00.020,9.5ms")]
    {
        let text = output_of(&logged(write, read), &[], UNDECIDED);
        assert!(text.contains("with `--column time=end`, the log has a violation that rounded"), "{text}");
    }
}

#[test]
fn the_order_of_rows_shows_starts_despite_rounding() {
    let log = "time=2027-01-04T10:00:00.010Z level=INFO client=1 op=read value=nil duration=2.4ms\n\
               time=2027-01-04T10:00:00.012Z level=INFO client=2 op=read value=1 duration=1.9ms\n\
               time=2027-01-04T10:00:00.005Z level=INFO client=3 op=write value=1 duration=8.6ms\n";
    output_of(log, &[], PASSES);
}

#[test]
fn two_swapped_lines_of_a_logger_do_not_show_starts() {
    let swapped = "time=10:00:00.201 level=INFO client=C op=get key=y value=nil duration=3ms\n\
                   time=10:00:00.200 level=INFO client=D op=get key=y value=nil duration=3ms\n";
    let write = "time=10:00:00.300 level=INFO client=A op=put key=x value=2 duration=20ms\n";
    let stale = "time=10:00:00.315 level=INFO client=B op=get key=x value=nil duration=5ms\n";
    let early = "time=10:00:00.290 level=INFO client=B op=get key=x value=2 duration=2ms\n";

    for (log, as_ends) in
        [([swapped, write, stale].concat(), FAILS), ([swapped, early, write].concat(), PASSES)].thin(2)
    {
        assert!(output_of(&log, &[], UNDECIDED).contains("--column time=end"));
        output_of(&log, &["--column", "time=end"], as_ends);
    }
}

/// Many clients write and read a register within each millisecond, and the last read returns `value`.
fn crowded_log(value: &str) -> String {
    let mut rng = Rng(1);
    let mut log = String::from("client,start,latency_ms,op,value\n");
    let mut current = 0;
    for call in 0..600_u64 {
        let is_write = call == 0 || rng.below(2) == 0;
        current = if is_write { rng.below(20) } else { current };
        let (operation, time) = (if is_write { "put" } else { "get" }, 1_799_020_800_000 + call / 6);
        log += &format!("c{call},{time},0,{operation},{current}\n");
    }
    log + &format!("reader,1799020800200,0,get,{value}\n")
}

#[test]
fn a_read_that_fails_by_itself_needs_no_search_with_longer_calls() {
    assert!(
        output_of(&crowded_log("99"), &["--seconds=1", "--accept=unwritten-values"], FAILS)
            .contains("nobody had written")
    );
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_limit_in_the_search_with_longer_calls_is_reported_as_a_limit() {
    // As written, the check ends at the stale read. With longer calls it goes on to these, which are too hard.
    let mut log = stale_read("start", "09:59:58,0.5ms", "09:59:59,0.5ms");
    for value in 0..60 {
        log += &format!("W{value},10:00:02,5ms,put,{value}\nR{value},10:00:02,5ms,get,{value}\n");
    }
    log += "C,10:00:05,1ms,get,1\nC,10:00:07,1ms,get,2\n";

    let text = output_of(&log, &["--seconds", "1"], UNDECIDED);
    assert!(text.contains("Raise --seconds") && !text.contains("rounded"), "{text}");
}

#[test]
fn a_client_that_overlaps_itself_either_way_is_no_evidence() {
    let log = "time=10:00:00.010 level=INFO client=1 op=write value=1 duration=10ms\n\
               time=10:00:01.000 level=INFO client=1 op=write value=2 duration=900ms\n\
               time=10:00:01.200 level=INFO client=2 op=read value=1 duration=2ms\n\
               time=10:00:05.000 level=INFO client=3 op=read value=2 duration=100ms\n\
               time=10:00:05.050 level=INFO client=3 op=read value=2 duration=100ms\n";
    assert!(output_of(log, &[], UNDECIDED).contains("--column time=end"));
}

#[test]
fn only_a_word_of_success_confirms_a_write_without_a_duration() {
    for (heading, duration, word, status) in [
        ("status", "", "ok", FAILS),
        ("success", "null", "true", FAILS),
        ("result", "", "ok", FAILS),
        ("status", "", "", PASSES),
        ("status", "", "?", PASSES),
        ("status", "?", "ok", PASSES),
        ("status", "", "timeout", PASSES),
        ("error", "", "false", PASSES),
    ]
    .thin(3)
    {
        let log =
            format!("client,end,duration,op,value,{heading}\nA,2,{duration},put,1,{word}\nB,9,1,get,nil,\n");
        output_of(&log, &["--status=read:=ok"], status);
    }

    // It may have started at any time, and that casts no doubt on the unit of the durations.
    output_of("client,end,duration,op,value,status\nA,3,2,get,1,ok\nA,9,,put,1,ok\n", &[], PASSES);
}

#[test]
fn a_duration_of_more_than_a_day_needs_its_unit() {
    assert!(output_of(NANOSECONDS, &[], UNDECIDED).contains("`duration_ns`"));
    output_of(&NANOSECONDS.replace("duration", "duration_ns"), &[], FAILS);
    output_of(NANOSECONDS, &["--column", "duration=duration"], PASSES);
    output_of(&NANOSECONDS.replace("2027-01-04T", ""), &["--column", "time=end"], UNDECIDED);

    // Shorter calls cannot remove a violation, and plain numbers have no day.
    output_of(
        &NANOSECONDS.replace(r#""get","value":1"#, r#""get","value":7"#),
        &["--initial=nil", "--accept=unwritten-values"],
        FAILS,
    );
    output_of(&stale_read("start", "0,3000000", "5,3000000"), &[], PASSES);
}

#[test]
fn a_row_without_a_name_is_a_client_of_its_own() {
    for drawing in ["    |--Wy7--|\nC1:            |--Ry0--|", "C2: |--Wy7--|\n               |--Ry0--|"] {
        assert_eq!(report(drawing, &["--initial", "0"])["sequentially_consistent"], true);
    }
}

const DASHED: &str = "A: --|r.write(5)|--|r.write(6)|--------------->\n";

#[test]
fn a_dashed_timeline_is_shown_how_to_write_a_bar() {
    let output = check(DASHED.as_bytes(), &[]);
    assert!(output.code == Some(2) && output.err.contains("|--Wx1--|"), "{output:?}");
    assert!(check(b"A -1 4 write x 1", &[]).err.contains("The start time must be a number"));
}

#[test]
fn the_advice_is_also_in_chinese() {
    for (log, advice) in [
        (SHORT_CALLS, "舍入误差"),
        (STALE_AS_ENDS, "time=end"),
        (SECONDS_AS_ENDS, "ts=end"),
        (NANOSECONDS, "duration_ns"),
        (DASHED, "|--Wx1--|"),
    ]
    .thin(3)
    {
        let output = synod("zh", &["linearizable", "-"], log);
        assert!((output.out + &output.err).replace('\n', "").contains(advice), "{log}");
    }
}

/// A log of a correct register with calls of under a millisecond. Each stamp and duration is cut off at its resolution,
/// in microseconds.
fn correct_log(seed: u64, stamp: &str, stamp_resolution: usize, duration_resolution: usize) -> String {
    let mut rng = Rng(seed);
    let mut calls = Vec::new();
    for client in 0..3 {
        let mut end = 0;
        for _ in 0..10 {
            let start = end + 1 + rng.below(600);
            let effect = start + rng.below(450);
            end = effect + rng.below(450);
            calls.push((effect, client, start..end));
        }
    }
    calls.sort_by_key(|(effect, ..)| *effect);

    let mut log = format!("initially 0\nclient,{stamp},duration_ms,op,value\n");
    let mut value = 0;
    for (_, client, span) in calls {
        let is_write = rng.below(2) == 0;
        value += usize::from(is_write);
        let operation = if is_write { "put" } else { "get" };

        let micros = if stamp == "end" { span.end } else { span.start };
        let time = cut_off(micros, stamp_resolution, 1_000_000);
        let duration = cut_off(span.len(), duration_resolution, 1000);
        log += &format!("{client},10:00:0{time},{duration},{operation},{value}\n");
    }
    log
}

/// Writes microseconds in a larger unit, without the digits below a resolution.
fn cut_off(micros: usize, resolution: usize, unit: usize) -> String {
    let decimals = (unit / resolution).ilog10() as usize;
    format!("{:.decimals$}", (micros / resolution * resolution) as f64 / unit as f64)
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn no_rounding_convicts_a_correct_log() {
    let mut logs = Vec::new();
    for seed in 0..by_tier(2, 50) {
        for stamp in ["start", "end"] {
            for (stamp_resolution, duration_resolution) in [(1000, 10), (1, 1000), (1000, 1000), (100, 100)] {
                logs.push(correct_log(seed, stamp, stamp_resolution, duration_resolution));
            }
        }
    }

    let statuses = in_parallel(logs, |log| {
        let output = check(log.as_bytes(), &[]);
        assert!(matches!(output.code, Some(PASSES | UNDECIDED)), "{log}\n{output:?}");
        output.code
    });
    assert!(statuses.contains(&Some(UNDECIDED)), "no log needed the allowance for rounding");
}
