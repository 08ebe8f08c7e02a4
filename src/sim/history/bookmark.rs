//! A second position in a history, so that an animation can show an earlier moment without a replay.

use super::{DETERMINISTIC, History, MomentId};
use crate::sim::{Simulation, Step};
use std::mem::swap;
use std::sync::Arc;

/// A moment with its cluster.
#[derive(Debug)]
pub(crate) struct HistoryPosition {
    cursor: MomentId,
    /// The end of the current branch, as seen from that moment.
    tip: MomentId,
    cluster: Box<dyn Simulation>,
    last_step: Option<Arc<Step>>,
}

impl HistoryPosition {
    /// The current moment of a history.
    pub fn of(history: &History) -> HistoryPosition {
        HistoryPosition {
            cursor: history.cursor,
            tip: history.cursor,
            cluster: history.present.fork(),
            last_step: history.last_step.clone(),
        }
    }

    /// Moves on to a moment that directly follows.
    pub fn advance(&mut self, history: &History, next: MomentId) {
        let Some(moment) = history.moment(next) else { return };
        debug_assert_eq!(moment.parent, self.cursor);

        let step = self.cluster.apply(&moment.event, moment.time).expect(DETERMINISTIC);
        self.last_step = Some(Arc::new(step));
        self.cursor = next;
        self.tip = next;
    }
}

impl History {
    /// Exchanges the current moment with a bookmark on the current branch. The history must only be read until a second
    /// call has exchanged them again.
    pub(crate) fn swap_position(&mut self, bookmark: &mut HistoryPosition) {
        swap(&mut self.cursor, &mut bookmark.cursor);
        swap(&mut self.branches[self.branch].tip, &mut bookmark.tip);
        swap(&mut self.present, &mut bookmark.cluster);
        swap(&mut self.last_step, &mut bookmark.last_step);
    }
}
