//! Prints the verdicts on a directory of traces as text.

use super::settling_command;
use super::students::{Grades, StudentVerdict};
use crate::checkers::judge::problems::Severity;
use crate::checkers::judge::settlement::OptionsForVerdict;
use crate::checkers::judge::verdict::VerdictKind;
use crate::cli::report::{self, Failure};
use crate::i18n::MessageCatalog;
use crate::util::text::escape_controls;
use crate::util::text_layout::{Alignment, table};
use std::collections::BTreeMap;

/// The catalog keys of the word that stands for a wrong trace in the table, and of its line in the legend.
struct Label {
    severity: Severity,
    cell: &'static str,
    legend: &'static str,
}

const LABELS: [Label; 3] = [
    Label {
        severity: Severity::ViolatesGuarantee,
        cell: "judge.cell-violates",
        legend: "judge.legend-violates",
    },
    Label { severity: Severity::BreaksSafetyRule, cell: "judge.cell-unsafe", legend: "judge.legend-unsafe" },
    Label {
        severity: Severity::HarmlessDeviation,
        cell: "judge.cell-departs",
        legend: "judge.legend-departs",
    },
];

/// Prints a grid of the students, a list of the loose files, a legend for their labels, notes, and the command that
/// settles the inconclusive verdicts.
pub(super) fn print(grades: &Grades, typed: &[String], catalog: &MessageCatalog) -> Result<(), Failure> {
    let Grades { rows, subfolder_row_count, skipped_files_note } = grades;
    let (students, loose_files) = rows.split_at(*subfolder_row_count);
    let mut lines = Vec::new();
    if !students.is_empty() {
        lines.extend(table(&grid(students, catalog), Alignment::Left));
    }
    if !students.is_empty() && !loose_files.is_empty() {
        lines.push(String::new());
    }
    lines.extend(table(&list(loose_files, catalog), Alignment::Left));

    let used_labels: Vec<&Label> =
        LABELS.iter().filter(|label| rows.iter().any(|row| row.severity == Some(label.severity))).collect();
    if !used_labels.is_empty() {
        lines.push(String::new());
    }
    lines.extend(used_labels.iter().map(|label| catalog.fill(label.legend, &[])));

    let settlement =
        rows.iter().filter_map(|row| row.options_for_verdict.clone()).reduce(OptionsForVerdict::and);
    let mut notes: Vec<String> = rows.iter().flat_map(|row| row.advice.clone()).collect();
    if settlement.as_ref().is_some_and(|settlement| settlement.needs_strict) {
        notes.push(catalog.fill("judge.try-strict", &[]));
    }
    notes.extend(skipped_files_note.as_ref().map(|text| catalog.format(text)));
    if !notes.is_empty() {
        lines.push(String::new());
    }
    lines.extend(notes.iter().map(|note| escape_controls(note).into_owned()));

    if let Some(settlement) = &settlement {
        lines.push(String::new());
        lines.push(catalog.fill("judge.confirm-folder", &[]));
        lines.push(format!("  {}", settling_command(settlement, typed)));
    }

    if rows.iter().all(|row| row.verdict == VerdictKind::Unchecked)
        && let Some(first) = rows.first()
    {
        let test = if first.test.is_empty() { &first.student } else { &first.test };
        let values = [("test", test.clone().into()), ("why", first.explanation.clone().into())];
        lines.push(catalog.fill("judge.none-read", &values));
    }
    report::emit_lines(&lines)
}

impl StudentVerdict {
    /// The verdict in a word, followed by the violated guarantee and the broken rule.
    fn cell(&self, catalog: &MessageCatalog) -> String {
        let key = match LABELS.iter().find(|label| self.severity == Some(label.severity)) {
            Some(label) => label.cell,
            // The only severity without a label is that of a stuck node.
            None if self.severity.is_some() => VerdictKind::Stuck.name_key(),
            None => self.verdict.name_key(),
        };
        let word = catalog.get(key);

        let Some(rule) = self.rule else { return word.into() };
        if let Some(guarantee) = self.guarantee
            && guarantee != rule
        {
            return format!("{word}: {guarantee} ({rule})");
        }
        match self.verdict {
            VerdictKind::Wrong | VerdictKind::Stuck | VerdictKind::Inconclusive => format!("{word}: {rule}"),
            VerdictKind::Correct | VerdictKind::PartlyChecked | VerdictKind::Unchecked => word.into(),
        }
    }
}

/// The cells for loose files: a line for each test, with its verdict and the location of its problem.
fn list(rows: &[StudentVerdict], catalog: &MessageCatalog) -> Vec<Vec<String>> {
    let mut lines = Vec::new();
    for row in rows {
        let location = row.problem_location.as_deref().unwrap_or_default();
        lines.push(vec![
            escape_controls(&row.test).into_owned(),
            row.cell(catalog),
            escape_controls(location).into_owned(),
        ]);
    }
    lines
}

/// The cells for a course: a line for each student and a column for each test. A dash marks a missing test.
fn grid(rows: &[StudentVerdict], catalog: &MessageCatalog) -> Vec<Vec<String>> {
    let mut tests: Vec<&str> = rows.iter().map(|row| row.test.as_str()).collect();
    tests.sort_unstable();
    tests.dedup();
    // A student who has handed in nothing needs no column beside those of the others.
    if tests.len() > 1 {
        tests.retain(|test| !test.is_empty());
    }

    let mut students: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    // Of `t1.log` and `t1.jsonl`, the worse one gets the cell.
    let mut rows: Vec<&StudentVerdict> = rows.iter().collect();
    rows.sort_by_key(|row| (row.severity, row.verdict));
    for row in rows {
        let cells = students.entry(&row.student).or_insert_with(|| vec!["–".into(); tests.len()]);
        match tests.binary_search(&row.test.as_str()) {
            Ok(index) => cells[index] = row.cell(catalog),
            Err(_) => cells.fill(row.cell(catalog)),
        }
    }

    let mut header = vec![String::new()];
    header.extend(tests.iter().map(|test| escape_controls(test).into_owned()));

    let mut lines = vec![header];
    for (student, mut cells) in students {
        cells.insert(0, escape_controls(student).into_owned());
        lines.push(cells);
    }
    lines
}
