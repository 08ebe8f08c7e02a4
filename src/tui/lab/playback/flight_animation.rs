//! What moves on the map between two events: messages glide, and timers run down.
//!
//! In playback, events follow each other at a fixed pace, whatever their virtual times. So a message does not move by the
//! virtual clock. It covers the rest of its way in equal parts, one for each event up to its own. For example, a message
//! that arrives with the third event from now covers a third of its remaining way before the next event. In playback by
//! phase, the messages of the next phase travel together.

use super::PlaybackMoveKind;
use crate::model::{Event, MessageId};
use crate::sim::Step;
use crate::sim::history::MomentId;
use crate::sim::history::timeline::Timeline;
use crate::tui::lab::Lab;
use crate::tui::lab::panes::Target;

/// The movements from the last event to the next one.
#[derive(Debug, Default)]
pub struct FlightAnimation {
    /// The step that it starts from, as [`LabRun::step_id`](crate::tui::lab::run::LabRun::step_id) gives it; `None`
    /// while nothing moves.
    origin: Option<(MomentId, usize)>,
    /// The share of the time between the two events that had passed when the flight animation was planned.
    planned_at: f32,
    /// The share of that time that has passed now.
    now: f32,
    glides: Vec<Glide>,
    /// The virtual time between the two events, in milliseconds.
    duration_ms: f32,
}

/// The movement of one message. `from` and `to` are the shares of its way that it has covered, from 0 to 1.
#[derive(Debug)]
struct Glide {
    message: MessageId,
    from: f32,
    to: f32,
}

impl FlightAnimation {
    /// One instant after a step, with the share of its way that each moving message has covered.
    pub(super) fn at(
        origin: (MomentId, usize),
        positions: &[(MessageId, f32)],
        elapsed_ms: f32,
    ) -> FlightAnimation {
        let glides = positions.iter().map(|&(message, to)| Glide { message, from: 0.0, to }).collect();
        FlightAnimation { origin: Some(origin), planned_at: 0.0, now: 1.0, glides, duration_ms: elapsed_ms }
    }

    /// How much of the flight animation is over, from 0 to 1.
    fn share(&self) -> f32 {
        if self.planned_at >= 1.0 {
            return 1.0;
        }
        ((self.now - self.planned_at) / (1.0 - self.planned_at)).clamp(0.0, 1.0)
    }

    /// The share of its way that a message has covered, or `None` if it does not move.
    pub fn progress(&self, message: MessageId) -> Option<f32> {
        let glide = self.glides.iter().find(|glide| glide.message == message)?;
        Some(glide.from + (glide.to - glide.from) * self.share())
    }

    /// The virtual time since the last event, in milliseconds.
    pub fn elapsed_ms(&self) -> f32 {
        self.duration_ms * self.share()
    }

    /// Puts everything where it is when the next event happens.
    pub fn finish(&mut self) {
        self.now = 1.0;
    }
}

impl Lab {
    /// The flight animation, if there is one and it starts from the step that is shown.
    pub fn flight_animation(&self) -> Option<&FlightAnimation> {
        let animation = &self.playback.flight_animation;
        if animation.origin == Some(self.run.step_id()) { Some(animation) } else { None }
    }

    /// Moves everything to where it is after this share of the time between two events.
    pub(crate) fn set_flight_progress(&mut self, now: f32) {
        if self.playback.flight_animation.origin != Some(self.run.step_id()) {
            self.playback.flight_animation = self.plan_flight_animation(now);
        }
        self.playback.flight_animation.now = now;
    }

    fn plan_flight_animation(&self, now: f32) -> FlightAnimation {
        match self.next_playback_move() {
            Some(PlaybackMoveKind::Phase(plan) | PlaybackMoveKind::UnexplainedPhase { plan, .. }) => {
                self.plan_phase_flight_animation(&plan.steps, now)
            }
            Some(PlaybackMoveKind::Write(_)) => self.plan_phase_flight_animation(&[], now),
            None => self.plan_step_flight_animation(now),
        }
    }

    /// The messages that these steps deliver or drop go all the way. One on a slow link follows the virtual clock, and
    /// the others wait.
    fn plan_phase_flight_animation(&self, steps: &[Step], now: f32) -> FlightAnimation {
        let end_time = steps.last().map_or(self.run.facts().time, |step| step.time);

        let mut glides = Vec::new();
        for flight in self.run.facts().messages.iter().filter(|flight| !flight.held) {
            let message = flight.message.id();
            let from = self.playback.flight_animation.progress(message).unwrap_or(0.0);
            let to = if steps.iter().any(|step| step.event.message() == Some(message)) {
                1.0
            } else if self.run.facts().is_slow(flight.message.from(), flight.message.to())
                && end_time < flight.due
            {
                (end_time - flight.sent_at) as f32 / (flight.due - flight.sent_at) as f32
            } else {
                from
            };
            glides.push(Glide { message, from, to: to.max(from) });
        }

        let duration_ms = end_time.saturating_sub(self.run.facts().time) as f32;
        FlightAnimation { origin: Some(self.run.step_id()), planned_at: now, now, glides, duration_ms }
    }

    fn plan_step_flight_animation(&self, now: f32) -> FlightAnimation {
        let next = self.next_timed_event();
        let next_message = next.as_ref().and_then(|(event, _)| event.message());
        let duration_ms = next.map_or(0, |(_, time)| time.saturating_sub(self.run.facts().time)) as f32;

        let glides = self.plan_glides(next_message);
        FlightAnimation { origin: Some(self.run.step_id()), planned_at: now, now, glides, duration_ms }
    }

    /// The event that playback plays next, and its virtual time. After going back, the known future comes first.
    fn next_timed_event(&self) -> Option<(Event, u64)> {
        let history = self.run.session().history();
        let next_number = history.depth(history.cursor()) + 1;
        match Timeline::of(history).moment(next_number).filter(|_| self.run.is_replaying()) {
            Some(moment) => Some((moment.event.clone(), moment.time)),
            None => self.run.session().cluster().next_event(),
        }
    }

    /// Plans how far each message moves until the next event. Only `next_message` arrives, and held messages stay.
    fn plan_glides(&self, next_message: Option<MessageId>) -> Vec<Glide> {
        let mut glides = Vec::new();
        // The number of events up to and including the one that the loop has reached. The next event is the first.
        let mut events_ahead = 1.0;
        for target in self.run.pending_events() {
            let is_next = next_message.is_some_and(|message| target == Target::Message(message));
            if !is_next {
                events_ahead += 1.0;
            }

            let Target::Message(message) = target else { continue };
            if !is_next && self.run.in_flight(message).is_some_and(|flight| flight.held) {
                continue;
            }

            let from = self.playback.flight_animation.progress(message).unwrap_or(0.0);
            let to = if is_next { 1.0 } else { from + (1.0 - from) / events_ahead };
            glides.push(Glide { message, from, to });
        }
        glides
    }
}
