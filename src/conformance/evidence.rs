//! Facts about a whole trace, collected while it is read. They let the check of one step use later lines too.

use super::{Fields, LogExtent, Recorded, RecordedState};
use crate::model::{Log, MAX_NODES, MessageId, NodeId, NodeSet};
use crate::protocol::raft::{Message, Role};
use std::collections::{BTreeMap, BTreeSet};

/// How many delivered messages are compared to find out whether the network repeats messages.
const MAX_COMPARED: usize = 10_000;

/// What the lines of one node say about one term.
#[derive(Debug, Default)]
pub(super) struct TermFacts {
    pub was_leader: bool,
    /// The number of the last step after which it was a candidate, or 0.
    pub last_candidate_step: usize,
    /// Whether it was a follower that had not voted for itself. Such a node is never a candidate or leader in the term.
    pub only_followed: bool,
    pub voted_for: NodeSet,
    /// Its last certain log as the leader.
    pub leader_log: Log,
}

impl TermFacts {
    pub fn campaigned(&self) -> bool {
        self.was_leader || self.last_candidate_step > 0
    }
}

/// The replies in which one node granted another its vote in one term.
#[derive(Debug, Default)]
struct VoteReplies {
    /// How many were sent or made by duplication.
    created: u64,
    /// How many were delivered or dropped.
    consumed: u64,
    /// The number of the first step that delivered one.
    first_delivery: Option<usize>,
}

/// A term, a voter and a candidate.
pub(crate) type Vote = (u64, NodeId, NodeId);

#[derive(Debug, Default)]
pub(crate) struct Evidence {
    terms: BTreeMap<(u64, NodeId), TermFacts>,
    votes: BTreeMap<Vote, VoteReplies>,
    /// For each node, the number of the last step that states its role.
    last_role_step: [usize; MAX_NODES as usize],
    /// A bit for each type of message that occurs in `sent`.
    sent_types: u8,
    /// A bit for each type of message that was delivered although it was not in flight.
    unsent_types: u8,
    /// Whether more votes were delivered than granted.
    has_surplus_votes: bool,
    /// The keys of the first delivered messages that have an id, but whose sending is not recorded.
    delivered: BTreeSet<u64>,
    /// Whether one of them was delivered twice.
    has_repeats: bool,
    /// The messages of which a copy was neither delivered nor dropped, in order.
    undelivered: Vec<MessageId>,
    /// Whether the step numbers allow a missing line anywhere.
    pub has_gap: bool,
}

impl Evidence {
    /// Adds a step. `received` is its message with the sender, and `vote` is the node's vote afterward.
    pub fn add_step(
        &mut self,
        number: usize,
        step: &Recorded,
        received: Option<(NodeId, &Message)>,
        vote: Option<NodeId>,
    ) {
        self.add_state(number, step, received);
        self.add_messages(number, step, received, vote);
    }

    fn add_state(&mut self, number: usize, step: &Recorded, received: Option<(NodeId, &Message)>) {
        let (Some(node), Some(state)) = (step.node, &step.state) else { return };
        // An omitted term may be outdated because of a missing line.
        let received_term =
            received.filter(|_| !step.states(Fields::TERM)).map(|(_, message)| message.term());
        let facts = self.terms.entry((state.term.max(received_term.unwrap_or(0)), node)).or_default();
        if step.states(Fields::TERM.with(Fields::VOTE)) {
            if let Some(vote) = state.vote {
                _ = facts.voted_for.insert(vote);
            }
            let follows = step.states(Fields::ROLE) && state.role == Role::Follower;
            facts.only_followed |= follows && state.vote != Some(node);
        }
        if !step.states(Fields::ROLE) {
            return;
        }
        self.last_role_step[node.index()] = number;
        match state.role {
            Role::Follower => {}
            Role::Candidate => facts.last_candidate_step = number,
            Role::Leader => {
                facts.was_leader = true;
                let is_whole =
                    step.states(Fields::TERM.with(Fields::LOG)) && step.log_extent == LogExtent::Whole;
                if is_whole || !step.may_follow_gap {
                    facts.leader_log = state.log.clone();
                }
            }
        }
    }

    pub fn add_initial_state(&mut self, node: NodeId, state: &RecordedState) {
        let facts = self.terms.entry((state.term, node)).or_default();
        facts.was_leader |= state.role == Role::Leader;
        facts.last_candidate_step = usize::from(state.role == Role::Candidate);
    }

    fn add_messages(
        &mut self,
        number: usize,
        step: &Recorded,
        received: Option<(NodeId, &Message)>,
        vote: Option<NodeId>,
    ) {
        let Some(node) = step.node else { return };
        if let Some((_, _, message)) = step.unsent.as_deref() {
            self.unsent_types |= type_bit(message);
        }
        for (to, message) in &step.sent {
            self.sent_types |= type_bit(message);
            if let Message::VoteReply(term, true) = message {
                self.create_vote_reply((*term, node, *to));
            }
        }
        match received {
            // The reply is not recorded.
            Some((from, Message::Vote(request)))
                if step.sent.is_empty() && (vote == Some(from) || !step.states(Fields::VOTE)) =>
            {
                self.create_vote_reply((request.term, node, from));
            }
            Some((from, Message::VoteReply(term, true))) => {
                self.consume_vote_reply((*term, from, node), Some(number));
            }
            _ => {}
        }
    }

    /// Notes the delivery of a message that has an id, but whose sending is not recorded.
    pub fn add_unsent(&mut self, key: impl FnOnce() -> u64) {
        self.has_repeats |= self.delivered.len() < MAX_COMPARED && !self.delivered.insert(key());
    }

    pub fn create_vote_reply(&mut self, vote: Vote) {
        self.votes.entry(vote).or_default().created += 1;
    }

    /// Counts a reply that is delivered in this step, or dropped.
    pub fn consume_vote_reply(&mut self, vote: Vote, delivery: Option<usize>) {
        let replies = self.votes.entry(vote).or_default();
        replies.consumed += 1;
        replies.first_delivery = replies.first_delivery.or(delivery);
    }

    pub fn finish(&mut self, in_flight: impl Iterator<Item = MessageId>) {
        self.undelivered = in_flight.collect();
        self.undelivered.sort_unstable();
        self.has_surplus_votes = self.votes.values().any(|it| it.created > 0 && it.consumed > it.created);
    }

    pub(super) fn term(&self, term: u64, node: NodeId) -> Option<&TermFacts> {
        self.terms.get(&(term, node))
    }

    /// A node that was the leader of this term at any point of the trace.
    pub(super) fn leader(&self, term: u64) -> Option<NodeId> {
        let nodes = self.terms.range((term, NodeId::FIRST)..).take_while(|((of, _), _)| *of == term);
        nodes.filter(|(_, facts)| facts.was_leader).map(|((_, node), _)| *node).next()
    }

    pub(super) fn states_role_after(&self, node: NodeId, step: usize) -> bool {
        self.last_role_step[node.index()] > step
    }

    pub(super) fn has_vote_deliveries(&self) -> bool {
        self.votes.values().any(|replies| replies.first_delivery.is_some())
    }

    pub(super) fn has_sends(&self) -> bool {
        self.sent_types != 0
    }

    pub(super) fn is_undelivered(&self, id: MessageId) -> bool {
        self.undelivered.binary_search(&id).is_ok()
    }

    /// Whether a vote can have reached its candidate by this step. It cannot if every reply that carried it is
    /// delivered later or dropped, unless the trace shows that its network duplicates messages without recording that.
    pub(super) fn may_have_arrived(&self, vote: Vote, step: usize) -> bool {
        let duplicates_silently =
            self.has_surplus_votes || self.has_repeats || self.sent_types & self.unsent_types != 0;
        let Some(replies) = self.votes.get(&vote) else { return true };
        duplicates_silently
            || replies.consumed != replies.created
            || replies.first_delivery.is_some_and(|first| first <= step)
    }
}

fn type_bit(message: &Message) -> u8 {
    match message {
        Message::Vote(_) => 1,
        Message::VoteReply(..) => 2,
        Message::Append(_) => 4,
        Message::AppendReply(_) => 8,
        _ => 16,
    }
}
