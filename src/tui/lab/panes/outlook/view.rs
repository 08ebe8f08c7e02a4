//! The text of the outlook.

use super::OutlookPane;
use crate::search::exact::ExactOutlook;
use crate::session::outlook::{describe_coverage, describe_outcome, summary, verdicts, why_not_exact};
use crate::tui::lab::panes::drawing::PaneContext;
use crate::tui::lab::panes::{Pane, Target};
use crate::tui::widgets::paint::TextRows;
use ratatui::text::Line;

/// The selected row of the outlook, while the pane has the focus.
fn selected_row(pane: &OutlookPane, cx: PaneContext<'_>) -> Option<usize> {
    if cx.panes.focus() == Pane::Outlook { pane.selected_row(cx.run) } else { None }
}

/// The outcomes, a sentence each; then a summary, and how much was searched.
pub(crate) fn add_outlook(pane: &OutlookPane, cx: PaneContext<'_>, rows: &mut TextRows) {
    let PaneContext { theme, catalog, .. } = cx;
    let why_inexact = match pane.exact_outlook(cx.run) {
        Some(Ok(exact)) => return add_exact_outlook(pane, cx, exact, rows),
        Some(Err(reason)) => why_not_exact(*reason),
        None => None,
    };
    let Some(outlook) = pane.outlook(cx.run) else { return rows.push(Line::from(theme.glyphs.more)) };

    let selected = selected_row(pane, cx);
    for index in 0..outlook.outcomes.len() {
        rows.click_target = Some(Target::OutlookRow { index });
        let style = if selected == Some(index) { theme.highlight } else { theme.text };
        rows.paragraph(&describe_outcome(outlook, index, catalog), style);
    }
    rows.click_target = None;

    for text in summary(outlook).iter() {
        rows.paragraph(&catalog.format(text), theme.strong);
    }
    if let Some(text) = why_inexact {
        rows.paragraph(&catalog.format(&text), theme.dim);
    }
    for text in describe_coverage(outlook, catalog).iter() {
        rows.paragraph(text, theme.dim);
    }
}

/// The verdict of each entry or value, with the reason below it.
fn add_exact_outlook(pane: &OutlookPane, cx: PaneContext<'_>, exact: &ExactOutlook, rows: &mut TextRows) {
    let PaneContext { theme, catalog, .. } = cx;
    let selected = selected_row(pane, cx);
    if let Some(text) = verdicts::omitted_prefix_row(exact) {
        rows.paragraph(&catalog.format(&text), theme.dim);
    }
    for (index, finding) in verdicts::listed_verdicts(exact).iter().enumerate() {
        rows.click_target = Some(Target::OutlookRow { index });
        let (start, reason) = verdicts::row(finding, catalog);
        rows.paragraph(start.trim_end(), if selected == Some(index) { theme.highlight } else { theme.text });
        if !reason.is_empty() {
            rows.hanging_paragraph("  ", &reason, theme.dim);
        }
    }
    rows.click_target = None;

    rows.paragraph(&catalog.format(&verdicts::footnote(exact)), theme.dim);
    if let Some(text) = cx.run.facts().why_no_majority() {
        rows.paragraph(&catalog.format(&text), theme.dim);
    }
}
