//! Reads a response that is already in the standard form, without building a JSON tree.
//!
//! A search reads hundreds of thousands of responses, and nearly all of them are in this form. Anything else, including
//! every mistake, is left to [`super::response`]. A test checks that the two agree.
//!
//! In the standard form, every field has its documented name and type, and there are no other fields. The structs below
//! mirror that JSON.

use super::response::{Response, StepInput};
use crate::conformance::{NO_ROUND, NO_SERIAL, NO_TRANSFER, RecordedState};
use crate::model::{Entry, Log, NodeId, NodeSet, PerNode};
use crate::protocol::external::MAX_NUMBER;
use crate::protocol::raft::message::{AppendEntries, AppendEntriesReply, Message, RequestVote};
use crate::protocol::raft::{Raft, Role};
use serde::Deserialize;
use std::collections::BTreeMap;

/// A term or an index that is not too large.
#[derive(Clone, Copy, Deserialize)]
#[serde(try_from = "u64")]
struct Number {
    value: u64,
}

impl TryFrom<u64> for Number {
    type Error = u64;

    fn try_from(number: u64) -> Result<Number, u64> {
        if number <= MAX_NUMBER { Ok(Number { value: number }) } else { Err(number) }
    }
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct StandardResponse<'a> {
    #[serde(borrow)]
    state: State<'a>,
    sent: Vec<SentMessage<'a>>,
    disk: Option<Disk<'a>>,
    #[serde(default)]
    handles_restart: bool,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct State<'a> {
    role: &'a str,
    current_term: Number,
    /// It may be `null`, but not missing.
    #[serde(deserialize_with = "Option::deserialize")]
    voted_for: Option<&'a str>,
    log: Vec<LogEntry<'a>>,
    commit_index: Number,
    votes_granted: Vec<&'a str>,
    next_index: BTreeMap<&'a str, Number>,
    match_index: BTreeMap<&'a str, Number>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Disk<'a> {
    current_term: Number,
    #[serde(borrow, deserialize_with = "Option::deserialize")]
    voted_for: Option<&'a str>,
    log: Vec<LogEntry<'a>>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct LogEntry<'a> {
    term: Number,
    index: Number,
    command: Option<&'a str>,
}

/// The fields of all four types of message.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct SentMessage<'a> {
    r#type: &'a str,
    to: &'a str,
    term: Number,
    #[serde(default, deserialize_with = "present")]
    last_log_index: Option<Number>,
    #[serde(default, deserialize_with = "present")]
    last_log_term: Option<Number>,
    #[serde(default, deserialize_with = "present")]
    vote_granted: Option<bool>,
    #[serde(default, deserialize_with = "present")]
    prev_log_index: Option<Number>,
    #[serde(default, deserialize_with = "present")]
    prev_log_term: Option<Number>,
    #[serde(default, deserialize_with = "present")]
    entries: Option<Vec<LogEntry<'a>>>,
    #[serde(default, deserialize_with = "present")]
    leader_commit: Option<Number>,
    #[serde(default, deserialize_with = "present")]
    success: Option<bool>,
    #[serde(default, deserialize_with = "present")]
    match_index: Option<Number>,
}

/// Reads a field that may be missing, but not `null`.
fn present<'de, D: serde::Deserializer<'de>, T: Deserialize<'de>>(field: D) -> Result<Option<T>, D::Error> {
    T::deserialize(field).map(Some)
}

/// Reads the response to a request whose message has no extra fields. Returns `None` unless it is in the standard form.
pub(super) fn read(text: &str, before: &Raft, input: StepInput, nodes: NodeSet) -> Option<Response> {
    let StandardResponse { state, mut sent, disk, handles_restart } = serde_json::from_str(text).ok()?;

    let state = read_state(&state, before, nodes)?;
    let disk = match disk {
        Some(disk) => Some(read_disk(&disk, &state.log)?),
        None => None,
    };

    sent.sort_by_key(|message| message.to);
    let sent =
        sent.into_iter().map(|message| read_message(message, &state.log, nodes)).collect::<Option<_>>()?;
    Some(Response {
        input,
        state,
        persisted_state: disk,
        sent,
        has_backtracking_hints: false,
        handles_restart,
    })
}

fn read_state(raw: &State<'_>, before: &Raft, nodes: NodeSet) -> Option<RecordedState> {
    let roles = [Role::Follower, Role::Candidate, Role::Leader];
    let role = roles.into_iter().find(|role| role.name() == raw.role)?;
    let votes = raw.votes_granted.iter().map(|name| name.parse().ok()).collect::<Option<_>>()?;
    let next_index = read_peer_indexes(&raw.next_index, before.id)?;
    let match_index = read_peer_indexes(&raw.match_index, before.id)?;

    let mut state = RecordedState {
        role,
        term: raw.current_term.value,
        vote: raw.voted_for.map(str::parse).transpose().ok()?,
        log: with_entries(Log::default(), &raw.log, &before.disk.log)?,
        commit: raw.commit_index.value,
        votes: Some(votes),
        next_index: Some(next_index),
        match_index: Some(match_index),
    };
    if role == Role::Leader {
        state.fill_in_match_index(nodes.iter().filter(|node| *node != before.id));
    }
    Some(state)
}

fn read_disk(raw: &Disk<'_>, log_in_memory: &Log) -> Option<RecordedState> {
    Some(RecordedState {
        term: raw.current_term.value,
        vote: raw.voted_for.map(str::parse).transpose().ok()?,
        log: with_entries(Log::default(), &raw.log, log_in_memory)?,
        ..RecordedState::default()
    })
}

/// Reads a map from nodes to indexes. An item for the node itself is ignored.
fn read_peer_indexes(numbers: &BTreeMap<&str, Number>, me: NodeId) -> Option<Box<PerNode>> {
    let mut indexes = Box::<PerNode>::default();
    for (name, index) in numbers {
        if *name != me.name() {
            indexes.set(name.parse().ok()?, index.value);
        }
    }
    Some(indexes)
}

/// Appends entries to a log, which must be a prefix of `similar`. As long as the entries equal those of `similar`, the
/// result shares their memory.
fn with_entries(mut log: Log, entries: &[LogEntry<'_>], similar: &Log) -> Option<Log> {
    let mut is_still_prefix = true;
    for entry in entries {
        let index = entry.index.value;
        if index != log.last_index() + 1 {
            return None;
        }

        let term = entry.term.value;
        let command = entry.command.filter(|command| !command.is_empty());
        is_still_prefix &= similar.entry(index).is_some_and(|other| {
            other.term == term && other.command_text() == command && other.request_number == NO_SERIAL
        });
        if is_still_prefix {
            log = similar.up_to(index);
        } else {
            log.push(Entry { term, command: command.map(Into::into), request_number: NO_SERIAL });
        }
    }
    Some(log)
}

/// Converts a message, and returns it with its receiver. `log` is the log of its sender.
fn read_message(mut sent: SentMessage<'_>, log: &Log, nodes: NodeSet) -> Option<(NodeId, Message)> {
    let message = match sent.r#type {
        "request_vote" => Message::RequestVote(sent.take_request_vote()?),
        "request_vote_response" => {
            Message::VoteReply { term: sent.term.value, vote_granted: sent.vote_granted.take()? }
        }
        "append_entries" => Message::AppendEntries(sent.take_append_entries(log)?),
        "append_entries_response" => Message::AppendReply(sent.take_append_reply()?),
        _ => return None,
    };

    // A field that is left over has to be delivered with the message, which only the general reader does.
    if sent.has_fields_left() {
        return None;
    }

    let to = nodes.iter().find(|node| node.name() == sent.to)?;
    Some((to, message))
}

/// Each `take_` method removes the fields that it uses.
impl SentMessage<'_> {
    fn take_request_vote(&mut self) -> Option<RequestVote> {
        Some(RequestVote {
            term: self.term.value,
            last_log_index: self.last_log_index.take()?.value,
            last_log_term: self.last_log_term.take()?.value,
            is_transfer: NO_TRANSFER,
        })
    }

    fn take_append_entries(&mut self, leader_log: &Log) -> Option<AppendEntries> {
        let prev_log_index = self.prev_log_index.take()?.value;
        if prev_log_index > leader_log.last_index() {
            return None;
        }

        let whole_log = with_entries(leader_log.up_to(prev_log_index), &self.entries.take()?, leader_log)?;
        Some(AppendEntries {
            term: self.term.value,
            prev_log_term: self.prev_log_term.take()?.value,
            entries: whole_log.slice(prev_log_index, whole_log.last_index()),
            leader_commit: self.leader_commit.take()?.value,
            round: NO_ROUND,
        })
    }

    fn take_append_reply(&mut self) -> Option<AppendEntriesReply> {
        let success = self.success.take()?;
        let match_index = self.match_index.take().map_or(0, |index| index.value);

        // In a rejection, an index is a hint that has to be delivered with the message.
        if !success && match_index > 0 {
            return None;
        }
        Some(AppendEntriesReply::new(self.term.value, success, match_index, NO_ROUND))
    }

    fn has_fields_left(&self) -> bool {
        self.last_log_index.is_some()
            || self.last_log_term.is_some()
            || self.vote_granted.is_some()
            || self.prev_log_index.is_some()
            || self.prev_log_term.is_some()
            || self.entries.is_some()
            || self.leader_commit.is_some()
            || self.success.is_some()
            || self.match_index.is_some()
    }
}

#[cfg(test)]
mod tests;
