//! The lab's background work: a long command and the searches, which get their turns between frames.

use super::Lab;
use super::panes::search::SearchTask;
use super::panes::verdicts::update::PollResult;
use super::work_status::WorkStatus;
use crate::util::background::LONG_SEARCH_SECONDS;
use std::time::Duration;

/// The pause between two slices of a long command, in which keys are read.
const SLICE_PAUSE: Duration = Duration::from_millis(1);
/// The time between two checks of a search.
const SEARCH_POLL: Duration = Duration::from_millis(20);
/// How long a command runs at a time, and so the longest that a key has to wait.
const SLICE: Duration = Duration::from_millis(20);

impl Lab {
    /// The time until the next slice of a command or the next poll of a search.
    pub fn time_to_next_poll(&self) -> Option<Duration> {
        if self.is_command_running() {
            Some(SLICE_PAUSE)
        } else if self.is_searching() || self.is_solver_running() || self.pending_view.is_some() {
            Some(SEARCH_POLL)
        } else {
            None
        }
    }

    /// Gives a turn to the first kind of work that is in progress: a command, or else one of the searches.
    pub(super) fn continue_work(&mut self, elapsed: Duration) -> WorkStatus {
        if self.is_command_running() {
            return self.run_slice(SLICE);
        }

        let mut poll = self.poll_view();
        if poll == WorkStatus::Idle {
            poll = self.search.as_mut().map_or(WorkStatus::Idle, |task| task.poll(elapsed));
        }
        if poll == WorkStatus::Idle {
            poll = self.poll_verdicts(elapsed);
        }
        if poll == WorkStatus::Idle {
            poll = self.outlook.poll(&self.run, &self.panes);
        }
        poll
    }

    fn poll_verdicts(&mut self, elapsed: Duration) -> WorkStatus {
        match self.verdicts.poll(elapsed, &self.run, &self.panes) {
            PollResult::Idle => WorkStatus::Idle,
            PollResult::FailedToStart => WorkStatus::Finished,
            PollResult::Report { has_ended } => {
                self.update_hint();
                WorkStatus::after_turn(has_ended)
            }
            PollResult::AwaitedAnswer => {
                self.update_hint();
                self.keeping_resumable_run(Lab::advance_bug_demo);
                WorkStatus::Finished
            }
        }
    }

    /// Whether any background search has to be polled.
    pub fn is_searching(&self) -> bool {
        let seeks_condition = self.search.as_ref().and_then(SearchTask::running_time).is_some();
        seeks_condition
            || self.outlook.needs_poll(&self.run, &self.panes)
            || self.verdicts.needs_poll(&self.run, &self.panes)
    }

    /// Whether the search for a condition or for the verdicts is running, and has kept the user waiting.
    pub(crate) fn has_long_search(&self) -> bool {
        let is_long = |elapsed: Duration| elapsed.as_secs() >= LONG_SEARCH_SECONDS;
        self.search.as_ref().and_then(SearchTask::running_time).is_some_and(is_long)
            || self.verdicts.running_time().is_some_and(is_long)
    }
}
