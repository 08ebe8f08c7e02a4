//! Hints for a command that does not parse: the verb or the node that was meant, or the syntax.
//!
//! Running the wrong command does more harm than getting no hint, so only a listed synonym, a single typing error or an
//! unambiguous abbreviation gets one. `commit` is close to `compact`, and `demote` to `remove`, but they mean something else.

use super::names::{forms_of, shown_verb, shown_verbs, stored_verb};
use super::time::parse_time_range;
use super::{NAMES, SYNONYMS, VERBS, Word, wrong};
use crate::model::text::{join, number};
use crate::model::{Diagnostic, NodeId, Profile};

/// The shortest abbreviation that gets a hint.
const MIN_PREFIX: usize = 3;

/// The stored name of the verb with this name or alias.
pub(crate) fn verb_named(word: Word<'_>) -> Result<&'static str, Diagnostic> {
    stored_verb(word.text).ok_or_else(|| unknown(word))
}

/// The error for an unknown verb, with a hint and its syntax, or the list of all verbs.
pub(super) fn unknown(verb: Word<'_>) -> Diagnostic {
    let error = wrong("error.verb", verb);
    match meant(&verb.text.to_lowercase()) {
        Some(meant) => with_examples(Diagnostic { nearest: Some(meant.into()), ..error }, meant),
        None => error.all(&shown_verbs()),
    }
}

/// The errors that say what is wrong with a word, but not what the command should look like.
const SHAPE_ERRORS: [&str; 9] = [
    "error.missing",
    "error.too-much",
    "error.node",
    "error.route",
    "error.number",
    "error.count",
    "error.own-link",
    "error.place",
    "error.two-groups",
];

/// Adds the verb's syntax to an error in the shape of its arguments, or suggests `run` for an attempt to wait.
pub(super) fn with_syntax(mut error: Diagnostic, verb: Word<'_>, arguments: &str) -> Diagnostic {
    // Only a verb that means something else with a time, such as `slow` or `back`, keeps its own hint.
    let intended = stored_verb(verb.text).or_else(|| meant(&verb.text.to_lowercase()));
    let may_wait = matches!(intended, None | Some("pause" | "run"));
    if may_wait && parse_time_range(arguments).is_some() {
        error.what.values.retain(|(name, _)| !["all", "syntax"].contains(name));
        return Diagnostic { nearest: Some(format!("run {arguments}")), ..error };
    }

    // A node beyond the cluster's size is in the right place.
    let is_node = error.what.key == "error.node"
        && error.what.values.iter().any(|(name, word)| {
            *name == "word" && word.to_string().strip_prefix('n').and_then(number).is_some()
        });
    if !SHAPE_ERRORS.contains(&&*error.what.key) || is_node {
        return error;
    }

    with_examples(error, verb.text)
}

fn with_examples(error: Diagnostic, verb: &str) -> Diagnostic {
    let forms = forms_of(stored_verb(verb).unwrap_or_default());
    error.with("syntax", join(forms.map(|form| format!("`{form}`")), ", "))
}

/// Completes the error for an unknown bug with the protocol, and with a few of its bugs if no spelling is near.
pub(crate) fn with_bugs(error: Diagnostic, profile: &Profile) -> Diagnostic {
    const EXAMPLES: usize = 3;

    let error = error.with("protocol", profile.name);
    let examples = join(profile.bugs().take(EXAMPLES).map(|bug| format!("`{}`", bug.name)), ", ");
    if error.nearest.is_some() || examples.is_empty() { error } else { error.with("syntax", examples) }
}

/// The node that a name such as `2`, `S2` or `node2` stands for.
pub(super) fn node_meant(name: &str, nodes: u8) -> Option<String> {
    let digits = name.trim_start_matches(|ch: char| ch.is_ascii_alphabetic()).trim_start_matches([' ', '-']);
    let position = usize::try_from(number(digits)?).ok()?.checked_sub(1)?;
    let is_message = name.starts_with('m');
    if is_message { None } else { NodeId::all(nodes).nth(position).map(|node| node.to_string()) }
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
