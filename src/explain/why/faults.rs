//! Finds the faults that are in the way: a node that is down or paused, a cut link, or a lost disk.
//!
//! Each answer is a [`WhyAnswer`]: a sentence, with the step that caused the fault as its evidence.

use super::inquiry::Inquiry;
use super::{CausalHistory, StateLocation, WhyAnswer};
use crate::model::{Event, NodeId, UiText, Violation};

impl Inquiry<'_, '_> {
    /// Says since when a node has been down or paused. Returns `None` if it is running.
    pub(super) fn explain_stop(&mut self, node: NodeId) -> Option<WhyAnswer> {
        let node = self.facts.node(node).filter(|node| !node.up || node.paused)?;
        let step_number = self.last_write(StateLocation::Up(node.id));
        let key = if node.up { "why-not.paused" } else { "why-not.down" };
        Some(self.past.answer_citing_step(UiText::plain(key).with("node", node.id), step_number))
    }

    /// Says why messages from one node do not reach another. Returns `None` if they do.
    pub(super) fn explain_outage(&mut self, from: NodeId, to: NodeId) -> Option<WhyAnswer> {
        if let Some(stop) = self.explain_stop(to) {
            return Some(stop);
        }
        if !self.facts.is_cut(from, to) {
            return None;
        }
        let step_number = self.last_write(StateLocation::Link(from, to));
        Some(
            self.past.answer_citing_step(
                UiText::plain("why-not.cut").with("from", from).with("to", to),
                step_number,
            ),
        )
    }

    /// Says how a node has lost state after a step that it should have kept: with its disk, or in a crash with a bug.
    pub(super) fn explain_forgetting(&mut self, node: NodeId, after: u64) -> Option<WhyAnswer> {
        if let Some(loss) = self.explain_lost_disk(node, after) {
            return Some(loss);
        }
        for step_number in after + 1..=self.past.current_step() {
            // Only a bug gives a crash a reason.
            if self.past.timeline.moment(step_number)?.event == Event::Crash(node)
                && let Some(bug) = self.past.explain_step(step_number)
            {
                return Some(bug);
            }
        }
        None
    }

    /// Names the last event after a step that wiped or restored a node's disk.
    pub(super) fn explain_lost_disk(&self, node: NodeId, after: u64) -> Option<WhyAnswer> {
        (after + 1..=self.past.current_step())
            .rev()
            .find_map(|step_number| self.past.disk_loss_in(step_number, node))
    }
}

impl CausalHistory<'_> {
    /// Names the last loss of each node's disk up to a violation.
    pub(super) fn explain_lost_disks(&self, violation: &Violation) -> WhyAnswer {
        // A protocol without bugs to inject fails by itself, so the disks of other nodes than the witnesses are not to
        // blame.
        let fails_by_itself = self.cluster().profile().bugs().next().is_none();

        let mut losses = WhyAnswer::default();
        for node in self.cluster().config().node_ids() {
            let is_witness = violation.values.iter().any(|(_, value)| *value == node.into());
            if fails_by_itself && !is_witness {
                continue;
            }

            if let Some(loss) =
                (1..=violation.step).rev().find_map(|step_number| self.disk_loss_in(step_number, node))
            {
                losses = losses.followed_by(loss);
            }
        }
        losses
    }

    /// The sentence for a step, if that step wiped or restored the disk of `owner`.
    fn disk_loss_in(&self, step_number: u64, owner: NodeId) -> Option<WhyAnswer> {
        let key = match self.timeline.moment(step_number)?.event {
            Event::Wipe(node) if node == owner => "why-not.wiped",
            Event::Restore(node, _) if node == owner => "why-not.restored",
            _ => return None,
        };
        Some(self.answer_citing_step(UiText::plain(key).with("node", owner), step_number))
    }
}
