//! Tries to win an exercise with its own moves: deliveries, and the kinds of command in its solution.
//!
//! This search shares no code with the one behind the hints, which may also use other keys.

use super::player::Player;
use crate::common::random::Rng;
use synod::model::Event;
use synod::sim::script::ScriptCommand;
use synod::teaching::lesson::Runner;

/// The attempts at a state that must have a win. They end at the first one.
pub const THOROUGH: usize = 1000;
/// The attempts at a state that must have none, all of which are played.
pub const BRIEF: usize = 50;
const MAX_RANDOM_MOVES: usize = 40;

/// Whether the task's own moves win the player's exercise after these moves from its start.
pub fn win_after(player: &Player, moves: &[Event], attempts: usize) -> bool {
    let mut copy = player.reopened();
    let runner = &mut copy.state.screens.lesson_mut().unwrap().runner;
    for event in moves {
        runner.run_command(&ScriptCommand::Event(event.clone()).to_string(), &mut |_| {}).unwrap();
    }
    let start = runner.learner_run().unwrap().run.history().cursor();
    let solution: Vec<String> = runner.task().commands().map(|command| command.command.to_string()).collect();

    let mut random = Rng(0);
    (0..attempts).any(|_| {
        runner.change_learner_run(|run| run.run(ScriptCommand::Goto(start), &mut |_| {})).unwrap();
        attempt(runner, &solution, &mut random)
    })
}

/// Makes some random moves, and then plays an end of the solution. A command that is impossible changes nothing.
fn attempt(runner: &mut Runner, solution: &[String], random: &mut Rng) -> bool {
    let random_moves = random.below(MAX_RANDOM_MOVES) >> random.below(4);
    for _ in 0..random_moves {
        let Some(command) = random.pick(&own_moves(runner, solution)) else { break };
        _ = runner.run_command(&command, &mut |_| {});
    }

    let ending = &solution[random.below(solution.len())..];
    for command in ending.iter().filter(|command| !["back", "goto"].contains(&verb(command))) {
        _ = runner.run_command(command, &mut |_| {});
    }
    runner.learner_run().unwrap().attempt.solved_after_events.is_some()
}

/// The commands that can be tried now. There are none once the attempt is decided.
fn own_moves(runner: &Runner, solution: &[String]) -> Vec<String> {
    let turn = runner.learner_run().unwrap();
    if turn.attempt.is_lost || turn.attempt.solved_after_events.is_some() {
        return Vec::new();
    }

    let cluster = turn.run.cluster();
    let drops = cluster.messages_in_flight().into_iter().map(|flight| Event::Drop(flight.message.id()));
    let events =
        cluster.enabled_events().into_iter().filter(|event| !matches!(event, Event::Drop(_))).chain(drops);
    let mut commands: Vec<String> = events.map(|event| event.to_string()).collect();

    let is_own = |word: &str| word == "deliver" || solution.iter().any(|command| verb(command) == word);
    commands.retain(|command| is_own(verb(command)));
    commands.extend(solution.iter().filter(|command| verb(command) == "request").cloned());
    commands
}

fn verb(command: &str) -> &str {
    command.split(' ').next().unwrap()
}
