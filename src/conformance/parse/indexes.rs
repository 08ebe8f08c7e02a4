//! Keeps the memory for logs proportional to the size of a trace, however large its indexes are.
//!
//! A log holds every entry from index 1 on, with placeholders for those that the trace never shows, such as the entries
//! of an old snapshot. If a trace exceeds its [`PlaceholderBudget`], an [`IndexSurvey`] finds the indexes that it
//! mentions, and the trace is read again with an [`IndexMap`] that leaves out the long ranges between them. Raft only
//! compares indexes and steps to their neighbors, so this does not change a verdict.
//!
//! For example, if a trace only mentions the indexes from 1,000,000 on, the map keeps 0 to 2 and continues with
//! 999,998, which becomes 3.

use super::line::{Row, TraceEntry, TraceMessage, TraceState, parse};
use super::values::Number;
use crate::conformance::NO_SERIAL;
use crate::model::{Diagnostic, Entry, Log};
use std::collections::BTreeMap;
use std::sync::Arc;

/// The number of placeholders that any trace may use.
const BASE_ALLOWANCE: u64 = 100_000;
/// How many indexes are kept on each side of a mentioned one.
const MARGIN: u64 = 2;
/// A range of unmentioned indexes is left out only if it is at least this long.
const MIN_OMITTED: u64 = 16;

/// The budget for entries that the trace does not show.
#[derive(Debug, Default)]
pub(crate) struct PlaceholderBudget {
    used: u64,
    /// What the trace may use beyond the base allowance, because of its size.
    pub extra_allowance: u64,
    pub is_exhausted: bool,
}

impl PlaceholderBudget {
    /// Extends a log up to `last` with entries of this term.
    pub fn pad_log(&mut self, log: &mut Log, last: u64, term: u64) -> Result<(), Diagnostic> {
        let count = last.saturating_sub(log.last_index());
        if self.used + count > BASE_ALLOWANCE + self.extra_allowance {
            self.is_exhausted = true;
            return Err(Diagnostic::from_key("error.record-far"));
        }
        self.used += count;
        for _ in 0..count {
            log.push(Entry { term, command: None, request_number: NO_SERIAL });
        }
        Ok(())
    }
}

/// A range of indexes that is kept, and follows one that is left out.
#[derive(Clone, Copy, Debug)]
struct KeptRange {
    /// Its first index in the trace.
    first: u64,
    /// The index that `first` becomes.
    renumbered: u64,
}

/// Converts the indexes of a trace to those of synod's logs. By default, they stay as they are.
#[derive(Clone, Debug, Default)]
pub(crate) struct IndexMap {
    /// What is added to every index: 1 if the trace counts from 0.
    pub shift: i64,
    /// In ascending order.
    ranges: Arc<[KeptRange]>,
    /// The highest index after renumbering.
    pub highest: u64,
}

impl IndexMap {
    /// Converts an index, unless it is missing or invalid.
    pub fn convert(&self, number: Number) -> Option<u64> {
        let index = number.get()?;

        let ranges_begun = self.ranges.partition_point(|range| range.first as i64 <= index);
        let own_range = self.ranges[..ranges_begun].last();
        let omitted_before = own_range.map_or(0, |range| range.first - range.renumbered);

        let converted = index - omitted_before as i64 + self.shift;
        Some(converted.max(0) as u64)
    }

    /// If indexes are left out, a message that shows the first mentioned index after them with its new number.
    pub fn describe_renumbering(&self, key: &'static str) -> Option<Diagnostic> {
        let range = self.ranges.first()?;
        let shown = range.renumbered + MARGIN + self.shift as u64;
        Some(Diagnostic::from_key(key).with("index", range.first + MARGIN).with("shown", shown))
    }
}

/// The last indexes of the latest snapshots of one node. A log without indexes follows one of them.
#[derive(Clone, Copy, Debug, Default)]
struct Snapshots {
    /// The snapshot that the node's state has reported.
    in_state: u64,
    /// The snapshot that the node has received in an InstallSnapshot.
    received: u64,
}

/// Collects the indexes that a trace mentions.
#[derive(Debug, Default)]
pub(crate) struct IndexSurvey {
    /// The last index of each range, by its first. Ranges may overlap.
    ranges: BTreeMap<u64, u64>,
    /// By node name.
    snapshots: BTreeMap<String, Snapshots>,
}

impl IndexSurvey {
    pub fn add_row(&mut self, row: &Row<'_>) {
        for message in row.messages() {
            self.add_message(message);
        }

        if let Some(message) = &row.message
            && message.last_included_index.or_zero() > 0
        {
            let receiver = if row.node.is_present() { &row.node } else { &message.to };
            self.snapshots_of(receiver.text()).received = message.last_included_index.or_zero();
        }

        for (name, state) in row.initial.iter().chain(&row.states).flatten() {
            self.add_state(name.text(), state);
        }
    }

    fn snapshots_of(&mut self, node: &str) -> &mut Snapshots {
        self.snapshots.entry(node.into()).or_default()
    }

    fn add_index(&mut self, index: Number) {
        self.add_range(index.or_zero(), 0);
    }

    /// Adds an index and the `following` ones.
    fn add_range(&mut self, first: u64, following: usize) {
        let last = self.ranges.entry(first).or_default();
        *last = (first + following as u64).max(*last);
    }

    fn add_message(&mut self, message: &TraceMessage<'_>) {
        let entry_count = message.entries.as_ref().map_or(0, Vec::len);
        self.add_range(message.prev_log_index.or_zero(), entry_count);

        self.add_index(message.last_log_index);
        self.add_index(message.leader_commit);
        self.add_index(message.match_index);
        self.add_index(message.last_included_index);
    }

    fn add_state(&mut self, node: &str, state: &TraceState<'_>) {
        self.add_index(state.commit_index);
        self.add_index(state.last_applied);
        for index in state.next_index.values().chain(state.match_index.values()) {
            self.add_index(index);
        }

        let snapshot = state.snapshot.as_ref().map_or(state.last_included_index, |entry| entry.index);
        self.add_index(snapshot);
        if snapshot.get().is_some() {
            self.snapshots_of(node).in_state = snapshot.or_zero();
        }
        self.add_log(node, state);
    }

    fn add_log(&mut self, node: &str, state: &TraceState<'_>) {
        let entries: Vec<TraceEntry<'_>> =
            state.log.and_then(|log| parse(log.get()).ok()).unwrap_or_default();

        let first_index = state.log_from.get().or_else(|| entries.first()?.index.get());
        if let Some(first_index) = first_index {
            self.add_range(first_index.max(0) as u64, entries.len());
        } else {
            // The survey cannot tell which snapshot the entries follow, so it keeps room after both.
            let Snapshots { in_state, received } = *self.snapshots_of(node);
            self.add_range(in_state, entries.len());
            self.add_range(received, entries.len());
        }
    }

    /// The map that leaves out every long range without a mentioned index.
    pub fn into_map(self) -> IndexMap {
        let mut kept_ranges = Vec::new();
        let mut last_kept = MARGIN;
        let mut omitted_count = 0;
        for (first_mentioned, last_mentioned) in self.ranges {
            let first = first_mentioned.saturating_sub(MARGIN);
            if first > last_kept + MIN_OMITTED {
                omitted_count += first - last_kept - 1;
                kept_ranges.push(KeptRange { first, renumbered: first - omitted_count });
            }
            last_kept = last_kept.max(last_mentioned + MARGIN);
        }
        IndexMap { shift: 0, ranges: kept_ranges.into(), highest: last_kept - omitted_count }
    }
}
