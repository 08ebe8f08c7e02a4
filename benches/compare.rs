//! Measures what comparing two runs costs: `cargo bench --bench compare`.
//!
//! - `memory`: the lab plays at top speed without a majority. Only its history should grow, by the same in each minute.
//!   The yardstick is the same lab without a comparison.
//! - `keys`: the same keys are pressed with and without a comparison, each followed by a frame. The goal is a ratio of at
//!   most three, however long the run is.
//! - `events`: following an event should cost the same late in a run as early.
//! - `limit`: many writes wait at once. The comparison should open, or be refused, within 2 s and 200 MB. Run this part
//!   alone for its memory.
//! - `catch-up`: a Multi-Paxos node returns over a slow link. It should get each slot at most twice.
//!
//! The name of a part after `--` runs only that one. An unoptimized build measures a tenth as much.

#![allow(
    clippy::unwrap_used,
    clippy::print_stdout,
    missing_docs,
    reason = "a benchmark prints its results and may panic"
)]

use ratatui::buffer::Buffer;
use ratatui::crossterm::event::KeyCode::{self, Char, Enter, Left, Right};
use ratatui::layout::Rect;
use std::time::{Duration, Instant};
use synod::catalog;
use synod::i18n::Language;
use synod::model::Datum;
use synod::session::compare::Variation;
use synod::session::{OtherRun, Session};
use synod::storage::settings::Settings;
use synod::tui::app::lab_host;
use synod::tui::app::{State, update, view};
use synod::tui::theme::{ColorDepth, Theme, ThemeName};

const SCREEN: Rect = Rect::new(0, 0, 120, 30);
const MAX_RATIO: f64 = 3.0;
/// Each key counts with its fastest time in this many runs.
const RUNS: usize = 3;
/// By how much the sizes are divided.
const SHRINK: usize = if cfg!(debug_assertions) { 10 } else { 1 };

const WRITE: &[KeyCode] = &[Char('c'), Enter, Right, Right, Right, Right, Right];
const KILL: &[KeyCode] = &[Char('k'), Right, Right, Right, Right];
const RESTART: &[KeyCode] = &[Char('r'), Right, Right, Right];
/// Partitions the network, or heals it.
const NETWORK: &[KeyCode] = &[Char('x'), Enter, Right, Right, Right, Right];
const GO_BACK: &[KeyCode] = &[Left, Char(' '), Char('u'), Char('u'), Char('u')];

fn main() {
    let wanted = std::env::args().skip(1).find(|argument| !argument.starts_with('-'));
    // Memory comes first, because the process keeps what the other parts have freed.
    let parts: [(&str, fn()); 5] = [
        ("memory", print_memory),
        ("limit", print_limit),
        ("catch-up", print_catch_up),
        ("keys", print_keys),
        ("events", print_events),
    ];
    for (name, print) in parts {
        if wanted.as_ref().is_none_or(|wanted| wanted == name) {
            print();
            println!();
        }
    }
}

fn print_memory() {
    let seconds = 60 / SHRINK;
    println!(
        "| Playing without a majority | At the start | Every {seconds} s | Steps | Requests | Slowest second |"
    );
    println!("|---|---|---|---|---|---|");

    // The first lab stays open, so that the second cannot reuse its memory.
    let _compared =
        print_growth("Raft beside Multi-Paxos", Some(OtherRun::SameFaults(Variation::Protocol)), seconds);
    print_growth("Raft alone", None, seconds);
}

/// Plays for three periods of this many seconds, and returns the lab.
fn print_growth(name: &str, other: Option<OtherRun>, seconds: usize) -> State {
    let is_compared = other.is_some();
    let mut state = open(&(script("raft", 1) + "kill n2,n3,n4\n"));
    state.screens.lab_mut().unwrap().compare(other);
    for key in "++++p".chars() {
        with_frame(&mut state, |state| update::key(state, Char(key).into()));
    }

    let at_start = resident_megabytes();
    let mut sizes = Vec::new();
    let mut slowest_ms = 0.0;
    for _ in 0..3 {
        for _ in 0..seconds {
            let ms = with_frame(&mut state, |state| _ = update::tick(state, Duration::from_secs(1)));
            slowest_ms = ms.max(slowest_ms);
        }
        sizes.push(resident_megabytes());
    }

    let lab = state.screens.lab().unwrap();
    assert!(lab.playback.playing && lab.run.session().twin().is_some() == is_compared, "it is still playing");
    let steps =
        lab.run.session().history().len() + lab.run.session().twin().map_or(0, |twin| twin.history().len());
    let requests = lab.run.facts().clients.len();
    println!("| {name} | {at_start} | {} | {steps} | {requests} | {slowest_ms:.0} ms |", sizes.join(", "));
    state
}

fn print_limit() {
    println!("| Run | Beside | Result | Opening the run | Opening the comparison | Peak memory so far |");
    println!("|---|---|---|---|---|---|");
    let writes = 200 / SHRINK;
    let runs = [
        ("at once to a healthy cluster", "write n1 x=1\n".repeat(writes) + "run 200ms\n"),
        (
            "50 ms apart without a majority",
            format!("kill n2,n3,n4\n{}", "write n1 x=1\nrun 50ms\n".repeat(writes)),
        ),
    ];
    for (name, commands) in runs {
        for (other, variation) in [("PreVote", Variation::PreVote), ("Multi-Paxos", Variation::Protocol)] {
            let start = Instant::now();
            let mut state = open(&(script("raft", 1) + &commands));
            let alone_ms = start.elapsed().as_millis();

            let twin = Some(OtherRun::SameFaults(variation));
            let ms = with_frame(&mut state, |state| state.screens.lab_mut().unwrap().compare(twin));
            let result =
                if state.screens.lab().unwrap().run.session().twin().is_some() { "opens" } else { "refused" };
            let peak = megabytes("VmHWM:");
            println!("| {writes} writes {name} | {other} | {result} | {alone_ms} ms | {ms:.0} ms | {peak} |");
        }
    }
}

fn print_catch_up() {
    println!("| Link | Missing slots | Fewest copies of one | Most |");
    println!("|---|---|---|---|");
    let slots = 1_000 / SHRINK;
    let writes = "write n1 x=1\nsettle\n".repeat(slots);
    for latency in ["100ms", "80..120ms"] {
        let script = format!(
            "cluster multi-paxos nodes=5 option=elections=on\ntimeout n1\nsettle\nkill n5\n{writes}\
             slow n5 {latency}\nrun 200ms\nrestart n5"
        );
        let mut session = Session::from_script(&script).unwrap().0;
        let mut sent = Vec::new();
        session.read("run 2s", &mut |step| sent.extend(step.sent.iter().cloned())).unwrap();

        let mut copies = vec![0; slots];
        for message in sent.iter().filter(|message| message.to().number() == 5) {
            if let Some(Datum::Number(slot)) = message.field("slot") {
                copies[slot as usize - 1] += 1;
            }
        }
        copies.sort_unstable();
        println!("| {latency} | {slots} | {} | {} |", copies[0], copies[slots - 1]);
    }
}

fn resident_megabytes() -> String {
    megabytes("VmRSS:")
}

/// A figure about the memory of this process, which only Linux tells.
fn megabytes(label: &str) -> String {
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let line = status.lines().find_map(|line| line.strip_prefix(label));
    let kilobytes = line.and_then(|line| line.split_whitespace().next()?.parse::<u64>().ok());
    kilobytes.map_or("unknown".into(), |kilobytes| format!("{} MB", kilobytes / 1024))
}

fn print_events() {
    let mut session = Session::from_script("cluster raft nodes=5").unwrap().0;
    let bug = session.setup().profile().bug("commit-old-term");
    session.compare(Some(OtherRun::with_toggled_bugs(bug, &[]))).unwrap();

    // Each round has one write and 60 other events.
    let mut rounds_ms = Vec::new();
    for _ in 0..200 / SHRINK {
        let start = Instant::now();
        if let Some(leader) = session.facts().newest_leader() {
            session.read(&format!("request {} x", leader.id), &mut |_| {}).unwrap();
        }
        session.read("step 60", &mut |_| {}).unwrap();
        rounds_ms.push(start.elapsed().as_secs_f64() * 1e3);
    }

    let quarter = rounds_ms.len() / 4;
    let [early, late] = [&rounds_ms[..quarter], &rounds_ms[3 * quarter..]].map(median);
    println!("| Raft beside a bug | 60 events in the first quarter | In the last | Ratio |");
    println!("|---|---|---|---|");
    println!("| {} events | {early:.2} ms | {late:.2} ms | {:.1} |", session.history().len(), late / early);
}

fn median(times: &[f64]) -> f64 {
    let mut sorted = times.to_vec();
    sorted.sort_by(f64::total_cmp);
    sorted[sorted.len() / 2]
}

fn print_keys() {
    println!(
        "| Run | Beside | Writes | Mean key alone | Mean key comparing | Ratio | Slowest keys | Opening |"
    );
    println!("|---|---|---|---|---|---|---|---|");
    for writes in [1, 1_000 / SHRINK] {
        let multi_paxos = catalog::protocol("multi-paxos").unwrap().profile;
        print_rows(
            "raft",
            writes,
            [
                ("Multi-Paxos", OtherRun::SameFaults(Variation::Protocol)),
                ("PreVote", OtherRun::SameFaults(Variation::PreVote)),
            ],
        );
        print_rows(
            "multi-paxos",
            writes,
            [
                ("Raft", OtherRun::SameFaults(Variation::Protocol)),
                ("a bug", OtherRun::with_toggled_bugs(multi_paxos.bugs().take(1), &[])),
            ],
        );
    }
}

fn print_rows(protocol: &str, writes: usize, others: [(&str, OtherRun); 2]) {
    let script = script(protocol, writes);
    let alone = Times::measure(&script, None);
    for (name, other) in others {
        let both = Times::measure(&script, Some(&other));
        let ratio = both.mean() / alone.mean();
        let remark = if ratio > MAX_RATIO { " (too high)" } else { "" };
        println!(
            "| {protocol} | {name} | {writes} | {:.2} ms | {:.2} ms | {ratio:.1}{remark} | {:.1} and {:.1} ms | {:.0} ms |",
            alone.mean(),
            both.mean(),
            alone.slowest(),
            both.slowest(),
            both.opening_ms,
        );
    }
}

fn script(protocol: &str, writes: usize) -> String {
    let mut script = format!("cluster {protocol} nodes=5\n");
    if protocol == "raft" {
        script += "timeout n1\nsettle\n";
    }
    for number in 1..=writes {
        script += &format!("write n1 x={number}\nsettle\n");
    }
    script
}

fn open(script: &str) -> State {
    // A comparison has no animations, so the lab alone is measured without them too.
    let theme = Theme::new(ThemeName::Dark, ColorDepth::True, false);
    let mut state = State { reduced_motion: true, ..State::new(theme, Language::En, Settings::default()) };
    lab_host::open_session(&mut state, Session::from_script(script).unwrap().0, None);
    state
}

struct Times {
    opening_ms: f64,
    keys_ms: Vec<f64>,
}

impl Times {
    fn measure(script: &str, other: Option<&OtherRun>) -> Times {
        let keys = [WRITE, KILL, WRITE, RESTART, NETWORK, WRITE, NETWORK, GO_BACK].concat();
        let mut times = Times { opening_ms: f64::MAX, keys_ms: vec![f64::MAX; keys.len()] };
        for _ in 0..RUNS {
            let mut state = open(script);
            let opening_ms =
                with_frame(&mut state, |state| state.screens.lab_mut().unwrap().compare(other.cloned()));
            times.opening_ms = times.opening_ms.min(opening_ms);
            for (&key, fastest) in keys.iter().zip(&mut times.keys_ms) {
                *fastest = fastest.min(with_frame(&mut state, |state| update::key(state, key.into())));
            }
        }
        times
    }

    fn mean(&self) -> f64 {
        self.keys_ms.iter().sum::<f64>() / self.keys_ms.len() as f64
    }

    fn slowest(&self) -> f64 {
        self.keys_ms.iter().copied().fold(0.0, f64::max)
    }
}

/// The milliseconds for a change and the frame that shows it.
fn with_frame(state: &mut State, change: impl FnOnce(&mut State)) -> f64 {
    let mut buffer = Buffer::empty(SCREEN);
    let start = Instant::now();
    change(state);
    view::render(state, &mut buffer);
    start.elapsed().as_secs_f64() * 1e3
}
