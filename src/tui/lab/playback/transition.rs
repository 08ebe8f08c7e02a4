//! Shows what `→` or `space` has done: its messages travel, and their effects appear one by one.
//!
//! The key changes the run at once, and only the picture follows. A [`Transition`] keeps a copy of what the lab showed
//! before the key, takes that copy through the new steps, and puts it in the lab's place while a frame is drawn. So
//! dropping the transition at any time, as every key does, changes nothing but the next frame.

use super::flight_animation::FlightAnimation;
use crate::model::{Event, UiText};
use crate::sim::history::MomentId;
use crate::tui::lab::picture::map;
use crate::tui::lab::run::step_copy::StepCopy;
use crate::tui::lab::selection::Selection;
use crate::tui::lab::{Lab, Notice};
use std::mem::swap;
use std::time::Duration;

/// The time between two frames.
pub(super) const FRAME: Duration = Duration::from_millis(25);
/// The time until the first step happens, which is all that a single step takes.
const FIRST_STEP: Duration = Duration::from_millis(300);
/// The time from the first step of a phase to its last.
const OTHER_STEPS: Duration = Duration::from_millis(400);

/// The parts of the lab that differ at an earlier step.
#[derive(Debug)]
pub(crate) struct EarlierView {
    step: StepCopy,
    least_lane_rows: u16,
    selection: Selection,
    flight_animation: FlightAnimation,
    notice: Option<Notice>,
    hint: Option<UiText>,
}

#[derive(Debug)]
pub(super) struct Transition {
    view: EarlierView,
    /// The step that it leads to, as [`LabRun::step_id`](crate::tui::lab::run::LabRun::step_id) gives it.
    target: (MomentId, usize),
    steps: Vec<TimedStep>,
    /// The number of steps that the view has taken.
    shown: usize,
    elapsed: Duration,
}

#[derive(Debug)]
struct TimedStep {
    moment: MomentId,
    /// The real time after the key at which the step is shown.
    at: Duration,
}

impl Lab {
    /// A copy of what is shown now, unless a pane takes the attention or the run is playing.
    pub(crate) fn view_before_key(&self) -> Option<EarlierView> {
        if self.playback.playing || self.has_open_pane() || self.panes.has_sequence {
            return None;
        }
        Some(EarlierView {
            step: self.run.copy_step(),
            least_lane_rows: self.least_lane_rows,
            selection: Selection { event: None, previews_node_crash: false, ..self.selection },
            flight_animation: FlightAnimation::default(),
            notice: None,
            hint: None,
        })
    }

    /// Begins to move from an earlier view to the current step, if a message or a timer has led there.
    pub(crate) fn start_transition(&mut self, view: EarlierView) {
        let history = self.run.session().history();
        let (shared, moments) = history.path_between(view.step.moment(), history.cursor());
        let has_movement = history.last_step().is_some_and(|step| {
            matches!(step.event, Event::Deliver(_) | Event::Drop(_) | Event::Timeout(..))
        });
        if shared != view.step.moment() || moments.is_empty() || !has_movement {
            return;
        }

        // The heartbeats that `→` has skipped on the way to its phase take no time.
        let phase = self.run.phases().played.get(&history.cursor());
        let skipped = phase.map_or(0, |phase| moments.len().saturating_sub(phase.steps.len()));
        let steps = schedule(&moments, skipped);

        // The first frame already shows some movement, and takes no step, so that it is drawn soon.
        let mut transition = Transition { view, target: self.run.step_id(), steps, shown: 0, elapsed: FRAME };
        self.update_view(&mut transition);
        self.playback.transition = Some(transition);
    }

    pub(crate) fn end_transition(&mut self) {
        self.playback.transition = None;
    }

    /// Advances the transition by the elapsed real time. Returns whether there was one.
    pub(crate) fn advance_transition(&mut self, time: Duration) -> bool {
        let Some(mut transition) = self.take_transition() else { return false };
        transition.elapsed += time;
        let due = transition.steps.partition_point(|step| step.at <= transition.elapsed);
        if due == transition.steps.len() {
            return true;
        }

        for step in &transition.steps[transition.shown..due] {
            transition.view.step.position.advance(self.run.session().history(), step.moment);
        }
        transition.shown = due;
        self.update_view(&mut transition);
        self.playback.transition = Some(transition);
        true
    }

    /// Exchanges the current step with the one that the transition has reached. Call this before and after a frame.
    pub(crate) fn swap_with_transition_frame(&mut self) {
        if let Some(mut transition) = self.playback.transition.take() {
            self.swap_view(&mut transition.view);
            self.playback.transition = Some(transition);
        }
    }

    /// Ends the transition if something other than a key has moved the run.
    pub(crate) fn end_transition_if_stale(&mut self) {
        self.playback.transition = self.take_transition();
    }

    fn take_transition(&mut self) -> Option<Transition> {
        self.playback.transition.take().filter(|transition| transition.target == self.run.step_id())
    }

    fn swap_view(&mut self, view: &mut EarlierView) {
        self.run.swap_step(&mut view.step);
        swap(&mut self.least_lane_rows, &mut view.least_lane_rows);
        swap(&mut self.selection, &mut view.selection);
        swap(&mut self.playback.flight_animation, &mut view.flight_animation);
        swap(&mut self.notice, &mut view.notice);
        swap(&mut self.hint, &mut view.hint);
    }

    /// Brings the view up to its position and time. Its tracker follows the explanation of the whole key.
    fn update_view(&mut self, transition: &mut Transition) {
        let narration = self.run.cache().narration.clone();
        self.swap_view(&mut transition.view);

        let (end, _) = transition.target;
        self.run.advance_step_copy(narration, end);
        self.playback.flight_animation = self.flight_animation_of(transition);
        self.hold_lanes(transition);

        self.swap_view(&mut transition.view);
    }

    /// Keeps the rows of the lanes once the first step is visible, unless the next message has none.
    fn hold_lanes(&mut self, transition: &Transition) {
        let history = self.run.session().history();
        let (past, coming) = transition.steps.split_at(transition.shown);
        let events = coming.iter().filter_map(|step| Some(&history.moment(step.moment)?.event));

        let has_begun = past.last().is_some_and(|step| !step.at.is_zero());
        let next = events.clone().next().and_then(Event::message);
        let frozen = self.run.cache().frozen_lane_rows.as_ref();
        if has_begun && frozen.is_some_and(|rows| next.is_none_or(|id| rows.has_message(id))) {
            return;
        }
        let lost =
            events.filter(|event| matches!(event, Event::Drop(_))).filter_map(Event::message).collect();
        let has_taken_step = !past.is_empty();
        self.run.freeze_lane_rows(map::lanes_to_hold(&self.run, &self.selection, lost), has_taken_step);
        if has_taken_step {
            self.measure_lanes();
        }
    }

    /// Each message travels from the step that sent it, or else from the key, to the step in which it arrives.
    fn flight_animation_of(&self, transition: &Transition) -> FlightAnimation {
        let history = self.run.session().history();
        let (past, coming) = transition.steps.split_at(transition.shown);

        let mut positions = Vec::new();
        for step in coming {
            let Some(id) = history.moment(step.moment).and_then(|moment| moment.event.message()) else {
                continue;
            };
            let Some(flight) = self.run.in_flight(id) else { continue };
            let sending =
                past.iter().rfind(|earlier| history.depth(earlier.moment) == flight.message.sent_in_step());
            positions.push((id, share_between(sending, step, transition.elapsed)));
        }

        let next = &coming[0];
        let until_next_ms =
            history.moment(next.moment).map_or(0, |moment| moment.time.saturating_sub(self.run.facts().time));
        let elapsed_ms = until_next_ms as f32 * share_between(past.last(), next, transition.elapsed);
        FlightAnimation::at(self.run.step_id(), &positions, elapsed_ms)
    }
}

/// Spreads steps evenly over the time of a phase, apart from the first `skipped` ones.
fn schedule(moments: &[MomentId], skipped: usize) -> Vec<TimedStep> {
    let intervals = (moments.len() - skipped - 1).max(1) as u32;

    let mut steps = Vec::new();
    for (index, &moment) in moments.iter().enumerate() {
        let at = match index.checked_sub(skipped) {
            Some(position) => FIRST_STEP + OTHER_STEPS * position as u32 / intervals,
            None => Duration::ZERO,
        };
        steps.push(TimedStep { moment, at });
    }
    steps
}

/// How much of the time between two steps has passed, from 0 to 1. Without a first step, that time begins at the key.
fn share_between(first: Option<&TimedStep>, second: &TimedStep, now: Duration) -> f32 {
    let start = first.map_or(Duration::ZERO, |step| step.at);
    if now >= second.at { 1.0 } else { (now - start).div_duration_f32(second.at - start) }
}
