//! The manual's pictures of single screens, 80 columns wide, with labels beside their parts.

use crate::pty::Program;
use crossterm::event::KeyCode;
use portable_pty::CommandBuilder;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::{Color, Style};
use std::fmt::Write as _;
use std::path::Path;
use std::time::Duration;
use synod::i18n::Language;
use synod::session::Session;
use synod::storage::settings::Settings;
use synod::tui::app::{State, address, update, view};
use synod::tui::lab;
use synod::tui::svg::{self, CELL, FONTS, Rows, SIZE};
use synod::tui::theme::{Depth, Theme, ThemeName};

const SCREEN: Rect = Rect::new(0, 0, 80, 24);
/// The margin around the screen, and the width of the labels, in pixels.
const EDGE: u32 = 10;
const LABEL_WIDTH: u32 = 190;

/// A leader is cut off with a write, and the other side has begun an election.
const PARTITION: &str = "cluster raft nodes=5\ntimeout n1\nsettle\nwrite n1 x=1\nsettle\npartition n1,n2 | n3,n4,n5\n\
                         write n1 x=2\nsettle\ntimeout n5";
/// A node that has missed a write asks for votes.
const STALE_CANDIDATE: &str =
    "cluster raft nodes=3\ntimeout n1\nsettle\nkill n3\nwrite n1 x=1\nsettle\nrestart n3\ntimeout n3";

/// A text on the screen, and the label of the first row that has it.
type Label = (&'static str, &'static str);

const LAB_LABELS: [Label; 9] = [
    ("step ", "Status line"),
    ("Election of", "Round tracker"),
    ("client:", "Clients"),
    ("n3 follower", "Cards"),
    ("timeout ◷", "Trail"),
    ("◁·", "In flight"),
    ("index 1", "Logs"),
    ("election", "Explanation"),
    ("? help", "Footer"),
];

const WHAT_IF_LABELS: [Label; 5] = [
    ("Safety", "Is it safe?"),
    ("CHANGE", "The change acts"),
    ("VIOLATED", "The violation"),
    ("End ", "The final state"),
    ("Progress", "Is it stuck?"),
];

/// The name and the SVG of each picture. `program` is the path of `synod`.
pub fn all(program: &Path) -> Vec<(&'static str, String)> {
    let mut inspector = lab(STALE_CANDIDATE);
    update::key(&mut inspector, KeyCode::Char('i').into());

    let report = printed(program, "what-if raft --bug forget-vote");

    vec![
        ("lab-parts", picture(&drawn(lab(PARTITION)), &LAB_LABELS)),
        ("inspector", picture(&drawn(inspector), &[])),
        ("mission", picture(&drawn(mission()), &[])),
        ("practice", picture(&drawn(practice()), &[])),
        ("tradeoff", picture(&drawn(tradeoff()), &[])),
        ("what-if", picture(&report, &WHAT_IF_LABELS)),
    ]
}

fn new_state() -> State {
    let theme = Theme::new(ThemeName::Dark, Depth::True, false);
    State { reduced_motion: true, ..State::new(theme, Language::En, Settings::default()) }
}

fn lab(script: &str) -> State {
    let mut state = new_state();
    lab::update::open_session(&mut state, Session::from_script(script).unwrap().0, None);
    state
}

fn mission() -> State {
    let mut state = new_state();
    address::open(&mut state, "raft-replicate/stop-writes");
    for key in [KeyCode::Char(' '), KeyCode::Right, KeyCode::Right] {
        update::key(&mut state, key.into());
    }
    assert!(state.screens.lab().is_some(), "the mission has not begun");
    state
}

fn practice() -> State {
    let mut state = new_state();
    address::open(&mut state, "practice=raft");
    while state.screens.practice().unwrap().is_finding_case() {
        update::tick(&mut state, Duration::ZERO);
    }
    state
}

fn tradeoff() -> State {
    let mut state = new_state();
    address::open(&mut state, "wait-or-not");
    while let Some(time) = update::wake_in(&state) {
        update::tick(&mut state, time);
    }
    state
}

fn drawn(mut state: State) -> Buffer {
    state.notice = None;
    let mut screen = Buffer::empty(SCREEN);
    view::render(&mut state, &mut screen);
    screen
}

/// A command, and what it leaves in a terminal.
fn printed(program: &Path, arguments: &str) -> Buffer {
    const ROWS: u16 = 100;

    let mut command = CommandBuilder::new(program);
    command.args(["--lang", "en"]);
    command.args(arguments.split(' '));
    let running = Program::start(&command, (SCREEN.width, ROWS));

    let mut terminal = vt100::Parser::new(ROWS.try_into().unwrap(), SCREEN.width.try_into().unwrap(), 0);
    terminal.process(format!("$ synod {arguments}\r\n").as_bytes());
    for bytes in &running.output {
        terminal.process(&bytes);
    }

    let mut screen = Buffer::with_lines(terminal.screen().contents().trim_end().lines());
    screen.set_style(screen.area, Style::new().fg(Color::Rgb(220, 223, 230)).bg(Color::Rgb(22, 24, 33)));
    screen
}

fn picture(screen: &Buffer, labels: &[Label]) -> String {
    let background = screen[(0, 0)].bg;
    let mut rows = Rows::new([background]);
    let mut body = svg::uses(&rows.add([screen.clone()]));

    let right = u32::from(SCREEN.width) * CELL.0 + 2 * EDGE;
    for (text, label) in labels {
        let baseline = row_with(screen, text) * CELL.1 + CELL.1 * 3 / 4;
        let _ = writeln!(body, r##"<text x="{right}" y="{baseline}" fill="#c9a0ff">◂ {label}</text>"##);
    }

    let width = if labels.is_empty() { right } else { right + LABEL_WIDTH };
    let height = u32::from(screen.area.height) * CELL.1 + 2 * EDGE;
    let background = svg::color(background).unwrap_or_default();
    let colors = rows.colors(0);
    let definitions = rows.defs();
    format!(
        r#"<svg xmlns="http://www.w3.org/2000/svg" viewBox="-{EDGE} -{EDGE} {width} {height}" font-family="{FONTS}" font-size="{SIZE}">
<rect x="-{EDGE}" y="-{EDGE}" width="100%" height="100%" rx="{EDGE}" fill="{background}"/>
<style>path {{ shape-rendering: crispEdges }} .b {{ font-weight: bold }}
{colors}</style>
<defs>{definitions}</defs>
{body}</svg>
"#
    )
}

fn row_with(screen: &Buffer, text: &str) -> u32 {
    let rows = screen.content.chunks(usize::from(screen.area.width));
    let lines: Vec<String> = rows.map(|row| row.iter().map(|cell| cell.symbol()).collect()).collect();
    let row = lines.iter().position(|line| line.contains(text));
    row.unwrap_or_else(|| panic!("no row has `{text}`: {lines:#?}")) as u32
}
