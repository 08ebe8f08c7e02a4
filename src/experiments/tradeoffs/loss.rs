//! Why a confirmed write is lost.
//!
//! The lab's own answers know only the past, and when a write is confirmed, the takeover that dooms it may lie ahead. So
//! this answer is computed from the record of the whole run.

use super::finished_run::ClusterState;
use super::{Design, FinishedRun, Request, seconds};
use crate::explain::why::question::{AnswerPart, Question};
use crate::model::{NodeId, UiText};

/// What keeps a primary's updates from another node.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Obstacle {
    Down(NodeId),
    Partition,
    SlowLink,
}

impl Obstacle {
    fn between(ends: [NodeId; 2], state: &ClusterState) -> Option<Obstacle> {
        if let Some(node) = ends.into_iter().find(|node| state.down.contains(*node)) {
            Some(Obstacle::Down(node))
        } else if state.unreachable_by_node[ends[0].index()].contains(ends[1]) {
            Some(Obstacle::Partition)
        } else {
            ends.into_iter().any(|node| state.slow.contains(node)).then_some(Obstacle::SlowLink)
        }
    }

    fn text(self, [primary, successor]: [NodeId; 2]) -> UiText {
        let about_link = |key| UiText::plain(key).with("from", primary).with("to", successor);
        match self {
            Obstacle::Down(node) => UiText::plain("tradeoffs.cause-down").with("node", node),
            Obstacle::Partition => about_link("tradeoffs.cause-partition"),
            Obstacle::SlowLink => about_link("tradeoffs.cause-slow"),
        }
    }
}

impl FinishedRun {
    /// A question for the lab. Its answer lists the faults, the confirmation and the takeover in order of time.
    pub fn lost_write_question(&self, write: &Request, design: &Design) -> Option<Question> {
        let reply = write.reply.filter(|_| write.is_lost_or_stale)?;
        let confirmed = reply.sent();
        // The node that is the first to overwrite it cannot have had it.
        let overwrite = self.overwrites_of(write).find(|overwrite| overwrite.time >= confirmed)?;
        let successor = overwrite.sender;
        let takeover = self.last_takeover(successor, overwrite.time);

        let key =
            if design.confirms_at_once() { "tradeoffs.cause-no-wait" } else { "tradeoffs.cause-majority" };
        let confirmation = UiText::plain(key).with("node", reply.from).with("text", &write.command);
        let mut causes = vec![(confirmed, confirmation.with("to", successor))];

        // A fault matters if it lasted until the write or the takeover, and began no later than both had happened.
        let first = takeover.unwrap_or(confirmed).min(confirmed);
        let last = takeover.unwrap_or(overwrite.time).max(confirmed);
        causes.extend(self.obstacles([reply.from, successor], first, last));
        causes.extend(
            takeover.map(|time| (time, UiText::plain("tradeoffs.cause-takeover").with("node", successor))),
        );
        causes.sort_by_key(|(time, _)| *time);

        let sentences = causes.into_iter().map(|(time, text)| text.with("time", seconds(time)));
        Some(Question {
            text: UiText::plain("tradeoffs.why-lost").with("text", &write.command),
            answer_parts: sentences.chain([self.describe_loss(write)]).map(AnswerPart::Sentence).collect(),
        })
    }

    fn last_takeover(&self, node: NodeId, until: u64) -> Option<u64> {
        let mut changes = self.states.iter().zip(&self.states[1..]);
        let (_, state) = changes.rfind(|(before, after)| {
            let begins_to_lead = after.leaders.without(before.leaders).contains(node);
            begins_to_lead && !after.is_caused_by_fault && after.since_ms <= until
        })?;
        Some(state.since_ms)
    }

    /// What stood between two nodes at any time from `first` to `last`, and since when.
    fn obstacles(&self, ends: [NodeId; 2], first: u64, last: u64) -> Vec<(u64, UiText)> {
        let states = self.states.iter().take_while(|state| state.since_ms <= last);
        let mut changes: Vec<_> =
            states.map(|state| (state.since_ms, Obstacle::between(ends, state))).collect();
        changes.dedup_by_key(|(_, obstacle)| *obstacle);

        let at_first = changes.iter().rposition(|(since, _)| *since < first).unwrap_or(0);
        changes
            .drain(at_first..)
            .filter_map(|(since, obstacle)| Some((since, obstacle?.text(ends))))
            .collect()
    }
}
