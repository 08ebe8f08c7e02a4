//! Finds the command line that a mistaken one was meant to be.
//!
//! Each command takes some kinds of words, so the words point to the command: `synod play run.txt` becomes
//! `synod linearizable run.txt` if that file holds a history. This file lists the commands that may have been meant,
//! the likeliest first. The line is fitted to each in turn as a [`DraftCommandLine`], and the first that parses is
//! offered.

use super::draft::DraftCommandLine;
use super::kind::{RecognizedWord, WordKind, file_kind};
use super::line::{TypedLine, find_option, quoted};
use super::synonyms::commands_with_synonym;
use crate::cli::help::topics;
use crate::i18n::Language;
use crate::sim::parse::canonical_verb;
use crate::util::text::{join, parse_number};
use clap::Command;

/// The commands to try, in this order, for words that the typed command does not take.
const FALLBACKS: [&str; 11] = [
    "judge",
    "try",
    "lab",
    "learn",
    "write",
    "linearizable",
    "progress",
    "diagram",
    "search",
    "play",
    "what-if",
];

/// The command line that was probably meant, without the program's name. It always differs from the typed one.
pub fn repair(line: &TypedLine, program: &Command, language: Language) -> Option<String> {
    if line.command.is_none()
        && let Some(topic) = help_topic(&line.positional_words)
    {
        return Some(format!("help {topic}"));
    }

    let mut words = line.positional_words.clone();
    let candidates = match &line.command {
        Some(typed) => candidates_for_command(typed, line, program, language),
        None => {
            let meant = remove_command_synonym(&mut words);
            candidates_without_command(meant, &words)
        }
    };

    for name in candidates {
        let command = program.find_subcommand(name)?;
        let fit = |line: &TypedLine| DraftCommandLine::fit_to_command(command, line, &words, language).ok();
        let Some(draft) = fit(line).or_else(|| fit(&without_foreign_switches(line, command, program)?))
        else {
            continue;
        };
        if !draft.is_changed {
            // The typed command takes all these words, so the mistake is elsewhere.
            return None;
        }

        let repaired = draft.words();
        if parses(&repaired, program) {
            return Some(join(repaired.iter().map(|word| quoted(word)), " "));
        }
    }
    None
}

/// Whether these words after `synod` are a valid command line.
fn parses(words: &[String], program: &Command) -> bool {
    let command_line = std::iter::once("synod").chain(words.iter().map(String::as_str));
    program.clone().try_get_matches_from(command_line).is_ok()
}

/// The first word, if `synod help` explains it and it is not a synonym of a command.
fn help_topic(words: &[String]) -> Option<String> {
    let first = words.first()?.to_lowercase();
    let has_help = topics::resolve_topic(&first).is_some() || canonical_verb(&first).is_some();
    if has_help && commands_with_synonym(&first).is_empty() { Some(first) } else { None }
}

/// Removes the first word that is a synonym of a command, such as `run`, and returns the commands that it may mean.
fn remove_command_synonym(words: &mut Vec<String>) -> Option<Vec<&'static str>> {
    let index = words.iter().position(|word| !commands_with_synonym(&word.to_lowercase()).is_empty())?;
    let synonym = words.remove(index);
    Some(commands_with_synonym(&synonym.to_lowercase()))
}

/// The commands to try for a line that names none. `meant` are those that a synonym stands for, if there was one.
fn candidates_without_command(meant: Option<Vec<&'static str>>, words: &[String]) -> Vec<&'static str> {
    let Some(mut candidates) = meant else {
        return if words.is_empty() { vec!["lab"] } else { FALLBACKS.into() };
    };

    // Without a script, `play` would wait for one on standard input.
    if candidates == ["play"] && !contains_kind(words, WordKind::Script) {
        candidates = vec!["lab"];
    }
    // A file is no topic.
    if words.iter().any(|word| word.ends_with(".toml") || file_kind(word).is_some()) {
        candidates.retain(|name| *name != "lessons");
    }
    candidates.extend(fallbacks(words));
    candidates
}

/// The commands to try against the user's own choice of one. That needs a word that points to them: a protocol or a
/// number fits too many commands.
fn fallbacks(words: &[String]) -> &'static [&'static str] {
    let mut kinds = words.iter().filter_map(|word| RecognizedWord::of(word)).map(|known| known.kind);
    if kinds.any(|kind| !matches!(kind, WordKind::Protocol | WordKind::Number)) { &FALLBACKS } else { &[] }
}

/// The commands to try for a line that names one, usually beginning with that one.
fn candidates_for_command<'a>(
    typed: &'a str,
    line: &TypedLine,
    program: &'a Command,
    language: Language,
) -> Vec<&'a str> {
    let mut candidates = vec![typed];
    let Some(command) = program.find_subcommand(typed) else { return candidates };

    // These commands would take a server, but fail without a script to run on it.
    let needs_script = ["play", "diagram", "measure"].contains(&typed);
    if needs_script
        && contains_kind(&line.positional_words, WordKind::ServerCommand)
        && !contains_kind(&line.positional_words, WordKind::Script)
    {
        candidates.insert(0, "try");
    }

    if takes_all_words(command, line, language) {
        candidates.extend(owners_of_foreign_options(command, line, program));
    } else {
        candidates.extend(candidates_for_foreign_words(typed, &line.positional_words));
    }
    candidates
}

/// Whether the words of a line fit a command, if the options are left aside.
fn takes_all_words(command: &Command, line: &TypedLine, language: Language) -> bool {
    let without_options = TypedLine { options: Vec::new(), ..line.clone() };
    line.positional_words.is_empty()
        || DraftCommandLine::fit_to_command(command, &without_options, &line.positional_words, language)
            .is_ok()
}

/// The other commands to try if the typed one does not take these words.
fn candidates_for_foreign_words(typed: &str, words: &[String]) -> Vec<&'static str> {
    // A number may mean anything to the typed command, so it is no reason to try another.
    if words.iter().any(|word| parse_number(word).is_some()) {
        return Vec::new();
    }

    let mut candidates = Vec::new();
    if contains_kind(words, WordKind::Script) {
        candidates.push("play");
    } else if typed == "try" {
        // Without a server to test, the first step is to write one.
        candidates.push("write");
    } else if typed == "check" && contains_kind(words, WordKind::Protocol) {
        // `check` reads lessons. The model checker is `search`.
        candidates.push("search");
    }
    candidates.extend(fallbacks(words));
    candidates
}

/// For each option that the typed command lacks, the command that has it.
fn owners_of_foreign_options<'a>(command: &Command, line: &TypedLine, program: &'a Command) -> Vec<&'a str> {
    line.options.iter().filter_map(|option| other_owner(&option.flag, command, program)).collect()
}

/// The only command that has an option, unless it is this one. An option that several commands have, such as `--json`,
/// points to none of them.
fn other_owner<'a>(flag: &str, command: &Command, program: &'a Command) -> Option<&'a str> {
    let owners: Vec<&Command> =
        program.get_subcommands().filter(|other| find_option(other, flag).is_some()).collect();
    match owners[..] {
        [owner] if owner.get_name() != command.get_name() => Some(owner.get_name()),
        _ => None,
    }
}

/// The line without the switches of other commands, if `command` is the typed one. Dropping a switch changes less than
/// changing the command does. An option with a value says too much to be dropped.
fn without_foreign_switches(line: &TypedLine, command: &Command, program: &Command) -> Option<TypedLine> {
    if line.command.as_deref() != Some(command.get_name()) {
        return None;
    }

    let mut shorter = TypedLine { is_rearranged: true, ..line.clone() };
    shorter
        .options
        .retain(|option| option.value.is_some() || other_owner(&option.flag, command, program).is_none());
    (shorter.options.len() < line.options.len()).then_some(shorter)
}

fn contains_kind(words: &[String], kind: WordKind) -> bool {
    words.iter().filter_map(|word| RecognizedWord::of(word)).any(|known| known.kind == kind)
}
