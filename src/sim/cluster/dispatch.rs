//! Dispatches each kind of event to the network or to a node.
//!
//! An event is applied in two parts. If it concerns a message, [`Cluster::move_message`] first updates the messages in
//! flight. Then [`Cluster::perform_event`] does everything else. Both assume that the event is possible.

use super::Cluster;
use crate::model::{Event, MessageAction};
use crate::protocol::{Input, Protocol};
use crate::sim::Step;
use crate::sim::network::Envelope;
use std::sync::Arc;

impl<P: Protocol> Cluster<P> {
    /// Passes a message to its receiver.
    fn deliver(&mut self, envelope: &Envelope<P::Message>, step: &mut Step) {
        // The message may extend the longest causal chain of its receiver, and that of the cluster.
        let receiver = self.host_mut(envelope.to);
        receiver.causal_depth = receiver.causal_depth.max(envelope.causal_depth);
        self.depth = self.depth.max(envelope.causal_depth);

        let input = Input::Receive { from: envelope.from, message: envelope.body.clone() };
        let out = self.handle_input(envelope.to, Some(envelope), input);
        self.apply_effects(Some(envelope.id), out, step);
    }

    /// Applies an event to the messages in flight. Returns the message that it acts on, if any.
    pub(super) fn move_message(&mut self, event: &Event) -> Option<Arc<Envelope<P::Message>>> {
        let (verb, id) = event.message_action()?;
        let index = self.network.target_index(verb, id)?;

        let envelope = match verb {
            // In a sandbox, a delivered message stays in flight, so that it can arrive again.
            MessageAction::Deliver if self.sandbox.is_some() => {
                self.network.in_flight[index].envelope.clone()
            }
            MessageAction::Deliver | MessageAction::Drop => self.network.take(index),
            MessageAction::Duplicate => self.network.duplicate(index, self.config.seed, self.time),
            MessageAction::Hold | MessageAction::Release => {
                let flight = &mut self.network.in_flight[index];
                flight.held = verb == MessageAction::Hold;
                flight.envelope.clone()
            }
        };
        Some(envelope)
    }

    /// Passes an event to its node, or applies it to the links or the injected bugs.
    pub(super) fn perform_event(
        &mut self,
        event: &Event,
        envelope: Option<&Envelope<P::Message>>,
        step: &mut Step,
    ) {
        match event {
            Event::Deliver(_) => {
                if let Some(envelope) = envelope {
                    self.deliver(envelope, step);
                }
            }
            Event::Timeout(node, timer, choice) => {
                self.host_mut(*node).disarm(timer);
                let out = self.handle_input(*node, None, Input::Timeout(timer, *choice));
                self.apply_effects(None, out, step);
            }
            Event::Request(node, _) | Event::Read(node, ..) | Event::Retry(_, node) => {
                self.handle_client_event(*node, event, step);
            }
            Event::SpontaneousStep(node) => {
                // No handler runs, because the recording supplies the whole step.
                let out = self.run_node(*node, None, |_, _| {});
                self.apply_effects(None, out, step);
            }
            Event::Admin(node, command) => {
                let out = self.run_node(*node, None, |node, out| {
                    // `check` has already verified that the node accepts the command.
                    let _ = node.handle_admin(*command, out);
                });
                self.apply_effects(None, out, step);
            }
            Event::Crash(node) => self.crash(*node, step),
            Event::Restart(node) => self.restart(*node, step),
            Event::Wipe(node) => self.replace_disk(*node, P::Disk::default()),
            Event::Restore(node, backup) => {
                let disk = backup.disk.downcast_ref().cloned().unwrap_or_default();
                self.replace_disk(*node, disk);
            }
            Event::Pause(node) => self.host_mut(*node).paused_at = Some(self.time),
            Event::Resume(node) => self.resume(*node),
            Event::Cut(link) => self.network.cut(*link),
            Event::Partition(groups) => self.network.partition(groups, self.config.nodes),
            Event::Heal(link) => self.network.heal(*link),
            Event::SetLatency(ends, range) => self.network.override_latency(*ends, self.config.nodes, *range),
            Event::SetLoss(percent) => self.network.set_loss(*percent),
            Event::SetTimeouts(node, range) => self.set_timeout_range(*node, *range),
            Event::InjectBug(bug) => self.bugs.set(bug, true),
            Event::FixBug(bug) => self.bugs.set(bug, false),
            // These only move a message.
            Event::Drop(_) | Event::Duplicate(_) | Event::Hold(_) | Event::Release(_) => {}
        }
    }
}
