//! Turns the [EDN forms](super::super::edn) in the operations of a Jepsen history into the texts that the checker
//! compares.
//!
//! A string normally loses its quotes. But the number `4` and the string `"4"` are different values, so if a history
//! has both, the string keeps them. That is why this needs the whole history.

use crate::checkers::client_log::parse::edn::value;
use crate::model::linearizability::operation::{Action, Operation};
use std::collections::BTreeSet;

/// A form that is still to be [decoded](decode), or `None` for `nil`.
pub(super) fn undecoded(form: &str) -> Option<String> {
    if form == "nil" { None } else { Some(form.into()) }
}

/// Replaces the forms in the operations with their texts.
pub(super) fn decode(operations: &mut [Operation]) {
    let appends = operations.iter().filter(|operation| matches!(operation.action, Action::Append(_)));
    let keys_with_appends: BTreeSet<String> = appends.map(|append| append.key.clone()).collect();

    let mut keys = Vec::new();
    let mut values = Vec::new();
    for Operation { key, action, .. } in operations {
        if let Action::Transaction(steps) = action {
            for (step_key, step) in steps {
                keys.push(step_key);
                values.extend(step.values_mut());
            }
        } else if keys_with_appends.contains(key) {
            // Appending turns every value of a key into a string, so there is nothing to keep apart.
            for form in action.values_mut() {
                *form = value(form).unwrap_or_default();
            }
        } else {
            values.extend(action.values_mut());
        }
        keys.push(key);
    }

    decode_together(keys);
    decode_together(values);
}

/// Decodes forms that are compared with each other.
fn decode_together(forms: Vec<&mut String>) {
    // The texts of the forms that are not strings, if there are strings to confuse them with.
    let mut non_strings = BTreeSet::new();
    if forms.iter().any(|form| is_string(form)) {
        non_strings.extend(forms.iter().filter(|form| !is_string(form)).filter_map(|form| value(form)));
    }

    for form in forms {
        let Some(text) = value(form) else { continue };
        // A text that itself begins with a quote could be taken for a string that has kept its quotes.
        let is_ambiguous = non_strings.contains(&text) || (!non_strings.is_empty() && is_string(&text));
        *form = if is_string(form) && is_ambiguous { format!("\"{text}\"") } else { text };
    }
}

fn is_string(form: &str) -> bool {
    form.starts_with('"')
}
