//! The table of all client requests, for `show clients` and the lab's *Clients* view.
//!
//! ```text
//!   #  request  node  step  client knows         in fact
//! ✓ 1  x=1      n1    12    confirmed (index 1)
//! ✗ 2  x=2      n1    31    no reply             can never commit
//! ```

use super::attempts::{self, AttemptRow};
use crate::explain::why::CausalHistory;
use crate::i18n::MessageCatalog;
use crate::model::overview::Tone;
use crate::model::{Facts, RequestStatus};
use crate::session::Session;
use crate::util::text_layout::{pad, shrink_columns, width, wrap};

/// The blanks between two columns.
const GAP: usize = 2;

// The indexes of the columns that get special treatment. The node is in column 2.
const NUMBER: usize = 0;
const REQUEST: usize = 1;
const STEP: usize = 3;
const KNOWLEDGE: usize = 4;
const TRUTH: usize = 5;
const COLUMN_COUNT: usize = 6;

/// The width to which a column of text may shrink.
const MIN_TEXT_WIDTH: usize = 9;

/// The text in each column of a row.
type Cells = [String; COLUMN_COUNT];
/// The width of each column. A column of width 0 is left out.
type Widths = [usize; COLUMN_COUNT];

/// A line of the table, and whether it is good or bad news.
#[derive(Clone, Debug)]
pub(crate) struct TableLine {
    pub text: String,
    pub tone: Tone,
}

impl Session {
    /// The requests and the verdict on their replies, in lines of at most `max_width` cells if that is possible.
    pub(crate) fn client_table(
        &self,
        facts: &Facts,
        max_width: usize,
        catalog: &MessageCatalog,
    ) -> Vec<TableLine> {
        let rows = attempts::latest_attempts(facts, &self.fates(facts), usize::MAX);
        let mut lines = if rows.is_empty() {
            wrapped(catalog.get("clients.none"), max_width, Tone::Neutral)
        } else {
            self.row_lines(&rows, facts, max_width, catalog)
        };

        lines.extend(verdict_lines(facts, max_width, catalog));
        lines
    }

    /// The headings and the rows. Below a rejected request are the reasons for the rejection.
    fn row_lines(
        &self,
        rows: &[AttemptRow],
        facts: &Facts,
        max_width: usize,
        catalog: &MessageCatalog,
    ) -> Vec<TableLine> {
        let cells: Vec<Cells> = rows.iter().map(|row| cells_of(row, facts, catalog)).collect();
        let headings = headings(catalog);
        let widths = fit(natural_widths(&headings, &cells), max_width);

        let mut lines = Vec::new();
        push_cells(&mut lines, &headings, &widths, Tone::Neutral);

        let mut past = CausalHistory::new(self.history());
        let indent = " ".repeat(widths[NUMBER] + GAP);
        for (row, cells) in rows.iter().zip(&cells) {
            push_cells(&mut lines, cells, &widths, row.tone());

            for reason in rejection_reasons(row, facts.profile.name, &mut past, catalog) {
                for line in wrap(&reason, max_width.saturating_sub(indent.len())) {
                    lines.push(TableLine { text: format!("{indent}{line}"), tone: Tone::Neutral });
                }
            }
        }
        lines
    }
}

/// Why an attempt was rejected. An aborted transaction also names the reason for the No that caused it.
fn rejection_reasons(
    row: &AttemptRow,
    protocol: &str,
    past: &mut CausalHistory<'_>,
    catalog: &MessageCatalog,
) -> Vec<String> {
    let request = row.as_request();
    let mut reasons = Vec::new();
    if let Some(refusal) = super::refusal(&request, protocol) {
        reasons.push(catalog.format(&refusal));
    }
    if let Some(cause) = past.reason_for_no_vote(&request) {
        reasons.push(catalog.reason(protocol, &cause));
    }
    reasons
}

/// The paragraph below the table, which says whether the replies are linearizable, and why.
fn verdict_lines(facts: &Facts, max_width: usize, catalog: &MessageCatalog) -> Vec<TableLine> {
    let clients = &facts.clients;
    let (mark, tone) = match clients.linearizable() {
        Some(true) => ("✓", Tone::Neutral),
        Some(false) => ("✗", Tone::Bad),
        None => ("?", Tone::Pending),
    };

    let verdict = catalog.format(&super::verdict(clients));
    let reason = catalog.format(&super::verdict_explanation(clients, facts.profile.name));
    let source = catalog.get("clients.cite");
    wrapped(&format!("{mark} {verdict} {reason} [{source}]"), max_width, tone)
}

fn headings(catalog: &MessageCatalog) -> Cells {
    [
        String::new(),
        catalog.get("fate.column-request").into(),
        catalog.get("fate.column-node").into(),
        catalog.get("fate.column-step").into(),
        catalog.get("fate.column-told").into(),
        catalog.get("fate.column-truth").into(),
    ]
}

fn cells_of(row: &AttemptRow, facts: &Facts, catalog: &MessageCatalog) -> Cells {
    let mark = match row.tone() {
        Tone::Good => "✓",
        Tone::Bad => "✗",
        _ => "?",
    };

    // The table has room for the index of a confirmed write.
    let knowledge = match &row.attempt.status {
        RequestStatus::Acknowledged(reply) if reply.result.index.is_some() => {
            catalog.format(&super::status_text(&row.request, facts))
        }
        _ => row.client_knowledge(catalog),
    };

    [
        format!("{mark} {}", row.number),
        row.request_label(catalog),
        facts.names.of(row.node()).into(),
        row.attempt.sent_at.step.to_string(),
        knowledge,
        row.actual_outcome(catalog).unwrap_or_default(),
    ]
}

/// The widths at which no cell wraps. A column whose cells are all empty is left out.
fn natural_widths(headings: &Cells, rows: &[Cells]) -> Widths {
    std::array::from_fn(|column| {
        let widest = rows.iter().map(|cells| width(&cells[column])).max().unwrap_or(0);
        if widest == 0 { 0 } else { widest.max(width(&headings[column])) }
    })
}

fn total_width(widths: &Widths) -> usize {
    let with_gaps: usize = widths.iter().filter(|width| **width > 0).map(|width| width + GAP).sum();
    with_gaps - GAP
}

/// Makes a table narrower: first without the steps, then by wrapping its widest texts.
fn fit(mut widths: Widths, max_width: usize) -> Widths {
    if total_width(&widths) > max_width {
        widths[STEP] = 0;
    }

    let mut minimums = widths;
    for column in [REQUEST, KNOWLEDGE, TRUTH] {
        minimums[column] = MIN_TEXT_WIDTH;
    }
    let gaps = total_width(&widths) - widths.iter().sum::<usize>();
    shrink_columns(&mut widths, &minimums, max_width.saturating_sub(gaps));
    widths
}

/// Adds a row, which takes as many lines as its tallest cell after wrapping.
fn push_cells(lines: &mut Vec<TableLine>, cells: &Cells, widths: &Widths, tone: Tone) {
    let mut wrapped_cells = Vec::new();
    for (cell, &width) in cells.iter().zip(widths) {
        if width > 0 {
            wrapped_cells.push((wrap(cell, width), width));
        }
    }

    let height = wrapped_cells.iter().map(|(cell_lines, _)| cell_lines.len()).max().unwrap_or(0);
    for index in 0..height {
        let mut text = String::new();
        for (cell_lines, width) in &wrapped_cells {
            let part = cell_lines.get(index).map_or("", String::as_str);
            text += &pad(part, width + GAP, "");
        }
        lines.push(TableLine { text: text.trim_end().into(), tone });
    }
}

fn wrapped(text: &str, max_width: usize, tone: Tone) -> Vec<TableLine> {
    wrap(text, max_width).into_iter().map(|text| TableLine { text, tone }).collect()
}
