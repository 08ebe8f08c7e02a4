//! Log replication (§5.3): the leader sends AppendEntries, a follower handles it, and the leader handles the reply.

use super::extensions::client_sessions;
use super::fields::{LOG, ROLE, TERM};
use super::message::{AppendEntries, AppendEntriesReply, Message};
use super::{BATCH_SIZE, HEARTBEAT, Out, Raft, Role, rules};
use crate::model::{Command, Entry, NodeId, Ticket};

impl Raft {
    /// Rules for Servers, Leaders: append a client's command to the log and replicate it (§5.3). Other servers
    /// redirect the client (§8).
    pub(crate) fn handle_client_request(&mut self, command: Command, number: u64, out: &mut Out) {
        if self.role != Role::Leader {
            return self.redirect_to_leader(command, out);
        }
        if self.intercepts_request(&command, number, out) {
            return;
        }
        let serial = client_sessions::serial(number, &out.world);
        let ticket = self.append_to_log(Some(command.clone()), serial, out);
        let reason = out.because(&rules::APPEND_REQUEST).reading_new(&ROLE).with("command", command);
        reason.with("index", ticket.index).with("term", ticket.epoch);
        out.accept_request(ticket);
        self.broadcast_entries(out);
        self.advance_commit(out);
    }

    /// Appends and persists an entry of the current term. The ticket holds its term and index.
    pub(crate) fn append_to_log(
        &mut self,
        command: Option<Command>,
        request_number: u64,
        out: &mut Out,
    ) -> Ticket {
        let term = self.term();
        self.disk.log.push(Entry { term, command, request_number });
        out.persist(&self.disk);
        Ticket { epoch: term, index: self.last_index() }
    }

    /// Rules for Servers, Leaders: heartbeats keep the followers of an idle leader from starting an election (§5.2).
    pub(crate) fn heartbeat(&mut self, out: &mut Out) {
        out.arm(&HEARTBEAT);
        self.explain_with_term(&rules::HEARTBEAT, out);
        self.broadcast_entries(out);
    }

    pub(crate) fn broadcast_entries(&mut self, out: &mut Out) {
        self.start_round(&out.world);
        for peer in self.peers() {
            self.send_entries(peer, out);
        }
    }

    /// Sends the entries from nextIndex on, up to the batch size.
    pub(crate) fn send_entries(&mut self, peer: NodeId, out: &mut Out) {
        self.send_append(peer, out.world.config.option_number(&BATCH_SIZE).unwrap_or(u64::MAX), out);
    }

    /// Sends AppendEntries with at most `max_entries` entries, starting at nextIndex.
    pub(crate) fn send_append(&mut self, peer: NodeId, max_entries: u64, out: &mut Out) {
        if self.maybe_send_snapshot(peer, out) {
            return;
        }
        let log = &self.disk.log;
        // prevLogIndex, kept within the log.
        let prev = self.next_index.get(peer).saturating_sub(1).min(log.last_index());
        let last = log.last_index().min(prev.saturating_add(max_entries));
        let request = AppendEntries {
            term: self.term(),
            prev_log_term: log.term_at(prev).unwrap_or(0),
            entries: log.slice(prev, last),
            leader_commit: self.commit_index,
            round: self.extensions.rounds.last,
        };
        self.sent_index.set(peer, self.sent_index.get(peer).max(last));
        out.send(peer, Message::AppendEntries(request));
    }

    /// AppendEntries RPC, receiver implementation.
    pub(super) fn handle_append_entries(&mut self, from: NodeId, request: &AppendEntries, out: &mut Out) {
        // 1. Reject a leader that is out of date: term < currentTerm (§5.1).
        if request.term < self.term() {
            return self.reject_stale_leader(from, request.term, out);
        }
        if !self.accept_leader(from, out) {
            return;
        }
        if request.prev_log_index() < self.disk.snapshot_index() {
            return self.append_overlapping_snapshot(from, request, out); // §7
        }

        // 2. Reject entries that would not continue this log: it must hold (prevLogIndex, prevLogTerm) (§5.3).
        if !self.has_previous_entry(request) {
            return self.reject_log_mismatch(from, request, out);
        }

        // 3. Cut the log off at its first conflict with the request (§5.3).
        self.truncate_conflicting_entries(request, out);

        // 4. Add the part of the request that the log still lacks.
        self.append_new_entries(request, out);

        // 5. Follow the leader's commits, as far as this request has verified the log: min(leaderCommit, its last index).
        self.update_follower_commit(request, out);

        self.send_append_reply(from, Some(request.entries.last_index()), request.round, out);
    }

    pub(super) fn reject_stale_leader(&self, from: NodeId, term: u64, out: &mut Out) {
        self.explain_stale(&rules::STALE_APPEND, term, out);
        out.send(from, Message::AppendReply(AppendEntriesReply::to_stale_request(self.term())));
    }

    /// Recognizes the leader of the current term; a candidate becomes a follower (§5.2). Returns false if this server
    /// is itself the leader, which Election Safety rules out.
    pub(super) fn accept_leader(&mut self, from: NodeId, out: &mut Out) -> bool {
        if self.role == Role::Leader {
            self.explain_with_term(&rules::RIVAL_LEADER, out);
            return false;
        }
        if self.role == Role::Candidate {
            out.because(&rules::CANDIDATE_YIELDS).reading_old(&ROLE).with("term", self.term());
            self.become_follower(out);
        }
        self.record_leader_contact(from, out);
        true
    }

    /// The consistency check. If it passes, the logs are identical up to prevLogIndex (§5.3).
    pub(super) fn has_previous_entry(&self, request: &AppendEntries) -> bool {
        self.disk.log.term_at(request.prev_log_index()) == Some(request.prev_log_term)
    }

    pub(super) fn reject_log_mismatch(&self, from: NodeId, request: &AppendEntries, out: &mut Out) {
        self.explain_log_mismatch(request, out);
        self.send_append_reply(from, None, request.round, out);
    }

    /// Two entries conflict if they have the same index but different terms. Step 4 persists the result.
    pub(super) fn truncate_conflicting_entries(&mut self, request: &AppendEntries, out: &mut Out) {
        if let Some(index) = request.entries.first_conflict(&self.disk.log) {
            self.explain_conflict(request, index, out);
            self.disk.log.truncate(index - 1);
            self.explain_deleted_committed(index, out);
        }
    }

    pub(super) fn append_new_entries(&mut self, request: &AppendEntries, out: &mut Out) {
        let last_new = request.entries.last_index();
        let common = self.last_index().min(last_new);
        if common < last_new {
            request.entries.append_to(&mut self.disk.log);
            out.persist(&self.disk);
        }
        self.explain_appended(request, common, out);
    }

    /// Replies to AppendEntries or InstallSnapshot with the index up to which the logs match; `None` rejects it.
    pub(crate) fn send_append_reply(&self, to: NodeId, matches: Option<u64>, round: u64, out: &mut Out) {
        let reply = AppendEntriesReply::new(self.term(), matches.is_some(), matches.unwrap_or(0), round);
        out.send(to, Message::AppendReply(reply));
    }

    /// Rules for Servers, Leaders: handles the result of AppendEntries (§5.3).
    pub(super) fn handle_append_reply(&mut self, from: NodeId, reply: &AppendEntriesReply, out: &mut Out) {
        if self.ignores_reply(from, reply, out) {
            return;
        }
        if reply.success {
            // A success moves the follower's nextIndex and matchIndex forward.
            self.update_progress(from, reply.match_index, out);
            self.advance_commit(out);
            self.send_remaining_entries(from, reply.match_index, out);
        } else {
            // A rejection means that the logs differ there, so try again from an earlier entry.
            self.back_up(from, out);
        }
        self.after_append_reply(from, reply.round, out);
    }

    /// Whether a reply says nothing about the follower's log in this term. That includes the rejection of a request
    /// that this server sent in an earlier term.
    pub(super) fn ignores_reply(&self, from: NodeId, reply: &AppendEntriesReply, out: &mut Out) -> bool {
        if self.is_stale(reply.term, out) {
            return true;
        }
        if self.role != Role::Leader {
            self.explain_reply_for_old_role(&rules::NOT_LEADING, out);
            return true;
        }
        if reply.answers_stale_request {
            out.because(&rules::STALE_REFUSAL).reading_new(&ROLE).with_new_value("term", self.term(), &TERM);
            return true;
        }
        self.is_from_removed_peer(from, out)
    }

    /// Records that a follower's log matches up to `matched`. A delayed reply never lowers either index.
    pub(super) fn update_progress(&mut self, from: NodeId, matched: u64, out: &mut Out) {
        let known = self.match_index.get(from);
        self.match_index.set(from, known.max(matched));
        self.next_index.set(from, self.next_index.get(from).max(matched + 1));
        self.explain_match_index(from, known, matched, out);
    }

    /// Sends the entries that the follower lacks, unless they have been sent already.
    pub(super) fn send_remaining_entries(&mut self, from: NodeId, matched: u64, out: &mut Out) {
        let sent = self.sent_index.get(from).max(matched);
        let last = self.last_index();
        if sent < last {
            let reason = out.because(&rules::SEND_THE_REST).reading_new(&ROLE).with("sent", sent);
            reason.with_new_value("last", last, LOG.index(last));
            self.send_entries(from, out);
        }
    }

    /// Retries one entry earlier.
    fn back_up(&mut self, from: NodeId, out: &mut Out) {
        let next = self.next_index.get(from);
        self.next_index.set(from, next.saturating_sub(1).max(1));
        self.sent_index.set(from, 0);
        self.explain_lowered_next_index(from, next, out);
        self.send_entries(from, out);
    }
}
