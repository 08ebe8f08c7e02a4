//! The times of a row that has one time, its *stamp*, and a duration. The stamp is the start or the end.

use super::input::{Parsed, Problem};
use super::times::{
    ExactTime, NO_REPLY, OperationTimes, Stamp, TimeUnits, named_unit, read_number, read_time,
};
use super::words::is_one_of;
use crate::model::linearizability::operation::MAX_TIME;

const MALFORMED: &str = "linearizable.duration";
/// The units with which Go begins a duration of a minute or more, as in `1m0.5s`, each with its seconds.
const LARGE_UNITS: [(char, u64); 2] = [('h', 3600), ('m', 60)];
const SECONDS_PER_DAY: u128 = 24 * 3600;

/// Splits off the hours and minutes of a duration, and returns them in seconds.
fn split_large_units(duration: &str) -> (Option<u64>, &str) {
    let mut seconds = None;
    let mut rest = duration;
    for (sign, unit_seconds) in LARGE_UNITS {
        // Before a letter, `m` begins another unit.
        if let Some((count, after)) = rest.split_once(sign)
            && let Ok(count) = count.parse::<u32>()
            && !after.starts_with(char::is_alphabetic)
        {
            seconds = Some(seconds.unwrap_or(0) + u64::from(count) * unit_seconds);
            rest = after;
        }
    }
    (seconds, rest)
}

/// The unit that a duration names. Hours and minutes count as seconds.
pub(super) fn unit_of_duration(duration: &str) -> Option<u32> {
    let (seconds, _) = split_large_units(duration);
    named_unit(duration).or(seconds.map(|_| 0))
}

/// The last number of a duration as it is written, such as `0.5` in `1m0.5s`. It is `None` if the duration is missing.
pub(super) fn last_amount(duration: &str) -> Option<ExactTime> {
    let (seconds, rest) = split_large_units(duration);
    let number = rest.trim_end_matches(char::is_alphabetic).trim_end();
    read_number(number, 0, MALFORMED).ok().or(seconds.map(ExactTime::from))
}

/// Whether a duration has no unit, and would be more than a day in seconds.
pub(super) fn exceeds_a_day_in_seconds(duration: &str) -> bool {
    read_number(duration, 0, MALFORMED).is_ok_and(|seconds| seconds.digits(0) > SECONDS_PER_DAY)
}

/// Whether a duration says that the call got no reply. An empty one may just not have been measured.
pub(super) fn means_no_reply(duration: &str) -> bool {
    is_one_of(duration, &["?", "∞", "inf"])
}

/// Reads the stamp of an operation and how long it took. Unless both units are known, they count as equal.
pub(super) fn read_span<'a>(
    word: &'a str,
    stamp: Stamp,
    duration: &'a str,
    units: TimeUnits,
) -> Parsed<'a, OperationTimes> {
    if stamp == Stamp::End && (word == "-1" || is_one_of(word, &NO_REPLY)) {
        return Err(Problem { message_key: "linearizable.no-stamp", source: word });
    }
    let (time, format) = read_time(word, "linearizable.start")?;
    if is_one_of(duration, &NO_REPLY) {
        let stamp = if stamp == Stamp::End { Stamp::EndAlone } else { stamp };
        return Ok(OperationTimes { start: time, end: None, format, stamp });
    }

    let length = read_duration(duration, units).map_err(|problem| Problem { source: duration, ..problem })?;
    let (start, end) = match stamp {
        Stamp::Start => (time, time.plus(length)),
        Stamp::End | Stamp::EndAlone => (time.minus(length), time),
    };
    Ok(OperationTimes { start, end: Some(end), format, stamp })
}

/// Reads a duration in the unit of the stamp.
fn read_duration(duration: &str, units: TimeUnits) -> Parsed<'_, ExactTime> {
    let (Some(seconds), rest) = split_large_units(duration) else { return read_amount(duration, units) };

    let large_part = format!("{seconds}s");
    let large = read_amount(&large_part, units)
        .map_err(|Problem { message_key, .. }| Problem { message_key, source: duration })?;
    if rest.is_empty() {
        return Ok(large);
    }
    if named_unit(rest).is_none() {
        return Err(Problem { message_key: MALFORMED, source: duration });
    }

    let sum = read_amount(rest, units)?.plus(large);
    if sum.integer_part > MAX_TIME {
        Err(Problem { message_key: "linearizable.late", source: duration })
    } else {
        Ok(sum)
    }
}

/// Reads a number that may end in a unit.
fn read_amount(amount: &str, units: TimeUnits) -> Parsed<'_, ExactTime> {
    let number = amount.trim_end_matches(char::is_alphabetic).trim_end();
    let unit = if number == amount {
        units.duration
    } else {
        Some(units.start.and(named_unit(amount)).ok_or(Problem { message_key: MALFORMED, source: amount })?)
    };

    let shift = units.start.zip(unit).map_or(0, |(start, unit)| i64::from(start) - i64::from(unit));
    read_number(number, shift, MALFORMED)
}
