//! Keeps the lab's [trail](crate::diagram::trail) up to date, and knows which of its rows the last key has added.

use super::cache::{ShownTrail, map_show};
use super::{Lab, map};
use crate::diagram::trail::Trail;
use crate::diagram::trail::shown::Viewpoint;
use crate::history::{History, MomentId};

/// The trail of the whole run.
#[derive(Debug)]
pub(super) struct RunTrail {
    trail: Trail,
    /// Whether the run has not moved since the last key, or since playback last advanced.
    is_key_new: bool,
}

impl RunTrail {
    pub fn new(history: &History) -> RunTrail {
        RunTrail { trail: Trail::after(history, 0), is_key_new: true }
    }

    /// Makes the steps that follow the only recent ones.
    pub fn begin_key(&mut self) {
        self.is_key_new = true;
    }
}

/// An empty trail that will keep all rows of a story, and draw its marked step even if that changes nothing.
pub(super) fn story_trail(history: &History, end: MomentId, marked_step: Option<u64>) -> Trail {
    let marked = marked_step.and_then(|step| history.moment_at(history.branch_of(end), step));
    Trail::after(history, 0).including(Vec::from_iter(marked)).showing_at_least(history.depth(end) as usize)
}

impl Lab {
    /// Forgets the trail of the previous run.
    pub(super) fn reset_trail(&mut self) {
        self.trail = RunTrail::new(self.session.history());
        if let Some(story) = self.story_of_run() {
            self.trail.trail = story_trail(self.session.history(), story.end(), story.marked_step);
        }
        self.cache.trail = ShownTrail::default();
    }

    /// Brings the trail to the current step. The rest of the cache must be there already.
    pub(super) fn update_trail(&mut self) {
        let history = self.session.history();
        let moment = history.cursor();
        if self.cache.trail.moment == Some(moment) {
            return self.mark_recent_after(self.cache.trail.recent_after);
        }

        let recent_after = match self.cache.trail.moment.filter(|earlier| history.leads_to(*earlier, moment))
        {
            Some(earlier) if self.trail.is_key_new => history.depth(earlier),
            Some(_) => self.cache.trail.recent_after,
            None => match self.phases.played.get(&moment) {
                Some(phase) => history.depth(phase.from),
                None => history.depth(moment).saturating_sub(1),
            },
        };
        self.trail.is_key_new = false;

        let trail = &mut self.trail.trail;
        trail.find_results(history, self.cache.narration.last_step.as_ref());
        let view = Viewpoint { history, moment, facts: &self.facts, show: &map_show(&self.facts) };
        self.cache.trail.rows = trail.last_rows(view, &self.cache.trail.rows);
        self.cache.trail.moment = Some(moment);
        self.mark_recent_after(recent_after);
    }

    /// Shows the steps after this one as those of the last key.
    pub(super) fn mark_recent_after(&mut self, step: u64) {
        self.cache.trail.recent_after = step;
        self.cache.trail.least_height = map::least_lane_rows(self);
    }
}
