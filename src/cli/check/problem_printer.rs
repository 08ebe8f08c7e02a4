//! Formats a fault in a lesson file the way a compiler does: the location and the message, then the source line with a
//! caret under the column, and then any evidence.

use crate::cli::{env_var, report};
use crate::teaching::lesson::file::{LessonFile, LessonProblem};
use crate::tui::terminal;
use crate::util::text::{clip, escape_controls};
use crate::util::text_layout::{cut, width};
use std::io::IsTerminal;

/// The width if the terminal's is unknown.
const DEFAULT_COLUMNS: usize = 100;
const MIN_COLUMNS: usize = 40;
const MAX_COLUMNS: usize = 200;
/// The maximum length of a printed message or value, in characters.
const MAX_CHARS: usize = 600;
const ELLIPSIS: &str = "...";

// The ANSI codes of text styles.
const BOLD: &str = "1";
const BOLD_RED: &str = "1;31";
const BOLD_YELLOW: &str = "1;33";
const BLUE: &str = "34";

/// Only an error makes a lesson invalid.
#[derive(Clone, Copy)]
pub enum Severity {
    Error,
    Warning,
}

impl Severity {
    fn style(self) -> &'static str {
        match self {
            Severity::Error => BOLD_RED,
            Severity::Warning => BOLD_YELLOW,
        }
    }
}

/// Formats faults for the colors and the width that standard error has.
#[derive(Clone, Copy)]
pub struct ProblemPrinter {
    has_colors: bool,
    columns: usize,
}

impl ProblemPrinter {
    /// A printer for the terminal of standard error, or for plain text if there is none.
    pub fn for_stderr(no_color: bool) -> ProblemPrinter {
        let size = if std::io::stderr().is_terminal() { terminal::size().ok() } else { None };
        let columns = match size {
            Some((columns, _rows)) => usize::from(columns).clamp(MIN_COLUMNS, MAX_COLUMNS),
            None => DEFAULT_COLUMNS,
        };

        let wants_colors = !no_color && env_var("NO_COLOR").is_none();
        ProblemPrinter { has_colors: wants_colors && report::stderr_takes_escape_codes(), columns }
    }

    /// The lines that report a fault in a file.
    pub fn format(
        self,
        file_name: &str,
        file: &LessonFile,
        problem: &LessonProblem,
        message: &str,
        severity: Severity,
    ) -> String {
        let style = severity.style();
        let line = problem.line;
        let column = problem.diagnostic.column.unwrap_or(1);

        let location = self.paint(BOLD, &escape_controls(&format!("{file_name}:{line}:{column}:")));
        let mut text = format!("{location} {}\n", self.paint(style, &clip(message, MAX_CHARS)));

        let number = format!("  {line}");
        let numbered_gutter = self.paint(BLUE, &format!("{number} |"));
        let empty_gutter = self.paint(BLUE, &format!("{} |", " ".repeat(number.len())));

        if let Some((source_line, column)) = file.excerpt_around(line, column, self.columns) {
            let available = self.columns.saturating_sub(number.len() + " | ".len());
            let excerpt = Excerpt::around(&source_line, column, available);
            text += &format!("{numbered_gutter} {}\n", excerpt.text);
            text +=
                &format!("{empty_gutter} {}{}\n", " ".repeat(excerpt.caret_indent), self.paint(style, "^"));
        }
        for evidence in &problem.evidence {
            text += &format!("{empty_gutter} {}\n", escape_controls(&clip(evidence, MAX_CHARS)));
        }
        text
    }

    fn paint(self, style: &str, text: &str) -> String {
        if self.has_colors { format!("\u{1b}[{style}m{text}\u{1b}[0m") } else { text.into() }
    }
}

/// The part of a source line that is shown.
struct Excerpt {
    text: String,
    /// The width of the text before the faulty column.
    caret_indent: usize,
}

impl Excerpt {
    /// The part of a line around `column` that fits into `max_width`. Columns count from 1.
    fn around(line: &str, column: usize, max_width: usize) -> Excerpt {
        let mut before: String = line.chars().take(column - 1).map(printable).collect();
        let after: String = line.chars().skip(column - 1).map(printable).collect();

        // If the line is too long, the text before the column gets at most a third of the width.
        if width(&before) + width(&after) > max_width {
            cut_start(&mut before, max_width / 3);
        }
        Excerpt { text: cut(&format!("{before}{after}"), max_width, ELLIPSIS), caret_indent: width(&before) }
    }
}

/// Replaces as much of the start of a text with an ellipsis as is needed for both to fit into `max_width`.
fn cut_start(text: &mut String, max_width: usize) {
    let mut offsets = text.char_indices().map(|(offset, _)| offset);
    let first_kept = offsets.find(|&offset| width(&text[offset..]) + ELLIPSIS.len() <= max_width);

    let first_kept = first_kept.unwrap_or(text.len());
    if first_kept > 0 {
        text.replace_range(..first_kept, ELLIPSIS);
    }
}

/// A character in a form that has a known width: a tab becomes spaces, and a control character is escaped.
fn printable(ch: char) -> String {
    if ch == '\t' { String::from("  ") } else { escape_controls(&ch.to_string()).into_owned() }
}
