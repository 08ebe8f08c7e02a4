//! Measures how long a pair of runs takes to recompute: `cargo bench --bench tradeoffs`.
//!
//! The yardstick replays the events of the same two runs, without parsing, scheduling or clients.

#![allow(
    clippy::unwrap_used,
    clippy::print_stdout,
    missing_docs,
    reason = "a benchmark may stop where it stands"
)]

use std::hint::black_box;
use std::time::Instant;
use synod::experiments::tradeoffs::{Experiment, Run, Setting, question, questions};

const REPEATS: usize = 5;

fn main() {
    println!("| what | measured | goal | yardstick of the same run |");
    println!("|---|---|---|---|");
    for question in questions() {
        measure(&question.id, &question.experiment());
    }

    let mut largest = question("leader-reads").unwrap().experiment();
    for design in &mut largest.designs {
        design.set(Setting::Nodes, "9").unwrap();
    }
    measure("leader-reads with nine nodes", &largest);

    // A leader without a majority takes every retry.
    let link = "leader-reads/a.nodes=9/a.read=log/b.nodes=9/500=kill-n2.n3.n4.n5.n6/end";
    measure("the same without a majority", &question("leader-reads").unwrap().read_link(link).unwrap());

    if let Some(megabytes) = peak_megabytes() {
        println!("| peak memory | {megabytes} MB | < 100 MB | |");
    }
}

fn measure(name: &str, experiment: &Experiment) {
    let recomputed = fastest_ms(|| experiment.start().map(Run::finish));
    let sessions = experiment.start().map(|run| run.finish().1);
    let replayed =
        fastest_ms(|| sessions.each_ref().map(|session| session.copy_until(session.history().cursor())));

    let ratio = recomputed / replayed;
    println!("| {name} | {recomputed:.1} ms, {ratio:.2} × | ≤ 2 × | replay: {replayed:.1} ms |");
}

fn fastest_ms<T>(work: impl Fn() -> T) -> f64 {
    let times = (0..REPEATS).map(|_| {
        let start = Instant::now();
        black_box(work());
        start.elapsed().as_secs_f64() * 1000.0
    });
    times.fold(f64::INFINITY, f64::min)
}

/// The peak memory of this process, where the system tells it.
fn peak_megabytes() -> Option<u64> {
    let status = std::fs::read_to_string("/proc/self/status").ok()?;
    let kilobytes: u64 = status.split("VmHWM:").nth(1)?.split_whitespace().next()?.parse().ok()?;
    Some(kilobytes / 1_000)
}
