//! ReadIndex and the other read modes (Ongaro's dissertation, §6.4).
//!
//! `local` and `leader` answer at once, with a value that may be stale. `log` appends the read as an entry. `index`
//! (ReadIndex) records the commit index, and answers once a majority has replied to AppendEntries sent after the
//! request, which proves that no newer leader existed at that time. For this, AppendEntries and its reply carry a round
//! number. `lease` skips that round while the leader holds a [lease](super::lease).

use super::client_sessions::NO_SERIAL;
use crate::model::{Command, Key, ReadMode, ReadResult, Rule, Ticket};
use crate::protocol::World;
use crate::protocol::raft::fields::{COMMIT, LOG, ROLE, STORE};
use crate::protocol::raft::{Out, Raft, Role, rules};
use rpds::{QueueSync, RedBlackTreeMapSync};

/// The read modes; the first is the default.
pub const MODES: &[ReadMode] =
    &[ReadMode::Index, ReadMode::Local, ReadMode::Leader, ReadMode::Log, ReadMode::Lease];

/// The round of a read through the log, which needs no round. Real rounds are numbered from 1.
const NO_ROUND: u64 = 0;

/// A read that a leader has accepted but cannot answer yet.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct PendingRead {
    /// The number of the client's request.
    pub(crate) request: u64,
    key: Key,
    /// The index that must be committed before the answer; `None` until the leader has committed an entry of its term.
    pub(crate) index: Option<u64>,
    /// The round that a majority must have answered, or [`NO_ROUND`].
    pub(crate) round: u64,
}

impl PendingRead {
    /// Whether this read was appended to the log at this index.
    pub(crate) fn is_logged_at(&self, index: u64) -> bool {
        self.round == NO_ROUND && self.index == Some(index)
    }
}

/// A leader's pending reads, by what they wait for. Every step copies them, so the copies share their contents.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct PendingReads {
    /// The reads that wait for the leader's first commit, oldest first.
    unstarted: QueueSync<PendingRead>,
    /// The reads that wait for a majority to answer their round. Each starts a round of its own.
    by_round: RedBlackTreeMapSync<u64, PendingRead>,
    /// The reads that wait for their entry to be applied.
    by_log_index: RedBlackTreeMapSync<u64, PendingRead>,
}

impl PendingReads {
    /// The pending read of the request with this number.
    pub(crate) fn of_request(&self, request: u64) -> Option<&PendingRead> {
        let mut reads = self.by_round.values().chain(&self.unstarted).chain(self.by_log_index.values());
        reads.find(|read| read.request == request)
    }

    fn add(&mut self, read: PendingRead) {
        match read.index {
            None => self.unstarted.enqueue_mut(read),
            Some(index) if read.is_logged_at(index) => self.by_log_index.insert_mut(index, read),
            Some(_) => self.by_round.insert_mut(read.round, read),
        }
    }
}

impl Raft {
    /// A client reads a key in one of the [`MODES`].
    pub(crate) fn handle_read(&mut self, key: Key, mode: ReadMode, request: u64, out: &mut Out) {
        if mode != ReadMode::Local && self.role != Role::Leader {
            return self.redirect_to_leader(key.into(), out);
        }
        if mode != ReadMode::Local && self.rejects_during_transfer(&key, out) {
            return;
        }

        out.accept_request(Ticket::default());
        match mode {
            ReadMode::Local | ReadMode::Leader => self.answer(&rules::READ_AT_ONCE, key, request, out),
            ReadMode::Lease if self.has_lease(&out.world) => {
                self.answer(&rules::READ_BY_LEASE, key, request, out)
            }
            ReadMode::Log => self.read_through_log(key, request, out),
            ReadMode::Index | ReadMode::Lease => self.read_with_index(key, request, out),
        }
    }

    /// Appends a read as an entry, which is answered when it is applied.
    fn read_through_log(&mut self, key: Key, request: u64, out: &mut Out) {
        let Ticket { index, .. } = self.append_to_log(Some(Command::read(&key)), NO_SERIAL, out);
        out.because(&rules::READ_AS_ENTRY).reading_new(&ROLE).with("key", &key).with("index", index);

        let read = PendingRead { request, key, index: Some(index), round: NO_ROUND };
        self.extensions.rounds.pending_reads.add(read);
        self.broadcast_entries(out);
        self.advance_commit(out);
    }

    /// ReadIndex: the read waits until a majority has answered a new round.
    fn read_with_index(&mut self, key: Key, request: u64, out: &mut Out) {
        // `leader-local-read` skips the round.
        let skips_round = out.world.has_bug(&rules::LEADER_LOCAL_READ)
            && (self.has_committed_own_term() || out.world.config.format.reads_locally_before_first_commit());
        if skips_round {
            return self.answer_unconfirmed(key, request, out);
        }

        let index = self.start_read_index(&key, out);
        let read = PendingRead { request, key, index, round: self.extensions.rounds.last };
        self.extensions.rounds.pending_reads.add(read);
    }

    /// Notes the commit index and sends a round; `None` before an entry of the leader's own term is committed.
    fn start_read_index(&mut self, key: &Key, out: &mut Out) -> Option<u64> {
        let commit = self.commit_index;
        if !self.has_committed_own_term() {
            let reason = out.because(&rules::READ_WAITS).reading_new(&ROLE).with("key", key);
            reason.with("term", self.term()).with_new_value("commit", commit, &COMMIT);
            return None;
        }

        out.because(&rules::READ_ASKS)
            .reading_new(&ROLE)
            .with("key", key)
            .with_new_value("commit", commit, &COMMIT);
        self.extensions.rounds.last += 1;
        self.broadcast_entries(out);
        Some(commit)
    }

    /// Whether a read is waiting for an entry of the leader's own term to be committed.
    pub(crate) fn read_needs_noop(&self) -> bool {
        !self.extensions.rounds.pending_reads.unstarted.is_empty()
    }

    /// Whether an entry of the leader's own term is committed: before that, it does not know all committed entries.
    pub(crate) fn has_committed_own_term(&self) -> bool {
        self.disk.log.term_at(self.commit_index) == Some(self.term())
    }

    /// Removes and returns the read that this leader has appended at an index, if there is one.
    pub(crate) fn take_logged_read(&mut self, index: u64) -> Option<PendingRead> {
        let logged = &mut self.extensions.rounds.pending_reads.by_log_index;
        let read = logged.get(&index)?.clone();
        logged.remove_mut(&index);
        Some(read)
    }

    /// Answers a read whose entry is being applied.
    pub(crate) fn answer_logged_read(&self, read: PendingRead, out: &mut Out) {
        self.answer(&rules::READ_FROM_LOG, read.key, read.request, out);
    }

    /// Continues the ReadIndex reads that no longer have to wait.
    pub(crate) fn answer_reads(&mut self, out: &mut Out) {
        let pending = &self.extensions.rounds.pending_reads;
        if self.role != Role::Leader || (pending.by_round.is_empty() && pending.unstarted.is_empty()) {
            return;
        }

        self.answer_confirmed_reads(out);
        if self.has_committed_own_term() {
            let unstarted = std::mem::take(&mut self.extensions.rounds.pending_reads.unstarted);
            for read in &unstarted {
                self.start_waiting_read(read.clone(), out);
            }
        }
    }

    /// Answers every read whose round a majority has answered. Its index has then been applied, because entries are
    /// applied as soon as they are committed.
    fn answer_confirmed_reads(&mut self, out: &mut Out) {
        let confirmed = self.confirmed_round(&out.world);
        while let Some((_, oldest)) = self.extensions.rounds.pending_reads.by_round.first()
            && oldest.round <= confirmed
        {
            let read = oldest.clone();
            self.extensions.rounds.pending_reads.by_round.remove_mut(&read.round);
            self.answer(&rules::READ_AFTER_ROUND, read.key, read.request, out);
        }
    }

    /// Starts the round of a read that was waiting for the leader's first commit.
    fn start_waiting_read(&mut self, mut read: PendingRead, out: &mut Out) {
        let format = out.world.config.format;
        if out.world.has_bug(&rules::LEADER_LOCAL_READ) && !format.reads_locally_before_first_commit() {
            return self.answer_unconfirmed(read.key, read.request, out);
        }

        read.index = self.start_read_index(&read.key, out);
        read.round = self.extensions.rounds.last;
        self.extensions.rounds.pending_reads.add(read);

        // A leader that is a majority by itself confirms a round by starting it.
        if format.confirms_reads_without_reply() {
            self.answer_confirmed_reads(out);
        }
    }

    /// Answers a read from this server's state machine, and gives `rule` as the reason.
    fn answer(&self, rule: &'static Rule, key: Key, request: u64, out: &mut Out) {
        let result = ReadResult::of(&key, &self.store);
        let value = result.value.clone();
        let last_write_index = result.last_write_index;
        out.reply_to_read(request, result);

        let reason = out.because(rule).reading_new(&STORE).with("key", key).with("value", value);
        reason.with_new_value("commit", self.commit_index, &COMMIT).reading_new(LOG.index(last_write_index));
    }

    /// `leader-local-read`: answers without a round of heartbeats.
    fn answer_unconfirmed(&self, key: Key, request: u64, out: &mut Out) {
        self.answer(&rules::READ_AFTER_ROUND, key, request, out);
        out.last_reason().violated_by(&rules::LEADER_LOCAL_READ);
    }

    /// The last round that a majority has answered, including the leader.
    pub(super) fn confirmed_round(&self, world: &World) -> u64 {
        let rounds = &self.extensions.rounds;
        self.reached_by_majority(
            |node| if node == self.id { rounds.last } else { rounds.answered.get(node) },
            world,
        )
    }
}
