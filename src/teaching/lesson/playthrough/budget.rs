//! Limits the events that a lesson may play, so that no lesson file can keep the program busy for long.

use crate::model::{ErrorKind, UiText};
use crate::session::{CommandError, Session};
use crate::sim::script::ScriptCommand;

/// A limit, with the catalog key of the error for exceeding it.
struct Limit {
    error_key: &'static str,
    max: u64,
}

/// The events of one run: all tasks together, or one solution to the goal.
const RUN_LIMIT: Limit = Limit { error_key: "check.long-run", max: 10_000 };
/// The events of all runs of a lesson together.
const LESSON_LIMIT: Limit = Limit { error_key: "check.long-lesson", max: 50_000 };
/// The messages that are in flight at the same time.
const IN_FLIGHT_LIMIT: Limit = Limit { error_key: "check.many-messages", max: 1_000 };

impl Limit {
    fn error(&self) -> CommandError {
        UiText::plain(self.error_key).of_kind(ErrorKind::OverBudget).with("most", self.max).into()
    }
}

/// The remaining number of events.
#[derive(Clone, Copy, Debug)]
pub(super) struct Budget {
    in_run: u64,
    in_lesson: u64,
}

impl Budget {
    pub fn full() -> Budget {
        Budget { in_run: RUN_LIMIT.max, in_lesson: LESSON_LIMIT.max }
    }

    /// Renews the budget for a single run.
    pub fn begin_run(&mut self) {
        self.in_run = RUN_LIMIT.max;
    }

    /// Runs a command, and fails if it exceeds the budget.
    pub fn run(&mut self, session: &mut Session, command: &ScriptCommand) -> Result<(), CommandError> {
        let length_before = session.history().len();
        let remaining = self.in_run.min(self.in_lesson);

        let has_run_out = match session.start_multi_step(command)? {
            Some(mut multi_step) => {
                // A command with many events, such as `settle`, is stopped just past the limit.
                let has_finished =
                    session.continue_multi_step(&mut multi_step, remaining + 1, &mut |_| {})?;
                !has_finished
            }
            None => {
                session.run(command.clone(), &mut |_| {})?;
                remaining == 0
            }
        };

        let events = session.history().len().saturating_sub(length_before) as u64;
        if has_run_out || events > remaining {
            let exceeded = if self.in_run <= self.in_lesson { RUN_LIMIT } else { LESSON_LIMIT };
            return Err(exceeded.error());
        }
        self.in_run -= events;
        self.in_lesson -= events;

        if session.cluster().in_flight_count() as u64 > IN_FLIGHT_LIMIT.max {
            return Err(IN_FLIGHT_LIMIT.error());
        }
        Ok(())
    }
}
