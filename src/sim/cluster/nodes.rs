//! The nodes of a cluster with their disks and timers, and how they crash, restart and resume.
//!
//! A [`Host`] is the simulated machine of one node: it holds the protocol's state machine, its disk and its timers. To
//! *boot* a node is to build a new state machine from the disk alone. A crash does that at once, so a node that is down
//! already shows what it will know after its restart.
//!
//! A node's disk is kept in one of two ways. Usually the node sends a copy whenever it persists something, and its
//! [`Host`] stores that. A protocol with a large disk defines [`Protocol::DISK_READER`] instead, which reads the disk from
//! the node. Its host then holds the disk only while the node is being replaced, as in a crash.

use super::Cluster;
use crate::model::{Config, NodeFacts, NodeId, NodeNames, TimeRange, Timer};
use crate::protocol::external::{ProgramDisk, Stimulus};
use crate::protocol::{self, Effect, Effects, Protocol, World};
use crate::sim::{Step, schedule};
use std::sync::Arc;

/// The virtual time at which a run starts.
pub(super) const START_TIME: u64 = 0;

/// The state of one timer of a node.
#[derive(Clone, Copy, Debug, Default)]
pub(in crate::sim) struct TimerState {
    /// The virtual time at which it expires, if it is armed.
    pub due: Option<u64>,
    /// How many timeouts have been drawn for it. This selects the next random draw.
    pub times_armed: u64,
}

/// A node together with the simulated machine that it runs on.
#[derive(Clone, Debug)]
pub(in crate::sim) struct Host<P: Protocol> {
    pub id: NodeId,
    /// Whether the machine is up. A paused node counts as up.
    pub up: bool,
    /// The protocol's state machine.
    pub node: Arc<P>,
    /// The state that survives a crash. See [`Host::read_disk`].
    pub disk: P::Disk,
    /// Set once an external program has said that it handles this node's restarts.
    pub program_disk: Option<ProgramDisk>,
    /// The fields that an external program has added to the node's state, as a JSON object. They are in memory.
    pub own_fields: Option<Arc<str>>,
    /// The timers, in the order of the protocol's list.
    pub timers: [TimerState; Timer::MAX_COUNT],
    /// An override for the range of this node's timeouts.
    pub timeout_range: Option<TimeRange>,
    /// When the node was paused, if it is paused.
    pub paused_at: Option<u64>,
    /// The length of the longest causal chain of messages that ends here.
    pub causal_depth: u64,
}

impl<P: Protocol> Host<P> {
    /// Boots a node from its disk at the start of a run.
    pub(super) fn new(id: NodeId, disk: P::Disk, world: World) -> Host<P> {
        let mut out = Effects::new(id, None, world);
        let node = Arc::new(P::boot(id, disk.clone(), &mut out));

        let mut host = Host {
            id,
            up: true,
            node,
            disk: if P::DISK_READER.is_some() { P::Disk::default() } else { disk },
            program_disk: None,
            own_fields: None,
            timers: Default::default(),
            timeout_range: None,
            paused_at: None,
            causal_depth: 0,
        };
        for effect in &out.list {
            host.apply_timer_effect(effect, &world.config, START_TIME);
        }
        host
    }

    /// Whether the node is up and not paused.
    pub fn is_running(&self) -> bool {
        self.up && self.paused_at.is_none()
    }

    /// The contents of the disk. With [`Protocol::DISK_READER`] the node holds them, and the field is empty between
    /// steps.
    pub(super) fn read_disk(&self) -> P::Disk {
        match P::DISK_READER {
            Some(disk_of) => disk_of(&self.node),
            None => self.disk.clone(),
        }
    }

    /// Returns the observable state of the node.
    pub fn facts(&self, names: &NodeNames) -> NodeFacts {
        let facts = protocol::facts(self.id, self.up, self.armed_timers().collect(), self.node.clone());
        NodeFacts { names: names.clone(), paused: self.paused_at.is_some(), ..facts }
    }

    /// Iterates over the armed timers, each with its deadline.
    pub(super) fn armed_timers(&self) -> impl Iterator<Item = (&'static Timer, u64)> {
        P::PROFILE.timers.iter().filter_map(|&timer| self.timers[timer.index].due.map(|due| (timer, due)))
    }

    /// Returns for each timer whether it is armed. Fingerprints include this, but not the deadlines.
    pub fn armed_flags(&self) -> [bool; Timer::MAX_COUNT] {
        self.timers.map(|timer| timer.due.is_some())
    }

    pub(super) fn is_armed(&self, timer: &Timer) -> bool {
        self.timers[timer.index].due.is_some()
    }

    /// Arms or disarms a timer. Effects that do not concern timers are ignored.
    pub(super) fn apply_timer_effect(&mut self, effect: &Effect<P>, config: &Config, now: u64) {
        match effect {
            Effect::Arm(timer) => self.arm(timer, config, now),
            Effect::ArmFor(timer, duration) => self.timers[timer.index].due = Some(now + duration),
            Effect::Disarm(timer) => self.disarm(timer),
            _ => {}
        }
    }

    /// Arms a timer with a random timeout.
    fn arm(&mut self, timer: &Timer, config: &Config, now: u64) {
        // Heartbeat timers keep their usual range.
        let range = if timer.is_heartbeat { None } else { self.timeout_range };

        let state = &mut self.timers[timer.index];
        state.due = Some(now + schedule::draw_timeout(config, self.id, timer, state.times_armed, range));
        state.times_armed += 1;
    }

    pub(super) fn disarm(&mut self, timer: &Timer) {
        self.timers[timer.index].due = None;
    }

    pub(super) fn disarm_timers(&mut self) {
        for timer in &mut self.timers {
            timer.due = None;
        }
    }
}

impl<P: Protocol> Cluster<P> {
    /// Crashes a node. Its state is immediately reset to the one that it will restart with.
    pub(super) fn crash(&mut self, id: NodeId, step: &mut Step) {
        self.abandon_requests(id);
        self.lose_unpersisted_state(id, step);
        let mut out = self.boot(id);

        let host = self.host_mut(id);
        host.up = false;
        host.paused_at = None;
        host.disarm_timers();

        // A recorded node may have effects even in a crash, but a node that is down has no timers.
        if self.recording.is_some() {
            out.list.retain(|effect| !matches!(effect, Effect::Arm(_)));
            self.apply_effects(None, out, step);
        }
    }

    /// Restarts a node from its disk.
    pub(super) fn restart(&mut self, id: NodeId, step: &mut Step) {
        self.lose_unpersisted_state(id, step);
        self.host_mut(id).up = true;

        // An external program that handles restarts takes over from the node that has just booted.
        let mut out = self.boot(id);
        let program_handles_restart = self.is_external(id) && self.host(id).program_disk.is_some();
        if program_handles_restart {
            out = self.take_step(id, None, Stimulus::Restart);
        }
        self.apply_effects(None, out, step);
    }

    /// Resumes a paused node.
    pub(super) fn resume(&mut self, id: NodeId) {
        let now = self.time;
        let host = self.host_mut(id);

        // Its timers continue with the time that they had left.
        let pause_duration = host.paused_at.take().map_or(0, |since| now - since);
        for timer in &mut host.timers {
            timer.due = timer.due.map(|due| due + pause_duration);
        }

        // Overdue messages all become due now, so they arrive in the order in which they were sent.
        for flight in &mut self.network.in_flight {
            if flight.envelope.to == id {
                flight.due = flight.due.max(now);
            }
        }
    }

    /// Replaces the disk of a node that is down.
    pub(super) fn replace_disk(&mut self, id: NodeId, disk: P::Disk) {
        self.host_mut(id).disk = disk;
        self.rely_on_own_disk(id);
        self.boot(id);
    }

    /// Changes the range of a node's timeouts, and rearms its running timers.
    pub(super) fn set_timeout_range(&mut self, id: NodeId, range: Option<TimeRange>) {
        let config = self.config;
        let now = self.time;
        let host = self.host_mut(id);

        host.timeout_range = range;
        for timer in P::PROFILE.timers {
            if !timer.is_heartbeat && host.is_armed(timer) {
                host.arm(timer, &config, now);
            }
        }
    }

    /// Discards the state that an injected bug failed to persist.
    fn lose_unpersisted_state(&mut self, id: NodeId, step: &mut Step) {
        // A recorded run reports its own losses.
        if self.recording.is_some() {
            return;
        }

        let mut out = Effects::new(id, None, self.world());
        let host = self.host_mut(id);
        host.disk = host.read_disk();
        P::lose_unpersisted(&mut host.disk, &mut out);

        let has_lost_state = !out.list.is_empty();
        if has_lost_state {
            self.rely_on_own_disk(id);
        }
        self.apply_effects(None, out, step);
    }

    /// Starts a node from its disk. Returns its first effects.
    fn boot(&mut self, id: NodeId) -> Effects<P> {
        self.host_mut(id).own_fields = None;
        let disk = match P::DISK_READER {
            Some(_) => std::mem::take(&mut self.host_mut(id).disk),
            None => self.host(id).disk.clone(),
        };
        self.run_node(id, None, |node, out| {
            let previous = std::mem::replace(node, P::boot(id, disk, out));
            node.inherit_caches(&previous);
        })
    }
}
