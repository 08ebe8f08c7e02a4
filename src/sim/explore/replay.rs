//! Turns a path that a search has found into events that a real cluster can replay.
//!
//! A path is stored as the index of each move among the successors of its state. To decode it, the moves are made
//! again, on the encoded state and on a real cluster side by side. The encoded state says what each move is, and the
//! cluster supplies the ids of the messages.

use super::GoalDependencies;
use super::cache::Transition;
use super::moves::MoveGenerator;
use super::numbers::MessageNumber;
use super::state::flights;
use super::tables::Tables;
use crate::model::{Event, MessageId};
use crate::protocol::Protocol;
use crate::sim::Simulation;
use crate::sim::cluster::Cluster;

/// Returns the events for a path of moves. `start_state` is the encoding of `start`.
pub fn replay<P: Protocol>(
    mut generator: MoveGenerator<P>,
    start: &Cluster<P>,
    start_state: &[u32],
    moves: &[usize],
    dependencies: GoalDependencies,
) -> Vec<Event> {
    generator.tables.sync();

    let mut state = start_state.to_vec();
    let mut cluster = start.clone();
    let mut events = Vec::new();
    for (depth, &move_index) in moves.iter().enumerate() {
        generator.depth = depth as u32;
        generator.expand(&state);
        state = generator.successor_states.state(move_index).to_vec();

        let action = generator.successors[move_index].action;
        let event = event_for(action, &cluster, &generator.tables.shared.lock());
        let applied = cluster.apply(&event, cluster.time);
        assert!(applied.is_ok(), "the path to a solution can be replayed: {applied:?}");
        events.push(event);
    }

    // A goal that reads the messages in flight must find the same ones in the real cluster.
    if dependencies.messages {
        events.extend(drops_of_discarded_messages(&state, &cluster, &generator.tables.shared.lock()));
    }
    events
}

/// Translates a move into an event of the real cluster.
fn event_for<P: Protocol>(action: Transition, cluster: &Cluster<P>, tables: &Tables<P>) -> Event {
    match action {
        Transition::Deliver(message) => Event::Deliver(message_id(message, cluster, tables)),
        Transition::Duplicate(message) => Event::Duplicate(message_id(message, cluster, tables)),
        Transition::Drop(message) => Event::Drop(message_id(message, cluster, tables)),
        Transition::Event(event) => tables.event(event).clone(),
    }
}

/// Finds an interned message in the real cluster. Of two equal messages, the older one is used.
fn message_id<P: Protocol>(message: MessageNumber, cluster: &Cluster<P>, tables: &Tables<P>) -> MessageId {
    let digest = tables.interned.message(message).digest;

    let network = &cluster.network;
    let flight = network
        .in_flight
        .iter()
        .find(|flight| !flight.held && tables.message_digest(&flight.envelope, network) == digest);
    flight.expect("every message that the search uses is in flight").envelope.id
}

/// Returns drop events for the messages that the search discarded on the way to a state, but that are still in flight
/// in the real cluster.
fn drops_of_discarded_messages<P: Protocol>(
    state: &[u32],
    cluster: &Cluster<P>,
    tables: &Tables<P>,
) -> Vec<Event> {
    let mut kept_digests: Vec<u128> = flights(state, cluster.nodes.len())
        .map(|flight| tables.interned.message(flight.message).digest)
        .collect();

    // Each message that the search has kept accounts for one equal message of the cluster.
    let mut drops = Vec::new();
    for flight in &cluster.network.in_flight {
        let digest = tables.message_digest(&flight.envelope, &cluster.network);
        if let Some(index) = kept_digests.iter().position(|&kept| kept == digest) {
            kept_digests.swap_remove(index);
        } else {
            drops.push(Event::Drop(flight.envelope.id));
        }
    }
    drops
}
