//! Reads the words that a test harness prints where a read has no value, such as Python's `None` or `timeout`.
//!
//! Such a word is an ordinary value if the history writes it, so this needs the whole history and its initial values.

use super::operation::{Action, History, Operation};
use super::parse::Outcome;
use std::collections::BTreeSet;

/// The words for `nil`. A line that ends with `ok` has an empty value before it.
const NIL: [&str; 6] = ["None", "undefined", "<nil>", "(nil)", "ok", "OK"];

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

    fn contains(&self, word: &str) -> bool {
        self.values.contains(word) || word.char_indices().any(|(at, _)| self.appended.contains(&word[at..]))
    }
}

/// Replaces each placeholder by what it means, and notes that in the history.
pub(crate) fn resolve_placeholders(history: &mut History) {
    if !history.has_untyped_values {
        return;
    }
    let written = Written::of(history);

    let mut kept = Vec::new();
    for mut operation in std::mem::take(&mut history.operations) {
        if let Action::Read(found) | Action::Cas { expected: found, .. } = &mut operation.action
            && let Some(word) = found.take_if(|word| NIL.contains(&word.as_str()) && !written.contains(word))
        {
            history.notes.nil_words.insert(word);
        }

        let outcome = error_in_place_of_value(&operation, &written);
        history.notes.has_outcomes |= outcome.is_some();
        match outcome {
            None => kept.push(operation),
            Some(Outcome::Failed) => history.failed += 1,
            Some(_) => kept.push(Operation { end: None, action: Action::Read(None), ..operation }),
        }
    }
    history.operations = kept;
}

fn error_in_place_of_value(operation: &Operation, written: &Written) -> Option<Outcome> {
    let Action::Read(Some(word)) = &operation.action else { return None };
    // `false` is more likely a value that should not be there than an error.
    let outcome = Outcome::named(word)?;
    if word.eq_ignore_ascii_case("false") || written.contains(word) { None } else { Some(outcome) }
}
