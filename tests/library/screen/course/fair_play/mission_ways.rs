//! Tries to reach a goal of a mission from the learner's state. Unlike the hints, it may not go back.

use crate::common::random::Rng;
use crate::screen::driver::{parse, send};
use synod::model::Facts;
use synod::teaching::lesson::Runner;
use synod::tui::app::State;

/// Generous, because a search that gives up fails the test, and one that finds a way stops early.
pub const MAX_ATTEMPTS: usize = 30_000;
const MAX_RANDOM_MOVES: usize = 12;

/// Whether the author's moves or random ones reach one more goal of the mission that is open in the lab, without going
/// back any further.
pub fn reach_goal(mut state: State, attempts: usize) -> bool {
    while state.screens.lab().is_some() {
        parse("esc").into_iter().for_each(|input| send(&mut state, input));
    }
    let runner = &mut state.screens.lesson_mut().unwrap().runner;
    let start = runner.learner_run().unwrap().run.history().cursor();
    let before = goals_reached(runner);
    if solution_reaches_goal(runner, before) {
        return true;
    }

    let mut random = Rng(0);
    (0..attempts).any(|_| {
        runner.run_command(&format!("goto {start}"), &mut |_| {}).unwrap();
        // Some ways need the messages in flight. Others need a new round, for which random moves rarely clear the way.
        if random.below(2) == 0 {
            try_all(runner, &clear_up(&runner.facts()));
        }
        // Random moves may also prepare for the solution, as by raising a ballot or crashing a busy proposer.
        random_moves_reach_goal(runner, before, &mut random) || solution_reaches_goal(runner, before)
    })
}

fn solution_reaches_goal(runner: &mut Runner, goals_before: usize) -> bool {
    let first_step = runner.facts().step;
    for command in fresh_attempt(runner) {
        // The solution goes back between its endings. If some of its moves were impossible, that may be too far.
        let steps_back: Option<u64> = command.strip_prefix("back ").map(|steps| steps.parse().unwrap());
        if steps_back.is_some_and(|steps| runner.facts().step < first_step + steps) {
            break;
        }
        _ = runner.run_command(&command, &mut |_| {});
        if goals_reached(runner) > goals_before {
            return true;
        }
    }
    false
}

fn random_moves_reach_goal(runner: &mut Runner, goals_before: usize, random: &mut Rng) -> bool {
    for _ in 0..=random.below(MAX_RANDOM_MOVES) {
        let commands = random_move(runner, random);
        try_all(runner, &commands);
        if goals_reached(runner) > goals_before {
            return true;
        }
        if runner.why_mission_is_lost(&runner.facts()).is_some() {
            break;
        }
    }
    false
}

/// Runs the commands. One that is impossible now changes nothing.
fn try_all(runner: &mut Runner, commands: &[String]) {
    for command in commands {
        _ = runner.run_command(command, &mut |_| {});
    }
}

fn goals_reached(runner: &Runner) -> usize {
    runner.conditions_with_status().iter().filter(|(_, is_reached)| *is_reached).count()
}

/// Clears up, and repeats the events before the mission and each ending of its solution.
fn fresh_attempt(runner: &Runner) -> Vec<String> {
    let playthrough = runner.playthrough();
    let opening = playthrough
        .run
        .copy_until(playthrough.played_tasks[runner.position().task].start_state.moment)
        .script();
    let solution = runner.task().commands().map(|command| command.command.to_string());

    let mut commands = clear_up(&runner.facts());
    commands.extend(opening.lines().filter(|line| !line.starts_with("cluster")).map(String::from));
    commands.extend(solution);
    commands
}

fn clear_up(facts: &Facts) -> Vec<String> {
    let mut commands = for_each_message("drop", facts);
    commands.extend(["heal".into(), "restart all".into()]);
    commands
}

fn for_each_message(verb: &str, facts: &Facts) -> Vec<String> {
    facts.messages.iter().map(|flight| format!("{verb} {}", flight.message.id())).collect()
}

/// One command, or a sequence that single random commands would rarely form.
fn random_move(runner: &Runner, random: &mut Rng) -> Vec<String> {
    let facts = runner.facts();
    let node = random.one_of(&facts.nodes).id;

    match random.below(14) {
        0 => facts.down().iter().map(|node| format!("restart {node}")).collect(),
        1 => vec![format!("kill {node}")],
        2 => vec![format!("timeout {node}")],
        3 | 4 => vec![format!("request {node} Bobo")],
        5 => for_each_message("drop", &facts),
        6 => for_each_message("deliver", &facts),
        7 => Vec::from_iter(random.pick(&for_each_message("deliver", &facts))),
        8 => vec![format!("timeout {node}"), "settle".into()],
        9 => facts.nodes.iter().map(|node| format!("request {} Bobo", node.id)).collect(),
        10 => vec!["heal".into()],
        11 => {
            facts.nodes.iter().map(|node| format!("kill {}", node.id)).chain(["restart all".into()]).collect()
        }
        _ => vec!["settle".into()],
    }
}
