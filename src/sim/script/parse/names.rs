//! The names of a verb. Saved runs contain its stored name, such as `crash`. Help and hints use the word on the screen,
//! such as `kill`, with which its syntax begins.

use super::{FORMS, NAMES, VERBS};

/// The stored name of the verb that a word stands for.
pub(crate) fn stored_verb(word: &str) -> Option<&'static str> {
    NAMES.iter().find(|names| names.contains(&word)).map(|names| names[0])
}

/// The word that the screen uses for a verb, given by its stored name.
pub(crate) fn shown_verb(verb: &'static str) -> &'static str {
    forms_of(verb).next().map_or(verb, first_word)
}

/// The words that the screen uses for all verbs, in the order of the help.
pub(crate) fn shown_verbs() -> Vec<&'static str> {
    VERBS.into_iter().map(shown_verb).collect()
}

/// Every word that stands for a verb.
pub(crate) fn verb_names(verb: &str) -> &'static [&'static str] {
    NAMES.iter().find(|names| names[0] == verb).copied().unwrap_or_default()
}

/// The names of a verb that its syntax does not show.
pub(crate) fn verb_aliases(verb: &str) -> Vec<&'static str> {
    let shown: Vec<&str> = forms_of(verb).map(first_word).collect();
    verb_names(verb).iter().copied().filter(|name| !shown.contains(name)).collect()
}

/// The examples of a verb's syntax.
pub(crate) fn forms_of(verb: &str) -> impl Iterator<Item = &'static str> {
    FORMS.into_iter().filter(move |(name, _)| *name == verb).flat_map(|(_, forms)| forms.split(" · "))
}

fn first_word(form: &str) -> &str {
    form.split(' ').next().unwrap_or_default()
}
