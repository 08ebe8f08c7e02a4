//! What a candidate or leader is working on, and which replies it has counted.

use super::grants::cannot_vote_for;
use crate::model::overview::{AwaitedReply, MessagePattern, RoundMessages, Tally};
use crate::model::{Facts, Voters};
use crate::protocol::raft::message::{
    APPEND, APPEND_REPLY, PREVOTE, PREVOTE_REPLY, SNAPSHOT, VOTE, VOTE_REPLY,
};
use crate::protocol::raft::rules::{COMMIT_BY_MAJORITY, MAJORITY_OF_VOTES};
use crate::protocol::raft::{PROFILE, Raft, Role};

/// The majorities that a server needs.
pub(super) fn voters(raft: &Raft) -> Voters {
    Voters::majorities(raft.extensions.members.voter_sets())
}

/// The pre-votes or votes that a server has counted, if it is asking for any.
pub(crate) fn election_tally(raft: &Raft, facts: &Facts) -> Option<Tally> {
    if raft.is_prevoting() {
        return Some(prevotes(raft, facts));
    }
    (raft.role == Role::Candidate).then(|| votes(raft, facts))
}

/// The replies to a server's latest PreVote.
pub(super) fn prevotes(raft: &Raft, facts: &Facts) -> Tally {
    let message = |kind| MessagePattern::of(kind).with("question", raft.disk.prevote_seq);
    let exchange =
        RoundMessages::new(raft.id, message(&PREVOTE), message(&PREVOTE_REPLY).with("vote_granted", true));
    Tally::new(AwaitedReply::PreVotes, exchange, voters(raft), raft.extensions.prevotes)
        .with_quorum_rule(&MAJORITY_OF_VOTES, facts)
}

/// The votes for a server in its term.
pub(super) fn votes(raft: &Raft, facts: &Facts) -> Tally {
    let message = |kind| MessagePattern::of(kind).with("term", raft.term());
    let exchange =
        RoundMessages::new(raft.id, message(&VOTE), message(&VOTE_REPLY).with("vote_granted", true));
    Tally::new(AwaitedReply::Votes, exchange, voters(raft), raft.votes_granted)
        .with_quorum_rule(&MAJORITY_OF_VOTES, facts)
}

/// Whether enough votes are counted, are in flight, or may answer a request in flight. A candidate never asks twice in
/// one term. With a bug, other votes may count too.
pub(crate) fn can_still_win(candidate: &Raft, facts: &Facts) -> bool {
    let tally = votes(candidate, facts);
    let request = candidate.vote_request(candidate.term());
    let may_grant = |voter: &Raft| {
        let has_better_log = voter.term() == candidate.term() && voter.has_newer_log_than(&request);
        let is_asked =
            facts.messages.iter().any(|flight| tally.messages.is_request(&*flight.message, voter.id));
        is_asked && !has_better_log && !cannot_vote_for(candidate, voter)
    };

    let undecided =
        facts.nodes.iter().filter(|voter| may_grant(voter.state_as())).map(|voter| voter.id).collect();
    !facts.assumptions_hold()
        || tally.voters.is_quorum(tally.counted.union(tally.voters_in_flight(facts)).union(undecided))
}

/// The first entry of the leader's own term that is not committed, or else its last entry.
pub(super) fn current_entry(leader: &Raft) -> u64 {
    // Terms never fall along a log, so a binary search finds it.
    let mut low = leader.commit_index + 1;
    let mut high = leader.last_index();
    while low < high {
        let middle = low.midpoint(high);
        if leader.disk.log.term_at(middle) == Some(leader.term()) {
            high = middle;
        } else {
            low = middle + 1;
        }
    }
    high
}

/// The voters that a leader knows to store an entry, including itself.
pub(super) fn copies(leader: &Raft, index: u64, facts: &Facts) -> Tally {
    let message =
        |kind, field| MessagePattern::of(kind).with("term", leader.term()).with_at_least(field, index);
    let exchange = RoundMessages {
        owner: leader.id,
        requests: vec![message(&APPEND, "entries"), message(&SNAPSHOT, "last_included_index")],
        grant: Some(message(&APPEND_REPLY, "match_index").with("success", true)),
    };

    let followers = leader.match_index.iter().filter(|(_, matched)| *matched >= index);
    let holders = followers.map(|(follower, _)| follower).chain([leader.id]).collect();
    Tally::new(AwaitedReply::Copies, exchange, voters(leader), holders)
        .with_quorum_rule(&COMMIT_BY_MAJORITY, facts)
}

/// The replies that a Raft leader has counted for the read with this number, from 1, if that read is waiting for any.
pub(crate) fn pending_read_tally(number: u64, facts: &Facts) -> Option<Tally> {
    let request = facts.clients.get(number - 1).filter(|_| std::ptr::eq(facts.profile, &PROFILE))?;
    let leader: &Raft = facts.node(request.node)?.state_as();
    let rounds = &leader.extensions.rounds;
    let read = rounds.pending_reads.of_request(number)?;

    let Some(index) = read.index else {
        // The read waits for the leader's first commit.
        let has_own_entry = leader.disk.log.last_term() == leader.term();
        return has_own_entry.then(|| copies(leader, current_entry(leader), facts));
    };
    if read.is_logged_at(index) {
        return Some(copies(leader, index, facts));
    }

    let message =
        |kind| MessagePattern::of(kind).with("term", leader.term()).sent_since(request.made_at.step);
    let exchange = RoundMessages {
        owner: leader.id,
        requests: vec![message(&APPEND), message(&SNAPSHOT)],
        grant: Some(message(&APPEND_REPLY)),
    };
    let followers = leader.peers().filter(|peer| rounds.answered.get(*peer) >= read.round);
    Some(Tally::new(
        AwaitedReply::ReadConfirmations,
        exchange,
        voters(leader),
        followers.chain([leader.id]).collect(),
    ))
}
