//! What a proposer has counted, in Paxos and in one slot of Multi-Paxos.

use super::rules::PROMISES_MISSING;
use crate::model::overview::{AwaitedReply, MessagePattern, RoundMessages, Tally};
use crate::model::{Ballot, Facts, NodeSet, Voters};
use crate::protocol::paxos::message::{ACCEPTED, PREPARE, PROMISE, PROPOSE};
use crate::protocol::paxos::{Paxos, Phase};

/// The replies that a node has counted in its current phase, if it is working on a ballot.
pub(crate) fn current_tally(paxos: &Paxos, facts: &Facts) -> Option<Tally> {
    let proposer = paxos.proposer.as_ref()?;
    match proposer.phase {
        Phase::Prepare => Some(promise_tally(proposer.ballot, paxos.promises, facts)),
        Phase::Propose => Some(acceptance_tally(proposer.ballot, None, paxos.acceptances(), facts)),
        Phase::Done => None,
    }
}

/// Phase 1, with the promises that the proposer has received.
pub(crate) fn promise_tally(ballot: Ballot, received: NodeSet, facts: &Facts) -> Tally {
    let message = |kind| MessagePattern::of(kind).with("ballot", ballot);
    let exchange = RoundMessages::new(ballot.proposer, message(&PREPARE), message(&PROMISE));
    tally(AwaitedReply::Promises, exchange, received, facts)
}

/// Phase 2, with the Accepted messages that the proposer has received.
pub(crate) fn acceptance_tally(ballot: Ballot, slot: Option<u64>, received: NodeSet, facts: &Facts) -> Tally {
    tally(AwaitedReply::Acceptances, phase_2_messages(ballot, slot), received, facts)
}

/// The messages of phase 2.
pub(crate) fn phase_2_messages(ballot: Ballot, slot: Option<u64>) -> RoundMessages {
    let message = |kind| MessagePattern::of(kind).with("ballot", ballot).with("slot", slot);
    RoundMessages::new(ballot.proposer, message(&PROPOSE), message(&ACCEPTED))
}

fn tally(wanted: AwaitedReply, exchange: RoundMessages, received: NodeSet, facts: &Facts) -> Tally {
    let voters = Voters::at_least(facts.config.quorum(), facts.config.acceptors());
    Tally::new(wanted, exchange, voters, received).with_quorum_rule(&PROMISES_MISSING, facts)
}
