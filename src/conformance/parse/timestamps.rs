//! Converts the times in a trace to milliseconds, whether they are numbers in any unit or dates as text.
//!
//! A time without a date may start over. A step back by more than 24 minutes, or by more than one minute if the time has
//! no hours, is read as the end of a pause.

use crate::util::dates::{self, EPOCH};
use jiff::civil::Date;

const HOUR_MS: f64 = 3_600_000.0;
const DAY_MS: f64 = 24.0 * HOUR_MS;
/// How far a line may be out of order, as a share of the clock's period. A longer step back is the end of a pause.
const MAX_STEP_BACK: f64 = 1.0 / 60.0;
/// The same for lines that are being sorted, and counted from the earliest of them: six hours in a day.
const MAX_DISORDER: f64 = 1.0 / 4.0;
/// A time of day that begins within this many milliseconds of 00:00 may really be an elapsed time.
const ELAPSED_START_MS: f64 = 60_000.0;

/// A reading of a clock, which may start over.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct Timestamp {
    pub ms: f64,
    /// After how long the clock starts over: a day if it shows no date, and an hour if it shows no hours either.
    pub(super) period_ms: Option<f64>,
}

impl Timestamp {
    /// A reading of a clock that never starts over.
    pub(super) fn absolute(ms: f64) -> Timestamp {
        Timestamp { ms, period_ms: None }
    }

    /// Whether a trace that begins with this reading has the time of day, and not a time since its own start.
    pub(super) fn is_time_of_day(self) -> bool {
        self.period_ms == Some(DAY_MS) && self.ms >= ELAPSED_START_MS
    }
}

/// Follows a clock that may start over, through the lines of a trace. Only the distances between its readings decide,
/// so the time at which the trace begins does not matter.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct WrappingClock {
    /// Both count from the beginning of the period that the first line is in, and so may be negative.
    earliest_ms: Option<f64>,
    last_ms: Option<f64>,
    expects_disorder: bool,
    /// Whether a reading that could be a step back was taken for the end of a pause.
    pub(super) has_paused: bool,
}

impl WrappingClock {
    /// A clock for lines that may be in any order.
    pub(crate) fn for_unordered_lines() -> WrappingClock {
        WrappingClock { expects_disorder: true, ..WrappingClock::default() }
    }

    /// Of all the times that a reading may stand for, the nearest to the last one, in milliseconds.
    fn nearest(self, Timestamp { ms, period_ms }: Timestamp) -> f64 {
        let Some((last_ms, period_ms)) = self.last_ms.zip(period_ms) else { return ms };
        ms + ((last_ms - ms) / period_ms).round() * period_ms
    }

    /// The nearest time, unless that lies too far back. The trace has then paused instead.
    pub(super) fn time_of(self, timestamp: Timestamp) -> f64 {
        let nearest_ms = self.nearest(timestamp);
        let (reference_ms, tolerance) = if self.expects_disorder {
            (self.earliest_ms, MAX_DISORDER)
        } else {
            (self.last_ms, MAX_STEP_BACK)
        };

        match reference_ms.zip(timestamp.period_ms) {
            Some((reference_ms, period_ms)) if nearest_ms < reference_ms - tolerance * period_ms => {
                nearest_ms + period_ms
            }
            _ => nearest_ms,
        }
    }

    /// Moves on to the reading of the next line, and returns its time.
    pub(super) fn advance(&mut self, timestamp: Timestamp) -> f64 {
        let ms = self.time_of(timestamp);
        self.has_paused |= ms > self.nearest(timestamp);
        self.earliest_ms = Some(self.earliest_ms.map_or(ms, |earliest_ms| earliest_ms.min(ms)));
        self.last_ms = Some(ms);
        ms
    }
}

/// Converts a time to milliseconds. The size of a time since 1970 shows its unit; small numbers are milliseconds.
pub(super) fn milliseconds(time: f64) -> f64 {
    match time.abs() {
        1e9..1e11 => time * 1e3,  // seconds
        1e14..1e17 => time / 1e3, // microseconds
        1e17.. => time / 1e6,     // nanoseconds
        _ => time,
    }
}

/// Reads the format of RFC 3339, `2026-12-24T10:00:00.123+01:00`, in milliseconds since 1970, or since midnight without
/// a date.
pub(super) fn parse_timestamp(text: &str) -> Option<Timestamp> {
    let (ms, period_ms) = match parse_minutes_and_seconds(text) {
        Some(ms) => (ms, HOUR_MS),
        None => {
            (dates::parse(text).map(|time| time.milliseconds()).or_else(|| parse_unpadded(text))?, DAY_MS)
        }
    };

    // A larger reading has a date, or is an elapsed time that goes on counting.
    Some(Timestamp { ms, period_ms: (ms <= period_ms).then_some(period_ms) })
}

/// Reads two parts with a fraction, such as `07:02.5`.
fn parse_minutes_and_seconds(text: &str) -> Option<f64> {
    let [minutes, seconds] = split_numbers(text, ':')?.try_into().ok()?;
    text.contains('.').then_some((minutes * 60.0 + seconds) * 1e3)
}

/// Reads a time whose numbers may have any length, such as the elapsed time `0:00:01.5`.
fn parse_unpadded(text: &str) -> Option<f64> {
    let (date, clock) = text.split_once(['T', ' ']).unwrap_or(("", text));
    let (clock, zone) = clock.split_at(clock.find(['Z', 'z', '+', '-']).unwrap_or(clock.len()));
    let offset = if zone.is_empty() { 0 } else { dates::seconds_ahead_of_utc(zone)? };

    let [hour, minute, second] = split_numbers(clock, ':')?.try_into().ok()?;
    let date = match split_numbers(&date.replace('/', "-"), '-').as_deref() {
        Some(&[year, month, day]) => Date::new(year as i16, month as i8, day as i8).ok()?,
        Some(_) => return None,
        None => EPOCH,
    };

    let hours = date.duration_since(EPOCH).as_hours() as f64 + hour;
    let minutes = hours * 60.0 + minute - offset as f64 / 60.0;
    Some((minutes * 60.0 + second) * 1e3)
}

fn split_numbers(text: &str, separator: char) -> Option<Vec<f64>> {
    text.split(separator).map(|part| part.trim().parse().ok()).collect()
}
