//! A protocol's own description of a cluster state: the rounds in progress, and a table of the nodes.
//!
//! An [`Overview`] is plain data. Each protocol computes one from the [`Facts`], and a front end draws it
//! without knowing the protocol. [`Overview::generic`] serves protocols that do not describe themselves.
//!
//! Any text may have a shorter form for narrow screens, whose catalog key ends in `-short`.
//!
//! In a Raft election, for example, the overview has one [`TrackedRound`] for the candidate. Its [`ReplyBoxes`] name the
//! voters so far, and the [`NodeTable`] shows each node's role, term and log. A [`ChangeSummary`] is one line in the list
//! of past events, such as "n1 became leader".

use super::{AnyEnvelope, Datum, Event, Facts, Field, MessageId, NodeId, NodeSet, Rule, Ticket, UiText};
use std::ops::RangeInclusive;
use std::sync::Arc;

mod generic;
mod observation;
mod reply_boxes;
mod rival;
mod status;
mod summary;
mod table;

pub(crate) use generic::{generic_changes, log_grid, store_cell, was_just_acknowledged};
#[cfg(feature = "screen")]
pub(crate) use observation::LostEntry;
pub use observation::Observation;
pub use reply_boxes::{ReplyBoxGroup, ReplyBoxes, ReplyBoxesState};
pub(crate) use rival::{Candidacy, RivalStatus};
pub use status::AwaitedNodes;
pub(crate) use status::{AwaitedReply, MessagePattern, RoundMessages, Tally, WaitingFor};
pub use summary::{MinorFact, SummaryFact};
pub(crate) use table::ReplacedEntry;
pub use table::{BallotSummary, Grid, GridColumn, NodeRow, NodeTable, StateCell, StateColumn, Tile};
pub(crate) use table::{CardKind, TileShortForm};

/// The greatest number of grid columns that are computed on each side of the anchor.
const GRID_REACH: u64 = 32;
/// The least number of grid columns before the anchor. A screen shows more only if few columns follow the anchor.
const GRID_CONTEXT: u64 = 4;

/// What an [`Overview`] is computed from.
#[derive(Clone, Copy, Debug)]
pub struct OverviewInput<'a> {
    /// The state of the cluster.
    pub facts: &'a Facts,
    /// The messages sent in recent steps, oldest first. They tell what nodes have since overwritten, such as
    /// a promise for an earlier ballot. Empty if the past is unknown.
    pub recent_messages: &'a [Arc<dyn AnyEnvelope>],
    /// The grid position to show, or `None` to let the protocol choose.
    pub anchor: Option<u64>,
    /// The steps that have sent those messages, oldest first.
    pub(crate) recent_steps: &'a [RecentStep],
    /// The message that the screen explains. If its round is open, the overview has that round.
    pub(crate) explained_message: Option<&'a dyn AnyEnvelope>,
}

/// One of the last steps of a run.
#[derive(Clone, Debug)]
pub(crate) struct RecentStep {
    pub event: Event,
    /// The number of messages that it has sent.
    pub sent_count: usize,
    /// A bit for each field of its node that it has changed, in the order of the protocol's list.
    pub changed_fields: u64,
}

impl RecentStep {
    pub fn has_changed(&self, field: &Field, facts: &Facts) -> bool {
        let position = facts.profile.fields.iter().position(|listed| *listed == field);
        position.is_some_and(|position| self.changed_fields & (1 << position) != 0)
    }
}

impl<'a> OverviewInput<'a> {
    /// A state without a past.
    pub fn new(facts: &'a Facts) -> OverviewInput<'a> {
        OverviewInput {
            facts,
            recent_messages: &[],
            anchor: None,
            recent_steps: &[],
            explained_message: None,
        }
    }

    /// The number in a field of the explained message, or the last index of its entries, if it is from or for this node.
    /// A reply without that field, such as a refusal, has the position of the node's request.
    pub(crate) fn explained_position(&self, node: NodeId, field: &str) -> Option<u64> {
        let message =
            self.explained_message.filter(|message| [message.from(), message.to()].contains(&node))?;
        let request = self.cause_of(message).filter(|request| request.from() == node && message.to() == node);
        message.field(field).or_else(|| request?.field(field)).map(status::position)
    }

    /// The recent message that this one is a reply to.
    pub(crate) fn cause_of(&self, reply: &dyn AnyEnvelope) -> Option<&'a dyn AnyEnvelope> {
        let id = reply.reply_to()?;
        let index = self.recent_messages.binary_search_by_key(&id, |message| message.id()).ok()?;
        Some(&*self.recent_messages[index])
    }

    /// Whether a recent message was dropped, and has left no copy.
    pub(crate) fn is_lost(&self, id: MessageId) -> bool {
        let has_happened = |event: Event| self.recent_steps.iter().any(|step| step.event == event);
        has_happened(Event::Drop(id)) && !has_happened(Event::Duplicate(id))
    }

    /// Returns the anchor of a grid with `len` positions, and the positions around it. `default_anchor` is used
    /// unless the source asks for a position.
    pub(crate) fn grid_window(&self, len: u64, default_anchor: u64) -> (u64, RangeInclusive<u64>) {
        let anchor = self.anchor.unwrap_or(default_anchor).clamp(1, len.max(1));
        let last = (anchor + GRID_REACH).min(len);

        // A table that is scrolled to a position may end there. Otherwise the columns after the anchor come first.
        let after = last.saturating_sub(anchor);
        let before = if self.anchor.is_some() { GRID_REACH } else { (GRID_REACH - after).max(GRID_CONTEXT) };
        (anchor, anchor.saturating_sub(before).max(1)..=last)
    }
}

/// The rounds in progress and the state of every node.
///
/// It is plain data that the lab draws: a summary line, some rounds and a table. A [`TrackedRound`] shows how far one
/// exchange of messages has come, as a position in a list of phases. The table has a row for each node, with columns
/// for its state and a grid of [`Tile`]s. Strings such as `table.ballot` are keys in the message catalog, and a *hue*
/// is the number of a color.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Overview {
    /// The main facts for a status line, such as the term and the leader.
    pub summary: Vec<SummaryFact>,
    /// The rounds, with the most relevant one last.
    pub rounds: Vec<TrackedRound>,
    /// The state of each node, with its log or its ballots.
    pub table: NodeTable,
}

impl Overview {
    /// Removes the counts, and what only an observer knows, because they would answer a question about this state.
    pub(crate) fn hide_verdicts(&mut self) {
        self.rounds.retain(|round| !matches!(round.state, RoundState::Stuck(_)));
        for round in &mut self.rounds {
            round.reply_boxes = None;
            let count = round.quorum_progress.take();

            // Until a node knows that a value is chosen, saying so would give away an answer. The round goes back by one
            // phase, and the next phase gets a neutral name.
            let has_no_informed_node =
                count.is_some_and(|count| count.quorums.iter().all(|part| part.agreed == 0));
            if round.kind == RoundKind::Decision && has_no_informed_node {
                round.current_phase = round.current_phase.saturating_sub(1);
                round.phases[round.current_phase + 1] = "tracker.decide".into();
            }
        }
        self.table.grid.observations.clear();
        self.table.grid.hide_totals();
    }
}

/// One run through a protocol's phases: an election, a ballot, the replication of an entry or a transaction.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct TrackedRound {
    /// What the round is about.
    pub title: UiText,
    /// The node that drives the round, if there is one.
    pub owner: Option<NodeId>,
    /// The names of the phases, in order.
    pub phases: Vec<UiText>,
    /// The index of the current phase, or of the last one reached.
    pub current_phase: usize,
    /// The progress of the current phase.
    pub quorum_progress: Option<QuorumProgress>,
    /// The replies that its node is counting, or those that have just ended a phase.
    pub reply_boxes: Option<ReplyBoxes>,
    /// The last phase that replies have ended, with a description of those replies.
    pub(crate) passed_phase: Option<(usize, Tally)>,
    /// The round that this one has replaced, which is shown while its slots have only just filled.
    pub(crate) previous: Option<Box<TrackedRound>>,
    /// The round by its own messages alone, if that differs: one that is over while its messages are in flight, or a
    /// finished one whose decision a node has since forgotten.
    pub(crate) by_own_messages: Option<Box<TrackedRound>>,
    /// The phase in which the round began. Only a bug skips any.
    pub(crate) first_phase: usize,
    /// Whether it is one of several elections of a term, none of which can be won.
    pub(crate) is_split_vote: bool,
    /// Whether a higher ballot has preempted it, although its owner still counts replies.
    pub(crate) is_preempted: bool,
    /// Whether its value is chosen, although it is stuck.
    pub(crate) has_chosen: bool,
    /// Which messages are its own.
    pub(crate) message_filter: RoundMessageFilter,
    /// The client's request that it serves, if there is one.
    pub(crate) ticket: Option<Ticket>,
    /// The color of the round's term or ballot, or 0.
    pub(crate) hue: u64,
    /// What replaces that color in a contested election.
    pub(crate) rival_status: Option<RivalStatus>,
    /// Whether the round is still running.
    pub state: RoundState,
    /// The kind of round, so that a front end can choose which rounds to show.
    pub(crate) kind: RoundKind,
    /// Whom a running round is waiting for.
    pub(crate) waiting_for: Option<WaitingFor>,
    /// What is true of the round, whether or not its node knows it. It is said when the round stalls.
    pub(crate) stall_sentence: Option<UiText>,
}

/// Tells the messages of a round from all others.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) enum RoundMessageFilter {
    /// The requests of its node, and their replies.
    #[default]
    AnyRequest,
    /// The same, but only for these receivers.
    RequestsTo(NodeSet),
    /// The messages that have this value in a field.
    Field(&'static str, Datum),
}

/// The kinds of rounds that a front end treats in their own way.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum RoundKind {
    #[default]
    Other,
    Election,
    /// A Raft leader replicates the entry at this index.
    ReplicateEntry(u64),
    LogRepair,
    /// A value is chosen, and the nodes are learning it.
    Decision,
    Transaction,
}

impl TrackedRound {
    /// Creates a running round in its first phase.
    pub fn new(title: UiText, node: Option<NodeId>, phases: &[&'static str]) -> TrackedRound {
        TrackedRound {
            title,
            owner: node,
            phases: phases.iter().map(|key| UiText::plain(*key)).collect(),
            ..TrackedRound::default()
        }
    }

    /// Sets the kind of round.
    #[must_use]
    pub(crate) fn with_kind(self, kind: RoundKind) -> TrackedRound {
        TrackedRound { kind, ..self }
    }

    /// Sets the color.
    #[must_use]
    pub(crate) fn with_hue(self, hue: u64) -> TrackedRound {
        TrackedRound { hue, ..self }
    }

    /// Says that the round's messages are those with this value in a field.
    #[must_use]
    pub(crate) fn with_message_field(self, field: &'static str, value: impl Into<Datum>) -> TrackedRound {
        TrackedRound { message_filter: RoundMessageFilter::Field(field, value.into()), ..self }
    }

    /// Names the client's request that the round serves.
    #[must_use]
    pub(crate) fn with_ticket(self, ticket: Ticket) -> TrackedRound {
        TrackedRound { ticket: Some(ticket), ..self }
    }

    /// Says which replies have ended an earlier phase.
    #[must_use]
    pub(crate) fn with_passed_phase(self, phase: usize, tally: Tally) -> TrackedRound {
        TrackedRound { passed_phase: Some((phase, tally)), ..self }
    }

    /// Names the round that this one has replaced.
    #[must_use]
    pub(crate) fn replacing(self, previous: Option<TrackedRound>) -> TrackedRound {
        TrackedRound { previous: previous.map(Box::new), ..self }
    }

    /// Whether the latest replies have ended a phase.
    pub(crate) fn has_just_passed_phase(&self) -> bool {
        self.reply_boxes.as_ref().is_some_and(|boxes| boxes.state == ReplyBoxesState::PhaseEnded)
    }

    /// The round that a tracker shows for this one. A node may begin its next round in the step that fills the last slot,
    /// which would then never be seen. A preempted proposer is shown waiting until its replies have arrived.
    pub fn round_to_show(&self) -> &TrackedRound {
        let just_passed = self
            .previous
            .as_deref()
            .map(TrackedRound::round_to_show)
            .filter(|previous| previous.has_just_passed_phase());
        just_passed.or(self.by_own_messages.as_deref()).unwrap_or(self)
    }

    /// Says which nodes lack the `news` that the round's node sends. The sentence gets them as `names`.
    #[must_use]
    pub(crate) fn with_uninformed_nodes(
        self,
        news: Vec<MessagePattern>,
        nodes: NodeSet,
        sentence: UiText,
    ) -> TrackedRound {
        let messages = self.owner.map(|owner| RoundMessages { owner, requests: news, grant: None });
        let waiting_for =
            messages.map(|messages| WaitingFor::UninformedNodes(AwaitedNodes { nodes, messages }));
        TrackedRound { waiting_for, stall_sentence: Some(sentence.with("names", nodes)), ..self }
    }

    /// Like [`TrackedRound::stuck`], with a whole sentence. The text `label` takes the same arguments.
    #[must_use]
    pub(crate) fn stuck_with_sentence(self, label: &'static str, sentence: UiText) -> TrackedRound {
        let label = UiText::new(label, sentence.arguments.clone());
        TrackedRound { stall_sentence: Some(sentence), ..self.stuck(label) }
    }

    /// Whether a node has begun the round and not finished it.
    pub(crate) fn is_open(&self) -> bool {
        self.owner.is_some() && matches!(self.state, RoundState::Running | RoundState::Stuck(_))
    }

    /// Moves the round to a phase.
    #[must_use]
    pub fn at_phase(self, current: usize, count: Option<QuorumProgress>) -> TrackedRound {
        TrackedRound { current_phase: current, quorum_progress: count, ..self }
    }

    /// Marks the round as not started.
    #[must_use]
    pub fn not_started(self) -> TrackedRound {
        TrackedRound { state: RoundState::NotStarted, ..self }
    }

    /// Marks the round as completed.
    #[must_use]
    pub fn done(self) -> TrackedRound {
        TrackedRound {
            current_phase: self.phases.len().saturating_sub(1),
            quorum_progress: None,
            state: RoundState::Done,
            ..self
        }
    }

    /// Marks the round as unable to leave its current phase.
    #[must_use]
    pub fn stuck(self, why: UiText) -> TrackedRound {
        TrackedRound {
            quorum_progress: None,
            reply_boxes: None,
            waiting_for: None,
            state: RoundState::Stuck(why),
            ..self
        }
    }
}

/// Whether a round is still running.
#[derive(Clone, Debug, Default, PartialEq)]
pub enum RoundState {
    /// The round has not started.
    NotStarted,
    /// The round is in its current phase.
    #[default]
    Running,
    /// The round has completed all phases.
    Done,
    /// The round has failed or is blocked, for this reason.
    Stuck(UiText),
}

/// Progress toward the quorum that ends a phase.
#[derive(Clone, Debug, PartialEq)]
pub struct QuorumProgress {
    /// The catalog key of the text, which takes the arguments `have`, `missing` and `all`.
    pub text_key: &'static str,
    /// One quorum, or those of the old and the new configuration during joint consensus.
    pub quorums: Vec<QuorumCount>,
}

/// The number of nodes that have agreed, and the number needed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct QuorumCount {
    /// The number of nodes that have agreed.
    pub agreed: usize,
    /// The number of nodes that must agree.
    pub needed: usize,
    /// The number of nodes that are asked.
    pub asked: usize,
    /// The number of other nodes whose agreement is in flight.
    pub in_flight: usize,
}

impl QuorumCount {
    /// The number of nodes that have yet to agree.
    fn missing(self) -> usize {
        self.needed.saturating_sub(self.agreed)
    }

    /// Returns the text with this catalog key, with the counts as its arguments.
    fn text(self, key: &'static str) -> UiText {
        UiText::plain(key)
            .with("have", self.agreed)
            .with("needed", self.needed)
            .with("missing", self.missing())
            .with("all", self.asked)
    }
}

impl QuorumProgress {
    /// Creates a count toward a single quorum, for which every node that is asked must agree.
    pub fn new(key: &'static str, agreed: usize, needed: usize) -> QuorumProgress {
        QuorumProgress {
            text_key: key,
            quorums: vec![QuorumCount { agreed, needed, asked: needed, in_flight: 0 }],
        }
    }

    /// Sets the number of nodes that are asked.
    #[must_use]
    pub fn with_asked(mut self, all: usize) -> QuorumProgress {
        for part in &mut self.quorums {
            part.asked = all;
        }
        self
    }

    /// Creates a count toward the cluster's quorum.
    pub(crate) fn of_cluster(key: &'static str, have: usize, facts: &Facts) -> QuorumProgress {
        QuorumProgress::new(key, have, facts.config.quorum()).with_asked(facts.config.acceptors().len())
    }

    /// Says that the quorum is that of a correct node, if an injected bug breaks the rule that requires it.
    pub(crate) fn with_quorum_rule(mut self, rule: &Rule, facts: &Facts) -> QuorumProgress {
        if rule.injected_bug(facts).is_some() {
            self.text_key = "tracker.count-bug";
        }
        self
    }

    /// Returns the count as text: "has 2, needs 1 more", or in short "2 of 5" of all nodes that are asked.
    pub fn text(&self) -> UiText {
        match self.quorums[..] {
            [old, new] => old
                .text("tracker.joint")
                .with("new_have", new.agreed)
                .with("new_missing", new.missing())
                .with("new_all", new.asked),
            [quorum, ..] => quorum.text(self.text_key),
            [] => UiText::plain(self.text_key),
        }
    }
}

/// Whether something is good news, bad news or neither.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Tone {
    /// Nothing special.
    #[default]
    Neutral,
    /// Still in progress.
    Pending,
    /// A success, such as a commit.
    Good,
    /// A failure, such as a crash.
    Bad,
}

/// Something that a node has done, in a few words.
#[derive(Clone, Debug, PartialEq)]
pub struct ChangeSummary {
    /// The text. It names the acting nodes by the argument `names`.
    pub text: UiText,
    /// The acting nodes. Consecutive headlines with the same text are merged.
    pub nodes: NodeSet,
    /// Whether it is good or bad news.
    pub tone: Tone,
}

impl ChangeSummary {
    /// Creates a neutral headline.
    pub fn new(key: &'static str, node: NodeId) -> ChangeSummary {
        ChangeSummary { text: UiText::plain(key), nodes: [node].into_iter().collect(), tone: Tone::Neutral }
    }

    /// Adds an argument to the text.
    #[must_use]
    pub fn with(self, name: &'static str, value: impl Into<Datum>) -> ChangeSummary {
        ChangeSummary { text: self.text.with(name, value), ..self }
    }
}
