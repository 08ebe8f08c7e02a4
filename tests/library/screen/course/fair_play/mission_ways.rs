//! Tries to reach a goal of a mission from the learner's state. Missions have no computed hints that a test could follow.

use crate::common::random::Numbers;
use crate::screen::driver::{parse, send};
use synod::lesson::Runner;
use synod::model::Facts;
use synod::tui::app::State;

const MAX_ATTEMPTS: usize = 3_000;
const MOVES_PER_ATTEMPT: usize = 10;

/// Whether the author's moves or random ones reach one more goal of the mission that is open in the lab, without going back any further.
pub fn reach_goal(mut state: State) -> bool {
    while state.screens.lab().is_some() {
        parse("esc").into_iter().for_each(|input| send(&mut state, input));
    }
    let runner = &mut state.screens.lesson_mut().unwrap().runner;
    let start = cursor(runner);
    let before = goals_reached(runner);
    let cleanup = clear_up(&runner.facts());

    // A node that is busy with a request may refuse the author's until it has crashed.
    let crashes = runner.facts().nodes.iter().map(|node| format!("kill {}", node.id)).collect();
    for opening in [Vec::new(), crashes] {
        runner.act(&format!("goto {start}"), &mut |_| {}).unwrap();
        try_all(runner, &opening);
        if solution_reaches_goal(runner, before) {
            return true;
        }
    }

    // Some ways need the messages in flight. Others need a new round, for which random moves rarely clear the way.
    let mut strategies = [(Vec::new(), Numbers(0)), (cleanup, Numbers(1))];
    for _ in 0..MAX_ATTEMPTS {
        for (opening, random) in &mut strategies {
            runner.act(&format!("goto {start}"), &mut |_| {}).unwrap();
            try_all(runner, opening);
            if random_moves_reach_goal(runner, before, random) {
                return true;
            }
        }
    }
    false
}

fn solution_reaches_goal(runner: &mut Runner, goals_before: usize) -> bool {
    let start = cursor(runner);
    for command in fresh_attempt(runner) {
        // The solution goes back between its endings. If some of its moves were impossible, that may be too far.
        let steps_back = command.strip_prefix("back ").map_or(0, |steps| steps.parse().unwrap());
        if cursor(runner) < start + steps_back {
            break;
        }
        _ = runner.act(&command, &mut |_| {});
        if goals_reached(runner) > goals_before {
            return true;
        }
    }
    false
}

fn random_moves_reach_goal(runner: &mut Runner, goals_before: usize, random: &mut Numbers) -> bool {
    for _ in 0..MOVES_PER_ATTEMPT {
        let commands = random_move(runner, random);
        try_all(runner, &commands);
        if goals_reached(runner) > goals_before {
            return true;
        }
        if runner.why_missed(&runner.facts()).is_some() {
            break;
        }
    }
    false
}

/// Runs the commands. One that is impossible now changes nothing.
fn try_all(runner: &mut Runner, commands: &[String]) {
    for command in commands {
        _ = runner.act(command, &mut |_| {});
    }
}

fn cursor(runner: &Runner) -> usize {
    runner.turn().unwrap().run.history().cursor()
}

fn goals_reached(runner: &Runner) -> usize {
    runner.aims().iter().filter(|(_, is_reached)| *is_reached).count()
}

/// Clears up, and repeats the events before the mission and each ending of its solution.
fn fresh_attempt(runner: &Runner) -> Vec<String> {
    let playthrough = runner.playthrough();
    let opening = playthrough.run.past(playthrough.scenes[runner.position().task].begin.moment).script();
    let solution = runner.task().lines().map(|command| command.line.to_string());

    let mut commands = clear_up(&runner.facts());
    commands.extend(opening.lines().filter(|line| !line.starts_with("cluster")).map(String::from));
    commands.extend(solution);
    commands
}

fn clear_up(facts: &Facts) -> Vec<String> {
    let mut commands = for_each_message("drop", facts);
    commands.push("restart all".into());
    commands
}

fn for_each_message(verb: &str, facts: &Facts) -> Vec<String> {
    facts.messages.iter().map(|flight| format!("{verb} {}", flight.letter.id())).collect()
}

fn random_move(runner: &Runner, random: &mut Numbers) -> Vec<String> {
    let facts = runner.facts();
    let node = random.one_of(&facts.nodes).id;

    match random.below(10) {
        0 => facts.down().iter().map(|node| format!("restart {node}")).collect(),
        1 => vec![format!("kill {node}")],
        2 => vec![format!("timeout {node}")],
        3 | 4 => vec![format!("request {node} Bobo")],
        5 => for_each_message("drop", &facts),
        6 => for_each_message("deliver", &facts),
        7 => Vec::from_iter(random.pick(&for_each_message("deliver", &facts))),
        _ => vec!["settle".into()],
    }
}
