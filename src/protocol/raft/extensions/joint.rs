//! Joint consensus (§6): any number of servers join and leave in one change.
//!
//! With `joint=on`, a change of the voters takes two entries. The leader first appends C_old,new, written as
//! `members=n1,n2,n3+n3,n4,n5`. A server whose newest configuration is this one needs a majority of the old voters and
//! a majority of the new ones for everything: votes, commits, pre-votes, CheckQuorum, reads and leases. Once C_old,new
//! is committed, no server without it can be elected, so the leader appends C_new. At no time can C_old and C_new both
//! decide alone. The client gets its reply when C_new is committed, and a leader outside C_new then steps down.
//!
//! The log holds the whole state of a change. A new leader that has C_old,new completes it, with a no-op first if it
//! does not know that the entry is committed. A new leader without the entry overwrites it, which cancels the change.
//!
//! Removed followers never receive C_new, so they time out again and again. In the paper, a server that hears from a
//! leader disregards every RequestVote; that is `lease=on`. `joint=on` alone disregards only the term of a candidate
//! that is outside the server's configuration and would not get its vote anyway.

use super::configuration::{new_configuration, uses_joint_consensus};
use super::membership::{ChangeRequest, Members};
use crate::model::members::{PREFIX, SEPARATOR};
use crate::model::store::normalize_command;
use crate::model::{Command, Entry, NodeId, NodeSet, Request};
use crate::protocol::raft::fields::{COMMIT, LOG, MEMBERS, ROLE};
use crate::protocol::raft::{Message, Out, Raft, rules};

/// Whether an entry is the C_old,new that a leader appended for this request.
pub(crate) fn begins_change(entry: &Entry, request: &Request) -> bool {
    let Some(new_list) = new_list_of(entry) else { return false };
    let requested = normalize_command(request.command.as_str());
    entry.term == request.ticket.epoch && requested.strip_prefix(PREFIX) == Some(new_list)
}

/// The command for C_old,new, given the current voters and the client's command.
fn joint_command(old: NodeSet, requested: &str) -> Command {
    let requested = normalize_command(requested);
    let new = requested.strip_prefix(PREFIX).unwrap_or_default();
    format!("{PREFIX}{old}{SEPARATOR}{new}").into()
}

/// The new members of an entry for C_old,new, as the client wrote them.
fn new_list_of(entry: &Entry) -> Option<&str> {
    let lists = entry.command_text()?.strip_prefix(PREFIX)?;
    let (_, new_list) = lists.split_once(SEPARATOR)?;
    Some(new_list)
}

impl Raft {
    /// Appends C_old,new for a request to change the voters.
    pub(super) fn enter_joint(&mut self, request: ChangeRequest, out: &mut Out) {
        let command = joint_command(self.extensions.members.voters, request.command.as_str());
        let entry = self.append_configuration(command, out);

        let reason = out.because(&rules::ENTER_JOINT).reading_new(&ROLE).reading_old(&MEMBERS);
        reason.with("index", entry.index);
        if let Some(joint) = self.extensions.members.joint {
            reason.arguments.extend(joint.name_arguments());
        }

        // The request is accepted now, but the client gets its reply only for C_new.
        out.resolve_request(request.number, Some(entry));
        self.extensions.members.in_progress = Some(request);
        self.extensions.members.unanswered_index = entry.index;

        self.replicate_configuration(out);
    }

    /// Appends C_new if C_old,new is committed. Returns whether it did.
    ///
    /// During a leadership transfer it waits, because the successor would lack the entry.
    pub(super) fn maybe_leave_joint(&mut self, out: &mut Out) -> bool {
        let Members { joint: Some(joint), entry_index: index, .. } = self.extensions.members else {
            return false;
        };
        let is_early = self.commit_index < index;
        if is_early && !out.world.has_bug(&rules::LEAVE_JOINT_EARLY) {
            return false;
        }
        let is_transferring = self.extensions.transfer.transferee.is_some();
        if is_transferring || self.stays_joint(out) {
            return false;
        }

        // There is no request if an earlier leader began the change.
        let request = self.extensions.members.in_progress.take();
        let command = match &request {
            Some(request) => request.command.clone(),
            None => new_configuration(joint),
        };
        let entry = self.append_configuration(command, out);

        let reason = out.because(&rules::LEAVE_JOINT).reading_new(&ROLE).with("members", joint.new);
        reason
            .with("index", entry.index)
            .with_new_value("joint_index", index, LOG.index(index))
            .reading_new(&COMMIT);
        if is_early {
            reason.violated_by(&rules::LEAVE_JOINT_EARLY);
        }

        match request {
            Some(request) => out.resolve_request(request.number, Some(entry)),
            None => self.extensions.members.unanswered_index = entry.index,
        }
        self.replicate_configuration(out);
        true
    }

    /// Whether no client gets a reply when the entry at this index is committed: it is C_old,new, or a C_new that
    /// completes the change of an earlier leader.
    pub(crate) fn is_change_without_reply(&self, index: u64) -> bool {
        index == self.extensions.members.unanswered_index
    }

    /// Denies a vote without adopting the term of a candidate that is outside the configuration and has a less
    /// up-to-date log. Otherwise a removed server would depose the leader at each of its timeouts. Returns whether
    /// it did.
    pub(crate) fn rejects_outsider(&self, from: NodeId, message: &Message, out: &mut Out) -> bool {
        let Message::RequestVote(request) = message else { return false };
        let voters = self.extensions.members.voters;
        let is_disruptive =
            !voters.contains(from) && request.term > self.term() && self.has_newer_log_than(request);
        if !is_disruptive || !uses_joint_consensus(&out.world) {
            return false;
        }

        let reason = out.because(&rules::OUTSIDE_CANDIDATE).with_new_value("members", voters, &MEMBERS);
        reason.with("term", request.term).reading_new(LOG.last_and_next_item(self.last_index()));
        out.send(from, Message::VoteDisregarded { term: self.term(), candidate_term: request.term });
        true
    }
}
