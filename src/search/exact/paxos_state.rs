//! Reads the instances of Paxos from a cluster: the only one of single-decree Paxos, or one for each slot of Multi-Paxos.
//!
//! [`paxos`](super::paxos) then judges each [`Instance`] without regard to the protocol that it came from.
//!
//! An *instance* is one agreement on one value. Its acceptors show only their last proposals, so the rest comes from
//! the run's safety history, whose [`PaxosRecord`] holds every value that was proposed ([`PaxosRecord::proposed`]) and
//! every acceptance.

use super::acceptors::LastAccepted;
use super::{Value, value_of};
use crate::model::{Ballot, Command, Datum, Facts, Family, NodeId, NodeSet, majority_size};
use crate::protocol::multi_paxos::{self, MultiPaxos};
use crate::protocol::paxos::message::PROPOSE;
use crate::protocol::paxos::{Paxos, PaxosRecord, paxos_record};
use std::collections::BTreeMap;

/// One instance of Paxos.
#[derive(Debug, Default)]
pub(super) struct Instance {
    /// The slot, in Multi-Paxos.
    pub slot: Option<u64>,
    /// The last proposal that each acceptor has accepted.
    pub acceptors: Vec<LastAccepted<Value>>,
    /// The acceptors that have accepted nothing in this slot or a later one. A new leader needs a majority of them to
    /// propose a command here, because it fills a hole with a no-op.
    pub empty_acceptors: NodeSet,
    pub chosen: Option<Chosen>,
    /// The values that were requested or proposed, without duplicates.
    pub values: Vec<Value>,
}

/// The chosen proposal of an instance.
#[derive(Debug)]
pub(super) struct Chosen {
    pub ballot: Ballot,
    pub value: Value,
    /// The majority that has accepted it. It is empty if only the initial state says that the value is chosen.
    pub acceptors: NodeSet,
}

impl Instance {
    /// The acceptors whose last proposal meets a condition.
    pub fn acceptors_where(&self, condition: impl Fn(&LastAccepted<Value>) -> bool) -> NodeSet {
        let nodes = NodeId::all(self.acceptors.len() as u8).zip(&self.acceptors);
        nodes.filter(|(_, accepted)| condition(accepted)).map(|(node, _)| node).collect()
    }

    /// The only value that can have been chosen, judging by the acceptors alone.
    ///
    /// A chosen value was accepted by a majority, and every higher ballot carries it too (P2). So the majority with the
    /// highest ballots must all hold it.
    pub fn possibly_chosen(&self) -> Option<&Value> {
        let mut by_ballot: Vec<&LastAccepted<Value>> = self.acceptors.iter().collect();
        by_ballot.sort();
        let quorum = majority_size(by_ballot.len());
        let majority = &by_ballot[by_ballot.len() - quorum..];

        // An acceptor without a proposal sorts first, so if the first has one, all have.
        let (_, value) = majority[0].as_ref()?;
        let all_agree = majority.iter().copied().flatten().all(|(_, other)| other == value);
        if all_agree { Some(value) } else { None }
    }

    fn add_value(&mut self, value: Value) {
        if !self.values.contains(&value) {
            self.values.push(value);
        }
    }

    /// Adds what the history of the run knows: the values that were proposed, and the one that is chosen.
    fn add_history<V: Clone + Ord + Into<Datum>>(&mut self, ballots: &PaxosRecord<V>, quorum: usize) {
        ballots.proposed.for_each(|_, values| {
            for value in values {
                self.add_value(value_of(value.clone()));
            }
        });
        self.chosen = chosen_by_majority(ballots, quorum).or_else(|| chosen_initially(ballots));
    }

    /// Adds what each Multi-Paxos node has accepted in this slot.
    fn add_acceptors(&mut self, slot: u64, facts: &Facts) {
        for node in &facts.nodes {
            let accepted = node.state_as::<MultiPaxos>().accepted();
            let proposal = accepted.get(&slot).map(|(ballot, value)| (*ballot, value_of(value.clone())));
            self.acceptors.push(proposal);

            let has_used_slot_or_later = accepted.range(slot..).next().is_some();
            if !has_used_slot_or_later {
                self.empty_acceptors.insert(node.id);
            }
        }
    }
}

/// A value as it is displayed.
pub(super) fn command_or_no_op(value: &Value) -> Command {
    value.clone().unwrap_or_else(|| multi_paxos::NO_OP.into())
}

/// The first proposal that a majority has accepted.
fn chosen_by_majority<V: Clone + Ord + Into<Datum>>(
    ballots: &PaxosRecord<V>,
    quorum: usize,
) -> Option<Chosen> {
    ballots.accepted.find_map(|ballot_key, votes| {
        let (value, acceptors) = votes.iter().find(|(_, acceptors)| acceptors.len() >= quorum)?;
        let ballot = Ballot::from_key(ballot_key)?;
        Some(Chosen { ballot, value: value_of(value.clone()), acceptors: *acceptors })
    })
}

/// The value that the initial state marks as chosen, with the last ballot in which it was accepted.
fn chosen_initially<V: Clone + Ord + Into<Datum>>(ballots: &PaxosRecord<V>) -> Option<Chosen> {
    let marked = value_of(ballots.chosen.first()?.clone());

    let mut last_ballot = None;
    ballots.accepted.for_each(|ballot_key, votes| {
        if votes.iter().any(|(value, _)| value_of(value.clone()) == marked) {
            last_ballot = Ballot::from_key(ballot_key);
        }
    });
    Some(Chosen { ballot: last_ballot?, value: marked, acceptors: NodeSet::default() })
}

/// The instances of either protocol. There are none before the first value is requested or proposed.
pub(super) fn instances(facts: &Facts) -> Vec<Instance> {
    if facts.profile.family == Family::MultiPaxos {
        return slots(facts);
    }
    if facts.profile.family != Family::Paxos {
        return Vec::new();
    }

    let instance = single_decree(facts);
    if instance.values.is_empty() { Vec::new() } else { vec![instance] }
}

/// The only instance of single-decree Paxos.
pub(super) fn single_decree(facts: &Facts) -> Instance {
    let mut instance = Instance::default();
    for node in &facts.nodes[..facts.config.acceptors().len()] {
        let accepted = node.state_as::<Paxos>().accepted();
        instance.acceptors.push(accepted.map(|(ballot, command)| (*ballot, Some(command.clone()))));
    }
    instance.empty_acceptors = instance.acceptors_where(Option::is_none);

    for command in facts.safety.requested() {
        instance.add_value(Some(command));
    }
    instance.add_history(paxos_record(&facts.safety), facts.config.quorum());
    instance
}

/// Every slot of Multi-Paxos up to the last one in which something was proposed.
pub(super) fn slots(facts: &Facts) -> Vec<Instance> {
    let mut proposed = slots_with_proposals(facts);
    let last_slot = proposed.keys().last().copied().unwrap_or(0);

    let mut instances = Vec::new();
    for slot in 1..=last_slot {
        let mut instance = proposed.remove(&slot).unwrap_or_default();
        instance.slot = Some(slot);
        instance.add_acceptors(slot, facts);

        // A new leader may fill a hole with a no-op.
        if instance.chosen.is_none() && slot < last_slot {
            instance.add_value(None);
        }
        instances.push(instance);
    }
    instances
}

/// The values of each slot in which something was proposed. The acceptors are left empty.
fn slots_with_proposals(facts: &Facts) -> BTreeMap<u64, Instance> {
    let mut slots: BTreeMap<u64, Instance> = BTreeMap::new();

    // The proposals that the history of the run has recorded.
    let history = multi_paxos::guarantees::records_by_slot(&facts.safety);
    history
        .for_each(|slot, ballots| slots.entry(slot).or_default().add_history(ballots, facts.config.quorum()));

    // Those that leaders are working on.
    for proposals in facts.nodes.iter().filter_map(|node| node.state_as::<MultiPaxos>().open_proposals()) {
        for (slot, (_, value)) in proposals {
            slots.entry(*slot).or_default().add_value(value_of(value.clone()));
        }
    }

    // Those in flight.
    for flight in &facts.messages {
        if *flight.message.kind() == PROPOSE
            && let Some(Datum::Number(slot)) = flight.field("slot")
            && let Some(value) = flight.field("value")
        {
            slots.entry(slot).or_default().add_value(value_of(value));
        }
    }
    slots
}
