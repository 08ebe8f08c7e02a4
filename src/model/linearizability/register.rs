//! One key of a client history, as an object for the search: a register of text with append and compare-and-set.
//!
//! A value matters only through the operations that compare it with something. So it is represented by the compared
//! texts that begin with it, and all values that begin none of them are one value. This keeps states small, and
//! merges the orders of appends that no read can tell apart.
//!
//! For example, if the reads return `ab`, `ac` and `b`, the value `a` is "the first byte of texts 0 and 1". The values
//! `c`, `ba` and `abc` are all [`Value::Other`].

use super::operation::{Action, Operation};
use crate::model::linearizability::object::{AccessKind, SequentialSpec};

/// The value of a register, as far as any operation can tell.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Value {
    #[default]
    Nil,
    /// The first `length` bytes of the compared texts `first..end`, and of no others.
    Prefix { first: u32, end: u32, length: u32 },
    /// A text that no compared text begins with.
    Other,
}

/// What an operation does to a register, and what it requires of its value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Effect<'a> {
    Read(Value),
    /// A read of anything but these.
    ReadOther(&'a [Option<String>]),
    Write(Value),
    Append(&'a str),
    /// A compare-and-set that succeeded.
    Swap {
        expected: Value,
        new: Value,
    },
    /// A compare-and-set that failed.
    Mismatch(Value),
}

/// The rules of one register, for the texts that its history compares.
pub(crate) struct Register<'a> {
    /// The texts that reads return or compare-and-sets expect, sorted.
    compared: Vec<&'a str>,
}

impl<'a> Register<'a> {
    pub(crate) fn new(operations: impl Iterator<Item = &'a Operation>) -> Register<'a> {
        let mut compared: Vec<&str> = Vec::new();
        for (_, action) in operations.flat_map(Operation::steps) {
            match action {
                Action::Read(value) | Action::Cas { expected: value, .. } => {
                    compared.extend(value.as_deref())
                }
                Action::OpenRead(excluded) => compared.extend(excluded.iter().filter_map(Option::as_deref)),
                Action::Write(_) | Action::Append(_) | Action::Transaction(_) => {}
            }
        }

        compared.sort_unstable();
        compared.dedup();
        Register { compared }
    }

    /// The value that stands for a text.
    pub(crate) fn value(&self, text: &Option<String>) -> Value {
        text.as_ref().map_or(Value::Nil, |text| self.append(Value::Nil, text))
    }

    /// Returns the effect of an action on one key, or `None` for an unanswered read, which has none.
    pub(crate) fn effect(&self, action: &'a Action, is_answered: bool) -> Option<Effect<'a>> {
        let effect = match action {
            Action::Read(_) | Action::OpenRead(_) if !is_answered => return None,
            Action::Transaction(_) => unreachable!("a transaction is split into its steps"),
            Action::OpenRead(excluded) => Effect::ReadOther(excluded),
            Action::Read(text) => Effect::Read(self.value(text)),
            Action::Write(text) => Effect::Write(self.value(text)),
            Action::Append(text) => Effect::Append(text),
            Action::Cas { expected, succeeded: false, .. } if is_answered => {
                Effect::Mismatch(self.value(expected))
            }
            // An unanswered compare-and-set that fails is the same as one that never takes effect.
            Action::Cas { expected, new, .. } => {
                Effect::Swap { expected: self.value(expected), new: self.value(new) }
            }
        };
        Some(effect)
    }

    /// The value after a text is appended to it.
    fn append(&self, value: Value, text: &str) -> Value {
        // The candidates are the compared texts that begin with the value, which has `length` bytes.
        let (range, length) = match value {
            Value::Nil => (0..self.compared.len(), 0),
            Value::Prefix { first, end, length } => (first as usize..end as usize, length as usize),
            Value::Other => return Value::Other,
        };
        let first_candidate = range.start;
        let candidates = &self.compared[range];

        // The texts that continue with the added bytes are adjacent, because all texts are sorted.
        let added = text.as_bytes();
        let skipped = candidates.partition_point(|candidate| &candidate.as_bytes()[length..] < added);
        let matching = candidates[skipped..]
            .partition_point(|candidate| candidate.as_bytes()[length..].starts_with(added));
        if matching == 0 {
            return Value::Other;
        }

        let first = (first_candidate + skipped) as u32;
        Value::Prefix { first, end: first + matching as u32, length: (length + added.len()) as u32 }
    }
}

impl Value {
    fn is_empty_text(self) -> bool {
        matches!(self, Value::Prefix { length: 0, .. })
    }

    /// A key that was never written also reads as the empty string.
    fn reads_as(self, seen: Value) -> bool {
        self == seen || (self == Value::Nil && seen.is_empty_text())
    }
}

impl<'a> SequentialSpec for Register<'a> {
    type Value = Value;
    type Effect = Effect<'a>;

    /// The value after an effect, or `None` if the effect is impossible with this value.
    fn apply(&self, value: &Value, effect: &Effect<'a>) -> Option<Value> {
        match *effect {
            Effect::Read(seen) if value.reads_as(seen) => Some(*value),
            Effect::ReadOther(excluded) if excluded.iter().all(|text| self.value(text) != *value) => {
                Some(*value)
            }
            Effect::Write(new) => Some(new),
            Effect::Append(text) => Some(self.append(*value, text)),
            Effect::Swap { expected, new } if value.reads_as(expected) => Some(new),
            Effect::Mismatch(expected) if !value.reads_as(expected) => Some(*value),
            // The value contradicts the result that the client got.
            Effect::Read(_) | Effect::ReadOther(_) | Effect::Swap { .. } | Effect::Mismatch(_) => None,
        }
    }

    fn access_kind(effect: &Effect<'a>) -> AccessKind {
        match effect {
            Effect::Read(_) | Effect::ReadOther(_) | Effect::Mismatch(_) => AccessKind::Read,
            Effect::Write(_) => AccessKind::Overwrite,
            Effect::Append(_) | Effect::Swap { .. } => AccessKind::Update,
        }
    }

    /// The one value that an effect needs. An empty text is not the only one, because `nil` reads as that too.
    fn required_value(effect: &Effect<'a>) -> Option<Value> {
        match *effect {
            Effect::Read(value) | Effect::Swap { expected: value, .. } if !value.is_empty_text() => {
                Some(value)
            }
            _ => None,
        }
    }

    /// The value after an effect, if that does not depend on the value before it.
    fn assigned_value(effect: &Effect<'a>) -> Option<Value> {
        match *effect {
            Effect::Write(new) | Effect::Swap { new, .. } => Some(new),
            _ => None,
        }
    }

    /// Whether appends alone may turn a value into the required one.
    fn may_become(value: &Value, required: &Value) -> bool {
        match (*value, *required) {
            (Value::Nil, _) => true,
            // Appends can lead to the required value if it is a longer prefix of one of the same texts.
            (
                Value::Prefix { first, end, length },
                Value::Prefix { first: required_text, length: required_length, .. },
            ) => (first..end).contains(&required_text) && length <= required_length,
            _ => false,
        }
    }
}
