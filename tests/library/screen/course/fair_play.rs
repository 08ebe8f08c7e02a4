//! Seeded keys play every page, exercise and mission at 80x24, as a learner does who leaves the author's solution.
//!
//! A [`Player`] checks each key and each screen against the [rules](rule::Rule). This file chooses the keys.
//! `SYNOD_MONKEY_SEED` and `SYNOD_LESSON_RUNS` choose other runs, and `SYNOD_LESSON` the lessons whose id contains its
//! text.

use crate::common::random::Rng;
use crate::common::seeds::{Seed, Tally};
use crate::common::tier::{Thin, by_size, by_tier, in_parallel};
use crate::screen::course::missions::solutions;
use player::{Outcome, Player};
use rule::Rule;
use std::collections::BTreeSet;
use synod::i18n::Language;
use synod::session::incidents::incidents;
use synod::teaching::lesson::format::TaskKind;
use synod::teaching::lesson::{check, lesson, library};
use synod::tui::lab::mission::MissionStage;

mod cases;
mod hints;
mod keys;
mod mission_ways;
mod own_moves;
pub mod player;
mod rule;
mod visible;

/// The number of moves after which a learner who has neither won nor lost turns to the hints.
const STRAY_MOVES: usize = 8;
const MAX_PAGES: usize = 300;

#[derive(Clone, Copy)]
enum Part {
    /// All pages, with the solution in place of each exercise.
    Pages,
    Exercise(usize),
    Mission(usize),
}

fn lesson_ids() -> Vec<&'static str> {
    let only = std::env::var("SYNOD_LESSON").unwrap_or_default();
    let ids = library().iter().map(|card| card.id.as_str()).chain(incidents());
    ids.filter(|id| id.contains(&only)).collect()
}

fn parts_of(id: &str) -> Vec<Part> {
    let lesson = lesson(id).unwrap();
    let turns = (0..lesson.tasks.len()).filter(|task| lesson.tasks[*task].kind == TaskKind::Exercise);
    let turns =
        turns.map(|task| if lesson.is_mission(task) { Part::Mission(task) } else { Part::Exercise(task) });
    turns.chain([Part::Pages]).collect()
}

fn read_pages(player: &mut Player, random: &mut Rng) {
    let warnings = check::warnings(player.page().runner.lesson());
    player.require(Rule::Question, warnings.is_empty(), &format!("{warnings:?}"));

    for _ in 0..MAX_PAGES {
        let page = player.page();
        if page.is_last_page() {
            return;
        }

        if page.awaits_action() || page.awaits_mission() {
            player.press("pgdn");
        } else if page.is_question() && player.state.hit_map.text_rows_shown_and_below.1 == 0 {
            player.press(&format!("{} space", 1 + random.below(page.runner.task().options.len())));
        } else {
            player.press("space");
        }
    }
    panic!("the lesson does not end:\n{}", player.screen);
}

fn stray_move(player: &mut Player, random: &mut Rng) {
    let node = random.one_of(&player.page().diagram.cards).id.number();
    let arrows = random.below(player.page().diagram.messages.len().clamp(1, 4));
    let needed: Vec<&str> = player.page().needed_verbs().collect();

    match random.below(12) {
        0 | 1 => player.press("→"),
        2 => player.press(&format!("↓*{arrows} →")),
        3 | 4 => player.press(&format!("↓*{arrows} space")),
        5..=7 => player.press(&format!("{node} {}", random.pick(&needed).unwrap_or("space"))),
        8 | 9 => player.press(&format!("{node} {}", random.one_of(&["k", "r", "t", "c", "x", "d"]))),
        10 if player.page().runner.has_unshown_hint() => player.press("H"),
        _ => player.press(random.one_of(&["u", "↑ d", "space"])),
    }
}

fn play_exercise(player: &mut Player, random: &mut Rng) {
    for _ in 0..STRAY_MOVES {
        if !player.page().is_task_solved() && !player.is_lost() {
            stray_move(player, random);
        }
    }

    // After a loss, `u` takes back whole keys. Otherwise `←` goes back to just before the move that is blamed.
    if random.below(2) == 0 {
        player.undo_loss();
    }
    player.finish_exercise();
}

/// Plays one of the known solutions, with stray keys in between.
fn play_mission(player: &mut Player, random: &mut Rng) {
    let solution = random.one_of(&solutions(player.page().runner.task().id.get_ref()));
    player.press("space");

    // A key stays with the `enter` or the menu item that completes it.
    let mut moves: Vec<String> = Vec::new();
    for word in solution.split(' ') {
        match moves.last_mut() {
            Some(last) if word == "enter" || (last.starts_with('x') && !last.ends_with(']')) => {
                *last += &format!(" {word}");
            }
            _ => moves.push(word.into()),
        }
    }

    for keys in moves {
        let stray = random.one_of(&["", "", "", "", "↓ ↓ →", "H", "→", "space", "d", "k", "t", "2", "k u"]);
        for keys in [stray, &keys] {
            player.press_until_solved(keys);
            player.undo_missed_goal();
        }
    }
    if player.stage() == Some(MissionStage::Solved) {
        player.outcome.is_won = true;
        player.press("esc");
        player.read_on();
    }
}

fn play(id: &str, part: Part, seed: u64) -> Outcome {
    let language = if seed.is_multiple_of(2) { Language::En } else { Language::Zh };
    let (task, play): (usize, fn(&mut Player, &mut Rng)) = match part {
        Part::Pages => (0, read_pages),
        Part::Exercise(task) => (task, play_exercise),
        Part::Mission(task) => (task, play_mission),
    };

    // Each part has its own numbers, so that it can be repeated alone.
    let mix = |hash: u64, byte: u8| hash.wrapping_mul(31).wrapping_add(byte.into());
    let mut random = Rng(id.bytes().chain([task as u8]).fold(seed, mix));
    let mut player = Player::open(id, task, language);
    play(&mut player, &mut random);

    for finding in player.outcome.findings.values() {
        println!("{finding}");
    }
    player.outcome
}

/// Plays the parts of these lessons with consecutive seeds. Even seeds play in English, and odd ones in Chinese.
fn play_all(ids: &[&'static str], is_played: fn(&Part) -> bool, runs: u64) {
    let first = Seed::new_or(0);
    let seeds = first.number..first.number + runs;
    let parts =
        ids.iter().flat_map(|id| parts_of(id).into_iter().filter(is_played).map(move |part| (*id, part)));
    let runs = parts.flat_map(|(id, part)| seeds.clone().map(move |seed| (id, part, seed)));
    let outcomes = in_parallel(runs, |(id, part, seed)| play(id, part, seed));

    let count = |is_counted: fn(&Outcome) -> bool| {
        let places: Vec<_> = outcomes.iter().filter(|run| is_counted(run)).map(|run| &run.place).collect();
        format!("{} runs of {} tasks", places.len(), BTreeSet::from_iter(places).len())
    };
    println!("{} runs with the seeds {seeds:?}", outcomes.len());
    println!("won without a computed hint: {}", count(|run| run.is_won && !run.has_followed_hints));
    println!("won in the end: {}", count(|run| run.is_won));
    println!("lost on the way: {}", count(|run| run.has_lost));

    let findings = outcomes.iter().flat_map(|run| run.findings.values());
    let headlines = findings.filter_map(|finding| finding.lines().next());
    let report =
        headlines.fold(String::from("seeded keys in lessons"), |report, line| report + "\n* " + line);
    let mut tally = Tally::default();
    for run in &outcomes {
        tally.add_run(run.findings.keys().map(|rule| rule.kind()));
    }
    tally.assert_passes(first, &report);
}

fn runs_or(usual: u64) -> u64 {
    std::env::var("SYNOD_LESSON_RUNS").map_or(usual, |runs| runs.parse().unwrap())
}

#[test]
fn a_sample_of_lessons_is_fair() {
    let ids = Vec::from_iter(["one-server", "golf-three-candidates"].thin(2));
    play_all(&ids, |_| true, by_size(1, 2));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn every_exercise_and_mission_is_fair() {
    play_all(&lesson_ids(), |part| !matches!(part, Part::Pages), runs_or(by_tier(2, 12)));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn every_page_is_fair() {
    play_all(&lesson_ids(), |part| matches!(part, Part::Pages), runs_or(by_tier(2, 4)));
}
