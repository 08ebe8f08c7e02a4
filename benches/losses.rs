//! How soon a lost exercise says so, in the build of `cargo run`: `cargo bench --profile dev --bench losses`.
//!
//! Seeded keys play each built-in exercise until it is won or lost. The search runs on this thread, and is timed from
//! the key to the notice, and on to the blamed move. An argument selects the lessons whose id contains it. The
//! yardstick is the model checker on a new Raft cluster.
//!
//! In each mission, seeded keys lead to a position, and every search on the way to the win is timed from `H` to its
//! offer. The argument `missions` selects only these.

#![allow(
    clippy::unwrap_used,
    clippy::print_stdout,
    missing_docs,
    reason = "a benchmark prints its results and may panic"
)]

#[allow(dead_code, reason = "the tests use the rest")]
#[path = "../tests/common/random.rs"]
mod random;
#[path = "../tests/common/stopwatch.rs"]
mod stopwatch;

use random::Rng;
use ratatui::crossterm::event::KeyCode;
use std::sync::Arc;
use std::time::Duration;
use stopwatch::Stopwatch;
use synod::i18n::Language;
use synod::search::{Bounds, Search, default_bounds_from};
use synod::session::Session;
use synod::storage::settings::Settings;
use synod::teaching::lesson::format::TaskKind;
use synod::teaching::lesson::sheet::TextRole;
use synod::teaching::lesson::{Lesson, library};
use synod::tui::app::{State, update};
use synod::tui::home::missions;
use synod::tui::lab::Notice;
use synod::tui::lesson::{self, LessonScreen};
use synod::tui::theme::{ColorDepth, Theme, ThemeName};

const GOAL: Duration = Duration::from_secs(3);
const RUNS: u64 = 5;
const MISSION_RUNS: u64 = 16;
const MAX_HINTS: usize = 50;
const MOVES_PER_RUN: usize = 8;
const YARDSTICK_STATES: u64 = 20_000;

struct Loss {
    announced: Duration,
    blamed: Duration,
    keys: String,
}

fn main() {
    synod::tui::make_deterministic();
    let only = std::env::args().skip(1).find(|argument| !argument.starts_with('-')).unwrap_or_default();
    println!("yardstick: {YARDSTICK_STATES} states in {:.2?}", yardstick());

    let mut losses = Vec::new();
    for card in library().iter().filter(|card| card.id.contains(&only)) {
        let lesson = card.lesson();
        for (index, task) in lesson.tasks.iter().enumerate() {
            if task.kind != TaskKind::Exercise || lesson.is_mission(index) {
                continue;
            }
            for loss in (0..RUNS).filter_map(|seed| play(&lesson, index, seed)) {
                let Loss { announced, blamed, keys } = &loss;
                println!("{announced:>9.2?} {blamed:>9.2?}  {}/{}:{keys}", card.id, task.id.get_ref());
                losses.push(loss);
            }
        }
    }

    report("announced", losses.iter().map(|loss| loss.announced).collect());
    report("blamed", losses.iter().map(|loss| loss.blamed).collect());

    let mut waits = Vec::new();
    for mission in missions().iter().filter(|mission| only == "missions" || mission.lesson.id.contains(&only))
    {
        let lesson = mission.lesson.lesson();
        for seed in 0..MISSION_RUNS {
            let (mut state, keys) =
                stray_in_mission(&lesson, lesson.task_index(&mission.task).unwrap(), seed);
            for wait in follow_hints(&mut state) {
                println!("{wait:>9.2?}  {}/{}:{keys}", mission.lesson.id, mission.task);
                waits.push(wait);
            }
        }
    }
    report("offered", waits);
}

fn report(name: &str, mut times: Vec<Duration>) {
    times.sort();
    let Some(longest) = times.last() else { return };
    let median = times[times.len() / 2];
    let slow = times.iter().filter(|time| **time > GOAL).count();
    println!("{name}: median {median:.2?}, longest {longest:.2?}, {slow} of {} above {GOAL:?}", times.len());
}

fn yardstick() -> Duration {
    let (run, _) = Session::from_script("cluster raft nodes=3").unwrap();
    let bounds = Bounds { states: Some(YARDSTICK_STATES), ..default_bounds_from(run.cluster()) };

    let stopwatch = Stopwatch::start();
    let mut search = Search::new(run.cluster(), "n1.current_term > 99", &bounds, 1).unwrap();
    while search.advance(YARDSTICK_STATES).unwrap().end.is_none() {}
    stopwatch.used()
}

fn page(state: &State) -> &LessonScreen {
    state.screens.lesson().unwrap()
}

fn open(lesson: &Arc<Lesson>, task: usize) -> State {
    let mut state =
        State::new(Theme::new(ThemeName::Dark, ColorDepth::True, false), Language::En, Settings::default());
    lesson::update::open(&mut state, lesson.clone(), Some(task)).unwrap();
    state
}

fn play(lesson: &Arc<Lesson>, task: usize, seed: u64) -> Option<Loss> {
    let mut state = open(lesson, task);
    let mut random = Rng(seed);
    let mut keys = String::new();
    for _ in 0..MOVES_PER_RUN {
        let stopwatch = Stopwatch::start();
        for key in random_move(page(&state), &mut random) {
            keys += &format!(" {key}");
            update::key(&mut state, key.into());
        }
        if page(&state).is_task_solved() {
            return None;
        }
        if let Some(announced) = wait_for_loss(&mut state, &stopwatch) {
            return Some(Loss { announced, blamed: stopwatch.used(), keys });
        }
    }
    None
}

fn random_move(page: &LessonScreen, random: &mut Rng) -> Vec<KeyCode> {
    let node = KeyCode::Char(char::from(b'0' + random.one_of(&page.diagram.cards).id.number()));
    match random.below(5) {
        0 | 1 => vec![KeyCode::Right],
        2 => vec![KeyCode::Down, KeyCode::Char(' ')],
        _ => vec![node, KeyCode::Char(random.one_of(&['t', 't', 'c', 'k', 'd']))],
    }
}

/// Lets the search finish. Returns the time at which the page first had a notice of a loss, if it has one.
fn wait_for_loss(state: &mut State, stopwatch: &Stopwatch) -> Option<Duration> {
    let mut announced = None;
    while lesson::update::time_to_next_tick(page(state)).is_some() {
        let has_changed = update::tick(state, Duration::ZERO);
        if has_changed && page(state).runner.page_items().iter().any(|item| item.role == TextRole::Conclusion)
        {
            announced.get_or_insert_with(|| stopwatch.used());
        }
    }
    announced
}

/// The lab of a mission after seeded keys, and those keys.
fn stray_in_mission(lesson: &Arc<Lesson>, task: usize, seed: u64) -> (State, String) {
    let mut state = State { reduced_motion: true, ..open(lesson, task) };
    update::key(&mut state, KeyCode::Tab.into());

    let mut random = Rng(seed);
    let mut keys = String::new();
    for _ in 0..=random.below(2 * MOVES_PER_RUN) {
        let mut pressed = random_move(page(&state), &mut random);
        if pressed.contains(&KeyCode::Char('c')) {
            pressed.push(KeyCode::Enter);
        }
        for key in pressed {
            if !page(&state).is_task_solved() {
                keys += &format!(" {key}");
                update::key(&mut state, key.into());
            }
        }
    }
    (state, keys)
}

/// Accepts every offer until the mission is solved. Returns the waits for those that needed a search.
fn follow_hints(state: &mut State) -> Vec<Duration> {
    let mut waits = Vec::new();
    for _ in 0..MAX_HINTS {
        if page(state).is_task_solved() {
            break;
        }

        let stopwatch = Stopwatch::start();
        update::key(state, KeyCode::Char('H').into());
        if update::time_to_next_tick(state).is_some() {
            while update::time_to_next_tick(state).is_some() {
                update::tick(state, Duration::ZERO);
            }
            waits.push(stopwatch.used());
        }
        if matches!(state.screens.lab().unwrap().notice, Some(Notice::HintOffer(_))) {
            update::key(state, KeyCode::Enter.into());
        }
    }
    waits
}
