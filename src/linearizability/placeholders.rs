//! Reads the words that a test harness prints where a read has no value, such as Python's `None` or `timeout`.
//!
//! Such a word is an ordinary value if the history writes it, so this needs the whole history and its initial values.

use super::notes::{Challenges, Doubt, Rival, Status};
use super::operation::{Action, History, Operation};
use super::parse::{Column, Kind, Outcome, Overrides};
use std::collections::{BTreeMap, BTreeSet};

/// The words for `nil`, in any letter case. A line that ends with `ok` has an empty value before it.
const NIL: [&str; 9] = ["none", "undefined", "<nil>", "(nil)", "-", "n/a", "nan", "ok", "success"];

/// What may be printed around a value, from the outside in.
const WRAPPERS: [(&str, &str); 8] = [
    ("Ok(", ")"),
    ("Some(", ")"),
    ("Optional[", "]"),
    ("[", "]"),
    ("b'", "'"),
    ("b\"", "\""),
    ("'", "'"),
    ("\"", "\""),
];

/// The texts that a key can hold, or end with.
#[derive(Default)]
struct Written {
    values: BTreeSet<String>,
    appended: BTreeSet<String>,
}

impl Written {
    fn of(history: &History) -> Written {
        let mut written = Written::default();
        let initial = history.initial.keys.values().chain([&history.initial.others]);
        written.values.extend(initial.flatten().cloned());

        for operation in &history.operations {
            match &operation.action {
                Action::Write(new) | Action::Cas { new, .. } => written.values.extend(new.clone()),
                Action::Append(text) => written.appended.extend([text.clone()]),
                _ => {}
            }
        }
        written
    }

    /// Whether a word was written, or ends with a text that was appended.
    fn contains(&self, word: &str) -> bool {
        let mut suffixes = word.char_indices().map(|(at, _)| &word[at..]);
        self.values.contains(word) || suffixes.any(|suffix| self.appended.contains(suffix))
    }
}

/// Replaces each placeholder by what it means, and notes that in the history.
pub(crate) fn resolve_placeholders(history: &mut History, overrides: &Overrides) {
    if !history.has_untyped_values {
        return;
    }
    let written = Written::of(history);

    let mut kept = Vec::new();
    for mut operation in std::mem::take(&mut history.operations) {
        let Some(status) = status_in_place_of_value(&operation, &written, overrides) else {
            history.notes.nil_words.extend(take_nil_word(&mut operation, &written));
            kept.push(operation);
            continue;
        };

        operation.action = Action::Read(None);
        match status.outcome {
            Outcome::Succeeded | Outcome::NotFound => kept.push(operation),
            Outcome::Failed => history.failed += 1,
            // After any other error, the read counts as unanswered.
            _ => kept.push(Operation { end: None, ..operation }),
        }
        history.notes.count(status);
    }
    history.operations = kept;

    question_results(history, &written);
}

/// Looks for results that nobody has written, but that the way of logging may explain.
fn question_results(history: &mut History, written: &Written) {
    let mut strays = Vec::new();
    for operation in &history.operations {
        if let Action::Read(Some(word)) | Action::Cas { expected: Some(word), succeeded: true, .. } =
            &operation.action
            && operation.end.is_some()
            && !written.contains(word)
        {
            strays.push(word.as_str());
        }
    }
    if strays.is_empty() {
        return;
    }

    if let Some(doubt) = other_spelling(&strays, written) {
        history.notes.doubt = Some(doubt);
    }
    let has_stray_boolean = strays.iter().any(|word| is_boolean(word));

    // Where `true` acknowledges other operations, it need not be a value in a read either.
    let notes = &mut history.notes;
    let acknowledgments = notes.statuses.keys().filter(|status| status.word.eq_ignore_ascii_case("true"));
    let mut headings = acknowledgments.filter_map(|status| status.column.as_ref());
    if has_stray_boolean
        && let Some(heading) = headings.find(|heading| notes.has_role(heading, Column::Result))
    {
        notes.rivals.push(Rival::column(heading, Column::Flag, Column::Result, Challenges::Violation));
    }
}

/// Finds a result that nobody has written, but that differs from a written value only in how it is printed.
fn other_spelling(strays: &[&str], written: &Written) -> Option<Doubt> {
    let values = written.values.iter().chain(&written.appended);
    let spellings: BTreeMap<String, &String> = values.map(|value| (loosely(value), value)).collect();
    strays.iter().find_map(|&read| {
        let plain = loosely(read);
        let value = spellings.get(&plain).copied().or_else(|| written.contains(&plain).then_some(&plain))?;
        Some(Doubt::Spelling { read: read.into(), written: value.clone() })
    })
}

/// A value without what programs add when they print it, as in `b'x'`, `Some("x")`, `1.0` and `True`.
fn loosely(value: &str) -> String {
    let mut text = value.trim();
    for (opener, closer) in WRAPPERS {
        text = text.strip_prefix(opener).and_then(|rest| rest.strip_suffix(closer)).unwrap_or(text);
    }

    if text.starts_with('{')
        && let Ok(mut object) = serde_json::from_str::<serde_json::Value>(&text.replace('\'', "\""))
    {
        object.sort_all_objects();
        return object.to_string();
    }
    if text.contains('.') && text.parse::<f64>().is_ok() {
        text = text.trim_end_matches('0').trim_end_matches('.');
    }
    if is_boolean(text) { text.to_lowercase() } else { text.into() }
}

fn is_boolean(word: &str) -> bool {
    word.eq_ignore_ascii_case("true") || word.eq_ignore_ascii_case("false")
}

/// If an operation has found or expected a placeholder for `nil`, replaces it with `nil` and returns it.
fn take_nil_word(operation: &mut Operation, written: &Written) -> Option<String> {
    let (Action::Read(value) | Action::Cas { expected: value, .. }) = &mut operation.action else {
        return None;
    };
    value.take_if(|word| NIL.iter().any(|nil| word.eq_ignore_ascii_case(nil)) && !written.contains(word))
}

/// The status that a read has as its result, such as `timeout`.
fn status_in_place_of_value(
    operation: &Operation,
    written: &Written,
    overrides: &Overrides,
) -> Option<Status> {
    let Action::Read(Some(word)) = &operation.action else { return None };

    // A number or `false` is more likely a value that should not be there, unless the user says so for reads.
    let looks_like_value = word.parse::<i64>().is_ok() || is_boolean(word);
    let outcome = if looks_like_value {
        overrides.outcome_in_scope(word, Some(Kind::Read))?
    } else {
        overrides.outcome(word, Kind::Read).or_else(|| Outcome::named(word))?
    };

    let status = Status { column: None, outcome: outcome.for_kind(Kind::Read), word: word.clone() };
    if written.contains(word) { None } else { Some(status) }
}
