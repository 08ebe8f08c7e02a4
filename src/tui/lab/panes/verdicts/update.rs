//! Runs the what-if search in the background while a pane shows its verdicts.

use super::{Verdicts, VerdictsPane, are_shown, current_subject};
use crate::experiments::what_if::{Budget, WhatIf, WhatIfReport};
use crate::model::UiText;
use crate::tui::lab::panes::Panes;
use crate::tui::lab::run::LabRun;
use crate::util::background::Background;
use crate::util::threads::states_per_slice;
use std::time::Duration;

/// After this time, the verdicts report the runs that were checked so far.
const TIME_LIMIT: Duration = Duration::from_secs(30);
/// The steps between two reports.
const STEPS_PER_REPORT: u64 = 1_000;

/// What a turn of the search has led to.
pub(crate) enum PollResult {
    Idle,
    /// The search could not start, and the report has the error.
    FailedToStart,
    Report {
        has_ended: bool,
    },
    /// The report has what the user has been waiting for: a failing run, or the end of the search.
    AwaitedAnswer,
}

impl VerdictsPane {
    /// Whether the search has to be started, polled or stopped.
    pub(crate) fn needs_poll(&self, run: &LabRun, panes: &Panes) -> bool {
        let is_searching = self.latest.as_ref().is_some_and(|verdicts| verdicts.search.is_some());
        is_searching || (are_shown(run, panes) && self.current(run, panes).is_none())
    }

    /// Starts, stops or polls the search, so that it is about the protocol that the open pane shows.
    pub(crate) fn poll(&mut self, elapsed: Duration, run: &LabRun, panes: &Panes) -> PollResult {
        if !self.needs_poll(run, panes) {
            return PollResult::Idle;
        }
        if self.current(run, panes).is_none() {
            // A search that nobody is waiting for is stopped. A finished one is kept for when its pane opens again.
            self.latest.take_if(|verdicts| verdicts.search.is_some());
            if !are_shown(run, panes) {
                return PollResult::Idle;
            }
            self.start(run);
        }
        self.collect(elapsed, run, panes)
    }

    /// Takes the newest report of the search, and stops the search once its time is up.
    fn collect(&mut self, elapsed: Duration, run: &LabRun, panes: &Panes) -> PollResult {
        let Some(verdicts) = &mut self.latest else { return PollResult::Idle };
        let Some(search) = &verdicts.search else { return PollResult::FailedToStart };
        let (report, is_over) = search.poll();
        verdicts.report = report;
        verdicts.elapsed += elapsed;

        let has_ended = is_over || verdicts.elapsed > TIME_LIMIT;
        if has_ended {
            verdicts.search = None;
        }

        // The user may have asked to watch the failing run before there was one.
        let has_answer = has_ended || self.failing_run(run, panes).is_some();
        if has_answer && std::mem::take(&mut self.awaits_failing_run) {
            return PollResult::AwaitedAnswer;
        }
        PollResult::Report { has_ended }
    }

    /// Starts the search for the protocol as it is now. If that is impossible, the report has the error.
    fn start(&mut self, run: &LabRun) {
        let subject = current_subject(run);
        let (report, search) = match WhatIf::new(&subject, Budget::default()) {
            Ok(what_if) => {
                let first_report = what_if.report();
                (first_report.clone(), Some(in_background(what_if, first_report)))
            }
            Err(error) => (WhatIfReport { error: Some(error.message), ..WhatIfReport::default() }, None),
        };
        self.latest = Some(Verdicts { subject, report, elapsed: Duration::ZERO, search });
    }

    /// Answers a `g` that comes before the search has found a failing run. The verdicts must be shown.
    pub(crate) fn await_failing_run(&mut self, run: &LabRun, panes: &Panes) -> UiText {
        let is_searching = self.current(run, panes).is_none_or(|verdicts| verdicts.search.is_some());
        self.awaits_failing_run = is_searching;
        let key = if is_searching { "algorithm.still-searching" } else { "algorithm.none-found" };
        UiText::plain(key)
    }
}

/// Runs a what-if search in the background, with a new report after each slice.
fn in_background(mut what_if: WhatIf, first_report: WhatIfReport) -> Background<WhatIfReport> {
    Background::start(first_report, move || {
        let is_over = what_if.advance(states_per_slice(STEPS_PER_REPORT));
        let should_continue = !is_over;
        (what_if.report(), should_continue)
    })
}
