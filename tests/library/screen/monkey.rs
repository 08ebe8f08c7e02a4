//! Random keys and mouse events: nothing breaks the program.
//!
//! They are sent to the home screen, to labs and to lessons, without a terminal: 20,000 in the full tier.
//! `SYNOD_MONKEY_KEYS=1000000 cargo test-full --test library monkey` sends a million, and `SYNOD_MONKEY_SEED=7`
//! changes them. If something breaks, the last keys are printed.

use crate::common::random::Rng;
use crate::common::tier::{by_tier, in_parallel};
use crate::screen::harness::{WIDE, home_lab, new_state, render, rows};
use crossterm::event::{KeyCode, KeyEvent, KeyModifiers, MouseButton, MouseEvent, MouseEventKind};
use ratatui::layout::Rect;
use std::collections::VecDeque;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::time::Duration;
use synod::catalog::{self, Setup};
use synod::i18n::Language;
use synod::session::Session;
use synod::storage::settings::Settings;
use synod::teaching::lesson::library;
use synod::tui::action::{LabCommand, UiCommand};
use synod::tui::app::bindings::{footer_keys, help_keys};
use synod::tui::app::lab_host;
use synod::tui::app::{LoopRequest, State, touch, update};
use synod::tui::home::navigation;
use synod::tui::lab::keys;
use synod::tui::lab::overlay::Overlay;
use synod::tui::lesson;
use synod::tui::theme::{ColorDepth, Theme, ThemeName};

/// The number of keys before a restart, so that no run grows without limit.
const KEYS_PER_START: u64 = by_tier(120, 4_000);
/// The last keys that are printed.
const MEMORY: usize = 60;

/// Keys that text fields and lists handle without the key table, and one that does nothing.
const EDITING_KEYS: [KeyCode; 8] = [
    KeyCode::BackTab,
    KeyCode::Backspace,
    KeyCode::Delete,
    KeyCode::Home,
    KeyCode::End,
    KeyCode::PageUp,
    KeyCode::PageDown,
    KeyCode::F(5),
];

/// The keys that do something on this screen, and those that move through every menu and prompt.
fn offered_keys(state: &State) -> Vec<keys::Key> {
    let mut offered = footer_keys(state);
    if state.screens.lab().is_none() {
        offered.extend(help_keys(state));
    }
    offered.extend(["enter", "↑", "↓", keys::DIGITS_LABEL].map(keys::key_by_label));
    offered
}

/// A number from the environment, or the default.
fn number(name: &str, usual: u64) -> u64 {
    std::env::var(name).map_or(usual, |text| text.parse().unwrap())
}

/// Random keys, mouse events, sizes and screens.
struct RandomInput(Rng);

impl RandomInput {
    fn below(&mut self, bound: u64) -> u64 {
        self.0.below(bound as usize) as u64
    }

    /// A key of the lab's table, a key that the current screen offers, or one that edits text.
    fn key(&mut self, state: &State) -> KeyEvent {
        let (mut key, label) = match self.below(8) {
            0 => (self.0.one_of(&EDITING_KEYS).into(), ""),
            1 => (KeyCode::Char(self.character()).into(), ""),
            2..5 => self.0.one_of(&keys::all()),
            _ => self.0.one_of(&offered_keys(state)),
        };
        if label == keys::DIGITS_LABEL {
            key.code = KeyCode::Char(char::from(b'1' + self.below(9) as u8));
        }
        if self.below(20) == 0 {
            key.modifiers = KeyModifiers::CONTROL;
        }
        key
    }

    fn character(&mut self) -> char {
        let printable: Vec<char> = (' '..='~').collect();
        if self.below(8) == 0 { '领' } else { self.0.one_of(&printable) }
    }

    fn size(&mut self) -> Rect {
        const COMMON_SIZES: [(u16, u16); 4] = [(120, 36), (80, 24), (40, 12), (200, 60)];
        let (columns, rows) = match self.below(2) {
            0 => self.0.one_of(&COMMON_SIZES),
            _ => (self.below(201) as u16, self.below(61) as u16),
        };
        Rect::new(0, 0, columns, rows)
    }

    fn mouse(&mut self, area: Rect) -> MouseEvent {
        use MouseEventKind::{Down, Drag, Moved, ScrollDown, ScrollUp, Up};
        const KINDS: [MouseEventKind; 8] = [
            Down(MouseButton::Left),
            Down(MouseButton::Left),
            Down(MouseButton::Right),
            Up(MouseButton::Left),
            Drag(MouseButton::Left),
            ScrollUp,
            ScrollDown,
            Moved,
        ];
        // Sometimes outside of the screen, as the window may have shrunk since.
        let (column, row) = (self.below(u64::from(area.width) + 3), self.below(u64::from(area.height) + 3));
        let kind = self.0.one_of(&KINDS);
        MouseEvent { kind, column: column as u16, row: row as u16, modifiers: KeyModifiers::NONE }
    }

    /// A fresh start: the home screen, a lab, or a task of a lesson.
    fn start(&mut self, place: u64) -> State {
        let language = self.0.one_of(&[Language::En, Language::Zh]);
        let depth =
            self.0.one_of(&[ColorDepth::None, ColorDepth::Sixteen, ColorDepth::Indexed, ColorDepth::True]);
        let tone = self.0.one_of(&ThemeName::all().collect::<Vec<_>>());
        let theme = Theme::new(tone, depth, self.below(4) == 0);
        let mut state = State { theme, ..new_state(language, Settings::default()) };
        match place % 3 {
            0 => navigation::show_home(&mut state),
            1 => {
                let mut setup = Setup::new(catalog::protocol(self.0.one_of(&["raft", "paxos"])).unwrap());
                setup.config.nodes = 1 + self.below(9) as u8;
                setup.config.seed = self.below(1000);
                lab_host::open_session(&mut state, Session::new(setup).unwrap(), None);
            }
            _ => {
                let lesson = library()[self.below(library().len() as u64) as usize].lesson();
                let task = self.below(lesson.tasks.len() as u64) as usize;
                lesson::update::open(&mut state, lesson, Some(task)).unwrap();
            }
        }
        state
    }
}

/// What the test has covered.
#[derive(Debug, Default, PartialEq)]
struct Coverage {
    moments: usize,
    branches: usize,
    pages: usize,
    /// A hash of the screen and the run at each frame, and at the end.
    digest: u64,
}

impl Coverage {
    /// Draws a frame, and adds it to the digest.
    fn draw(&mut self, state: &mut State) {
        let frame = render(state);
        let run = state
            .screens
            .lab()
            .map(|lab| (lab.run.session().history().len(), lab.run.session().cluster().fingerprint()));

        let mut hasher = DefaultHasher::new();
        (self.digest, rows(&frame), run).hash(&mut hasher);
        self.digest = hasher.finish();
    }

    fn look(&mut self, state: &State) {
        if let Some(lab) = state.screens.lab() {
            let history = lab.run.session().history();
            self.moments = self.moments.max(history.len());
            self.branches = self.branches.max(history.branches().len());
        } else if let Some(story) = state.screens.lesson() {
            self.pages = self.pages.max(story.runner.position().task + 1);
        }
    }
}

/// Completes a `save` at the prompt with a temporary file, before random keys can name another one.
fn redirect_save(state: &mut State) {
    let is_prompt = matches!(state.screens.overlay(), Some(Overlay::Prompt(_)));
    let typed = if is_prompt { touch::panel(state).input } else { None };
    if !typed.is_some_and(|text| text.to_lowercase().contains("save")) {
        return;
    }

    let folder = tempfile::tempdir().unwrap();
    let command = format!("save {}", folder.path().join("run.synod").display());
    state.screens.close_overlay();
    update::perform(state, UiCommand::LabCommand(LabCommand::RunText(command)));
    // The notice has the name of the folder, which differs every time.
    state.screens.lab_mut().unwrap().notice = None;
}

/// Sends this many random keys, optionally with mouse events.
fn monkey(mut rng: RandomInput, keys: u64, keys_per_start: u64, with_mouse: bool) -> Coverage {
    let mut coverage = Coverage::default();
    let (mut state, mut area) = (rng.start(0), Rect::new(0, 0, 120, 36));
    let (mut last, mut clicked) = (VecDeque::new(), None);
    for key in 0..keys {
        if key % keys_per_start == keys_per_start - 1 {
            state = rng.start(key / keys_per_start + 1);
            last.clear();
        }
        let done = catch_unwind(AssertUnwindSafe(|| {
            if with_mouse && rng.below(3) > 0 {
                // Sometimes twice at the same place, which opens what is there.
                let again = clicked.filter(|_| rng.below(3) == 0);
                let mouse = again.unwrap_or_else(|| rng.mouse(area));
                clicked = Some(mouse);
                last.push_back(format!("{:?} at {},{} of {area}", mouse.kind, mouse.column, mouse.row));
                update::mouse(&mut state, mouse);
                state.loop_request = LoopRequest::Continue;
            } else {
                let key = rng.key(&state);
                last.push_back(format!("{:?} {:?}", key.code, key.modifiers));
                // Without the event loop, quitting and suspending have no effect.
                update::key(&mut state, key);
                if matches!(std::mem::take(&mut state.loop_request), LoopRequest::Quit | LoopRequest::Suspend)
                {
                    return;
                }
            }
            redirect_save(&mut state);
            if rng.below(8) == 0 {
                update::tick(&mut state, Duration::from_millis(rng.below(700)));
            }
            if rng.below(60) == 0 {
                update::paste(&mut state, "run until step > 3 within 9\n领导");
            }
            if key % 50 == 0 || with_mouse && key % 10 == 0 {
                area = rng.size();
                state.size = (area.width, area.height);
                coverage.draw(&mut state);
            }
            coverage.look(&state);
        }));
        if let Err(why) = done {
            println!("after {key} keys, the last of which: {last:#?}");
            resume_unwind(why);
        }
        if last.len() > MEMORY {
            last.pop_front();
        }
    }

    state.size = WIDE;
    coverage.draw(&mut state);
    coverage
}

fn play(with_mouse: bool) {
    let (keys, seed) = (number("SYNOD_MONKEY_KEYS", by_tier(600, 20_000)), number("SYNOD_MONKEY_SEED", 2026));
    let coverage = monkey(RandomInput(Rng(seed)), keys, KEYS_PER_START, with_mouse);
    println!("seed {seed}, {keys} keys: {coverage:?}");
    let explored = coverage.moments > 20 && coverage.branches > 2 && coverage.pages > 1;
    assert!(by_tier(coverage.moments > 0, explored), "the keys had too little effect: {coverage:?}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn random_keys_break_nothing() {
    play(false);
}

#[test]
fn random_mouse_events_break_nothing() {
    play(true);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_seed_gives_the_same_frames_and_final_state_every_time() {
    /// The keys for each of the home screen, a lab and a lesson.
    const SHORT_VISIT: u64 = by_tier(120, 400);

    let run = |_| monkey(RandomInput(Rng(7)), 3 * SHORT_VISIT - 1, SHORT_VISIT, false);
    let results = in_parallel(0..by_tier(2, 20), run);
    assert!(results[0].moments > 0 && results[0].pages > 0, "{results:?}");
    assert!(results.iter().all(|result| *result == results[0]), "{results:#?}");
}

#[test]
fn random_keys_cannot_name_the_file_of_a_save() {
    let mut app = home_lab("raft", "`:sav` tab");
    redirect_save(&mut app);
    assert!(app.screens.overlay().is_none());
}
