//! Measures the speed of the sequence diagram: `cargo bench --bench space`.
//!
//! Each frame is one event further up than the last, as when a key is held down. The references are the same pane after
//! 100 events, and the lab without it.

#![allow(
    clippy::unwrap_used,
    clippy::print_stdout,
    missing_docs,
    reason = "a benchmark may stop where it stands"
)]

use ratatui::Terminal;
use ratatui::backend::TestBackend;
use ratatui::crossterm::event::{KeyCode, KeyEvent};
use std::time::{Duration, Instant};
use synod::catalog::{self, Setup};
use synod::i18n::Language;
use synod::model::Event;
use synod::session::Session;
use synod::storage::settings::Settings;
use synod::tui::action::{LabCommand, UiCommand};
use synod::tui::app::lab_host;
use synod::tui::app::{State, update, view};
use synod::tui::theme::{ColorDepth, Theme, ThemeName};

const FRAMES: usize = 300;

fn main() {
    println!(
        "| a row further in the sequence diagram, five-node Raft | 100 events | 100,000 events | ratio | the lab, a row of messages further |"
    );
    println!("|---|---|---|---|---|");
    for size in [(120, 36), (200, 60), (80, 24), (40, 12)] {
        let [short, long] = [100, 100_000].map(|events| median(scroll(&mut lab(events, true), size)));
        let lab = median(scroll(&mut lab(100_000, false), size));
        let (ratio, other) = (long.0 / short.0, long.0 / lab.0);
        println!(
            "| {}x{} | {:.2} ms | {:.2} ms (worst of {FRAMES}: {:.2} ms) | {ratio:.2} | {:.2} ms (worst: {:.2} ms), {other:.2} × |",
            size.0, size.1, short.0, long.0, long.1, lab.0, lab.1,
        );
    }
}

/// The median and the maximum, in milliseconds.
fn median(mut times: Vec<Duration>) -> (f64, f64) {
    times.sort_unstable();
    let milliseconds = |time: Duration| time.as_secs_f64() * 1e3;
    (milliseconds(times[times.len() / 2]), milliseconds(times[times.len() - 1]))
}

/// A lab with this many events, 2% of them requests, and with the sequence diagram or the map.
fn lab(events: usize, sequence: bool) -> State {
    let mut setup = Setup::new(catalog::protocol("raft").unwrap());
    setup.config.nodes = 5;
    let mut session = Session::new(setup).unwrap();
    session.read("run until leaders|length == 1", &mut |_| {}).unwrap();
    let leader = session.facts().leaders().next().unwrap().id;
    for n in session.history().len()..events {
        if n % 50 == 0 {
            session.apply(&Event::Request(leader, format!("y={n}").into()), &mut |_| {}).unwrap();
        } else {
            session.advance(&mut |_| {}).expect("there is room");
        }
    }
    let mut state =
        State::new(Theme::new(ThemeName::Dark, ColorDepth::True, false), Language::En, Settings::default());
    lab_host::open_session(&mut state, session, None);
    if sequence {
        update::perform(&mut state, UiCommand::LabCommand(LabCommand::ToggleSequence));
    }
    state
}

/// Frames, each a row further up.
fn scroll(state: &mut State, size: (u16, u16)) -> Vec<Duration> {
    (0..FRAMES)
        .map(|place| frame(state, size, if place % 80 < 70 { KeyCode::Up } else { KeyCode::Down }))
        .collect()
}

/// The time from a key to the next frame.
fn frame(state: &mut State, (columns, rows): (u16, u16), key: KeyCode) -> Duration {
    let mut terminal = Terminal::new(TestBackend::new(columns, rows)).unwrap();
    state.size = (columns, rows);
    terminal.draw(|frame| view::render(state, frame.buffer_mut())).unwrap();
    let start = Instant::now();
    update::key(state, KeyEvent::from(key));
    terminal.draw(|frame| view::render(state, frame.buffer_mut())).unwrap();
    start.elapsed()
}
