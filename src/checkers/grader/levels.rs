//! The tests for a learner's server, for each protocol that has them.
//!
//! A test *case* is one step of synod's own nodes, which the server must take as well. The cases are sorted into
//! *levels*, which the learner passes one after another. The submodules say which steps belong to which level.

use crate::model::{Reason, Rule};
use crate::sim::{Simulation, Step};
use crate::teaching::practice::ObservedStep;

mod paxos;
mod raft;
mod two_phase_commit;

/// A set of single steps to test. Each level needs one new ability beyond those of the levels before.
///
/// A level tests the server on the steps of synod's own nodes that it [covers](Self::covers_step). A step's
/// `event_kind` is the kind of a message, the name of a timer, or `request`. A level's name selects its title in the
/// catalog.
#[derive(Debug)]
pub(crate) struct Level {
    /// The last part of its catalog key, `try.<protocol>.<name>`.
    pub(crate) name: &'static str,
    /// Whether an event at a node belongs to it.
    pub(crate) covers_step: fn(&ObservedStep<'_>) -> bool,
}

/// Takes the cluster after a server's step, that step, and synod's own step. Returns why the server is wrong if it has
/// left out something that it may do later, and then fails to do it.
type PostponedCheck = fn(&mut dyn Simulation, &Step, &Step) -> Option<Reason>;

/// The tests for the servers of a protocol.
#[derive(Debug)]
pub(crate) struct TestSuite {
    pub(crate) protocol: &'static str,
    pub(crate) levels: &'static [Level],
    /// Scripted runs whose cases are always included, because random runs may miss them.
    pub(crate) scripted_runs: &'static [&'static str],
    /// Checks that a server does not postpone work forever.
    pub(crate) postponed_work_check: PostponedCheck,
}

static ALL: &[&TestSuite] = &[&raft::SUITE, &paxos::SUITE, &two_phase_commit::SUITE];

/// The tests for a protocol, if learners can write a server for it.
pub(crate) fn suite_for(protocol: &str) -> Option<&'static TestSuite> {
    ALL.iter().copied().find(|suite| suite.protocol == protocol)
}

impl ObservedStep<'_> {
    /// Whether the protocol's step followed one of these rules.
    fn follows(&self, rules: &[&Rule]) -> bool {
        self.step.reasons.iter().any(|reason| reason.rule.is_among(rules))
    }

    /// Whether practice mode could use the event for a question about this rule.
    fn practices(&self, rule: &str) -> bool {
        self.traps.iter().any(|trap| trap.rule == rule)
    }
}

#[cfg(test)]
mod tests;
