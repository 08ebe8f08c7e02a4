//! Cached states of the state machine.
//!
//! A node applies its whole log again after every restart, which would make a run with many restarts quadratic. So it
//! keeps *checkpoints* of its store. When it applies the same entries again, it skips to a checkpoint that its log
//! passes through.
//!
//! The replay of another implementation's trace takes a checkpoint every few hundred entries. A simulated node has only
//! its [`RestartCheckpoint`], which cannot change a step.

use super::message::ExecutedRequests;
use super::{Out, Raft, Role};
use crate::model::{Log, Store};
use crate::protocol::cache::Cache;
use std::sync::Arc;

/// The minimum number of entries between two cached states.
const CHECKPOINT_INTERVAL: u64 = 256;

/// The applied entries, and the state that results from them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Checkpoint {
    applied: Log,
    store: Store,
    served: ExecutedRequests,
}

/// The result of applying many entries to an empty state machine, in one step in which none of them had an effect
/// outside it. So skipping them is the same as applying them.
pub(super) type RestartCheckpoint = Cache<Option<Arc<Checkpoint>>>;

/// What a replay keeps about a node across restarts.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct LogCache {
    /// The two latest checkpoints, newest first.
    checkpoints: [Option<Arc<Checkpoint>>; 2],
    /// A bit for each field that a missing trace line may have changed, and that has not been recorded since.
    pub(crate) unsure_fields: u8,
}

impl Raft {
    /// Carries the cache over from before a step, and adds a checkpoint if one is due.
    pub(crate) fn update_log_cache(&mut self, previous: &LogCache, unsure_fields: u8) {
        self.log_cache = LogCache { unsure_fields, ..previous.clone() };

        let [newest, _] = &previous.checkpoints;
        let last_cached = newest.as_ref().map_or(0, |checkpoint| checkpoint.applied.last_index());
        if self.applied.last_index() >= last_cached + CHECKPOINT_INTERVAL {
            self.log_cache.checkpoints = [Some(Arc::new(self.checkpoint())), newest.clone()];
        }
    }

    fn checkpoint(&self) -> Checkpoint {
        Checkpoint {
            applied: self.applied.clone(),
            store: self.store.clone(),
            served: self.extensions.executed_requests.clone(),
        }
    }

    fn skip_to(&mut self, checkpoint: &Checkpoint) {
        self.applied = checkpoint.applied.clone();
        self.store = checkpoint.store.clone();
        self.extensions.executed_requests = checkpoint.served.clone();
    }

    /// Whether a long log is about to be executed from its start, as after a restart.
    pub(super) fn starts_over(&self, commit: u64, out: &Out) -> bool {
        // Without explanations, the store is skipped.
        commit >= CHECKPOINT_INTERVAL
            && out.records_explanations
            && self.checkpoint() == Checkpoint::default()
    }

    /// Like [`Raft::apply_up_to`] for a node that [starts over](Raft::starts_over). It uses and renews its checkpoint.
    pub(super) fn apply_from_start(&mut self, commit: u64, out: &mut Out) {
        if let Some(checkpoint) = self.restart_checkpoint.0.clone()
            && self.can_skip_to(&checkpoint.applied, commit)
        {
            self.skip_to(&checkpoint);
        }

        let earlier_effects = out.list.len();
        self.apply_up_to(commit, out);
        if out.list.len() == earlier_effects {
            self.restart_checkpoint = Cache(Some(Arc::new(self.checkpoint())));
        }
    }

    /// Sets the point from which entries up to `commit` are applied: the commit index, or a later checkpoint.
    pub(super) fn resume_applying(&mut self, commit: u64) {
        // A trace or an injected bug may have lowered the commit index.
        self.applied.truncate(self.commit_index);

        let mut checkpoints = self.log_cache.checkpoints.iter().flatten();
        let usable = checkpoints.find(|checkpoint| self.can_skip_to(&checkpoint.applied, commit));
        if let Some(checkpoint) = usable.cloned() {
            self.skip_to(&checkpoint);
        }
    }

    /// Whether applying this node's log up to `commit` passes through a checkpoint with these entries, and nothing is
    /// lost by skipping them.
    fn can_skip_to(&self, cached: &Log, commit: u64) -> bool {
        let last_applied = self.applied.last_index();
        if cached.last_index() <= last_applied || cached.last_index() > commit {
            return false;
        }

        let continues_applied = cached.common_prefix_len(&self.applied) == last_applied;
        let is_prefix_of_log = cached.common_prefix_len(&self.disk.log) == cached.last_index();
        // A leader must respond to the client of each entry of its own term.
        let owes_replies = self.role == Role::Leader && cached.last_term() == self.disk.current_term;
        continues_applied && is_prefix_of_log && !owes_replies
    }
}
