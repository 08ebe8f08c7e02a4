//! Replay of a recorded run: nodes repeat the steps of another implementation until an event diverges from
//! the trace.
//!
//! A trace may be incomplete. It can deliver a message that it never shows being sent, or send one that never
//! arrives. The cluster adds the first kind to the network just in time, and drops the second kind at once.

use super::Cluster;
use crate::model::{BrokenAssumption, Event, MessageAction, NodeId, NodeNames};
use crate::protocol::{Effect, Effects, Protocol, RecordedRun};
use crate::sim::Step;
use std::sync::Arc;

impl<P: Protocol> Cluster<P> {
    /// Makes the cluster's facts name the nodes in this way. No node learns of it.
    #[must_use]
    pub fn with_names(mut self, names: &NodeNames) -> Self {
        self.names = names.clone();
        self
    }

    /// Makes the cluster replay a recorded run, starting from its initial state.
    #[must_use]
    pub fn with_recording(mut self, recording: Arc<dyn RecordedRun<P>>) -> Self {
        for id in self.config.node_ids() {
            self.load_initial_state(id, &*recording);
        }
        self.recording = Some(recording);
        self.safety.record_broken_assumption(BrokenAssumption::NonstandardNodes);
        self
    }

    /// Gives a node the state in which the recording begins, if it has one, and checks the guarantees.
    fn load_initial_state(&mut self, id: NodeId, recording: &dyn RecordedRun<P>) {
        let before = self.host(id).facts(&self.names);
        let mut out = Effects::new(id, None, self.world());

        let host = self.host_mut(id);
        let has_initial_state = recording.set_initial_state(Arc::make_mut(&mut host.node), &mut out);
        if !has_initial_state {
            return;
        }
        for effect in out.list {
            if let Effect::Persist(disk) = effect {
                host.disk = disk;
            }
        }

        let after = self.host(id).facts(&self.names);
        self.check_guarantees(None, &before, &after);
    }

    /// Returns the next event of the recorded run and its time.
    pub(super) fn recorded_next(&self) -> Option<(&Event, u64)> {
        self.recording.as_ref()?.event(self.step + 1)
    }

    /// Whether a recorded run is being replayed, and continues with this event.
    pub(super) fn is_next_recorded_event(&self, event: &Event) -> bool {
        self.recorded_next().is_some_and(|(next, _)| next == event)
    }

    /// Adds the message that this step delivers to the network, if the trace does not say when it was sent.
    pub(super) fn inject_recorded_message(&mut self) {
        let Some(recording) = &self.recording else { return };
        let Some((from, to, body)) = recording.message_without_send(self.step) else { return };

        let unknown_cause = None;
        self.send(from, to, body, unknown_cause);
    }

    /// Drops the messages sent in this step that the trace never delivers.
    pub(super) fn drop_unrecorded(&mut self, step: &Step) {
        let Some(recording) = &self.recording else { return };

        for message in &step.sent {
            if !recording.is_mentioned_later(message.id())
                && let Some(index) = self.network.target_index(MessageAction::Drop, message.id())
            {
                self.network.take(index);
            }
        }
    }
}
