//! `synod learn QUESTION --plain`, which prints the figures and the conclusion of a trade-off.

use super::report::{self, CommandResult};
use crate::experiments::tradeoffs::{Fault, Figure, FinishedRun, Question, seconds};
use crate::i18n::MessageCatalog;
use crate::model::UiText;
use crate::util::text_layout::{Alignment, table, wrap};

pub(super) fn print(question: &Question, catalog: &MessageCatalog) -> CommandResult {
    let language = catalog.language;
    let experiment = question.experiment();
    let records = experiment.run_both();

    let mut lines = vec![question.title.get(language).to_string()];
    lines.push(format!("  {}", catalog.format(&experiment.workload())));
    for fault in &experiment.faults {
        lines.push(format!(
            "  {} s  {}",
            seconds(fault.at),
            Fault::joint_label(&[*fault], &records, catalog)
        ));
    }

    let shown = question.shown_figures(&experiment);
    for (name, record) in question.design_names(&experiment, catalog).into_iter().zip(&records) {
        lines.extend([String::new(), name]);
        lines.extend(figure_lines(&shown, record, catalog));
    }

    lines.push(String::new());
    if let Some(conclusion) = question.conclusion(&experiment, &records, language) {
        for paragraph in [conclusion.headline, conclusion.explanation, conclusion.caveat] {
            match report::stdout_columns() {
                Some(columns) => lines.extend(wrap(&paragraph, columns)),
                None => lines.push(paragraph),
            }
        }
    }
    let lesson = UiText::plain("tradeoffs.plain-lesson").with("name", question.lesson.clone());
    lines.extend([String::new(), catalog.format(&lesson)]);
    report::print(lines.join("\n") + "\n")
}

fn figure_lines(shown: &[Figure], record: &FinishedRun, catalog: &MessageCatalog) -> Vec<String> {
    let figures = &record.figures;
    let mut rows: Vec<_> =
        shown.iter().map(|figure| vec![figure.label(figures, catalog), figure.value(figures)]).collect();
    let outages = record.outages.iter().map(|(outage, span)| (outage.name_key(), span));
    let gaps = figures.gaps.iter().map(|gap| ("tradeoffs.mark-gap", gap));
    rows.extend(outages.chain(gaps).map(|(key, span)| vec![catalog.get(key).into(), span.describe(catalog)]));

    table(&rows, Alignment::Left).iter().map(|line| format!("  {line}")).collect()
}
