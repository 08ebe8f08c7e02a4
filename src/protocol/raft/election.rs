//! Leader election (§5.2) and the election restriction (§5.4.1), in the order of Figure 2.

use super::fields::VOTES;
use super::message::{Message, RequestVote};
use super::{ELECTION, HEARTBEAT, Out, Raft, rules};
use crate::model::{NodeId, PerNode, Rule};
use strum::IntoStaticStr;

/// A server's role (§5.1).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, IntoStaticStr)]
#[strum(serialize_all = "lowercase")]
pub enum Role {
    /// Answers leaders and candidates.
    #[default]
    Follower,
    /// Asks for votes.
    Candidate,
    /// Handles all requests.
    Leader,
}

impl Role {
    /// The name in facts and traces.
    pub fn name(self) -> &'static str {
        self.into()
    }
}

impl Raft {
    /// Rules for Servers, Followers and Candidates: a server that has waited too long for a leader starts an election
    /// (§5.2).
    pub(super) fn handle_election_timeout(&mut self, appointed: Option<NodeId>, out: &mut Out) {
        self.expire_leader_contact();
        if !self.intercepts_election_timeout(appointed, out) {
            self.start_election(false, out);
        }
    }

    /// Rules for Servers, Candidates: the four steps that begin an election (§5.2).
    ///
    /// `is_transfer` is true if the leader asked for this election, and false after an election timeout.
    pub(super) fn start_election(&mut self, is_transfer: bool, out: &mut Out) {
        // Discard what is left of the previous role.
        self.become_follower(out);
        self.end_contact_for_election(&out.world);
        self.role = Role::Candidate;
        self.leader = None;

        // 1. Move on to the next term.
        self.disk.current_term += 1;

        // 2. The first vote is its own.
        self.disk.voted_for = Some(self.id);
        self.votes_granted.insert(self.id);
        out.persist(&self.disk);

        // 3. Give this election a full timeout.
        out.arm(&ELECTION);
        self.explain_campaign(is_transfer, out);

        // 4. Ask every peer for its vote.
        let request = RequestVote { is_transfer, ..self.vote_request(self.term()) };
        out.send_each(self.other_voters(), &Message::RequestVote(request));

        // In a cluster of one, its own vote is a majority.
        self.become_leader_if_elected(out);
    }

    /// The arguments of RequestVote for an election in `term`.
    pub(crate) fn vote_request(&self, term: u64) -> RequestVote {
        let log = &self.disk.log;
        RequestVote {
            term,
            last_log_index: log.last_index(),
            last_log_term: log.last_term(),
            is_transfer: false,
        }
    }

    /// RequestVote RPC, receiver implementation.
    pub(super) fn handle_request_vote(&mut self, from: NodeId, request: &RequestVote, out: &mut Out) {
        // 1. Deny a candidate that is out of date: term < currentTerm (§5.1).
        if request.term < self.term() {
            return self.deny_vote(from, request, &rules::STALE_VOTE, out);
        }

        // 2. The vote must not have gone to another candidate (§5.2) ...
        if self.disk.voted_for.is_some_and(|candidate| candidate != from) {
            return self.deny_vote(from, request, &rules::ONE_VOTE, out);
        }
        // ... and this log must not be more up-to-date than the candidate's (§5.4.1).
        if self.has_newer_log_than(request) {
            return self.deny_vote(from, request, &rules::UP_TO_DATE, out);
        }
        let rule = if self.disk.voted_for.is_some() { &rules::VOTE_AGAIN } else { &rules::GRANT_VOTE };
        self.explain_vote(rule, request, out);
        self.vote_for(from, out);
        out.send(from, Message::VoteReply { term: self.term(), vote_granted: true });
    }

    fn deny_vote(&self, candidate: NodeId, request: &RequestVote, rule: &'static Rule, out: &mut Out) {
        self.explain_vote(rule, request, out);
        out.send(candidate, Message::VoteReply { term: self.term(), vote_granted: false });
    }

    /// Whether its log is more up-to-date than a candidate's: its last term is later, or the same and its log is longer
    /// (§5.4.1).
    pub(crate) fn has_newer_log_than(&self, request: &RequestVote) -> bool {
        let log = &self.disk.log;
        (log.last_term(), log.last_index()) > (request.last_log_term, request.last_log_index)
    }

    /// Persists the vote, which must happen before the reply is sent.
    pub(crate) fn vote_for(&mut self, candidate: NodeId, out: &mut Out) {
        self.disk.voted_for = Some(candidate);
        out.persist(&self.disk);
        self.reset_election_timer(out);
    }

    /// Restarts the election timer, which a leader does not run.
    pub(crate) fn reset_election_timer(&self, out: &mut Out) {
        if self.role != Role::Leader {
            out.arm(&ELECTION);
        }
    }

    /// Handles the result of RequestVote.
    pub(super) fn handle_vote_reply(&mut self, from: NodeId, term: u64, granted: bool, out: &mut Out) {
        if !self.is_stale(term, out) {
            self.count_vote(from, granted, out);
        }
    }

    /// A candidate counts each voter once.
    pub(super) fn count_vote(&mut self, from: NodeId, granted: bool, out: &mut Out) {
        let votes = self.votes_granted;
        if self.role != Role::Candidate {
            self.explain_reply_for_old_role(&rules::NOT_CANDIDATE, out);
        } else if !granted {
            self.explain_denied_vote(out);
        } else if self.votes_granted.insert(from) {
            self.become_leader_if_elected(out);
        } else {
            self.explain_with_term(&rules::SAME_VOTE, out).with_new_value("votes", votes, VOTES.nodes(votes));
        }
    }

    /// Rules for Servers, Candidates: a majority of the votes wins the election (§5.2).
    fn become_leader_if_elected(&mut self, out: &mut Out) {
        let votes = self.votes_granted.intersection(self.extensions.members.voters);
        let elected = self.has_majority(votes, &out.world);
        self.explain_vote_count(elected, votes, out);
        if elected {
            self.become_leader(out);
        }
    }

    /// Rules for Servers, Leaders: a new leader announces itself with a round of heartbeats (§5.2).
    pub(super) fn become_leader(&mut self, out: &mut Out) {
        self.init_leader_state(out);
        self.start_round(&out.world);
        for peer in self.peers() {
            self.send_append(peer, 0, out);
        }
        self.append_initial_noop(out);
    }

    /// State: what a leader knows about its followers is in memory, and starts afresh in each term that it wins.
    pub(crate) fn init_leader_state(&mut self, out: &mut Out) {
        self.role = Role::Leader;
        self.leader = Some(self.id);
        out.disarm(&ELECTION);
        out.arm(&HEARTBEAT);
        self.restart_quorum_timer(out);
        self.next_index = PerNode::default();
        for peer in self.peers() {
            self.reset_progress(peer, self.last_index() + 1);
        }
    }

    /// Sets a peer's nextIndex to `next` and its matchIndex to 0.
    pub(crate) fn reset_progress(&mut self, peer: NodeId, next: u64) {
        self.next_index.set(peer, next);
        self.match_index.set(peer, 0);
        self.sent_index.set(peer, 0);
    }
}
