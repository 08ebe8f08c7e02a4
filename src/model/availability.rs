//! Availability: which nodes were leader, and for how long no leader could commit.
//!
//! A leader can commit while a majority can exchange messages with it and has no higher term. Availability is
//! not a safety guarantee, and searches ignore it.

use super::{Datum, MAX_NODES, NodeId, PerNode, SharedMap, UiText};

/// A period during which one node was leader.
#[derive(Clone, Copy, Debug)]
pub struct LeaderPeriod {
    /// The leader.
    pub node: NodeId,
    /// Its term, round or view.
    pub term: u64,
    /// The start, in virtual milliseconds.
    pub start_ms: u64,
    /// The end, or `None` if the node is still leader.
    pub end_ms: Option<u64>,
}

/// The leaders and the availability of a cluster in one state.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct AvailabilityState {
    /// The term of each node that is leader.
    pub leaders: PerNode,
    /// Whether any leader can commit.
    pub can_commit: bool,
}

/// The durations of the periods in which no leader could commit, in milliseconds.
#[derive(Clone, Copy, Debug, Default)]
struct Outages {
    total: u64,
    longest: u64,
}

/// The history of a cluster's leaders and availability.
#[derive(Clone, Debug, Default)]
pub struct Availability {
    /// The current state.
    pub state: AvailabilityState,
    /// All leaderships, numbered from 1.
    leads: SharedMap<LeaderPeriod>,
    /// The number of leaderships.
    count: u64,
    /// The number of each node's latest leadership.
    latest_leads: PerNode,
    /// When the current period of availability or unavailability began.
    since: u64,
    /// The outages that have ended.
    past_outages: Outages,
}

impl Availability {
    /// Records a new state at this virtual time.
    pub fn record(&mut self, state: AvailabilityState, time: u64) {
        for node in NodeId::all(MAX_NODES) {
            // The term is 0 for a node that is not leader.
            let term = state.leaders.get(node);
            if term == self.state.leaders.get(node) {
                continue;
            }

            self.end_leadership(node, time);
            if term > 0 {
                self.begin_leadership(LeaderPeriod { node, term, start_ms: time, end_ms: None });
            }
        }

        if self.state.can_commit != state.can_commit {
            self.past_outages = self.outages(time);
            self.since = time;
        }
        self.state = state;
    }

    fn begin_leadership(&mut self, lead: LeaderPeriod) {
        self.count += 1;
        self.latest_leads.set(lead.node, self.count);
        self.leads.insert(self.count, lead);
    }

    /// Ends a node's latest leadership, unless it has ended already.
    fn end_leadership(&mut self, node: NodeId, time: u64) {
        if let Some(lead) = self.leads.get_mut(self.latest_leads.get(node))
            && lead.end_ms.is_none()
        {
            lead.end_ms = Some(time);
        }
    }

    /// Returns the outages up to `now`, including one that is still going on.
    fn outages(&self, now: u64) -> Outages {
        let current = if self.state.can_commit { 0 } else { now - self.since };
        Outages { total: self.past_outages.total + current, longest: self.past_outages.longest.max(current) }
    }

    /// Returns the total and the longest time without a leader that could commit, in milliseconds up to
    /// `now`.
    pub fn downtime(&self, now: u64) -> (u64, u64) {
        let Outages { total, longest } = self.outages(now);
        (total, longest)
    }

    /// Iterates over all leaderships, oldest first.
    pub fn leaderships(&self) -> impl Iterator<Item = LeaderPeriod> + '_ {
        (1..=self.count).filter_map(|index| self.leads.get(index).copied())
    }

    /// Returns the leaderships as a list of records, for expressions.
    pub fn to_datum(&self) -> Datum {
        let records = self.leaderships().map(|lead| {
            Datum::Record(vec![
                ("node", lead.node.into()),
                ("term", lead.term.into()),
                ("since", lead.start_ms.into()),
                ("until", lead.end_ms.into()),
            ])
        });
        Datum::List(records.collect())
    }

    /// Summarizes leadership and availability up to the virtual time `now`.
    pub fn summary(&self, now: u64) -> UiText {
        let key = match (self.state.can_commit, now) {
            (true, 0) => "show.served-untimed",
            (false, 0) => "show.not-served-untimed",
            (true, _) => "show.served",
            (false, _) => "show.not-served",
        };

        let outages = self.outages(now);
        UiText::plain(key)
            .with("count", self.count)
            .with("time", now)
            .with("all", outages.total)
            .with("most", outages.longest)
    }
}
