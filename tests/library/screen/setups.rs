//! The states of the lab from which many tests start. The driver reaches one with `<name>`.
//!
//! A set-up names its goal and not a number of phases, so that it still holds when `→` stops at other places.

use super::driver::{press, press_without_frames};
use crate::common::tier::is_small;
use synod::model::{Activity, Facts, RequestStatus};
use synod::tui::app::State;

/// More phases than any set-up needs.
const MAX_PHASES: usize = 12;

/// Presses the first keys of a set-up, and then `→` until its goal is reached.
#[track_caller]
pub fn play(state: &mut State, name: &str) {
    let (first_keys, is_reached): (&str, fn(&Facts) -> bool) = match name {
        "elect-leader" => ("", has_leader),
        "commit-write" => ("c enter", is_last_request_confirmed),
        "send-proposal" => ("", is_proposal_in_flight),
        "decide-value" => ("", do_all_nodes_know),
        _ => panic!("there is no set-up <{name}>"),
    };

    // None of these keys reads a frame.
    let press: fn(&mut State, &str) = if is_small() { press_without_frames } else { press };
    press(state, first_keys);
    for _ in 0..MAX_PHASES {
        if is_reached(state.screens.lab().unwrap().run.facts()) {
            return;
        }
        press(state, "→");
    }
    panic!("<{name}> did not reach its goal:\n{}", state.screens.lab().unwrap().run.session().script());
}

fn has_leader(facts: &Facts) -> bool {
    facts.newest_leader().is_some()
}

fn is_last_request_confirmed(facts: &Facts) -> bool {
    facts
        .clients
        .newest_first()
        .next()
        .is_some_and(|(_, request)| matches!(request.status, RequestStatus::Acknowledged(_)))
}

fn is_proposal_in_flight(facts: &Facts) -> bool {
    facts.messages.iter().any(|flight| flight.message.kind().script_name == "propose")
}

fn do_all_nodes_know(facts: &Facts) -> bool {
    facts.nodes.iter().all(|node| node.status.activity == Activity::Decided)
}
