//! Keeps an option that writes a file from destroying the user's own work, as `synod page -o a.synod b.synod` would.
//!
//! Every option whose value is called `FILE` writes that file, so a new one is checked without being listed here. Any
//! file that is not a script, a lesson or source code is overwritten, so that a command can be repeated.

use super::args::{Arguments, CliCommand};
use super::external_server::LANGUAGES;
use crate::model::Diagnostic;
use clap::{Arg, ArgMatches, CommandFactory};
use std::path::{Path, PathBuf};

/// A server can be written in any language. These are common ones for which synod has no template.
const OTHER_SOURCES: [&str; 22] = [
    "c", "cc", "cjs", "clj", "cpp", "cs", "erl", "ex", "exs", "h", "hs", "kt", "lua", "mjs", "ml", "php",
    "rb", "scala", "sh", "swift", "ts", "zig",
];

/// A kind of file that users write by hand.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Work {
    Script,
    Lesson,
    Source,
}

impl Work {
    /// What a file is, judged by its extension.
    fn of(file: &Path) -> Option<Work> {
        let extension = file.extension()?.to_str()?.to_ascii_lowercase();
        let mut sources = LANGUAGES.iter().map(|language| language.extension).chain(OTHER_SOURCES);

        match extension.as_str() {
            "synod" => Some(Work::Script),
            "toml" => Some(Work::Lesson),
            _ => sources.any(|source| source == extension).then_some(Work::Source),
        }
    }

    fn refusal(self) -> Diagnostic {
        Diagnostic::from_key(match self {
            Work::Script => "error.overwrites-script",
            Work::Lesson => "error.overwrites-lesson",
            Work::Source => "error.overwrites-source",
        })
    }
}

/// Checks the file of each output option on the command line.
pub fn check_options(arguments: &Arguments, matches: &ArgMatches) -> Result<(), Diagnostic> {
    let written = matches!(arguments.command, Some(CliCommand::WhatIf(_))).then_some(Work::Script);

    let program = Arguments::command();
    let (mut command, mut matches) = (&program, matches);
    while let Some((name, given)) = matches.subcommand()
        && let Some(subcommand) = command.find_subcommand(name)
    {
        for option in subcommand.get_arguments().filter(|argument| is_output(argument)) {
            for file in given.get_raw(option.get_id().as_str()).into_iter().flatten() {
                check(Path::new(file), written)?;
            }
        }
        (command, matches) = (subcommand, given);
    }
    Ok(())
}

fn is_output(argument: &Arg) -> bool {
    !argument.is_positional() && argument.get_value_names().is_some_and(|names| names == ["FILE"])
}

/// Fails if a file exists and is the user's work, unless the output is of the same kind.
pub fn check(file: &Path, written: Option<Work>) -> Result<(), Diagnostic> {
    if !file.is_file() {
        return Ok(());
    }

    // Writing to a symbolic link replaces its target.
    let names = [PathBuf::from(file)].into_iter().chain(file.canonicalize());
    for name in names {
        if let Some(work) = Work::of(&name)
            && Some(work) != written
        {
            return Err(work.refusal().with("file", name.display().to_string()));
        }
    }
    Ok(())
}
