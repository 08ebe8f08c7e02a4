//! Checks the protocol's guarantees after each step.
//!
//! A step changes at most one node. That [`NodeChange`] is first added to the safety history, and each guarantee then
//! judges it against that history.

use super::Cluster;
use crate::model::{Event, Guarantee, NodeChange, NodeFacts, Violation, safety};
use crate::protocol::Protocol;
use crate::sim::Step;
use std::borrow::Cow;
use std::cell::Cell;

impl<P: Protocol> Cluster<P> {
    /// Notes in `step` how its node has changed since `before`, and which guarantees that violates.
    pub(super) fn record_change(&mut self, before: NodeFacts, step: &mut Step) {
        let after = self.host(before.id).facts(&self.names);
        let violations = if step.is_inconclusive() {
            // A recorded step that seems to break a rule may only follow a restart that the trace omits. The node gets
            // the benefit of the doubt, and is judged as if it had been down.
            let crashed = NodeFacts { up: false, ..before.clone() };
            self.check_guarantees(Some(&step.event), &crashed, &after)
        } else {
            self.check_guarantees(Some(&step.event), &before, &after)
        };
        step.violations = violations;
        step.before_and_after = Some((before, after));
    }

    /// Adds a node's change to the safety history. Returns the guarantees that it is the first to violate.
    pub(super) fn check_guarantees(
        &mut self,
        event: Option<&Event>,
        before: &NodeFacts,
        after: &NodeFacts,
    ) -> Vec<Violation> {
        // A search caches the result, so it has to know whether that depends on the other nodes.
        let read_other_nodes = Cell::new(false);
        let others = || {
            read_other_nodes.set(true);
            self.nodes.iter().filter(|host| host.id != after.id).map(|host| host.facts(&self.names)).collect()
        };
        let change = NodeChange {
            event,
            quorum: self.config.quorum(),
            before,
            after,
            others: &others,
            are_others_simultaneous: self
                .recording
                .as_ref()
                .is_none_or(|recording| recording.has_proven_order()),
        };

        (P::PROFILE.record_change)(&mut self.safety, &change);
        let guarantees = self.checkable_guarantees();
        let violations = safety::check_guarantees(&guarantees, &change, &mut self.safety, self.step);

        self.read_other_nodes = read_other_nodes.get();
        violations
    }

    /// Returns the protocol's guarantees, except those that a recorded run has too little information to check.
    fn checkable_guarantees(&self) -> Cow<'static, [&'static Guarantee]> {
        let guarantees = P::PROFILE.guarantees;
        let Some(recording) = &self.recording else { return Cow::Borrowed(guarantees) };

        // Usually all of them can be checked, and the list need not be copied.
        if guarantees.iter().all(|guarantee| recording.can_check(guarantee.id)) {
            return Cow::Borrowed(guarantees);
        }
        guarantees.iter().copied().filter(|guarantee| recording.can_check(guarantee.id)).collect()
    }
}
