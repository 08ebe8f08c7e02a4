//! A prefix of a linearization, and the set of the prefixes that a search has tried.
//!
//! A linearization is an order of calls that respects real time. So the next call must have been made before the first
//! response that the prefix does not explain yet, whose time is the *deadline*:
//!
//! ```text
//! a  ├────┤                included
//! b     ├──────┤           ready, and its response is the deadline
//! c          ├───────┤     ready
//! d               ├─────┤  the frontier: made after the deadline, so b must come first
//! ```
//!
//! What can follow a prefix depends on which calls it includes and on the value that they leave, but not on their
//! order. So two prefixes that agree on these count as the same.

use super::calls::{CallIndex, Calls, UnansweredSet};
use crate::model::linearizability::object::{NEVER_ANSWERED, SequentialSpec};
use crate::model::linearizability::tried::Tried;
use std::collections::BTreeMap;

/// An estimate of the memory for one entry of a map of values.
const BYTES_PER_VALUE: usize = 96;

/// A prefix of a linearization, reduced to what affects the rest.
#[derive(Clone)]
pub(super) struct Prefix<V> {
    /// The answered calls that may come next, in ascending order.
    pub ready: Vec<CallIndex>,
    /// The first answered call that was made too late to come next. Those before it are either included or `ready`.
    pub frontier: CallIndex,
    /// The time of the first response that is not explained yet. The next call must have been made by then.
    pub first_unexplained_response: u64,
    /// The unanswered calls that are included.
    pub included_writes: UnansweredSet,
    /// The value of the key after the included calls.
    pub value: V,
    /// Whether the last call is an unanswered write, which no read has observed yet.
    pub ends_with_unread_write: bool,
}

impl<V> Prefix<V> {
    /// Whether the prefix includes every answered call, which makes it a linearization.
    pub fn is_complete(&self) -> bool {
        self.ready.is_empty()
    }

    /// Recomputes the deadline, and makes the calls ready that were made by then. The calls that the start state
    /// includes are skipped.
    pub fn advance<O: SequentialSpec>(&mut self, calls: &Calls<'_, O>, included_at_start: &[CallIndex]) {
        let responses = self.ready.iter().map(|&index| calls[index].call.responded_at);
        self.first_unexplained_response = responses.min().unwrap_or(NEVER_ANSWERED);

        for index in calls.answered_from(self.frontier) {
            let call = calls[index].call;
            if call.invoked_at > self.first_unexplained_response {
                break;
            }
            if !included_at_start.contains(&index) {
                self.first_unexplained_response = self.first_unexplained_response.min(call.responded_at);
                self.ready.push(index);
            }
            self.frontier = index.successor();
        }
    }
}

/// The prefixes that have been tried, each encoded as a sequence of words.
pub(super) struct Visited<V> {
    tried: Tried,
    /// A number for each value that has occurred, which stands for it in the encoding.
    value_numbers: BTreeMap<V, u32>,
    /// The encoding of the latest prefix. It is kept to save an allocation.
    buffer: Vec<u32>,
}

impl<V: Clone + Ord> Visited<V> {
    pub fn new() -> Visited<V> {
        Visited { tried: Tried::default(), value_numbers: BTreeMap::new(), buffer: Vec::new() }
    }

    /// Adds a prefix, and returns whether it is new.
    pub fn insert(&mut self, prefix: &Prefix<V>, included_at_start: &[CallIndex]) -> bool {
        let next_number = self.value_numbers.len() as u32;
        let value_number = *self.value_numbers.entry(prefix.value.clone()).or_insert(next_number);

        self.buffer.clear();
        self.buffer.push((value_number << 1) | u32::from(prefix.ends_with_unread_write));
        self.buffer.push(prefix.frontier.to_u32());
        self.buffer.extend(prefix.included_writes.words());
        self.buffer.extend(prefix.ready.iter().map(|index| index.to_u32()));

        // These need no separator from the ready calls, which are all before the frontier.
        let included_ahead = included_at_start.iter().filter(|&&index| index >= prefix.frontier);
        self.buffer.extend(included_ahead.map(|index| index.to_u32()));

        self.tried.insert(&self.buffer)
    }

    /// Estimates the memory in use.
    pub fn bytes(&self) -> usize {
        self.tried.bytes() + BYTES_PER_VALUE * self.value_numbers.len()
    }
}
