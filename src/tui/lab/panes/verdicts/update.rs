//! Runs the what-if search in the background while a pane shows its verdicts.

use super::Verdicts;
use crate::experiments::what_if::{Budget, WhatIf, WhatIfReport};
use crate::model::UiText;
use crate::tui::lab::panes::Pane;
use crate::tui::lab::work_status::WorkStatus;
use crate::tui::lab::{Lab, Notice};
use crate::util::background::Background;
use crate::util::threads::states_per_slice;
use std::time::Duration;

/// After this time, the verdicts report the runs that were checked so far.
const TIME_LIMIT: Duration = Duration::from_secs(30);
/// The steps between two reports.
const STEPS_PER_REPORT: u64 = 1_000;

impl Lab {
    /// Whether the search has to be started, polled or stopped.
    pub(crate) fn needs_verdicts(&self) -> bool {
        let is_searching =
            self.searches.verdicts.latest.as_ref().is_some_and(|verdicts| verdicts.search.is_some());
        is_searching || (self.shows_verdicts() && self.current_verdicts().is_none())
    }

    /// Starts, stops or polls the search, so that it is about the protocol that the open pane shows.
    pub(crate) fn poll_verdicts(&mut self, elapsed: Duration) -> WorkStatus {
        if !self.needs_verdicts() {
            return WorkStatus::Idle;
        }
        if self.current_verdicts().is_none() {
            // A search that nobody is waiting for is stopped. A finished one is kept for when its pane opens again.
            self.searches.verdicts.latest.take_if(|verdicts| verdicts.search.is_some());
            if !self.shows_verdicts() {
                return WorkStatus::Idle;
            }
            self.start_verdicts();
        }
        self.collect_verdicts(elapsed)
    }

    /// Takes the newest report of the search, and stops the search once its time is up.
    fn collect_verdicts(&mut self, elapsed: Duration) -> WorkStatus {
        let Some(verdicts) = &mut self.searches.verdicts.latest else { return WorkStatus::Idle };
        let Some(search) = &verdicts.search else { return WorkStatus::Finished };
        let (report, is_over) = search.poll();
        verdicts.report = report;
        verdicts.elapsed += elapsed;

        let has_ended = is_over || verdicts.elapsed > TIME_LIMIT;
        if has_ended {
            verdicts.search = None;
        }
        self.update_hint();

        // The user may have asked to watch the failing run before there was one.
        let has_answer = has_ended || self.failing_run().is_some();
        if has_answer && std::mem::take(&mut self.searches.verdicts.is_awaited) {
            self.look_around(Lab::watch);
            return WorkStatus::Finished;
        }
        WorkStatus::after_turn(has_ended)
    }

    /// Starts the search for the protocol as it is now. If that is impossible, the report has the error.
    fn start_verdicts(&mut self) {
        let subject = self.verdict_subject();
        let (report, search) = match WhatIf::new(&subject, Budget::default()) {
            Ok(what_if) => {
                let first_report = what_if.report();
                (first_report.clone(), Some(in_background(what_if, first_report)))
            }
            Err(error) => (WhatIfReport { error: Some(error.message), ..WhatIfReport::default() }, None),
        };
        self.searches.verdicts.latest = Some(Verdicts { subject, report, elapsed: Duration::ZERO, search });
    }

    /// Answers a `g` that comes before the search has found a failing run.
    pub(crate) fn wait_for_finding(&mut self) {
        if !self.shows_verdicts() {
            self.focus(Pane::Algorithm);
        }
        let is_searching = self.current_verdicts().is_none_or(|verdicts| verdicts.search.is_some());
        self.searches.verdicts.is_awaited = is_searching;
        let key = if is_searching { "algorithm.still-searching" } else { "algorithm.none-found" };
        self.notice = Some(Notice::Info(UiText::plain(key)));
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
