//! Measures how time, memory and output grow with the length of a run: `cargo bench --bench long_runs`.
//!
//! Each command runs in a process of its own, on scripts of two sizes a factor of ten apart. The yardstick is linear
//! growth: ten times the steps should take at most 15 times the processor time, the peak memory and the output. Time
//! and memory are read from `/proc`, so only Linux reports them.
//!
//! Words select the rows whose command or shape has them all, and `--size=N` limits the long runs to N requests:
//! `cargo bench --bench long_runs -- play burst --size=1000`.

#![allow(
    clippy::unwrap_used,
    clippy::print_stdout,
    missing_docs,
    reason = "a benchmark may stop where it stands"
)]

mod shapes;

use shapes::{PROTOCOLS, SHAPES, Shape};
use std::fs::{self, File};
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::Duration;
use synod::session::Session;

/// How many times as many requests the long run has.
const SCALE: usize = 10;
/// How much faster than the steps a cost may grow.
const TOLERANCE: f64 = 1.5;
/// How often a running process is looked at.
const POLL_INTERVAL: Duration = Duration::from_micros(500);
/// A run that takes fewer seconds than this is repeated, and the fastest of three counts.
const SHORT_RUN_SECONDS: f64 = 0.3;

const SCRIPT: &str = "run.synod";
const STANDARD_OUTPUT: &str = "output";
const TRACE: &str = "trace.jsonl";

/// A command that takes a script, and the scripts that it is measured with.
struct Table {
    command: &'static str,
    shapes: &'static [Shape],
    /// The number of requests in the long run.
    size: fn(&Shape) -> usize,
}

const TABLES: &[Table] = &[
    Table { command: "play --quiet", shapes: SHAPES, size: |shape| shape.size },
    Table { command: "play", shapes: SHAPES, size: |shape| shape.size },
    Table {
        command: "play --quiet --compact --trace trace.jsonl",
        shapes: SHAPES,
        size: |shape| shape.traced_size,
    },
    Table::in_each_protocol("diagram"),
    Table::in_each_protocol("diagram --format svg"),
    Table::in_each_protocol("diagram --format mermaid"),
    Table::in_each_protocol("diagram --phases"),
    Table::in_each_protocol("diagram --phases --format svg"),
    Table::in_each_protocol("diagram --phases --logs --format svg"),
    Table::in_each_protocol("diagram --logs"),
    // A page has at most 5,000 events, and animations for up to 100 requests. Both runs have them here.
    Table { size: |_| 90, ..Table::in_each_protocol("page") },
    // Only the short run has them here.
    Table { size: |_| 400, ..Table::in_each_protocol("page") },
];

impl Table {
    const fn in_each_protocol(command: &'static str) -> Table {
        Table { command, shapes: PROTOCOLS, size: |shape| shape.size }
    }
}

struct Cost {
    steps: usize,
    /// Processor time.
    seconds: f64,
    /// At the peak.
    memory_megabytes: f64,
    output_megabytes: f64,
}

fn main() {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let words: Vec<&String> = arguments.iter().filter(|argument| !argument.starts_with('-')).collect();
    let size_limit = arguments.iter().find_map(|argument| argument.strip_prefix("--size="));
    let size_limit = size_limit.map_or(usize::MAX, |size| size.parse().expect("--size takes a number"));

    for table in TABLES {
        let is_selected = |shape: &&Shape| {
            words.iter().all(|word| table.command.contains(*word) || shape.name.contains(*word))
        };
        let shapes: Vec<&Shape> = table.shapes.iter().filter(is_selected).collect();
        if shapes.is_empty() {
            continue;
        }

        println!("\n`synod {}`\n", table.command);
        println!("| Shape | Requests | Steps | CPU time (s) | Memory (MB) | Output (MB) |");
        println!("|---|---|---|---|---|---|");
        for shape in shapes {
            print_row(table.command, shape, (table.size)(shape).min(size_limit));
        }
    }
}

fn print_row(command: &str, shape: &Shape, size: usize) {
    let short = measure(command, &shape.script(size / SCALE));
    let long = measure(command, &shape.script(size));

    let max_ratio = TOLERANCE * long.steps as f64 / short.steps as f64;
    let growth = |short: f64, long: f64| {
        if long == 0.0 {
            return String::from("none");
        }
        let ratio = long / short;
        let remark = if ratio > max_ratio { ", too high" } else { "" };
        format!("{short:.2} → {long:.2} (×{ratio:.1}{remark})")
    };

    let cells = [
        shape.name.into(),
        format!("{} → {size}", size / SCALE),
        format!("{} → {}", short.steps, long.steps),
        growth(short.seconds, long.seconds),
        growth(short.memory_megabytes, long.memory_megabytes),
        growth(short.output_megabytes, long.output_megabytes),
    ];
    println!("| {} |", cells.join(" | "));
}

fn measure(command: &str, script: &str) -> Cost {
    let (session, stop) = Session::from_script(script).unwrap();
    assert!(stop.is_none(), "{stop:?}");
    let steps = session.history().len();
    drop(session);

    let first = run(command, script, steps);
    let repeats = if first.seconds < SHORT_RUN_SECONDS { 2 } else { 0 };
    let runs = (0..repeats).map(|_| run(command, script, steps)).chain([first]);
    runs.min_by(|one, other| one.seconds.total_cmp(&other.seconds)).unwrap()
}

fn run(command: &str, script: &str, steps: usize) -> Cost {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    fs::write(folder.join(SCRIPT), script).unwrap();

    let mut synod = Command::new(env!("CARGO_BIN_EXE_synod"));
    synod.args(["--lang", "en"]).args(command.split(' ')).arg(SCRIPT);
    synod.current_dir(folder).env("SYNOD_STATE_DIR", folder);
    // The warning about Mermaid's limit would break the table.
    synod.stdout(File::create(folder.join(STANDARD_OUTPUT)).unwrap()).stderr(Stdio::null());

    let mut child = synod.spawn().unwrap();
    let mut seconds = f64::NAN;
    let mut memory_megabytes = f64::NAN;
    loop {
        // These can be read only while the process exists.
        seconds = processor_seconds(&child).unwrap_or(seconds);
        memory_megabytes = peak_megabytes(&child).unwrap_or(memory_megabytes);
        if let Some(status) = child.try_wait().unwrap() {
            assert!(status.success(), "`synod {command}` failed");
            break;
        }
        std::thread::sleep(POLL_INTERVAL);
    }

    let output_megabytes =
        file_megabytes(&folder.join(STANDARD_OUTPUT)) + file_megabytes(&folder.join(TRACE));
    Cost { steps, seconds, memory_megabytes, output_megabytes }
}

/// The time of the main thread, which does all the work of these commands.
fn processor_seconds(child: &Child) -> Option<f64> {
    let statistics = fs::read_to_string(format!("/proc/{}/schedstat", child.id())).ok()?;
    let nanoseconds = statistics.split_whitespace().next()?.parse().ok()?;
    Some(Duration::from_nanos(nanoseconds).as_secs_f64())
}

fn peak_megabytes(child: &Child) -> Option<f64> {
    let status = fs::read_to_string(format!("/proc/{}/status", child.id())).ok()?;
    let peak = status.lines().find_map(|line| line.strip_prefix("VmHWM:"))?;
    let kilobytes: f64 = peak.split_whitespace().next()?.parse().ok()?;
    Some(kilobytes / 1024.0)
}

fn file_megabytes(path: &Path) -> f64 {
    fs::metadata(path).map_or(0.0, |file| file.len() as f64 / (1024.0 * 1024.0))
}
