//! Questions about single reads: what may an open read return, is a read stale, and did one return an unwritten value?

use super::operation::{Action, History, Initial, Operation};
use super::{FailingPrefix, Limit};
use std::collections::BTreeMap;

/// The most values that are listed for one read.
const MAX_VALUES: usize = 100;

/// What a read with the result `?` may return.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct OpenRead {
    /// The index of the read in the history.
    pub index: usize,
    /// Sorted.
    pub values: Vec<Option<String>>,
    /// False if a limit was reached before other values were ruled out.
    pub is_complete: bool,
}

/// Searches for a valid order of some operations.
type FindOrder<'a> = &'a dyn Fn(&[Operation]) -> Result<Option<Vec<usize>>, Limit>;

/// Lists the values of each open read, given one valid order. It asks for an order in which the read returns none of the
/// values found so far, until there is none.
pub(crate) fn open_reads(
    history: &History,
    order: &[usize],
    find_order: FindOrder<'_>,
    is_expired: &dyn Fn() -> bool,
) -> Vec<OpenRead> {
    let is_open = |index: &usize| matches!(history.operations[*index].action, Action::OpenRead(_));
    let open: Vec<usize> = (0..history.operations.len()).filter(is_open).collect();
    let mut operations = if open.is_empty() { Vec::new() } else { history.operations.clone() };
    let mut answers = Vec::new();
    for index in open {
        let mut values = vec![value_at(history, order, index)];
        let is_complete = loop {
            operations[index].action = Action::OpenRead(values.clone());
            match if is_expired() { Err(Limit::Time) } else { find_order(&operations) } {
                Ok(Some(order)) if values.len() < MAX_VALUES => values.push(value_at(history, &order, index)),
                found => break found == Ok(None),
            }
        };
        operations[index].action = Action::OpenRead(Vec::new());
        values.sort_by_key(|value| (value.as_ref().map(String::len), value.clone()));
        answers.push(OpenRead { index, values, is_complete });
    }
    answers
}

/// The value that a read finds in a valid order.
fn value_at(history: &History, order: &[usize], read: usize) -> Option<String> {
    let key = &history.operations[read].key;
    let mut value = history.initial.of(key).clone();
    let before = order.iter().take_while(|index| **index != read).map(|index| &history.operations[*index]);
    for operation in before.filter(|operation| operation.key == *key) {
        match &operation.action {
            Action::Write(new) => value.clone_from(new),
            Action::Append(text) => value.get_or_insert_default().push_str(text),
            // An unanswered one is in the order only if it succeeds.
            Action::Cas { new, succeeded, .. } if *succeeded || operation.end.is_none() => {
                value.clone_from(new)
            }
            _ => {}
        }
    }
    value
}

/// If a prefix ends with a stale read: the last write that replaced the value and ended before the read began.
pub(crate) fn overwriter<'a>(prefix: &'a FailingPrefix, initial: &Initial) -> Option<&'a Operation> {
    let read = &prefix.operations[prefix.last];
    let Action::Read(found) = &read.action else { return None };
    // An empty result also stands for `nil`.
    let is_found = |value: &Option<String>| value == found || value.is_none() && found.as_deref() == Some("");

    let mut sources = Vec::new();
    let mut others = Vec::new();
    for operation in &prefix.operations {
        for (_, action) in operation.steps().filter(|(key, _)| *key == read.key) {
            match action {
                Action::Cas { succeeded: false, .. } if operation.end.is_some() => {}
                Action::Write(new) | Action::Cas { new, .. } if is_found(new) => sources.push(operation),
                Action::Write(_) | Action::Cas { .. } => others.push(operation),
                // An append may have built the value at any time.
                Action::Append(_) => return None,
                _ => {}
            }
        }
    }
    if sources.is_empty() && !is_found(initial.of(&read.key)) {
        return None;
    }

    others.retain(|write| precedes(write, read));
    let latest = others.into_iter().max_by_key(|write| write.start)?;
    if sources.iter().all(|source| precedes(source, latest)) { Some(latest) } else { None }
}

/// Whether one operation must take effect before another.
fn precedes(first: &Operation, second: &Operation) -> bool {
    let Some(end) = first.end else { return false };
    end < second.start || end == second.start && first.client == second.client && first.start < end
}

/// An operation that found a value that was not the initial one, and that nobody had written.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Unwritten<'a> {
    pub operation: &'a Operation,
    pub key: &'a str,
    pub value: &'a Option<String>,
}

/// Returns the first such operation to end. On a key with appends, only the beginning of the value is examined.
pub(crate) fn unwritten(history: &History) -> Option<Unwritten<'_>> {
    // The earliest time at which each value was sent for a key, and the keys with appends.
    let (mut sent, mut appended) = (BTreeMap::new(), BTreeMap::new());
    for operation in &history.operations {
        let start = if history.is_untimed { 0 } else { operation.start };
        for (key, action) in operation.steps() {
            let value = match action {
                Action::Write(new) => new.as_deref(),
                Action::Cas { new, succeeded, .. } if *succeeded || operation.end.is_none() => new.as_deref(),
                Action::Append(text) => Some(text.as_str()),
                _ => continue,
            };
            let earliest = sent.entry((key, value)).or_insert(start);
            *earliest = start.min(*earliest);
            *appended.entry(key).or_insert(false) |= matches!(action, Action::Append(_));
        }
    }
    let is_explained = |found: &Unwritten<'_>| {
        let (key, initial) = (found.key, history.initial.of(found.key).as_deref());
        let is_known = |value: Option<&str>| {
            value == initial
                || sent.get(&(key, value)).is_some_and(|start| Some(*start) <= found.operation.end)
        };
        let text = found.value.as_deref().unwrap_or_default();
        is_known(found.value.as_deref())
            || text.is_empty() && is_known(None)
            || appended.get(key) == Some(&true)
                && text.char_indices().any(|(end, _)| is_known(Some(&text[..end])))
    };
    let answered = history.operations.iter().filter(|operation| operation.end.is_some());
    let found = answered.flat_map(|operation| {
        operation.steps().filter_map(move |(key, action)| match action {
            Action::Read(value) | Action::Cas { expected: value, succeeded: true, .. } => {
                Some(Unwritten { operation, key, value })
            }
            _ => None,
        })
    });
    found.filter(|found| !is_explained(found)).min_by_key(|found| found.operation.end)
}
