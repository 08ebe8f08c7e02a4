//! Suggests a verb for an unknown word.
//!
//! Running the wrong command does more harm than getting no hint, so only a listed synonym, a single typing error or an
//! unambiguous abbreviation gets one. `commit` is close to `compact`, and `demote` to `remove`, but they mean something else.

use super::names::{shown_verb, shown_verbs, stored_verb};
use super::{NAMES, SYNONYMS, VERBS, Word, wrong};
use crate::model::Diagnostic;

/// The shortest abbreviation that gets a hint.
const MIN_PREFIX: usize = 3;

/// The stored name of the verb with this name or alias.
pub(crate) fn verb_named(word: Word<'_>) -> Result<&'static str, Diagnostic> {
    stored_verb(word.text).ok_or_else(|| unknown(word))
}

/// The error for an unknown verb, with a hint or the list of all verbs.
pub(super) fn unknown(verb: Word<'_>) -> Diagnostic {
    let error = wrong("error.verb", verb);
    match meant(&verb.text.to_lowercase()) {
        Some(meant) => Diagnostic { nearest: Some(meant.into()), ..error },
        None => error.all(&shown_verbs()),
    }
}

fn meant(word: &str) -> Option<&'static str> {
    if let Some(index) = SYNONYMS.iter().position(|synonyms| synonyms.split(' ').any(|it| it == word)) {
        return Some(shown_verb(VERBS[index]));
    }

    let names = NAMES.into_iter().flatten().copied();
    if let Some(name) = names.clone().find(|name| is_typo(word, name)) {
        return Some(name);
    }

    let completions: Vec<&str> = names.filter(|name| name.starts_with(word)).collect();
    match completions[..] {
        [only] if word.len() >= MIN_PREFIX => Some(only),
        _ => None,
    }
}

/// Another first letter usually makes another word, as in `lead` and `read`.
fn is_typo(word: &str, name: &str) -> bool {
    word.len() <= name.len() + 1 && word.starts_with(&name[..1]) && strsim::osa_distance(word, name) <= 1
}
