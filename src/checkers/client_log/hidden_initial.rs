//! Finds initial values that no operation returns as they are.
//!
//! After appends, such a value is only the beginning of what a read returns. A refused `cas` may show no more than that
//! the key is not `nil`.

use super::parse::ClientHistory;
use super::reads::Unwritten;
use crate::model::linearizability::operation::{Action, InitialValue, Operation};
use std::collections::{BTreeMap, BTreeSet};

/// Stands for any value that a history does not name.
pub(super) const UNNAMED_VALUE: &str = "\0";

/// The values of `reads` without what was appended, and some value for each other key of `refusals`.
///
/// `None` if those are just the values that were read, or if a write that is logged as failed explains the first.
pub(super) fn hidden_values(
    reads: &[Unwritten<'_>],
    refusals: &[&Operation],
    history: &ClientHistory,
) -> Option<Vec<InitialValue>> {
    let mut values = values_before_appends(reads, history);
    if let (Some(read), Some(initial)) = (reads.first(), values.first()) {
        let before_appends = Unwritten { value: &initial.value, ..*read };
        if before_appends.failed_write(history).is_some() {
            return None;
        }
    }

    let read_keys: BTreeSet<&str> = reads.iter().map(|read| read.key).collect();
    for refusal in refusals {
        if !read_keys.contains(refusal.key.as_str()) {
            values.push(InitialValue { key: Some(refusal.key.clone()), value: Some(UNNAMED_VALUE.into()) });
        }
    }

    let are_as_read = values.iter().map(|initial| &initial.value).eq(reads.iter().map(|read| read.value));
    if are_as_read { None } else { Some(values) }
}

/// For each read, its value without the texts at its end that clients had sent by then.
///
/// That includes appends that are logged as failed. They are a known source of the text, so their violation stands.
fn values_before_appends(reads: &[Unwritten<'_>], history: &ClientHistory) -> Vec<InitialValue> {
    let mut appends: BTreeMap<&str, Vec<(u64, &str)>> = BTreeMap::new();
    for operation in history.operations.iter().chain(&history.failed_writes) {
        for (key, action) in operation.steps() {
            if let Action::Append(text) = action {
                appends.entry(key).or_default().push((operation.start, text));
            }
        }
    }

    let mut values = Vec::new();
    for read in reads {
        // Without real times, any append may come before any read.
        let end = if history.is_untimed { u64::MAX } else { read.operation.end.unwrap_or(u64::MAX) };
        let sent = appends.get(read.key).into_iter().flatten().filter(|(start, _)| *start <= end);
        let texts = sent.map(|(_, text)| *text);

        let key = if read.key.is_empty() { None } else { Some(read.key.to_string()) };
        let value = read.value.as_deref().map(|value| without_endings(value, texts).to_string());
        values.push(InitialValue { key, value });
    }
    values
}

/// Removes texts from the end of a value, the longest first, and each at most as often as it is listed.
fn without_endings<'v, 't>(value: &'v str, texts: impl Iterator<Item = &'t str>) -> &'v str {
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    for text in texts {
        *counts.entry(text).or_default() += 1;
    }
    let lengths: BTreeSet<usize> = counts.keys().map(|text| text.len()).collect();

    let mut rest = value;
    loop {
        let longest_first = lengths.range(..=rest.len()).rev();
        let mut splits = longest_first.filter_map(|length| rest.split_at_checked(rest.len() - length));
        let is_left = |text: &str| counts.get(text).is_some_and(|count| *count > 0);
        let Some((beginning, ending)) = splits.find(|(_, ending)| is_left(ending)) else { return rest };

        counts.entry(ending).and_modify(|count| *count -= 1);
        rest = beginning;
    }
}
