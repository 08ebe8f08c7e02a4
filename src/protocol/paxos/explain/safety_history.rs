//! The history that the guarantees and facts of Paxos need.
//!
//! A value is chosen once a majority has accepted it with one ballot, even if no node knows that, and even if those
//! acceptors have accepted other proposals since. So [`record_change`] adds each proposal, acceptance and decision to
//! [`PaxosRecord`], which no node can read. Multi-Paxos keeps one such record for each slot.
//!
//! A [`SharedMap`] has numbers as keys, so a ballot is stored under [`Ballot::to_key`]. Without bugs, a ballot has one
//! value, but the maps hold lists, so that a second value can be detected.

use crate::model::safety::sorted;
use crate::model::{
    AnyInFlight, Ballot, Command, Datum, Facts, NodeChange, NodeId, NodeSet, RenamingHasher, SafetyHistory,
    SafetyRecord, SharedMap, ViolationValues, VoteStatus,
};
use crate::protocol::paxos::message::PROPOSE;
use crate::protocol::paxos::{Paxos, Phase};
use crate::protocol::same_order::record_value;
use std::collections::BTreeSet;
use std::fmt::Debug;
use std::hash::Hash;

/// Everything that was ever proposed, accepted, chosen or decided in one instance of Paxos.
#[derive(Clone, Debug, Default)]
pub struct PaxosRecord<V = Command> {
    /// The acceptors of each value, by ballot.
    pub accepted: SharedMap<Vec<(V, NodeSet)>>,
    /// The values that were *issued* with each ballot, which means proposed or accepted.
    pub proposed: SharedMap<Vec<V>>,
    /// The values that a majority accepted at one ballot.
    pub chosen: BTreeSet<V>,
    /// The values that a learner decided on.
    pub decided: BTreeSet<V>,
}

impl<V: Ord + Clone + Hash + Debug + Send + Sync + 'static> SafetyRecord for PaxosRecord<V> {
    fn digest(&self, hasher: &mut RenamingHasher) {
        // Naming every field makes sure that a new one is not forgotten.
        let PaxosRecord { accepted, proposed, chosen, decided } = self;
        accepted.hash_into(hasher, |values| Some(sorted(values)));
        proposed.hash_into(hasher, |values| Some(sorted(values)));
        (chosen, decided).hash(hasher);
    }
}

/// The Paxos part of a safety history.
pub fn paxos_record(history: &SafetyHistory) -> &PaxosRecord {
    history.record()
}

/// Adds what a step has proposed, accepted and learned to the history.
pub(crate) fn record_change(history: &mut SafetyHistory, change: &NodeChange<'_>) {
    let (before, after) = change.states_as::<Paxos>();
    if let Some(proposer) = &after.proposer
        && proposer.phase == Phase::Propose
        && before.proposer.as_ref() != Some(proposer)
    {
        history.record_mut::<PaxosRecord>().record_proposal(proposer.ballot, &proposer.value);
    }

    if before.disk.accepted != after.disk.accepted
        && let Some((ballot, value)) = &after.disk.accepted
    {
        // A value in the initial state was planted, and counts as requested.
        if change.event.is_none() {
            history.record_request(value);
        }
        history.record_mut::<PaxosRecord>().record_acceptance(*ballot, value, change);
    }

    if before.decided != after.decided
        && let Some(value) = &after.decided
    {
        history.record_mut::<PaxosRecord>().decided.insert(value.clone());
    }
}

impl PaxosRecord {
    /// Whether a value was chosen or decided.
    pub fn is_chosen_or_decided(&self, value: &str) -> bool {
        self.chosen.contains(value) || self.decided.contains(value)
    }

    /// The proposal with the most acceptors, and among equals the highest ballot. If a value is `wanted`, only proposals
    /// of that value count.
    pub fn leading_proposal(&self, wanted: Option<&Command>) -> Option<(Ballot, Command, NodeSet)> {
        let mut proposals = Vec::new();
        self.accepted.for_each(|key, votes| {
            for (value, voters) in votes {
                if wanted.is_none_or(|wanted| value == wanted) {
                    proposals.push((key, value.clone(), *voters));
                }
            }
        });

        // The ballots are in ascending order, and `max_by_key` returns the last of several maxima.
        let (key, value, voters) = proposals.into_iter().max_by_key(|(.., voters)| voters.len())?;
        Some((Ballot::from_key(key)?, value, voters))
    }
}

impl<V: Ord + Clone + Into<Datum>> PaxosRecord<V> {
    /// Records that a value was proposed with a ballot.
    pub(crate) fn record_proposal(&mut self, ballot: Ballot, value: &V) {
        let values = self.proposed.entry(ballot.to_key());
        if !values.contains(value) {
            values.push(value.clone());
        }
    }

    /// Records an acceptance. With a quorum the value is chosen.
    pub(crate) fn record_acceptance(&mut self, ballot: Ballot, value: &V, change: &NodeChange<'_>) {
        self.record_proposal(ballot, value);
        let voters = record_value(self.accepted.entry(ballot.to_key()), value, change.after.id);
        if voters.len() >= change.quorum {
            self.chosen.insert(value.clone());
        }
    }

    /// The nodes that have ever accepted a proposal with this ballot.
    pub(crate) fn acceptors_of(&self, ballot: Ballot) -> NodeSet {
        let votes = self.accepted.get(ballot.to_key()).into_iter().flatten();
        votes.flat_map(|(_, voters)| voters.iter()).collect()
    }

    /// The value that the most nodes have accepted with this ballot, and those nodes. Only a fault gives it several.
    pub(crate) fn most_accepted(&self, ballot: Ballot) -> Option<(&V, NodeSet)> {
        let (value, voters) =
            self.accepted.get(ballot.to_key())?.iter().max_by_key(|(_, voters)| voters.len())?;
        Some((value, *voters))
    }

    /// For each proposal, the nodes that have accepted it or can still do so during an outage.
    pub(crate) fn possible_acceptors_by_proposal(&self, slot: Option<u64>, facts: &Facts) -> Vec<NodeSet> {
        let mut groups = Vec::new();
        self.proposed.for_each(|key, _| {
            if let Some(ballot) = Ballot::from_key(key) {
                groups.push(self.possible_acceptors(ballot, slot, facts));
            }
        });
        groups
    }

    /// The nodes that have accepted a ballot, that its proposer can reach, or to which its Propose is on the way.
    fn possible_acceptors(&self, ballot: Ballot, slot: Option<u64>, facts: &Facts) -> NodeSet {
        let reachable = facts.reachable_from(ballot.proposer);
        let mut acceptors = self.acceptors_of(ballot);
        for node in facts.config.node_ids() {
            if reachable.contains(node) || can_receive_proposal(node, ballot, slot, facts) {
                acceptors.insert(node);
            }
        }
        acceptors
    }

    /// Two different values that were both chosen, or both decided.
    pub(crate) fn conflict(&self) -> Option<ViolationValues> {
        let records = [("chosen", &self.chosen), ("decided", &self.decided)];
        let (state, values) = records.into_iter().find(|(_, values)| values.len() > 1)?;
        let first = values.first()?.clone();
        let last = values.last()?.clone();
        Some(vec![("one", first.into()), ("other", last.into()), ("state", Datum::Keyword(state))])
    }

    /// Two different values that were proposed with this ballot.
    pub(crate) fn conflict_at(&self, ballot: Ballot) -> Option<ViolationValues> {
        let [first, second, ..] = self.proposed.get(ballot.to_key())?.as_slice() else { return None };
        Some(vec![("ballot", ballot.into()), ("one", first.clone().into()), ("other", second.clone().into())])
    }
}

/// Whether the Propose for a ballot and slot is in flight to an acceptor, and can still be delivered.
fn can_receive_proposal(acceptor: NodeId, ballot: Ballot, slot: Option<u64>, facts: &Facts) -> bool {
    let is_proposal = |flight: &AnyInFlight| {
        flight.field("ballot") == Some(ballot.into()) && flight.field("slot") == slot.map(Datum::from)
    };
    let link = (ballot.proposer, acceptor);
    facts.in_flight_status(&PROPOSE, link, is_proposal, VoteStatus::RequestInFlight)
        == Some(VoteStatus::RequestInFlight)
}
