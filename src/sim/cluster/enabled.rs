//! Which events are possible, and why others are not.

use super::Cluster;
use crate::model::{AdminCommand, Event, MessageId, NodeId, Timer, UiText, Verb};
use crate::protocol::{Effects, Protocol};
use crate::sim::network::InFlight;
use crate::sim::script::resolve::hold_error_key;
use crate::sim::{Refusal, Simulation};

impl<P: Protocol> Cluster<P> {
    /// Whether a node is up and not paused.
    pub(super) fn is_running(&self, id: NodeId) -> bool {
        let slot = &self.nodes[id.index()];
        slot.up && slot.paused.is_none()
    }

    /// Whether an external program runs this node.
    pub(super) fn is_external(&self, id: NodeId) -> bool {
        self.program.as_ref().is_some_and(|program| program.runs(id))
    }

    /// Whether a message must wait because it is held or its receiver is paused.
    pub(super) fn is_delayed(&self, flight: &InFlight<P::Message>) -> bool {
        flight.held || self.nodes[flight.envelope.to.index()].paused.is_some()
    }

    /// Why a message cannot be delivered, if it cannot.
    pub(super) fn delivery_blocker(&self, from: NodeId, to: NodeId) -> Option<Refusal> {
        if !self.is_up(to) {
            Some(UiText::plain("refusal.down").with("node", to))
        } else if self.nodes[to.index()].paused.is_some() {
            Some(UiText::plain("refusal.paused").with("node", to))
        } else if self.network.is_cut(from, to) {
            Some(UiText::plain("refusal.cut").with("from", from).with("to", to))
        } else {
            None
        }
    }

    /// Why a dropped message could never have arrived. A paused node would have received it later.
    pub(super) fn drop_reason(&self, from: NodeId, to: NodeId) -> Option<UiText> {
        if !self.is_up(to) {
            Some(UiText::plain(crate::sim::RECEIVER_DOWN).with("node", to))
        } else if self.network.is_cut(from, to) {
            Some(UiText::plain("event.lost-cut").with("from", from).with("to", to))
        } else {
            None
        }
    }

    pub(super) fn check_event(&self, event: &Event) -> Result<(), Refusal> {
        if let Some(unknown) = event.nodes().iter().find(|node| node.number() > self.config.nodes) {
            return Err(UiText::plain("refusal.no-node").with("node", unknown));
        }
        if let Some((verb, id)) = event.on_message() {
            return self.check_message_event(verb, id);
        }
        if let Some(node) = event.node()
            && let Some(key) = self.state_forbids(event, node)
        {
            return Err(UiText::plain(key).with("node", node));
        }
        match event {
            Event::Break(bug) | Event::Mend(bug) if P::PROFILE.bug(bug.name).is_none() => {
                Err(UiText::plain("refusal.no-bug").with("name", bug.name))
            }
            Event::Turn(_) => Err(UiText::plain("refusal.not-recorded")),
            Event::Read(_, _, mode) if !P::PROFILE.reads.contains(mode) => {
                Err(UiText::plain("refusal.no-reads").with("mode", *mode))
            }
            Event::Read(node, _, mode) if *mode != "local" && self.is_external(*node) => {
                Err(UiText::plain("written.no-reads").with("node", *node))
            }
            Event::Order(node, _) if self.is_external(*node) => {
                Err(UiText::plain("written.no-orders").with("node", *node))
            }
            // A program that numbers its transactions by request may have forgotten the first attempt.
            Event::Again(_, node)
                if self.has_restart_handler(*node)
                    && self.adapter.is_some_and(|it| it.includes_request_number) =>
            {
                Err(UiText::plain("written.no-retries").with("node", *node))
            }
            Event::Again(number, _) => self.check_retry(*number),
            // Try the command on a copy of the node.
            Event::Order(node, command) => {
                let mut out = Effects::new(*node, None, self.world());
                P::clone(&self.nodes[node.index()].node).order(*command, &mut out)
            }
            Event::Fire(node, timer, choice) => self.check_timeout(*node, timer, *choice),
            _ => Ok(()),
        }
    }

    /// Whether an event is impossible because the node is up, down or paused.
    fn state_forbids(&self, event: &Event, node: NodeId) -> Option<&'static str> {
        let (up, is_running) = (self.is_up(node), self.is_running(node));
        match event {
            Event::Crash(_) => (!up).then_some("refusal.down"),
            Event::Restart(_) if up && !is_running => Some("refusal.only-paused"),
            Event::Restart(_) => up.then_some("refusal.up"),
            Event::Resume(_) => (!up || is_running).then_some("refusal.not-paused"),
            Event::Wipe(_) | Event::Restore(..) | Event::Order(_, AdminCommand::Force(_)) => {
                up.then_some("refusal.disk-up")
            }
            Event::Turn(_) | Event::Timeouts(..) => None,
            // All other events need a running node.
            _ => (!is_running).then_some(if up { "refusal.paused" } else { "refusal.down" }),
        }
    }

    fn check_message_event(&self, verb: Verb, id: MessageId) -> Result<(), Refusal> {
        let Some(index) = self.network.target_index(verb, id) else {
            let held = [false, true].into_iter().find(|held| self.network.find(id, *held).is_some());
            let key = held.map_or("refusal.no-message", |held| hold_error_key(verb, held));
            return Err(UiText::plain(key).with("message", id.to_string()));
        };
        let envelope = &self.network.in_flight[index].envelope;
        let arrives = verb == Verb::Deliver;
        arrives.then(|| self.delivery_blocker(envelope.from, envelope.to)).flatten().map_or(Ok(()), Err)
    }

    /// Checks that a request exists and is unanswered, so that it can be retried.
    fn check_retry(&self, number: u64) -> Result<(), Refusal> {
        let request = number.checked_sub(1).and_then(|number| self.clients.get(number));
        let key = match request {
            None => "refusal.no-request",
            Some(request) if request.reply().is_some() => "refusal.told",
            Some(_) => return Ok(()),
        };
        Err(UiText::plain(key).with("number", number))
    }

    /// Checks that a timer is armed, and that the event names another node exactly if it must.
    fn check_timeout(
        &self,
        node: NodeId,
        timer: &'static Timer,
        choice: Option<NodeId>,
    ) -> Result<(), Refusal> {
        let choices = self.choices(timer);
        let (key, choice) = match choice {
            _ if self.nodes[node.index()].timers[timer.place].0.is_none() => ("refusal.not-armed", None),
            None if !choices.is_empty() => ("refusal.choice", choices.iter().last()),
            Some(choice) if !choices.contains(choice) => ("refusal.no-choice", Some(choice)),
            _ => return Ok(()),
        };
        let why = UiText::plain(key).with("node", node).with("timer", timer.name);
        Err(if let Some(choice) = choice { why.with("choice", choice) } else { why })
    }
}
