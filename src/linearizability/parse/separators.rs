//! Decides whether a duration such as `3,250` has three decimal places or a thousands separator.
//!
//! The other numbers of the log are the evidence. [`times`](super::times) makes a like check for starts and ends, but
//! there a doubt matters only beside plain numbers. A duration is added to its start, so its scale always matters.

use super::input::{Parsed, Problem, is_number};
use crate::model::lookalike::fold;

/// The most digits before a first thousands separator, and the number of those after it.
const GROUP_DIGITS: usize = 3;

/// What a log shows about the point, or about the comma.
#[derive(Default)]
struct Separator<'a> {
    /// Whether some number has it where it can only begin a fraction.
    is_decimal: bool,
    /// The first number in which it may separate thousands.
    doubtful: Option<&'a str>,
}

/// What the starts and durations of a log show about their separators.
#[derive(Default)]
pub(super) struct Separators<'a> {
    point: Separator<'a>,
    comma: Separator<'a>,
    /// Whether some duration is a whole number that is too small for a thousands separator.
    has_small_duration: bool,
    /// Whether some start is beyond doubt, so that the verdict changes if all doubtful numbers are thousands.
    has_certain_start: bool,
}

impl<'a> Separators<'a> {
    /// For a notation such as JSON, in which a point always begins a fraction.
    pub(super) fn assume_decimal_point(&mut self) {
        self.point.is_decimal = true;
    }

    /// Notes the times of an operation. `is_same_unit` is false if they are known to have different units.
    pub(super) fn add(&mut self, start: &'a str, duration: &'a str, is_same_unit: bool) {
        let duration = duration.trim_end_matches(char::is_alphabetic).trim_end();
        self.has_small_duration |= is_first_group(&fold(duration));
        self.add_number(duration, true);

        // Starts such as `1.000` are usually seconds, even beside whole durations.
        let may_be_grouped = is_same_unit && fold(start).contains(',');
        let is_doubtful = self.add_number(start, may_be_grouped);
        self.has_certain_start |= !is_doubtful;
    }

    /// Notes the separator of a number, if it has one. Returns whether the number is doubtful.
    fn add_number(&mut self, word: &'a str, may_be_grouped: bool) -> bool {
        let number = fold(word);
        let Some((whole, fraction)) = number.split_once(['.', ',']) else { return false };
        let has_comma = number[whole.len()..].starts_with(',');
        let separator = if has_comma { &mut self.comma } else { &mut self.point };

        let is_doubtful =
            may_be_grouped && is_first_group(whole) && fraction.len() == GROUP_DIGITS && is_number(fraction);
        if is_doubtful {
            separator.doubtful.get_or_insert(word);
        } else {
            separator.is_decimal = true;
        }
        is_doubtful
    }

    /// Fails if a number may have a thousands separator. A point counts as decimal unless the log suggests otherwise.
    pub(super) fn check(&self) -> Parsed<'a, ()> {
        let may_comma_group = self.has_small_duration || self.has_certain_start;
        let may_point_group = self.has_small_duration || self.comma.is_decimal;

        for (separator, may_group) in [(&self.comma, may_comma_group), (&self.point, may_point_group)] {
            if let Some(at) = separator.doubtful.filter(|_| may_group && !separator.is_decimal) {
                return Err(Problem { key: "linearizable.thousands", at });
            }
        }
        Ok(())
    }
}

/// Whether a text is a number from 1 to 999.
fn is_first_group(text: &str) -> bool {
    is_number(text) && text.len() <= GROUP_DIGITS && !text.starts_with('0')
}
