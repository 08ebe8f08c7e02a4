//! The one way to change the lab's session. Each change is written to the *journal*, a file from which the run can be
//! resumed.

use super::LabRun;
use crate::catalog::Setup;
use crate::model::Diagnostic;
use crate::session::export::SavedPosition;
use crate::session::multi_step::MultiStepCommand;
use crate::session::phase::PhasePlan;
use crate::session::{CommandError, OtherRun, Outcome, Session};
use crate::sim::script::ScriptCommand;
use crate::storage::journal::Journal;
use crate::tui::lab::work_status::WorkStatus;
use crate::tui::terminal::until;
use std::time::Duration;

/// Changes the session of a [`LabRun`]. Its facts and its cache stay at the earlier step until it
/// [catches up](LabRun::catch_up), so that many changes cost one refresh.
#[derive(Debug)]
pub struct SessionEditor<'a> {
    session: &'a mut Session,
    journal: &'a mut Journal,
    /// Whether even a move along recorded steps is the user's work, which the journal has to keep.
    keeps_replays: bool,
}

impl LabRun {
    pub fn edit(&mut self) -> SessionEditor<'_> {
        // The user's steps in a prepared situation are recorded ones. That of a bug in a timer is the bug's story.
        let keeps_replays = self.phases.situation.is_some() && self.timer_bug_situation().is_none();
        SessionEditor { session: &mut self.session, journal: &mut self.journal, keeps_replays }
    }
}

impl<'a> SessionEditor<'a> {
    /// The session, for changes that are never resumed, such as those for the slides of a script.
    pub fn without_journal(self) -> &'a mut Session {
        self.session
    }

    /// Runs a command that the lab has made up.
    pub(crate) fn run(&mut self, command: ScriptCommand) -> Result<Outcome, CommandError> {
        let line = self.session.names().text(&command);
        let mut saved_up_to = self.session.saved_position();
        let outcome = self.session.run(command, &mut |_| {})?;
        self.record_in_journal(&line, &mut saved_up_to);
        Ok(outcome)
    }

    /// Runs a command of the user's, which the journal keeps as this line.
    pub(crate) fn run_journaled_as(
        &mut self,
        command: ScriptCommand,
        line: &str,
    ) -> Result<Outcome, CommandError> {
        let mut saved_up_to = self.session.saved_position();
        let begins_run = matches!(command, ScriptCommand::Cluster(_) | ScriptCommand::Reset);
        let earlier_names = self.session.names().clone();
        let earlier_state = self.session.given_state_before(&command);
        let outcome = self.session.run(command, &mut |_| {})?;

        match (&outcome, earlier_state) {
            (Outcome::Done, Some(earlier_state)) => {
                for stored_line in self.session.stored_lines(line, &earlier_state, &earlier_names) {
                    self.record_in_journal(&stored_line, &mut saved_up_to);
                }
            }
            (Outcome::Done, None) if begins_run => {
                let was_browsing = self.journal.set_browsing(true);
                self.record_in_journal(line, &mut saved_up_to);
                self.journal.set_browsing(was_browsing);
            }
            (Outcome::Done, None) => self.record_in_journal(line, &mut saved_up_to),
            (Outcome::Show(_), _) => {}
        }
        Ok(outcome)
    }

    /// Takes the steps of a long command one by one, until it has finished or the time is up.
    pub(crate) fn continue_for(
        &mut self,
        command: &mut MultiStepCommand,
        duration: Duration,
        saved_up_to: &mut SavedPosition,
    ) -> Result<WorkStatus, CommandError> {
        let mut is_time_up = until(duration);
        let mut status = Ok(WorkStatus::Running);
        while matches!(status, Ok(WorkStatus::Running)) && !is_time_up() {
            status = self.session.continue_multi_step(command, 1, &mut |_| {}).map(WorkStatus::after_turn);
        }
        self.record_events(saved_up_to);
        status
    }

    /// Takes the steps of a plan as new ones.
    pub(crate) fn take_steps(&mut self, plan: &PhasePlan) -> Result<(), CommandError> {
        let mut saved_up_to = self.session.saved_position();
        let played = self.session.apply_plan(plan);
        self.record_events(&mut saved_up_to);
        Ok(played?)
    }

    pub(crate) fn begin_run(&mut self, setup: Setup) -> Result<(), Diagnostic> {
        self.session.begin_run(setup.clone())?;
        self.journal().record(&setup.versioned_cluster_command());
        for command in setup.plant_commands() {
            self.journal().record(&command.to_string());
        }
        Ok(())
    }

    /// Begins a branch whose name starts like this one, and returns that name.
    pub(crate) fn begin_branch(&mut self, name: &str) -> String {
        let name = self.session.start_unique_branch(name);
        self.journal.record(&ScriptCommand::Branch(name.clone()).to_string());
        name
    }

    /// Makes the run of another session the current one.
    pub(crate) fn adopt_runs_of(&mut self, other: Session) -> Result<(), Diagnostic> {
        self.session.add_runs_of(other)?;
        self.journal.start_again(&self.session.script_with_blank_runs());
        Ok(())
    }

    /// Makes the following lines typed ones, even if they follow a stored script.
    pub(crate) fn end_stored_script(&mut self) {
        self.session.end_stored_script();
    }

    /// A comparison is only a view, which is not resumed.
    pub(crate) fn compare_with(&mut self, other: Option<OtherRun>) -> Result<(), Diagnostic> {
        self.session.compare_for_drawing(other)
    }

    /// The journal, ready for the commands that have led to the current run.
    fn journal(&mut self) -> &mut Journal {
        self.journal.set_current_run(self.session.run_name());
        self.journal
    }

    /// Journals the events of a command, or the command itself if it had none.
    fn record_in_journal(&mut self, line: &str, saved_up_to: &mut SavedPosition) {
        let event_lines = self.session.lines_since(saved_up_to);
        if event_lines.is_empty() {
            self.journal().record(line);
        }
        for event_line in &event_lines {
            self.journal().record(event_line);
        }

        if self.keeps_replays {
            self.journal.keep();
        }
    }

    /// Journals the events after a position, and moves the position to their end.
    fn record_events(&mut self, saved_up_to: &mut SavedPosition) {
        for line in self.session.lines_since(saved_up_to) {
            self.journal().record(&line);
        }
    }
}
