//! Finds initial values that no operation returns as they are.
//!
//! After appends, such a value is only the beginning of what a read returns. A refused `cas` may show no more than that
//! the key is not `nil`.

use super::parse::ClientHistory;
use super::reads::{Unwritten, unexplained_refusals};
use crate::model::linearizability::operation::{Action, InitialValue};
use std::collections::{BTreeMap, BTreeSet};

/// What the keys may have started with.
pub(super) struct HiddenValues {
    /// The values that were read, without what was appended.
    pub known: Vec<InitialValue>,
    /// The keys of which nothing is known but that they had a value.
    pub other_keys: Vec<String>,
    /// The line of the first of the reads, or else of the first refusal.
    pub line: usize,
}

/// `None` if the history shows no other initial values than those which `reads` returned.
pub(super) fn hidden_values(reads: &[Unwritten<'_>], history: &ClientHistory) -> Option<HiddenValues> {
    let read_keys: BTreeSet<&str> = reads.iter().map(|read| read.key).collect();
    let mut refusals = unexplained_refusals(history);
    refusals.retain(|refusal| !read_keys.contains(refusal.key.as_str()));

    let known = values_before_appends(reads, history);
    let are_as_read = known.iter().zip(reads).all(|(initial, read)| initial.value == *read.value);
    if are_as_read && refusals.is_empty() {
        return None;
    }

    let first = reads.first().map(|read| read.operation).or(refusals.first().copied())?;
    let other_keys = refusals.iter().map(|refusal| refusal.key.clone()).collect();
    Some(HiddenValues { known, other_keys, line: first.line })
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
        let is_in_time = |start: u64| history.is_untimed || read.operation.end.is_none_or(|end| start <= end);
        let sent = appends.get(read.key).into_iter().flatten().filter(|(start, _)| is_in_time(*start));
        let texts = sent.map(|(_, text)| *text);

        let key = Some(read.key.to_string()).filter(|key| !key.is_empty());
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
