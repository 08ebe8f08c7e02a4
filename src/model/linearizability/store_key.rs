//! One key of the simulated [`Store`](crate::model::Store), as an object for the search.
//!
//! The search tries orders of requests, and asks the object for the value after each. The result of `x=random` is
//! unknown until a read shows it, so the value of a key is a set of [`PossibleValues`].

use super::budget::{Budget, Limit};
use super::object::{AccessKind, Call, SequentialSpec};
use super::search;
use crate::model::store::{Mutation, RANDOM_VALUE_COUNT, StoreValue};
use std::collections::BTreeSet;

/// A client request for one key, as the search sees it.
pub(super) type KeyRequest = Call<KeyAccess>;
/// The state of a key at the end of a linearization.
pub(super) type FinalState = search::FinalState<PossibleValues>;

/// What a request does to its key.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum KeyAccess {
    Write(Mutation),
    /// A read that returned this value, or `None` if the key had none.
    Read(Option<StoreValue>),
}

impl KeyAccess {
    pub(super) fn is_write(&self) -> bool {
        matches!(self, KeyAccess::Write(_))
    }

    /// Returns the value of a plain assignment.
    pub(super) fn assigned_value(&self) -> Option<&StoreValue> {
        match self {
            KeyAccess::Write(Mutation::Set(value)) => Some(value),
            _ => None,
        }
    }
}

/// The possible values of a key: exactly one, or any of several numbers after a random write that has not
/// been read.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum PossibleValues {
    /// This value, or `None` if the key has never been written.
    Exactly(Option<StoreValue>),
    OneOf(Vec<i64>),
}

impl Default for PossibleValues {
    fn default() -> PossibleValues {
        PossibleValues::Exactly(None)
    }
}

impl PossibleValues {
    /// Returns the possible values after a write.
    pub(super) fn after(&self, mutation: &Mutation) -> PossibleValues {
        match (mutation, self) {
            (Mutation::SetRandom, _) => PossibleValues::OneOf((0..RANDOM_VALUE_COUNT as i64).collect()),
            (Mutation::Set(value), _) => PossibleValues::Exactly(Some(value.clone())),
            (arithmetic, PossibleValues::Exactly(old)) => {
                PossibleValues::Exactly(Some(calculate(arithmetic, old.as_ref())))
            }
            (arithmetic, PossibleValues::OneOf(numbers)) => {
                PossibleValues::OneOf(numbers.iter().map(|&old| calculate_number(arithmetic, old)).collect())
            }
        }
    }

    /// Returns the possible values after a read of `value`, or `None` if that read is impossible.
    pub(super) fn after_read(&self, value: &Option<StoreValue>) -> Option<PossibleValues> {
        let fits = match (self, value) {
            (PossibleValues::Exactly(stored), _) => stored == value,
            (PossibleValues::OneOf(numbers), Some(StoreValue::Number(number))) => numbers.contains(number),
            (PossibleValues::OneOf(_), _) => false,
        };
        if fits { Some(PossibleValues::Exactly(value.clone())) } else { None }
    }
}

/// Applies an addition, subtraction or multiplication, which needs no random number.
fn calculate(mutation: &Mutation, old: Option<&StoreValue>) -> StoreValue {
    mutation.apply(old, || 0)
}

/// Like [`calculate`], for a value that is known to be a number.
fn calculate_number(mutation: &Mutation, old: i64) -> i64 {
    match calculate(mutation, Some(&StoreValue::Number(old))) {
        StoreValue::Number(new) => new,
        StoreValue::Text(_) => old,
    }
}

/// The sequential specification of a key of the store.
pub(super) struct StoreKey;

impl SequentialSpec for StoreKey {
    type Value = PossibleValues;
    type Effect = KeyAccess;

    fn apply(&self, values: &PossibleValues, access: &KeyAccess) -> Option<PossibleValues> {
        match access {
            KeyAccess::Write(mutation) => Some(values.after(mutation)),
            KeyAccess::Read(value) => values.after_read(value),
        }
    }

    fn access_kind(access: &KeyAccess) -> AccessKind {
        match access {
            KeyAccess::Read(_) => AccessKind::Read,
            KeyAccess::Write(Mutation::Set(_) | Mutation::SetRandom) => AccessKind::Overwrite,
            KeyAccess::Write(_) => AccessKind::Update,
        }
    }

    fn required_value(access: &KeyAccess) -> Option<PossibleValues> {
        let KeyAccess::Read(value) = access else { return None };
        Some(PossibleValues::Exactly(value.clone()))
    }

    fn assigned_value(access: &KeyAccess) -> Option<PossibleValues> {
        let value = access.assigned_value()?;
        Some(PossibleValues::Exactly(Some(value.clone())))
    }

    /// Arithmetic can turn any value into any number.
    fn may_become(_: &PossibleValues, _: &PossibleValues) -> bool {
        true
    }
}

/// Runs a search without a deadline, and deducts the states that it tries from `states_left`.
fn with_budget<T>(states_left: &mut u32, search: impl FnOnce(&mut Budget<'_>) -> T) -> T {
    let mut budget = Budget::without_deadline(*states_left);
    let result = search(&mut budget);
    *states_left = budget.states;
    result
}

/// Returns the final state of one linearization that starts in one of the states `from`.
pub(super) fn one_final_state(
    from: &[FinalState],
    requests: &[KeyRequest],
    states_left: &mut u32,
) -> Result<Option<FinalState>, Limit> {
    let mut outcome =
        with_budget(states_left, |budget| search::find_linearization(&StoreKey, from, requests, budget))?;
    Ok(outcome.final_states.pop_first())
}

/// Returns the final states of all linearizations.
pub(super) fn all_final_states(
    from: &[FinalState],
    requests: &[KeyRequest],
    states_left: &mut u32,
) -> Result<BTreeSet<FinalState>, Limit> {
    with_budget(states_left, |budget| search::final_states(&StoreKey, from, requests, budget))
}
