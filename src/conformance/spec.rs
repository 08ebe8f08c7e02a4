//! What Raft allows in one step of one node: Figures 2 and 13 of the paper, rule by rule.
//!
//! `synod judge` ([`super::compare`]) and `synod try` ([`super::external`]) both describe what they saw as a [`Step`],
//! and leave the verdict to this module. It does not run synod's own Raft, so none of that Raft's choices is required.
//!
//! - [`Step::first_breach`] finds something that the node must not do. Each function in [`RULES`] states one rule.
//! - [`Step::undone_duty`] finds something that the node must do for the cluster to make progress. Only the complete
//!   output of a handler shows that. A trace does not, since a program may do the work later in another thread.
//! - [`Deviation`] is the table of safe departures from the paper, which the rules consult.
//!
//! Each rule takes one [`Step`] of one node, with its state `before` and `after` and the messages that it has `sent`,
//! and returns `Ok` or a [`Breach`]. In `Breach::new(&COMMIT, "commit")`, the constant is the requirement of the paper
//! that is broken, and the string names the sentence that describes what the node did. [`Breach::comparing`] adds the
//! actual and the expected value, and [`require`] fails unless its condition holds.
//!
//! A rule is skipped unless the step [knows](Step::knows) the fields that it needs, since a trace may never record
//! them. A *stale* message is one from an earlier term. The step [permits](Step::permits) a deviation under the
//! condition in its row of the table.
//!
//! Not stated here: what depends on several steps (`liveness`), on other nodes (`senders`), or on the extensions.

use super::{Fields, RecordedState};
use crate::model::{Config, Log, NodeId, NodeSet};
use crate::protocol::raft::extensions::membership::Members;
use crate::protocol::raft::message::{AppendEntries, Message, RequestVote};
use crate::protocol::raft::{Raft, Role};

mod breach;
mod commit;
mod deviations;
mod election;
mod messages;
mod progress;
mod replication;
pub(crate) mod requirements;
mod transition;

pub(crate) use breach::Breach;
pub(super) use deviations::Deviation;

/// The result of checking one rule.
type Verdict = Result<(), Breach>;
type Check = fn(&Step<'_>) -> Verdict;

/// The rules, in the order in which a handler applies them.
const RULES: [Check; 13] = [
    election::term,
    election::vote,
    election::role,
    election::counted_votes,
    replication::log,
    replication::match_index,
    replication::next_index,
    commit::commit_index,
    commit::within_log,
    commit::applied_and_compacted,
    election::timer,
    messages::sent,
    messages::persisted_first,
];

/// The rules that remain if the input is unknown.
const RULES_WITHOUT_INPUT: [Check; 9] = [
    transition::term,
    transition::vote,
    transition::role,
    transition::log,
    transition::commit_index,
    commit::within_log,
    commit::applied_and_compacted,
    replication::next_index,
    messages::sent,
];

/// What caused a step.
#[derive(Clone, Copy, Debug)]
pub(super) enum Input<'a> {
    /// A message, with its sender.
    Message(NodeId, &'a Message),
    /// A timeout that starts an election.
    ElectionTimeout,
    /// Any other timeout, such as that of a leader's heartbeat.
    Timeout,
    /// A client's command.
    Command(&'a str),
    /// A crash or a restart.
    Restart,
    /// An event to which Figure 2 does not react, such as a read.
    Other,
    /// The trace does not say what happened.
    Unknown,
}

/// One step of one node.
#[derive(Clone, Copy)]
pub(super) struct Step<'a> {
    pub before: &'a Raft,
    pub input: Input<'a>,
    pub after: &'a RecordedState,
    pub sent: &'a [(NodeId, Message)],
    pub config: &'a Config,
    /// The configuration after the step.
    pub members: &'a Members,
    pub observed: ObservedParts<'a>,
}

/// How much of a step is known. By default, that is the five main fields of both states, without commands.
#[derive(Clone, Copy, Default)]
pub(super) struct ObservedParts<'a> {
    /// The fields whose values are only guesses. No rule rests on them.
    pub guessed_fields: Fields,
    /// Whether equal commands are written alike in states and messages.
    pub has_comparable_commands: bool,
    /// Whether a reply would be among the sent messages.
    pub records_sent_replies: bool,
    /// Whether the match index of a sent reply is a guess.
    pub infers_match_index: bool,
    /// Whether the received reply has more fields than Figure 2 gives it.
    pub has_backtracking_hints: bool,
    /// For an unknown input: whether the earlier state counts all votes that have arrived.
    pub knows_all_votes: bool,
    /// For an unknown input: whether it is known what the followers have acknowledged.
    pub knows_acknowledgments: bool,
    /// The last applied entry.
    pub last_applied: Option<u64>,
    /// The last entry in the snapshot after the step, or 0.
    pub snapshot_index: u64,
    pub has_new_snapshot: bool,
    /// The time left on the election timer, if the step has reset it.
    pub election_timer_ms: Option<u64>,
    /// The persisted state.
    pub persisted_state: Option<&'a RecordedState>,
}

impl<'a> Step<'a> {
    /// The first rule that the step breaks. A rule that safety depends on goes before the others.
    pub fn first_breach(&self) -> Option<Breach> {
        match self.input {
            Input::Unknown => self.worst_breach(&RULES_WITHOUT_INPUT),
            _ => self.as_handled().worst_breach(&RULES),
        }
    }

    /// What a step without a breach leaves undone, given that the node does nothing else until its next input.
    pub fn undone_duty(&self) -> Option<Breach> {
        self.as_handled().worst_breach(&progress::DUTIES)
    }

    /// Whether the node has disregarded a RequestVote, as it may.
    pub fn ignores_request_vote(&self) -> bool {
        self.permits(Deviation::IgnoresRequestVote)
    }

    /// The first unsafe breach of these rules, or else the first breach.
    fn worst_breach(&self, rules: &[Check]) -> Option<Breach> {
        let mut breaches = rules.iter().filter_map(|rule| rule(self).err());
        let first = breaches.next()?;
        if first.is_unsafe() {
            return Some(first);
        }

        // The result still names the first wrong field, because the search for missing lines starts from that.
        match breaches.find(Breach::is_unsafe) {
            Some(worse) => Some(worse.following(&first)),
            None => Some(first),
        }
    }

    /// The step as the rules see it. If the node was allowed to skip its input and did, that counts as
    /// [`Input::Other`].
    fn as_handled(&self) -> Step<'a> {
        let leads_instead_of_campaigning =
            matches!(self.input, Input::ElectionTimeout) && self.permits(Deviation::LeadsLater);
        if leads_instead_of_campaigning || self.ignores_request_vote() {
            Step { input: Input::Other, ..*self }
        } else {
            *self
        }
    }

    /// Whether these fields are really known, and not only guessed.
    fn knows(&self, field: Fields) -> bool {
        !self.observed.guessed_fields.intersects(field)
    }

    fn is_new_term(&self) -> bool {
        self.after.term != self.before.term()
    }

    /// Whether the node had this role before the step, in the term that it is in now.
    fn was(&self, role: Role) -> bool {
        self.before.role == role && !self.is_new_term()
    }

    fn stays_leader(&self) -> bool {
        self.was(Role::Leader) && self.after.role == Role::Leader
    }

    /// Whether the input is a message from an earlier term.
    fn is_stale(&self) -> bool {
        matches!(self.input, Input::Message(_, message) if message.term() < self.before.term())
    }

    /// The received message with its sender, unless it is stale.
    fn message(&self) -> Option<(NodeId, &'a Message)> {
        match self.input {
            Input::Message(from, message) if !self.is_stale() => Some((from, message)),
            _ => None,
        }
    }

    /// The received RequestVote with its candidate, unless it is stale.
    fn vote_request(&self) -> Option<(NodeId, &'a RequestVote)> {
        let (from, Message::RequestVote(request)) = self.message()? else { return None };
        Some((from, request))
    }

    /// The received AppendEntries or InstallSnapshot with its sender, if the node must obey it. A node that stays
    /// leader need not, since it has such a rival only if a rule was broken earlier.
    fn leader_request(&self) -> Option<(NodeId, &'a Message)> {
        let (from, message) = self.message()?;
        let is_request = matches!(message, Message::AppendEntries(_) | Message::InstallSnapshot(_));
        if is_request && !self.stays_leader() { Some((from, message)) } else { None }
    }

    /// The received AppendEntries, if it is from the leader of the node's term.
    fn append(&self) -> Option<&'a AppendEntries> {
        let (_, Message::AppendEntries(append)) = self.leader_request()? else { return None };
        Some(append)
    }

    /// Whether the node acts as a leader in this step. It may step down at the end.
    fn leads(&self) -> bool {
        let has_led = self.was(Role::Leader) && !matches!(self.input, Input::Restart);
        self.after.role == Role::Leader || (has_led && self.leader_request().is_none())
    }

    /// The votes that the node has received in its term, including its own.
    fn votes(&self) -> NodeSet {
        let mut votes =
            if self.was(Role::Candidate) { self.before.votes_granted } else { NodeSet::default() };
        if self.after.vote == Some(self.before.id) {
            votes.insert(self.before.id);
        }
        if let Some((voter, Message::VoteReply { vote_granted: true, .. })) = self.message() {
            votes.insert(voter);
        }
        votes
    }

    /// Whether these nodes are a majority. A step that changes the configuration may count in either one.
    fn is_majority(&self, nodes: NodeSet) -> bool {
        self.members.is_quorum(nodes) || self.before.extensions.members.is_quorum(nodes)
    }

    /// The first index in `from..=to` at which the log after the step differs from `other`. Unless the commands are
    /// known to be comparable, only the terms count.
    fn first_difference(&self, other: &Log, from: u64, to: u64) -> Option<u64> {
        let log = &self.after.log;
        let common_prefix_len = log.common_prefix_len(other);
        let start = from.max(common_prefix_len + 1);
        if self.observed.has_comparable_commands {
            (start..=to).find(|index| log.entry(*index) != other.entry(*index))
        } else {
            (start..=to).find(|index| log.term_at(*index) != other.term_at(*index))
        }
    }

    /// Whether the log after the step equals `other`.
    fn has_log(&self, other: &Log) -> bool {
        let log = &self.after.log;
        let last = other.last_index();
        log == other || (log.last_index() == last && self.first_difference(other, 1, last).is_none())
    }
}

/// Returns the breach unless the condition holds.
fn require(holds: bool, breach: impl FnOnce() -> Breach) -> Verdict {
    if holds { Ok(()) } else { Err(breach()) }
}
