//! Parses the response of an external Raft server. A misspelled or mistyped field is an error that names the field.
//!
//! A response has the node's new `state`, the messages that it has `sent`, and optionally what it has written to
//! `disk`. `AnswerFields` wraps a JSON object, and reads its fields with their types.

use crate::conformance::{NO_ROUND, NO_SERIAL, NO_TRANSFER, RecordedState};
use crate::model::{Diagnostic, Entry, ErrorKind, Log, NodeId, PerNode, ProgramError};
use crate::protocol::Input;
use crate::protocol::external::{AnswerFields, Stimulus, handles_restart, is_zero_value};
use crate::protocol::raft::message::{AppendEntries, AppendEntriesReply, Message, RequestVote};
use crate::protocol::raft::{ELECTION, Raft, Role};
use serde_json::{Map, Value, json};

/// The message types of Figure 2. The others belong to extensions, which external servers do not implement.
const MESSAGE_TYPES: [&str; 4] =
    ["request_vote", "request_vote_response", "append_entries", "append_entries_response"];

/// The input of a step, as far as the received message does not say.
#[derive(Debug)]
pub(super) enum StepInput {
    ElectionTimeout,
    Command(String),
    Restart,
    Other,
}

impl StepInput {
    pub fn of(stimulus: &Stimulus<Raft>) -> StepInput {
        match stimulus {
            Stimulus::Input(Input::Request(command, _)) => StepInput::Command(command.to_string()),
            Stimulus::Input(Input::Timeout(timer, _)) if **timer == ELECTION => StepInput::ElectionTimeout,
            Stimulus::Input(_) => StepInput::Other,
            Stimulus::Restart => StepInput::Restart,
        }
    }

    /// Like [`StepInput::of`], for the JSON request that describes the stimulus.
    fn of_request(request: &Value) -> StepInput {
        if let Some(command) = request["command"].as_str() {
            StepInput::Command(command.into())
        } else if request["timer"] == ELECTION.name {
            StepInput::ElectionTimeout
        } else if request["kind"] == "restart" {
            StepInput::Restart
        } else {
            StepInput::Other
        }
    }
}

/// One step of an external server.
#[derive(Debug)]
pub(super) struct Response {
    pub input: StepInput,
    pub state: RecordedState,
    /// The state that the server persisted, if it reports that separately.
    pub persisted_state: Option<RecordedState>,
    pub sent: Vec<(NodeId, Message)>,
    /// Whether the received message is an AppendEntries reply with more information than Figure 2 gives it.
    pub has_backtracking_hints: bool,
    pub handles_restart: bool,
}

impl Response {
    pub fn read(request: &Value, response: &Value) -> Result<Response, Diagnostic> {
        let me = AnswerFields(request).node("me")?;
        let mut state = read_state(&AnswerFields(&response["state"]), me)?;
        if state.role == Role::Leader {
            let nodes = AnswerFields(request).nodes("nodes")?;
            state.fill_in_match_index(nodes.iter().filter(|node| *node != me));
        }

        let mut sent = Vec::new();
        for message in response["sent"].as_array().into_iter().flatten() {
            sent.push(read_message(&AnswerFields(message), &state.log)?);
        }

        let persisted_state = match response["disk"].as_object() {
            Some(persisted) => {
                Some(read_state(&AnswerFields(&whole_disk(persisted, request, response)), me)?)
            }
            None => None,
        };

        Ok(Response {
            input: StepInput::of_request(request),
            state,
            persisted_state,
            sent,
            has_backtracking_hints: has_hints(&request["message"]),
            handles_restart: handles_restart(response),
        })
    }
}

/// Completes a server's `disk`. A field that is left out is lost in a crash if the server handles restarts, and
/// otherwise keeps the value that it had before this step.
fn whole_disk(persisted: &Map<String, Value>, request: &Value, response: &Value) -> Value {
    let mut disk = if handles_restart(response) {
        json!({"role": "follower", "current_term": 0, "commit_index": 0})
    } else {
        request["state"].clone()
    };
    for (name, value) in persisted {
        disk[name] = value.clone();
    }
    disk
}

/// Whether a message is an AppendEntries reply with more information than Figure 2 gives it.
fn has_hints(message: &Value) -> bool {
    let Some(fields) = message.as_object() else { return false };
    if message["type"] != "append_entries_response" {
        return false;
    }

    for (name, value) in fields {
        let is_standard = match name.as_str() {
            "type" | "from" | "term" | "success" => true,
            "match_index" => message["success"] == true,
            _ => false,
        };
        if !is_standard && !is_zero_value(value) {
            return true;
        }
    }
    false
}

/// Reads the state of the node `me`.
fn read_state(state: &AnswerFields<'_>, me: NodeId) -> Result<RecordedState, Diagnostic> {
    // The name of a role may have a prefix, as in `StateLeader`.
    let name = state.text("role")?.unwrap_or_default().to_lowercase();
    let mut roles = [Role::Follower, Role::Candidate, Role::Leader].into_iter();
    let role = roles.find(|role| name.ends_with(role.name())).ok_or_else(|| state.invalid_field("role"))?;

    let vote = match state.text("voted_for")?.as_deref() {
        None | Some("" | "-1") => None,
        Some(_) => Some(state.node("voted_for")?),
    };
    Ok(RecordedState {
        role,
        term: state.number("current_term")?,
        vote,
        log: with_entries(Log::default(), state, "log")?,
        commit: state.number("commit_index")?,
        votes: Some(state.nodes("votes_granted")?),
        next_index: Some(read_peer_indexes(state, "next_index", me)?),
        match_index: Some(read_peer_indexes(state, "match_index", me)?),
    })
}

/// Reads a map from nodes to indexes. An item for the node itself is ignored.
fn read_peer_indexes(
    state: &AnswerFields<'_>,
    name: &'static str,
    me: NodeId,
) -> Result<Box<PerNode>, Diagnostic> {
    let mut indexes = Box::<PerNode>::default();
    for (node, index) in raw_field(state, name).as_object().into_iter().flatten() {
        let node: NodeId = node.parse().map_err(|_| state.invalid_field(name))?;
        let index = index.as_u64().ok_or_else(|| state.invalid_field(name))?;
        if node != me {
            indexes.set(node, index);
        }
    }
    Ok(indexes)
}

/// Appends the entries in a field to a log.
fn with_entries(mut log: Log, fields: &AnswerFields<'_>, name: &'static str) -> Result<Log, Diagnostic> {
    let list = raw_field(fields, name);
    if !list.is_array() && !list.is_null() {
        return Err(fields.invalid_field(name));
    }
    for entry in list.as_array().into_iter().flatten() {
        if !entry.is_object() {
            return Err(fields.invalid_field(name));
        }

        let entry = AnswerFields(entry);
        let expected_index = log.last_index() + 1;
        if let Some(index) = raw_field(&entry, "index").as_u64()
            && index != expected_index
        {
            let error = Diagnostic::from_key("written.entry-index").with("name", String::from(name));
            return Err(error.with("actual", index).with("expected", expected_index));
        }

        // Some languages cannot tell a missing string from an empty one.
        let command = entry.text("command")?.filter(|command| !command.is_empty()).map(Into::into);
        log.push(Entry { term: entry.number("term")?, command, request_number: NO_SERIAL });
    }
    Ok(log)
}

/// Reads a sent message with its receiver. `log` is the log of the sender.
fn read_message(fields: &AnswerFields<'_>, log: &Log) -> Result<(NodeId, Message), Diagnostic> {
    let term = fields.number("term")?;
    let message = match fields.text("type")?.unwrap_or_default().as_str() {
        "request_vote" => Message::RequestVote(RequestVote {
            term,
            last_log_index: fields.number("last_log_index")?,
            last_log_term: read_log_term(fields, "last_log_term")?,
            is_transfer: NO_TRANSFER,
        }),
        "request_vote_response" => Message::VoteReply { term, vote_granted: fields.flag("vote_granted")? },
        "append_entries" => Message::AppendEntries(read_append_entries(fields, term, log)?),
        "append_entries_response" => {
            let success = fields.flag("success")?;
            let match_index = if success { fields.number("match_index")? } else { 0 };
            Message::AppendReply(AppendEntriesReply::new(term, success, match_index, NO_ROUND))
        }
        other => return Err(Diagnostic::unknown_word("written.type", other, MESSAGE_TYPES)),
    };
    Ok((fields.node("to")?, message))
}

fn read_append_entries(
    fields: &AnswerFields<'_>,
    term: u64,
    leader_log: &Log,
) -> Result<AppendEntries, Diagnostic> {
    let prev_log_index = fields.number("prev_log_index")?;
    if prev_log_index > leader_log.last_index() {
        let error = Diagnostic::from_key("written.beyond-log")
            .of_kind(ErrorKind::Program(ProgramError::BeyondLog))
            .with("actual", prev_log_index);
        return Err(error.with("last", leader_log.last_index()));
    }

    // In synod, the entries of a message are a slice of a whole log.
    let whole_log = with_entries(leader_log.up_to(prev_log_index), fields, "entries")?;
    Ok(AppendEntries {
        term,
        prev_log_term: read_log_term(fields, "prev_log_term")?,
        entries: whole_log.slice(prev_log_index, whole_log.last_index()),
        leader_commit: fields.number("leader_commit")?,
        round: NO_ROUND,
    })
}

/// Reads the term of a log entry. Some servers use -1 for an empty log.
fn read_log_term(fields: &AnswerFields<'_>, name: &'static str) -> Result<u64, Diagnostic> {
    if *raw_field(fields, name) == -1 { Ok(0) } else { fields.number(name) }
}

/// A field as plain JSON, which is `null` if it is missing.
fn raw_field<'a>(AnswerFields(object): &AnswerFields<'a>, name: &str) -> &'a Value {
    &object[name]
}
