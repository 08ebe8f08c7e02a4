//! Votes in progress: who has agreed, whose reply is in flight, and how many votes are needed.
//!
//! A vote collection describes the whole cluster, not what one node knows. An acceptor's vote counts when it is cast,
//! because a value is chosen at that step and not when the reply arrives.
//!
//! A [`VoteCollection`] is any attempt to collect a quorum: an election, a round of promises, or the replication of an
//! entry. The screen draws it as a meter with one [`VoteStatus`] for each node. If n1 campaigns, for example, its own
//! answer is [`VoteStatus::Yes`], that of n2 is [`VoteStatus::YesInFlight`] while its vote is in flight, and that of n3 is
//! [`VoteStatus::Undeliverable`] if its link is cut.

use super::{AnyInFlight, Datum, Facts, MAX_NODES, MessageKind, NodeFacts, NodeId, NodeSet, UiText};

/// The status of one node's vote.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum VoteStatus {
    /// The node has agreed.
    Yes,
    /// The node's positive reply is in flight.
    YesInFlight,
    /// The request is in flight.
    RequestInFlight,
    /// The request or the reply is in flight but cannot be delivered.
    Undeliverable,
    /// The node has refused or will refuse.
    No,
    /// No request or reply is in flight.
    NothingInFlight,
    /// The node is not a voter.
    NotVoter,
}

/// One node's attempt to collect a quorum.
#[derive(Debug)]
pub struct VoteCollection {
    /// What it counts.
    pub counted: Counted,
    /// The title, which names the term, the ballot or the like.
    pub question: UiText,
    /// The number of votes needed.
    pub needed: usize,
    /// The status of each node's vote, in node order.
    pub votes: Vec<VoteStatus>,
}

/// What a [`VoteCollection`] counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Counted {
    /// Votes in an election.
    Votes,
    /// Replies to PreVote.
    PreVotes,
    /// Promises for a ballot.
    Promises,
    /// Acceptances of a proposal.
    Acceptances,
    /// Votes to commit a transaction.
    YesVotes,
    /// Copies of a log entry.
    EntryCopies,
    /// Copies of a primary's state.
    StateCopies,
}

impl Counted {
    /// The catalog key of the collection's title.
    fn question_key(self) -> &'static str {
        match self {
            Counted::Votes => "meter.votes",
            Counted::PreVotes => "meter.prevotes",
            Counted::Promises => "meter.promises",
            Counted::Acceptances => "meter.accepted",
            Counted::YesVotes => "meter.transaction",
            Counted::EntryCopies => "meter.entry",
            Counted::StateCopies => "meter.state",
        }
    }

    /// The catalog key of a word for it; `None` for copies.
    pub(crate) fn tally_key(self) -> Option<&'static str> {
        match self {
            Counted::Votes => Some("tally.votes"),
            Counted::PreVotes => Some("tally.prevotes"),
            Counted::Promises => Some("tally.promises"),
            Counted::Acceptances => Some("tally.accepted"),
            Counted::YesVotes => Some("tally.transaction"),
            Counted::EntryCopies | Counted::StateCopies => None,
        }
    }
}

impl VoteCollection {
    /// Creates a collection that needs a majority of all nodes. `subject` is the term, the ballot or the like.
    pub fn new(
        node: &NodeFacts,
        (counted, subject): (Counted, Datum),
        facts: &Facts,
        answer: impl Fn(&NodeFacts) -> VoteStatus,
    ) -> VoteCollection {
        VoteCollection {
            counted,
            question: UiText::plain(counted.question_key()).with("what", subject).with("node", node.id),
            needed: facts.config.quorum(),
            votes: facts.nodes.iter().map(answer).collect(),
        }
    }

    /// Restricts the collection to these voters, a majority of whom must agree.
    #[must_use]
    pub fn with_voters(mut self, voters: NodeSet) -> VoteCollection {
        self.needed = voters.majority_size();
        for (node, answer) in NodeId::all(MAX_NODES).zip(&mut self.votes) {
            if !voters.contains(node) {
                *answer = VoteStatus::NotVoter;
            }
        }
        self
    }
}

impl Facts {
    /// Determines the status of one node's vote. The arguments come in four pairs:
    ///
    /// 1. The node that votes, and the node that asks for its vote.
    /// 2. Whether the vote already counts, and whether the voter has refused or will.
    /// 3. The type of a positive reply, and a predicate that selects those of this vote collection.
    /// 4. The type of the request, and a predicate that selects those of this vote collection.
    pub fn vote_status(
        &self,
        (voter, requester): (NodeId, NodeId),
        (has_agreed, has_refused): (bool, bool),
        (grant_kind, is_grant): (&MessageKind, impl Fn(&AnyInFlight) -> bool),
        (request_kind, is_request): (&MessageKind, impl Fn(&AnyInFlight) -> bool),
    ) -> VoteStatus {
        if has_agreed {
            return VoteStatus::Yes;
        }

        // A message in flight takes precedence over a refusal, and the reply over the request.
        let reply_status =
            self.in_flight_status(grant_kind, (voter, requester), is_grant, VoteStatus::YesInFlight);
        if let Some(status) = reply_status {
            return status;
        }
        let request_status =
            self.in_flight_status(request_kind, (requester, voter), is_request, VoteStatus::RequestInFlight);
        if let Some(status) = request_status {
            return status;
        }

        if has_refused { VoteStatus::No } else { VoteStatus::NothingInFlight }
    }

    /// Looks for a matching message in flight. Returns `status` if it can be delivered, and
    /// [`VoteStatus::Undeliverable`] if it cannot.
    pub fn in_flight_status(
        &self,
        kind: &MessageKind,
        (from, to): (NodeId, NodeId),
        predicate: impl Fn(&AnyInFlight) -> bool,
        status: VoteStatus,
    ) -> Option<VoteStatus> {
        let is_in_flight = self.messages.iter().any(|flight| {
            let message = &*flight.message;
            message.from() == from && message.to() == to && message.kind() == kind && predicate(flight)
        });
        if !is_in_flight {
            return None;
        }

        Some(if self.can_deliver(from, to) { status } else { VoteStatus::Undeliverable })
    }
}
