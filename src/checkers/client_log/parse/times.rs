//! The start and end times of a typed operation: numbers, minutes and seconds, or dates with times of day as in ISO 8601.
//!
//! Times are read exactly, because rounding could change which operations overlap. Once all are read, [`align`] gives
//! them the same decimal places, so that they can be compared as integers: beside `0.001`, `1.25` becomes 1250. It drops
//! digits that do not fit, but only if all different times stay different.

use super::hints::last_word;
use super::input::{Parsed, Problem, is_number, offset};
use super::words::{Words, is_one_of, is_space, strip_sign};
use crate::model::linearizability::operation::{MAX_TIME, Operation};
use crate::model::lookalike::{fold_char, fold_to_ascii};
use crate::util::dates::{self, TimeFormat};

/// The most decimal places of a time as it is written.
const EXACT_DECIMALS: u32 = 36;
const ONE: u128 = 10_u128.pow(EXACT_DECIMALS);
/// The most decimal places of an aligned time. With more, one whole unit would exceed [`MAX_TIME`].
const MAX_DECIMALS: u32 = 18;
/// The end times that say that there was no reply.
pub(super) const NO_REPLY: [&str; 9] = ["?", "", "∞", "inf", "-", "none", "nil", "null", "nan"];
/// The length of a date such as `2026-12-26`.
const DATE_LENGTH: usize = 10;

/// The spellings of each unit of time, by its decimal places in a second.
const UNITS: [(u32, &str); 4] = [
    (0, "s sec secs seconds"),
    (3, "ms msec milli millis milliseconds"),
    (6, "us µs μs usec micro micros microseconds"),
    (9, "ns nsec nano nanos nanoseconds"),
];

/// The [`UNITS`] of the start, or of an end that replaces it, and of the duration, as far as a log shows them.
#[derive(Clone, Copy, Default)]
pub(super) struct TimeUnits {
    pub start: Option<u32>,
    pub duration: Option<u32>,
}

/// The unit that ends a text such as `start_ms`, `End (s)` or `12ms`.
pub(super) fn named_unit(text: &str) -> Option<u32> {
    let word = last_word(text);
    UNITS.iter().find(|(_, names)| names.split(' ').any(|name| name == word)).map(|(unit, _)| *unit)
}

/// The unit in which a number would be a time since 1970, between 2017 and 2049.
pub(super) fn unit_since_1970(whole: u64) -> Option<u32> {
    let is_recent = |unit: &u32| (1_500_000_000..2_500_000_000).contains(&(whole / 10_u64.pow(*unit)));
    UNITS.iter().map(|(unit, _)| *unit).find(is_recent)
}

/// The unit of a start under a heading. The size of a time since 1970 shows its unit.
pub(super) fn unit_of_start(word: &str, heading: &str, duration: Option<u32>) -> Option<u32> {
    let (time, clock) = read_time(word, "linearizable.start").ok()?;
    if clock != TimeFormat::Number {
        return Some(0);
    }
    let by_size = unit_since_1970(time.integer_part);
    // Beside a finer duration, a whole number may just as well be an uptime in that unit.
    named_unit(heading).or(by_size.filter(|_| time.decimal_places > 0 || by_size >= duration))
}

/// What the spelling of a time says about the rest of its log.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Spelling {
    /// Two parts with a fraction, such as `07:02.5`, or too large for a time of day, such as `24:02`.
    MinutesAndSeconds,
    /// Two parts without one, such as `07:02`. The `count` is of minutes since midnight, or of seconds if the log has
    /// the above.
    TwoParts {
        count: u16,
    },
    /// An exponent stands for its last digits, as in `1.77262E+12`.
    Abbreviated,
    Other,
}

/// A time with all its digits.
#[derive(Clone, Copy)]
pub(super) struct ExactTime {
    pub integer_part: u64,
    /// In parts of [`ONE`]. A leap second prolongs the second before it, so there it is at least one.
    fraction: u128,
    /// The number of decimal places that were written. A time of day always has nine.
    pub decimal_places: u32,
    /// For a time of day, the value of its last written digit, in nanoseconds.
    pub resolution_ns: Option<u64>,
    spelling: Spelling,
    /// Whether a 12-hour clock could have written it.
    fits_twelve_hours: bool,
}

impl From<u64> for ExactTime {
    fn from(integer_part: u64) -> ExactTime {
        ExactTime {
            integer_part,
            fraction: 0,
            decimal_places: 0,
            resolution_ns: None,
            spelling: Spelling::Other,
            fits_twelve_hours: false,
        }
    }
}

impl ExactTime {
    /// The time that has these digits, of which the last `decimal_places` follow the point. `None` if it is out of
    /// range.
    fn new(digits: u128, decimal_places: u32) -> Option<ExactTime> {
        let padding = 10_u128.pow(EXACT_DECIMALS.checked_sub(decimal_places)?);
        let unit = 10_u128.pow(decimal_places);
        let whole = u64::try_from(digits / unit).ok().filter(|whole| *whole <= MAX_TIME)?;
        Some(ExactTime { fraction: digits % unit * padding, decimal_places, ..whole.into() })
    }

    /// What times are compared by.
    pub(super) fn value(self) -> (u64, u128) {
        (self.integer_part, self.fraction)
    }

    pub(super) fn plus(self, duration: ExactTime) -> ExactTime {
        let fraction = self.fraction + duration.fraction;
        let integer_part = self.integer_part + duration.integer_part + (fraction / ONE) as u64;
        ExactTime {
            integer_part,
            fraction: fraction % ONE,
            decimal_places: self.decimals_beside(duration),
            ..self
        }
    }

    /// The result is at least 0. No operation ends before that, so the same operations overlap.
    pub(super) fn minus(self, duration: ExactTime) -> ExactTime {
        let borrows = self.fraction < duration.fraction;
        let fraction = self.fraction + u128::from(borrows) * ONE - duration.fraction;
        let whole = self.integer_part.checked_sub(duration.integer_part + u64::from(borrows));

        let (whole, fraction) = whole.map_or((0, 0), |whole| (whole, fraction));
        ExactTime { integer_part: whole, fraction, decimal_places: self.decimals_beside(duration), ..self }
    }

    /// The decimal places of a sum or a difference.
    fn decimals_beside(self, duration: ExactTime) -> u32 {
        // Three decimal places would suggest a thousands separator, which `Separators` rules out for a duration.
        self.decimal_places.max(if duration.decimal_places == 3 { 4 } else { duration.decimal_places })
    }

    /// Takes two parts for minutes and seconds, instead of hours and minutes.
    fn reread_as_minutes(&mut self) {
        if let Spelling::TwoParts { count } = self.spelling {
            let count = u64::from(count);
            self.integer_part = (self.integer_part + count).saturating_sub(60 * count);
            self.spelling = Spelling::MinutesAndSeconds;
        }
    }

    /// Its digits up to this decimal place, which is at most [`MAX_DECIMALS`].
    pub(super) fn digits(self, decimals: u32) -> u128 {
        u128::from(self.integer_part) * 10_u128.pow(decimals)
            + self.fraction / 10_u128.pow(EXACT_DECIMALS - decimals)
    }

    /// Like [`digits`](Self::digits), for a time that had no say in the decimal places, and so may not fit.
    pub(super) fn rounded_down(self, decimals: u32) -> u64 {
        self.digits(decimals).try_into().unwrap_or(u64::MAX)
    }

    /// Whether it has hours and minutes, or is a time since 1970 in this unit with all of its digits.
    pub(super) fn is_from_real_clock(self, unit: u32) -> bool {
        match self.spelling {
            Spelling::MinutesAndSeconds | Spelling::Abbreviated => false,
            Spelling::TwoParts { .. } | Spelling::Other => {
                self.resolution_ns.is_some() || unit_since_1970(self.integer_part) == Some(unit)
            }
        }
    }

    /// Whether a time such as `4.000` or `4,000` could also be four thousand.
    fn may_be_thousands(self) -> bool {
        self.decimal_places == 3 && (1..1_000).contains(&self.integer_part)
    }
}

/// The time that a row is sure to have.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Stamp {
    Start,
    /// The start follows from a duration.
    End,
    /// The duration is missing, so the start is unknown.
    EndAlone,
}

/// The times of an operation, as they are written.
#[derive(Clone, Copy)]
pub(super) struct OperationTimes {
    pub start: ExactTime,
    pub end: Option<ExactTime>,
    pub format: TimeFormat,
    pub stamp: Stamp,
}

impl OperationTimes {
    /// The time that its [`Stamp`] names.
    pub(super) fn stamped_time(&self) -> ExactTime {
        self.end.filter(|_| self.stamp == Stamp::End).unwrap_or(self.start)
    }

    /// Whether only the time is known at which the call ended or the client gave up. The start then holds that time.
    pub(super) fn lacks_start(&self) -> bool {
        self.stamp == Stamp::EndAlone
    }

    /// Whether one of its times has only minutes and seconds.
    pub(super) fn lacks_hours(&self) -> bool {
        self.end.iter().chain([&self.start]).any(|time| time.spelling == Spelling::MinutesAndSeconds)
    }

    /// Adapts it to a log whose times [lack hours](OperationTimes::lacks_hours).
    pub(super) fn reread_as_minutes(&mut self) {
        self.end.iter_mut().chain([&mut self.start]).for_each(ExactTime::reread_as_minutes);
    }

    /// Whether a 12-hour clock could have written its times.
    pub(super) fn fits_twelve_hours(&self) -> bool {
        !self.lacks_hours() && self.end.iter().chain([&self.start]).all(|time| time.fits_twelve_hours)
    }

    fn may_be_rounded(&self) -> bool {
        let is_instant = self.end.is_some_and(|end| end.value() == self.start.value());
        is_instant || self.start.spelling == Spelling::Abbreviated
    }
}

/// Whether rounding seems to have given most operations the same start as another one.
pub(super) fn look_rounded(spans: &[OperationTimes]) -> bool {
    share_stamps(spans.iter().filter(|span| span.may_be_rounded()), spans.len())
}

/// Whether more than half of the `total` operations are among these, and have the same stamp as another of them.
pub(super) fn share_stamps<'a>(suspects: impl Iterator<Item = &'a OperationTimes>, total: usize) -> bool {
    let mut starts: Vec<_> = suspects.map(|span| span.stamped_time().value()).collect();
    starts.sort_unstable();

    let ties = starts.chunk_by(PartialEq::eq).map(<[_]>::len).filter(|count| *count > 1);
    2 * ties.sum::<usize>() > total
}

/// Reads the two times that come next in a line, written together or as separate words. `missing` is the key of the
/// error if the line ends before them.
pub(super) fn next_span<'a>(words: &mut Words<'a>, missing: &'static str) -> Parsed<'a, OperationTimes> {
    if let Some((start, end)) = next_interval(words) {
        return read_span(start, end);
    }

    // A start that is not a time is reported even if the end is missing.
    let start = next_time(words, missing)?;
    read_time(start, "linearizable.start")?;
    read_span(start, next_time(words, missing)?)
}

/// Returns the next time, which is two words if a space follows its date.
fn next_time<'a>(words: &mut Words<'a>, missing: &'static str) -> Parsed<'a, &'a str> {
    let line = words.rest;
    let first = words.require(missing)?;
    if first.len() != DATE_LENGTH || !begins_with_date(first) {
        return Ok(first);
    }
    words.require(missing)?;
    Ok(&line[offset(line, first)..offset(line, words.rest)])
}

/// Reads both times if they are written together: `[0, 4]`, `(0, 4)`, `0-4` or `0..4`.
pub(super) fn next_interval<'a>(words: &mut Words<'a>) -> Option<(&'a str, &'a str)> {
    let text = words.rest.trim_start_matches(is_space);
    if begins_with_date(text) || text.get(8..9) == Some("T") {
        return None;
    }

    let inside_brackets = strip_any_sign(text, &["[", "("]);
    let (start, rest) = split_time(inside_brackets.unwrap_or(text))?;
    // `0 -4` has a negative time.
    if inside_brackets.is_none() && rest.starts_with(is_space) {
        return None;
    }

    let (end, rest) = split_time(strip_any_sign(rest, &[",", "..", "-", "~"])?)?;
    words.rest = if inside_brackets.is_some() { strip_any_sign(rest, &["]", ")"])? } else { rest };
    Some((start, end))
}

/// Removes one of these signs from the start of a text, with the spaces around it.
fn strip_any_sign<'a>(text: &'a str, signs: &[&str]) -> Option<&'a str> {
    let rest = signs.iter().find_map(|sign| strip_sign(text.trim_start_matches(is_space), sign))?;
    Some(rest.trim_start_matches(is_space))
}

/// Splits off the number, `?` or `∞` at the start of a text.
fn split_time(text: &str) -> Option<(&str, &str)> {
    let mut length = 0;
    for (at, ch) in text.char_indices() {
        let end = at + ch.len_utf8();
        let is_part = match fold_char(ch) {
            '.' => text[end..].starts_with(char::is_numeric),
            other => matches!(other, '0'..='9' | '?' | '∞'),
        };
        if !is_part {
            break;
        }
        length = end;
    }
    if length == 0 { None } else { Some(text.split_at(length)) }
}

/// Reads the start and the end of an operation.
pub(super) fn read_span<'a>(start_word: &'a str, end_word: &'a str) -> Parsed<'a, OperationTimes> {
    let (start, format) = read_time(start_word, "linearizable.start")?;
    if is_one_of(end_word, &NO_REPLY) {
        return Ok(OperationTimes { start, end: None, format, stamp: Stamp::Start });
    }

    let (end, end_clock) = read_time(end_word, "linearizable.end")?;
    if end_clock != format {
        return Err(Problem { message_key: "linearizable.mixed-times", source: end_word });
    }

    let mut span = OperationTimes { start, end: Some(end), format, stamp: Stamp::Start };
    if span.lacks_hours() {
        span.reread_as_minutes();
    }
    if span.end.is_some_and(|end| end.value() < span.start.value()) {
        let message_key =
            if end.may_be_thousands() { "linearizable.thousands" } else { "linearizable.backward" };
        return Err(Problem { message_key, source: end_word });
    }
    Ok(span)
}

/// Whether a word is a number with a unit of time, such as `20 ms`.
fn has_unit(word: &str) -> bool {
    let number = word.trim_end_matches(char::is_alphabetic);
    named_unit(word).is_some() && read_number(number.trim_end(), 0, "linearizable.start").is_ok()
}

pub(super) fn is_time(word: &str) -> bool {
    read_time(word, "linearizable.start").is_ok()
}

/// Reads a time. `error_key` names the error if the word is neither a number nor a date.
pub(super) fn read_time<'a>(word: &'a str, error_key: &'static str) -> Parsed<'a, (ExactTime, TimeFormat)> {
    if let Some(time) = read_plain_number(word) {
        return Ok((time, TimeFormat::Number));
    }
    match read_wall_time(word) {
        Some(time) => Ok(time),
        None if begins_with_date(word) => Err(Problem { message_key: "linearizable.date", source: word }),
        None if has_unit(word) => Err(Problem { message_key: "linearizable.time-unit", source: word }),
        None => Ok((read_number(word, 0, error_key)?, TimeFormat::Number)),
    }
}

/// Whether a text begins with a date such as `2026-12-26`.
fn begins_with_date(text: &str) -> bool {
    matches!(text.as_bytes(), [b'0'..=b'9', _, _, _, b'-' | b'/', _, _, b'-' | b'/', _, _, ..])
}

fn read_wall_time(word: &str) -> Option<(ExactTime, TimeFormat)> {
    let (whole, fraction) = word.split_at(word.find(['.', ',']).unwrap_or(word.len()));
    let has_zone = !fraction.bytes().skip(1).all(|byte| byte.is_ascii_digit());
    let Some((first, second)) = read_two_parts(whole).filter(|_| !has_zone) else {
        return read_iso_time(word);
    };

    if fraction.is_empty()
        && let Some((time, clock)) = read_iso_time(word)
    {
        let spelling = Spelling::TwoParts { count: 60 * first + second };
        return Some((ExactTime { spelling, ..time }, clock));
    }

    // ISO 8601 would read a fraction of a minute, but stopwatches and spreadsheets mean seconds.
    let (time, clock) = read_iso_time(&format!("{:02}:{:02}:{second:02}{fraction}", first / 60, first % 60))?;
    Some((ExactTime { spelling: Spelling::MinutesAndSeconds, ..time }, clock))
}

/// Reads the numbers of a text such as `7:02`.
fn read_two_parts(text: &str) -> Option<(u16, u16)> {
    let (first, second) = text.split_once(':')?;
    if !is_number(first) || !is_number(second) {
        return None;
    }
    Some((first.parse().ok()?, second.parse().ok()?))
}

fn read_iso_time(word: &str) -> Option<(ExactTime, TimeFormat)> {
    let written = dates::parse(word)?;
    let mut time = ExactTime::new(written.nanoseconds.try_into().ok()?, 9)?;
    time.fraction += ONE * u128::from(written.is_leap_second);
    time.resolution_ns = Some(written.precision_ns);
    time.fits_twelve_hours = written.fits_twelve_hours;
    Some((time, written.format))
}

/// Moves each time on by the leap seconds that the log has before it.
fn insert_leap_seconds(spans: &mut [OperationTimes]) {
    let times: Vec<_> =
        spans.iter_mut().flat_map(|span| span.end.iter_mut().chain([&mut span.start])).collect();
    let mut leaps: Vec<u64> =
        times.iter().filter(|time| time.fraction >= ONE).map(|time| time.integer_part).collect();
    leaps.sort_unstable();
    leaps.dedup();
    for time in times {
        time.integer_part += leaps.partition_point(|leap| *leap < time.integer_part) as u64;
    }
}

/// Makes aligned times count from the earliest start, because seconds since 1970 are too long to read.
pub(super) fn count_from_first_start(operations: &mut [Operation], failed: &mut [Operation]) {
    let first = operations.iter().map(|operation| operation.start).min().unwrap_or(0);
    for operation in operations {
        operation.start -= first;
        operation.end = operation.end.map(|end| end - first);
    }
    for operation in failed {
        operation.start = operation.start.saturating_sub(first);
    }
}

/// Reads a number such as `0,5` or `5e-05`, and moves its decimal point to the right by `shift` places.
pub(super) fn read_number<'a>(word: &'a str, shift: i64, error_key: &'static str) -> Parsed<'a, ExactTime> {
    let malformed = Problem { message_key: error_key, source: word };
    let folded = fold_to_ascii(word);

    // 1. Split it into its parts.
    let (mantissa, exponent) = folded.split_once(['e', 'E']).unwrap_or((&folded, "0"));
    let exponent: i8 = exponent.parse().map_err(|_| malformed)?;
    let (whole, fraction) = match mantissa.split_once(['.', ',']) {
        Some((whole, fraction)) if is_number(whole) && is_number(fraction) => (whole, fraction),
        None if is_number(mantissa) => (mantissa, ""),
        _ => return Err(malformed),
    };

    // 2. Let the exponent move the decimal point. If it moves past the last digit, zeros are added.
    let decimals = fraction.len() as i64 - i64::from(exponent) - shift;
    let zeros = "0".repeat(usize::try_from(-decimals).unwrap_or(0));
    let digits = [whole, fraction, &zeros].concat().parse().ok();
    let time = digits.and_then(|digits| ExactTime::new(digits, decimals.max(0) as u32));
    let time = time.ok_or(Problem { message_key: "linearizable.late", source: word })?;
    Ok(if zeros.is_empty() { time } else { ExactTime { spelling: Spelling::Abbreviated, ..time } })
}

/// Reads the usual forms, `4` and `0.5`, in one pass.
fn read_plain_number(word: &str) -> Option<ExactTime> {
    let bytes = word.as_bytes();
    let mut digits: u64 = 0;
    let mut decimals = 0;
    for (at, byte) in bytes.iter().enumerate() {
        let remaining = bytes.len() - at - 1;
        match *byte {
            digit @ b'0'..=b'9' => digits = digits.checked_mul(10)?.checked_add(u64::from(digit - b'0'))?,
            b'.' if decimals == 0 && at > 0 && remaining > 0 => decimals = remaining as u32,
            _ => return None,
        }
    }
    if word.is_empty() { None } else { ExactTime::new(digits.into(), decimals) }
}

/// Gives each operation its [`OperationTimes`], all with the same decimal places. `text` is where they were read.
pub(super) fn align<'a>(
    operations: &mut [Operation],
    spans: &mut [OperationTimes],
    text: &'a str,
) -> Parsed<'a, ()> {
    insert_leap_seconds(spans);
    let mut times = Vec::with_capacity(2 * spans.len());
    for (span, operation) in spans.iter().zip(&*operations) {
        times.push((span.start, operation.line));
        times.extend(span.end.map(|end| (end, operation.line)));
    }
    let decimals = common_decimals(times, text)?;

    for (operation, span) in operations.iter_mut().zip(spans) {
        operation.start = span.start.digits(decimals) as u64;
        operation.end = span.end.map(|end| end.digits(decimals) as u64);
        operation.decimals = decimals;
    }
    Ok(())
}

/// The most decimal places that some time has, and with which none exceeds [`MAX_TIME`]. Each comes with its line.
fn common_decimals(mut times: Vec<(ExactTime, usize)>, text: &str) -> Parsed<'_, u32> {
    let finest = times.iter().copied().max_by_key(|(time, _)| time.decimal_places);
    let latest = times.iter().copied().max_by_key(|(time, _)| time.value());
    let (Some((finest, finest_line)), Some((latest, latest_line))) = (finest, latest) else { return Ok(0) };

    // Whether `4.000` is four or four thousand changes the order only if there also are plain numbers.
    let has_plain_number = times.iter().any(|(time, _)| time.decimal_places == 0 && time.integer_part > 0);
    let has_clear_fraction =
        times.iter().any(|(time, _)| time.decimal_places > 0 && !time.may_be_thousands());
    if finest.decimal_places > 0 && has_plain_number && !has_clear_fraction {
        return Err(problem_in_line("linearizable.thousands", text, finest_line));
    }

    let too_many_digits = || problem_in_line("linearizable.late", text, latest_line);
    let fits = |decimals: &u32| latest.digits(*decimals) <= u128::from(MAX_TIME);
    let decimals = (0..=finest.decimal_places.min(MAX_DECIMALS)).rfind(fits).ok_or_else(too_many_digits)?;

    if decimals < finest.decimal_places {
        times.sort_unstable_by_key(|(time, _)| time.value());
        times.dedup_by_key(|(time, _)| time.value());
        let distinct = times.len();
        times.dedup_by_key(|(time, _)| time.digits(decimals));
        if times.len() < distinct {
            return Err(too_many_digits());
        }
    }
    Ok(decimals)
}

/// A problem with a whole line of a text, counted from 1.
fn problem_in_line<'a>(message_key: &'static str, text: &'a str, line: usize) -> Problem<'a> {
    Problem { message_key, source: text.lines().nth(line - 1).unwrap_or(text).trim() }
}
