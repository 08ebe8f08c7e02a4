//! Whether a state that was set with `given` can occur in the correct protocol.
//!
//! For Paxos the verdict is exact: [`origin()`] searches for the ballots that lead to the state, and a [`WitnessRun`]
//! turns them into events. For Multi-Paxos each slot is searched on its own, so a state can be refuted, but not
//! confirmed. For Raft only contradictions are found here. Logs are confirmed by playing a
//! [script](super::raft_script).
//!
//! `given` is the command with which a user enters a state from an exam question, such as `given n1 5.1:red; n2
//! 7.2:blue`. The numbers are ballots, and each acceptor holds the last proposal that it has accepted.

use super::budget::Budget;
use super::driver::RunBuilder;
use super::origin::{Acceptor, Origin, PlayedBallot, Proposal, origin};
use super::paxos_state::{self, Instance, command_or_no_op};
use super::{ballot_in, paxos, raft, raft_state};
use crate::model::{
    AdminCommand, Ballot, Command, Event, Facts, Family, MessageKind, NodeId, NodeSet, UiText,
};
use crate::protocol::paxos::message::{PREPARE, PROPOSE};
use crate::sim::Simulation;
use std::collections::BTreeSet;

/// What the user wrote after `given`, as far as the resulting state does not show it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct GivenDetails {
    /// The nodes whose promise was given. The others may have promised anything.
    pub nodes_with_given_promise: NodeSet,
    /// Whether all ballots were plain numbers, so that there is none between 4 and 5.
    pub has_integer_ballots: bool,
}

/// Whether a state can occur.
#[derive(Debug)]
pub(crate) enum Reachability {
    /// This run reaches it.
    Reachable(WitnessRun),
    /// The state contradicts a guarantee or an invariant.
    Inconsistent(UiText),
    /// No run reaches the state, but its logs or proposals are consistent, so exact verdicts apply to them.
    ConsistentButUnreachable(UiText),
    /// It was neither confirmed nor refuted. The text says what was checked.
    Unknown(UiText),
}

impl Reachability {
    /// Why no run reaches the state, if it is refuted.
    pub fn contradiction(&self) -> Option<&UiText> {
        match self {
            Reachability::Inconsistent(reason) | Reachability::ConsistentButUnreachable(reason) => {
                Some(reason)
            }
            Reachability::Reachable(_) | Reachability::Unknown(_) => None,
        }
    }
}

/// A run of Paxos that reaches the state.
#[derive(Debug)]
pub(crate) struct WitnessRun {
    /// The ballots in which something is accepted, from the lowest.
    played: Vec<PlayedBallot>,
    /// The commands that the values of proposals are indexes into.
    values: Vec<Command>,
    /// The state to reach.
    acceptors: Vec<Acceptor>,
}

/// Decides whether the state in `facts` can occur.
pub(crate) fn reachability(facts: &Facts, typed: GivenDetails, budget: &mut Budget) -> Reachability {
    let is_raft = facts.profile.family == Family::Raft;
    let contradiction = if is_raft { raft::contradiction(facts) } else { paxos::contradiction(facts) };
    if let Some(reason) = contradiction {
        return Reachability::Inconsistent(reason);
    }
    if is_raft && let Some(reason) = raft::early_commit(facts, budget) {
        return Reachability::ConsistentButUnreachable(reason);
    }
    if let Some(violation) = facts.safety.violations.first() {
        return Reachability::Inconsistent(violation.text());
    }

    match facts.profile.family {
        Family::Paxos => of_instance(&paxos_state::single_decree(facts), facts, typed, budget),
        Family::MultiPaxos => of_slots(facts, typed, budget),
        Family::Raft if raft_state::has_fixed_members(facts) => {
            Reachability::Unknown(UiText::plain("given.no-contradiction"))
        }
        _ => Reachability::Unknown(UiText::plain("given.not-checked")),
    }
}

/// Whether a value may have been chosen before this initial state, although no majority holds it with one ballot.
/// Without a slot, any slot counts.
pub(crate) fn may_have_chosen_earlier(facts: &Facts, slot: Option<u64>) -> bool {
    paxos_state::instances(facts)
        .iter()
        .filter(|instance| slot.is_none() || instance.slot == slot)
        .any(|instance| instance.chosen.is_none() && instance.possibly_chosen().is_some())
}

/// Whether any acceptor has accepted a proposal.
pub(crate) fn has_accepted(facts: &Facts) -> bool {
    paxos_state::instances(facts).iter().flat_map(|instance| &instance.acceptors).any(Option::is_some)
}

/// Checks each slot on its own. Even if all are possible, that does not show that one run produces them together.
fn of_slots(facts: &Facts, typed: GivenDetails, budget: &mut Budget) -> Reachability {
    let mut undecided = paxos_state::slots(facts);

    // A hard slot must not hide a contradiction in an easy one, so each gets a small share first.
    let small_share = budget.units() / (2 * undecided.len().max(1));
    for share in [small_share, budget.units()] {
        for instance in std::mem::take(&mut undecided) {
            match budget.lend(share, |share| of_instance(&instance, facts, typed, share)) {
                refuted @ (Reachability::Inconsistent(_) | Reachability::ConsistentButUnreachable(_)) => {
                    return refuted;
                }
                Reachability::Unknown(_) => undecided.push(instance),
                Reachability::Reachable(_) => {}
            }
        }
    }
    Reachability::Unknown(UiText::plain(if undecided.is_empty() {
        "given.each-slot"
    } else {
        "given.too-large"
    }))
}

/// Searches for a run that leaves the acceptors of one instance as they are.
fn of_instance(instance: &Instance, facts: &Facts, typed: GivenDetails, budget: &mut Budget) -> Reachability {
    let values = accepted_values(instance);
    let acceptors = numbered_acceptors(instance, facts, typed, &values);

    // With a single proposer, there is one ballot for each number.
    let mut proposers: Vec<NodeId> = facts.config.proposers().iter().collect();
    if typed.has_integer_ballots {
        proposers.truncate(1);
    }

    match origin(&acceptors, &proposers, budget) {
        Origin::Run(played) => Reachability::Reachable(WitnessRun { played, values, acceptors }),
        Origin::TooLarge => Reachability::Unknown(UiText::plain("given.too-large")),
        // The ballot cannot have got past phase 1.
        Origin::Unexplained { proposal, promisers } if promisers.len() < facts.config.quorum() => {
            let text = UiText::plain("given.few-promises").with("ballot", proposal.ballot);
            Reachability::ConsistentButUnreachable(
                text.with("nodes", promisers).with("quorum", facts.config.quorum()),
            )
        }
        // Its proposer would have had to adopt another value.
        Origin::Unexplained { proposal, .. } => {
            let key = if instance.slot.is_some() { "given.must-adopt-in-slot" } else { "given.must-adopt" };
            let text = UiText::plain(key)
                .with("ballot", proposal.ballot)
                .with("value", &values[proposal.value_index]);
            Reachability::ConsistentButUnreachable(text.with("slot", instance.slot))
        }
    }
}

/// The values that the acceptors hold, sorted and without duplicates.
fn accepted_values(instance: &Instance) -> Vec<Command> {
    let proposals = instance.acceptors.iter().flatten();
    let mut values: Vec<Command> = proposals.map(|(_, value)| command_or_no_op(value)).collect();
    values.sort();
    values.dedup();
    values
}

/// The acceptors of an instance, with each value replaced by its index in the sorted `values`.
fn numbered_acceptors(
    instance: &Instance,
    facts: &Facts,
    typed: GivenDetails,
    values: &[Command],
) -> Vec<Acceptor> {
    let mut acceptors = Vec::new();
    for (node, accepted) in facts.nodes.iter().zip(&instance.acceptors) {
        let accepted = accepted.as_ref().map(|(ballot, value)| {
            let command = command_or_no_op(value);
            Proposal { ballot: *ballot, value_index: values.partition_point(|other| *other < command) }
        });
        acceptors.push(Acceptor {
            accepted,
            promised: ballot_in(node.field("promised")),
            may_promise_more: !typed.nodes_with_given_promise.contains(node.id),
        });
    }
    acceptors
}

impl WitnessRun {
    /// The promises that the run makes beyond those of the state.
    pub(crate) fn extra_promises(&self) -> Vec<(NodeId, Ballot)> {
        let mut promises = Vec::new();
        for (node, acceptor) in self.nodes() {
            let last_promised = self.played.iter().rfind(|played| played.promised_by.contains(node));
            let Some(last_promised) = last_promised else { continue };

            let ballot = last_promised.proposal.ballot;
            if Some(ballot) > acceptor.promised {
                promises.push((node, ballot));
            }
        }
        promises
    }

    /// For each ballot of the run, a sentence about it and its events, which have been tried on a copy of an empty
    /// cluster.
    pub(crate) fn events_by_ballot(&self, empty: &dyn Simulation) -> Option<Vec<(UiText, Vec<Event>)>> {
        let mut driver = RunBuilder::new(empty)?;
        let mut ballots = Vec::new();
        for ballot in self.all_ballots() {
            driver.start_ballot(ballot, self.command_for(ballot))?;
            let promisers = self.play_ballot(ballot, &mut driver)?;

            let text = match self.find_played(ballot) {
                Some(played) => UiText::plain("given.ballot-accepted")
                    .with("acceptors", played.accepted_by)
                    .with("value", self.command_for(ballot)),
                None => UiText::plain("given.ballot-promised"),
            };
            let events = std::mem::take(&mut driver.events);
            ballots.push((text.with("ballot", ballot).with("nodes", promisers), events));
        }
        Some(ballots)
    }

    /// The ballots in which something is accepted and those that are only promised, from the lowest.
    fn all_ballots(&self) -> Vec<Ballot> {
        let mut ballots: BTreeSet<Ballot> = self.played.iter().map(|played| played.proposal.ballot).collect();
        ballots.extend(self.acceptors.iter().filter_map(|acceptor| acceptor.promised));
        ballots.into_iter().collect()
    }

    /// The command that a client requests to start a ballot. A ballot that is only promised never proposes it.
    fn command_for(&self, ballot: Ballot) -> Command {
        match self.find_played(ballot) {
            Some(played) => self.values[played.proposal.value_index].clone(),
            None => "unused".into(),
        }
    }

    /// Delivers the messages of a ballot that has been started. Returns the nodes that have received its Prepare.
    fn play_ballot(&self, ballot: Ballot, driver: &mut RunBuilder) -> Option<NodeSet> {
        let mut promisers = NodeSet::default();
        let mut reached = NodeSet::default();
        if let Some(played) = self.find_played(ballot) {
            for node in played.promised_by.iter() {
                let promise = driver.deliver_request(&PREPARE, ballot, node)?;
                driver.apply(promise)?;
                promisers.insert(node);
                reached.insert(node);
            }
            for node in played.accepted_by.iter() {
                driver.deliver_request(&PROPOSE, ballot, node)?;
                reached.insert(node);
            }
        }

        // Other nodes may end up with this promise too, but the proposer must not hear from them.
        for (node, acceptor) in self.nodes() {
            if !reached.contains(node) && acceptor.promised == Some(ballot) {
                driver.deliver_request(&PREPARE, ballot, node)?;
                promisers.insert(node);
            }
        }
        Some(promisers)
    }

    fn find_played(&self, ballot: Ballot) -> Option<&PlayedBallot> {
        self.played.iter().find(|played| played.proposal.ballot == ballot)
    }

    fn nodes(&self) -> impl Iterator<Item = (NodeId, &Acceptor)> {
        NodeId::all(self.acceptors.len() as u8).zip(&self.acceptors)
    }
}

impl RunBuilder {
    /// Makes a node ask for promises with this ballot, for a client that wants this value.
    fn start_ballot(&mut self, ballot: Ballot, value: Command) -> Option<()> {
        // A given ballot may name a proposer that is not in the cluster.
        let node = self.sim.config().node_ids().find(|node| *node == ballot.proposer)?;

        // A node that is still proposing would reject the request.
        if self.active_ballot(node).is_some() {
            self.reboot(node)?;
        }
        self.apply(Event::Admin(node, AdminCommand::SetNextRound(ballot.round)))?;
        self.apply(Event::Request(node, value))?;
        (self.active_ballot(node) == Some(ballot)).then_some(())
    }

    /// Delivers a proposer's request. Returns the event that would deliver the reply.
    fn deliver_request(&mut self, kind: &MessageKind, ballot: Ballot, to: NodeId) -> Option<Event> {
        let request = self.find_with_ballot(ballot.proposer, to, kind, ballot)?;
        self.deliver(&*request)
    }
}
