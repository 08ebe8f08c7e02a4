//! Chooses the header that gives each node's initial state, if a trace has several files.

use super::reader::{InitialStateFiles, TraceReader};
use crate::model::NodeId;
use std::collections::{BTreeMap, BTreeSet};

impl TraceReader {
    /// The files to take the initial states from in another pass, or `None` if this pass has taken the right ones.
    ///
    /// A node's state comes from the file with its first line, or else from the first file that continues no other.
    /// The header of a continuation describes a later moment. A harness's lines do not count.
    pub(crate) fn corrected_initial_state_files(&self) -> Option<InitialStateFiles> {
        if self.recording.files.len() == 1 {
            return None;
        }
        let visits = self.file_visits();
        let continuations: BTreeSet<u16> = visits.values().flat_map(|files| continuations(files)).collect();

        let mut chosen = InitialStateFiles::new();
        for (node, offers) in &self.initial_offers {
            let first_file = visits.get(node).and_then(|files| files.first().copied());
            let own_offer = first_file.filter(|file| offers.contains(file));
            let other_offer = offers.iter().copied().find(|file| !continuations.contains(file));
            if let Some(file) = own_offer.or(other_offer) {
                chosen.insert(*node, file);
            }
        }

        let is_as_taken = self.initial_offers.iter().all(|(node, offers)| chosen.get(node) == offers.first());
        (!is_as_taken).then_some(chosen)
    }

    /// For each node, the files of its own lines, in the order in which it goes from one to the next.
    fn file_visits(&self) -> BTreeMap<NodeId, Vec<u16>> {
        let mut visits = BTreeMap::<NodeId, Vec<u16>>::new();
        for (node, file) in self.recording.own_lines() {
            let files = visits.entry(node).or_default();
            if files.last() != Some(&file) {
                files.push(file);
            }
        }
        visits
    }
}

/// The files in which a node begins to write after its last line in another file. Files that it writes side by side
/// do not continue each other.
fn continuations(visits: &[u16]) -> BTreeSet<u16> {
    let last_positions: BTreeMap<u16, usize> = visits.iter().copied().zip(0..).collect();
    let Some(&first_end) = last_positions.values().min() else { return BTreeSet::new() };

    let (until_first_end, after_it) = visits.split_at(first_end + 1);
    let earlier: BTreeSet<u16> = until_first_end.iter().copied().collect();
    after_it.iter().copied().filter(|file| !earlier.contains(file)).collect()
}
