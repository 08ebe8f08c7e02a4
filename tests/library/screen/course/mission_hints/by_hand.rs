//! Whoever presses the keys that the offers name wins a mission, and earns the credit.

use super::{
    JUMP, all_tasks, ask, ask_for_offer, endings, for_seeds, has_credit, stage, stray_position, window,
};
use crate::common::random::Rng;
use crate::common::tier::Thin;
use crate::screen::course::fair_play::player::{has_words_of, squeezed};
use crate::screen::course::lesson::{NORMAL, home};
use crate::screen::course::missions::{assert_shows, is_solved, open};
use crate::screen::driver::{labels, menu, press, press_without_frames};
use crate::screen::harness::{App, lab, screen, until_quiet};
use std::collections::BTreeSet;
use std::sync::Arc;
use synod::i18n::Language;
use synod::model::{Event, Facts};
use synod::teaching::lesson::Lesson;
use synod::tui::lab::Notice;
use synod::tui::lab::mission::MissionStage;
use synod::tui::lesson::update;

/// The most presses of `H` that a win may take. An offer may be for a single message.
const MAX_HINTS: usize = 80;
const MAX_PHASES: usize = 30;

/// How often a learner presses `→` before they ask again.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Patience {
    OnePhase,
    UntilAllArrive,
}

/// The events since the start of the lesson.
fn events(app: &App) -> Vec<Event> {
    let history = lab(app).run.session().history();
    history.path(history.cursor()).iter().map(|id| history.moment(*id).unwrap().event.clone()).collect()
}

fn can_any_arrive(app: &App) -> bool {
    lab(app).run.facts().messages.iter().any(|flight| lab(app).run.will_arrive(flight))
}

/// Presses the keys that the offer on the screen names.
fn press_named_keys(app: &mut App, seen: &str, patience: Patience) {
    let catalog = app.catalog();
    let says = |offer: &str| has_words_of(catalog.get(offer), seen);
    let names = |key: &&str| has_words_of(&catalog.get("mission.offer-key").replace("{{ key }}", key), seen);

    if says("mission.offer-request") {
        press_without_frames(app, "c enter");
    } else if says("mission.offer-network") {
        press_without_frames(app, "x");
        let item = labels(app).remove(menu(app).selected);
        assert!(seen.contains(&format!("“{item}”")), "the menu opens at “{item}”\n{seen}");
        press_without_frames(app, "enter");
    } else if says("mission.offer-arrivals") {
        for _ in 0..MAX_PHASES {
            press_without_frames(app, "→");
            if patience == Patience::OnePhase
                || !can_any_arrive(app)
                || stage(app) != MissionStage::InProgress
            {
                break;
            }
        }
    } else {
        let key = ["space", "d", "k", "r", "t"].into_iter().find(names);
        press_without_frames(app, key.unwrap_or_else(|| panic!("the offer names no key\n{seen}")));
    }
}

/// Whether an offer has the words for this event.
fn names_move(app: &App, seen: &str, event: &Event, before: &Facts) -> bool {
    let catalog = app.catalog();
    let says = |key: &str, node: &str, from: &str| {
        let phrase = catalog.get(key).replace("{{ node }}", node).replace("{{ from }}", from);
        has_words_of(&phrase, seen)
    };

    match event {
        Event::Deliver(id) | Event::Drop(id) => {
            let flight = before.messages.iter().find(|flight| flight.message.id() == *id);
            let phrases: &[&str] = if matches!(event, Event::Drop(_)) {
                &["way.drop"]
            } else {
                &["way.deliver", "way.deliver-own"]
            };
            let is_named = flight.is_some_and(|flight| {
                phrases.iter().any(|key| says(key, flight.message.to().name(), flight.message.from().name()))
            });
            is_named || says("mission.offer-arrivals", "", "")
        }
        Event::Crash(node) => says("way.crash", node.name(), ""),
        Event::Restart(node) => says("way.restart", node.name(), ""),
        Event::Timeout(node, ..) => {
            says("way.time-out", node.name(), "") || says("way.heartbeat", node.name(), "")
        }
        Event::Request(node, value) => {
            let amount = value.as_str().rsplit('=').next().unwrap();
            says("way.request", node.name(), "") && squeezed(seen).contains(amount)
        }
        _ => says("mission.offer-network", "", ""),
    }
}

/// Presses only `H` and the keys that its offers name, until the mission is solved. Returns the moves that were made.
pub(super) fn follow_by_hand(app: &mut App, patience: Patience, place: &str) -> Vec<Event> {
    let mut moves = Vec::new();
    let mut offered_goals = BTreeSet::new();
    let mut jumps_by_ending = BTreeSet::new();

    for _ in 0..MAX_HINTS {
        if is_solved(app) {
            return moves;
        }
        let goal = lab(app).run.mode().mission().unwrap().goal_text.clone();
        let must_go_back = stage(app) != MissionStage::InProgress;
        let Some(offer) = ask(app) else {
            assert!(matches!(lab(app).notice, Some(Notice::GoalHint(_))), "{place}\n{}", screen(app, NORMAL));
            assert!(!offered_goals.contains(&goal), "{place}: a written hint after an offer");
            continue;
        };

        let endings_before = endings(app);
        if offer == JUMP {
            assert!(jumps_by_ending.insert(endings_before), "{place}: a second jump for one ending");
            press_without_frames(app, "enter");
            continue;
        }

        assert!(!must_go_back, "{place}: a move is offered above “{goal}”");
        offered_goals.insert(goal);
        let (seen, before) = (screen(app, NORMAL), lab(app).run.facts().clone());
        press_named_keys(app, &seen, patience);
        until_quiet(app);

        let made = events(app).split_off(before.step as usize);
        let is_named = made.iter().all(|event| names_move(app, &seen, event, &before));
        assert!(is_named && !made.is_empty(), "{place}: the keys made {made:?}\n{seen}");
        let has_new_ending = endings(app) > endings_before && stage(app) != MissionStage::GoalMissed;
        assert!(
            stage(app) == MissionStage::InProgress || has_new_ending,
            "{place}: a new miss after\n{seen}"
        );
        moves.extend(made);
    }
    panic!("{place}: no win\n{}", screen(app, NORMAL));
}

/// Accepts an offer and takes it back, so that the played move may lie ahead. False if that move has reached an ending.
fn take_back_played_move(app: &mut App, random: &mut Rng) -> bool {
    let (step, endings_before) = (lab(app).run.facts().step, endings(app));
    if ask_for_offer(app) == JUMP {
        return true;
    }
    press_without_frames(app, "enter");
    until_quiet(app);

    let steps_back = format!("←*{}", lab(app).run.facts().step - step);
    press_without_frames(app, random.one_of(&["u", &steps_back, &steps_back]));
    endings(app) == endings_before
}

fn win_from_stray_position(task: &str, seed: u64) {
    let mut random = Rng(seed);
    loop {
        let folder = tempfile::tempdir().unwrap();
        let Some((mut app, mut keys)) = stray_position(folder.path(), task, &mut random) else { continue };
        if random.below(3) == 0 {
            keys += ", and a played move that is taken back";
            if !take_back_played_move(&mut app, &mut random) {
                continue;
            }
        }
        if random.below(2) == 0 {
            press_without_frames(&mut app, "L");
        }

        if stage(&app) == MissionStage::GoalMissed && random.below(2) == 0 {
            keys += ", and u";
            press_without_frames(&mut app, "u");
        }

        let place = format!("{task}, seed {seed}: {keys}");
        follow_by_hand(&mut app, random.one_of(&[Patience::OnePhase, Patience::UntilAllArrive]), &place);
        return assert!(has_credit(&app, task), "{place}: no credit");
    }
}

#[test]
fn the_named_keys_win_from_a_sample_of_stray_positions() {
    for_seeds(&["two-names", "lose-a-write"], 1, 10, win_from_stray_position);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_named_keys_win_every_mission_from_stray_positions() {
    for_seeds(&all_tasks(), 3, 200, win_from_stray_position);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_the_named_keys_win_from_fifty_stray_positions_of_every_mission() {
    for_seeds(&all_tasks(), 50, 2_000, win_from_stray_position);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_named_keys_win_where_they_once_lost_or_looped() {
    for (task, keys) in [
        ("duel", "→*3 H enter 3 c enter"),
        ("both-sides", "x 2"),
        ("both-sides", "3 x [Slow] x [Lose] →*4"),
        ("mid-write", "d d 1 k"),
        ("mid-write", "d d 1 k 2 k →*4"),
    ] {
        let folder = tempfile::tempdir().unwrap();
        let mut app = window(folder.path(), task);
        for key in keys.split_inclusive('H') {
            press_without_frames(&mut app, key);
            until_quiet(&mut app);
        }
        follow_by_hand(&mut app, Patience::UntilAllArrive, &format!("{task}: {keys}"));
        assert!(has_credit(&app, task), "{task}: {keys}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn from_the_start_the_offers_have_the_faults_requests_and_timeouts_of_the_solution() {
    let is_intervention =
        |line: &String| !["deliver", "drop", "settle", "back"].iter().any(|verb| line.starts_with(verb));
    for task in all_tasks() {
        let mut app = open(task, Language::En);
        let runner = &app.screens.lesson().unwrap().runner;
        let solution = runner.task().commands().map(|command| command.command.to_string());
        let solution: BTreeSet<String> = solution.filter(is_intervention).collect();

        let moves = follow_by_hand(&mut app, Patience::UntilAllArrive, task);
        let offered: BTreeSet<String> = moves.iter().map(Event::to_string).filter(is_intervention).collect();
        // This solution kills the first proposer only for its story.
        let unneeded = Vec::from_iter((task == "two-names").then_some("crash n4"));
        assert_eq!(Vec::from_iter(solution.symmetric_difference(&offered)), unneeded, "{task}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn an_offer_is_for_the_goal_on_the_screen_or_says_that_it_is_not() {
    // The shortest end of the solution elects n2 at once, which loses the $50 unless its copy arrives first.
    for (keys, goal, is_for_other_ending) in
        [("`:drop n1>n3` enter 1 k", "Save the $50", false), ("3 t 2 t", "Kill n1 before it confirms", true)]
            .thin(2)
    {
        let mut app = open("mid-write", Language::En);
        assert_shows(&mut app, keys, goal);
        ask_for_offer(&mut app);

        let seen = screen(&mut app, NORMAL);
        assert_eq!(seen.contains("For the other ending"), is_for_other_ending, "{seen}");
        assert_eq!(seen.contains("make n2 time out"), is_for_other_ending, "{seen}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn no_offer_sends_a_request_that_is_rejected_or_restarts_a_node_only_to_kill_it() {
    let mut app = open("mid-write", Language::En);
    press(&mut app, "d d 1 k 2 k →*4");
    let moves = follow_by_hand(&mut app, Patience::UntilAllArrive, "mid-write");

    let is_undone =
        |pair: &[Event]| matches!(pair, [Event::Restart(one), Event::Crash(other)] if one == other);
    let requests = moves.iter().filter(|event| matches!(event, Event::Request(..)));
    assert!(!moves.windows(2).any(is_undone), "{moves:?}");
    assert_eq!(requests.count(), 2, "{moves:?}");
}

#[test]
fn after_an_offer_the_written_hints_of_its_goal_wait_for_a_rewind() {
    let mut app = open("one-down", Language::En);
    ask_for_offer(&mut app);
    assert_shows(&mut app, "k H", "send n4 the request");
    assert_shows(&mut app, "5 k H", "Looking for a way");
    assert_shows(&mut app, "R 3 k H", "Hint: A proposer that is asked");
}

#[test]
fn a_move_without_a_key_is_offered_as_a_command() {
    let source = include_str!("../../../../fixtures/v0.7.0/missions/both-sides.toml");
    let single_cuts = r#""cut n1>n2", "cut n1>n3", "cut n2>n1", "cut n3>n1""#;
    let source = source.replace(r#""cut n1 | n2,n3""#, single_cuts);
    let mut app = App(home(Language::En));
    (app.size, app.reduced_motion) = (NORMAL, true);
    update::open(&mut app, Arc::new(Lesson::parse(source.as_bytes()).unwrap()), None).unwrap();
    press(&mut app, "space");

    ask_for_offer(&mut app);
    assert_shows(&mut app, "", "Type :cut n2>n1 as your next move.");
    assert_shows(&mut app, "`:cut n2>n1` enter H", "Type :cut n3>n1 as your next move.");
}
