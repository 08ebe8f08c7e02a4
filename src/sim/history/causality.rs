//! The causes and effects of an event: Lamport's *happened before* relation, over part of a run.
//!
//! One event happened before another if a path of node events and messages leads from the first to the
//! second. A network event on a message (drop, duplicate, delay) comes after its sending and before its
//! delivery. Link cuts and bug injections are excluded because no message tells a node about them.
//!
//! Events are identified by their step numbers. The causes of the selected event are found in one scan backward from
//! it, and its effects in one scan forward. Each scan needs only one step number for each node, because the events of
//! a node are in order.

use super::Moment;
use super::timeline::{Route, Timeline};
use crate::model::{MAX_NODES, MessageId, NodeId};
use std::collections::BTreeSet;

/// The relation of an event to the selected one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CausalOrder {
    /// The selected event itself.
    Selected,
    /// The event happened before the selected one.
    Before,
    /// The selected event happened before this one.
    After,
    /// Concurrent: neither event happened before the other.
    Concurrent,
}

/// The relation of each event in a range to the selected one. Events are identified by their step number.
pub fn causal_order(timeline: &Timeline<'_>, selected: u64, first: u64, last: u64) -> Vec<CausalOrder> {
    let causes = causes(timeline, selected, first);
    let effects = effects(timeline, selected, last);

    let mut relations = Vec::new();
    for step in first..=last {
        let relation = if step == selected {
            CausalOrder::Selected
        } else if causes.contains(&step) {
            CausalOrder::Before
        } else if effects.contains(&step) {
            CausalOrder::After
        } else {
            CausalOrder::Concurrent
        };
        relations.push(relation);
    }
    relations
}

/// The selected event and everything that happened before it, found by scanning backward to `first`.
fn causes(timeline: &Timeline<'_>, selected: u64, first: u64) -> BTreeSet<u64> {
    let mut causes = BTreeSet::new();
    let mut past = CausalPast::default();

    for step in (first.max(1)..=selected).rev() {
        let Some(moment) = timeline.moment(step) else { break };
        if step == selected || past.includes(step, moment) {
            causes.insert(step);
            past.add(step, moment);
        }
    }
    causes
}

/// The selected event and all its effects, found by scanning forward to `last`.
fn effects(timeline: &Timeline<'_>, selected: u64, last: u64) -> BTreeSet<u64> {
    let mut effects = BTreeSet::new();
    let mut future = CausalFuture::default();

    for step in selected..=last {
        let Some(moment) = timeline.moment(step) else { break };
        if step == selected || future.includes(moment) {
            effects.insert(step);
            future.add(step, moment);
        }
    }
    effects
}

/// What a backward scan knows about the causes that it has yet to reach.
#[derive(Default)]
struct CausalPast {
    /// For each node, the newest step known to be a cause, or 0. All its earlier steps are causes too.
    newest_cause: [u64; MAX_NODES as usize],
    /// The messages that a cause acted on. Earlier network events on them are causes too.
    messages: BTreeSet<MessageId>,
}

impl CausalPast {
    fn includes(&self, step: u64, moment: &Moment) -> bool {
        match moment.summary.node {
            Some(node) => step <= self.newest_cause[node.index()],
            None => moment.event.message().is_some_and(|id| self.messages.contains(&id)),
        }
    }

    /// Adds a cause, and with it the step that sent its message.
    fn add(&mut self, step: u64, moment: &Moment) {
        self.messages.extend(moment.event.message());
        if let Some(node) = moment.summary.node {
            self.add_step_of(node, step);
        }
        if let Some(route) = moment.summary.route {
            self.add_step_of(route.from, route.sent_in_step);
        }
    }

    fn add_step_of(&mut self, node: NodeId, step: u64) {
        let newest = &mut self.newest_cause[node.index()];
        *newest = step.max(*newest);
    }
}

/// What a forward scan knows about the effects that it has passed.
#[derive(Default)]
struct CausalFuture {
    /// For each node, its first step that is an effect. All its later steps are effects too.
    first_effect: [Option<u64>; MAX_NODES as usize],
    /// The messages that an effect in the network acted on. Later events on them are effects too.
    messages: BTreeSet<MessageId>,
}

impl CausalFuture {
    /// Whether the next event of the scan is an effect.
    fn includes(&self, moment: &Moment) -> bool {
        let follows_at_node =
            moment.summary.node.is_some_and(|node| self.first_effect[node.index()].is_some());
        let was_sent_by_effect = moment.summary.route.is_some_and(|route| self.was_sent_by_effect(route));
        let follows_in_network = moment.event.message().is_some_and(|id| self.messages.contains(&id));
        follows_at_node || was_sent_by_effect || follows_in_network
    }

    fn was_sent_by_effect(&self, route: Route) -> bool {
        self.first_effect[route.from.index()].is_some_and(|first| first <= route.sent_in_step)
    }

    fn add(&mut self, step: u64, moment: &Moment) {
        match moment.summary.node {
            Some(node) => {
                self.first_effect[node.index()].get_or_insert(step);
            }
            None => self.messages.extend(moment.event.message()),
        }
    }
}
