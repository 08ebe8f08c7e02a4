//! The proposer: phases 1(a) and 2(a) of *Paxos Made Simple*, §2.2.

use super::explain::reasons::explain_ballot;
use super::{Message, Out, Paxos, Proposal, RETRY};
use crate::model::{Ballot, Command, NodeId, NodeSet, Ticket};
use crate::protocol::{Effects, Protocol};
use strum::IntoStaticStr;

/// The phase of a proposer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, IntoStaticStr)]
#[strum(serialize_all = "lowercase")]
pub enum Phase {
    /// Collects promises (phase 1).
    Prepare,
    /// Has fixed its value and collects acceptances (phase 2).
    Propose,
    /// Knows the decision.
    Done,
}

impl Phase {
    /// The name of the phase in facts and traces.
    pub fn name(self) -> &'static str {
        self.into()
    }
}

/// An active proposer. It is in memory, and lost in a crash.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Proposer {
    /// How far the current ballot has come.
    pub phase: Phase,
    /// The current ballot.
    pub ballot: Ballot,
    /// The value that the client requested.
    pub client_value: Command,
    /// Its client's value, until a quorum of promises fixes another one.
    pub value: Command,
}

impl Paxos {
    /// A client asks this node to propose a value.
    pub(super) fn handle_request(&mut self, value: Command, out: &mut Out) {
        if self.admit_request(&value, out) {
            self.start_phase_1(value, out);
        }
    }

    /// The retry timer fired before a value was chosen: start again with a higher ballot (§2.4).
    pub(super) fn handle_retry_timeout(&mut self, out: &mut Out) {
        if let Some(value) = self.client_value() {
            self.explain_retry(out);
            self.start_phase_1(value, out);
        }
    }

    /// Phase 1(a): choose a new ballot and send Prepare to the acceptors.
    fn start_phase_1(&mut self, client_value: Command, out: &mut Out) {
        let ballot = self.take_given_ballot(out).unwrap_or_else(|| {
            self.explain_new_ballot(out);
            next_ballot(&mut self.disk.highest_round, self.disk.promised, self.seen_round, out)
        });
        self.send_prepare(ballot, client_value, out);
    }

    /// Phase 2(a): once a majority has promised, send Propose to the acceptors.
    pub(super) fn handle_promise(
        &mut self,
        from: NodeId,
        ballot: Ballot,
        accepted: Option<Proposal>,
        out: &mut Out,
    ) {
        // 1. Count the promise, and remember the highest-numbered proposal reported so far.
        if !self.record_promise(from, ballot, accepted) {
            return self.explain_ignored_promise(ballot, out);
        }

        // 2. Wait for promises from a majority.
        if self.promises.len() < out.world.config.quorum() {
            return self.explain_promises_missing(ballot, out);
        }

        // 3. Propose the value of the highest-numbered proposal reported. Only if there is none may the proposer use
        //    its client's value (P2c).
        self.explain_value_choice(ballot, out);
        self.send_propose(ballot, self.reported_value(), out);
    }

    /// Takes on a client's request, unless this node is already proposing or knows the decision.
    pub(super) fn admit_request(&self, value: &Command, out: &mut Out) -> bool {
        let is_idle = self.decided.is_none() && self.proposer.is_none();
        if is_idle {
            out.accept_request(Ticket::default());
        } else {
            self.explain_rejected_request(value.clone(), out);
        }
        is_idle
    }

    pub(crate) fn proposer(&self) -> Option<&Proposer> {
        self.proposer.as_ref()
    }

    /// The client's value, if this node is proposing.
    pub(super) fn client_value(&self) -> Option<Command> {
        self.proposer.as_ref().map(|proposer| proposer.client_value.clone())
    }

    /// Begins phase 1.
    pub(super) fn send_prepare(&mut self, ballot: Ballot, client_value: Command, out: &mut Out) {
        self.enter_ballot(Phase::Prepare, ballot, client_value, out);
        out.send_each(out.world.config.acceptors().iter(), &Message::Prepare(ballot));
    }

    /// Persists the new round, drops the promises for older ballots, and starts the retry timer.
    pub(super) fn enter_ballot(
        &mut self,
        phase: Phase,
        ballot: Ballot,
        client_value: Command,
        out: &mut Out,
    ) {
        out.persist(&self.disk);
        self.promises = NodeSet::default();
        self.highest_reported = None;
        self.proposer = Some(Proposer { phase, ballot, value: client_value.clone(), client_value });
        out.arm(&RETRY);
    }

    /// Records a promise. Returns false if it is a duplicate, is for another ballot, or arrives after phase 1.
    pub(super) fn record_promise(
        &mut self,
        from: NodeId,
        ballot: Ballot,
        accepted: Option<Proposal>,
    ) -> bool {
        let is_awaited = self
            .proposer
            .as_ref()
            .is_some_and(|proposer| proposer.phase == Phase::Prepare && proposer.ballot == ballot);
        if !is_awaited {
            return false;
        }

        let is_new = self.promises.insert(from);
        if !is_new {
            return false;
        }

        if ballot_of(accepted.as_ref()) > ballot_of(self.highest_reported.as_ref()) {
            self.highest_reported = accepted;
        }
        true
    }

    /// The value of the highest-numbered proposal that the promises reported.
    pub(super) fn reported_value(&self) -> Option<Command> {
        self.highest_reported.as_ref().map(|(_, value)| value.clone())
    }

    /// Proposes the adopted value, or the client's if there is none, to all acceptors, whether they promised or not.
    pub(super) fn send_propose(&mut self, ballot: Ballot, adopted: Option<Command>, out: &mut Out) {
        let Some(proposer) = &mut self.proposer else { unreachable!("promises were counted for a proposer") };
        proposer.phase = Phase::Propose;
        proposer.value = adopted.unwrap_or_else(|| proposer.client_value.clone());
        out.send_each(out.world.config.acceptors().iter(), &Message::Propose(ballot, proposer.value.clone()));
    }
}

/// The ballot of a proposal. `None` is lower than every ballot.
fn ballot_of(proposal: Option<&Proposal>) -> Option<Ballot> {
    proposal.map(|(ballot, _)| *ballot)
}

/// Returns a ballot higher than any that the node has used, promised or seen, and marks its round as used.
pub(crate) fn next_ballot<P: Protocol>(
    highest_round: &mut u64,
    promised: Option<Ballot>,
    seen_round: u64,
    out: &mut Effects<P>,
) -> Ballot {
    let promised_round = promised.map_or(0, |ballot| ballot.round);
    let ballot = Ballot { round: 1 + promised_round.max(*highest_round).max(seen_round), proposer: out.node };
    explain_ballot(ballot, *highest_round, promised, seen_round, out);
    *highest_round = ballot.round;
    ballot
}
