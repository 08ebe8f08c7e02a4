//! The results of `synod try`: text as they come in, or one JSON object at the end.

use crate::cli::report::{Failure, Output, stdout_columns};
use crate::util::text_layout::wrap;
use serde::Serialize;
use serde_json::{Value, json};

/// The width without a terminal. It is so large that other programs get whole paragraphs as lines.
const COLUMNS: usize = 10_000;

/// Paragraphs are not made narrower for a smaller terminal than this.
const MIN_COLUMNS: usize = 40;
/// The columns that a paragraph leaves free, on both sides together.
const MARGINS: usize = 4;

/// How a level has ended.
#[derive(Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Outcome {
    Passed,
    Failed,
    /// The server leaves the whole level to synod.
    NotImplemented,
    /// The server has not responded in time.
    Undecided,
    /// An earlier level has failed or is undecided.
    NotRun,
}

impl Outcome {
    /// The sign in the text.
    fn sign(self) -> &'static str {
        match self {
            Outcome::Passed => "✓",
            Outcome::Failed => "✕",
            Outcome::Undecided => "?",
            Outcome::NotImplemented | Outcome::NotRun => " ",
        }
    }
}

/// One level in the list of results.
pub struct LevelRow {
    pub name: &'static str,
    pub title: String,
    pub outcome: Outcome,
    /// What follows the title in the text.
    pub note: String,
    /// What the level has in JSON besides its name, title and outcome.
    pub json_fields: Vec<(&'static str, Value)>,
}

/// The output of one pass: a list of levels, followed by an explanation.
pub struct Results {
    out: Output,
    is_json: bool,
    levels: Vec<Value>,
    /// Everything that the text says below the list of levels.
    explanation: Vec<String>,
}

impl Results {
    pub fn begin(is_json: bool, heading: &str) -> Results {
        let mut results =
            Results { out: Output::new(), is_json, levels: Vec::new(), explanation: Vec::new() };
        results.print(&format!("  {heading}\n"));
        results
    }

    /// Prints a line at once, unless the output is JSON.
    fn print(&mut self, text: &str) {
        if !self.is_json {
            self.out.line(text);
            self.out.flush();
        }
    }

    /// The number of levels that have a result.
    pub fn level_count(&self) -> usize {
        self.levels.len()
    }

    /// Adds the next level. The text leaves out levels that were not run.
    pub fn add_level(&mut self, row: LevelRow) {
        let LevelRow { name, title, outcome, note, json_fields } = row;
        let number = self.level_count() + 1;
        if outcome != Outcome::NotRun {
            self.print(format!("  {} {number:2} {title}   {note}", outcome.sign()).trim_end());
        }

        let mut level = json!({"level": number, "name": name, "title": title, "result": outcome});
        for (field, value) in json_fields {
            level[field] = value;
        }
        self.levels.push(level);
    }

    /// Adds a line to the list of levels, in the text only.
    pub fn add_note(&mut self, text: &str) {
        self.print(&format!("       {text}"));
    }

    /// Adds a paragraph to the explanation.
    pub fn add_paragraph(&mut self, text: &str) {
        self.print(&paragraph(text));
        self.explanation.push(text.into());
    }

    /// Adds a line to the explanation, without wrapping it.
    pub fn add_line(&mut self, text: &str) {
        self.print(format!("    {text}").trim_end());
        self.explanation.push(text.into());
    }

    /// Ends the output. In JSON, the levels and the explanation are added to `summary`.
    pub fn end(mut self, mut summary: Value) -> Result<(), Failure> {
        if self.is_json {
            summary["levels"] = self.levels.into();
            summary["explanation"] = self.explanation.join("\n").into();
            self.out.json(&summary.to_string());
        }
        self.out.close()
    }
}

/// An indented paragraph after an empty line. Lines to type are not wrapped.
pub fn paragraph(text: &str) -> String {
    let columns = stdout_columns().unwrap_or(COLUMNS);
    let is_shell_command = text.contains("echo '") || text.contains("echo {");
    let lines =
        if is_shell_command { vec![text.into()] } else { wrap(text, columns.max(MIN_COLUMNS) - MARGINS) };
    format!("\n  {}", lines.join("\n  "))
}
