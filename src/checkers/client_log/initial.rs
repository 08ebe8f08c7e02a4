//! Finds out whether a violation may be due to initial values.
//!
//! A key starts as `nil` unless the user says otherwise. In Jepsen's formats that is a convention, but in any other
//! history it is a guess: the store may start at 0, or still hold the values of an earlier run.

use super::hidden_initial::{UNNAMED_VALUE, hidden_values};
use super::order::find_order;
use super::parse::ClientHistory;
use super::reads::{Unwritten, precedes, repeats_values, unexplained_refusals, unwritten};
use super::rounding::longest_calls;
use crate::model::linearizability::budget::Limit;
use crate::model::linearizability::operation::{Action, InitialValue, Operation};

/// The most keys for which initial values are suggested.
const MAX_HINTED_KEYS: usize = 100;

/// What other initial values would do for a history that fails.
#[derive(Default)]
pub(crate) struct InitialHint {
    /// Values with which it would pass. Empty if none were found, or if they cannot be listed.
    pub values: Vec<InitialValue>,
    /// The line of the first operation that found such a value, if the history fails only on the guess of `nil`.
    pub doubted_line: Option<usize>,
}

/// Tries the values that were found but never written as initial ones.
pub(crate) fn reconsider_initial(history: &ClientHistory, is_expired: &dyn Fn() -> bool) -> InitialHint {
    let reads: Vec<Unwritten<'_>> = unwritten(history).collect();
    let first = reads.first();
    if first.is_some_and(|read| follows_write(read, history)) {
        return InitialHint::default();
    }

    let is_guessed =
        history.has_untyped_values && reads.iter().all(|read| !history.initial.is_stated_for(read.key));
    // Where every write has a value of its own, a later write is likelier than a wrong statement about the start.
    if !is_guessed && first.is_some_and(|read| read.later_write.is_some()) && !repeats_values(history) {
        return InitialHint::default();
    }

    let mut candidates = values_as_read(&reads, history);
    let mut doubted_line = None;
    // A write that is logged as failed is a known source of the value, so the violation stands.
    if is_guessed && first.is_none_or(|read| read.failed_write(history).is_none()) {
        let refusals = unexplained_refusals(history);
        candidates.extend(hidden_values(&reads, &refusals, history));

        let doubted = first.map(|read| read.operation).or(refusals.first().copied());
        doubted_line = doubted.map(|operation| operation.line);
    }

    match first_passing(candidates, history, is_expired) {
        Ok(None) => InitialHint::default(),
        Ok(Some(values)) if can_be_listed(&values) => InitialHint { values, doubted_line },
        Ok(Some(_)) | Err(_) => InitialHint { values: Vec::new(), doubted_line },
    }
}

fn can_be_listed(values: &[InitialValue]) -> bool {
    let has_unnamed = values.iter().any(|initial| initial.value.as_deref() == Some(UNNAMED_VALUE));
    values.len() <= MAX_HINTED_KEYS && !has_unnamed
}

/// Whether the initial value had been replaced before a read began.
pub(super) fn follows_write(read: &Unwritten<'_>, history: &ClientHistory) -> bool {
    let is_write =
        |operation: &&Operation| operation.key == read.key && matches!(operation.action, Action::Write(_));
    let mut writes = history.operations.iter().filter(is_write);
    !history.is_untimed && writes.any(|write| precedes(write, read.operation))
}

/// Two candidates for the initial values: the first read's value for all keys, and each read's for its key.
fn values_as_read(reads: &[Unwritten<'_>], history: &ClientHistory) -> Vec<Vec<InitialValue>> {
    let Some(first) = reads.first() else { return Vec::new() };
    let for_all = vec![InitialValue { key: None, value: first.value.clone() }];
    let for_each =
        reads.iter().map(|read| InitialValue { key: Some(read.key.into()), value: read.value.clone() });

    let mut candidates = vec![for_all, for_each.collect()];
    let has_other_keys =
        history.operations.iter().flat_map(Operation::steps).any(|(key, _)| key != first.key);
    if !has_other_keys {
        // Both say the same.
        candidates.truncate(1);
    } else if reads.len() == 1 {
        candidates.reverse();
    }
    candidates
}

/// The first of several candidates for the initial values with which a history passes.
fn first_passing(
    candidates: Vec<Vec<InitialValue>>,
    history: &ClientHistory,
    is_expired: &dyn Fn() -> bool,
) -> Result<Option<Vec<InitialValue>>, Limit> {
    if candidates.is_empty() {
        return Ok(None);
    }

    let operations = longest_calls(history);
    for values in candidates {
        let mut initial = history.initial.clone();
        initial.override_with(values.clone());
        if find_order(history, &operations, &initial, is_expired)?.is_some() {
            return Ok(Some(values));
        }
    }
    Ok(None)
}
