//! Shrinks a failing run by delta debugging (Zeller and Hildebrandt, *Simplifying and Isolating Failure-Inducing Input*,
//! 2002): remove some events, replay the rest, and keep the result if it still fails.
//!
//! Message ids change when an event is removed. So the events are first converted to [`Move`]s, in which a delivery
//! refers to the event that sent its message.
//!
//! Large chunks are removed first. Then nodes and short stretches of events are removed in turn, until neither helps.
//! Last, the remaining requests get simple values.
//!
//! A [`Variant`] is one of the clusters that the search tries, so removing nodes moves the run to a smaller variant.
//! The *unchanged* protocol is the one without the injected bugs or the learner's server. If that survives the
//! original run, it must survive the shrunk run too, or the result would no longer show what the change breaks.

use super::plan::{Variant, VariantRun};
use crate::model::{AdminCommand, Command, Event, Family, NodeId, NodeSet};
use crate::search::recovery::run::{Run, SentMessage, paxos_value};
use crate::search::recovery::{self, Outcome};
use std::ops::Range;

/// Every stretch of up to this many events is tried, wherever it starts.
const MAX_WINDOW: usize = 3;

/// How a run fails.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum FailureKind {
    /// Its last event violates a guarantee.
    Violation,
    /// A recovery after its last event is stuck.
    Stuck,
}

/// An event in a form that can be replayed in a different run.
struct Move {
    /// The index of the event in the run that it was taken from.
    origin: usize,
    kind: MoveKind,
}

enum MoveKind {
    /// The delivery of a message. Its cause had sent `nth` [similar](is_similar) messages before it.
    Deliver {
        message: SentMessage,
        nth: usize,
    },
    Other(Event),
}

/// What a replay does with the delivery of a message that is no longer sent.
#[derive(Clone, Copy, PartialEq)]
enum MissingMessage {
    Skip,
    /// The newest similar message in flight is delivered instead.
    Substitute,
}

/// What renumbering does with requests that have the same command.
#[derive(Clone, Copy, PartialEq)]
enum EqualRequests {
    MakeDistinct,
    KeepEqual,
}

/// Returns a run that fails in the same way, with fewer events and perhaps fewer nodes.
///
/// `is_baseline` says whether the unchanged protocol fails too. If not, it must not fail in the shrunk run either.
pub async fn shrink(
    variants: &[Variant],
    failing: VariantRun,
    goal: FailureKind,
    is_baseline: bool,
) -> VariantRun {
    let mut shrinker =
        Shrinker { variants, variant: failing.variant_index, run: failing.run, goal, is_baseline };
    shrinker.remove_chunks().await;

    loop {
        let variant_before = shrinker.variant;
        let length_before = shrinker.run.events.len();
        shrinker.remove_nodes().await;
        shrinker.remove_windows().await;
        if shrinker.variant == variant_before && shrinker.run.events.len() == length_before {
            break;
        }
    }

    shrinker.renumber_requests().await;
    VariantRun { variant_index: shrinker.variant, run: shrinker.run }
}

/// Whether the same events make the protocol fail without the injected bugs and the external server.
pub async fn fails_without_change(variant: &Variant, run: &Run, goal: FailureKind) -> bool {
    // If there is no change, the run itself is one of the unchanged protocol.
    let Some(start) = &variant.bug_free_run else { return true };

    // Two-phase commit blocks without its coordinator, even if a server reaches that state by other messages.
    let lacks_coordinator =
        run.family == Family::TwoPhaseCommit && run.newest_leader(run.node_ids()).is_none();
    if goal == FailureKind::Stuck && lacks_coordinator {
        return true;
    }

    let unchanged = replay(start, &moves_of(run), MissingMessage::Skip).await;
    fails(&unchanged, goal).await
}

async fn fails(run: &Run, goal: FailureKind) -> bool {
    match goal {
        FailureKind::Violation => run.is_violated(),
        FailureKind::Stuck => {
            matches!(recovery::recover_after_outage(&mut run.clone()).await, Outcome::Stuck(_))
        }
    }
}

struct Shrinker<'a> {
    variants: &'a [Variant],
    /// The index of the variant that `run` belongs to.
    variant: usize,
    /// The smallest failing run so far.
    run: Run,
    goal: FailureKind,
    is_baseline: bool,
}

impl Shrinker<'_> {
    /// Tries to remove halves, quarters and so on, from the end.
    async fn remove_chunks(&mut self) {
        let mut size = self.run.events.len() / 2;
        while size > MAX_WINDOW {
            for start in (0..self.run.events.len()).step_by(size).rev() {
                // A removal also removes the events that depend on it, so the run may end before `start` by now.
                if start < self.run.events.len() {
                    self.try_removing(start, size).await;
                }
            }
            size /= 2;
        }
    }

    /// Tries to remove every short stretch of events, from the end.
    async fn remove_windows(&mut self) {
        for size in 1..=MAX_WINDOW {
            for start in (0..self.run.events.len()).rev() {
                if start + size <= self.run.events.len() {
                    self.try_removing(start, size).await;
                }
            }
        }
    }

    /// Removes `count` events from `start` on, if the run fails without them too.
    async fn try_removing(&mut self, start: usize, count: usize) {
        let mut moves = moves_of(&self.run);
        let removed = start..moves.len().min(start + count);
        moves.drain(removed.clone());

        let still_fails = self.try_moves(self.variant, &moves, MissingMessage::Skip).await;
        if still_fails {
            return;
        }

        // The removed events may have sent a message that is needed, although a similar one would do.
        if moves.iter().any(|later| later.delivers_message_from(&removed)) {
            self.try_moves(self.variant, &moves, MissingMessage::Substitute).await;
        }
    }

    /// Tries the run in each smaller cluster, with each choice of the nodes that remain.
    async fn remove_nodes(&mut self) {
        let variants = self.variants;
        let current = &variants[self.variant];
        // The nodes in a list of members would have to be renamed too.
        if current.event_kinds.member_changes {
            return;
        }

        let nodes = self.run.node_ids();
        let moves = moves_of(&self.run);
        for (index, variant) in variants.iter().enumerate() {
            if !is_smaller(variant, current) {
                continue;
            }
            let size = usize::from(variant.setup.config.nodes);
            for kept in nodes.subsets().filter(|subset| subset.len() == size) {
                let renamed: Vec<Move> =
                    moves.iter().filter_map(|old_move| old_move.renamed(kept, &variant.empty_run)).collect();
                let still_fails = self.try_moves(index, &renamed, MissingMessage::Substitute).await;
                if still_fails {
                    return;
                }
            }
        }
    }

    /// Gives the requests that remain the values 1, 2, 3 or X, Y, Z. Equal ones stay equal only if the failure needs it.
    async fn renumber_requests(&mut self) {
        for equal_requests in [EqualRequests::MakeDistinct, EqualRequests::KeepEqual] {
            let moves = renumbered_moves(&self.run, equal_requests);
            let still_fails = self.try_moves(self.variant, &moves, MissingMessage::Skip).await;
            if still_fails {
                return;
            }
        }
    }

    /// Replays moves in the variant with this index, and keeps the run if it still fails. Returns whether it does.
    async fn try_moves(&mut self, index: usize, moves: &[Move], missing: MissingMessage) -> bool {
        let variant = &self.variants[index];
        let run = replay(&variant.empty_run, moves, missing).await;
        if !fails(&run, self.goal).await {
            return false;
        }
        if !self.is_baseline && fails_without_change(variant, &run, self.goal).await {
            return false;
        }

        self.variant = index;
        self.run = run;
        true
    }
}

fn moves_of(run: &Run) -> Vec<Move> {
    let events = run.events.iter().enumerate();
    events.map(|(origin, event)| Move { origin, kind: move_kind(run, event) }).collect()
}

fn move_kind(run: &Run, event: &Event) -> MoveKind {
    let Some(index) = run.messages.iter().position(|message| event.message() == Some(message.id)) else {
        return MoveKind::Other(event.clone());
    };

    let message = run.messages[index];
    let earlier = run.messages[..index].iter();
    let nth = earlier
        .filter(|other| {
            other.sending_event_index == message.sending_event_index && is_similar(other, &message)
        })
        .count();
    MoveKind::Deliver { message, nth }
}

/// Whether two messages are of the same kind and on the same link.
fn is_similar(a: &SentMessage, b: &SentMessage) -> bool {
    a.from == b.from && a.to == b.to && a.kind.script_name == b.kind.script_name
}

/// The indexes of the messages of a run that are similar to this one.
fn similar_messages(run: &Run, message: &SentMessage) -> impl DoubleEndedIterator<Item = usize> {
    (0..run.messages.len()).filter(move |index| is_similar(&run.messages[*index], message))
}

/// Plays the moves that are possible, and skips the others.
async fn replay(start: &Run, moves: &[Move], missing: MissingMessage) -> Run {
    let mut run = start.clone();
    // For each event of the new run, its index in the old one.
    let mut origins = Vec::new();

    for old_move in moves {
        let is_applied = match &old_move.kind {
            MoveKind::Other(event) => run.apply(event.clone()).await,
            MoveKind::Deliver { message, nth } => {
                let mut counterpart = same_message(&run, &origins, message, *nth);
                if counterpart.is_none() && missing == MissingMessage::Substitute {
                    counterpart = newest_similar_in_flight(&run, message);
                }

                let Some(index) = counterpart else { continue };
                run.deliver(index).await
            }
        };
        if is_applied {
            origins.push(old_move.origin);
        }
    }
    run
}

/// Finds a message of the old run in a replay: the `nth` similar one that the same event has sent. `origins` has the old
/// index of each event of the replay.
fn same_message(replay: &Run, origins: &[usize], old_message: &SentMessage, nth: usize) -> Option<usize> {
    similar_messages(replay, old_message)
        .filter(|index| {
            origins[replay.messages[*index].sending_event_index] == old_message.sending_event_index
        })
        .nth(nth)
}

fn newest_similar_in_flight(run: &Run, message: &SentMessage) -> Option<usize> {
    similar_messages(run, message).rfind(|index| run.messages[*index].is_in_flight)
}

/// Whether a variant differs from another only in having fewer nodes.
fn is_smaller(variant: &Variant, other: &Variant) -> bool {
    let has_fewer_nodes = variant.setup.config.nodes < other.setup.config.nodes;
    let mut resized = variant.setup.config;
    resized.nodes = other.setup.config.nodes;
    has_fewer_nodes && resized == other.setup.config && variant.event_kinds == other.event_kinds
}

/// The moves of a run, with the values of its writes numbered in the order of their requests.
fn renumbered_moves(run: &Run, equal_requests: EqualRequests) -> Vec<Move> {
    let is_paxos = run.family == Family::Paxos;
    let mut moves = moves_of(run);
    // The position of a command in this list determines its new value.
    let mut old_commands: Vec<Command> = Vec::new();

    for old_move in &mut moves {
        let MoveKind::Other(Event::Request(_, command)) = &mut old_move.kind else { continue };
        if !is_paxos && !command.as_str().starts_with("x=") {
            continue;
        }

        let earlier_index = match equal_requests {
            EqualRequests::KeepEqual => old_commands.iter().position(|old| old == command),
            EqualRequests::MakeDistinct => None,
        };
        let index = earlier_index.unwrap_or(old_commands.len());
        if earlier_index.is_none() {
            old_commands.push(command.clone());
        }
        *command = if is_paxos { paxos_value(index) } else { format!("x={}", index + 1).into() };
    }
    moves
}

impl Move {
    /// Whether this delivers a message that one of these events has sent.
    fn delivers_message_from(&self, events: &Range<usize>) -> bool {
        match &self.kind {
            MoveKind::Deliver { message, .. } => events.contains(&message.sending_event_index),
            MoveKind::Other(_) => false,
        }
    }

    /// This move in the `smaller` cluster of only the `kept` nodes, or `None` if it involves another node.
    fn renamed(&self, kept: NodeSet, smaller: &Run) -> Option<Move> {
        let kind = match &self.kind {
            MoveKind::Deliver { message, nth } => {
                let from = rename_node(message.from, kept)?;
                let to = rename_node(message.to, kept)?;
                MoveKind::Deliver { message: SentMessage { from, to, ..*message }, nth: *nth }
            }
            MoveKind::Other(event) => MoveKind::Other(rename_event(event, kept, smaller)?),
        };
        Some(Move { origin: self.origin, kind })
    }
}

/// The kept nodes become n1, n2 and so on, in their order.
fn rename_node(node: NodeId, kept: NodeSet) -> Option<NodeId> {
    let index = kept.iter().position(|other| other == node)?;
    NodeId::new(index as u8 + 1)
}

/// An event in the `smaller` cluster of only the `kept` nodes, or `None` if it happens at another node.
fn rename_event(event: &Event, kept: NodeSet, smaller: &Run) -> Option<Event> {
    let node = rename_node(event.node()?, kept)?;
    let renamed = match event {
        Event::Timeout(_, timer, choice) => {
            Event::Timeout(node, timer, choice.and_then(|chosen| rename_node(chosen, kept)))
        }
        // A transaction names all participants, so it is built again with the same amount.
        Event::Request(_, command) if smaller.family == Family::TwoPhaseCommit => {
            let amount = command.as_str().rsplit('=').next()?.parse().ok()?;
            Event::Request(node, smaller.money_transfer_command(amount))
        }
        Event::Request(_, command) => Event::Request(node, command.clone()),
        Event::Read(_, key, mode) => Event::Read(node, key.clone(), *mode),
        Event::Retry(number, _) => Event::Retry(*number, node),
        Event::Crash(_) => Event::Crash(node),
        Event::Restart(_) => Event::Restart(node),
        Event::Admin(_, AdminCommand::TransferLeadership(successor)) => {
            Event::Admin(node, AdminCommand::TransferLeadership(rename_node(*successor, kept)?))
        }
        Event::Admin(_, command) => Event::Admin(node, *command),
        // Generated runs contain no other events at nodes.
        _ => return None,
    };
    Some(renamed)
}
