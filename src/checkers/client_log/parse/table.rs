//! A history as a table, from a spreadsheet or in Markdown.
//!
//! A header may name the columns, in any order. Without one, they are the client, the start, the end, the operation and
//! its arguments. The separator is whichever one makes the header, or a row without a header, readable.
//!
//! ```text
//! client, start, end, op,    key, value
//! A,      0,     4,   write, x,   1
//! ```

use super::call::Argument;
use super::cells::{DELIMITERS, Separator, split_at_delimiter, split_strictly};
use super::columns::{CellRole, REQUIRED};
use super::input::{Parsed, Problem, offset};
use super::layout::Layout;
use super::overrides::Overrides;
use super::record::{Cell, Row};
use super::times::is_time;
use super::words::{is_space, strip_sign};
use crate::model::lookalike::fold_char;
use crate::util::text::join;

/// How the rows of a table are read.
pub(super) struct Header {
    separator: Separator,
    pub layout: Layout,
}

impl Header {
    /// Reads a line that names at least the client, both times and the operation.
    pub(super) fn read(line: &str, overrides: &Overrides) -> Option<Header> {
        let mut separators = DELIMITERS.into_iter().map(Separator::Delimiter).chain([Separator::Spaces]);
        separators.find_map(|separator| {
            let layout = layout_of(&separator.split(line).ok()?, overrides);
            layout.missing().is_empty().then_some(Header { separator, layout })
        })
    }

    /// The columns of a row without a header, if the line looks like one.
    pub(super) fn implied_by(line: &str) -> Option<Header> {
        DELIMITERS.into_iter().find_map(|delimiter| Header::implied_with(line, delimiter))
    }

    fn implied_with(line: &str, delimiter: char) -> Option<Header> {
        let cells = split_at_delimiter(line, delimiter);

        // A row in Markdown begins with a delimiter, and so with an empty cell.
        let client_index = cells.iter().position(|cell| !cell.text.is_empty())?;
        let has_enough_cells = cells.len() >= client_index + REQUIRED.len();
        let start_index = client_index + 1;
        if !has_enough_cells || !is_time(cells[start_index].source) {
            return None;
        }

        Some(Header { separator: Separator::Delimiter(delimiter), layout: Layout::implied(client_index) })
    }

    pub(super) fn has_semicolons(&self) -> bool {
        matches!(self.separator, Separator::Delimiter(';'))
    }

    /// Extends a line of `text` to the end of its row. A quoted cell, such as an error message, may have line breaks.
    pub(super) fn whole_row<'a>(&self, text: &'a str, line: &'a str) -> &'a str {
        if !self.ends_in_open_quote(line) {
            return line;
        }

        let start = offset(text, line);
        match text[start..].lines().skip(1).find(|later| has_odd_quotes(later)) {
            Some(last_line) => &text[start..offset(text, last_line) + last_line.len()],
            None => line,
        }
    }

    /// Whether the last cell of a line begins with a quote that the line does not close.
    fn ends_in_open_quote(&self, line: &str) -> bool {
        if !has_odd_quotes(line) {
            return false;
        }
        let Ok(cells) = self.separator.split(line) else { return false };
        cells.last().is_some_and(|cell| cell.source.starts_with('"'))
    }

    /// A row that fits its header under RFC 4180 is read that way. Otherwise a cell may hold a call such as `put(x,1)`.
    pub(super) fn split<'a>(&self, row: &'a str, line: usize) -> Parsed<'a, Row<'a, '_>> {
        if let Separator::Delimiter(delimiter) = self.separator {
            let cells = split_strictly(row, delimiter);
            if cells.len() == self.layout.columns.len() && !self.splits_call(&cells) {
                return self.to_row(cells, row, line);
            }
        }
        self.to_row(self.separator.split(row)?, row, line)
    }

    /// Whether a line has a cell for each column, and a time among them.
    pub(super) fn fits(&self, line: &str) -> bool {
        let Separator::Delimiter(delimiter) = self.separator else { return false };
        let cells = split_strictly(line, delimiter);
        cells.len() == self.layout.columns.len() && cells.iter().any(|cell| is_time(cell.source))
    }

    /// Whether the cell of the operation ends within parentheses.
    fn splits_call(&self, cells: &[Argument<'_>]) -> bool {
        let count =
            |cell: &Argument<'_>, sign| cell.source.chars().filter(|ch| fold_char(*ch) == sign).count();
        let mut named = self.layout.columns.iter().zip(cells);
        named.any(|((_, column), cell)| {
            *column == Some(CellRole::Operation) && count(cell, '(') > count(cell, ')')
        })
    }

    fn to_row<'a>(&self, contents: Vec<Argument<'a>>, row: &'a str, line: usize) -> Parsed<'a, Row<'a, '_>> {
        let layout = &self.layout;
        let names_arguments = layout.has_arguments();
        let ends_with_argument = || layout.roles().last().is_some_and(CellRole::is_argument);

        // Cells beyond the last heading continue the arguments. After any other column, they show a shifted row.
        let surplus = contents.iter().skip(layout.columns.len()).find(|cell| !cell.text.is_empty());
        if let Some(cell) = surplus
            && names_arguments
            && !ends_with_argument()
        {
            return Err(Problem { message_key: "linearizable.surplus-cell", source: cell.source });
        }

        // Spaces cannot show which cell is empty.
        let has_gaps = matches!(self.separator, Separator::Spaces) && contents.len() < layout.columns.len();
        let is_positional = !names_arguments || surplus.is_some() || has_gaps;

        let mut cells = Vec::with_capacity(contents.len());
        for content in contents {
            cells.push(Cell::new(layout, cells.len(), content));
        }
        Ok(Row { cells, is_positional, source: row, line })
    }
}

/// Whether a line has only delimiters, or is the rule below a header.
pub(super) fn is_empty_row(line: &str) -> bool {
    line.chars().all(|ch| is_space(ch) || DELIMITERS.contains(&fold_char(ch)) || "-:+=\"".contains(ch))
}

/// Whether the `#` at the start of a line may belong to a cell such as `#1` or `#N/A`, because no space follows it.
pub(super) fn may_begin_with_cell(line: &str) -> bool {
    strip_sign(line.trim_start_matches(is_space), "#").is_some_and(|rest| !rest.starts_with(is_space))
}

/// Puts the first cell of some lines in quotes, so that a `#` in it begins no comment. Their numbers must be sorted.
pub(crate) fn quote_first_cells(text: &str, numbers: &[usize]) -> String {
    let lines = text.lines().zip(1..).map(|(line, number)| {
        let cell_end = line.find(|ch| DELIMITERS.contains(&fold_char(ch)));
        match cell_end.filter(|_| numbers.binary_search(&number).is_ok()) {
            Some(end) => format!("\"{}\"{}", line[..end].trim_matches(is_space), &line[end..]),
            None => line.into(),
        }
    });
    join(lines, "\n")
}

/// The columns of a line that lacks required ones, but is meant as a header: it names several, and has no time.
pub(super) fn incomplete_header(line: &str, overrides: &Overrides) -> Option<Layout> {
    DELIMITERS.into_iter().find_map(|delimiter| {
        let cells = split_at_delimiter(line, delimiter);
        let layout = layout_of(&cells, overrides);

        let is_header = layout.roles().count() >= 2 && !cells.iter().any(|cell| is_time(cell.source));
        (is_header && !layout.missing().is_empty()).then_some(layout)
    })
}

/// The columns that the cells of a header name. One without a heading is known by its number.
fn layout_of(cells: &[Argument<'_>], overrides: &Overrides) -> Layout {
    let mut headings = Vec::new();
    for (cell, number) in cells.iter().zip(1_usize..) {
        headings.push(if cell.text.is_empty() { format!("#{number}") } else { cell.text.to_string() });
    }
    Layout::of(headings, overrides)
}

fn has_odd_quotes(line: &str) -> bool {
    line.contains('"') && line.matches('"').count() % 2 == 1
}
