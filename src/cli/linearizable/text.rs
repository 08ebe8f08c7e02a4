//! The output of `synod linearizable` for people: the verdict, the timeline, and the order or the failing prefix.

use super::Findings;
use crate::cli::args::LinearizableArguments;
use crate::cli::report::{CommandResult, Output};
use crate::i18n::MessageCatalog;
use crate::i18n::text_layout::wrap;
use crate::linearizability::{
    FailingPrefix, History, Limit, MAX_SEQUENTIAL, Operation, Unwritten, Verdict, Word, abbreviate,
    ascii_symbol, timeline, unwritten,
};
use crate::model::Datum;
use crate::model::text::join;
use std::io::IsTerminal;

/// The number of operations in one timeline.
const PAGE: usize = 16;
/// The width of the output if it is not a terminal.
const COLUMNS: usize = 100;
/// The most columns for an operation in a sentence or a list.
const MAX_LABEL_WIDTH: usize = 160;
/// Follows the bar of the reply that no order explains.
const MARK: &str = " ◄";

struct Printer<'a> {
    out: Output,
    catalog: &'a MessageCatalog,
    columns: usize,
    ascii: bool,
    /// The most operations to show.
    max_shown: usize,
}

pub(super) fn print(
    findings: &Findings,
    arguments: &LinearizableArguments,
    ascii: bool,
    catalog: &MessageCatalog,
) -> CommandResult {
    let size = std::io::stdout().is_terminal().then(crossterm::terminal::size).and_then(Result::ok);
    let columns =
        size.filter(|(columns, _)| *columns > 0).map_or(COLUMNS, |(columns, _)| usize::from(columns));
    let max_shown = if arguments.all { usize::MAX } else { PAGE };
    let mut printer = Printer { out: Output::new(), catalog, columns, ascii, max_shown };
    let History { operations, failed, .. } = &findings.history;
    match (&findings.verdict, &findings.sequential) {
        (Some(Verdict::Linearizable(_)), _) if operations.is_empty() => match *failed {
            0 => printer.say("linearizable.only-nemesis", &[]),
            count => printer.say("linearizable.all-failed", &[("count", count.into())]),
        },
        (Some(Verdict::Linearizable(order)), _) => {
            printer.say("linearizable.yes", &[("count", operations.len().into())]);
            printer.open_reads(findings);
            printer.valid_order(operations, order);
        }
        (Some(Verdict::NotLinearizable(prefix)), _) => {
            printer.say("linearizable.no", &describe(&prefix.operations[prefix.last]));
            printer.unwritten(&findings.history);
            printer.failing_prefix(prefix);
            printer.sequential_consistency(findings);
        }
        (None, Ok(order)) => printer.untimed(findings, order.as_deref()),
        (_, Err(Limit::Time)) => {
            printer.say("linearizable.timed-out", &[("count", arguments.timeout.into())])
        }
        _ => printer.say("linearizable.out-of-memory", &[]),
    }
    printer.out.end()
}

/// The arguments of a sentence about an operation.
fn describe(operation: &Operation) -> Vec<(&'static str, Datum)> {
    vec![
        ("client", shown(Some(&operation.client)).into()),
        ("operation", abbreviate(&operation.label(), MAX_LABEL_WIDTH).into()),
        ("line", operation.line.into()),
    ]
}

fn shown(value: Option<&str>) -> String {
    abbreviate(&Word(value).to_string(), MAX_LABEL_WIDTH)
}

impl Printer<'_> {
    fn untimed(&mut self, findings: &Findings, order: Option<&[usize]>) {
        let operations = &findings.history.operations;
        let Some(order) = order else {
            self.say("linearizable.untimed-no", &[]);
            self.unwritten(&findings.history);
            return self.say("linearizable.untimed-no-note", &[]);
        };
        self.say("linearizable.untimed-yes", &[("count", operations.len().into())]);
        self.open_reads(findings);
        self.say("linearizable.untimed-order", &[]);
        self.list(operations, order);
        self.say("linearizable.untimed-yes-note", &[]);
    }

    fn open_reads(&mut self, findings: &Findings) {
        for read in &findings.open_reads {
            let mut arguments = describe(&findings.history.operations[read.index]);
            arguments.push((
                "results",
                join(read.values.iter().map(|value| shown(value.as_deref())), ", ").into(),
            ));
            self.say(
                if read.is_complete { "linearizable.may-return" } else { "linearizable.may-return-some" },
                &arguments,
            );
        }
        if findings.open_reads.len() > 1 {
            self.say("linearizable.each-alone", &[]);
        }
    }

    fn unwritten(&mut self, history: &History) {
        let Some(Unwritten { operation, key, value }) = unwritten(history) else { return };
        let has_one_key = history.operations.iter().flat_map(Operation::steps).all(|(other, _)| other == key);
        let keeps_quotes = value.as_ref().is_some_and(|value| value.starts_with('"'));
        let value = shown(value.as_deref());
        let option = if has_one_key { value.clone() } else { format!("{}={value}", shown(Some(key))) };
        let arguments = [("found", value.into()), ("line", operation.line.into()), ("option", option.into())];
        self.say(
            if keeps_quotes { "linearizable.unwritten-string" } else { "linearizable.unwritten" },
            &arguments,
        );
    }

    fn valid_order(&mut self, history: &[Operation], order: &[usize]) {
        let mut is_omitted = vec![true; history.len()];
        order.iter().for_each(|index| is_omitted[*index] = false);
        let omitted = (0..history.len()).filter(|index| is_omitted[*index]);
        let shown: Vec<usize> = order.iter().copied().chain(omitted).take(self.max_shown).collect();
        for page in shown.chunks(PAGE) {
            let mut rows = page.to_vec();
            rows.sort_by_key(|index| (history[*index].start, *index));
            let included = page.iter().filter(|index| !is_omitted[**index]);
            let dots: Vec<usize> =
                included.filter_map(|index| rows.iter().position(|row| row == index)).collect();
            self.timeline(history, &rows, &dots, None);
        }
        self.line("");
        if !order.is_empty() {
            self.say("linearizable.order", &[]);
            self.list(history, &order[..order.len().min(self.max_shown)]);
        }
        if order.len() < history.len() {
            self.say("linearizable.omitted", &[("count", (history.len() - order.len()).into())]);
        }
        if shown.len() < history.len() {
            self.say("linearizable.first-only", &[("count", shown.len().into())]);
        }
        self.say("linearizable.also-sequential", &[]);
    }

    fn failing_prefix(&mut self, prefix: &FailingPrefix) {
        let (operations, last) = (&prefix.operations, &prefix.operations[prefix.last]);
        // The most recent operations are the likeliest to matter.
        let mut shown: Vec<usize> = (0..operations.len()).collect();
        shown.sort_by_key(|index| {
            (operations[*index].end.unwrap_or(operations[*index].start), *index == prefix.last)
        });
        shown.drain(..operations.len().saturating_sub(self.max_shown));
        shown.sort_unstable();
        for page in shown.chunks(PAGE) {
            self.timeline(operations, page, &[], Some(prefix.last));
        }
        self.line("");
        let key = match (prefix.is_shortest, prefix.has_all_keys) {
            (true, false) => "linearizable.shortest",
            (true, true) => "linearizable.shortest-all-keys",
            (false, _) => "linearizable.not-shortest",
        };
        let time = last.times().1.map(|end| end.to_string());
        self.say(key, &[("count", operations.len().into()), ("time", time.into())]);
        if operations.iter().any(|operation| operation.end.is_none()) {
            self.say("linearizable.pending", &[]);
        }
        if shown.len() < operations.len() {
            self.say("linearizable.last-only", &[("count", shown.len().into())]);
        }
    }

    fn sequential_consistency(&mut self, findings: &Findings) {
        self.line("");
        match &findings.sequential {
            Ok(Some(order)) => {
                self.say("linearizable.sequential", &[]);
                self.list(&findings.history.operations, order);
            }
            Ok(None) => self.say("linearizable.not-sequential", &[]),
            Err(Limit::States) => {
                self.say("linearizable.sequential-skipped", &[("most", MAX_SEQUENTIAL.into())])
            }
            Err(Limit::Time | Limit::Memory) => self.say("linearizable.sequential-undecided", &[]),
        }
    }

    /// Draws the operations `rows`, each after its line number. `dots` are positions in `rows`, in a valid order.
    fn timeline(&mut self, operations: &[Operation], rows: &[usize], dots: &[usize], marked: Option<usize>) {
        let page: Vec<Operation> = rows.iter().map(|index| operations[*index].clone()).collect();
        let digits = page.iter().map(|operation| operation.line).max().unwrap_or(0).to_string().len();
        let mut lines = timeline(&page, dots, self.columns.saturating_sub(digits + 2)).into_iter();
        self.line(&format!("\n{:digits$}  {}", "", lines.next().unwrap_or_default()));
        for (index, line) in rows.iter().zip(lines) {
            let mark = if marked == Some(*index) { MARK } else { "" };
            self.line(&format!("{:>digits$}: {line}{mark}", operations[*index].line));
        }
    }

    fn list(&mut self, history: &[Operation], order: &[usize]) {
        let digits = order.len().to_string().len();
        for (index, position) in order.iter().zip(1_usize..) {
            let operation = &history[*index];
            let label = abbreviate(
                &format!("{} {}", Word(Some(&operation.client)), operation.label()),
                MAX_LABEL_WIDTH,
            );
            let line = self.catalog.fill("linearizable.line", &[("line", operation.line.into())]);
            self.line(&format!("  {position:>digits$}. {label}  {line}"));
        }
    }

    fn say(&mut self, key: &str, values: &[(&'static str, Datum)]) {
        wrap(&self.catalog.fill(key, values), self.columns).iter().for_each(|line| self.line(line));
    }

    fn line(&mut self, text: &str) {
        match self.ascii {
            true => self.out.line(text.chars().map(ascii_symbol).collect::<String>()),
            false => self.out.line(text),
        }
    }
}
