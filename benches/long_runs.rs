//! Measures how time and memory grow with the number of requests: `cargo bench --bench long_runs`.
//!
//! Each command runs in a process of its own, in every protocol. The yardstick is linear growth: ten times as many
//! requests should take at most 15 times the time and memory. Memory is read from `/proc`, so only Linux reports it. An
//! argument selects commands, as in `cargo bench --bench long_runs -- page`.

#![allow(
    clippy::unwrap_used,
    clippy::print_stdout,
    missing_docs,
    reason = "a benchmark may stop where it stands"
)]

use std::fmt;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};
use synod::catalog::PROTOCOLS;

/// How many times as many requests the long run has.
const SCALE: usize = 10;
const MAX_RATIO: f64 = 15.0;
/// How often a running process is looked at.
const POLL_INTERVAL: Duration = Duration::from_micros(500);

/// A command that takes a script.
struct Export {
    command: &'static str,
    /// The number of requests in the short run.
    requests: usize,
}

const EXPORTS: [Export; 10] = [
    Export { command: "play", requests: 1_000 },
    Export { command: "diagram", requests: 1_000 },
    Export { command: "diagram --format svg", requests: 1_000 },
    Export { command: "diagram --format mermaid", requests: 1_000 },
    Export { command: "diagram --phases", requests: 1_000 },
    Export { command: "diagram --phases --format svg", requests: 1_000 },
    Export { command: "diagram --phases --logs --format svg", requests: 1_000 },
    Export { command: "diagram --logs", requests: 1_000 },
    // A page has at most 5,000 events, and animations for up to 100 requests. Both runs have them here.
    Export { command: "page", requests: 9 },
    // Only the short run has them here.
    Export { command: "page", requests: 40 },
];

/// A trace has a node's whole state in each step. Only a Raft log has a compact form, so only that can be linear.
const RAFT_TRACE: Export = Export { command: "play --compact --trace trace.jsonl", requests: 1_000 };

struct Cost {
    seconds: f64,
    /// At the peak.
    megabytes: f64,
}

impl fmt::Display for Cost {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{:.2} s, {:.0} MB", self.seconds, self.megabytes)
    }
}

fn main() {
    let filter = std::env::args().skip(1).find(|argument| !argument.starts_with('-')).unwrap_or_default();
    let protocols: Vec<&str> = PROTOCOLS.iter().map(|entry| entry.profile.name).collect();

    for export in EXPORTS.iter().filter(|export| export.command.contains(&filter)) {
        print_table(export, &protocols);
    }
    if RAFT_TRACE.command.contains(&filter) {
        print_table(&RAFT_TRACE, &["raft"]);
    }
}

fn print_table(export: &Export, protocols: &[&str]) {
    let few = export.requests;
    let many = SCALE * few;
    println!("\n`synod {}`\n", export.command);
    println!(
        "| Protocol | {few} requests | {many} requests | Time ratio | Memory ratio |\n|---|---|---|---|---|"
    );

    for protocol in protocols {
        let short = fastest(export.command, &script(protocol, few));
        let long = fastest(export.command, &script(protocol, many));
        let time = ratio(long.seconds / short.seconds);
        let memory = ratio(long.megabytes / short.megabytes);
        println!("| {protocol} | {short} | {long} | {time} | {memory} |");
    }
}

fn ratio(ratio: f64) -> String {
    let remark = if ratio > MAX_RATIO { " (too high)" } else { "" };
    format!("{ratio:.1}{remark}")
}

fn script(protocol: &str, requests: usize) -> String {
    let mut script = format!("cluster {protocol} nodes=3\n");
    if protocol == "raft" {
        script += "fire n1 election\nsettle\n";
    }
    for number in 1..=requests {
        let command =
            if protocol == "two-phase-commit" { "n2+=1 n3+=1".into() } else { format!("x={number}") };
        script += &format!("request n1 {command}\nsettle\n");
    }
    script
}

/// The cost of the fastest of three runs.
fn fastest(command: &str, script: &str) -> Cost {
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join("run.synod"), script).unwrap();

    let runs = (0..3).map(|_| run(command, folder.path()));
    runs.min_by(|one, other| one.seconds.total_cmp(&other.seconds)).unwrap()
}

fn run(command: &str, folder: &Path) -> Cost {
    let mut synod = Command::new(env!("CARGO_BIN_EXE_synod"));
    synod.args(["--lang", "en"]).args(command.split(' ')).arg("run.synod");
    // The warning about Mermaid's limit would break the table.
    synod.current_dir(folder).env("SYNOD_STATE_DIR", folder).stdout(Stdio::null()).stderr(Stdio::null());

    let start = Instant::now();
    let mut child = synod.spawn().unwrap();
    let mut megabytes = f64::NAN;
    loop {
        // The peak can be read only while the process is alive.
        megabytes = peak_megabytes(&child).unwrap_or(megabytes);
        if let Some(status) = child.try_wait().unwrap() {
            assert!(status.success(), "`synod {command}` failed");
            return Cost { seconds: start.elapsed().as_secs_f64(), megabytes };
        }
        std::thread::sleep(POLL_INTERVAL);
    }
}

fn peak_megabytes(child: &Child) -> Option<f64> {
    let status = std::fs::read_to_string(format!("/proc/{}/status", child.id())).ok()?;
    let peak = status.lines().find_map(|line| line.strip_prefix("VmHWM:"))?;
    let kilobytes: f64 = peak.split_whitespace().next()?.parse().ok()?;
    Some(kilobytes / 1024.0)
}
