//! The question for `why-not` in passive replication: why has a primary not acknowledged a write to its client?
//!
//! An answer lists each [`Obstacle`] that may hold up the write.

use super::Passive;
use super::overview::acks;
use crate::model::QuestionArgument::{Index, Node};
use crate::model::{Datum, Facts, NodeFacts, NodeId, Obstacle, SafetyHistory, UiText, WhyNot};

pub(super) static ALL: &[&WhyNot] =
    &[&WhyNot::new("acknowledge", &[Node, Index], pending_writes, why_not_acknowledge)];

impl Passive {
    /// Whether this node is a primary that has executed a write but not acknowledged it.
    fn is_pending(&self, write: u64) -> bool {
        self.is_primary() && self.acknowledged < write && write <= self.write_count()
    }
}

/// A sentence about a write of a node.
fn about_write(key: &'static str, node: NodeId, write: u64) -> UiText {
    UiText::plain(key).with("node", node).with("index", write)
}

/// The arguments for which the question is open: each primary with each write whose client is waiting.
fn pending_writes(facts: &Facts) -> Vec<Vec<Datum>> {
    let mut open = Vec::new();
    for primary in facts.leaders().map(NodeFacts::state_as::<Passive>) {
        for write in primary.acknowledged + 1..=primary.write_count() {
            open.push(vec![primary.id.into(), write.into()]);
        }
    }
    open
}

/// Names the backups that have not confirmed a write, and the obstacle of each.
fn why_not_acknowledge(facts: &Facts, arguments: &[Datum]) -> Vec<Obstacle> {
    let [Datum::Node(node), Datum::Number(write)] = *arguments else { return Vec::new() };
    let Some(primary) = facts.node(node).map(NodeFacts::state_as::<Passive>) else { return Vec::new() };
    if !primary.is_pending(write) {
        return why_not_pending(node, write, facts);
    }

    let missing = acks(primary, write, facts).uncounted_voters();
    let summary = about_write("why-not.acks-missing", node, write)
        .with("count", primary.required_acks(&facts.config))
        .with("nodes", missing.nodes);

    let mut obstacles = vec![Obstacle::Text(summary)];
    for backup in facts.nodes_in_later_epoch(&facts.nodes[node.index()]).intersection(missing.nodes).iter() {
        let sentence = UiText::plain("why-not.later-view").with("node", node).with("other", backup);
        obstacles.push(Obstacle::Text(sentence.with("view", facts.nodes[backup.index()].epoch)));
    }
    obstacles.extend([Obstacle::AwaitedVoters(missing), Obstacle::DownOrPaused(node), trial(node, write)]);
    obstacles
}

/// Says that a node is not working on this write, and when it gave up on the client, if it did.
fn why_not_pending(node: NodeId, write: u64, facts: &Facts) -> Vec<Obstacle> {
    let mut obstacles = Vec::new();
    let request = facts
        .clients
        .newest_first()
        .find(|(_, request)| request.node == node && request.ticket.index == write);
    if let Some((number, _)) = request {
        obstacles.push(Obstacle::AbandonedRequest { node, request: number });
    }

    obstacles.push(Obstacle::Text(about_write("why-not.not-pending", node, write)));
    obstacles.push(Obstacle::DownOrPaused(node));
    obstacles
}

/// Runs a copy of the cluster to see whether a primary acknowledges a write before it steps down.
fn trial(node: NodeId, write: u64) -> Obstacle {
    let goal = move |after: &NodeFacts, _: &SafetyHistory| {
        let is_acknowledged = after.id == node && !after.state_as::<Passive>().is_pending(write);
        if is_acknowledged { Some(about_write("why-not.then-acknowledges", node, write)) } else { None }
    };
    let loss = move |after: &NodeFacts, _: &SafetyHistory| {
        let has_stepped_down = after.id == node && !after.state_as::<Passive>().is_primary();
        if has_stepped_down { Some(about_write("why-not.then-steps-down", node, write)) } else { None }
    };
    Obstacle::LosableTrialRun { contact: node, goal: Box::new(goal), loss: Box::new(loss) }
}
