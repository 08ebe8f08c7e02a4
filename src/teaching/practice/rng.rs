//! The random choices that the generators of questions share.

use crate::model::{Activity, NodeFacts, NodeId, majority_size};
use crate::sim::Simulation;

pub(crate) use crate::util::rng::Rng;

/// A random running node. `None` unless a majority would still be running without it.
pub(crate) fn random_expendable_node(rng: &mut Rng, sim: &dyn Simulation) -> Option<NodeId> {
    let up: Vec<NodeId> = sim.config().node_ids().filter(|node| sim.node(*node).up).collect();
    let node = *rng.pick(&up)?;

    let majority = majority_size(sim.config().nodes.into());
    if up.len() > majority { Some(node) } else { None }
}

/// A random running node among those that believe that they lead.
pub(crate) fn random_leader(rng: &mut Rng, sim: &dyn Simulation) -> Option<NodeId> {
    let leaders: Vec<NodeId> =
        sim.config().node_ids().filter(|node| is_running_leader(&sim.node(*node))).collect();
    rng.pick(&leaders).copied()
}

pub(super) fn is_running_leader(node: &NodeFacts) -> bool {
    node.up && node.status.activity == Activity::Leading
}

/// A random amount for a bank account: 10, 20 and so on up to 90.
pub(super) fn random_amount(rng: &mut Rng) -> usize {
    10 * (1 + rng.below(9))
}

/// One of the choices, each with a chance that is proportional to its weight.
pub(super) fn pick_weighted<T: Copy, const N: usize>(rng: &mut Rng, choices: &[(T, usize); N]) -> T {
    let weights = choices.map(|(_, weight)| weight);
    let (choice, _) = choices[rng.weighted_index(&weights)];
    choice
}

/// Puts items in a random order.
pub(super) fn shuffle<T>(rng: &mut Rng, items: &mut [T]) {
    items.sort_by_cached_key(|_| rng.next_u64());
}
