//! What one server can grant another: a pre-vote, a vote, or that it accepts entries. Both the display of open
//! questions and `why-not` use this.

use crate::model::why_not::MessageTest;
use crate::model::{
    AnyEnvelope, AnyInFlight, Datum, Facts, Grant, NodeFacts, NodeId, Poll, PollAnswer, UiText,
};
use crate::protocol::raft::message::{APPEND, APPEND_REPLY, PREVOTE, PREVOTE_REPLY, VOTE, VOTE_REPLY};
use crate::protocol::raft::{Raft, Role};

pub(crate) struct GrantRequest {
    pub(super) grant: Grant,
    question: &'static str,
    /// What a server is asking for: a term, or the last entry that others should have; `None` for nothing.
    current: fn(&Raft) -> Option<u64>,
    /// Whether a server knows that another has granted it.
    has: fn(&Raft, NodeId) -> bool,
    /// Whether a message is about the present request.
    is_current: fn(&Raft, &AnyInFlight) -> bool,
    /// Whether an answer counts for the present request, whatever it says.
    counts: fn(&Raft, &Raft, &AnyInFlight) -> bool,
    /// Whether the second server can no longer grant it to the first.
    cannot_grant: fn(&Raft, &Raft) -> bool,
}

pub(crate) static WOULD_VOTE: GrantRequest = GrantRequest {
    grant: Grant { word: "prevote", asks: &PREVOTE, grants: &PREVOTE_REPLY, flag: "vote_granted" },
    question: "meter.prevotes",
    current: |raft| raft.is_prevoting().then_some(raft.term() + 1),
    has: |raft, other| raft.extensions.prevotes.contains(other),
    is_current: |raft, flight| flight.field("question") == Some(raft.disk.prevote_seq.into()),
    counts: |_, _, _| true,
    cannot_grant: |_, _| false,
};

pub(crate) static VOTES: GrantRequest = GrantRequest {
    grant: Grant { word: "vote", asks: &VOTE, grants: &VOTE_REPLY, flag: "vote_granted" },
    question: "meter.votes",
    current: |raft| (raft.role == Role::Candidate).then_some(raft.term()),
    has: |raft, other| raft.votes_granted.contains(other),
    is_current: is_of_term,
    counts: |_, _, _| true,
    cannot_grant: |raft, other| {
        let (term, own) = (raft.term(), other.term());
        own > term || (own == term && other.disk.voted_for.is_some_and(|vote| vote != raft.id))
    },
};

/// Accepts entries, up to the last one.
pub(crate) static APPENDS: GrantRequest = GrantRequest {
    grant: Grant { word: "append", asks: &APPEND, grants: &APPEND_REPLY, flag: "success" },
    question: "meter.entry",
    current: |raft| (raft.role == Role::Leader).then_some(raft.last_index()),
    has: |raft, other| other == raft.id || raft.match_index.get(other) >= raft.last_index(),
    is_current: is_of_term,
    // A refusal matches up to 0: the next request has earlier entries.
    counts: |raft, other, flight| {
        let (log, last) = (&raft.disk.log, raft.last_index());
        reaches(flight.field("match_index"), last) && other.disk.log.digest_at(last) == log.digest_at(last)
    },
    cannot_grant: |_, _| false,
};

fn is_of_term(raft: &Raft, flight: &AnyInFlight) -> bool {
    flight.field("term") == Some(raft.term().into())
}

/// Whether a field of a message is a number of at least `least`.
pub(crate) fn reaches(value: Option<Datum>, min: u64) -> bool {
    matches!(value, Some(Datum::Number(number)) if number >= min)
}

/// Pairs of another server that has not granted it, and this one.
pub(crate) fn without(raft: &Raft, has: impl Fn(NodeId) -> bool) -> Vec<Vec<Datum>> {
    raft.voters().filter(|other| !has(*other)).map(|other| vec![other.into(), raft.id.into()]).collect()
}

impl GrantRequest {
    /// Pairs of a server that has not granted it, and the one that is asking, as far as that knows.
    pub(crate) fn open(&self, facts: &Facts) -> Vec<Vec<Datum>> {
        let up = facts.nodes.iter().filter(|node| node.up).map(|node| node.of::<Raft>());
        let asks = up.filter(|raft| (self.current)(raft).is_some());
        asks.flat_map(|raft| without(raft, |other| (self.has)(raft, other))).collect()
    }

    fn stance(&self, other: &NodeFacts, raft: &Raft, facts: &Facts) -> PollAnswer {
        let (Grant { asks, grants, flag, .. }, link) = (&self.grant, (other.id, raft.id));
        let is_current = |flight: &AnyInFlight| (self.is_current)(raft, flight);
        let counts =
            move |flight: &AnyInFlight| is_current(flight) && (self.counts)(raft, other.of(), flight);
        let has_answer = |answer| {
            move |flight: &AnyInFlight| flight.field(flag) == Some(Datum::Flag(answer)) && counts(flight)
        };
        let refuses = (self.cannot_grant)(raft, other.of())
            || facts.in_flight_status(grants, link, has_answer(false), PollAnswer::No).is_some();
        facts.stance(
            link,
            ((self.has)(raft, other.id), refuses),
            (grants, has_answer(true)),
            (asks, is_current),
        )
    }
}

/// What a node is collecting (pre-votes, votes or acknowledgments), and the position of every other node.
pub fn poll(node: &NodeFacts, facts: &Facts) -> Option<Poll> {
    let raft: &Raft = node.of();
    let asks = |request: &'static GrantRequest| Some((request, (request.current)(raft)?));
    let (request, what) = [&WOULD_VOTE, &VOTES, &APPENDS].into_iter().find_map(asks)?;
    if raft.role == Role::Leader && raft.commit_index >= what {
        return None;
    }
    let question = UiText::plain(request.question).with("what", what);
    let poll = Poll::new(node, question, facts, |other| request.stance(other, raft, facts));
    let members = &raft.extensions.members;
    let poll = poll.among(members.voters);
    let agreed = || members.voters.iter().filter(|voter| (request.has)(raft, *voter)).collect();
    Some(Poll { needed: members.joint.map_or(poll.needed, |joint| joint.needed(agreed())), ..poll })
}

/// Whether a message is a snapshot that includes an entry.
pub(super) fn includes(message: &dyn AnyEnvelope, index: u64) -> bool {
    reaches(message.field("last_included_index"), index)
}

/// The messages of a leader's term that would bring a follower's log up to an index.
pub(super) fn covers(leader: &Raft, follower: NodeId, index: u64) -> MessageTest {
    let (from, term) = (leader.id, leader.term());
    Box::new(move |message| {
        let has_entries = message.field("entries").is_some_and(|entries| entries.last_index() >= index);
        (message.from(), message.to(), message.epoch()) == (from, follower, term)
            && (has_entries || includes(message, index))
    })
}
