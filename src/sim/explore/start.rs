//! Prepares a cluster as the start of a search, and encodes it.
//!
//! The [encoding](super::state) is a row of numbers, which stand for the safety history, the nodes and the messages
//! in flight.

use super::digest::StrippedHost;
use super::state::{
    DeliveryWindow, Flight, HISTORY_OFFSET, HOSTS_OFFSET, PATH_COUNTERS_OFFSET, SENT_COUNT_OFFSET,
};
use super::tables::Tables;
use super::{Bounds, GoalDependencies, SearchGoal};
use crate::model::{Command, Key, NodeRenaming, SearchRead};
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
    let last_write = start.clients().newest_first().find(|(_, request)| !request.is_read());
    let key = Key::from(last_write.map_or(DEFAULT_KEY, |(_, request)| request.command.written_key()));
    start.safety.search_read = bounds.read_mode.map(|mode| SearchRead { key, mode });

    start.safety.clients = if goal.reads_clients() { Some(start.clients().clone()) } else { None };
    start
}

/// Returns the commands that clients request during the search, in order. None of them has been requested before.
pub fn client_commands<P: Protocol>(start: &Cluster<P>, bounds: &Bounds) -> Vec<Command> {
    let mut commands = Vec::new();
    for number in 1..=MAX_COMMANDS {
        // If there is a read, the requests write to its key, so that it has something to observe.
        let command = Command::from(match &start.safety.search_read {
            Some(read) => format!("{}={number}", read.key),
            None => P::PROFILE.search_request(number),
        });
        if !start.safety.was_requested(&command) {
            commands.push(command);
        }
    }

    commands.truncate(bounds.requests.unwrap_or(Bounds::MAX_COUNT) as usize);
    commands
}

/// Interns the parts of the start state, and returns its encoding.
pub fn encode_start<P: Protocol>(
    start: &Cluster<P>,
    dependencies: GoalDependencies,
    tables: &mut Tables<P>,
) -> Vec<u32> {
    let mut state = vec![0; HOSTS_OFFSET];
    let history_digest = start.safety.digest(dependencies.applied_rules, NodeRenaming::IDENTITY);
    state[HISTORY_OFFSET] = tables.intern_history(start.safety.clone(), history_digest).word;
    if dependencies.step_and_message_counts {
        state[SENT_COUNT_OFFSET] = start.network.sent_count as u32;
        state[PATH_COUNTERS_OFFSET] = start.depth as u32;
    }

    for host in &start.nodes {
        state.push(tables.intern_host(StrippedHost::new(host, dependencies)));
    }
    for flight in &start.network.in_flight {
        let message = tables.intern_message(&flight.envelope, &start.network);
        let delivery = if flight.held { DeliveryWindow::Held } else { DeliveryWindow::AnyTime };
        state.push(Flight { message, delivery }.pack());
    }
    state
}
