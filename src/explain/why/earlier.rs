//! Finds an earlier event by its description, such as "the step in which n2 got its current vote".
//!
//! Most searches visit the events that wrote a place, from the newest to the oldest. A condition that stays true once
//! it holds is found by bisection instead.
//!
//! A protocol gives the description as an [`EarlierEvent`]. A *place* is a piece of state, such as a vote. Events are
//! identified by their step numbers, and a search covers the steps below `before`.

use super::{CausalHistory, StateLocation, is_role, value_of};
use crate::model::{Datum, EarlierEvent, Event, FieldPart, NodeFacts, NodeId, Rule, SafetyHistory};
use crate::sim::Simulation;
use std::ops::RangeInclusive;

/// What a write did to a value.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Write {
    /// The value is different, or belongs to another term.
    Changed,
    /// The same value was written again, such as a proposal in another phase.
    Repeated,
    /// There was no value, and there still is none.
    LeftEmpty,
}

impl CausalHistory<'_> {
    /// The last event before this one that matches a description.
    pub fn last_matching_step(&mut self, earlier: &EarlierEvent, before: u64) -> Option<u64> {
        match earlier {
            EarlierEvent::LastWrite(node, part) => {
                self.unchanged_since(StateLocation::Field(*node, *part), before)
            }
            EarlierEvent::RaisedTo(node, part, minimum) => {
                self.at_least_since(*node, *part, *minimum, before)
            }
            EarlierEvent::FollowedRule(node, rules, part) => {
                let first_step = self.last_writer(StateLocation::Field(*node, *part), before).unwrap_or(1);
                (first_step..before).rev().find(|step_number| self.followed(*step_number, *node, rules))
            }
            EarlierEvent::FirstSatisfying(holds) => self.first_holding(before.checked_sub(1)?, holds),
            EarlierEvent::BecameTrue(node, part, holds) => {
                let place = StateLocation::Field(*node, *part);
                (1..before).rev().find(|step_number| self.made_true(*step_number, place, holds))
            }
        }
    }

    /// The event since which a value has been the same; `None` for the start. A role begins again with a restart.
    pub(super) fn unchanged_since(&mut self, place: StateLocation, before: u64) -> Option<u64> {
        let changed = self.last_change(place, before);
        let StateLocation::Field(node, part) = place else { return changed };
        if !is_role(part.field) {
            return changed;
        }

        let mut since_change = changed.unwrap_or(0)..before;
        let restart = since_change.rfind(|step_number| self.restarts(*step_number, node));
        restart.or(changed)
    }

    /// Whether a step restarts this node.
    pub(super) fn restarts(&self, step_number: u64, node: NodeId) -> bool {
        self.timeline.moment(step_number).is_some_and(|moment| moment.event == Event::Restart(node))
    }

    /// The last event that changed a value. Later events that wrote the same value again are skipped.
    fn last_change(&mut self, place: StateLocation, before: u64) -> Option<u64> {
        let mut step_number = self.last_writer(place, before)?;
        let StateLocation::Field(_, part) = place else { return Some(step_number) };

        loop {
            let write = self.classify_write(step_number, part);
            if write == Write::Changed {
                return Some(step_number);
            }
            match self.last_writer(place, step_number) {
                Some(earlier) => step_number = earlier,
                // No write has changed the value. An empty one dates from the start, and any other from its first
                // write.
                None if write == Write::LeftEmpty => return None,
                None => return Some(step_number),
            }
        }
    }

    /// Compares a value before and after a step that wrote it.
    fn classify_write(&mut self, step_number: u64, part: FieldPart) -> Write {
        let Some(step) = self.step(step_number) else { return Write::Changed };
        let Some((old, new)) = &step.before_and_after else { return Write::Changed };
        let value = value_of(new, part);
        if value_of(old, part) != value {
            return Write::Changed;
        }

        // Having no vote is the same in every term, but a vote for the same node in a later term is a new vote.
        if value == Datum::Nothing {
            Write::LeftEmpty
        } else if epoch_of(old, part) == epoch_of(new, part) {
            Write::Repeated
        } else {
            Write::Changed
        }
    }

    /// Whether a step wrote a place, and made a condition about its node true that was false before.
    fn made_true(
        &mut self,
        step_number: u64,
        place: StateLocation,
        holds: &dyn Fn(&NodeFacts) -> bool,
    ) -> bool {
        if !self.wrote(step_number, place) {
            return false;
        }
        let Some(step) = self.step(step_number) else { return false };
        step.before_and_after.as_ref().is_some_and(|(old, new)| !holds(old) && holds(new))
    }

    /// The event since which a number has been at least this high.
    fn at_least_since(&mut self, node: NodeId, part: FieldPart, minimum: u64, before: u64) -> Option<u64> {
        let mut step_number = before;
        loop {
            // Without an earlier writer, the number was this high in the initial state.
            step_number = self.last_writer(StateLocation::Field(node, part), step_number)?;
            let step = self.step(step_number)?;
            let (old, new) = step.before_and_after.as_ref()?;
            if !is_at_least(&new.read(part), minimum) {
                return None;
            }
            if !is_at_least(&old.read(part), minimum) {
                return Some(step_number);
            }
        }
    }

    /// Whether a node applied one of these rules in a step.
    fn followed(&mut self, step_number: u64, node: NodeId, rules: &[&Rule]) -> bool {
        // The summary saves the replay of steps at other nodes.
        if !self.is_step_of(node, step_number) {
            return false;
        }
        let Some(step) = self.step(step_number) else { return false };
        step.reasons.iter().any(|reason| reason.rule.is_among(rules))
    }

    /// The first event after which a condition about the whole history holds. Such a condition stays true.
    fn first_holding(&self, last: u64, holds: &dyn Fn(&SafetyHistory) -> bool) -> Option<u64> {
        if !holds(self.cluster_after(last).safety()) {
            return None;
        }
        Some(self.first_step_where(0..=last, |cluster| holds(cluster.safety())))
    }

    /// Finds by bisection the first step after which a condition holds. It must hold from there to the last step.
    pub(super) fn first_step_where(
        &self,
        steps: RangeInclusive<u64>,
        holds: impl Fn(&dyn Simulation) -> bool,
    ) -> u64 {
        let (mut first, mut last) = steps.into_inner();
        while first < last {
            let middle = first.midpoint(last);
            if holds(&*self.cluster_after(middle)) {
                last = middle;
            } else {
                first = middle + 1;
            }
        }
        last
    }
}

/// The term or ballot that the value of a part belongs to.
fn epoch_of(node: &NodeFacts, part: FieldPart) -> u64 {
    let state = &*node.state;
    (part.field.epoch)(state)
}

fn is_at_least(value: &Datum, minimum: u64) -> bool {
    matches!(value, Datum::Number(number) if *number >= minimum)
}
