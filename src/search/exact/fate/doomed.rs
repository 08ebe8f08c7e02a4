//! Adds to an overview what can still become of its entries. Those that no continuation of the run commits are marked,
//! and their rounds are shown as stuck.

use super::WriteFates;
use crate::model::overview::{Grid, Observation, Overview, RoundKind, RoundState, Tone, TrackedRound};
use crate::model::{Family, NodeSet, Ticket, UiText};
use crate::protocol::raft::explain::safety_history::committed_log;
use crate::search::exact::raft_state::rafts;

impl WriteFates<'_> {
    pub fn mark_doomed_and_lost(&self, overview: &mut Overview) {
        let grid = &mut overview.table.grid;
        if self.facts.profile.family == Family::Raft {
            mark_doomed_entries(grid, self);
            note_stranded_entries(grid, self);
            stop_doomed_rounds(&mut overview.rounds, self);
        }
        grid.observations.splice(..0, self.losses());
    }
}

fn mark_doomed_entries(grid: &mut Grid, fates: &WriteFates<'_>) {
    let mut nodes = NodeSet::default();
    for node in fates.facts.config.node_ids() {
        let Some(first_doomed) = fates.first_uncommittable_index(node) else { continue };
        nodes.insert(node);

        for column in grid.columns.iter_mut().filter(|column| column.position >= first_doomed) {
            if let Some(tile) = &mut column.tiles[node.index()] {
                tile.is_doomed = true;
            }
        }
    }

    // The text stands beside the last of these entries, and names its index if that is out of view.
    let holders = || rafts(fates.facts).filter(|raft| nodes.contains(raft.id));
    if let Some(index) = holders().map(|raft| raft.last_index()).max() {
        let longest = holders().filter(|raft| raft.last_index() == index).map(|raft| raft.id).collect();
        grid.observations.push(Observation::of_entry_fate("observed.doomed", Tone::Bad, longest, index));
    }
}

/// Says of a log's last entry that it may still commit, if no leader is replicating it.
fn note_stranded_entries(grid: &mut Grid, fates: &WriteFates<'_>) {
    // During a repair, the attention belongs to its marks.
    if grid.columns.iter().any(|column| !column.next_index_of.is_empty()) {
        return;
    }

    let facts = fates.facts;
    let committed = committed_log(&facts.safety);
    for log in rafts(facts).map(|raft| &raft.disk.log) {
        let index = log.last_index();
        if committed.common_prefix_len(log) == index {
            continue;
        }

        let holders = || rafts(facts).filter(|raft| raft.disk.log.common_prefix_len(log) == index);
        let nodes: NodeSet = holders().map(|raft| raft.id).collect();
        let is_continued = holders().any(|raft| raft.last_index() > index);
        let has_leader = facts.newest_leader().is_some_and(|leader| nodes.contains(leader.id));
        if is_continued || has_leader || nodes.len() >= facts.config.quorum() {
            continue;
        }

        let fate = Observation::of_entry_fate("observed.may-commit", Tone::Pending, nodes, index);
        let entry = Ticket { epoch: log.last_term(), index };
        if !grid.observations.contains(&fate) && fates.entries.can_commit(entry) == Some(true) {
            grid.observations.push(fate);
        }
    }
}

/// A stale leader continues replicating a doomed entry, but the tracker must not say that one more copy would do.
fn stop_doomed_rounds(rounds: &mut [TrackedRound], fates: &WriteFates<'_>) {
    for round in rounds {
        let RoundKind::ReplicateEntry(index) = round.kind else { continue };
        let Some(first_doomed) = round.owner.and_then(|node| fates.first_uncommittable_index(node)) else {
            continue;
        };
        if index >= first_doomed && round.state == RoundState::Running {
            let sentence = UiText::plain("round.doomed").with("node", round.owner).with("index", index);
            *round = round.clone().stuck_with_sentence("fate.never-commits", sentence);
        }
    }
}
