//! Seeded experiments with Raft beside Multi-Paxos. Once every fault is repaired, the two should end alike.

use super::fair_comparison::{LOSS, Player, SLOW, answers, both};
use crate::common::tier::in_parallel;
use crate::screen::harness::lab;
use std::ops::Range;
use synod::expr::CompiledExpr;
use synod::model::Facts;

/// How an experiment has ended.
struct Ending {
    report: String,
    has_same_answers: bool,
    is_paxos_healthy: bool,
}

/// Sends a write, causes a fault while the write is in flight, and lets some phases pass.
fn write_with_fault(player: &mut Player) {
    let any_node = 1 + player.random.below(5) as u8;
    let leader = lab(&player.app).run.facts().newest_leader().map_or(any_node, |leader| leader.id.number());
    let progress = player.random.one_of(&["", "space", "space*3", "→", "→ space"]);
    player.press(&format!("{leader} c enter {progress}"));

    let faults = [
        (leader, "k"),
        (leader, "k k"),
        (any_node, "k"),
        (leader, "x [in the minority]"),
        (any_node, "x [Isolate]"),
        (any_node, LOSS),
        (any_node, SLOW),
    ];
    let (node, fault) = player.random.one_of(&faults);
    player.press(&format!("{node} {fault}"));

    let phases = 2 + player.random.below(7);
    player.press(&format!("→*{phases}"));
}

/// Whether there is one leader, and every node has applied all that is chosen.
fn is_healthy(paxos: &Facts) -> bool {
    let condition = "nodes|map(attribute='last_applied')|min == chosen|length and not violated";
    paxos.leaders().count() == 1
        && CompiledExpr::new(condition, paxos.profile, paxos.config.nodes).unwrap().holds(paxos).unwrap()
}

fn experiment(seed: u64) -> Ending {
    let mut player = Player::new("raft", seed);
    player.press("v [Compare runs] [Multi-Paxos]");
    player.play_until_idle();
    for _ in 0..2 + player.random.below(3) {
        write_with_fault(&mut player);
    }
    player.repair_all();

    let [raft, paxos] = both(&player.app);
    Ending {
        report: format!("{}\n  Raft {:?}\n  Multi-Paxos {:?}", player.keys, answers(&raft), answers(&paxos)),
        has_same_answers: answers(&raft) == answers(&paxos),
        is_paxos_healthy: is_healthy(&paxos),
    }
}

fn check(seeds: Range<u64>) {
    let endings = in_parallel(seeds, experiment);
    for ending in &endings {
        assert!(ending.is_paxos_healthy, "{}", ending.report);
    }

    let different: Vec<&str> =
        endings.iter().filter(|it| !it.has_same_answers).map(|it| &*it.report).collect();
    println!("{} of {} have different answers\n{}", different.len(), endings.len(), different.join("\n"));
    assert!(different.len() * 20 <= endings.len());
}

#[test]
fn the_proposals_of_several_slots_arrive_with_the_one_append_that_stands_for_them() {
    let ending = experiment(1052);
    assert!(ending.has_same_answers, "{}", ending.report);
}

/// A smaller sample would pass or fail by chance.
#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn clients_get_the_same_answers_in_95_percent_of_200_experiments() {
    check(0..200);
}
