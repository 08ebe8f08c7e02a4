//! The parts of `synod try` that run whole clusters of the learner's server: the last level, and the search for the
//! consequences of a wrong step.
//!
//! Both use the search of `synod what-if`, which plays random runs and checks *safety*, that no guarantee is violated,
//! and *progress*, that the cluster recovers once its faults end. A `FailingRun` is a run that fails one of these checks.

use super::grading::{Grader, TestFailure, start_server};
use super::results::{LevelRow, Outcome, Results};
use crate::checkers::grader::cases::FailedCase;
use crate::checkers::grader::cluster::{self, PartialServer};
use crate::cli::external_server;
use crate::cli::report::{Failure, ProgressLine, timeout_advice};
use crate::cli::what_if::PrintableRun;
use crate::experiments::what_if::wording;
use crate::experiments::what_if::{self as engine, Budget, FailingRun, WhatIfReport};
use crate::i18n::argument_text;
use crate::model::program::is_timeout;
use crate::model::{ExternalProgram, UiText};
use crate::session::Session;
use std::sync::Arc;

/// The limit of steps in the search for the consequences of a mistake, for which the learner waits.
const CONSEQUENCE_STEPS: u64 = 150_000;

/// A run for the lab that shows what a fault leads to.
pub struct Demonstration {
    pub session: Session,
    /// The sentence that the lab shows with it.
    pub caption: String,
}

impl Grader<'_> {
    /// The last level: random runs of a cluster in which the program runs every node.
    pub fn test_cluster(
        &self,
        program: &Arc<dyn ExternalProgram>,
        results: &mut Results,
    ) -> Result<Option<TestFailure>, Failure> {
        let budget = Budget {
            seed: self.seed(),
            steps: self.arguments.steps,
            checks_server_steps: true,
            ..Budget::default()
        };
        let report = self.search(program.clone(), budget)?;
        if external_server::is_cancelled() {
            return Ok(Some(TestFailure::Other));
        }
        let timeout = program.first_error().filter(is_timeout);
        results.add_level(self.cluster_row(&report, timeout.as_ref()));

        if let Some(finding) = cluster::server_failure(&report) {
            self.explain_run(finding, results)?;
            return Ok(Some(TestFailure::FailingClusterRun(finding.clone())));
        }
        if let Some(error) = program.first_error().or_else(|| report.error.clone()) {
            results.add_paragraph(&self.catalog.format(&error));
            if let Some(advice) = self.replay_advice(&report) {
                results.add_paragraph(&advice);
            }
            let Some(timeout) = timeout else { return Ok(Some(TestFailure::Other)) };
            results.add_paragraph(&timeout_advice(&timeout, self.catalog));
            return Ok(Some(TestFailure::Incomplete));
        }

        for text in self.verdicts(&report) {
            results.add_paragraph(&text);
        }
        results.add_paragraph(self.catalog.get(&format!("try.{}.unchecked", self.suite.protocol)));
        Ok(report.is_incomplete().then_some(TestFailure::Incomplete))
    }

    /// Runs a cluster of this program, with a progress line.
    fn search(&self, program: Arc<dyn ExternalProgram>, budget: Budget) -> Result<WhatIfReport, Failure> {
        let mut progress_line = ProgressLine::begin();
        let report = cluster::search_for_failure(self.suite.protocol, program, budget, |report| {
            if progress_line.is_visible() {
                progress_line.update(
                    &self.catalog.fill("try.searching", &wording::run_and_step_counts(&report.safety)),
                );
            }
            !external_server::is_cancelled()
        });
        Ok(report?)
    }

    fn cluster_row(&self, report: &WhatIfReport, timeout: Option<&UiText>) -> LevelRow {
        let failure = cluster::server_failure(report).map(|finding| &finding.failure);
        let outcome = match (failure, timeout, &report.error) {
            (None, Some(_), _) => Outcome::Undecided,
            (None, None, None) => Outcome::Passed,
            _ => Outcome::Failed,
        };

        let json_fields = vec![
            ("guarantee", failure.and_then(|failure| failure.guarantee()).into()),
            ("stuck", matches!(failure, Some(engine::Failure::Stuck { .. })).into()),
            ("steps", report.safety.steps.into()),
            ("progress_runs", report.progress.runs.into()),
        ];
        LevelRow { json_fields, ..self.level_row(self.suite.levels.len(), outcome) }
    }

    /// Says how to repeat the request that ended a search with an error.
    fn replay_advice(&self, report: &WhatIfReport) -> Option<String> {
        let request = argument_text(report.error.as_ref()?, "request")?;
        let command = external_server::command_to_resend(&request, &self.arguments.command);
        Some(self.catalog.fill("written.case", &[("case", command.into())]))
    }

    /// The verdicts on safety and on progress, each with its label.
    fn verdicts(&self, report: &WhatIfReport) -> [String; 2] {
        let safety = wording::safety_verdict(&report.safety, self.catalog);
        let progress = wording::progress_verdict(report, self.catalog);
        [
            self.catalog.fill("try.safety", &[("verdict", safety.into())]),
            self.catalog.fill("try.progress", &[("verdict", progress.into())]),
        ]
    }

    /// What goes wrong in a run, labeled as a matter of safety or of progress.
    fn verdict(&self, finding: &FailingRun) -> String {
        let text = wording::describe_failure(finding, self.catalog);
        let key = match finding.failure {
            engine::Failure::ServerBrokeRule => return text,
            engine::Failure::Stuck { .. } => "try.progress",
            engine::Failure::Violation(_) | engine::Failure::NotLinearizable(_) => "try.safety",
        };
        self.catalog.fill(key, &[("verdict", text.into())])
    }

    /// Draws a failing run, and explains its first wrong step, or else how it ends.
    fn explain_run(&self, finding: &FailingRun, results: &mut Results) -> Result<(), Failure> {
        results.add_paragraph(&self.verdict(finding));
        results.add_line("");
        let run = PrintableRun::of(finding, self.ascii, self.catalog)?;
        for line in run.diagram.lines() {
            results.add_line(line);
        }

        if let Some((request, step)) = cluster::first_wrong_step(finding)? {
            if !matches!(finding.failure, engine::Failure::ServerBrokeRule) {
                results.add_paragraph(&self.catalog.fill("try.wrong-step", &[("step", step.number.into())]));
            }
            return self.explain_step(&request, &step, results);
        }

        results.add_paragraph(self.catalog.get("try.final-state"));
        for line in &run.final_node_lines {
            results.add_line(line);
        }
        Ok(())
    }

    /// Finds a run that shows what a failure leads to. Returns `None` if there is nothing to show, or after a
    /// cancellation.
    pub fn demonstrate(&self, failure: &TestFailure) -> Result<Option<Demonstration>, Failure> {
        match failure {
            TestFailure::WrongResponse { level, failed } => self.demonstrate_case(*level, failed),
            TestFailure::FailingClusterRun(finding) => Ok(Some(Demonstration {
                session: Session::of_failing_run(finding)?,
                caption: self.verdict(finding),
            })),
            TestFailure::Incomplete | TestFailure::ServerNotStarted | TestFailure::Other => Ok(None),
        }
    }

    /// Searches for a run of a cluster that fails because of a wrong response in this level.
    fn demonstrate_case(&self, level: usize, failed: &FailedCase) -> Result<Option<Demonstration>, Failure> {
        // The server is asked only about what the levels so far have tested.
        let tested_cases = self.cases[..=level].iter().flatten();
        let partial_server = PartialServer::new(start_server(self.server_command()), tested_cases);

        let steps = self.arguments.steps.min(CONSEQUENCE_STEPS);
        let budget = Budget { seed: self.seed(), steps, ..Budget::default() };
        let report = self.search(Arc::new(partial_server), budget)?;
        if external_server::is_cancelled() {
            return Ok(None);
        }

        if let Some(finding) = cluster::server_failure(&report) {
            let caption = self.catalog.fill("try.consequence", &[("verdict", self.verdict(finding).into())]);
            return Ok(Some(Demonstration { session: Session::of_failing_run(finding)?, caption }));
        }

        // No run of a cluster has failed, so show only the wrong step.
        let server = start_server(self.server_command());
        let session = self.cases[level][failed.index].replay(self.suite.protocol, failed, server)?;
        let key = if report.error.is_some() { "try.no-cluster" } else { "try.no-harm" };
        Ok(Some(Demonstration {
            session,
            caption: self.catalog.fill(key, &wording::run_and_step_counts(&report.safety)),
        }))
    }
}
