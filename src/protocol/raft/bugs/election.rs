//! Injected bugs in how a server becomes leader: it counts the wrong votes, needs too few, or skips the election.
//!
//! The bugs on the side of the voter are in [`voting`](super::voting).

use crate::model::{NodeId, NodeSet};
use crate::protocol::World;
use crate::protocol::raft::fields::{ROLE, TERM, VOTES};
use crate::protocol::raft::{ELECTION, Message, Out, Raft, Role, rules};

impl Raft {
    /// Replaces [`Raft::handle_vote_reply`].
    pub(super) fn buggy_handle_vote_reply(&mut self, from: NodeId, term: u64, granted: bool, out: &mut Out) {
        let world = out.world;
        if self.gives_up_at_any_reply(&world) {
            return self.give_up(out);
        }
        if world.has_bug(&rules::LEAD_AT_ONCE) && self.would_lead_unelected(from, term, granted, &world) {
            return self.lead_at_once(out);
        }

        if self.is_stale(term, out) {
            // `late-vote`: a candidate counts a vote from an earlier term.
            let counts_anyway = granted && self.role == Role::Candidate && out.has_bug(&rules::LATE_VOTE);
            if !counts_anyway {
                return;
            }
        }
        self.count_vote(from, granted, out);
    }

    /// Whether `give-up` is enabled and this server has a role to give up.
    pub(super) fn gives_up_at_any_reply(&self, world: &World) -> bool {
        world.has_bug(&rules::GIVE_UP) && self.role != Role::Follower
    }

    /// `give-up`: a candidate or leader steps down at a reply, whatever it says.
    pub(super) fn give_up(&mut self, out: &mut Out) {
        let reason = out.because(&rules::STEP_DOWN).with("term", self.term()).reading_old(&ROLE);
        reason.violated_by(&rules::GIVE_UP);

        self.become_follower(out);
        self.leader = None;
    }

    /// Whether `lead-at-once` makes this server leader at a reply that does not really elect it.
    fn would_lead_unelected(&self, voter: NodeId, term: u64, granted: bool, world: &World) -> bool {
        let is_awaited = self.role == Role::Candidate && term == self.term();
        let is_vote = is_awaited && granted;
        let votes: NodeSet = self.votes_granted.iter().chain([voter]).collect();

        if world.config.format.leads_at_any_reply() {
            let is_elected = is_vote && votes.len() >= self.quorum(world);
            return self.role != Role::Leader && !is_elected;
        }

        let is_elected = is_vote && self.has_majority(votes, world);
        is_awaited && !is_elected
    }

    /// `lead-at-once`: the first reply in its term makes a candidate leader, even a denial.
    fn lead_at_once(&mut self, out: &mut Out) {
        let reason = out.because(&rules::VOTES_MISSING).with("term", self.term());
        reason.with_new_value("votes", self.votes_granted, &VOTES).violated_by(&rules::LEAD_AT_ONCE);

        // Stepping down first discards the state of the candidate.
        self.become_follower(out);
        self.become_leader(out);
    }

    /// `majority-of-live`: the size of a majority of the voters that are up, or `None` without the bug.
    pub(crate) fn buggy_quorum(voters: NodeSet, world: &World) -> Option<usize> {
        if !world.has_bug(&rules::MAJORITY_OF_LIVE) {
            return None;
        }
        Some(voters.intersection(world.live).majority_size())
    }

    /// `random-leader`: at an election timeout, a server appoints the leader of the next term without a vote.
    pub(crate) fn appoint_leader(&mut self, appointed: NodeId, out: &mut Out) {
        let term = self.term() + 1;
        out.arm(&ELECTION);
        let reason = out.because(&rules::ELECTION_TIMEOUT).violated_by(&rules::RANDOM_LEADER);
        reason.with("named", appointed).with("term", term).reading_old(&TERM);

        if appointed != self.id {
            return out.send(appointed, Message::Appoint(term));
        }

        self.disk.current_term = term;
        self.disk.voted_for = None;
        out.persist(&self.disk);
        self.lead_as_appointed(self.id, out);
    }

    /// Another server appoints this one as leader. Without `random-leader`, Raft has no such message.
    pub(crate) fn handle_appoint(&mut self, from: NodeId, out: &mut Out) {
        if out.world.has_bug(&rules::RANDOM_LEADER) {
            self.lead_as_appointed(from, out);
        } else {
            out.because(&rules::TWO_RPCS).with("kind", "appoint");
        }
    }

    /// Becomes the leader of the current term, whatever role this server had.
    fn lead_as_appointed(&mut self, appointer: NodeId, out: &mut Out) {
        let reason =
            out.because(&rules::ELECTION_TIMEOUT).violated_by_with_text(&rules::RANDOM_LEADER, "named");
        reason.with("from", appointer).with("term", self.term());

        self.become_follower(out);
        self.end_contact_for_election(&out.world);
        self.become_leader(out);
    }
}
