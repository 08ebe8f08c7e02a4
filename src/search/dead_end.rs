//! Dead ends: states from which no run within the search bounds makes progress. Each protocol defines progress, such as
//! choosing a value or committing an entry.
//!
//! [`Search::dead_end`] checks a state within [`dead_end_bounds`], where each timer fires once or twice more.
//! The [`Verdict`] distinguishes a dead end from a cluster that is waiting for an outage to end, and from one
//! that is idle because no request is pending.
//!
//! `show dead-end` and `--dead-end` first try the recovery of `what_if`, which takes as many timeouts and requests as it
//! needs. If it makes progress, the search only looks briefly for a shorter run.
//!
//! Livelocks are not detected. Dueling proposers are not a dead end because one of them may still succeed.

use super::outage::{self, Outage};
use super::plan::SearchPlan;
use super::{Bounds, Event, Search, SearchEnd, default_bounds, within};
use crate::expr::CompiledExpr;
use crate::model::{Diagnostic, MAX_NODES, NodeSet, Profile, Prospect};
use crate::sim::Simulation;
use crate::what_if;

/// The maximum number of states explored to determine the effect of an outage.
const MAX_STATES: u64 = 200_000;

/// The maximum number of states in the search for a shorter run than that of a recovery.
const MAX_STATES_AFTER_RECOVERY: u64 = 20_000;

/// The result of an attempt to make progress with one orderly schedule.
#[derive(Debug, PartialEq)]
pub(super) enum Recovery {
    NotTried,
    Failed,
    Succeeded(Vec<Event>),
}

/// The result of a dead-end check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// Progress is possible. Holds a run to it, which is empty if the goal already holds.
    Alive(Vec<Event>),
    /// A dead end: no run makes progress, although a request is pending or clients may send one.
    Dead,
    /// No run makes progress during this outage.
    Stuck(Outage),
    /// No run makes progress, but no request is pending.
    Idle,
    /// No request is pending, and a new one would be blocked until this outage ends.
    Closed(Outage),
    /// No explored run makes progress, but the search was incomplete.
    Unknown,
}

/// The bounds of a dead-end check: a few timeouts and the messages in flight. No new requests arrive, and
/// crashed nodes stay down.
pub fn dead_end_bounds(profile: &'static Profile) -> Bounds {
    let bounds =
        Bounds { requests: Some(0), restarts: false, height: None, drops: None, ..default_bounds(profile) };
    within(bounds, profile.purpose.last_chances, profile)
}

/// Like [`dead_end_bounds`], for a given state. If work is pending, clients may send as many requests as in the
/// outlook, because a leader may need a new command to commit earlier ones.
pub fn dead_end_bounds_from(from: &dyn Simulation) -> Bounds {
    let profile = from.profile();
    let facts = from.facts();
    let is_open = |prospect: &Prospect| prospect.wanted && !(prospect.is_so)(&facts);
    let is_pending = !facts.messages.is_empty() && (profile.purpose.prospects)(&facts).iter().any(is_open);

    let bounds = dead_end_bounds(profile);
    if !is_pending && !has_pending_request(from) {
        return bounds;
    }
    Bounds { requests: within(bounds, profile.purpose.outlook, profile).requests, ..bounds }
}

impl Search {
    /// Starts a dead-end check. [`verdict`](Search::verdict) returns the result once the search has ended.
    pub fn dead_end(from: &dyn Simulation, bounds: &Bounds, threads: usize) -> Result<Search, Diagnostic> {
        let facts = from.facts();
        let search = Search::new(from, &(from.profile().purpose.gets_on)(&facts), bounds, threads)?;
        let has_progress = search.goal.holds(&facts)?;
        let lost = if has_progress { None } else { facts.lost_majority() };
        Ok(Search { dead_end: true, lost, ..search })
    }

    /// Starts a dead-end check that first tries a recovery, unless the user has chosen the bounds.
    pub(crate) fn dead_end_after_recovery(
        from: &dyn Simulation,
        bounds: &Bounds,
        threads: usize,
    ) -> Result<Search, Diagnostic> {
        let profile = from.profile();
        let facts = from.facts();
        let goal = CompiledExpr::new(&(profile.purpose.gets_on)(&facts), profile, facts.config.nodes)?;
        let is_default = *bounds == Bounds { states: bounds.states, ..dead_end_bounds_from(from) };
        if !is_default || goal.holds(&facts)? || facts.lost_majority().is_some() {
            return Search::dead_end(from, bounds, threads);
        }

        if let Some(events) = what_if::way_out(from, |facts| goal.holds(facts).is_ok_and(|holds| holds)) {
            let states = bounds.states.unwrap_or(u64::MAX).min(MAX_STATES_AFTER_RECOVERY);
            let brief = Search::dead_end(from, &Bounds { states: Some(states), ..*bounds }, threads)?;
            return Ok(Search {
                recovery: Recovery::Succeeded(events),
                plan: SearchPlan::new(vec![*bounds]),
                ..brief
            });
        }

        let mut bounds = *bounds;
        // The cluster is not merely idle, so the search has to show that no request helps.
        if !has_pending_request(from) {
            bounds.asked = NodeSet::full(MAX_NODES);
            bounds.requests = bounds.requests.max(Some(1));
        }
        Ok(Search { recovery: Recovery::Failed, ..Search::dead_end(from, &bounds, threads)? })
    }

    /// The events of a successful recovery, once the search has ended without a run of its own.
    pub(super) fn recovered(&self) -> Option<&[Event]> {
        let Recovery::Succeeded(events) = &self.recovery else { return None };
        match self.exploration.progress().end? {
            SearchEnd::Found => None,
            _ => Some(events),
        }
    }

    /// The result of a dead-end check. For any other search, it says only whether a run was found.
    pub fn verdict(&self) -> Verdict {
        let from = &*self.from;
        let outage = Outage::of(&from.facts());
        let is_pending = has_pending_request(from);
        if let Some(outage) = outage
            && self.lost.is_some()
        {
            // The majority returns when the outage ends.
            return if is_pending { Verdict::Stuck(outage) } else { Verdict::Closed(outage) };
        }
        if let Some(events) = self.found() {
            return Verdict::Alive(events);
        }
        if !self.dead_end || self.progress().end != Some(SearchEnd::Exhausted) {
            return Verdict::Unknown;
        }

        // No run makes progress. An outage is to blame only if things are different without it.
        let lives_after_outage = |requests| !self.is_dead(&*outage::over(from), requests);
        if is_pending {
            match outage {
                Some(outage) if lives_after_outage(self.bounds().requests.unwrap_or(0)) => {
                    Verdict::Stuck(outage)
                }
                _ => Verdict::Dead,
            }
        } else if self.recovery == Recovery::Failed {
            match outage {
                Some(outage) if lives_after_outage(1) => Verdict::Closed(outage),
                _ => Verdict::Dead,
            }
        } else {
            match outage {
                Some(outage) if self.is_dead(from, 1) => Verdict::Closed(outage),
                _ => Verdict::Idle,
            }
        }
    }

    /// Whether no run from a state makes progress within the same bounds, given this many more requests.
    fn is_dead(&self, from: &dyn Simulation, requests: u64) -> bool {
        let bounds = Bounds {
            states: Some(MAX_STATES),
            asked: NodeSet::full(MAX_NODES),
            requests: Some(requests),
            ..*self.bounds()
        };
        let ended =
            Search::dead_end(from, &bounds, self.threads).and_then(|mut search| search.advance(u64::MAX));
        ended.is_ok_and(|progress| progress.end == Some(SearchEnd::Exhausted))
    }
}

/// Whether a node that is up has a pending request.
fn has_pending_request(at: &dyn Simulation) -> bool {
    let facts = at.facts();
    facts.nodes.iter().any(|node| node.up && (facts.profile.purpose.waits)(node, &facts))
}

old_names!(search::dead_end);
