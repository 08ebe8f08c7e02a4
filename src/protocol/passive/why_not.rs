//! The question for `why-not` in passive replication: an acknowledged write.

use super::Passive;
use super::message::{UPDATE, UPDATE_REPLY};
use crate::model::why_not::{MessageTest, route};
use crate::model::{
    Answer, Datum, Facts, NodeFacts, NodeSet, Obstacle, QuestionArgument, SafetyHistory, UiText, WhyNot,
};
use crate::protocol::raft::poll::reaches;
use std::iter::once;

pub(super) static ALL: &[&WhyNot] =
    &[&WhyNot::new("acknowledge", &[QuestionArgument::Node, QuestionArgument::Index], pending, acknowledges)];

impl Passive {
    fn is_pending(&self, write: u64) -> bool {
        self.leads() && self.acknowledged < write && write <= self.number()
    }
}

/// Each primary with each write whose client is waiting.
fn pending(facts: &Facts) -> Vec<Vec<Datum>> {
    let writes = |primary: &Passive| {
        let node = primary.id;
        (primary.acknowledged + 1..=primary.number()).map(move |write| vec![node.into(), write.into()])
    };
    facts.leaders().flat_map(|node| writes(node.of())).collect()
}

fn acknowledges(facts: &Facts, asked: &[Datum]) -> Vec<Obstacle> {
    let [Datum::Node(node), Datum::Number(write)] = *asked else { return Vec::new() };
    let Some(primary) = facts.node(node).map(NodeFacts::of::<Passive>) else { return Vec::new() };
    let about = move |key: &'static str| UiText::plain(key).with("node", node).with("index", write);
    if !primary.is_pending(write) {
        let request = facts.clients.newest().find(|(_, it)| (it.node, it.ticket.index) == (node, write));
        let abandoned = request.filter(|(_, it)| matches!(it.answer, Answer::Unknown));
        let cause = abandoned.map(|(number, _)| Obstacle::Abandoned(node, number));
        return once(Obstacle::Says(about("why-not.not-pending")))
            .chain(cause)
            .chain([Obstacle::Stopped(node)])
            .collect();
    }
    let missing: NodeSet =
        facts.config.others(node).filter(|it| primary.backup_acks.get(*it) < write).collect();
    let few = about("why-not.acks-missing").with("count", primary.required_acks(&facts.config));
    let obstacles = missing.iter().filter_map(|backup| facts.node(backup));
    let obstacles = obstacles.flat_map(|backup| unconfirmed(primary, backup.of(), write));
    let goal = move |after: &NodeFacts, _: &SafetyHistory| {
        let primary = Some(after.of::<Passive>()).filter(|it| it.id == node && !it.is_pending(write))?;
        Some(about(if primary.leads() { "why-not.then-acknowledges" } else { "why-not.then-steps-down" }))
    };
    let trial = Obstacle::Trial(node, Box::new(goal));
    once(Obstacle::Says(few.with("nodes", missing))).chain(obstacles).chain([trial]).collect()
}

/// Why a primary has no confirmation of a write from a backup.
fn unconfirmed(primary: &Passive, backup: &Passive, write: u64) -> Vec<Obstacle> {
    let view = primary.disk.view;
    let covers = |kind, from, to| -> MessageTest {
        let is_route = route(kind, from, to);
        Box::new(move |it| is_route(it) && it.epoch() == view && reaches(it.field("number"), write))
    };
    let later = UiText::plain("why-not.later-view").with("node", primary.id).with("other", backup.id);
    let later = (backup.disk.view > view).then(|| Obstacle::Says(later.with("view", backup.disk.view)));
    let fate = Obstacle::First(vec![
        vec![Obstacle::Missing(covers(&UPDATE_REPLY, backup.id, primary.id))],
        vec![Obstacle::Missing(covers(&UPDATE, primary.id, backup.id))],
    ]);
    later.into_iter().chain([fate, Obstacle::Apart(primary.id, backup.id)]).collect()
}
