//! Injected bugs in the last steps of a membership change (§6).

use crate::protocol::raft::fields::{COMMIT, LOG, ROLE};
use crate::protocol::raft::{Out, Raft, rules};

impl Raft {
    /// `never-leave-joint`: whether the leader stays in a joint configuration because an earlier leader appended it. The
    /// first time, it also records that as a reason.
    pub(crate) fn stays_joint(&mut self, out: &mut Out) -> bool {
        let index = self.extensions.members.entry_index;
        let is_inherited = self.disk.log.term_at(index) != Some(self.term());
        if !is_inherited || !out.world.has_bug(&rules::NEVER_LEAVE_JOINT) {
            return false;
        }

        // The leader gets here in every step, so the explanation would otherwise be repeated.
        if !self.bugs.has_explained_staying_joint {
            self.bugs.has_explained_staying_joint = true;
            let reason =
                out.because(&rules::LEAVE_JOINT).violated_by(&rules::NEVER_LEAVE_JOINT).reading_new(&ROLE);
            reason.with_new_value("joint_index", index, LOG.index(index)).reading_new(&COMMIT);
        }
        true
    }
}
