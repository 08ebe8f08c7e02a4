//! The last level: the server runs every node of a cluster, and [`what_if`](crate::experiments::what_if) looks for a
//! failure.
//!
//! The cases of the earlier levels come from runs of synod's own nodes. Here the states and messages come from the
//! server's earlier steps, so each step is checked against the rules again.

use super::cases::{TestCase, broken_rule};
use super::explain::handler;
use super::recording::RecordingProgram;
use crate::catalog::{Setup, protocol};
use crate::experiments::what_if::{Budget, FailingRun, SearchResult, WhatIf, WhatIfReport};
use crate::model::program::DELEGATE;
use crate::model::{Diagnostic, ExternalProgram, NodeId, UiText};
use crate::session::Session;
use crate::sim::Step;
use std::collections::BTreeSet;
use std::sync::Arc;

/// The number of steps between two reports of progress.
const STEPS_PER_REPORT: u64 = 64;

/// Searches until the server has failed, the budget is used up, or `keep_going` returns false.
pub(crate) fn search_for_failure(
    protocol_name: &str,
    program: Arc<dyn ExternalProgram>,
    budget: Budget,
    mut keep_going: impl FnMut(&WhatIfReport) -> bool,
) -> Result<WhatIfReport, Diagnostic> {
    let mut setup = Setup::new(protocol(protocol_name)?);
    setup.program = Some(program);
    let mut search = WhatIf::new(&setup, budget)?;

    loop {
        let is_over = search.advance(STEPS_PER_REPORT);
        let report = search.report();
        let has_failed = blames_server(&report.safety) || blames_server(&report.progress);
        if is_over || has_failed || !keep_going(&report) {
            return Ok(report);
        }
    }
}

/// Whether a verdict is final, and has a failure that a correct server would not have.
fn blames_server(verdict: &SearchResult) -> bool {
    verdict.is_final && verdict.failing_run.as_ref().is_some_and(|finding| !finding.fails_without_change)
}

/// The failure that the server is to blame for. Two-phase commit, for example, blocks even with a correct server.
pub(crate) fn server_failure(report: &WhatIfReport) -> Option<&Arc<FailingRun>> {
    report.failing_run_to_show().filter(|finding| !finding.fails_without_change)
}

/// The first step of a failing run that breaks a rule, with its request. The earlier levels can miss such a step,
/// because its state comes from the server's own earlier steps.
pub(crate) fn first_wrong_step(finding: &FailingRun) -> Result<Option<(String, Arc<Step>)>, Diagnostic> {
    let mut setup = finding.setup.clone();
    let recorder = Arc::new(RecordingProgram::new(setup.program.take()));
    setup.program = Some(recorder.clone());
    let mut session = Session::new(setup)?;

    for event in &finding.events {
        let mut taken = None;
        session.apply(event, &mut |step| taken = Some(step.clone())).map_err(Diagnostic::new)?;

        if let Some(step) = taken
            && broken_rule(&step).is_some()
        {
            return Ok(Some((recorder.last_request(), step)));
        }
    }
    Ok(None)
}

/// A server of which only some handlers are used, because the others may not be written yet. synod takes their steps.
#[derive(Debug)]
pub(crate) struct PartialServer {
    program: Arc<dyn ExternalProgram>,
    handlers: BTreeSet<String>,
}

impl PartialServer {
    /// Uses the handlers that these cases test.
    pub(crate) fn new<'a>(
        program: Arc<dyn ExternalProgram>,
        cases: impl Iterator<Item = &'a TestCase>,
    ) -> PartialServer {
        PartialServer { program, handlers: cases.map(|case| handler_of(&case.request)).collect() }
    }

    fn handles(&self, request: &str) -> bool {
        self.handlers.contains(&handler_of(request))
    }
}

fn handler_of(request: &str) -> String {
    handler(&serde_json::from_str(request).unwrap_or_default())
}

impl ExternalProgram for PartialServer {
    fn runs_node(&self, _: NodeId) -> bool {
        true
    }

    fn run_step(&self, node: NodeId, request: &str) -> Result<Arc<str>, UiText> {
        if self.handles(request) { self.program.run_step(node, request) } else { Ok(DELEGATE.into()) }
    }

    fn prefetch(&self, node: NodeId, request: &str) {
        if self.handles(request) {
            self.program.prefetch(node, request);
        }
    }

    fn first_error(&self) -> Option<UiText> {
        self.program.first_error()
    }
}
