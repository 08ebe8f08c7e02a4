//! The error for a text that is not a history, with its line and its column.

use super::call::OperationKind;
use super::columns::CellRole;
use super::input::{Problem, newlines, offset};
use super::layout::Layout;

/// The most characters of the input that an error quotes.
const MAX_QUOTED: usize = 40;

/// Why a text is not a history.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct ParseError {
    /// Both count from 1.
    pub line: usize,
    pub column: usize,
    /// The catalog key of the message.
    pub message_key: &'static str,
    /// The text that the message is about.
    pub offending_text: String,
    /// The headings without a role, if the text is a log with named columns.
    pub ignored_columns: Option<Vec<String>>,
    /// The required roles that no column of such a log has.
    pub missing_roles: Vec<CellRole>,
    /// Whether the text has neither a header nor a readable first operation.
    pub needs_format_example: bool,
}

impl ParseError {
    pub(super) fn new(text: &str, Problem { message_key, source }: Problem<'_>) -> ParseError {
        let before = &text[..offset(text, source)];
        let line_start = before.rfind('\n').map_or(0, |newline| newline + 1);
        let column = 1 + before[line_start..].chars().count();
        let offending_text = source.chars().take_while(|ch| *ch != '\n').take(MAX_QUOTED).collect();
        ParseError {
            line: 1 + newlines(before),
            column,
            message_key,
            offending_text,
            ..ParseError::default()
        }
    }

    /// Whether the text was not read as a log with all required columns.
    pub(super) fn lacks_columns(&self) -> bool {
        self.ignored_columns.is_none() || !self.missing_roles.is_empty()
    }

    /// An error in a log with named columns. Advice on the typed notation would not help there.
    pub(super) fn in_log(text: &str, problem: Problem<'_>, layout: &Layout) -> ParseError {
        let key = match problem.message_key {
            "linearizable.start" if problem.source.is_empty() => "linearizable.no-time",
            "linearizable.start" | "linearizable.end" => "linearizable.time-cell",
            "linearizable.operation" => "linearizable.operation-cell",
            "linearizable.incomplete" => "linearizable.no-argument",
            key if OperationKind::all().any(|kind| kind.usage() == key) => "linearizable.no-argument",
            key => key,
        };

        let ignored = layout.columns.iter().filter(|(_, role)| *role <= Some(CellRole::Ignored));
        let ignored_columns = Some(ignored.map(|(heading, _)| heading.clone()).collect());
        ParseError {
            message_key: key,
            ignored_columns,
            missing_roles: layout.missing(),
            ..ParseError::new(text, problem)
        }
    }

    /// The error for a header or a first record that lacks required columns.
    pub(super) fn missing_columns(text: &str, source: &str, layout: &Layout) -> ParseError {
        let lacks_end = layout.missing().contains(&CellRole::End);
        let message_key = if lacks_end { "linearizable.no-end-column" } else { "linearizable.no-column" };
        ParseError::in_log(text, Problem { message_key, source }, layout)
    }
}
