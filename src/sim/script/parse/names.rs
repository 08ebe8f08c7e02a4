//! The names of a verb.
//!
//! Each verb has a *stored name*, such as `crash`, which saved runs contain. It may also have aliases. Help and hints
//! use the name that the screen shows, such as `kill`, which is the first word of the verb's first example.

use super::{ALL_FORMS, ALL_VERBS, NAMES};

/// The stored name of the verb that a word stands for.
pub(crate) fn canonical_verb(word: &str) -> Option<&'static str> {
    let index = NAMES.iter().position(|names| names.contains(&word))?;
    Some(ALL_VERBS[index])
}

/// The word that the screen uses for a verb, given by its stored name.
pub(crate) fn displayed_verb(verb: &'static str) -> &'static str {
    syntax_examples(verb).next().map_or(verb, first_word)
}

/// The words that the screen uses for all verbs, in the order of the help.
pub(crate) fn displayed_verbs() -> Vec<&'static str> {
    ALL_VERBS.iter().copied().map(displayed_verb).collect()
}

/// The stored name and all aliases of a verb, given by its stored name.
pub(crate) fn verb_names(verb: &str) -> &'static [&'static str] {
    match ALL_VERBS.iter().position(|&stored| stored == verb) {
        Some(index) => NAMES[index],
        None => &[],
    }
}

/// The names of a verb that its syntax does not show.
pub(crate) fn verb_aliases(verb: &str) -> Vec<&'static str> {
    let shown: Vec<&str> = syntax_examples(verb).map(first_word).collect();
    verb_names(verb).iter().copied().filter(|name| !shown.contains(name)).collect()
}

/// The examples of a verb's syntax.
pub(crate) fn syntax_examples(verb: &str) -> impl Iterator<Item = &'static str> {
    ALL_FORMS.iter().copied().filter(move |(name, _)| *name == verb).flat_map(|(_, forms)| forms.split(" · "))
}

fn first_word(form: &str) -> &str {
    form.split(' ').next().unwrap_or_default()
}
