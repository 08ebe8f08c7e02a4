//! The table of all client requests, for `show clients` and the lab's *Clients* view.
//!
//! ```text
//!   #  request  node  step  client knows         in fact
//! ✓ 1  x=1      n1    12    confirmed (index 1)
//! ✗ 2  x=2      n1    31    no reply             can never commit
//! ```

use super::attempts::{self, AttemptRow};
use crate::i18n::MessageCatalog;
use crate::i18n::text_layout::{pad, width, wrap};
use crate::model::overview::Tone;
use crate::model::{Answer, Facts, Request};
use crate::session::Session;
use crate::why::Past;

/// The blanks between two columns.
const GAP: usize = 2;
/// The columns of a row, from left to right.
const NUMBER: usize = 0;
const REQUEST: usize = 1;
const STEP: usize = 3;
const TOLD: usize = 4;
const TRUTH: usize = 5;
/// The width to which a column of text may shrink.
const MIN_TEXT_WIDTH: usize = 9;

type Cells = [String; 6];
/// The width of each column. A column of width 0 is left out.
type Widths = [usize; 6];

/// A line of the table, and whether it is good or bad news.
#[derive(Clone, Debug)]
pub(crate) struct TableLine {
    pub text: String,
    pub tone: Tone,
}

impl Session {
    /// The requests and the verdict on their replies, in lines of at most `columns` cells if that is possible.
    pub(crate) fn client_table(
        &self,
        facts: &Facts,
        columns: usize,
        catalog: &MessageCatalog,
    ) -> Vec<TableLine> {
        let rows = attempts::latest(facts, &self.fates(facts), usize::MAX);
        let mut lines = Vec::new();

        if rows.is_empty() {
            push_wrapped(&mut lines, catalog.get("clients.none"), columns, Tone::Neutral);
        } else {
            self.push_rows(&mut lines, &rows, facts, columns, catalog);
        }

        let clients = &facts.clients;
        let (mark, tone) = match clients.linearizable() {
            Some(true) => ("✓", Tone::Neutral),
            Some(false) => ("✗", Tone::Bad),
            None => ("?", Tone::Pending),
        };
        let verdict = catalog.format(&super::verdict(clients));
        let reason = catalog.format(&super::explained(clients, facts.profile.name));
        let source = catalog.get("clients.cite");
        push_wrapped(&mut lines, &format!("{mark} {verdict} {reason} [{source}]"), columns, tone);
        lines
    }

    fn push_rows(
        &self,
        lines: &mut Vec<TableLine>,
        rows: &[AttemptRow],
        facts: &Facts,
        columns: usize,
        catalog: &MessageCatalog,
    ) {
        let cells: Vec<Cells> = rows.iter().map(|row| cells_of(row, facts, catalog)).collect();
        let headings = headings(catalog);
        let widths = fit(natural_widths(&headings, &cells), columns);
        push_cells(lines, &headings, &widths, Tone::Neutral);

        let mut past = Past::new(self.history());
        let indent = " ".repeat(widths[NUMBER] + GAP);
        for (row, cells) in rows.iter().zip(&cells) {
            push_cells(lines, cells, &widths, row.tone());

            // An aborted transaction also names the reason for the No that caused it.
            let attempt = Request { answer: row.attempt.answer.clone(), ..row.request.clone() };
            let refusal = super::refusal(&attempt, facts.profile.name).map(|text| catalog.format(&text));
            let cause =
                past.reason_for_no(&attempt).map(|reason| catalog.reason(facts.profile.name, &reason));
            for note in refusal.into_iter().chain(cause) {
                for line in wrap(&note, columns.saturating_sub(indent.len())) {
                    lines.push(TableLine { text: format!("{indent}{line}"), tone: Tone::Neutral });
                }
            }
        }
    }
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
    let told = match &row.attempt.answer {
        Answer::Told(reply) if reply.done.place.is_some() => {
            catalog.format(&super::answer(&row.request, facts))
        }
        _ => row.told(catalog),
    };

    [
        format!("{mark} {}", row.number),
        row.subject(catalog),
        row.node().to_string(),
        row.attempt.sent.step.to_string(),
        told,
        row.truth(catalog).unwrap_or_default(),
    ]
}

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
fn fit(mut widths: Widths, columns: usize) -> Widths {
    if total_width(&widths) > columns {
        widths[STEP] = 0;
    }

    while total_width(&widths) > columns {
        let widest = [REQUEST, TOLD, TRUTH].into_iter().max_by_key(|column| widths[*column]).unwrap_or(TOLD);
        if widths[widest] <= MIN_TEXT_WIDTH {
            break;
        }
        widths[widest] -= 1;
    }
    widths
}

fn push_cells(lines: &mut Vec<TableLine>, cells: &Cells, widths: &Widths, tone: Tone) {
    let shown = cells.iter().zip(widths).filter(|(_, width)| **width > 0);
    let columns: Vec<(Vec<String>, usize)> =
        shown.map(|(cell, width)| (wrap(cell, *width), *width)).collect();
    let height = columns.iter().map(|(parts, _)| parts.len()).max().unwrap_or(0);

    for line in 0..height {
        let mut text = String::new();
        for (parts, width) in &columns {
            text += &pad(parts.get(line).map_or("", String::as_str), width + GAP, "");
        }
        lines.push(TableLine { text: text.trim_end().into(), tone });
    }
}

fn push_wrapped(lines: &mut Vec<TableLine>, text: &str, columns: usize, tone: Tone) {
    lines.extend(wrap(text, columns).into_iter().map(|text| TableLine { text, tone }));
}
