//! Exact answers about all futures of a correct cluster, found without searching message by message.
//!
//! [`logs`] and [`acceptors`] are pure functions of the data that an exam question gives: the terms in Raft logs, and
//! the proposals that Paxos acceptors have accepted. An [`ExactOutlook`] answers the same questions about a running
//! cluster, where leaders, candidates, proposers and messages in flight also count.
//!
//! A future may contain any timeout, request, crash or message loss. Crashed nodes may restart with their disks, and
//! partitions may heal. No disk is lost, no bug is injected and the members do not change.
//!
//! | Job | Raft | Paxos and Multi-Paxos |
//! |---|---|---|
//! | Judges the data of an exam question | [`logs`], by way of `log_search` | [`acceptors`] |
//! | Reads a running cluster | `raft_state`, `raft_senders` | `paxos_state` |
//! | Judges a running cluster | `raft` | `paxos` |
//! | Builds a run that shows a verdict | `raft_run` | `paxos_run` |
//!
//! `fate` applies the verdicts to the requests of clients. `reachability` asks about the past instead: whether any run
//! leads to a given state. For Raft, `raft_plan` plans such a run and `raft_script` writes it.

use crate::model::{Ballot, BrokenAssumption, Command, Datum, Event, Family, NodeSet};
use crate::sim::Simulation;
use std::sync::Arc;

pub mod acceptors;
pub(crate) mod budget;
mod driver;
pub(crate) mod fate;
mod log_search;
mod log_tree;
pub mod logs;
mod origin;
mod paxos;
mod paxos_run;
mod paxos_state;
mod raft;
mod raft_plan;
mod raft_run;
pub(crate) mod raft_script;
mod raft_senders;
mod raft_state;
pub(crate) mod reachability;
mod winners;

pub(crate) use crate::protocol::multi_paxos::NO_OP;
pub(crate) use winners::LogChange;

/// A value in Paxos: a client's command, or `None` for the no-op of Multi-Paxos.
pub type Value = Option<Command>;

/// The value that a fact or a message field holds.
fn value_of(datum: impl Into<Datum>) -> Value {
    if let Datum::Command(command) = datum.into() { Some(command) } else { None }
}

/// The ballot that a field of a node or a message holds, if any.
fn ballot_in(field: Option<Datum>) -> Option<Ballot> {
    if let Datum::Ballot(ballot) = field? { Some(ballot) } else { None }
}

/// What can become of one entry or value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ItemVerdict {
    /// An entry in some Raft log.
    Entry(logs::EntryVerdict),
    /// A value in Paxos, or in one slot of Multi-Paxos.
    Value(ValueVerdict),
}

/// A value and its verdict.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ValueVerdict {
    /// The slot, in Multi-Paxos.
    pub slot: Option<u64>,
    /// The value, or `None` for any command that has no verdict of its own.
    pub value: Option<Value>,
    /// What can become of it.
    pub status: acceptors::ValueStatus,
    pub(crate) reason: VerdictReason,
}

/// Why a value has its verdict.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum VerdictReason {
    /// These acceptors accepted it with this ballot.
    Accepted(Ballot, NodeSet),
    /// The initial state marks it as chosen.
    MarkedChosenAtStart,
    /// It is the highest proposal among this majority.
    HighestInMajority(Ballot, NodeSet),
    /// These acceptors, a majority, have accepted nothing.
    EmptyMajority(NodeSet),
    /// It depends on a ballot that has already begun.
    BallotInProgress,
    /// This other value is chosen.
    OtherChosen(Value),
    /// Every majority forces another value on a proposer.
    EveryMajorityForcesOther,
}

/// The verdict of every entry or value in a state.
#[derive(Clone, Debug)]
pub struct ExactOutlook {
    /// A copy of the cluster that was analyzed.
    pub cluster: Arc<dyn Simulation>,
    /// The verdicts, in the order of the log.
    pub verdicts: Vec<ItemVerdict>,
}

/// Why a state has no exact outlook.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoExactOutlook {
    /// The protocol is not Raft, Paxos or Multi-Paxos.
    Protocol,
    /// A bug is or was injected, or the nodes are another implementation.
    Bugs,
    /// Not all nodes are ordinary members, or the members can change.
    Members,
    /// A disk was erased or restored from a backup.
    LostDisk,
    /// The state is not one that a correct run is known to produce.
    State,
    /// The logs can change in too many ways.
    TooLarge,
}

impl ExactOutlook {
    /// Analyzes the state of a cluster.
    pub fn of(sim: &dyn Simulation) -> Result<ExactOutlook, NoExactOutlook> {
        let facts = sim.facts();
        let is_raft = facts.profile.family == Family::Raft;
        if !is_raft && !facts.profile.family.has_proposers() {
            return Err(NoExactOutlook::Protocol);
        }
        match facts.broken_assumption() {
            Some(BrokenAssumption::NonstandardNodes) => return Err(NoExactOutlook::Bugs),
            Some(BrokenAssumption::LostDisk) => return Err(NoExactOutlook::LostDisk),
            Some(BrokenAssumption::ForcedMembers) => return Err(NoExactOutlook::Members),
            None => {}
        }

        let verdicts = if is_raft {
            raft::verdicts(&facts)?.into_iter().map(ItemVerdict::Entry).collect()
        } else {
            paxos::verdicts(sim, &facts)?.into_iter().map(ItemVerdict::Value).collect()
        };
        Ok(ExactOutlook { cluster: sim.fork().into(), verdicts })
    }

    /// Whether a node has committed an entry that can still be lost, as it may have in a given state.
    pub(crate) fn has_unsafe_commit(&self) -> bool {
        let facts = self.cluster.facts();
        self.verdicts.iter().any(|finding| match finding {
            ItemVerdict::Entry(entry) => raft::unsafe_commit(&facts, std::slice::from_ref(entry)).is_some(),
            ItemVerdict::Value(_) => false,
        })
    }

    /// A run that removes an entry from every log, or that chooses a possible value. It has been tried on a copy of the
    /// cluster. Losing an entry may need `batch=1`, so that a leader can stop after any prefix of its log.
    pub fn witness_run(&self, finding: &ItemVerdict) -> Option<Vec<Event>> {
        match finding {
            ItemVerdict::Entry(entry) => raft_run::lose(&*self.cluster, entry),
            ItemVerdict::Value(value) => paxos::run_choosing(&*self.cluster, value),
        }
    }
}

impl ItemVerdict {
    /// Whether there is a run to play: the entry is not safe, or the value is possible.
    pub fn has_witness_run(&self) -> bool {
        match self {
            ItemVerdict::Entry(entry) => entry.status != logs::EntryStatus::Safe,
            ItemVerdict::Value(value) => value.status == acceptors::ValueStatus::Possible,
        }
    }
}
