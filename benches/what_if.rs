//! Measures `synod what-if`: `cargo bench --bench what_if`. It needs Python 3.
//!
//! The yardsticks are the model checker on the same bug, and the Python server on its own.

#![allow(
    clippy::unwrap_used,
    clippy::print_stdout,
    missing_docs,
    reason = "a benchmark may stop where it stands"
)]

#[path = "../tests/cli/what_if/changes.rs"]
mod changes;

use changes::{CHANGES, Harm};
use serde_json::Value;
use std::io::{BufRead, BufReader, Write};
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

const PROTOCOLS: [&str; 3] = ["raft", "paxos", "two-phase-commit"];

struct Measured {
    out: String,
    /// The time until the verdict on safety, and until the end.
    safety_seconds: f64,
    seconds: f64,
    /// The peak memory of synod in megabytes, where the system tells it.
    megabytes: Option<u64>,
}

fn synod(folder: &Path, arguments: &[&str]) -> Measured {
    let mut command = Command::new(env!("CARGO_BIN_EXE_synod"));
    command.current_dir(folder).args(["--lang", "en", "--state-dir", "state"]).args(arguments);
    let start = Instant::now();
    let mut child = command.stdout(Stdio::piped()).spawn().unwrap();
    let status = format!("/proc/{}/status", child.id());
    let watcher = std::thread::spawn(move || {
        let peak = || {
            std::thread::sleep(Duration::from_millis(50));
            let text = std::fs::read_to_string(&status).ok()?;
            text.split("VmHWM:").nth(1)?.split_whitespace().next()?.parse::<u64>().ok()
        };
        std::iter::from_fn(peak).last().map(|kilobytes| kilobytes / 1_000)
    });

    let mut out = String::new();
    let mut safety_seconds = f64::NAN;
    for line in BufReader::new(child.stdout.take().unwrap()).lines().map(Result::unwrap) {
        if line.starts_with("Safety") {
            safety_seconds = start.elapsed().as_secs_f64();
        }
        out += &(line + "\n");
    }
    child.wait().unwrap();
    let seconds = start.elapsed().as_secs_f64();
    Measured { out, safety_seconds, seconds, megabytes: watcher.join().unwrap() }
}

fn row(what: &str, measured: &str, goal: &str, yardstick: &str) {
    println!("| {what} | {measured} | {goal} | {yardstick} |");
}

fn median(mut values: Vec<f64>) -> f64 {
    values.sort_by(f64::total_cmp);
    values[values.len() / 2]
}

fn largest(values: &[f64]) -> f64 {
    values.iter().copied().fold(0.0, f64::max)
}

fn main() {
    let folder = tempfile::tempdir().unwrap();
    for protocol in PROTOCOLS {
        synod(folder.path(), &["write", "python", protocol, "--solved"]);
    }
    println!("| what | measured | goal | yardstick of the same run |");
    println!("|---|---|---|---|");
    figure_8(folder.path());
    unsafe_changes(folder.path());
    for protocol in PROTOCOLS {
        whole_budget(folder.path(), protocol);
    }
    all_levels(folder.path());
}

fn figure_8(folder: &Path) {
    const SEEDS: u64 = 20;
    let mut seconds = Vec::new();
    for seed in 1..=SEEDS {
        let found =
            synod(folder, &["what-if", "raft", "--bug", "commit-old-term", "--seed", &seed.to_string()]);
        assert!(found.out.contains("Safety    violated"), "{}", found.out);
        seconds.push(found.safety_seconds);
    }

    let search =
        ["search", "raft", "--bug", "commit-old-term", "--until", "'leader_completeness' in violated"];
    let yardstick = format!("model checker: {:.1} s", synod(folder, &search).seconds);
    let measured = format!("{:.2} s (median: {:.2} s)", largest(&seconds), median(seconds.clone()));
    row(&format!("Figure 8 with an injected bug, slowest of {SEEDS} seeds"), &measured, "< 1 s", &yardstick);
}

fn unsafe_changes(folder: &Path) {
    let mut seconds = Vec::new();
    let mut events = Vec::new();
    for change in CHANGES.iter().filter(|change| change.harm == Harm::Unsafe) {
        let solved = std::fs::read_to_string(folder.join(file(change.protocol))).unwrap();
        std::fs::write(folder.join("changed.py"), change.apply(&solved)).unwrap();
        let arguments = ["what-if", change.protocol, "--server", "python3 changed.py"];
        seconds.push(synod(folder, &arguments).safety_seconds);
        let report: Value =
            serde_json::from_str(&synod(folder, &[&arguments[..], &["--json"]].concat()).out).unwrap();
        events.extend(report["violation"]["events"].as_f64());
    }

    let count = seconds.len();
    let slowest = largest(&seconds);
    row("unsafe Python servers that are found", &format!("{} of {count}", events.len()), "all", "");
    let measured = format!("{:.2} s (slowest: {slowest:.1} s)", median(seconds));
    row(&format!("median of {count} unsafe Python servers, until the verdict"), &measured, "< 2 s", "");
    row("median length of their shrunk runs", &format!("{} events", median(events)), "≤ 20", "");
}

fn file(protocol: &str) -> String {
    format!("{}.py", protocol.replace('-', "_"))
}

fn whole_budget(folder: &Path, protocol: &str) {
    let server = synod(folder, &["what-if", protocol, "--server", &format!("python3 {}", file(protocol))]);
    let memory = server.megabytes.map_or(String::new(), |megabytes| format!(", {megabytes} MB"));
    let measured = format!("{:.1} s{memory}", server.seconds);

    let yardstick = format!("synod's own nodes: {:.1} s", synod(folder, &["what-if", protocol]).seconds);
    row(
        &format!("default budget with the solved {protocol} server in Python"),
        &measured,
        "< 45 s, < 500 MB",
        &yardstick,
    );
}

fn all_levels(folder: &Path) {
    let tried = synod(folder, &["try", "--once", "python3 raft.py"]);
    assert!(tried.out.contains("no violation found"), "{}", tried.out);

    let yardstick = format!("the server alone: {:.0} calls/s", calls(folder));
    row(
        "`synod try` with the solved Raft server in Python",
        &format!("{:.1} s", tried.seconds),
        "< 25 s",
        &yardstick,
    );
}

/// How many requests the server answers in a second if it never has to wait for one.
fn calls(folder: &Path) -> f64 {
    const COUNT: usize = 50_000;
    let state = r#"{"role":"follower","current_term":1,"voted_for":null,"log":[],"commit_index":0,"votes_granted":[],"next_index":{},"match_index":{}}"#;
    let request = format!(
        r#"{{"me":"n1","nodes":["n1","n2","n3"],"state":{state},"kind":"timeout","timer":"election"}}"#
    );
    let mut command = Command::new("python3");
    command.arg("raft.py").current_dir(folder).stdin(Stdio::piped()).stdout(Stdio::null());
    let start = Instant::now();
    let mut child = command.spawn().unwrap();
    child.stdin.take().unwrap().write_all((request + "\n").repeat(COUNT).as_bytes()).unwrap();
    child.wait().unwrap();
    COUNT as f64 / start.elapsed().as_secs_f64()
}
