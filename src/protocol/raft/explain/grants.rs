//! What one server can grant another: a pre-vote, a vote, or an acknowledgment of its entries.
//!
//! In all three cases, one server, the *asker*, sends a request to the *voters* and waits for a majority. A
//! [`GrantRequest`] describes how to read that from the state and the messages. The vote meter ([`vote_collection`]) and `why-not`
//! both use these descriptions.
//!
//! A [`GrantKind`] names the type of the request ([`GrantKind::request_kind`]), the type of the reply
//! ([`GrantKind::reply_kind`]), and the reply's field that says yes or no ([`GrantKind::granted_field`]). A
//! [`VoteCollection`] has an answer for each voter: it has agreed or refused, or the request or the reply is in flight.

use crate::model::why_not::MessagePredicate;
use crate::model::{
    AnyEnvelope, AnyInFlight, Counted, Datum, Facts, GrantKind, NodeFacts, NodeId, VoteCollection, VoteStatus,
};
use crate::protocol::raft::message::{APPEND, APPEND_REPLY, PREVOTE, PREVOTE_REPLY, VOTE, VOTE_REPLY};
use crate::protocol::raft::{Raft, Role};

/// A request that one server sends to all others, with the functions that tell how far it has come.
pub(crate) struct GrantRequest {
    pub(super) grant: GrantKind,
    counted: Counted,
    /// The term or the log index that a server is asking about, or `None` if it is not asking.
    subject: fn(asker: &Raft) -> Option<u64>,
    /// Whether the asker knows that a voter has granted its request.
    is_granted_by: fn(asker: &Raft, voter: NodeId) -> bool,
    /// Whether a message belongs to the asker's current request.
    is_current: fn(asker: &Raft, message: &AnyInFlight) -> bool,
    /// Whether a reply settles the request, by granting it or by denying it for good.
    is_final: fn(asker: &Raft, voter: &Raft, reply: &AnyInFlight) -> bool,
    /// Whether a voter can no longer grant the request.
    cannot_grant: fn(asker: &Raft, voter: &Raft) -> bool,
}

/// A pre-candidate asks whether it would win the next term.
pub(crate) static PREVOTES: GrantRequest = GrantRequest {
    grant: GrantKind {
        question: "prevote",
        request_kind: &PREVOTE,
        reply_kind: &PREVOTE_REPLY,
        granted_field: "vote_granted",
    },
    counted: Counted::PreVotes,
    subject: |asker| if asker.is_prevoting() { Some(asker.term() + 1) } else { None },
    is_granted_by: |asker, voter| asker.extensions.prevotes.contains(voter),
    is_current: |asker, message| message.field("question") == Some(asker.disk.prevote_seq.into()),
    is_final: |_, _, _| true,
    cannot_grant: |_, _| false,
};

/// A candidate asks for votes in its term.
pub(crate) static VOTES: GrantRequest = GrantRequest {
    grant: GrantKind {
        question: "vote",
        request_kind: &VOTE,
        reply_kind: &VOTE_REPLY,
        granted_field: "vote_granted",
    },
    counted: Counted::Votes,
    subject: |asker| if asker.role == Role::Candidate { Some(asker.term()) } else { None },
    is_granted_by: |asker, voter| asker.votes_granted.contains(voter),
    is_current: is_of_current_term,
    is_final: |_, _, _| true,
    cannot_grant: cannot_vote_for,
};

/// A leader asks its followers to store its whole log.
pub(crate) static APPENDS: GrantRequest = GrantRequest {
    grant: GrantKind {
        question: "append",
        request_kind: &APPEND,
        reply_kind: &APPEND_REPLY,
        granted_field: "success",
    },
    counted: Counted::EntryCopies,
    subject: |asker| if asker.role == Role::Leader { Some(asker.last_index()) } else { None },
    is_granted_by: |asker, voter| voter == asker.id || asker.match_index.get(voter) >= asker.last_index(),
    is_current: is_of_current_term,
    is_final: confirms_whole_log,
    cannot_grant: |_, _| false,
};

fn is_of_current_term(asker: &Raft, message: &AnyInFlight) -> bool {
    message.field("term") == Some(asker.term().into())
}

/// Whether a voter has left a candidate's term, or has voted for another server in it.
pub(super) fn cannot_vote_for(candidate: &Raft, voter: &Raft) -> bool {
    let voted_for_rival = voter.disk.voted_for.is_some_and(|vote| vote != candidate.id);
    voter.term() > candidate.term() || (voter.term() == candidate.term() && voted_for_rival)
}

/// Whether a reply confirms a leader's last entry, and the follower really has it. A rejection is never final, because
/// the leader retries with earlier entries.
fn confirms_whole_log(leader: &Raft, follower: &Raft, reply: &AnyInFlight) -> bool {
    let last = leader.last_index();
    is_at_least(reply.field("match_index"), last)
        && follower.disk.log.digest_at(last) == leader.disk.log.digest_at(last)
}

/// Whether a field of a message is a number of at least `min`.
pub(crate) fn is_at_least(value: Option<Datum>, min: u64) -> bool {
    matches!(value, Some(Datum::Number(number)) if number >= min)
}

/// The arguments of open questions: each voter that has not granted a request, paired with the asker.
pub(crate) fn ungranted_pairs(asker: &Raft, is_granted_by: impl Fn(NodeId) -> bool) -> Vec<Vec<Datum>> {
    let missing = asker.other_voters().filter(|voter| !is_granted_by(*voter));
    missing.map(|voter| vec![voter.into(), asker.id.into()]).collect()
}

impl GrantRequest {
    /// Whether a server is currently making this request.
    fn is_made_by(&self, server: &Raft) -> bool {
        (self.subject)(server).is_some()
    }

    /// Each pair of a voter and a running asker that does not know of that voter's grant.
    pub(crate) fn ungranted_pairs(&self, facts: &Facts) -> Vec<Vec<Datum>> {
        let running = facts.nodes.iter().filter(|node| node.up).map(NodeFacts::state_as::<Raft>);

        let mut pairs = Vec::new();
        for asker in running.filter(|server| self.is_made_by(server)) {
            pairs.extend(ungranted_pairs(asker, |voter| (self.is_granted_by)(asker, voter)));
        }
        pairs
    }

    /// Where a voter stands on the request of `asker`, including the messages in flight.
    fn answer(&self, voter: &Raft, asker: &Raft, facts: &Facts) -> VoteStatus {
        let GrantKind { request_kind, reply_kind, .. } = self.grant;
        let is_request = |flight: &AnyInFlight| (self.is_current)(asker, flight);
        let is_grant = |flight: &AnyInFlight| self.outcome(flight, voter, asker) == Some(true);
        let is_denial = |flight: &AnyInFlight| self.outcome(flight, voter, asker) == Some(false);

        let link = (voter.id, asker.id);
        let has_granted = (self.is_granted_by)(asker, voter.id);
        let has_refused = (self.cannot_grant)(asker, voter)
            || facts.in_flight_status(reply_kind, link, is_denial, VoteStatus::No).is_some();
        facts.vote_status(
            link,
            (has_granted, has_refused),
            (reply_kind, is_grant),
            (request_kind, is_request),
        )
    }

    /// Whether a reply grants or denies the current request, or `None` if it does not settle that request.
    fn outcome(&self, reply: &AnyInFlight, voter: &Raft, asker: &Raft) -> Option<bool> {
        let Datum::Flag(granted) = reply.field(self.grant.granted_field)? else { return None };
        let settles = (self.is_current)(asker, reply) && (self.is_final)(asker, voter, reply);
        if settles { Some(granted) } else { None }
    }
}

/// What a node is collecting (pre-votes, votes or acknowledgments), and the position of every other node.
pub fn vote_collection(node: &NodeFacts, facts: &Facts) -> Option<VoteCollection> {
    let asker: &Raft = node.state_as();
    let request = [&PREVOTES, &VOTES, &APPENDS].into_iter().find(|request| request.is_made_by(asker))?;
    let subject = (request.subject)(asker)?;

    // A leader that has committed its whole log is not waiting for anyone.
    if asker.role == Role::Leader && asker.commit_index >= subject {
        return None;
    }

    let members = &asker.extensions.members;
    let question = (request.counted, subject.into());
    let collection =
        VoteCollection::new(node, question, facts, |voter| request.answer(voter.state_as(), asker, facts));
    let mut collection = collection.with_voters(members.voters);

    // In a joint configuration, the number that is needed depends on which voters have agreed.
    if let Some(joint) = members.joint {
        let agreed = members.voters.iter().filter(|voter| (request.is_granted_by)(asker, *voter));
        collection.needed = joint.smallest_quorum_with(agreed.collect());
    }
    Some(collection)
}

/// Whether a message is a snapshot that includes the entry at this index.
pub(super) fn is_snapshot_with(message: &dyn AnyEnvelope, index: u64) -> bool {
    is_at_least(message.field("last_included_index"), index)
}

/// Matches the messages of a leader's term that would bring a follower's log up to an index.
pub(super) fn messages_with_entry(leader: &Raft, follower: NodeId, index: u64) -> MessagePredicate {
    let leader_id = leader.id;
    let term = leader.term();
    Box::new(move |message| {
        if message.from() != leader_id || message.to() != follower || message.epoch() != term {
            return false;
        }
        let has_entry = message.field("entries").is_some_and(|entries| entries.last_index() >= index);
        has_entry || is_snapshot_with(message, index)
    })
}
