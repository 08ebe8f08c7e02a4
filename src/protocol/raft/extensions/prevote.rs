//! Pre-vote (Ongaro's dissertation, §9.6): a server asks whether it would win before it starts an election.
//!
//! An election starts a new term, which makes any leader that hears of it step down. So a server that only fails to
//! hear from its leader can disturb the cluster again and again. With `prevote=on` it keeps its term and asks first;
//! servers that hear from a leader refuse. A pre-vote is not binding: a normal election follows.
//!
//! Requests are numbered, since an answer is about the time when it was sent. The term would not be enough: a server
//! may ask twice about the same one, and have heard from its leader in between.

use crate::model::NodeId;
use crate::protocol::raft::fields::{HEARD_FROM_LEADER, LEADER, LEASE_ACTIVE, LOG, PREVOTES, ROLE, TERM};
use crate::protocol::raft::message::{Message, RequestVote};
use crate::protocol::raft::{ELECTION, Out, Raft, Role, rules};

impl Raft {
    /// Whether this server is collecting pre-votes. While it does, it has at least its own.
    pub(crate) fn is_prevoting(&self) -> bool {
        self.role != Role::Leader && !self.extensions.prevotes.is_empty()
    }

    /// The election timer fired: the server keeps its role and term, and asks all others about the next term.
    pub(crate) fn start_prevote(&mut self, out: &mut Out) {
        self.extensions.prevotes = [self.id].into_iter().collect();
        self.disk.prevote_seq += 1;
        out.persist(&self.disk);
        out.arm(&ELECTION);

        let request = self.vote_request(self.term() + 1);
        let reason = out.because(&rules::ASK_FIRST).with("term", request.term);
        reason.reading_new(&TERM).reading_new(LOG.index(request.last_log_index));
        out.send_each(self.other_voters(), &Message::Prevote(request, self.disk.prevote_seq));
        self.campaign_if_prevote_won(out);
    }

    /// Grants the pre-vote if the sender's log is up-to-date and there is no leader. Changes no state.
    pub(crate) fn handle_prevote(&self, from: NodeId, request: &RequestVote, seq: u64, out: &mut Out) {
        let term = self.term();
        let own_index = self.last_index();
        let is_leased =
            self.extensions.lease_active && out.world.config.format.refuses_prevote_during_lease();
        let has_leader = self.role == Role::Leader || self.extensions.heard_from_leader || is_leased;
        let would_vote = !has_leader && !self.has_newer_log_than(request);

        if self.role == Role::Leader {
            out.because(&rules::LEADS_ITSELF).reading_new(&ROLE).with_new_value("term", term, &TERM);
        } else if self.extensions.heard_from_leader {
            out.because(&rules::HEARS_LEADER).reading_new(&HEARD_FROM_LEADER).with_new_value(
                "leader",
                self.leader,
                &LEADER,
            );
        } else if is_leased {
            out.because(&rules::LEASE_HOLDS).reading_new(&LEASE_ACTIVE);
        } else {
            let reason = out.because(if would_vote { &rules::WOULD_VOTE } else { &rules::WOULD_REFUSE });
            reason.reading_new(&HEARD_FROM_LEADER).with_new_value(
                "own_index",
                own_index,
                LOG.index(own_index),
            );
            reason.with("own_term", self.disk.log.last_term());
            reason.with("last_index", request.last_log_index).with("last_term", request.last_log_term);
        }

        out.send(from, Message::PrevoteReply { term, vote_granted: would_vote, number: seq });
    }

    /// Counts a pre-vote. The voter's term may be lower than this node's, because PreVote does not change terms.
    pub(crate) fn handle_prevote_reply(&mut self, from: NodeId, granted: bool, seq: u64, out: &mut Out) {
        if !self.is_prevoting() || seq != self.disk.prevote_seq {
            out.because(&rules::ASKS_NO_MORE)
                .reading_new(&ROLE)
                .reading_new(&PREVOTES)
                .with("term", self.term());
            return;
        }
        if granted {
            self.extensions.prevotes.insert(from);
        }
        self.campaign_if_prevote_won(out);
    }

    /// Starts the real election once a majority would vote for this server.
    fn campaign_if_prevote_won(&mut self, out: &mut Out) {
        let votes = self.extensions.prevotes.intersection(self.extensions.members.voters);
        let quorum = self.quorum(&out.world);
        let won = self.has_majority(votes, &out.world);

        let reason = out.because(if won { &rules::ENOUGH_WOULD_VOTE } else { &rules::TOO_FEW_WOULD_VOTE });
        reason.with_new_value("votes", votes, &PREVOTES).with("count", votes.len()).with("quorum", quorum);
        self.explain_joint(votes, out);
        if won {
            self.start_election(false, out);
        }
    }
}
