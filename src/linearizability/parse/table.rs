//! A history as a table, from a spreadsheet or in Markdown. A header may name the columns, in any order.

use super::super::operation::Operation;
use super::call::{self, Argument, Kind};
use super::times::{time, timed, times};
use super::words::{Words, is_space, text_of};
use super::{Parsed, Problem};
use crate::model::lookalike::{fold, fold_char};

const DELIMITERS: [char; 4] = ['\t', ',', ';', '|'];

/// The columns from `Key` on are the arguments of an operation, in this order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Column {
    Client,
    Start,
    End,
    Operation,
    Key,
    Expected,
    Value,
    Result,
}

/// Headings, in lower case, without spaces, units and the words `time` and `id`.
const HEADINGS: [(Column, &str); 8] = [
    (Column::Client, "client process proc thread 客户端 进程"),
    (Column::Start, "start begin call invoke invoked invocation sent 开始 调用"),
    (Column::End, "end finish complete completed completion return response received 结束 返回"),
    (Column::Operation, "operation op action type f function method 操作"),
    (Column::Key, "key register variable object 键"),
    (Column::Expected, "expected old oldvalue 期望值"),
    (Column::Value, "value new newvalue argument arg input 值"),
    (Column::Result, "result output returned returnvalue 结果 返回值"),
];

pub(super) struct Header {
    /// `None` if spaces separate the cells.
    delimiter: Option<char>,
    /// `None` for a column that is ignored.
    columns: Vec<Option<Column>>,
}

/// Returns whether a line has only delimiters, or is the rule below a header.
pub(super) fn is_empty_row(line: &str) -> bool {
    line.chars().all(|ch| is_space(ch) || DELIMITERS.contains(&fold_char(ch)) || "-:+=\"".contains(ch))
}

impl Header {
    /// Reads a line that names at least the client, both times and the operation.
    pub(super) fn read(line: &str) -> Option<Header> {
        let required = [Column::Client, Column::Start, Column::End, Column::Operation];
        DELIMITERS.map(Some).into_iter().chain([None]).find_map(|delimiter| {
            let columns: Vec<_> =
                cells(line, delimiter).ok()?.iter().map(|cell| column(&cell.word)).collect();
            required
                .iter()
                .all(|column| columns.contains(&Some(*column)))
                .then_some(Header { delimiter, columns })
        })
    }

    /// The columns of a row without a header, if the line looks like one.
    pub(super) fn implied(line: &str) -> Option<Header> {
        DELIMITERS.map(Some).into_iter().find_map(|delimiter| {
            let cells = cells(line, delimiter).ok()?;
            let first = cells.iter().position(|cell| !cell.word.is_empty())?;
            time(cells.get(first + 1).filter(|_| cells.len() > first + 3)?.at, "").ok()?;
            let known =
                [Column::Client, Column::Start, Column::End, Column::Operation, Column::Key].map(Some);
            Some(Header { delimiter, columns: std::iter::repeat_n(None, first).chain(known).collect() })
        })
    }

    pub(super) fn row<'a>(&self, line: &'a str) -> Parsed<'a, Operation> {
        let line_end = &line[line.len()..];
        // Cells beyond the last heading continue the arguments.
        let columns = self.columns.iter().copied().chain(std::iter::repeat(Some(Column::Result)));
        let mut cells: Vec<(Column, Argument<'a>)> = columns
            .zip(cells(line, self.delimiter)?)
            .filter_map(|(column, cell)| Some((column?, cell)))
            .collect();
        cells.sort_by_key(|(column, _)| *column);
        let cell = |column: Column| {
            let cell = cells.iter().find(|(own, _)| *own == column).map(|(_, cell)| cell);
            cell.ok_or(Problem { key: "linearizable.incomplete", at: line_end })
        };
        let (client, name) = (text_of(&cell(Column::Client)?.word), cell(Column::Operation)?.at);
        let (start, end) = times(cell(Column::Start)?.at, cell(Column::End)?.at)?;
        if client.is_empty() {
            return Err(Problem { key: "linearizable.incomplete", at: cell(Column::Client)?.at });
        }
        let filled =
            cells.into_iter().filter(|(column, cell)| *column >= Column::Key && !cell.word.is_empty());
        let mut arguments: Vec<Argument<'a>> = filled.map(|(_, cell)| cell).collect();
        let call = match Kind::named(name) {
            Some(kind) => {
                // A table with values but no keys describes a single register.
                let first_argument = self.columns.iter().flatten().filter(|it| **it >= Column::Key).min();
                if first_argument.is_some_and(|column| *column != Column::Key) {
                    arguments.insert(0, name[..0].into());
                }
                call::build(kind, &arguments, end.is_some(), line_end)?
            }
            None => call::read_with_results(name, arguments, end.is_some())?,
        };
        Ok(timed(&client, (start, end), call))
    }
}

fn column(heading: &str) -> Option<Column> {
    let heading = fold(heading).to_lowercase();
    let name: String =
        heading.chars().take_while(|ch| !"([".contains(*ch)).filter(|ch| ch.is_alphabetic()).collect();
    let name = ["time", "时间", "ms", "id", "at"]
        .iter()
        .find_map(|suffix| name.strip_suffix(suffix))
        .unwrap_or(&name);
    HEADINGS.iter().find(|(_, names)| names.split(' ').any(|known| known == name)).map(|(column, _)| *column)
}

/// Splits a line into cells, as in RFC 4180. A delimiter within parentheses belongs to its cell, as in `put(x,1)`.
fn cells(line: &str, delimiter: Option<char>) -> Parsed<'_, Vec<Argument<'_>>> {
    let mut cells = Vec::new();
    let Some(delimiter) = delimiter else {
        let mut words = Words(line);
        while let Some(word) = words.next()? {
            cells.push(word.into());
        }
        return Ok(cells);
    };
    let (mut start, mut is_quoted, mut is_enclosed) = (0, false, false);
    for (at, ch) in line.char_indices() {
        match fold_char(ch) {
            _ if ch == '"' => is_quoted = !is_quoted,
            _ if is_quoted => {}
            sign @ ('(' | ')') => is_enclosed = sign == '(',
            sign if sign == delimiter && !is_enclosed => {
                cells.push(unquote(&line[start..at]));
                start = at + ch.len_utf8();
            }
            _ => {}
        }
    }
    cells.push(unquote(&line[start..]));
    Ok(cells)
}

fn unquote(cell: &str) -> Argument<'_> {
    let cell = cell.trim_matches(is_space);
    match cell.strip_prefix('"').and_then(|rest| rest.strip_suffix('"')) {
        Some(inside) => Argument { at: inside, word: inside.replace("\"\"", "\"").into() },
        None => cell.into(),
    }
}
