//! Splits a command line that may be invalid into its command, its options and its other words.

use super::kind::{self, is_source_file};
use crate::catalog;
use crate::cli::args::Arguments;
use clap::{Arg, Command, CommandFactory};
use std::ffi::OsString;

/// A command line as it was typed.
#[derive(Clone)]
pub struct TypedLine {
    /// The first word that names a command.
    pub command: Option<String>,
    pub options: Vec<TypedOption>,
    /// The words that are neither the command nor part of an option.
    pub positional_words: Vec<String>,
    /// Whether splitting has already corrected the line, by moving the command to the front or by joining words.
    pub is_rearranged: bool,
}

#[derive(Clone)]
pub struct TypedOption {
    /// With its dashes.
    pub flag: String,
    pub value: Option<String>,
    /// The word that follows. It is not taken as the value of an unknown flag, but may turn out to be one.
    pub next_word: Option<String>,
}

/// The program's commands and options, without their texts.
pub fn grammar() -> Command {
    let mut program = Arguments::command();
    program.build();
    program
}

/// The option of a command that is written like this, such as `--bug` or `-o`.
pub fn find_option<'a>(command: &'a Command, flag: &str) -> Option<&'a Arg> {
    command.get_arguments().find(|argument| {
        let longs = argument.get_long_and_visible_aliases().unwrap_or_default();
        let is_long = longs.iter().any(|long| flag.strip_prefix("--") == Some(*long));
        is_long || argument.get_short().is_some_and(|short| flag == format!("-{short}"))
    })
}

impl TypedLine {
    /// Splits the arguments, the first of which is the program's name.
    pub fn split(arguments: &[OsString], program: &Command) -> TypedLine {
        let typed = typed_words(arguments);
        let joined = join_names(join_server_commands(&typed), program);
        let mut line = TypedLine {
            command: None,
            options: Vec::new(),
            positional_words: Vec::new(),
            is_rearranged: joined.len() < typed.len(),
        };

        // Options belong to the program until a command is found.
        let mut scope = program;
        let mut remaining = joined.into_iter().peekable();
        while let Some(word) = remaining.next() {
            if let Some(mut option) = TypedOption::parse(&word) {
                if option.value.is_none() && takes_next_word(scope, program, &option.flag) {
                    option.value = remaining.next_if(|next| !next.starts_with("--"));
                }
                option.next_word = remaining.peek().cloned();
                line.options.push(option);
            } else if line.command.is_none()
                && let Some(command) = program.find_subcommand(&word)
            {
                scope = command;
                line.is_rearranged |= !line.has_only_global_options(program);
                line.command = Some(word);
            } else {
                line.positional_words.push(word);
            }
        }
        line
    }

    /// Whether everything so far may come before a command.
    fn has_only_global_options(&self, program: &Command) -> bool {
        self.positional_words.is_empty()
            && self.options.iter().all(|option| find_option(program, &option.flag).is_some())
    }
}

/// The arguments after the program's name, as text.
pub fn typed_words(arguments: &[OsString]) -> Vec<String> {
    arguments.iter().skip(1).map(|word| word.to_string_lossy().into_owned()).collect()
}

/// Whether the word after this flag is its value. A flag that is unknown in `scope` may belong to another command.
fn takes_next_word(scope: &Command, program: &Command, flag: &str) -> bool {
    let mut commands = std::iter::once(scope).chain(program.get_subcommands());
    commands.find_map(|command| find_option(command, flag)).is_some_and(takes_separate_value)
}

/// Whether an option takes the next word as its value, unlike a switch or `--detail=on`.
pub fn takes_separate_value(option: &Arg) -> bool {
    option.get_action().takes_values() && !option.is_require_equals_set()
}

impl TypedOption {
    pub fn new(flag: &str, value: impl Into<String>) -> TypedOption {
        TypedOption { flag: flag.into(), value: Some(value.into()), next_word: None }
    }

    /// Parses `--flag` or `--flag=value`. A lone `-` stands for standard input, and is not an option.
    fn parse(word: &str) -> Option<TypedOption> {
        if !word.starts_with('-') || word == "-" {
            return None;
        }
        Some(match word.split_once('=') {
            Some((flag, value)) => TypedOption::new(flag, value),
            None => TypedOption { flag: word.into(), value: None, next_word: None },
        })
    }
}

/// Joins an interpreter and its source file into one word, as quotes would have: `python3 raft.py`, `go run raft.go`.
fn join_server_commands(typed: &[String]) -> Vec<String> {
    let mut words: Vec<String> = Vec::new();
    for word in typed {
        if is_source_file(word) {
            let mut command = words.split_off(words.len() - interpreter_words_at_end(&words));
            command.push(word.clone());
            words.push(command.join(" "));
        } else {
            words.push(word.clone());
        }
    }
    words
}

/// How many of the last words start an interpreter: two for `go run`, one for `python3`, or none.
fn interpreter_words_at_end(words: &[String]) -> usize {
    match words {
        [.., name, option] if is_interpreter(name) && ["run", "-u"].contains(&option.as_str()) => 2,
        [.., name] if is_interpreter(name) => 1,
        _ => 0,
    }
}

/// Joins the words of a name that was typed with spaces for its hyphens: `what if`, `two phase commit`.
fn join_names(mut words: Vec<String>, program: &Command) -> Vec<String> {
    for length in [3, 2] {
        let start = words.windows(length).position(|parts| is_protocol_or_command(&parts.join("-"), program));
        if let Some(start) = start {
            let name = words[start..start + length].join("-");
            words.splice(start..start + length, [name]);
        }
    }
    words
}

fn is_protocol_or_command(name: &str, program: &Command) -> bool {
    catalog::shown_names().any(|protocol| protocol == name) || program.find_subcommand(name).is_some()
}

fn is_interpreter(word: &str) -> bool {
    kind::programming_language(word).is_some()
}

/// Quotes a word for a shell. Double quotes are preferred, unless a shell would interpret a character inside them.
pub fn quoted(word: &str) -> String {
    if !word.is_empty() && word.chars().all(|ch| ch.is_alphanumeric() || "-_./=,:+@".contains(ch)) {
        word.into()
    } else if word.contains(['"', '$', '`', '\\', '!']) {
        format!("'{}'", word.replace('\'', r"'\''"))
    } else {
        format!("\"{word}\"")
    }
}
