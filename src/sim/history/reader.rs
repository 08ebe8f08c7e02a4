//! Reads the moments of a history without moving its cursor.

use super::{DETERMINISTIC, History, MomentId};
use crate::sim::{Simulation, Step};

/// A separate cursor into a [`History`], with its own copy of the cluster.
#[derive(Debug)]
pub struct HistoryReader {
    sim: Box<dyn Simulation>,
    position: MomentId,
}

impl HistoryReader {
    /// Creates a reader positioned at a moment.
    pub fn new(history: &History, position: MomentId) -> HistoryReader {
        HistoryReader { sim: history.cluster_at(position), position }
    }

    /// The cluster at the reader's position.
    pub fn cluster(&self) -> &dyn Simulation {
        &*self.sim
    }

    /// Moves to a moment and returns the step that led to it, if any. Moving to a child moment applies one
    /// event; any other move replays from a keyframe.
    pub fn move_to(&mut self, history: &History, id: MomentId) -> Option<Step> {
        let previous = std::mem::replace(&mut self.position, id);
        if let Some(moment) = history.moment(id)
            && moment.parent == previous
        {
            return Some(self.sim.apply(&moment.event, moment.time).expect(DETERMINISTIC));
        }

        let (sim, mut steps) = history.replay(id);
        self.sim = sim;
        steps.pop().map(|(_, step)| step)
    }
}
