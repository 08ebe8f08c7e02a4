//! Measures how time and memory grow with the number of requests: `cargo bench --bench long_runs`.
//!
//! Each run is `synod play` in a process of its own. The yardstick is linear growth: ten times as many requests should
//! take at most 15 times the time and memory. Memory is read from `/proc`, so only Linux reports it. Nothing here passes
//! or fails.
//!
//! A second table has `synod page` on runs of Raft. Its yardstick is `synod play` on the same script. The two shorter
//! runs have animations, and the two longer ones have too many steps for that.

#![allow(
    clippy::unwrap_used,
    clippy::print_stdout,
    missing_docs,
    reason = "a benchmark may stop where it stands"
)]

use std::io::{BufRead, BufReader, Read, Write};
use std::process::{Child, Command, Stdio};
use std::time::Instant;
use synod::catalog::PROTOCOLS;

const REQUESTS: [usize; 2] = [1_000, 10_000];
/// The output of a command after the last request, which shows that all of them are done.
const LAST_COMMAND: (&str, &str) = ("crash n3", "n3 crashes");
const PAGE_REQUESTS: [usize; 4] = [8, 80, 200, 800];

fn main() {
    let [few, many] = REQUESTS;
    println!(
        "| Protocol | {few} requests | {many} requests | Time ratio | Memory ratio |\n|---|---|---|---|---|"
    );
    for name in PROTOCOLS.iter().map(|entry| entry.profile.name) {
        let [short, long] = REQUESTS.map(|requests| fastest(|| play(script(name, requests))));
        println!(
            "| {name} | {:.2} s, {:.0} MB | {:.2} s, {:.0} MB | {:.1} | {:.1} |",
            short.0,
            short.1,
            long.0,
            long.1,
            long.0 / short.0,
            long.1 / short.1
        );
    }
    println!(
        "\n| Requests | `synod page` | `synod play` | Time for each request on a page |\n|---|---|---|---|"
    );
    for requests in PAGE_REQUESTS {
        let script = script("raft", requests);
        let (paged, played) = (fastest(|| page(&script)), fastest(|| play(script.clone())));
        println!(
            "| {requests} | {:.2} s, {:.0} MB | {:.2} s, {:.0} MB | {:.1} ms |",
            paged.0,
            paged.1,
            played.0,
            played.1,
            paged.0 * 1e3 / requests as f64
        );
    }
}

/// The seconds and megabytes of the fastest of three runs.
fn fastest(run: impl Fn() -> (f64, f64)) -> (f64, f64) {
    (0..3).map(|_| run()).min_by(|one, other| one.0.total_cmp(&other.0)).unwrap()
}

fn script(protocol: &str, requests: usize) -> String {
    let mut lines = vec![format!("cluster {protocol} nodes=3")];
    lines.extend((protocol == "raft").then(|| "fire n1 election\nsettle".into()));
    lines.extend((1..=requests).map(|number| match protocol {
        "two-phase-commit" => "request n1 n2+=1 n3+=1\nsettle".into(),
        _ => format!("request n1 x={number}\nsettle"),
    }));
    format!("{}\n{}\n", lines.join("\n"), LAST_COMMAND.0)
}

/// The seconds that a script takes, and the peak memory in megabytes. The process stays alive until its input closes.
fn play(script: String) -> (f64, f64) {
    let (folder, start) = (tempfile::tempdir().unwrap(), Instant::now());
    let mut command = Command::new(env!("CARGO_BIN_EXE_synod"));
    command.args(["--lang", "en", "play", "-"]).env("SYNOD_STATE_DIR", folder.path());
    let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
    let mut input = child.stdin.take().unwrap();
    let writer = std::thread::spawn(move || input.write_all(script.as_bytes()).map(|()| input));
    let mut lines = BufReader::new(child.stdout.take().unwrap()).lines();
    assert!(lines.any(|line| line.unwrap().contains(LAST_COMMAND.1)), "the script failed");
    let measured = (start.elapsed().as_secs_f64(), peak_megabytes(&child));
    drop(writer.join().unwrap());
    child.wait().unwrap();
    measured
}

/// The same for a page. It is complete when its first byte arrives, and too large for the pipe, so the process stays
/// alive until the rest is read.
fn page(script: &str) -> (f64, f64) {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("run.synod");
    std::fs::write(&file, script).unwrap();
    let (mut command, start) = (Command::new(env!("CARGO_BIN_EXE_synod")), Instant::now());
    command.args(["--lang", "en", "page"]).arg(file).env("SYNOD_STATE_DIR", folder.path());
    let mut child = command.stdout(Stdio::piped()).spawn().unwrap();
    let mut output = child.stdout.take().unwrap();
    output.read_exact(&mut [0]).unwrap();
    let measured = (start.elapsed().as_secs_f64(), peak_megabytes(&child));
    std::io::copy(&mut output, &mut std::io::sink()).unwrap();
    assert!(child.wait().unwrap().success());
    measured
}

fn peak_megabytes(child: &Child) -> f64 {
    let status = std::fs::read_to_string(format!("/proc/{}/status", child.id())).unwrap_or_default();
    let peak = status.lines().find(|line| line.starts_with("VmHWM")).unwrap_or_default();
    let kilobytes = peak.split_whitespace().nth(1).and_then(|number| number.parse().ok()).unwrap_or(f64::NAN);
    kilobytes / 1024.0
}
