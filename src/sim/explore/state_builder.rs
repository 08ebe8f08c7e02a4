//! A buffer in which the successor of a state is put together.
//!
//! A search builds millions of successors, so each thread reuses one [`StateBuilder`]. It copies the [encoded
//! state](super::state) into the draft, and then changes what the move changes.

use super::numbers::{HistoryNumber, HostNumber, MessageNumber};
use super::state::{
    BoundUsage, Flight, HISTORY_OFFSET, HOSTS_OFFSET, PATH_COUNTERS_OFFSET, PathCounters, SENT_COUNT_OFFSET,
    set_pending_reply,
};

/// An encoded state that is being built.
#[derive(Clone, Debug)]
pub struct StateBuilder {
    row: Vec<u32>,
    /// The offset of the messages in flight, which follow the nodes.
    first_flight: usize,
}

/// A point in the building of a draft, to which [`StateBuilder::roll_back`] returns.
#[derive(Clone, Copy)]
pub struct RollbackPoint {
    length: usize,
}

impl StateBuilder {
    /// Creates an empty draft for the states of a cluster with this many nodes.
    pub fn new(nodes: usize) -> StateBuilder {
        StateBuilder { row: Vec::new(), first_flight: HOSTS_OFFSET + nodes }
    }

    /// The encoded state so far.
    #[inline]
    pub fn encoded(&self) -> &[u32] {
        &self.row
    }

    /// Starts over with a copy of a state.
    #[inline]
    pub fn copy_from(&mut self, state: &[u32]) {
        self.row.clear();
        self.row.extend_from_slice(state);
    }

    /// Starts over with a copy of a state that has neither messages in flight nor a pending reply.
    #[inline]
    pub fn copy_without_messages(&mut self, state: &[u32]) {
        self.copy_from(&state[..self.first_flight]);
        self.set_pending_reply(None);
    }

    #[inline]
    pub fn set_history(&mut self, history: HistoryNumber) {
        self.row[HISTORY_OFFSET] = history.word;
    }

    #[inline]
    pub fn set_node(&mut self, node_index: usize, host: HostNumber) {
        self.row[HOSTS_OFFSET + node_index] = host;
    }

    /// Sets or clears the reply that the next move must deliver.
    #[inline]
    pub fn set_pending_reply(&mut self, reply: Option<MessageNumber>) {
        set_pending_reply(&mut self.row, reply);
    }

    /// Sets how much of each bound the run has used.
    #[inline]
    pub fn set_bound_usage(&mut self, used: BoundUsage) {
        used.write_to(&mut self.row);
    }

    /// Puts a message in flight.
    #[inline]
    pub fn add_flight(&mut self, flight: Flight) {
        self.row.push(flight.pack());
    }

    /// Puts messages in flight that are [packed](Flight::pack) already.
    #[inline]
    pub fn add_packed_flights(&mut self, flights: &[u32]) {
        self.row.extend_from_slice(flights);
    }

    /// Removes and returns the message with this index among those in flight.
    pub fn remove_flight(&mut self, flight_index: usize) -> Flight {
        Flight::unpack(self.row.remove(self.first_flight + flight_index))
    }

    #[inline]
    pub fn rollback_point(&self) -> RollbackPoint {
        RollbackPoint { length: self.row.len() }
    }

    /// Removes the messages that have been added since a point.
    #[inline]
    pub fn roll_back(&mut self, point: RollbackPoint) {
        self.row.truncate(point.length);
    }

    /// Counts one more move.
    pub fn count_step(&mut self) {
        self.row[PATH_COUNTERS_OFFSET] = PathCounters::of(&self.row).after_step().packed();
    }

    /// Counts one more message between two different nodes.
    pub fn count_sent_message(&mut self) {
        self.row[SENT_COUNT_OFFSET] += 1;
    }

    /// Accounts for the delivery of a message that ends a causal chain of this length.
    pub fn count_delivery(&mut self, depth: u32) {
        self.row[PATH_COUNTERS_OFFSET] = PathCounters::of(&self.row).after_delivery(depth).packed();
    }
}
