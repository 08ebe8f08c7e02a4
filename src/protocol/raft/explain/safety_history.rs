//! The history that Raft's guarantees and facts need.
//!
//! A guarantee such as "at most one leader per term" is about a whole run, but a server forgets its role in a crash and
//! overwrites its vote and its entries. So [`record_change`] adds each vote, leader and applied entry to
//! [`RaftRecord`], which no server can read. Primary-backup replication uses the same record for its writes.
//!
//! [`RaftRecord::longest_applied`] and [`RaftRecord::first_applied`] are the same log unless servers have applied different
//! entries. Then the former is the longest of their logs, and the latter has the first entry that was applied at each
//! index. [`Log::common_prefix_len`] is the length of the prefix that two logs share.

use crate::model::safety::epoch_node_key;
use crate::model::{
    Entry, Log, NodeChange, NodeId, NodeSet, RenamingHasher, SafetyHistory, SafetyRecord, SharedMap,
};
use crate::protocol::raft::{Raft, Role};
use std::collections::BTreeSet;
use std::hash::Hash;
use std::sync::Arc;

/// The votes, leaders and committed entries of a whole run.
#[derive(Clone, Debug, Default)]
pub struct RaftRecord {
    /// The candidates that a node has voted for in a term, by [`epoch_node_key`].
    pub votes: SharedMap<NodeSet>,
    /// The nodes that have been leader, by term.
    pub leaders: SharedMap<NodeSet>,
    /// The longest log that any server has applied, and so knew to be committed.
    pub longest_applied: Log,
    /// The lowest term in which an index was committed. It never falls along the log: all earlier entries are committed
    /// together with it.
    pub commit_terms: SharedMap<u64>,
    /// For each index, the entry that was applied first.
    pub first_applied: Log,
    /// Entries that clients were told about, by index. Several at one index mean that a rule was broken.
    pub acknowledged: SharedMap<Vec<Entry>>,
    /// Whether any other entry than those of the longest log was applied.
    pub has_applied_conflict: bool,
}

impl SafetyRecord for RaftRecord {
    fn digest(&self, hasher: &mut RenamingHasher) {
        // Naming every field makes sure that a new one is not forgotten.
        let RaftRecord {
            votes,
            leaders,
            longest_applied: committed,
            commit_terms,
            first_applied: applied,
            acknowledged,
            has_applied_conflict,
        } = self;

        hash_votes(votes, hasher);
        leaders.hash_into(hasher, |nodes| Some(*nodes));
        commit_terms.hash_into(hasher, |term| Some(*term));
        acknowledged.hash_into(hasher, |entries| {
            let sorted: BTreeSet<_> =
                entries.iter().map(|entry| (entry.term, entry.command.clone())).collect();
            Some(sorted)
        });
        (committed, applied, has_applied_conflict).hash(hasher);
    }
}

/// Hashes the votes. Their keys contain the voter, so they are sorted again after symmetry reduction has renamed it.
fn hash_votes(votes: &SharedMap<NodeSet>, hasher: &mut RenamingHasher) {
    let names = hasher.renaming();
    let mut renamed_votes = BTreeSet::new();
    votes.for_each(|key, candidates| {
        if let Some((term, voter)) = term_and_voter(key)
            && !candidates.is_empty()
        {
            renamed_votes.insert((term, names.new_name(voter), names.count_by_new_name(*candidates)));
        }
    });
    renamed_votes.hash(hasher);
}

/// The inverse of [`epoch_node_key`], which packs a term and the number of a voter into one number.
fn term_and_voter(key: u64) -> Option<(u64, NodeId)> {
    const KEYS_PER_TERM: u64 = 16;
    let voter = NodeId::new((key % KEYS_PER_TERM) as u8)?;
    Some((key / KEYS_PER_TERM, voter))
}

/// Raft's part of the safety history.
pub fn raft_record(history: &SafetyHistory) -> &RaftRecord {
    history.record()
}

/// The entries that are committed in the paper's sense. [`RaftRecord::longest_applied`] has only those that a server
/// has applied.
pub(crate) fn committed_log(history: &SafetyHistory) -> &Log {
    let applied = &raft_record(history).longest_applied;
    let replicated = &history.replication.committed;
    if replicated.common_prefix_len(applied) == applied.last_index() { replicated } else { applied }
}

/// Whether a majority has stored other entries than those that were applied, which takes a bug. Entries may then be
/// committed although [`committed_log`] lacks them.
pub(crate) fn has_conflicting_commits(history: &SafetyHistory) -> bool {
    let replicated = &history.replication.committed;
    committed_log(history).common_prefix_len(replicated) < replicated.last_index()
}

/// Adds a step's new vote, new leadership and newly applied entries to the history.
pub(crate) fn record_change(history: &mut SafetyHistory, change: &NodeChange<'_>) {
    let (before, after) = change.states_as::<Raft>();
    let node = change.after.id;
    let term = after.term();

    let is_initial_state = change.event.is_none();
    let is_new_vote =
        is_initial_state || before.term() != term || before.disk.voted_for != after.disk.voted_for;
    if is_new_vote && let Some(candidate) = after.disk.voted_for {
        history.record_mut::<RaftRecord>().votes.entry(epoch_node_key(term, node)).insert(candidate);
    }

    let was_leader = before.role == Role::Leader && before.term() == term;
    if after.role == Role::Leader && !was_leader {
        history.record_mut::<RaftRecord>().leaders.entry(term).insert(node);
    }

    let log = &after.disk.log;
    if log.last_index() > 0 && (is_initial_state || *log != before.disk.log) {
        let replication = Arc::make_mut(&mut history.replication);
        replication.has_unknown_past |= is_initial_state;
        if log.last_term() == term {
            replication.record_copy(node, log, after.extensions.members.voter_sets());
        }
    }

    if is_initial_state && history.replication.has_unknown_past {
        let others = (change.others)();
        let servers: Vec<&Raft> = others.iter().map(|other| other.state_as()).chain([after]).collect();
        Arc::make_mut(&mut history.replication).possibly_committed = Arc::new(possibly_committed(&servers));
    }

    if after.applied != before.applied {
        history.record_mut::<RaftRecord>().record_applied(before, after);
    }
}

/// The logs that may be committed, if nothing is known but the state of these servers: what each has marked committed,
/// and what all have that can be elected (Leader Completeness).
fn possibly_committed(servers: &[&Raft]) -> Vec<Log> {
    let electable = servers.iter().filter(|server| is_electable_among(server, servers.iter().copied()));
    let shared = electable
        .map(|server| server.disk.log.clone())
        .reduce(|shared, log| shared.up_to(shared.common_prefix_len(&log)));

    let marked =
        servers.iter().map(|server| server.disk.log.up_to(server.commit_index.min(server.last_index())));
    marked.chain(shared).collect()
}

/// Whether a majority of these servers would vote for one of them in a new term (§5.4.1).
pub(super) fn is_electable_among<'a>(candidate: &Raft, servers: impl Iterator<Item = &'a Raft>) -> bool {
    // The term of the request plays no part in comparing logs.
    let request = candidate.vote_request(0);
    let voters = servers.filter(|voter| !voter.has_newer_log_than(&request));
    candidate.extensions.members.is_quorum(voters.map(|voter| voter.id).collect())
}

/// Removes the vote of a server in a term that it has left for good.
pub(crate) fn forget_vote(history: &mut SafetyHistory, voter: NodeId, term: u64) {
    if raft_record(history).has_voted(voter, term) {
        *history.record_mut::<RaftRecord>().votes.entry(epoch_node_key(term, voter)) = NodeSet::default();
    }
}

impl RaftRecord {
    /// Whether a vote of this server in this term is recorded.
    pub(crate) fn has_voted(&self, voter: NodeId, term: u64) -> bool {
        self.votes.get(epoch_node_key(term, voter)).is_some_and(|candidates| !candidates.is_empty())
    }

    /// Records the entries that a server has applied in a step.
    fn record_applied(&mut self, before: &Raft, after: &Raft) {
        let applied_before = before.applied.common_prefix_len(&after.applied);
        let first_unrecorded = self.last_recorded(applied_before, after) + 1;

        // Usually the server continues the recorded log, whose entries can then be shared.
        if self.first_applied.common_prefix_len(&after.applied) == self.first_applied.last_index() {
            self.first_applied = after.applied.clone();
        }

        for index in first_unrecorded..=after.applied.last_index() {
            let Some(entry) = after.applied.entry(index) else { break };
            if index > self.first_applied.last_index() {
                self.first_applied.push(entry.clone());
            }
            if !self.was_committed_by(index, after.term()) {
                *self.commit_terms.entry(index) = after.term();
            }
            if answers_client(before, after, index, entry) {
                self.record_acknowledgment(index, entry);
            }
        }
        self.record_commit(&after.applied);
    }

    /// Whether an index is recorded as committed in this term or a lower one.
    fn was_committed_by(&self, index: u64, term: u64) -> bool {
        self.commit_terms.get(index).is_some_and(|lowest| *lowest <= term)
    }

    /// The index up to which a server's applied entries add nothing to the record. It is at least `applied_before`.
    ///
    /// After a crash, a server applies its whole log again. Skipping what is known keeps that step fast in a long run.
    fn last_recorded(&self, applied_before: u64, server: &Raft) -> u64 {
        let term = server.term();
        let last_known = self.longest_applied.common_prefix_len(&server.applied);
        if !self.was_committed_by(last_known, term) {
            return applied_before;
        }

        // A leader also answers the clients of the entries of its own term. Those answers must be recorded even if the
        // entries are known, so such entries at the end are not skipped.
        let is_leader = server.role == Role::Leader;
        for index in (applied_before + 1..=last_known).rev() {
            let may_answer_client = is_leader && server.applied.term_at(index) == Some(term);
            if !may_answer_client {
                return index;
            }
        }
        applied_before
    }

    /// Records that a client was told about an entry.
    pub(crate) fn record_acknowledgment(&mut self, index: u64, entry: &Entry) {
        let acknowledged = self.acknowledged.entry(index);
        if !acknowledged.contains(entry) {
            acknowledged.push(entry.clone());
        }
    }

    /// Records that a whole log is committed, and whether that contradicts an earlier one.
    pub(crate) fn record_commit(&mut self, log: &Log) {
        let shorter_len = self.longest_applied.last_index().min(log.last_index());
        if self.longest_applied.common_prefix_len(log) < shorter_len {
            self.has_applied_conflict = true;
        }
        if log.last_index() > self.longest_applied.last_index() {
            self.longest_applied = log.clone();
        }
    }

    /// The entries at an index that clients were told about.
    fn acknowledged_at(&self, index: u64) -> impl Iterator<Item = &Entry> {
        self.acknowledged.get(index).into_iter().flatten()
    }

    /// The first entry after `skip_through` that a log lacks, although a client was told about it in a term below `term`.
    pub(crate) fn lost_from_earlier_term(
        &self,
        log: &Log,
        term: u64,
        skip_through: u64,
    ) -> Option<(u64, &Entry)> {
        // Usually the log has everything that was ever committed, which one comparison shows.
        let last_committed = self.longest_applied.last_index();
        if self.longest_applied.common_prefix_len(log) == last_committed && !self.has_applied_conflict {
            return None;
        }

        for index in skip_through + 1..=last_committed {
            for entry in self.acknowledged_at(index) {
                if entry.term < term && log.entry(index) != Some(entry) {
                    return Some((index, entry));
                }
            }
        }
        None
    }

    /// The first entry that a log lacks, although a client was told about it in `term` or later. An entry of a later
    /// term does not count if `is_retained` says that other servers keep it.
    pub(crate) fn lost_from_same_or_later_term(
        &self,
        log: &Log,
        term: u64,
        mut is_retained: impl FnMut(u64, &Entry) -> bool,
    ) -> Option<(u64, &Entry)> {
        // Unless logs have contradicted each other, every acknowledged entry is in the committed log.
        let skip_through =
            if self.has_applied_conflict { 0 } else { self.longest_applied.common_prefix_len(log) };

        for index in skip_through + 1..=self.longest_applied.last_index() {
            for entry in self.acknowledged_at(index) {
                if entry.term < term || log.entry(index) == Some(entry) {
                    continue;
                }
                if entry.term == term || !is_retained(index, entry) {
                    return Some((index, entry));
                }
            }
        }
        None
    }
}

/// Whether a server answers a client when it applies an entry in a step. Only the leader that appended the entry does,
/// and no client waits for a no-op or for some entries of a joint membership change.
fn answers_client(before: &Raft, after: &Raft, index: u64, entry: &Entry) -> bool {
    let is_unanswered_change = before.is_change_without_reply(index) || after.is_change_without_reply(index);
    let has_client = entry.command.is_some() && !is_unanswered_change;
    after.role == Role::Leader && entry.term == after.term() && has_client
}
