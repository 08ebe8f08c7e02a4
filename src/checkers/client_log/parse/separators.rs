//! Decides whether a duration such as `3,250` has three decimal places or a thousands separator.
//!
//! The other numbers of the log are the evidence. [`times`](super::times) makes a like check for starts and ends, but
//! there a doubt matters only beside plain numbers. A duration is added to its start, so its scale always matters.

use super::input::{Parsed, Problem, is_number};
use super::times::TimeUnits;
use crate::model::lookalike::fold_to_ascii;
use std::collections::{BTreeMap, BTreeSet};

/// The most digits before a first thousands separator, and the number of those after it.
const GROUP_DIGITS: usize = 3;

/// One of the [`TimeUnits`], or `None` if the log does not show it.
type Unit = Option<u32>;

/// What stands around the separator of a time.
enum Shape {
    /// A number that may have a thousands separator, such as `3,250`.
    Grouped,
    /// Any other number, such as `3,25` or `0.250`.
    Fraction,
    /// A time of day, which a program may format by other rules than its numbers.
    Clock,
}

/// What a log shows about the point, or about the comma.
#[derive(Default)]
struct Separator<'a> {
    /// Whether some number has it where it can only begin a fraction.
    is_decimal: bool,
    /// Whether it probably begins the fraction of a start. That is not enough beside whole durations.
    is_likely_decimal: bool,
    /// For each unit, the first number in which it may separate thousands.
    doubtful: BTreeMap<Unit, &'a str>,
}

impl<'a> Separator<'a> {
    fn doubt(&mut self, number: &'a str, unit: Unit) {
        self.doubtful.entry(unit).or_insert(number);
    }
}

/// What the starts and durations of a log show about their separators.
#[derive(Default)]
pub(super) struct Separators<'a> {
    point: Separator<'a>,
    comma: Separator<'a>,
    /// The units in which some duration is a whole number that is too small for a thousands separator.
    small_units: BTreeSet<Unit>,
    /// Whether the starts are times of day.
    has_clock: bool,
    /// Whether the log is a table with semicolons, as spreadsheets write where the comma is the decimal separator.
    pub has_semicolons: bool,
    /// Whether some start is beyond doubt, so that the verdict changes if all doubtful numbers are thousands.
    has_certain_start: bool,
}

impl<'a> Separators<'a> {
    /// For a notation such as JSON, in which a point always begins a fraction.
    pub(super) fn assume_decimal_point(&mut self) {
        self.point.is_decimal = true;
    }

    /// Notes the times of an operation, which have these units.
    pub(super) fn add(&mut self, start: &'a str, duration: &'a str, units: TimeUnits) {
        let duration = duration.trim_end_matches(char::is_alphabetic).trim_end();
        if is_first_group(&fold_to_ascii(duration)) {
            self.small_units.insert(units.duration);
        }
        match self.separator_of(duration) {
            Some((separator, Shape::Grouped)) => separator.doubt(duration, units.duration),
            Some((separator, _)) => separator.is_decimal = true,
            None => {}
        }

        // Starts such as `1.000` are usually seconds, even beside whole durations.
        let is_same_unit = units.start.zip(units.duration).is_none_or(|(start, duration)| start == duration);
        let may_be_grouped = is_same_unit && fold_to_ascii(start).contains(',');
        match self.separator_of(start) {
            Some((separator, Shape::Grouped)) if may_be_grouped => {
                return separator.doubt(start, units.duration);
            }
            Some((separator, Shape::Fraction)) => separator.is_decimal = true,
            Some((separator, Shape::Grouped)) => separator.is_likely_decimal = true,
            Some((separator, Shape::Clock)) => {
                separator.is_likely_decimal = true;
                self.has_clock = true;
            }
            None => {}
        }
        self.has_certain_start = true;
    }

    /// The separator that a time has, if any, and what stands around it.
    fn separator_of(&mut self, word: &str) -> Option<(&mut Separator<'a>, Shape)> {
        let time = fold_to_ascii(word);
        let (whole, fraction) = time.split_once(['.', ','])?;

        let shape = if !is_number(whole) {
            Shape::Clock
        } else if is_first_group(whole) && fraction.len() == GROUP_DIGITS && is_number(fraction) {
            Shape::Grouped
        } else {
            Shape::Fraction
        };
        let has_comma = time[whole.len()..].starts_with(',');
        Some((if has_comma { &mut self.comma } else { &mut self.point }, shape))
    }

    /// Fails if a number may have a thousands separator. A point counts as decimal unless the log suggests otherwise.
    pub(super) fn check(&self) -> Parsed<'a, ()> {
        // Python's logger writes a comma in its clock, and a point in its numbers.
        let starts_show_locale = !self.has_clock || self.has_semicolons;
        let has_decimal_comma = self.comma.is_decimal || (self.comma.is_likely_decimal && starts_show_locale);

        for (separator, is_unusual) in
            [(&self.comma, self.has_certain_start), (&self.point, has_decimal_comma)]
        {
            let may_group =
                |unit| self.small_units.contains(unit) || (is_unusual && !separator.is_likely_decimal);
            let doubtful = separator.doubtful.iter().find(|(unit, _)| may_group(*unit));
            if let Some((_, &source)) = doubtful.filter(|_| !separator.is_decimal) {
                return Err(Problem { message_key: "linearizable.thousands", source });
            }
        }
        Ok(())
    }
}

/// Whether a text is a number from 1 to 999.
fn is_first_group(text: &str) -> bool {
    is_number(text) && text.len() <= GROUP_DIGITS && !text.starts_with('0')
}
