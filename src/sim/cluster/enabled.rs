//! Checks whether an event is possible in the current state.
//!
//! An impossible event gets a [`Refusal`], which tells the user why: for example, that the node is down, or that the
//! timer is not armed.

use super::Cluster;
use crate::model::{AdminCommand, Event, MessageAction, MessageId, NodeId, ReadMode, Timer, UiText};
use crate::protocol::{Effects, Protocol};
use crate::sim::DropCause;
use crate::sim::network::{Envelope, InFlight};
use crate::sim::script::resolve::hold_error_key;
use crate::sim::{Refusal, Simulation};

/// Whether a node can act.
#[derive(Clone, Copy)]
enum NodeState {
    Running,
    Paused,
    Down,
}

impl<P: Protocol> Cluster<P> {
    /// Whether an external program runs this node.
    pub(super) fn is_external(&self, id: NodeId) -> bool {
        self.program.as_ref().is_some_and(|program| program.runs_node(id))
    }

    /// Whether a message must wait because it is held or its receiver is paused.
    pub(super) fn is_delayed(&self, flight: &InFlight<P::Message>) -> bool {
        flight.held || self.host(flight.envelope.to).paused_at.is_some()
    }

    /// Why a message cannot be delivered, if it cannot.
    pub(super) fn delivery_blocker(&self, from: NodeId, to: NodeId) -> Option<Refusal> {
        if !self.host(to).up {
            Some(UiText::plain("refusal.down").with("node", to))
        } else if self.host(to).paused_at.is_some() {
            Some(UiText::plain("refusal.paused").with("node", to))
        } else if self.network.is_cut(from, to) {
            Some(UiText::plain("refusal.cut").with("from", from).with("to", to))
        } else {
            None
        }
    }

    /// Why the message that an event drops would not have arrived anyway. A paused node would have received it later.
    pub(super) fn drop_cause(&self, event: &Event) -> Option<DropCause> {
        let Event::Drop(id) = *event else { return None };
        let Envelope { from, to, .. } = *self.network.first_copy(id)?.envelope;

        if !self.host(to).up {
            Some(DropCause::ReceiverDown)
        } else if self.network.is_cut(from, to) {
            Some(DropCause::LinkDown)
        } else if self.network.will_lose(id) {
            Some(DropCause::LossyNetwork)
        } else {
            None
        }
    }

    /// Checks that an event can happen now.
    pub(super) fn check_event(&self, event: &Event) -> Result<(), Refusal> {
        if let Some(unknown) = event.nodes().iter().find(|node| node.number() > self.config.nodes) {
            return Err(UiText::plain("refusal.no-node").with("node", unknown));
        }
        if let Some((verb, id)) = event.message_action() {
            return self.check_message_event(verb, id);
        }
        if let Event::Request(node, _)
        | Event::Retry(_, node)
        | Event::Admin(node, AdminCommand::SetNextRound(_)) = event
        {
            self.config.check_proposer(*node)?;
        }
        if let Some(node) = event.node() {
            self.check_node_state(event, node)?;
        }

        match event {
            Event::InjectBug(bug) | Event::FixBug(bug) if P::PROFILE.bug(bug.name).is_none() => {
                Err(UiText::plain("refusal.no-bug").with("name", bug.name))
            }
            Event::SpontaneousStep(_) => Err(UiText::plain("refusal.not-recorded")),
            Event::Read(node, _, mode) => self.check_read(*node, *mode),
            Event::Retry(number, node) => self.check_retry(*number, *node),
            Event::Admin(node, command) => self.check_admin_command(*node, *command),
            Event::Timeout(node, timer, choice) => self.check_timeout(*node, timer, *choice),
            _ => Ok(()),
        }
    }

    /// Checks that a node is running, paused or down, whichever the event requires.
    fn check_node_state(&self, event: &Event, node: NodeId) -> Result<(), Refusal> {
        use NodeState::{Down, Paused, Running};

        let changes_disk = matches!(
            event,
            Event::Wipe(_) | Event::Restore(..) | Event::Admin(_, AdminCommand::ForceMembers(_))
        );

        let refusal_key = match (event, self.node_state(node)) {
            (Event::SpontaneousStep(_) | Event::SetTimeouts(..), _) => None,

            (Event::Crash(_), Running | Paused) => None,

            (Event::Restart(_), Down) => None,
            (Event::Restart(_), Paused) => Some("refusal.only-paused"),
            (Event::Restart(_), Running) => Some("refusal.up"),

            (Event::Resume(_), Paused) => None,
            (Event::Resume(_), Running | Down) => Some("refusal.not-paused"),

            // A disk can be changed only while its node is down.
            (_, Down) if changes_disk => None,
            (_, Running | Paused) if changes_disk => Some("refusal.disk-up"),

            // All other events need a running node.
            (_, Running) => None,
            (_, Paused) => Some("refusal.paused"),
            (_, Down) => Some("refusal.down"),
        };

        match refusal_key {
            Some(key) => Err(UiText::plain(key).with("node", node)),
            None => Ok(()),
        }
    }

    fn node_state(&self, node: NodeId) -> NodeState {
        let host = self.host(node);
        if !host.up {
            NodeState::Down
        } else if host.paused_at.is_some() {
            NodeState::Paused
        } else {
            NodeState::Running
        }
    }

    /// Checks that a message is in flight and that the verb applies to it.
    fn check_message_event(&self, verb: MessageAction, id: MessageId) -> Result<(), Refusal> {
        let Some(index) = self.network.target_index(verb, id) else {
            // If the message exists, the verb does not apply because the message is held, or is not.
            let key = match self.network.first_copy(id) {
                Some(flight) => hold_error_key(verb, flight.held),
                None => "refusal.no-message",
            };
            return Err(UiText::plain(key).with("message", id.to_string()));
        };

        let envelope = &self.network.in_flight[index].envelope;
        if verb == MessageAction::Deliver
            && let Some(refusal) = self.delivery_blocker(envelope.from, envelope.to)
        {
            return Err(refusal);
        }
        Ok(())
    }

    /// Checks that a node supports a read mode. One that an external program runs supports only local reads.
    fn check_read(&self, node: NodeId, mode: ReadMode) -> Result<(), Refusal> {
        if !P::PROFILE.read_modes.contains(&mode) {
            return Err(UiText::plain("refusal.no-reads").with("mode", mode));
        }
        if mode != ReadMode::Local && self.is_external(node) {
            return Err(UiText::plain("written.no-reads").with("node", node));
        }
        Ok(())
    }

    /// Checks that a node accepts an administrator's command, by trying it on a copy of the node.
    fn check_admin_command(&self, node: NodeId, command: AdminCommand) -> Result<(), Refusal> {
        if self.is_external(node) {
            return Err(UiText::plain("written.no-orders").with("node", node));
        }

        let mut copy = P::clone(&self.host(node).node);
        copy.handle_admin(command, &mut Effects::new(node, None, self.world()))
    }

    /// Checks that the request with this number, from 1, exists and is unanswered, and that the node accepts retries.
    fn check_retry(&self, number: u64, node: NodeId) -> Result<(), Refusal> {
        // A program that numbers its transactions by request may have forgotten the first attempt.
        let uses_request_numbers = self.adapter.is_some_and(|adapter| adapter.includes_request_number);
        if self.has_restart_handler(node) && uses_request_numbers {
            return Err(UiText::plain("written.no-retries").with("node", node));
        }

        let Some(request) = number.checked_sub(1).and_then(|index| self.clients.get(index)) else {
            return Err(UiText::plain("refusal.no-request").with("number", number));
        };
        if request.reply().is_some() {
            return Err(UiText::plain("refusal.told").with("number", number));
        }
        Ok(())
    }

    /// Checks that a timer is armed, and that the event names another node exactly if it must.
    fn check_timeout(
        &self,
        node: NodeId,
        timer: &'static Timer,
        choice: Option<NodeId>,
    ) -> Result<(), Refusal> {
        if !self.host(node).is_armed(timer) {
            return Err(timer_refusal("refusal.not-armed", node, timer));
        }

        let choices = self.timeout_choices(timer);
        if let Some(choice) = choice
            && !choices.contains(choice)
        {
            return Err(timer_refusal("refusal.no-choice", node, timer).with("choice", choice));
        }
        if choice.is_none()
            && let Some(example) = choices.iter().last()
        {
            return Err(timer_refusal("refusal.choice", node, timer).with("choice", example));
        }
        Ok(())
    }
}

fn timer_refusal(key: &'static str, node: NodeId, timer: &Timer) -> Refusal {
    UiText::plain(key).with("node", node).with("timer", timer.name)
}
