//! Dispatches each kind of event to the network or to a node.

use super::Cluster;
use crate::model::{Event, Verb};
use crate::protocol::{Input, Protocol};
use crate::sim::Step;
use crate::sim::network::Envelope;
use std::sync::Arc;

impl<P: Protocol> Cluster<P> {
    fn deliver(&mut self, envelope: &Envelope<P::Message>, step: &mut Step) {
        let slot = self.slot(envelope.to);
        slot.depth = slot.depth.max(envelope.depth);
        self.depth = self.depth.max(envelope.depth);
        let input = Input::Receive { from: envelope.from, message: envelope.body.clone() };
        let out = self.handle_cached(envelope.to, Some(envelope), input);
        self.apply_effects(Some(envelope.id), out, step);
    }

    /// Applies an event to the network. Returns its message.
    pub(super) fn move_message(&mut self, event: &Event) -> Option<Arc<Envelope<P::Message>>> {
        let (verb, id) = event.on_message()?;
        let index = self.network.target_index(verb, id)?;
        Some(match verb {
            Verb::Deliver if self.sandbox.is_some() => self.network.in_flight[index].envelope.clone(),
            Verb::Deliver | Verb::Drop => self.network.take(index),
            Verb::Duplicate => self.network.duplicate(index, self.config.seed, self.time),
            Verb::Hold | Verb::Release => {
                let flight = &mut self.network.in_flight[index];
                flight.held = verb == Verb::Hold;
                flight.envelope.clone()
            }
        })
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
            Event::Fire(node, timer, choice) => {
                self.slot(*node).timers[timer.place].0 = None;
                let out = self.handle_cached(*node, None, Input::Timeout(timer, *choice));
                self.apply_effects(None, out, step);
            }
            Event::Request(node, _) | Event::Read(node, ..) | Event::Again(_, node) => {
                self.handle_client_event(*node, event, step);
            }
            Event::Turn(node) => {
                let out = self.run_node(*node, None, |_, _| {});
                self.apply_effects(None, out, step);
            }
            Event::Order(node, command) => {
                // `check` has already verified that the node accepts the command.
                let out = self.run_node(*node, None, |node, out| drop(node.order(*command, out)));
                self.apply_effects(None, out, step);
            }
            Event::Crash(node) => self.crash(*node, step),
            Event::Restart(node) => self.restart(*node, step),
            Event::Wipe(node) => self.replace_disk(*node, P::Durable::default()),
            Event::Restore(node, backup) => {
                self.replace_disk(*node, backup.disk.downcast_ref().cloned().unwrap_or_default());
            }
            Event::Pause(node) => self.slot(*node).paused = Some(self.time),
            Event::Resume(node) => self.resume(*node),
            Event::Cut(link) => self.network.cut(*link),
            Event::Partition(groups) => self.network.partition(groups, self.config.nodes),
            Event::Heal(link) => self.network.heal(*link),
            Event::Slow(ends, range) => self.network.slow(*ends, self.config.nodes, *range),
            Event::Timeouts(node, range) => self.set_timeout_range(*node, *range),
            Event::Break(bug) => self.broken.set(bug, true),
            Event::Mend(bug) => self.broken.set(bug, false),
            Event::Drop(_) | Event::Duplicate(_) | Event::Hold(_) | Event::Release(_) => {}
        }
    }
}
