//! Liveness of two-phase commit: whether a transaction is open or in doubt, and how the participants voted.
//!
//! [`LivenessSpec`] explains the terms; one example of a [`PossibleOutcome`] here is a commit. A [`VoteCollection`]
//! shows, for each node, whether it has answered a request or the messages are still in flight.

use super::message::{PREPARE, YES};
use super::outcome::OUTCOME;
use super::{Outcomes, TransactionState, TwoPhaseCommit, coordinator};
use crate::model::{
    AnyInFlight, Counted, Datum, Facts, LivenessSpec, NodeFacts, NodeSet, PossibleOutcome, SuggestedSearch,
    UiText, VoteCollection, VoteStatus, WhyNot,
};
use std::collections::BTreeSet;

/// How many of the newest transactions are listed as possible outcomes.
const MAX_OUTCOMES: usize = 8;

/// What counts as progress: no transaction is open or in doubt.
pub const LIVENESS: LivenessSpec = LivenessSpec {
    // The expression that becomes true with progress.
    progress_condition: |_| String::from("n1.open|length == 0 and in_doubt|length == 0"),
    // Whether a running node is waiting for progress.
    is_waiting: has_unfinished_transaction,
    possible_outcomes: prospects,
    suggested_searches: |_| {
        vec![SuggestedSearch::new("not n1.up and in_doubt|length > 0", UiText::plain("complete.ask-doubt"))]
    },
    // The command of the nth client in a search.
    search_request: search_transfer,
    ..LivenessSpec::defaults()
};

/// Whether a node is the coordinator of an open transaction, or a participant in doubt.
fn has_unfinished_transaction(node: &NodeFacts, _: &Facts) -> bool {
    let server: &TwoPhaseCommit = node.state_as();
    !server.open.is_empty() || server.disk.transaction_in_doubt().is_some()
}

/// The transaction of a search's client with this number, from 1. The first moves 30 from n2 to n3, the next 31, and so
/// on.
pub fn search_transfer(number: usize) -> String {
    const FIRST_AMOUNT: usize = 30;
    let amount = FIRST_AMOUNT + number - 1;
    format!("n2-={amount} n3+={amount}")
}

/// A possible outcome for each of the newest transactions. The participants may know one that the coordinator has
/// forgotten.
fn prospects(facts: &Facts) -> Vec<PossibleOutcome> {
    let mut numbers: BTreeSet<u64> = BTreeSet::new();
    for node in &facts.nodes {
        numbers.extend(node.state_as::<TwoPhaseCommit>().disk.transactions.keys().rev().take(MAX_OUTCOMES));
    }

    let newest = numbers.into_iter().rev().take(MAX_OUTCOMES);
    newest.map(|number| prospect(number, facts)).collect()
}

/// The outcome that a transaction commits. Its text includes the transaction's status.
fn prospect(number: u64, facts: &Facts) -> PossibleOutcome {
    let status = status(number, facts);
    let mut values = vec![("transaction", number.into()), ("kind", UiText::plain(status.key).into())];
    values.extend(status.arguments);

    let is_committed = move |facts: &Facts| !nodes_in_state("commit", number, facts).is_empty();
    PossibleOutcome {
        reads_nodes: true,
        ..PossibleOutcome::new("carried", number.to_string(), values, is_committed)
    }
}

/// The nodes at which a transaction is in the state with this name, such as `commit`.
fn nodes_in_state(state: &str, number: u64, facts: &Facts) -> NodeSet {
    let nodes =
        facts.nodes.iter().filter(|node| node.state_as::<TwoPhaseCommit>().state_name(number) == Some(state));
    nodes.map(|node| node.id).collect()
}

/// How far a transaction has come.
fn status(number: u64, facts: &Facts) -> UiText {
    let committed = nodes_in_state("commit", number, facts);
    if committed.contains(coordinator::ID) {
        let participants = facts.safety.record::<Outcomes>().participants(number);
        let unapplied: NodeSet = participants.iter().filter(|node| !committed.contains(*node)).collect();
        let key = if unapplied.is_empty() { "outlook.applied-everywhere" } else { "outlook.not-applied" };
        return UiText::plain(key).with("names", unapplied);
    }

    // The coordinator has no commit record: it has lost it, has not decided, is down, or has aborted.
    let in_doubt = nodes_in_state("yes", number, facts);
    let (key_if_settled, key_if_in_doubt) = if !committed.is_empty() {
        ("outlook.commit-lost", "outlook.commit-lost-in-doubt")
    } else if nodes_in_state("open", number, facts).contains(coordinator::ID) {
        ("outlook.undecided", "outlook.undecided")
    } else if facts.down().contains(coordinator::ID) {
        ("outlook.down-everywhere", "outlook.down-in-doubt")
    } else {
        ("outlook.aborted-everywhere", "outlook.aborted-in-doubt")
    };

    let key = if in_doubt.is_empty() { key_if_settled } else { key_if_in_doubt };
    UiText::plain(key).with("names", in_doubt).with("committed", committed)
}

/// The votes on the coordinator's newest open transaction.
pub fn vote_collection(node: &NodeFacts, facts: &Facts) -> Option<VoteCollection> {
    let server: &TwoPhaseCommit = node.state_as();
    let (number, open) = server.open.iter().next_back()?;
    let question = (Counted::YesVotes, Datum::from(*number));
    let collection = VoteCollection::new(node, question, facts, |participant| {
        if open.yes_votes.contains(participant.id) {
            VoteStatus::Yes
        } else {
            pending_vote(participant, node, *number, facts)
        }
    });
    Some(VoteCollection { needed: open.participants.len(), ..collection })
}

/// Where the vote of a participant stands, if the coordinator has no yes from it.
fn pending_vote(participant: &NodeFacts, coordinator: &NodeFacts, number: u64, facts: &Facts) -> VoteStatus {
    let is_relevant = |flight: &AnyInFlight| flight.field("transaction") == Some(number.into());
    let in_flight = match participant.state_as::<TwoPhaseCommit>().state_of(number) {
        Some(TransactionState::VotedNo) => return VoteStatus::No,
        // It has voted yes, so its vote may be on the way.
        Some(_) => facts.in_flight_status(
            &YES,
            (participant.id, coordinator.id),
            is_relevant,
            VoteStatus::YesInFlight,
        ),
        // It has not voted, so Prepare may be on the way.
        None => facts.in_flight_status(
            &PREPARE,
            (coordinator.id, participant.id),
            is_relevant,
            VoteStatus::RequestInFlight,
        ),
    };
    in_flight.unwrap_or(VoteStatus::NothingInFlight)
}

/// The question for `why-not`: whether a node knows the outcome of a transaction.
pub static ALL: &[&WhyNot] = &[&OUTCOME];
