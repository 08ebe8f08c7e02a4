//! Records the rule that a Raft server follows in each step, the values that it compared, and the fields that it read.
//!
//! `with` adds a value for the rule's sentence. `with_new_value` and `with_old_value` also name the field that holds it
//! after or before the step, which lets `why` trace the value back to the event that wrote it.
//!
//! `reading_new` and `reading_old` name a field in the same way, without adding a value. `with_text` replaces the rule's
//! usual sentence with that of a special case. The strings are the names of the placeholders in those sentences.

use super::fields::{COMMIT, LEADER, LOG, MATCH, NEXT, ROLE, TERM, VOTE, VOTES};
use super::rules;
use crate::model::{Command, Datum, NodeId, NodeSet, Reason, Rule};
use crate::protocol::raft::message::{AppendEntries, RequestVote};
use crate::protocol::raft::{Out, Raft, Role};

impl Raft {
    /// A server starts with its disk. Only a snapshot gives it a commit index.
    pub(crate) fn explain_boot(&self, out: &mut Out) {
        let last = self.last_index();
        let reason = out.because(if self.commit_index > 0 { &rules::LOAD } else { &rules::RESTART });
        reason.with("term", self.term()).with("commit", self.commit_index);
        reason.with_old_value("vote", self.disk.voted_for, &VOTE).with_new_value(
            "last",
            last,
            LOG.last_and_next_item(last),
        );
    }

    /// A message has a higher term, which this server has not adopted yet.
    pub(crate) fn explain_newer_term(&self, term: u64, out: &mut Out) {
        let reason = match self.role {
            Role::Follower => out.because(&rules::NEWER_TERM),
            Role::Candidate | Role::Leader => out.because(&rules::STEP_DOWN).reading_old(&ROLE),
        };
        reason.with_old_value("own", self.term(), &TERM).with("term", term);
    }

    /// A message has a lower term than this server.
    pub(crate) fn explain_stale(&self, rule: &'static Rule, old_term: u64, out: &mut Out) {
        out.because(rule).with_new_value("term", self.term(), &TERM).with("old", old_term);
    }

    /// A reply arrives for a role that this server no longer has.
    pub(crate) fn explain_reply_for_old_role(&self, rule: &'static Rule, out: &mut Out) {
        out.because(rule).with("term", self.term()).with_new_value("role", self.role.name(), &ROLE);
    }

    /// Records a rule that depends on the role and mentions the term. The caller may add more to the reason.
    pub(crate) fn explain_with_term<'a>(&self, rule: &'static Rule, out: &'a mut Out) -> &'a mut Reason {
        out.because(rule).reading_new(&ROLE).with("term", self.term())
    }

    /// An election starts, after a timeout or because the leader has asked for it.
    pub(crate) fn explain_campaign(&self, is_transfer: bool, out: &mut Out) {
        let reason = out.because(if is_transfer { &rules::CALLED } else { &rules::ELECTION_TIMEOUT });
        reason
            .with("term", self.term())
            .reading_old(&TERM)
            .reading_new(LOG.last_and_next_item(self.last_index()));
    }

    /// A vote is granted or denied by `rule`. The reason holds what decided it: the terms, the earlier vote, or the logs.
    pub(crate) fn explain_vote(&self, rule: &'static Rule, request: &RequestVote, out: &mut Out) {
        let term = self.term();
        if request.term < term {
            return self.explain_stale(rule, request.term, out);
        }

        let reason = out.because(rule);
        if rule.name == rules::ONE_VOTE.name {
            reason.with_new_value("term", term, &TERM).with_old_value("vote", self.disk.voted_for, &VOTE);
            if self.disk.voted_for == Some(self.id) {
                reason.with_text("rule.raft.one-vote-own");
            }
            return;
        }

        let log = &self.disk.log;
        let last = self.last_index();
        reason
            .with_new_value("own_index", last, LOG.last_and_next_item(last))
            .with("own_term", log.last_term());
        reason.with("last_index", request.last_log_index).with("last_term", request.last_log_term);
        reason.with("term", term);
    }

    /// A candidate counts its votes.
    pub(crate) fn explain_vote_count(&self, elected: bool, votes: NodeSet, out: &mut Out) {
        let quorum = self.quorum(&out.world);
        let reason = out.because(if elected { &rules::MAJORITY_OF_VOTES } else { &rules::VOTES_MISSING });
        reason.with("term", self.term()).with_new_value("votes", votes, VOTES.nodes(votes));
        reason.with("count", votes.len()).with("quorum", quorum);
        self.explain_joint(votes, out);

        // Only this bug elects a candidate without a real majority.
        if elected && !self.extensions.members.is_quorum(votes) {
            out.last_reason().violated_by(&rules::MAJORITY_OF_LIVE);
        }
    }

    /// A candidate learns that a vote was denied.
    pub(crate) fn explain_denied_vote(&self, out: &mut Out) {
        let votes = self.votes_granted;
        let quorum = self.quorum(&out.world);
        self.explain_with_term(&rules::VOTE_DENIED, out).with("count", votes.len()).with("quorum", quorum);
        self.explain_joint(votes, out);
    }

    /// A server that does not lead can only name the leader (§8).
    pub(crate) fn redirect_to_leader(&self, command: Command, out: &mut Out) {
        let reason = out.because(if self.leader.is_some() { &rules::NOT_LEADER } else { &rules::NO_LEADER });
        reason.with("command", command).with_new_value("role", self.role.name(), &ROLE);
        reason.with_new_value("leader", self.leader, &LEADER);
    }

    /// The entry before the new ones is missing, or is another one.
    pub(crate) fn explain_log_mismatch(&self, request: &AppendEntries, out: &mut Out) {
        let prev = request.prev_log_index();
        let log = &self.disk.log;
        let own_term = log.term_at(prev);
        let reason =
            out.because(if own_term.is_some() { &rules::ENTRY_DIFFERS } else { &rules::ENTRY_MISSING });
        reason.with_new_value("prev", prev, LOG.index(prev)).with("prev_term", request.prev_log_term);
        reason.with("own_term", own_term).with_new_value(
            "last",
            log.last_index(),
            LOG.last_and_next_item(log.last_index()),
        );
    }

    /// A follower is about to delete its entries from `index` on, because the one there conflicts with the request.
    pub(crate) fn explain_conflict(&self, request: &AppendEntries, index: u64, out: &mut Out) {
        let log = &self.disk.log;
        let reason = out.because(&rules::DELETE_CONFLICT).with("index", index);
        reason.with_old_value("own_term", log.term_at(index), LOG.index(index));
        reason
            .with("term", request.entries.term_at(index))
            .with("range", Datum::Range(index, log.last_index()));
    }

    /// Reports that a log was cut within its committed entries, if it was. This never happens in Raft, unless a rule was
    /// broken, a disk lost or a configuration forced. Executed commands cannot be undone, so a real server would stop.
    pub(crate) fn explain_deleted_committed(&self, index: u64, out: &mut Out) {
        let commit = self.commit_index;
        if index <= commit {
            let reason = out.because(&rules::COMMITTED_DELETED).with_new_value("commit", commit, &COMMIT);
            reason.with("range", Datum::Range(index, commit));
        }
    }

    /// Explains what a follower has appended. It already had the request's entries up to `last_known`.
    pub(crate) fn explain_appended(&self, request: &AppendEntries, last_known: u64, out: &mut Out) {
        let prev = request.prev_log_index();
        let last = request.entries.last_index();
        if last_known == last && !request.entries.is_empty() {
            out.because(&rules::ALREADY_THERE).reading_new(LOG.index(prev)).with_new_value(
                "last",
                last,
                LOG.index(last),
            );
            return;
        }

        let has_new_entries = last_known < last;
        let reason = out.because(if has_new_entries { &rules::APPEND_ENTRIES } else { &rules::NOTHING_NEW });
        reason.with_new_value("prev", prev, LOG.index(prev)).with("prev_term", request.prev_log_term);
        if has_new_entries {
            reason.with("range", Datum::Range(last_known + 1, last)).with_new_value(
                "last",
                last,
                LOG.index(last),
            );
        }
    }

    /// A follower updates its commit index from a request. The caller adds the new value to the reason.
    pub(crate) fn explain_follow_commit<'a>(
        &self,
        request: &AppendEntries,
        out: &'a mut Out,
    ) -> &'a mut Reason {
        let reason = out.because(&rules::FOLLOW_COMMIT).with("leader_commit", request.leader_commit);
        if request.leader_commit > request.entries.last_index() {
            reason.with_text("rule.raft.follow-commit-limited");
        }
        reason.with("last_new", request.entries.last_index())
    }

    /// A leader has lowered a follower's nextIndex from `old_next`, or could not because it was 1.
    pub(crate) fn explain_lowered_next_index(&self, from: NodeId, old_next: u64, out: &mut Out) {
        let new_next = self.next_index.get(from);
        let rule = if new_next < old_next { &rules::BACK_UP } else { &rules::BACK_UP_NO_FURTHER };
        out.because(rule)
            .reading_new(&ROLE)
            .with_old_value("next", old_next, NEXT.node(from))
            .with("lower", new_next);
    }

    /// A follower confirms the log up to `matched`. Its matchIndex was `known` before.
    pub(crate) fn explain_match_index(&self, from: NodeId, known: u64, matched: u64, out: &mut Out) {
        let reason = out.because(if matched > known { &rules::MATCH } else { &rules::MATCH_KNOWN });
        reason.reading_new(&ROLE).with("match", matched).with_old_value("known", known, MATCH.node(from));
        reason.with("next", self.next_index.get(from));
    }

    /// A leader decides by `rule` whether to commit `index`, the highest one that enough `holders` have.
    pub(crate) fn explain_commit(&self, rule: &'static Rule, index: u64, holders: NodeSet, out: &mut Out) {
        let reason = out.because(rule).reading_new(&ROLE).with("index", index);
        if rule.name == rules::COMMIT_OWN_TERM.name {
            reason.reading_new(&TERM);
        }
        reason.with("entry_term", self.disk.log.term_at(index).unwrap_or(0)).with("term", self.term());

        // The leader reads its own log, and its matchIndex for each of the others.
        let evidence =
            holders.iter().map(|node| if node == self.id { LOG.index(index) } else { MATCH.node(node) });
        reason.with_new_value("holders", holders, evidence).with_old_value(
            "commit",
            self.commit_index,
            &COMMIT,
        );
        self.explain_joint(holders, out);
    }
}
