//! The question for `why-not` in passive replication: an acknowledged write.

use super::Passive;
use super::message::{UPDATE, UPDATE_REPLY};
use crate::model::QuestionArgument::{Index, Node};
use crate::model::why_not::{MessageTest, route};
use crate::model::{Datum, Facts, NodeFacts, NodeId, NodeSet, Obstacle, SafetyHistory, UiText, WhyNot};
use crate::protocol::raft::poll::reaches;

pub(super) static ALL: &[&WhyNot] = &[&WhyNot::new("acknowledge", &[Node, Index], pending, acknowledges)];

impl Passive {
    fn is_pending(&self, write: u64) -> bool {
        self.leads() && self.acknowledged < write && write <= self.number()
    }
}

fn about(key: &'static str, node: NodeId, write: u64) -> UiText {
    UiText::plain(key).with("node", node).with("index", write)
}

/// Each primary with each write whose client is waiting.
fn pending(facts: &Facts) -> Vec<Vec<Datum>> {
    let mut open = Vec::new();
    for primary in facts.leaders().map(NodeFacts::of::<Passive>) {
        let writes = primary.acknowledged + 1..=primary.number();
        open.extend(writes.map(|write| vec![primary.id.into(), write.into()]));
    }
    open
}

fn acknowledges(facts: &Facts, asked: &[Datum]) -> Vec<Obstacle> {
    let [Datum::Node(node), Datum::Number(write)] = *asked else { return Vec::new() };
    let Some(primary) = facts.node(node).map(NodeFacts::of::<Passive>) else { return Vec::new() };
    if !primary.is_pending(write) {
        let request = facts.clients.newest().find(|(_, it)| it.node == node && it.ticket.index == write);
        let mut obstacles = Vec::from_iter(request.map(|(index, _)| Obstacle::Abandoned(node, index)));
        obstacles
            .extend([Obstacle::Says(about("why-not.not-pending", node, write)), Obstacle::Stopped(node)]);
        return obstacles;
    }

    let missing: NodeSet =
        facts.config.others(node).filter(|it| primary.backup_acks.get(*it) < write).collect();
    let count =
        about("why-not.acks-missing", node, write).with("count", primary.required_acks(&facts.config));
    let mut obstacles = vec![Obstacle::Says(count.with("nodes", missing))];
    for backup in missing.iter().filter_map(|backup| facts.node(backup)) {
        obstacles.extend(unconfirmed(primary, backup.of(), write));
    }
    obstacles.push(trial(node, write));
    obstacles
}

/// Tries whether a primary acknowledges a write before it steps down.
fn trial(node: NodeId, write: u64) -> Obstacle {
    let goal = move |after: &NodeFacts, _: &SafetyHistory| {
        let is_acknowledged = after.id == node && !after.of::<Passive>().is_pending(write);
        is_acknowledged.then(|| about("why-not.then-acknowledges", node, write))
    };
    let loss = move |after: &NodeFacts, _: &SafetyHistory| {
        let has_stepped_down = after.id == node && !after.of::<Passive>().leads();
        has_stepped_down.then(|| about("why-not.then-steps-down", node, write))
    };
    Obstacle::Race { contact: node, goal: Box::new(goal), loss: Box::new(loss) }
}

/// Why a primary has no confirmation of a write from a backup.
fn unconfirmed(primary: &Passive, backup: &Passive, write: u64) -> Vec<Obstacle> {
    let view = primary.disk.view;
    if backup.disk.view > view {
        let sentence = UiText::plain("why-not.later-view").with("node", primary.id).with("other", backup.id);
        return vec![
            Obstacle::Apart(primary.id, backup.id),
            Obstacle::Says(sentence.with("view", backup.disk.view)),
        ];
    }

    let covers = |kind, from, to| -> MessageTest {
        let is_on_route = route(kind, from, to);
        Box::new(move |it| is_on_route(it) && it.epoch() == view && reaches(it.field("number"), write))
    };
    vec![Obstacle::First(vec![
        vec![Obstacle::Missing(covers(&UPDATE_REPLY, backup.id, primary.id))],
        vec![Obstacle::Missing(covers(&UPDATE, primary.id, backup.id))],
        vec![Obstacle::Apart(primary.id, backup.id)],
    ])]
}
