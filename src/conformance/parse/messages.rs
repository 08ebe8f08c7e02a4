//! Converts the messages in a trace to those of synod's Raft: the three RPCs of the paper, and their replies.
//!
//! In synod, the entries of a message are a slice of a whole log, and a snapshot contains the log that it replaces. A
//! trace names only the last of those earlier entries, so they are looked up in the logs of the nodes.

use super::line::TraceMessage;
use super::reader::{SnapshotCache, TraceReader};
use super::{entries, gaps, names};
use crate::conformance::{NO_ROUND, NO_TRANSFER};
use crate::model::{Diagnostic, Log, NodeId, RandomSource, Store};
use crate::protocol::raft::message::{
    AppendEntries, AppendEntriesReply, InstallSnapshot, Message, RequestVote, Snapshot,
};

/// The sender and the receiver of a message.
#[derive(Clone, Copy)]
pub(super) struct Route {
    pub from: NodeId,
    pub to: NodeId,
}

impl TraceReader {
    /// Converts a message. Returns `None` if its type is not one of the paper's.
    pub(super) fn read_message(
        &mut self,
        raw: &TraceMessage<'_>,
        route: Route,
    ) -> Result<Option<Message>, Diagnostic> {
        let Some(message_type) = names::message_type(raw.kind.text()) else { return Ok(None) };
        gaps::check_entry_fields(raw, message_type)?;

        let message = match message_type {
            "request_vote" => Message::RequestVote(self.read_request_vote(raw)),
            "request_vote_response" => {
                Message::VoteReply { term: raw.term.or_zero(), vote_granted: raw.vote_granted.is_set() }
            }
            "append_entries" => Message::AppendEntries(self.read_append_entries(raw, route)?),
            "install_snapshot" => Message::InstallSnapshot(self.read_install_snapshot(raw, route)?),
            reply_type => Message::AppendReply(self.read_append_reply(raw, reply_type, route)),
        };
        Ok(Some(message))
    }

    fn read_request_vote(&mut self, raw: &TraceMessage<'_>) -> RequestVote {
        RequestVote {
            term: raw.term.or_zero(),
            last_log_index: self.read_last_index(raw.last_log_index).unwrap_or(0),
            last_log_term: raw.last_log_term.or_zero(),
            is_transfer: NO_TRANSFER,
        }
    }

    fn read_append_entries(
        &mut self,
        raw: &TraceMessage<'_>,
        route: Route,
    ) -> Result<AppendEntries, Diagnostic> {
        let leader_commit = self.read_last_index(raw.leader_commit).unwrap_or(0);
        let prev_log_index = self.read_last_index(raw.prev_log_index).unwrap_or(0);
        let prev_log_term = raw.prev_log_term.or_zero();
        let listed = raw.entries.as_deref().unwrap_or_default();

        let mut log = self.log_with_entry(prev_log_index, prev_log_term, route)?;
        entries::write_after(&mut log, prev_log_index, listed, &self.nodes)?;
        let entries = log.slice(prev_log_index, prev_log_index + listed.len() as u64);

        Ok(AppendEntries { term: raw.term.or_zero(), prev_log_term, entries, leader_commit, round: NO_ROUND })
    }

    fn read_install_snapshot(
        &mut self,
        raw: &TraceMessage<'_>,
        route: Route,
    ) -> Result<InstallSnapshot, Diagnostic> {
        let last_index = self.read_last_index(raw.last_included_index).unwrap_or(0);
        let last_term = raw.last_included_term.or_zero();

        // The entries may have been compacted before the trace began.
        let is_known = self.nodes.iter().any(|node| node.state.log.term_at(last_index) == Some(last_term));
        self.recording.has_unknown_entries |= self.recording.starts_mid_run && !is_known;

        let log = self.log_with_entry(last_index, last_term, route)?.up_to(last_index);
        let store = self.snapshot_cache.store_after(&log);
        let snapshot = Snapshot { log, store, ..Snapshot::default() };
        Ok(InstallSnapshot { term: raw.term.or_zero(), snapshot: snapshot.into(), round: NO_ROUND })
    }

    /// Converts the reply to an AppendEntries or an InstallSnapshot. Synod has one message for both.
    fn read_append_reply(
        &self,
        raw: &TraceMessage<'_>,
        reply_type: &str,
        route: Route,
    ) -> AppendEntriesReply {
        let success = raw.success.is_set() || reply_type == "install_snapshot_response";
        let match_index = if !success {
            0
        } else if let Some(recorded) = self.indexes.convert(raw.match_index) {
            recorded
        } else {
            // The paper's reply has no index, so it is inferred from the logs of the two nodes.
            self.log_of(route.from).common_prefix_len(self.log_of(route.to))
        };
        AppendEntriesReply::new(raw.term.or_zero(), success, match_index, NO_ROUND)
    }

    /// A log that has the entry with this index and term, preferably the sender's or the receiver's. Logs with the same
    /// entry are equal up to it (§5.3).
    fn log_with_entry(&mut self, index: u64, term: u64, route: Route) -> Result<Log, Diagnostic> {
        let preferred_logs = [self.log_of(route.from), self.log_of(route.to)];
        let all_logs = self.nodes.iter().map(|node| &node.state.log);
        if let Some(log) =
            preferred_logs.into_iter().chain(all_logs).find(|log| log.term_at(index) == Some(term))
        {
            return Ok(log.clone());
        }

        // No node has the entry, so the sender's log is extended with placeholders.
        let mut log = self.log_of(route.from).up_to(index.saturating_sub(1));
        self.placeholders.pad_log(&mut log, index, term)?;
        Ok(log)
    }
}

impl SnapshotCache {
    /// The state machine after all entries of a log.
    fn store_after(&mut self, log: &Log) -> Store {
        let continues_cached_log = self.log.common_prefix_len(log) >= self.log.last_index();
        if !continues_cached_log {
            *self = SnapshotCache::default();
        }

        for (index, entry) in log.slice(self.log.last_index(), log.last_index()).to_vec() {
            let Some(command) = &entry.command else { continue };
            // A command may ask for a random value. A trace does not show the store, so any fixed source will do.
            let randomness = RandomSource { seed: 0, node: NodeId::FIRST, command_index: index };
            self.store.write(command, randomness);
        }
        self.log = log.clone();
        self.store.clone()
    }
}
