//! `synod judge` on runs that are logged as the adapters log them, by processes that crash and restart quickly.

use crate::common::program::ProcessOutput;
use crate::common::tier::{by_tier, in_parallel};
use crate::judge::{judge, student};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::ops::RangeInclusive;

/// Ten in the morning of some day, in milliseconds since 1970.
const START_MS: f64 = 1_799_056_800_000.0;

/// A header, and the lines after it.
#[derive(Clone)]
struct Logged {
    header: String,
    lines: Vec<Value>,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Layout {
    OneFile,
    ByNode,
    ByProcess,
    /// A file for each node, and one of a harness that logs the crashes.
    HarnessFirst,
    HarnessLast,
}

const SEVERAL_FILES: [Layout; 4] =
    [Layout::ByProcess, Layout::HarnessFirst, Layout::HarnessLast, Layout::ByNode];

impl Logged {
    /// A run of the example Raft. Its lines have no ids or timers, and of the sent messages only the replies.
    fn run(mistake: &str, seed: u64, steps: usize) -> Logged {
        let mut run = student::Run::new(mistake, seed);
        (0..steps).for_each(|_| run.step());

        let mut lines = Vec::new();
        for (index, text) in run.lines[1..].iter().enumerate() {
            let mut line: Value = serde_json::from_str(text).unwrap();
            line["time"] = json!(START_MS + line["time"].as_f64().unwrap() + index as f64 / 1000.0);
            let fields = line.as_object_mut().unwrap();
            fields.remove("timers");

            if let Some(Value::Array(sent)) = fields.get_mut("sent") {
                sent.retain(|message| message["type"].as_str().unwrap().ends_with("response"));
                sent.iter_mut().for_each(remove_id);
            }
            fields.get_mut("message").into_iter().for_each(remove_id);
            lines.push(line);
        }
        Logged { header: run.lines.swap_remove(0), lines }
    }

    /// The first run with this mistake that fails in one file.
    fn faulty(mistake: &str) -> Logged {
        let acts = |seed: &u64| {
            let mut run = student::Run::new(mistake, *seed);
            (0..400).for_each(|_| run.step());
            run.acted
        };
        let mut runs = (1..200).filter(acts).map(|seed| Logged::run(mistake, seed, 400));
        runs.find(|run| run.judge(Layout::OneFile, &[]).code == Some(1)).expect(mistake)
    }

    fn without(&self, is_removed: impl Fn(&Value) -> bool) -> Logged {
        let mut rest = self.clone();
        rest.lines.retain(|line| !is_removed(line));
        rest
    }

    /// Judges the files in the order of their names, which is oldest first.
    fn judge(&self, layout: Layout, options: &[&str]) -> ProcessOutput {
        let mut files = BTreeMap::<String, String>::new();
        let mut lives = BTreeMap::<&str, u32>::new();
        for line in &self.lines {
            let node = line["node"].as_str().unwrap();
            let life = lives.entry(node).or_default();
            *life += u32::from(line["kind"] == "restart");

            let is_crash = line["kind"] == "crash";
            let name = match layout {
                Layout::HarnessFirst if is_crash => "harness".into(),
                Layout::HarnessLast if is_crash => "tester".into(),
                _ if is_crash => continue,
                Layout::OneFile => "run".into(),
                Layout::ByProcess => format!("{node}-{life:02}"),
                Layout::ByNode | Layout::HarnessFirst | Layout::HarnessLast => node.into(),
            };
            let crash =
                json!({"time": line["time"], "kind": "crash", "node": node, "states": {node: {"up": false}}});
            let text = files.entry(name).or_insert_with(|| self.header.clone());
            *text += &format!("\n{}", if is_crash { &crash } else { line });
        }

        let files: Vec<_> = files.iter().map(|(name, text)| (name.as_str(), text.clone())).collect();
        judge(&files, options)
    }

    /// Gives each line the time that `clock` makes of that line and its time.
    fn with_clock(&self, mut clock: impl FnMut(&Value, f64) -> Value) -> Logged {
        let mut run = self.clone();
        for line in &mut run.lines {
            line["time"] = clock(line, line["time"].as_f64().unwrap());
        }
        run
    }
}

/// `JUDGED_SEEDS=100 cargo test-full --test cli judge_processes` tries more of them.
fn seeds(in_fast_tier: u64) -> RangeInclusive<u64> {
    1..=std::env::var("JUDGED_SEEDS").map_or(by_tier(in_fast_tier, 30), |count| count.parse().unwrap())
}

fn remove_id(message: &mut Value) {
    if let Some(fields) = message.as_object_mut() {
        fields.remove("id");
    }
}

fn time_of_day(_: &Value, time: f64) -> Value {
    let seconds = (time - START_MS) / 1000.0;
    json!(format!("10:00:{seconds:09.6}"))
}

fn is_reply_to_append(line: &Value) -> bool {
    line["message"]["type"] == "append_entries_response"
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_correct_run_passes_in_every_layout() {
    in_parallel(seeds(1), |seed| {
        let run = Logged::run("", seed, 400);
        for (clock, run) in [("no dates", run.with_clock(time_of_day)), ("dates", run)] {
            for layout in SEVERAL_FILES {
                let output = run.judge(layout, &[]);
                assert_eq!(output.code, Some(0), "{seed}, {clock}, {layout:?}: {output:?}");
            }
        }
    });
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_faulty_run_fails_in_every_layout() {
    let mistakes = [
        ("vote-without-logs", "up-to-date"),
        ("vote-of-last-term", "newer-term"),
        ("persist-late", "restart"),
    ];
    for (mistake, rule) in mistakes {
        let run = Logged::faulty(mistake);
        for layout in SEVERAL_FILES {
            // The clocks of several files may differ, which leaves more room for a missing line.
            let mut output = run.judge(layout, &[]);
            if output.code == Some(3) && rule != "restart" {
                output = run.judge(layout, &["--strict"]);
            }
            assert!(output.code == Some(1) && output.out.contains(rule), "{mistake}, {layout:?}: {output:?}");
        }
    }
}

/// A process may be killed after it has sent a reply, and before it has written the line.
#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_line_that_a_crash_has_cut_off_convicts_nobody() {
    let crashes = in_parallel(seeds(3), |seed| {
        let run = Logged::run("", seed, 400);
        let mut last_lines = BTreeMap::new();
        let mut lost = Vec::new();
        for line in &run.lines {
            let previous = last_lines.insert(line["node"].as_str(), line);
            lost.extend(previous.filter(|previous| line["kind"] == "crash" && previous["kind"] == "deliver"));
        }

        let run = run.without(|line| lost.contains(&line));
        for layout in SEVERAL_FILES {
            let output = run.judge(layout, &[]);
            assert!(matches!(output.code, Some(0 | 3)), "{seed}, {layout:?}: {output:?}");
        }
        lost.len()
    });
    assert!(crashes.iter().sum::<usize>() > 0);
}

#[test]
fn a_clock_that_starts_with_each_process_convicts_no_correct_run() {
    in_parallel(seeds(2), |seed| {
        let mut starts = BTreeMap::new();
        let with_uptime = Logged::run("", seed, 400).with_clock(|line, time| {
            let start = starts.entry(line["node"].to_string()).or_insert(START_MS);
            if line["kind"] == "restart" {
                *start = time - 0.25;
            }
            json!(time - *start)
        });

        let output = with_uptime.judge(Layout::ByProcess, &[]);
        assert!(matches!(output.code, Some(0 | 3)), "{seed}: {output:?}");
    });
}

#[test]
fn an_adapter_without_the_call_for_replies_is_told_so_first() {
    let run = Logged::run("", 1, 400);
    let lacking = run.without(is_reply_to_append);

    let output = lacking.judge(Layout::OneFile, &[]);
    let lines: Vec<&str> = output.out.lines().collect();
    assert!(output.code == Some(3) && lines[0].starts_with("Inconclusive"), "{output:?}");
    assert!(lines[1].contains("Log each `append_entries_response`"), "{output:?}");

    let report: Value = serde_json::from_str(&lacking.judge(Layout::OneFile, &["--json"]).out).unwrap();
    assert_eq!((&report["right"], &report["notes"][0]), (&json!(false), &json!(lines[1])));
    assert_eq!(run.judge(Layout::OneFile, &[]).code, Some(0));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn missing_replies_convict_no_correct_run_and_excuse_no_restart() {
    in_parallel(seeds(5), |seed| {
        let output = Logged::run("", seed, 400).without(is_reply_to_append).judge(Layout::OneFile, &[]);
        assert!(matches!(output.code, Some(0 | 3)), "{seed}: {output:?}");
    });

    let mut run = Logged::run("", 1, 400).without(is_reply_to_append);
    let time = &run.lines.last().unwrap()["time"];
    let forgets = json!({"time": time, "kind": "restart", "node": "s0", "states": {"s0": {"role": "follower", "current_term": 0}}});
    run.lines.push(forgets);
    let output = run.judge(Layout::OneFile, &[]);
    assert!(output.code == Some(1) && output.out.contains("[restart"), "{output:?}");
}
