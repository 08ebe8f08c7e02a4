//! What the account knows about each protocol: how much its rules matter, and how to tell the case at hand.

use super::{Account, Scene, Statement, Weight};
use crate::model::{Profile, Rule};
use crate::protocol;

mod paxos;
mod raft;
mod replication;
mod two_phase_commit;

pub(crate) use paxos::uninformed;

pub(super) struct Narrator {
    /// The rules of each weight. All others are changes.
    weights: &'static [(Weight, &'static [&'static Rule])],
    /// Gives the case, as far as the step alone shows it.
    pub refine: fn(&mut Account),
    /// Gives the case where that needs the other nodes or the past.
    pub place: fn(&mut Account, &Scene<'_>),
    /// Relates the statements of a phase to each other, before its explanation is picked from them.
    pub conclude: fn(&mut Vec<Statement>, &Scene<'_>),
}

impl Narrator {
    /// For a protocol of another crate, and for steps at no node.
    const PLAIN: Narrator = Narrator { weights: &[], refine: |_| {}, place: |_, _| {}, conclude: |_, _| {} };

    pub fn of(profile: &'static Profile) -> &'static Narrator {
        let known = [
            (&protocol::raft::PROFILE, &raft::NARRATOR),
            (&protocol::paxos::PROFILE, &paxos::NARRATOR),
            (&protocol::multi_paxos::PROFILE, &paxos::MULTI_NARRATOR),
            (&protocol::two_phase_commit::PROFILE, &two_phase_commit::NARRATOR),
            (&protocol::passive::PROFILE, &replication::PASSIVE_NARRATOR),
            (&protocol::active::PROFILE, &replication::ACTIVE_NARRATOR),
        ];
        let found = known.into_iter().find(|(known, _)| std::ptr::eq(*known, profile));
        found.map_or(&Narrator::PLAIN, |(_, narrator)| narrator)
    }

    pub fn weight(&self, rule: &Rule) -> Weight {
        let lists = |rules: &[&Rule]| rules.iter().any(|listed| std::ptr::eq(*listed, rule));
        self.weights.iter().find(|(_, rules)| lists(rules)).map_or(Weight::Change, |(weight, _)| *weight)
    }
}
