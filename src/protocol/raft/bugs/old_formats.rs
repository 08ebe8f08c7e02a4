//! Three injected bugs as they behave in saved runs of formats 1 to 3, so that those runs replay unchanged.
//!
//! In these formats, `confirm-unwritten`, `append-at-end` and `replace-all` replace the whole handler of AppendEntries.
//! Besides changing the log wrongly, they skip the term check, the consistency check and the update of commitIndex.

use crate::model::{InjectedBug, Log, NodeId};
use crate::protocol::World;
use crate::protocol::raft::message::AppendEntries;
use crate::protocol::raft::{Out, Raft, Role, rules};

/// The log that a bug makes of a request, where a correct follower would act differently.
pub(super) struct WrongLog {
    bug: &'static InjectedBug,
    log: Log,
}

impl Raft {
    /// What one of the three bugs makes of a request. Returns `None` if none of them applies, or if the log and the reply
    /// would be correct anyway.
    pub(super) fn wrong_log_in_old_format(&self, request: &AppendEntries, world: &World) -> Option<WrongLog> {
        if !world.config.format.append_bugs_skip_checks() || world.has_bug(&rules::REFUSE_ALL) {
            return None;
        }
        let is_rival_leader = self.role == Role::Leader && request.term == self.term();
        if is_rival_leader || self.disk.snapshot_index() > 0 {
            return None;
        }

        let bugs = [&rules::CONFIRM_UNWRITTEN, &rules::APPEND_AT_END, &rules::REPLACE_ALL];
        let bug = bugs.into_iter().find(|bug| world.has_bug(bug))?;
        let log = self.log_after_bug(bug, request);
        if self.is_correct_result(&log, request) {
            return None;
        }
        Some(WrongLog { bug, log })
    }

    /// Adopts a wrong log, and reports success.
    pub(super) fn append_as_in_old_format(
        &mut self,
        from: NodeId,
        request: &AppendEntries,
        WrongLog { bug, log }: WrongLog,
        out: &mut Out,
    ) {
        if request.term == self.term() {
            self.accept_leader(from, out);
        }

        let old_last = self.last_index();
        self.disk.log = log;
        self.finish_append(&rules::APPEND_ENTRIES, bug, request, old_last, out);
        self.send_append_reply(from, Some(request.entries.last_index()), request.round, out);
    }

    /// The log after a request. `append-at-end` adds the entries to its end, `replace-all` first deletes everything after
    /// prevLogIndex, and `confirm-unwritten` changes nothing.
    fn log_after_bug(&self, bug: &InjectedBug, request: &AppendEntries) -> Log {
        let mut log = self.disk.log.clone();
        if *bug == rules::REPLACE_ALL {
            log.truncate(request.prev_log_index().min(self.last_index()));
        }
        if *bug != rules::CONFIRM_UNWRITTEN {
            for (_, entry) in request.entries.to_vec() {
                log.push(entry);
            }
        }
        log
    }

    /// Whether a correct follower would accept the request and end up with this log.
    fn is_correct_result(&self, log: &Log, request: &AppendEntries) -> bool {
        if request.term < self.term() || !self.has_previous_entry(request) {
            return false;
        }

        let mut correct = self.disk.log.clone();
        if let Some(index) = request.entries.first_conflict(&correct) {
            correct.truncate(index - 1);
        }
        request.entries.append_to(&mut correct);
        log.digest_at(log.last_index()) == correct.digest_at(correct.last_index())
    }
}
