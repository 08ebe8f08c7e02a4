//! Finds the step in which an injected bug acted on the way to a violation.
//!
//! A bug may act many times, and only some of those steps matter. The causes of the violation are searched first,
//! including those of the earlier events that it contradicts.

use super::CausalHistory;
use super::action::ExplainedAction;
use crate::model::{Event, Violation};

/// How many causes of an event are searched.
const MAX_CAUSES: usize = 400;
/// How many steps before the violation are searched if no bug acted in its causes.
const MAX_STEPS: u64 = 4000;

impl CausalHistory<'_> {
    /// The last step in which an injected bug led to a violation. There is none if bugs are secret, or if the
    /// violation has another cause, such as a wiped disk.
    pub(crate) fn bug_action_behind(&mut self, violation: &Violation) -> Option<ExplainedAction> {
        let mut causes = Vec::new();
        for effect in std::iter::once(violation.step).chain(self.contradicted_steps(violation)) {
            let (chain, _) = self.transitive_causes(effect, MAX_CAUSES);
            causes.push(effect);
            causes.extend(chain.into_iter().map(|(step_number, _)| step_number));
        }
        causes.sort_unstable();

        // A bug can also do harm by leaving something out, which no later step reads.
        let earlier_steps = violation.step.saturating_sub(MAX_STEPS)..violation.step;
        for step_number in causes.into_iter().rev().chain(earlier_steps.rev()) {
            let event = self.timeline.moment(step_number).map(|moment| &moment.event);
            if matches!(event, Some(Event::Wipe(_) | Event::Restore(..))) {
                return None;
            }
            if let Some(culprit) = self.bug_in(step_number) {
                return Some(culprit);
            }
        }
        None
    }

    /// The earlier events that a violation contradicts, such as the first of two votes.
    pub(super) fn contradicted_steps(&mut self, violation: &Violation) -> Vec<u64> {
        let guarantees = self.cluster().profile().guarantees;
        let Some(guarantee) = guarantees.iter().find(|guarantee| guarantee.id == violation.guarantee) else {
            return Vec::new();
        };
        let events = (guarantee.contradicted_events)(violation);
        events.iter().filter_map(|earlier| self.last_matching_step(earlier, violation.step)).collect()
    }

    /// The first injected bug that did harm in a step.
    fn bug_in(&mut self, step_number: u64) -> Option<ExplainedAction> {
        if !self.step(step_number)?.breaks_rule() {
            return None;
        }
        self.actions(step_number).into_iter().find(|action| action.is_harmful)
    }
}
