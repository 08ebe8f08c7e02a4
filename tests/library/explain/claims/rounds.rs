//! Checks what the round tracker says in words, in runs with injected bugs, lost disks and competing proposers.

use super::runs::{self, Run};
use crate::common::random::Rng;
use crate::common::tier::by_tier;
use crate::screen::harness::session;
use crate::screen::picture::overview::argument;
use crate::screen::words::narration::OVERTAKEN;
use synod::diagram::overview;
use synod::model::overview::{RoundState, TrackedRound};
use synod::model::{Datum, Event, NodeNames, NodeSet, labels};
use synod::sim::Simulation;

/// How many events a blocked participant is watched for.
const PATIENCE: usize = 40;

/// Checks that the participants which are called blocked stay in doubt. Returns how many rounds were blocked.
fn check_blocked(sim: &dyn Simulation, context: &str) -> usize {
    let mut checked = 0;
    for round in overview::of(&sim.facts()).rounds {
        let Some(blocked) = blocked_nodes(&round) else { continue };
        let mut future = sim.fork();
        for _ in 0..PATIENCE {
            let Some((event, time)) = future.next_event() else { break };
            future.apply(&event, time).unwrap();
        }

        let in_doubt = format!("{}:yes", argument(&round.title, "index"));
        for node in blocked.iter() {
            let states = future.node(node).field("transactions").unwrap().items().unwrap();
            assert!(
                states.iter().any(|state| state.to_string() == in_doubt),
                "{context}: {node} was not blocked"
            );
        }
        checked += 1;
    }
    checked
}

fn blocked_nodes(round: &TrackedRound) -> Option<NodeSet> {
    let RoundState::Stuck(why) = &round.state else { return None };
    let Datum::Nodes(nodes) = argument(why, "names") else { return None };
    (why.key == "tracker.blocked").then_some(nodes)
}

/// Checks that each slot's round names a value that its leader proposed there. Returns the number of those rounds.
fn check_slots(run: &Run, context: &str) -> usize {
    let mut checked = 0;
    for (number, facts) in run.states.iter().enumerate() {
        for round in overview::of(facts).rounds.iter().filter(|round| round.title.key == "tracker.slot") {
            let mut sent = run.steps[..number].iter().flat_map(|step| &step.sent);
            let value = argument(&round.title, "value").to_string();
            let is_proposed = sent.any(|message| {
                (message.kind().script_name, Some(message.from())) == ("propose", round.owner)
                    && message.field("slot") == Some(argument(&round.title, "index"))
                    && message.field("value").is_some_and(|it| {
                        labels::short_command(&it.to_string(), NodeNames::STANDARD) == value
                            || !it.is_truthy()
                    })
            });
            assert!(is_proposed, "{context}, step {number}: {:?}", round.title);
            checked += 1;
        }
    }
    checked
}

#[test]
fn a_blocked_participant_stays_in_doubt_while_the_coordinator_is_down() {
    let mut checked = 0;
    for seed in runs::seeds(by_tier(4, 300)) {
        let run = Run::random("two-phase-commit", seed, &mut Rng(seed));
        let history = run.session.history();
        for moment in history.path(history.cursor()) {
            let (mut sim, _) = history.replay(moment);
            // This fails if the coordinator is already down.
            let crash = Event::Crash(sim.facts().nodes[0].id);
            sim.apply(&crash, sim.time()).ok();
            checked += check_blocked(&*sim, &format!("seed {seed}, step {}", sim.step_count()));
        }
    }
    assert!(checked > 0);
}

#[test]
fn a_participant_that_may_abort_alone_is_not_blocked() {
    let script = ["request n1 n2-=30 n3+=30", "deliver n1>n2", "deliver n1>n3", "crash n1"];
    let blocked = |bugs| check_blocked(session("two-phase-commit", bugs, &script).cluster(), "script");
    assert_eq!((blocked(&[]), blocked(&["abort-alone"])), (1, 0));
}

#[test]
fn the_round_of_a_slot_names_the_value_that_its_leader_proposed() {
    let overtaken = format!("{OVERTAKEN}; heal; deliver n2>n1 decide");
    let lines: Vec<&str> = overtaken.split("; ").collect();
    assert!(check_slots(&Run::of(session("multi-paxos", &[], &lines), false), &overtaken) > 0);

    for seed in runs::seeds(by_tier(2, 200)) {
        let run = Run::random("multi-paxos", seed, &mut Rng(seed));
        if !run.is_given {
            check_slots(&run, &format!("seed {seed}"));
        }
    }
}
