//! Injected bugs in how a follower changes its log: steps 2 to 4 of AppendEntries (§5.3).
//!
//! A bug is used only for a request on which it can differ from the correct steps. Several of them concern the *tail*
//! of the follower's log, the entries after the request's last one. A correct follower deletes its tail if an entry
//! conflicts, and keeps it otherwise.

use crate::model::{Datum, Entries, InjectedBug, Rule};
use crate::protocol::World;
use crate::protocol::raft::fields::LOG;
use crate::protocol::raft::message::AppendEntries;
use crate::protocol::raft::{Out, Raft, rules};

/// The longest log that `article-append` creates. Without a limit, the log would double with every message.
const MAX_LOG_LENGTH: u64 = 1_000;

impl Raft {
    /// Steps 2 to 4 of AppendEntries. Returns whether the follower reports success.
    pub(super) fn buggy_append(&mut self, request: &AppendEntries, out: &mut Out) -> bool {
        if out.world.has_bug(&rules::ARTICLE_APPEND) {
            return self.duplicate_own_entries(request, out);
        }
        if request.prev_log_index() >= self.disk.snapshot_index() {
            return self.check_and_append(request, out);
        }

        // The entries that the snapshot covers are committed, so only the later ones are checked (§7).
        match self.entries_after_snapshot(request, out) {
            Some(rest) => self.check_and_append(&rest, out),
            None => true,
        }
    }

    /// Step 2, the consistency check, followed by steps 3 and 4. Returns whether the follower reports success.
    fn check_and_append(&mut self, request: &AppendEntries, out: &mut Out) -> bool {
        if breaks_in_current_format(&rules::APPEND_AT_END, &out.world) && !self.fits_at_end(request) {
            self.append_at_end(request, out);
            return true;
        }
        if !self.has_previous_entry(request) {
            self.explain_log_mismatch(request, out);
            return false;
        }

        self.replace_entries(request, out);
        true
    }

    /// Steps 3 and 4: deletes the entries that conflict, and appends the new ones.
    fn replace_entries(&mut self, request: &AppendEntries, out: &mut Out) {
        let world = out.world;
        let last_new = request.entries.last_index();
        let has_tail = last_new < self.last_index();
        let is_heartbeat = request.entries.is_empty();

        if breaks_in_current_format(&rules::REPLACE_ALL, &world)
            && has_tail
            && request.entries.first_conflict(&self.disk.log).is_none()
        {
            return self.delete_tail(request, out);
        }
        if world.has_bug(&rules::TRUNCATE_ON_HEARTBEAT)
            && is_heartbeat
            && request.prev_log_index() < self.last_index()
        {
            return self.truncate_on_heartbeat(request, out);
        }
        if world.has_bug(&rules::KEEP_TAIL) && !is_heartbeat && has_tail {
            return self.keep_tail(request, out);
        }

        self.truncate_conflicting_entries(request, out);

        // `confirm-unwritten`: the follower reports success without appending the entries that it lacks.
        let last = self.last_index();
        if breaks_in_current_format(&rules::CONFIRM_UNWRITTEN, &world) && last < last_new {
            self.finish_append(&rules::APPEND_ENTRIES, &rules::CONFIRM_UNWRITTEN, request, last, out);
        } else {
            self.append_new_entries(request, out);
        }
    }

    /// Whether a request passes the consistency check, and its entries, if any, belong at the end of the log.
    fn fits_at_end(&self, request: &AppendEntries) -> bool {
        let continues_log = request.entries.is_empty() || request.prev_log_index() == self.last_index();
        continues_log && self.has_previous_entry(request)
    }

    /// `append-at-end`: appends the entries to the end of the log, wherever they belong.
    fn append_at_end(&mut self, request: &AppendEntries, out: &mut Out) {
        let old_last = self.last_index();
        self.push_all(&request.entries);
        self.finish_append(&rules::ENTRY_MISSING, &rules::APPEND_AT_END, request, old_last, out);
    }

    /// `replace-all`: deletes the tail, although nothing conflicts.
    fn delete_tail(&mut self, request: &AppendEntries, out: &mut Out) {
        let old_last = self.last_index();
        let last_new = request.entries.last_index();

        self.disk.log.truncate(last_new);
        self.finish_append(&rules::DELETE_CONFLICT, &rules::REPLACE_ALL, request, old_last, out);
        self.explain_deleted_committed(last_new + 1, out);
    }

    /// `truncate-on-heartbeat`: an empty request deletes all entries after prevLogIndex.
    fn truncate_on_heartbeat(&mut self, request: &AppendEntries, out: &mut Out) {
        let prev = request.prev_log_index();
        let reason = out.because(&rules::NOTHING_NEW).violated_by(&rules::TRUNCATE_ON_HEARTBEAT);
        reason.with_new_value("prev", prev, LOG.index(prev)).with("prev_term", request.prev_log_term);
        reason.with("range", Datum::Range(prev + 1, self.last_index()));

        self.disk.log.truncate(prev);
        out.persist(&self.disk);
        self.explain_deleted_committed(prev + 1, out);
    }

    /// `keep-tail`: overwrites the entries that conflict, but keeps the tail.
    fn keep_tail(&mut self, request: &AppendEntries, out: &mut Out) {
        let old_last = self.last_index();
        let last_new = request.entries.last_index();
        let tail = self.disk.log.slice(last_new, old_last);
        let old_digest = self.disk.log.digest_at(last_new);

        self.truncate_conflicting_entries(request, out);
        self.append_new_entries(request, out);

        // After a conflict, the correct steps have deleted the tail, so the bug puts it back.
        let had_conflict = self.disk.log.digest_at(last_new) != old_digest;
        if had_conflict {
            let kept = Datum::Range(last_new + 1, old_last);
            out.because(&rules::DELETE_CONFLICT).with("range", kept).violated_by(&rules::KEEP_TAIL);
            self.push_all(&tail);
            out.persist(&self.disk);
        }
    }

    /// `article-append`: ignores the leader's entries, and appends a copy of the follower's own entries after
    /// leaderCommit instead. Returns whether the follower reports success.
    fn duplicate_own_entries(&mut self, request: &AppendEntries, out: &mut Out) -> bool {
        let last = self.last_index();
        let commit = request.leader_commit;
        let count = last.saturating_sub(commit);

        let reason = out.because(&rules::APPEND_ENTRIES).with("commit", commit).with("count", count);
        reason.with_new_value("last", last, LOG.index(last)).with("sent", request.entries.clone());
        reason.with("now", last + count);

        // The bug has a text of its own for each case in which it appends nothing.
        if commit > last {
            reason.violated_by_with_text(&rules::ARTICLE_APPEND, "refuses");
            return false;
        }

        if last + count > MAX_LOG_LENGTH {
            reason.violated_by_with_text(&rules::ARTICLE_APPEND, "full");
        } else if count == 0 {
            reason.violated_by_with_text(&rules::ARTICLE_APPEND, "nothing");
        } else {
            reason.violated_by(&rules::ARTICLE_APPEND);
            let uncommitted = self.disk.log.slice(commit, last);
            self.push_all(&uncommitted);
            out.persist(&self.disk);
        }
        true
    }

    /// Adds entries to the end of the log, regardless of the indexes that they had.
    fn push_all(&mut self, entries: &Entries) {
        for (_, entry) in entries.to_vec() {
            self.disk.log.push(entry);
        }
    }

    /// Records what a bug did with a request, and persists the log. `old_last` is the log's previous last index.
    pub(super) fn finish_append(
        &self,
        rule: &'static Rule,
        bug: &'static InjectedBug,
        request: &AppendEntries,
        old_last: u64,
        out: &mut Out,
    ) {
        let reason = out.because(rule).with_new_value("last", old_last, LOG.last_and_next_item(old_last));
        reason.with("prev", request.prev_log_index()).with("sent", request.entries.clone());
        reason.with("now", self.last_index()).with("rule", rule.name).violated_by(bug);
        out.persist(&self.disk);
    }
}

/// Whether a bug is enabled in a run of format 4 or later. In older runs, the bugs that are tested this way behave as in
/// [`old_formats`](super::old_formats).
fn breaks_in_current_format(bug: &InjectedBug, world: &World) -> bool {
    world.has_bug(bug) && !world.config.format.append_bugs_skip_checks()
}
