//! The rules that keep the search small. They skip a choice if another is at least as good, or if it cannot succeed.
//!
//! The search builds an order of the calls to one key from the start. The order so far is a [`Prefix`], and the
//! answered calls that may come next are *ready*. An *assignment* is a write whose result is known, such as `x=1` but
//! not `x+=1`. A call is *blocked* while an earlier call of its own client is still ready.
//!
//! Some calls are included at once, without trying anything else first ([`Pruning::include_forced`]):
//!
//! - A read of the current value, because it changes nothing.
//! - If all writes are assignments, one whose value is never read, as soon as no read fits.
//!
//! A prefix is abandoned if an upcoming call needs a value that can no longer arise ([`Pruning::is_hopeless`]).
//!
//! Some calls are not tried next ([`Pruning::next_calls_to_try`]):
//!
//! - Among calls with the same effect, all but the one that was answered first.
//! - A write that would hide the effect of an unanswered write, because that could simply have been omitted.

use super::calls::{CallIndex, Calls};
use super::prefix::Prefix;
use crate::model::linearizability::budget::{Budget, Limit};
use crate::model::linearizability::object::{AccessKind, Call, SequentialSpec};
use std::cmp::Reverse;

/// The most assignments that are examined to rule out a value. With more, the value counts as possible.
const MAX_LOOKAHEAD: usize = 64;

/// What a search is for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Mode {
    /// It stops at the first linearization.
    FindOne,
    /// Likewise, but an unanswered call may take effect any number of times.
    Refute,
    /// It collects all final states, because more calls will follow.
    Summarize,
}

/// Whether a call can read the current value next.
#[derive(Clone, Copy, PartialEq, Eq)]
enum ReadFit {
    /// It is a write, it must wait for another call of its client, or it returned another value.
    Impossible,
    /// It narrows down the possible values, as after a random write, so other reads may have to come first.
    Narrowing,
    /// It leaves the value as it is.
    Exact,
}

/// The pruning rules for the calls of one search.
pub(super) struct Pruning<'a, O: SequentialSpec> {
    pub object: &'a O,
    pub calls: &'a Calls<'a, O>,
    pub mode: Mode,
}

impl<O: SequentialSpec> Pruning<'_, O> {
    /// Includes the ready calls for which no later position is better, and appends their numbers to `order`.
    pub fn include_forced(
        &self,
        prefix: &mut Prefix<O::Value>,
        order: &mut Vec<u64>,
        budget: &mut Budget<'_>,
    ) -> Result<(), Limit> {
        budget.spend_work(prefix.ready.len())?;
        let blocked = self.blocked(&prefix.ready, &prefix.ready, budget)?;

        // An assignment replaces the current value, so it waits while that value may still be of use.
        let was_read_possible = self.include_reads(prefix, &blocked, order);
        if !was_read_possible && !prefix.ends_with_unread_write {
            self.include_unread_assignments(prefix, &blocked, order);
        }
        Ok(())
    }

    /// Includes the reads that fit exactly. Returns whether any read was possible, even one that is not included.
    fn include_reads(
        &self,
        prefix: &mut Prefix<O::Value>,
        blocked: &[CallIndex],
        order: &mut Vec<u64>,
    ) -> bool {
        let mut was_read_possible = false;

        // The calls that stay ready move to the front of the list.
        let mut still_ready = 0;
        for position in 0..prefix.ready.len() {
            let index = prefix.ready[position];
            let fit = self.read_fit(index, &prefix.value, blocked);
            was_read_possible |= fit != ReadFit::Impossible;

            if fit == ReadFit::Exact {
                order.push(self.calls[index].call.number);
            } else {
                prefix.ready[still_ready] = index;
                still_ready += 1;
            }
        }

        prefix.ready.truncate(still_ready);
        was_read_possible
    }

    /// Whether a call can come next as a read of `value`.
    fn read_fit(&self, index: CallIndex, value: &O::Value, blocked: &[CallIndex]) -> ReadFit {
        let entry = &self.calls[index];
        if entry.access_kind != AccessKind::Read || is_among(index, blocked) {
            return ReadFit::Impossible;
        }

        match self.object.apply(value, &entry.call.effect) {
            None => ReadFit::Impossible,
            Some(after_read) if after_read == *value => ReadFit::Exact,
            Some(_) => ReadFit::Narrowing,
        }
    }

    /// Includes the assignments whose value no remaining call reads.
    fn include_unread_assignments(
        &self,
        prefix: &mut Prefix<O::Value>,
        blocked: &[CallIndex],
        order: &mut Vec<u64>,
    ) {
        let Some(&first_ready) = prefix.ready.first() else { return };

        let mut unread: Vec<CallIndex> = prefix
            .ready
            .extract_if(.., |index| {
                self.calls[*index].is_unread_from(first_ready) && !is_among(*index, blocked)
            })
            .collect();
        unread.sort_by_key(|&index| self.calls[index].rank());

        for index in unread {
            let entry = &self.calls[index];
            order.push(entry.call.number);
            if let Some(value) = &entry.assigned_value {
                prefix.value = value.clone();
            }
        }
    }

    /// Returns the `candidates` that must wait, because an earlier call of their client is still `ready`.
    fn blocked(
        &self,
        candidates: &[CallIndex],
        ready: &[CallIndex],
        budget: &mut Budget<'_>,
    ) -> Result<Vec<CallIndex>, Limit> {
        let mut blocked = Vec::new();
        for &index in candidates {
            let call = self.calls[index].call;
            if call.client.is_none() {
                continue;
            }

            budget.spend_work(ready.len())?;
            if ready.iter().any(|&other| call.directly_follows(self.calls[other].call)) {
                blocked.push(index);
            }
        }
        Ok(blocked)
    }

    /// Returns whether a ready call, or the first later call with a required value, can no longer find its value.
    pub fn is_hopeless(&self, prefix: &Prefix<O::Value>, budget: &mut Budget<'_>) -> Result<bool, Limit> {
        let upcoming =
            prefix.ready.iter().copied().chain(self.calls.next_with_required_value(prefix.frontier));
        for index in upcoming {
            let observer = &self.calls[index];
            let Some(required_value) = &observer.required_value else { continue };
            if O::may_become(&prefix.value, required_value) {
                continue;
            }

            budget.spend_work(prefix.ready.len() + self.calls.unanswered_count())?;
            if !self.may_be_assigned(required_value, prefix, observer.call.responded_at) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Returns whether a call that is not in the prefix, and is made by `deadline`, may lead to the required value.
    fn may_be_assigned(&self, required: &O::Value, prefix: &Prefix<O::Value>, deadline: u64) -> bool {
        if prefix.ready.iter().any(|&index| self.may_lead_to(index, required)) {
            return true;
        }

        let later_assignments = self.calls.assignments_from(prefix.frontier);
        let are_too_many_to_check =
            later_assignments.get(MAX_LOOKAHEAD).is_some_and(|&index| self.is_made_by(index, deadline));
        if are_too_many_to_check {
            return true;
        }

        let answered =
            later_assignments.iter().copied().take_while(|&index| self.is_made_by(index, deadline));
        let unanswered = self.unused_writes(prefix, deadline);
        answered.chain(unanswered).any(|index| self.may_lead_to(index, required))
    }

    /// Whether a call assigns the required value, or one that may become it.
    fn may_lead_to(&self, index: CallIndex, required: &O::Value) -> bool {
        self.calls[index].assigned_value.as_ref().is_some_and(|value| O::may_become(value, required))
    }

    fn is_made_by(&self, index: CallIndex, deadline: u64) -> bool {
        self.calls[index].call.invoked_at <= deadline
    }

    /// Iterates over the unanswered calls that the prefix does not include, and that were made by `deadline`.
    fn unused_writes(&self, prefix: &Prefix<O::Value>, deadline: u64) -> impl Iterator<Item = CallIndex> {
        self.calls
            .unanswered_outside(&prefix.included_writes)
            .take_while(move |&index| self.is_made_by(index, deadline))
    }

    /// Returns the calls that are worth trying after an incomplete prefix, the most likely one last.
    pub fn next_calls_to_try(
        &self,
        prefix: &Prefix<O::Value>,
        budget: &mut Budget<'_>,
    ) -> Result<Vec<CallIndex>, Limit> {
        // 1. Start with the ready calls, and the unanswered writes that a remaining call may read.
        let first_ready = prefix.ready[0];
        let unanswered = self.unused_writes(prefix, prefix.first_unexplained_response);
        let mut choices = prefix.ready.clone();
        choices.extend(unanswered.filter(|&index| !self.calls[index].is_unread_from(first_ready)));

        // 2. Keep the order of each client's calls.
        let blocked = self.blocked(&choices, &prefix.ready, budget)?;
        choices.retain(|&index| !is_among(index, &blocked));

        // 3. Do not hide an unanswered write that nothing has observed.
        if prefix.ends_with_unread_write {
            choices.retain(|&index| self.calls[index].access_kind != AccessKind::Overwrite);
        }

        // 4. Among calls with the same effect, keep the one that was answered first.
        choices.sort_unstable_by_key(|&index| {
            let call = self.calls[index].call;
            (&call.effect, call.responded_at, index)
        });
        choices.dedup_by(|later, earlier| {
            self.can_stand_for(self.calls[*earlier].call, self.calls[*later].call)
        });

        // 5. Answered calls are the most likely, and among them those with a low rank.
        choices.sort_unstable_by_key(|&index| {
            let entry = &self.calls[index];
            let is_unanswered = !entry.call.is_answered();
            Reverse((is_unanswered, entry.rank(), index))
        });
        Ok(choices)
    }

    /// Returns whether trying `earlier` next makes it unnecessary to try `later`, which was not answered before it.
    fn can_stand_for(&self, earlier: &Call<O::Effect>, later: &Call<O::Effect>) -> bool {
        // In a summary, a pending write stands for no other, because it may be answered later.
        if self.mode == Mode::Summarize && earlier.is_pending() {
            return false;
        }

        // The next call of `later`'s client may have to come before `earlier`.
        if later.client.is_some() && later.responded_at == earlier.responded_at {
            return false;
        }
        earlier.effect == later.effect
    }
}

/// Whether a sorted list contains a call.
fn is_among(index: CallIndex, sorted: &[CallIndex]) -> bool {
    sorted.binary_search(&index).is_ok()
}
