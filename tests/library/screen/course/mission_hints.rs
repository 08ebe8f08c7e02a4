//! Whoever follows the hints of a mission wins it, and a move that synod played earns no credit.

use crate::common::random::Rng;
use crate::common::seeds::Seed;
use crate::common::tier::{Thin, in_parallel};
use crate::screen::app::touch::{panel, tap, text};
use crate::screen::course::fair_play::player::has_words_of;
use crate::screen::course::lesson::{NORMAL, home};
use crate::screen::course::mission_goals::{home_with_progress, open_released, reopen};
use crate::screen::course::missions::{assert_shows, is_solved, open, solutions};
use crate::screen::driver::{parse, press, press_without_frames, send};
use crate::screen::harness::{App, WIDE, lab, screen, until_quiet};
use crossterm::event::{KeyModifiers, MouseButton, MouseEvent, MouseEventKind};
use ratatui::layout::Rect;
use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;
use synod::i18n::Language;
use synod::teaching::lesson::Lesson;
use synod::tui::app::toolbar::Toolbar;
use synod::tui::home::missions;
use synod::tui::lab::Notice;
use synod::tui::lab::mission::MissionStage;
use synod::tui::lesson::update;

mod by_hand;
mod credit;
mod own_cluster;
mod reload;

/// The most presses of `H` that a win may take.
const MAX_HINTS: usize = 50;
const MAX_STRAY_MOVES: usize = 10;
/// Stands for each of the offers of a move.
const MOVE: &str = "mission.offer-key";
const MOVES: [&str; 5] = [
    MOVE,
    "mission.offer-request",
    "mission.offer-network",
    "mission.offer-arrivals",
    "mission.offer-command",
];
/// The ends of those offers.
const ABOUT_CREDIT: [&str; 2] = ["mission.credit-at-stake", "mission.credit-lost"];
const JUMP: &str = "mission.offer-back";

/// A new window in the lab of a mission, with the progress in this folder.
fn window(folder: &Path, task: &str) -> App {
    let mission = missions().iter().find(|mission| mission.task == task).unwrap();
    reopen(folder, &mission.lesson.id, task)
}

fn has_credit(app: &App, task: &str) -> bool {
    let mission = missions().iter().find(|mission| mission.task == task).unwrap();
    mission.is_solved(app.progress_store.as_ref().unwrap().progress())
}

fn stage(app: &App) -> MissionStage {
    lab(app).run.mode().mission().unwrap().stage
}

/// Presses `H`, waits for the answer, and returns the catalog key of the offer that the screen then shows in full.
fn ask(app: &mut App) -> Option<&'static str> {
    press_without_frames(app, "H");
    until_quiet(app);
    let seen = screen(app, NORMAL);
    let shows = |offer: &&str| has_words_of(app.catalog().get(offer), &seen);
    let has_move = MOVES.iter().any(shows) && ABOUT_CREDIT.iter().any(shows);
    if has_move { Some(MOVE) } else { Some(JUMP).filter(shows) }
}

/// Asks until a hint is an offer.
fn ask_for_offer(app: &mut App) -> &'static str {
    (0..MAX_HINTS).find_map(|_| ask(app)).expect("no hint is an offer")
}

/// The number of endings that are reached. In the course, a mission has two if its solution goes back.
fn endings(app: &App) -> usize {
    let runner = &app.screens.lesson().unwrap().runner;
    let goes_back = runner.task().commands().any(|command| command.command.to_string().starts_with("back"));
    runner
        .conditions_with_status()
        .iter()
        .rev()
        .take(1 + usize::from(goes_back))
        .filter(|(_, is_reached)| *is_reached)
        .count()
}

/// Presses only `H` and the `enter` that it offers, until the mission is solved.
fn follow_hints(app: &mut App, place: &str) {
    let mut written = BTreeSet::new();
    let mut abandoned = Vec::new();
    let mut jumps_by_ending = BTreeSet::new();

    for _ in 0..MAX_HINTS {
        if is_solved(app) {
            break;
        }
        let Some(offer) = ask(app) else {
            let Some(Notice::GoalHint(hint)) = &lab(app).notice else { panic!("{place}: no hint") };
            assert_eq!(stage(app), MissionStage::InProgress, "{place}: a written hint during a miss");
            assert!(written.insert(hint.clone()), "{place}: “{hint}” is repeated");
            continue;
        };

        let endings_before = endings(app);
        if offer == JUMP {
            assert!(jumps_by_ending.insert(endings_before), "{place}: a second jump for one ending");
            abandoned.push((
                lab(app).run.session().history().cursor(),
                format!("{:?}", lab(app).run.facts().nodes),
            ));
        }
        press_without_frames(app, "enter");
        until_quiet(app);

        let has_new_ending = endings(app) > endings_before && stage(app) != MissionStage::GoalMissed;
        assert!(
            stage(app) == MissionStage::InProgress || has_new_ending,
            "{place}: a new miss\n{}",
            screen(app, NORMAL)
        );
    }
    assert!(is_solved(app), "{place}: no win\n{}", screen(app, NORMAL));

    for (moment, nodes) in abandoned {
        press_without_frames(app, &format!("`:goto {moment}` enter"));
        assert_eq!(format!("{:?}", lab(app).run.facts().nodes), nodes, "{place}: the abandoned run is gone");
    }
}

/// Stands for a new window among the stray keys.
const REOPEN: &str = "reopen";

fn stray_move(app: &App, random: &mut Rng) -> String {
    let facts = lab(app).run.facts();
    let node = random.one_of(&facts.nodes).id.number();
    let used: Vec<String> =
        facts.clients.newest_first().map(|(_, request)| request.command.to_string()).collect();

    match random.below(10) {
        0..=2 => random.one_of(&["→", "→ →", "→*3", "space", "space space", "↓ space"]).into(),
        3..=5 => format!("{node} {}", random.one_of(&["k", "k", "t", "r", "c enter", "c enter"])),
        6 => format!(
            "`:request n{node} {}` enter",
            random.pick(&used).unwrap_or_else(|| lab(app).run.next_unused_value())
        ),
        7 => random.one_of(&["d", "↓ d", "x enter", "x ↓ enter", "H", "H H H"]).into(),
        _ => random.one_of(&["u", "u", "←", "R", "esc space", REOPEN]).into(),
    }
}

/// Plays the beginning of a solution and then stray keys. Returns the window and its keys, unless they have won.
fn stray_position(folder: &Path, task: &str, random: &mut Rng) -> Option<(App, String)> {
    let mut app = window(folder, task);
    let solution = random.one_of(&solutions(task));
    let inputs = parse(&solution);
    let mut length = random.below(inputs.len()) * random.below(3).min(1);
    let mut keys = format!("{length} keys of `{solution}`, then");

    for input in inputs {
        if length == 0 && app.screens.overlay().is_none() {
            break;
        }
        length = length.saturating_sub(1);
        send(&mut app, input);
    }

    for _ in 0..=random.below(MAX_STRAY_MOVES) {
        if is_solved(&app) {
            return None;
        }
        let stray = stray_move(&app, random);
        keys += &format!(" {stray}");
        if stray == REOPEN {
            app = window(folder, task);
        } else {
            press_without_frames(&mut app, &stray);
        }
    }
    // The last key may have solved the mission, and the next one may have left its lab.
    let is_open = app.screens.lab().is_some() && !is_solved(&app);
    is_open.then_some((app, keys))
}

fn win_from_stray_position(task: &str, seed: u64) {
    let mut random = Rng(seed);
    loop {
        let folder = tempfile::tempdir().unwrap();
        let Some((mut app, keys)) = stray_position(folder.path(), task, &mut random) else { continue };
        if random.below(2) == 0 {
            press_without_frames(&mut app, "L");
        }

        let place = format!("{task}, seed {seed}: {keys}");
        follow_hints(&mut app, &place);
        press_without_frames(&mut app, "space space");
        return assert!(!has_credit(&app, task), "{place}");
    }
}

/// Plays each mission with this many seeds.
fn for_seeds(tasks: &[&str], count: u64, fixed_seed: u64, play: fn(&str, u64)) {
    let first = Seed::new_or(fixed_seed).number;
    let mut seeds = (0..).map(|offset| first.wrapping_add(offset));
    let positions = (0..count).flat_map(|_| tasks).zip(&mut seeds);
    in_parallel(positions.thin(3), |(task, seed)| play(task, seed));
}

fn all_tasks() -> Vec<&'static str> {
    missions().iter().map(|mission| mission.task.as_str()).collect()
}

#[test]
fn the_hints_win_from_a_sample_of_stray_positions() {
    for_seeds(&["half-accepted", "stop-writes", "duel"], 1, 0, win_from_stray_position);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_hints_win_every_mission_from_stray_positions() {
    for_seeds(&all_tasks(), 3, 100, win_from_stray_position);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_the_hints_win_from_a_hundred_stray_positions_of_every_mission() {
    for_seeds(&all_tasks(), 100, 1_000, win_from_stray_position);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_hints_win_where_the_written_ones_mislead() {
    for (task, keys) in [
        ("half-accepted", "space"),
        ("half-accepted", "space space u"),
        ("two-names", "`:request n5 Momo` enter →*7 u"),
        ("stop-writes", "→*3 1 k 2 k 4 k"),
        ("duel", "3 c enter → → 1 k"),
        ("mid-write", "`:step 900` enter"),
    ] {
        let mut app = open(task, Language::En);
        press_without_frames(&mut app, keys);
        until_quiet(&mut app);
        follow_hints(&mut app, &format!("{task}: {keys}"));
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn missions_that_an_earlier_release_left_half_done_resume_and_are_won_by_the_hints() {
    for file in ["v0.7.0/progress.toml", "v0.10.0/course-progress.toml"] {
        let stored = std::fs::read_to_string(format!("{}/tests/fixtures/{file}", env!("CARGO_MANIFEST_DIR")));
        let stored = stored.unwrap();
        let tasks = Vec::from_iter(
            all_tasks().into_iter().filter(|task| stored.contains(&format!("mission-{task}"))),
        );
        assert!(!tasks.is_empty(), "{file}");

        for task in tasks {
            let folder = tempfile::tempdir().unwrap();
            std::fs::write(folder.path().join("progress.toml"), &stored).unwrap();
            let mut app = window(folder.path(), task);
            let had_credit = has_credit(&app, task);

            follow_hints(&mut app, &format!("{file}: {task}"));
            assert_eq!(has_credit(&app, task), had_credit, "{file}: {task}");
        }
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_hints_win_missions_whose_goals_are_not_chained() {
    for task in all_tasks() {
        let mut app = open_released(task);
        press_without_frames(&mut app, "→ 2 k →");
        for _ in 0..MAX_HINTS {
            if !is_solved(&app) && ask(&mut app).is_some() {
                press_without_frames(&mut app, "enter");
            }
        }
        assert!(is_solved(&app), "{task}\n{}", screen(&mut app, NORMAL));
    }
}

#[test]
fn a_mission_without_a_known_way_keeps_its_written_hints() {
    // A miss is only advice, so a solution may pass one. A way may not.
    let source = include_str!("../../../fixtures/v0.7.0/missions/duel.toml");
    let mut app = App(home(Language::En));
    (app.size, app.reduced_motion) = (NORMAL, true);
    let source = source.replacen("missed = \"chosen|length > 0\"", "missed = \"step == 2\"", 1);
    update::open(&mut app, Arc::new(Lesson::parse(source.as_bytes()).unwrap()), None).unwrap();
    press(&mut app, "space");

    for wanted in ["Hint: ", "synod found no way", "Hint: "] {
        assert_eq!(ask(&mut app), None);
        assert_shows(&mut app, "", wanted);
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn one_undo_takes_back_an_accepted_offer() {
    let mut app = open("mid-write", Language::En);
    press(&mut app, "→ → →");
    assert_eq!(stage(&app), MissionStage::GoalMissed);

    // The last offer reaches an ending, after which `u` would otherwise undo several keys.
    while stage(&app) != MissionStage::OneEndingReached {
        let before = lab(&app).run.session().history().cursor();
        ask_for_offer(&mut app);
        press(&mut app, "enter");
        let has_ended = stage(&app) == MissionStage::OneEndingReached;

        press(&mut app, "u");
        assert_eq!(lab(&app).run.session().history().cursor(), before);
        if has_ended {
            return;
        }
        ask_for_offer(&mut app);
        press(&mut app, "enter");
    }
    panic!("the ending was not undone");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_jump_keeps_the_run_and_does_not_replay_it() {
    let mut app = open("duel", Language::En);
    press(&mut app, "→*5");
    let abandoned = lab(&app).run.session().history().cursor();

    assert_eq!(ask(&mut app), Some(JUMP));
    press(&mut app, "enter");
    assert!(!lab(&app).run.session().history().has_future());
    press(&mut app, "B");
    assert_eq!(lab(&app).run.session().history().cursor(), abandoned);
}

fn click_on_nothing(app: &mut App) {
    let kind = MouseEventKind::Down(MouseButton::Left);
    let click = MouseEvent { kind, column: 0, row: 0, modifiers: KeyModifiers::NONE };
    let _ = app.mouse(click, Rect::new(0, 0, NORMAL.0, NORMAL.1));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn enter_waits_for_the_search_and_any_other_input_cancels_the_offer() {
    let mut app = open("half-accepted", Language::En);
    let start = lab(&app).run.facts().step;
    assert!(screen(&mut app, WIDE).contains("space deliver"));

    assert_shows(&mut app, "H H", "Looking for a way");
    assert!(!screen(&mut app, WIDE).contains("enter"));
    assert_shows(&mut app, "enter", "Please wait");
    assert_eq!(lab(&app).run.facts().step, start);
    until_quiet(&mut app);
    assert_shows(&mut app, "", "enter plays it");
    assert!(!screen(&mut app, WIDE).contains("space deliver"));

    for keys in ["2", "L L", "? esc", "Z", "f esc", "u"].thin(3) {
        assert_eq!(ask(&mut app), Some(MOVE));
        press(&mut app, keys);
        assert!(!matches!(lab(&app).notice, Some(Notice::HintOffer(_))), "{keys}");
    }
    assert_eq!(ask(&mut app), Some(MOVE));
    click_on_nothing(&mut app);
    assert!(lab(&app).notice.is_none());

    // tmux sends `esc` and a quick `enter` as this key.
    assert_eq!(ask(&mut app), Some(MOVE));
    press(&mut app, "alt-enter");
    assert!(lab(&app).notice.is_none() && lab(&app).run.facts().step == start);

    assert_shows(&mut app, "d H", "Looking for a way");
    assert_shows(&mut app, "space", "accepts Momo");
    assert_eq!(app.time_to_next_tick(), None);
}

#[test]
fn an_offer_can_be_tapped_and_clicked() {
    let mut app = open("one-down", Language::En);
    tap(&mut app, &["hint", "hint"]);
    assert!(panel(&app).button("offer").is_none() && panel(&app).button("phase").is_some());
    until_quiet(&mut app);

    assert!(text(&panel(&app).notice.unwrap()).contains("kill n3. Play it"));
    let toolbar = Toolbar::of(&app);
    assert!(toolbar.button("offer").is_some() && toolbar.button("enter").is_none());
    tap(&mut app, &["offer"]);
    assert_shows(&mut app, "", "Goal 1 reached");

    tap(&mut app, &["sequence", "hint", "offer"]);
    assert_eq!(lab(&app).run.facts().clients.len(), 1);
}

#[test]
fn each_written_hint_and_each_offer_counts_once() {
    let mut app = open("one-down", Language::En);
    assert_shows(&mut app, "H", "Any of the three");
    press(&mut app, "3 k u");
    assert_eq!(ask(&mut app), Some(MOVE));

    // Making the move oneself keeps the way, and so holds back the next goal's written hint.
    assert_shows(&mut app, "3 k H", "send n4 the request");
    assert_eq!(app.screens.lesson().unwrap().runner.progress_record().hints["one-down"], 3);
}

/// Stands for asking until there is an offer, and accepting it.
const ACCEPT: &str = "accept";

/// The last window after each of these parts was played.
fn play_parts(folder: &Path, task: &str, parts: &[&str]) -> App {
    let mut app = window(folder, task);
    for part in parts {
        match *part {
            REOPEN => app = window(folder, task),
            ACCEPT => {
                ask_for_offer(&mut app);
                press_without_frames(&mut app, "enter");
            }
            keys => press_without_frames(&mut app, keys),
        }
    }
    app
}

/// Whether the win has earned credit after each of these parts was played, and the conclusion was read.
fn earns_credit(task: &str, parts: &[&str]) -> bool {
    let folder = tempfile::tempdir().unwrap();
    let mut app = play_parts(folder.path(), task, parts);

    assert!(is_solved(&app), "{parts:?}\n{}", screen(&mut app, NORMAL));
    press_without_frames(&mut app, "space space");
    has_credit(&app, task)
}

/// The rest of `one-down`, after an acceptor was killed.
const REST: &str = "4 c enter →*3";

#[test]
fn a_played_move_earns_no_credit_even_after_reopening() {
    assert!(!earns_credit("one-down", &[ACCEPT, REOPEN, REST, REOPEN]));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn credit_returns_once_no_played_move_remains() {
    for (parts, is_own) in [
        (&[ACCEPT, REST][..], false),
        (&[ACCEPT, "← space", REST], false),
        (&[ACCEPT, "esc space", REST], false),
        (&[ACCEPT, "u 3 k", REST], true),
        (&[ACCEPT, "R 3 k", REST], true),
        (&[ACCEPT, REOPEN, "u 3 k", REOPEN, REST], true),
        (&[ACCEPT, REOPEN, "R 3 k", REST], true),
        // Going back is no move.
        (&[REST, ACCEPT, "3 k →*3"], true),
        // A later win without help counts, and so does an earlier one.
        (&[ACCEPT, REST, "space space", REOPEN, "3 k", REST], true),
        (&["3 k", REST, "space space", REOPEN, ACCEPT, REST], true),
    ] {
        assert_eq!(earns_credit("one-down", parts), is_own, "{parts:?}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_played_move_in_a_kept_ending_outlasts_the_rewind() {
    let (survives, vanishes) = ("→*5 c enter →*3", "d d 1 k →*3 c enter →*3");
    for (parts, is_own) in [
        (&["k", survives, "R", vanishes][..], true),
        (&[ACCEPT, survives, "R", vanishes], false),
        (&[ACCEPT, survives, "R", REOPEN, "R", vanishes], false),
        (&[ACCEPT, "d d →*3 c enter →*3", "R 1 k", REOPEN, survives], false),
    ] {
        assert_eq!(earns_credit("mid-write", parts), is_own, "{parts:?}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_mission_without_a_conclusion_can_be_tried_again_after_a_played_win() {
    let source = include_str!("../../../fixtures/v0.7.0/missions/duel.toml").replace("\nso.en", "\n# so.en");
    let lesson = Arc::new(Lesson::parse(source.as_bytes()).unwrap());
    let folder = tempfile::tempdir().unwrap();
    let open_window = || {
        let mut app = home_with_progress(folder.path());
        update::open(&mut app, lesson.clone(), lesson.task_index("duel")).unwrap();
        press(&mut app, "tab");
        app
    };

    let mut app = open_window();
    let start = lab(&app).run.facts().step;
    follow_hints(&mut app, "duel");
    press(&mut app, "space space");

    let app = open_window();
    assert_eq!((stage(&app), lab(&app).run.facts().step), (MissionStage::InProgress, start));
}
