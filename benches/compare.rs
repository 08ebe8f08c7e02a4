//! Measures what comparing two runs adds to a key of the lab: `cargo bench --bench compare`.
//!
//! The same keys are pressed with and without a comparison, each followed by a frame. The goal is a ratio of at most
//! three, however long the run is. Nothing here passes or fails.

#![allow(
    clippy::unwrap_used,
    clippy::print_stdout,
    missing_docs,
    reason = "a benchmark prints its results and may panic"
)]

use ratatui::buffer::Buffer;
use ratatui::crossterm::event::KeyCode::{self, Char, Enter, Left, Right};
use ratatui::layout::Rect;
use std::time::Instant;
use synod::catalog;
use synod::i18n::Language;
use synod::session::compare::Variation;
use synod::session::{OtherRun, Session};
use synod::storage::settings::Settings;
use synod::tui::app::{State, update, view};
use synod::tui::lab;
use synod::tui::theme::{Depth, Theme, ThemeName};

const SCREEN: Rect = Rect::new(0, 0, 120, 30);
const MAX_RATIO: f64 = 3.0;
/// Each key counts with its fastest time in this many runs.
const RUNS: usize = 3;

const WRITE: &[KeyCode] = &[Char('c'), Enter, Right, Right, Right, Right, Right];
const KILL: &[KeyCode] = &[Char('k'), Right, Right, Right, Right];
const RESTART: &[KeyCode] = &[Char('r'), Right, Right, Right];
/// Partitions the network, or heals it.
const NETWORK: &[KeyCode] = &[Char('x'), Enter, Right, Right, Right, Right];
const GO_BACK: &[KeyCode] = &[Left, Char(' '), Char('u'), Char('u'), Char('u')];

fn main() {
    println!(
        "| Run | Beside | Writes | Mean key alone | Mean key comparing | Ratio | Slowest keys | Opening |"
    );
    println!("|---|---|---|---|---|---|---|---|");
    for writes in [1, 1_000] {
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
                ("a bug", OtherRun::toggled(multi_paxos.bugs().take(1), &[])),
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

struct Times {
    opening_ms: f64,
    keys_ms: Vec<f64>,
}

impl Times {
    fn measure(script: &str, other: Option<&OtherRun>) -> Times {
        let keys = [WRITE, KILL, WRITE, RESTART, NETWORK, WRITE, NETWORK, GO_BACK].concat();
        let mut times = Times { opening_ms: f64::MAX, keys_ms: vec![f64::MAX; keys.len()] };
        for _ in 0..RUNS {
            // A comparison has no animations, so the lab alone is measured without them too.
            let theme = Theme::new(ThemeName::Dark, Depth::True, false);
            let mut state =
                State { reduced_motion: true, ..State::new(theme, Language::En, Settings::default()) };
            lab::update::open_session(&mut state, Session::from_script(script).unwrap().0, None);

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
