//! The words that people type in place of synod's own names of commands and options.
//!
//! A row of the first two tables has synod's own name first, and then its synonyms with spaces between them. So
//! `("play", "run replay …")` means that `synod run` was probably meant as `synod play`. A row of [`PHRASES`] has the
//! typed words first. None of these words is accepted: they only lead to a suggestion.

use super::line::quoted;

/// Each command, and the words that people type for it.
const COMMAND_SYNONYMS: [(&str, &str); 14] = [
    ("lab", "start open simulate sim demo tui interactive sandbox cluster"),
    ("play", "run replay exec execute"),
    ("learn", "lesson tutorial course study"),
    ("lessons", "list ls explain define what why how"),
    ("practice", "quiz exam exercise practise"),
    ("progress", "status stats"),
    ("what-if", "whatif what_if fuzz"),
    ("search", "find explore model-check verify"),
    ("diagram", "draw graph plot sequence visualize"),
    ("write", "template init generate scaffold new"),
    ("try", "test grade"),
    ("judge", "verify validate"),
    ("linearizable", "linearize linearizability lincheck"),
    ("page", "export html slides"),
];

/// Each option, and the words that people type for it.
const OPTION_SYNONYMS: [(&str, &str); 10] = [
    ("--nodes", "n size servers replicas cluster-size num-nodes"),
    ("--bug", "inject fault broken"),
    ("--option", "set config"),
    ("--detail", "v verbose debug explain"),
    ("--output", "out save to"),
    ("--seconds", "timeout time time-limit limit"),
    ("--until", "goal condition find expr"),
    ("--runs", "count iterations trials n"),
    ("--last", "resume continue"),
    ("--lang", "language locale"),
];

/// Beginnings of lines, each with the beginning that it stands for. Leading dashes and case are ignored.
const PHRASES: [(&str, &str); 12] = [
    ("version", "--version"),
    ("v", "--version"),
    ("resume", "lab --last"),
    ("continue", "lab --last"),
    ("import", "progress import"),
    ("reset", "progress reset"),
    ("progress reset", "progress reset"),
    ("progress clear", "progress reset"),
    ("progress show", "progress"),
    ("learn list", "lessons"),
    ("learn next", "learn"),
    ("lessons search", "lessons"),
];

/// Flags that people put before a positional argument, as in `--protocol raft`.
const ARGUMENT_LABELS: [&str; 10] =
    ["protocol", "p", "algorithm", "script", "file", "f", "lesson", "topic", "command", "input"];

/// The commands of which a word is a synonym.
pub fn commands_with_synonym(word: &str) -> Vec<&'static str> {
    look_up(word, &COMMAND_SYNONYMS)
}

/// The flags of the options of which a word is a synonym.
pub fn options_with_synonym(word: &str) -> Vec<&'static str> {
    look_up(word, &OPTION_SYNONYMS)
}

fn look_up(word: &str, table: &[(&'static str, &str)]) -> Vec<&'static str> {
    let mut names = Vec::new();
    for (name, synonyms) in table {
        if synonyms.split(' ').any(|synonym| synonym == word) {
            names.push(*name);
        }
    }
    names
}

/// Whether a flag, given without its dashes, may be a needless label of a positional argument.
pub fn is_flag_for_positional(name: &str) -> bool {
    ARGUMENT_LABELS.contains(&name)
}

/// Replaces a phrase at the beginning of a line, so that `reset quorum` becomes `progress reset quorum`. Returns `None`
/// if there is no such phrase, or if it is already typed correctly.
pub fn replace_leading_phrase(typed: &[String]) -> Option<String> {
    let normalized: Vec<String> =
        typed.iter().map(|word| word.trim_start_matches('-').to_lowercase()).collect();

    for (phrase, meant) in PHRASES {
        let length = phrase.split(' ').count();
        if normalized.len() < length || normalized[..length].join(" ") != phrase {
            continue;
        }

        let (beginning, rest) = typed.split_at(length);
        if beginning.join(" ") == meant {
            return None;
        }
        let mut words = vec![meant.to_string()];
        words.extend(rest.iter().map(|word| quoted(word)));
        return Some(words.join(" "));
    }
    None
}
