//! The part of a run's [trail](crate::diagram::trail) that a board shows.

use super::filter::PicturePart;
use super::{BoardState, ShownParts};
use crate::diagram::animation::AnimatedMessage;
use crate::diagram::sequence::NodeEvent;
use crate::diagram::trail::Trail;
use crate::diagram::trail::shown::{TrailContext, TrailRow};
use crate::explain::step::acknowledges_heartbeat;
use crate::model::{Event, Facts};
use crate::protocol::classify::is_rejection;
use crate::sim::history::timeline::Timeline;
use crate::sim::history::{History, MomentId};
use std::collections::BTreeSet;
use std::sync::Arc;

/// The most steps before a page's first state that are replayed for its trail.
const MAX_PAST_STEPS: u64 = 200;

/// How far back a board's trail goes, in the numbers of steps. By default it has only what an animation plays.
#[derive(Clone, Copy, Debug)]
pub(crate) struct TrailSpan {
    /// The trail has the steps after this one.
    pub after_step: u64,
    /// The number of rows from before those steps that it also has.
    pub earlier_rows: usize,
    /// The page is about the steps after this one. Their rows are bright, and the last to be given up.
    pub recent_after_step: u64,
    /// Whether the learner has chosen the steps, so that each of them is drawn.
    pub draws_every_step: bool,
}

impl Default for TrailSpan {
    fn default() -> TrailSpan {
        TrailSpan { after_step: u64::MAX, earlier_rows: 0, recent_after_step: 0, draws_every_step: false }
    }
}

impl ShownParts {
    /// The state at a moment of a run, with its trail.
    pub fn board_state_with_trail(&self, history: &History, moment: MomentId, facts: &Facts) -> BoardState {
        let trail = self.trails(history, &[(moment, facts)], &[]).pop().unwrap_or_default();
        BoardState { trail, ..self.board_state_at(history, moment, facts) }
    }

    /// The trail in each state of an animation. It has every message that the animation moves.
    pub(super) fn trails(
        &self,
        history: &History,
        states: &[(MomentId, &Facts)],
        moves: &[&AnimatedMessage],
    ) -> Vec<Vec<Arc<TrailRow>>> {
        let (Some(&(first, _)), Some(&(last, _))) = (states.first(), states.last()) else {
            return Vec::new();
        };
        let first_step = history.depth(first);
        let after = self.trail_span.after_step.min(first_step);

        let wanted_start = if self.trail_span.earlier_rows > 0 { 0 } else { after };
        let start_step = wanted_start.max(first_step.saturating_sub(MAX_PAST_STEPS));
        let timeline = Timeline::through(history, last);
        let start = timeline.moment_id(start_step).unwrap_or_default();

        let moved: BTreeSet<u64> = moves.iter().map(|moved| moved.message.id).collect();
        let is_wanted = |step: &u64| {
            if *step <= first_step {
                self.draws_even_if_idle(*step, &timeline)
            } else {
                timeline.message(*step).is_some_and(|message| moved.contains(&message.id().0))
            }
        };
        let wanted = (start_step + 1..=history.depth(last))
            .filter(is_wanted)
            .filter_map(|step| timeline.moment_id(step))
            .collect();
        // Rows that the page hides must not push the others out.
        let mut trail =
            Trail::for_board(history, start).also_drawing(wanted).with_min_rows(MAX_PAST_STEPS as usize);

        // One replay then serves all states.
        trail.update_to(history, last);

        let mut trails = Vec::new();
        let mut rows = Vec::new();
        for &(moment, facts) in states {
            rows =
                trail.last_rows(TrailContext { history, moment, facts, visibility: &self.visibility }, &rows);

            let mut shown: Vec<_> =
                rows.iter().filter(|row| self.shows_row(row, &timeline)).cloned().collect();

            let earlier = shown.iter().take_while(|row| !row.has_step_after(after)).count();
            trails.push(shown.split_off(earlier.saturating_sub(self.trail_span.earlier_rows)));
        }
        trails
    }

    /// A message that a lesson delivers itself is drawn even without an effect, unless it only answers a heartbeat.
    fn draws_even_if_idle(&self, step: u64, timeline: &Timeline<'_>) -> bool {
        if self.trail_span.draws_every_step && step > self.trail_span.after_step {
            return true;
        }

        let is_routine =
            timeline.message(step).is_some_and(|message| acknowledges_heartbeat(&**message, timeline));
        let is_chosen = timeline.moment(step).is_some_and(|moment| !moment.is_scheduled);
        !is_routine && (is_chosen || self.shows_timers)
    }

    /// Whether the page hides the messages of a row, or the heartbeats that its timer has sent.
    fn hides_all_messages(&self, row: &TrailRow, timeline: &Timeline<'_>) -> bool {
        let mut messages = row.steps.iter().filter_map(|step| timeline.message(*step)).peekable();
        if messages.peek().is_some() {
            return messages.all(|message| self.filter.hides_type_of(&**message, timeline));
        }

        let event = row.steps.first().and_then(|step| timeline.moment(*step)).map(|moment| &moment.event);
        matches!(event, Some(Event::Timeout(_, timer, _)) if timer.is_heartbeat)
            && self.filter.hides(PicturePart::Heartbeats)
    }

    /// A page has other places for its clients, its network and its bugs.
    fn shows_row(&self, row: &TrailRow, timeline: &Timeline<'_>) -> bool {
        // If a refusal is drawn, so is the request that it answers.
        let mut sent =
            row.steps.iter().filter_map(|step| timeline.summary(*step)).flat_map(|mark| mark.sent.iter());
        let shows_refusal =
            sent.any(|reply| is_rejection(&**reply) && !self.filter.hides_type_of(&**reply, timeline));
        if !shows_refusal && self.hides_all_messages(row, timeline) {
            return false;
        }

        let has_mark = row
            .node_events
            .iter()
            .any(|mark| mark.event != NodeEvent::Client && self.visibility.nodes.contains(mark.node));
        has_mark || !row.arrows.is_empty()
    }
}
