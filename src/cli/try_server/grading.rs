//! One pass of `synod try`: the levels of single steps in order, and then a whole cluster.
//!
//! A level sends the server generated requests for one handler, and checks each response. The pass ends at the first
//! level that fails, except with `--json`, whose results are counted for a grade. The last level, which runs whole
//! clusters, is in [`cluster_runs`](super::cluster_runs).
//!
//! A *case* is one such request. The *subject* is the connection to the server under test.

use super::results::{LevelRow, Outcome, Results};
use crate::catalog;
use crate::checkers::grader::cases::{self, FailedCase, TestCase, broken_rule, lacks_valid_response};
use crate::checkers::grader::explain;
use crate::checkers::grader::levels::TestSuite;
use crate::checkers::grader::runner::{self, LevelResult};
use crate::checkers::grader::server_under_test::ServerUnderTest;
use crate::cli::args::TryArguments;
use crate::cli::external_server::{self, ProgramLanguage, ServerCommand, ServerPrograms, TimeLimits};
use crate::cli::report::{Failure, timeout_advice};
use crate::experiments::what_if::FailingRun;
use crate::i18n::MessageCatalog;
use crate::model::program::is_timeout;
use crate::model::{Datum, ErrorKind, ExternalProgram, ProgramError, UiText};
use crate::sim::Step;
use serde_json::json;
use std::sync::Arc;

/// The seed without `--seed`. It is fixed, so that the same server always gets the same verdict.
const DEFAULT_SEED: u64 = 1;
/// The maximum number of lines printed from standard error.
const MAX_PRINTED_LINES: usize = 30;
/// The name of the last level.
const CLUSTER: &str = "cluster";

/// Why a server did not pass.
pub enum TestFailure {
    /// A wrong response, with the index of its level.
    WrongResponse {
        level: usize,
        failed: Box<FailedCase>,
    },
    /// A failing run of a whole cluster.
    FailingClusterRun(Arc<FailingRun>),
    /// No level has failed, but something was not checked, such as a level that the server leaves to synod.
    Incomplete,
    ServerNotStarted,
    /// A failure that the lab cannot show, such as a server that exits in a cluster.
    Other,
}

/// Tests one server program.
pub struct Grader<'a> {
    pub arguments: &'a TryArguments,
    pub suite: &'static TestSuite,
    /// The cases of each level that has been reached. They are generated once, and reused in later passes.
    pub cases: Vec<Vec<TestCase>>,
    pub ascii: bool,
    pub catalog: &'static MessageCatalog,
}

impl Grader<'_> {
    pub fn seed(&self) -> u64 {
        self.arguments.seed.unwrap_or(DEFAULT_SEED)
    }

    pub fn server_command(&self) -> ServerCommand {
        ServerCommand::new(&self.arguments.command, TimeLimits::new(self.arguments.timeout))
    }

    /// Spells the handler names in a text as the server's language does.
    fn spell_handlers(&self, text: &str) -> String {
        ProgramLanguage::of(&self.arguments.command).with_handler_name_style(text)
    }

    /// Tests the levels, and prints the results.
    pub fn run_tests(&mut self) -> Result<Option<TestFailure>, Failure> {
        let protocol = self.suite.protocol;
        let seed = self.seed();
        let values = [("protocol", protocol.into()), ("seed", seed.to_string().into())];
        let mut results = Results::begin(self.arguments.json, &self.catalog.fill("try.head", &values));

        let failure = self.test_levels(&mut results)?;
        results.end(json!({"protocol": protocol, "seed": seed, "passed": failure.is_none()}))?;
        Ok(failure)
    }

    /// Tests one level after another, and returns the first failure.
    fn test_levels(&mut self, results: &mut Results) -> Result<Option<TestFailure>, Failure> {
        let command =
            ServerCommand { slow_start_notice_catalog: Some(self.catalog), ..self.server_command() };
        let start = || start_server(command.clone());
        let mut subject = ServerUnderTest::new(&start);
        let mut unimplemented = Vec::new();
        let mut first_failure = None;
        let mut later_timeout = None;

        for level in 0..self.suite.levels.len() {
            self.generate_cases(level)?;
            let Some(cases) = self.cases.get(level) else { return Ok(Some(TestFailure::Other)) };

            let result = runner::run(self.suite, cases, &mut subject);
            if external_server::is_cancelled() {
                return Ok(Some(TestFailure::Other));
            }
            if let Some(error) = subject.program.first_error()
                && error.error_kind == Some(ErrorKind::Program(ProgramError::NotStarted))
            {
                self.give_up(&self.catalog.format(&error), results);
                return Ok(Some(TestFailure::ServerNotStarted));
            }

            if let Some(error) = subject.program.first_error().filter(is_timeout) {
                results.add_level(self.level_row(level, Outcome::Undecided));
                if first_failure.is_some() {
                    later_timeout = Some(error);
                    break;
                }
                self.skip_remaining(results);
                drop(subject);
                self.explain_timeout(&error, result.smallest_failure.as_ref(), results)?;
                return Ok(Some(TestFailure::Incomplete));
            }

            results.add_level(self.result_row(level, &result));
            if result.is_unimplemented {
                unimplemented.push(results.level_count());
            }

            if let Some(failed) = result.smallest_failure {
                first_failure.get_or_insert((level, Box::new(failed)));
                if !self.arguments.json {
                    break;
                }
                subject.restart_after_error();
            }
        }

        if let Some((level, failed)) = first_failure {
            self.skip_remaining(results);
            // Explaining starts the server again. On Windows, it cannot be compiled while it is still running.
            drop(subject);
            self.explain_step(&failed.request, &failed.step, results)?;
            if let Some(error) = later_timeout {
                self.explain_timeout(&error, None, results)?;
            }
            return Ok(Some(TestFailure::WrongResponse { level, failed }));
        }

        if unimplemented.len() == self.suite.levels.len() {
            let reason = self.catalog.fill("try.all-unwritten", &[("protocol", self.suite.protocol.into())]);
            self.give_up(&reason, results);
            return Ok(Some(TestFailure::Incomplete));
        }

        let failure = self.test_cluster(&subject.program, results)?;
        if unimplemented.is_empty() || !matches!(failure, None | Some(TestFailure::Incomplete)) {
            return Ok(failure);
        }
        let levels = [("count", unimplemented.len().into()), ("list", Datum::texts(&unimplemented))];
        results.add_paragraph(&self.catalog.fill("try.some-unwritten", &levels));
        Ok(Some(TestFailure::Incomplete))
    }

    /// Generates the cases of a level, unless an earlier pass has done so or this one is cancelled.
    fn generate_cases(&mut self, level: usize) -> Result<(), Failure> {
        if level != self.cases.len() {
            return Ok(());
        }

        let cases = cases::generate(self.suite, level, self.seed(), external_server::is_cancelled)?;
        // After a cancellation, the cases are incomplete.
        if !external_server::is_cancelled() {
            self.cases.push(cases);
        }
        Ok(())
    }

    /// Ends a pass in which there is nothing to test, and says why.
    fn give_up(&self, reason: &str, results: &mut Results) {
        self.skip_remaining(results);
        results.add_paragraph(reason);
    }

    /// The row of a level, without details. The level after those of the suite is the cluster.
    pub fn level_row(&self, level: usize, outcome: Outcome) -> LevelRow {
        let (name, title) = match self.suite.levels.get(level) {
            Some(level) => {
                let key = format!("try.{}.{}", self.suite.protocol, level.name);
                (level.name, self.spell_handlers(self.catalog.get(&key)))
            }
            None => (CLUSTER, self.catalog.get("try.cluster").into()),
        };
        LevelRow { name, title, outcome, note: String::new(), json_fields: Vec::new() }
    }

    /// The row of a level of single steps, with the number of cases that passed.
    fn result_row(&self, level: usize, result: &LevelResult) -> LevelRow {
        if result.is_unimplemented {
            let note = self.catalog.get("try.unwritten").into();
            return LevelRow { note, ..self.level_row(level, Outcome::NotImplemented) };
        }

        let outcome = if result.smallest_failure.is_none() { Outcome::Passed } else { Outcome::Failed };
        let mut row = self.level_row(level, outcome);
        row.json_fields = vec![("right", result.passed.into()), ("cases", result.case_count.into())];

        // A level ends at the first request without a valid response. Its other cases were not tried, so a count would
        // mislead.
        let reason = result.smallest_failure.as_ref().and_then(|failed| broken_rule(&failed.step));
        let has_ended_early = reason.is_some_and(lacks_valid_response);
        if !has_ended_early {
            let counts = [("right", result.passed.into()), ("count", result.case_count.into())];
            row.note = self.catalog.fill("try.count", &counts);
        }
        row
    }

    /// Reports the levels without a result, including the cluster, as not run.
    fn skip_remaining(&self, results: &mut Results) {
        let remaining = results.level_count()..self.suite.levels.len() + 1;
        results.add_note(&self.catalog.fill("try.not-run", &[("count", remaining.len().into())]));
        for level in remaining {
            results.add_level(self.level_row(level, Outcome::NotRun));
        }
    }

    /// Says that a response did not come in time. The case is shown only if the server has answered others, because
    /// none of its handlers may have run before that.
    fn explain_timeout(
        &self,
        error: &UiText,
        case: Option<&FailedCase>,
        results: &mut Results,
    ) -> Result<(), Failure> {
        let later_timeout = Some(ProgramError::TimedOut { is_at_start: false });
        let is_late = |case: &&FailedCase| {
            broken_rule(&case.step).is_some_and(|reason| reason.program_error == later_timeout)
        };

        match case.filter(is_late) {
            Some(case) => self.explain_step(&case.request, &case.step, results)?,
            None => results.add_paragraph(&self.catalog.format(error)),
        }
        results.add_paragraph(&timeout_advice(error, self.catalog));
        Ok(())
    }

    /// Explains a wrong step, and shows what the server prints while it handles that request.
    pub fn explain_step(&self, request: &str, step: &Step, results: &mut Results) -> Result<(), Failure> {
        let profile = catalog::protocol(self.suite.protocol)?.profile;
        let printed = external_server::debug_output(&self.server_command(), request);
        let has_printed = !printed.trim().is_empty();

        // The error of a server that has exited is part of its output, so it is shown only there.
        let mut step = step.clone();
        let exit = ProgramError::Exited { has_message: true };
        if has_printed
            && let Some(reason) = step.reasons.iter_mut().find(|reason| reason.program_error == Some(exit))
        {
            reason.text_name = "written.ended-see-output";
        }
        for text in explain::describe_wrong_step(
            request,
            &step,
            &|name| self.spell_handlers(name),
            profile,
            self.catalog,
        ) {
            results.add_paragraph(&text);
        }

        if has_printed {
            results.add_paragraph(self.catalog.get("try.errors"));
            let lines: Vec<&str> = printed.lines().collect();
            for line in &lines[lines.len().saturating_sub(MAX_PRINTED_LINES)..] {
                results.add_line(line);
            }
        }
        Ok(())
    }
}

/// A connection to the server, which starts at the first request and is given up at its first failure.
pub fn start_server(command: ServerCommand) -> Arc<dyn ExternalProgram> {
    Arc::new(ServerPrograms::fail_fast(command))
}
