//! One thread of a search: it expands its part of a level, and checks the goal for new states.

use super::hash_tables::{Memo, Visited};
use super::moves::{MoveGenerator, NextState};
use super::state::{CHAIN, Frontier, HISTORY, SENT};
use super::{Reads, SearchGoal, Targets};
use crate::model::Diagnostic;
use crate::protocol::Protocol;
use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

/// The number of recent fingerprints that a thread caches.
const RECENT: usize = 1 << 13;

/// A successor that may be a new state.
#[derive(Debug)]
pub struct Candidate {
    pub fingerprint: u128,
    /// The parent, and the number of the move from there.
    pub link: (u32, u32),
    /// The number of transitions in the batch up to this state.
    pub transition_count: u32,
    pub is_known: AtomicBool,
}

/// A transition that meets a condition. Its state may have been seen before, because a goal can read the last
/// step.
#[derive(Clone, Copy, Debug)]
pub struct Hit {
    pub targets: Targets,
    pub link: (u32, u32),
    pub transition_count: u32,
}

/// The results of expanding one chunk of a level.
#[derive(Debug, Default)]
pub struct Batch {
    pub candidates: Vec<Candidate>,
    pub level: Frontier,
    /// Scratch space for filtering out known states.
    kept: Frontier,
    pub transition_count: u32,
    pub hits: Vec<Hit>,
    pub error: Option<Diagnostic>,
}

impl Batch {
    fn clear(&mut self) {
        self.candidates.clear();
        self.level.clear();
        self.hits.clear();
        (self.transition_count, self.error) = (0, None);
    }

    pub fn bytes(&self) -> usize {
        self.level.bytes() + self.kept.bytes() + self.candidates.capacity() * size_of::<Candidate>()
    }

    /// Removes the candidates that turned out to be known.
    pub fn remove_known(&mut self) {
        let is_new = |candidate: &Candidate| !candidate.is_known.load(Ordering::Relaxed);
        self.kept.clear();
        for (index, _) in self.candidates.iter().enumerate().filter(|(_, candidate)| is_new(candidate)) {
            self.kept.push(self.level.state(index));
        }
        std::mem::swap(&mut self.level, &mut self.kept);
        self.candidates.retain(is_new);
    }
}

#[derive(Clone, Debug)]
pub struct Worker<P: Protocol> {
    pub generator: MoveGenerator<P>,
    checker: GoalChecker,
    /// A direct-mapped cache of recent fingerprints, which catches most duplicates without the visited set.
    recent: Vec<u128>,
}

impl<P: Protocol> Worker<P> {
    pub fn new(generator: MoveGenerator<P>, goal: Arc<dyn SearchGoal>) -> Worker<P> {
        let checker = GoalChecker { reads: goal.reads(), goal, answers: Memo::default() };
        Worker { generator, checker, recent: vec![0; RECENT] }
    }

    /// Expands a range of a level until all conditions are met. `base` is the number of the level's first
    /// state. A thread that works alone updates the visited set immediately. Otherwise the caller does so
    /// afterward.
    pub fn work(
        &mut self,
        level: &Frontier,
        base: u32,
        range: Range<usize>,
        mut wanted: Targets,
        mut visited: Option<&mut Visited>,
        batch: &mut Batch,
    ) {
        let Worker { generator, checker, recent } = self;
        generator.tables.sync();
        batch.clear();
        for index in range {
            generator.moves(level.state(index));
            if let Some(visited) = &visited {
                visited.prefetch(generator.successors.iter().map(|next| next.fingerprint));
            }
            for (choice, next) in generator.successors.iter().enumerate() {
                if wanted.is_empty() || batch.error.is_some() {
                    return;
                }
                batch.transition_count += 1;
                let (fingerprint, transition_count) = (next.fingerprint, batch.transition_count);
                let (link, state) = ((base + index as u32, choice as u32), generator.states.state(choice));
                let last = std::mem::replace(&mut recent[fingerprint as usize % RECENT], fingerprint);
                let is_new =
                    last != fingerprint && visited.as_mut().is_none_or(|visited| visited.insert(fingerprint));
                if is_new {
                    let is_known = AtomicBool::new(false);
                    batch.candidates.push(Candidate { fingerprint, link, transition_count, is_known });
                    batch.level.push(state);
                }
                if !is_new && !checker.reads.last_rules {
                    continue;
                }
                match checker.met(generator, next, state) {
                    Ok(targets) if !targets.is_empty() => {
                        batch.hits.push(Hit { targets, link, transition_count });
                        wanted = wanted.without(targets);
                    }
                    met => batch.error = met.err(),
                }
            }
        }
    }

    pub fn bytes(&self) -> usize {
        self.generator.tables.bytes() + self.checker.answers.bytes()
    }
}

/// Evaluates the goal, and caches the results for states whose relevant parts are equal.
#[derive(Clone, Debug)]
struct GoalChecker {
    reads: Reads,
    goal: Arc<dyn SearchGoal>,
    answers: Memo<(u32, u128), Targets>,
}

impl GoalChecker {
    fn met<P: Protocol>(
        &mut self,
        generator: &MoveGenerator<P>,
        next: &NextState,
        state: &[u32],
    ) -> Result<Targets, Diagnostic> {
        let (slots, reads) = (generator.slots(state), self.reads);
        let nodes_digest = if reads.nodes { generator.tables.known.nodes_digest(slots) } else { 0 };
        let key = (state[HISTORY], nodes_digest);
        let is_cacheable = !(reads.messages || reads.last_rules || reads.counts);
        if is_cacheable && let Some(answer) = self.answers.get(&key) {
            return Ok(answer);
        }
        let mut facts = generator.tables.shared.lock().facts(state);
        let rules = next.outcome.map(|outcome| generator.tables.known.outcome(outcome).rules.to_vec());
        facts.last_rules = rules.unwrap_or_default();
        if reads.counts {
            facts.step += u64::from(state[CHAIN] >> 16);
            (facts.sent, facts.delays) = (state[SENT].into(), (state[CHAIN] & 0xffff).into());
        }
        let met = self.goal.met(facts)?;
        if is_cacheable {
            self.answers.insert(key, met);
        }
        Ok(met)
    }
}
