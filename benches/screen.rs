//! Measures the speed of the screen: `cargo bench --bench screen`.
//!
//! Each figure is measured in a pseudo-terminal or on a buffer. The reference is measured in the same run: a bare
//! ratatui program that draws a frame, and another one for each key. With the argument `journals`, it measures only
//! what the number of recorded runs costs.

#![allow(
    clippy::unwrap_used,
    clippy::print_stdout,
    missing_docs,
    reason = "a benchmark prints its results and may panic"
)]

mod pty;

use portable_pty::CommandBuilder;
use pty::Program;
use ratatui::Terminal;
use ratatui::backend::TestBackend;
use ratatui::buffer::Buffer;
use ratatui::crossterm::event::{self, Event, KeyCode};
use ratatui::layout::Rect;
use ratatui::widgets::Paragraph;
use std::path::Path;
use std::time::{Duration, Instant};
use synod::catalog::{self, Setup};
use synod::i18n::Language;
use synod::session::Session;
use synod::storage::settings::Settings;
use synod::tui::app::lab_host;
use synod::tui::app::update;
use synod::tui::app::{State, view};
use synod::tui::theme::{ColorDepth, Theme, ThemeName};

/// Text in the footer of every screen of both programs, which appears when the first frame is complete.
const MARK: &str = "help";
/// Every frame begins with the sequence for a synchronized update. A frame without changes is not written.
const FRAME_START: &str = "\x1b[?2026h";
/// A program without output for this long is idle.
const REST: Duration = Duration::from_millis(700);
/// For two seconds after the start, synod wakes up to look for the cursor position, which this terminal never reports.
const STARTUP: Duration = Duration::from_millis(2500);

fn main() {
    if std::env::args().any(|argument| argument == "--bare") {
        return bare();
    }
    println!("| what | measured | goal | yardstick of the same run |");
    println!("|---|---|---|---|");
    journals();
    if std::env::args().any(|argument| argument == "journals") {
        return;
    }
    first_frame();
    frames();
    keys();
    trail();
    unanswered_writes();
    phase_motion(SIZE);
    phase_motion(SMALL_SIZE);
    motion(SIZE);
    motion(SMALL_SIZE);
    animation();
    restart();
    idle();
}

fn row(what: &str, measured: &str, goal: &str, yardstick: &str) {
    println!("| {what} | {measured} | {goal} | {yardstick} |");
}

fn milliseconds(time: Duration) -> f64 {
    time.as_secs_f64() * 1e3
}

fn median(mut times: Vec<Duration>) -> Duration {
    times.sort_unstable();
    times[times.len() / 2]
}

/// A bare ratatui program: one frame, and another for each key, until q.
fn bare() {
    let mut terminal = ratatui::init();
    for count in 0.. {
        let text = format!("{MARK} {count}");
        terminal.draw(|frame| frame.render_widget(Paragraph::new(text.as_str()), frame.area())).unwrap();
        if matches!(event::read(), Ok(Event::Key(key)) if key.code == KeyCode::Char('q')) {
            break;
        }
    }
    ratatui::restore();
}

/// The size of the terminal for most figures, and that of a small one.
const SIZE: (u16, u16) = (120, 40);
const SMALL_SIZE: (u16, u16) = (80, 24);

/// The time to the first complete frame.
fn first_whole_frame(program: &Program) -> Duration {
    let mut seen = String::new();
    while !seen.contains(MARK) {
        let bytes = program.output.recv().expect("the program ended without a frame");
        seen.push_str(&String::from_utf8_lossy(&bytes));
    }
    program.start.elapsed()
}

/// The time from a key to the first byte of the response.
fn answer(program: &mut Program, key: &[u8]) -> Duration {
    let start = Instant::now();
    program.press(key);
    program.output.recv().unwrap();
    start.elapsed()
}

fn bare_command() -> CommandBuilder {
    let mut bare = CommandBuilder::new(std::env::current_exe().unwrap());
    bare.arg("--bare");
    bare
}

fn synod_command(folder: &Path, arguments: &[&str]) -> CommandBuilder {
    let mut synod = CommandBuilder::new(env!("CARGO_BIN_EXE_synod"));
    synod.args(["--lang", "en", "--state-dir"]);
    synod.arg(folder);
    synod.args(arguments);
    synod.env("TERM", "xterm-256color");
    synod.env("COLORTERM", "truecolor");
    synod
}

fn first_frame() {
    let folder = tempfile::tempdir().unwrap();
    let (synod, bare) = (synod_command(folder.path(), &[]), bare_command());
    let (mut ours, mut theirs) = (Vec::new(), Vec::new());
    for _ in 0..25 {
        for (command, times) in [(&synod, &mut ours), (&bare, &mut theirs)] {
            let program = Program::start(command, SIZE);
            times.push(first_whole_frame(&program));
            program.end();
        }
    }
    let (ours, theirs) = (milliseconds(median(ours)), milliseconds(median(theirs)));
    row(
        "start to first frame, 120x40",
        &format!("{ours:.1} ms"),
        "2 × bare",
        &format!("{:.2} × a bare ratatui program ({theirs:.1} ms)", ours / theirs),
    );
}

/// A state folder with this many journals.
fn folder_with_journals(count: usize) -> tempfile::TempDir {
    let folder = tempfile::tempdir().unwrap();
    let script = Session::from_script("cluster raft nodes=5\nstep 100\n").unwrap().0.script();
    for number in 1..=count {
        std::fs::write(folder.path().join(format!("lab-{number}.synod")), &script).unwrap();
    }
    folder
}

fn start_time(folder: &Path, arguments: &[&str]) -> Duration {
    let program = Program::start(&synod_command(folder, arguments), SIZE);
    let time = first_whole_frame(&program);
    program.end();
    time
}

/// The time that a lab takes to answer the key that creates its journal. That journal is removed again.
fn first_key_time(folder: &Path, journal_count: usize) -> Duration {
    let mut program = Program::start(&synod_command(folder, &["lab", "raft"]), SIZE);
    first_whole_frame(&program);
    program.rest(Duration::from_millis(200));
    let time = answer(&mut program, b"k");
    program.end();

    std::fs::remove_file(folder.join(format!("lab-{}.synod", journal_count + 1))).unwrap();
    time
}

/// The time to list a folder with the age of each file.
fn listing_time(folder: &Path) -> Duration {
    let start = Instant::now();
    for entry in std::fs::read_dir(folder).unwrap() {
        std::hint::black_box(entry.unwrap().metadata().unwrap());
    }
    start.elapsed()
}

fn journals() {
    const FEW: usize = 20;
    const MANY: usize = 5000;
    let (few, many) = (folder_with_journals(FEW), folder_with_journals(MANY));

    let compare = |what: &str, measure: fn(&Path, usize) -> Duration| {
        let rounds = (0..15).map(|_| (measure(few.path(), FEW), measure(many.path(), MANY)));
        let (with_few, with_many): (Vec<_>, Vec<_>) = rounds.unzip();
        let listing = (0..15).map(|_| listing_time(many.path())).collect();
        let [with_few, with_many, listing] = [with_few, with_many, listing].map(median).map(milliseconds);
        row(
            &format!("{what}, with {MANY} journals"),
            &format!("{with_many:.1} ms"),
            &format!("as with {FEW}, plus the listing"),
            &format!("{with_few:.1} ms with {FEW} journals; {listing:.1} ms to list the folder"),
        );
    };
    compare("start to the home screen", |folder, _| start_time(folder, &[]));
    compare("start to a lab", |folder, _| start_time(folder, &["lab", "raft"]));
    compare("a lab's first key", first_key_time);
}

/// A five-node Raft lab with logs, a full network, a node that is down, a cut link and a deposed leader.
fn busy_lab(steps: u64) -> State {
    let mut setup = Setup::new(catalog::protocol("raft").unwrap());
    setup.config.nodes = 5;
    let mut session = Session::new(setup).unwrap();
    let mut lines = vec![String::from("run until leaders|length == 1")];
    lines.extend((0..12).flat_map(|n| [1, 2, 3, 4, 5].map(|node| format!("request n{node} x={n}"))));
    lines.extend([String::from("run 60ms"), String::from("crash n5"), String::from("cut n1>n2")]);
    lines.extend((0..6).flat_map(|n| [1, 2, 3, 4].map(|node| format!("request n{node} y={n}"))));
    lines.push(format!("step {steps}"));
    for line in lines {
        session.read(&line, &mut |_| {}).unwrap();
    }
    let mut state =
        State::new(Theme::new(ThemeName::Dark, ColorDepth::True, false), Language::En, Settings::default());
    lab_host::open_session(&mut state, session, None);
    state
}

/// The supported sizes, and how long a frame may take there.
const SIZES: [(u16, u16, &str); 7] = [
    (200, 60, "1 ms"),
    (160, 45, ""),
    (120, 36, "0.5 ms"),
    (100, 30, ""),
    (80, 24, ""),
    (60, 20, ""),
    (40, 12, ""),
];

/// The median time of a frame. Two screens alternate, so that there are changes to draw.
fn frame(size: (u16, u16), mut draw: impl FnMut(&mut ratatui::Frame<'_>, usize)) -> f64 {
    let mut terminal = Terminal::new(TestBackend::new(size.0, size.1)).unwrap();
    let times = (0..400).map(|turn| {
        let start = Instant::now();
        terminal.draw(|frame| draw(frame, turn % 2)).unwrap();
        start.elapsed()
    });
    milliseconds(median(times.collect()))
}

/// Frames of a busy lab at each size. The reference is a frame full of plain text.
fn frames() {
    let states = [busy_lab(3), busy_lab(4)];
    for (columns, rows, goal) in SIZES {
        let size = (columns, rows);
        let ours = frame(size, |frame, turn| drop(view::draw(&states[turn], frame.buffer_mut())));
        let line = |turn: usize| ["synod ", "quorum "][turn].repeat(usize::from(columns) / 6);
        let text = [0, 1].map(|turn| vec![line(turn); rows.into()].join("\n"));
        let theirs = frame(size, |frame, turn| {
            frame.render_widget(Paragraph::new(text[turn].as_str()), frame.area());
        });
        row(
            &format!("a frame of a busy five-node Raft lab, {columns}x{rows}"),
            &format!("{ours:.2} ms"),
            goal,
            &format!("{:.1} × a frame of bare text ({theirs:.2} ms)", ours / theirs),
        );
    }
}

/// An election and its undo, each key with its frame, after a short and a long series of elections.
fn trail() {
    let [short, long] = [1_000, 100_000].map(|steps| {
        let mut session = Session::from_script("cluster raft nodes=5").unwrap().0;
        while session.history().len() < steps {
            for line in ["fire n2 election", "settle", "fire n1 election", "settle"] {
                session.read(line, &mut |_| {}).unwrap();
            }
        }

        let mut state = State::new(
            Theme::new(ThemeName::Dark, ColorDepth::True, false),
            Language::En,
            Settings::default(),
        );
        lab_host::open_session(&mut state, session, None);
        let mut buffer = Buffer::empty(Rect::new(0, 0, SIZE.0, SIZE.1));
        let mut time = |key: KeyCode| {
            let start = Instant::now();
            update::key(&mut state, key.into());
            update::skip_animations(&mut state);
            view::render(&mut state, &mut buffer);
            start.elapsed()
        };

        time(KeyCode::Char('3'));
        let (mut keys, mut undos) = (Vec::new(), Vec::new());
        for _ in 0..100 {
            keys.push(time(KeyCode::Char('t')) + time(KeyCode::Right));
            undos.push(time(KeyCode::Char('u')) + time(KeyCode::Char('u')));
        }
        [keys, undos].map(|times| milliseconds(median(times)) / 2.0)
    });

    for (index, what) in ["a key that adds to the trail", "its undo"].into_iter().enumerate() {
        let yardstick = format!(
            "{:.2} × the same after 1,000 steps ({:.2} ms)",
            long[index] / short[index],
            short[index]
        );
        row(
            &format!("{what}, after 100,000 steps"),
            &format!("{:.2} ms", long[index]),
            "no growth",
            &yardstick,
        );
    }
}

/// `↓` with its frame, while the messages of many writes are in flight.
fn unanswered_writes() {
    for (name, protocol, first_round) in
        [("Multi-Paxos", "multi-paxos", "request n1 y=0"), ("Raft", "raft", "fire n1 election")]
    {
        let [few, many] = [100, 1_000].map(|writes| {
            let mut script = format!("cluster {protocol} nodes=3\n{first_round}\nsettle\n");
            script.extend((0..writes).map(|number| format!("request n1 x={number}\n")));
            milliseconds(selection_key(&script))
        });

        row(
            &format!("a key with 1,000 unanswered {name} writes"),
            &format!("{many:.2} ms"),
            "15 × 100 writes",
            &format!("{:.1} × the same with 100 ({few:.2} ms)", many / few),
        );
    }
}

/// The median time of `↓` and its frame after a script.
fn selection_key(script: &str) -> Duration {
    let mut state =
        State::new(Theme::new(ThemeName::Dark, ColorDepth::True, false), Language::En, Settings::default());
    lab_host::open_session(&mut state, Session::from_script(script).unwrap().0, None);

    let mut buffer = Buffer::empty(Rect::new(0, 0, SIZE.0, SIZE.1));
    let times = (0..51).map(|_| {
        let start = Instant::now();
        update::key(&mut state, KeyCode::Down.into());
        view::render(&mut state, &mut buffer);
        start.elapsed()
    });
    median(times.collect())
}

/// A run with 1,000 entries, in which the leader is cut off and 20 requests have no reply.
fn long_run() -> String {
    let mut script = String::from("cluster raft nodes=5\nfire n1 election\nsettle\n");
    for number in 1..=1000 {
        script += &format!("request n1 x={number}\nsettle\n");
    }
    script += "cut n1,n2 | n3,n4,n5\n";
    for number in 1..=20 {
        script += &format!("request n1 y={number}\n");
    }
    script
}

fn keys() {
    let folder = tempfile::tempdir().unwrap();
    let script = folder.path().join("long.synod");
    std::fs::write(&script, long_run()).unwrap();

    let new_lab = synod_command(folder.path(), &["lab", "raft", "--nodes", "5"]);
    let long_lab = synod_command(folder.path(), &["lab", script.to_str().unwrap()]);
    let long = "the same with 1,000 entries and 20 unanswered requests";

    key_to_screen("a key to the screen, 120x40", &new_lab, SIZE, "4 × bare");
    key_to_screen(long, &long_lab, SIZE, "5 × bare");
    key_to_screen("a key to the screen, 80x24", &new_lab, SMALL_SIZE, "no later than at 120x40");
    key_to_screen(long, &long_lab, SMALL_SIZE, "no later than at 120x40");
}

/// The time until `space` has an effect on the screen.
fn key_to_screen(what: &str, command: &CommandBuilder, size: (u16, u16), goal: &str) {
    let mut ours = Program::start(command, size);
    let mut theirs = Program::start(&bare_command(), size);
    ours.rest(STARTUP);
    theirs.rest(REST);

    let mut our_times = Vec::new();
    let mut their_times = Vec::new();
    // Each key follows the same pause, because a processor that has just been busy answers sooner.
    for _ in 0..15 {
        our_times.push(answer(&mut ours, b" "));
        ours.rest(REST);
        their_times.push(answer(&mut theirs, b" "));
        theirs.rest(REST);
    }
    ours.end();
    theirs.end();

    let ours = milliseconds(median(our_times));
    let theirs = milliseconds(median(their_times));
    let yardstick = format!("{:.2} × a bare ratatui program ({theirs:.2} ms)", ours / theirs);
    row(what, &format!("{ours:.2} ms"), goal, &yardstick);
}

/// The frames that `→` writes while the votes of an election travel. With `--profile dev`, this is what `cargo run` shows.
fn phase_motion((columns, rows): (u16, u16)) {
    const RIGHT: &[u8] = b"\x1b[C";

    let folder = tempfile::tempdir().unwrap();
    let command = synod_command(folder.path(), &["lab", "raft", "--nodes", "5"]);
    let mut program = Program::start(&command, (columns, rows));
    program.rest(STARTUP);
    program.press(RIGHT);
    program.rest(REST);

    let mut frames = 0;
    let mut time = Duration::ZERO;
    for _ in 0..2 {
        let start = Instant::now();
        program.press(RIGHT);
        frames += String::from_utf8_lossy(&program.rest(REST)).matches(FRAME_START).count();
        time += start.elapsed().saturating_sub(REST);
    }
    program.end();

    let measured = format!("{:.1} frames a second", frames as f64 / time.as_secs_f64());
    row(&format!("a phase in motion, {columns}x{rows}"), &measured, "30 frames", "–");
}

/// The frames of automatic playback, and the processor time that they take.
fn motion((columns, rows): (u16, u16)) {
    const PLAYED: Duration = Duration::from_secs(20);

    let folder = tempfile::tempdir().unwrap();
    let command = synod_command(folder.path(), &["lab", "raft", "--nodes", "5"]);
    let mut program = Program::start(&command, (columns, rows));
    program.rest(STARTUP);
    let process = program.child.process_id().unwrap();
    let used_before = used(process);

    program.press(b"p");
    let start = Instant::now();
    let mut output = Vec::new();
    while let Some(left) = PLAYED.checked_sub(start.elapsed()) {
        output.extend(program.output.recv_timeout(left).unwrap_or_default());
    }
    let share = (used(process) - used_before).as_secs_f64() / PLAYED.as_secs_f64();
    program.end();

    let mut sizes: Vec<usize> =
        String::from_utf8_lossy(&output).split(FRAME_START).skip(1).map(str::len).collect();
    sizes.sort_unstable();
    let rate = sizes.len() as f64 / PLAYED.as_secs_f64();
    row(
        &format!("automatic playback, {columns}x{rows}"),
        &format!("{rate:.1} frames a second, {:.1} % of a core", share * 100.0),
        "15 frames, 5 %",
        &format!("median {} bytes a frame, largest {}", sizes[sizes.len() / 2], sizes[sizes.len() - 1]),
    );
}

/// The processor time that a process has used so far.
fn used(process: u32) -> Duration {
    let stat = std::fs::read_to_string(format!("/proc/{process}/stat")).unwrap_or_default();
    let ticks = stat.rsplit(')').next().unwrap_or_default().split_whitespace().skip(11).take(2);
    Duration::from_millis(ticks.filter_map(|ticks| ticks.parse::<u64>().ok()).sum::<u64>() * 10)
}

/// The cost of an animation in which five nodes vote.
fn animation() {
    let folder = tempfile::tempdir().unwrap();
    let mut program = Program::start(
        &synod_command(folder.path(), &["learn", "kill-a-leader", "--task", "tally"]),
        (120, 36),
    );
    program.rest(STARTUP);
    program.press(b" ");
    program.rest(REST);
    let (process, mut bytes, mut most, mut time) =
        (program.child.process_id().unwrap(), 0, 0, Duration::ZERO);
    let before = used(process);
    for _ in 0..10 {
        let start = Instant::now();
        program.press(b"r");
        let played = program.rest(REST).len();
        assert!(played > 0, "the page has no animation to replay");
        time += start.elapsed().saturating_sub(REST);
        (bytes, most) = (bytes + played, most.max(played));
    }
    let (seconds, share) = (time.as_secs_f64(), (used(process) - before).as_secs_f64() / time.as_secs_f64());
    program.end();
    let measured =
        format!("{:.1} KB a second, {:.1} % of a core", bytes as f64 / 1e3 / seconds, share * 100.0);
    let most = format!("at most {:.1} KB in all", most as f64 / 1e3);
    row("an animation of an election, 120x36", &measured, "15 KB a second, 3 %", &most);
}

/// The time from saving a server until `synod try` starts again, while it waits for a response or for a key.
fn restart() {
    const CLEAR: &str = "\x1b[2J";
    for (state, script) in [("a response", "sleep 60\n"), ("a key", "exit 1\n")] {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("server.sh");
        std::fs::write(&file, script).unwrap();
        let command = format!("sh {}", file.display());
        let program = Program::start(&synod_command(folder.path(), &["try", &command]), SIZE);
        let times = (1..=10).map(|round| {
            // synod checks the file at intervals, so each save comes at another point of the interval.
            program.rest(REST + Duration::from_millis(10) * round as u32);
            let (start, mut seen) = (Instant::now(), String::new());
            std::fs::write(&file, format!("{script}{}", "\n".repeat(round))).unwrap();
            while !seen.contains(CLEAR) {
                seen.push_str(&String::from_utf8_lossy(&program.output.recv().unwrap()));
            }
            start.elapsed()
        });
        let worst = milliseconds(times.max().unwrap());
        program.end();
        let what = format!("a save restarts `synod try` while it waits for {state}");
        row(&what, &format!("{worst:.0} ms (worst of 10)"), "1 s", "–");
    }
}

/// How often a process has woken up so far.
fn wakes(process: u32) -> u64 {
    let status = std::fs::read_to_string(format!("/proc/{process}/status")).unwrap_or_default();
    let line = status.lines().find(|line| line.starts_with("voluntary_ctxt_switches")).unwrap_or_default();
    line.split_whitespace().nth(1).and_then(|number| number.parse().ok()).unwrap_or(0)
}

/// Ten seconds without any event.
fn idle() {
    let folder = tempfile::tempdir().unwrap();
    let program = Program::start(&synod_command(folder.path(), &["lab", "raft", "--nodes", "5"]), SIZE);
    program.rest(STARTUP);
    let process = program.child.process_id().unwrap();
    let before = wakes(process);
    let mut bytes = 0;
    let start = Instant::now();
    while let Some(left) = Duration::from_secs(10).checked_sub(start.elapsed()) {
        bytes += program.output.recv_timeout(left).map_or(0, |more| more.len());
    }
    let woken = (wakes(process) - before) as f64 / 10.0;
    program.end();
    let measured = format!("{bytes} bytes, woken {woken:.1} times a second");
    row("ten idle seconds", &measured, "0 bytes, fewer than 5", "–");
}
