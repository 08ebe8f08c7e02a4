//! Reads the moments of a history without moving its cursor.

use super::{DETERMINISTIC, History, MomentId, START};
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

    /// Moves to a moment and returns the step that led to it, if any.
    pub fn move_to(&mut self, history: &History, id: MomentId) -> Option<Step> {
        let moment = history.moment(id);
        self.skip_to(history, moment.map_or(START, |moment| moment.parent));

        let moment = moment?;
        self.position = id;
        Some(self.sim.apply(&moment.event, moment.time).expect(DETERMINISTIC))
    }

    /// Moves to a moment. It replays the events since the last keyframe, or since its own position if that is later.
    pub(crate) fn skip_to(&mut self, history: &History, id: MomentId) {
        let mut skipped = Vec::new();
        let mut origin = id;
        while origin != self.position
            && !history.keyframes.contains_key(&origin)
            && let Some(moment) = history.moment(origin)
        {
            skipped.push(moment);
            origin = moment.parent;
        }

        if origin != self.position {
            self.sim = history.cluster_at(origin);
        }
        for moment in skipped.into_iter().rev() {
            self.sim.apply(&moment.event, moment.time).expect(DETERMINISTIC);
        }
        self.position = id;
    }
}
