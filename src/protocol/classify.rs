//! Protocol-specific details that the layers above need in order to describe a step.
//!
//! Those layers may not name a protocol, so they ask here about rejections, members and proposers. Nodes and messages
//! arrive without their types, so their fields are read by name, as [`Datum`]s. The functions about proposers and
//! acceptors return `None` for a protocol that has none.
//!
//! Apart from [`leaders`](super::leaders), this is the only place that classifies messages. A new type of reply needs a
//! row in [`ReplyKind::of`].

use super::multi_paxos::message::{HEARTBEAT, REQUEST_DECISIONS};
use super::multi_paxos::{MultiPaxos, elections};
use super::paxos::message::REFUSE;
use super::raft::message::{PREVOTE_REPLY, VOTE, VOTE_REPLY};
use super::two_phase_commit::message::NO;
use crate::model::overview::Candidacy;
use crate::model::{
    Activity, AnyEnvelope, Ballot, Config, Datum, Field, NodeFacts, NodeId, Profile, Timer, UiText,
};
#[cfg(feature = "screen")]
use crate::model::{Facts, Log};

pub(crate) use super::multi_paxos::elections::has_elections_on as elects_by_ballot;
pub(crate) use super::raft::explain::members::describe as members;
pub(crate) use super::raft::explain::status::pending_read_tally;

/// A type of message of which a leader, a candidate or a coordinator collects several. It may agree or
/// [reject](is_rejection).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ReplyKind {
    Vote,
    PreVote,
    /// The answer to entries, a state or a heartbeat.
    Acknowledgment,
    Promise,
    Acceptance,
    /// A participant's Yes or No.
    TransactionVote,
    CommitAcknowledgment,
    Inquiry,
}

impl ReplyKind {
    /// Types are matched by their names in scripts, which several protocols may share.
    pub fn of(message: &dyn AnyEnvelope) -> Option<ReplyKind> {
        Some(match message.kind().script_name {
            "vote-reply" => ReplyKind::Vote,
            "prevote-reply" => ReplyKind::PreVote,
            "append-reply" | "update-reply" => ReplyKind::Acknowledgment,
            "promise" => ReplyKind::Promise,
            "accepted" | "refuse" => ReplyKind::Acceptance,
            "yes" | "no" => ReplyKind::TransactionVote,
            "done" => ReplyKind::CommitAcknowledgment,
            "inquire" => ReplyKind::Inquiry,
            _ => return None,
        })
    }
}

/// What a picture needs to know about a message of which it keeps only the label.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct MessageClass {
    pub is_reply: bool,
    pub is_rejection: bool,
}

impl MessageClass {
    pub fn of(message: &dyn AnyEnvelope) -> MessageClass {
        MessageClass { is_reply: is_reply(message), is_rejection: is_rejection(message) }
    }
}

/// Whether a message is a [`ReplyKind`].
pub(crate) fn is_reply(message: &dyn AnyEnvelope) -> bool {
    ReplyKind::of(message).is_some()
}

/// The node that a broadcast and its replies have in common: a request's sender, or a reply's receiver.
pub(crate) fn common_node(message: &dyn AnyEnvelope) -> NodeId {
    if is_reply(message) { message.to() } else { message.from() }
}

/// Whether a message only confirms that entries, a state or a heartbeat have arrived.
pub(crate) fn is_acknowledgment(message: &dyn AnyEnvelope) -> bool {
    ReplyKind::of(message) == Some(ReplyKind::Acknowledgment) && !is_rejection(message)
}

/// Whether a message refuses what was asked: a vote, entries, a ballot or a transaction.
pub(crate) fn is_rejection(message: &dyn AnyEnvelope) -> bool {
    let kind = message.kind();
    // Some types of reply have a field that says whether the request was granted. Others are refusals as such.
    let outcome_field = kind.outcome_field;
    let has_negative_outcome =
        !outcome_field.is_empty() && message.field(outcome_field) == Some(Datum::Flag(false));
    has_negative_outcome || *kind == REFUSE || *kind == NO
}

pub(crate) fn is_denied_vote(message: &dyn AnyEnvelope) -> bool {
    *message.kind() == VOTE_REPLY && is_rejection(message)
}

/// Whether a label should leave out a message's term. A reply to a PreVote has its voter's term, which is not the one
/// that the round is about.
pub(crate) fn has_misleading_term(message: &dyn AnyEnvelope) -> bool {
    *message.kind() == PREVOTE_REPLY
}

/// Whether a node's election timeout starts an election. That of a witness or a non-member does not.
#[cfg(feature = "screen")]
pub(crate) fn can_campaign(node: &NodeFacts) -> bool {
    node.state.downcast_ref().is_none_or(super::raft::Raft::can_campaign)
}

/// The campaign for which a message requests or grants a vote.
pub(crate) fn candidacy(message: &dyn AnyEnvelope) -> Option<Candidacy> {
    let node = match message.kind() {
        kind if *kind == VOTE => message.from(),
        kind if *kind == VOTE_REPLY && !is_rejection(message) => message.to(),
        _ => return None,
    };
    Some(Candidacy { term: message.epoch(), node })
}

/// Whether a message is a heartbeat. In Raft, that is an AppendEntries without entries.
pub(crate) fn is_heartbeat(message: &dyn AnyEnvelope) -> bool {
    matches!(message.field("entries"), Some(Datum::Entries(entries)) if entries.is_empty())
        || *message.kind() == HEARTBEAT
}

/// Whether a message asks for decisions that its sender has missed.
pub(crate) fn is_catch_up(message: &dyn AnyEnvelope) -> bool {
    *message.kind() == REQUEST_DECISIONS
}

/// The timer that does the job of this one. With elections, the election timer of Multi-Paxos replaces its retry timer.
pub(crate) fn effective_timer(timer: &'static Timer, profile: &Profile, config: &Config) -> &'static Timer {
    if *timer == super::paxos::RETRY && elects_by_ballot(profile, config) {
        &elections::ELECTION
    } else {
        timer
    }
}

/// Whether the heartbeat of a Multi-Paxos leader has news for a node, or is rejected by it.
pub(crate) fn is_out_of_sync(node: &NodeFacts, leader: &NodeFacts) -> Option<bool> {
    let server = node.state.downcast_ref::<MultiPaxos>()?;
    Some(node.id != leader.id && !server.is_caught_up_with(leader.state_as()))
}

/// Whether a Multi-Paxos node leads and has proposals that it does not know to be chosen.
pub(crate) fn has_open_slots(node: &NodeFacts) -> Option<bool> {
    let server = node.state.downcast_ref::<MultiPaxos>()?;
    Some(server.open_proposals().is_some_and(|proposals| !proposals.is_empty()))
}

/// Whether an acknowledgment covers no entry that its leader has yet to commit.
pub(crate) fn acknowledges_only_committed(reply: &dyn AnyEnvelope, leader: &NodeFacts) -> bool {
    matches!(reply.field("match_index"), Some(Datum::Number(index)) if index == 0 || leader.knows_committed(index))
}

/// Whether two messages of one type have the same fields, apart from one that [only travels along](is_incidental_field).
pub(crate) fn have_same_contents(one: &[(&str, Datum)], other: &[(&str, Datum)]) -> bool {
    one.len() == other.len()
        && one.iter().zip(other).all(|(ours, theirs)| ours == theirs || is_incidental_field(ours.0))
}

/// Whether a field of a message does not count as its contents.
pub(crate) fn is_incidental_field(field: &str) -> bool {
    field == "leader_commit"
}

/// The ballot that an acceptor has promised, and the round of the node's own latest ballot.
pub(crate) fn promised_and_own_round(node: &NodeFacts) -> (Option<Datum>, u64) {
    (node.field("promised"), node.status.epoch)
}

/// Which of a message's fields decide what its receiver does, so that its label should have them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct DecidingFields {
    /// Its term is older than the receiver's, or it answers an earlier ballot of the receiver.
    pub is_outdated: bool,
    /// It describes a log that differs from the receiver's, or reports accepted values.
    pub has_deciding_field: bool,
}

impl DecidingFields {
    pub fn of(message: &dyn AnyEnvelope, receiver: &NodeFacts) -> DecidingFields {
        let fields = message.fields();
        let field = |name: &str| fields.iter().find(|(field, _)| *field == name).map(|(_, value)| value);

        let is_outdated = match field("ballot") {
            Some(Datum::Ballot(ballot)) => {
                ballot.proposer == receiver.id && ballot.round < receiver.status.epoch
            }
            _ => field("term").or(field("view")).is_some() && message.epoch() < receiver.epoch,
        };

        let entry = |index: &str, term: &str| match (field(index)?, field(term)?) {
            (Datum::Number(index), Datum::Number(term)) => Some((*index, *term, receiver.log()?)),
            _ => None,
        };
        let has_deciding_field = if let Some((index, term, log)) = entry("last_log_index", "last_log_term") {
            (index, term) != (log.last_index(), log.last_term())
        } else if let Some((index, term, log)) = entry("prev_log_index", "prev_log_term") {
            index > 0 && log.term_at(index) != Some(term)
        } else {
            matches!(field("accepted"), Some(Datum::Slots(slots)) if !slots.is_empty())
                || field("accepted_value").is_some_and(Datum::is_truthy)
        };
        DecidingFields { is_outdated, has_deciding_field: has_deciding_field && !is_outdated }
    }

    /// What a label needs that stands for both messages.
    #[must_use]
    pub fn union(self, other: DecidingFields) -> DecidingFields {
        DecidingFields {
            is_outdated: self.is_outdated || other.is_outdated,
            has_deciding_field: self.has_deciding_field || other.has_deciding_field,
        }
    }
}

/// Says that a node is preparing or leading with a ballot, if `field` is its proposer and has this `value`. Returns
/// `None` for a proposer of single-decree Paxos that is past phase 1, because its proposal describes it better.
pub(crate) fn proposer_phase(node: &NodeFacts, field: &Field, value: &Datum) -> Option<UiText> {
    if !is_proposer(field) {
        return None;
    }

    // The proposer of Multi-Paxos has a proposal for each slot, so its field holds only the phase and the ballot.
    if let Datum::Record(parts) = value
        && let [("phase", phase), ("ballot", ballot)] = &parts[..]
    {
        let key = if *phase == "lead".into() { "why.proposer-leads" } else { "why.proposer-prepares" };
        return Some(UiText::plain(key).with("node", node.id).with("ballot", ballot.clone()));
    }

    // A proposer of single-decree Paxos has no proposal while it is asking for promises.
    let is_preparing = node.status.activity == Activity::Campaigning;
    if !is_preparing {
        return None;
    }
    let ballot = Ballot { round: node.status.epoch, proposer: node.id };
    Some(UiText::plain("why.proposer-prepares").with("node", node.id).with("ballot", ballot))
}

/// Whether a field is the one that questions call `proposer`.
fn is_proposer(field: &Field) -> bool {
    let why_name = field.why_name;
    why_name == "proposer"
}

/// The ballot of a Paxos proposer that is done, if the field is its proposal.
pub(crate) fn finished_ballot(node: &NodeFacts, field: &Field) -> Option<Datum> {
    let Datum::Record(parts) = node.field("proposer")? else { return None };
    let [("phase", phase), ("ballot", ballot), ..] = &parts[..] else { return None };
    if !is_proposer(field) || *phase != "done".into() {
        return None;
    }
    Some(ballot.clone())
}

/// The value that an acceptor of single-decree Paxos holds.
pub(crate) fn accepted_value(node: &NodeFacts) -> Option<Datum> {
    node.field("accepted_value")
}

/// Whether the entry of a Raft log at this index is committed, whether or not any running node knows it.
#[cfg(feature = "screen")]
pub(crate) fn is_committed(log: &Log, index: u64, facts: &Facts) -> bool {
    std::ptr::eq(facts.profile, &super::raft::PROFILE)
        && super::raft::explain::safety_history::committed_log(&facts.safety).common_prefix_len(log) >= index
}
