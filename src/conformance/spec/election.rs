//! Terms, votes and roles: the rules for all servers, followers and candidates, and the receiver of RequestVote.

use super::requirements::{
    ELECTION, GRANT, MAJORITY, NEWER_TERM, ONE_VOTE, PERSIST_VOTE, STALE_VOTE, TIMER, UP_TO_DATE, YIELD,
};
use super::{Breach, Deviation, Input, Step, Verdict, require};
use crate::conformance::Fields;
use crate::model::NodeId;
use crate::protocol::raft::Role;
use crate::protocol::raft::message::{AppendEntriesReply, Message, RequestVote};

/// The term rises to that of a message, and by one for an election. Nothing else changes it.
pub(super) fn term(step: &Step<'_>) -> Verdict {
    let old = step.before.term();
    let (expected, requirement, key) = match step.input {
        Input::Message(..) if step.is_stale() => (old, &STALE_VOTE, "term"),
        Input::Message(_, message) => (message.term(), &NEWER_TERM, "term"),
        Input::ElectionTimeout => (old + 1, &ELECTION, "term"),
        Input::Restart => (old, &PERSIST_VOTE, "forgets-term"),
        _ => (old, &NEWER_TERM, "term"),
    };
    require(step.after.term == expected || !step.knows(Fields::TERM), || {
        // To overlook a rejection is the same as to lose it.
        let is_rejection = matches!(
            step.message(),
            Some((
                _,
                Message::VoteReply(_, false)
                    | Message::AppendReply(AppendEntriesReply { success: false, .. })
            ))
        );
        let breach = Breach::new(requirement, key).comparing(step.after.term, expected).about(Fields::TERM);
        breach.harmless_if(is_rejection && step.after.term == old)
    })
}

/// A node has one vote in each term. It goes to the node itself, or to the first candidate whose log is up-to-date.
pub(super) fn vote(step: &Step<'_>) -> Verdict {
    let (actual, old) = (step.after.vote, step.before.disk.voted_for);
    let kept = old.filter(|_| !step.is_new_term());
    let candidate = step.vote_request().filter(|_| kept.is_none());
    let (expected, requirement, is_permitted) = match (step.input, candidate) {
        (Input::Restart, _) => (old, &PERSIST_VOTE, false),
        (Input::ElectionTimeout, _) => {
            (Some(step.before.id), &ELECTION, step.permits(Deviation::VotesByMessage))
        }
        (_, Some((from, _))) if !step.knows(Fields::LOG) => (Some(from), &ONE_VOTE, actual.is_none()),
        (_, Some((_, request))) if step.before.is_ahead_of(request) => (None, &UP_TO_DATE, false),
        (_, Some((from, _))) if actual.is_none() => {
            (Some(from), &GRANT, step.permits(Deviation::DeniesWhileLed))
        }
        (_, Some((from, _))) => (Some(from), &ONE_VOTE, false),
        _ if step.is_stale() => (old, &STALE_VOTE, false),
        _ => (kept, &ONE_VOTE, actual != kept && step.permits(Deviation::VotesForLeader)),
    };
    require(actual == expected || is_permitted || !step.knows(Fields::VOTE), || {
        let breach = match step.input {
            Input::Restart => Breach::new(requirement, "forgets-vote"),
            // An old vote only keeps a follower from voting. A candidate would count a vote that it has not cast.
            _ if step.is_new_term() && actual.is_some() && actual == old => {
                Breach::new(&NEWER_TERM, "keeps-vote").harmless_if(step.after.role == Role::Follower)
            }
            _ if expected.is_none() && candidate.is_some() => Breach::new(requirement, "votes-blindly"),
            _ => Breach::new(requirement, "vote"),
        };
        breach.comparing(actual, expected).with("term", step.after.term).about(Fields::VOTE)
    })
}

/// A timeout makes a candidate, and a majority makes a leader. A higher term, a leader or a restart makes a follower.
pub(super) fn role(step: &Step<'_>) -> Verdict {
    let (actual, old) = (step.after.role, step.before.role);
    let is_elected = || actual == Role::Leader && step.is_majority(step.votes());
    let (expected, requirement, is_permitted) = match step.input {
        Input::Restart => (Role::Follower, &PERSIST_VOTE, false),
        Input::ElectionTimeout if actual == Role::Leader => (Role::Candidate, &MAJORITY, is_elected()),
        Input::ElectionTimeout => (Role::Candidate, &ELECTION, false),
        _ if step.is_new_term() => (Role::Follower, &NEWER_TERM, false),
        _ if old == Role::Candidate && step.leader_request().is_some() => (Role::Follower, &YIELD, false),
        _ if actual == Role::Follower => (old, &NEWER_TERM, step.permits(Deviation::StepsDown)),
        _ if actual == Role::Candidate => (old, &ELECTION, false),
        _ if step.is_stale() => (old, &STALE_VOTE, step.permits(Deviation::LeadsLater)),
        _ => (old, &MAJORITY, old == Role::Candidate && is_elected()),
    };
    require(actual == expected || is_permitted || !step.knows(Fields::ROLE), || {
        Breach::new(requirement, "role").comparing(actual.name(), expected.name()).about(Fields::ROLE)
    })
}

/// A candidate counts only the votes that it has received in its term.
pub(super) fn counted_votes(step: &Step<'_>) -> Verdict {
    let Some(counted) = step.after.votes.filter(|_| step.after.role == Role::Candidate) else {
        return Ok(());
    };
    let mut received = step.votes();
    received.insert(step.before.id);
    require(counted.among(received) == counted, || {
        let requirement = if step.is_stale() { &STALE_VOTE } else { &MAJORITY };
        Breach::new(requirement, "counts-votes").comparing(counted, received).with("term", step.after.term)
    })
}

/// Only the current leader and a granted vote may keep a follower from starting an election (§5.2).
pub(super) fn timer(step: &Step<'_>) -> Verdict {
    let Some(left) = step.observed.timer_ms else { return Ok(()) };
    let may_reset = matches!(step.input, Input::Restart | Input::ElectionTimeout | Input::Timeout)
        || [step.before.role, step.after.role].contains(&Role::Leader)
        || step.leader_request().is_some()
        || step.vote_request().is_some_and(|(from, _)| step.after.vote == Some(from));
    require(may_reset, || Breach::new(&TIMER, "timer").with("is", left))
}

impl Step<'_> {
    /// Whether Figure 2 answers this current request with a vote, given whom the node has voted for.
    pub(super) fn grants(&self, candidate: NodeId, request: &RequestVote) -> bool {
        self.after.vote == Some(candidate) && !(self.knows(Fields::LOG) && self.before.is_ahead_of(request))
    }
}
