//! Divides the steps of a run into the rows of its sequence diagram, without a replay.
//!
//! A step has a row of its own, with two exceptions: a delayed message that is released and at once delivered, and
//! consecutive steps of heartbeats that change nothing.

use crate::explain::step::is_idle_heartbeat;
use crate::model::Event;
use crate::sim::history::timeline::Timeline;
use crate::sim::history::{History, MomentId};
use std::ops::RangeInclusive;

/// The moment before the first step.
const START: MomentId = 0;

/// The step numbers of a row, inclusive.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct StepRange {
    pub first: u64,
    pub last: u64,
}

impl StepRange {
    /// Whether the row stands for several steps of heartbeats.
    pub fn is_folded_heartbeats(self, timeline: &Timeline<'_>) -> bool {
        self.first < self.last && is_idle_heartbeat(timeline, self.first)
    }
}

/// The rows of a path through a history.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct RowOutline {
    step_ranges: Vec<StepRange>,
    /// The moment of the last step.
    end: MomentId,
}

impl RowOutline {
    pub fn of(timeline: &Timeline<'_>, steps: RangeInclusive<u64>) -> RowOutline {
        let mut outline = RowOutline::default();
        outline.extend(timeline, steps);
        outline
    }

    pub fn step_ranges(&self) -> &[StepRange] {
        &self.step_ranges
    }

    /// The index of the row with this step, or of the next one.
    pub fn row_of(&self, step: u64) -> usize {
        self.step_ranges.partition_point(|span| span.last < step)
    }

    /// Makes this the outline of the path to the current moment. The cost depends only on how far the cursor has
    /// moved. Returns the last step that the old and the new path share.
    pub fn update_to_cursor(&mut self, history: &History) -> u64 {
        let timeline = Timeline::of(history);

        // Walk back from the old end to the first moment that is on the new path.
        let mut shared = self.end;
        while timeline.step_number_of(shared).is_none_or(|number| number > timeline.current_step_number()) {
            shared = history.moment(shared).map_or(START, |moment| moment.parent);
        }

        // Keep the rows up to there, and add those of the new steps.
        let last_shared_step = history.depth(shared);
        self.step_ranges.truncate(self.step_ranges.partition_point(|span| span.first <= last_shared_step));
        if let Some(span) = self.step_ranges.last_mut() {
            span.last = span.last.min(last_shared_step);
        }

        self.extend(&timeline, last_shared_step + 1..=timeline.current_step_number());
        last_shared_step
    }

    /// Appends these steps, which must follow the last one.
    fn extend(&mut self, timeline: &Timeline<'_>, steps: RangeInclusive<u64>) {
        self.end = timeline.moment_id(*steps.end()).unwrap_or(START);
        // Step 0 is the start, which has no row.
        for step in steps.filter(|step| *step > 0) {
            match self.step_ranges.last_mut() {
                Some(row) if continues(timeline, *row, step) => row.last = step,
                _ => self.step_ranges.push(StepRange { first: step, last: step }),
            }
        }
    }
}

/// Whether a step belongs to the row before it.
fn continues(timeline: &Timeline<'_>, row: StepRange, step: u64) -> bool {
    let previous = timeline.moment(row.last).map(|moment| &moment.event);
    let next = timeline.moment(step).map(|moment| &moment.event);
    match (previous, next) {
        (Some(Event::Release(released)), Some(Event::Deliver(delivered))) => released == delivered,
        _ => is_idle_heartbeat(timeline, step) && is_idle_heartbeat(timeline, row.first),
    }
}
