//! Liveness of Multi-Paxos: whether a client's command is chosen, and which votes a proposer is waiting for.
//!
//! [`LivenessSpec`] explains the terms; one example of a [`PossibleOutcome`] here is a command being chosen. A
//! [`VoteCollection`] shows, for each node, whether it has answered a request or the messages are still in flight.
//!
//! [`PossibleOutcome`]: crate::model::PossibleOutcome

use super::guarantees::{self, is_chosen, records_by_slot};
use super::{MultiPaxos, Proposer, SlotValue, message};
use crate::model::{
    Command, Counted, Datum, Facts, LivenessSpec, NodeFacts, NodeSet, Request, SafetyHistory,
    SuggestedSearch, VoteCollection,
};
use crate::protocol::paxos;
use crate::protocol::paxos::explain::grants::BallotRequest;
use crate::protocol::paxos::explain::overview::promised;
use crate::protocol::paxos::message::{ACCEPTED, PREPARE, PROPOSE};

pub use super::why_not::WHY_NOT;

/// What counts as progress: a client's command is chosen in some slot.
pub const LIVENESS: LivenessSpec = LivenessSpec {
    // Whether a request has taken effect, even if its client has no reply.
    was_executed: is_request_chosen,
    reachable_voters: parties,
    possible_outcomes: |facts| paxos::liveness::possible_outcomes(facts, is_command_chosen),
    suggested_searches: queries,
    // The default bounds, with which a search of three nodes takes seconds.
    default_bounds: &[("max-round", "2"), ("ask", "n1,n2")],
    // How often timers may still fire in a search for progress.
    dead_end_bounds: &[("timeouts", "1")],
    ..LivenessSpec::defaults()
};

/// Whether this very request is chosen, and not just another one with the same command.
fn is_request_chosen(request: &Request, history: &SafetyHistory) -> bool {
    let value = SlotValue {
        command: Some(request.command.clone()),
        request: request.ticket.index,
        is_read: request.read_mode.is_some(),
    };
    is_chosen(history, |chosen| *chosen == value)
}

fn is_command_chosen(history: &SafetyHistory, command: &Command) -> bool {
    is_chosen(history, |chosen| chosen.command.as_ref() == Some(command))
}

/// The search to suggest: can one more value be chosen?
fn queries(facts: &Facts) -> Vec<SuggestedSearch> {
    let chosen = guarantees::list_values(&facts.safety, |ballots| &ballots.chosen).length();
    let about = if chosen == 0 { "complete.ask-chosen" } else { "complete.ask-chosen-again" };
    vec![SuggestedSearch::new(format!("chosen|length > {chosen}"), about)]
}

/// Pairs of all voters and a group of them that can still agree during an outage. The list is empty if progress is
/// possible without a majority.
fn parties(facts: &Facts) -> Vec<(NodeSet, NodeSet)> {
    if facts.injected_bugs.contains(&&paxos::rules::QUORUM_HALF) {
        return Vec::new();
    }

    // A chosen value needs no more votes, even if its client is still waiting for the reply.
    let mut requests = facts.clients.newest_first().map(|(_, request)| request);
    if requests.any(|request| is_request_chosen(request, &facts.safety) && request.reply().is_none()) {
        return Vec::new();
    }

    let mut possible_acceptors = Vec::new();
    records_by_slot(&facts.safety).for_each(|slot, ballots| {
        if ballots.chosen.is_empty() {
            possible_acceptors.extend(ballots.possible_acceptors_by_proposal(Some(slot), facts));
        }
    });
    paxos::liveness::reachable_voters(facts, possible_acceptors)
}

/// The votes that a proposer is waiting for: promises, or acceptances in its first open slot.
pub fn vote_collection(node: &NodeFacts, facts: &Facts) -> Option<VoteCollection> {
    let proposer = node.state_as::<MultiPaxos>().proposer.as_ref()?;
    if proposer.is_leader {
        acceptance_collection(node, proposer, facts)
    } else {
        Some(promise_collection(node, proposer, facts))
    }
}

fn promise_collection(node: &NodeFacts, proposer: &Proposer, facts: &Facts) -> VoteCollection {
    let prepare = BallotRequest {
        kind: &PREPARE,
        reply_kind: &message::PROMISE,
        ballot: proposer.ballot,
        slot: None,
        granted_by: proposer.promises,
    };
    let question = (Counted::Promises, Datum::from(proposer.ballot));
    prepare.vote_collection(node, question, promised, facts)
}

/// Returns `None` if the leader has no open slot.
fn acceptance_collection(node: &NodeFacts, leader: &Proposer, facts: &Facts) -> Option<VoteCollection> {
    let (&slot, (_, value)) = leader.slots.first_key_value()?;
    let ballot = leader.ballot;
    let acceptors = node.state_as::<MultiPaxos>().tally.get(&(slot, ballot)).copied().unwrap_or_default();

    let propose = BallotRequest {
        kind: &PROPOSE,
        reply_kind: &ACCEPTED,
        ballot,
        slot: Some(slot),
        granted_by: acceptors,
    };
    let proposal = format!("{slot}, {ballot}:{}", Datum::from(value.clone()));
    let question = (Counted::Acceptances, Datum::from(proposal));
    Some(propose.vote_collection(node, question, promised, facts))
}
