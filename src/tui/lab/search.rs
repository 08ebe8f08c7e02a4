//! The search for a state in which a condition holds that the user has typed.
//!
//! Its result is a list of script commands, which is played in a new branch of the history so that the user can step
//! through it.

use super::Lab;
use super::work_status::WorkStatus;
use crate::model::Diagnostic;
use crate::search::{self, Search, SearchReport};
use crate::sim::history::MomentId;
use crate::util::background::Background;
use std::time::Duration;

pub(super) mod view;

/// A search for a condition is stopped after this time.
const SEARCH_TIMEOUT: Duration = Duration::from_secs(30);

/// A search for a state in which a condition holds.
#[derive(Debug)]
pub struct SearchTask {
    /// The condition.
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
    pub(super) fn running_time(&self) -> Option<Duration> {
        self.search.as_ref().map(|_| self.elapsed)
    }

    pub fn has_found(&self) -> bool {
        !self.report.commands.is_empty()
    }
}

impl Lab {
    /// The search, while its pane is open.
    pub fn search_task(&self) -> Option<&SearchTask> {
        self.searches.condition.as_ref()
    }

    pub(crate) fn close_search(&mut self) {
        self.searches.condition = None;
    }

    /// Closes the search, and plays the run that it has found.
    pub(super) fn play_found(&mut self) {
        if let Some(task) = self.searches.condition.take() {
            self.play_in_new_branch(task.moment, &task.report.commands);
        }
    }

    /// Starts to search from the current step for a state in which a typed condition holds.
    pub fn start_search(&mut self, text: &str) -> Result<(), Diagnostic> {
        if self.run.mode.mission().is_some() {
            return Err(Diagnostic::from_key("mission.off"));
        }

        let cluster = self.run.session().cluster();
        let question = search::parse(text, cluster)?;
        let search = Search::begin(cluster, &question, search::processors())?;
        let condition = String::from(question.goal.as_deref().unwrap_or(text).trim());

        self.searches.condition = Some(SearchTask {
            expects_no_result: search::is_futile(cluster, &condition),
            text: condition,
            moment: self.run.session().history().cursor(),
            elapsed: Duration::ZERO,
            report: search.report(),
            search: Some(search.in_background()),
        });
        self.notice = None;
        Ok(())
    }

    /// Collects the progress of the search for a condition, and stops it once its time is up.
    pub(super) fn poll_search(&mut self, elapsed: Duration) -> WorkStatus {
        let Some(task) = &mut self.searches.condition else { return WorkStatus::Idle };
        let Some(search) = &task.search else { return WorkStatus::Idle };

        let (report, is_over) = search.poll();
        task.report = report;
        task.elapsed += elapsed;

        if is_over || task.elapsed > SEARCH_TIMEOUT {
            task.search = None;
            return WorkStatus::Finished;
        }
        WorkStatus::Running
    }
}
