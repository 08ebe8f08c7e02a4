//! The limit on the work of a twin with its own schedule, so that the lab never freezes over a comparison.
//!
//! A twin usually takes about as many steps as the main run, whose length the user has already accepted. But without a
//! majority, Multi-Paxos resends every waiting request as a message of its own, where Raft sends them all in one. Its steps
//! then grow with the number of requests times the length of the wait. Only that excess is limited.

use crate::sim::Simulation;

/// The steps that the twin may take for each one of the main run. A healthy Multi-Paxos needs fewer than two.
const STEPS_PER_MAIN_STEP: usize = 4;
/// How many more it may take.
const MAX_EXCESS_STEPS: usize = 50_000;
/// With no more waiting requests than this, the twin's work is a bounded multiple of the main run's, and is not counted.
const FEW_REQUESTS: usize = 20;

/// The steps that a twin has taken beyond its share. Cheap steps pay them off.
#[derive(Debug, Default)]
pub(super) struct Workload {
    excess_steps: usize,
}

impl Workload {
    /// Counts the twin's steps for one step of the main run.
    pub fn add(&mut self, twin_steps: usize, main: &dyn Simulation) {
        if twin_steps <= STEPS_PER_MAIN_STEP || main.clients().pending_count() > FEW_REQUESTS {
            self.excess_steps = (self.excess_steps + twin_steps).saturating_sub(STEPS_PER_MAIN_STEP);
        }
    }

    pub fn is_excessive(&self) -> bool {
        self.excess_steps > MAX_EXCESS_STEPS
    }
}
