//! An injected bug in InstallSnapshot.

use crate::model::{Datum, NodeId};
use crate::protocol::raft::fields::LOG;
use crate::protocol::raft::message::InstallSnapshot;
use crate::protocol::raft::{Out, Raft, rules};

impl Raft {
    /// `snapshot-discards-log`: a snapshot replaces the whole log and the state machine, even if the follower has
    /// later entries that it should keep.
    pub(super) fn buggy_handle_install_snapshot(
        &mut self,
        from: NodeId,
        request: &InstallSnapshot,
        out: &mut Out,
    ) {
        // The snapshot describes a prefix of this log, so the entries after it should stay (Figure 13, step 6).
        let snapshot_log = &request.snapshot.log;
        let index = snapshot_log.last_index();
        let last = self.last_index();
        let should_keep = index < last && self.disk.log.term_at(index) == Some(snapshot_log.last_term());
        if !should_keep || !out.world.has_bug(&rules::SNAPSHOT_DISCARDS_LOG) {
            return self.handle_install_snapshot(from, request, out);
        }
        if !self.accept_leader(from, out) {
            return;
        }

        let reason = out.because(&rules::SNAPSHOT_FITS).violated_by(&rules::SNAPSHOT_DISCARDS_LOG);
        reason.with("index", index).with_old_value("range", Datum::Range(index + 1, last), LOG.index(last));

        self.disk.log = snapshot_log.clone();
        self.disk.snapshot = Some(request.snapshot.clone());
        out.persist(&self.disk);
        self.restore_snapshot();
        self.send_append_reply(from, Some(index), request.round, out);
    }
}
