//! Prepares a cluster as the start of a search, and encodes it.
//!
//! The [encoding](super::state) is a row of numbers, which stand for the safety history, the nodes and the messages
//! in flight.

use super::digest::StrippedSlot;
use super::state::{CHAIN, Delivery, Flight, HISTORY, SENT, SLOTS};
use super::tables::Tables;
use super::{Bounds, Reads, SearchGoal};
use crate::model::{Command, NodeRenaming, SearchRead, Store};
use crate::protocol::Protocol;
use crate::sim::Simulation;
use crate::sim::cluster::Cluster;

/// The number of distinct commands that clients can choose from.
const MAX_COMMANDS: usize = 26;
/// The key that a search reads if no client has written one.
const DEFAULT_KEY: &str = "x";

/// Prepares the start state for the read that the bounds allow, and for recording the client history if the
/// goal reads it.
pub fn prepare_start<P: Protocol>(start: &Cluster<P>, bounds: &Bounds, goal: &dyn SearchGoal) -> Cluster<P> {
    let mut start = start.clone();
    start.recording = None;
    start.checks_guarantees = goal.reads_guarantees();

    // The read asks for the key that was written last.
    let last_write = start.clients().newest().find(|(_, request)| !request.is_read());
    let key = Command::from(last_write.map_or(DEFAULT_KEY, |(_, request)| Store::key(&request.command)));
    start.safety.read = bounds.read.map(|mode| SearchRead::new(key, mode));

    start.safety.clients = if goal.reads_clients() { Some(start.clients().clone()) } else { None };
    start
}

/// Returns the commands that clients request during the search, in order. None of them has been requested before.
pub fn client_commands<P: Protocol>(start: &Cluster<P>, bounds: &Bounds) -> Vec<Command> {
    let mut commands = Vec::new();
    for number in 1..=MAX_COMMANDS {
        // If there is a read, the requests write to its key, so that it has something to observe.
        let command = Command::from(match &start.safety.read {
            Some(read) => format!("{}={number}", read.key),
            None => P::PROFILE.search_command(number),
        });
        if !start.safety.was_requested(&command) {
            commands.push(command);
        }
    }

    commands.truncate(bounds.requests.unwrap_or(Bounds::MOST) as usize);
    commands
}

/// Interns the parts of the start state, and returns its encoding.
pub fn encode_start<P: Protocol>(start: &Cluster<P>, reads: Reads, tables: &mut Tables<P>) -> Vec<u32> {
    let mut state = vec![0; SLOTS];
    let history_digest = start.safety.digest(reads.rules, NodeRenaming::OWN);
    state[HISTORY] = tables.intern_history(start.safety.clone(), history_digest).word;
    if reads.counts {
        state[SENT] = start.network.sent as u32;
        state[CHAIN] = start.depth as u32;
    }

    for slot in &start.nodes {
        state.push(tables.intern_slot(StrippedSlot::new(slot, reads)));
    }
    for flight in &start.network.in_flight {
        let message = tables.intern_message(&flight.envelope, &start.network);
        let delivery = if flight.held { Delivery::Held } else { Delivery::AnyTime };
        state.push(Flight { message, delivery }.pack());
    }
    state
}
