//! A message in the inspector: a table of its fields, and below it the prediction.

use super::{GAP, cell, hanging};
use crate::explain::inspect::{CheckResult, DeliveryPrediction, FieldRow, MessageReport, ValueWriter};
use crate::i18n::MessageCatalog;
use crate::tui::theme::Theme;
use crate::tui::widgets::paint::{TextRows, widest};
use crate::util::text_layout::width;
use ratatui::style::Style;
use ratatui::text::{Line, Span};

/// A longer value pushes the rest of its own row to the right, and does not widen its column.
const MAX_VALUE_WIDTH: usize = 12;
/// A check mark or a cross, and a blank.
const MARK_WIDTH: usize = 2;

/// The texts of one field. Those of a missing comparison are empty.
pub(super) struct FieldCells {
    pub name: String,
    pub value: String,
    pub receiver_value: String,
    pub check_result: CheckResult,
    pub relation: String,
}

impl FieldCells {
    pub fn of(field: &FieldRow, writer: ValueWriter<'_>) -> FieldCells {
        let comparison = field.comparison.as_ref();
        let result = comparison.and_then(|comparison| comparison.result.as_ref());
        FieldCells {
            name: field.name.clone(),
            value: writer.value(&field.value),
            receiver_value: comparison
                .map_or_default(|comparison| writer.variable(&comparison.receiver_variable)),
            check_result: result.map_or(CheckResult::NotACheck, |(mark, _)| *mark),
            relation: result.map_or_default(|(_, relation)| writer.catalog.format(relation)),
        }
    }
}

/// The widths of the columns, each with its gap.
struct Widths {
    name: usize,
    value: usize,
    own: usize,
    /// The room that is left for a relation. One that does not fit is put into words only if its check fails.
    relation: usize,
}

impl Widths {
    fn of(rows: &[FieldCells], heading: &str, columns: usize) -> Widths {
        let name = widest(rows.iter().map(|row| &row.name)) + GAP;

        let aligned =
            rows.iter().filter(|row| !row.receiver_value.is_empty() && width(&row.value) <= MAX_VALUE_WIDTH);
        let below_heading = width(heading).saturating_sub(name);
        let value = widest(aligned.map(|row| &row.value)).max(below_heading) + GAP;

        let checked = rows.iter().filter(|row| !row.relation.is_empty());
        let own = widest(checked.map(|row| &row.receiver_value)) + GAP;
        Widths { name, value, own, relation: columns.saturating_sub(name + value + own + MARK_WIDTH) }
    }
}

/// The table, and the prediction with at most this many sentences of detail.
pub(super) fn lines(
    report: &MessageReport,
    columns: usize,
    max_details: usize,
    writer: ValueWriter<'_>,
    theme: Theme,
) -> Vec<Line<'static>> {
    let catalog = writer.catalog;
    let rows: Vec<FieldCells> = report.fields.iter().map(|field| FieldCells::of(field, writer)).collect();
    let says = catalog.get("inspect.message-says");
    let widths = Widths::of(&rows, says, columns);

    let mut lines = Vec::new();
    if rows.iter().any(|row| !row.receiver_value.is_empty()) {
        let has = catalog.fill("inspect.receiver-has", &[("node", report.message.to().into())]);
        lines.push(Line::styled(cell(says, widths.name + widths.value) + &has, theme.dim));
    }
    for row in &rows {
        lines.extend(field_lines(row, &widths, columns, theme));
    }

    if let Some(prediction) = &report.prediction {
        let mut text = TextRows::new(columns);
        text.spans(&prediction_spans(prediction, max_details, catalog, theme));
        lines.push(Line::default());
        lines.extend(text.into_lines());
    }
    lines
}

fn field_lines(row: &FieldCells, widths: &Widths, columns: usize, theme: Theme) -> Vec<Line<'static>> {
    let (symbol, style) = match row.check_result {
        CheckResult::Passes => (theme.glyphs.yes, theme.good()),
        CheckResult::Fails => (theme.glyphs.no, theme.bad),
        CheckResult::NotACheck => (" ", theme.dim),
    };
    let relation = (format!("{symbol} {}", row.relation), style.not_bold());
    let value_style = if row.check_result == CheckResult::Fails { theme.bad } else { theme.strong };

    let is_fitting = width(&row.relation) <= widths.relation;
    let mut spans = vec![(cell(&row.value, widths.value), value_style)];
    if is_fitting && !row.relation.is_empty() {
        spans.extend([(cell(&row.receiver_value, widths.own), theme.text), relation.clone()]);
    } else if row.check_result == CheckResult::Passes {
        spans.extend([(row.receiver_value.clone(), theme.text), (format!(" {symbol}"), style)]);
    } else {
        spans.push((row.receiver_value.clone(), theme.text));
    }

    let mut lines = hanging(Span::styled(cell(&row.name, widths.name), theme.text), &spans, columns);
    if row.check_result == CheckResult::Fails && !is_fitting {
        lines.extend(hanging(Span::raw(" ".repeat(GAP)), &[relation], columns));
    }
    lines
}

fn prediction_spans(
    prediction: &DeliveryPrediction,
    max_details: usize,
    catalog: &MessageCatalog,
    theme: Theme,
) -> [(String, Style); 2] {
    let headline = prediction.headline(catalog);
    let details = prediction.details(catalog).into_iter().take(max_details);

    // The language decides whether a blank separates two sentences.
    let paragraph = catalog.join_sentences(std::iter::once(headline.clone()).chain(details));
    let rest = paragraph.strip_prefix(&headline).unwrap_or_default().into();

    let style = if prediction.breaks_rule_or_guarantee() { theme.bad } else { theme.strong };
    [(headline, style), (rest, theme.text)]
}
