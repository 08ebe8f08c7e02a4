//! Explains a read that no linearization allows.
//!
//! The search only says that there is no valid order. To tell the user why, it is run again on variations of the
//! history:
//!
//! - If the read would fit had it been made earlier, it is *stale*. The explanation names the reply after which it was
//!   too late for that value.
//! - If it would fit had a retried write been executed twice, that write is blamed.
//! - If it would fit without the other reads, it disagrees with one of them.
//! - Otherwise nothing explains its value.
//!
//! For example, `x=1` is acknowledged, then `x=2` is acknowledged, and then a client reads 1. That read would have
//! fit before the second reply, so it is stale, and `x=2` is the request that *outdates* its value.
//!
//! Requests are identified by their numbers, and times are step numbers. All requests here concern one key.

use super::KeyHistory;
use super::object::{NEVER_ANSWERED, PENDING};
use super::store_key::{KeyAccess, KeyRequest, one_final_state};
use crate::model::StoreValue;
use crate::model::clients::{Clients, LinearizabilityViolation};

/// The step before the first event.
const START_OF_RUN: u64 = 0;
/// A number that no real request has.
const UNUSED_NUMBER: u64 = u64::MAX;

/// The reply to a request. Replies are ordered by time.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Reply {
    /// The step of the reply, or a [later time](PENDING) if there is none.
    step: u64,
    /// The number of the request.
    request: u64,
}

impl Reply {
    fn has_arrived(self) -> bool {
        self.step < PENDING
    }
}

/// A read that the known order does not explain.
#[derive(Clone, Copy)]
pub(super) struct UnexplainedRead<'a> {
    /// The number of the request.
    pub number: u64,
    /// The value that it returned.
    pub value: &'a Option<StoreValue>,
}

impl UnexplainedRead<'_> {
    /// Whether the read returned an old value of its key, given all requests for that key.
    pub fn is_stale(self, requests: &mut [KeyRequest]) -> bool {
        if self.may_have_newest_value(requests) {
            return false;
        }

        // A value that the key once held is stale. For other values, a search decides whether they were ever possible.
        let was_once_held =
            self.value.is_none() || requests.iter().any(|request| self.is_confirmed_by(request));
        was_once_held || self.fits_if_made_at(START_OF_RUN, requests)
    }

    /// Whether another request shows that the key has held the value: it read it, or was acknowledged for writing it.
    fn is_confirmed_by(self, request: &KeyRequest) -> bool {
        match &request.effect {
            KeyAccess::Read(value) => request.number != self.number && value == self.value,
            KeyAccess::Write(_) => request.is_answered() && self.is_written_by(request),
        }
    }

    /// Whether a request assigns the value that the read returned.
    fn is_written_by(self, request: &KeyRequest) -> bool {
        request.effect.assigned_value().is_some_and(|value| self.value.as_ref() == Some(value))
    }

    /// Whether the read returned the value of a write that no later write is known to have replaced, and that no client
    /// had read before. Such a read may disagree with other reads, but nothing shows that its value is the older one.
    fn may_have_newest_value(self, requests: &[KeyRequest]) -> bool {
        let Some(read) = requests.iter().find(|request| request.number == self.number) else { return false };

        let writes_of_value = requests.iter().filter(|request| self.is_written_by(request));
        let Some(written_at) = writes_of_value.map(|write| write.responded_at).max() else { return false };

        let was_read_before = self.other_reads(requests).any(|(_, value)| value == self.value);
        if was_read_before {
            return false;
        }

        // A later write has replaced the value if it was acknowledged before the read, or if another read observed it.
        let mut later_writes =
            requests.iter().filter(|request| request.effect.is_write() && request.invoked_at > written_at);
        let was_replaced = later_writes
            .any(|write| write.responded_at < read.invoked_at || self.may_be_observed(write, requests));
        !was_replaced
    }

    /// Whether another read may have observed a write. Any later read may, unless the write assigns a known value.
    fn may_be_observed(self, write: &KeyRequest, requests: &[KeyRequest]) -> bool {
        let assigned_value = write.effect.assigned_value();
        self.other_reads(requests).any(|(read, value)| {
            read.responded_at > write.invoked_at
                && (assigned_value.is_none() || value.as_ref() == assigned_value)
        })
    }

    /// Iterates over the other reads, each with the value that it returned.
    fn other_reads(
        self,
        requests: &[KeyRequest],
    ) -> impl Iterator<Item = (&KeyRequest, &Option<StoreValue>)> {
        let number = self.number;
        requests.iter().filter_map(move |request| match &request.effect {
            KeyAccess::Read(value) if request.number != number => Some((request, value)),
            _ => None,
        })
    }

    /// Whether a linearization might exist if the read had been made at this step. `requests` is left unchanged.
    fn fits_if_made_at(self, step: u64, requests: &mut [KeyRequest]) -> bool {
        let Some(index) = requests.iter().position(|request| request.number == self.number) else {
            return false;
        };

        let actual_step = std::mem::replace(&mut requests[index].invoked_at, step);
        let fits = may_be_linearizable(requests);
        requests[index].invoked_at = actual_step;
        fits
    }

    /// Explains a stale read by the request whose reply made its value outdated.
    pub fn explain_stale(self, requests: &mut [KeyRequest]) -> LinearizabilityViolation {
        match self.newer_request(requests) {
            Some(newer) => LinearizabilityViolation::StaleRead { newer, read: self.number },
            None => LinearizabilityViolation::UnexplainedReply { request: self.number },
        }
    }

    /// Returns the number of the request that shows the read to be stale.
    fn newer_request(self, requests: &mut [KeyRequest]) -> Option<u64> {
        let outdating = self.first_outdating_request(requests)?;
        let is_write =
            requests.iter().any(|request| request.number == outdating && request.effect.is_write());
        if !is_write {
            return Some(outdating);
        }

        // The write may have outdated the value only because other reads fix the order of the writes. Then one of those
        // reads is the better explanation. A write is named only if the writes alone rule out the value.
        let mut writes_only = self.with_writes_only(requests);
        if let Some(other_read) = self.disagreeing_read(requests, &writes_only) {
            return Some(other_read);
        }
        self.first_outdating_request(&mut writes_only)
    }

    /// Explains a read that is not stale: by a write that ran twice, or by another read that disagrees with it.
    pub fn explain_unexpected(self, requests: &[KeyRequest], clients: &Clients) -> LinearizabilityViolation {
        if let Some(violation) = find_double_execution(requests, clients) {
            return violation;
        }

        match self.disagreeing_read(requests, &self.with_writes_only(requests)) {
            Some(other_read) => {
                LinearizabilityViolation::ConflictingValues { first: other_read, second: self.number }
            }
            None => LinearizabilityViolation::UnexplainedReply { request: self.number },
        }
    }

    /// Returns the history without the other reads.
    fn with_writes_only(self, requests: &[KeyRequest]) -> Vec<KeyRequest> {
        requests
            .iter()
            .filter(|request| request.number == self.number || request.effect.is_write())
            .cloned()
            .collect()
    }

    /// Returns the last read of another value, unless the history without other reads is already impossible.
    fn disagreeing_read(self, requests: &[KeyRequest], writes_only: &[KeyRequest]) -> Option<u64> {
        let disagreeing = self.other_reads(requests).filter(|(_, value)| *value != self.value);
        let (last_read, _) = disagreeing.max_by_key(|(read, _)| read.responded_at)?;
        if may_be_linearizable(writes_only) { Some(last_read.number) } else { None }
    }

    /// Returns the number of the first request after whose reply it was too late to read this value.
    fn first_outdating_request(self, requests: &mut [KeyRequest]) -> Option<u64> {
        let others = requests.iter().filter(|request| request.number != self.number);
        let mut replies: Vec<Reply> =
            others.map(|request| Reply { step: request.responded_at, request: request.number }).collect();
        replies.sort_unstable();

        // A read that is too late at one step is too late at all later ones, so a binary search finds the boundary.
        let harmless_count = replies
            .partition_point(|reply| reply.has_arrived() && self.fits_if_made_at(reply.step + 1, requests));
        replies.get(harmless_count).map(|reply| reply.request)
    }
}

/// Finds a retried write whose double execution explains all replies.
fn find_double_execution(requests: &[KeyRequest], clients: &Clients) -> Option<LinearizabilityViolation> {
    for &number in &clients.retried {
        let Some(request) = clients.get(number) else { continue };
        let Some(first_ticket) = request.earlier_tickets().next() else { continue };
        let Some(write) = requests.iter().find(|write| write.number == number) else { continue };

        // The second execution is like another write that is never answered.
        let mut with_duplicate = requests.to_vec();
        with_duplicate.push(KeyRequest {
            number: UNUSED_NUMBER,
            responded_at: NEVER_ANSWERED,
            ..write.clone()
        });
        if may_be_linearizable(&with_duplicate) {
            return Some(LinearizabilityViolation::ExecutedTwice {
                request: number,
                first_index: first_ticket.index,
                second_index: request.ticket.index,
            });
        }
    }
    None
}

/// Returns whether a linearization exists or the search is inconclusive.
fn may_be_linearizable(requests: &[KeyRequest]) -> bool {
    let KeyHistory { summary, mut budget, .. } = KeyHistory::default();
    one_final_state(&summary, requests, &mut budget) != Ok(None)
}
