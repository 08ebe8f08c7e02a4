//! Committing entries (§5.3, §5.4.2) and applying them to the state machine.

use super::extensions::membership;
use super::message::AppendEntries;
use super::{Out, Raft, Role, rules};
use crate::model::{Command, CommandResult, Datum, Entry, NodeId, NodeSet, PerNode, Rule, Ticket};

impl Raft {
    /// Rules for Servers, Leaders: commit up to the highest index N that a majority has (matchIndex ≥ N), provided
    /// that `log[N].term` is currentTerm (§5.3, §5.4.2). Called through [`Raft::advance_commit`].
    pub(super) fn update_leader_commit(&mut self, out: &mut Out) {
        // 1. Find the highest N that a majority has.
        let (index, holders) = self.highest_on_majority(&self.match_index, &out.world);

        // 2. Check that N > commitIndex and that its entry is from the current term.
        let (commits, rule) = self.may_commit(index);
        self.explain_commit(rule, index, holders, out);

        // 3. Set commitIndex = N.
        if commits {
            self.commit_and_apply(index, out);
        }
    }

    /// The highest index that `quorum` of these servers are known to have, and the servers that have it.
    pub(crate) fn highest_replicated(
        &self,
        servers: NodeSet,
        known: &PerNode,
        quorum: usize,
    ) -> (u64, NodeSet) {
        let last_index_of = |node| self.known_last_index(node, known);
        let index = nth_highest(servers.iter().map(last_index_of), quorum);
        (index, servers.iter().filter(|node| last_index_of(*node) >= index).collect())
    }

    /// How much of this leader's log a server is known to have. The leader itself has all of it.
    pub(crate) fn known_last_index(&self, server: NodeId, known: &PerNode) -> u64 {
        if server == self.id { self.last_index() } else { known.get(server).min(self.last_index()) }
    }

    /// Whether an entry that a majority has can be committed now, and the rule that decides it.
    pub(crate) fn may_commit(&self, index: u64) -> (bool, &'static Rule) {
        if index <= self.commit_index {
            (false, &rules::NO_NEW_MAJORITY)
        } else if self.disk.log.term_at(index) != Some(self.term()) {
            (false, &rules::COMMIT_OWN_TERM)
        } else {
            (true, &rules::COMMIT_BY_MAJORITY)
        }
    }

    /// AppendEntries, step 5. The request proves a match only up to its last entry, or up to prevLogIndex if it is empty.
    pub(super) fn update_follower_commit(&mut self, request: &AppendEntries, out: &mut Out) {
        let commit = request.leader_commit.min(request.entries.last_index());
        if commit > self.commit_index {
            self.explain_follow_commit(request, out).with("commit", commit);
            self.commit_and_apply(commit, out);
        }
    }

    /// Rules for Servers, All Servers: if commitIndex > lastApplied, apply the next entries in order (§5.3).
    pub(super) fn commit_and_apply(&mut self, commit: u64, out: &mut Out) {
        self.resume_applying(commit);
        if self.starts_over(commit, out) {
            self.apply_from_start(commit, out);
        } else {
            self.apply_up_to(commit, out);
        }
        self.commit_index = commit;
    }

    /// Applies the entries after the last applied one, up to `commit`.
    pub(super) fn apply_up_to(&mut self, commit: u64, out: &mut Out) {
        let entries = self.disk.log.slice(self.applied.last_index(), commit);
        entries.append_to(&mut self.applied);
        for (index, entry) in entries.to_vec() {
            self.execute(index, entry, out);
        }
    }

    /// Applies one entry. The leader that appended it then responds to the client.
    fn execute(&mut self, index: u64, entry: Entry, out: &mut Out) {
        // A no-op does not change the state machine. Neither does a read (§8), or an entry for C_old,new (§6).
        let Some(command) = entry.command.clone() else { return };
        if let Some(read) = self.take_logged_read(index) {
            return self.answer_logged_read(read, out);
        }
        if self.is_change_without_reply(index) {
            return;
        }

        let value = self.execute_in_store(index, &entry, &command, out);
        if self.role == Role::Leader && entry.term == self.term() {
            let result = CommandResult { command, index: Some(index), value };
            out.reply(Ticket { epoch: entry.term, index }, result);
        }
    }

    /// Executes a command in the key-value store, and returns its result, if it has one.
    fn execute_in_store(&mut self, index: u64, entry: &Entry, command: &Command, out: &mut Out) -> Datum {
        // The store does not affect the algorithm, so it is skipped in steps whose results nobody reads, as when a trace
        // is replayed without explanations.
        let needs_result = out.records_explanations;
        let has_store = !self.extensions.is_witness;
        if !needs_result || !has_store || membership::is_configuration(command, &out.world) {
            return Datum::Nothing;
        }
        self.execute_once(index, entry, command, out).into()
    }
}

/// The highest number that `count` of these reach.
pub(crate) fn nth_highest(numbers: impl Iterator<Item = u64>, count: usize) -> u64 {
    let mut numbers: Vec<u64> = numbers.collect();
    numbers.sort_unstable_by(|left, right| right.cmp(left));
    numbers[count - 1]
}
