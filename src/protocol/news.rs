//! What the layers above need to know about messages, members and proposals, in the protocols that have it.

use super::paxos::message::REFUSE;
use super::two_phase_commit::message::NO;
use crate::model::{Activity, AnyEnvelope, Ballot, Datum, Field, NodeFacts, UiText};

pub(crate) use super::raft::explain::members::describe as members;

/// Whether a message refuses what was asked: a vote, entries, a ballot or a transaction.
pub(crate) fn is_rejection(message: &dyn AnyEnvelope) -> bool {
    let kind = message.kind();
    let says_no = !kind.tells.is_empty() && message.field(kind.tells) == Some(Datum::Flag(false));
    says_no || *kind == REFUSE || *kind == NO
}

/// For a proposer that has no single proposal: its phase and ballot.
pub(crate) fn proposer_phase(node: &NodeFacts, field: &Field, value: &Datum) -> Option<UiText> {
    if field.word != "proposer" {
        return None;
    }
    let sentence = |key: &'static str| UiText::plain(key).with("node", node.id);

    // The proposer of Multi-Paxos has a value for each slot.
    if let Datum::Record(parts) = value
        && let [("phase", phase), ("ballot", ballot)] = &parts[..]
    {
        let key = if *phase == "lead".into() { "why.proposer-leads" } else { "why.proposer-prepares" };
        return Some(sentence(key).with("ballot", ballot.clone()));
    }

    // A proposer of Paxos has proposed nothing before it has its promises.
    if node.status.doing != Activity::Asks {
        return None;
    }
    Some(
        sentence("why.proposer-prepares")
            .with("ballot", Ballot { round: node.status.epoch, proposer: node.id }),
    )
}

/// The ballot of a Paxos proposer that is done, if the field is its proposal.
pub(crate) fn finished_ballot(node: &NodeFacts, field: &Field) -> Option<Datum> {
    let Datum::Record(parts) = node.field("proposer")? else { return None };
    let [("phase", phase), ("ballot", ballot), ..] = &parts[..] else { return None };
    if field.word != "proposer" || *phase != "done".into() {
        return None;
    }
    Some(ballot.clone())
}

/// The value that an acceptor of single-decree Paxos holds.
pub(crate) fn accepted_value(node: &NodeFacts) -> Option<Datum> {
    node.field("accepted_value")
}
