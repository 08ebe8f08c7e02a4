//! Keeps crashes and restarts in pairs, although a trace may record only one of them.
//!
//! A restart without a crash gets one. A node that writes a line while it is down is taken to have restarted. But if a
//! restart is recorded later, those lines came from the killed process, whose threads ran on for a while, and they are
//! marked as having no effect.

use super::audit::Warning;
use super::reader::{Crash, TraceReader};
use crate::conformance::{Location, RecordedState};
use crate::model::{Event, NodeId};
use crate::protocol::raft::Role;

impl TraceReader {
    /// Notes a recorded crash of a running node.
    pub(super) fn note_crash(&mut self, id: NodeId) {
        let node = &mut self.nodes[id.index()];
        node.crash = Some(Crash { state: node.state.clone(), inferred_restart_step: None });
        node.is_down = true;
    }

    /// Notes a recorded restart, and makes sure that a crash comes before it.
    pub(super) fn note_restart(&mut self, location: Location, id: NodeId) {
        let node = &mut self.nodes[id.index()];
        let crash = node.crash.take();
        if node.is_down {
            node.is_down = false;
            return;
        }

        if let Some(Crash { state, inferred_restart_step: Some(restart_index) }) = crash {
            self.undo_inferred_restart(id, state, restart_index);
        } else {
            self.push_step(location.without_line(), Event::Crash(id));
        }
    }

    /// Adds a crash that is not recorded.
    pub(super) fn infer_crash(&mut self, location: Location, id: NodeId) {
        self.push_step(location.without_line(), Event::Crash(id));

        let node = &mut self.nodes[id.index()];
        node.is_down = true;
        node.state.role = Role::Follower;
        node.state.commit = node.snapshot_index;
    }

    /// Adds a restart that is not recorded.
    pub(super) fn infer_restart(&mut self, location: Location, id: NodeId) {
        let node = &mut self.nodes[id.index()];
        node.is_down = false;
        if let Some(crash) = &mut node.crash {
            crash.inferred_restart_step = Some(self.recording.steps.len());
        }

        self.push_step(location.without_line(), Event::Restart(id));
    }

    /// Puts a node back into the state of its crash, and ignores its steps since the restart that did not happen.
    fn undo_inferred_restart(&mut self, id: NodeId, state_at_crash: RecordedState, restart_index: usize) {
        self.nodes[id.index()].state = state_at_crash;

        let name = &self.recording.node_names[id.index()];
        let later_steps = &mut self.recording.steps[restart_index..];
        for step in later_steps.iter_mut().filter(|step| step.node == Some(id)) {
            step.event = Event::SpontaneousStep(id);
            step.is_from_killed_process = true;
            step.state = None;
            if step.location.has_line() {
                self.audit.warn_about(Warning::DeadNode, name);
            }
        }
    }
}
