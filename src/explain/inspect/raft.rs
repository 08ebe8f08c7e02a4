//! Raft in the inspector: the state and the receivers' checks of Figure 2.

use super::message::{Comparison, number, renamed};
use super::node::read;
use super::{Guide, Variable};
use crate::model::{AnyEnvelope, Datum, NodeFacts, NodeId, UiText};
use crate::protocol::raft::fields::{COMMIT, LAST_APPLIED, LEADER, LOG, MATCH, NEXT, STORE, TERM, VOTES};
use crate::protocol::raft::message::{APPEND_REPLY, PREVOTE, PREVOTE_REPLY, VOTE, VOTE_REPLY};
use crate::protocol::raft::{Raft, Role, fields};
use std::cmp::Ordering;

pub(super) static GUIDE: Guide = Guide { fields: message_fields, compare, persistent, volatile };

fn persistent(node: &NodeFacts) -> Vec<Variable> {
    let mut variables = read(
        node,
        &[("inspect.name.current-term", &TERM), ("field.vote", &fields::VOTE), ("field.log", &LOG)],
    );
    if let Some(snapshot) = node.state_as::<Raft>().disk.snapshot() {
        variables.push(Variable::new("field.snapshot", snapshot));
    }
    variables
}

fn volatile(node: &NodeFacts) -> Vec<Variable> {
    let raft: &Raft = node.state_as();
    let mut variables = vec![Variable::new("field.role", node.status.role_key)];

    variables.extend(match raft.role {
        Role::Follower => read(node, &[("inspect.name.known-leader", &LEADER)]),
        Role::Candidate => read(node, &[("field.votes", &VOTES)]),
        Role::Leader => read(node, &[("field.next", &NEXT), ("field.match", &MATCH)]),
    });
    if raft.is_prevoting() {
        variables.push(Variable::new("field.prevotes", raft.extensions.prevotes));
    }

    let common = [
        ("field.commit", &COMMIT),
        ("inspect.name.last-applied", &LAST_APPLIED),
        ("inspect.name.state-machine", &STORE),
    ];
    variables.extend(read(node, &common));
    variables
}

/// The paper's candidateId is the sender, which the simulator keeps in the envelope.
fn message_fields(message: &dyn AnyEnvelope) -> Vec<(&'static str, Datum)> {
    let mut fields = renamed(message, &[("question", "attempt"), ("store", "data")]);
    if *message.kind() == VOTE {
        fields.insert(1, ("candidate_id", message.from().into()));
    }
    fields
}

fn compare(field: &str, message: &dyn AnyEnvelope, receiver: &NodeFacts) -> Option<Comparison> {
    let raft: &Raft = receiver.state_as();
    let from = message.from();
    let role = || Comparison::with("field.role", receiver.status.role_key);
    let of_sender = |key: &'static str| UiText::plain(key).with("node", from);

    let comparison = match field {
        "term" => compare_term(message, raft)?,
        "candidate_id" => compare_vote(from, number(message, "term")?, raft),
        "last_log_index" => compare_last_index(message, raft)?,
        "last_log_term" => compare_last_term(number(message, field)?, raft),
        "prev_log_index" => compare_previous_index(number(message, field)?, raft),
        "prev_log_term" => compare_previous_term(message, raft)?,
        "entries" => find_conflict(message, raft)?,
        "leader_commit" | "last_included_index" => Comparison::with("field.commit", raft.commit_index),
        "last_included_term" => term_at(number(message, "last_included_index")?, raft)?,

        // A reply counts only in the role that has asked for it.
        "vote_granted" if *message.kind() == PREVOTE_REPLY => {
            Comparison::with("field.prevotes", raft.extensions.prevotes)
        }
        "vote_granted" if raft.role == Role::Candidate => Comparison::with("field.votes", raft.votes_granted),
        "success" if raft.next_index.has(from) => {
            Comparison::with(of_sender("inspect.name.next-of"), raft.next_index.get(from))
        }
        "match_index" if raft.match_index.has(from) => {
            Comparison::with(of_sender("inspect.name.match-of"), raft.match_index.get(from))
        }
        "vote_granted" => role().fails("inspect.check.not-candidate"),
        "success" if raft.role != Role::Leader => role().fails("inspect.check.not-leader"),
        _ => return None,
    };
    Some(comparison)
}

fn compare_term(message: &dyn AnyEnvelope, raft: &Raft) -> Option<Comparison> {
    let own = Comparison::with("inspect.name.current-term", raft.term());
    // A pre-vote is about a term that has not begun, and is never rejected as stale.
    if [&PREVOTE, &PREVOTE_REPLY].contains(&message.kind()) {
        return Some(own);
    }

    let is_reply = [&VOTE_REPLY, &APPEND_REPLY].contains(&message.kind());
    Some(match number(message, "term")?.cmp(&raft.term()) {
        Ordering::Less => own.fails("inspect.check.older-term"),
        Ordering::Equal => own.passes("inspect.check.same-term"),
        Ordering::Greater if is_reply => own.notes("inspect.check.newer-term"),
        Ordering::Greater => own.passes("inspect.check.newer-term"),
    })
}

/// votedFor belongs to currentTerm, so it says nothing about any other term.
fn compare_vote(candidate: NodeId, term: u64, raft: &Raft) -> Comparison {
    let own = Comparison::with("field.vote", raft.disk.voted_for);
    match (term.cmp(&raft.term()), raft.disk.voted_for) {
        (Ordering::Less, _) => own,
        (_, None) => own.passes("inspect.check.no-vote"),
        (Ordering::Greater, Some(_)) => own.passes("inspect.check.old-vote"),
        (Ordering::Equal, Some(vote)) if vote == candidate => own.passes("inspect.check.same-candidate"),
        (Ordering::Equal, Some(_)) => own.fails("inspect.check.other-candidate"),
    }
}

/// The lengths of two logs matter only if their last terms are equal (§5.4.1).
fn compare_last_index(message: &dyn AnyEnvelope, raft: &Raft) -> Option<Comparison> {
    let own = Comparison::with("inspect.name.last-index", raft.last_index());
    Some(if number(message, "last_log_term")? != raft.disk.log.last_term() {
        own.notes("inspect.check.last-terms-decide")
    } else if number(message, "last_log_index")? < raft.last_index() {
        own.fails(UiText::plain("inspect.check.shorter-log").with("from", message.from()))
    } else {
        own.passes(UiText::plain("inspect.check.long-enough").with("from", message.from()))
    })
}

fn compare_last_term(last_term: u64, raft: &Raft) -> Comparison {
    let own_term = raft.disk.log.last_term();
    let own = Comparison::with("inspect.name.last-term", own_term);
    match last_term.cmp(&own_term) {
        Ordering::Less => own.fails("inspect.check.older-last-term"),
        Ordering::Equal => own.passes("inspect.check.same-last-term"),
        Ordering::Greater => own.passes("inspect.check.newer-last-term"),
    }
}

fn compare_previous_index(index: u64, raft: &Raft) -> Comparison {
    let own = Comparison::with("inspect.name.last-index", raft.last_index());
    let about_index = |key: &'static str| UiText::plain(key).with("index", index);

    if index == 0 {
        own.passes("inspect.check.start-of-log")
    } else if index <= raft.disk.snapshot_index() {
        own.passes(about_index("inspect.check.in-snapshot"))
    } else if index <= raft.last_index() {
        own.passes(about_index("inspect.check.index-exists"))
    } else {
        own.fails(about_index("inspect.check.index-missing"))
    }
}

fn compare_previous_term(message: &dyn AnyEnvelope, raft: &Raft) -> Option<Comparison> {
    let own = term_at(number(message, "prev_log_index")?, raft)?;
    let is_equal = own.receiver_variable.value == message.field("prev_log_term")?;
    Some(if is_equal {
        own.passes("inspect.check.terms-match")
    } else {
        own.fails("inspect.check.terms-differ")
    })
}

/// The receiver's first entry that conflicts with one in the message.
fn find_conflict(message: &dyn AnyEnvelope, raft: &Raft) -> Option<Comparison> {
    let Datum::Entries(entries) = message.field("entries")? else { return None };
    let own = term_at(entries.first_conflict(&raft.disk.log)?, raft)?;
    Some(own.notes("inspect.check.conflict"))
}

/// The term of one of the receiver's entries. Of those in a snapshot, it knows only the last one's.
fn term_at(index: u64, raft: &Raft) -> Option<Comparison> {
    if index == 0 || index < raft.disk.snapshot_index() {
        return None;
    }
    let label = UiText::plain("inspect.name.term-at").with("index", index);
    Some(Comparison::with(label, raft.disk.log.term_at(index)?))
}
