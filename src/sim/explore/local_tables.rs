//! One thread's view of the [`Tables`] that all threads of a search share.
//!
//! The tables remember what each move leads to: its *outcome*, which is the node's new state and the messages that it
//! sends, and the new safety history. A thread looks up every result in its own copy first. It locks the shared
//! tables only for a result that it has not used before, so threads rarely wait for each other.

use super::cache::{
    ExpandedState, InternedParts, NodeStepKey, PendingTransition, StatePart, TransitionResult,
};
use super::hash_tables::Memo;
use super::numbers::{HistoryNumber, OutcomeNumber};
use super::tables::{Tables, TimeoutMove};
use crate::model::NodeRenaming;
use crate::protocol::Protocol;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// A handle to the tables that all threads share.
#[derive(Clone, Debug)]
pub struct SharedTables<P: Protocol>(Arc<Mutex<Tables<P>>>);

impl<P: Protocol> SharedTables<P> {
    pub fn new(tables: Tables<P>) -> SharedTables<P> {
        SharedTables(Arc::new(Mutex::new(tables)))
    }

    /// Locks the tables. They remain valid after another thread panics, because they only grow.
    pub fn lock(&self) -> MutexGuard<'_, Tables<P>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// One thread's copy of the tables, as far as it has needed them.
#[derive(Clone, Debug)]
pub struct LocalTables<P: Protocol> {
    pub shared: SharedTables<P>,
    pub interned: InternedParts,
    renamed_digests: Memo<(StatePart, NodeRenaming), u128>,
    /// The possible timeouts of a node in each situation.
    timeouts: Memo<NodeStepKey, Arc<[TimeoutMove]>>,
}

impl<P: Protocol> LocalTables<P> {
    pub fn new(shared: &SharedTables<P>) -> LocalTables<P> {
        LocalTables {
            shared: shared.clone(),
            interned: shared.lock().interned.clone(),
            renamed_digests: Memo::default(),
            timeouts: Memo::default(),
        }
    }

    /// Copies what other threads have added. Call this before reading states that they generated.
    pub fn sync(&mut self) {
        self.interned.sync(&self.shared.lock().interned);
    }

    /// Returns the digest of a part under a renaming of the nodes.
    pub fn renamed_digest(&mut self, part: StatePart, renaming: NodeRenaming) -> u128 {
        if let Some(digest) = self.renamed_digests.get(&(part, renaming)) {
            return digest;
        }

        let digest = self.shared.lock().renamed_digest(part, renaming);
        self.renamed_digests.insert((part, renaming), digest)
    }

    /// Returns the number of a move's outcome.
    #[inline]
    pub fn outcome_of(&mut self, transition: &PendingTransition<'_>) -> OutcomeNumber {
        match self.interned.outcome_of(transition) {
            Some(outcome) => outcome,
            None => self.fetch_result(transition).outcome,
        }
    }

    /// Returns the number of the safety history after a move with this outcome.
    #[inline]
    pub fn history_after(
        &mut self,
        transition: &PendingTransition<'_>,
        outcome: OutcomeNumber,
    ) -> HistoryNumber {
        match self.interned.result(transition, outcome) {
            Some(result) => result.history,
            None => self.fetch_result(transition).history,
        }
    }

    /// Copies the result of a move from the shared tables. If no thread has made the move yet, this one does.
    #[cold]
    fn fetch_result(&mut self, transition: &PendingTransition<'_>) -> TransitionResult {
        let mut tables = self.shared.lock();
        let outcome = tables.interned.outcome_of(transition);
        let known_result = outcome.and_then(|outcome| tables.interned.result(transition, outcome));

        let result = match known_result {
            Some(result) => result,
            None => {
                // Applying the move takes most of the time, so other threads may use the tables meanwhile.
                let prepared = tables.prepare(transition);
                drop(tables);
                let applied = prepared.apply();

                tables = self.shared.lock();
                tables.insert_result(transition, applied)
            }
        };

        self.interned.sync(&tables.interned);
        self.interned.insert_result(transition, result);
        result
    }

    /// Returns the timeouts that are possible at the node with this index.
    pub fn timeouts(&mut self, state: &ExpandedState<'_>, node_index: usize) -> Arc<[TimeoutMove]> {
        let key = state.node_key(node_index);
        if let Some(timeouts) = self.timeouts.get(&key) {
            return timeouts;
        }

        let timeouts = self.shared.lock().timeouts(state.encoded, node_index);
        self.timeouts.insert(key, timeouts)
    }

    /// Estimates the memory in use, without the shared tables.
    pub fn bytes(&self) -> usize {
        self.interned.bytes() + self.renamed_digests.bytes() + self.timeouts.bytes()
    }
}
