//! Finds the causes and effects of an event.
//!
//! An event has two kinds of direct causes: the event that sent its message, and the last writer of each place that its
//! rules read. Its effects are the later events that have it as a direct cause.
//!
//! A *place* is a piece of state, such as a vote or a log entry. For example, n1 becomes leader when a vote arrives.
//! The causes are the step in which n2 sent that vote, and the steps that wrote the other votes which n1 has counted.
//! A [`CausalLink`] joins a cause to its effect, and names the message or value that was *passed on*. Events are
//! identified by their step numbers, and 0 is the initial state.

use super::action::injected_bug;
use super::causal_history::{is_reason_relevant, message_reference};
use super::{CausalHistory, CausalLink, StateLocation};
use crate::model::{Activity, Datum, NodeId};
use crate::sim::DropCause;
use crate::sim::Step;
use std::collections::BTreeMap;

/// The step number that stands for the initial state.
const START: u64 = 0;

/// How many later events are searched for effects.
const MAX_EFFECT_DISTANCE: u64 = 256;
/// How many entries of a message are traced to their authors: the newest ones.
const MAX_TRACED_ENTRIES: usize = 40;

/// A place that an event depended on.
struct Read {
    place: StateLocation,
    /// Whether the event saw the value from before it. Otherwise it may have seen what it had just written itself.
    is_old_value: bool,
}

impl CausalHistory<'_> {
    /// The direct causes of an event.
    pub fn causes(&mut self, step_number: u64) -> Vec<CausalLink> {
        self.direct_causes(step_number, START, None)
    }

    /// The effects of an event, up to the end of the branch or the search limit.
    pub fn effects(&mut self, step_number: u64) -> Vec<CausalLink> {
        if step_number == START {
            return Vec::new();
        }
        let last = self.timeline.last_step_number().min(step_number.saturating_add(MAX_EFFECT_DISTANCE));
        let links = (step_number + 1..=last).flat_map(|later| self.direct_causes(later, step_number, None));
        links.filter(|link| link.cause_step == step_number).collect()
    }

    /// The direct and indirect causes of an event, the newest first, each with the values that it passed on. Stops
    /// after `max` causes, and also returns how many known causes were left out.
    ///
    /// A cause may have done several unrelated things. Only the rules that concern what it passed on are followed
    /// further; see [`is_reason_relevant`].
    pub fn transitive_causes(
        &mut self,
        step_number: u64,
        max: usize,
    ) -> (Vec<(u64, Vec<CausalLink>)>, usize) {
        // The causes that are known but not yet followed, by their step numbers.
        let mut frontier: BTreeMap<u64, Vec<CausalLink>> = BTreeMap::new();
        let mut chain: Vec<(u64, Vec<CausalLink>)> = Vec::new();
        let mut current = step_number;
        loop {
            let passed_on = chain.last().map(|(_, links)| links.as_slice());
            for link in self.direct_causes(current, START, passed_on) {
                frontier.entry(link.cause_step).or_default().push(link);
            }
            if chain.len() >= max {
                break;
            }

            // Taking the newest cause first means that all links from it have been found by now.
            let Some((cause, links)) = frontier.pop_last() else { break };
            chain.push((cause, links));
            current = cause;
        }
        (chain, frontier.len())
    }

    /// The direct causes of an event, no earlier than `since`: its message, then the values that the relevant rules
    /// read. `passed_on` limits the rules to those that concern these links.
    fn direct_causes(
        &mut self,
        step_number: u64,
        since: u64,
        passed_on: Option<&[CausalLink]>,
    ) -> Vec<CausalLink> {
        let Some(moment) = self.timeline.moment(step_number) else { return Vec::new() };
        let Some(step) = self.step(step_number) else { return Vec::new() };
        let route = moment.summary.route;
        let mut links = Vec::new();

        // 1. The step that sent the message.
        if let Some(message) = step.message.as_deref()
            && let Some(route) = route
            && (since..step_number).contains(&route.sent_in_step)
        {
            let description = message_reference(message, &step.names);
            links.push(CausalLink {
                cause_step: route.sent_in_step,
                effect_step: step_number,
                description,
                location: None,
            });
        }

        // 2. The places that the step depended on. A message that could not arrive depended on the outage.
        let mut reads = places_read(&step, passed_on);
        if step.drop_cause.is_some()
            && step.drop_cause != Some(DropCause::LossyNetwork)
            && let Some(route) = route
        {
            let place = self.outage_between(route.from, route.to, step_number);
            reads.insert(0, Read { place, is_old_value: true });
        }

        // 3. The steps that wrote those places.
        let node_before = step.before_and_after.as_ref().map(|(before, _)| before);
        for read in reads {
            let Some(cause_step) = self.source_of(&read, step_number, since) else { continue };
            let description = read.place.text(node_before);
            links.push(CausalLink {
                cause_step,
                effect_step: step_number,
                description,
                location: Some(read.place),
            });
        }
        links
    }

    /// The place that kept a message from arriving in a step. A paused node loses nothing, so the receiver was down or
    /// the link was cut.
    fn outage_between(&self, from: NodeId, to: NodeId, step_number: u64) -> StateLocation {
        let is_down = self.timeline.activities(step_number)[to.index()] == Activity::Down;
        if is_down { StateLocation::Up(to) } else { StateLocation::Link(from, to) }
    }

    /// The earlier event, no earlier than `since`, that wrote the value which a step read. It may be [`START`].
    fn source_of(&mut self, read: &Read, step_number: u64, since: u64) -> Option<u64> {
        let is_own_write = !read.is_old_value && self.wrote(step_number, read.place);
        if is_own_write {
            return None;
        }
        if let Some(writer) = self.last_writing_step(read.place, step_number, since) {
            return Some(writer);
        }
        if since == START && self.is_from_setup(read.place) { Some(START) } else { None }
    }
}

/// The places that the node of an event read, and then the entries that it sent. Each place appears once.
fn places_read(step: &Step, passed_on: Option<&[CausalLink]>) -> Vec<Read> {
    let Some(node) = step.node else { return Vec::new() };

    let mut reads = Vec::new();
    for reason in step.reasons.iter().filter(|reason| is_reason_relevant(reason, passed_on)) {
        for look in reason.fields_read.iter() {
            reads
                .push(Read { place: StateLocation::Field(node, look.part), is_old_value: look.is_old_value });
        }
        if let Some(bug) = injected_bug(reason) {
            reads.push(Read { place: StateLocation::Bug(bug), is_old_value: true });
        }
    }

    // The entries matter only if the event passed on a message, which is a link without a place.
    let passed_on_message = passed_on.is_none_or(|links| links.iter().any(|link| link.location.is_none()));
    if passed_on_message {
        reads.extend(sent_entries(step).into_iter().map(|place| Read { place, is_old_value: false }));
    }

    let mut distinct: Vec<Read> = Vec::new();
    for read in reads {
        if distinct.iter().all(|known| known.place != read.place) {
            distinct.push(read);
        }
    }
    distinct
}

/// The newest entries of each sent message, as places in the sender's log.
fn sent_entries(step: &Step) -> Vec<StateLocation> {
    let Some((_, sender)) = &step.before_and_after else { return Vec::new() };
    let Some(log) = sender.profile.log_field else { return Vec::new() };

    let mut places = Vec::new();
    for (_, value) in step.sent.iter().flat_map(|message| message.fields()) {
        if let Datum::Entries(entries) = value {
            let newest = (entries.prev_index() + 1..=entries.last_index()).rev().take(MAX_TRACED_ENTRIES);
            places.extend(newest.map(|index| StateLocation::Field(sender.id, log.index(index))));
        }
    }
    places
}
