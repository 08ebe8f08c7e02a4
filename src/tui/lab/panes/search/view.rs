//! The progress of a search, or the run that it has found.

use super::SearchTask;
use crate::tui::lab::panes::drawing::PaneContext;
use crate::tui::widgets::paint::{TextRows, widest};
use crate::util::text_layout::{cut, pad};
use ratatui::text::Line;

/// The progress or the result of a search. The last line names the keys.
pub fn search_lines(cx: PaneContext<'_>, task: &SearchTask, columns: usize) -> Vec<Line<'static>> {
    let PaneContext { theme, catalog, .. } = cx;
    let mut rows = TextRows::new(columns);
    add_search_state(cx, task, &mut rows);
    if task.expects_no_result && !task.has_found() {
        rows.paragraph(catalog.get("finder.in-vain"), theme.text);
    }

    let keys = if task.search.is_some() {
        "finder.keys-searching"
    } else if task.has_found() {
        "finder.keys-found"
    } else {
        "finder.keys-over"
    };
    rows.paragraph(&theme.spell_arrows(catalog.get(keys)), theme.strong);
    rows.into_lines()
}

/// Says whether a search has failed, is still running, has timed out, has found nothing, or has found a run.
fn add_search_state(cx: PaneContext<'_>, task: &SearchTask, rows: &mut TextRows) {
    let PaneContext { theme, catalog, .. } = cx;
    let report = &task.report;
    let seconds = format!("{:.1}", task.elapsed.as_secs_f64());
    let progress = catalog
        .fill("finder.progress", &[("states", report.states_seen.into()), ("seconds", seconds.into())]);
    let has_ended_by_itself = report.progress.end.is_some();

    if let Some(error) = &report.error {
        rows.paragraph(&catalog.diagnostic(error), theme.bad);
    } else if task.search.is_some() {
        rows.paragraph(&progress, theme.text);
        let values = [("moment", task.moment.into()), ("bounds", report.describe_bounds(catalog))];
        rows.paragraph(&catalog.fill("finder.from", &values), theme.dim);
    } else if !has_ended_by_itself {
        let timed_out = catalog.fill("finder.late", &[("seconds", task.elapsed.as_secs().into())]);
        rows.paragraph(&timed_out, theme.strong);
        rows.paragraph(&report.describe_coverage(catalog), theme.dim);
    } else if !task.has_found() {
        rows.paragraph(&format!("{} {}", theme.glyphs.wait, report.result_sentence(catalog)), theme.strong);
        for text in report.describe_end(catalog).iter() {
            rows.paragraph(text, theme.dim);
        }
    } else {
        rows.paragraph(&format!("{} {}", theme.glyphs.yes, report.result_sentence(catalog)), theme.strong);
        add_found_run(cx, task, rows);
        rows.paragraph(&progress, theme.dim);
    }
}

/// Adds the numbered commands of the run that a search found, as many in a row as fit.
fn add_found_run(cx: PaneContext<'_>, task: &SearchTask, rows: &mut TextRows) {
    let numbered = task.report.found_run.iter().enumerate();
    let commands: Vec<String> =
        numbered.map(|(index, line)| format!("{:>3} {}", index + 1, cx.catalog.names().show(line))).collect();
    let columns = rows.columns;
    let per_row = (columns / (widest(&commands) + 2)).max(1);

    for chunk in commands.chunks(per_row) {
        let text: String =
            chunk.iter().map(|command| pad(command, columns / per_row, cx.theme.glyphs.more)).collect();
        rows.paragraph(cut(&text, columns, "").trim_end(), cx.theme.text);
    }
}

pub fn search_title(cx: PaneContext<'_>, task: &SearchTask) -> String {
    cx.catalog.fill("finder.title", &[("what", task.text.clone().into())])
}
