//! Parses durations, and the commands that advance the virtual clock.

use super::{CommandWords, error_at, expect_rest};
use crate::model::{Diagnostic, TimeRange};
use crate::sim::script::{LocatedText, MAX_EVENTS, RunLimit, ScriptCommand};
use crate::util::text::parse_number;

/// The longest duration in a command: about eleven days, far from overflowing the clock.
pub(super) const MAX_MS: u64 = 1_000_000_000;
/// The latest time in a command. The longest possible run ends earlier.
const MAX_TIME_MS: u64 = MAX_MS * 1_000_000;
const MS_PER_SECOND: u64 = 1_000;

/// Parses the arguments of `run`: `200ms`, `0..200ms`, or `until EXPR [within N|within Nms]`.
pub(super) fn run(words: &mut CommandWords<'_>) -> Result<ScriptCommand, Diagnostic> {
    let word = words.expect_word("run")?;
    if word.text == "until" {
        return run_until(expect_rest(words, "expression")?);
    }

    let duration = parse_time_range(word.text).ok_or_else(|| error_at("error.run", word))?;
    Ok(ScriptCommand::RunFor(duration))
}

/// Parses what follows `run until`: an expression and an optional limit.
fn run_until(arguments: LocatedText) -> Result<ScriptCommand, Diagnostic> {
    let Some((expression, limit)) = split_at_within(&arguments.text) else {
        return Ok(ScriptCommand::RunUntil(arguments, RunLimit::Events(MAX_EVENTS)));
    };

    let within = if let Some(duration) = parse_duration(limit) {
        RunLimit::Milliseconds(duration)
    } else if let Some(events) = parse_number(limit) {
        RunLimit::Events(events)
    } else {
        let column = arguments.column + arguments.text.chars().count() - limit.chars().count();
        return Err(Diagnostic::from_key("error.within").at_column(column));
    };
    Ok(ScriptCommand::RunUntil(LocatedText { text: expression.into(), column: arguments.column }, within))
}

/// Splits a text into what precedes and what follows its last word `within`, unless that is part of a quoted string.
fn split_at_within(text: &str) -> Option<(&str, &str)> {
    for (offset, keyword) in text.rmatch_indices("within") {
        let before = &text[..offset];
        let after = &text[offset + keyword.len()..];

        // Any whitespace separates words, including the non-breaking spaces of web pages.
        let is_whole_word = before.ends_with(char::is_whitespace) && after.starts_with(char::is_whitespace);
        if is_whole_word {
            let is_quoted = after.contains(['\'', '"']);
            return if is_quoted { None } else { Some((before.trim_end(), after.trim_start())) };
        }
    }
    None
}

/// Parses the argument of `at`, such as `1200ms`.
pub(super) fn at(words: &mut CommandWords<'_>) -> Result<ScriptCommand, Diagnostic> {
    let word = words.expect_word("time")?;
    match word.text.strip_suffix("ms").and_then(parse_number) {
        Some(time) if time <= MAX_TIME_MS => Ok(ScriptCommand::SetClock { time_ms: time }),
        _ => Err(error_at("error.at", word)),
    }
}

/// Parses a duration or a range. In `80..120ms`, the unit applies to both numbers.
pub(super) fn parse_time_range(text: &str) -> Option<TimeRange> {
    let (low_text, high_text) = text.split_once("..").unwrap_or((text, text));

    let high = parse_duration(high_text)?;
    let low = if parse_number(low_text).is_some() {
        let unit = high_text.trim_start_matches(|ch: char| ch.is_ascii_digit());
        parse_duration(&format!("{low_text}{unit}"))?
    } else {
        parse_duration(low_text)?
    };

    if low <= high { Some(TimeRange(low, high)) } else { None }
}

/// Parses `200ms` or `10s` into milliseconds.
fn parse_duration(text: &str) -> Option<u64> {
    let milliseconds = match text.strip_suffix("ms") {
        Some(digits) => parse_number(digits)?,
        None => parse_number(text.strip_suffix('s')?)?.checked_mul(MS_PER_SECOND)?,
    };

    if milliseconds <= MAX_MS { Some(milliseconds) } else { None }
}
