//! The inspector without cells: as lines for a screen reader or an exercise, and as items for a touch screen.

use super::message::FieldCells;
use super::node::Group;
use super::title;
use crate::explain::inspect::{CheckResult, Inspection, MessageReport, ValueWriter};
use crate::i18n::MessageCatalog;
use crate::model::UiText;
use crate::tui::lab::panes::Target;
use crate::tui::lab::panes::drawing::PaneContext;
use crate::tui::lab::panes::inspector::Inspector;
use crate::tui::theme::UNICODE;
use crate::tui::widgets::touch::{Item, Look};

/// The title, and a line for each field or group. Only new lines are read out, so each must make sense alone.
pub(crate) fn lines(inspection: &Inspection, catalog: &MessageCatalog) -> Vec<String> {
    let writer = ValueWriter::with_default_limit(catalog);
    let mut lines = vec![title(inspection, catalog)];

    match inspection {
        Inspection::Message(report) => {
            let rows = report.fields.iter().map(|field| FieldCells::of(field, writer));
            lines.extend(rows.map(|row| field_line(row, report, writer)));
            lines.extend(prediction(report, catalog));
        }
        Inspection::Node(report) => {
            for Group { heading, rows } in [Group::disk(report, writer), Group::memory(report, writer)] {
                let mut parts = vec![heading];
                parts.extend(rows.into_iter().map(|row| writer.labeled(row.label, row.value)));
                lines.push(parts.join("; "));
            }
        }
    }
    lines
}

fn field_line(row: FieldCells, report: &MessageReport, writer: ValueWriter<'_>) -> String {
    let own = own_with_relation(&row);
    let field = writer.labeled(row.name, row.value);
    if own.is_empty() {
        return field;
    }

    let text = UiText::plain("inspect.field-line").with("text", field).with("own", own);
    writer.catalog.format(&text.with("node", report.message.to()))
}

/// The title, and an item for each field or variable.
pub fn touch_items(target: Target, inspector: &Inspector, cx: PaneContext<'_>) -> Vec<Item> {
    let writer = ValueWriter::with_default_limit(cx.catalog);
    let inspection = inspector.inspection_of(target, cx.run, cx.selection);
    let mut items = vec![Item::text(Look::Heading, title(&inspection, cx.catalog))];

    match &*inspection {
        Inspection::Message(report) => {
            for field in &report.fields {
                let row = FieldCells::of(field, writer);
                let look = if row.check_result == CheckResult::Fails { Look::Wrong } else { Look::Plain };
                items.push(Item::text(look, field_line(row, report, writer)));
            }
            items.extend(prediction(report, cx.catalog).map(|text| Item::text(Look::Strong, text)));
        }
        Inspection::Node(report) => {
            for Group { heading, rows } in [Group::disk(report, writer), Group::memory(report, writer)] {
                items.push(Item::text(Look::Strong, heading));
                items.extend(
                    rows.into_iter().map(|row| Item::text(Look::Plain, writer.labeled(row.label, row.value))),
                );
            }
        }
    }
    items
}

fn own_with_relation(cells: &FieldCells) -> String {
    let FieldCells { receiver_value: own, relation, .. } = cells;
    match cells.check_result {
        CheckResult::Passes => format!("{own} {} {relation}", UNICODE.yes),
        CheckResult::Fails => format!("{own} {} {relation}", UNICODE.no),
        CheckResult::NotACheck if relation.is_empty() => own.clone(),
        CheckResult::NotACheck => format!("{own} ({relation})"),
    }
}

fn prediction(report: &MessageReport, catalog: &MessageCatalog) -> Option<String> {
    let prediction = report.prediction.as_ref()?;
    let mut sentences = vec![prediction.headline(catalog)];
    sentences.extend(prediction.details(catalog));
    Some(catalog.join_sentences(sentences.into_iter()))
}
