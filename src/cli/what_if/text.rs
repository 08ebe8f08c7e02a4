//! The report of `synod what-if` as text.
//!
//! The report answers two questions: is the protocol safe, and does it make progress? Each answer is a text beside a
//! label, followed by a diagram if a run has failed. A failure is printed as soon as it is final, and the rest once the
//! search has ended.

use super::table::PrintableRun;
use crate::cli::args::WhatIfArguments;
use crate::cli::judge::quoted;
use crate::cli::report::{Failure, Output, stdout_columns};
use crate::diagram::export::spelling::ascii_punctuation;
use crate::experiments::what_if::wording;
use crate::experiments::what_if::{FailingRun, SearchResult, WhatIfReport};
use crate::i18n::MessageCatalog;
use crate::model::{Datum, UiText};
use crate::util::text::join;
use crate::util::text_layout::{pad, wrap};
use strum::VariantArray;

/// The columns of a label such as "Safety", with the space after it.
const LABEL_WIDTH: usize = 10;
/// Lines are not made shorter for a narrower terminal than this.
const MIN_COLUMNS: usize = 30;

#[derive(Clone, Copy, PartialEq, Eq, VariantArray)]
enum Question {
    Safety,
    Progress,
}

impl Question {
    fn verdict(self, report: &WhatIfReport) -> &SearchResult {
        match self {
            Question::Safety => &report.safety,
            Question::Progress => &report.progress,
        }
    }

    /// The failing run to show. If the user has changed the protocol, this ignores a failure that the unchanged
    /// protocol also has, because the change did not cause it.
    fn new_failure(self, report: &WhatIfReport) -> Option<&FailingRun> {
        let failure = self.verdict(report).failing_run.as_deref()?;
        let is_unrelated = report.has_bug_or_server && failure.fails_without_change;
        if is_unrelated { None } else { Some(failure) }
    }

    fn has_new_failure(self, report: &WhatIfReport) -> bool {
        self.new_failure(report).is_some()
    }

    fn describe_verdict(self, report: &WhatIfReport, catalog: &MessageCatalog) -> String {
        match self {
            Question::Safety => wording::safety_verdict(&report.safety, catalog),
            Question::Progress => wording::progress_verdict(report, catalog),
        }
    }

    fn label_key(self) -> &'static str {
        match self {
            Question::Safety => "what-if.safety",
            Question::Progress => "what-if.progress",
        }
    }

    /// The catalog key of the sentence which says that no failure was found that needs the change.
    fn no_new_failure_key(self, report: &WhatIfReport) -> &'static str {
        match self {
            Question::Safety => "what-if.no-new-violation",
            Question::Progress if report.has_timer_bug => "what-if.ignores-clock",
            Question::Progress => "what-if.no-new-stuck",
        }
    }
}

/// Prints one report, part by part.
pub struct Printer<'a> {
    arguments: &'a WhatIfArguments,
    ascii: bool,
    catalog: &'static MessageCatalog,
    out: Output,
    /// The width of the terminal, if the output goes to one.
    columns: Option<usize>,
    /// The questions whose verdicts are not printed yet.
    unanswered: Vec<Question>,
}

impl<'a> Printer<'a> {
    pub fn new(arguments: &'a WhatIfArguments, ascii: bool, catalog: &'static MessageCatalog) -> Printer<'a> {
        let columns = stdout_columns().map(|columns| columns.max(MIN_COLUMNS));
        Printer {
            arguments,
            ascii,
            catalog,
            out: Output::new(),
            columns,
            unanswered: Question::VARIANTS.into(),
        }
    }

    /// An unanswered question whose failure is final. A verdict without a failure waits, so that failures come first.
    fn next_final_failure(&self, report: &WhatIfReport) -> Option<Question> {
        let mut questions = self.unanswered.iter().copied();
        questions.find(|question| question.verdict(report).is_final && question.has_new_failure(report))
    }

    /// Whether [`Self::print_final_failures`] would print anything.
    pub fn has_final_failure(&self, report: &WhatIfReport) -> bool {
        self.next_final_failure(report).is_some()
    }

    /// Prints the failures that are final while the search continues.
    pub fn print_final_failures(&mut self, report: &WhatIfReport) -> Result<(), Failure> {
        while let Some(question) = self.next_final_failure(report) {
            self.print_verdict(question, report)?;
        }
        Ok(())
    }

    fn print_verdict(&mut self, question: Question, report: &WhatIfReport) -> Result<(), Failure> {
        let verdict = question.verdict(report);
        let label = question.label_key();
        let description = question.describe_verdict(report, self.catalog);

        if let Some(failure) = question.new_failure(report) {
            self.print_labeled(label, &description);
            self.print_run(failure)?;
        } else if verdict.failing_run.is_some() {
            // The unchanged protocol has this failure too, so it is only mentioned below the answer.
            let answer = self
                .catalog
                .fill(question.no_new_failure_key(report), &wording::run_and_step_counts(verdict));
            self.print_labeled(label, &answer);
            self.print_indented(&description);
        } else {
            self.print_labeled(label, &description);
        }

        self.unanswered.retain(|other| *other != question);
        self.out.flush();
        Ok(())
    }

    /// Prints the remaining verdicts as far as they are known, and what was not tried. After an error, only failures
    /// are printed.
    pub fn finish(mut self, report: &WhatIfReport) -> Result<(), Failure> {
        let (failures, others): (Vec<Question>, Vec<Question>) =
            self.unanswered.iter().partition(|question| question.has_new_failure(report));
        for question in failures {
            self.print_verdict(question, report)?;
        }
        if report.error.is_none() {
            for question in others {
                self.print_verdict(question, report)?;
            }
            self.print_notes(report);
        }

        let has_shown_run = Question::VARIANTS.iter().any(|question| question.has_new_failure(report));
        let has_saved_run = self.arguments.output.is_some() && report.failing_run_to_show().is_some();
        if has_shown_run || has_saved_run {
            let lab_hint = self.lab_hint();
            self.out.line(format!("\n{lab_hint}"));
        }
        self.out.close()
    }

    /// Prints what the verdicts leave out: harmless violations, an early stop, and what was not tried.
    fn print_notes(&mut self, report: &WhatIfReport) {
        let catalog = self.catalog;
        if !Question::Safety.has_new_failure(report) {
            for note in &report.helper_invariant_violations {
                self.print_note(&catalog.format(&harmless_violation(note.guarantee, catalog)));
            }
        }
        if report.has_server_delegated_all {
            self.print_note(catalog.get("what-if.all-delegated"));
        }
        if let Some(note) = &report.no_restart_handler_note {
            self.print_note(&catalog.format(note));
        }

        if !report.is_finished() {
            self.print_note(&catalog.fill("what-if.stopped", &wording::run_and_step_counts(&report.safety)));
        }

        let mut untried: Vec<String> =
            report.untried_event_kinds.iter().map(|kind| catalog.format(&kind.text)).collect();
        untried
            .push(catalog.fill("what-if.untried-sizes", &[("sizes", Datum::texts(&report.cluster_sizes))]));
        self.print_labeled("what-if.untried", &join(untried, &catalog.comma()));
    }

    fn print_note(&mut self, text: &str) {
        self.print_labeled("what-if.note", text);
    }

    /// Says how to watch the run in the lab, and how to save it first if that has not happened.
    fn lab_hint(&self) -> String {
        let (key, file) = match &self.arguments.output {
            Some(file) => ("what-if.saved", quoted(&file.to_string_lossy())),
            None => ("what-if.watch", String::from("run.synod")),
        };

        let mut command = format!("synod lab {file}");
        for server in &self.arguments.cluster.servers {
            command += &format!(" --server {}", quoted(server));
        }
        if let Some(seconds) = self.arguments.cluster.timeout {
            command += &format!(" --timeout {seconds}");
        }
        self.catalog.fill(key, &[("line", command.into())])
    }

    /// Prints a text beside the label that has this catalog key.
    fn print_labeled(&mut self, label_key: &str, text: &str) {
        let catalog = self.catalog;
        self.print_beside(catalog.get(label_key), text);
    }

    /// Prints a text in the same column, but without a label.
    fn print_indented(&mut self, text: &str) {
        self.print_beside("", text);
    }

    fn print_beside(&mut self, label: &str, text: &str) {
        let lines = match self.columns {
            Some(columns) => wrap(text, columns - LABEL_WIDTH),
            None => vec![text.into()],
        };
        for (index, line) in lines.iter().enumerate() {
            let margin = if index == 0 { label } else { "" };
            self.out.line(format!("{}{line}", pad(margin, LABEL_WIDTH, "")));
        }
    }

    /// Prints the cluster of a failing run, its diagram and its final state.
    fn print_run(&mut self, finding: &FailingRun) -> Result<(), Failure> {
        let catalog = self.catalog;
        let run = PrintableRun::of(finding, self.ascii, catalog)?;
        self.print_indented(
            &catalog.fill("what-if.cluster", &[("line", finding.setup.versioned_cluster_command().into())]),
        );
        self.out.line("");

        self.out.write_escaped(&run.diagram);
        if run.hidden_steps > 0 {
            self.print_indented(
                &catalog.fill("what-if.more-attempts", &[("count", run.hidden_steps.into())]),
            );
        }
        self.out.line("");

        for (index, line) in run.final_node_lines.iter().enumerate() {
            let line = if self.ascii { ascii_punctuation(line) } else { line.clone() };
            if index == 0 {
                self.print_labeled("what-if.end", &line);
            } else {
                self.print_indented(&line);
            }
        }
        self.out.line("");
        Ok(())
    }
}

/// Says that a guarantee of the unchanged protocol was violated without harm.
fn harmless_violation(guarantee: &str, catalog: &MessageCatalog) -> UiText {
    match guarantee {
        "agreement" => UiText::plain("what-if.two-majorities"),
        "validity" => UiText::plain("what-if.unrequested-majority"),
        "atomicity" => UiText::plain("what-if.early-commit"),
        _ => {
            let name = String::from(catalog.get(&format!("guarantee.{guarantee}.name")));
            UiText::plain("what-if.helper").with("name", name)
        }
    }
}
