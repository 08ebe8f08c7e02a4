//! Shrinks a failing run by delta debugging (Zeller and Hildebrandt, *Simplifying and Isolating Failure-Inducing Input*,
//! 2002): remove some events, replay the rest, and keep the result if it still fails.
//!
//! Message ids change when an event is removed, so a delivery is named by the event that sent its message.

use super::episode::paxos_value;
use super::plan::Variant;
use super::recovery::{self, Outcome};
use super::run::{Family, Run, Sent};
use crate::model::{AdminCommand, Event, NodeId, NodeSet};

/// Every stretch of up to this many events is tried, wherever it starts.
const MAX_WINDOW: usize = 3;

/// How a run fails.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Goal {
    Violation,
    /// A recovery after its last event is stuck.
    Stuck,
}

#[derive(Clone)]
enum Move {
    /// The delivery of a message, which was the `nth` of its kind that its cause sent to its receiver.
    Deliver {
        message: Sent,
        nth: usize,
    },
    Other(Event),
}

/// A move with its index in the run that it was taken from.
type Numbered = (usize, Move);

fn moves(run: &Run) -> Vec<Numbered> {
    let name = |event: &Event| {
        let Some(message) = run.messages.iter().find(|message| event.message() == Some(message.id)) else {
            return Move::Other(event.clone());
        };
        let earlier = run.messages.iter().take_while(|other| other.id != message.id);
        let nth = earlier.filter(|other| other.cause == message.cause && is_alike(other, message)).count();
        Move::Deliver { message: *message, nth }
    };
    run.events.iter().map(name).enumerate().collect()
}

fn is_alike(one: &Sent, other: &Sent) -> bool {
    (one.from, one.to, one.kind.line) == (other.from, other.to, other.kind.line)
}

/// Plays the moves that are possible. With `substitutes`, the newest similar message stands in for one that is no
/// longer sent.
async fn replay(start: &Run, moves: &[Numbered], substitutes: bool) -> Run {
    let mut run = start.clone();
    // For each event of the new run, its index in the old one.
    let mut origins = Vec::new();
    for (origin, next) in moves {
        let is_applied = match next {
            Move::Other(event) => run.apply(event.clone()).await,
            Move::Deliver { message, nth } => {
                let alike =
                    || (0..run.messages.len()).filter(|index| is_alike(&run.messages[*index], message));
                let same =
                    alike().filter(|index| origins[run.messages[*index].cause] == message.cause).nth(*nth);
                match same.or_else(|| alike().rfind(|index| substitutes && run.messages[*index].is_fresh)) {
                    Some(index) => run.deliver(index).await,
                    None => false,
                }
            }
        };
        if is_applied {
            origins.push(*origin);
        }
    }
    run
}

async fn fails(run: &Run, goal: Goal) -> bool {
    match goal {
        Goal::Violation => run.is_violated(),
        Goal::Stuck => matches!(recovery::after_outage(&mut run.clone()).await, Outcome::Stuck(_)),
    }
}

/// Whether the same events make the protocol fail without the injected bugs and the external server.
pub async fn fails_unchanged(variant: &Variant, run: &Run, goal: Goal) -> bool {
    let Some(start) = &variant.unchanged else { return true };
    // Two-phase commit blocks without its coordinator, even if a server reaches that state by other messages.
    let is_blocked = run.family == Family::TwoPhaseCommit && run.newest_leader(run.all()).is_none();
    goal == Goal::Stuck && is_blocked || fails(&replay(start, &moves(run), false).await, goal).await
}

/// Returns a run that fails in the same way, with fewer events and perhaps fewer nodes, and the index of its variant.
pub async fn shrink(
    variants: &[Variant],
    variant: usize,
    run: Run,
    goal: Goal,
    is_baseline: bool,
) -> (usize, Run) {
    let mut shrinker = Shrinker { variants, variant, run, goal, is_baseline };
    shrinker.remove_chunks().await;
    loop {
        let size = (shrinker.variant, shrinker.run.events.len());
        shrinker.remove_nodes().await;
        shrinker.remove_windows().await;
        if size == (shrinker.variant, shrinker.run.events.len()) {
            break;
        }
    }
    shrinker.renumber_requests().await;
    (shrinker.variant, shrinker.run)
}

struct Shrinker<'a> {
    variants: &'a [Variant],
    variant: usize,
    /// The smallest failing run so far.
    run: Run,
    goal: Goal,
    /// Whether the unchanged protocol fails too. If not, it must not fail in the shrunk run either.
    is_baseline: bool,
}

impl Shrinker<'_> {
    /// Keeps the run of these moves if it fails.
    async fn attempt(&mut self, variant: usize, moves: &[Numbered], substitutes: bool) -> bool {
        let cluster = &self.variants[variant];
        let run = replay(&cluster.start, moves, substitutes).await;
        let is_kept = fails(&run, self.goal).await
            && (self.is_baseline || !fails_unchanged(cluster, &run, self.goal).await);
        if is_kept {
            self.variant = variant;
            self.run = run;
        }
        is_kept
    }

    async fn remove(&mut self, start: usize, count: usize) -> bool {
        let mut rest = moves(&self.run);
        let removed = start..rest.len().min(start + count);
        rest.drain(removed.clone());
        let is_orphan = |(_, next): &Numbered| matches!(next, Move::Deliver { message, .. } if removed.contains(&message.cause));
        self.attempt(self.variant, &rest, false).await
            || rest.iter().any(is_orphan) && self.attempt(self.variant, &rest, true).await
    }

    /// Tries to remove halves, quarters and so on, from the end.
    async fn remove_chunks(&mut self) {
        let mut size = self.run.events.len() / 2;
        while size > MAX_WINDOW {
            for start in (0..self.run.events.len()).step_by(size).rev() {
                if start < self.run.events.len() {
                    self.remove(start, size).await;
                }
            }
            size /= 2;
        }
    }

    async fn remove_windows(&mut self) {
        for size in 1..=MAX_WINDOW {
            for start in (0..self.run.events.len()).rev() {
                if start + size <= self.run.events.len() {
                    self.remove(start, size).await;
                }
            }
        }
    }

    /// Tries the run in each smaller cluster, with each choice of the nodes that remain.
    async fn remove_nodes(&mut self) {
        let variants = self.variants;
        let current = &variants[self.variant];
        // Lists of members are not renamed.
        if current.features.members {
            return;
        }

        let all = self.run.all();
        let moves = moves(&self.run);
        for (index, smaller) in variants.iter().enumerate().filter(|(_, other)| is_smaller(other, current)) {
            let size = u32::from(smaller.setup.config.nodes);
            for bits in (0_u32..1 << all.len()).filter(|bits| bits.count_ones() == size) {
                let kept: NodeSet = all.iter().filter(|node| bits >> node.index() & 1 == 1).collect();
                let renamed = moves
                    .iter()
                    .filter_map(|(origin, next)| Some((*origin, rename(next, kept, &smaller.start)?)));
                if self.attempt(index, &renamed.collect::<Vec<_>>(), true).await {
                    return;
                }
            }
        }
    }

    /// Gives the requests that remain the values 1, 2, 3 or X, Y, Z. Equal ones stay equal only if the failure needs it.
    async fn renumber_requests(&mut self) {
        for keeps_equal in [false, true] {
            let moves = renumbered(&self.run, keeps_equal);
            if self.attempt(self.variant, &moves, false).await {
                return;
            }
        }
    }
}

/// Whether a variant differs from another only in having fewer nodes.
fn is_smaller(variant: &Variant, other: &Variant) -> bool {
    let mut resized = variant.setup.config;
    resized.nodes = other.setup.config.nodes;
    variant.setup.config.nodes < resized.nodes
        && resized == other.setup.config
        && variant.features == other.features
}

fn renumbered(run: &Run, keeps_equal: bool) -> Vec<Numbered> {
    let is_paxos = run.family == Family::Paxos;
    let mut moves = moves(run);
    let mut originals = Vec::new();

    for (_, next) in &mut moves {
        let Move::Other(Event::Request(_, command)) = next else { continue };
        if !is_paxos && !command.starts_with("x=") {
            continue;
        }

        let number = match originals.iter().position(|original| original == command) {
            Some(earlier) if keeps_equal => earlier,
            _ => {
                originals.push(command.clone());
                originals.len() - 1
            }
        };
        *command = if is_paxos { paxos_value(number) } else { format!("x={}", number + 1).into() };
    }
    moves
}

/// A move in a cluster of only the kept nodes, or `None` if it involves another one.
fn rename(next: &Move, kept: NodeSet, smaller: &Run) -> Option<Move> {
    let name = |node: NodeId| NodeId::new(kept.iter().position(|other| other == node)? as u8 + 1);
    let event = match next {
        Move::Deliver { message, nth } => {
            let message = Sent { from: name(message.from)?, to: name(message.to)?, ..*message };
            return Some(Move::Deliver { message, nth: *nth });
        }
        Move::Other(event) => event,
    };
    let node = name(event.node()?)?;
    Some(Move::Other(match event {
        Event::Fire(_, timer, choice) => Event::Fire(node, timer, choice.and_then(name)),
        Event::Request(_, command) if smaller.family == Family::TwoPhaseCommit => {
            Event::Request(node, smaller.transfer(command.rsplit('=').next()?.parse().ok()?))
        }
        Event::Request(_, command) => Event::Request(node, command.clone()),
        Event::Read(_, key, mode) => Event::Read(node, key.clone(), mode),
        Event::Again(number, _) => Event::Again(*number, node),
        Event::Crash(_) => Event::Crash(node),
        Event::Restart(_) => Event::Restart(node),
        Event::Order(_, AdminCommand::Transfer(to)) => Event::Order(node, AdminCommand::Transfer(name(*to)?)),
        Event::Order(_, command) => Event::Order(node, *command),
        _ => return None,
    }))
}
