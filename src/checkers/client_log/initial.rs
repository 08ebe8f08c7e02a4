//! Finds out whether a violation may be due to initial values.
//!
//! A key starts as `nil` unless the user says otherwise. In Jepsen's formats that is a convention, but in any other
//! history it is a guess: the store may start at 0, or still hold the values of an earlier run.

use super::hidden_initial::{HiddenValues, hidden_values};
use super::order::find_order;
use super::parse::ClientHistory;
use super::reads::{Unwritten, precedes, repeats_values, unwritten};
use super::rounding::longest_calls;
use crate::model::linearizability::budget::Limit;
use crate::model::linearizability::operation::{Action, InitialValue, Operation};

/// The most keys for which initial values are suggested.
const MAX_HINTED_KEYS: usize = 100;

/// Stands for any value that a history does not name.
const UNNAMED_VALUE: &str = "\0";

/// What other initial values would do for a history that fails.
#[derive(Default)]
pub(crate) struct InitialHint {
    /// Values with which it would pass. Empty if none were found, or if they cannot be listed.
    pub values: Vec<InitialValue>,
    /// The line of the first operation that found such a value, if the history fails only on the guess of `nil`.
    pub doubted_line: Option<usize>,
}

/// Tries the values that were read but never written as initial ones.
pub(crate) fn reconsider_initial(history: &ClientHistory, is_expired: &dyn Fn() -> bool) -> InitialHint {
    let reads: Vec<Unwritten<'_>> = unwritten(history).collect();
    if reads.is_empty() && history.has_untyped_values {
        return reconsider_hidden_values(&reads, history, is_expired);
    }
    let Some(first) = reads.first().filter(|first| !follows_write(first, history)) else {
        return InitialHint::default();
    };

    let is_guessed =
        history.has_untyped_values && reads.iter().all(|read| !history.initial.is_stated_for(read.key));
    // Where every write has a value of its own, a later write is likelier than a wrong statement about the start.
    if !is_guessed && first.later_write.is_some() && !repeats_values(history) {
        return InitialHint::default();
    }

    // A write that is logged as failed is a known source of the value, so the violation stands.
    let is_doubted = is_guessed && first.failed_write(history).is_none();
    let doubted_line = is_doubted.then_some(first.operation.line);
    match passing_values(&reads, history, is_expired) {
        Ok(None) if is_doubted => reconsider_hidden_values(&reads, history, is_expired),
        Ok(None) => InitialHint::default(),
        Ok(Some(values)) if values.len() <= MAX_HINTED_KEYS => InitialHint { values, doubted_line },
        Ok(Some(_)) | Err(_) => InitialHint { values: Vec::new(), doubted_line },
    }
}

/// Tries the initial values that only appends or refusals show.
fn reconsider_hidden_values(
    reads: &[Unwritten<'_>],
    history: &ClientHistory,
    is_expired: &dyn Fn() -> bool,
) -> InitialHint {
    let Some(HiddenValues { known, other_keys, line }) = hidden_values(reads, history) else {
        return InitialHint::default();
    };
    let can_be_listed = other_keys.is_empty() && known.len() <= MAX_HINTED_KEYS;

    let mut initial = history.initial.clone();
    initial.override_with(known.clone());
    for key in other_keys {
        initial.set(InitialValue { key: Some(key), value: Some(UNNAMED_VALUE.into()) });
    }

    let doubted_line = Some(line);
    match find_order(history, &longest_calls(history), &initial, is_expired) {
        Ok(None) => InitialHint::default(),
        Ok(Some(_)) if can_be_listed => InitialHint { values: known, doubted_line },
        Ok(Some(_)) | Err(_) => InitialHint { values: Vec::new(), doubted_line },
    }
}

/// Whether the initial value had been replaced before a read began.
pub(super) fn follows_write(read: &Unwritten<'_>, history: &ClientHistory) -> bool {
    let is_write =
        |operation: &&Operation| operation.key == read.key && matches!(operation.action, Action::Write(_));
    let mut writes = history.operations.iter().filter(is_write);
    !history.is_untimed && writes.any(|write| precedes(write, read.operation))
}

/// Initial values with which a history passes: the first read's for all keys, or else each read's for its key.
fn passing_values(
    reads: &[Unwritten<'_>],
    history: &ClientHistory,
    is_expired: &dyn Fn() -> bool,
) -> Result<Option<Vec<InitialValue>>, Limit> {
    let first = &reads[0];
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
