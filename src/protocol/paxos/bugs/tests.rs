//! With no bug enabled, the handlers with bugs must behave exactly like the correct ones.

use crate::model::{BugSet, Config, NodeId, NodeSet};
use crate::protocol::paxos::{Paxos, RETRY, rules};
use crate::protocol::{Effect, Effects, Input, Protocol, World};
use crate::util::rng::Rng;
use std::collections::BTreeSet;

const RUNS: u64 = 100;
const STEPS_PER_RUN: usize = 120;

/// Runs a random schedule with lost, duplicated and reordered messages, and collects the rules that the nodes follow.
fn compare_random_run(seed: u64, followed: &mut BTreeSet<&'static str>) {
    let size = 1 + (seed % 5) as u8;
    let mut config = Config::default();
    config.nodes = size;
    let world = World {
        config,
        injected_bugs: BugSet::default(),
        live: NodeSet::full(size),
        now: 0,
        has_run_begun: true,
    };

    let mut rng = Rng::new(seed);
    let mut nodes: Vec<Paxos> = config.node_ids().map(|id| Paxos { id, ..Paxos::default() }).collect();
    let mut in_flight: Vec<(NodeId, Input<Paxos>)> = Vec::new();

    for _ in 0..STEPS_PER_RUN {
        let id = nodes[rng.below(nodes.len())].id;

        if rng.below(40) == 0 {
            let node = &mut nodes[id.index()];
            node.set_next_round(node.epoch() + 2).unwrap();
        }

        // Restart a node, fire its timer, send it a request, duplicate a message, or most often deliver one.
        let (stepping, input) = match rng.below(30) {
            0 => {
                let disk = nodes[id.index()].disk.clone();
                nodes[id.index()] = Paxos::boot(id, disk, &mut Effects::new(id, None, world));
                continue;
            }
            1 => (id, Input::Timeout(&RETRY, None)),
            choice if choice == 2 || in_flight.is_empty() => {
                (id, Input::Request(["X", "Y", "Z"][rng.below(3)].into(), 1))
            }
            3..=6 => in_flight[rng.below(in_flight.len())].clone(),
            _ => in_flight.swap_remove(rng.below(in_flight.len())),
        };

        for effect in step_both(&mut nodes[stepping.index()], input, world, seed) {
            match effect {
                Effect::Send { to, message } => {
                    in_flight.push((to, Input::Receive { from: stepping, message }))
                }
                Effect::Because(reason) => {
                    followed.insert(reason.rule.name);
                }
                _ => {}
            }
        }
    }
}

/// Runs one input through both sets of handlers, compares the results, and returns the effects.
fn step_both(node: &mut Paxos, input: Input<Paxos>, world: World, seed: u64) -> Vec<Effect<Paxos>> {
    let mut buggy_node = node.clone();
    let mut actual = Effects::new(node.id, None, world);
    buggy_node.note_round(&input);
    super::step(&mut buggy_node, input.clone(), &mut actual);

    let mut expected = Effects::new(node.id, None, world);
    node.step(input, &mut expected);

    assert_eq!(&buggy_node, node, "seed {seed}");
    assert_eq!(format!("{:?}", actual.list), format!("{:?}", expected.list), "seed {seed}");
    expected.list
}

#[test]
fn both_paths_agree_when_no_bug_is_enabled() {
    let mut followed = BTreeSet::new();
    for seed in 0..RUNS {
        compare_random_run(seed, &mut followed);
    }

    // These four need a restart's effects, another option, or a bug.
    let out_of_reach = ["restart", "no-refusals", "decision-differs", "refusal-unfounded"];
    for rule in rules::ALL.iter().filter(|rule| !out_of_reach.contains(&rule.name)) {
        assert!(followed.contains(rule.name), "no run reached the rule {}", rule.name);
    }
}
