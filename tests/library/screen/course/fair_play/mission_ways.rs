//! Tries to reach a goal of a mission from the learner's state. Missions have no computed hints that a test could follow.

use crate::common::random::Numbers;
use crate::screen::driver::{parse, send};
use synod::lesson::Runner;
use synod::tui::app::State;

const MAX_ATTEMPTS: usize = 3_000;
const MOVES_PER_ATTEMPT: usize = 10;

/// Whether random moves reach one more goal of the mission that is open in the lab, without going back any further.
pub fn reach_goal(mut state: State) -> bool {
    while state.screens.lab().is_some() {
        parse("esc").into_iter().for_each(|input| send(&mut state, input));
    }
    let runner = &mut state.screens.lesson_mut().unwrap().runner;
    let start = runner.turn().unwrap().run.history().cursor();
    let before = goals_reached(runner);

    let mut random = Numbers(0);
    for _ in 0..MAX_ATTEMPTS {
        runner.act(&format!("goto {start}"), &mut |_| {}).unwrap();
        for _ in 0..MOVES_PER_ATTEMPT {
            for command in random_move(runner, &mut random) {
                // A command that is impossible now changes nothing.
                _ = runner.act(&command, &mut |_| {});
            }
            if goals_reached(runner) > before {
                return true;
            }
            if runner.why_missed(&runner.facts()).is_some() {
                break;
            }
        }
    }
    false
}

fn goals_reached(runner: &Runner) -> usize {
    runner.aims().iter().filter(|(_, is_reached)| *is_reached).count()
}

fn random_move(runner: &Runner, random: &mut Numbers) -> Vec<String> {
    let facts = runner.facts();
    let node = random.one_of(&facts.nodes).id;
    let to_all_messages =
        |verb: &str| facts.messages.iter().map(|flight| format!("{verb} {}", flight.letter.id())).collect();

    match random.below(9) {
        0 => facts.down().iter().map(|node| format!("restart {node}")).collect(),
        1 => vec![format!("kill {node}")],
        2 => vec![format!("timeout {node}")],
        3 | 4 => vec![format!("request {node} Bobo")],
        5 => to_all_messages("drop"),
        6 => to_all_messages("deliver"),
        _ => vec!["settle".into()],
    }
}
