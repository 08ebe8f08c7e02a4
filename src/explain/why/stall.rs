//! Says what a stalled round is missing.
//!
//! A round has stalled if it is still open although no message to or from its owner can arrive. The sentences say where
//! each missing node stands. They have no count, which is the tracker's job, and do not depend on the explanation.

use super::CausalHistory;
use super::standing::{Standing, describe};
use crate::model::overview::{AwaitedNodes, RoundKind, RoundState, TrackedRound, WaitingFor};
use crate::model::{Activity, Facts, NodeId, UiText};
use crate::sim::history::History;

/// The description of a stalled round.
#[derive(Debug)]
pub struct StalledRound {
    /// The round's title, which opens the notice unless the first sentence names the round.
    pub title: UiText,
    pub(crate) needs_title: bool,
    /// What is true of the round, and where the missing nodes stand.
    pub sentences: Vec<UiText>,
    /// The keys to press.
    pub key_advice: Vec<UiText>,
    /// Whether a missing node is behind a cut link that a message may still try to cross.
    pub(crate) is_blocked_by_cut: bool,
    /// Whether too few of its voters are running, so that healing the network is not enough.
    pub(crate) has_too_few_running: bool,
    /// Whether a new ballot would spread the decision, and the sentences do not say how to begin one.
    pub(crate) needs_new_ballot: bool,
    /// A node that lacks the decision, and would learn it by proposing.
    pub(crate) node_lacking_decision: Option<NodeId>,
    /// Whether the round's protocol has marked it as unable to advance.
    pub(crate) cannot_advance: bool,
    /// The node whose round it is.
    pub owner: NodeId,
}

impl StalledRound {
    /// Describes the newest stalled round of a node that `matters`.
    pub(crate) fn find(
        rounds: &[TrackedRound],
        matters: impl Fn(NodeId) -> bool,
        history: &History,
        facts: &Facts,
    ) -> Option<StalledRound> {
        for (index, round) in rounds.iter().enumerate().rev() {
            let Some(owner) = round.owner else { continue };
            if is_current(index, rounds, facts) && matters(owner) && !facts.has_traffic(owner) {
                return Some(StalledRound::of(round, owner, &CausalHistory::new(history), facts));
            }
        }
        None
    }

    /// The sentences, followed by the advice.
    pub fn texts(&self) -> impl Iterator<Item = &UiText> {
        self.sentences.iter().chain(&self.key_advice)
    }

    fn of(round: &TrackedRound, owner: NodeId, past: &CausalHistory<'_>, facts: &Facts) -> StalledRound {
        let mut stall = StalledRound {
            title: round.title.clone(),
            needs_title: round.stall_sentence.is_none(),
            sentences: Vec::from_iter(round.stall_sentence.clone()),
            key_advice: Vec::new(),
            is_blocked_by_cut: false,
            has_too_few_running: false,
            needs_new_ballot: false,
            node_lacking_decision: None,
            cannot_advance: matches!(round.state, RoundState::Stuck(_)),
            owner,
        };
        match &round.waiting_for {
            Some(WaitingFor::Replies(tally)) => {
                let running = tally.voters.all().without(facts.down().union(facts.paused()));
                stall.has_too_few_running = !tally.voters.is_quorum(tally.counted.union(running));
                stall.add_standings(&tally.uncounted_voters(), past, facts);
            }
            Some(WaitingFor::UninformedNodes(missing)) => {
                stall.add_standings(missing, past, facts);
                if round.kind == RoundKind::Decision && !stall.is_blocked_by_cut {
                    stall.add_way_to_learn(missing, facts);
                }
            }
            None => {}
        }

        if stall.sentences.is_empty() {
            let key = if facts.down().contains(owner) { "round.crashed" } else { "round.unfinished" };
            stall.sentences.push(UiText::plain(key).with("node", owner));
        }
        stall
    }

    /// Finds how a node can learn a decision of single-decree Paxos that nothing will send to it.
    fn add_way_to_learn(&mut self, missing: &AwaitedNodes, facts: &Facts) {
        let is_single_decree = facts.profile.liveness.is_single_decree;
        let is_silent = facts.messages.is_empty() && facts.nodes.iter().all(|node| node.timers.is_empty());
        // After a violation, a node may have decided on another value, and will not learn this one.
        if !is_single_decree || !is_silent || !facts.safety.violations.is_empty() {
            return;
        }

        let can_run_ballot = |node: &NodeId| {
            facts.connected_to(*node).intersection(facts.config.acceptors()).len() >= facts.config.quorum()
        };
        let proposer = missing.nodes.intersection(facts.config.proposers()).iter().find(can_run_ballot);
        self.needs_new_ballot = proposer.is_none() && !facts.has_cuts();
        self.node_lacking_decision = proposer;
        if proposer.is_none() {
            self.sentences.push("round.not-resent".into());
        }
    }

    /// Adds one sentence for all nodes that have the same standing. A paused owner is named too.
    fn add_standings(&mut self, missing: &AwaitedNodes, past: &CausalHistory<'_>, facts: &Facts) {
        let AwaitedNodes { nodes, messages: exchange } = missing;
        let mut standings = Vec::new();
        if facts.paused().contains(exchange.owner) {
            standings.push((exchange.owner, Standing::Paused));
        }

        for node in nodes.iter() {
            let standing = Standing::of(node, exchange, past, facts);
            let is_cut = matches!(standing, Standing::CutOff | Standing::Cut(_));
            self.is_blocked_by_cut |= is_cut && may_resume(exchange.owner, node, facts);

            // News is neither asked for nor confirmed, and the round's own sentence has named who lacks it.
            let is_about_reply = matches!(standing, Standing::Unconfirmed | Standing::NotAsked);
            if exchange.grant.is_some() || !is_about_reply {
                standings.push((node, standing));
            }
        }

        self.sentences.extend(describe(exchange.owner, &standings));
    }
}

/// Whether a timer or a message in flight may make two nodes talk again, without a new request.
fn may_resume(owner: NodeId, other: NodeId, facts: &Facts) -> bool {
    [owner, other].into_iter().any(|node| {
        let has_timer = !facts.nodes[node.index()].timers.is_empty();
        has_timer || facts.messages.iter().any(|flight| flight.message.to() == node)
    })
}

/// Whether the round with this index is open, and no other has made it irrelevant.
fn is_current(index: usize, rounds: &[TrackedRound], facts: &Facts) -> bool {
    let round = &rounds[index];
    let later_rounds = &rounds[index + 1..];
    let Some(owner) = round.owner.and_then(|node| facts.node(node)) else { return false };

    // The status of a leader's entry covers the followers that it is repairing.
    let rivals = if round.kind == RoundKind::LogRepair { rounds } else { later_rounds };
    let is_replaced = rivals
        .iter()
        .any(|other| other.owner == round.owner && other.kind != RoundKind::LogRepair && other.is_open());

    // A round whose node has crashed does not matter while a later one is under way.
    let is_overtaken = !owner.up && later_rounds.iter().any(TrackedRound::is_open);

    // An older ballot stays preempted forever. That does not matter once a later one has succeeded, or once its proposer
    // has learned the decision.
    let newest = later_rounds.last().unwrap_or(round);
    let is_settled = newest.state == RoundState::Done || owner.activity() == Activity::Decided;
    let is_outdated = round.state != RoundState::Running && is_settled;

    round.is_open() && !is_replaced && !is_overtaken && !is_outdated
}
