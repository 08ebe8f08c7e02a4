//! Liveness of Multi-Paxos: whether a client's command is chosen, and which votes a proposer is waiting for.
//!
//! A *prospect* is an outcome, such as a certain value being chosen, for which a search finds out whether it can
//! still happen. A *query* is a search that is suggested to the user. The *parties* are the groups of nodes that can
//! still agree during an outage. If none of them is a majority, the user is told that the majority is lost. A
//! [`Poll`] shows, for each node, whether it has answered a request or the messages are still in flight.

use super::guarantees::{self, is_chosen, slots};
use super::{MultiPaxos, Proposer, SlotValue, message};
use crate::model::{
    Command, Datum, Facts, NodeFacts, NodeSet, Poll, ProgressSpec, Query, Request, SafetyHistory, UiText,
};
use crate::protocol::paxos;
use crate::protocol::paxos::explain::grants::BallotRequest;
use crate::protocol::paxos::explain::overview::promised;
use crate::protocol::paxos::message::{ACCEPTED, PREPARE, PROPOSE};

pub use super::why_not::WHY_NOT;

/// What counts as progress: a client's command is chosen in some slot.
pub const PURPOSE: ProgressSpec = ProgressSpec {
    // Whether a request has taken effect, even if its client has no reply.
    done: is_request_chosen,
    parties,
    prospects: |facts| paxos::liveness::prospects(facts, is_command_chosen),
    queries,
    // The default bounds, with which a search of three nodes takes seconds.
    usual: &[("max-round", "2"), ("ask", "n1,n2")],
    // How often timers may still fire in a search for progress.
    last_chances: &[("timeouts", "1")],
    ..ProgressSpec::PLAIN
};

/// Whether this very request is chosen, and not just another one with the same command.
fn is_request_chosen(request: &Request, history: &SafetyHistory) -> bool {
    let value = SlotValue {
        command: Some(request.command.clone()),
        request: request.ticket.index,
        reads: request.mode.is_some(),
    };
    is_chosen(history, |chosen| *chosen == value)
}

fn is_command_chosen(history: &SafetyHistory, command: &Command) -> bool {
    is_chosen(history, |chosen| chosen.command.as_ref() == Some(command))
}

/// The search to suggest: can one more value be chosen?
fn queries(facts: &Facts) -> Vec<Query> {
    let chosen = guarantees::list_values(facts.safety(), |ballots| &ballots.chosen).length();
    let about = if chosen == 0 { "complete.ask-chosen" } else { "complete.ask-chosen-again" };
    vec![Query::new(format!("chosen|length > {chosen}"), about)]
}

/// Pairs of all voters and a group of them that can still agree during an outage. The list is empty if progress is possible
/// without a majority.
fn parties(facts: &Facts) -> Vec<(NodeSet, NodeSet)> {
    if facts.broken.contains(&&paxos::rules::QUORUM_HALF) {
        return Vec::new();
    }

    // A chosen value needs no more votes, even if its client is still waiting for the reply.
    let mut requests = facts.clients.newest().map(|(_, request)| request);
    if requests.any(|request| is_request_chosen(request, facts.safety()) && request.reply().is_none()) {
        return Vec::new();
    }

    let mut possible_acceptors = Vec::new();
    slots(facts.safety()).each(|slot, ballots| {
        if ballots.chosen.is_empty() {
            possible_acceptors.extend(ballots.may_accept(Some(slot), facts));
        }
    });
    paxos::liveness::parties(facts, possible_acceptors)
}

/// The votes that a proposer is waiting for: promises, or acceptances in its first open slot.
pub fn poll(node: &NodeFacts, facts: &Facts) -> Option<Poll> {
    let proposer = node.of::<MultiPaxos>().proposer.as_ref()?;
    if proposer.leads {
        poll_acceptances(node, proposer, facts)
    } else {
        Some(poll_promises(node, proposer, facts))
    }
}

fn poll_promises(node: &NodeFacts, proposer: &Proposer, facts: &Facts) -> Poll {
    let prepare = BallotRequest {
        kind: &PREPARE,
        reply_kind: &message::PROMISE,
        ballot: proposer.ballot,
        slot: None,
        granted_by: proposer.promises,
    };
    let question = UiText::plain("meter.promises").with("what", proposer.ballot);
    prepare.poll(node, question, promised, facts)
}

/// Returns `None` if the leader has no open slot.
fn poll_acceptances(node: &NodeFacts, leader: &Proposer, facts: &Facts) -> Option<Poll> {
    let (&slot, (_, value)) = leader.slots.first_key_value()?;
    let ballot = leader.ballot;
    let acceptors = node.of::<MultiPaxos>().tally.get(&(slot, ballot)).copied().unwrap_or_default();

    let propose = BallotRequest {
        kind: &PROPOSE,
        reply_kind: &ACCEPTED,
        ballot,
        slot: Some(slot),
        granted_by: acceptors,
    };
    let proposal = format!("{slot}, {ballot}:{}", Datum::from(value.clone()));
    let question = UiText::plain("meter.accepted").with("what", proposal);
    Some(propose.poll(node, question, promised, facts))
}
