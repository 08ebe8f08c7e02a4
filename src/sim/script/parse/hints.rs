//! Hints for a command that does not parse: the verb or the node that was meant, or the syntax.
//!
//! Running the wrong command does more harm than getting no hint, so only a listed synonym, a single typing error or an
//! unambiguous abbreviation gets one. `commit` is close to `compact`, and `demote` to `remove`, but they mean
//! something else.
//!
//! A verb has a *stored name*, such as `crash`, and perhaps aliases, such as `kill`. A *synonym*, such as `stop`, is
//! not accepted, and only leads to a hint. The hint goes into [`Diagnostic::suggestion`].

use super::names::{canonical_verb, displayed_verb, displayed_verbs, syntax_examples};
use super::time::parse_time_range;
use super::{ALL_VERBS, NAMES, SYNONYMS, Word, error_at};
use crate::model::{Datum, Diagnostic, ErrorKind, NodeId, Profile};
use crate::util::text::parse_number;

/// The shortest abbreviation that gets a hint.
const MIN_PREFIX: usize = 3;

/// The stored name of the verb with this name or alias.
pub(crate) fn verb_named(word: Word<'_>) -> Result<&'static str, Diagnostic> {
    canonical_verb(word.text).ok_or_else(|| unknown_verb(word))
}

/// The error for an unknown verb, with a hint and its syntax, or the list of all verbs.
pub(super) fn unknown_verb(verb: Word<'_>) -> Diagnostic {
    let error = error_at("error.verb", verb).of_kind(ErrorKind::UnknownVerb);
    match intended_verb(verb.text) {
        Some(intended) => with_examples(Diagnostic { suggestion: Some(intended.into()), ..error }, intended),
        None => error.list_valid(&displayed_verbs()),
    }
}

/// Adds the verb's syntax to an error in the shape of its arguments, or suggests `run` for an attempt to wait.
pub(super) fn with_syntax(mut error: Diagnostic, verb: Word<'_>, arguments: &str) -> Diagnostic {
    // A duration after `pause`, `run` or an unknown verb is an attempt to wait. Other verbs, such as `slow` or `back`,
    // mean something else with a duration, and keep their own hint.
    let intended = canonical_verb(verb.text).or_else(|| intended_verb(verb.text));
    let may_mean_waiting = matches!(intended, None | Some("pause" | "run"));
    if may_mean_waiting && parse_time_range(arguments).is_some() {
        // This suggestion replaces the list of verbs and the examples.
        let arguments_of_error = &mut error.message.arguments;
        arguments_of_error.retain(|(name, _)| !["all", "syntax"].contains(name));
        return Diagnostic { suggestion: Some(format!("run {arguments}").into()), ..error };
    }

    // These errors say what is wrong with a word, but not what the command should look like.
    let is_shape_error = match error.kind() {
        Some(ErrorKind::BadArgument) => true,
        Some(ErrorKind::UnknownNode) => !is_node_out_of_range(&error),
        _ => false,
    };
    if is_shape_error { with_examples(error, verb.text) } else { error }
}

/// Whether an error is about a well-formed node name, such as `n7` in a cluster of three. The syntax would not help.
fn is_node_out_of_range(error: &Diagnostic) -> bool {
    let word = error.message.argument("word").to_string();
    word.strip_prefix('n').and_then(parse_number).is_some()
}

/// Adds the examples of a verb's syntax to an error.
fn with_examples(error: Diagnostic, verb: &str) -> Diagnostic {
    let forms = syntax_examples(canonical_verb(verb).unwrap_or_default());
    error.with("syntax", Datum::texts(forms.map(|form| format!("`{form}`"))))
}

/// Completes the error for an unknown bug with the protocol, and with a few of its bugs if no spelling is near.
pub(crate) fn list_known_bugs(error: Diagnostic, profile: &Profile) -> Diagnostic {
    const EXAMPLES: usize = 3;

    let error = error.with("protocol", profile.name);
    let examples = Datum::texts(profile.bugs().take(EXAMPLES).map(|bug| format!("`{}`", bug.name)));
    if error.suggestion.is_some() || examples.length() == 0 { error } else { error.with("syntax", examples) }
}

/// The node that a name such as `2`, `S2` or `node2` stands for.
pub(super) fn intended_node(name: &str, nodes: u8) -> Option<NodeId> {
    // `m2` is a message.
    if name.starts_with('m') {
        return None;
    }

    let digits = name.trim_start_matches(|ch: char| ch.is_ascii_alphabetic()).trim_start_matches([' ', '-']);
    let node_number = parse_number(digits)?;
    NodeId::all(nodes).find(|node| u64::from(node.number()) == node_number)
}

/// The verb of which an unknown word is a synonym, a misspelling or an abbreviation.
fn intended_verb(word: &str) -> Option<&'static str> {
    let word = &word.to_lowercase();

    // The kinds of hint are tried from the most certain to the least.
    for (verb, synonyms) in ALL_VERBS.iter().copied().zip(SYNONYMS) {
        if synonyms.split(' ').any(|synonym| synonym == word) {
            return Some(displayed_verb(verb));
        }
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

/// Whether a word differs from a name by one typing error. The first letters must match, because a different one
/// usually makes a different word, as in `lead` and `read`.
fn is_typo(word: &str, name: &str) -> bool {
    word.len() <= name.len() + 1 && word.starts_with(&name[..1]) && strsim::osa_distance(word, name) <= 1
}
