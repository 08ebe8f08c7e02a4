//! The histories that people type: a list of operations such as `A 0 4 write x 1`, a [`table`], or one of the [`rows`] of a
//! textbook for each client. Any of them may state initial values.

use super::super::operation::{History, Operation};
use super::table::{self, Header};
use super::times::{align, interval, time, timed, times};
use super::words::{Words, is_blank, is_one_of, is_space, strip_sign, text_of, unnumbered, value_of};
use super::{MAX_OPERATIONS, Parsed, Problem, call, offset, rows};
use crate::model::lookalike::fold_char;

/// The words that begin a line with initial values, and those that may appear in it without adding anything.
const INITIALLY: [&str; 5] = ["initially", "initial", "init", "初始", "初始值"];
const FILLERS: [&str; 5] = ["value", "values", "state", "and", "is"];
/// The most lines of titles above a table's header.
const MAX_TITLES: usize = 10;

/// A key, or `None` for all keys, with its initial value.
pub(crate) type InitialValue = (Option<String>, Option<String>);

pub(super) fn read(text: &str) -> Parsed<'_, History> {
    let lines = text.lines().zip(1..).filter(|(line, _)| !is_blank(line) && !table::is_empty_row(line));
    let mut before_operations = lines.clone().take(MAX_TITLES).take_while(|(line, _)| listed(line).is_err());
    let header = before_operations.find_map(|(line, number)| Some((Header::read(line)?, number)));
    let (mut history, mut notation) = (History::default(), None);
    for (line, number) in lines {
        let operations = match &header {
            Some((_, own)) if number == *own => continue,
            Some((header, own)) if number > *own => header.row(line).map(|operation| vec![operation]),
            _ => listed(line).map(|operation| vec![operation]),
        };
        let (operations, own) = match (operations, initial_line(line)) {
            (Ok(operations), _) => (operations, None),
            (Err(_), Some(values)) => {
                for (key, value) in initial_pairs(values)? {
                    history.initial.set(key, value);
                }
                continue;
            }
            (Err(_), None)
                if header.as_ref().is_some_and(|(_, own)| number < *own) || rows::is_axis(line) =>
            {
                continue;
            }
            (Err(problem), None) => {
                let (operations, own) = rows::read(line, &history.operations).ok_or(problem)??;
                (operations, Some(own))
            }
        };
        if !operations.is_empty() && *notation.get_or_insert(own) != own {
            return Err(Problem { key: "linearizable.mixed", at: line });
        }
        for operation in operations {
            if history.operations.len() == MAX_OPERATIONS {
                return Err(Problem { key: "linearizable.too-long", at: line });
            } else if history
                .operations
                .first()
                .is_some_and(|first| first.key.is_empty() != operation.key.is_empty())
            {
                return Err(Problem { key: "linearizable.some-keys", at: line });
            }
            history.operations.push(Operation { line: number, ..operation });
        }
    }
    align(&mut history.operations, text)?;
    history.is_untimed = notation == Some(Some(rows::Notation::Sequence));
    Ok(history)
}

/// Returns whether the first line that is not a comment is an operation with its times.
pub(super) fn begins_with_operation(text: &str) -> bool {
    text.lines().find(|line| !is_blank(line)).is_some_and(|line| listed(line).is_ok())
}

/// Reads a client, two times and an operation, separated by spaces or as the cells of a table without a header. The
/// line may be numbered.
fn listed(line: &str) -> Parsed<'_, Operation> {
    fn plain(line: &str) -> Parsed<'_, Operation> {
        spaced(Words(line)).or_else(|problem| Header::implied(line).ok_or(problem)?.row(line))
    }
    plain(line).or_else(|problem| match unnumbered(line).map(plain) {
        Some(Ok(operation)) => Ok(operation),
        // The number may also be the client, so the reading that got further names the problem.
        Some(Err(other)) if offset(line, other.at) > offset(line, problem.at) => Err(other),
        _ => Err(problem),
    })
}

fn spaced(mut words: Words<'_>) -> Parsed<'_, Operation> {
    const SHAPE: &str = "linearizable.incomplete";
    let client = words.require(SHAPE)?;
    let (start, end) = match interval(&mut words) {
        Some((start, end)) => times(start, end)?,
        None => {
            let start = words.require(SHAPE)?;
            time(start, "linearizable.start")?;
            times(start, words.require(SHAPE)?)?
        }
    };
    let call = call::read(words.0, end.is_some())?;
    Ok(timed(&text_of(client.trim_end_matches(|ch| fold_char(ch) == ':')), (start, end), call))
}

/// The rest of a line that begins with `initially`.
fn initial_line(line: &str) -> Option<&str> {
    let mut words = Words(line);
    words.token().ok()?.filter(|word| is_one_of(word, &INITIALLY)).map(|_| words.0)
}

/// Reads `0`, `x = 0, y = 1` or `x = y = 0`.
pub(super) fn initial_pairs(text: &str) -> Parsed<'_, Vec<InitialValue>> {
    let malformed = Problem { key: "linearizable.initial", at: text.trim() };
    let (mut words, mut keys, mut values) =
        (Words(text.trim_end().trim_end_matches(['.', '。'])), Vec::new(), Vec::new());
    while let Some(word) = words.token()? {
        let rest = words.0.trim_start_matches(is_space);
        if ["=", ":="].iter().any(|sign| strip_sign(rest, sign).is_some()) {
            keys.push(Some(text_of(word)));
        } else if !keys.is_empty() {
            values.extend(keys.drain(..).map(|key| (key, value_of(word))));
        } else if !is_one_of(word, &FILLERS) {
            values.push((None, value_of(word)));
        }
    }
    let has_stray_word = values.len() > 1 && values.iter().any(|(key, _)| key.is_none());
    if values.is_empty() || !keys.is_empty() || has_stray_word { Err(malformed) } else { Ok(values) }
}
