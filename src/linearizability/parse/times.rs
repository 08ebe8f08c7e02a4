//! The start and end times of a typed operation.

use super::super::operation::{MAX_TIME, Operation, Time};
use super::call::Call;
use super::words::{Words, is_one_of, is_space, strip_sign};
use super::{Parsed, Problem, is_number};
use crate::model::lookalike::{fold, fold_char};

const MAX_DECIMALS: u32 = 18;

/// Reads both times if they are written together: `[0, 4]`, `(0, 4)`, `0-4` or `0..4`.
pub(super) fn interval<'a>(words: &mut Words<'a>) -> Option<(&'a str, &'a str)> {
    fn strip<'a>(text: &'a str, signs: &[&str]) -> Option<&'a str> {
        let rest = signs.iter().find_map(|sign| strip_sign(text.trim_start_matches(is_space), sign))?;
        Some(rest.trim_start_matches(is_space))
    }
    fn split_time(text: &str) -> Option<(&str, &str)> {
        let is_part = |(at, ch): &(usize, char)| match fold_char(*ch) {
            '.' => text[at + ch.len_utf8()..].starts_with(char::is_numeric),
            other => matches!(other, '0'..='9' | '?' | '∞'),
        };
        let length = text.char_indices().find(|it| !is_part(it)).map_or(text.len(), |(at, _)| at);
        (length > 0).then(|| text.split_at(length))
    }
    let inside = strip(words.0, &["[", "("]);
    let (start, rest) = split_time(inside.unwrap_or(words.0.trim_start_matches(is_space)))?;
    // `0 -4` has a negative time.
    let is_attached = inside.is_some() || !rest.starts_with(is_space);
    let (end, rest) = split_time(strip(rest, &[",", "..", "-", "~"]).filter(|_| is_attached)?)?;
    words.0 = if inside.is_some() { strip(rest, &["]", ")"])? } else { rest };
    Some((start, end))
}

/// Reads the start and the end of an operation.
pub(super) fn times<'a>(start: &'a str, end: &'a str) -> Parsed<'a, (Time, Option<Time>)> {
    let start = time(start, "linearizable.start")?;
    if is_one_of(end, &["?", "", "∞", "inf", "-"]) {
        return Ok((start, None));
    }
    match time(end, "linearizable.end")? {
        time if in_places(time, MAX_DECIMALS) >= in_places(start, MAX_DECIMALS) => Ok((start, Some(time))),
        time if may_be_thousands(time) => Err(Problem { key: "linearizable.thousands", at: end }),
        _ => Err(Problem { key: "linearizable.backward", at: end }),
    }
}

/// Reads a number, which may have a decimal point or a decimal comma.
pub(super) fn time<'a>(word: &'a str, key: &'static str) -> Parsed<'a, Time> {
    let folded = fold(word);
    let (whole, fraction) = folded.split_once(['.', ',']).unzip();
    let whole = whole.unwrap_or(&folded);
    if !is_number(whole) || fraction.is_some_and(|digits| !is_number(digits)) {
        return Err(Problem { key, at: word });
    }
    let fraction = fraction.unwrap_or_default();
    let digits = if fraction.is_empty() { whole.parse() } else { [whole, fraction].concat().parse() };
    let digits = digits.ok().filter(|digits| *digits <= MAX_TIME && fraction.len() <= MAX_DECIMALS as usize);
    let digits = digits.ok_or(Problem { key: "linearizable.late", at: word })?;
    Ok(Time { digits, decimals: fraction.len() as u32 })
}

/// An operation with its times as they are written.
pub(super) fn timed(client: &str, (start, end): (Time, Option<Time>), (key, action): Call) -> Operation {
    let operation = Operation::new(client, start.digits, end.map(|end| end.digits), &key, action);
    Operation { decimals: [start.decimals, end.map_or(0, |end| end.decimals)], ..operation }
}

fn in_places(time: Time, decimals: u32) -> u128 {
    u128::from(time.digits) * 10_u128.pow(decimals - time.decimals)
}

/// Whether a time such as `4.000` or `4,000` could also be four thousand.
fn may_be_thousands(time: Time) -> bool {
    time.decimals == 3 && (1_000..1_000_000).contains(&time.digits)
}

/// Gives all times of a history the same decimal places. `text` is where the operations were read.
pub(super) fn align<'a>(operations: &mut [Operation], text: &'a str) -> Parsed<'a, ()> {
    let problem = |key, line: usize| Problem { key, at: text.lines().nth(line - 1).unwrap_or(text).trim() };
    let all = operations.iter().flat_map(|operation| {
        let (start, end) = operation.times();
        [Some(start), end].into_iter().flatten().map(|time| (time, operation.line))
    });
    let fractions = all.clone().filter(|(time, _)| time.decimals > 0);
    let Some((finest, line)) = fractions.clone().max_by_key(|(time, _)| time.decimals) else { return Ok(()) };
    // Only next to a plain number does the reading of `4.000` change the order.
    if fractions.clone().all(|(time, _)| may_be_thousands(time))
        && all.clone().any(|(time, _)| time.decimals == 0 && time.digits > 0)
    {
        return Err(problem("linearizable.thousands", line));
    }
    for operation in operations {
        let ((start, end), line) = (operation.times(), operation.line);
        let scaled = |time| {
            let digits = u64::try_from(in_places(time, finest.decimals)).ok();
            digits.filter(|digits| *digits <= MAX_TIME).ok_or_else(|| problem("linearizable.late", line))
        };
        (operation.start, operation.end) = (scaled(start)?, end.map(scaled).transpose()?);
        operation.decimals = [finest.decimals; 2];
    }
    Ok(())
}
