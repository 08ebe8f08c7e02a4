//! The manual's pictures of single screens, with labels beside their parts.

use crate::pty::Program;
use crate::walk;
use portable_pty::CommandBuilder;
use ratatui::buffer::Buffer;
use ratatui::style::{Color, Style};
use std::fmt::Write as _;
use std::path::Path;
use std::process::Command;
use synod::tui::svg::{self, CELL_PIXELS, DistinctRows, FONT_SIZE, FONTS};

const ROOT: &str = env!("CARGO_MANIFEST_DIR");
/// The margin around the screen, and the width of the labels, in pixels.
const EDGE: u32 = 10;
const LABEL_WIDTH: u32 = 190;

/// A leader is cut off with a write, and the other side has begun an election.
const PARTITION: &str = "lab=cluster raft nodes=5\ntimeout n1\nsettle\nwrite n1 x=1\nsettle\npartition n1,n2 | n3,n4,n5\n\
                         write n1 x=2\nsettle\ntimeout n5";

/// Shell commands that make the files for a picture.
const FAULTY_TRACE: &str = r#"synod search raft --bug forget-vote --until "'election_safety' in violated" > bug.synod
synod play bug.synod --quiet --trace run.jsonl"#;
const CHANGED_SERVER: &str = "synod write python --solved\nsed -i.old 's/ and is_up_to_date//' raft.py";
const SUBMISSIONS: &str = r#"mkdir submissions
cp "$FIXTURES/v0.2.0/progress.toml" submissions/ada.toml
cp "$FIXTURES/v0.6.0/progress.toml" submissions/ben.toml
cp "$FIXTURES/v0.7.0/progress.toml" submissions/chen.toml"#;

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
pub fn all(program: &Path) -> Vec<(String, String)> {
    let what_if = printed(program, CHANGED_SERVER, r#"what-if raft --server "python3 raft.py" -o run.synod"#);
    let judge = printed(program, FAULTY_TRACE, "judge run.jsonl | fold -s -w 100");
    let server = printed(program, "synod write python", r#"try --once "python3 raft.py""#);
    let class = printed(program, SUBMISSIONS, "progress submissions/ --lessons agree");

    let mut pictures = vec![
        ("lab-parts".into(), picture(&opened(PARTITION), &LAB_LABELS)),
        ("what-if".into(), picture(&what_if, &WHAT_IF_LABELS)),
        ("judge".into(), picture(&judge, &[])),
        ("server".into(), picture(&server, &[])),
        ("class-report".into(), picture(&class, &[])),
    ];
    for guide in guides() {
        let screens = walk::follow(&guide);
        pictures.extend(screens.iter().map(|(name, screen)| (name.to_string(), picture(screen, &[]))));
    }
    pictures
}

fn guides() -> impl Iterator<Item = String> {
    let paths = std::fs::read_dir(format!("{ROOT}/docs")).unwrap().map(|entry| entry.unwrap().path());
    let guides = paths.filter(|path| path.extension().is_some_and(|extension| extension == "md"));
    guides.map(|path| std::fs::read_to_string(path).unwrap())
}

fn opened(address: &str) -> Buffer {
    walk::draw(&mut walk::open(address))
}

/// A command, and what it leaves in a terminal. It runs in a new folder, after the shell commands of `setup`.
fn printed(program: &Path, setup: &str, arguments: &str) -> Buffer {
    const COLUMNS: u16 = 100;
    const ROWS: u16 = 100;

    let folder = tempfile::tempdir().unwrap();
    let prelude = format!(
        r#"FIXTURES='{ROOT}/tests/fixtures'; synod() {{ '{}' --lang en --state-dir state "$@"; }}"#,
        program.display()
    );
    let mut shell = Command::new("sh");
    shell.args(["-ec", &format!("{prelude}\n{setup}")]).current_dir(folder.path());
    let output = shell.output().unwrap();
    assert!(output.status.success(), "{setup}: {output:?}");

    let mut command = CommandBuilder::new("sh");
    command.args(["-c", &format!("{prelude}\nsynod {arguments}")]);
    command.cwd(folder.path());
    let running = Program::start(&command, (COLUMNS, ROWS));

    let mut terminal = vt100::Parser::new(ROWS.try_into().unwrap(), COLUMNS.try_into().unwrap(), 0);
    terminal.process(format!("$ synod {arguments}\r\n").as_bytes());
    for bytes in &running.output {
        terminal.process(&bytes);
    }

    let rows: Vec<String> = terminal.screen().rows(0, COLUMNS).collect();
    let mut screen = Buffer::with_lines(rows.join("\n").trim_end().lines());
    screen.set_style(screen.area, Style::new().fg(Color::Rgb(220, 223, 230)).bg(Color::Rgb(22, 24, 33)));
    screen
}

fn picture(screen: &Buffer, labels: &[Label]) -> String {
    let background = screen[(0, 0)].bg;
    let mut rows = DistinctRows::new([background]);
    let mut body = svg::use_elements(&rows.add_frame([screen.clone()]));

    let right = u32::from(screen.area.width) * CELL_PIXELS.0 + 2 * EDGE;
    for (text, label) in labels {
        let baseline = row_with(screen, text) * CELL_PIXELS.1 + CELL_PIXELS.1 * 3 / 4;
        let _ = writeln!(body, r##"<text x="{right}" y="{baseline}" fill="#c9a0ff">◂ {label}</text>"##);
    }

    let width = if labels.is_empty() { right } else { right + LABEL_WIDTH };
    let height = u32::from(screen.area.height) * CELL_PIXELS.1 + 2 * EDGE;
    let background = svg::color(background).unwrap_or_default();
    let colors = rows.theme_css(0);
    let definitions = rows.defs();
    format!(
        r#"<svg xmlns="http://www.w3.org/2000/svg" viewBox="-{EDGE} -{EDGE} {width} {height}" font-family="{FONTS}" font-size="{FONT_SIZE}">
<rect x="-{EDGE}" y="-{EDGE}" width="100%" height="100%" rx="{EDGE}" fill="{background}"/>
<style>path {{ shape-rendering: crispEdges }} .b {{ font-weight: bold }}
{colors}</style>
<defs>{definitions}</defs>
{body}</svg>
"#
    )
}

fn row_with(screen: &Buffer, text: &str) -> u32 {
    let lines = walk::lines(screen);
    let row = lines.iter().position(|line| line.contains(text));
    row.unwrap_or_else(|| panic!("no row has `{text}`: {lines:#?}")) as u32
}
