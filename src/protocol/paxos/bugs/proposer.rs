//! Proposer bugs: reusing a ballot, skipping phase 1, settling for too few promises, and proposing the wrong value.
//!
//! The handlers take the same steps as the correct ones. The two functions at the end are shared with Multi-Paxos.

use crate::model::{Ballot, Command, Datum, Field, InjectedBug, NodeId};
use crate::protocol::paxos::explain::reasons::explain_ballot;
use crate::protocol::paxos::fields::PROPOSAL;
use crate::protocol::paxos::{Out, Paxos, Phase, Proposal, proposer, rules};
use crate::protocol::{Effects, Protocol, World};

/// The value that `adopt-nothing` proposes when no promise reports a proposal.
pub(crate) const VALUE_IF_NONE_REPORTED: &str = "null";

impl Paxos {
    /// Replaces [`Paxos::handle_request`].
    pub(super) fn buggy_request(&mut self, value: Command, out: &mut Out) {
        if self.admit_request(&value, out) {
            self.buggy_start_phase_1(value, out);
        }
    }

    /// Replaces [`Paxos::handle_retry_timeout`].
    pub(super) fn buggy_retry_timeout(&mut self, out: &mut Out) {
        if let Some(value) = self.client_value() {
            self.explain_retry(out);
            self.buggy_start_phase_1(value, out);
        }
    }

    /// Phase 1(a), with a ballot that `reuse-number` may have used before.
    fn buggy_start_phase_1(&mut self, client_value: Command, out: &mut Out) {
        self.reports.clear();

        let persisted_round = self.disk.highest_round;
        if let Some(ballot) = self.take_given_ballot(out) {
            if out.world.has_bug(&rules::REUSE_NUMBER) {
                self.disk.highest_round = persisted_round;
            }
            return self.open_ballot(ballot, client_value, out);
        }

        self.explain_new_ballot(out);
        let current = self.proposer.as_ref().map(|proposer| proposer.ballot);
        let ballot =
            next_ballot(&mut self.disk.highest_round, self.disk.promised, current, self.seen_round, out);

        self.open_ballot(ballot, client_value, out);
    }

    /// Sends the first message of a ballot: Prepare, or with `skip-prepare` a Propose with the client's value.
    fn open_ballot(&mut self, ballot: Ballot, client_value: Command, out: &mut Out) {
        if !out.has_bug(&rules::SKIP_PREPARE) {
            return self.send_prepare(ballot, client_value, out);
        }

        out.last_reason().with("value", &client_value);
        self.enter_ballot(Phase::Propose, ballot, client_value, out);
        self.send_propose(ballot, None, out);
    }

    /// Replaces [`Paxos::handle_promise`].
    pub(super) fn buggy_promise(
        &mut self,
        from: NodeId,
        ballot: Ballot,
        accepted: Option<Proposal>,
        out: &mut Out,
    ) {
        // 1. Count the promise. `count-old-promise` counts it even if it is for an earlier ballot.
        let ballot = counted_ballot(ballot, self.ballot_awaiting(from), &PROPOSAL, out);
        if !self.record_promise(from, ballot, accepted.clone()) {
            return self.explain_ignored_promise(ballot, out);
        }
        self.collect_report(accepted.as_ref(), &out.world);

        // 2. Wait for a majority, or with `quorum-half` for half of the nodes.
        if self.promises.len() < out.world.config.quorum() {
            self.explain_promises_missing(ballot, out);
            if !super::half_is_enough(self.promises, out) {
                return;
            }
        }

        // 3. Propose the value that a bug picks, or else the correct one.
        self.explain_value_choice(ballot, out);
        let adopted = match self.wrong_value(&out.world) {
            Some((bug, value)) => {
                self.explain_wrong_value(bug, &value, out);
                Some(value)
            }
            None => self.reported_value(),
        };
        self.reports = Vec::new();
        self.send_propose(ballot, adopted, out);
    }

    /// The ballot for which this node is still waiting for an acceptor's promise, if any.
    fn ballot_awaiting(&self, acceptor: NodeId) -> Option<Ballot> {
        let proposer = self.proposer.as_ref()?;
        let is_waiting = proposer.phase == Phase::Prepare && !self.promises.contains(acceptor);
        if is_waiting { Some(proposer.ballot) } else { None }
    }

    /// Keeps a reported proposal, in the order of ballots, if a bug needs more reports than the highest-numbered one.
    fn collect_report(&mut self, accepted: Option<&Proposal>, world: &World) {
        let bugs = [&rules::ADOPT_LOWEST, &rules::ADOPT_IF_MAJORITY, &rules::ADOPT_MOST_COMMON];
        if bugs.iter().any(|bug| world.has_bug(bug)) {
            self.reports.extend(accepted.cloned());
            self.reports.sort_unstable();
        }
    }

    /// Adds a bug, the reports that it saw and the value that it picked to the last reason.
    fn explain_wrong_value(&self, bug: &'static InjectedBug, value: &Command, out: &mut Out) {
        let reports: Vec<Datum> = self.reports.iter().map(Datum::from).collect();
        out.last_reason().with("reports", reports).with("proposed", value).violated_by(bug);
    }

    /// An enabled bug that proposes another value than a correct proposer would, together with that value.
    fn wrong_value(&self, world: &World) -> Option<(&'static InjectedBug, Command)> {
        let Some((_, correct_value)) = &self.highest_reported else {
            if world.has_bug(&rules::ADOPT_NOTHING) {
                return Some((&rules::ADOPT_NOTHING, VALUE_IF_NONE_REPORTED.into()));
            }
            return None;
        };

        let bug = *rules::ADOPT_HIGHEST.bugs.iter().find(|bug| world.has_bug(bug))?;
        let value = self.value_adopted_by(bug)?;
        if value == correct_value { None } else { Some((bug, value.clone())) }
    }

    /// The value that a bug picks instead of that of the highest-numbered proposal reported.
    fn value_adopted_by(&self, bug: &InjectedBug) -> Option<&Command> {
        let client_value = &self.proposer.as_ref()?.client_value;

        if *bug == rules::ADOPT_LOWEST {
            self.reports.first().map(|(_, value)| value)
        } else if *bug == rules::ADOPT_MOST_COMMON {
            self.most_reported_value()
        } else if *bug == rules::ADOPT_IF_MAJORITY {
            Some(self.value_reported_by_majority().unwrap_or(client_value))
        } else {
            // `own-value` ignores the reports.
            Some(client_value)
        }
    }

    /// The value that more than half of the promises report, if there is one.
    fn value_reported_by_majority(&self) -> Option<&Command> {
        self.most_reported_value().filter(|value| 2 * self.times_reported(value) > self.promises.len())
    }

    /// The value that the most promises report. Among equals, it is the one with the highest ballot.
    fn most_reported_value(&self) -> Option<&Command> {
        self.reports.iter().map(|(_, value)| value).max_by_key(|value| self.times_reported(value))
    }

    fn times_reported(&self, value: &Command) -> usize {
        self.reports.iter().filter(|(_, reported)| reported == value).count()
    }
}

/// `count-old-promise`: the ballot toward which a Promise counts. `preparing` is the ballot that still lacks a promise
/// from the sender, if any, and `field` is the part of the proposer's state that holds it.
pub(crate) fn counted_ballot<P: Protocol>(
    promised: Ballot,
    preparing: Option<Ballot>,
    field: &'static Field,
    out: &mut Effects<P>,
) -> Ballot {
    match preparing {
        Some(current) if promised < current && out.world.has_bug(&rules::COUNT_OLD_PROMISE) => {
            let reason = out.because(&rules::STALE_PROMISE).violated_by(&rules::COUNT_OLD_PROMISE);
            reason.with("ballot", promised).with_old_value("present", current, field);
            current
        }
        _ => promised,
    }
}

/// Returns the proposer's next ballot. With `reuse-number`, it derives that only from its `current` ballot and the rounds
/// that it has seen, which a crash erases: it neither persists the round nor considers its own acceptor's promise.
pub(crate) fn next_ballot<P: Protocol>(
    highest_round: &mut u64,
    promised: Option<Ballot>,
    current: Option<Ballot>,
    seen_round: u64,
    out: &mut Effects<P>,
) -> Ballot {
    if !out.has_bug(&rules::REUSE_NUMBER) {
        return proposer::next_ballot(highest_round, promised, seen_round, out);
    }

    let used_round = current.map_or(0, |ballot| ballot.round);
    let ballot = Ballot { round: 1 + used_round.max(seen_round), proposer: out.node };
    explain_ballot(ballot, used_round, promised, seen_round, out);
    ballot
}
