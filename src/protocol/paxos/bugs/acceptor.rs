//! Acceptor bugs: promising, reporting, accepting or refusing when the paper says otherwise.
//!
//! Each of the two handlers tests the bugs in turn. The first that applies to the message answers it, and if none
//! does, the correct handler answers.

use crate::model::{Ballot, InjectedBug, NodeId, Rule};
use crate::protocol::World;
use crate::protocol::paxos::fields::{ACCEPTED, PROMISED};
use crate::protocol::paxos::{Message, Out, Paxos, Proposal, rules};

/// An answer to Propose that is the opposite of a correct acceptor's.
#[derive(Clone, Copy)]
struct WrongAnswer {
    bug: &'static InjectedBug,
    /// The rule that the bug violates.
    rule: &'static Rule,
    accepts: bool,
}

impl Paxos {
    /// Replaces [`Paxos::handle_prepare`].
    pub(super) fn buggy_prepare(&mut self, from: NodeId, ballot: Ballot, out: &mut Out) {
        let world = out.world;
        let promised = self.disk.promised;
        let should_refuse = promised > Some(ballot);

        if let Some(lock) = self.lock_against(ballot, &world) {
            self.refuse_rival(from, ballot, lock, out);
        } else if world.has_bug(&rules::REFUSE_NUMBERS) && !should_refuse {
            self.refuse_without_cause(from, ballot, out);
        } else if world.has_bug(&rules::NO_BALLOTS) && should_refuse {
            self.promise_lower_ballot(from, ballot, out);
        } else if world.has_bug(&rules::NO_PROMISE) && promised < Some(ballot) {
            self.report_without_promising(from, ballot, out);
        } else if world.has_bug(&rules::REPORT_NOTHING) && !should_refuse && self.disk.accepted.is_some() {
            self.promise_without_reporting(from, ballot, out);
        } else {
            self.handle_prepare(from, ballot, out);
        }
    }

    /// Replaces [`Paxos::handle_propose`].
    pub(super) fn buggy_propose(&mut self, from: NodeId, proposal: Proposal, out: &mut Out) {
        let world = out.world;
        let (ballot, _) = proposal;
        let promised = self.disk.promised;
        let locks_proposals = world.config.format.lock_refuses_proposals();

        if locks_proposals && let Some(lock) = self.lock_against(ballot, &world) {
            self.refuse_rival(from, ballot, lock, out);
        } else if world.has_bug(&rules::REFUSE_NUMBERS) && promised <= Some(ballot) {
            self.refuse_without_cause(from, ballot, out);
        } else if let Some(answer) = self.wrong_answer(&proposal, &world) {
            self.answer_wrongly(from, proposal, answer, out);
        } else if world.has_bug(&rules::ACCEPT_KEEPS_PROMISE) && promised < Some(ballot) {
            self.accept_without_promising(from, proposal, out);
        } else {
            self.handle_propose(from, proposal, out);
        }
    }

    /// With `lock-on-prepare`, the promise that binds this acceptor to another proposer than that of a higher ballot.
    fn lock_against(&self, ballot: Ballot, world: &World) -> Option<Ballot> {
        if !world.has_bug(&rules::LOCK_ON_PREPARE) {
            return None;
        }
        self.disk.promised.filter(|promised| promised.proposer != ballot.proposer && *promised < ballot)
    }

    /// `lock-on-prepare`: refuses a higher ballot because the promise `lock` was made to another proposer.
    fn refuse_rival(&self, from: NodeId, ballot: Ballot, lock: Ballot, out: &mut Out) {
        let reason = out.because(&rules::PROMISE).violated_by(&rules::LOCK_ON_PREPARE).with("ballot", ballot);
        reason.with_old_value("promised", lock, &PROMISED).with("first", lock.proposer);
        self.refuse(from, ballot, out);
    }

    /// `refuse-numbers`: refuses a ballot although no higher one was promised.
    fn refuse_without_cause(&self, from: NodeId, ballot: Ballot, out: &mut Out) {
        let reason = out.because(&rules::ACCEPT).violated_by(&rules::REFUSE_NUMBERS).with("ballot", ballot);
        reason.with_old_value("promised", self.disk.promised, &PROMISED);
        self.refuse(from, ballot, out);
    }

    /// `no-ballots`: answers with Promise although a higher ballot was promised.
    fn promise_lower_ballot(&self, from: NodeId, ballot: Ballot, out: &mut Out) {
        let reason =
            out.because(&rules::REFUSE_PREPARE).violated_by(&rules::NO_BALLOTS).with("ballot", ballot);
        reason
            .with_old_value("promised", self.disk.promised, &PROMISED)
            .with("rule", rules::REFUSE_PREPARE.name);
        self.send_unrecorded_promise(from, ballot, out);
    }

    /// `no-promise`: reports the accepted proposal, but remains free to accept a lower ballot.
    fn report_without_promising(&self, from: NodeId, ballot: Ballot, out: &mut Out) {
        let reason = out.because(&rules::PROMISE).violated_by(&rules::NO_PROMISE).with("ballot", ballot);
        reason.with_old_value("promised", self.disk.promised, &PROMISED);
        reason.with_old_value("reported", self.accepted(), &ACCEPTED);
        self.send_unrecorded_promise(from, ballot, out);
    }

    /// Like [`Paxos::promise`], but the promised ballot on disk stays as it is.
    fn send_unrecorded_promise(&self, proposer: NodeId, ballot: Ballot, out: &mut Out) {
        out.persist(&self.disk);
        out.send(proposer, Message::Promise(ballot, self.disk.accepted.clone()));
    }

    /// `report-nothing`: the Promise leaves out the accepted proposal.
    fn promise_without_reporting(&mut self, from: NodeId, ballot: Ballot, out: &mut Out) {
        self.explain_prepare(ballot, out);
        out.last_reason().violated_by(&rules::REPORT_NOTHING);
        self.promise(from, ballot, None, out);
    }

    /// The answer of a bug that decides by another rule whether to accept, if a correct acceptor would answer otherwise.
    fn wrong_answer(&self, proposal: &Proposal, world: &World) -> Option<WrongAnswer> {
        let (ballot, _) = *proposal;
        let should_accept = self.disk.promised <= Some(ballot);

        let answer = if world.has_bug(&rules::FIRST_COME_VOTE) {
            // Only the first proposal is accepted, whatever its ballot.
            let is_first = self.accepted().is_none_or(|accepted| accepted == proposal);
            WrongAnswer { bug: &rules::FIRST_COME_VOTE, rule: &rules::ACCEPT, accepts: is_first }
        } else if world.has_bug(&rules::NO_BALLOTS) && !should_accept {
            // A ballot below the promise is accepted, too.
            WrongAnswer { bug: &rules::NO_BALLOTS, rule: &rules::REFUSE_PROPOSE, accepts: true }
        } else if world.has_bug(&rules::ACCEPT_STRICT) && self.disk.promised == Some(ballot) {
            // The promised ballot itself is refused.
            WrongAnswer { bug: &rules::ACCEPT_STRICT, rule: &rules::ACCEPT, accepts: false }
        } else {
            return None;
        };

        if answer.accepts == should_accept { None } else { Some(answer) }
    }

    /// Explains a wrong answer to Propose, and sends it.
    fn answer_wrongly(&mut self, from: NodeId, proposal: Proposal, answer: WrongAnswer, out: &mut Out) {
        let WrongAnswer { bug, rule, accepts } = answer;
        let (ballot, ref value) = proposal;

        let reason = out.because(rule).violated_by(bug).with("ballot", ballot).with("value", value);
        reason.with_old_value("promised", self.disk.promised, &PROMISED).with("rule", rule.name);
        if *bug == rules::FIRST_COME_VOTE {
            reason.with("answer", if accepts { "accepts" } else { "refuses" });
            reason.with_old_value("accepted", self.accepted(), &ACCEPTED);
        }

        if !accepts {
            return self.refuse(from, ballot, out);
        }
        if !out.world.has_bug(&rules::ACCEPT_KEEPS_PROMISE) {
            self.disk.promised = self.disk.promised.max(Some(ballot));
        }
        self.accept(from, proposal, out);
    }

    /// `accept-keeps-promise`: accepts a ballot above the promise, but does not raise the promise to it.
    fn accept_without_promising(&mut self, from: NodeId, proposal: Proposal, out: &mut Out) {
        self.explain_propose(&proposal, out);
        let is_repeated = self.accepted() == Some(&proposal);
        if !is_repeated {
            out.last_reason().violated_by(&rules::ACCEPT_KEEPS_PROMISE);
        }
        self.accept(from, proposal, out);
    }
}
