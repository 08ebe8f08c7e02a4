//! The search for a state in which a condition holds that the user has typed.
//!
//! Its result is a list of script commands, which is played in a new branch of the history so that the user can step
//! through it.

use super::work_status::WorkStatus;
use super::{Lab, Notice};
use crate::model::{Diagnostic, UiText};
use crate::search::{self, Search, SearchReport};
use crate::session::{CommandError, FOUND_BRANCH};
use crate::sim::history::MomentId;
use crate::sim::script::ScriptCommand;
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

    /// Plays commands in a new branch from the step `start`, and returns to that step.
    pub fn play_in_new_branch(&mut self, start: MomentId, commands: &[ScriptCommand]) {
        self.play_and_announce(start, commands, "notice.found");
    }

    /// Like [`Self::play_in_new_branch`], with the catalog key of the notice that names the branch.
    pub(super) fn play_and_announce(
        &mut self,
        start: MomentId,
        commands: &[ScriptCommand],
        notice_key: &'static str,
    ) {
        if let Some(refusal) = self.run.mode.first_forbidden(commands) {
            return self.refuse(refusal);
        }
        match self.record_branch(start, commands) {
            Ok(name) => {
                let text = UiText::plain(notice_key).with("name", name).with("count", commands.len());
                self.notice = Some(Notice::Info(text));
            }
            Err(stop) => self.refuse(stop),
        }
        self.refresh();
    }

    /// Runs commands in a new branch from `start`, and goes back there. Returns the name of the branch.
    fn record_branch(&mut self, start: MomentId, commands: &[ScriptCommand]) -> Result<String, CommandError> {
        self.run.edit().run(ScriptCommand::Goto(start as u64))?;
        let name = self.run.edit().begin_branch(FOUND_BRANCH);

        for command in commands {
            self.run.edit().run(command.clone())?;
        }
        self.make_story_of_violation();
        self.run.edit().run(ScriptCommand::Goto(start as u64))?;
        Ok(name)
    }
}
