//! Builds a run in which a given value is chosen, if there is one.
//!
//! What happens in a ballot never depends on a higher ballot, so any run can be sorted by ballot. A proposal of another
//! value never helps, and one more acceptance of the wanted value never hurts. So no search is needed:
//!
//! 1. Take the ballots that have already begun, from the lowest. If one can propose the wanted value, deliver all its
//!    proposals. Otherwise leave its messages in flight.
//! 2. If the value is not chosen by then, start one new ballot and do the same.
//!
//! A [`RunBuilder`] applies the events to a copy of the real cluster. Its methods return `None` if a step is
//! impossible. A method whose name begins with `with_` works on a copy, so that a failed attempt leaves no events
//! behind.

use super::driver::RunBuilder;
use super::{Value, ballot_in, value_of};
use crate::model::{
    Activity, AdminCommand, AnyEnvelope, Ballot, Command, Config, Datum, Event, MessageKind, NodeId, NodeSet,
};
use crate::protocol::multi_paxos::elections::{self, ELECTION, HEARTBEAT};
use crate::protocol::multi_paxos::{self, MultiPaxos};
use crate::protocol::paxos::message::{PREPARE, PROMISE, PROPOSE};
use crate::protocol::paxos::{Paxos, RETRY, paxos_record};
use crate::sim::Simulation;
use std::collections::BTreeSet;
use std::sync::Arc;

/// The value that a run should choose.
#[derive(Clone, Copy, Debug)]
pub(super) enum WantedValue<'a> {
    /// This command or no-op.
    Value(&'a Value),
    /// Any command that has not been requested or proposed yet.
    NewCommand,
}

impl<'a> WantedValue<'a> {
    pub fn value(self) -> Option<&'a Value> {
        match self {
            WantedValue::Value(value) => Some(value),
            WantedValue::NewCommand => None,
        }
    }

    pub fn is_no_op(self) -> bool {
        self.value().is_some_and(Option::is_none)
    }
}

/// What to choose, and in which instance.
#[derive(Clone, Copy, Debug)]
pub(super) struct Goal<'a> {
    /// The slot, in Multi-Paxos.
    pub slot: Option<u64>,
    pub wanted: WantedValue<'a>,
    /// The values that do not count as a new command.
    pub known_values: &'a [Value],
}

impl Goal<'_> {
    fn wants(&self, value: &Value) -> bool {
        match self.wanted {
            WantedValue::Value(wanted) => wanted == value,
            WantedValue::NewCommand => value.is_some() && !self.known_values.contains(value),
        }
    }

    /// Whether a Propose has this ballot, and the wanted slot and value.
    fn wants_proposal(&self, proposal: &dyn AnyEnvelope, ballot: Ballot) -> bool {
        ballot_in(proposal.field("ballot")) == Some(ballot)
            && proposal.field("slot") == self.slot.map(Datum::from)
            && proposal.field("value").is_some_and(|value| self.wants(&value_of(value)))
    }

    /// The command that clients request: the wanted one if there is one, and otherwise a new one.
    fn command(&self) -> Command {
        if let WantedValue::Value(Some(command)) = self.wanted {
            return command.clone();
        }

        // A new command is the first of `new`, `new2`, `new22` and so on that is not known yet.
        let mut command = String::from("new");
        while self.known_values.iter().flatten().any(|known| known.as_str() == command) {
            command.push('2');
        }
        command.into()
    }

    /// Whether the wanted value is chosen.
    fn is_reached(&self, sim: &dyn Simulation) -> bool {
        let history = sim.safety();
        match self.slot {
            None => paxos_record(history).chosen.iter().any(|command| self.wants(&Some(command.clone()))),
            Some(slot) => {
                let Some(ballots) = multi_paxos::guarantees::records_by_slot(history).get(slot) else {
                    return false;
                };
                ballots.chosen.iter().any(|value| self.wants(&value_of(value.clone())))
            }
        }
    }
}

/// The events of a run that reaches the goal.
pub(super) fn choose(from: &dyn Simulation, goal: &Goal<'_>) -> Option<Vec<Event>> {
    let mut driver = RunBuilder::new(from)?;

    // A ballot has begun if its proposals are in flight, or if its proposer is still using it.
    let mut begun_ballots = ballots_of_proposals_in_flight(from);
    begun_ballots.extend(from.config().node_ids().filter_map(|node| driver.active_ballot(node)));

    for ballot in begun_ballots {
        if let Some(continued) = driver.with_ballot(ballot, goal) {
            driver = continued;
        }
        if goal.is_reached(&*driver.sim) {
            return Some(driver.events);
        }
    }

    let finished = driver.with_new_ballot(goal).or_else(|| driver.with_no_op(goal))?;
    if goal.is_reached(&*finished.sim) { Some(finished.events) } else { None }
}

fn ballots_of_proposals_in_flight(sim: &dyn Simulation) -> BTreeSet<Ballot> {
    let proposals = sim.messages_in_flight().into_iter().filter(|flight| *flight.message.kind() == PROPOSE);
    proposals.filter_map(|proposal| ballot_in(proposal.field("ballot"))).collect()
}

/// Every set of exactly `quorum` acceptors.
fn majorities(config: Config) -> impl Iterator<Item = NodeSet> {
    config.acceptors().subsets().filter(move |subset| subset.len() == config.quorum())
}

impl RunBuilder {
    /// The ballot of a node that is in phase 1 or 2.
    pub(super) fn active_ballot(&self, node: NodeId) -> Option<Ballot> {
        let state = self.sim.node(node);
        match state.activity() {
            Activity::Campaigning | Activity::Leading => {
                Some(Ballot { round: state.status.epoch, proposer: node })
            }
            Activity::Down | Activity::Following | Activity::Decided => None,
        }
    }

    /// Whether the proposer of a ballot is collecting promises for it.
    fn is_in_phase_1(&self, ballot: Ballot) -> bool {
        let proposer = self.sim.node(ballot.proposer);
        proposer.activity() == Activity::Campaigning && proposer.status.epoch == ballot.round
    }

    /// Whether the proposer of a ballot has its promises, and is still using it.
    fn is_in_phase_2(&self, ballot: Ballot) -> bool {
        let proposer = self.sim.node(ballot.proposer);
        proposer.activity() == Activity::Leading && proposer.status.epoch == ballot.round
    }

    fn has_elections(&self) -> bool {
        elections::has_elections_on(self.sim.profile(), self.sim.config())
    }

    fn is_idle(&self, node: NodeId) -> bool {
        self.sim.node(node).activity() == Activity::Following
    }

    fn promised(&self, node: NodeId) -> Option<Ballot> {
        ballot_in(self.sim.node(node).field("promised"))
    }

    /// The newest message of this kind and ballot that is in flight on a link.
    pub(super) fn find_with_ballot(
        &self,
        from: NodeId,
        to: NodeId,
        kind: &MessageKind,
        ballot: Ballot,
    ) -> Option<Arc<dyn AnyEnvelope>> {
        self.find_message(from, to, &[kind], |message| ballot_in(message.field("ballot")) == Some(ballot))
    }

    /// Starts a ballot that is higher than all promises, and continues it so that acceptors accept the wanted value.
    fn with_new_ballot(&self, goal: &Goal<'_>) -> Option<RunBuilder> {
        let proposer = self.node_with_highest_promise()?;
        let mut driver = self.clone();

        // The proposer must start afresh. Even an idle Multi-Paxos node may remember decisions and waiting commands.
        let may_remember_slots = goal.slot.is_some() && self.sim.step_count() > 0;
        if !self.is_idle(proposer) || may_remember_slots {
            driver.reboot(proposer)?;
        }

        if goal.slot.is_none() {
            driver.outbid_promises(proposer)?;
        }
        let start = if self.has_elections() {
            Event::Timeout(proposer, &ELECTION, None)
        } else {
            Event::Request(proposer, goal.command())
        };
        driver.apply(start)?;
        let ballot = driver.active_ballot(proposer)?;
        driver.with_ballot(ballot, goal)
    }

    /// Raises the next round of a single-decree proposer, if its ballot would be below a promise.
    fn outbid_promises(&mut self, proposer: NodeId) -> Option<()> {
        let next = Ballot { round: self.sim.node(proposer).state_as::<Paxos>().next_round(), proposer };
        match self.sim.config().node_ids().filter_map(|node| self.promised(node)).max() {
            Some(highest) if highest >= next => {
                self.apply(Event::Admin(proposer, AdminCommand::SetNextRound(highest.round + 1)))
            }
            _ => Some(()),
        }
    }

    /// The proposer with the highest promise. Among equals, an idle node is preferred, and then the first.
    fn node_with_highest_promise(&self) -> Option<NodeId> {
        // `max_by_key` returns the last of equals.
        let config = self.sim.config();
        let nodes = config.node_ids().rev().filter(|node| config.proposers().contains(*node));
        nodes.max_by_key(|node| (self.promised(*node), self.is_idle(*node)))
    }

    /// A leader proposes a no-op only to fill a hole. So one ballot fills the next slot, and another then fills the hole.
    fn with_no_op(&self, goal: &Goal<'_>) -> Option<RunBuilder> {
        if !goal.wanted.is_no_op() {
            return None;
        }

        let next_slot =
            Goal { slot: Some(goal.slot? + 1), wanted: WantedValue::NewCommand, known_values: &[] };
        self.with_new_ballot(&next_slot)?.with_new_ballot(goal)
    }

    /// Continues a ballot so that acceptors accept the wanted value. Returns `None` if none can.
    fn with_ballot(&self, ballot: Ballot, goal: &Goal<'_>) -> Option<RunBuilder> {
        if !self.is_in_phase_1(ballot) {
            return self.clone().phase_2(ballot, goal);
        }

        // The value that the proposer picks depends on which majority it hears from, so each is tried.
        majorities(*self.sim.config()).find_map(|majority| {
            let prepared = self.clone().phase_1(ballot, majority)?;
            prepared.phase_2(ballot, goal)
        })
    }

    /// Lets the proposer hear from these acceptors. Returns `None` if that does not give it a majority.
    fn phase_1(mut self, ballot: Ballot, acceptors: NodeSet) -> Option<RunBuilder> {
        let proposer = ballot.proposer;
        for acceptor in acceptors.iter() {
            // A Prepare that would be rejected stays in flight.
            if let Some(promise) = self.find_with_ballot(acceptor, proposer, &PROMISE, ballot) {
                self.apply(Event::Deliver(promise.id()))?;
            } else if let Some(prepare) = self.find_with_ballot(proposer, acceptor, &PREPARE, ballot)
                && self.promised(acceptor) <= Some(ballot)
            {
                self.round_trip(&*prepare)?;
            }

            if self.is_in_phase_2(ballot) {
                return Some(self);
            }
        }
        None
    }

    /// Lets acceptors accept the wanted value in this ballot. Returns `None` if none does.
    fn phase_2(mut self, ballot: Ballot, goal: &Goal<'_>) -> Option<RunBuilder> {
        let mut acceptances = self.deliver_proposals(ballot, goal);

        // A Multi-Paxos leader can send more proposals than those in flight.
        if let Some(slot) = goal.slot
            && self.is_in_phase_2(ballot)
            && !goal.is_reached(&*self.sim)
        {
            self.send_proposal(ballot.proposer, slot, goal)?;
            acceptances += self.deliver_proposals(ballot, goal);
        }
        if acceptances > 0 { Some(self) } else { None }
    }

    /// Makes a Multi-Paxos leader send its proposal for a slot, for the first time or again.
    fn send_proposal(&mut self, leader: NodeId, slot: u64, goal: &Goal<'_>) -> Option<()> {
        let had_proposal = self.has_proposal(leader, slot);

        // Each request takes the leader's next free slot, so at most `slot` of them are needed to get there.
        for _ in 0..slot {
            if self.first_proposal_from(leader, slot).is_some() {
                break;
            }
            self.apply(Event::Request(leader, goal.command()))?;
        }
        if !had_proposal && self.has_proposal(leader, slot) {
            return Some(());
        }

        if self.has_elections() {
            return self.apply(Event::Timeout(leader, &HEARTBEAT, None));
        }

        // Otherwise a retry repeats the open proposals and fills holes. Its timer runs only while a client waits.
        if self.sim.node(leader).timers.is_empty() {
            self.apply(Event::Request(leader, goal.command()))?;
        }
        self.apply(Event::Timeout(leader, &RETRY, None))
    }

    fn has_proposal(&self, leader: NodeId, slot: u64) -> bool {
        self.first_proposal_from(leader, slot) == Some(slot)
    }

    /// The first slot from this one on for which a leader has a proposal.
    fn first_proposal_from(&self, leader: NodeId, slot: u64) -> Option<u64> {
        let node = self.sim.node(leader);
        let (first, _) = node.state_as::<MultiPaxos>().open_proposals()?.range(slot..).next()?;
        Some(*first)
    }

    /// Delivers proposals of the wanted value to the acceptors that accept them, until it is chosen. Returns their
    /// number.
    fn deliver_proposals(&mut self, ballot: Ballot, goal: &Goal<'_>) -> usize {
        let events_before = self.events.len();
        for acceptor in self.sim.config().node_ids() {
            let proposal = self.find_message(ballot.proposer, acceptor, &[&PROPOSE], |message| {
                goal.wants_proposal(message, ballot)
            });
            if let Some(proposal) = proposal
                && self.promised(acceptor) <= Some(ballot)
                && !goal.is_reached(&*self.sim)
            {
                // The reply stays in flight: a value is chosen whether or not the proposer learns of it.
                self.deliver(&*proposal);
            }
        }
        self.events.len() - events_before
    }
}
