//! Snapshots of important scenes, and checks for all scenes at every size.
//!
//! They are in `tests/golden/screens/`. `tests/regenerate` regenerates them. Look
//! at every changed one before you commit it.

use crate::common::tier::{by_tier, sample};
use crate::screen::driver::press;
use crate::screen::harness::{self, App, assert_screen_snapshot, assert_text_snapshot, rows, screen_buffer};
use ratatui::backend::CrosstermBackend;
use ratatui::buffer::{Buffer, CellWidth};
use ratatui::layout::Rect;
use ratatui::{Terminal, TerminalOptions, Viewport};
use std::collections::BTreeSet;
use std::num::NonZeroU16;
use synod::catalog::{self, Setup};
use synod::i18n::Language;
use synod::session::Session;
use synod::tui::app::view;
use synod::tui::theme::{ColorDepth, Theme, ThemeName};

const WIDE: (u16, u16) = (120, 36);
const NORMAL: (u16, u16) = (80, 24);
const SMALL: (u16, u16) = (40, 12);

/// No line of Chinese may begin with one of these.
const CLOSING: [char; 10] = ['，', '。', '：', '；', '）', '、', '！', '？', '”', '」'];

/// n1 is a candidate: n2 has voted, n3's request is held, n4's is on a cut link, n5 is down.
const ELECTION: &[&str] = &[
    "plant n1 term=2 log=1:x,2:y",
    "plant n2 term=2 log=1:x,2:y",
    "plant n3 term=1 log=1:x",
    "plant n4 term=2 vote=n2 log=1:x,2:y",
    "crash n5",
    "cut n1>n4",
    "fire n1 election",
    "hold n1>n3 vote",
    "deliver n1>n2 vote",
];

/// Only n1 has accepted A when n3 begins, and n2 promises n3 a higher ballot than n1.
const MINORITY: &[&str] = &[
    "request n1 A",
    "deliver n1>n1 prepare",
    "deliver n1>n2 prepare",
    "deliver n1>n1 promise",
    "deliver n2>n1 promise",
    "deliver n1>n1 propose",
    "request n3 B",
    "deliver n3>n1 prepare",
    "deliver n3>n2 prepare",
];

fn lab(protocol: &str, lines: &[&str], language: Language) -> App {
    let mut setup = Setup::new(catalog::protocol(protocol).unwrap());
    (setup.config.nodes, setup.config.seed) = (if protocol == "raft" { 5 } else { 3 }, 7);
    let mut session = Session::new(setup).unwrap();
    for line in lines {
        session.read(line, &mut |_| {}).unwrap();
    }
    harness::app(session, language)
}

#[test]
fn an_election_matches_snapshots() {
    for language in [Language::En, Language::Zh] {
        let app = lab("raft", ELECTION, language);
        assert_screen_snapshot("election", &app, WIDE);
        assert_screen_snapshot("election", &app, NORMAL);
    }
    let mut app = lab("raft", ELECTION, Language::En);
    press(&mut app, "tab");
    assert_screen_snapshot("election", &app, SMALL);
}

#[test]
fn an_accepted_minority_matches_snapshots() {
    assert_screen_snapshot("minority", &lab("paxos", MINORITY, Language::Zh), WIDE);
    let mut app = lab("paxos", MINORITY, Language::En);
    press(&mut app, "tab tab");
    assert_screen_snapshot("minority", &app, NORMAL);
    assert_screen_snapshot("minority", &app, SMALL);
}

#[test]
fn a_log_with_a_hole_and_an_open_transaction_match_snapshots() {
    // n2 has accepted slots 1 and 3.
    let hole = ["request n1 x=1", "settle", "request n1 y=1", "request n1 z=1", "drop n1>n2 propose"];
    let hole = [&hole[..], &["deliver n1>n2 propose"]].concat();
    assert_screen_snapshot("hole", &lab("multi-paxos", &hole, Language::En), WIDE);
    let open = ["request n1 n2-=30 n3+=30", "deliver n1>n2 prepare"];
    assert_screen_snapshot("transaction", &lab("two-phase-commit", &open, Language::En), WIDE);
}

#[test]
fn the_help_and_the_prompt_match_snapshots() {
    let mut app = lab("raft", ELECTION, Language::En);
    press(&mut app, "`:deliver `");
    assert_screen_snapshot("prompt", &app, NORMAL);
    for (language, size) in [(Language::En, WIDE), (Language::Zh, NORMAL)] {
        let mut app = lab("raft", ELECTION, language);
        press(&mut app, "?");
        assert_screen_snapshot("help", &app, size);
    }
}

#[test]
fn the_algorithm_and_the_links_match_snapshots() {
    for (language, size) in [(Language::En, WIDE), (Language::Zh, SMALL)] {
        let mut app = lab("raft", ELECTION, language);
        press(&mut app, "`:break length-only` enter a");
        assert_screen_snapshot("algorithm", &app, size);
    }
    for (language, size, keys) in
        [(Language::En, NORMAL, "x [Single links] enter ↓ ↓ h"), (Language::Zh, SMALL, "x g 1 2 2")]
    {
        let mut app = lab("raft", ELECTION, language);
        press(&mut app, keys);
        assert_screen_snapshot("links", &app, size);
    }
}

/// The rows of a screen with the colours of each run of characters, as `‹letters|ink on ground›`.
fn coloured(buffer: &Buffer) -> String {
    let mut text = String::new();
    for y in 0..buffer.area.height {
        let (mut known, mut x) = (None, 0);
        while x < buffer.area.width {
            let cell = &buffer[(x, y)];
            let style = (cell.fg, cell.bg, cell.modifier);
            if known != Some(style) {
                let named = format!("{}/{} {:?}", cell.fg, cell.bg, cell.modifier);
                text.push_str(&format!("\n  {named}: "));
                known = Some(style);
            }
            text.push_str(cell.symbol());
            x += cell.cell_width().max(1);
        }
        text.push_str(&format!("\nrow {y} ends"));
    }
    text
}

/// Every kind of screen in a language.
fn scenes(language: Language) -> Vec<(&'static str, App)> {
    let open = |keys: &str| {
        let mut app = lab("raft", ELECTION, language);
        press(&mut app, keys);
        app
    };
    vec![
        ("raft", open("")),
        ("paxos", lab("paxos", MINORITY, language)),
        ("start", lab("paxos", &[], language)),
        ("why", open("tab")),
        ("the servers", open("tab tab")),
        ("the whole run", open("s")),
        ("a zoomed pane", open("f [possible outcomes] f [zoom]")),
        ("help", open("? ↓ ↓")),
        ("network", open("x ↓")),
        ("links", open("x [Single links] ↓")),
        ("new run", open("N")),
        ("groups", open("x g 1 2")),
        ("algorithm", open("a ↓*3")),
        ("algorithm and servers", open("a tab")),
        ("breakages", open("b enter a")),
        ("featured bugs", open("b ↓")),
        ("rules of a twin", open("v [Compare runs] ↓")),
        ("a twin", open("v [Compare runs] enter space t t space space")),
        (
            "a twin that cannot",
            open(
                "`:break no-up-to-date` enter v [Compare runs] [Without the bug] 2 t `:deliver n2>n4 vote` enter `:deliver n4>n2 vote-reply` enter space",
            ),
        ),
        ("a branch", open("← space v [Compare runs] enter")),
        ("branches", open("← ← space k ← space k v [Compare runs] enter")),
        ("a typed line", open("`:request n1 领导者说这一行很长很长，长得一行放不下也不要紧`")),
        ("a refused line", open("`:crahs n1` enter")),
        ("a printed pane", open("`:show guarantees` enter")),
        ("playing", open("p")),
        ("a prompt that completes", open("`:deliver ` tab tab")),
        ("timeline", open("← space x [Single links] enter esc w tab tab")),
        ("everything", open("esc v")),
    ]
}

/// From nothing to very wide, with more sizes where a layout changes.
fn sizes() -> Vec<(u16, u16)> {
    let around = |edges: [u16; 3], most: u16, step: usize| -> BTreeSet<u16> {
        let near = edges.into_iter().flat_map(|edge| edge - 1..=edge + 1);
        (0..=most).step_by(step).chain(near).chain(0..=3).filter(|side| *side <= most).collect()
    };
    let (columns, rows) = (around([40, 80, 120], 130, 9), around([12, 24, 36], 40, 4));
    columns.iter().flat_map(|x| rows.iter().map(|y| (*x, *y))).collect()
}

/// Whether a wide character has lost its right half.
fn torn(buffer: &Buffer) -> Option<(u16, u16)> {
    let Rect { width, height, .. } = buffer.area;
    let cells = (0..height).flat_map(|y| (0..width).map(move |x| (x, y)));
    let blank = |x, y| x < width && buffer[(x, y)].symbol().trim().is_empty();
    cells.filter(|at| buffer[*at].cell_width() > 1).find(|(x, y)| !blank(x + 1, *y))
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_every_scene_can_be_drawn_at_every_size() {
    for language in [Language::En, Language::Zh] {
        for (name, app) in scenes(language) {
            for size in sample(sizes(), 61) {
                let buffer = screen_buffer(&app, size);
                assert_eq!(torn(&buffer), None, "{name} at {size:?}: {:#?}", rows(&buffer));
            }
        }
    }
}

/// What a terminal shows after one frame.
fn shown(app: &App, (columns, rows): (u16, u16)) -> Vec<String> {
    let mut bytes = Vec::new();
    let viewport = Viewport::Fixed(Rect::new(0, 0, columns, rows));
    let backend = CrosstermBackend::new(&mut bytes);
    let mut terminal = Terminal::with_options(backend, TerminalOptions { viewport }).unwrap();
    terminal.draw(|frame| drop(view::draw(app, frame.buffer_mut()))).unwrap();
    drop(terminal);
    let least = |side: u16| NonZeroU16::new(side).unwrap();
    let mut parser = vt100::Parser::new(least(rows), least(columns), 0);
    parser.process(&bytes);
    parser.screen().rows(0, columns).map(|row| row.trim_end().to_string()).collect()
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_down_key_scrolls_lists_and_tears_no_scene_where_there_is_no_room() {
    for key in ["?", "N"] {
        let mut app = lab("raft", ELECTION, Language::En);
        app.resize(Rect::new(0, 0, SMALL.0, SMALL.1));
        press(&mut app, key);
        let before = rows(&screen_buffer(&app, SMALL));
        press(&mut app, "↓*5");
        assert_ne!(rows(&screen_buffer(&app, SMALL)), before, "{key}");
    }
    for (name, mut app) in scenes(Language::En) {
        for size in sample(sizes().into_iter().filter(|(columns, rows)| *columns <= 41 && *rows <= 13), 17) {
            app.resize(Rect::new(0, 0, size.0, size.1));
            press(&mut app, "↓*3");
            assert_eq!(torn(&screen_buffer(&app, size)), None, "{name} at {size:?}");
        }
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn pasted_lines_run_as_separate_commands() {
    let mut app = lab("raft", &[], Language::En);
    press(&mut app, ":");
    let duration = by_tier(30_000, 999_999);
    app.paste(&format!("crash n1\r\ncrash n2\nrun {duration}ms\nrestart n1\ncrahs n4\ncrash n5"));
    assert!(
        rows(&screen_buffer(&app, (80, 24))).join("\n").contains(":crash n2"),
        "they are seen before they are done"
    );
    assert_eq!(harness::lab(&app).run.facts().step, 0);
    press(&mut app, "enter");
    harness::until_quiet(&mut app);
    let up = |app: &App| harness::lab(app).run.facts().nodes.iter().map(|node| node.up).collect::<Vec<_>>();
    assert_eq!(up(&app), [true, false, true, true, true], "what follows a line that is refused is not done");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_terminal_shows_what_was_drawn() {
    for language in [Language::En, Language::Zh] {
        for (name, app) in scenes(language) {
            for size in sample([WIDE, NORMAL, SMALL, (99, 30), (41, 13)], 4) {
                assert_eq!(shown(&app, size), rows(&screen_buffer(&app, size)), "{name} at {size:?}");
            }
        }
    }
}

/// The explanation of the last event on a narrow and tall screen.
fn why(app: &App, columns: u16) -> Vec<String> {
    let all = rows(&screen_buffer(app, (columns, 90)));
    let area = Rect::new(0, 0, columns, 90);
    let panel = crate::screen::picture::busy_map::layout(app, area).side_pane;
    let told = panel.rows().skip(1).map(|row| all[usize::from(row.y)].trim().to_string());
    told.filter(|row| !row.is_empty()).collect()
}

/// Labs with explanations at different steps.
fn reasons(language: Language) -> Vec<App> {
    let lines = |protocol| if protocol == "raft" { ELECTION } else { MINORITY };
    let mut apps = Vec::new();
    for protocol in ["raft", "paxos"] {
        for steps in sample((0..30).step_by(2), 7) {
            let mut app = lab(protocol, lines(protocol), language);
            press(&mut app, &format!("space*{steps} tab"));
            apps.push(app);
        }
    }
    apps
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn no_english_word_is_cut_and_none_is_lost() {
    for app in &reasons(Language::En) {
        let words = |columns| -> Vec<String> {
            why(app, columns).iter().flat_map(|line| line.split(' ').map(String::from)).collect()
        };
        let whole = words(99);
        for columns in sample(40..99, 13) {
            assert_eq!(words(columns), whole, "{columns}: {:#?}", why(app, columns));
        }
    }
}

#[test]
fn lines_and_marks_can_be_ascii() {
    let mut app = lab("raft", ELECTION, Language::En);
    app.theme = Theme::new(ThemeName::Dark, ColorDepth::None, true);
    for keys in ["", "tab", "?", "esc x", "esc p"] {
        press(&mut app, keys);
        for size in [WIDE, NORMAL, SMALL] {
            let rows = rows(&screen_buffer(&app, size));
            let mark =
                |letter: char| ('\u{2190}'..='\u{28ff}').contains(&letter) || "·–…‹›‖".contains(letter);
            assert!(!rows.iter().any(|row| row.contains(mark)), "{keys:?} at {size:?}: {rows:#?}");
        }
    }
}

#[test]
fn each_theme_matches_snapshots_with_colors() {
    for tone in ThemeName::all() {
        let mut app = lab("raft", ELECTION, Language::En);
        app.theme = Theme::new(tone, ColorDepth::True, false);
        assert_text_snapshot(&format!("colours-{}", tone.name()), &coloured(&screen_buffer(&app, NORMAL)));
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn no_chinese_line_begins_with_closing_punctuation() {
    for app in &reasons(Language::Zh) {
        for columns in sample(40..100, 13) {
            let lines = why(app, columns);
            assert!(!lines.is_empty());
            assert!(!lines.iter().any(|line| line.starts_with(CLOSING)), "{columns}: {lines:#?}");
        }
    }
}
