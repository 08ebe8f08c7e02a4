//! An exercise of the course is won exactly when its text is fulfilled.
//!
//! Seeded variations of each solution add, drop, reorder and undo moves. After every move, the exercise's verdict is
//! compared with a check of the whole run, which states the [`texts`] and aims in Rust.

use super::missions::scene::Scenes;
use super::missions::{history, open};
use crate::common::random::Rng;
use crate::common::tier::{by_tier, in_parallel};
use std::sync::Arc;
use synod::teaching::lesson::format::TaskKind;
use synod::teaching::lesson::library::LessonCard;
use synod::teaching::lesson::{Lesson, Runner, course, lesson};

mod texts;
mod verdicts;

/// Every exercise and `[goal]` of the course.
fn exercises() -> Vec<(&'static LessonCard, String)> {
    let mut all = Vec::new();
    for card in course::course_lessons() {
        let lesson = card.lesson();
        for (index, task) in lesson.tasks.iter().enumerate() {
            if task.kind == TaskKind::Exercise && !lesson.is_mission(index) {
                all.push((card, task.id.get_ref().clone()));
            }
        }
    }
    all
}

/// An exercise that is played beside the check of its text.
struct Game {
    runner: Runner,
    text: texts::Text,
    scenes: Scenes,
    /// The commands of the current attempt.
    moves: Vec<String>,
}

impl Game {
    fn new(lesson: &Arc<Lesson>, task: &str) -> Game {
        let runner = open(lesson, task);
        let scenes = Scenes::new(history(&runner));
        Game { runner, text: texts::of(lesson.id.get_ref(), task), scenes, moves: Vec::new() }
    }

    fn is_won(&self) -> bool {
        self.runner.learner_run().unwrap().attempt.solved_after_events.is_some()
    }

    /// Makes a move if it is possible. Fails if the verdict then disagrees with the text.
    fn play(&mut self, line: &str) -> Result<(), String> {
        let before = history(&self.runner).cursor();
        if line == "undo" {
            self.runner.undo();
        } else {
            self.runner.run_command(line, &mut |_| {}).ok();
        }
        if history(&self.runner).cursor() == before {
            return Ok(());
        }
        self.moves.push(line.into());

        let run = self.scenes.follow(history(&self.runner));
        let is_fulfilled = (0..run.len()).any(|now| (self.text)(&run[now], &run[..=now]));
        match (self.is_won(), is_fulfilled) {
            (true, false) => Err(format!("won against its text by {:?}", self.moves)),
            (false, true) => Err(format!("fulfilled but not won by {:?}", self.moves)),
            _ => Ok(()),
        }
    }

    /// Plays the solution with a few changes, and returns whether it wins. Seed 0 makes none.
    fn play_variation(&mut self, seed: u64) -> Result<bool, String> {
        if let events @ 1.. = self.runner.learner_run().unwrap().attempt.event_count() {
            self.runner.run_command(&format!("back {events}"), &mut |_| {}).unwrap();
        }
        self.moves.clear();

        let random = &mut Rng(seed);
        for planned in self.plan(seed.min(1 + seed % 6), random) {
            let line = planned.unwrap_or_else(|| self.move_on_message(random));
            self.play(&line)?;
            if self.is_won() {
                break;
            }
        }
        Ok(self.is_won())
    }

    /// The changed solution. `None` stands for a move on a message that is then in flight.
    fn plan(&self, changes: u64, random: &mut Rng) -> Vec<Option<String>> {
        let solution = self.runner.task().commands().map(|command| Some(command.command.to_string()));
        let mut plan: Vec<_> = solution.chain([None]).collect();

        for _ in 0..changes {
            let [here, there] = [(); 2].map(|()| random.below(plan.len()));
            match random.below(9) {
                0..3 => {
                    let [first, second] = self.detour(random);
                    plan.insert(here.max(there), Some(second));
                    plan.insert(here.min(there), Some(first));
                }
                3 | 4 => drop(plan.splice(here..here, vec![None; 1 + random.below(8)])),
                5 => plan[here] = None,
                6 => {
                    let moved = plan.remove(here);
                    plan.insert(there, moved);
                }
                7 => plan.extend_from_within(there..),
                _ => plan.insert(here, Some("undo".into())),
            }
        }
        plan
    }

    /// A move on a node, and a later one that takes it back or lets it take effect.
    fn detour(&self, random: &mut Rng) -> [String; 2] {
        let facts = self.runner.facts();
        let node = facts.nodes[random.below(facts.nodes.len())].id;
        let values = if facts.profile.name == "paxos" {
            ["Momo", "Kiki", "Tom"]
        } else {
            ["balance+=50", "balance+=20", "balance*=2"]
        };
        let sequel = random.one_of(&["settle", ""]).into();

        match random.below(7) {
            0 => [format!("crash {node}"), format!("restart {node}")],
            1 => [format!("restart {node}"), format!("crash {node}")],
            2 => [format!("isolate {node}"), "heal".into()],
            3 => [format!("{} {node}", random.one_of(&["crash", "restart"])), sequel],
            4 => [format!("request {node} {}", random.one_of(&values)), sequel],
            _ => [format!("timeout {node}"), sequel],
        }
    }

    fn move_on_message(&self, random: &mut Rng) -> String {
        let Some(flight) = random.pick(&self.runner.facts().messages) else { return String::new() };
        let verb = match random.below(10) {
            0 => "drop",
            1 => "duplicate",
            _ => "deliver",
        };
        format!("{verb} m{}", flight.message.id().0)
    }
}

fn assert_verdicts_follow_texts(runs: u64) {
    let results = in_parallel(exercises(), |(card, task)| {
        let mut game = Game::new(&card.lesson(), &task);
        let wins: Result<Vec<bool>, _> = (0..runs).map(|seed| game.play_variation(seed)).collect();
        let problem = match wins {
            Ok(wins) if wins[0] && wins.contains(&false) => return None,
            Ok(_) => "the solution must win, and some variation must not".into(),
            Err(problem) => problem,
        };
        Some(format!("{}/{task}: {problem}", card.id))
    });
    let problems: Vec<String> = results.into_iter().flatten().collect();
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn each_exercise_has_a_check_and_is_won_exactly_when_its_text_is_fulfilled() {
    assert_verdicts_follow_texts(20);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_rare_variations_are_judged_by_the_text_too() {
    assert_verdicts_follow_texts(by_tier(1_000, 3_000));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_check_refutes_each_exercise_without_its_avoid_condition() {
    // Any other `avoid` only announces a loss early, which the variations above check.
    let with_prohibitions = [
        ("kill-a-leader", "successor"),
        ("raft-election", "step-down"),
        ("raft-replicate", "thief"),
        ("raft-election-restriction", "anyway"),
        ("raft-figure-8", "save"),
        ("raft-figure-8", "goal"),
    ];
    let mut exercises = exercises();
    exercises.retain(|(card, task)| with_prohibitions.contains(&(card.id.as_str(), task.as_str())));

    in_parallel(exercises, |(card, task)| {
        let path = format!("{}/lessons/{}/{}.toml", env!("CARGO_MANIFEST_DIR"), card.chapter, card.id);
        let mut file: toml::Table = std::fs::read_to_string(path).unwrap().parse().unwrap();
        let index = card.lesson().task_index(&task).unwrap();
        let table = if task == "goal" { &mut file["goal"] } else { &mut file["task"][index] };

        if table.as_table_mut().unwrap().remove("avoid").is_some() {
            let mut game = Game::new(&Arc::new(Lesson::parse(file.to_string().as_bytes()).unwrap()), &task);
            assert!((0..1_000).any(|seed| game.play_variation(seed).is_err()), "{}/{task}", card.id);
        }
    });
}

#[test]
fn runs_that_version_0_8_misjudged_get_the_verdict_of_the_text() {
    for (id, task, moves, wins) in [
        ("one-decides", "thief", "deliver n1>n3; timeout n3; timeout n2; crash n1", false),
        ("raft-election", "step-down", "deliver n1>n5; crash n5; restart n5", false),
        (
            "paxos-four-messages",
            "every-value",
            "request n5 Kiki; deliver n4>n1; deliver n5>n1,n2 propose; deliver n4>n3",
            true,
        ),
    ] {
        let mut game = Game::new(&lesson(id).unwrap(), task);
        moves.split("; ").try_for_each(|line| game.play(line)).unwrap();
        assert_eq!((game.moves.join("; ").as_str(), game.is_won()), (moves, wins));
    }
}

#[test]
fn an_exercise_refuses_the_moves_that_its_allow_list_lacks() {
    let mut runner = open(&lesson("paxos-adopt").unwrap(), "ask-others");
    let refusal = runner.run_command("timeout n5", &mut |_| {}).unwrap_err();
    assert!(format!("{refusal:?}").contains("lesson.not-allowed"), "{refusal:?}");
    runner.run_command("deliver n5>n2", &mut |_| {}).unwrap();
}
