//! What has become of a client's write, whatever the client was told.
//!
//! A client without a reply cannot know whether its write has committed, may still commit, or never will. And in a
//! faulty run, a confirmed write can be lost. The simulator sees all nodes, so it can tell, and that is the
//! [`WriteFate`]. Each attempt has its own fate, because a retry may commit a command whose first attempt never will.
//!
//! Statements about the future are made only under the assumptions of the [exact verdicts](super), and agree with them.
//! Fates are computed after every key press, so the common cases are decided without a search or a pass over a log.

use crate::model::{Attempt, Command, Datum, Facts, Family, NodeId, Request, RequestStatus};
use crate::protocol::two_phase_commit::{TransactionState, TwoPhaseCommit};
use crate::sim::Simulation;

#[cfg(feature = "screen")]
mod doomed;
mod entries;
#[cfg(feature = "screen")]
mod losses;
mod values;

use entries::EntryFates;

/// What is true of a write, beyond what its client knows.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum WriteFate {
    /// It is committed, or chosen.
    Committed,
    /// Some run commits it, without a retry.
    MayCommit,
    /// No run commits it, without a retry.
    NeverCommits,
    /// No acceptor holds its value.
    NotAccepted,
    /// The primary has it, which says nothing about the future.
    HeldByPrimary(NodeId),
    /// It was confirmed, but no log or message has it.
    ConfirmedButLost,
    /// It was confirmed, but this node lacks it although it must have it.
    ConfirmedButMissingAt(NodeId),
    /// It was confirmed, but this other value was chosen or decided too.
    OtherValueChosen(Option<Command>),
}

/// Finds the fates of the writes in one state.
pub(crate) struct WriteFates<'a> {
    sim: &'a dyn Simulation,
    facts: &'a Facts,
    /// Whether the run has had no bug, lost disk or violation, so that its future follows from the rules.
    is_predictable: bool,
    entries: EntryFates<'a>,
}

impl<'a> WriteFates<'a> {
    /// `is_reachable` says whether the run began in a state that correct nodes can reach.
    pub fn new(sim: &'a dyn Simulation, facts: &'a Facts, is_reachable: bool) -> WriteFates<'a> {
        let is_predictable = is_reachable && facts.assumptions_hold();
        WriteFates { sim, facts, is_predictable, entries: EntryFates::new(facts, is_predictable) }
    }

    /// Whether the protocol says "chosen" where others say "committed".
    pub fn says_chosen_for_committed(&self) -> bool {
        self.facts.profile.family.has_proposers()
    }

    /// The fate of an attempt, or `None` if nothing is established beyond what its client knows.
    pub fn of(&self, request: &Request, attempt: &Attempt, is_retried: bool) -> Option<WriteFate> {
        if request.is_read() {
            return None;
        }
        match attempt.status {
            RequestStatus::Refused(_) => None,
            RequestStatus::Acknowledged(_) => self.after_reply(request, attempt),
            RequestStatus::Pending | RequestStatus::Unknown => {
                self.without_reply(request, attempt, is_retried)
            }
        }
    }

    /// The first index from which no entry of a node's log can ever commit.
    pub fn first_uncommittable_index(&self, node: NodeId) -> Option<u64> {
        let is_raft = self.facts.profile.family == Family::Raft;
        if is_raft { self.entries.first_uncommittable_index(node) } else { None }
    }

    /// What has gone wrong with a write that was confirmed to its client, if anything.
    fn after_reply(&self, request: &Request, attempt: &Attempt) -> Option<WriteFate> {
        // In a correct run, a confirmed write is safe.
        if self.is_predictable {
            return None;
        }

        let facts = self.facts;
        match facts.profile.family {
            Family::Raft | Family::PrimaryBackup => {
                entries::after_confirmation(facts, request, attempt.ticket)
            }
            Family::TwoPhaseCommit => {
                let transaction = attempt.ticket.index;
                split_transaction(facts, transaction)
            }
            Family::Paxos | Family::MultiPaxos => values::rival_value(facts, request.reply()?),
            Family::Leaderless => None,
        }
    }

    /// The fate of a write whose client is still waiting, or will never get a reply.
    fn without_reply(&self, request: &Request, attempt: &Attempt, is_retried: bool) -> Option<WriteFate> {
        let facts = self.facts;
        if facts.profile.family == Family::Raft {
            return self.entries.of_write(request, attempt.ticket);
        }
        if facts.profile.family == Family::PrimaryBackup {
            return entries::at_primary(facts, request, attempt);
        }

        // In the other protocols, the effect of one attempt cannot be distinguished from that of an admitted retry.
        if is_retried {
            return match request.without_refused_attempts() {
                Some(only) => self.without_reply(&only, attempt, false),
                None => attempt.has_taken_effect.then_some(WriteFate::Committed),
            };
        }

        let is_committed = facts.profile.was_executed(request, &facts.safety);
        if is_committed {
            return Some(WriteFate::Committed);
        }
        if !self.is_predictable {
            return None;
        }

        match facts.profile.family {
            Family::Paxos => values::in_single_decree(self.sim, facts, request),
            Family::MultiPaxos => values::in_slots(self.sim, facts, request),
            // The coordinator replies in the step in which it commits, and a crash aborts its open transactions.
            Family::TwoPhaseCommit if !request.is_pending() => Some(WriteFate::NeverCommits),
            _ => None,
        }
    }
}

/// The fate of a confirmed transaction, if some participant has violated its atomicity and has not committed it since.
fn split_transaction(facts: &Facts, number: u64) -> Option<WriteFate> {
    let mut violations = facts.safety.violations.iter();
    let violation = violations.find(|violation| violation.number("transaction") == number)?;
    let Datum::Node(participant) = violation.value("other") else { return None };

    let state = facts.node(participant)?.state_as::<TwoPhaseCommit>().state_of(number);
    if matches!(state, Some(TransactionState::Commit)) {
        None
    } else {
        Some(WriteFate::ConfirmedButMissingAt(participant))
    }
}
