//! Errors about unknown names in an expression, each with a suggestion of what the user may have meant.

use super::fact_table;
use crate::model::{Diagnostic, FactSignature};

/// The names of these facts, without their types.
pub(super) fn names_of(facts: impl Iterator<Item = FactSignature>) -> Vec<&'static str> {
    facts.map(|fact| fact.name).collect()
}

/// The error for a field that is not among the `known` ones. It names a node's fields as the screen does.
pub(super) fn unknown_field(name: &str, known: &[&'static str]) -> Diagnostic {
    // The screen has names of its own only for the fields of nodes, and only nodes have `timers`.
    let is_node = known.contains(&"timers");

    let mut shown_names = Vec::new();
    for field in known {
        let shown_name = if is_node { fact_table::shown_field(field) } else { field };
        if !shown_names.contains(&shown_name) {
            shown_names.push(shown_name);
        }
    }
    let by_shown_name = unknown_name(name, shown_names);

    // The user may instead have misspelled the name that traces use.
    let by_stored_name = unknown_name(name, known.to_vec());
    if by_shown_name.suggestion.is_none() && by_stored_name.suggestion.is_some() {
        by_stored_name
    } else {
        by_shown_name
    }
}

/// The error for a name that is not among the `known` ones.
pub(super) fn unknown_name(name: &str, known: Vec<&str>) -> Diagnostic {
    // No fact begins with a capital letter, but many commands do, so this may be a string without its quotes.
    if name.starts_with(|ch: char| ch.is_ascii_uppercase()) {
        return Diagnostic::about_word("error.fact-or-text", name).suggest_nearest(name, known);
    }
    Diagnostic::about_word("error.fact", name).suggest_or_list(name, &known)
}
