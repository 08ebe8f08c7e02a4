//! The what-if verdicts on safety and progress: briefly below the algorithm, and in full in their own pane.
//!
//! A search in the background tries many runs of the protocol with the bugs that the user has injected. A
//! [`SearchResult`] says whether it has found one in which the protocol is unsafe, or one in which it gets stuck. Such
//! a run is a [`FailingRun`]. While the user *watches* it, it is the lab's own run.

use super::{VerdictsPane, are_shown, check_applicable};
use crate::experiments::what_if::{FailingRun, SearchResult, WhatIfReport, wording};
use crate::model::{Datum, UiText};
use crate::tui::lab::panes::drawing::{PaneContext, spans_with_styled_keys};
use crate::tui::widgets::paint::TextRows;
use crate::util::text::join;
use crate::util::text_layout::{pad, width};

/// A verdict as text. A failure is a sentence of its own, without a label.
pub struct Row<'a> {
    pub label: Option<&'a str>,
    pub text: String,
    pub has_failed: bool,
}

/// The verdicts, or the error that ended the search. The text of a failure names the run that has it.
pub fn rows<'a>(pane: &VerdictsPane, cx: PaneContext<'a>) -> Vec<Row<'a>> {
    let catalog = cx.catalog;
    if !are_shown(cx.run, cx.panes) {
        // While a failing run is played, the only verdict is about that run.
        let Some(demo) = cx.run.bug_demo().filter(|demo| demo.is_failing()) else { return Vec::new() };
        let Some(finding) = &demo.subject.failing_run else { return Vec::new() };
        let is_over = cx.run.facts().step >= demo.last_step;
        let run = if is_over { "algorithm.this-run" } else { "algorithm.rest-of-run" };
        let text = failure_text(run, finding, cx);
        return vec![Row { label: None, text, has_failed: true }];
    }

    let verdicts = pane.current(cx.run, cx.panes);
    if let Some(error) = verdicts.and_then(|verdicts| verdicts.report.error.as_ref()) {
        let label = Some(catalog.get("algorithm.error"));
        return vec![Row { label, text: catalog.format(error), has_failed: true }];
    }

    let unstarted = WhatIfReport::default();
    let report = verdicts.map_or(&unstarted, |verdicts| &verdicts.report);
    let WhatIfReport { safety, progress, .. } = report;
    let mut rows =
        vec![verdict_row("what-if.safety", safety, wording::safety_verdict(safety, catalog), pane, cx)];
    // Once safety has failed, progress is worth a row only if it fails too.
    if safety.failing_run.is_none() || progress.failing_run.is_some() {
        let summary = wording::progress_verdict(report, catalog);
        rows.push(verdict_row("what-if.progress", progress, summary, pane, cx));
    }
    rows
}

/// The row for one verdict. `summary` is the text for a search that has ended without a failure.
fn verdict_row<'a>(
    label: &'static str,
    verdict: &SearchResult,
    summary: String,
    pane: &VerdictsPane,
    cx: PaneContext<'a>,
) -> Row<'a> {
    if let Some(finding) = &verdict.failing_run {
        let mut violations = cx.run.facts().safety.violations.iter();
        let fails_here = violations.any(|violation| Some(violation.guarantee) == finding.failure.guarantee());
        let run = if fails_here { "algorithm.this-run" } else { "algorithm.another-run" };
        return Row { label: None, text: failure_text(run, finding, cx), has_failed: true };
    }

    let is_searching =
        !verdict.is_final && pane.current(cx.run, cx.panes).is_none_or(|verdicts| verdicts.search.is_some());
    let text = if is_searching {
        cx.catalog.fill("algorithm.searching", &wording::run_and_step_counts(verdict))
    } else {
        summary
    };
    Row { label: Some(cx.catalog.get(label)), text, has_failed: false }
}

/// A failure in plain words. `run` is the catalog key of the words for the run that has it.
fn failure_text(run: &'static str, finding: &FailingRun, cx: PaneContext<'_>) -> String {
    let catalog = cx.catalog;
    let run = UiText::plain(run);
    let text = match finding.failure.guarantee() {
        // A guarantee without words of its own falls back to `algorithm.harm`, which names it.
        Some(guarantee) => {
            let harm =
                UiText::plain(format!("algorithm.harm-{guarantee}")).with("name", finding.failure.name());
            catalog.fill("algorithm.unsafe", &[("run", run.into()), ("harm", harm.into())])
        }
        None => catalog.fill("algorithm.stuck", &[("run", run.into())]),
    };
    let has_bug = !cx.run.facts().injected_bugs.is_empty();
    if finding.fails_without_change && has_bug {
        catalog.fill("algorithm.baseline", &[("verdict", text.into())])
    } else {
        text
    }
}

/// Adds the verdicts, with their labels in a column.
pub fn add_rows(pane: &VerdictsPane, cx: PaneContext<'_>, lines: &mut TextRows) {
    let rows = rows(pane, cx);
    let label_width =
        rows.iter().filter_map(|row| row.label).map(|label| width(label) + 2).max().unwrap_or(0);
    // `g` plays the first failure, so only that row names the key.
    let mut must_name_key = pane.failing_run(cx.run, cx.panes).is_some();

    for row in rows {
        let style = if row.has_failed { cx.theme.bad } else { cx.theme.text };
        match row.label {
            Some(label) => lines.hanging_paragraph(&pad(label, label_width, ""), &row.text, style),
            None if must_name_key => {
                must_name_key = false;
                let text = cx.catalog.fill("algorithm.shows-it", &[("verdict", row.text.into())]);
                lines.spans(&spans_with_styled_keys(&text, style, cx.theme));
            }
            None => lines.paragraph(&row.text, style),
        }
    }
}

/// What playing the failing run shows, with its length, if there is one.
pub fn play_failing_run_label(pane: &VerdictsPane, cx: PaneContext<'_>) -> Option<String> {
    let finding = pane.failing_run(cx.run, cx.panes)?;
    let is_stuck = finding.failure.guarantee().is_none();
    let key = if is_stuck { "algorithm.watch-stuck" } else { "algorithm.watch-violation" };
    Some(cx.catalog.fill(key, &[("count", finding.events.len().into())]))
}

/// The pane: the verdicts, the key that plays the run, and what the search covers.
pub fn add_in_full(pane: &VerdictsPane, cx: PaneContext<'_>, lines: &mut TextRows) {
    let PaneContext { theme, catalog, .. } = cx;
    if let Err(reason) = check_applicable(cx.run) {
        return lines.paragraph(&catalog.format(&reason), theme.text);
    }

    add_rows(pane, cx, lines);
    if let Some(finding) = pane.failing_run(cx.run, cx.panes) {
        let values = [("verdict", wording::describe_failure(finding, catalog).into())];
        lines.paragraph(&catalog.fill("algorithm.in-that-run", &values), theme.text);
    }
    for text in coverage_notes(pane, cx) {
        lines.paragraph(&text, theme.dim);
    }
}

/// What was and was not tried, and how to ask something else.
pub fn coverage_notes(pane: &VerdictsPane, cx: PaneContext<'_>) -> Vec<String> {
    let PaneContext { catalog, run, .. } = cx;
    let is_unchanged = run.facts().injected_bugs.is_empty() && run.session().setup().program.is_none();
    let mut notes: Vec<String> = Vec::new();
    if is_unchanged && run.has_injectable_bugs() && pane.failing_run(cx.run, cx.panes).is_none() {
        notes.push(catalog.get("algorithm.no-bug-yet").into());
    }

    if let Some(verdicts) = pane.current(cx.run, cx.panes)
        && verdicts.report.error.is_none()
    {
        let report = &verdicts.report;
        let untried =
            join(report.untried_event_kinds.iter().map(|kind| catalog.format(&kind.text)), &catalog.comma());
        let values = [("sizes", Datum::texts(&report.cluster_sizes)), ("untried", untried.into())];
        notes.push(catalog.fill("algorithm.scope", &values));
    }

    notes.push(catalog.get("algorithm.search-here").into());
    notes
}
