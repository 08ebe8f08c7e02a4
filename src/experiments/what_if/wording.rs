//! The results of [`WhatIf`](crate::experiments::what_if::WhatIf) as sessions and as sentences.

use crate::experiments::what_if::{FailingRun, Failure, SearchResult, StuckReason, WhatIfReport};
use crate::i18n::MessageCatalog;
use crate::model::{Datum, Diagnostic, UiText};
use crate::session::{Session, clients};

impl Session {
    /// A session that has played a failing run to its end.
    pub(crate) fn of_failing_run(finding: &FailingRun) -> Result<Session, Diagnostic> {
        let mut session = Session::new(finding.setup.clone())?;
        for event in &finding.events {
            session.apply(event, &mut |_| {}).map_err(Diagnostic::new)?;
        }
        Ok(session)
    }
}

/// The verdict on safety, as in "violated: … (Leader Completeness)".
pub(crate) fn safety_verdict(verdict: &SearchResult, catalog: &MessageCatalog) -> String {
    match &verdict.failing_run {
        Some(finding) => describe_failure(finding, catalog),
        None if verdict.steps == 0 => catalog.get("what-if.unchecked").into(),
        None => catalog.fill("what-if.no-violation", &run_and_step_counts(verdict)),
    }
}

/// The verdict on progress, as in "stuck: …".
pub(crate) fn progress_verdict(report: &WhatIfReport, catalog: &MessageCatalog) -> String {
    let verdict = &report.progress;
    if let Some(finding) = &verdict.failing_run {
        return describe_failure(finding, catalog);
    }
    if verdict.runs > 0 {
        let key = if report.has_timer_bug { "what-if.ignores-clock" } else { "what-if.never-stuck" };
        return catalog.fill(key, &run_and_step_counts(verdict));
    }

    let ended_without_trial = verdict.is_final && verdict.steps > 0;
    let key = if ended_without_trial { "what-if.no-trial" } else { "what-if.unchecked" };
    catalog.get(key).into()
}

/// Describes what goes wrong in a failing run.
pub(crate) fn describe_failure(finding: &FailingRun, catalog: &MessageCatalog) -> String {
    let text = match &finding.failure {
        Failure::Violation(harm) => describe_violation(finding, &harm.text, catalog),
        Failure::NotLinearizable(history) => describe_violation(finding, &clients::verdict(history), catalog),
        Failure::ServerBrokeRule => catalog.fill("try.wrong-step", &[("step", finding.events.len().into())]),
        Failure::Stuck { reason: obstacle, down, .. } => {
            let key = if down.is_empty() { "what-if.stuck-all-up" } else { "what-if.stuck" };
            let obstacle = describe_obstacle(*obstacle);
            catalog.fill(key, &[("what", obstacle.into()), ("down", (*down).into())])
        }
    };

    if finding.fails_without_change {
        return catalog.fill("what-if.baseline", &[("verdict", text.into())]);
    }
    text
}

/// The evidence for a violation, and the name of the guarantee.
fn describe_violation(finding: &FailingRun, evidence: &UiText, catalog: &MessageCatalog) -> String {
    let guarantee = finding.failure.name();
    catalog.fill("what-if.violated", &[("what", evidence.clone().into()), ("name", guarantee.into())])
}

/// Why a cluster makes no progress.
fn describe_obstacle(obstacle: StuckReason) -> UiText {
    match obstacle {
        StuckReason::NoLeader => UiText::plain("what-if.no-leader"),
        StuckReason::NoCommit(leader) => UiText::plain("what-if.no-commit").with("node", leader),
        StuckReason::NeverLearn(nodes) => UiText::plain("what-if.left-behind").with("nodes", nodes),
        StuckReason::StaysInJointConfiguration(leader) => {
            UiText::plain("what-if.joint-forever").with("node", leader)
        }
        StuckReason::NoDecision => UiText::plain("what-if.no-decision"),
        StuckReason::InDoubt(nodes) => UiText::plain("what-if.in-doubt").with("nodes", nodes),
        StuckReason::NeedlessAbort => UiText::plain("what-if.needless-abort"),
    }
}

/// The numbers of runs and steps, with thousands separators.
pub(crate) fn run_and_step_counts(verdict: &SearchResult) -> [(&'static str, Datum); 3] {
    [("count", verdict.runs.into()), ("runs", thousands(verdict.runs)), ("steps", thousands(verdict.steps))]
}

/// Writes a number with commas between groups of three digits.
fn thousands(number: u64) -> Datum {
    match number {
        0..1_000 => number.to_string().into(),
        _ => format!("{},{:03}", thousands(number / 1_000), number % 1_000).into(),
    }
}
