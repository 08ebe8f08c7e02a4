//! Says what a stalled round is missing.
//!
//! A round, such as an election or the replication of an entry, has stalled if it is still open although no message to
//! or from its node can arrive. The notice says how far the round has come, and which nodes it is waiting for.

use crate::account;
use crate::i18n::MessageCatalog;
use crate::model::overview::{Round, RoundState};
use crate::model::{Activity, NodeId, NodeSet, UiText};
use crate::protocol::news;
use crate::session::phase::is_open;
use crate::sim::Step;
use crate::tui::state::lab::{Lab, Notice};

/// Why a round makes no progress.
struct Obstacle {
    /// The catalog key of the sentence.
    key: &'static str,
    /// The nodes that the sentence names.
    nodes: NodeSet,
}

impl Lab {
    /// The notice after a phase, if the round that the phase belongs to has stalled.
    pub(super) fn stall_after(&self, phase: &[Step], catalog: &MessageCatalog) -> Option<UiText> {
        let stall = self.stalled_round(|node| drives(node, phase), catalog)?;
        Some(stall.with("kind", "phase.wait-or-heal"))
    }

    /// The notice for a cluster in which waiting would change nothing, if any round has stalled.
    pub(super) fn idle_stall(&self, catalog: &MessageCatalog) -> Option<UiText> {
        let stall = self.stalled_round(|_| true, catalog)?;
        Some(stall.with("kind", "phase.heal"))
    }

    /// Words the notice about a stalled round anew, because its `subject` or `state` is text in the earlier language.
    pub(crate) fn reword_stall(&mut self, catalog: &MessageCatalog) {
        if let Some(Notice::Info(text)) = &self.notice
            && (text.value("subject").is_truthy() || text.value("state").is_truthy())
        {
            self.notice = self.idle_stall(catalog).map(Notice::Info);
        }
    }

    /// Describes the newest stalled round of a node that `matters`. The caller adds the advice for a partition, as the
    /// argument `kind`.
    fn stalled_round(&self, matters: impl Fn(NodeId) -> bool, catalog: &MessageCatalog) -> Option<UiText> {
        // If another node can take over, the hint says so, and a notice would cover it.
        if self.successor().is_some() && self.facts.lost_majority().is_none() {
            return None;
        }

        let rounds = &self.overview.rounds;
        for (index, round) in rounds.iter().enumerate().rev() {
            let Some(node) = round.node else { continue };
            let later_rounds = &rounds[index + 1..];
            if self.is_current_round(round, later_rounds) && matters(node) && !self.has_traffic(node) {
                return Some(self.describe_stall(node, round, catalog));
            }
        }
        None
    }

    /// Whether a round is open, and none of the later ones has made it irrelevant.
    fn is_current_round(&self, round: &Round, later_rounds: &[Round]) -> bool {
        let is_replaced = later_rounds.iter().any(|later| later.node == round.node && is_open(later));

        // A round whose node has crashed does not matter while a later one is under way.
        let is_down = round.node.is_some_and(|node| self.facts.down().contains(node));
        let is_overtaken = is_down && later_rounds.iter().any(is_open);

        // An older ballot stays preempted forever, which does not matter once a later one has succeeded.
        let newest = later_rounds.last().unwrap_or(round);
        let is_outdated = round.state != RoundState::Running && newest.state == RoundState::Done;

        // A proposer that has learned the decision no longer needs its own ballot.
        let knows_decision = round.node.is_some_and(|node| self.is_doing(node, Activity::Knows));
        let is_needless = knows_decision && round.state != RoundState::Running;

        is_open(round) && !is_replaced && !is_overtaken && !is_outdated && !is_needless
    }

    /// Says how far a node's round has come, and which nodes it is waiting for.
    fn describe_stall(&self, node: NodeId, round: &Round, catalog: &MessageCatalog) -> UiText {
        if let RoundState::Stuck(why) = &round.state {
            if let Some(ended) = variant(why, "ended", catalog) {
                return ended.with("subject", catalog.format(&round.title));
            }
            let text = UiText::plain("phase.stuck").with("subject", as_clause(&round.title, catalog));
            return text.with("state", as_clause(why, catalog));
        }
        if self.is_doing(node, Activity::Knows)
            && let Some(text) = account::uninformed(&self.facts)
        {
            return text;
        }

        // A round that nobody waits for is not stalled. Its count has a sentence of its own.
        if let Some(ended) = round.count.as_ref().and_then(|count| variant(&count.text(), "ended", catalog)) {
            return ended.with("subject", catalog.format(&round.title));
        }
        if self.facts.down().contains(node) {
            return UiText::plain("phase.crashed-early").with("node", node);
        }

        let obstacle = self.obstacle(node);
        UiText::plain(obstacle.key)
            .with("state", describe_wait(node, round, catalog))
            .with("names", obstacle.nodes)
    }

    /// Finds out whether a node's round is held up by crashes, by held or lost messages, or by cut links.
    fn obstacle(&self, node: NodeId) -> Obstacle {
        let facts = &self.facts;
        let connected = facts.connected_to(node);
        let awaited = facts.node(node).and_then(news::awaited_participants);
        let awaited = awaited.unwrap_or_else(|| facts.config.all().collect());
        let unreachable: NodeSet = awaited.iter().filter(|other| !connected.contains(*other)).collect();

        // A candidate or proposer that reaches a majority lacks votes because they were refused or lost. The nodes that it cannot
        // reach are not to blame.
        let is_candidate = facts.has_leaders() && self.is_doing(node, Activity::Asks);
        let is_proposer = facts.profile.purpose.one;
        let reaches_majority = connected.len() > facts.nodes.len() / 2;
        if unreachable.is_empty() || ((is_candidate || is_proposer) && reaches_majority) {
            let has_held_messages = facts.messages.iter().any(|flight| flight.held);
            let key = if has_held_messages { "phase.stalled-held" } else { "phase.stalled" };
            return Obstacle { key, nodes: unreachable };
        }

        if unreachable.among(facts.down()) == unreachable {
            return Obstacle { key: "phase.stalled-down", nodes: unreachable };
        }
        let key = if self.has_waiting_client(node) { "phase.stalled-client" } else { "phase.stalled-cut" };
        Obstacle { key, nodes: unreachable.iter().filter(|other| *other != node).collect() }
    }

    fn is_doing(&self, node: NodeId, activity: Activity) -> bool {
        self.facts.node(node).is_some_and(|node| node.status.doing == activity)
    }
}

/// Says in a sentence that a node is waiting, and how far its round has come.
fn describe_wait(node: NodeId, round: &Round, catalog: &MessageCatalog) -> String {
    let text = match &round.count {
        Some(count) => UiText::plain("phase.waits-with").with("state", as_clause(&count.text(), catalog)),
        None => UiText::plain("phase.waits"),
    };
    catalog.format(&text.with("node", node))
}

/// A label of the round tracker, worded as a part of a sentence.
fn as_clause(label: &UiText, catalog: &MessageCatalog) -> String {
    catalog.format(variant(label, "clause", catalog).as_ref().unwrap_or(label))
}

/// The variant of a text whose key has this suffix, if the catalog has one.
fn variant(text: &UiText, suffix: &str, catalog: &MessageCatalog) -> Option<UiText> {
    let key = format!("{}-{suffix}", text.key);
    if catalog.has(&key) { Some(UiText { key: key.into(), values: text.values.clone() }) } else { None }
}

/// Whether a phase was about a node's round. An acceptor takes part in a phase, but does not drive it.
fn drives(node: NodeId, phase: &[Step]) -> bool {
    let mut messages = phase.iter().filter_map(|step| step.message());
    let has_center =
        messages.any(|message| is_center(message.from(), phase) || is_center(message.to(), phase));
    if has_center {
        return is_center(node, phase);
    }

    // Two candidates in one term share their phases, so that neither is the center.
    phase.iter().any(|step| involves(node, step))
}

/// Whether every step of a phase involves a node.
fn is_center(node: NodeId, phase: &[Step]) -> bool {
    phase.iter().all(|step| involves(node, step))
}

/// Whether a step happens at a node, sends messages only to it, or is about a message from or to it.
fn involves(node: NodeId, step: &Step) -> bool {
    let is_only_receiver = !step.sent.is_empty() && step.sent.iter().all(|message| message.to() == node);
    let is_endpoint = step.message().is_some_and(|message| message.from() == node || message.to() == node);
    step.node == Some(node) || is_only_receiver || is_endpoint
}
