//! Injected bugs in committing and applying entries.
//!
//! The two `buggy_*` handlers choose the rule by which a follower or a leader commits. The bugs that only change how a
//! leader counts its majority are in [`miscount`](super::miscount).

use crate::model::{Datum, InjectedBug, Log, NodeId};
use crate::protocol::World;
use crate::protocol::raft::fields::{COMMIT, LOG, ROLE};
use crate::protocol::raft::message::AppendEntries;
use crate::protocol::raft::{Out, Raft, rules};

/// The bugs that bring their own rule for a follower's commit index, and so take precedence over `commit-never`.
static FOLLOWER_COMMIT_BUGS: [&InjectedBug; 4] = [
    &rules::FOLLOWER_COMMIT_UNBOUNDED,
    &rules::FOLLOWER_COMMIT_BACKWARDS,
    &rules::COMMIT_ALL_SENT,
    &rules::ARTICLE_APPEND,
];

/// With `commit-at-once`, the leader and one other server are enough to commit an entry.
const COMMIT_AT_ONCE_QUORUM: usize = 2;

impl Raft {
    /// Replaces [`Raft::update_follower_commit`].
    pub(super) fn buggy_update_follower_commit(&mut self, request: &AppendEntries, out: &mut Out) {
        let world = out.world;
        let commit = self.buggy_follower_commit(request, &world);

        if commit > self.commit_index {
            self.raise_follower_commit(commit, request, out);
        } else if commit < self.commit_index && world.has_bug(&rules::FOLLOWER_COMMIT_BACKWARDS) {
            self.lower_follower_commit(commit, request, out);
        }
    }

    /// The commit index that a follower derives from a request. Figure 2 limits it to leaderCommit, which
    /// `commit-all-sent` disregards, and to the request's last entry, which `follower-commit-unbounded` disregards.
    fn buggy_follower_commit(&self, request: &AppendEntries, world: &World) -> u64 {
        let last_new = request.entries.last_index();

        let mut commit = request.leader_commit;
        if world.has_bug(&rules::COMMIT_ALL_SENT) {
            commit = commit.max(last_new);
        }
        if !world.has_bug(&rules::FOLLOWER_COMMIT_UNBOUNDED) {
            commit = commit.min(last_new);
        }

        // With some bugs, a follower acknowledges entries that are not in its log.
        commit.min(self.last_index())
    }

    /// Commits up to a higher index, and names the bug that let it exceed a limit. With `commit-never`, the follower
    /// only says that it does not commit.
    fn raise_follower_commit(&mut self, commit: u64, request: &AppendEntries, out: &mut Out) {
        let never_commits = out.world.has_bug(&rules::COMMIT_NEVER)
            && !FOLLOWER_COMMIT_BUGS.iter().any(|bug| out.world.has_bug(bug));

        let reason = self.explain_follow_commit(request, out).with("commit", commit);
        if never_commits {
            reason.violated_by_with_text(&rules::COMMIT_NEVER, "follows");
            return;
        }

        let last_new = request.entries.last_index();
        if commit > last_new {
            reason.with("range", Datum::Range(last_new + 1, commit));
            reason.violated_by(&rules::FOLLOWER_COMMIT_UNBOUNDED);
        } else if commit > request.leader_commit {
            reason.violated_by(&rules::COMMIT_ALL_SENT);
        }
        self.buggy_commit_and_apply(commit, out);
    }

    /// `follower-commit-backwards`: the follower adopts a commit index that is lower than its own.
    fn lower_follower_commit(&mut self, commit: u64, request: &AppendEntries, out: &mut Out) {
        let reason = self.explain_follow_commit(request, out).violated_by(&rules::FOLLOWER_COMMIT_BACKWARDS);
        reason.with_old_value("commit", self.commit_index, &COMMIT).with("lower", commit);
        self.commit_index = commit;
    }

    /// Replaces [`Raft::update_leader_commit`].
    pub(crate) fn buggy_update_leader_commit(&mut self, out: &mut Out) {
        let world = out.world;
        if world.has_bug(&rules::COMMIT_AT_ONCE) {
            self.commit_at_once(out);
        } else if world.has_bug(&rules::COMMIT_OWN_LENGTH) {
            self.commit_own_length(out);
        } else if self.miscounts_replicas(&world) {
            self.commit_by_miscount(out);
        } else {
            self.commit_by_majority(out);
        }
    }

    /// The rule of Figure 2, except that `commit-never` leaves out the commit itself.
    fn commit_by_majority(&mut self, out: &mut Out) {
        let (index, holders) = self.highest_on_majority(&self.match_index, &out.world);
        let (may_commit, rule) = self.may_commit(index);
        self.explain_commit(rule, index, holders, out);
        if may_commit && !out.has_bug(&rules::COMMIT_NEVER) {
            self.buggy_commit_and_apply(index, out);
        }
    }

    /// `commit-at-once`: the acknowledgment of one other server is enough, for an entry of any term.
    fn commit_at_once(&mut self, out: &mut Out) {
        let voters = self.extensions.members.voters;
        let wrong_quorum = voters.len().min(COMMIT_AT_ONCE_QUORUM);
        let (index, holders) = self.highest_replicated(voters, &self.match_index, wrong_quorum);

        // The bug is blamed only for a commit that a correct leader would not make.
        let correct_quorum = voters.len().min(self.extensions.members.quorum());
        let (correct_index, _) = self.highest_replicated(voters, &self.match_index, correct_quorum);
        let (may_commit, _) = self.may_commit(index);
        let is_correct = index == correct_index && may_commit;
        if index <= self.commit_index || is_correct {
            return self.commit_by_majority(out);
        }

        self.explain_commit(&rules::COMMIT_BY_MAJORITY, index, holders, out);
        if index == correct_index {
            out.last_reason().violated_by_with_text(&rules::COMMIT_AT_ONCE, "old-term");
        } else {
            out.last_reason().violated_by(&rules::COMMIT_AT_ONCE);
        }
        self.buggy_commit_and_apply(index, out);
    }

    /// `commit-own-length`: the leader commits its whole log once that has more entries than half the number of nodes.
    fn commit_own_length(&mut self, out: &mut Out) {
        let last = self.last_index();
        let nodes = u64::from(out.world.config.nodes);

        let reason = out.because(&rules::COMMIT_BY_MAJORITY).reading_new(&ROLE).with("nodes", nodes);
        reason.with_new_value("last", last, LOG.index(last)).with_old_value(
            "commit",
            self.commit_index,
            &COMMIT,
        );

        if last > self.commit_index && 2 * last > nodes {
            reason.violated_by(&rules::COMMIT_OWN_LENGTH);
            self.buggy_commit_and_apply(last, out);
        } else {
            reason.violated_by_with_text(&rules::COMMIT_OWN_LENGTH, "waits");
        }
    }

    /// [`Raft::commit_and_apply`], followed by `clear-log` if that bug is enabled.
    pub(crate) fn buggy_commit_and_apply(&mut self, commit: u64, out: &mut Out) {
        self.commit_and_apply(commit, out);
        if out.world.has_bug(&rules::CLEAR_LOG) {
            self.clear_log(out);
        }
    }

    /// `clear-log`: deletes the whole log without remembering its last index, so that it begins again at 1.
    fn clear_log(&mut self, out: &mut Out) {
        let reason = out.because(&rules::COMMIT_BY_MAJORITY).violated_by(&rules::CLEAR_LOG);
        reason.with("commit", self.commit_index).with("range", Datum::Range(1, self.last_index()));

        self.disk.log = Log::default();
        self.disk.snapshot = None;
        out.persist(&self.disk);

        self.commit_index = 0;
        let peers: Vec<NodeId> = self.next_index.iter().map(|(peer, _)| peer).collect();
        for peer in peers {
            self.reset_progress(peer, 1);
        }
    }
}
