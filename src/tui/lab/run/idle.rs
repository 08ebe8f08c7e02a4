//! What happens next in an *idle* cluster, in which no message or timer is pending.
//!
//! So that `space` still does something, the lab then offers an event of its own, usually a client's request.

use super::LabRun;
use super::requests::serves_requests;
use crate::model::{Event, NodeId};

impl LabRun {
    /// The event that `space` causes if no message or timer is pending: a client request, or else whatever gets
    /// a node running again. It is journaled like any other event, so saved runs do not depend on this choice.
    pub fn event_for_idle_cluster(&self, selected: NodeId) -> Option<Event> {
        if !self.mode.acts_for_user() {
            return None;
        }
        if self.is_replaying() || self.has_scheduled_event() {
            return None;
        }
        self.wake_up_event(selected)
    }

    /// Whether a message or a timer is due at some time.
    pub(crate) fn has_scheduled_event(&self) -> bool {
        self.session.cluster().next_event().is_some()
    }

    /// Whether the run has taken no step, and its nodes were not given an initial state.
    fn is_blank_run(&self) -> bool {
        let initial_states = &self.session.setup().given_state;
        self.session.history().cursor() == 0 && initial_states.is_empty()
    }

    /// The event that gives an idle cluster something to do: a request if a node would serve it, or else resuming or
    /// restarting a node. The selected node is preferred.
    pub(crate) fn wake_up_event(&self, selected: NodeId) -> Option<Event> {
        let request = self.request_to(self.request_recipient(selected).node);
        if self.is_servable_request(&request) {
            return Some(request);
        }

        let mut selected_first = self.facts.node(selected).into_iter().chain(&self.facts.nodes);
        match selected_first.find(|node| !node.up || node.paused) {
            Some(paused) if paused.up => Some(Event::Resume(paused.id)),
            Some(crashed) => Some(Event::Restart(crashed.id)),
            None => Some(request),
        }
    }

    /// The request that `→` sends unasked: the first one of a run that cannot begin without it. The screen announces it.
    pub(crate) fn automatic_first_request(&self, selected: NodeId) -> Option<Event> {
        let has_had_requests = !self.facts.clients.is_empty();
        if self.shows_trace() || self.is_replaying() || has_had_requests || self.mode.mission().is_some() {
            return None;
        }

        let needs_request = self.is_blank_run() || self.event_for_idle_cluster(selected).is_some();
        if !needs_request {
            return None;
        }
        self.wake_up_event(selected).filter(|event| self.is_servable_request(event))
    }

    /// Whether an event is a request that its node would not reject.
    pub(crate) fn is_servable_request(&self, event: &Event) -> bool {
        let Event::Request(node, _) = event else { return false };
        self.facts.node(*node).is_some_and(serves_requests)
    }

    /// The node at which the next step happens, unless it delivers a message.
    pub fn node_of_next_step(&self, selected: NodeId) -> Option<NodeId> {
        if let Some(event) = self.event_for_idle_cluster(selected) {
            return event.node();
        }
        let (event, _) = self.session.cluster().next_event()?;
        event.node()
    }
}
