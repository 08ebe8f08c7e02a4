//! What a [change](super::change) can do to the run. Each command is written to the *journal*, a file from which the
//! run can be resumed.

use super::LabRun;
use super::narration::{KeyNarration, ReachedBy};
use super::phases::PlayedPhase;
use crate::catalog::Setup;
use crate::model::Diagnostic;
use crate::session::export::SavedPosition;
use crate::session::multi_step::MultiStepCommand;
use crate::session::phase::PhasePlan;
use crate::session::{CommandError, Outcome, Session};
use crate::sim::Step;
use crate::sim::history::MomentId;
use crate::sim::script::ScriptCommand;
use crate::storage::journal::Journal;
use crate::tui::lab::mode::{Mode, Task};
use crate::tui::lab::work_status::WorkStatus;
use crate::tui::terminal::until;
use std::time::Duration;

/// What a change has to compute again when it ends.
#[derive(Debug, Default)]
pub(super) struct Outdated {
    /// The facts and all that follows from them, with the way in which the run has reached its step.
    pub step: Option<ReachedBy>,
    /// The phase that has led there, which still lacks its narration.
    pub phase: Option<PlayedPhase>,
    /// The tracker and the table.
    pub overview: bool,
    /// The trail and the compared run.
    pub trails: bool,
}

/// A [`LabRun`] during a [change](LabRun::change).
#[derive(Debug)]
pub(crate) struct RunEditor<'a> {
    pub(super) run: &'a mut LabRun,
    pub(super) outdated: Outdated,
    /// Whether even a move along recorded steps is the user's work, which the journal has to keep.
    keeps_replays: bool,
}

impl<'a> RunEditor<'a> {
    pub(super) fn new(run: &'a mut LabRun) -> RunEditor<'a> {
        // The user's steps in a prepared situation are recorded ones. That of a bug in a timer is the bug's demo.
        let keeps_replays = run.phases.situation.is_some() && run.timer_bug_situation().is_none();
        RunEditor { run, outdated: Outdated::default(), keeps_replays }
    }

    pub(crate) fn session(&self) -> &Session {
        &self.run.session
    }

    /// The run, whose facts and cache are still those from before the change.
    pub(crate) fn run_with_earlier_facts(&self) -> &LabRun {
        self.run
    }

    /// Has the step computed again, even if it stays the same. It counts as reached by one command, unless
    /// [`Self::narrate_as`] says otherwise.
    pub(crate) fn refresh(&mut self) {
        self.outdated.step.get_or_insert(ReachedBy::Command(self.run.cache.moment));
    }

    /// Says how the run has reached the step at which the change ends, which decides the words about it.
    pub(crate) fn narrate_as(&mut self, reached_by: ReachedBy) {
        self.outdated.step = Some(reached_by);
    }

    /// Explains the steps that have just been played as one phase. Going back by phase returns to `key_pressed_at`.
    pub(crate) fn narrate_phase(&mut self, key_pressed_at: MomentId, steps: &[Step]) {
        let (began, steps) = match self.interrupted_part(key_pressed_at, steps) {
            Some(earlier) => (earlier.narration.start_moment, [&earlier.steps, steps].concat()),
            None => (key_pressed_at, steps.to_vec()),
        };

        self.narrate_as(ReachedBy::Phase { from: began, steps: steps.len() });
        if !steps.is_empty() {
            self.outdated.phase =
                Some(PlayedPhase { key_pressed_at, steps, narration: KeyNarration::default() });
        }
    }

    /// If these steps only finish a phase that a violation has stopped at `from`, the earlier steps of that phase.
    /// Without them, a side issue would lead the explanation.
    fn interrupted_part(&self, from: MomentId, rest: &[Step]) -> Option<&PlayedPhase> {
        // The passages of a script are explained one by one.
        let earlier = self.run.phases.played.get(&from).filter(|_| self.run.phases.captions.is_none())?;
        let (last, next) = (earlier.steps.last()?, rest.first()?);

        let follows_violation = !last.is_correct() && next.number == last.number + 1;
        let is_rest = follows_violation && self.session().steps_in_phase() > rest.len() as u64;
        (is_rest && rest.iter().all(Step::is_correct)).then_some(earlier)
    }

    /// Attempts something that may be refused. If it fails without leaving the step, the run stays as it is shown.
    /// So it must enclose all edits of the change.
    pub(crate) fn attempt<T, E>(&mut self, edit: impl FnOnce(&mut Self) -> Result<T, E>) -> Result<T, E> {
        let result = edit(self);
        let shown_step = (self.run.cache.moment, self.run.cache.runs_started);
        if result.is_err() && self.run.step_id() == shown_step {
            self.outdated.step = None;
        }
        result
    }

    fn session_mut(&mut self) -> &mut Session {
        self.refresh();
        &mut self.run.session
    }

    /// Runs a command that the lab has made up.
    pub(crate) fn run(&mut self, command: ScriptCommand) -> Result<Outcome, CommandError> {
        let line = self.run.session.names().text(&command);
        let mut saved_up_to = self.run.session.saved_position();
        let outcome = self.session_mut().run(command, &mut |_| {})?;
        self.record_in_journal(&line, &mut saved_up_to);
        Ok(outcome)
    }

    /// Runs a command of the user's, which the journal keeps as this line.
    pub(crate) fn run_journaled_as(
        &mut self,
        command: ScriptCommand,
        line: &str,
    ) -> Result<Outcome, CommandError> {
        let mut saved_up_to = self.run.session.saved_position();
        let begins_run = matches!(command, ScriptCommand::Cluster(_) | ScriptCommand::Reset);
        let earlier_names = self.run.session.names().clone();
        let earlier_state = self.run.session.given_state_before(&command);
        let outcome = self.session_mut().run(command, &mut |_| {})?;

        match (&outcome, earlier_state) {
            (Outcome::Done, Some(earlier_state)) => {
                for stored_line in self.run.session.stored_lines(line, &earlier_state, &earlier_names) {
                    self.record_in_journal(&stored_line, &mut saved_up_to);
                }
            }
            (Outcome::Done, None) if begins_run => {
                let was_browsing = self.run.journal.set_browsing(true);
                self.record_in_journal(line, &mut saved_up_to);
                self.run.journal.set_browsing(was_browsing);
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
            status =
                self.session_mut().continue_multi_step(command, 1, &mut |_| {}).map(WorkStatus::after_turn);
        }
        self.record_events(saved_up_to);
        status
    }

    /// Goes to the next step, which may already be recorded.
    pub(crate) fn advance(&mut self) -> Result<Outcome, CommandError> {
        let command =
            if self.run.is_replaying() { ScriptCommand::Forward(1) } else { ScriptCommand::Step(1) };
        self.run(command)
    }

    /// Takes the steps of a plan. If they are recorded already, it only moves forward.
    pub(crate) fn follow_plan(&mut self, plan: &PhasePlan) -> Result<(), CommandError> {
        if self.run.is_replaying() {
            return self.run(ScriptCommand::Forward(plan.steps.len() as u64)).map(drop);
        }
        self.take_steps(plan)
    }

    /// Takes the steps of a plan as new ones.
    pub(crate) fn take_steps(&mut self, plan: &PhasePlan) -> Result<(), CommandError> {
        let mut saved_up_to = self.run.session.saved_position();
        let played = self.session_mut().apply_plan(plan);
        self.record_events(&mut saved_up_to);
        Ok(played?)
    }

    pub(crate) fn begin_run(&mut self, setup: Setup) -> Result<(), Diagnostic> {
        self.session_mut().begin_run(setup.clone())?;
        self.journal().record(&setup.versioned_cluster_command());
        for command in setup.plant_commands() {
            self.journal().record(&command.to_string());
        }
        Ok(())
    }

    /// Begins a branch whose name starts like this one, and returns that name.
    pub(crate) fn begin_branch(&mut self, name: &str) -> String {
        let name = self.session_mut().start_unique_branch(name);
        self.run.journal.record(&ScriptCommand::Branch(name.clone()).to_string());
        name
    }

    /// Makes the run of another session the current one.
    pub(crate) fn adopt_runs_of(&mut self, other: Session) -> Result<(), Diagnostic> {
        self.session_mut().add_runs_of(other)?;
        self.run.brought_run = Some(self.run.session.run_name());
        self.run.journal.start_again(&self.run.session.script_with_blank_runs());
        Ok(())
    }

    /// Opens the run for an exercise, whose page may have introduced only some of the terms.
    pub(crate) fn begin_exercise(&mut self, task: Task) {
        self.run.mode = Mode::Exercise(task);
        self.run.reword_for_task();
        self.outdated.overview = true;
    }

    /// Shows the verdicts again wherever a script has paused for a question.
    #[cfg(feature = "terminal")]
    pub(crate) fn end_pauses(&mut self) {
        self.run.phases.pauses.clear();
        self.refresh();
    }

    /// Makes the following lines typed ones, even if they follow a stored script.
    pub(crate) fn end_stored_script(&mut self) {
        self.run.session.end_stored_script();
    }

    /// The journal, ready for the commands that have led to the current run.
    fn journal(&mut self) -> &mut Journal {
        self.run.journal.set_current_run(self.run.session.run_name());
        &mut self.run.journal
    }

    /// Journals the events of a command, or the command itself if it had none.
    fn record_in_journal(&mut self, line: &str, saved_up_to: &mut SavedPosition) {
        let event_lines = self.run.session.lines_since(saved_up_to);
        if event_lines.is_empty() {
            self.journal().record(line);
        }
        for event_line in &event_lines {
            self.journal().record(event_line);
        }

        if self.keeps_replays {
            self.run.journal.keep();
        }
    }

    /// Journals the events after a position, and moves the position to their end.
    fn record_events(&mut self, saved_up_to: &mut SavedPosition) {
        for line in self.run.session.lines_since(saved_up_to) {
            self.journal().record(&line);
        }
    }
}
