//! Your Raft server. synod simulates the network, timers, crashes and clients. This file needs Rust 1.100 or later.
//!
//! Start with on_request_vote, and test it with: synod try "rustc -O raft.rs && ./raft"
//! The handlers follow Figure 2 of the Raft paper. Each call receives the node's whole state, so keep nothing between calls.
//!
//! Every message has a kind and "from". The other fields depend on its type:
//!   request_vote             term, last_log_index, last_log_term
//!   request_vote_response    term, vote_granted
//!   append_entries           term, prev_log_index, prev_log_term, entries, leader_commit
//!   append_entries_response  term, success, match_index (prev_log_index + number of entries; 0 if rejected)
//!
//! Each handler updates the state and returns a list of messages, which have "to" instead of "from". For example:
//!   Message { kind: "request_vote_response".into(), to: message.from.clone(), term: state.current_term, ..Message::default() }
//!
//! synod runs the timers and delivers any fields that you add to a message. It shows debug output when a test fails: eprintln!("here")
#![allow(unused, reason = "a handler need not use all of its parameters")]

use std::collections::BTreeMap;

#[derive(Clone, Debug, Default)]
struct Entry {
    term: u64,
    index: u64, // the first entry has index 1
    command: String,
}

/// The state of a node.
#[derive(Clone, Debug, Default)]
struct State {
    // Persistent state
    current_term: u64,         // initially 0
    voted_for: Option<String>, // the vote in the current term
    log: Vec<Entry>,
    // Volatile state: a new node is a follower with a commit index of 0.
    role: String, // "follower", "candidate" or "leader"
    commit_index: u64,
    votes_granted: Vec<String>,        // on a candidate: the nodes that voted for it, including itself
    next_index: BTreeMap<String, u64>, // on a leader: both maps have an item for every other node
    match_index: BTreeMap<String, u64>,
}

/// The fields of all kinds of messages. Each kind uses only some of them.
#[derive(Clone, Debug, Default)]
struct Message {
    kind: String,
    from: String,
    to: String,
    term: u64,
    last_log_index: u64,
    last_log_term: u64,
    vote_granted: bool,
    prev_log_index: u64,
    prev_log_term: u64,
    entries: Vec<Entry>,
    leader_commit: u64,
    success: bool,
    match_index: u64,
}

/// Return the state that survives a crash. It is saved before any message is sent.
fn persistent(state: &State) -> Disk {
    vec![
        ("current_term", state.current_term.write()),
        ("voted_for", state.voted_for.write()),
        ("log", state.log.write()),
    ]
}

/// The node restarts after a crash. Its state is that of a new node, except for the fields that persistent returned.
fn on_restart(me: &str, nodes: &[String], state: &mut State) -> Vec<Message> {
    Vec::new()
}

// The handlers begin here.

/// A candidate asks for this node's vote. Reply with request_vote_response.
fn on_request_vote(me: &str, nodes: &[String], state: &mut State, message: &Message) -> Vec<Message> {
    Vec::new()
}

/// A leader sends entries, or none as a heartbeat. Reply with append_entries_response.
fn on_append_entries(me: &str, nodes: &[String], state: &mut State, message: &Message) -> Vec<Message> {
    Vec::new()
}

/// No leader was heard in time. Start an election.
fn on_election_timeout(me: &str, nodes: &[String], state: &mut State) -> Vec<Message> {
    Vec::new()
}

/// A node grants or refuses its vote. Become leader with a majority.
fn on_request_vote_response(
    me: &str,
    nodes: &[String],
    state: &mut State,
    message: &Message,
) -> Vec<Message> {
    Vec::new()
}

/// This node is the leader. Send append_entries to every other node.
fn on_heartbeat_timeout(me: &str, nodes: &[String], state: &mut State) -> Vec<Message> {
    Vec::new()
}

/// A client sends a command. A leader appends it to its log and replicates it.
fn on_client_request(me: &str, nodes: &[String], state: &mut State, command: &str) -> Vec<Message> {
    Vec::new()
}

/// A follower accepts or rejects entries. Update its indexes, and commit what you can.
fn on_append_entries_response(
    me: &str,
    nodes: &[String],
    state: &mut State,
    message: &Message,
) -> Vec<Message> {
    Vec::new()
}

// The rest of this file connects your handlers to synod. You do not need to change it.
fn main() {
    for line in std::io::stdin().lines() {
        let asked = Value::parse(&line.unwrap());
        let (me, nodes, mut state) =
            (String::read(asked.get("me")), Vec::read(asked.get("nodes")), State::read(asked.get("state")));
        let (message, command) = (Message::read(asked.get("message")), String::read(asked.get("command")));
        let (kind, timer) = (String::read(asked.get("kind")), String::read(asked.get("timer")));
        let sent = match (kind.as_str(), timer.as_str(), message.kind.as_str()) {
            ("timeout", "heartbeat", _) => on_heartbeat_timeout(&me, &nodes, &mut state),
            ("timeout", ..) => on_election_timeout(&me, &nodes, &mut state),
            ("restart", ..) => on_restart(&me, &nodes, &mut state),
            ("client_request", ..) => on_client_request(&me, &nodes, &mut state, &command),
            (.., "request_vote") => on_request_vote(&me, &nodes, &mut state, &message),
            (.., "request_vote_response") => on_request_vote_response(&me, &nodes, &mut state, &message),
            (.., "append_entries") => on_append_entries(&me, &nodes, &mut state, &message),
            _ => on_append_entries_response(&me, &nodes, &mut state, &message),
        };
        respond(&state, &sent, &persistent(&state));
    }
}

object!(Entry: term index command);
object!(State: current_term voted_for log role commit_index votes_granted next_index match_index);
object!(Message: kind from to term last_log_index last_log_term vote_granted prev_log_index prev_log_term
    entries leader_commit success match_index);
