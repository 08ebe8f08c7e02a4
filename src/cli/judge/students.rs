//! Judges a directory of traces: those of a course, `DIR/student/test.jsonl`, or those of one program, `DIR/test.jsonl`.

use crate::cli::report::{self, CommandResult, Output};
use crate::i18n::MessageCatalog;
use crate::i18n::text_layout::width;
use crate::judge::input;
use crate::judge::problems::Severity;
use crate::judge::verdict::{self, JudgeOptions, Judgement, VerdictKind};
use crate::model::Diagnostic;
use crate::model::text::plain;
use crate::session::describe;
use crate::storage::files;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

/// The words that stand for a wrong trace in the table, each with its line in the legend.
const WORDS: [(Severity, &str, &str); 3] = [
    (Severity::Violates, "judge.cell-violates", "judge.legend-violates"),
    (Severity::Unsafe, "judge.cell-unsafe", "judge.legend-unsafe"),
    (Severity::Departs, "judge.cell-departs", "judge.legend-departs"),
];

struct Row {
    student: String,
    test: String,
    outcome: VerdictKind,
    /// The worst problem: how serious it is, the rule that it breaks and the guarantee that it violates.
    severity: Option<Severity>,
    rule: Option<&'static str>,
    guarantee: Option<&'static str>,
    place: Option<String>,
    steps: u64,
    explanation: String,
}

pub fn table(folder: &Path, json: bool, options: &JudgeOptions, catalog: &MessageCatalog) -> CommandResult {
    let mut rows = Vec::new();
    for student in entries(folder)?.into_iter().filter(|path| path.is_dir()) {
        for test in entries(&student)? {
            // A folder contains one file per node.
            let files = if test.is_dir() { entries(&test)? } else { vec![test.clone()] };
            let files: Vec<String> = files.iter().map(|file| file.display().to_string()).collect();
            if !files.is_empty() {
                rows.push(row(&student, &test, folder, &files, options, catalog));
            }
        }
    }
    let is_flat = rows.is_empty();
    if is_flat {
        for test in entries(folder)?.into_iter().filter(|path| is_trace(path)) {
            rows.push(row(folder, &test, folder, &[test.display().to_string()], options, catalog));
        }
    }
    if rows.is_empty() {
        return Err(Diagnostic::word("error.no-students", &folder.display().to_string()).into());
    }
    let is_unreadable = rows.iter().all(|row| row.outcome == VerdictKind::Unread);
    if json {
        let lines: Vec<String> = rows.iter().map(|row| row.json().to_string()).collect();
        report::print_json(&format!("[\n{}\n]\n", lines.join(",\n")))?;
    } else {
        let mut out = Output::new();
        let cells = if is_flat { list(&rows, catalog) } else { grid(&rows, catalog) };
        for line in align(&cells) {
            out.line(line);
        }
        let is_used =
            |(severity, ..): &&(Severity, _, _)| rows.iter().any(|row| row.severity == Some(*severity));
        let legend: Vec<String> =
            WORDS.iter().filter(is_used).map(|(.., key)| catalog.fill(key, &[])).collect();
        if !legend.is_empty() {
            std::iter::once(String::new()).chain(legend).for_each(|line| out.line(line));
        }
        if is_unreadable {
            let values = [("test", rows[0].test.clone().into()), ("why", rows[0].explanation.clone().into())];
            out.line(catalog.fill("judge.none-read", &values));
        }
        out.end()?;
    }
    let is_wrong = rows.iter().any(|row| matches!(row.outcome, VerdictKind::Wrong | VerdictKind::Stuck));
    Ok(ExitCode::from(if is_unreadable { 2 } else { u8::from(is_wrong) }))
}

/// Whether a file is meant to be a trace, even if it cannot be read as one.
fn is_trace(path: &Path) -> bool {
    path.is_file()
        && (path.extension().is_some_and(|it| it == "jsonl") || input::is_record(&path.display().to_string()))
}

/// The visible contents of a folder, sorted by name.
fn entries(folder: &Path) -> Result<Vec<PathBuf>, Diagnostic> {
    let failed = |error| files::io_error("error.read", &folder.display().to_string(), &error);
    let all = std::fs::read_dir(folder).map_err(failed)?;
    let mut all =
        all.map(|entry| Ok(entry.map_err(failed)?.path())).collect::<Result<Vec<_>, Diagnostic>>()?;
    all.retain(|path| !name(path).starts_with('.'));
    all.sort();
    Ok(all)
}

fn name(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().into_owned()
}

fn row(
    student: &Path,
    test: &Path,
    folder: &Path,
    files: &[String],
    options: &JudgeOptions,
    catalog: &MessageCatalog,
) -> Row {
    let known = |outcome, explanation| Row {
        student: name(student),
        test: test.file_stem().unwrap_or_default().to_string_lossy().into_owned(),
        outcome,
        severity: None,
        rule: None,
        guarantee: None,
        place: None,
        steps: 0,
        explanation,
    };
    let runs = match verdict::judge(files, options) {
        Ok(runs) => runs,
        Err(error) => {
            let diagnostic = error.map_or_else(|diagnostic| diagnostic, |note| *note.trouble);
            return known(VerdictKind::Unread, describe::diagnostic(&diagnostic, catalog));
        }
    };
    let run = &runs[verdict::worst_of(&runs)];
    let explanation = run.lines(catalog).into_iter().next().unwrap_or_default();
    // Messages must not depend on the location of the folder.
    let short = |text: String| text.replace(&folder.join("").display().to_string(), "");
    Row {
        rule: run.rule().filter(|_| run.outcome() != VerdictKind::Right),
        severity: run.severity(),
        guarantee: run.guarantee(),
        place: run.place().map(short),
        steps: runs.iter().map(|run: &Judgement| run.recording.lines()).sum(),
        ..known(run.outcome(), short(explanation))
    }
}

impl Row {
    fn json(&self) -> Value {
        json!({
            "student": self.student, "test": self.test, "verdict": self.outcome.name(), "rule": self.rule,
            "place": self.place, "steps": self.steps, "says": self.explanation,
            "severity": self.severity.map(Severity::name), "guarantee": self.guarantee,
        })
    }

    fn cell(&self, catalog: &MessageCatalog) -> String {
        let key = match WORDS.iter().find(|(severity, ..)| self.severity == Some(*severity)) {
            Some((_, key, _)) => key,
            None if self.severity.is_some() => VerdictKind::Stuck.key(),
            None => self.outcome.key(),
        };
        let word = catalog.get(key).to_string();
        if let Some((guarantee, rule)) =
            self.guarantee.zip(self.rule).filter(|(guarantee, rule)| guarantee != rule)
        {
            return format!("{word}: {guarantee} ({rule})");
        }
        let names_rule =
            [VerdictKind::Wrong, VerdictKind::Stuck, VerdictKind::Incomplete].contains(&self.outcome);
        self.rule.filter(|_| names_rule).map_or(word.clone(), |rule| format!("{word}: {rule}"))
    }
}

/// One row per test.
fn list(rows: &[Row], catalog: &MessageCatalog) -> Vec<Vec<String>> {
    let place = |row: &Row| plain(row.place.as_deref().unwrap_or_default()).into_owned();
    rows.iter().map(|row| vec![plain(&row.test).into_owned(), row.cell(catalog), place(row)]).collect()
}

/// One row per student and one column per test.
fn grid(rows: &[Row], catalog: &MessageCatalog) -> Vec<Vec<String>> {
    let mut tests: Vec<&str> = rows.iter().map(|row| row.test.as_str()).collect();
    tests.sort_unstable();
    tests.dedup();
    let mut students: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    for row in rows {
        let cells = students.entry(&row.student).or_insert_with(|| vec!["–".into(); tests.len()]);
        if let Ok(index) = tests.binary_search(&row.test.as_str()) {
            cells[index] = row.cell(catalog);
        }
    }
    let head = std::iter::once(String::new()).chain(tests.iter().map(|test| plain(test).into_owned()));
    let mut lines: Vec<Vec<String>> = vec![head.collect()];
    lines.extend(students.into_iter().map(|(name, cells)| [vec![plain(name).into_owned()], cells].concat()));
    lines
}

/// Pads the cells so that they form columns.
fn align(lines: &[Vec<String>]) -> Vec<String> {
    let widths: Vec<usize> = (0..lines.first().map_or(0, Vec::len))
        .map(|index| lines.iter().map(|line| width(&line[index])).max().unwrap_or(0))
        .collect();
    let line = |line: &Vec<String>| {
        let cells = line.iter().zip(&widths);
        let cells = cells.map(|(cell, max)| format!("{cell}{}", " ".repeat(max - width(cell))));
        cells.collect::<Vec<_>>().join("  ").trim_end().to_string()
    };
    lines.iter().map(line).collect()
}
