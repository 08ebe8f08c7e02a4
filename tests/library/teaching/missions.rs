//! A mission is won exactly when its text is fulfilled.
//!
//! Seeded variations of each solution add, drop, reorder and undo moves. After every move, the mission's ticks are
//! compared with a check of the whole run, which states the [`texts`] of the goals in Rust.

use crate::common::random::Rng;
use crate::common::tier::{by_tier, in_parallel};
use scene::{Scene, Scenes};
use std::sync::Arc;
use synod::i18n::Language;
use synod::sim::history::History;
use synod::teaching::lesson::library::LessonCard;
use synod::teaching::lesson::{Lesson, Runner};
use synod::tui::home::missions;
use texts::{Endings, Goal};

pub mod scene;
mod texts;

/// A mission of version 0.7.0, as the only task of a lesson.
pub fn released(mission: &str) -> Arc<Lesson> {
    let path = format!("{}/tests/fixtures/v0.7.0/missions/{mission}.toml", env!("CARGO_MANIFEST_DIR"));
    Arc::new(Lesson::parse(&std::fs::read(path).unwrap()).unwrap())
}

/// A mission of the course without the rest of its lesson, which would be played again for every variation.
pub fn alone(card: &LessonCard, mission: &str) -> Arc<Lesson> {
    let path = format!("{}/lessons/{}/{}.toml", env!("CARGO_MANIFEST_DIR"), card.chapter, card.id);
    let mut file: toml::Table = std::fs::read_to_string(path).unwrap().parse().unwrap();
    file.retain(|key, _| !["goal", "exam", "explore"].contains(&key));
    file["task"].as_array_mut().unwrap().retain(|task| task["id"].as_str() == Some(mission));
    Arc::new(Lesson::parse(file.to_string().as_bytes()).unwrap())
}

pub fn open(lesson: &Arc<Lesson>, mission: &str) -> Runner {
    let mut runner = Runner::new(lesson.clone(), Language::En).unwrap();
    runner.go_to(lesson.task_index(mission).unwrap());
    runner
}

pub fn history(runner: &Runner) -> &History {
    runner.learner_run().unwrap().run.history()
}

fn ticks(runner: &Runner) -> usize {
    runner.conditions_with_status().iter().filter(|(_, is_reached)| *is_reached).count()
}

/// Follows a run, and counts the goals that it fulfills.
struct Referee {
    endings: Endings,
    has_any_order: bool,
    /// For each ending, whether some path has fulfilled it.
    done: Vec<bool>,
    scenes: Scenes,
}

impl Referee {
    fn new(endings: Endings, has_any_order: bool, history: &History) -> Referee {
        Referee { done: vec![false; endings.len()], endings, has_any_order, scenes: Scenes::new(history) }
    }

    fn goals_fulfilled(&mut self, history: &History) -> usize {
        let scenes = self.scenes.follow(history);
        let mut count = 0;
        for (goals, is_done) in self.endings.iter().zip(&mut self.done) {
            let fulfilled = if *is_done { goals.len() } else { fulfilled_in_order(goals, scenes) };
            count += fulfilled;
            *is_done = fulfilled == goals.len();
            if !*is_done && !self.has_any_order {
                break;
            }
        }
        count
    }
}

fn fulfilled_in_order(goals: &[Goal], mut scenes: &[Scene]) -> usize {
    for (count, goal) in goals.iter().enumerate() {
        let Some(index) = (0..scenes.len()).find(|now| goal(&scenes[*now], &scenes[..=*now])) else {
            return count;
        };
        scenes = &scenes[index..];
    }
    goals.len()
}

/// Any move, which may turn out to be impossible.
fn random_move(nodes: usize, values: &[&str], random: &mut Rng) -> String {
    let [node, other] = [(); 2].map(|()| 1 + random.below(nodes));
    match random.below(12) {
        0 => format!("crash n{node}"),
        1 => format!("restart n{node}"),
        2 => format!("timeout n{node}"),
        3 | 4 => format!("request n{node} {}", random.one_of(values)),
        5 => format!("isolate n{node}"),
        6 => "heal".into(),
        7 => format!("drop n{node}>n{other}"),
        8 => format!("deliver n{node}>n{other}"),
        9 => "settle".into(),
        _ => format!("step {}", 1 + random.below(12)),
    }
}

/// The solution with a few changes. Seed 0 makes none.
fn variation(runner: &Runner, seed: u64, undoes: bool) -> Vec<String> {
    let facts = runner.facts();
    let values = if facts.profile.name == "raft" {
        ["balance+=50", "balance+=20", "x=1"]
    } else {
        ["Momo", "Kiki", "Tom"]
    };
    let mut moves: Vec<String> =
        runner.task().commands().map(|command| command.command.to_string()).collect();
    let random = &mut Rng(seed);

    for _ in 0..seed.min(1 + seed % 5) {
        let [here, there] = [(); 2].map(|()| random.below(moves.len()));
        match random.below(if undoes { 8 } else { 6 }) {
            0..3 => moves.insert(here, random_move(facts.nodes.len(), &values, random)),
            3 => drop(moves.remove(here)),
            4 => {
                let moved = moves.remove(here);
                moves.insert(there, moved);
            }
            5 => {
                let repeated = moves[there..].to_vec();
                moves.extend(repeated);
            }
            6 => moves.insert(here, format!("back {}", 1 + random.below(8))),
            _ => {
                moves.insert(here, random_move(facts.nodes.len(), &values, random));
                moves.insert(here + 1, "back 1".into());
            }
        }
    }
    moves.extend((0..random.below(6)).map(|_| random_move(facts.nodes.len(), &values, random)));
    moves
}

/// Puts the solution's second ending and a rewind before these moves.
fn with_second_ending_first(runner: &Runner, moves: Vec<String>) -> Vec<String> {
    let beats = &runner.task().beats;
    let fork =
        beats.iter().position(|beat| beat.commands[0].command.to_string().starts_with("back")).unwrap();
    let ending = beats[fork..].iter().flat_map(|beat| &beat.commands).skip(1);
    let lines = beats[0].commands.iter().chain(ending).map(|command| command.command.to_string());
    lines.chain([format!("goto {}", history(runner).cursor())]).chain(moves).collect()
}

/// The goals after one move.
#[derive(Debug)]
struct Count {
    ticked: usize,
    fulfilled: usize,
    fingerprint: u128,
}

/// Plays moves until the mission is solved. Impossible moves change nothing.
fn play(runner: &mut Runner, moves: &[String], endings: Endings, has_any_order: bool) -> Vec<Count> {
    let mut referee = Referee::new(endings, has_any_order, history(runner));
    let mut counts = Vec::new();
    for line in moves {
        runner.run_command(line, &mut |_| {}).ok();
        let history = history(runner);
        counts.push(Count {
            ticked: ticks(runner),
            fulfilled: referee.goals_fulfilled(history),
            fingerprint: history.cluster().fingerprint(),
        });
        if runner.learner_run().unwrap().attempt.solved_after_events.is_some() {
            break;
        }
    }
    counts
}

/// Checks that the saved record leads back to the last move that reached a goal.
fn assert_resumes(runner: &Runner, resumed: &mut Runner, counts: &[Count], moves: &[String]) {
    let Some([_, saved]) = counts.windows(2).rfind(|pair| pair[0].ticked < pair[1].ticked) else { return };
    resumed.resume(&runner.progress_record());
    assert_eq!(ticks(resumed), saved.ticked, "{moves:?}");
    assert_eq!(history(resumed).cluster().fingerprint(), saved.fingerprint, "{moves:?}");
}

#[test]
fn each_goal_is_ticked_exactly_when_its_text_is_fulfilled_and_is_saved_with_its_state() {
    in_parallel(missions(), |mission| {
        let lesson = alone(mission.lesson, &mission.task);
        let mut resumed = open(&lesson, &mission.task);
        let has_any_order = texts::has_any_order(&mission.task);
        let runs = by_tier(10, 250);
        let mut wins = 0;
        for seed in 0..runs {
            let mut runner = open(&lesson, &mission.task);
            let mut moves = variation(&runner, seed, true);
            if has_any_order && seed % 2 == 1 {
                moves = with_second_ending_first(&runner, moves);
            }
            let counts = play(&mut runner, &moves, texts::of_course(&mission.task), has_any_order);
            for (index, count) in counts.iter().enumerate() {
                assert_eq!(count.ticked, count.fulfilled, "{}: {:?}", mission.task, &moves[..=index]);
            }

            assert_resumes(&runner, &mut resumed, &counts, &moves);
            wins += u64::from(runner.advance().is_ok());
        }
        assert!((runs / 10..runs).contains(&wins), "{}: {wins} of {runs} runs win", mission.task);
    });
}

/// These variations undo nothing, because version 0.7 said that its goals stay reached.
#[test]
fn the_check_refutes_the_missions_of_version_0_7() {
    // The search for a wrong verdict begins at a seed that is known to have one.
    for (mission, first_seed) in [
        ("stop-writes", 65),
        ("both-sides", 186),
        ("mid-write", 1_284),
        ("one-down", 93),
        ("half-accepted", 723),
        ("two-names", 64),
    ] {
        let lesson = released(mission);
        let goals = lesson.tasks[0].win_conditions.len();
        let has_wrong_verdict = |seed: u64| {
            let mut runner = open(&lesson, mission);
            let moves = variation(&runner, seed, false);
            let last = play(&mut runner, &moves, texts::of_release(mission), false).pop().unwrap();
            let is_wrong = (last.ticked == goals) != (last.fulfilled == goals);
            if is_wrong {
                println!("{mission}, seed {seed}: {last:?} after {moves:?}");
            }
            is_wrong
        };

        assert!(!has_wrong_verdict(0), "the check refuses the solution of {mission}");
        assert!((first_seed..2_000).any(has_wrong_verdict), "{mission}");
    }
}

#[test]
fn a_hint_that_names_a_node_names_its_key() {
    for mission in missions() {
        let mut runner = open(&mission.lesson.lesson(), &mission.task);
        for language in Language::all() {
            runner.language = language;
            for block in runner.every_hint().iter().flatten() {
                for digit in (1..=5).map(|number| number.to_string()) {
                    let names_node = block.spans.iter().any(|span| span.text.contains(&format!("n{digit}")));
                    let names_key =
                        block.spans.iter().any(|span| span.style.is_key_name && span.text == digit);
                    assert_eq!(names_node, names_key, "n{digit} in {block:?}");
                }
            }
        }
    }
}
