//! The files that the states of each node come from, in a trace of several files.
//!
//! That shows in which order a node's own lines were read, and which header describes the start of a node.

use super::reader::{InitialFiles, TraceReader};
use crate::conformance::{Location, Recording};
use crate::model::NodeId;
use std::collections::{BTreeMap, BTreeSet};

/// Successive states of one node that come from the same file.
#[derive(Debug)]
pub(crate) struct Stretch {
    pub first: Location,
    pub last: Location,
    /// Whether the times show that it begins after the previous stretch has ended. Times that start over do not.
    pub is_later_by_time: bool,
    last_time: Option<f64>,
    /// Whether one of its lines gives the node's term. A harness may only log that it has started the node.
    has_term: bool,
}

impl TraceReader {
    /// Notes that a line has a state of this node.
    pub(super) fn add_to_stretches(&mut self, node: NodeId, location: Location, has_term: bool) {
        if self.recording.files.len() == 1 {
            return;
        }

        let time = if self.has_undated_time { None } else { self.last_times.get(&location.file).copied() };
        let stretches = self.recording.stretches.entry(node).or_default();
        if let Some(current) = stretches.last_mut().filter(|stretch| stretch.last.file == location.file) {
            current.last = location;
            current.last_time = time;
            current.has_term |= has_term;
            return;
        }

        let previous_time = stretches.last().and_then(|stretch| stretch.last_time);
        let is_later_by_time = previous_time.zip(time).is_some_and(|(previous, time)| previous < time);
        stretches.push(Stretch {
            first: location,
            last: location,
            is_later_by_time,
            last_time: time,
            has_term,
        });
    }

    /// The files to take the initial states from in another pass, or `None` if this pass has taken the right ones.
    ///
    /// A node's state comes from the file with its first line, or else from the first file that continues no other.
    /// The header of a continuation describes a later moment. Stretches without a term do not count.
    pub(crate) fn better_initial_files(&self) -> Option<InitialFiles> {
        let stretches = &self.recording.stretches;
        let continuations: BTreeSet<u16> = stretches.values().flat_map(|own| continuations(own)).collect();

        let mut chosen = InitialFiles::new();
        for (node, offers) in &self.initial_offers {
            let first_file = stretches.get(node).and_then(|own| files_with_term(own).next());
            let own_offer = first_file.filter(|file| offers.contains(file));
            let other_offer = offers.iter().copied().find(|file| !continuations.contains(file));
            if let Some(file) = own_offer.or(other_offer) {
                chosen.insert(*node, file);
            }
        }

        let is_same = self.initial_offers.iter().all(|(node, offers)| chosen.get(node) == offers.first());
        if is_same { None } else { Some(chosen) }
    }
}

fn files_with_term(stretches: &[Stretch]) -> impl Iterator<Item = u16> {
    stretches.iter().filter(|stretch| stretch.has_term).map(|stretch| stretch.first.file)
}

/// The files in which a node begins to write after its last line in another file. Files that it writes side by side
/// do not continue each other.
fn continuations(stretches: &[Stretch]) -> BTreeSet<u16> {
    let files: Vec<u16> = files_with_term(stretches).collect();
    let last_positions: BTreeMap<u16, usize> = files.iter().copied().zip(0..).collect();
    let Some(&first_end) = last_positions.values().min() else { return BTreeSet::new() };

    let (until_first_end, later) = files.split_at(first_end + 1);
    let already_begun: BTreeSet<u16> = until_first_end.iter().copied().collect();
    later.iter().copied().filter(|file| !already_begun.contains(file)).collect()
}

impl Recording {
    /// The name of the file of each stretch, node by node.
    pub(crate) fn own_order(&self) -> Vec<(&str, &str)> {
        let mut order = Vec::new();
        for (node, stretches) in &self.stretches {
            let name = self.names[node.index()].as_str();
            order.extend(stretches.iter().map(|stretch| (name, self.file_name(stretch.first))));
        }
        // The ids of the nodes depend on which header comes first.
        order.sort_by_key(|(name, _)| *name);
        order
    }

    /// The name of the file that has this line.
    pub(crate) fn file_name(&self, location: Location) -> &str {
        &self.files[usize::from(location.file)]
    }
}
