//! A copy of the run's state at one step, which a [transition](crate::tui::lab::playback::transition) takes through the
//! later ones. The copy takes the place of the current step only while it is computed or drawn.

use super::LabRun;
use super::cache::Cache;
use super::held_lanes::FrozenLaneRows;
use super::narration::KeyNarration;
use crate::model::Facts;
use crate::sim::history::MomentId;
use crate::sim::history::bookmark::HistoryPosition;
use std::sync::Arc;

#[derive(Debug)]
pub(crate) struct StepCopy {
    pub position: HistoryPosition,
    facts: Arc<Facts>,
    cache: Cache,
}

impl StepCopy {
    pub fn moment(&self) -> MomentId {
        self.cache.moment
    }
}

impl LabRun {
    pub(crate) fn copy_step(&self) -> StepCopy {
        StepCopy {
            position: HistoryPosition::of(self.session.history()),
            facts: self.facts.clone(),
            cache: self.cache.clone(),
        }
    }

    /// Exchanges the current step with a copy. A second call takes that back.
    pub(crate) fn swap_step(&mut self, step: &mut StepCopy) {
        self.session.swap_position(&mut step.position);
        std::mem::swap(&mut self.facts, &mut step.facts);
        std::mem::swap(&mut self.cache, &mut step.cache);
    }

    /// Brings a copy that is swapped in up to its position, on the way to the step `end` that the narration is about.
    pub(crate) fn advance_step_copy(&mut self, narration: KeyNarration, end: MomentId) {
        self.cache.transition_end = Some(end);
        if self.cache.moment == self.session.history().cursor() {
            self.cache.narration = narration;
        } else {
            let earlier_facts = std::mem::replace(&mut self.facts, Arc::new(self.session.facts()));
            self.follow_history(narration, Some(earlier_facts));
        }
    }

    /// Keeps the rows of the lanes in that copy. If it has taken a step, its trail is brought there too.
    pub(crate) fn freeze_lane_rows(&mut self, lanes: FrozenLaneRows, has_taken_step: bool) {
        self.cache.frozen_lane_rows = Some(lanes);
        if has_taken_step {
            self.update_trail();
        }
    }
}
