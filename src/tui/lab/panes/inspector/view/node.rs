//! A node in the inspector: what it has on disk, and beside or below that what it has in memory.

use super::{GAP, cell, hanging};
use crate::explain::inspect::{NodeReport, ValueWriter, Variable};
use crate::tui::theme::Theme;
use crate::tui::widgets::paint::widest;
use ratatui::text::{Line, Span};

/// The width from which the two groups stand side by side.
const SIDE_BY_SIDE_WIDTH: usize = 70;
/// The memory starts no further right than this.
const MAX_DISK_WIDTH: usize = 56;

/// The disk or the memory, in words.
pub(super) struct Group {
    pub heading: String,
    pub rows: Vec<Row>,
}

pub(super) struct Row {
    pub label: String,
    pub value: String,
    condition: Condition,
}

#[derive(Clone, Copy)]
enum Condition {
    Intact,
    /// It should be on disk, and is not.
    Unsaved,
    Lost,
}

impl Row {
    fn of(variable: &Variable, condition: Condition, writer: ValueWriter<'_>) -> Row {
        let catalog = writer.catalog;
        let value = writer.value(&variable.value);
        let value = match condition {
            Condition::Intact => value,
            Condition::Unsaved => catalog.fill("inspect.unsaved", &[("text", value.into())]),
            Condition::Lost => catalog.get("inspect.lost").into(),
        };
        Row { label: catalog.format(&variable.label), value, condition }
    }
}

impl Group {
    pub fn disk(report: &NodeReport, writer: ValueWriter<'_>) -> Group {
        let rows = report.on_disk.iter().map(|variable| Row::of(variable, Condition::Intact, writer));
        Group { heading: writer.catalog.get("inspect.on-disk").into(), rows: rows.collect() }
    }

    pub fn memory(report: &NodeReport, writer: ValueWriter<'_>) -> Group {
        let condition = if report.is_up { Condition::Intact } else { Condition::Lost };
        let unsaved =
            report.not_persisted.iter().map(|variable| Row::of(variable, Condition::Unsaved, writer));
        let volatile = report.in_memory.iter().map(|variable| Row::of(variable, condition, writer));
        let rows: Vec<Row> = unsaved.chain(volatile).collect();

        let key = if rows.is_empty() {
            "inspect.nothing-in-memory"
        } else if report.is_up {
            "inspect.in-memory"
        } else {
            "inspect.memory-lost"
        };
        Group { heading: writer.catalog.get(key).into(), rows }
    }

    fn lines(&self, columns: usize, theme: Theme) -> Vec<Line<'static>> {
        let label_width = widest(self.rows.iter().map(|row| &row.label)) + GAP;
        let mut lines = vec![Line::from(Span::styled(self.heading.clone(), theme.accent))];

        for row in &self.rows {
            let (label_style, value_style) = match row.condition {
                Condition::Intact => (theme.text, theme.strong),
                Condition::Unsaved => (theme.text, theme.bad),
                Condition::Lost => (theme.dim, theme.bad.not_bold()),
            };
            let label = Span::styled(cell(&row.label, label_width), label_style);
            lines.extend(hanging(label, &[(row.value.clone(), value_style)], columns));
        }
        lines
    }
}

pub(super) fn lines(
    report: &NodeReport,
    columns: usize,
    writer: ValueWriter<'_>,
    theme: Theme,
) -> Vec<Line<'static>> {
    let disk = Group::disk(report, writer);
    let memory = Group::memory(report, writer);
    if columns < SIDE_BY_SIDE_WIDTH {
        return [disk.lines(columns, theme), vec![Line::default()], memory.lines(columns, theme)].concat();
    }

    let disk_width = (columns / 2).min(MAX_DISK_WIDTH);
    let mut lines = disk.lines(disk_width - GAP, theme);
    let right_lines = memory.lines(columns - disk_width, theme);
    lines.resize(lines.len().max(right_lines.len()), Line::default());

    for (line, right) in lines.iter_mut().zip(right_lines) {
        line.push_span(" ".repeat(disk_width.saturating_sub(line.width())));
        line.spans.extend(right.spans);
    }
    lines
}
