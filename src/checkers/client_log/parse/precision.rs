//! How exact the times of a log with a stamp and a duration are.
//!
//! A program cuts off the digits that it does not write, so each of its times stands for an interval. The times in a
//! table that somebody has typed are exact. Times count as *rounded* only if the stamps are dates, times of day or times
//! since 1970, and a stamp or a duration is written to the millisecond or finer.

use super::durations::{last_amount, unit_of_duration};
use super::times::{ExactTime, TimeUnits};

/// In nanoseconds, like all amounts here.
const MILLISECOND: u64 = 1_000_000;
const SECOND: u64 = 1000 * MILLISECOND;
/// No call to a store is faster.
const SHORTEST_CALL: u64 = 100;
/// The decimal places of a nanosecond in a second.
const NANOSECOND_PLACES: u32 = 9;

/// The values of the last digits that a log writes. The finest row counts, because others may have dropped zeros.
pub(super) struct Precision {
    stamp: u64,
    duration: u64,
    /// The largest whole part of a duration, in its own unit.
    largest_amount: u64,
    /// Whether some stamp is not from a real clock.
    has_plain_stamp: bool,
    /// The unit of the stamps, by its decimal places in a second.
    unit: u32,
}

impl Default for Precision {
    fn default() -> Precision {
        Precision { stamp: u64::MAX, duration: u64::MAX, largest_amount: 0, has_plain_stamp: false, unit: 0 }
    }
}

impl Precision {
    /// Notes a row, unless it has no duration.
    pub(super) fn add(&mut self, stamp: ExactTime, duration: &str, units: TimeUnits) {
        let Some(amount) = last_amount(duration) else { return };
        let Some(unit) = units.start.filter(|unit| stamp.is_from_real_clock(*unit)) else {
            self.has_plain_stamp = true;
            return;
        };
        self.unit = unit;

        let stamp_digit = stamp.resolution_ns.unwrap_or_else(|| last_digit(stamp, unit));
        self.stamp = self.stamp.min(stamp_digit);

        let duration_unit = unit_of_duration(duration).or(units.duration).unwrap_or(unit);
        self.duration = self.duration.min(last_digit(amount, duration_unit));
        self.largest_amount = self.largest_amount.max(amount.integer_part);
    }

    /// Whether durations that were read as whole seconds may have a smaller unit, down to nanoseconds. A program that
    /// logs fractions of a second rarely measures its calls in whole ones. Small numbers beside coarse stamps are typed.
    pub(super) fn may_have_smaller_unit(&self) -> bool {
        let has_fractions = !self.has_plain_stamp && self.unit == 0 && self.stamp < SECOND;
        let is_measured = self.largest_amount >= SHORTEST_CALL || self.stamp <= MILLISECOND;
        has_fractions && self.duration == SECOND && is_measured
    }

    /// By how much a call may really have been longer, compared with the stamps of the others, in times with these
    /// decimal places. It is `None` if the times are exact.
    pub(super) fn slack(&self, decimals: u32) -> Option<u64> {
        if self.has_plain_stamp || self.stamp.min(self.duration) > MILLISECOND {
            return None;
        }

        // A duration such as `1s` has only dropped its zeros.
        let nanoseconds = u128::from(self.stamp + self.duration.min(MILLISECOND));
        let scaled = nanoseconds.saturating_mul(10_u128.pow(self.unit + decimals));
        let both_digits = scaled.div_ceil(10_u128.pow(NANOSECOND_PLACES));

        // What was cut off is less than a whole digit.
        Some(u64::try_from(both_digits - 1).unwrap_or(u64::MAX))
    }
}

/// The value of the last digit of a number in this unit. It is at least a nanosecond.
fn last_digit(number: ExactTime, unit: u32) -> u64 {
    10_u64.pow(NANOSECOND_PLACES.saturating_sub(unit + number.decimal_places))
}
