//! A breadth-first search over the states of a cluster, on several threads.
//!
//! A *level* holds all states at one distance from the start. It is expanded in rounds of three steps:
//!
//! 1. Each thread takes *chunks* of the level, and fills a [`Batch`] for each. A successor that the thread has not
//!    seen recently becomes a *candidate*, and one that meets a condition of the goal becomes a *hit*.
//! 2. Each thread looks up the candidates that belong to its part of the visited set, and marks those that are known.
//! 3. The batches are merged into the next level in the order of their chunks, so the result depends neither on the
//!    number of threads nor on the chunk size.
//!
//! Of an expanded state, only the fingerprint and a [`ParentLink`] are kept. A path is reconstructed by following
//! those links back to the start, and replaying their moves.

use super::hash_tables::Visited;
use super::local_tables::{LocalTables, SharedTables};
use super::moves::MoveGenerator;
use super::replay::replay;
use super::server_symmetry::can_make_requests_at_start;
use super::start::{client_commands, encode_start, prepare_start};
use super::state::StateList;
use super::symmetry::usable_symmetry;
use super::tables::Tables;
use super::worker::{Batch, Candidate, Chunk, GoalHit, ParentLink, Worker};
use super::{
    Bounds, ConditionSet, Explorable, Exploration, GoalDependencies, MAX_BYTES, MAX_STATES, SearchEnd,
    SearchGoal, SearchProgress,
};
use crate::model::{Diagnostic, Event};
use crate::protocol::Protocol;
use crate::sim::Simulation;
use crate::sim::cluster::Cluster;
use crate::util::threads::for_each_parallel;
use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

/// The number of states that a thread expands in one go.
const CHUNK_SIZE: usize = 1024;
/// The average number of chunks per thread between two synchronization points.
const CHUNKS_PER_THREAD: usize = 16;
/// The number of states below which a second thread is not worth starting.
const MIN_PARALLEL_STATES: usize = 256;
/// The number of the start state.
const START: u32 = 0;

/// The conditions of the goal that have been met, and how.
#[derive(Debug)]
struct Solutions {
    found: ConditionSet,
    /// For each condition, the link to the first state that meets it. It is `None` if no state has, or the start does.
    links: Vec<Option<ParentLink>>,
}

impl Solutions {
    fn all_conditions(&self) -> ConditionSet {
        ConditionSet::first_n(self.links.len())
    }

    /// The conditions that no state has met yet.
    fn wanted(&self) -> ConditionSet {
        self.all_conditions().without(self.found)
    }

    fn is_complete(&self) -> bool {
        self.found == self.all_conditions()
    }

    /// Records the hits in order, until all conditions are met. Returns the hit that met the last of them.
    fn record<'a>(&mut self, hits: impl Iterator<Item = &'a GoalHit>) -> Option<&'a GoalHit> {
        for hit in hits {
            for (condition, link) in self.links.iter_mut().enumerate() {
                if hit.met_conditions.contains(condition) && !self.found.contains(condition) {
                    *link = Some(hit.link);
                    self.found = self.found.with(condition);
                }
            }
            if self.is_complete() {
                return Some(hit);
            }
        }
        None
    }
}

/// A search in progress. States are numbered from 0 in the order in which they are found.
#[derive(Debug)]
struct BreadthFirstSearch<P: Protocol> {
    start: Cluster<P>,
    /// The encoding of `start`.
    start_state: Vec<u32>,
    bounds: Bounds,
    /// The facts that the goal reads.
    reads: GoalDependencies,
    shared: SharedTables<P>,
    workers: Vec<Worker<P>>,
    /// The results of the latest chunks, in order.
    batches: Vec<Batch>,
    visited: Visited,
    /// How each state was reached, by its number.
    links: Vec<ParentLink>,

    /// The states that are `depth` moves away from the start.
    level: StateList,
    depth: u32,
    /// The number of the level's first state.
    level_start: u32,
    /// How many states of the level have been expanded.
    expanded: usize,
    /// The new states that those have led to.
    next_level: StateList,

    progress: SearchProgress,
    solutions: Solutions,
    /// Why the goal could not be evaluated, which ends the search.
    error: Option<Diagnostic>,
    /// See [`Exploration::stop_on`].
    stop: Arc<AtomicBool>,
}

impl<P: Protocol> BreadthFirstSearch<P> {
    fn new(
        start: &Cluster<P>,
        bounds: &Bounds,
        goal: Arc<dyn SearchGoal>,
        threads: usize,
    ) -> BreadthFirstSearch<P> {
        // 1. Settle what the search may do, and which states count as equal.
        let dependencies = goal.dependencies();
        let start = prepare_start(start, bounds, &*goal);
        let commands = client_commands(&start, bounds);
        let bounds = Bounds { requests: Some(commands.len() as u64), ..*bounds };
        let symmetry = usable_symmetry(&start, &bounds, dependencies);

        // 2. Encode the start state, which is the whole first level.
        let mut tables = Tables::new(&start, &*goal, symmetry, &commands);
        let start_state = encode_start(&start, dependencies, &mut tables);
        let shared = SharedTables::new(tables);

        let mut generator =
            MoveGenerator::new(LocalTables::new(&shared), &start, bounds, dependencies, symmetry);
        if can_make_requests_at_start(&start, &bounds, dependencies, symmetry) {
            generator.hosts_for_early_requests = Some(generator.hosts(&start_state).to_vec());
        }

        let mut visited = Visited::default();
        generator.builder.copy_from(&start_state);
        visited.all_shards().test_and_insert(generator.successor_fingerprint());
        let mut level = StateList::default();
        level.push(&start_state);

        // 3. The start state may meet the goal already.
        let (found, error) = match goal.met_conditions(start.facts()) {
            Ok(found) => (found, None),
            Err(error) => (ConditionSet::default(), Some(error)),
        };
        let solutions = Solutions { found, links: vec![None; goal.condition_count()] };
        let end = if solutions.is_complete() { Some(SearchEnd::Found) } else { None };

        let mut search = BreadthFirstSearch {
            start,
            start_state,
            bounds,
            reads: dependencies,
            shared,
            workers: vec![Worker::new(generator, goal.clone()); threads.max(1)],
            batches: Vec::new(),
            visited,
            links: vec![ParentLink::default()],
            level,
            depth: 0,
            level_start: START,
            expanded: 0,
            next_level: StateList::default(),
            progress: SearchProgress {
                states: 1,
                transitions: 0,
                depth: 0,
                bytes: 0,
                met_conditions: found,
                end,
            },
            solutions,
            error,
            stop: Arc::default(),
        };
        search.progress.bytes = search.bytes();
        search
    }

    /// Moves on to the next level if this one is finished. Ends the search if that is empty or too deep.
    fn advance_level(&mut self) {
        if self.expanded == self.level.len() {
            if self.next_level.is_empty() {
                self.progress.end = Some(SearchEnd::Exhausted);
                return;
            }

            self.level_start += self.level.len() as u32;
            std::mem::swap(&mut self.level, &mut self.next_level);
            self.next_level.clear();
            self.expanded = 0;

            self.depth += 1;
            for worker in &mut self.workers {
                worker.generator.depth = self.depth;
            }
        }

        if self.bounds.depth == Some(self.depth.into()) {
            self.progress.end = Some(SearchEnd::DepthLimit);
        }
    }

    /// The most states that are expanded between two updates of the progress.
    fn max_states_per_round(&self) -> usize {
        match self.workers.len() {
            1 => CHUNK_SIZE,
            threads => CHUNK_SIZE * CHUNKS_PER_THREAD * threads,
        }
    }

    /// Expands the next `count` states of the level, and merges the results.
    fn expand_states(&mut self, count: usize) -> Result<(), Diagnostic> {
        let range = self.expanded..self.expanded + count;
        self.expanded = range.end;
        let wanted = self.solutions.wanted();

        // Each chunk fills one batch. The batches are reused, to keep their memory.
        let is_sequential = count < MIN_PARALLEL_STATES || self.workers.len() == 1;
        let batch_count = if is_sequential { 1 } else { count.div_ceil(CHUNK_SIZE) };
        if self.batches.len() < batch_count {
            self.batches.resize_with(batch_count, Batch::default);
        }

        if is_sequential {
            let chunk =
                Chunk { level: &self.level, level_start: self.level_start, range, stop_flag: &self.stop };
            self.workers[0].expand_chunk(
                chunk,
                wanted,
                Some(self.visited.all_shards()),
                &mut self.batches[0],
            );
        } else {
            self.expand_in_parallel(range, wanted, batch_count);
        }

        for index in 0..batch_count {
            self.merge_batch(index);
            // Later batches would leave a gap, so that a run found in them might not be the usual one.
            if self.progress.end.is_some() || self.batches[index].is_cut_short {
                break;
            }
            if let Some(error) = &self.batches[index].error {
                return Err(error.clone());
            }
        }
        Ok(())
    }

    /// Expands a range of the level on all threads, into the first `batch_count` batches.
    fn expand_in_parallel(&mut self, range: Range<usize>, wanted: ConditionSet, batch_count: usize) {
        let batches = &mut self.batches[..batch_count];

        // 1. Expand each chunk into its own batch.
        let chunks = range.clone().step_by(CHUNK_SIZE).map(|start| Chunk {
            level: &self.level,
            level_start: self.level_start,
            range: start..(start + CHUNK_SIZE).min(range.end),
            stop_flag: &self.stop,
        });
        for_each_parallel(&mut self.workers, chunks.zip(batches.iter_mut()), |worker, (chunk, batch)| {
            worker.expand_chunk(chunk, wanted, None, batch);
        });

        // 2. Each thread checks the candidates that belong to its part of the visited set. It goes through them in
        //    order, so the first of any duplicates is kept.
        let parts = self.visited.split(self.workers.len());
        for_each_parallel(&mut self.workers, parts, |_, mut part| {
            for batch in batches.iter() {
                batch.mark_visited(&mut part);
            }
        });

        // 3. Keep only the new states.
        for_each_parallel(&mut self.workers, batches.iter_mut(), |_, batch| batch.remove_visited());
    }

    /// Adds the new states and the solutions of a batch. If the search ends within the batch, the rest is ignored.
    fn merge_batch(&mut self, index: usize) {
        let batch = &self.batches[index];

        // 1. Find the first state that exceeds the limit, if there is one.
        let max_states = self.bounds.states.unwrap_or(MAX_STATES).min(MAX_STATES) as usize;
        let states_left = max_states.saturating_sub(self.links.len());
        let first_excess = batch.candidates.get(states_left);

        // 2. Record the solutions before that state.
        let hits_in_time = batch.hits.iter().take_while(|hit| comes_before(hit, first_excess));
        let final_hit = self.solutions.record(hits_in_time);

        // 3. Work out how many of the batch's transitions a single thread would have made.
        let transition_count = if let Some(hit) = final_hit {
            self.progress.end = Some(SearchEnd::Found);
            hit.transition_count
        } else if let Some(excess) = first_excess {
            self.progress.end = Some(SearchEnd::StateLimit);
            excess.transition_count
        } else {
            batch.transition_count
        };

        // 4. Keep the states that those transitions have reached.
        let reached =
            batch.candidates.partition_point(|candidate| candidate.transition_count <= transition_count);
        let kept = reached.min(states_left);
        self.links.extend(batch.candidates[..kept].iter().map(|candidate| candidate.link));
        self.next_level.extend(&batch.states, kept);
        self.progress.transitions += u64::from(transition_count);
    }

    /// Updates the statistics, and ends the search if it uses too much memory.
    fn update_progress(&mut self) {
        self.progress.met_conditions = self.solutions.found;
        self.progress.states = self.links.len() as u64;
        self.progress.depth = if self.next_level.is_empty() { self.depth } else { self.depth + 1 };
        self.progress.bytes = self.bytes();

        if self.progress.end.is_none() && self.progress.bytes > MAX_BYTES {
            self.progress.end = Some(SearchEnd::MemoryLimit);
        }
    }

    /// Estimates the memory in use.
    fn bytes(&self) -> u64 {
        let bytes = self.visited.bytes()
            + self.links.capacity() * size_of::<ParentLink>()
            + self.level.bytes()
            + self.next_level.bytes()
            + self.shared.lock().bytes()
            + self.workers.iter().map(Worker::bytes).sum::<usize>()
            + self.batches.iter().map(Batch::bytes).sum::<usize>();
        bytes as u64
    }

    /// Returns the index of each move on the path from the start that ends with this link.
    fn moves_to(&self, mut link: ParentLink) -> Vec<usize> {
        let mut moves = vec![link.move_index as usize];
        while link.parent != START {
            link = self.links[link.parent as usize];
            moves.push(link.move_index as usize);
        }
        moves.reverse();
        moves
    }
}

/// Whether a hit was found before the first candidate beyond the limit on states, if there is such a candidate.
fn comes_before(hit: &GoalHit, first_excess: Option<&Candidate>) -> bool {
    first_excess.is_none_or(|excess| hit.transition_count < excess.transition_count)
}

impl<P: Protocol> Explorable for Cluster<P> {
    fn explore(&self, bounds: &Bounds, goal: Arc<dyn SearchGoal>, threads: usize) -> Box<dyn Exploration> {
        Box::new(BreadthFirstSearch::new(self, bounds, goal, threads))
    }
}

impl<P: Protocol> Exploration for BreadthFirstSearch<P> {
    fn advance(&mut self, states: u64) -> Result<SearchProgress, Diagnostic> {
        let mut remaining = usize::try_from(states).unwrap_or(usize::MAX);
        while remaining > 0 && self.progress.end.is_none() && self.error.is_none() {
            if self.stop.load(Ordering::Relaxed) {
                break;
            }

            self.advance_level();
            if self.progress.end.is_some() {
                break;
            }

            let left_in_level = self.level.len() - self.expanded;
            let count = remaining.min(left_in_level).min(self.max_states_per_round());
            self.error = self.expand_states(count).err();
            remaining -= count;
            self.update_progress();
        }

        match &self.error {
            Some(error) => Err(error.clone()),
            None => Ok(self.progress),
        }
    }

    fn stop_on(&mut self, flag: Arc<AtomicBool>) {
        self.stop = flag;
    }

    fn progress(&self) -> SearchProgress {
        self.progress
    }

    fn run_to_condition(&self, index: usize) -> Option<Vec<Event>> {
        match *self.solutions.links.get(index)? {
            Some(link) => {
                let generator = self.workers[0].generator.clone();
                Some(replay(generator, &self.start, &self.start_state, &self.moves_to(link), self.reads))
            }
            // The start state meets the condition.
            None if self.solutions.found.contains(index) => Some(Vec::new()),
            None => None,
        }
    }
}
