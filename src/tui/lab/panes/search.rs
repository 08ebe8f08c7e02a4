//! The pane that searches for a state in which a condition holds that the user has typed.

use super::request::PaneRequest;
use crate::model::Diagnostic;
use crate::search::{self, Search, SearchReport};
use crate::sim::history::MomentId;
use crate::tui::action::LabCommand;
use crate::tui::lab::keys::actions::{ActionResult, allow_if};
use crate::tui::lab::run::LabRun;
use crate::tui::lab::work_status::WorkStatus;
use crate::util::background::Background;
use std::time::Duration;

pub(crate) mod view;

/// A search for a condition is stopped after this time.
const SEARCH_TIMEOUT: Duration = Duration::from_secs(30);

/// A search for a state in which a condition holds.
#[derive(Debug)]
pub struct SearchTask {
    /// The condition as it was typed, without its bounds.
    text: String,
    /// The step from which the search started.
    moment: MomentId,
    elapsed: Duration,
    report: SearchReport,
    /// Whether the search is expected to find nothing, because no bug is injected.
    expects_no_result: bool,
    /// The search while it runs; dropping it stops it.
    search: Option<Background<SearchReport>>,
}

impl SearchTask {
    pub fn report(&self) -> &SearchReport {
        &self.report
    }

    /// How long the search has been running, unless it has ended.
    pub(crate) fn running_time(&self) -> Option<Duration> {
        self.search.as_ref().map(|_| self.elapsed)
    }

    pub fn has_found(&self) -> bool {
        !self.report.found_run.is_empty()
    }

    /// Starts to search from the current step for a state in which a typed condition holds.
    pub fn start(text: &str, run: &LabRun) -> Result<SearchTask, Diagnostic> {
        if !run.mode().allows_searches_and_bugs() {
            return Err(Diagnostic::from_key("mission.off"));
        }

        let cluster = run.session().cluster();
        let question = search::parse(text, cluster)?;
        let search = Search::begin(cluster, &question, search::processors())?;
        let condition = String::from(question.goal.as_deref().unwrap_or(text).trim());

        Ok(SearchTask {
            expects_no_result: search::seeks_violation_without_bug(cluster, &condition),
            text: condition,
            moment: run.session().history().cursor(),
            elapsed: Duration::ZERO,
            report: search.report(),
            search: Some(search.in_background()),
        })
    }

    /// Collects the progress of the search for a condition, and stops it once its time is up.
    pub(crate) fn poll(&mut self, elapsed: Duration) -> WorkStatus {
        let Some(search) = &self.search else { return WorkStatus::Idle };

        let (report, is_over) = search.poll();
        self.report = report;
        self.elapsed += elapsed;

        if is_over || self.elapsed > SEARCH_TIMEOUT {
            self.search = None;
            return WorkStatus::Finished;
        }
        WorkStatus::Running
    }

    /// What `enter` does.
    pub(crate) fn enter_action(&self) -> ActionResult {
        allow_if(self.has_found(), LabCommand::PlayFoundRun, "notice.no-prospect")
    }

    /// Ends the search, and plays the run that it has found.
    pub(crate) fn play(self) -> PaneRequest {
        PaneRequest::PlayInBranch { start: self.moment, commands: self.report.found_run }
    }
}
