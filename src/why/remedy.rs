//! Finds the obstacle by trying: what does it take for something to happen?
//!
//! A copy of the cluster runs on its schedule. If that is not enough, another runs after the outage has ended, and then
//! gets a client's request as well. Nodes resend what was lost when their timers fire. The answer names the first of
//! these that helps, so that a message that was once dropped is not blamed for what would fail anyway.

use crate::model::why_not::Goal;
use crate::model::{Activity, Event, Facts, NodeId, UiText};
use crate::search::outage;
use crate::sim::Simulation;

/// How long each stage of a trial lasts, in virtual milliseconds and at most in events.
const STAGE_MS: u64 = 1000;
const MAX_STAGE_EVENTS: usize = 2000;

/// A copy of the cluster with its own clock.
struct Trial<'a> {
    sim: Box<dyn Simulation>,
    now: u64,
    goal: &'a Goal,
}

impl Trial<'_> {
    /// Applies an event. Returns what has happened if that reached the goal.
    fn apply(&mut self, event: &Event, time: u64) -> Option<UiText> {
        self.now = self.now.max(time);
        let (_, after) = self.sim.apply(event, self.now).ok()?.change?;
        (self.goal)(&after, self.sim.ledger())
    }

    /// Applies some events at once, and follows the schedule for one stage.
    fn stage(&mut self, first: &[Event]) -> Option<UiText> {
        let end = self.now + STAGE_MS;
        if let Some(result) = first.iter().find_map(|event| self.apply(event, self.now)) {
            return Some(result);
        }
        for _ in 0..MAX_STAGE_EVENTS {
            let Some((event, time)) = self.sim.next().filter(|(_, time)| *time <= end) else { break };
            if let Some(result) = self.apply(&event, time) {
                return Some(result);
            }
        }
        None
    }

    /// The newest leader, or else the given node.
    fn contact(&self, node: NodeId) -> NodeId {
        let nodes = self.sim.config().all().map(|id| self.sim.node(id));
        let leaders = nodes.filter(|it| it.status.doing == Activity::Leads && it.profile.log.is_some());
        leaders.max_by_key(|it| it.epoch).map_or(node, |leader| leader.id)
    }
}

/// The sentence that says what reaches the goal.
pub(super) fn find(from: &dyn Simulation, facts: &Facts, node: NodeId, goal: &Goal) -> UiText {
    let start = || Trial { sim: from.fork(), now: facts.time, goal };
    let sentence = |key: &'static str, result: UiText| {
        UiText { key: key.into(), values: result.values }.with("kind", result.key.into_owned())
    };
    let (mut trial, repairs) = (start(), outage::ending(facts));
    if let Some(result) = trial.stage(&[]) {
        return sentence("why-not.tried-waiting", result);
    }
    if !repairs.is_empty() {
        trial = start();
        if let Some(result) = trial.stage(&repairs) {
            return sentence("why-not.tried-repair", result);
        }
    }
    let contact = trial.contact(node);
    let request = Event::Request(contact, (facts.profile.wish)(facts.clients.len() as usize + 1).into());
    let text = match (trial.stage(&[request]), repairs.is_empty()) {
        (Some(result), true) => sentence("why-not.tried-request", result),
        (Some(result), false) => sentence("why-not.tried-repair-and-request", result),
        (None, _) => UiText::plain("why-not.tried-all"),
    };
    text.with("contact", contact)
}
