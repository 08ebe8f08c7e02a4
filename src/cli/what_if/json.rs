//! The report of `synod what-if` as JSON.

use crate::catalog::Setup;
use crate::i18n::MessageCatalog;
use crate::model::{Diagnostic, NodeId};
use crate::session::{Session, what_if};
use crate::what_if::story::Story;
use crate::what_if::{Failure, Finding, Report, Verdict};
use serde_json::{Value, json};

pub fn of(report: &Report, setup: &Setup, catalog: &MessageCatalog) -> Result<Value, Diagnostic> {
    let word = |verdict: &Verdict, found| if verdict.finding.is_some() { found } else { "none-found" };
    let run = |finding: Option<&_>| finding.map(|finding| run(finding, catalog)).transpose();
    let shown = run(report.finding().map(|finding| &**finding))?.unwrap_or_default();
    let untried = report.untried.iter().filter_map(|text| text.key.split("untried-").nth(1));
    Ok(json!({
        "protocol": setup.profile().name,
        "safety": word(&report.safety, "violated"),
        "progress": word(&report.progress, "stuck"),
        "guarantee": report.safety.finding.as_ref().and_then(|finding| finding.failure.guarantee()),
        "script": shown["script"],
        "baseline": shown["baseline"] == true,
        "violation": run(report.safety.finding.as_deref())?,
        "stuck": run(report.progress.finding.as_deref())?,
        "notes": report.notes.iter().map(|note| note.guarantee).collect::<Vec<_>>(),
        "seed": setup.config.seed,
        "sizes": report.sizes,
        "steps": report.safety.steps,
        "runs": report.safety.runs,
        "progress_runs": report.progress.runs,
        "finished": report.safety.is_final && report.progress.is_final,
        "not_tried": untried.collect::<Vec<_>>(),
    }))
}

fn run(finding: &Finding, catalog: &MessageCatalog) -> Result<Value, Diagnostic> {
    let mut run = json!({
        "text": what_if::failure(finding, catalog),
        "baseline": finding.is_baseline,
        "nodes": finding.setup.config.nodes,
        "events": finding.events.len(),
        "change_step": Story::of(finding)?.first_change,
        "script": Session::of_finding(finding)?.script(),
    });
    if let Failure::Stuck { down, prefix, .. } = finding.failure {
        run["down"] = down.iter().map(NodeId::name).collect();
        run["events_before_recovery"] = prefix.into();
    }
    Ok(run)
}
