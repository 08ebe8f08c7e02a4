//! The report of `synod what-if` as JSON.
//!
//! The search asks two questions, about safety and about progress, and each has a `SearchResult`. A `FailingRun` is a
//! run that fails. It is a *baseline* failure if the unchanged protocol has it too.

use crate::catalog::Setup;
use crate::experiments::what_if::annotated_run::AnnotatedRun;
use crate::experiments::what_if::wording;
use crate::experiments::what_if::{FailingRun, Failure, SearchResult, WhatIfReport};
use crate::i18n::MessageCatalog;
use crate::model::{Diagnostic, NodeId};
use crate::session::Session;
use serde_json::{Value, json};

/// The whole report. The fields `script` and `baseline` repeat those of its most important failing run.
pub fn of(report: &WhatIfReport, setup: &Setup, catalog: &MessageCatalog) -> Result<Value, Diagnostic> {
    let main_run = match report.failing_run_to_show() {
        Some(finding) => run(finding, catalog)?,
        None => Value::Null,
    };

    let untried = report.untried_event_kinds.iter().map(|kind| kind.id);

    Ok(json!({
        "protocol": setup.profile().name,
        "safety": if report.safety.failing_run.is_some() { "violated" } else { "none-found" },
        "progress": if report.progress.failing_run.is_some() { "stuck" } else { "none-found" },
        "guarantee": report.safety.failing_run.as_ref().and_then(|finding| finding.failure.guarantee()),
        "script": main_run["script"],
        "baseline": main_run["baseline"] == true,
        "violation": failing_run(&report.safety, catalog)?,
        "stuck": failing_run(&report.progress, catalog)?,
        "notes": report.helper_invariant_violations.iter().map(|note| note.guarantee).collect::<Vec<_>>(),
        "seed": setup.config.seed,
        "sizes": report.cluster_sizes,
        "steps": report.safety.steps,
        "runs": report.safety.runs,
        "progress_runs": report.progress.runs,
        "finished": report.is_finished(),
        "ignores_timer_bug": report.has_timer_bug,
        "not_tried": untried.collect::<Vec<_>>(),
    }))
}

/// The run on which a verdict rests, if a failure was found.
fn failing_run(verdict: &SearchResult, catalog: &MessageCatalog) -> Result<Option<Value>, Diagnostic> {
    verdict.failing_run.as_deref().map(|finding| run(finding, catalog)).transpose()
}

/// A failing run, with the script that replays it.
fn run(finding: &FailingRun, catalog: &MessageCatalog) -> Result<Value, Diagnostic> {
    let mut run = json!({
        "text": wording::describe_failure(finding, catalog),
        "baseline": finding.fails_without_change,
        "nodes": finding.setup.config.nodes,
        "events": finding.events.len(),
        "change_step": AnnotatedRun::of(finding)?.first_deviating_step,
        "script": Session::of_failing_run(finding)?.script(),
    });
    if let Failure::Stuck { down, events_before_recovery, .. } = finding.failure {
        run["down"] = down.iter().map(NodeId::name).collect();
        run["events_before_recovery"] = events_before_recovery.into();
    }
    Ok(run)
}
