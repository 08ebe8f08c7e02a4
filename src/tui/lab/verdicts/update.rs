//! Runs the what-if search in the background while a pane shows its verdicts, and plays the run that it finds.
//!
//! The search tries many runs of the protocol with the bugs that the user has injected. Its *verdicts* say whether the
//! protocol is still safe and still makes progress. A *finding* is a run in which it fails, and `g` *watches* that run:
//! it becomes the lab's run and is played from its start.

use super::{Verdicts, WatchedRun};
use crate::model::UiText;
use crate::search::{self, Background};
use crate::session::Stop;
use crate::sim::script::ScriptCommand;
use crate::sim::threads::slice;
use crate::tui::lab::pane::Pane;
use crate::tui::lab::poll::Poll;
use crate::tui::lab::{Lab, Notice};
use crate::what_if::{Budget, Finding, Report, WhatIf};
use crate::why::Past;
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
    pub(crate) fn poll_verdicts(&mut self, elapsed: Duration) -> Poll {
        if !self.needs_verdicts() {
            return Poll::Idle;
        }
        if self.current_verdicts().is_none() {
            // A search that nobody is waiting for is stopped. A finished one is kept for when its pane opens again.
            self.searches.verdicts.latest.take_if(|verdicts| verdicts.search.is_some());
            if !self.shows_verdicts() {
                return Poll::Idle;
            }
            self.start_verdicts();
        }
        self.collect_verdicts(elapsed)
    }

    /// Takes the newest report of the search, and stops the search once its time is up.
    fn collect_verdicts(&mut self, elapsed: Duration) -> Poll {
        let Some(verdicts) = &mut self.searches.verdicts.latest else { return Poll::Idle };
        let Some(search) = &verdicts.search else { return Poll::Finished };
        let (report, is_over) = search.poll();
        verdicts.report = report;
        verdicts.elapsed += elapsed;

        let has_ended = is_over || verdicts.elapsed > TIME_LIMIT;
        if has_ended {
            verdicts.search = None;
        }
        self.cache.hint = self.suggestion();

        // The user may have asked to watch the failing run before there was one.
        let has_answer = has_ended || self.failing_run().is_some();
        if has_answer && let Some(has_room_for_code) = self.searches.verdicts.queued_watch {
            self.searches.verdicts.queued_watch = None;
            self.watch(has_room_for_code);
            return Poll::Finished;
        }
        Poll::after_turn(has_ended)
    }

    /// Starts the search for the protocol as it is now. If that is impossible, the report has the error.
    fn start_verdicts(&mut self) {
        let subject = self.verdict_subject();
        let (report, search) = match WhatIf::new(&subject, Budget::default()) {
            Ok(what_if) => {
                let first_report = what_if.report();
                (first_report.clone(), Some(in_background(what_if, first_report)))
            }
            Err(error) => (Report { error: Some(error.what), ..Report::default() }, None),
        };
        self.searches.verdicts.latest = Some(Verdicts { subject, report, elapsed: Duration::ZERO, search });
    }

    /// Begins a new run with the failing one as its future and plays it, or plays on after a stop. The algorithm stays
    /// open only if it leaves room for the cluster.
    pub fn watch(&mut self, has_room_for_code: bool) {
        if self.is_watching() {
            return self.toggle_play();
        }
        if !self.shows_verdicts() {
            self.focus(Pane::Algorithm);
        }
        let Some(finding) = self.failing_run().cloned() else {
            return self.wait_for_finding(has_room_for_code);
        };

        // Beginning the new run closes the pane and may change the name, so both are read first.
        let shows_code = has_room_for_code && self.panes.side() == Some(Pane::Algorithm);
        let earlier_name = self.session.run_name();

        let recorded = self.record_finding(&finding);
        self.refresh();
        let bug_step = match recorded {
            Ok(bug_step) => bug_step,
            Err(stop) => return self.refuse(stop),
        };

        let text = UiText::plain("algorithm.watching").with("nodes", u64::from(finding.setup.config.nodes));
        self.notice = Some(Notice::Info(text.with("count", finding.events.len())));

        let earlier_run = if earlier_name == self.session.run_name() { None } else { Some(earlier_name) };
        self.searches.verdicts.watched = Some(WatchedRun { finding, bug_step, earlier_run });
        if shows_code {
            self.focus(Pane::Algorithm);
        }
        self.toggle_play();
    }

    /// Answers a `g` that comes before the search has found a failing run.
    fn wait_for_finding(&mut self, has_room_for_code: bool) {
        let is_searching = self.current_verdicts().is_none_or(|verdicts| verdicts.search.is_some());
        if is_searching {
            self.searches.verdicts.queued_watch = Some(has_room_for_code);
        }
        let key = if is_searching { "algorithm.still-searching" } else { "algorithm.none-found" };
        self.notice = Some(Notice::Info(UiText::plain(key)));
    }

    /// Records the run and goes back to its start. Returns the step in which the bug acted.
    fn record_finding(&mut self, finding: &Finding) -> Result<Option<u64>, Stop> {
        self.begin_run(finding.setup.clone())?;

        let mut last_bug_step = None;
        for command in search::lines(self.session.present(), &finding.events) {
            self.run_silently(command)?;
            if let Some(step) = self.session.history().last()
                && step.reasons.iter().any(|reason| reason.broken.is_some())
            {
                last_bug_step = Some(step.number);
            }
        }

        // A run that gets stuck has no violation whose causes could be followed.
        let history = self.session.history();
        let bug_step = match history.last().and_then(|step| step.violations().first()) {
            Some(violation) => Past::new(history).culprit(violation).map(|culprit| culprit.step),
            None => last_bug_step,
        };

        self.run_silently(ScriptCommand::Goto(0))?;
        Ok(bug_step)
    }
}

/// Runs a what-if search in the background, with a new report after each slice.
fn in_background(mut what_if: WhatIf, first_report: Report) -> Background<Report> {
    Background::start(first_report, move || {
        let is_over = what_if.advance(slice(STEPS_PER_REPORT));
        let should_continue = !is_over;
        (what_if.report(), should_continue)
    })
}
