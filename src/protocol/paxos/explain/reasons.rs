//! Records the rule that a node follows in each step, the values that it compared, and the fields that it read.
//!
//! `with` adds a value for the rule's sentence. `with_new_value` and `with_old_value` also name the field that holds it
//! after or before the step, which lets `why` trace the value back to the event that wrote it.
//!
//! `reading_new` and `reading_old` name a field in the same way, without adding a value. `with_text` replaces the rule's
//! usual sentence with that of a special case. The strings are the names of the placeholders in those sentences.

use super::fields::{ACCEPTANCES, ACCEPTED, DECIDED, PROMISED, PROMISES, PROPOSAL, ROUND, SEEN};
use super::rules;
use crate::model::{Ballot, Command, NodeSet};
use crate::protocol::paxos::roles::Role;
use crate::protocol::paxos::{Out, Paxos, Phase, Proposal};
use crate::protocol::{Effects, Protocol};
use std::cmp::Ordering;

impl Paxos {
    /// A node starts with its disk.
    pub(crate) fn explain_restart(&self, out: &mut Out) {
        let reason = out.because(&rules::RESTART).with_old_value("promised", self.disk.promised, &PROMISED);
        reason.with_old_value("accepted", self.disk.accepted.as_ref(), &ACCEPTED);
        reason.with_old_value("round", self.disk.highest_round, &ROUND);
        if self.role == Role::Proposer {
            reason.with_text("rule.paxos.restart-proposer");
        } else if self.disk.promised.is_none() {
            reason.with_text("rule.paxos.restart-unpromised");
        }
    }

    /// A client is turned away, because the decision is known or this node is already proposing.
    pub(crate) fn explain_rejected_request(&self, value: Command, out: &mut Out) {
        if let Some(decided) = &self.decided {
            out.because(&rules::REQUEST_DECIDED)
                .with("value", value)
                .with_old_value("decided", decided, &DECIDED);
        } else if let Some(proposer) = &self.proposer {
            let reason = out.because(&rules::REQUEST_BUSY).reading_old(&PROPOSAL).with("value", value);
            reason.with("wish", &proposer.client_value).with("ballot", proposer.ballot);
        }
    }

    /// An acceptor is about to answer Prepare.
    pub(crate) fn explain_prepare(&self, ballot: Ballot, out: &mut Out) {
        let promised = self.disk.promised;
        let accepted = self.accepted();
        let promise_order = promised.cmp(&Some(ballot));

        let rule = match promise_order {
            Ordering::Greater => &rules::REFUSE_PREPARE,
            Ordering::Equal => &rules::PROMISE_AGAIN,
            Ordering::Less if accepted.is_some() => &rules::PROMISE_REPORTS,
            Ordering::Less => &rules::PROMISE,
        };
        let reason = out.because(rule).with("ballot", ballot).with_old_value("promised", promised, &PROMISED);

        if promise_order == Ordering::Equal {
            reason.with_old_value("reported", accepted, &ACCEPTED);
        } else if promise_order == Ordering::Less
            && let Some((accepted_ballot, value)) = accepted
        {
            reason.with_old_value("reported", *accepted_ballot, &ACCEPTED).with("value", value);
        }
    }

    /// Explains why a promise has no effect.
    pub(crate) fn explain_ignored_promise(&self, ballot: Ballot, out: &mut Out) {
        let Some(proposer) = &self.proposer else {
            out.because(&rules::NO_PROPOSER).with("ballot", ballot).reading_old(&PROPOSAL);
            return;
        };

        if let Some(decided) = &self.decided {
            out.because(&rules::PROMISE_DECIDED)
                .with("ballot", ballot)
                .with_old_value("decided", decided, &DECIDED);
        } else if proposer.ballot != ballot {
            let reason = out.because(&rules::STALE_PROMISE).with("ballot", ballot);
            reason.with_old_value("present", proposer.ballot, &PROPOSAL);
        } else if proposer.phase != Phase::Prepare {
            out.because(&rules::LATE_PROMISE).with("ballot", ballot).with_old_value(
                "value",
                &proposer.value,
                &PROPOSAL,
            );
        } else {
            let reason = out.because(&rules::SAME_PROMISE).with("ballot", ballot);
            reason.with_new_value("promises", self.promises, PROMISES.nodes(self.promises));
        }
    }

    /// A promise was counted, but there is no majority yet.
    pub(crate) fn explain_promises_missing(&self, ballot: Ballot, out: &mut Out) {
        let reason = out.because(&rules::PROMISES_MISSING).reading_old(&PROPOSAL).with("ballot", ballot);
        reason.with_new_value("promises", self.promises, PROMISES.nodes(self.promises));
        explain_vote_count(self.promises, out);
    }

    /// A proposer gives up its ballot, because its retry timer has fired.
    pub(crate) fn explain_retry(&self, out: &mut Out) {
        if let Some(proposer) = &self.proposer {
            out.because(&rules::RETRY).with_old_value("ballot", proposer.ballot, &PROPOSAL);
        }
    }

    /// A proposer is about to pick a ballot. [`explain_ballot`] then adds it to the reason.
    pub(crate) fn explain_new_ballot(&self, out: &mut Out) {
        out.because(&rules::NEW_BALLOT).reading_old(&ROUND).reading_old(&PROMISED).reading_new(&SEEN);
    }

    /// An Accepted message that arrives after the decision.
    pub(crate) fn explain_late_accepted(&self, (ballot, value): Proposal, out: &mut Out) {
        if let Some(decided) = &self.decided {
            let reason = out.because(&rules::ACCEPTED_KNOWN).with("ballot", ballot);
            reason.with("value", value).with_old_value("decided", decided, &DECIDED);
        }
    }

    /// A proposer has enough promises, and picks its client's value or the one that was reported.
    pub(crate) fn explain_value_choice(&self, ballot: Ballot, out: &mut Out) {
        let client_value = self.proposer.as_ref().map(|proposer| &proposer.client_value);
        let is_free = self.highest_reported.is_none();
        let reason = out.because(if is_free { &rules::FREE_CHOICE } else { &rules::ADOPT_HIGHEST });
        reason.reading_old(&PROPOSAL).with("ballot", ballot).with("wish", client_value);
        reason.with_new_value("promises", self.promises, PROMISES.nodes(self.promises));
        if let Some((reported, value)) = &self.highest_reported {
            reason.with("reported", *reported).with("value", value);
        }
    }

    /// An acceptor is about to answer Propose.
    pub(crate) fn explain_propose(&self, proposal: &Proposal, out: &mut Out) {
        let (ballot, value) = proposal;
        let promised = self.disk.promised;
        let rule = if promised > Some(*ballot) {
            &rules::REFUSE_PROPOSE
        } else if self.disk.accepted.as_ref() == Some(proposal) {
            &rules::ACCEPT_AGAIN
        } else if promised == Some(*ballot) {
            &rules::ACCEPT
        } else {
            &rules::ACCEPT_RAISES
        };

        let reason = out.because(rule);
        reason.with("ballot", *ballot).with("value", value).with_old_value("promised", promised, &PROMISED);
    }

    /// A refusal only tells how high the next ballot must be. The retry timer starts it.
    pub(crate) fn explain_received_refusal(&self, ballot: Ballot, promised: Ballot, out: &mut Out) {
        let is_current = self
            .proposer
            .as_ref()
            .is_some_and(|proposer| proposer.phase != Phase::Done && proposer.ballot == ballot);
        let rule = if !is_current {
            &rules::STALE_REFUSAL
        } else if promised > ballot {
            &rules::REFUSAL_INFORMS
        } else {
            &rules::REFUSAL_UNFOUNDED
        };

        let reason = out.because(rule);
        reason.reading_old(&PROPOSAL).with("ballot", ballot).with("promised", promised);
        reason.with_new_value("seen", self.seen_round, &SEEN);
    }

    /// A learner has counted an acceptance, and now knows of these `voters` for the proposal.
    pub(crate) fn explain_accepted(
        &self,
        proposal: &Proposal,
        [earlier_voters, voters]: [NodeSet; 2],
        out: &mut Out,
    ) {
        let (ballot, value) = proposal;
        let quorum = out.world.config.quorum();
        let rule = if voters == earlier_voters {
            &rules::SAME_ACCEPTED
        } else if voters.len() >= quorum {
            &rules::CHOSEN
        } else {
            &rules::ACCEPTED_MISSING
        };

        let reason = out.because(rule).with("ballot", *ballot).with("value", value);
        reason.with_old_value("voters", voters, ACCEPTANCES.nodes_in_epoch(earlier_voters, ballot.to_key()));
        reason.with("count", voters.len()).with("quorum", quorum);
    }

    /// A learner is told the decision, which it may already know.
    pub(crate) fn explain_decide(&self, value: &Command, out: &mut Out) {
        let reason = out.because(match &self.decided {
            None => &rules::LEARN,
            Some(decided) if decided == value => &rules::DECISION_KNOWN,
            Some(_) => &rules::DECISION_DIFFERS,
        });
        reason.with("value", value);
        if let Some(decided) = &self.decided {
            reason.with_old_value("decided", decided, &DECIDED);
        }
    }
}

/// Adds a new ballot, and the rounds that it was derived from, to the last reason.
pub(crate) fn explain_ballot<P: Protocol>(
    ballot: Ballot,
    used_round: u64,
    promised: Option<Ballot>,
    seen_round: u64,
    out: &mut Effects<P>,
) {
    let reason = out.last_reason().with("ballot", ballot).with("used", used_round);
    reason.with("promised", promised.map_or(0, |ballot| ballot.round)).with("seen", seen_round);
}

/// Adds the number of voters and the size of a quorum to the last reason.
pub(crate) fn explain_vote_count<P: Protocol>(voters: NodeSet, out: &mut Effects<P>) {
    let quorum = out.world.config.quorum();
    out.last_reason().with("count", voters.len()).with("quorum", quorum);
}
