//! The calls of one search, sorted and indexed so that the search finds the relevant ones quickly.
//!
//! A *call* is a read or a write of one key, with the times at which it was made and answered. The search looks for
//! an order of the calls that explains their results. An *observer* is a call that needs to find one particular
//! value, such as a read that returned 1. An *assignment* always leaves the same value, such as `x=1`.

use crate::model::linearizability::object::{AccessKind, Call, SequentialSpec};
use std::collections::BTreeMap;
use std::ops::Index;

/// The position of a call in [`Calls`]. It is unrelated to the number by which the caller knows the call.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct CallIndex(u32);

impl CallIndex {
    pub const FIRST: CallIndex = CallIndex(0);

    pub fn successor(self) -> CallIndex {
        CallIndex(self.0 + 1)
    }

    pub fn to_u32(self) -> u32 {
        self.0
    }
}

/// Iterates over the indexes from `first` up to, but excluding, `end`.
fn indexes(first: CallIndex, end: CallIndex) -> impl Iterator<Item = CallIndex> {
    (first.0..end.0).map(CallIndex)
}

/// A call with what the search has worked out about it in advance.
pub(super) struct CallInfo<'a, O: SequentialSpec> {
    pub call: &'a Call<O::Effect>,
    pub access_kind: AccessKind,
    /// The value that the call needs to find, if only one will do.
    pub required_value: Option<O::Value>,
    /// The value that the call leaves, if that is always the same.
    pub assigned_value: Option<O::Value>,
    /// No call at this index or later reads the assigned value. `None` if that is not known.
    unread_from: Option<CallIndex>,
}

impl<'a, O: SequentialSpec> CallInfo<'a, O> {
    fn new(call: &'a Call<O::Effect>) -> CallInfo<'a, O> {
        CallInfo {
            call,
            access_kind: O::access_kind(&call.effect),
            required_value: O::required_value(&call.effect),
            assigned_value: O::assigned_value(&call.effect),
            unread_from: None,
        }
    }

    /// Whether the call reads or assigns one known value.
    fn has_known_value(&self) -> bool {
        match self.access_kind {
            AccessKind::Read => self.required_value.is_some(),
            AccessKind::Overwrite => self.assigned_value.is_some(),
            AccessKind::Update => false,
        }
    }

    /// Whether the call is known to assign a value that no call from `first` on reads.
    pub fn is_unread_from(&self, first: CallIndex) -> bool {
        self.unread_from.is_some_and(|unread_from| unread_from <= first)
    }

    /// Calls with a lower rank are more likely to come first: by log index, and then by the time of the response.
    pub fn rank(&self) -> (u64, u64) {
        (self.call.log_index, self.call.responded_at)
    }
}

/// The answered calls, then the unanswered ones, each in the order in which they were made.
pub(super) struct Calls<'a, O: SequentialSpec> {
    entries: Vec<CallInfo<'a, O>>,
    first_unanswered: CallIndex,
    /// The answered calls that have a required value, in order.
    observers: Vec<CallIndex>,
    /// The answered calls that have an assigned value, in order.
    assignments: Vec<CallIndex>,
}

impl<'a, O: SequentialSpec> Index<CallIndex> for Calls<'a, O> {
    type Output = CallInfo<'a, O>;

    fn index(&self, index: CallIndex) -> &CallInfo<'a, O> {
        &self.entries[index.0 as usize]
    }
}

impl<'a, O: SequentialSpec> Calls<'a, O> {
    pub fn new(calls: &'a [Call<O::Effect>]) -> Calls<'a, O> {
        let mut entries: Vec<CallInfo<'a, O>> = calls.iter().map(CallInfo::new).collect();
        entries.sort_by_key(|entry| (!entry.call.is_answered(), entry.call.invoked_at));
        let answered_count = entries.partition_point(|entry| entry.call.is_answered());
        let first_unanswered = CallIndex(answered_count as u32);

        let mut observers = Vec::new();
        let mut assignments = Vec::new();
        for (index, entry) in indexes(CallIndex::FIRST, first_unanswered).zip(&entries) {
            if entry.required_value.is_some() {
                observers.push(index);
            }
            if entry.assigned_value.is_some() {
                assignments.push(index);
            }
        }
        Calls { entries, first_unanswered, observers, assignments }
    }

    /// Notes for each assignment where its value is read for the last time. This does nothing unless the values of all
    /// calls are known, because any other call might depend on any assignment.
    pub fn mark_last_reads(&mut self) {
        if !self.entries.iter().all(CallInfo::has_known_value) {
            return;
        }

        // A later read of a value replaces an earlier one in the map.
        let last_reads: BTreeMap<Option<O::Value>, CallIndex> =
            self.observers.iter().map(|&index| (self[index].required_value.clone(), index)).collect();

        for entry in self.entries.iter_mut().filter(|entry| entry.access_kind == AccessKind::Overwrite) {
            let last_read = last_reads.get(&entry.assigned_value);
            entry.unread_from = Some(last_read.map_or(CallIndex::FIRST, |index| index.successor()));
        }
    }

    /// Iterates over the answered calls from `first` on.
    pub fn answered_from(&self, first: CallIndex) -> impl Iterator<Item = CallIndex> {
        indexes(first, self.first_unanswered)
    }

    /// Iterates over the unanswered calls.
    pub fn unanswered(&self) -> impl Iterator<Item = CallIndex> {
        indexes(self.first_unanswered, CallIndex(self.entries.len() as u32))
    }

    /// Iterates over the unanswered calls that are not in a set.
    pub fn unanswered_outside(&self, set: &UnansweredSet) -> impl Iterator<Item = CallIndex> {
        // A long order may include thousands of early calls, which are skipped a word at a time.
        let full_words = set.words.iter().take_while(|word| **word == u32::MAX).count() as u32;
        let first = CallIndex(set.first.0 + full_words * u32::BITS);
        indexes(first, CallIndex(self.entries.len() as u32)).filter(|&index| !set.contains(index))
    }

    pub fn unanswered_count(&self) -> usize {
        self.entries.len() - self.first_unanswered.0 as usize
    }

    /// Returns the first answered call from `first` on that has a required value.
    pub fn next_with_required_value(&self, first: CallIndex) -> Option<CallIndex> {
        starting_at(&self.observers, first).first().copied()
    }

    /// Returns the answered calls from `first` on that have an assigned value.
    pub fn assignments_from(&self, first: CallIndex) -> &[CallIndex] {
        starting_at(&self.assignments, first)
    }
}

/// Returns the items of a sorted list from `first` on.
fn starting_at(sorted: &[CallIndex], first: CallIndex) -> &[CallIndex] {
    &sorted[sorted.partition_point(|&index| index < first)..]
}

/// A set of unanswered calls, with one bit for each.
#[derive(Clone)]
pub(super) struct UnansweredSet {
    /// The call that the first bit stands for.
    first: CallIndex,
    words: Vec<u32>,
}

impl UnansweredSet {
    /// Creates an empty set with room for all unanswered calls.
    pub fn new<O: SequentialSpec>(calls: &Calls<'_, O>) -> UnansweredSet {
        let word_count = calls.unanswered_count().div_ceil(u32::BITS as usize);
        UnansweredSet { first: calls.first_unanswered, words: vec![0; word_count] }
    }

    pub fn insert(&mut self, index: CallIndex) {
        let bit = index.0 - self.first.0;
        self.words[(bit / u32::BITS) as usize] |= 1 << (bit % u32::BITS);
    }

    pub fn contains(&self, index: CallIndex) -> bool {
        let bit = index.0 - self.first.0;
        self.words[(bit / u32::BITS) as usize] & (1 << (bit % u32::BITS)) != 0
    }

    /// Returns the bits, which are the same only for equal sets.
    pub fn words(&self) -> &[u32] {
        &self.words
    }
}
