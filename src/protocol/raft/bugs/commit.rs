//! Injected bugs in committing and applying entries.

use crate::model::{Datum, InjectedBug, Log, NodeId, NodeSet};
use crate::protocol::World;
use crate::protocol::raft::fields::{COMMIT, LOG, ROLE};
use crate::protocol::raft::message::{AppendEntries, Message};
use crate::protocol::raft::{Out, Raft, Role, rules};

impl Raft {
    /// Replaces [`Raft::update_follower_commit`].
    pub(super) fn buggy_update_follower_commit(&mut self, request: &AppendEntries, out: &mut Out) {
        if self.ignore_commit_bounds(request, out) {
            return;
        }
        // Some bugs confirm entries that are not in the log.
        let commit = request.leader_commit.min(request.entries.last_index()).min(self.last_index());
        if commit > self.commit_index {
            self.explain_follow_commit(request, out).with("commit", commit);
            if out.world.breaks(&rules::COMMIT_NEVER) {
                out.reason().broken_with_text(&rules::COMMIT_NEVER, "follows");
            } else {
                self.apply(commit, out);
            }
        }
    }

    /// Replaces [`Raft::update_leader_commit`].
    pub(crate) fn buggy_update_leader_commit(&mut self, out: &mut Out) {
        if self.miscount_replicas(out) {
            return;
        }
        let (index, holders) = self.highest_on_majority(&self.match_index, &out.world);
        let (commits, rule) = self.may_commit(index);
        self.explain_commit(rule, index, holders, out);
        if commits && !out.breaks(&rules::COMMIT_NEVER) {
            self.apply(index, out);
        }
    }

    /// [`Raft::commit_and_apply`], followed by `clear-log` if that bug is enabled.
    pub(crate) fn apply(&mut self, commit: u64, out: &mut Out) {
        self.commit_and_apply(commit, out);
        self.clear_applied_log(out);
    }

    /// Bugs that move a follower's commit index too far, or backward. Returns whether one of them is enabled.
    fn ignore_commit_bounds(&mut self, request: &AppendEntries, out: &mut Out) -> bool {
        let world = out.world;
        let unbounded = world.breaks(&rules::FOLLOWER_COMMIT_UNBOUNDED);
        let backwards = world.breaks(&rules::FOLLOWER_COMMIT_BACKWARDS);
        let all_sent = world.breaks(&rules::COMMIT_ALL_SENT);
        if !unbounded && !backwards && !all_sent && !world.breaks(&rules::ARTICLE_APPEND) {
            return false;
        }
        let (last_new, last) = (request.entries.last_index(), self.last_index());
        let limit = if all_sent { request.leader_commit.max(last_new) } else { request.leader_commit };
        let commit = limit.min(if unbounded { last } else { last_new.min(last) });
        if commit < self.commit_index && backwards {
            let reason = self.explain_follow_commit(request, out).broken(&rules::FOLLOWER_COMMIT_BACKWARDS);
            reason.had("commit", self.commit_index, &COMMIT).with("lower", commit);
            self.commit_index = commit;
        } else if commit > self.commit_index {
            let reason = self.explain_follow_commit(request, out).with("commit", commit);
            if commit > last_new {
                reason.with("range", Datum::range(last_new + 1, commit));
                reason.broken(&rules::FOLLOWER_COMMIT_UNBOUNDED);
            } else if commit > request.leader_commit {
                reason.broken(&rules::COMMIT_ALL_SENT);
            }
            self.apply(commit, out);
        }
        true
    }

    /// Bugs that count log lengths, learners, only live nodes, or entries of old terms. Returns whether one
    /// applied.
    fn miscount_replicas(&mut self, out: &mut Out) -> bool {
        let (world, members) = (out.world, &self.extensions.members);
        if world.breaks(&rules::COMMIT_AT_ONCE) {
            return self.commit_at_once(out);
        }
        if world.breaks(&rules::COMMIT_OWN_LENGTH) {
            self.commit_own_length(out);
            return true;
        }
        let (by_length, counts_old_terms) =
            (length_report_bug(&world), world.breaks(&rules::COMMIT_OLD_TERM));
        let learners = members.learners.iter().filter(|_| world.breaks(&rules::COUNT_LEARNERS));
        let (counted, quorum): (NodeSet, _) =
            (members.voters.iter().chain(learners).collect(), self.quorum(&world));
        let miscounts = match members.joint {
            Some(_) => world.breaks(&rules::MAJORITY_OF_LIVE),
            None => (counted, quorum) != (members.voters, members.quorum()),
        };
        if by_length.is_none() && !counts_old_terms && !miscounts {
            return false;
        }
        let known = if by_length.is_some() { &self.bugs.log_lengths } else { &self.match_index };
        let (index, holders) = match members.joint {
            Some(_) => self.highest_on_majority(known, &world),
            None => self.highest_replicated(counted, known, quorum),
        };
        let (correct, rule) = self.may_commit(index);
        let new = index > self.commit_index;
        let by_length = by_length.filter(|_| !new || correct);
        let rule = if by_length.is_some() { &rules::COMMIT_BY_MAJORITY } else { rule };
        self.explain_commit(rule, index, holders, out);
        let reason = out.reason();
        if let Some((bug, min_length)) = by_length {
            reason.with("lengths", self.bugs.log_lengths).with("least", min_length);
            reason.broken_with_text(bug, if new { "explanation" } else { "waits" });
        } else if correct && holders.among(members.voters).len() < members.quorum().min(holders.len()) {
            reason.with("learners", holders.among(members.learners)).broken(&rules::COUNT_LEARNERS);
        } else if correct && !members.is_quorum(holders) {
            reason.with("quorum", quorum).broken_with_text(&rules::MAJORITY_OF_LIVE, "commits");
        } else if new && !correct && counts_old_terms {
            reason.broken(&rules::COMMIT_OLD_TERM);
        }
        if correct || (new && counts_old_terms) {
            self.apply(index, out);
        }
        true
    }

    /// `commit-at-once`: the confirmation of one other server is enough, for any term.
    fn commit_at_once(&mut self, out: &mut Out) -> bool {
        let members = self.extensions.members.voters;
        let held =
            |count: usize| self.highest_replicated(members, &self.match_index, count.min(members.len()));
        let ((index, holders), (correct, _)) = (held(2), held(self.extensions.members.quorum()));
        if index <= self.commit_index || (index == correct && self.may_commit(index).0) {
            return false;
        }
        self.explain_commit(&rules::COMMIT_BY_MAJORITY, index, holders, out);
        out.reason().broken(&rules::COMMIT_AT_ONCE);
        self.apply(index, out);
        true
    }

    /// `clear-log`: deletes applied entries together with their indexes, so the log begins again at 1.
    fn clear_applied_log(&mut self, out: &mut Out) {
        if !out.world.breaks(&rules::CLEAR_LOG) {
            return;
        }
        let reason = out.because(&rules::COMMIT_BY_MAJORITY).broken(&rules::CLEAR_LOG);
        reason.with("commit", self.commit_index).with("range", Datum::range(1, self.last_index()));
        (self.disk.log, self.disk.snapshot) = (Log::default(), None);
        out.persist(&self.disk);
        self.commit_index = 0;
        let others: Vec<NodeId> = self.next_index.iter().map(|(node, _)| node).collect();
        for node in others {
            self.reset_progress(node, 1);
        }
    }

    /// `commit-own-length`: compares the length of the leader's own log with the size of the cluster.
    fn commit_own_length(&mut self, out: &mut Out) {
        let (last, nodes) = (self.last_index(), u64::from(out.world.config.nodes));
        let enough = last > self.commit_index && 2 * last > nodes;
        let reason = out.because(&rules::COMMIT_BY_MAJORITY).looks_at(&ROLE).with("nodes", nodes);
        reason.has("last", last, LOG.index(last)).had("commit", self.commit_index, &COMMIT);
        reason.broken_with_text(&rules::COMMIT_OWN_LENGTH, if enough { "explanation" } else { "waits" });
        if enough {
            self.apply(last, out);
        }
    }

    /// `length-confirm-1` and `-3`: a follower with a log of this length reports it to the leader.
    pub(crate) fn report_length(&self, leader: NodeId, out: &mut Out) {
        let length = self.last_index();
        let Some((bug, min_length)) =
            length_report_bug(&out.world).filter(|(_, min_length)| length >= *min_length)
        else {
            return;
        };
        let reason = out.because(&rules::COMMIT_BY_MAJORITY).broken_with_text(bug, "tells");
        reason.with("leader", leader).has("length", length, LOG.index(length)).with("least", min_length);
        out.send(leader, Message::Length(self.term(), length));
    }

    /// `length-confirm-1` and `-3`: the leader counts lengths.
    pub(crate) fn handle_length(&mut self, from: NodeId, term: u64, length: u64, out: &mut Out) {
        if length_report_bug(&out.world).is_none() {
            out.because(&rules::TWO_RPCS).with("kind", "length");
        } else if self.is_stale(term, out) {
        } else if self.role != Role::Leader {
            self.explain_role(&rules::NOT_LEADING, out);
        } else {
            self.bugs.log_lengths.set(from, length);
            self.advance_commit(out);
        }
    }
}

/// The injected bug that makes followers report their lengths, and the length from which they do.
fn length_report_bug(world: &World) -> Option<(&'static InjectedBug, u64)> {
    let kinds = [(&rules::LENGTH_CONFIRM_1, 1), (&rules::LENGTH_CONFIRM_3, 3)];
    kinds.into_iter().find(|(bug, _)| world.breaks(bug))
}
