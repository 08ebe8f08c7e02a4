//! All keys of a client history together, as one object for the search.
//!
//! It is used for transactions and for sequential consistency, where keys cannot be judged one at a time.

use super::operation::{Initial, Operation};
use super::register::{Effect, Register, Value};
use crate::model::linearizability::object::{AccessKind, SequentialSpec};

/// The value of each key.
pub(crate) type Values = Vec<Value>;
/// The steps of an operation, each with the index of its key.
pub(crate) type Effects<'a> = Vec<(usize, Effect<'a>)>;

/// A key-value store in which each key is a [`Register`].
pub(crate) struct Store<'a> {
    register: Register<'a>,
    /// Sorted.
    keys: Vec<&'a str>,
}

impl<'a> Store<'a> {
    pub(crate) fn new(operations: impl Iterator<Item = &'a Operation> + Clone) -> Store<'a> {
        let mut keys: Vec<&str> = operations.clone().flat_map(Operation::steps).map(|(key, _)| key).collect();
        keys.sort_unstable();
        keys.dedup();
        Store { register: Register::new(operations), keys }
    }

    /// The values before the first operation.
    pub(crate) fn start(&self, initial: &Initial) -> Values {
        self.keys.iter().map(|key| self.register.value(initial.of(key))).collect()
    }

    /// Returns the effect of an operation, or `None` if it is unanswered and only reads.
    pub(crate) fn effect(&self, operation: &'a Operation, is_answered: bool) -> Option<Effects<'a>> {
        let mut effects = Vec::new();
        for (key, action) in operation.steps() {
            if let Ok(key_index) = self.keys.binary_search(&key)
                && let Some(effect) = self.register.effect(action, is_answered)
            {
                effects.push((key_index, effect));
            }
        }
        if effects.is_empty() && !is_answered { None } else { Some(effects) }
    }

    /// Roughly how many times more memory a state of the search needs than with one key.
    pub(crate) fn size_factor(&self) -> usize {
        1 + self.keys.len().div_ceil(4)
    }
}

impl<'a> SequentialSpec for Store<'a> {
    type Value = Values;
    type Effect = Effects<'a>;

    fn apply(&self, values: &Values, effects: &Effects<'a>) -> Option<Values> {
        let mut values = values.clone();
        for (key, effect) in effects {
            values[*key] = self.register.apply(&values[*key], effect)?;
        }
        Some(values)
    }

    /// No write replaces the values of all keys, so none is an overwrite.
    fn access_kind(effects: &Effects<'a>) -> AccessKind {
        let only_reads = effects.iter().all(|(_, effect)| Register::access_kind(effect) == AccessKind::Read);
        if only_reads { AccessKind::Read } else { AccessKind::Update }
    }

    // The remaining methods only give the search hints for pruning. With several keys, there are none.
    fn required_value(_: &Effects<'a>) -> Option<Values> {
        None
    }

    fn assigned_value(_: &Effects<'a>) -> Option<Values> {
        None
    }

    fn may_become(_: &Values, _: &Values) -> bool {
        true
    }
}
