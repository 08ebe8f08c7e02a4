//! Saved runs from which others branch, as in a coverage-guided fuzzer.
//!
//! A deep failure needs several unlikely episodes in a row, which a run from the start rarely has. So a run is saved
//! whenever its state has a new [`shape`], and later runs continue from there. Runs with [`NearViolationWarnings`] are
//! kept in lists of their own and preferred, because a violation is then usually near.
//!
//! A run's shape is what remains of its last state without the names of nodes and the exact terms. A warning is a
//! sign of trouble that is no violation yet, such as a node that lacks a committed entry but could be elected.

use super::shape;
use super::warnings::NearViolationWarnings;
use crate::search::recovery::run::Run;
use crate::util::rng::Rng;
use std::collections::BTreeSet;

/// The maximum number of runs of each kind.
const CAPACITY: usize = 1_000;
/// A run with more events is neither saved nor extended.
pub const MAX_EVENTS: usize = 120;

/// When a list is full, the most costly of this many random runs is removed.
const EVICTION_SAMPLE: usize = 3;
/// A new run branches from the least costly of this many random runs.
const BRANCH_SAMPLE: usize = 5;
/// A distinct entry or an earlier branch adds as much to the cost of a run as this many events.
const COMPLEXITY_COST: usize = 4;

/// The chance in percent of branching from a dangerous run.
const DANGEROUS_PERCENT: usize = 30;
/// Otherwise, the chance of branching from a suspicious run.
const SUSPICIOUS_PERCENT: usize = 40;
/// Otherwise, the chance of starting from the beginning instead of branching from an ordinary run.
const FRESH_START_PERCENT: usize = 15;

struct SavedRun {
    run: Run,
    /// The number of different entries or ballots that the nodes store.
    variety: usize,
    /// How many runs have branched from this one.
    branches: usize,
}

impl SavedRun {
    /// Short runs with simple logs and few branches have a low cost, and are preferred.
    fn cost(&self) -> usize {
        self.run.events.len() + COMPLEXITY_COST * (self.variety + self.branches)
    }
}

/// The saved runs of one cluster.
#[derive(Default)]
pub struct Corpus {
    /// The hashes of all shapes that have been seen.
    shapes: BTreeSet<u64>,
    /// Runs without a warning.
    ordinary: Vec<SavedRun>,
    /// Runs with a warning, except for the dangerous ones.
    suspicious: Vec<SavedRun>,
    /// Runs in which a node that lacks a committed entry or the decided value can come to lead.
    dangerous: Vec<SavedRun>,
}

impl Corpus {
    /// Saves a run if its shape is new.
    pub fn add_if_new(&mut self, run: &Run, rng: &mut Rng) {
        if !run.has_valid_responses || run.events.len() > MAX_EVENTS {
            return;
        }

        let warnings = NearViolationWarnings::of(run);
        let is_new = self.shapes.insert(shape::hash(run, warnings));
        if !is_new {
            return;
        }

        let saved = if warnings.can_lose_commit {
            &mut self.dangerous
        } else if warnings == NearViolationWarnings::default() {
            &mut self.ordinary
        } else {
            &mut self.suspicious
        };
        if saved.len() >= CAPACITY {
            let sample = random_indexes(rng, saved.len(), EVICTION_SAMPLE);
            let most_costly = sample.max_by_key(|index| saved[*index].cost()).unwrap_or(0);
            saved.swap_remove(most_costly);
        }
        saved.push(SavedRun { run: run.clone(), variety: shape::distinct_entry_count(run), branches: 0 });
    }

    /// Whether some run has had a warning.
    pub fn has_near_violation(&self) -> bool {
        !self.suspicious.is_empty() || !self.dangerous.is_empty()
    }

    /// A copy of a saved run, or `None` if the next run should start from the beginning.
    pub fn pick_run_to_extend(&mut self, rng: &mut Rng) -> Option<Run> {
        let saved = if !self.dangerous.is_empty() && rng.chance(DANGEROUS_PERCENT) {
            &mut self.dangerous
        } else if !self.suspicious.is_empty() && rng.chance(SUSPICIOUS_PERCENT) {
            &mut self.suspicious
        } else if !self.ordinary.is_empty() && !rng.chance(FRESH_START_PERCENT) {
            &mut self.ordinary
        } else {
            return None;
        };

        let sample = random_indexes(rng, saved.len(), BRANCH_SAMPLE);
        let least_costly = sample.min_by_key(|index| saved[*index].cost())?;
        saved[least_costly].branches += 1;
        Some(saved[least_costly].run.clone())
    }
}

/// Draws `count` indexes into a list of this length. They may repeat.
fn random_indexes(rng: &mut Rng, length: usize, count: usize) -> impl Iterator<Item = usize> {
    (0..count).map(move |_| rng.below(length))
}
