//! Finds the places at which a [`Recording`] has a node's lines in an order that the trace does not prove.
//!
//! The *given order* is that of the list of files, and of the lines in each. Only dates outweigh the order of the files.
//!
//! A *harness* is the program that runs the nodes. Its file gives no term, or only logs that nodes crash and come back.
//! It is written beside the nodes' own files, so it has no place in the given order.

use super::{Fields, Location, Recording, TraceStep};
use crate::model::{Event, NodeId};
use std::collections::{BTreeMap, BTreeSet};

/// How far a thread may write its line behind a later one, in milliseconds. A longer step back may be the clock's.
const MAX_DELAY_MS: f64 = 1000.0;

/// Two lines of a node, which may have been written in the other order.
#[derive(Clone, Copy, Debug)]
pub(crate) struct AssumedOrder {
    pub node: NodeId,
    /// The line that was read first.
    pub first_line: Location,
    /// The number of the step of the other line.
    pub second_line_step: u64,
}

/// A step that has a line of a node.
#[derive(Clone, Copy)]
pub(super) struct NodeStep<'a> {
    pub number: u64,
    pub node: NodeId,
    pub recorded: &'a TraceStep,
}

impl NodeStep<'_> {
    fn file(self) -> u16 {
        self.recorded.location.file_index
    }

    /// How much later its time is, in milliseconds. It is 0 if either step has none.
    fn time_since(self, earlier: NodeStep<'_>) -> f64 {
        self.recorded.own_time.zip(earlier.recorded.own_time).map_or(0.0, |(time, before)| time - before)
    }

    fn assumed_after(self, earlier: NodeStep<'_>) -> AssumedOrder {
        AssumedOrder { node: self.node, first_line: earlier.recorded.location, second_line_step: self.number }
    }
}

impl Recording {
    /// Where a node's lines were not read in the given order, and the times do not prove the order that was used.
    pub(crate) fn unproven_reordering(&self) -> Option<AssumedOrder> {
        self.unproven_return_to_older_file().or_else(|| self.line_sorted_too_far())
    }

    /// Where a node goes on in another file, and no dates prove that this file is the later one.
    pub(crate) fn unproven_file_order(&self) -> Option<AssumedOrder> {
        find_change_of_file(self.node_steps(), |earlier, later| !self.is_proven(earlier, later))
    }

    /// Where a node goes on in another file, at an earlier time.
    pub(crate) fn file_change_back_in_time(&self) -> Option<AssumedOrder> {
        find_change_of_file(self.node_steps(), |earlier, later| later.time_since(earlier) < 0.0)
    }

    /// Whether dates prove that a node's files belong in another order.
    pub(crate) fn file_order_contradicts_dates(&self) -> bool {
        self.has_dates && self.file_change_back_in_time().is_some()
    }

    /// Whether the files were read one after another, and each shares a node with the next. No clock is then needed to
    /// put the lines in order.
    pub(crate) fn are_files_sequential(&self) -> bool {
        let mut nodes = vec![BTreeSet::new(); self.files.len()];
        for step in self.node_steps() {
            nodes[usize::from(step.file())].insert(step.node);
        }

        let share_nodes = nodes.array_windows().all(|[a, b]| !a.is_disjoint(b));
        share_nodes && self.node_steps().map(NodeStep::file).is_sorted()
    }

    /// The indexes of the files that only a harness would write.
    pub(crate) fn harness_files(&self) -> BTreeSet<usize> {
        let own_files: BTreeSet<usize> = self.own_lines().map(|(_, file)| file.into()).collect();
        (0..self.files.len()).filter(|file| !own_files.contains(file)).collect()
    }

    /// The node and the file of each line that a harness would not write.
    pub(super) fn own_lines(&self) -> impl Iterator<Item = (NodeId, u16)> {
        self.own_steps().map(|step| (step.node, step.file()))
    }

    /// The steps that a harness would not log.
    pub(super) fn own_steps(&self) -> impl Iterator<Item = NodeStep<'_>> {
        let mut crashes = BTreeSet::new();
        self.node_steps().filter(move |step| {
            let line = (step.node, step.file());
            let is_own_event = match step.recorded.event {
                Event::Crash(_) => {
                    crashes.insert(line);
                    false
                }
                Event::Restart(_) => !crashes.contains(&line),
                _ => true,
            };
            is_own_event && step.recorded.records(Fields::TERM)
        })
    }

    fn unproven_return_to_older_file(&self) -> Option<AssumedOrder> {
        let own_files: BTreeSet<u16> = self.own_lines().map(|(_, file)| file).collect();
        let steps = self.steps_with_state().filter(|step| own_files.contains(&step.file()));
        find_change_of_file(steps, |earlier, later| {
            later.file() < earlier.file() && !self.is_proven(earlier, later)
        })
    }

    /// Where sorting by time has moved a line past one of the same node that is more than [`MAX_DELAY_MS`] away.
    fn line_sorted_too_far(&self) -> Option<AssumedOrder> {
        // For each node and file, the steps that were further down than all before them.
        let mut furthest = BTreeMap::<(NodeId, u16), Vec<NodeStep<'_>>>::new();
        for step in self.steps_with_state() {
            let steps = furthest.entry((step.node, step.file())).or_default();
            let above = steps.partition_point(|other| other.recorded.location <= step.recorded.location);
            match steps.get(above) {
                None => steps.push(step),
                Some(&below) if step.time_since(below) > MAX_DELAY_MS => {
                    return Some(step.assumed_after(below));
                }
                Some(_) => {}
            }
        }
        None
    }

    fn is_proven(&self, earlier: NodeStep<'_>, later: NodeStep<'_>) -> bool {
        self.has_dates && later.time_since(earlier) > 0.0
    }

    fn node_steps(&self) -> impl Iterator<Item = NodeStep<'_>> {
        let numbered = (1..).zip(&self.steps);
        numbered.filter_map(|(number, recorded)| Some(NodeStep { number, node: recorded.node?, recorded }))
    }

    fn steps_with_state(&self) -> impl Iterator<Item = NodeStep<'_>> {
        self.node_steps().filter(|step| step.recorded.state.is_some())
    }
}

/// The first two successive steps of a node that are in different files, and for which `is_doubtful` is true.
fn find_change_of_file<'a>(
    mut steps: impl Iterator<Item = NodeStep<'a>>,
    is_doubtful: impl Fn(NodeStep<'a>, NodeStep<'a>) -> bool,
) -> Option<AssumedOrder> {
    let mut previous = BTreeMap::new();
    steps.find_map(|later| {
        let earlier = previous.insert(later.node, later)?;
        (earlier.file() != later.file() && is_doubtful(earlier, later)).then(|| later.assumed_after(earlier))
    })
}
