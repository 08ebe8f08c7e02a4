//! `synod linearizable` on logs with one time and a duration in each row. That *stamp* may be the start or the end.

use crate::common::random::Rng;
use crate::common::tier::in_parallel;
use crate::history_notations::{check, report};
use serde_json::json;

/// In microseconds, like all times here.
const MILLISECOND: u64 = 1000;
const SECOND: u64 = 1000 * MILLISECOND;
const CLIENTS: usize = 3;
const CALLS_PER_CLIENT: usize = 12;

struct Call {
    client: usize,
    start: u64,
    end: u64,
    is_write: bool,
    value: usize,
}

/// The calls to a correct register. Each client waits for up to `max_pause` between two of them.
fn correct_calls(rng: &mut Rng, max_pause: u64) -> Vec<Call> {
    let mut below = |bound: u64| rng.below(bound as usize) as u64;
    let mut effects = Vec::new();
    for client in 0..CLIENTS {
        let mut end = 0;
        for _ in 0..CALLS_PER_CLIENT {
            let start = end + 1 + below(max_pause);

            // A call takes effect far enough from its ends that no rounding of a stamp matters.
            let effect = start + 2 * MILLISECOND + below(25 * MILLISECOND);
            end = effect + 2 * MILLISECOND + below(25 * MILLISECOND);
            effects.push((effect, Call { client, start, end, is_write: below(2) == 0, value: 0 }));
        }
    }
    effects.sort_by_key(|(effect, _)| *effect);

    let mut value = 0;
    for (_, call) in &mut effects {
        value += usize::from(call.is_write);
        call.value = value;
    }
    effects.into_iter().map(|(_, call)| call).collect()
}

/// Adds a slow write, and a read of the old value soon after it. If the write's end is taken for its start, they overlap.
fn add_stale_read(calls: &mut Vec<Call>) {
    let value = calls.iter().map(|call| call.value).max().unwrap();
    let start = calls.iter().map(|call| call.end).max().unwrap() + 100 * MILLISECOND;
    let end = start + 60 * MILLISECOND;
    calls.push(Call { client: 0, start, end, is_write: true, value: value + 1 });
    calls.push(Call {
        client: 1,
        start: end + 5 * MILLISECOND,
        end: end + 9 * MILLISECOND,
        is_write: false,
        value,
    });
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Format {
    /// With a logger's level, and another message among the calls.
    Logger,
    Table,
}

#[derive(Clone, Copy, Debug)]
struct Case {
    seed: u64,
    /// The role of the stamp.
    stamp: &'static str,
    is_stale: bool,
    max_pause: u64,
    /// To what the stamps are rounded down.
    resolution: u64,
    format: Format,
    /// The time of day at which the run begins.
    begin: u64,
}

impl Case {
    fn all(seeds: u64) -> Vec<Case> {
        let mut cases = Vec::new();
        for seed in 0..seeds {
            let begin = [36_000 * SECOND, 46_800 * SECOND, 86_400 * SECOND][seed as usize % 3] - SECOND / 5;
            for (stamp, is_stale) in [("end", false), ("end", true), ("start", false), ("start", true)] {
                for max_pause in [50, 5 * MILLISECOND, 500 * MILLISECOND] {
                    for resolution in [1, MILLISECOND] {
                        cases.extend([Format::Logger, Format::Table].map(|format| Case {
                            seed,
                            stamp,
                            is_stale,
                            max_pause,
                            resolution,
                            format,
                            begin,
                        }));
                    }
                }
            }
        }
        cases
    }

    /// The calls in the order of their ends, at which a program writes them.
    fn calls(&self) -> Vec<Call> {
        let mut calls = correct_calls(&mut Rng(self.seed), self.max_pause);
        if self.is_stale {
            add_stale_read(&mut calls);
        }
        calls.sort_by_key(|call| call.end);
        calls
    }

    fn write_stamp(&self, call: &Call) -> String {
        let time = self.begin + if self.stamp == "end" { call.end } else { call.start };
        let (seconds, micros) = (time / SECOND, time % SECOND / self.resolution * self.resolution);
        let (day, hour, minute) = (4 + seconds / 86_400, seconds / 3600 % 24, seconds / 60 % 60);
        format!("2026-03-{day:02}T{hour:02}:{minute:02}:{:02}.{micros:06}Z", seconds % 60)
    }

    fn log(&self) -> String {
        let mut log = match self.format {
            Format::Logger => "time=2026-03-04T09:00:00Z level=INFO msg=connected\n".to_string(),
            Format::Table => "time,client,op,value,duration_us\n".to_string(),
        };
        for call in self.calls() {
            let (time, client, micros) = (self.write_stamp(&call), call.client, call.end - call.start);
            let op = if call.is_write { "write" } else { "read" };
            let value = if call.value == 0 { "nil".into() } else { call.value.to_string() };
            log += &match self.format {
                Format::Logger => {
                    format!(
                        "time={time} level=INFO client={client} op={op} value={value} duration={micros}µs\n"
                    )
                }
                Format::Table => format!("{time},{client},{op},{value},{micros}\n"),
            };
        }
        log
    }

    /// What is wrong with the program's answers, if anything.
    fn fault(self) -> Option<String> {
        let log = self.log();
        let expected = Some(self.is_stale.into());
        let told = check(log.as_bytes(), &["--column", &format!("time={}", self.stamp)]);
        if told.code != expected {
            return Some(format!("{self:?} with its option: {told:?}"));
        }

        let untold = check(log.as_bytes(), &[]);
        let names_both =
            untold.out.contains("--column time=end") && untold.out.contains("--column time=start");
        // Rounded starts hide that the rows are sorted by their ends.
        let may_be_undecided = self.stamp == "end" || self.resolution > 1;
        let is_right = untold.code == expected || (may_be_undecided && untold.code == Some(3) && names_both);
        (!is_right).then(|| format!("{self:?}: {untold:?}"))
    }
}

fn assert_judged_rightly(seeds: u64, step: usize) {
    let faults = in_parallel(Case::all(seeds).into_iter().step_by(step), Case::fault);
    let faults: Vec<String> = faults.into_iter().flatten().collect();
    assert!(faults.is_empty(), "{} faults:\n\n{}", faults.len(), faults[..faults.len().min(10)].join("\n\n"));
}

#[test]
fn a_sample_of_logs_with_either_stamp_gets_no_wrong_verdict() {
    assert_judged_rightly(1, 13);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn logs_with_either_stamp_get_no_wrong_verdict() {
    assert_judged_rightly(3, 1);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_many_logs_with_either_stamp_get_no_wrong_verdict() {
    assert_judged_rightly(12, 1);
}

fn status(log: &str, options: &[&str]) -> i32 {
    check(log.as_bytes(), options).code.unwrap()
}

/// Stale if the stamps are ends.
const SLOW_WRITE: &str = "time=10:00:00.010 level=INFO client=1 op=write value=1 duration=10ms\n\
                          time=10:00:01.000 level=INFO client=1 op=write value=2 duration=900ms\n\
                          time=10:00:01.200 level=INFO client=2 op=read value=1 duration=2ms\n";

#[test]
fn a_disagreement_names_both_options() {
    let choices = json!([{"accept": "--column=time=end", "reject": "--column=time=start"}]);
    assert_eq!(report(SLOW_WRITE, &[])["choices"], choices);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn only_evidence_rules_out_that_a_stamp_is_the_end() {
    assert_eq!(status(&SLOW_WRITE.replace("level=INFO ", ""), &[]), 3);
    assert_eq!(status(&SLOW_WRITE.replace("time=", "start="), &[]), 0);
    // Read as ends, the writes overlap.
    assert_eq!(status(&SLOW_WRITE.replace("900ms", "1900ms"), &[]), 0);

    // A call without a reply does not hide the other reading.
    let unanswered = "time=10:00:05.000 level=WARN client=3 op=write value=3\n";
    assert_eq!(status(&format!("{SLOW_WRITE}{unanswered}"), &[]), 3);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn an_end_with_a_duration_gives_the_start() {
    for (headings, cells, start) in [
        ("end,duration", "5,2", json!(3)),
        ("latency_us,end_ms", "250,2", json!(1.75)),
        ("took,finished_at", "1m0.5s,1769883060.0", json!(1_769_882_999.5)),
        ("done_ms,elapsed_ms", "5,2", json!(3)),
        // No call starts before its clock does.
        ("end,duration", "5,7", json!(0)),
    ] {
        let report = report(&format!("client,{headings},op,value\nA,{cells},put,1"), &[]);
        assert_eq!(report["order"][0]["start"], start, "{headings}: {report}");
    }
    assert_eq!(status("# client end duration op key value\nA 5 6 put x 1\nB 7 8 get x nil", &[]), 0);

    // Without its duration, a write may have started at any time. Without its end, a row has no time at all.
    let early_read = "client,end,duration,op,value\nA,2,1,get,1\n";
    assert_eq!(status(&format!("{early_read}B,9,,put,1"), &[]), 0);
    assert_eq!(status(&format!("{early_read}B,9,1,put,1"), &["--initial", "nil"]), 1);
    let output = check(format!("{early_read}B,,,put,1").as_bytes(), &[]);
    assert!(output.code == Some(2) && output.err.contains("neither a start nor an end"), "{output:?}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_twelve_hour_clock_that_may_start_over_leaves_either_verdict_undecided() {
    let log = |stamp: &str, times: [&str; 4], last_read: &str| {
        let calls = ["get,nil", "put,1", "get,1", &format!("get,{last_read}")];
        let rows = times.iter().zip(calls).map(|(time, call)| format!("A,2026-03-{time},100,{call}\n"));
        format!("client,{stamp},latency_ms,op,value\n{}", rows.collect::<String>())
    };
    let steps_back = ["05 12:59:57", "05 12:59:58", "05 12:59:59", "05 01:00:01"];
    let both = ["04 11:59:57", "05 12:59:58", "05 12:59:59", "05 01:00:01"];
    let next_date = ["04 11:20:00", "04 11:20:01", "05 12:00:00", "05 12:05:01"];

    for stamp in ["start", "end"] {
        for times in [steps_back, both, next_date] {
            assert_eq!(["1", "nil"].map(|read| status(&log(stamp, times, read), &[])), [3, 3], "{times:?}");
        }
    }
}
