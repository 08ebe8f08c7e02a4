//! Measures a key in the search of the home screen and in the palette: `cargo bench --bench find`. Add `--profile dev`
//! for the build that `cargo run` makes.
//!
//! A key includes its frame at 80x24. Each query is typed in a new process, so the slowest key includes whatever is
//! loaded on first use. The yardstick is a search without an index: one case-insensitive scan of the lesson files.

#![allow(
    clippy::unwrap_used,
    clippy::print_stdout,
    missing_docs,
    reason = "a benchmark prints its results and may panic"
)]

use crossterm::event::{KeyCode, KeyEvent};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use std::hint::black_box;
use std::process::Command;
use std::time::Instant;
use synod::catalog;
use synod::i18n::Language;
use synod::storage::settings::Settings;
use synod::teaching::lesson::library;
use synod::tui::app::lab_host;
use synod::tui::app::{State, update, view};
use synod::tui::home::navigation;
use synod::tui::lab::keys;
use synod::tui::theme::{ColorDepth, Theme, ThemeName};

const QUERIES: [(&str, &str); 2] = [
    ("en", "can the old leader comit a write after my servers were disconnected"),
    ("zh", "网络分区之后旧leader挂了，没提交的日志会丢吗"),
];
const PROCESSES: usize = 5;

fn main() {
    let arguments: Vec<String> = std::env::args().collect();
    if let [_, flag, opener, language, query] = &arguments[..]
        && flag == "--type"
    {
        let times = type_query(opener == "/", Language::find(language).unwrap(), query);
        return println!("{}", serde_json::json!(times));
    }

    let goal = if cfg!(debug_assertions) { 100 } else { 5 };
    let scan = median((0..PROCESSES).map(|_| scan_lessons()).collect());
    println!(
        "| search | opening it | first key | median key | slowest key | goal | yardstick of the same run |"
    );
    println!("|---|---|---|---|---|---|---|");

    for opener in ["/", "ctrl-p"] {
        for (language, query) in QUERIES {
            let times = median_times(opener, language, query);
            let (opening, first) = (times[0], times[1]);
            let slowest = times[1..].iter().copied().fold(0.0, f64::max);
            let usual = median(times[1..].to_vec());
            println!(
                "| `{opener}`, {language} | {opening:.2} ms | {first:.2} ms | {usual:.2} ms | {slowest:.2} ms | \
                 {goal} ms | median key: {:.2} × a scan ({scan:.2} ms) |",
                usual / scan
            );
        }
    }
}

fn median(mut times: Vec<f64>) -> f64 {
    times.sort_by(f64::total_cmp);
    times[times.len() / 2]
}

fn milliseconds(work: impl FnOnce()) -> f64 {
    let start = Instant::now();
    work();
    start.elapsed().as_secs_f64() * 1e3
}

/// The median time of each key over several processes.
fn median_times(opener: &str, language: &str, query: &str) -> Vec<f64> {
    let mut command = Command::new(std::env::current_exe().unwrap());
    command.args(["--type", opener, language, query]);

    let outputs = (0..PROCESSES).map(|_| command.output().unwrap().stdout);
    let runs: Vec<Vec<f64>> = outputs.map(|json| serde_json::from_slice(&json).unwrap()).collect();
    (0..runs[0].len()).map(|key| median(runs.iter().map(|run| run[key]).collect())).collect()
}

/// The time of the key that opens the search, and then that of each character.
fn type_query(is_at_home: bool, language: Language, query: &str) -> Vec<f64> {
    let mut state =
        State::new(Theme::new(ThemeName::Dark, ColorDepth::True, false), language, Settings::default());
    navigation::show_home(&mut state);
    if !is_at_home {
        lab_host::open(&mut state, catalog::protocol("raft").unwrap());
    }
    draw(&mut state);

    let (opener, _) = keys::key_by_label(if is_at_home { "/" } else { "ctrl-p" });
    let characters = query.chars().map(|ch| KeyEvent::from(KeyCode::Char(ch)));

    let mut times = Vec::new();
    for key in std::iter::once(opener).chain(characters) {
        times.push(milliseconds(|| {
            update::key(&mut state, key);
            draw(&mut state);
        }));
    }
    times
}

fn draw(state: &mut State) {
    view::render(state, &mut Buffer::empty(Rect::new(0, 0, 80, 24)));
}

fn scan_lessons() -> f64 {
    milliseconds(|| {
        for (_, file) in library::files() {
            black_box(String::from_utf8_lossy(file).to_lowercase().matches("leader").count());
        }
    })
}
