//! The messages that a node may send: requests agree with its state, and replies also with what they answer.
//!
//! The [specification](crate::conformance::spec) explains how to read a rule about messages.

use super::requirements::{
    ACKNOWLEDGE, CHECK, GRANT, ONE_VOTE, PERSIST_LOG, PERSIST_VOTE, REPLY_TERM, Requirement, SEND_ENTRIES,
    SEND_SNAPSHOT, STALE_ENTRIES, STALE_VOTE, UP_TO_DATE, VOTE_REQUEST,
};
use super::{Breach, Deviation, Input, Step, Verdict, require};
use crate::conformance::Fields;
use crate::model::{Datum, NodeId};
use crate::protocol::Message as _;
use crate::protocol::raft::Role;
use crate::protocol::raft::message::{
    AppendEntries, AppendEntriesReply, InstallSnapshot, Message, RequestVote,
};

/// One message that the step sends.
struct Sent<'a> {
    step: &'a Step<'a>,
    to: NodeId,
    message: &'a Message,
}

/// Checks each sent message.
pub(super) fn sent(step: &Step<'_>) -> Verdict {
    for (to, message) in step.sent {
        let sent = Sent { step, to: *to, message };
        match message {
            Message::RequestVote(request) => sent.check_request_vote(request)?,
            Message::VoteReply { vote_granted: granted, .. } => {
                if *granted {
                    sent.check_granted_vote()?;
                } else {
                    sent.check_denied_vote()?;
                }
                sent.check_reply_term(*granted)?;
            }
            Message::AppendEntries(append) => sent.check_append_entries(append)?,
            Message::AppendReply(reply) => {
                sent.check_append_reply(reply)?;
                sent.check_reply_term(reply.success)?;
            }
            Message::InstallSnapshot(install) => sent.check_install_snapshot(install)?,
            _ => {}
        }
    }
    Ok(())
}

/// State: the term, the vote and the log are on stable storage before the node sends a message.
pub(super) fn persisted_first(step: &Step<'_>) -> Verdict {
    let Some(disk) = step.observed.persisted_state else { return Ok(()) };
    if step.sent.is_empty() {
        return Ok(());
    }

    let state = step.after;
    require(disk.term == state.term, || not_persisted(&PERSIST_VOTE, "current_term"))?;
    require(disk.vote == state.vote, || not_persisted(&PERSIST_VOTE, "voted_for"))?;

    let has_log = disk.log.common_prefix_len(&state.log) == state.log.last_index();
    require(has_log || step.permits(Deviation::WritesLogLater), || not_persisted(&PERSIST_LOG, "log"))
}

fn not_persisted(requirement: &'static Requirement, field: &str) -> Breach {
    Breach::new(requirement, "not-persisted").with("name", String::from(field))
}

impl Step<'_> {
    /// The request that a message answers, if that is the input of this step.
    pub(super) fn request_for(&self, to: NodeId, reply: &Message) -> Option<&Message> {
        let Input::Message(from, request) = self.input else { return None };
        let is_pair = matches!(
            (request, reply),
            (Message::RequestVote(_), Message::VoteReply { .. })
                | (Message::AppendEntries(_) | Message::InstallSnapshot(_), Message::AppendReply(_))
        );
        if is_pair && from == to { Some(request) } else { None }
    }
}

impl Sent<'_> {
    /// The request that this message answers, if that is the input of the step.
    fn request(&self) -> Option<&Message> {
        self.step.request_for(self.to, self.message)
    }

    /// A breach that names the message.
    fn breach(&self, requirement: &'static Requirement, key: &'static str) -> Breach {
        let breach = Breach::new(requirement, key).with("peer", self.to).with("term", self.step.after.term);
        breach.with("type", String::from(self.message.kind().trace_name))
    }

    /// A breach by a reply to RequestVote, which names the candidate and the node's vote.
    fn vote_breach(&self, requirement: &'static Requirement, key: &'static str) -> Breach {
        self.breach(requirement, key).comparing(self.to, self.step.after.vote)
    }

    /// A breach by a reply to a leader, which names the leader and the end of the node's log.
    fn append_breach(&self, requirement: &'static Requirement, key: &'static str) -> Breach {
        self.breach(requirement, key).comparing(self.to, self.step.after.log.last_index())
    }

    /// A breach because a field of the message has the wrong value.
    fn wrong_field(
        &self,
        requirement: &'static Requirement,
        name: &str,
        actual: impl Into<Datum>,
        expected: impl Into<Datum>,
    ) -> Breach {
        self.breach(requirement, "sends").with("name", String::from(name)).comparing(actual, expected)
    }

    fn require_equal(
        &self,
        requirement: &'static Requirement,
        name: &str,
        actual: u64,
        expected: u64,
    ) -> Verdict {
        require(actual == expected, || self.wrong_field(requirement, name, actual, expected))
    }

    fn require_at_most(
        &self,
        requirement: &'static Requirement,
        name: &str,
        actual: u64,
        limit: u64,
    ) -> Verdict {
        require(actual <= limit, || self.wrong_field(requirement, name, actual, limit))
    }

    /// RequestVote has the candidate's term and the end of its log.
    fn check_request_vote(&self, request: &RequestVote) -> Verdict {
        let state = self.step.after;
        require(state.role != Role::Follower, || self.breach(&VOTE_REQUEST, "asks"))?;
        self.require_equal(&VOTE_REQUEST, "term", request.term, state.term)?;
        if !self.step.knows(Fields::LOG) {
            return Ok(());
        }

        let log = &state.log;
        self.require_equal(&VOTE_REQUEST, "last_log_index", request.last_log_index, log.last_index())?;
        self.require_equal(&VOTE_REQUEST, "last_log_term", request.last_log_term, log.last_term())
    }

    /// A vote is granted only for a current request with an up-to-date log, and only to the candidate in votedFor.
    fn check_granted_vote(&self) -> Verdict {
        let step = self.step;
        if let Some(Message::RequestVote(request)) = self.request() {
            require(!step.is_stale(), || self.vote_breach(&STALE_VOTE, "votes-late"))?;

            let is_candidate_behind = step.knows(Fields::LOG) && step.before.has_newer_log_than(request);
            require(!is_candidate_behind, || self.vote_breach(&UP_TO_DATE, "votes-blindly"))?;
        }

        let has_voted = step.after.vote == Some(self.to) || !step.knows(Fields::VOTE);
        require(has_voted, || self.vote_breach(&ONE_VOTE, "yes"))
    }

    /// A vote is not denied to a candidate that has got it.
    fn check_denied_vote(&self) -> Verdict {
        let step = self.step;
        let Some(Message::RequestVote(request)) = self.request() else { return Ok(()) };
        if step.is_stale() || !step.knows(Fields::LOG) {
            return Ok(());
        }
        require(!step.grants(self.to, request), || self.vote_breach(&GRANT, "no"))
    }

    /// Only the leader sends this message, in its own term and to another node.
    fn require_leader(&self, requirement: &'static Requirement) -> Verdict {
        let state = self.step.after;
        let term = self.message.term();
        let leads = state.role == Role::Leader && term == state.term;
        require(leads, || self.breach(requirement, "sends-as-leader").with("is", term))?;
        require(self.to != self.step.before.id, || self.breach(requirement, "sends-to-itself").harmless())
    }

    /// AppendEntries has a part of the leader's log, and at most its commitIndex.
    fn check_append_entries(&self, append: &AppendEntries) -> Verdict {
        let step = self.step;
        self.require_leader(&SEND_ENTRIES)?;
        if !step.knows(Fields::LOG) {
            return Ok(());
        }

        let log = &step.after.log;
        let prev = append.prev_log_index();
        let term_in_log = log.term_at(prev);
        require(term_in_log == Some(append.prev_log_term), || {
            self.wrong_field(&SEND_ENTRIES, "prev_log_term", append.prev_log_term, term_in_log)
        })?;

        let last = append.entries.last_index();
        let has_entries = step.first_difference(append.entries.log(), prev + 1, last).is_none();
        require(has_entries, || {
            self.wrong_field(&SEND_ENTRIES, "entries", append.entries.clone(), log.slice(prev, last))
        })?;

        self.require_at_most(&SEND_ENTRIES, "leader_commit", append.leader_commit, step.after.commit)
    }

    /// InstallSnapshot replaces committed entries of the leader's log.
    fn check_install_snapshot(&self, install: &InstallSnapshot) -> Verdict {
        let step = self.step;
        if !step.knows(Fields::LOG) {
            return Ok(());
        }
        let last_index = install.snapshot.log.last_index();
        let last_term = install.snapshot.log.last_term();

        let committed = step.after.commit.max(step.committed_by_snapshot());
        self.require_at_most(&SEND_SNAPSHOT, "last_included_index", last_index, committed)?;

        let term_in_log = step.after.log.term_at(last_index);
        require(term_in_log == Some(last_term), || {
            self.wrong_field(&SEND_SNAPSHOT, "last_included_term", last_term, term_in_log)
        })
    }

    /// A follower accepts exactly the requests that pass the consistency check, and acknowledges only what it has.
    fn check_append_reply(&self, reply: &AppendEntriesReply) -> Verdict {
        let step = self.step;
        if self.request().is_none() || !step.knows(Fields::LOG) {
            return Ok(());
        }
        if step.is_stale() {
            let is_allowed = !reply.success || step.permits(Deviation::AcknowledgesNothing);
            return require(is_allowed, || self.append_breach(&STALE_ENTRIES, "takes-late"));
        }

        match step.leader_request() {
            Some((_, Message::AppendEntries(append))) if reply.success => {
                require(step.passes_check(append), || self.append_breach(&CHECK, "takes"))?;
                self.check_match_index(reply, step.verified_index(append))
            }
            Some((_, Message::AppendEntries(append))) => {
                let may_reject = !step.passes_check(append) || step.permits(Deviation::RejectsCompacted);
                require(may_reject, || self.append_breach(&ACKNOWLEDGE, "declines").harmless())
            }
            Some((_, Message::InstallSnapshot(install))) => {
                self.check_match_index(reply, install.snapshot.log.last_index())
            }
            _ => Ok(()),
        }
    }

    /// A reply acknowledges only the entries that the request has `verified`, and those that are committed.
    fn check_match_index(&self, reply: &AppendEntriesReply, verified: u64) -> Verdict {
        let step = self.step;
        let highest = verified.max(step.after.commit).max(step.committed_by_snapshot());
        require(reply.match_index <= highest || step.observed.infers_match_index, || {
            self.breach(&ACKNOWLEDGE, "match").comparing(reply.match_index, highest)
        })
    }

    /// A reply has the node's term after it has handled the request.
    fn check_reply_term(&self, accepts: bool) -> Verdict {
        let reply_term = self.message.term();
        let node_term = self.step.after.term;
        if reply_term == node_term || !self.step.knows(Fields::TERM) {
            return Ok(());
        }

        // The reply to a request of an earlier step may have waited, for example for the disk.
        let is_too_low = reply_term < node_term;
        if is_too_low && self.request().is_none() {
            return Ok(());
        }

        // A term that is too low only makes the reply look outdated, and a rejection is never counted.
        let is_harmless = is_too_low || !accepts;
        let key = if accepts && is_too_low { "sender-old-term" } else { "reply-term" };
        Err(self.breach(&REPLY_TERM, key).comparing(reply_term, node_term).harmless_if(is_harmless))
    }
}
