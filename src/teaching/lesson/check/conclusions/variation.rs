//! Varies a solution as learners do: they take detours, press a key twice, leave moves out, change their order,
//! choose other nodes, or leave the solution and improvise.

use super::game::{Move, ReplayableTask};
use crate::model::{Event, NodeId, NodeSet, PartitionGroups};
use crate::sim::script::{MessageSelector, ScriptCommand};
use crate::util::rng::Rng;

/// Changes a script at a position, which may be its end.
type Edit = fn(&mut Vec<Move>, usize, &ReplayableTask<'_>, &mut Rng);

const EDITS: [Edit; 8] =
    [take_detour, insert_turn, act_and_wait, wait, repeat_action, leave_out, reorder, swap_nodes];
/// The most edits in one variant.
const MAX_EDITS: usize = 4;
/// The most moves that one edit adds at random or leaves out.
const MAX_MOVES: usize = 3;
/// The most scheduled events that a learner waits for at a time.
const MAX_STEPS: usize = 30;
/// How often a variant that has not won goes on with a second attempt, in percent.
const RETRY_PERCENT: usize = 25;
/// How often a variant leaves the solution for good, in percent, and how many turns it then takes.
const IMPROVISE_PERCENT: usize = 30;
const IMPROVISED_TURNS: usize = 5;

pub(super) fn vary(solution: &[Move], game: &ReplayableTask<'_>, rng: &mut Rng) -> Vec<Move> {
    if rng.chance(IMPROVISE_PERCENT) {
        return improvise(solution, game, rng);
    }

    let mut script = solution.to_vec();
    for _ in 0..=rng.below(MAX_EDITS) {
        let edit = EDITS[rng.below(EDITS.len())];
        let position = rng.below(script.len() + 1);
        edit(&mut script, position, game, rng);
    }

    // These moves are played only if the edits have led astray.
    if rng.chance(RETRY_PERCENT) {
        let rest = &game.solution[rng.below(game.solution.len() + 1)..];
        for action in rest.iter().filter(|made| is_action(made)) {
            script.extend([Move::DeliverAmong(game.nodes()), action.clone()]);
        }
        script.push(Move::DeliverAmong(game.nodes()));
    }
    script
}

/// Follows a solution for a while or not at all, and then lets random nodes take turns.
fn improvise(solution: &[Move], game: &ReplayableTask<'_>, rng: &mut Rng) -> Vec<Move> {
    let kept = if rng.chance(50) { 0 } else { rng.below(solution.len() + 1) };
    let mut script = solution[..kept].to_vec();
    for _ in 0..IMPROVISED_TURNS {
        script.extend(turn(game, rng));
    }
    script
}

/// A random node does a few of the things that any node does in the author's solution, and mostly gets through to a
/// majority. Single random events would hardly ever add up to an election or a commit.
fn turn(game: &ReplayableTask<'_>, rng: &mut Rng) -> Vec<Move> {
    let node = game.random_node(rng);
    let actions: Vec<&Move> = game.solution.iter().filter(|made| is_action(made)).collect();
    let first = rng.below(actions.len().max(1));

    let mut moves = Vec::new();
    for mut action in actions.into_iter().skip(first).take(2 + rng.below(2)).cloned() {
        // A partition is not the action of one node, and stays as it is.
        if let Move::Command(ScriptCommand::Event(event)) = &mut action
            && event.node().is_some()
        {
            rename_nodes(event, |_| node, game);
        }
        moves.push(action);
        if rng.chance(75) {
            moves.push(Move::DeliverAmong(majority_with(node, game, rng)));
        }
    }

    if moves.is_empty() || rng.chance(50) {
        moves.extend([
            Move::Random { seed: rng.next_u64() },
            Move::DeliverAmong(majority_with(node, game, rng)),
        ]);
    }
    moves
}

fn majority_with(node: NodeId, game: &ReplayableTask<'_>, rng: &mut Rng) -> NodeSet {
    let others = rng.shuffled(game.nodes().iter().filter(|other| *other != node));
    std::iter::once(node).chain(others).take(game.nodes().majority_size()).collect()
}

fn insert_turn(script: &mut Vec<Move>, position: usize, game: &ReplayableTask<'_>, rng: &mut Rng) {
    script.splice(position..position, turn(game, rng));
}

/// Whether a move is one such as a request or a crash, which does not depend on the messages in flight.
fn is_action(made: &Move) -> bool {
    matches!(made, Move::Command(ScriptCommand::Event(_)) | Move::BackTo { .. })
}

fn take_detour(script: &mut Vec<Move>, position: usize, _: &ReplayableTask<'_>, rng: &mut Rng) {
    for _ in 0..=rng.below(MAX_MOVES) {
        script.insert(position, Move::Random { seed: rng.next_u64() });
    }
}

fn act_and_wait(script: &mut Vec<Move>, position: usize, game: &ReplayableTask<'_>, rng: &mut Rng) {
    wait(script, position, game, rng);
    script.insert(position, Move::Random { seed: rng.next_u64() });
}

/// Holds the step key down.
fn wait(script: &mut Vec<Move>, position: usize, game: &ReplayableTask<'_>, rng: &mut Rng) {
    if game.is_mission() && rng.chance(50) {
        script.splice(position..position, vec![Move::Step; 1 + rng.below(MAX_STEPS)]);
    } else {
        script.insert(position, Move::DeliverAmong(game.nodes()));
    }
}

/// Repeats the last action before the position. A mission may be rewound there instead.
fn repeat_action(script: &mut Vec<Move>, position: usize, game: &ReplayableTask<'_>, rng: &mut Rng) {
    if game.is_mission() && rng.chance(50) {
        script.insert(position, Move::BackTo { kept: rng.below(position + 1) });
    } else if let Some(index) = script[..position].iter().rposition(is_action) {
        script.insert(index, script[index].clone());
    }
}

fn leave_out(script: &mut Vec<Move>, position: usize, _: &ReplayableTask<'_>, rng: &mut Rng) {
    let end = script.len().min(position + 1 + rng.below(MAX_MOVES));
    script.drain(position..end);
}

fn reorder(script: &mut Vec<Move>, position: usize, _: &ReplayableTask<'_>, rng: &mut Rng) {
    if position < script.len() {
        let moved = script.remove(position);
        script.insert(rng.below(script.len() + 1), moved);
    }
}

/// Lets two nodes trade places, in the whole script or from the position on.
#[expect(clippy::ptr_arg, reason = "all edits have the same type")]
fn swap_nodes(script: &mut Vec<Move>, position: usize, game: &ReplayableTask<'_>, rng: &mut Rng) {
    let (first, second) = (game.random_node(rng), game.random_node(rng));
    let swap = |node: NodeId| match node {
        _ if node == first => second,
        _ if node == second => first,
        _ => node,
    };

    let start = if rng.chance(50) { 0 } else { position };
    for made in &mut script[start..] {
        match made {
            Move::Command(ScriptCommand::Message(_, MessageSelector::Route { from, to, .. })) => {
                (*from, *to) = (swap(*from), swap(*to));
            }
            Move::Command(ScriptCommand::Event(event)) => rename_nodes(event, swap, game),
            _ => {}
        }
    }
}

fn rename_nodes(event: &mut Event, rename: impl Fn(NodeId) -> NodeId, game: &ReplayableTask<'_>) {
    match event {
        Event::Timeout(node, ..) | Event::Crash(node) | Event::Restart(node) => *node = rename(*node),
        Event::Request(node, _) if rename(*node) != *node => *event = game.request_event(rename(*node)),
        Event::Partition(PartitionGroups(sides)) => {
            for side in sides {
                *side = side.iter().map(&rename).collect();
            }
        }
        _ => {}
    }
}
