//! Finds the slowest keys in the build of `cargo run`: `cargo bench --profile dev --bench responsive`.
//!
//! It plays the labs, every lesson, practice and both search boxes at 80×24, and times each key with the frame after
//! it. The ticks between keys are timed too, because a key waits for them. An argument such as `lessons` selects one
//! part. The yardstick is a key that changes nothing on the home screen.
//!
//! `cargo bench --bench responsive -- every-key` is meant for an optimized build, and runs only if it is named. It times
//! each key, menu item and `:show` of the lab in long runs. Its times are the processor time of the screen's thread,
//! which Linux counts in steps of a few milliseconds.

#![allow(
    clippy::unwrap_used,
    clippy::print_stdout,
    missing_docs,
    reason = "a benchmark prints its results and may panic"
)]

#[path = "../tests/common/stopwatch.rs"]
mod stopwatch;

use ratatui::buffer::Buffer;
use ratatui::crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use ratatui::layout::Rect;
use std::time::{Duration, Instant};
use stopwatch::Stopwatch;
use synod::catalog::{PROTOCOLS, Setup};
use synod::i18n::Language;
use synod::session::Session;
use synod::session::show::view_names;
use synod::storage::settings::Settings;
use synod::teaching::lesson::{Page, library};
use synod::tui::app::lab_host;
use synod::tui::app::screens::Screen;
use synod::tui::app::{State, address, bindings, update, view};
use synod::tui::home::navigation;
use synod::tui::theme::{ColorDepth, Theme, ThemeName};
use synod::tui::{lab, lesson, practice};

const SCREEN: Rect = Rect::new(0, 0, 80, 24);
/// A longer wait is noticed.
const GOAL: Duration = Duration::from_millis(100);
/// The time that passes after each key.
const TICK: Duration = Duration::from_millis(80);
/// The most keys that are pressed in one task of a lesson.
const MAX_KEYS_PER_TASK: usize = 30;

fn main() {
    let only = std::env::args().skip(1).find(|argument| !argument.starts_with('-'));
    if only.as_deref() == Some("every-key") {
        return every_key();
    }

    let measure = |name: &str, play: fn(&mut Player)| {
        if only.as_ref().is_none_or(|only| only == name) {
            let mut player = Player::new();
            play(&mut player);
            player.report(name);
        }
    };

    measure("yardstick", |player| player.press(&"~".repeat(20)));
    measure("search", search_boxes);
    measure("lab", labs);
    measure("long-run", long_run);
    measure("practice", practice);
    measure("lessons", lessons);
}

fn search_boxes(player: &mut Player) {
    player.restart("home");
    player.press("/why does a split vote happen 挂了");

    player.open_lab(Setup::new(&PROTOCOLS[0]));
    player.key(KeyEvent::new(KeyCode::Char('p'), KeyModifiers::CONTROL));
    player.press("partition the network");
}

fn labs(player: &mut Player) {
    for protocol in PROTOCOLS.iter() {
        player.open_lab(Setup::new(protocol));
        use_lab(player);
    }
}

/// Five nodes that have committed some writes, to this many keys in turn. Before each write, the commands of `prepare`
/// run for its number.
fn after_writes(protocol: &str, writes: usize, keys: usize, prepare: fn(usize) -> String) -> Session {
    let mut script = format!("cluster {protocol} nodes=5\n");
    for number in 0..writes {
        let node = if protocol == "raft" { "leader" } else { "n1" };
        script += &format!("{}write {node} k{}={number}\nsettle\n", prepare(number), number % keys);
    }

    let (session, stop) = Session::from_script(&script).unwrap();
    assert!(stop.is_none(), "{stop:?}");
    session
}

/// The commands by which the Raft nodes are elected in turn.
fn election(number: usize) -> String {
    format!("timeout n{}\nsettle\n", number % 5 + 1)
}

fn first_election(number: usize) -> String {
    if number == 0 { election(0) } else { String::new() }
}

fn long_run(player: &mut Player) {
    player.restart("long run");
    lab_host::open_session(&mut player.state, after_writes("raft", 200, 200, first_election), None);
    use_lab(player);
}

fn every_key() {
    let no_election = |_| String::new();
    for (writes, keys) in [(100, 100), (1_000, 1), (1_000, 1_000)] {
        let name = format!("{writes} writes, {keys} keys");
        time_every_key(&format!("Raft, {name}"), &after_writes("raft", writes, keys, first_election));
        time_every_key(
            &format!("Multi-Paxos, {name}"),
            &after_writes("multi-paxos", writes, keys, no_election),
        );
    }
    time_every_key(
        "Primary-backup, 1000 writes, 1000 keys",
        &after_writes("passive", 1_000, 1_000, no_election),
    );
    time_every_key("Raft, 1000 elections, 1000 keys", &after_writes("raft", 1_000, 1_000, election));
}

/// Times each key of the lab, each key of the menu that it opens, and each view. All begin at the end of the run, and
/// are followed by a step back and a step forward.
fn time_every_key(name: &str, run: &Session) {
    let mut player = Player { counts_processor_time: true, ..Player::new() };
    for (key, label) in lab::keys::all() {
        player.open_copy(label, run);
        player.key(key);

        let has_menu = matches!(player.state.screens.top(), Screen::Overlay(_));
        let menu_keys = ('!'..='~').map(KeyCode::Char).chain([KeyCode::Enter]).map(KeyEvent::from);
        let menu_keys: Vec<_> =
            menu_keys.filter(|key| has_menu && bindings::binding(&player.state, *key).is_some()).collect();
        player.press("←→");

        for menu_key in menu_keys {
            player.open_copy(&format!("{label} {}", menu_key.code), run);
            player.key(key);
            player.key(menu_key);
            player.press("←→");
        }
    }

    for view in view_names() {
        player.open_copy(&format!(":show {view}"), run);
        player.press(&format!(":show {view}\r\x1b"));
    }
    player.report(name);
}

fn use_lab(player: &mut Player) {
    player.press("→→→→c\r→→i↓i1k→→→w1\x1b1r→→←←uu   d2t→ssx1→→c\r→→→→w1\x1b?\x1bN\x1bfwhy\x1bb1→→→");
}

fn practice(player: &mut Player) {
    for protocol in ["raft", "paxos"] {
        player.restart(protocol);
        player.time("open", |state| address::open(state, &format!("practice={protocol}")));

        for _ in 0..synod::teaching::practice::QUESTIONS_PER_ROUND {
            while player.state.screens.practice().unwrap().is_finding_case() {
                std::thread::sleep(TICK);
                player.tick();
            }
            player.press("1  ");
        }
    }
    player.time("open the night shift", practice::update::open_night_shift);
    player.time("open the saboteur", practice::update::open_sabotage);
}

/// Reads every page, gives the first answer to each question, and makes a few moves in each exercise.
fn lessons(player: &mut Player) {
    for card in library() {
        player.restart(&card.id);
        player.time("open", |state| lesson::update::open(state, card.lesson(), None).unwrap());

        let lesson = card.lesson();
        for task in 0..lesson.tasks.len() {
            if player.state.screens.lesson().unwrap().runner.position().task != task {
                lesson::update::open(&mut player.state, lesson.clone(), Some(task)).unwrap();
            }
            play_task(player, task);
        }
    }
}

fn play_task(player: &mut Player, task: usize) {
    for _ in 0..MAX_KEYS_PER_TASK {
        let runner = &player.state.screens.lesson().unwrap().runner;
        let position = runner.position();
        if position.task != task || position.page == Page::End {
            return;
        }
        if position.page == Page::Exercise {
            return player.press("t H");
        }

        let keys = if runner.answer_options().is_empty() { " " } else { "1 " };
        player.press(keys);
        update::skip_animations(&mut player.state);
    }
}

/// The home screen after its first frame.
fn home() -> State {
    let theme = Theme::new(ThemeName::Dark, ColorDepth::True, false);
    let mut state = State::new(theme, Language::En, Settings::default());
    navigation::show_home(&mut state);
    view::render(&mut state, &mut Buffer::empty(SCREEN));
    state
}

struct Player {
    state: State,
    /// The lab or lesson that is being played.
    place: String,
    /// How long each key or tick took, and which one it was.
    times: Vec<(Duration, String)>,
    counts_processor_time: bool,
}

impl Player {
    fn new() -> Player {
        Player { state: home(), place: String::new(), times: Vec::new(), counts_processor_time: false }
    }

    fn restart(&mut self, place: &str) {
        self.state = home();
        self.place = place.into();
    }

    fn open_lab(&mut self, setup: Setup) {
        self.restart(setup.profile().name);
        self.time("open", |state| lab_host::open_session(state, Session::new(setup).unwrap(), None));
    }

    /// Opens a lab with a copy of a run, without timing that.
    fn open_copy(&mut self, place: &str, run: &Session) {
        self.restart(place);
        lab_host::open_session(&mut self.state, run.copy_until(run.history().cursor()), None);
        view::render(&mut self.state, &mut Buffer::empty(SCREEN));
    }

    fn press(&mut self, keys: &str) {
        for key in keys.chars() {
            let code = match key {
                '→' => KeyCode::Right,
                '←' => KeyCode::Left,
                '↓' => KeyCode::Down,
                '\r' => KeyCode::Enter,
                '\x1b' => KeyCode::Esc,
                other => KeyCode::Char(other),
            };
            self.key(code.into());
        }
    }

    fn key(&mut self, key: KeyEvent) {
        self.time(&key.code.to_string(), |state| update::key(state, key));
        self.tick();
    }

    fn tick(&mut self) {
        if update::time_to_next_tick(&self.state).is_some() {
            self.time("tick", |state| {
                update::tick(state, TICK);
            });
        }
    }

    /// Times a change of the state and the frame after it.
    fn time(&mut self, what: &str, change: impl FnOnce(&mut State)) {
        let (stopwatch, start) = (Stopwatch::start(), Instant::now());
        change(&mut self.state);
        view::render(&mut self.state, &mut Buffer::empty(SCREEN));
        let time = if self.counts_processor_time { stopwatch.used() } else { start.elapsed() };
        self.times.push((time, format!("{}: {what}", self.place)));
    }

    fn report(mut self, name: &str) {
        self.times.sort();
        let count = self.times.len();
        let (median, _) = self.times[count / 2];
        let (slowest, _) = self.times[count - 1];
        println!("{name}: {count} keys and ticks, median {median:.0?}, slowest {slowest:.0?}");

        for (time, what) in self.times.iter().filter(|(time, _)| *time > GOAL) {
            println!("  {time:.0?} {what}");
        }
    }
}
