//! Tries to win an exercise with deliveries alone. The hints may start a new round although that is not necessary.

use super::player::Player;
use crate::common::random::Numbers;
use synod::model::Event;
use synod::sim::script::ScriptCommand;

const MAX_ATTEMPTS: usize = 500;
const MAX_DELIVERIES: usize = 40;

/// Whether random deliveries win the player's exercise after these moves from its start.
pub fn win_after(player: &Player, moves: &[Event]) -> bool {
    let mut copy = player.reopened();
    let page = copy.state.screens.lesson_mut().unwrap();
    for event in moves {
        page.runner.act(&ScriptCommand::Event(event.clone()).to_string(), &mut |_| {}).unwrap();
    }
    let start = page.runner.turn().unwrap().run.history().cursor();

    let mut random = Numbers(0);
    for _ in 0..MAX_ATTEMPTS {
        page.runner.change(|run| run.run(ScriptCommand::Goto(start as u64), &mut |_| {})).unwrap();
        for _ in 0..MAX_DELIVERIES {
            let Some(flight) = random.pick(&page.runner.facts().messages) else { break };
            // A blocked message stays in flight.
            _ = page.runner.act(&format!("deliver {}", flight.letter.id()), &mut |_| {});
            if page.is_reached() {
                return true;
            }
        }
    }
    false
}
