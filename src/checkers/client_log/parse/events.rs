//! Joins the separate rows of a call and of its return into one row.

use super::call::{OperationKind, kind_of};
use super::columns::CellRole;
use super::input::{Parsed, Problem};
use super::layout::{Layout, letters};
use super::record::{Cell, Row};
use std::collections::BTreeMap;

const CALLS: &str =
    "call invoke invoked invocation inv start started begin request req send sent 调用 开始 请求";
/// Any other word also ends a call, and is its status.
const RETURNS: &str = "return returned ret end finish finished complete completion response resp res reply recv \
                       receive received 返回 结束 响应";

/// Headings of a column that may hold the ID of a request, but may also just number the rows.
const POSSIBLE_IDS: &str = "id uuid seq seqno sequence req msgid messageid correlationid traceid";

/// The calls that have not returned.
#[derive(Default)]
pub(super) struct OpenCalls<'a, 'l> {
    /// By their clients and the IDs of their requests.
    calls: BTreeMap<(&'a str, &'a str), Row<'a, 'l>>,
    /// The position of a column among [`POSSIBLE_IDS`], if no column is known to hold the IDs.
    possible_ids: Option<usize>,
    /// What that column has in each client's latest call.
    latest_ids: BTreeMap<&'a str, &'a str>,
    /// The same position, once it has paired a return with an earlier call than the latest.
    pub pairing_id_column: Option<usize>,
}

impl<'a, 'l> OpenCalls<'a, 'l> {
    pub(super) fn new(layout: &Layout) -> Self {
        let mut columns = layout.columns.iter();
        let position =
            columns.position(|(heading, role)| role.is_none() && is_among(&letters(heading), POSSIBLE_IDS));
        OpenCalls { possible_ids: position.filter(|_| !layout.has(CellRole::RequestId)), ..Self::default() }
    }

    /// The client and the request that a row belongs to. A possible ID counts only if an open call has it too.
    fn caller(&mut self, row: &Row<'a, 'l>, is_call: bool) -> (&'a str, &'a str) {
        let client = word(row, CellRole::Client);
        let Some(position) = self.possible_ids else { return (client, word(row, CellRole::RequestId)) };
        let id =
            row.cells.iter().find(|cell| cell.position == position).map_or("", |cell| cell.content.source);

        let latest = self.latest_ids.entry(client).or_default();
        if is_call {
            *latest = id;
        } else if id != *latest && self.calls.contains_key(&(client, id)) {
            self.pairing_id_column = Some(position);
            return (client, id);
        }
        (client, *latest)
    }

    /// Returns the operation that this row ends, if any. A client that calls again has given up its previous call,
    /// unless their IDs differ.
    pub(super) fn add(&mut self, row: Row<'a, 'l>) -> Parsed<'a, Option<Row<'a, 'l>>> {
        let event = word(&row, CellRole::CallOrReturn);
        let is_call = is_among(event, CALLS);
        let caller = self.caller(&row, is_call);
        if is_call {
            return Ok(self.calls.insert(caller, row).map(without_return));
        }

        match self.calls.remove(&caller) {
            Some(call) if can_answer(&row, &call) => join(call, row).map(Some),
            _ => Err(Problem { message_key: "linearizable.no-call", source: event }),
        }
    }

    pub(super) fn unanswered(self) -> impl Iterator<Item = Row<'a, 'l>> {
        self.calls.into_values().map(without_return)
    }
}

/// Whether a return names the operation and the key of a call, or leaves them out. `GET` and `get` are one operation.
fn can_answer(reply: &Row<'_, '_>, call: &Row<'_, '_>) -> bool {
    let [called, returned] = [call, reply].map(|row| word(row, CellRole::Operation));
    let kind = |operation: &str| OperationKind::named(operation.trim_start_matches(':'));
    let is_same_kind = kind(called).is_some() && kind(called) == kind(returned);

    let has_same_key = ["", word(call, CellRole::Key)].contains(&word(reply, CellRole::Key));
    has_same_key && (is_same_kind || ["", called].contains(&returned))
}

fn without_return<'a, 'l>(mut call: Row<'a, 'l>) -> Row<'a, 'l> {
    for cell in &mut call.cells {
        match cell.role {
            Some(CellRole::Time) => cell.role = Some(CellRole::Start),
            Some(CellRole::CallOrReturn) => {
                *cell = Cell { role: Some(CellRole::End), content: call.source[..0].into(), ..*cell }
            }
            _ => {}
        }
    }
    call.cells.retain(|cell| !cell.role.is_some_and(CellRole::is_status));
    call
}

/// Takes the request from the call, and everything else from the return.
fn join<'a, 'l>(call: Row<'a, 'l>, reply: Row<'a, 'l>) -> Parsed<'a, Row<'a, 'l>> {
    let is_read = kind_of(word(&call, CellRole::Operation).trim_start_matches(':'))? == OperationKind::Read;
    let mut cells = Vec::new();
    let mut answers = reply.cells.into_iter();
    for asked in call.cells {
        let answer = answers.next().unwrap_or(Cell { content: reply.source[..0].into(), ..asked });
        let with_role = |cell, role| Cell { role: Some(role), ..cell };
        match asked.role {
            Some(CellRole::Time) => {
                cells.extend([with_role(asked, CellRole::Start), with_role(answer, CellRole::End)])
            }
            Some(CellRole::CallOrReturn) if is_among(answer.content.source, RETURNS) => {}
            Some(CellRole::CallOrReturn) => cells.push(with_role(answer, CellRole::Status)),
            // No operation but a compare-and-set uses an expected value, so the input of a read shows as unused.
            Some(CellRole::Value) if is_read && !asked.is_blank() && !call.is_positional => {
                cells.extend([with_role(asked, CellRole::Expected), answer]);
            }
            Some(CellRole::Value) if is_read => cells.push(answer),
            Some(CellRole::Value) if !asked.is_empty() && asked.content.text != answer.content.text => {
                cells.extend([asked, with_role(answer, CellRole::Result)]);
            }
            Some(
                CellRole::Operation
                | CellRole::Key
                | CellRole::Expected
                | CellRole::WrittenValue
                | CellRole::PositionalArgument,
            ) if !asked.is_empty() => cells.push(asked),
            None if answer.is_empty() => cells.push(asked),
            None if !asked.is_blank() && asked.content.text != answer.content.text => {
                cells.extend([asked, answer]);
            }
            _ => cells.push(answer),
        }
    }
    cells.extend(answers);
    Ok(Row { cells, ..call })
}

fn word<'a>(row: &Row<'a, '_>, role: CellRole) -> &'a str {
    row.cells.iter().find(|cell| cell.role == Some(role)).map_or(&row.source[..0], |cell| cell.content.source)
}

fn is_among(event: &str, words: &str) -> bool {
    words.split(' ').any(|word| word.eq_ignore_ascii_case(event.trim_start_matches(':')))
}
