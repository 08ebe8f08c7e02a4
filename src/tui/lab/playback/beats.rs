//! Playback by phase: plans each [`PlaybackMove`] and plays it when its time has come.

use super::{PlaybackMove, PlaybackMoveKind};
use crate::model::Event;
use crate::session::phase::PhasePlan;
use crate::tui::lab::Lab;
use crate::tui::lab::run::narration::Arrival;
use std::time::Duration;

/// The number of quiet phases between two searches for one with news.
const QUIET_PHASES: usize = 12;

impl Lab {
    /// Plans the next beat if playback goes by phase and has none.
    pub(super) fn prepare_beat(&mut self) {
        if self.clock.playing && self.plays_by_phase() && self.next_beat().is_none() {
            self.plan_beat(0);
        }
    }

    /// Gives the user time to read what a key has done during playback by phase.
    pub(crate) fn restart_beat(&mut self) {
        self.clock.next_beat = None;
        if self.plays_by_phase() {
            self.clock.since_event = Duration::ZERO;
        }
    }

    /// `known_quiet` is the number of coming phases that are known to have no news.
    fn plan_beat(&mut self, known_quiet: usize) {
        let kind = match self.write_in_turn() {
            Some(write) => PlaybackMoveKind::Write(write),
            None if known_quiet > 0 => self.quiet_beat(known_quiet - 1),
            None => self.phase_beat(),
        };
        self.clock.next_beat = Some(PlaybackMove { origin: self.run.origin(), kind });
    }

    /// The automatic write, unless it is the turn of an expired timer. Timers wait for an empty network, so a client that
    /// never yielded would keep them from ever firing.
    fn write_in_turn(&mut self) -> Option<Event> {
        let write = self.write_to_play()?;
        let has_expired_timer =
            self.run.session().cluster().next_event().is_some_and(|(_, due)| due <= self.run.facts().time);
        if has_expired_timer && !self.clock.has_yielded {
            self.clock.has_yielded = true;
            return None;
        }
        Some(write)
    }

    fn phase_beat(&self) -> PlaybackMoveKind {
        let mut plan = self.run.session().plan_phase_for_screen(self.run.steps_to_replay(), &[]);
        let Some(phase_start) = plan.phase_start else { return self.quiet_beat(QUIET_PHASES) };

        if let Some(last) = plan.steps.iter().position(|step| self.stops_playback(step)) {
            plan.steps.truncate(last + 1);
            plan.phase_start = Some(phase_start.min(last));
        }
        PlaybackMoveKind::Phase(plan)
    }

    fn quiet_beat(&self, more: usize) -> PlaybackMoveKind {
        PlaybackMoveKind::Quiet { plan: self.run.session().plan_quiet_phase(), more }
    }

    /// Plays the planned beat.
    pub(super) fn play_beat(&mut self) {
        let Some(beat) = self.clock.next_beat.take() else { return };
        match beat.kind {
            PlaybackMoveKind::Write(write) => {
                self.clock.has_yielded = false;
                self.take_step(write.into());
                self.refresh();
            }
            PlaybackMoveKind::Phase(plan) => self.play_plan(&plan),
            PlaybackMoveKind::Quiet { plan, more } => {
                self.play_plan(&plan);
                self.plan_beat(more);
            }
        }
    }

    fn play_plan(&mut self, plan: &PhasePlan) {
        match (self.apply_plan(plan), plan.phase_start) {
            (Ok(()), Some(start)) => self.show_phase(self.run.cache().moment, &plan.steps[start..]),
            (Ok(()), None) => self.refresh_after(Arrival::Routine),
            (Err(stop), _) => {
                self.refresh();
                self.refuse(stop);
            }
        }
    }
}
