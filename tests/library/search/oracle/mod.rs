//! The reference for the search: stateright, an independent model checker, on the same cluster.
//!
//! It does not depend on the search: it uses the cluster's enabled events, and compares states by the cluster's
//! fingerprint and the ledger's digest. Tests compare the results, and the benchmark the speed.

#![allow(
    dead_code,
    clippy::unwrap_used,
    reason = "shared by a test and a benchmark, which may stop where they stand"
)]

use stateright::{Checker, HasDiscoveries, Model, Property};
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;
use synod::catalog::Setup;
use synod::model::{Event, NodeId, NodeRenaming};
use synod::sim::Simulation;

pub mod multi_paxos;
pub mod paxos;

/// A protocol message by message: which nodes get requests, and how many in total; how often the timers of each node
/// may fire, except for heartbeats; and the number of crashes.
#[derive(Clone)]
pub struct Relation {
    pub setup: Setup,
    pub asked: Vec<NodeId>,
    pub requests: usize,
    pub timeouts: u8,
    pub crashes: u8,
    /// The guarantee that must hold; `None` for all.
    pub guarantee: Option<&'static str>,
}

#[derive(Clone)]
pub struct Moment {
    pub sim: Arc<dyn Simulation>,
    pub requests: usize,
    /// Timeouts of each node, and crashes.
    used: ([u8; 9], u8),
    key: (u128, u128),
}

impl Moment {
    fn new(sim: Box<dyn Simulation>, requests: usize, used: ([u8; 9], u8)) -> Moment {
        let key = (sim.fingerprint(), sim.facts().safety.digest(false, NodeRenaming::IDENTITY));
        Moment { sim: sim.into(), requests, used, key }
    }
}

impl fmt::Debug for Moment {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.key.fmt(f)
    }
}

impl PartialEq for Moment {
    fn eq(&self, other: &Moment) -> bool {
        (self.key, self.requests, self.used) == (other.key, other.requests, other.used)
    }
}

impl Eq for Moment {}

impl Hash for Moment {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (self.key, self.requests, self.used).hash(state);
    }
}

impl Relation {
    pub fn first(&self) -> Moment {
        Moment::new(self.setup.start().unwrap(), 0, ([0; 9], 0))
    }

    /// Every event that may happen.
    pub fn events(&self, moment: &Moment) -> Vec<Event> {
        let (fired, crashes) = moment.used;
        let may = |event: &Event| match event {
            Event::Deliver(_) | Event::Restart(_) => true,
            Event::Timeout(node, timer, _) => !timer.is_heartbeat && fired[node.index()] < self.timeouts,
            Event::Crash(_) => crashes < self.crashes,
            _ => false,
        };
        let mut events: Vec<Event> = moment.sim.enabled_events().into_iter().filter(may).collect();
        if moment.requests < self.requests {
            let command = ["X", "Y", "Z"][moment.requests];
            events.extend(self.asked.iter().map(|node| Event::Request(*node, command.into())));
        }
        events
    }

    /// The next state; `None` if a request changes nothing.
    pub fn after(&self, moment: &Moment, event: &Event) -> Option<Moment> {
        let mut sim = moment.sim.fork();
        let time = sim.time();
        sim.apply(event, time).unwrap();
        let asks = matches!(event, Event::Request(..));
        let (mut fired, mut crashes) = moment.used;
        match event {
            Event::Timeout(node, ..) => fired[node.index()] += 1,
            Event::Crash(_) => crashes += 1,
            _ => {}
        }
        let next = Moment::new(sim, moment.requests + usize::from(asks), (fired, crashes));
        (!asks || next.key.0 != moment.key.0).then_some(next)
    }
}

#[derive(Debug, PartialEq, Eq)]
pub struct Verdict {
    pub states: usize,
    /// The length of the shortest run that violates a guarantee.
    pub shortest: Option<usize>,
}

impl Model for Relation {
    type State = Moment;
    type Action = Event;

    fn init_states(&self) -> Vec<Moment> {
        vec![self.first()]
    }

    fn actions(&self, moment: &Moment, actions: &mut Vec<Event>) {
        actions.extend(self.events(moment));
    }

    fn next_state(&self, moment: &Moment, event: Event) -> Option<Moment> {
        self.after(moment, &event)
    }

    fn properties(&self) -> Vec<Property<Relation>> {
        vec![Property::always("no guarantee is broken", |relation: &Relation, moment: &Moment| {
            let meant = |id: &str| relation.guarantee.is_none_or(|guarantee| guarantee == id);
            !moment.sim.safety().violations.iter().any(|violation| meant(violation.guarantee))
        })]
    }
}

/// Searches all states on one thread, so that the first result is the shortest.
pub fn check(relation: Relation) -> Verdict {
    let finish = HasDiscoveries::AnyFailures;
    let checker = relation.checker().threads(1).finish_when(finish).spawn_bfs().join();
    let path = checker.discovery("no guarantee is broken");
    Verdict { states: checker.unique_state_count(), shortest: path.map(|path| path.into_actions().len()) }
}
