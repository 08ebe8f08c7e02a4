//! Snapshots (Raft §7): the state machine replaces the entries that it has executed.
//!
//! `compact n1` deletes the entries that n1 has applied. It keeps the store, the executed requests, the members, and
//! the index and term of the last deleted entry: without these two, no candidate and no new entry could be compared
//! with the log. All other entries keep their indexes. A follower that needs a deleted entry gets the snapshot.
//!
//! In the simulator, the deleted entries remain in `disk.log`, so that the guarantees can compare them.
//! [`Disk::entries`] returns those that a real server would still have.

use crate::model::{Datum, Entries, NodeId, UiText};
use crate::protocol::raft::fields::{COMMIT, LOG, ROLE, SNAPSHOT};
use crate::protocol::raft::message::{AppendEntries, InstallSnapshot, Message, Snapshot};
use crate::protocol::raft::{Disk, Out, Raft, rules};
use std::sync::Arc;

impl Disk {
    /// The last index that the snapshot replaces, or 0.
    pub(crate) fn snapshot_index(&self) -> u64 {
        self.snapshot.as_ref().map_or(0, |snapshot| snapshot.log.last_index())
    }

    /// The entries after the snapshot.
    pub(crate) fn entries(&self) -> Entries {
        self.log.slice(self.snapshot_index(), self.log.last_index())
    }

    /// The last index and term that the snapshot covers, as facts show them.
    pub(crate) fn snapshot(&self) -> Option<Datum> {
        let log = &self.snapshot.as_ref()?.log;
        Some(Datum::Record(vec![("index", log.last_index().into()), ("term", log.last_term().into())]))
    }
}

impl Raft {
    /// Replaces the applied entries with a snapshot. Only those are known to be committed.
    pub(crate) fn compact(&mut self, out: &mut Out) -> Result<(), UiText> {
        let index = self.applied.last_index();
        if index <= self.disk.snapshot_index() {
            out.because(&rules::NOTHING_APPLIED).with_new_value("commit", self.commit_index, &COMMIT);
            return Ok(());
        }

        let range = Datum::Range(self.disk.snapshot_index() + 1, index);
        let (_, members) = self.configuration_at(index, &out.world);
        let snapshot = Snapshot {
            log: self.applied.clone(),
            members,
            store: self.store.clone(),
            executed_requests: self.extensions.executed_requests.clone(),
        };

        let reason = out.because(&rules::COMPACT).with("range", range).with("store", self.store.clone());
        reason.with("index", index).with("term", snapshot.log.last_term()).reading_new(&COMMIT);
        self.disk.snapshot = Some(Arc::new(snapshot));
        out.persist(&self.disk);
        Ok(())
    }

    /// Sends the snapshot instead of AppendEntries if the follower's next entry has been deleted. Returns whether it did.
    pub(crate) fn maybe_send_snapshot(&mut self, peer: NodeId, out: &mut Out) -> bool {
        let next = self.next_index.get(peer);
        let index = self.disk.snapshot_index();
        if next > index {
            return false;
        }
        let Some(snapshot) = self.disk.snapshot.clone() else { return false };

        let reason =
            out.because(&rules::SEND_SNAPSHOT).reading_new(&ROLE).with("peer", peer).with("next", next);
        reason.with_new_value("index", index, &SNAPSHOT);

        self.sent_index.set(peer, self.sent_index.get(peer).max(index));
        let request = InstallSnapshot { term: self.term(), snapshot, round: self.extensions.rounds.last };
        out.send(peer, Message::InstallSnapshot(request));
        true
    }

    /// InstallSnapshot RPC, receiver implementation (Figure 13), with one addition: a snapshot that does not
    /// extend past commitIndex changes nothing.
    pub(crate) fn handle_install_snapshot(&mut self, from: NodeId, request: &InstallSnapshot, out: &mut Out) {
        if request.term < self.term() {
            return self.reject_stale_leader(from, request.term, out);
        }
        if !self.accept_leader(from, out) {
            return;
        }

        let index = request.snapshot.log.last_index();
        if index <= self.commit_index {
            out.because(&rules::OLD_SNAPSHOT).with("index", index).with_new_value(
                "commit",
                self.commit_index,
                &COMMIT,
            );
        } else {
            self.install_snapshot(&request.snapshot, out);
        }
        self.send_append_reply(from, Some(index), request.round, out);
    }

    /// Adopts a leader's snapshot. The entries after it stay if the log has its last entry, and are discarded otherwise.
    fn install_snapshot(&mut self, snapshot: &Arc<Snapshot>, out: &mut Out) {
        let index = snapshot.log.last_index();
        let term = snapshot.log.last_term();
        let has_last_entry = self.disk.log.term_at(index) == Some(term);

        let old_last = self.last_index();
        let reason = out.because(if has_last_entry { &rules::SNAPSHOT_FITS } else { &rules::TAKE_SNAPSHOT });
        reason.with("index", index).with("term", term).with_old_value("last", old_last, LOG.index(old_last));
        reason.with("store", snapshot.store.clone());

        if !has_last_entry {
            self.disk.log = snapshot.log.clone();
        }
        self.disk.snapshot = Some(Arc::clone(snapshot));
        out.persist(&self.disk);
        self.restore_snapshot();
    }

    /// Restores the state from the snapshot on disk.
    pub(crate) fn restore_snapshot(&mut self) {
        let Some(snapshot) = self.disk.snapshot.clone() else { return };
        self.commit_index = snapshot.log.last_index();
        self.applied = snapshot.log.clone();
        self.extensions.executed_requests = snapshot.executed_requests.clone();
        if !self.extensions.is_witness {
            self.store = snapshot.store.clone();
        }
    }

    /// AppendEntries that starts inside the snapshot. Those entries are committed, so only the later ones are checked.
    pub(crate) fn append_overlapping_snapshot(
        &mut self,
        from: NodeId,
        request: &AppendEntries,
        out: &mut Out,
    ) {
        if let Some(rest) = self.entries_after_snapshot(request, out) {
            if !self.has_previous_entry(&rest) {
                return self.reject_log_mismatch(from, &rest, out);
            }
            self.truncate_conflicting_entries(&rest, out);
            self.append_new_entries(&rest, out);
        }
        self.update_follower_commit(request, out);
        self.send_append_reply(from, Some(request.entries.last_index()), request.round, out);
    }

    /// The part of a request that follows the snapshot; `None` if the snapshot covers all of it.
    pub(crate) fn entries_after_snapshot(
        &self,
        request: &AppendEntries,
        out: &mut Out,
    ) -> Option<AppendEntries> {
        let index = self.disk.snapshot_index();
        out.because(&rules::COVERED)
            .with("prev", request.prev_log_index())
            .with_new_value("index", index, &SNAPSHOT);
        if request.entries.last_index() <= index {
            return None;
        }

        Some(AppendEntries {
            prev_log_term: self.disk.log.term_at(index).unwrap_or(0),
            entries: request.entries.starting_after(index),
            ..request.clone()
        })
    }
}
