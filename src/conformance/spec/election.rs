//! Terms, votes and roles: the rules for all servers, followers and candidates, and the receiver of RequestVote.
//!
//! For each of the three fields, the input determines the [`Expected`] value, and the requirement that demands it. The
//! rule then compares that with the value that the node reports.
//!
//! The [specification](crate::conformance::spec) explains how to read a rule about elections.

use super::requirements::{
    ELECTION, GRANT, MAJORITY, NEWER_TERM, ONE_VOTE, PERSIST_VOTE, Requirement, STALE_VOTE, TIMER,
    UP_TO_DATE, YIELD,
};
use super::{Breach, Deviation, Input, Step, Verdict, require};
use crate::conformance::Fields;
use crate::model::NodeId;
use crate::protocol::raft::Role;
use crate::protocol::raft::message::{Message, RequestVote};

/// The value that a field must have after a step.
struct Expected<T> {
    value: T,
    /// The requirement that another value breaks.
    requirement: &'static Requirement,
    /// Whether the step may end with its actual value all the same.
    is_excused: bool,
}

impl<T> Expected<T> {
    fn new(value: T, requirement: &'static Requirement) -> Expected<T> {
        Expected { value, requirement, is_excused: false }
    }

    /// Also accepts the actual value if this condition holds.
    fn unless(self, is_excused: bool) -> Expected<T> {
        Expected { is_excused, ..self }
    }
}

/// The term rises to that of a message, and by one for an election. Nothing else changes it.
pub(super) fn term(step: &Step<'_>) -> Verdict {
    let old = step.before.term();
    let actual = step.after.term;
    let expected = match step.input {
        Input::Message(..) if step.is_stale() => Expected::new(old, &STALE_VOTE),
        Input::Message(_, message) => Expected::new(message.term(), &NEWER_TERM),
        Input::ElectionTimeout => Expected::new(old + 1, &ELECTION),
        Input::Restart => Expected::new(old, &PERSIST_VOTE),
        Input::Timeout | Input::Command(_) | Input::Other | Input::Unknown => Expected::new(old, &NEWER_TERM),
    };
    if actual == expected.value || !step.knows(Fields::TERM) {
        return Ok(());
    }

    let key = if matches!(step.input, Input::Restart) { "forgets-term" } else { "term" };
    let breach = Breach::new(expected.requirement, key).comparing(actual, expected.value).about(Fields::TERM);
    // Overlooking the term of a rejection is safe, because the network could also have lost that message.
    let overlooks_rejection =
        actual == old && step.message().is_some_and(|(_, message)| is_rejection(message));
    Err(breach.harmless_if(overlooks_rejection))
}

fn is_rejection(message: &Message) -> bool {
    match message {
        Message::VoteReply { vote_granted, .. } => !vote_granted,
        Message::AppendReply(reply) => !reply.success,
        _ => false,
    }
}

/// A node has one vote in each term. It goes to the node itself, or to the first candidate whose log is up-to-date.
pub(super) fn vote(step: &Step<'_>) -> Verdict {
    let actual = step.after.vote;
    let expected = expected_vote(step);
    if actual == expected.value || expected.is_excused || !step.knows(Fields::VOTE) {
        return Ok(());
    }

    let keeps_old_vote = step.is_new_term() && actual.is_some() && actual == step.before.disk.voted_for;
    let breach = if matches!(step.input, Input::Restart) {
        Breach::new(expected.requirement, "forgets-vote")
    } else if keeps_old_vote {
        // An old vote only keeps a follower from voting. A candidate would count a vote that it has not cast.
        Breach::new(&NEWER_TERM, "keeps-vote").harmless_if(step.after.role == Role::Follower)
    } else if expected.value.is_none() && step.vote_request().is_some() {
        Breach::new(expected.requirement, "votes-blindly")
    } else {
        Breach::new(expected.requirement, "vote")
    };
    Err(breach.comparing(actual, expected.value).with("term", step.after.term).about(Fields::VOTE))
}

/// The vote that the input demands. A new term clears the old vote.
fn expected_vote(step: &Step<'_>) -> Expected<Option<NodeId>> {
    let old = step.before.disk.voted_for;
    let vote_in_term = if step.is_new_term() { None } else { old };
    if vote_in_term.is_none()
        && let Some((candidate, request)) = step.vote_request()
    {
        return expected_answer(step, candidate, request);
    }

    if matches!(step.input, Input::Restart) {
        return Expected::new(old, &PERSIST_VOTE);
    }
    if matches!(step.input, Input::ElectionTimeout) {
        return Expected::new(Some(step.before.id), &ELECTION)
            .unless(step.permits(Deviation::VotesByMessage));
    }
    if step.is_stale() {
        return Expected::new(old, &STALE_VOTE);
    }

    let votes_for_leader = step.after.vote != vote_in_term && step.permits(Deviation::VotesForLeader);
    Expected::new(vote_in_term, &ONE_VOTE).unless(votes_for_leader)
}

/// The vote of a node that has not voted in its term, after it receives a RequestVote.
fn expected_answer(step: &Step<'_>, candidate: NodeId, request: &RequestVote) -> Expected<Option<NodeId>> {
    let denies = step.after.vote.is_none();
    if !step.knows(Fields::LOG) {
        Expected::new(Some(candidate), &ONE_VOTE).unless(denies)
    } else if step.before.has_newer_log_than(request) {
        Expected::new(None, &UP_TO_DATE)
    } else if denies {
        Expected::new(Some(candidate), &GRANT).unless(step.permits(Deviation::DeniesWhileLed))
    } else {
        Expected::new(Some(candidate), &ONE_VOTE)
    }
}

/// A timeout makes a candidate, and a majority makes a leader. A higher term, a leader or a restart makes a follower.
pub(super) fn role(step: &Step<'_>) -> Verdict {
    let actual = step.after.role;
    let expected = expected_role(step);
    if actual == expected.value || expected.is_excused || !step.knows(Fields::ROLE) {
        return Ok(());
    }
    Err(Breach::new(expected.requirement, "role")
        .comparing(actual.name(), expected.value.name())
        .about(Fields::ROLE))
}

/// The role that the input demands.
fn expected_role(step: &Step<'_>) -> Expected<Role> {
    let old = step.before.role;
    let actual = step.after.role;
    if matches!(step.input, Input::Restart) {
        return Expected::new(Role::Follower, &PERSIST_VOTE);
    }
    if matches!(step.input, Input::ElectionTimeout) {
        // In a cluster of one, the node's own vote is a majority.
        return match actual {
            Role::Leader => Expected::new(Role::Candidate, &MAJORITY).unless(step.is_majority(step.votes())),
            Role::Follower | Role::Candidate => Expected::new(Role::Candidate, &ELECTION),
        };
    }
    if step.is_new_term() {
        return Expected::new(Role::Follower, &NEWER_TERM);
    }
    if old == Role::Candidate && step.leader_request().is_some() {
        return Expected::new(Role::Follower, &YIELD);
    }

    // Otherwise the role stays. Which requirement a change breaks depends on the new role.
    match actual {
        Role::Follower => Expected::new(old, &NEWER_TERM).unless(step.permits(Deviation::StepsDown)),
        Role::Candidate => Expected::new(old, &ELECTION),
        Role::Leader if step.is_stale() => {
            Expected::new(old, &STALE_VOTE).unless(step.permits(Deviation::LeadsLater))
        }
        Role::Leader => {
            Expected::new(old, &MAJORITY).unless(old == Role::Candidate && step.is_majority(step.votes()))
        }
    }
}

/// A candidate counts only the votes that it has received in its term.
pub(super) fn counted_votes(step: &Step<'_>) -> Verdict {
    if step.after.role != Role::Candidate {
        return Ok(());
    }
    let Some(counted) = step.after.votes else { return Ok(()) };

    let mut received = step.votes();
    received.insert(step.before.id);
    let counts_only_received = counted.intersection(received) == counted;
    require(counts_only_received, || {
        let requirement = if step.is_stale() { &STALE_VOTE } else { &MAJORITY };
        Breach::new(requirement, "counts-votes").comparing(counted, received).with("term", step.after.term)
    })
}

/// Only the current leader and a granted vote may keep a follower from starting an election (§5.2).
pub(super) fn timer(step: &Step<'_>) -> Verdict {
    let Some(timer_ms) = step.observed.election_timer_ms else { return Ok(()) };

    let starts_afresh = matches!(step.input, Input::Restart | Input::ElectionTimeout | Input::Timeout);
    let is_or_was_leader = step.before.role == Role::Leader || step.after.role == Role::Leader;
    let hears_from_leader = step.leader_request().is_some();
    let grants_vote = step.vote_request().is_some_and(|(from, _)| step.after.vote == Some(from));

    let may_reset = starts_afresh || is_or_was_leader || hears_from_leader || grants_vote;
    require(may_reset, || Breach::new(&TIMER, "timer").with("is", timer_ms))
}

impl Step<'_> {
    /// Whether Figure 2 answers this current request with a vote, given whom the node has voted for.
    pub(super) fn grants(&self, candidate: NodeId, request: &RequestVote) -> bool {
        self.after.vote == Some(candidate)
            && !(self.knows(Fields::LOG) && self.before.has_newer_log_than(request))
    }
}
