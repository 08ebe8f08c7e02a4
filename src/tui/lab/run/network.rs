//! What is wrong with the lab's network, and the command that repairs all of it.

use super::LabRun;
use crate::model::{Activity, Event, NodeFacts, TimeRange, UiText};
use crate::sim::Step;
use crate::sim::script::ScriptCommand;

/// The latency of a link that a key slows down, in virtual milliseconds: longer than most timers.
pub(crate) const SLOW_LATENCY: TimeRange = TimeRange(400, 400);

impl LabRun {
    /// The percentage of messages that the network loses.
    pub fn loss_percent(&self) -> u8 {
        self.session.cluster().loss_percent()
    }

    /// Whether no link is cut, slow or lossy.
    pub(crate) fn is_network_healthy(&self) -> bool {
        !self.facts.has_cuts() && self.facts.slow_links.is_empty() && self.loss_percent() == 0
    }

    /// If a phase is a timeout that came before its node's messages on slow links, says how far those still have to go.
    pub(crate) fn early_timeout_remark(&self, phase: &[Step]) -> Option<UiText> {
        let [timeout @ Step { event: Event::Timeout(node, ..), .. }] = phase else { return None };
        let (before, _) = timeout.before_and_after.as_ref()?;
        let drives_round =
            |node: &NodeFacts| matches!(node.activity(), Activity::Campaigning | Activity::Leading);

        let overtaken = self.facts.messages.iter().filter(|flight| {
            let message = &*flight.message;
            let was_under_way = message.sent_in_step() < timeout.number && flight.due > timeout.time;
            // A node with a round of its own waits for replies, and any other for the node that has one.
            let is_awaited = if message.to() == *node {
                drives_round(before) || self.facts.node(message.from()).is_some_and(drives_round)
            } else {
                message.from() == *node && drives_round(before) && self.facts.can_deliver(message.to(), *node)
            };
            was_under_way
                && is_awaited
                && self.will_arrive(flight)
                && self.facts.is_slow(message.from(), message.to())
        });
        let first_due = overtaken.map(|flight| flight.due).min()?;
        Some(UiText::plain("notice.overtaken").with("time", first_due - timeout.time))
    }

    /// Restores cut and slow links and ends the loss, as far as the lesson allows. `heal` alone restores only cut links.
    pub(crate) fn heal_command(&self) -> ScriptCommand {
        let heal = Event::Heal(None);
        let is_allowed = |event: &Event| self.mode.why_forbidden(&event.clone().into()).is_none();

        let mut events: Vec<Event> =
            self.facts.slow_link_selections().into_iter().map(|ends| Event::SetLatency(ends, None)).collect();
        if self.loss_percent() > 0 {
            events.push(Event::SetLoss(0));
        }
        events.retain(is_allowed);

        if events.is_empty() || !is_allowed(&heal) {
            return heal.into();
        }
        if self.facts.has_cuts() {
            events.push(heal);
        }
        ScriptCommand::AtEachNode(events)
    }
}
