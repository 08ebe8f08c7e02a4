//! What an acceptor can grant a proposer: a promise, and an acceptance. Both the vote meter and `why-not` use this.
//!
//! Each is a [`GrantKind`], which names the types of the request and of the reply. Paxos refuses with a message of
//! another type, so it needs no [`GrantKind::granted_field`]. The vote meter shows a [`VoteCollection`], which has an
//! answer for each acceptor: it has agreed or must refuse, or the request or the reply is in flight.

use super::safety_history::paxos_record;
use crate::model::{
    AnyInFlight, Ballot, Counted, Datum, Facts, GrantKind, MessageKind, NodeFacts, NodeSet, VoteCollection,
    VoteStatus,
};
use crate::protocol::paxos::message::{ACCEPTED, PREPARE, PROMISE, PROPOSE};
use crate::protocol::paxos::{Paxos, Phase, Proposer};

/// Phase 1: a Promise grants a Prepare.
pub(crate) static PROMISE_GRANT: GrantKind =
    GrantKind { question: "promise", request_kind: &PREPARE, reply_kind: &PROMISE, granted_field: "" };
/// Phase 2: an Accepted grants a Propose.
pub(crate) static ACCEPT_GRANT: GrantKind =
    GrantKind { question: "accept", request_kind: &PROPOSE, reply_kind: &ACCEPTED, granted_field: "" };

/// What a proposer is asking for, and who has granted it. A promise counts when the proposer has received it, and an
/// acceptance as soon as it is given.
fn pending_request(paxos: &Paxos, facts: &Facts) -> Option<(&'static GrantKind, NodeSet)> {
    let proposer = paxos.proposer.as_ref()?;
    match proposer.phase {
        Phase::Prepare => Some((&PROMISE_GRANT, paxos.promises)),
        Phase::Propose => Some((&ACCEPT_GRANT, paxos_record(&facts.safety).acceptors_of(proposer.ballot))),
        Phase::Done => None,
    }
}

/// Each pair of an acceptor and a running proposer whose request for this grant it has not granted.
pub(super) fn ungranted(grant: &GrantKind, facts: &Facts) -> Vec<Vec<Datum>> {
    let mut pairs = Vec::new();
    for node in facts.nodes.iter().filter(|node| node.up) {
        if let Some((pending, granted_by)) = pending_request(node.state_as(), facts)
            && pending.question == grant.question
        {
            let missing = facts.config.acceptors().iter().filter(|acceptor| !granted_by.contains(*acceptor));
            pairs.extend(missing.map(|acceptor| vec![acceptor.into(), node.id.into()]));
        }
    }
    pairs
}

/// Each acceptor's answer to the current Prepare or Propose of a proposer, as far as the proposer knows.
pub fn vote_collection(node: &NodeFacts, facts: &Facts) -> Option<VoteCollection> {
    let paxos: &Paxos = node.state_as();
    let Proposer { phase, ballot, value, .. } = paxos.proposer.as_ref()?;

    let (request, question) = match phase {
        Phase::Prepare => {
            let question = (Counted::Promises, Datum::from(*ballot));
            (BallotRequest::new(&PROMISE_GRANT, *ballot, paxos.promises), question)
        }
        Phase::Propose => {
            let question = (Counted::Acceptances, Datum::from(format!("{ballot}:{value}")));
            (BallotRequest::new(&ACCEPT_GRANT, *ballot, paxos.acceptances()), question)
        }
        Phase::Done => return None,
    };
    Some(request.vote_collection(
        node,
        question,
        |acceptor| acceptor.state_as::<Paxos>().disk.promised,
        facts,
    ))
}

/// A Prepare or Propose that a proposer has sent to all acceptors.
pub(crate) struct BallotRequest {
    /// The type of the request.
    pub(crate) kind: &'static MessageKind,
    /// The type of the reply that grants the request.
    pub(crate) reply_kind: &'static MessageKind,
    pub(crate) ballot: Ballot,
    /// The slot of a Propose in Multi-Paxos.
    pub(crate) slot: Option<u64>,
    /// The acceptors that the proposer knows to have granted the request.
    pub(crate) granted_by: NodeSet,
}

impl BallotRequest {
    /// A request of single-decree Paxos, which has no slots.
    fn new(grant: &GrantKind, ballot: Ballot, granted_by: NodeSet) -> BallotRequest {
        BallotRequest {
            kind: grant.request_kind,
            reply_kind: grant.reply_kind,
            ballot,
            slot: None,
            granted_by,
        }
    }

    /// Collects the answer of each acceptor. `promised` reads the highest ballot that an acceptor has promised.
    pub(crate) fn vote_collection(
        &self,
        proposer: &NodeFacts,
        question: (Counted, Datum),
        promised: fn(&NodeFacts) -> Option<Ballot>,
        facts: &Facts,
    ) -> VoteCollection {
        VoteCollection::new(proposer, question, facts, |acceptor| {
            self.answer(acceptor, promised(acceptor), facts)
        })
        .with_voters(facts.config.acceptors())
    }

    /// Where an acceptor stands on this request, including the messages in flight.
    fn answer(&self, acceptor: &NodeFacts, promised: Option<Ballot>, facts: &Facts) -> VoteStatus {
        let has_granted = self.granted_by.contains(acceptor.id);
        let must_refuse = promised > Some(self.ballot);
        let is_relevant = |flight: &AnyInFlight| {
            flight.field("ballot") == Some(self.ballot.into())
                && flight.field("slot") == self.slot.map(Datum::from)
        };
        facts.vote_status(
            (acceptor.id, self.ballot.proposer),
            (has_granted, must_refuse),
            (self.reply_kind, is_relevant),
            (self.kind, is_relevant),
        )
    }
}
