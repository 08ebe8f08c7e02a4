//! Injected Paxos bugs on random schedules: none panics, and each can be replayed. Their transcripts show which
//! guarantee they violate.

use crate::common::random::Rng;
use crate::common::tier::{by_tier, sample};
use synod::catalog::{self, Setup};
use synod::model::{BugEffect, Event, MinimalCounterexample, NodeId, Profile};
use synod::session::Session;
use synod::session::trace;
use synod::sim::parse;

/// The number and the length of random runs.
const SEEDS: u64 = by_tier(3, 24);
const MOVES: usize = 220;

fn profile() -> &'static Profile {
    catalog::protocol("paxos").unwrap().profile
}

fn session(line: &str) -> Session {
    let cluster = parse::parse_cluster(line).unwrap().unwrap();
    let mut setup = Setup::new(catalog::protocol("paxos").unwrap());
    setup.apply_command(&cluster).unwrap();
    Session::new(setup).unwrap()
}

fn violations(session: &Session) -> Vec<(&'static str, u64)> {
    session
        .cluster()
        .safety()
        .violations
        .iter()
        .map(|violation| (violation.guarantee, violation.step))
        .collect()
}

/// A random event, most often a delivery. `switches` also enables and disables bugs.
fn event(session: &Session, rng: &mut Rng, switches: bool) -> Option<Event> {
    let enabled = session.cluster().enabled_events();
    let mut some = |wanted: fn(&Event) -> bool| {
        let events: Vec<Event> = enabled.iter().filter(|event| wanted(event)).cloned().collect();
        rng.pick(&events)
    };
    let arrival = some(|event| matches!(event, Event::Deliver(_) | Event::Drop(_)));
    let timer = some(|event| matches!(event, Event::Timeout(..)));
    let up = some(|event| matches!(event, Event::Restart(_)));
    let down = some(|event| matches!(event, Event::Crash(_)));
    let message = match &arrival {
        Some(Event::Deliver(id) | Event::Drop(id)) => Some(*id),
        _ => None,
    };
    let node = NodeId::new(1 + rng.below(session.setup().config.nodes.into()) as u8).unwrap();
    let bugs: Vec<_> = profile().bugs().collect();
    let bug = rng.pick(&bugs).unwrap();
    match rng.below(64) {
        0..48 => arrival.or_else(|| Some(Event::Request(node, ["X", "Y", "Z"][rng.below(3)].into()))),
        48..53 => timer,
        53..56 => Some(Event::Request(node, ["X", "Y", "Z"][rng.below(3)].into())),
        56 => message.map(Event::Drop),
        57 => message.map(Event::Duplicate),
        58 => down,
        59..62 => up,
        62 if switches => Some(Event::InjectBug(bug)),
        63 if switches => Some(Event::FixBug(bug)),
        _ => None,
    }
}

fn run(line: &str, seed: u64, switches: bool) -> Session {
    let (mut session, mut numbers) = (session(line), Rng(seed));
    if seed % 3 == 2 && session.setup().config.nodes >= 3 {
        for plant in ["plant n1 promised=2.n3 accepted=1.n1:X", "plant n2 accepted=2.n3:Y"] {
            session.read(plant, &mut |_| {}).unwrap();
        }
    }
    for _ in 0..MOVES {
        if let Some(event) = event(&session, &mut numbers, switches) {
            // Some events are refused, such as a request to a node that is down.
            let _ = session.apply(&event, &mut |_| {});
        }
    }
    session
}

/// Checks that a saved run replays to the same states.
fn replays(run: &Session, line: &str) {
    let script = run.script();
    let mut again = session(script.lines().next().unwrap());
    for line in script.lines().skip(1) {
        again.read(line, &mut |_| {}).unwrap_or_else(|stop| panic!("`{line}`: {stop:?}\n{script}"));
    }
    assert_eq!(run.cluster().fingerprint(), again.cluster().fingerprint(), "{line}");
    assert_eq!(violations(run), violations(&again), "{line}");
    let traces = [run, &again].map(|run| trace::trace(run.history(), run.history().cursor()));
    assert_eq!(traces[0], traces[1], "{line}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn no_bug_panics_or_replays_differently() {
    for bug in sample(profile().bugs(), 2) {
        let name = bug.name;
        let only_ends = |row: &MinimalCounterexample| matches!(row.effect, BugEffect::DeadEnd(_));
        for seed in 0..by_tier(1, SEEDS) {
            let nodes = 3 + seed % 3;
            let option = ["", " option=accepted_to=everyone", " option=refusals=off"][seed as usize % 3];
            let line = format!("cluster paxos nodes={nodes} seed={seed} break={name}{option}");
            let run = run(&line, seed, false);
            if profile().counterexamples_of(bug).all(only_ends) {
                assert_eq!(violations(&run), [], "{line}: a dead end is all that it makes");
            }
            replays(&run, &line);
        }
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn bugs_may_be_switched_on_and_off_in_any_mixture() {
    for seed in 0..4 * SEEDS {
        let line = format!("cluster paxos nodes={} seed={seed}", 1 + seed % 5);
        replays(&run(&line, seed, true), &line);
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_correct_protocol_is_safe_when_acceptors_notify_every_node() {
    let mut useful = 0;
    for seed in 0..4 * SEEDS {
        let line = format!("cluster paxos nodes={} seed={seed} option=accepted_to=everyone", 3 + seed % 3);
        let run = run(&line, seed, false);
        assert_eq!(violations(&run), [], "{line}");
        useful += u64::from(synod::protocol::paxos::paxos_record(&run.facts().safety).decided.len() == 1);
        replays(&run, &line);
    }
    assert!(useful > 2 * SEEDS, "only {useful} of {} announce a value", 4 * SEEDS);
}
