//! Tests whether late messages alone can make a Paxos proposer decide.
//!
//! A faulty proposer may count an acceptance of an older ballot, and a faulty acceptor may accept a proposal below its
//! promise. But a wrong decision follows only if that happens for a whole majority, and random episodes rarely pick all
//! those messages. So a probe delivers them together in a copy of the run, and keeps the copy if a decision follows.

use crate::model::{Ballot, Datum, NodeId};
use crate::protocol::paxos::paxos_record;
use crate::search::recovery::run::Run;

/// Extends a run by late messages, if they lead to a new decision.
pub async fn extend_with_late_messages(run: &mut Run) {
    let decisions_before = decision_count(run);

    for proposer in run.leaders() {
        let mut copy = run.clone();
        for acceptor in run.node_ids().iter() {
            late_exchange(&mut copy, proposer, acceptor).await;
        }

        if copy.is_violated() || decision_count(&copy) > decisions_before {
            *run = copy;
            return;
        }
    }
}

/// The number of different values that have been decided.
fn decision_count(run: &Run) -> usize {
    paxos_record(run.sim.safety()).decided.len()
}

/// Delivers a proposal that the acceptor must reject, and then its newest acceptance of any ballot.
async fn late_exchange(run: &mut Run, proposer: NodeId, acceptor: NodeId) {
    if !run.leads(proposer) {
        return;
    }

    let ballot = Ballot { round: run.node(proposer).status.epoch, proposer };
    if has_promised_above(run, acceptor, ballot)
        && let Some(proposal) = newest_message(run, "accept", proposer, acceptor)
    {
        run.deliver(proposal).await;
    }

    if let Some(acceptance) = newest_message(run, "accepted", acceptor, proposer) {
        run.deliver(acceptance).await;
    }
}

fn has_promised_above(run: &Run, acceptor: NodeId, ballot: Ballot) -> bool {
    matches!(run.node(acceptor).field("promised"), Some(Datum::Ballot(promised)) if promised > ballot)
}

/// The index of the newest message of a type on a link.
fn newest_message(run: &Run, kind: &str, from: NodeId, to: NodeId) -> Option<usize> {
    run.messages
        .iter()
        .rposition(|message| message.kind.trace_name == kind && message.from == from && message.to == to)
}
