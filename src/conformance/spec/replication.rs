//! Logs: the receivers of AppendEntries and InstallSnapshot, a leader's own log, and what it knows of the others.
//!
//! The [specification](crate::conformance::spec) explains how to read a rule about logs.

use super::requirements::{
    APPEND, APPEND_ONLY, CHECK, CONFLICT, INSTALL, MATCH, NEW_LEADER, NEXT, PERSIST_LOG, REQUEST,
    Requirement, STALE_ENTRIES,
};
use super::{Breach, Deviation, Input, Step, Verdict, require};
use crate::conformance::Fields;
use crate::model::{Entries, Log, NodeId, PerNode};
use crate::protocol::raft::Role;
use crate::protocol::raft::message::{AppendEntries, InstallSnapshot, Message};

/// A leader only appends to its log. The log of any other node changes only at the request of its leader.
pub(super) fn log(step: &Step<'_>) -> Verdict {
    if !step.knows(Fields::LOG) {
        return Ok(());
    }
    let old = &step.before.disk.log;
    match step.leader_request() {
        Some((_, Message::AppendEntries(append))) => return append_entries(step, append),
        Some((_, Message::InstallSnapshot(install))) => return install_snapshot(step, install),
        _ => {}
    }
    if step.has_log(old) {
        return Ok(());
    }
    if step.leads() {
        return leader_log(step);
    }

    // The log has changed for no reason. The input decides which requirement that breaks.
    let requirement = if matches!(step.input, Input::Restart) {
        &PERSIST_LOG
    } else if matches!(step.input, Input::Command(_)) {
        &REQUEST
    } else if step.is_stale() {
        &STALE_ENTRIES
    } else if step.after.log.last_index() < old.last_index() {
        &CONFLICT
    } else {
        &APPEND
    };
    Err(step.log_breach(requirement, old))
}

/// A leader keeps all of its entries, and adds only entries of its own term.
pub(super) fn leader_log(step: &Step<'_>) -> Verdict {
    let old = &step.before.disk.log;
    let new = &step.after.log;
    let keeps_entries = step.first_difference(old, 1, old.last_index()).is_none();
    require(keeps_entries, || step.log_breach(&APPEND_ONLY, old))?;

    require(step.permits(Deviation::AppendsOwnEntries), || {
        // The breach names the last entry of another term.
        let index = new.last_index_where(|entry| entry.term != step.after.term);
        let breach = Breach::new(&REQUEST, "entry-term").comparing(new.term_at(index), step.after.term);
        breach.with("index", index).about(Fields::LOG)
    })
}

/// A follower checks consistency, deletes conflicting entries and appends the new ones (AppendEntries, steps 2 to 4).
fn append_entries(step: &Step<'_>, append: &AppendEntries) -> Verdict {
    let old = &step.before.disk.log;
    let last_new = append.entries.last_index();
    if !step.passes_check(append) {
        let is_allowed = step.has_log(old) || step.permits(Deviation::DeletesOnRejection);
        return require(is_allowed, || step.log_breach(&CHECK, old));
    }

    // A request that adds nothing must not shorten the log.
    let last_kept = step.first_conflict(append, old).map_or(old.last_index(), |index| index - 1);
    if last_kept >= last_new {
        return require(step.has_log(old), || step.log_breach(&CONFLICT, old));
    }

    // Otherwise the log is the old one up to any conflict, followed by the rest of the request.
    let is_written = step.after.log.last_index() == last_new
        && step.first_difference(old, 1, last_kept).is_none()
        && step.first_difference(append.entries.log(), last_kept + 1, last_new).is_none();
    if is_written || step.permits(Deviation::SkipsCommitted) {
        return Ok(());
    }

    let mut expected = old.up_to(last_kept);
    append.entries.append_to(&mut expected);
    let is_about_old_entry = step.first_difference(&expected, 1, old.last_index()).is_some();
    let requirement = if is_about_old_entry { &CONFLICT } else { &APPEND };
    Err(step.log_breach(requirement, &expected))
}

/// InstallSnapshot, steps 6 and 7: a log that contains the snapshot's last entry stays, and any other is replaced.
fn install_snapshot(step: &Step<'_>, install: &InstallSnapshot) -> Verdict {
    let old = &step.before.disk.log;
    let snapshot_log = &install.snapshot.log;
    let last_included = snapshot_log.last_index();

    let keeps_log = last_included <= step.before.commit_index
        || old.term_at(last_included) == Some(snapshot_log.last_term());
    let expected = if keeps_log { old } else { snapshot_log };
    let is_allowed = step.has_log(expected) || step.permits(Deviation::InstallsLater);
    require(is_allowed, || step.log_breach(&INSTALL, expected))
}

/// matchIndex starts at 0, and rises only as far as a follower has acknowledged in this term.
pub(super) fn match_index(step: &Step<'_>) -> Verdict {
    if step.after.role != Role::Leader {
        return Ok(());
    }
    let Some(match_index) = &step.after.match_index else { return Ok(()) };

    // Only the peers that have a matchIndex are checked, since a leader no longer tracks one that has left the cluster.
    for (peer, actual) in match_index.iter() {
        match_index_is_acknowledged(step, peer, actual)?;
    }
    for (peer, actual) in match_index.iter() {
        match_index_never_falls(step, peer, actual)?;
    }
    Ok(())
}

/// The `actual` matchIndex of a peer is at most what that peer has acknowledged.
fn match_index_is_acknowledged(step: &Step<'_>, peer: NodeId, actual: u64) -> Verdict {
    let acknowledged = step.acknowledged(peer);
    if actual <= acknowledged {
        return Ok(());
    }

    let requirement = if !step.was(Role::Leader) {
        &NEW_LEADER
    } else if step.is_stale() {
        &STALE_ENTRIES
    } else {
        &MATCH
    };
    Err(Breach::new(requirement, "match-rises").comparing(actual, acknowledged).with("peer", peer))
}

/// The `actual` matchIndex of a peer does not fall during a term. If it does, that only delays a commit.
fn match_index_never_falls(step: &Step<'_>, peer: NodeId, actual: u64) -> Verdict {
    let old = step.before.match_index.get(peer);
    let falls = step.was(Role::Leader) && actual < old;
    require(!falls, || {
        Breach::new(&MATCH, "match-falls").comparing(actual, old).with("peer", peer).harmless()
    })
}

/// nextIndex names an entry of the leader's log, or the one after its end.
pub(super) fn next_index(step: &Step<'_>) -> Verdict {
    if !step.stays_leader() || !step.knows(Fields::LOG) {
        return Ok(());
    }
    let Some(next) = &step.after.next_index else { return Ok(()) };

    require(step.permits(Deviation::MovesNextIndex), || {
        let end = step.after.log.last_index() + 1;
        let peer = step.before.peers().find(|peer| !step.is_valid_next_index(*peer, next, end));
        Breach::new(&NEXT, "next").comparing(peer.map(|peer| next.get(peer)), end).with("peer", peer)
    })
}

/// The entry at an index as a list, which is empty if the log ends before it.
fn entry_at(log: &Log, index: u64) -> Entries {
    log.slice(index - 1, log.last_index().min(index))
}

impl Step<'_> {
    /// Whether a peer's nextIndex is within `1..=end`. One that was already outside is not reported again.
    pub(super) fn is_valid_next_index(&self, peer: NodeId, next: &PerNode, end: u64) -> bool {
        let index = next.get(peer);
        (1..=end).contains(&index) || !next.has(peer) || index == self.before.next_index.get(peer)
    }

    /// The highest index that a follower has acknowledged to this leader.
    pub(super) fn acknowledged(&self, peer: NodeId) -> u64 {
        let old = if self.was(Role::Leader) { self.before.match_index.get(peer) } else { 0 };

        // Without the input, a matchIndex that has risen is taken on trust.
        if matches!(self.input, Input::Unknown) {
            return self.after.match_index.as_ref().map_or(old, |indexes| indexes.get(peer).max(old));
        }
        if let Some((from, Message::AppendReply(reply))) = self.message()
            && from == peer
            && reply.success
        {
            return old.max(reply.match_index);
        }
        old
    }

    /// The last index in the snapshot. The entries up to it are committed, so they equal the leader's.
    fn compacted(&self) -> u64 {
        self.observed.snapshot_index.min(self.before.last_index())
    }

    /// Whether the node had the entry before the new ones, which is the consistency check (§5.3).
    pub(super) fn passes_check(&self, append: &AppendEntries) -> bool {
        let prev = append.prev_log_index();
        prev < self.compacted() || self.before.disk.log.term_at(prev) == Some(append.prev_log_term)
    }

    /// The index of the first entry after the snapshot in which a request and a log conflict.
    fn first_conflict(&self, append: &AppendEntries, log: &Log) -> Option<u64> {
        let compacted = self.compacted();
        if compacted > append.prev_log_index() {
            append.entries.starting_after(compacted).first_conflict(log)
        } else {
            append.entries.first_conflict(log)
        }
    }

    /// The last index up to which a follower knows that its log matches the leader's.
    pub(super) fn verified_index(&self, append: &AppendEntries) -> u64 {
        let log = &self.after.log;
        if self.permits(Deviation::TrustsLeadersTerm) {
            return log.last_index();
        }

        // Committed entries always match. A request that passes the check adds those of its entries that are stored.
        let committed = self.before.commit_index;
        if !self.passes_check(append) {
            return committed;
        }
        let last_matching =
            self.first_conflict(append, log).map_or(append.entries.last_index(), |index| index - 1);
        last_matching.min(log.last_index()).max(committed)
    }

    /// Reports the first difference between the log and the expected one.
    pub(super) fn log_breach(&self, requirement: &'static Requirement, expected: &Log) -> Breach {
        let actual = &self.after.log;
        let old = &self.before.disk.log;
        let end = actual.last_index().max(expected.last_index());
        let index = self.first_difference(expected, 1, end).unwrap_or(end + 1);

        let is_missing = index > actual.last_index();
        let key = if matches!(self.input, Input::Restart) {
            "forgets-log"
        } else if is_missing && old.term_at(index) == expected.term_at(index) {
            "deletes"
        } else if is_missing {
            "entry-missing"
        } else if index > expected.last_index() {
            "entry-extra"
        } else {
            "log"
        };
        let breach =
            Breach::new(requirement, key).comparing(entry_at(actual, index), entry_at(expected, index));
        breach.with("index", index).about(Fields::LOG)
    }
}
