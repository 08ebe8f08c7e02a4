//! Finds the nodes of a Raft cluster that can change logs without a new election, for the
//! [search over logs](super::log_search).
//!
//! These [`PossibleLeader`]s are the leaders, the candidates that can still win their terms, and the former leaders
//! whose entries are in flight. Each of them multiplies the states of the search, so those that can do no more than the
//! leader of a new term are left out.
//!
//! A log is given as the terms of its entries, and `logs` has one for each node.

use super::log_search::{AppendInFlight, PossibleLeader, SenderRole};
use super::log_tree::LogEnd;
use super::logs;
use super::raft_state::{rafts, terms_in};
use crate::model::{AnyEnvelope, Datum, Facts, NodeId, NodeSet};
use crate::protocol::raft::message::{APPEND, SNAPSHOT, VOTE, VOTE_REPLY};
use crate::protocol::raft::{Raft, Role, commit::nth_highest, raft_record};
use std::collections::BTreeMap;

/// A term, and the node that was its leader.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Leadership {
    term: u64,
    leader: NodeId,
}

/// The nodes that can act in a term that has begun, sorted by term.
pub(super) fn senders(facts: &Facts, logs: &[Vec<u64>]) -> Vec<PossibleLeader> {
    let mut senders = leaders_and_candidates(facts);
    for (Leadership { term, leader }, appends) in appends_of_former_leaders(facts) {
        senders.push(new_sender(leader, term, SenderRole::FormerLeader(appends), facts));
    }
    senders.sort_by_key(|sender| sender.term);

    // New terms come right after the last sender, so only that one can be replaced by a new term.
    while let Some((last, earlier)) = senders.split_last()
        && is_redundant(last, earlier, facts, logs)
    {
        senders.pop();
    }
    senders
}

fn new_sender(node: NodeId, term: u64, role: SenderRole, facts: &Facts) -> PossibleLeader {
    let receivers = rafts(facts).filter(|raft| raft.term() <= term).map(|raft| raft.id).collect();
    PossibleLeader { node, term, receivers, role }
}

fn leaders_and_candidates(facts: &Facts) -> Vec<PossibleLeader> {
    // This is the highest term that a majority has reached. No later term has had a leader, so a candidate in one can
    // do no more than the candidate of a new term.
    let majority_term = nth_highest(rafts(facts).map(Raft::term), facts.config.quorum());

    let mut senders = Vec::new();
    for raft in rafts(facts) {
        let role = match raft.role {
            Role::Leader => Some(SenderRole::Leader),
            Role::Candidate if raft.term() <= majority_term => candidacy(raft, facts),
            Role::Candidate | Role::Follower => None,
        };
        if let Some(role) = role {
            senders.push(new_sender(raft.id, raft.term(), role, facts));
        }
    }
    senders
}

/// The votes that a candidate has or may still get from messages in flight. Returns `None` if they are no majority.
fn candidacy(candidate: &Raft, facts: &Facts) -> Option<SenderRole> {
    let mut granted = candidate.votes_granted;
    let mut undecided = NodeSet::default();

    let messages = facts.messages.iter().map(|flight| &*flight.message);
    for message in messages.filter(|message| message.epoch() == candidate.term()) {
        if *message.kind() == VOTE_REPLY && message.to() == candidate.id {
            if message.field("vote_granted") == Some(Datum::Flag(true)) {
                granted.insert(message.from());
            }
        } else if *message.kind() == VOTE && message.from() == candidate.id {
            let voter: &Raft = facts.node(message.to())?.state_as();
            if has_vote_for(voter, candidate) {
                undecided.insert(voter.id);
            }
        }
    }

    let possible_votes: NodeSet = granted.iter().chain(undecided.iter()).collect();
    if possible_votes.len() < facts.config.quorum() {
        return None;
    }
    Some(SenderRole::Candidate { granted, undecided })
}

/// Whether a node's term and vote allow it to vote for a candidate. The search compares their logs.
fn has_vote_for(voter: &Raft, candidate: &Raft) -> bool {
    let is_vote_free = voter.disk.voted_for.is_none_or(|vote| vote == candidate.id);
    voter.term() < candidate.term() || (voter.term() == candidate.term() && is_vote_free)
}

/// The entries in flight. Those of a current leader are left out, because it can send them again.
fn appends_of_former_leaders(facts: &Facts) -> BTreeMap<Leadership, Vec<AppendInFlight>> {
    let mut appends: BTreeMap<Leadership, Vec<AppendInFlight>> = BTreeMap::new();
    for message in facts.messages.iter().map(|flight| &*flight.message) {
        let sender = Leadership { term: message.epoch(), leader: message.from() };
        let still_leads = facts.leaders().any(|node| node.id == sender.leader && node.epoch == sender.term);
        if !still_leads && let Some(append) = append_in(message, facts) {
            appends.entry(sender).or_default().push(append);
        }
    }
    appends
}

/// The entries that a message carries, if any.
fn append_in(message: &dyn AnyEnvelope, facts: &Facts) -> Option<AppendInFlight> {
    let id = message.id();
    let to = message.to();

    if *message.kind() == APPEND
        && let Some(Datum::Entries(entries)) = message.field("entries")
        && !entries.is_empty()
    {
        return Some(AppendInFlight {
            id,
            to,
            prev_log_index: entries.prev_index() as usize,
            sender_log_terms: terms_in(entries.log()),
        });
    }

    // A snapshot stands for all committed entries up to its index.
    if *message.kind() == SNAPSHOT
        && let Some(Datum::Number(last_index)) = message.field("last_included_index")
    {
        let committed = raft_record(&facts.safety).longest_applied.up_to(last_index);
        return Some(AppendInFlight { id, to, prev_log_index: 0, sender_log_terms: terms_in(&committed) });
    }
    None
}

/// Whether the last sender could do the same as the leader of a new term, whatever the `earlier` senders do.
fn is_redundant(
    sender: &PossibleLeader,
    earlier: &[PossibleLeader],
    facts: &Facts,
    logs: &[Vec<u64>],
) -> bool {
    // It must be sure to win a new election, so only votes that no earlier sender can take away count.
    let unaffected = nodes_out_of_reach(earlier, facts);
    let can_win_again = unaffected.contains(sender.node)
        && logs::voters(logs, sender.node).intersection(unaffected).len() >= facts.config.quorum();

    // It must still have the entries that it has sent.
    let sender_log = &logs[sender.node.index()];
    let can_send_again = match &sender.role {
        SenderRole::FormerLeader(appends) => {
            appends.iter().all(|append| sender_log.starts_with(&append.sender_log_terms))
        }
        SenderRole::Leader | SenderRole::Candidate { .. } => true,
    };

    // An entry of a new term would outrank entries that one of the sender's own term does not.
    let has_newer_entries = logs.iter().any(|log| LogEnd::of(log).term > sender.term);

    can_win_again && can_send_again && !has_newer_entries
}

/// The nodes whose logs none of these sorted senders can change, because they are in a later term.
fn nodes_out_of_reach(senders: &[PossibleLeader], facts: &Facts) -> NodeSet {
    let mut nodes = NodeSet::default();
    for raft in rafts(facts) {
        if senders.last().is_none_or(|newest| newest.term < raft.term()) {
            nodes.insert(raft.id);
        }
    }
    nodes
}
