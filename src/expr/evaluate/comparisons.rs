//! Comparisons and tests, such as `a < b`, `a in b` and `a is none`.
//!
//! Values of different types are never equal, and asking for their order is an error. But a client's value is a string
//! even if it is `42`, so a string that spells a number is compared with numbers as that number.
//!
//! Each comparison spends units of work from the budget of the evaluation, and fails once that is used up.

use super::{BULK_PER_UNIT, Evaluation, brief};
use crate::expr::syntax::Test;
use crate::expr::value::Value;
use crate::model::Diagnostic;
use std::borrow::Cow;
use std::cmp::Ordering;

impl<'a> Evaluation<'a> {
    /// Applies a test. One without an operand ignores `right`.
    pub(super) fn passes(&self, left: &Value<'a>, test: Test, right: &Value<'a>) -> Result<bool, Diagnostic> {
        // Every comparison with `none` is false, even `!=`.
        let has_both_values = !left.is_nothing() && !right.is_nothing();

        Ok(match test {
            Test::IsNone => left.is_nothing(),
            Test::IsDefined => !matches!(left, Value::Missing),
            Test::In => self.contains(right, left)?,
            Test::NotIn => !self.contains(right, left)?,
            Test::Equal => has_both_values && self.equals(left, right)?,
            Test::NotEqual => has_both_values && !self.equals(left, right)?,
            Test::Less => has_both_values && self.compare(left, right)?.is_lt(),
            Test::LessOrEqual => has_both_values && self.compare(left, right)?.is_le(),
            Test::Greater => has_both_values && self.compare(left, right)?.is_gt(),
            Test::GreaterOrEqual => has_both_values && self.compare(left, right)?.is_ge(),
        })
    }

    /// Whether a string has this substring, or any other value has this item.
    fn contains(&self, container: &Value<'a>, value: &Value<'a>) -> Result<bool, Diagnostic> {
        if let Some(text) = container.text() {
            self.spend(text.len() / BULK_PER_UNIT)?;
            return Ok(value.text().is_some_and(|substring| text.contains(substring)));
        }

        let items = self.items(container)?;
        self.has_item(&items, value)
    }

    /// Whether one of the items equals the value.
    pub(super) fn has_item(&self, items: &[Value<'a>], value: &Value<'a>) -> Result<bool, Diagnostic> {
        let is_present = items.iter().any(|item| self.try_compare(item, value) == Some(Ordering::Equal));
        self.check_budget()?;
        Ok(is_present)
    }

    fn equals(&self, left: &Value<'a>, right: &Value<'a>) -> Result<bool, Diagnostic> {
        let order = self.try_compare(left, right);
        self.check_budget()?;
        Ok(order == Some(Ordering::Equal))
    }

    /// Orders two values, with `none` first. Values of different types are an error.
    pub(super) fn compare(&self, left: &Value<'a>, right: &Value<'a>) -> Result<Ordering, Diagnostic> {
        let order = self.try_compare(left, right);
        self.check_budget()?;
        if let Some(order) = order {
            return Ok(order);
        }

        // Two values that are both `none` have been found equal above.
        if left.is_nothing() {
            Ok(Ordering::Less)
        } else if right.is_nothing() {
            Ok(Ordering::Greater)
        } else {
            Err(Diagnostic::from_key("error.order").with("one", brief(left)).with("other", brief(right)))
        }
    }

    /// Orders two values of the same type. A string that is compared with a ballot or a node is parsed as one.
    ///
    /// Also returns `None` if the budget runs out, so the caller must check the budget afterward.
    fn try_compare(&self, left: &Value<'a>, right: &Value<'a>) -> Option<Ordering> {
        self.spend(1).ok()?;

        if let (Some(left), Some(right)) = (left.text(), right.text()) {
            self.spend(left.len().min(right.len()) / BULK_PER_UNIT).ok()?;
            return Some(left.cmp(right));
        }
        if let (Some(left), Some(right)) = (left.as_integer(), right.as_integer()) {
            return Some(left.cmp(&right));
        }
        if let (Some(left), Some(right)) = (left.number(), right.number()) {
            return left.partial_cmp(&right);
        }

        match (left, right) {
            (Value::Text(text), Value::Integer(_) | Value::Float(_)) => {
                self.try_compare(&self.number_beside(text, right)?, right)
            }
            (Value::Integer(_) | Value::Float(_), Value::Text(text)) => {
                self.try_compare(left, &self.number_beside(text, left)?)
            }
            (Value::Ballot(_), _) | (_, Value::Ballot(_)) => Some(left.ballot()?.cmp(&right.ballot()?)),
            (Value::Node(_), _) | (_, Value::Node(_)) => Some(left.node()?.cmp(&right.node()?)),
            (Value::Message(left), Value::Message(right)) => Some(left.message.id().cmp(&right.message.id())),
            (Value::Entries(left), Value::Entries(right)) if left == right => Some(Ordering::Equal),
            // Records have no order. They are either equal or not comparable.
            (Value::Record(left_fields), Value::Record(right_fields)) => {
                let is_equal = self.has_fields(right, left_fields) && left_fields.len() == right_fields.len();
                if is_equal { Some(Ordering::Equal) } else { None }
            }
            (Value::List(_) | Value::Entries(_), Value::List(_) | Value::Entries(_)) => {
                self.try_compare_lists(left, right)
            }
            (Value::Missing | Value::Nothing, Value::Missing | Value::Nothing) => Some(Ordering::Equal),
            _ => None,
        }
    }

    /// The number that a text spells. A text that misses the `other` number only by its spelling is noted.
    fn number_beside(&self, text: &str, other: &Value<'a>) -> Option<Value<'a>> {
        let number = spelled_number(text);
        if number.is_none() && text.parse().ok() == other.number() {
            self.near_misses.borrow_mut().insert(text.into());
        }
        number
    }

    /// Whether a record has all these fields, with equal values.
    fn has_fields(&self, record: &Value<'a>, fields: &[(Cow<'static, str>, Value<'a>)]) -> bool {
        fields
            .iter()
            .all(|(name, value)| self.try_compare(value, &record.field(name)) == Some(Ordering::Equal))
    }

    /// Orders lists by the first items that differ, and then by their lengths.
    fn try_compare_lists(&self, left: &Value<'a>, right: &Value<'a>) -> Option<Ordering> {
        let left_items = self.items(left).ok()?;
        let right_items = self.items(right).ok()?;

        for (left_item, right_item) in left_items.iter().zip(right_items.iter()) {
            let order = self.try_compare(left_item, right_item)?;
            if order.is_ne() {
                return Some(order);
            }
        }
        Some(left_items.len().cmp(&right_items.len()))
    }
}

/// The number that is printed as this text. `042` is a different value than `42`, so it spells none.
fn spelled_number<'a>(text: &str) -> Option<Value<'a>> {
    let number = text.parse().map(Value::Integer).or_else(|_| text.parse().map(Value::Float)).ok()?;
    (number.to_string() == text).then_some(number)
}
