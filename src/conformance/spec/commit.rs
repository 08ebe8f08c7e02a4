//! Committing, applying and compacting entries (§5.3, §5.4.2, §7).
//!
//! The [specification](crate::conformance::spec) explains how to read a rule about commits.

use super::requirements::{CHECK, COMMIT, COMPACT, FOLLOW, OWN_TERM, STALE_ENTRIES};
use super::{Breach, Deviation, Input, Step, Verdict, require};
use crate::conformance::Fields;
use crate::model::{NodeId, NodeSet};
use crate::protocol::raft::message::Message;

/// commitIndex never falls, and rises only to an entry that the node knows to be committed.
pub(super) fn commit_index(step: &Step<'_>) -> Verdict {
    let actual = step.after.commit;
    let old = step.before.commit_index;
    let is_known = step.knows(Fields::COMMIT | Fields::LOG);
    if actual == old || !is_known || matches!(step.input, Input::Restart) {
        return Ok(());
    }

    never_falls(step)?;
    if actual <= step.committed_by_snapshot() {
        return Ok(());
    }
    if step.leads() { leader_commit(step) } else { follower_commit(step) }
}

/// commitIndex never falls while a node is running.
pub(super) fn never_falls(step: &Step<'_>) -> Verdict {
    let actual = step.after.commit;
    let old = step.before.commit_index;
    if actual >= old {
        return Ok(());
    }

    let breach = if step.stays_leader() {
        Breach::new(&COMMIT, "leader-commit-falls")
    } else {
        Breach::new(&FOLLOW, "commit-falls")
    };
    Err(breach.comparing(actual, old))
}

/// Rules for leaders: an entry of the leader's term is committed once a majority has it, with all entries before it.
pub(super) fn leader_commit(step: &Step<'_>) -> Verdict {
    let actual = step.after.commit;
    if step.may_commit(actual) {
        return Ok(());
    }
    let highest = step.highest_committable();
    if actual <= highest || step.permits(Deviation::CommitsOnAll) {
        return Ok(());
    }

    // The commit is wrong. What the leader has relied on decides which requirement it breaks.
    let is_replicated = actual <= step.after.log.last_index() && step.is_majority(step.holders(actual));
    let breach = if is_replicated {
        Breach::new(&OWN_TERM, "counts-old-term")
    } else if step.is_stale() {
        Breach::new(&STALE_ENTRIES, "commit")
    } else {
        Breach::new(&COMMIT, "commit")
    };
    Err(breach.comparing(actual, highest))
}

/// A follower commits only what its leader has announced (AppendEntries, step 5, and InstallSnapshot, step 8).
fn follower_commit(step: &Step<'_>) -> Verdict {
    let actual = step.after.commit;
    let highest = step.highest_announced();
    if actual <= highest {
        return Ok(());
    }

    // The commit is wrong. The input decides which requirement it breaks.
    let breach = match step.append() {
        Some(append) if !step.passes_check(append) => Breach::new(&CHECK, "commit"),
        Some(append) if actual <= append.leader_commit => Breach::new(&FOLLOW, "commits-unchecked"),
        None if step.is_stale() => Breach::new(&STALE_ENTRIES, "commit"),
        _ => Breach::new(&FOLLOW, "commit"),
    };
    Err(breach.comparing(actual, highest))
}

/// A committed entry is in the log. One that was lost in an earlier step is not reported again.
pub(super) fn within_log(step: &Step<'_>) -> Verdict {
    let commit = step.after.commit;
    let last = step.after.log.last_index();
    let old = step.before.commit_index;
    let is_known_loss = commit <= old && old > step.before.last_index();
    require(commit <= last || is_known_loss || !step.knows(Fields::LOG), || {
        Breach::new(&FOLLOW, "beyond").comparing(commit, last)
    })
}

/// Only committed entries are applied, or replaced by a snapshot.
pub(super) fn applied_and_compacted(step: &Step<'_>) -> Verdict {
    let commit = step.after.commit;
    let observed = &step.observed;
    if !step.knows(Fields::COMMIT) {
        return Ok(());
    }

    if let Some(applied) = observed.last_applied
        && applied > commit.max(observed.snapshot_index)
    {
        let requirement = if step.leads() { &COMMIT } else { &FOLLOW };
        return Err(Breach::new(requirement, "applies").comparing(applied, commit));
    }

    if !observed.has_new_snapshot || observed.snapshot_index <= commit || matches!(step.input, Input::Restart)
    {
        return Ok(());
    }

    // The node may know of more committed entries than its commitIndex shows.
    let highest_allowed = if step.leads() { step.highest_committable() } else { step.highest_announced() };
    let committed = commit.max(highest_allowed);
    require(observed.snapshot_index <= committed, || {
        Breach::new(&COMPACT, "compacts").comparing(observed.snapshot_index, committed)
    })
}

impl Step<'_> {
    /// The last entry that the node's snapshot shows to be committed, whatever its commitIndex is.
    pub(super) fn committed_by_snapshot(&self) -> u64 {
        if self.permits(Deviation::CommitsBelowSnapshot) { self.observed.snapshot_index } else { 0 }
    }

    /// The nodes that a leader knows to have its entry at this index.
    pub(super) fn holders(&self, index: u64) -> NodeSet {
        self.config.node_ids().filter(|node| self.replicated_up_to(*node) >= index).collect()
    }

    /// The last of its entries that a leader knows a node to have.
    fn replicated_up_to(&self, node: NodeId) -> u64 {
        if node == self.before.id { self.after.log.last_index() } else { self.acknowledged(node) }
    }

    /// Whether an entry is from the leader's term and on a majority.
    fn may_commit(&self, index: u64) -> bool {
        self.after.log.term_at(index) == Some(self.after.term) && self.is_majority(self.holders(index))
    }

    /// The highest commitIndex that Figure 2 allows a leader.
    fn highest_committable(&self) -> u64 {
        let last = self.after.log.last_index();
        // The highest committable entry is the last one that some node has, so only those indexes are tried.
        let last_indexes = self.config.node_ids().map(|node| self.acknowledged(node).min(last)).chain([last]);
        let committable = last_indexes.filter(|index| self.may_commit(*index));
        committable.fold(self.before.commit_index, u64::max)
    }

    /// The highest index that a follower knows to be committed, and to be the same in its own log.
    fn highest_announced(&self) -> u64 {
        let announced = match self.leader_request() {
            Some((_, Message::AppendEntries(append))) => {
                append.leader_commit.min(self.verified_index(append))
            }
            Some((_, Message::InstallSnapshot(install))) => install.snapshot.log.last_index(),
            _ => 0,
        };
        announced.max(self.before.commit_index)
    }
}
