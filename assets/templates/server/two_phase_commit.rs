//! Your two-phase commit server. synod simulates the network, timers, crashes and clients. This file needs Rust 1.100 or later.
//!
//! Start with on_prepare, and test it with: synod try "rustc -O two_phase_commit.rs && ./two_phase_commit"
//! Each handler receives the node's whole state, updates it, and returns a list of messages to send. For example:
//!   Message { kind: "no".into(), to: message.from.clone(), transaction: message.transaction, ..Message::default() }
//!
//! Every message has a kind, "from" and "transaction" (a number). The other fields depend on its kind:
//!   prepare  text: the change to vote on, such as "balance-=30"
//!   yes, no  a participant's vote; a repeated prepare gets the same vote
//!   commit   all participants voted yes, so apply the change
//!   abort    discard the change
//!   done     acknowledges a commit (optional)
//!   inquire  a participant that voted yes asks for the outcome
//!
//! synod shows your debug output when a test fails: eprintln!("here")
#![allow(unused, reason = "a handler need not use all of its parameters")]

use std::collections::BTreeMap;

#[derive(Clone, Copy, Debug, Default)]
struct Prepared {
    transaction: u64,
    change: i64,
}

#[derive(Clone, Debug, Default)]
struct Open {
    participants: Vec<String>,
    yes: Vec<String>,
}

/// The state of a node.
#[derive(Clone, Debug, Default)]
struct State {
    /// The balance must never be negative.
    balance: i64,
    /// The transaction in doubt, if any. It locks the account.
    prepared: Option<Prepared>,
    /// The status of each transaction: "yes", "no", "commit" or "abort". For the coordinator: "open", "commit" or "abort".
    transactions: BTreeMap<u64, String>,
    /// On the coordinator: the undecided transactions.
    open: BTreeMap<u64, Open>,
}

/// The fields of all kinds of messages. Each kind uses only some of them.
#[derive(Clone, Debug, Default)]
struct Message {
    kind: String,
    from: String,
    to: String,
    transaction: u64,
    text: String,
}

/// Parses a change: "balance-=30" is -30.
fn change(text: &str) -> i64 {
    let by: i64 = text.split_once('=').unwrap().1.parse().unwrap();
    if text.contains("-=") {
        -by
    } else {
        by
    }
}

/// Return the state that survives a crash. It is saved before any message is sent.
fn persistent(me: &str, state: &State) -> Disk {
    if me == "n1" {
        // With presumed abort, the coordinator needs to remember only its commits.
        let mut commits = state.transactions.clone();
        commits.retain(|_, status| status == "commit");
        return vec![("transactions", commits.write())];
    }
    vec![
        ("balance", state.balance.write()),
        ("prepared", state.prepared.write()),
        ("transactions", state.transactions.write()),
    ]
}

/// The node restarts after a crash. Its state is that of a new node, except for the fields that persistent returned.
fn on_restart(me: &str, nodes: &[String], state: &mut State) -> Vec<Message> {
    Vec::new()
}

// The handlers begin here.

/// The coordinator asks for a vote on a change. Reply with yes or no.
fn on_prepare(me: &str, nodes: &[String], state: &mut State, message: &Message) -> Vec<Message> {
    Vec::new()
}

/// The transaction has committed. Apply the change.
fn on_commit(me: &str, nodes: &[String], state: &mut State, message: &Message) -> Vec<Message> {
    Vec::new()
}

/// The transaction was aborted. Discard the change.
fn on_abort(me: &str, nodes: &[String], state: &mut State, message: &Message) -> Vec<Message> {
    Vec::new()
}

/// This participant voted yes but has not learned the outcome. The coordinator is n1.
fn on_inquire_timeout(me: &str, nodes: &[String], state: &mut State) -> Vec<Message> {
    Vec::new()
}

// Next, write the coordinator. Until then, return left_to_synod() to let synod handle a step.
// The coordinator is n1. Participants ignore client requests.

/// A client requests a transaction, such as "n2-=30 n3+=30". Use the given number as its id.
fn on_client_request(
    me: &str,
    nodes: &[String],
    state: &mut State,
    command: &str,
    number: u64,
) -> Vec<Message> {
    left_to_synod()
}

/// A participant votes yes. Commit once all have.
fn on_yes(me: &str, nodes: &[String], state: &mut State, message: &Message) -> Vec<Message> {
    left_to_synod()
}

/// A participant votes no, which aborts the transaction.
fn on_no(me: &str, nodes: &[String], state: &mut State, message: &Message) -> Vec<Message> {
    left_to_synod()
}

/// A participant in doubt asks for the outcome.
fn on_inquire(me: &str, nodes: &[String], state: &mut State, message: &Message) -> Vec<Message> {
    left_to_synod()
}

/// Some votes did not arrive in time.
fn on_patience_timeout(me: &str, nodes: &[String], state: &mut State) -> Vec<Message> {
    left_to_synod()
}

/// A participant acknowledges a commit.
fn on_done(me: &str, nodes: &[String], state: &mut State, message: &Message) -> Vec<Message> {
    left_to_synod()
}

// The rest of this file connects your handlers to synod. You do not need to change it.
fn main() {
    for line in std::io::stdin().lines() {
        let asked = Value::parse(&line.unwrap());
        let (me, nodes) = (String::read(asked.get("me")), Vec::read(asked.get("nodes")));
        let (mut state, message) = (State::read(asked.get("state")), Message::read(asked.get("message")));
        let (kind, timer) = (String::read(asked.get("kind")), String::read(asked.get("timer")));
        let (command, number) = (String::read(asked.get("command")), u64::read(asked.get("number")));
        let sent = match (kind.as_str(), timer.as_str(), message.kind.as_str()) {
            (.., "prepare") => on_prepare(&me, &nodes, &mut state, &message),
            (.., "commit") => on_commit(&me, &nodes, &mut state, &message),
            (.., "abort") => on_abort(&me, &nodes, &mut state, &message),
            ("timeout", "inquire", _) => on_inquire_timeout(&me, &nodes, &mut state),
            ("restart", ..) => on_restart(&me, &nodes, &mut state),
            ("client_request", ..) => on_client_request(&me, &nodes, &mut state, &command, number),
            (.., "yes") => on_yes(&me, &nodes, &mut state, &message),
            (.., "no") => on_no(&me, &nodes, &mut state, &message),
            (.., "inquire") => on_inquire(&me, &nodes, &mut state, &message),
            ("timeout", "patience", _) => on_patience_timeout(&me, &nodes, &mut state),
            (.., "done") => on_done(&me, &nodes, &mut state, &message),
            _ => left_to_synod(),
        };
        match &sent[..] {
            [only] if only.kind == "left to synod" => println!("null"),
            _ => respond(&state, &sent, &persistent(&me, &state)),
        }
    }
}

fn left_to_synod() -> Vec<Message> {
    vec![Message { kind: "left to synod".into(), ..Message::default() }]
}

object!(Prepared: transaction change);
object!(Open: participants yes);
object!(State: balance prepared transactions open);
object!(Message: kind from to transaction text);
