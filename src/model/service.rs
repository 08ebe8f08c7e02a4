//! Availability: which nodes were leader, and for how long no leader could commit.
//!
//! A leader can commit while a majority can exchange messages with it and has no higher term. Availability is
//! not a safety guarantee, and searches ignore it.

use super::{Datum, MAX_NODES, NodeId, PerNode, SharedMap, UiText};

/// A period during which one node was leader.
#[derive(Clone, Copy, Debug)]
pub struct Lead {
    /// The leader.
    pub node: NodeId,
    /// Its term, round or view.
    pub term: u64,
    /// The start, in virtual milliseconds.
    pub since: u64,
    /// The end, or `None` if the node is still leader.
    pub until: Option<u64>,
}

/// The leaders and the availability of a cluster in one state.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ServiceState {
    /// The term of each node that is leader.
    pub leaders: PerNode,
    /// Whether any leader can commit.
    pub works: bool,
}

/// The history of a cluster's leaders and availability.
#[derive(Clone, Debug, Default)]
pub struct Service {
    /// The current state.
    pub state: ServiceState,
    /// All leaderships, numbered from 1.
    leads: SharedMap<Option<Lead>>,
    count: u64,
    /// The number of each node's latest leadership.
    open: PerNode,
    /// When the current period of availability or unavailability began.
    since: u64,
    /// The total and the longest duration of the outages that have ended.
    lost: (u64, u64),
}

impl Service {
    /// Records a new state at this virtual time.
    pub fn note(&mut self, state: ServiceState, time: u64) {
        let others = |node: &NodeId| self.state.leaders.get(*node) != state.leaders.get(*node);
        for node in NodeId::all(MAX_NODES).filter(others).collect::<Vec<_>>() {
            if let Some(lead) = self.leads.entry(self.open.get(node)) {
                lead.until = lead.until.or(Some(time));
            }
            let term = state.leaders.get(node);
            if term > 0 {
                self.count += 1;
                self.open.set(node, self.count);
                *self.leads.entry(self.count) = Some(Lead { node, term, since: time, until: None });
            }
        }
        if self.state.works != state.works {
            (self.lost, self.since) = (self.lost(time), time);
        }
        self.state = state;
    }

    /// Returns the total and the longest time without a leader that could commit, in milliseconds up to
    /// `now`.
    pub fn lost(&self, now: u64) -> (u64, u64) {
        let (all, max) = self.lost;
        let last = if self.state.works { 0 } else { now - self.since };
        (all + last, max.max(last))
    }

    /// Iterates over all leaderships, oldest first.
    pub fn leaderships(&self) -> impl Iterator<Item = Lead> + '_ {
        (1..=self.count).filter_map(|index| *self.leads.get(index)?)
    }

    /// Returns the leaderships as a list of records, for expressions.
    pub fn facts(&self) -> Datum {
        let fact = |Lead { node, term, since, until }| {
            let who = [("node", node.into()), ("term", term.into())];
            Datum::Record([who, [("since", since.into()), ("until", until.into())]].concat())
        };
        Datum::List(self.leaderships().map(fact).collect())
    }

    /// Summarizes leadership and availability up to the virtual time `now`.
    pub fn summary(&self, now: u64) -> UiText {
        let (all, max) = self.lost(now);
        let key = match (self.state.works, now) {
            (true, 0) => "show.served-untimed",
            (false, 0) => "show.not-served-untimed",
            (true, _) => "show.served",
            (false, _) => "show.not-served",
        };
        let text = UiText::plain(key).with("count", self.count).with("time", now);
        text.with("all", all).with("most", max)
    }
}

old_names!(model::service);
