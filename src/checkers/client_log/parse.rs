//! Reads a history from text, as people [type](typed) it, as test harnesses log it, or as [`jepsen`] and Maelstrom
//! write it.
//!
//! A log passes through two stages. Its format ([`table`], [`json`] or [`name_value`]) splits it into rows of cells,
//! whose headings get their roles from [`layout`]. Then [`interpret`] makes operations of the rows.

mod arguments;
mod assumption;
mod call;
mod cells;
mod columns;
mod durations;
mod edn;
mod entry;
mod error;
mod events;
mod fields;
mod harmless;
mod hints;
mod history;
mod ignored;
mod input;
mod interpret;
mod jepsen;
mod json;
mod layout;
mod name_value;
mod outcome;
mod overrides;
mod placeholders;
mod precision;
mod questions;
mod record;
mod rows;
mod separators;
mod stamps;
mod statuses;
mod table;
mod times;
mod twelve_hours;
mod typed;
mod unused;
mod words;

#[cfg(test)]
mod tests;

use crate::model::linearizability::operation::InitialValue;
use crate::util::text::{FENCE, join};
pub(crate) use error::ParseError;
use input::Problem;

pub(crate) use assumption::{Assumption, Excerpt};
pub(crate) use columns::CellRole;
pub(crate) use history::{
    ClientHistory, Doubt, IntegerDurations, MAX_OPERATIONS, ReadingNotes, Rounding, Status,
};
pub(crate) use outcome::Outcome;
pub(crate) use overrides::{Override, Overrides};
pub(crate) use placeholders::resolve_placeholders;
pub(crate) use table::quote_first_cells;

/// Reads a history, recognizing its format. Lines must end with `\n`.
pub(crate) fn parse(text: &str, overrides: &Overrides) -> Result<ClientHistory, ParseError> {
    let unfenced: String;
    // A history that was copied from Markdown may still have its fences.
    let text = if text.trim_start().starts_with(FENCE) {
        unfenced = without_lines(text, |line| line.trim_start().starts_with(FENCE));
        &unfenced
    } else {
        text
    };

    // Below a header in a comment, the first cells of a table may look like another format.
    let has_header = || typed::header_in_comment(text, overrides).is_some();
    let lacks_columns = |it: &ParseError| it.ignored_columns.is_none() || !it.missing_roles.is_empty();
    match read(text, overrides) {
        Err(error) if lacks_columns(&error) && has_header() => typed::read(text, overrides),
        result => result,
    }
}

fn read(text: &str, overrides: &Overrides) -> Result<ClientHistory, ParseError> {
    if edn::begins_with_json(text) {
        return json::read(&edn::from_json(&without_lines(text, edn::is_json_comment)), overrides);
    }

    let locate = |problem| ParseError::new(text, problem);
    if edn::begins_with_python_dict(text) {
        let first_line = text.lines().find(|line| !edn::is_json_comment(line)).unwrap_or(text);
        return Err(locate(Problem { message_key: "linearizable.python-dict", source: first_line }));
    }
    if edn::begins_with_map(text) {
        return jepsen::read_edn(text, text).map_err(locate);
    }
    if typed::begins_with_operation(text, overrides) {
        return typed::read(text, overrides);
    }
    if text.lines().any(jepsen::is_event_line) {
        return jepsen::read_log(text).map_err(locate);
    }
    if let Some(problem) = jepsen::text_before_events(text) {
        return Err(locate(problem));
    }

    // A table or a drawing may begin with titles, so only reading it shows whether it is one.
    match typed::read(text, overrides) {
        Err(_) if text.lines().any(jepsen::is_log_line) => {
            Err(locate(Problem { message_key: "linearizable.empty-log", source: &text[..0] }))
        }
        Err(_) if name_value::is_log(text) => name_value::read(text, overrides),
        Err(error) => Err(text_before_json(text).map_or(error, locate)),
        history => history,
    }
}

/// Empties some lines, so that the others keep their numbers.
fn without_lines(text: &str, is_removed: impl Fn(&str) -> bool) -> String {
    join(text.lines().map(|line| if is_removed(line) { "" } else { line }), "\n")
}

/// The error for a text that is mostly JSON objects or Python dictionaries, but begins with something else.
fn text_before_json(text: &str) -> Option<Problem<'_>> {
    let lines = || text.lines().filter(|line| !edn::is_json_comment(line));
    let is_most = |count: usize| 2 * count >= lines().count();

    let mut dictionaries = lines().filter(|line| edn::begins_with_python_dict(line));
    if is_most(dictionaries.clone().count()) {
        return Some(Problem { message_key: "linearizable.python-dict", source: dictionaries.next()? });
    }

    let objects = lines().filter(|line| edn::begins_with_json(line)).count();
    let problem = Problem { message_key: "linearizable.not-an-object", source: lines().next()? };
    is_most(objects).then_some(problem)
}

/// Reads initial values, such as `0` or `x=0,y=1`.
pub(crate) fn initial_values(text: &str) -> Option<Vec<InitialValue>> {
    // A shell has already removed the quotes, so a single value may contain spaces and signs.
    let sides: Vec<&str> = text.split(['=', '＝']).map(str::trim).collect();
    match sides[..] {
        [value] => Some(vec![InitialValue { key: None, value: words::value_of(value) }]),
        _ if words::is_quoted(text) => Some(vec![InitialValue { key: None, value: words::value_of(text) }]),
        ["", _] | [_, ""] => None,
        [key, value] => {
            Some(vec![InitialValue { key: Some(words::text_of(key)), value: words::value_of(value) }])
        }
        _ => typed::initial_pairs(text).ok(),
    }
}
