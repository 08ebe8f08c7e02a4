//! The status of an open round: who drives it, whose agreement it needs, and who is missing.
//!
//! Each protocol builds the status of a round in one place. The tracker, the notice about a stalled round and
//! the answers to `why-not` only print it. `why::standing` follows the round's messages through the history, to find
//! where each missing node stands.
//!
//! A [`Tally`] is what the round's owner *knows*, because that is what it acts on. What is *true* may be ahead of that:
//! a value is chosen before its proposer hears so. Only a tally can say that a node "has" so many votes.

use super::{QuorumCount, QuorumProgress};
use crate::model::{AnyEnvelope, Datum, Facts, MessageKind, NodeId, NodeSet, Rule, UiText, Voters};

/// What an open round is waiting for.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum WaitingFor {
    /// The owner counts replies.
    Replies(Tally),
    /// Nobody counts replies, and these nodes really lack the owner's news.
    UninformedNodes(AwaitedNodes),
}

/// The replies that a round's owner has counted.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Tally {
    pub awaited: AwaitedReply,
    pub voters: Voters,
    /// The voters that the owner knows to have agreed.
    pub counted: NodeSet,
    /// Whether too few voters are left for the round to succeed.
    pub cannot_succeed: bool,
    pub messages: RoundMessages,
    /// Whether an injected bug changes how many must agree.
    pub(super) is_rule_changed: bool,
}

/// What a round's owner collects.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum AwaitedReply {
    PreVotes,
    Votes,
    Copies,
    /// Replies that show a leader that it may answer a read.
    ReadConfirmations,
    Promises,
    Acceptances,
    Acks,
    YesVotes,
}

/// The nodes that a round is waiting for, with a description of the round's messages.
#[derive(Clone, Debug, PartialEq)]
pub struct AwaitedNodes {
    pub(crate) nodes: NodeSet,
    pub(crate) messages: RoundMessages,
}

/// The messages of one round.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct RoundMessages {
    /// The node that drives the round.
    pub owner: NodeId,
    /// What the owner sends. Any one of these will do.
    pub requests: Vec<MessagePattern>,
    /// The reply with which a node agrees, if the owner waits for one.
    pub grant: Option<MessagePattern>,
}

/// Selects messages by their type and fields.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct MessagePattern {
    kind: &'static MessageKind,
    equal: Vec<(&'static str, Datum)>,
    minimum: Option<(&'static str, u64)>,
    first_step: u64,
}

impl MessagePattern {
    pub fn of(kind: &'static MessageKind) -> MessagePattern {
        MessagePattern { kind, equal: Vec::new(), minimum: None, first_step: 0 }
    }

    /// Requires a field to have this value. A field that the message lacks is [`Datum::Nothing`].
    pub fn with(mut self, field: &'static str, value: impl Into<Datum>) -> MessagePattern {
        self.equal.push((field, value.into()));
        self
    }

    /// Requires a number, or the last index of some entries, to be at least `minimum`.
    pub fn with_at_least(self, field: &'static str, minimum: u64) -> MessagePattern {
        MessagePattern { minimum: Some((field, minimum)), ..self }
    }

    /// Leaves out the messages that were sent before this step.
    pub fn sent_since(self, first_step: u64) -> MessagePattern {
        MessagePattern { first_step, ..self }
    }

    pub fn matches(&self, message: &dyn AnyEnvelope) -> bool {
        let read = |field: &str| message.field(field).unwrap_or(Datum::Nothing);
        let reaches = |(field, minimum)| position(read(field)) >= minimum;

        message.kind() == self.kind
            && message.sent_in_step() >= self.first_step
            && self.equal.iter().all(|(field, value)| read(field) == *value)
            && self.minimum.is_none_or(reaches)
    }
}

/// A number, or the last index of some entries.
pub(super) fn position(field: Datum) -> u64 {
    match field {
        Datum::Number(number) => number,
        entries => entries.last_index(),
    }
}

impl RoundMessages {
    /// A request, and the reply that grants it.
    pub fn new(owner: NodeId, request: MessagePattern, grant: MessagePattern) -> RoundMessages {
        RoundMessages { owner, requests: vec![request], grant: Some(grant) }
    }

    pub fn is_request(&self, message: &dyn AnyEnvelope, voter: NodeId) -> bool {
        let is_on_route = message.from() == self.owner && message.to() == voter;
        is_on_route && self.requests.iter().any(|request| request.matches(message))
    }

    /// Whether a message is of the type with which a node agrees, whatever it says.
    pub fn has_reply_type(&self, message: &dyn AnyEnvelope) -> bool {
        self.grant.as_ref().is_some_and(|grant| grant.kind == message.kind())
    }

    pub fn is_grant(&self, message: &dyn AnyEnvelope, voter: NodeId) -> bool {
        let is_on_route = message.from() == voter && message.to() == self.owner;
        is_on_route && self.grant.as_ref().is_some_and(|grant| grant.matches(message))
    }
}

impl Tally {
    /// Creates a tally. Those of the `agreed` nodes that do not vote are not counted.
    pub fn new(awaited: AwaitedReply, messages: RoundMessages, voters: Voters, agreed: NodeSet) -> Tally {
        Tally {
            awaited,
            counted: agreed.intersection(voters.all()),
            voters,
            messages,
            cannot_succeed: false,
            is_rule_changed: false,
        }
    }

    /// Names the rule that says how many must agree.
    pub fn with_quorum_rule(self, rule: &Rule, facts: &Facts) -> Tally {
        Tally { is_rule_changed: rule.injected_bug(facts).is_some(), ..self }
    }

    /// The voters that the owner has not counted.
    pub fn uncounted_voters(&self) -> AwaitedNodes {
        AwaitedNodes { nodes: self.voters.all().without(self.counted), messages: self.messages.clone() }
    }

    /// The missing voters whose agreement is in flight, even if it is delayed or its link is cut.
    pub fn voters_in_flight(&self, facts: &Facts) -> NodeSet {
        self.granters(facts.messages.iter().map(|flight| &*flight.message))
    }

    /// Whether enough voters are left if no request is sent again: those that are counted or known to have `agreed`, and
    /// those with a request or an agreement in flight.
    pub fn can_finish_without_resending(&self, agreed: NodeSet, facts: &Facts) -> bool {
        let in_flight = facts.messages.iter().map(|flight| &*flight.message);
        let requests = in_flight.filter(|message| self.messages.is_request(*message, message.to()));
        let asked: NodeSet = requests.map(|request| request.to()).collect();
        self.voters.is_quorum(self.counted.union(agreed).union(asked).union(self.voters_in_flight(facts)))
    }

    /// The missing voters whose agreement is in flight and can arrive.
    fn coming(&self, facts: &Facts) -> NodeSet {
        let arriving = facts.messages.iter().filter(|flight| facts.can_arrive(flight));
        self.granters(arriving.map(|flight| &*flight.message))
    }

    fn granters<'a>(&self, messages: impl Iterator<Item = &'a dyn AnyEnvelope>) -> NodeSet {
        let uncounted = messages.filter(|message| !self.counted.contains(message.from()));
        let grants = uncounted.filter(|message| self.messages.is_grant(*message, message.from()));
        grants.map(|grant| grant.from()).collect()
    }

    /// The count for a card or a table. `key` is the catalog key of its text.
    pub fn counted_progress(&self, key: &'static str) -> QuorumProgress {
        self.count_with(key, NodeSet::default())
    }

    /// The count of a round, which includes the replies that are in flight.
    pub fn progress_with_in_flight(&self, key: &'static str, facts: &Facts) -> QuorumProgress {
        if self.is_rule_changed {
            return self.counted_progress("tracker.count-bug");
        }
        if self.cannot_succeed {
            return self.counted_progress("tracker.count-beaten");
        }
        self.count_with(key, self.coming(facts))
    }

    fn count_with(&self, key: &'static str, coming: NodeSet) -> QuorumProgress {
        let parts = self.voters.sets.iter().map(|set| QuorumCount {
            agreed: self.counted.intersection(set.nodes).len(),
            in_flight: coming.intersection(set.nodes).len(),
            needed: set.needed,
            asked: set.nodes.len(),
        });
        QuorumProgress { text_key: key, quorums: parts.collect() }
    }

    /// Says how many replies the owner of a campaign had, if it needed one ordinary majority.
    pub fn past_tense_sentence(&self) -> Option<UiText> {
        let key = match self.awaited {
            _ if self.voters.sets.len() > 1 || self.is_rule_changed => return None,
            AwaitedReply::PreVotes => "attempt.had-pre-votes",
            AwaitedReply::Votes => "attempt.had-votes",
            AwaitedReply::Promises => "attempt.had-promises",
            AwaitedReply::Acceptances => "attempt.had-acceptances",
            AwaitedReply::Copies
            | AwaitedReply::ReadConfirmations
            | AwaitedReply::Acks
            | AwaitedReply::YesVotes => return None,
        };
        Some(self.counted_progress(key).text())
    }

    /// Says how many replies the owner has, and how many it needs.
    pub fn sentence(&self) -> UiText {
        let key = match self.awaited {
            _ if self.voters.sets.len() > 1 => "round.has-joint",
            _ if self.is_rule_changed => "round.has-with-bug",
            AwaitedReply::PreVotes if self.cannot_succeed => "round.has-too-few-pre-votes",
            AwaitedReply::Votes if self.cannot_succeed => "round.has-too-few",
            AwaitedReply::PreVotes => "round.has-pre-votes",
            AwaitedReply::Votes => "round.has-votes",
            AwaitedReply::Copies => "round.has-copies",
            AwaitedReply::ReadConfirmations => "round.has-confirmations",
            AwaitedReply::Promises => "round.has-promises",
            AwaitedReply::Acceptances => "round.has-acceptances",
            AwaitedReply::Acks => "round.has-acks",
            AwaitedReply::YesVotes => "round.has-yes-votes",
        };
        let numbers = self.counted_progress(key).text().arguments;
        UiText::new(key, numbers).with("node", self.messages.owner)
    }
}
