//! The twin of a lesson's run: the same commands on a second cluster with other bugs or options.
//!
//! The twin may send different messages, so impossible commands are skipped and `settle` delivers whatever is in
//! flight. `break` and `mend` apply only to the main run.
//!
//! The two runs therefore number their moments differently. The twin remembers its counterpart of each moment of the
//! main run, so that it can follow when the main run goes back.

use super::budget::Budget;
use crate::model::{ErrorKind, Event};
use crate::session::{CommandError, Session};
use crate::sim::history::MomentId;
use crate::sim::script::ScriptCommand;
use crate::teaching::lesson::file::{LessonFile, LessonProblem};
use crate::teaching::lesson::format::{SpannedCommand, TwinSpec};
use std::ops::Range;

/// A command, and what it did in the main run.
pub(super) struct PlayedCommand<'a> {
    pub command: &'a SpannedCommand,
    /// The moments that it created.
    pub created_moments: Range<MomentId>,
    /// The current moment after it.
    pub moment_after: MomentId,
}

/// The moments of the twin in one task.
#[derive(Debug)]
pub(in crate::teaching::lesson) struct PlayedTwin {
    /// The index of its run among the twins of the lesson.
    pub run_index: usize,
    /// The moment before the task's `start` commands.
    pub before_setup: MomentId,
    /// The moment of the first page, and the one after each beat.
    pub page_moments: Vec<MomentId>,
}

#[derive(Debug)]
pub(super) struct Twin<'a> {
    spec: &'a TwinSpec,
    pub run: Session,
    /// The twin's moment for each moment of the main run.
    counterparts: Vec<MomentId>,
}

impl<'a> Twin<'a> {
    pub fn new(spec: &'a TwinSpec) -> Result<Twin<'a>, LessonProblem> {
        let run = Session::new(spec.setup.clone()).map_err(|error| LessonProblem::new(1, error))?;
        Ok(Twin { spec, run, counterparts: vec![0] })
    }

    /// Whether the twin comes from this very entry of the lesson file. An equal entry of another task does not count.
    pub fn is_made_from(&self, spec: &TwinSpec) -> bool {
        std::ptr::eq(self.spec, spec)
    }

    /// Repeats a command of the main run. Fails only if the command exceeds the budget.
    pub fn mirror_command(
        &mut self,
        played: &PlayedCommand<'_>,
        budget: &mut Budget,
        file: &LessonFile,
    ) -> Result<(), LessonProblem> {
        let moment_before = self.run.history().cursor();
        let first_new_moment = self.run.history().len() + 1;
        // Earlier moments of the main run that have no counterpart belong to another branch.
        self.counterparts.resize(played.created_moments.start, moment_before);

        match &played.command.command {
            ScriptCommand::Event(Event::InjectBug(_) | Event::FixBug(_)) | ScriptCommand::Expect(_) => {}
            ScriptCommand::Back(_) | ScriptCommand::Goto(_) => self.go_to_counterpart(played.moment_after),
            command => {
                // Any other error means that the command is impossible in the twin, which skips it.
                if let Err(CommandError::Invalid(error)) = budget.run(&mut self.run, command)
                    && error.is(ErrorKind::OverBudget)
                {
                    return Err(file.problem_in_string(&played.command.source, 0, error));
                }
            }
        }

        // Pair the new moments of both runs in order. If the twin has created fewer, its last one is used again.
        let last_moment = self.run.history().len();
        let has_new_moments = last_moment >= first_new_moment;
        for offset in 0..played.created_moments.len() {
            let counterpart =
                if has_new_moments { (first_new_moment + offset).min(last_moment) } else { moment_before };
            self.counterparts.push(counterpart);
        }
        Ok(())
    }

    fn go_to_counterpart(&mut self, main_moment: MomentId) {
        let goto = ScriptCommand::Goto(self.counterparts[main_moment]);
        let result = self.run.run(goto, &mut |_| {});
        debug_assert!(result.is_ok(), "the twin has been there");
    }
}
