//! The injected bugs `length-confirm-1` and `length-confirm-3`: followers report only how long their logs are.
//!
//! After an AppendEntries, a follower sends its leader an extra message with the length of its log. The leader commits
//! by these lengths (see [`miscount`](super::miscount)), although a log that is long enough may hold other entries.

use crate::model::{InjectedBug, NodeId};
use crate::protocol::World;
use crate::protocol::raft::fields::LOG;
use crate::protocol::raft::{Message, Out, Raft, Role, rules};

/// One of the two variants of the bug.
#[derive(Clone, Copy)]
pub(super) struct LengthReports {
    pub(super) bug: &'static InjectedBug,
    /// A follower with fewer entries than this reports nothing.
    pub(super) min_length: u64,
}

impl LengthReports {
    /// The variant that is enabled, if any.
    pub(super) fn enabled(world: &World) -> Option<LengthReports> {
        let variants = [
            LengthReports { bug: &rules::LENGTH_CONFIRM_1, min_length: 1 },
            LengthReports { bug: &rules::LENGTH_CONFIRM_3, min_length: 3 },
        ];
        variants.into_iter().find(|variant| world.has_bug(variant.bug))
    }
}

impl Raft {
    /// Tells the leader the length of this follower's log, if the bug is enabled and the log is long enough.
    pub(super) fn report_length(&self, leader: NodeId, out: &mut Out) {
        let Some(LengthReports { bug, min_length }) = LengthReports::enabled(&out.world) else { return };
        let length = self.last_index();
        if length < min_length {
            return;
        }

        let reason = out.because(&rules::COMMIT_BY_MAJORITY).violated_by_with_text(bug, "tells");
        reason
            .with("leader", leader)
            .with_new_value("length", length, LOG.index(length))
            .with("least", min_length);
        out.send(leader, Message::LogLength(self.term(), length));
    }

    /// A leader records the length that a follower reports, and commits what it can.
    pub(crate) fn handle_length(&mut self, from: NodeId, term: u64, length: u64, out: &mut Out) {
        // Without the bug, Raft has no such message.
        if LengthReports::enabled(&out.world).is_none() {
            out.because(&rules::TWO_RPCS).with("kind", "length");
            return;
        }
        if self.is_stale(term, out) {
            return;
        }
        if self.role != Role::Leader {
            return self.explain_reply_for_old_role(&rules::NOT_LEADING, out);
        }

        self.bugs.log_lengths.set(from, length);
        self.advance_commit(out);
    }
}
