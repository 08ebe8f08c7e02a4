//! The no-op entry of a new leader (§8). Once it is committed, the leader knows which entries are committed.

use super::client_sessions::NO_SERIAL;
use crate::protocol::raft::{LEADER_NOOP, Out, Raft, Role, rules};

impl Raft {
    /// With `leader_noop=on`, a leader appends the no-op as soon as it is elected.
    pub(crate) fn append_initial_noop(&mut self, out: &mut Out) {
        if out.world.config.option_is(&LEADER_NOOP, "on") {
            self.append_noop(out);
            self.advance_commit(out);
        }
    }

    /// Without `leader_noop=on`, a leader appends the no-op only when a read or a membership change needs it.
    pub(crate) fn maybe_append_noop(&mut self, out: &mut Out) {
        let is_needed = self.read_needs_noop() || self.change_needs_noop(&out.world);
        if !is_needed || !out.world.config.format.appends_noop_on_demand() {
            return;
        }

        let has_entry_of_term = self.disk.log.last_term() >= self.term();
        let is_transferring = self.extensions.transfer.transferee.is_some();
        if self.role != Role::Leader || has_entry_of_term || is_transferring {
            return;
        }

        self.append_noop(out);
        self.broadcast_entries(out);
        self.advance_commit(out);
    }

    /// Appends an entry of the current term without a command.
    fn append_noop(&mut self, out: &mut Out) {
        let entry = self.append_to_log(None, NO_SERIAL, out);
        out.because(&rules::LEADER_NOOP).with("index", entry.index).with("term", entry.epoch);
    }
}
