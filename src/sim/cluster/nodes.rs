//! The nodes of a cluster with their disks and timers: initial states, crashes and restarts.

use super::Cluster;
use crate::model::{Config, Diagnostic, NodeFacts, NodeId, TimeRange, Timer};
use crate::protocol::external::{RestartHandler, Stimulus};
use crate::protocol::{self, Effect, Effects, PlantError, Protocol, World};
use crate::sim::{Step, schedule};
use std::sync::Arc;

/// The field of a `plant` command that says whether a node starts up or down.
pub(super) const UP: &str = "up";

#[derive(Clone, Debug)]
pub(in crate::sim) struct Slot<P: Protocol> {
    pub id: NodeId,
    pub up: bool,
    pub node: Arc<P>,
    pub disk: P::Durable,
    /// Set once an external program has said that it handles this node's restarts.
    pub restart_handler: Option<RestartHandler>,
    /// For each timer, its deadline and how often it has been armed.
    pub timers: [(Option<u64>, u64); Timer::MOST],
    /// An override for the range of this node's timeouts.
    pub timeout_range: Option<TimeRange>,
    /// When the node was paused, if it is paused.
    pub paused: Option<u64>,
    /// The length of the longest causal chain of messages that ends here.
    pub depth: u64,
}

impl<P: Protocol> Slot<P> {
    /// The contents of the disk. With [`Protocol::DISK_OF`] the node holds them, and the field is empty between steps.
    pub(super) fn read_disk(&self) -> P::Durable {
        P::DISK_OF.map_or_else(|| self.disk.clone(), |disk_of| disk_of(&self.node))
    }

    pub fn facts(&self) -> NodeFacts {
        let armed = |timer: &&'static Timer| self.timers[timer.place].0.map(|due| (*timer, due));
        let timers = P::PROFILE.timers.iter().filter_map(armed).collect();
        let facts = protocol::facts(self.id, self.up, timers, self.node.clone());
        NodeFacts { paused: self.paused.is_some(), ..facts }
    }

    pub(super) fn arm(&mut self, effect: &Effect<P>, config: &Config, now: u64) {
        match effect {
            Effect::Arm(timer) => {
                let (due, ordinal) = &mut self.timers[timer.place];
                // Heartbeat timers keep their usual range.
                let own = self.timeout_range.filter(|_| !timer.beats);
                *due = Some(now + schedule::draw_timeout(config, self.id, timer, *ordinal, own));
                *ordinal += 1;
            }
            Effect::ArmFor(timer, left) => self.timers[timer.place].0 = Some(now + left),
            Effect::Disarm(timer) => self.timers[timer.place].0 = None,
            _ => {}
        }
    }
}

impl<P: Protocol> Cluster<P> {
    /// Discards the state that an injected bug failed to persist. A recorded run reports its own losses.
    fn forget(&mut self, id: NodeId, step: &mut Step) {
        if self.recording.is_none() {
            let mut out = Effects::new(id, None, self.world());
            let slot = self.slot(id);
            slot.disk = slot.read_disk();
            P::forget(&mut slot.disk, &mut out);
            if !out.all.is_empty() {
                self.rely_on_own_disk(id);
            }
            self.apply_effects(None, out, step);
        }
    }

    /// Crashes a node. Its state is immediately reset to the one that it will restart with.
    pub(super) fn crash(&mut self, id: NodeId, step: &mut Step) {
        self.abandon(id);
        self.forget(id, step);
        let mut out = self.boot(id);
        let slot = self.slot(id);
        slot.up = false;
        slot.paused = None;
        slot.timers.iter_mut().for_each(|(due, _)| *due = None);
        if self.recording.is_some() {
            out.all.retain(|effect| !matches!(effect, Effect::Arm(_)));
            self.apply_effects(None, out, step);
        }
    }

    pub(super) fn replace_disk(&mut self, id: NodeId, disk: P::Durable) {
        self.slot(id).disk = disk;
        self.rely_on_own_disk(id);
        self.boot(id);
    }

    /// Changes the range of a node's timeouts, and rearms its running timers.
    pub(super) fn set_timeout_range(&mut self, id: NodeId, range: Option<TimeRange>) {
        let (config, now) = (self.config, self.time);
        let slot = self.slot(id);
        slot.timeout_range = range;
        for timer in P::PROFILE.timers.iter().filter(|timer| !timer.beats) {
            if slot.timers[timer.place].0.is_some() {
                slot.arm(&Effect::Arm(timer), &config, now);
            }
        }
    }

    /// Resumes a paused node. Its timers continue with their remaining time, and overdue messages arrive in
    /// the order sent.
    pub(super) fn resume(&mut self, id: NodeId) {
        let now = self.time;
        let slot = self.slot(id);
        let paused_for = slot.paused.take().map_or(0, |since| now - since);
        slot.timers.iter_mut().filter_map(|(due, _)| due.as_mut()).for_each(|due| *due += paused_for);
        let waited = self.network.in_flight.iter_mut().filter(|flight| flight.envelope.to == id);
        waited.for_each(|flight| flight.due = flight.due.max(now));
    }

    pub(super) fn restart(&mut self, id: NodeId, step: &mut Step) {
        self.forget(id, step);
        self.slot(id).up = true;

        let mut out = self.boot(id);
        if self.is_external(id) && self.nodes[id.index()].restart_handler.is_some() {
            out = self.take_step(id, None, Stimulus::Restart);
        }
        self.apply_effects(None, out, step);
    }

    /// Starts a node from its disk. Returns its first effects.
    fn boot(&mut self, id: NodeId) -> Effects<P> {
        let disk = match P::DISK_OF {
            Some(_) => std::mem::take(&mut self.slot(id).disk),
            None => self.nodes[id.index()].disk.clone(),
        };
        self.run_node(id, None, |node, out| *node = P::boot(id, disk, out))
    }

    /// Sets one field of a node's initial volatile state, or marks the node as down.
    pub(super) fn plant_memory(&mut self, id: NodeId, field: &str, value: &str) -> Result<(), PlantError> {
        let (config, world) = (self.config, self.world());
        let slot = self.slot(id);
        if field == UP {
            slot.up = value != "no";
            if !slot.up {
                slot.node = Arc::new(P::boot(id, slot.read_disk(), &mut Effects::new(id, None, world)));
                slot.timers.iter_mut().for_each(|(due, _)| *due = None);
            }
            return if ["yes", "no"].contains(&value) { Ok(()) } else { Err(PlantError::BadValue("up=no")) };
        }
        let mut out = Effects::new(id, None, world);
        Arc::make_mut(&mut slot.node).plant_memory(field, value, &mut out)?;
        for effect in out.all {
            slot.arm(&effect, &config, 0);
            if let Effect::Persist(disk) = effect {
                slot.disk = disk;
            }
        }
        Ok(())
    }

    /// Records a node's initial state in the safety history and checks the guarantees.
    pub(super) fn check_initial_state(&mut self, node: NodeId, world: World) {
        let fresh = P::boot(node, P::Durable::default(), &mut Effects::new(node, None, world));
        let after = self.nodes[node.index()].facts();
        let before = protocol::facts(node, true, after.timers.clone(), fresh.into());
        self.check_guarantees(None, &before, &after);
    }
}

pub(super) fn plant_diagnostic(error: PlantError, node: NodeId, field: &str, value: &str) -> Diagnostic {
    match error {
        PlantError::UnknownField([]) => Diagnostic::plain("error.plant-none"),
        PlantError::UnknownField(fields) => {
            Diagnostic::unknown("error.plant-field", field, fields.iter().copied())
        }
        PlantError::BadValue(example) => Diagnostic::word("error.plant-value", value)
            .with("field", field.to_string())
            .with("right", example),
        PlantError::OutsideLog { range: (low, high), entries } => {
            let error =
                Diagnostic::plain("given.outside-log").with("field", field.to_string()).with("node", node);
            error.with("low", low).with("high", high).with("count", entries)
        }
        PlantError::NotLeader => {
            Diagnostic::plain("given.not-leader").with("field", field.to_string()).with("node", node)
        }
        PlantError::EmptySlot(slot) => {
            Diagnostic::plain("given.empty-slot").with("node", node).with("slot", slot)
        }
        PlantError::TermBelowLog(last) => Diagnostic::plain("error.plant-term").with("last", last),
    }
}
