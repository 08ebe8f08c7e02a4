//! Your Paxos server. synod simulates the network, timers, crashes and clients. This file needs Rust 1.100 or later.
//!
//! Start with on_prepare, and test it with: synod try "rustc -O paxos.rs && ./paxos"
//! Each handler receives the node's whole state, updates it, and returns a list of messages to send. For example:
//!   Message { kind: "promise".into(), to: message.from.clone(), ballot: message.ballot.clone(), ..Message::default() }
//!
//! Every message has a kind, "from" and "ballot". The other fields depend on its kind:
//!   prepare   no other fields; asks for a promise to reject lower ballots
//!   promise   accepted_ballot, accepted_value: the last accepted proposal, or None
//!   accept    value: the proposed value (synod calls this message Propose)
//!   accepted  value
//!   nack      promised: an optional reply to a ballot that is too low
//!
//! synod shows your debug output when a test fails: eprintln!("here")
#![allow(unused, reason = "a handler need not use all of its parameters")]

/// Ballots can be compared with `<` and `==`. `None` is lower than every ballot.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Ballot {
    round: u64,
    proposer: String,
}

#[derive(Clone, Debug, Default)]
struct Proposer {
    phase: String, // "prepare", "propose" or "done"
    ballot: Ballot,
    value: String, // the value to propose, initially the client's
    wish: String,  // the value that the client requested
}

/// The state of a node.
#[derive(Clone, Debug, Default)]
struct State {
    // The acceptor
    promised: Option<Ballot>, // the highest ballot promised or accepted
    accepted_ballot: Option<Ballot>,
    accepted_value: Option<String>,
    // The proposer and learner
    highest_round: u64, // a new ballot needs a higher round; synod raises this to any round received or promised
    proposer: Option<Proposer>,
    promises: Vec<String>,           // the acceptors that promised the current ballot
    reported_ballot: Option<Ballot>, // the highest-numbered proposal in their promises
    reported_value: Option<String>,
    acceptances: Vec<String>, // the acceptors that accepted the current ballot
    decided: Option<String>,  // the chosen value, once it is known
}

/// The fields of all kinds of messages. Each kind uses only some of them.
#[derive(Clone, Debug, Default)]
struct Message {
    kind: String,
    from: String,
    to: String,
    ballot: Ballot,
    accepted_ballot: Option<Ballot>,
    accepted_value: Option<String>,
    value: String,
    promised: Option<Ballot>,
}

/// Return the state that survives a crash. It is saved before any message is sent.
fn persistent(state: &State) -> Disk {
    vec![
        ("promised", state.promised.write()),
        ("accepted_ballot", state.accepted_ballot.write()),
        ("accepted_value", state.accepted_value.write()),
        ("highest_round", state.highest_round.write()),
    ]
}

/// The node restarts after a crash. Its state is that of a new node, except for the fields that persistent returned.
fn on_restart(me: &str, nodes: &[String], state: &mut State) -> Vec<Message> {
    Vec::new()
}

// The handlers begin here.

/// A proposer asks for a promise. Reply with promise, unless a higher ballot was promised.
fn on_prepare(me: &str, nodes: &[String], state: &mut State, message: &Message) -> Vec<Message> {
    Vec::new()
}

/// A proposer proposes a value. Reply with accepted, unless a higher ballot was promised.
fn on_accept(me: &str, nodes: &[String], state: &mut State, message: &Message) -> Vec<Message> {
    Vec::new()
}

// Next, write the proposer. Until then, return left_to_synod() to let synod handle a step.
// Every node is also an acceptor, so send prepare and accept to yourself too.

/// A client asks this node to propose a value.
fn on_client_request(me: &str, nodes: &[String], state: &mut State, value: &str) -> Vec<Message> {
    left_to_synod()
}

/// No value was chosen in time. Retry with a higher ballot.
fn on_retry_timeout(me: &str, nodes: &[String], state: &mut State) -> Vec<Message> {
    left_to_synod()
}

/// An acceptor has promised a ballot. With a majority, propose a value.
fn on_promise(me: &str, nodes: &[String], state: &mut State, message: &Message) -> Vec<Message> {
    left_to_synod()
}

/// An acceptor has accepted a proposal. With a majority, its value is chosen.
fn on_accepted(me: &str, nodes: &[String], state: &mut State, message: &Message) -> Vec<Message> {
    left_to_synod()
}

/// The message holds the chosen value. A proposer sends it to the other nodes.
fn on_decide(me: &str, nodes: &[String], state: &mut State, message: &Message) -> Vec<Message> {
    left_to_synod()
}

/// An acceptor has promised a higher ballot.
fn on_nack(me: &str, nodes: &[String], state: &mut State, message: &Message) -> Vec<Message> {
    left_to_synod()
}

// The rest of this file connects your handlers to synod. You do not need to change it.
fn main() {
    for line in std::io::stdin().lines() {
        let asked = Value::parse(&line.unwrap());
        let (me, nodes) = (String::read(asked.get("me")), Vec::read(asked.get("nodes")));
        let (mut state, message) = (State::read(asked.get("state")), Message::read(asked.get("message")));
        let (kind, timer) = (String::read(asked.get("kind")), String::read(asked.get("timer")));
        let command = String::read(asked.get("command"));
        let sent = match (kind.as_str(), timer.as_str(), message.kind.as_str()) {
            (.., "prepare") => on_prepare(&me, &nodes, &mut state, &message),
            (.., "accept") => on_accept(&me, &nodes, &mut state, &message),
            ("restart", ..) => on_restart(&me, &nodes, &mut state),
            ("client_request", ..) => on_client_request(&me, &nodes, &mut state, &command),
            ("timeout", "retry", _) => on_retry_timeout(&me, &nodes, &mut state),
            (.., "promise") => on_promise(&me, &nodes, &mut state, &message),
            (.., "accepted") => on_accepted(&me, &nodes, &mut state, &message),
            (.., "decide") => on_decide(&me, &nodes, &mut state, &message),
            (.., "nack") => on_nack(&me, &nodes, &mut state, &message),
            _ => left_to_synod(),
        };
        match &sent[..] {
            [only] if only.kind == "left to synod" => println!("null"),
            _ => respond(&state, &sent, &persistent(&state)),
        }
    }
}

fn left_to_synod() -> Vec<Message> {
    vec![Message { kind: "left to synod".into(), ..Message::default() }]
}

object!(Ballot: round proposer);
object!(Proposer: phase ballot value wish);
object!(State: promised accepted_ballot accepted_value highest_round proposer promises reported_ballot
    reported_value acceptances decided);
object!(Message: kind from to ballot accepted_ballot accepted_value value promised);
